package typeset

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/font/opentype"
	"github.com/go-text/typesetting/font/opentype/tables"
)

// FontsVariable names the environment variable with the font folders. If it is set, it replaces the machine's
// usual folders.
const FontsVariable = "RAFTZAB_FONTS"

// fontFolders returns the folders in which Linux, macOS and Windows keep fonts.
func fontFolders() []string {
	if list, ok := os.LookupEnv(FontsVariable); ok {
		return filepath.SplitList(list)
	}
	folders := []string{"/usr/share/fonts", "/usr/local/share/fonts", "/System/Library/Fonts", "/Library/Fonts"}
	for _, f := range [][2]string{{"HOME", ".fonts"}, {"HOME", ".local/share/fonts"}, {"XDG_DATA_HOME", "fonts"}, {"HOME", "Library/Fonts"},
		{"WINDIR", "Fonts"}, {"LOCALAPPDATA", "Microsoft/Windows/Fonts"}} {
		if base := os.Getenv(f[0]); base != "" {
			folders = append(folders, filepath.Join(base, f[1]))
		}
	}
	return folders
}

// These patterns match file names in lower case.
var (
	fontFile   = regexp.MustCompile(`\.(ttf|ttc|otf|otc)$`)
	plainFont  = regexp.MustCompile(`sans|hei|gothic|msyh|pingfang`)
	styledFont = regexp.MustCompile(`bold|italic|oblique|light|thin|black|medium|mono|bd\.`)
	boxesOnly  = regexp.MustCompile(`lastresort`) // macOS has this font, with a placeholder for every character
)

// fontFiles returns the font files in the folders. Regular fonts without serifs come first.
func fontFiles(folders []string) (paths []string) {
	for _, folder := range folders {
		fs.WalkDir(os.DirFS(folder), ".", func(path string, _ fs.DirEntry, _ error) error { // An unreadable folder has no fonts.
			if name := strings.ToLower(path); fontFile.MatchString(name) && !boxesOnly.MatchString(name) {
				paths = append(paths, filepath.Join(folder, path))
			}
			return nil
		})
	}
	rank := func(path string) (n int) {
		name := strings.ToLower(filepath.Base(path))
		if styledFont.MatchString(name) {
			n += 2
		}
		if !plainFont.MatchString(name) {
			n++
		}
		return n
	}
	slices.SortStableFunc(paths, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	return paths
}

// A machineFont is a font file of the machine. A machine can have thousands of them, so a font is loaded only
// if it has a character that is needed.
type machineFont struct {
	characters func() font.Cmap
	face       func() *font.Face
}

// newMachineFont returns a font whose functions return nil if the file cannot be used.
func newMachineFont(path string) machineFont {
	return machineFont{
		characters: sync.OnceValue(func() font.Cmap { return readFont(path, charactersOf) }),
		face:       sync.OnceValue(func() *font.Face { return readFont(path, faceOf) }),
	}
}

// readFont applies a function to the first font in a file. If the file has a font for simplified Chinese, it
// prefers that font.
func readFont[T any](path string, read func(*opentype.Loader) T) (result T) {
	file, err := os.Open(path)
	if err != nil {
		return result
	}
	defer file.Close()
	all, err := opentype.NewLoaders(file)
	if err != nil || len(all) == 0 {
		return result
	}
	return read(all[max(0, slices.IndexFunc(all, func(l *opentype.Loader) bool {
		d, _ := font.Describe(l, nil)
		return strings.HasSuffix(d.Family, " SC")
	}))])
}

func charactersOf(l *opentype.Loader) font.Cmap {
	raw, err1 := l.RawTable(opentype.MustNewTag("cmap"))
	table, _, err2 := tables.ParseCmap(raw)
	characters, _, err3 := font.ProcessCmap(table, tables.FPNone)
	if errors.Join(err1, err2, err3) != nil {
		return nil
	}
	return characters
}

func faceOf(l *opentype.Loader) *font.Face {
	f, err := font.NewFont(l)
	if err != nil {
		return nil
	}
	return font.NewFace(f)
}

// glyph returns nil if the font lacks the character.
func (m machineFont) glyph(r rune) *Glyph {
	if m.characters() == nil {
		return nil
	}
	if _, ok := m.characters().Lookup(r); !ok || m.face() == nil {
		return nil
	}
	return glyphFrom(m.face(), r)
}

var machineFonts = sync.OnceValue(func() (fonts []machineFont) {
	for _, path := range fontFiles(fontFolders()) {
		fonts = append(fonts, newMachineFont(path))
	}
	return fonts
})

// machineGlyph returns nil if no font of the machine has the character.
func machineGlyph(r rune) *Glyph {
	for _, f := range machineFonts() {
		if g := f.glyph(r); g != nil {
			return g
		}
	}
	return nil
}
