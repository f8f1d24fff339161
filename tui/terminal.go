package tui

import (
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// terminal has the size and the colours of the user's terminal.
type terminal struct {
	width, height int
	chosen        string // the theme that the user chose, empty for one that suits the terminal
	light         bool   // the background is light
	ascii         bool   // the terminal does not understand UTF-8
	colours       colorprofile.Profile
	theme         themes.Theme
	released      bool // given to the shell or an editor, and not yet set up and measured again
}

func newTerminal(cfg Config) terminal {
	return terminal{
		width: 80, height: 24, chosen: cfg.Theme, light: lightBackground(cfg.Environment), ascii: plain.NeedsASCII(cfg.Environment), theme: themes.New(cfg.Theme),
	}
}

// lightBackground reports whether COLORFGBG ends with a light background. Some terminals set this variable. If a terminal answers a query for its
// background, the answer replaces this value.
func lightBackground(environment []string) bool {
	return slices.ContainsFunc(environment, func(v string) bool {
		return strings.HasPrefix(v, "COLORFGBG=") && (strings.HasSuffix(v, ";7") || strings.HasSuffix(v, ";15"))
	})
}

// applyTheme sets the chosen theme, or one for the background. If the terminal has too few colours for it, a simpler theme replaces it.
func (t *terminal) applyTheme() {
	name := t.chosen
	if name == "" {
		name = themes.Dark
		if t.light {
			name = themes.Light
		}
	}
	switch {
	case t.colours == colorprofile.Unknown || t.colours > colorprofile.ANSI:
	case t.colours < colorprofile.ANSI:
		name = themes.Plain
	case name == themes.Dark:
		name = themes.Basic
	case name == themes.Light:
		name = themes.BasicLight
	}
	if t.theme = themes.New(name); t.ascii {
		t.theme = t.theme.WithoutSolid()
	}
}

// The console needs at least this size.
const (
	leastWidth  = 40
	leastHeight = 10
)

func (t *terminal) tooSmall() bool { return t.width < leastWidth || t.height < leastHeight }

func (t *terminal) drawTooSmall() string {
	text := fmt.Sprintf("The terminal is too small: kdrill needs %dx%d cells, it has %dx%d.", leastWidth, leastHeight, t.width, t.height)
	return ui.Lines(t.theme, t.width, t.height, ui.Wrap(themes.Text, text, t.width)...)
}

// repaint measures the terminal, and draws every cell again.
func repaint() tea.Cmd { return tea.Batch(tea.RequestWindowSize, tea.ClearScreen) }
