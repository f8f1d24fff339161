package ui

import (
	"slices"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kdrill/themes"
)

func TestSlotsShareTheRoomByRank(t *testing.T) {
	draw := func(Area) string { return "" }
	slots := []Slot{
		{Least: 3, Wanted: 6, Draw: draw},
		{Least: 4, Grow: 1, Rank: 2, Draw: draw},
		{Least: 3, Grow: 2, Rank: 1, Draw: draw},
		{},
	}
	for total, want := range map[int][]int{2: {2, 0, 0, 0}, 7: {4, 0, 3, 0}, 10: {3, 4, 3, 0}, 19: {6, 6, 7, 0}} {
		if got := Share(total, slots...); !slices.Equal(got, want) {
			t.Errorf("%d: got %v, want %v", total, got, want)
		}
	}
}

func TestPanesShowTheFocusWithoutColourAndCanBeClicked(t *testing.T) {
	slot := func(p Pane) Slot {
		return Slot{Grow: 1, Draw: func(a Area) string {
			return a.Clickable(p.Lines(a, Plain("주문")), func() []Request { return []Request{p.Title.String()} })
		}}
	}
	slots := []Slot{slot(Pane{Title: Plain("a long title"), Focused: true}), slot(Pane{Title: Plain("b"), Note: Plain("7")})}
	a := Area{Theme: themes.New(themes.Dark), Width: 24, Height: 3}
	want := "#= a long~ #+- b -- 7 -+\n# 주문     #| 주문     |\n#==========#+----------+"
	if got := themes.WithoutGlyphs(ansi.Strip(Columns(a, slots...))); got != want {
		t.Errorf("got\n%s", got)
	}
	for x, want := range map[int]Request{11: "a long title", 12: "b"} {
		a.Zones = &Zones{}
		if got := a.Zones.Click(Columns(a, slots...), x, 1); !slices.Equal(got, []Request{want}) {
			t.Errorf("cell %d: got %v", x, got)
		}
	}
}
