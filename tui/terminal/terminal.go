// Package terminal knows the user's terminal: its size, colours and glyphs, its clipboard, and how to lend it to the shell or an editor.
package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// Terminal has the size and the colours of the user's terminal.
type Terminal struct {
	catalog       themes.Catalog
	detectsGlyphs bool // the user has not chosen them
	lendKeyboard  func() (takeBack func())
	saveTheme     func(name string) (where string, err error)

	width, height int
	chosen        *themes.Theme // nil for one that suits the terminal
	previewed     *themes.Theme // under the cursor of the command line, or nil
	asciiGlyphs   bool          // frames and symbols are ASCII, while other text stays
	joinsEmoji    bool          // the terminal measures whole graphemes
	resizes       int
	light         bool // the background is light
	ascii         bool // the terminal does not understand UTF-8
	colours       colorprofile.Profile
	theme         themes.Theme
	released      bool // given to the shell or an editor, and not yet set up and measured again
}

// Config has the user's settings. The console's Config describes them.
type Config struct {
	Theme        string
	Themes       themes.Catalog
	SaveTheme    func(name string) (where string, err error)
	Glyphs       string
	Environment  []string
	LendKeyboard func() (takeBack func())
}

// New returns a terminal of 80x24 cells, until the real one reports its size.
func New(cfg Config) *Terminal {
	t := &Terminal{
		catalog: cfg.Themes, detectsGlyphs: cmp.Or(cfg.Glyphs, AutoGlyphs) == AutoGlyphs, lendKeyboard: cfg.LendKeyboard,
		saveTheme: cfg.SaveTheme,
		width:     80, height: 24, light: lightBackground(cfg.Environment),
		ascii: plain.NeedsASCII(cfg.Environment), asciiGlyphs: cfg.Glyphs == ASCIIGlyphs,
	}
	if theme, err := cfg.Themes.Load(cfg.Theme); err == nil { // the caller reports a bad theme
		t.chosen = &theme
	}
	t.applyTheme()
	return t
}

// Width returns the number of columns.
func (t *Terminal) Width() int { return t.width }

// Height returns the number of lines.
func (t *Terminal) Height() int { return t.height }

// Theme returns the theme to draw with.
func (t *Terminal) Theme() themes.Theme { return t.theme }

// Title returns a title for the window that the terminal can show.
func (t *Terminal) Title(text string) string {
	if t.ascii {
		return plain.ASCII(ui.Clean(text))
	}
	return ui.Clean(text)
}

// Update handles the reports of the terminal, and ignores other messages.
func (t *Terminal) Update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case resizedMsg:
		return t.onResized(msg)
	case tea.CursorPositionMsg:
		return t.onGlyphsMeasured(msg)
	case tea.ModeReportMsg:
		t.onModeReport(msg)
	case tea.BackgroundColorMsg:
		t.light = !msg.IsDark()
		t.applyTheme()
	case tea.ColorProfileMsg:
		t.colours = msg.Profile
		t.applyTheme()
	case continuedMsg:
		return t.restore()
	}
	return nil
}

// lightBackground reports whether COLORFGBG ends with a light background. Some terminals set this variable. If a terminal answers a
// query for its
// background, the answer replaces this value.
func lightBackground(environment []string) bool {
	return slices.ContainsFunc(environment, func(v string) bool {
		return strings.HasPrefix(v, "COLORFGBG=") && (strings.HasSuffix(v, ";7") || strings.HasSuffix(v, ";15"))
	})
}

// applyTheme sets the chosen theme, or one for the background. If the terminal has too few colours for it, a simpler theme replaces it.
func (t *Terminal) applyTheme() {
	switch chosen := cmp.Or(t.previewed, t.chosen); {
	case chosen != nil:
		t.theme = *chosen
	case t.light:
		t.theme = themes.New(themes.Light)
	default:
		t.theme = themes.New(themes.Dark)
	}
	switch t.colours {
	case colorprofile.ANSI256:
		t.theme = t.theme.Indexed()
	case colorprofile.ANSI:
		t.theme = t.theme.Simplified(t.light)
	case colorprofile.ASCII, colorprofile.NoTTY:
		t.theme = themes.New(themes.Plain)
	}
}

