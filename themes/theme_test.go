package themes

import (
	"testing"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/colorprofile"
)

func TestGreysStayGreyIn256Colours(t *testing.T) {
	for name, c := range map[string]colours{Dark: builtinColours(t, Dark), Light: builtinColours(t, Light)} {
		for _, grey := range []string{c.text, c.strong, c.dim, c.faint, c.selected, c.panel} {
			r, g, b, _ := colorprofile.ANSI256.Convert(lipgloss.Color(grey)).RGBA()
			if r != g || g != b {
				t.Errorf("%s: %s becomes %02x%02x%02x", name, grey, r>>8, g>>8, b>>8)
			}
		}
	}
}
