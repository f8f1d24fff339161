package e2e

import (
	"image/color"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestASilentTerminalIsDressedByItsEnvironment(t *testing.T) {
	for value, want := range map[string]string{"0;15": themes.Light, "0;default;7": themes.Light, "15;0": themes.Dark, "7;8": themes.Dark, "default;default": themes.Dark} {
		m := tui.New(tui.Config{Environment: []string{"TERM=xterm", "COLORFGBG=" + value}})
		m.Update(tea.ColorProfileMsg{Profile: colorprofile.ANSI256})
		if m.State().Theme.Name != want {
			t.Errorf("COLORFGBG=%s: %s, want %s", value, m.State().Theme.Name, want)
		}
		m.Update(tea.BackgroundColorMsg{Color: color.Black})
		if m.State().Theme.Name != themes.Dark {
			t.Errorf("COLORFGBG=%s on a terminal that says it is black: %s", value, m.State().Theme.Name)
		}
	}
}

func TestAThemeFitsItsTerminal(t *testing.T) {
	for _, c := range []struct {
		asked   string
		ground  color.Color // nil if the terminal does not tell
		colours colorprofile.Profile
		want    string
	}{
		{"", nil, colorprofile.TrueColor, themes.Dark},
		{"", color.White, colorprofile.ANSI256, themes.Light},
		{"", color.Black, colorprofile.ANSI256, themes.Dark},
		{"", color.White, colorprofile.ANSI, themes.BasicLight},
		{"", color.Black, colorprofile.ANSI, themes.Basic},
		{"", color.White, colorprofile.ASCII, themes.Plain},
		{themes.Light, color.Black, colorprofile.TrueColor, themes.Light},
		{themes.Light, nil, colorprofile.ANSI, themes.BasicLight},
		{themes.Plain, color.White, colorprofile.ANSI, themes.Plain},
	} {
		for _, backwards := range []bool{false, true} {
			m := tui.New(tui.Config{Theme: c.asked})
			said := []tea.Msg{tea.ColorProfileMsg{Profile: c.colours}, tea.BackgroundColorMsg{Color: c.ground}}
			if c.ground == nil {
				said = said[:1]
			}
			if backwards {
				slices.Reverse(said)
			}
			for _, msg := range said {
				m.Update(msg)
			}
			if m.State().Theme.Name != c.want {
				t.Errorf("%q on %v with %v: %s, want %s", c.asked, c.ground, c.colours, m.State().Theme.Name, c.want)
			}
		}
	}
}

func TestHowAClusterIsStandsBesideEveryName(t *testing.T) {
	for _, name := range []string{"default", "127.0.0.1:16300", "kafka-1.production.example.com:9093"} {
		for _, width := range []int{60, 76, 80, 100, 160} {
			m := tui.New(tui.Config{Cluster: name, ReadOnly: true, Theme: themes.Plain})
			m.Update(tea.WindowSizeMsg{Width: width, Height: 24})
			m.Update(tui.SnapshotMsg{Snapshot: uitest.Snapshot()})
			got, _, _ := strings.Cut(ansi.Strip(m.Draw()), "\n")
			if !strings.Contains(got, " healthy ") || !strings.Contains(got, name[:7]) || !strings.Contains(got, "  read-only ") || ui.Width(got) != width {
				t.Errorf("%s in %d cells: %q", name, width, got)
			}
			if width == 160 && !strings.Contains(got, name+"  read-only ") {
				t.Errorf("%s is cut though there is room: %q", name, got)
			}
		}
	}
}
