package formula

import (
	"strings"
	"testing"
)

func TestOnlyMathematicsIsAllowed(t *testing.T) {
	for _, text := range []string{`T_f`, `\frac{2d}{W}`, `\frac12`, `x_a^b y_{c_d}`, `x''_a`, `T_{\mathrm{min}}^2 \le \lambda\,\%`} {
		if err := Check("x", text); err != nil {
			t.Error(err)
		}
	}
	for _, text := range []string{``, `$x$`, `\input{a}`, `^^5cinput`, `x}{`, `{x`, `x_`, `{x_}`, `\frac{a}`, `x%`, "x\n", `x\`, `#1`, "\tau",
		`T_\min`, `\sqrt[3`, `T_a_b`, `T^{a}_b^c`, `x^2'`, `x^'`} {
		if Check("x", text) == nil || TeX("x", map[string]string{"x": text}) != "x" {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestOtherTextStaysText(t *testing.T) {
	got := TeX("Time T (in $T_f$)", map[string]string{"T": `\tau`})
	if want := `Time $\tau$ (in \$T\_f\$)`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzCheck(f *testing.F) {
	f.Add(`\frac{T_f}{2^{\{n\}}}\%`)
	f.Fuzz(func(t *testing.T, text string) {
		plain := strings.NewReplacer(`\{`, " ", `\}`, " ", `\%`, " ").Replace(text)
		escapes := strings.ContainsAny(plain, "$%#&~\n") || strings.Contains(plain, "^^") || strings.Count(plain, "{") != strings.Count(plain, "}")
		if escapes && Check("x", text) == nil {
			t.Errorf("%q is accepted", text)
		}
	})
}
