package ui

import (
	"math/rand/v2"
	"strings"
	"testing"

	"kdrill/themes"
)

func texts(lines []Line) string {
	var all []string
	for _, l := range lines {
		all = append(all, l.String())
	}
	return strings.Join(all, "|")
}

func TestALineIsWrappedWithoutLoss(t *testing.T) {
	for _, c := range []struct {
		line  Line
		width int
		want  string
	}{
		{Plain("short"), 10, "short"},
		{Plain("one two three"), 8, "one two|three"},
		{Plain("Delete ").Strong("app-KSTREAM-0003-changelog").Text(" and 2 more"), 12, "Delete app-K|STREAM-0003-|changelog|and 2 more"},
		{Plain("Type ").Strong("orders").Text(" to go on"), 9, "Type |orders to|go on"},
		{Plain("入金入金"), 3, "入|金|入|金"},
		{nil, 5, ""},
	} {
		if got := texts(c.line.Wrap(c.width)); got != c.want {
			t.Errorf("%q in %d cells: %q, want %q", c.line, c.width, got, c.want)
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var line Line
		for range random.IntN(4) {
			word := make([]rune, random.IntN(12))
			for i := range word {
				word[i] = []rune("ab -ü金")[random.IntN(6)]
			}
			line = line.Add(themes.Text, string(word))
		}
		width := 2 + random.IntN(12)
		wrapped := line.Wrap(width)
		for _, l := range wrapped {
			if l.Width() > width {
				t.Fatalf("%q in %d cells: %q", line, width, texts(wrapped))
			}
		}
		if bare := strings.NewReplacer(" ", "", "|", ""); bare.Replace(texts(wrapped)) != bare.Replace(line.String()) {
			t.Fatalf("%q in %d cells: %q", line, width, texts(wrapped))
		}
	}
}

func TestTheLastLineOfACutTextIsFilled(t *testing.T) {
	for _, test := range []struct {
		wrapped string
		want    string
	}{
		{"one", "one"},
		{"one|two|three", "one|two three"},
		{"one|two|three and four|five and six", "one|two three and four …"},
		{"one|a " + strings.Repeat("b", 17) + "bb|c", "one|a " + strings.Repeat("b", 17) + "~"},
	} {
		var wrapped []Line
		for text := range strings.SplitSeq(test.wrapped, "|") {
			wrapped = append(wrapped, Plain(text))
		}
		if got := texts(CutLines(wrapped, 20, 2)); got != test.want {
			t.Errorf("%q: got %q, want %q", test.wrapped, got, test.want)
		}
	}
}
