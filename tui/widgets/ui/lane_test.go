package ui

import (
	"testing"

	"kdrill/themes"
)

func TestALaneShowsEvenTheShortestState(t *testing.T) {
	for _, tt := range []struct {
		from, to int
		want     string
	}{
		{1, 3, "-xx-"},
		{2, 2, "--x-"},
		{4, 4, "---x"},
		{2, 9, "--xx"},
	} {
		lane := NewLane(4, Span{Text: "-"})
		lane.Paint(tt.from, tt.to, Span{Role: themes.Bad, Text: "x"})
		if got := lane.Line().String(); got != tt.want {
			t.Errorf("from %d to %d: %q, want %q", tt.from, tt.to, got, tt.want)
		}
	}
}
