package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/human"
	"kdrill/themes"
)

func key(name string) tea.KeyPressMsg {
	special := map[string]rune{"enter": tea.KeyEnter, "tab": tea.KeyTab, "esc": tea.KeyEscape, "right": tea.KeyRight, "left": tea.KeyLeft, "backspace": tea.KeyBackspace}
	if code, ok := special[name]; ok {
		return tea.KeyPressMsg{Code: code}
	}
	if rest, ok := strings.CutPrefix(name, "ctrl+"); ok {
		return tea.KeyPressMsg{Code: []rune(rest)[0], Mod: tea.ModCtrl}
	}
	return tea.KeyPressMsg{Code: []rune(name)[0], Text: name}
}

func TestConfirmNeedsToBeSeenFirst(t *testing.T) {
	ask := func() *Confirm {
		return &Confirm{Title: "Kill", Choices: []Choice{{Name: "Kill", Act: "killed"}}}
	}
	play := func(c *Confirm, keys ...string) (closed bool, request Request) {
		for _, k := range keys {
			if done, requests := c.Press(key(k)); done {
				return true, slices.Concat(requests, []Request{nil})[0]
			}
		}
		return false, nil
	}
	sudden := ask()
	sudden.Update(Disarmed{})
	if closed, request := play(sudden, "y", "right", "enter"); closed || request != nil {
		t.Error("keys that were typed too soon count")
	}
	sudden.Update(Armed{})
	if closed, _ := play(sudden, "enter"); closed {
		t.Error("the enter after an ignored y has cancelled")
	}
	armed := ask()
	armed.Update(Armed{})
	if closed, request := play(armed, "enter"); !closed || request != nil {
		t.Error("Cancel is not the default")
	}
	armed = ask()
	armed.Update(Armed{})
	if closed, request := play(armed, "right", "enter"); !closed || request != "killed" {
		t.Error("the choice is not taken")
	}
	if closed, request := play(ask(), "esc"); !closed || request != nil {
		t.Error("esc does not cancel at once")
	}
}

func TestAnActionLooksChosenOnlyWhenEnterConfirmsIt(t *testing.T) {
	for _, isArmed := range []bool{false, true} {
		question := &Confirm{Choices: []Choice{{Name: "Start"}}}
		question.PreferAction()
		question.Update(Disarmed{})
		if isArmed {
			question.Update(Armed{})
		}
		looksChosen := strings.Contains(question.buttons().String(), "[ Start ]")
		if confirms, _ := question.Press(key("enter")); confirms != isArmed || looksChosen != isArmed {
			t.Errorf("armed %t: it looks chosen %t, enter confirms %t", isArmed, looksChosen, confirms)
		}
	}
}

func TestInputEditsWhatReadersTakeForOneCharacter(t *testing.T) {
	in := NewInput("")
	for _, step := range []struct{ key, want string }{
		{"입", "입"}, {"금", "입금"}, {"left", "입금"}, {"x", "입x금"}, {"backspace", "입금"}, {"ctrl+a", "입금"}, {"ctrl+d", "금"}, {"ctrl+e", "금"}, {"ctrl+u", ""},
	} {
		in.Key(key(step.key))
		if in.Value() != step.want {
			t.Fatalf("after %s: %q, want %q", step.key, in.Value(), step.want)
		}
	}
	in.Paste("one two\nthree\x1b[31m")
	in.Key(key("ctrl+w"))
	if in.Value() != "one two " {
		t.Errorf("a word back: %q", in.Value())
	}
	for width := 2; width < 20; width++ {
		in := NewInput("주문 and more")
		if got := in.Line(themes.Text, width, true).Width(); got != width {
			t.Errorf("%d cells of %d", got, width)
		}
	}
}

func TestATrendScalesToItsGreatestValue(t *testing.T) {
	for least, want := range map[float64]string{0: " _▁▄▇ ", 14: " _▁▂▄ "} {
		if got := Trend([]float64{0, 1, 4, 7, -1}, least, 6); got != want {
			t.Errorf("at least %g: got %q, want %q", least, got, want)
		}
	}
}

