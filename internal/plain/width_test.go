package plain

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

func TestTextTakesItsWidthInBothKindsOfTerminal(t *testing.T) {
	for _, text := range []string{
		"प्रिया वर्मा", "முருகன் குமார்", "น้ำทิพย์ คำดี", "ﾔﾏﾀﾞ ｼﾞﾛｳ", "শ্রীময়ী", "ស្រីពៅ", "ශ්\u200dරී",
		"क्\u200dषि", "🇰🇷 주문", "👩\u200d🚀❤\ufe0f", "1\ufe0f\u20e3",
	} {
		line := "\x1b[1m" + text + "\x1b[m│"
		want := Width(line)
		whole, summed := Align(line, true), Align(line, false)
		if ansi.StringWidth(whole) != want || ansi.StringWidthWc(summed) != want || len(ansi.Strip(ASCII(line))) != want {
			t.Errorf("%q and %q do not both take %d cells", whole, summed, want)
		}
		if word, _, _ := strings.Cut(text, " "); !strings.Contains(whole, word) ||
			!strings.ContainsAny(text, emojiGlue) && !strings.Contains(summed, word) {
			t.Errorf("%q is changed in %q or %q", word, whole, summed)
		}
		for cell := range want {
			if Width(Head(text, cell)) > cell || Width(Slice(line, cell, want)) > want-cell {
				t.Errorf("a part of %q is too wide at cell %d", text, cell)
			}
		}
	}
}

func TestSimplifiedEmojiKeepTheirWidthOnEveryTerminal(t *testing.T) {
	for text, want := range map[string]string{
		"a👩\u200d🚀b": "a👩b", "❤\ufe0f|": "❤ |", "👍🏽": "👍", "주문 e\u0301 ه\u200d": "주문 e\u0301 ه\u200d",
		"\u110c\u116e": "주", "ශ්\u200dරී": "ශ්රී",
	} {
		if got := Align(text, false); got != want || ansi.StringWidthWc(got) != Width(text) {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
