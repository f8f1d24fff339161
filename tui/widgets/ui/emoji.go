package ui

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/clipperhouse/displaywidth"
)

// emojiGlue has the characters that extend an emoji: the joiner, the selector of its coloured form, and the skin tones.
var emojiGlue = []string{"\u200d", "\ufe0f", "\U0001f3fb", "\U0001f3fc", "\U0001f3fd", "\U0001f3fe", "\U0001f3ff"}

func hasEmojiGlue(text string) bool {
	return slices.ContainsFunc(emojiGlue, func(glue string) bool { return strings.Contains(text, glue) })
}

// SimplifyEmoji replaces each emoji of several characters by its first one, in the same two cells. Terminals that measure single
// characters disagree about the width of the whole.
func SimplifyEmoji(screen string) string {
	const emojiWidth = 2
	if !hasEmojiGlue(screen) {
		return screen
	}
	var b strings.Builder
	for graphemes := displaywidth.StringGraphemes(screen); graphemes.Next(); {
		text := graphemes.Value()
		if graphemes.Width() == emojiWidth && hasEmojiGlue(text) {
			_, size := utf8.DecodeRuneInString(text)
			text = Fit(text[:size], emojiWidth, false)
		}
		b.WriteString(text)
	}
	return b.String()
}