// The console needs at least this size.
const (
	leastWidth  = 40
	leastHeight = 10
)

// TooSmall reports whether the console does not fit.
func (t *Terminal) TooSmall() bool { return t.width < leastWidth || t.height < leastHeight }

// BodyHeight returns the number of lines for the open screen.
func (t *Terminal) BodyHeight() int { return max(t.height-4, 1) }

// DrawTooSmall draws the message that replaces the console then.
func (t *Terminal) DrawTooSmall() string {
	text := fmt.Sprintf("The terminal is too small: kdrill needs %dx%d cells, it has %dx%d. ctrl+c quits.",
		leastWidth, leastHeight, t.width, t.height)
	return ui.Lines(t.theme, t.width, t.height, ui.Wrap(themes.Text, text, t.width)...)
}

// Repaint measures the terminal, and draws every cell again.
func Repaint() tea.Cmd { return tea.Batch(tea.RequestWindowSize, tea.ClearScreen) }

// resizePause is the time without a new size after which resizing has ended.
const resizePause = 150 * time.Millisecond

// resizedMsg has the number of a change of the size.
type resizedMsg int

// Resize stores a size. A frame for the previous size may still be on its way and wrap, so the last change is followed by a repaint.
func (t *Terminal) Resize(size tea.WindowSizeMsg) tea.Cmd {
	t.width, t.height, t.released = size.Width, size.Height, false
	t.resizes++
	if t.resizes == 1 {
		return nil
	}
	msg := resizedMsg(t.resizes)
	return tea.Tick(resizePause, func(time.Time) tea.Msg { return msg })
}

// onResized also resets the scrolling region. A late frame that scrolls sets it to the previous height, and the upper rows would then
// scroll away during each repaint.
func (t *Terminal) onResized(msg resizedMsg) tea.Cmd {
	if int(msg) != t.resizes || t.released {
		return nil
	}
	return tea.Sequence(tea.Raw(ansi.SaveCursor+ansi.SetTopBottomMargins(0, 0)+ansi.RestoreCursor), tea.ClearScreen)
}

// The values of [tui.Config.Glyphs].
const (
	AutoGlyphs    = "auto"
	UnicodeGlyphs = "unicode"
	ASCIIGlyphs   = "ascii"
)

// sampleGlyphs have an ambiguous width. Some terminals widen only the symbols, and not the frames.
const sampleGlyphs = themes.Rule + themes.Leader

func (t *Terminal) measuresGlyphs() bool {
	return !t.ascii && t.detectsGlyphs
}

// MeasureGlyphs writes the sample, asks for the position of the cursor, and erases the sample. Nothing waits for the answer.
func (t *Terminal) MeasureGlyphs() tea.Cmd {
	if !t.measuresGlyphs() {
		return nil
	}
	const lastRow = 9999 // in the first row, the answer looks like the key F3
	question := ansi.CursorPosition(1, lastRow) + sampleGlyphs + ansi.RequestCursorPositionReport + ansi.EraseLineLeft
	return tea.Sequence(tea.Raw(ansi.SaveCursor+question+ansi.RestoreCursor), tea.ClearScreen)
}

func (t *Terminal) onGlyphsMeasured(cursor tea.CursorPositionMsg) tea.Cmd {
	if !t.measuresGlyphs() || cursor.X <= utf8.RuneCountInString(sampleGlyphs) {
		return nil
	}
	t.asciiGlyphs = true
	t.applyTheme()
	return tea.ClearScreen
}

// onModeReport notes whether the renderer can switch the terminal to whole graphemes.
func (t *Terminal) onModeReport(report tea.ModeReportMsg) {
	if report.Mode == ansi.ModeUnicodeCore {
		t.joinsEmoji = report.Value.IsSet() || report.Value == ansi.ModeReset
	}
}

// Finish adapts a drawn screen to the terminal and the theme.
func (t *Terminal) Finish(screen string) string {
	if t.ascii || t.asciiGlyphs {
		screen = themes.WithoutGlyphs(screen)
	}
	if t.ascii {
		screen = plain.ASCII(screen)
	}
	screen = plain.Align(screen, t.joinsEmoji)
	return t.theme.Finish(screen)
}
