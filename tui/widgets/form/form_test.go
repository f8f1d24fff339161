package form

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

var keyCodes = map[string]rune{
	"tab": tea.KeyTab, "enter": tea.KeyEnter, "up": tea.KeyUp, "down": tea.KeyDown, "left": tea.KeyLeft, "right": tea.KeyRight,
	"backspace": tea.KeyBackspace, "home": tea.KeyHome, "end": tea.KeyEnd,
}

// press sends keys by name, and types all other words. It returns the requests of the last key if that has closed the form.
func press(f *Form, words ...string) (requests []ui.Request) {
	for _, word := range words {
		var keys []tea.KeyPressMsg
		if letter, hasCtrl := strings.CutPrefix(word, "ctrl+"); hasCtrl {
			keys = append(keys, tea.KeyPressMsg{Code: rune(letter[0]), Mod: tea.ModCtrl})
		} else if code, isNamed := keyCodes[word]; isNamed {
			keys = append(keys, tea.KeyPressMsg{Code: code})
		} else {
			for _, r := range word {
				keys = append(keys, tea.KeyPressMsg{Code: r, Text: string(r)})
			}
		}
		for _, k := range keys {
			_, requests = f.Press(k)
		}
	}
	return requests
}

func area(width, height int) ui.Area {
	return ui.Area{Theme: themes.New(themes.Plain), Width: width, Height: height}
}

func draw(f *Form, a ui.Area) string { return ansi.Strip(strings.Join(f.Box(a).Drawn, "\n")) }

func sees(t *testing.T, f *Form, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if drawn := draw(f, area(80, 24)); !strings.Contains(drawn, text) {
			t.Fatalf("there is no %q in\n%s", text, drawn)
		}
	}
}

func sample() *Form {
	checkCount := func(text string) error {
		if strings.Trim(text, "0123456789") != "" {
			return errors.New(text + " is not a number")
		}
		return nil
	}
	return New(Form{
		Title: "Sample", Verb: "create",
		Fields: []Field{
			{Name: "name", Completions: []string{"orders", "origin", "policy=", "policy=delete"}, Help: strings.Repeat("long help ", 40)},
			{Name: "count", Width: NumberWidth, Placeholder: "3", Note: "the default", Check: checkCount},
			{Name: "cleanup", Value: "delete", Choices: []string{"delete", "compact", "compact,delete"}},
			{Name: "value", Multiline: true},
			{Name: "partition", Width: NumberWidth},
			{Name: "time", Beside: true},
		},
		Line:   func(v Values) string { return "kdrill " + v.Raw("name") + v.Raw("value") },
		Submit: func(v Values) ([]ui.Request, error) { return []ui.Request{v.Get("name") + "," + v.Get("count")}, nil },
	})
}

func TestAWrongValueKeepsTheFormOpen(t *testing.T) {
	f := sample()
	sees(t, f, "count      [3     ]  the default")
	if requests := press(f, "a", "tab", "x", "tab", "ctrl+s"); requests != nil {
		t.Fatalf("a wrong value is accepted: %v", requests)
	}
	sees(t, f, "> count", "x is not a number")
	if requests := press(f, "backspace", "7", "ctrl+s"); !slices.Equal(requests, []ui.Request{"a,7"}) {
		t.Errorf("got %v, want a,7", requests)
	}
}

func TestTypingNeverMovesTheFrame(t *testing.T) {
	for _, size := range [][2]int{{40, 10}, {60, 16}, {80, 24}, {120, 36}} {
		f, a := sample(), area(size[0], size[1])
		first := f.Box(a).Drawn
		for _, text := range []string{"주문", "or", strings.Repeat("x", 300), "a\nb\tc\x1b[2J", strings.Repeat("line\n", 50)} {
			for range f.Fields {
				f.Paste(text)
				press(f, "ctrl+s", "ctrl+u", "tab")
				rows := f.Box(a).Drawn
				hasOtherWidth := func(row string) bool { return ansi.StringWidth(row) != ansi.StringWidth(first[0]) }
				if len(rows) != len(first) || slices.ContainsFunc(rows, hasOtherWidth) || !strings.Contains(rows[len(rows)-2], "kdrill") {
					t.Fatalf("at %v, %.20q changes the frame:\n%s", size, text, draw(f, a))
				}
			}
		}
	}
}

func TestNamesComplete(t *testing.T) {
	f := sample()
	press(f, "or")
	sees(t, f, "[orders ", "1 more match")
	press(f, "ctrl+n", "right", " p", "right", "right")
	if got := f.Values().Raw("name"); got != "origin policy=delete" {
		t.Errorf("got %q, want origin policy=delete", got)
	}
}

