package themes

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

func builtinColours(t *testing.T, name string) colours {
	t.Helper()
	data, err := builtin.ReadFile("builtin/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseScheme(data)
	if err != nil {
		t.Fatal(err)
	}
	return s.colours
}

func checkContrast(t *testing.T, name string, c colours, background string, least float64) {
	t.Helper()
	for _, colour := range []string{c.text, c.strong, c.dim, c.accent, c.good, c.warn, c.bad, c.changed} {
		if got := contrast(colour, background); got < least {
			t.Errorf("%s: %s on %s has a contrast of %.2f, want %.1f", name, colour, background, got, least)
		}
	}
}

func TestBuiltinThemesAreReadable(t *testing.T) {
	terminals := map[string]string{Dark: "#1e1e1e", Light: white}
	enhanced := map[string]float64{"high-contrast": 7}
	for _, name := range slices.DeleteFunc(builtinNames(), func(name string) bool { return name == Plain }) {
		c := builtinColours(t, name)
		ground := cmp.Or(c.ground, terminals[name])
		checkContrast(t, name, c, ground, cmp.Or(enhanced[name], textContrast))
		checkContrast(t, name, c, c.selected, markContrast)
		checkContrast(t, name, c, c.panel, markContrast)
		if got := contrast(c.faint, ground); got < markContrast {
			t.Errorf("%s: faint text has a contrast of %.2f", name, got)
		}
	}
}

// greyScheme returns sixteen lines with nearly equal colours that look like numbers.
func greyScheme(format string) (text string) {
	for i := range 16 {
		text += fmt.Sprintf(format, i, fmt.Sprintf("0011%02d", i))
	}
	return text
}

func TestBothLayoutsGiveTheSameReadableColours(t *testing.T) {
	old, err := parseScheme([]byte("scheme: Mud\n" + greyScheme("base%02X: %s\n")))
	if err != nil || old.colours.ground != "#001100" {
		t.Fatalf("%+v, %v", old, err)
	}
	current, err := parseScheme([]byte("system: base16\npalette:\n" + greyScheme("  base%02x: '#%s'\r\n")))
	if err != nil || current.colours != old.colours {
		t.Errorf("%+v, %v", current, err)
	}
	checkContrast(t, "mud", old.colours, old.colours.selected, markContrast)
}

func TestABadFileNamesItsLine(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "line 1: the file is empty",
		"```yaml\nname: a":                 "line 1: ",
		"\n- a":                            "line 2: expected names",
		"name: a\nbase00: #101010":         "line 2: base00: must be six",
		"base00: 101010\nbase00: 101010":   `line 2: "base00" occurs twice`,
		"base00: 101010":                   "line 1: base01 is missing",
		"colours:\n  acent: 101010":        `line 2: unknown colour "acent": did you mean accent?`,
		"colours:\n  accent: 101010":       "line 1: the colour bad is missing",
		"glyphs:\n  leader: 한":             "line 2: leader: must have",
		"glyphs:\n  leader: \"\\e\"":       "line 2: leader: must have",
		"name: a\npalette:\n\tbase00: 101": "line 3: ",
	} {
		if _, err := Parse("bad", []byte(text)); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestAUsersThemeIsFoundByNameAndPath(t *testing.T) {
	catalog := Catalog{Dir: t.TempDir()}
	path := filepath.Join(catalog.Dir, "mud.yml")
	text := greyScheme("base%02X: %s\n") + "glyphs: {leader: L}\ncolours: {background: '#010203'}"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	names := catalog.Names()
	for _, name := range []string{names[len(names)-1], "mud.yml", path} {
		theme, err := catalog.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		if got := theme.Finish(Leader); !strings.Contains(got, "48;2;1;2;3mL") {
			t.Errorf("%s draws %q", name, got)
		}
	}
}

func TestBrokenAndDegradedDifferIn256Colours(t *testing.T) {
	browns := strings.NewReplacer("001100", "f6f6f6", "001105", "181818", "001108", "9c5a02", "001110", "c48218")
	for _, text := range []string{greyScheme("base%02X: %s\n"), browns.Replace(greyScheme("base%02X: %s\n"))} {
		s, err := parseScheme([]byte(text))
		if err != nil || ansi.Convert256(rgb(s.colours.bad)) == ansi.Convert256(rgb(s.colours.warn)) {
			t.Errorf("%+v, %v", s.colours, err)
		}
	}
}
