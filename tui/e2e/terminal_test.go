package e2e

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	uv "github.com/charmbracelet/ultraviolet"

	"kdrill/internal/testkit/synctest"
	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/terminal"
)

func TestWideGlyphsBecomeASCII(t *testing.T) {
	for _, tt := range []struct {
		setting string
		column  int
		ascii   bool
	}{{"", 2, false}, {"", 3, true}, {terminal.AutoGlyphs, 4, true}, {terminal.UnicodeGlyphs, 4, false}, {terminal.ASCIIGlyphs, 2, true}} {
		m := tui.New(tui.Config{Cluster: "주문", Glyphs: tt.setting})
		m.Update(tea.CursorPositionMsg{X: tt.column, Y: 23})
		screen := m.View().Content
		if strings.ContainsAny(screen, themes.Rule+themes.Works) == tt.ascii || !strings.Contains(screen, "주문") {
			t.Errorf("%+v:\n%s", tt, screen)
		}
	}
}

func TestAThemesBackgroundFillsEveryCell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.Theme = "paper" })
		c.data(fixture("failed"))
		for _, key := range []string{"1", "3", "n"} {
			c.keys(key)
			width, height := 80, 24
			grid := uv.NewScreenBuffer(width, height)
			uv.NewStyledString(c.model.View().Content).Draw(grid, grid.Bounds())
			for i := range width * height {
				if cell := grid.CellAt(i%width, i/width); cell.Width > 0 && cell.Style.Bg == nil {
					t.Fatalf("after %s, cell %d of line %d has no background", key, i%width, i/width)
				}
			}
		}
	})
}

func TestAThemeIsPreviewedUnderTheCursor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		for _, tt := range []struct{ key, want string }{{"esc", themes.Dark}, {"enter", themes.Light}} {
			c.keys(":")
			c.typed("theme")
			c.keys("enter", "down")
			previewed := c.model.State().Theme.Name
			c.keys(tt.key)
			if previewed != themes.Light || c.model.State().Theme.Name != tt.want {
				t.Errorf("previewed %s, and %s after %s", previewed, c.model.State().Theme.Name, tt.key)
			}
		}
	})
}