func TestAChoiceTakesOnlyItsValues(t *testing.T) {
	chosen := map[string]string{"right": "compact", "left": "compact,delete", "compct": "compact", "compact,d": "compact,delete"}
	for keys, want := range chosen {
		f := sample()
		press(f, "tab", "tab", keys)
		if got := f.Values().Raw("cleanup"); got != want {
			t.Errorf("after %s: got %q, want %q", keys, got, want)
		}
	}
}

func TestAValueHasSeveralLines(t *testing.T) {
	f := sample()
	press(f, "tab", "tab", "tab", "{", "enter", `  "a": 1,`, "enter", `"b": 2`, "enter", "ctrl+u", "}", "up", "up", "end", "left", "0")
	if got, want := f.Values().Raw("value"), "{\n  \"a\": 10,\n  \"b\": 2\n}"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	press(f, "up", "up")
	sees(t, f, "> cleanup")

	f = sample()
	press(f, "tab", "tab", "tab", `{"a":1}`)
	if done, _ := f.Press(tea.KeyPressMsg{Code: tea.KeyEnter}); !done {
		t.Error("enter does not submit a value that is complete in one line")
	}
}

func TestAClickFocusesAndChooses(t *testing.T) {
	f, a := sample(), area(80, 24)
	click := func(text string) {
		t.Helper()
		for y, row := range strings.Split(draw(f, a), "\n") {
			if before, _, found := strings.Cut(row, text); found {
				f.Click(a, ui.Width(before), y)
				return
			}
		}
		t.Fatalf("there is no %q in\n%s", text, draw(f, a))
	}
	press(f, "abde")
	click("compact ")
	click("time")
	press(f, "1h")
	click("de  ")
	press(f, "c")
	if v := f.Values(); v.Raw("cleanup") != "compact" || v.Raw("time") != "1h" || v.Raw("name") != "abcde" {
		t.Errorf("got %v", v)
	}
}

func TestALongCommandBreaksBetweenItsFlags(t *testing.T) {
	const command = "kdrill topic create orders --partitions 3 --replication-factor 3 --config retention.ms=5"
	for height, want := range map[int]string{
		1: "kdrill topic create orders --partitions 3 …",
		2: "kdrill topic create orders --partitions 3 \\|  --replication-factor 3 --config retention.ms=5",
	} {
		var got []string
		for _, line := range commandLines(command, 50, height) {
			got = append(got, line.String())
		}
		if got := strings.Join(got, "|"); got != want {
			t.Errorf("%d rows: got %q, want %q", height, got, want)
		}
	}
}

func TestEnterVisitsTheFieldsThatNeedTheUser(t *testing.T) {
	const submits, visits = "submits", "visits"
	wrong := func(string) error { return errors.New("it is wrong") }
	proposal := Field{Name: "b", Value: "example", Proposed: true, Required: true}
	with := func(f Field, change func(*Field)) Field {
		change(&f)
		return f
	}
	for name, test := range map[string]struct {
		second Field
		keys   string
		want   string
	}{
		"a required proposal":  {proposal, "enter", visits},
		"an optional proposal": {with(proposal, func(f *Field) { f.Required = false }), "enter", submits},
		"a hidden proposal":    {with(proposal, func(f *Field) { f.Hidden = true }), "enter", submits},
		"a required value":     {with(proposal, func(f *Field) { f.Proposed = false }), "enter", submits},
		"a proposal above":     {proposal, "tab tab enter", submits},
		"hidden and empty":     {Field{Name: "b", Required: true, Hidden: true}, "enter", submits},
		"empty and wrong":      {Field{Name: "b", Check: wrong}, "enter", visits},
	} {
		f := New(Form{
			Fields: []Field{{Name: "a"}, test.second, {Name: "c"}},
			Submit: func(Values) ([]ui.Request, error) { return []ui.Request{"done"}, nil },
		})
		got := submits
		if press(f, strings.Fields(test.keys)...) == nil {
			press(f, "!")
			got = fmt.Sprint("types into ", f.Values())
			if strings.Contains(f.Field("b").Text(), "!") {
				got = visits
			}
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestTheFrameNamesTheKeyThatSubmitsFromHere(t *testing.T) {
	for keys, want := range map[string]string{"a": "enter", "tab tab tab {": "ctrl+s"} {
		f := sample()
		if press(f, strings.Fields(keys)...); f.FrameKeys()[0].Keys != want {
			t.Errorf("after %s: got %s, want %s", keys, f.FrameKeys()[0].Keys, want)
		}
	}
}

func TestEnterStaysInAWrongField(t *testing.T) {
	f := sample()
	f.Field("name").Required = true
	if press(f, "tab", "x", "enter", "y"); f.Field("count").Text() != "xy" {
		t.Errorf("got %v, want xy in the field count", f.Values())
	}
}
