package number

import (
	"math"
	"testing"

	"raftzab/bench/metric"
)

func TestANumberHasTheDigitsThatItsIntervalSupports(t *testing.T) {
	inf := math.Inf(1)
	for want, c := range map[string][3]float64{
		"0.4":                           {0.4004, 0.4004, 0.4004},
		"0.4004":                        {0.40041, 0.40039, 0.40042},
		"0.0050 [0.0034, 0.0065]":       {0.004985, 0.003443, 0.006525},
		"271 [262, 358]":                {271.4, 262.1, 358.2},
		"165.2 [163.0, 167.9]":          {165.21, 163.04, 167.93},
		"12346 [12001, 12999]":          {12345.6, 12001.2, 12999.1},
		"3 [3, 4]":                      {3, 3, 4},
		"0.00 [0.00, 0.39]":             {0, 0, 0.3903},
		"0.99996 [0.99991, 0.99999]":    {0.99996, 0.99991, 0.99999},
		"0.99996":                       {0.99996, 0.99996, 0.99996},
		"-4.9 [-5.5, -4.1]":             {-4.912, -5.512, -4.111},
		"813 [402, censored]":           {812.7, 401.9, inf},
		"censored":                      {inf, inf, inf},
		"0.000010 [0.000002, 0.000057]": {1e-5, 1.8e-6, 5.7e-5},
	} {
		if got := Estimate(c[0], &metric.Interval{Low: c[1], High: c[2]}); got != want {
			t.Errorf("%v is %q, want %q", c, got, want)
		}
	}
}

func TestEachPrecisionHasItsDigits(t *testing.T) {
	for x, want := range map[float64][3]string{
		1.234567:    {"1.23", "1.235", "1.2346"},
		12345.6:     {"12346", "12346", "12346"},
		0.5:         {"0.5", "0.5", "0.5"},
		math.Inf(1): {"censored", "", "censored"},
	} {
		if got := [3]string{ThreeDigits(x), FourDigits(x), FiveDigits(x)}; got != want {
			t.Errorf("%v with three, four and five digits = %q, want %q", x, got, want)
		}
	}
}

func TestACountHasThousandsSeparators(t *testing.T) {
	for n, want := range map[int]string{0: "0", 999: "999", 1000: "1,000", 1234567: "1,234,567"} {
		if got := Count(n); got != want {
			t.Errorf("Count(%d) = %q, want %q", n, got, want)
		}
	}
}
