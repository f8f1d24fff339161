package ui

import "testing"

func TestHintsKeepTheirOrderAndTheWayOut(t *testing.T) {
	keys := []Key{
		{Keys: "t", Hint: "tail"},
		{Keys: "D", Hint: "delete", Not: "read-only"},
		{Keys: "n", Hint: "new"},
		{Keys: "esc", Hint: "back"},
	}
	for width, want := range map[int]string{
		25: "t tail   n new   esc back",
		24: "t tail  n new  esc back",
		22: "t tail  esc back",
		8:  "esc back",
		7:  "",
	} {
		if got := Hints(keys, width).String(); got != want {
			t.Errorf("%d columns: %q, want %q", width, got, want)
		}
	}
}
