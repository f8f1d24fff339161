package ui

import (
	"slices"
	"testing"
)

func TestAHeadingGetsNoSecondLine(t *testing.T) {
	heading, first, second := tableLine{heading: "sinks"}, tableLine{at: 0}, tableLine{at: 1}
	got := new(Table).withNames([]tableLine{heading, first, second}, map[int]string{0: "orders"}, 10)
	if want := []tableLine{heading, first, {at: 0, name: "orders"}, second}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestALaterHeadingDoesNotScrollTheFirstRowAway(t *testing.T) {
	lines := []tableLine{{heading: "sinks"}, {at: 0}, {heading: "sources"}, {at: 1}}
	got := new(Table).withNames(lines, map[int]string{0: "orders"}, 3)
	if want := []tableLine{lines[0], lines[1], {at: 0, name: "orders"}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
