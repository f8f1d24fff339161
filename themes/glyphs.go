package themes

import "strings"

// The glyphs of the console. Each takes one cell, and has a twin in [twins].
const (
	Leader     = "●"
	NewLeader  = "◆"
	InSync     = "○"
	CatchingUp = "◐"
	Out        = "×"
	Node       = "■"
	Arrow      = "→" // from an earlier value to the present one
	Pointer    = "▲"
	Dot        = "·"

	Works   = "━" // on a time axis
	Stopped = "░"
	Waits   = "▒"
	Filled  = "▇" // of a bar
	Rule    = "─"
	Upright = "│"

	// Levels are the columns of a chart, the lowest first.
	Levels = "▁▂▃▄▅▆▇█"
)

// twins has glyphs, and their replacements in ASCII at the same positions.
var twins = map[string]string{
	Leader + NewLeader + InSync + CatchingUp + Out: "@*o%x",
	Node + Arrow + Pointer + Dot:                   "#>^.",
	Stopped + Waits:                                "!:",
	Levels:                                         "__--==##",
	"╭╮╰╯" + Rule + Upright:                        "++++-|",
	"┏┓┗┛" + Works + "┃":                           "####=#",
}

var twinOf = func() map[rune]rune {
	of := map[rune]rune{}
	for glyphs, ascii := range twins {
		for i, glyph := range []rune(glyphs) {
			of[glyph] = rune(ascii[i])
		}
	}
	return of
}()

// WithoutGlyphs replaces the glyphs in a drawn screen by their twins in ASCII. All other text stays.
func WithoutGlyphs(screen string) string {
	return strings.Map(func(r rune) rune {
		if twin, ok := twinOf[r]; ok {
			return twin
		}
		return r
	}, screen)
}
