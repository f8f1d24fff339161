package parts

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/cluster/drill/lanes"
	"kdrill/themes"
)

// Each mark is in the cell of its time, also among many others, and a stall begins in the cell of its cause.
func TestMarksStandAtTheirTimes(t *testing.T) {
	from := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	at := func(seconds int) time.Time { return from.Add(time.Duration(seconds) * time.Second) }
	mark := func(seconds int, text string) lanes.Mark {
		return lanes.Mark{At: at(seconds), Text: text, Done: text != "controller"}
	}
	const whole, start = 600, laneName + 3
	marks := []lanes.Mark{mark(0, "start"), mark(70, "kill"), mark(84, "start"), mark(98, "pause"), mark(112, "resume"), mark(126, "stop"), mark(140, "restart"), mark(155, "controller"), mark(400, "cut"), mark(599, "kill")}
	letters := "sKsPrXRCFK"
	for _, width := range []int{80, 120, 160} {
		l := Lanes{From: from, To: at(whole), Lanes: []lanes.Lane{
			{Name: "broker-1", Marks: marks, Spans: []lanes.Span{{From: at(70), To: at(84), Is: lanes.Away}}},
			{Name: "cannot write", Spans: []lanes.Span{{From: at(70), To: at(84), Is: lanes.ClientStall}}},
		}}
		lines := l.Lines(width, 10)
		drawn, stalled := []rune(themes.WithoutGlyphs(lines[1].String())), []rune(themes.WithoutGlyphs(lines[2].String()))
		chart := width - start
		for i, m := range marks {
			column := start + int(m.At.Sub(from).Seconds())*chart/whole
			if column >= len(drawn) || string(drawn[column]) != letters[i:i+1] && !strings.EqualFold(string(drawn[column]), m.Text[:1]) {
				t.Errorf("%d columns: no %s of second %v in column %d: %s", width, m.Text, m.At.Sub(from).Seconds(), column, string(drawn))
			}
		}
		if cause, effect := strings.IndexRune(string(drawn), 'K'), strings.IndexRune(string(stalled), ':'); cause != effect {
			t.Errorf("%d columns: the kill is in column %d, the stall in column %d", width, cause, effect)
		}
	}
}

// A mark is a word where it hides nothing. Of marks in the same cell, the most important one remains.
func TestMarksHideNothing(t *testing.T) {
	const start = laneName + 3
	from := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	at := func(cell int) time.Time { return from.Add(time.Duration(cell) * time.Second) }
	away := func(from, to int) []lanes.Span { return []lanes.Span{{From: at(from), To: at(to), Is: lanes.Away}} }
	mark := func(cell int, text string) lanes.Mark { return lanes.Mark{At: at(cell), Text: text, Done: true} }
	for _, c := range []struct {
		spans []lanes.Span
		marks []lanes.Mark
		want  string
	}{
		{nil, []lanes.Mark{mark(2, "kill")}, "==Kill=============="},
		{away(2, 7), []lanes.Mark{mark(2, "kill")}, "==Killx============="},
		{away(2, 6), []lanes.Mark{mark(2, "kill")}, "==Kxxx=============="},
		{away(2, 7), []lanes.Mark{mark(2, "kill"), mark(6, "start")}, "==Kxxxstart========="},
		{nil, []lanes.Mark{mark(3, "start"), mark(3, "stop"), mark(3, "controller")}, "===Stop============="},
		{nil, []lanes.Mark{mark(2, "restart"), mark(3, "start")}, "==Rs================"},
		{nil, []lanes.Mark{mark(15, "start")}, "===============s===="},
		{nil, []lanes.Mark{mark(2, "pulled the plug"), mark(4, "전원")}, "==F=F==============="},
		{nil, []lanes.Mark{mark(20, "kill")}, "===================K"},
	} {
		l := Lanes{From: from, To: at(20), Lanes: []lanes.Lane{{Marks: c.marks, Spans: c.spans}}}
		got := themes.WithoutGlyphs(l.Lines(start+20, 2)[1].String())[start:]
		if got != c.want {
			t.Errorf("%s: %s, want %s", fmt.Sprint(c.marks), got, c.want)
		}
	}
}