func TestNoTwinOfAGlyphHasTwoWidths(t *testing.T) {
	drawn := themes.WithoutGlyphs(themes.Levels + mark + Chart([]float64{1, 2, 3}, 3, 1)[0])
	for _, r := range drawn {
		if r > 0x7e && (r < 0x2800 || r > 0x28ff) {
			t.Errorf("%q (%U) is neither ASCII nor braille", r, r)
		}
	}
}

func TestLogLinesAreReadable(t *testing.T) {
	v := NewLogView()
	f := Area{Clock: func(at time.Time) string { return at.UTC().Format("15:04:05.000") }, Theme: themes.New(themes.Plain), Width: 60, Height: 5}
	v.Append(`time=2026-03-14T12:04:31.870Z level=ERROR msg="cannot \"bind\"" port=9092`, "panic: no", `level=INFO odd`)
	got := seenLog(&v, f)
	for _, want := range []string{`12:04:31.870  error  cannot "bind"  port=9092`, "panic: no", "level=INFO odd"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}

func TestLogStandsStillOnceScrolled(t *testing.T) {
	v := NewLogView()
	f := Area{Theme: themes.New(themes.Plain), Width: 20, Height: 3}
	v.Append("a", "b", "c", "d", "e")
	k, _ := Find(v.Keys("x"), "k")
	k.Act()
	v.Append("f", "g")
	if got := strings.Fields(seenLog(&v, f)); strings.Join(got, "") != "bcd" {
		t.Errorf("shows %v, want b c d", got)
	}
	k, _ = Find(v.Keys("x"), "G")
	k.Act()
	v.Append("h")
	if got := strings.Fields(seenLog(&v, f)); strings.Join(got, "") != "fgh" {
		t.Errorf("shows %v, want f g h", got)
	}
}

func TestWrappedLogLosesNothing(t *testing.T) {
	v := NewLogView()
	v.Wrap = true
	v.Append("abcdefghijklmnopqrstuvwxyz")
	got := seenLog(&v, Area{Theme: themes.New(themes.Plain), Width: 10, Height: 6})
	if joined := strings.Join(strings.Fields(got), ""); joined != "abcdefghijklmnopqrstuvwxyz" {
		t.Errorf("%q", joined)
	}
}

// FuzzLine checks that a line has exactly its width and contains no control characters.
func FuzzLine(f *testing.F) {
	for _, s := range []string{"orders", "주문", "\x1b[31mred\x1b[m", "a\nb", "\xff\xfe", "\u202eevil", "e\u0301", "👩‍👩‍👧", "\u0600\u200b"} {
		f.Add(s, 10)
	}
	theme := themes.New(themes.Plain)
	f.Fuzz(func(t *testing.T, text string, width int) {
		width = max(1, min(width, 200))
		got := Styled(themes.Text, text).Render(theme, width)
		if w := Width(got); w != width {
			t.Errorf("%q takes %d cells of %d", got, w, width)
		}
		if strings.ContainsAny(got, "\x1b\n\r\t\a\b") {
			t.Errorf("%q reaches the terminal", got)
		}
	})
}

func seenLog(v *LogView, f Area) string {
	var b strings.Builder
	skip := false
	for _, r := range v.View(f) {
		switch {
		case r == '\x1b':
			skip = true
		case skip:
			skip = r != 'm'
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

func TestASumWithUnknownPartsSaysSo(t *testing.T) {
	for _, c := range []struct {
		sum   int64
		whole bool
		want  string
	}{{0, true, "0"}, {1204, true, "1,204"}, {1204, false, "1,204+"}, {0, false, human.Count(-1)}} {
		if got := human.AtLeast(c.sum, c.whole); got != c.want {
			t.Errorf("%d, whole %t: %s, want %s", c.sum, c.whole, got, c.want)
		}
	}
}

func TestAnAddressStaysAsItWasWrittenWhereItBeginsASentence(t *testing.T) {
	for problem, want := range map[string]string{
		"kafka1:9092 refuses connections":   "kafka1:9092 refuses connections. The console keeps trying.",
		"no broker of kafka1:9092 answers.": "No broker of kafka1:9092 answers. The console keeps trying.",
	} {
		if got := Trouble(problem); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}
