package themes

import (
	"image/color"
	"slices"
	"strings"
	"sync"

	"charm.land/lipgloss/v2"

	"kdrill/internal/tabular"
)

// Role is the meaning of a piece of text.
type Role = tabular.Role

// The roles. Red marks broken things, amber marks degraded ones. Everything else has calm colours.
const (
	Text      Role = iota
	Strong         // headings, the main value
	Dim            // labels, units, minor details
	Faint          // rules, old and missing values
	Accent         // highlights: the current tab, the marker of the selection, leaders
	Good           // something has just recovered
	Warn           // degraded
	Bad            // broken
	Flash          // a value that has just changed
	Key            // a key in a hint
	Cursor         // the cell under the cursor of an input
	Border         // of a pane without the focus
	Changed        // a leader that has taken over
	GoodBadge      // the verdict in the header, on a solid background
	WarnBadge
	BadBadge
	roles
)

// names contains the name of each role, for legends.
var names = [roles]string{
	"text", "strong", "dim", "faint", "accent", "good", "warn", "bad", "flash", "key", "cursor",
	"border", "changed", "good badge", "warn badge", "bad badge",
}

// NameOf returns the name of a role.
func NameOf(r Role) string { return names[r] }

// All returns all roles.
func All() []Role {
	all := make([]Role, roles)
	for i := range all {
		all[i] = Role(i)
	}
	return all
}

// Style adds escape sequences to text. They are computed once, because a frame contains hundreds of pieces of text.
type Style struct{ open, end string }

func compile(s lipgloss.Style) Style {
	open, end, _ := strings.Cut(s.Render("x"), "x")
	return Style{open, end}
}

// Render returns text in this style. The text must be one line without escape sequences.
func (s Style) Render(text string) string {
	if text == "" || s.open == "" {
		return text
	}
	return s.open + text + s.end
}

// surface is the kind of background behind a text.
type surface uint8

const (
	ground   surface = iota
	selected         // the row under the cursor
	panel            // the command line
	surfaces
)

// Theme contains the styles of all roles on one surface.
type Theme struct {
	Name    string
	surface surface
	palette *palette
}

// palette is shared by the surfaces of a theme.
type palette struct {
	styles      [surfaces][roles]Style
	ground      Style // of cells without a style; empty on the terminal's own background
	glyphs      map[rune]rune
	hasDarkText bool
	description string
	indexed     func() *palette // nil if it needs no true colours
}

// Paint renders text in the style of a role.
func (t Theme) Paint(r Role, text string) string { return t.palette.styles[t.surface][r].Render(text) }

// PaintTo is [Theme.Paint] without a string for each piece of a frame.
func (t Theme) PaintTo(b *strings.Builder, r Role, text string) {
	if style := &t.palette.styles[t.surface][r]; text != "" {
		b.WriteString(style.open)
		b.WriteString(text)
		b.WriteString(style.end)
	}
}

// Selected returns the theme for the row under the cursor.
func (t Theme) Selected() Theme { t.surface = selected; return t }

// HasPanels reports whether [Theme.Panel] has a background of its own.
func (t Theme) HasPanels() bool {
	return t.palette.styles[panel][Text] != t.palette.styles[ground][Text]
}

// Panel returns the theme for the command line and for fields.
func (t Theme) Panel() Theme { t.surface = panel; return t }

// The names of the themes.
const (
	Dark  = "dark"
	Light = "light"
	Plain = "plain" // no colours
	Basic = "basic" // the terminal's own sixteen colours, on a dark background
	// BasicLight is Basic for a light background, on which yellow and cyan are hard to read.
	BasicLight = "basic-light"
)

// New returns the built-in theme with a name, or the dark theme if the name is unknown.
func New(name string) Theme {
	switch name {
	case Plain:
		return plain()
	case Basic:
		return basic(Basic, lipgloss.Cyan, lipgloss.Yellow)
	case BasicLight:
		return basic(BasicLight, lipgloss.Blue, lipgloss.Magenta)
	}
	if theme, isParsed := parsed.Load(name); isParsed {
		return theme.(Theme)
	}
	data, err := builtin.ReadFile("builtin/" + name + ".yaml")
	if err != nil {
		return New(Dark)
	}
	theme, err := Parse(name, data)
	if err != nil {
		panic(err) // a test parses every embedded file
	}
	parsed.Store(name, theme)
	return theme
}

// parsed has built-in themes by name. A console asks for its theme again after each answer of the terminal.
var parsed sync.Map

// Finish gives a drawn screen the theme's own glyphs and background. It paints cells, and changes no setting of the terminal.
func (t Theme) Finish(screen string) string {
	screen = replaceGlyphs(screen, t.palette.glyphs)
	ground := t.palette.ground
	if ground.open == "" {
		return screen
	}
	screen = strings.ReplaceAll(screen, ground.end, ground.end+ground.open)
	return ground.open + strings.ReplaceAll(screen, "\n", ground.end+"\n"+ground.open) + ground.end
}

// Description returns a few words about the theme, or "". They may come from a user's file.
func (t Theme) Description() string { return t.palette.description }

