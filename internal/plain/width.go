package plain

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"kdrill/internal/lazy"

	"github.com/charmbracelet/x/ansi"
	"github.com/clipperhouse/displaywidth"
	"golang.org/x/text/unicode/norm"
)

// Terminals measure text in two ways. Those with mode 2027 measure each grapheme as a whole. The others, such as tmux, add up its
// characters, so a syllable of Hindi may take three cells instead of one. A layout therefore reserves the greater width, and [Align]
// fills the cells that a terminal leaves. An emoji of several characters always gets two cells, because terminals of the second kind
// disagree about it.

const emojiWidth = 2

// emojiGlue has the characters that extend an emoji: the joiner, the selector of its coloured form, and the skin tones.
const emojiGlue = "\u200d\ufe0f\U0001f3fb\U0001f3fc\U0001f3fd\U0001f3fe\U0001f3ff"

// grapheme is a character with its marks, or an escape sequence.
type grapheme struct {
	text, simple  string // for each kind of terminal
	whole, summed int    // their cells
}

func (g grapheme) width() int { return max(g.whole, g.summed) }

func graphemes(text string) iter.Seq[grapheme] {
	return func(yield func(grapheme) bool) {
		for all := (displaywidth.Options{ControlSequences: true}).StringGraphemes(text); all.Next(); {
			if !yield(measure(all.Value(), all.Width())) {
				return
			}
		}
	}
}

func measure(text string, whole int) grapheme {
	simple := text
	switch first, size := utf8.DecodeRuneInString(text); {
	case first == ansi.ESC, size == len(text) && IsOneCell(first):
		return grapheme{text, text, whole, whole}
	case size == len(text):
	case whole == emojiWidth && strings.ContainsAny(text, emojiGlue):
		simple = text[:size]
	case unicode.Is(unicode.Hangul, first): // the renderer would count each letter of a decomposed syllable
		simple = norm.NFC.String(text)
	}
	return grapheme{text, simple, whole, ansi.StringWidthWc(simple)}
}

// IsOneCell reports whether a character is printable ASCII, or a part of a border or a chart. These need no tables.
func IsOneCell(r rune) bool {
	isDrawing := '─' <= r && r <= '◐' || '←' <= r && r <= '↓' || r == '×' || r == '·' || r == '…'
	isBraille := '\u2800' <= r && r <= '\u28ff'
	return ' ' <= r && r <= '~' || isDrawing || isBraille
}

// Width returns the cells that a layout reserves for a text. Escape sequences take none.
func Width(text string) (width int) {
	for g := range graphemes(text) {
		width += g.width()
	}
	return width
}

// Head returns the beginning of a text that fits into a width.
func Head(text string, width int) string {
	if head := text[:min(len(text), max(width, 0)+1)]; !strings.ContainsFunc(head, func(r rune) bool { return r < ' ' || r > '~' }) {
		return head[:min(len(head), max(width, 0))] // most rows are cut in ASCII
	}
	end := 0
	for g := range graphemes(text) {
		if width -= g.width(); width < 0 {
			break
		}
		end += len(g.text)
	}
	return text[:end]
}

// Slice returns the graphemes of a drawn line that lie between two cells, with all escape sequences of the line.
func Slice(line string, from, to int) string {
	var b strings.Builder
	at := 0
	for g := range graphemes(line) {
		if g.text[0] == ansi.ESC || at >= from && at+g.width() <= to {
			b.WriteString(g.text)
		}
		at += g.width()
	}
	return b.String()
}

// Align makes each text of a screen take its [Width] in a terminal. The missing cells follow the word, so that its letters stay joined.
// A terminal that adds up characters gets only the first one of an emoji.
func Align(screen string, measuresGraphemes bool) string {
	if !strings.ContainsFunc(screen, func(r rune) bool { return r >= utf8.RuneSelf && !IsOneCell(r) }) {
		return screen
	}
	var b strings.Builder
	missing := 0
	for g := range graphemes(screen) {
		if first, _ := utf8.DecodeRuneInString(g.text); first < utf8.RuneSelf || IsOneCell(first) {
			b.WriteString(strings.Repeat(" ", missing))
			missing = 0
		}
		text, taken := g.simple, g.summed
		if measuresGraphemes {
			text, taken = g.text, g.whole
		}
		b.WriteString(text)
		missing += g.width() - taken
	}
	screen = b.String() + strings.Repeat(" ", missing)
	if !measuresGraphemes && strings.Contains(screen, "\u200d") {
		return joinedLetter().ReplaceAllString(screen, "$1")
	}
	return screen
}

// joinedLetter finds a joiner in a word. tmux gives no cell to the letter after it.
var joinedLetter = lazy.Regexp("\u200d+([^[:ascii:]])")
