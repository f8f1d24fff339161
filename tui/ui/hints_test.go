package ui

import "testing"

func TestHintsAreDroppedByImportance(t *testing.T) {
	keys := []Key{
		{Keys: "/", Hint: "filter", Task: Navigating},
		{Keys: "t", Hint: "tail"},
		{Keys: "D", Hint: "delete", Not: "read-only"},
		{Keys: "n", Hint: "new"},
		{Keys: "K", Hint: "kill", Else: true},
	}
	for width, want := range map[int]string{
		80: "t tail   n new   / filter   K kill",
		23: "t tail   n new   K kill",
		22: "n new   K kill",
		6:  "K kill",
		5:  "",
	} {
		if got := Hints(keys, width).String(); got != want {
			t.Errorf("%d columns: %q, want %q", width, got, want)
		}
	}
}