// Simplified returns the theme that replaces t on a terminal with sixteen colours, where its background is not painted.
func (t Theme) Simplified(onLight bool) Theme {
	if t.Name == Plain || t.Name == Basic || t.Name == BasicLight {
		return t
	}
	if t.palette.ground.open == "" {
		onLight = t.palette.hasDarkText
	}
	if onLight {
		return New(BasicLight)
	}
	return New(Basic)
}

func build(name string, s scheme) Theme {
	p := newPalette(s, s.colours)
	p.indexed = sync.OnceValue(func() *palette { return newPalette(s, s.colours.indexed()) })
	return Theme{Name: name, palette: p}
}

func newPalette(s scheme, c colours) *palette {
	var p [surfaces][roles]Style
	for on, background := range [surfaces]string{"", c.selected, c.panel} {
		base := lipgloss.NewStyle()
		if background != "" {
			base = base.Background(lipgloss.Color(background))
		}
		in := func(colour string) lipgloss.Style { return base.Foreground(lipgloss.Color(colour)) }
		badge := func(colour string) Style { return compile(in(c.panel).Background(lipgloss.Color(colour)).Bold(true)) }
		p[on] = [roles]Style{
			Border:    compile(in(c.border)),
			Changed:   compile(in(c.changed)),
			GoodBadge: badge(c.good),
			WarnBadge: badge(c.warn),
			BadBadge:  badge(c.bad),
			Text:      compile(in(c.text)),
			Strong:    compile(in(c.strong).Bold(true)),
			Dim:       compile(in(c.dim)),
			Faint:     compile(in(c.faint)),
			Accent:    compile(in(c.accent)),
			Good:      compile(in(c.good)),
			Warn:      compile(in(c.warn)),
			Bad:       compile(in(c.bad).Bold(true)),
			Flash:     compile(lipgloss.NewStyle().Foreground(lipgloss.Color(c.selected)).Background(lipgloss.Color(c.accent)).Bold(true)),
			Key:       compile(in(c.strong)),
			Cursor:    compile(lipgloss.NewStyle().Reverse(true)),
		}
	}
	shared := &palette{styles: p, glyphs: s.glyphs, description: s.description, hasDarkText: isDark(s.colours.text)}
	if c.ground != "" {
		shared.ground = compile(lipgloss.NewStyle().Foreground(lipgloss.Color(c.text)).Background(lipgloss.Color(c.ground)))
	}
	return shared
}

// plain returns a theme without colours. It uses only bold, faint, underline and reverse.
func plain() Theme {
	var p [surfaces][roles]Style
	for on := range surfaces {
		base := lipgloss.NewStyle()
		if on == selected {
			base = base.Reverse(true)
		}
		text, bold, weak := compile(base), compile(base.Bold(true)), compile(base.Faint(true))
		p[on] = [roles]Style{
			Text: text, Strong: bold, Dim: text, Faint: weak, Accent: bold, Good: text, Warn: bold,
			Bad: compile(base.Bold(true).Underline(true)), Flash: compile(lipgloss.NewStyle().Reverse(true).Bold(true)),
			Border: weak, Changed: bold, GoodBadge: text, WarnBadge: compile(base.Reverse(true)),
			BadBadge: compile(base.Reverse(true).Bold(true)),
			Key:      bold, Cursor: compile(lipgloss.NewStyle().Reverse(true)),
		}
	}
	return Theme{Name: Plain, palette: &palette{styles: p, description: "no colours"}}
}

// basic returns a theme with the terminal's own sixteen colours, which the user can choose. Its surfaces are the same
// as in plain.
func basic(name string, accent, warn color.Color) Theme {
	var p [surfaces][roles]Style
	for on := range surfaces {
		base := lipgloss.NewStyle()
		if on == selected {
			base = base.Reverse(true)
		}
		in := func(c color.Color) lipgloss.Style { return base.Foreground(c) }
		text, bold := compile(base), compile(base.Bold(true))
		p[on] = [roles]Style{
			Text: text, Strong: bold, Dim: text, Faint: compile(in(lipgloss.BrightBlack)), Accent: compile(in(accent)),
			Good: compile(in(lipgloss.Green)), Warn: compile(in(warn)), Bad: compile(in(lipgloss.Red).Bold(true)),
			Flash: compile(lipgloss.NewStyle().Reverse(true).Bold(true)), Key: bold,
			Border: compile(in(lipgloss.BrightBlack)), Changed: compile(in(lipgloss.Magenta)),
			GoodBadge: compile(in(lipgloss.Green).Reverse(true)),
			WarnBadge: compile(in(warn).Reverse(true)), BadBadge: compile(in(lipgloss.Red).Reverse(true).Bold(true)),
			Cursor: compile(lipgloss.NewStyle().Reverse(true)),
		}
	}
	return Theme{Name: name, palette: &palette{styles: p}}
}

// Gravity ranks the colour of a verdict, for sorting.
func Gravity(role Role) int { return slices.Index([]Role{Warn, Bad}, role) }
