package ui

import (
	"slices"
	"testing"
)

func TestGreatest(t *testing.T) {
	value := func(s string) float64 {
		if s == "never" {
			return Never
		}
		return float64(len(s))
	}
	all := []string{"aa", "never", "b", "cccc", "dd", "eee"}
	for n, want := range [][]string{{}, {"cccc"}, {"cccc", "eee"}, {"cccc", "eee", "aa"}, {"cccc", "eee", "aa", "dd"}} {
		if got := Greatest(all, n, value); !slices.Equal(got, want) {
			t.Errorf("%d: %v, want %v", n, got, want)
		}
	}
	if got := Greatest(all, 9, value); len(got) != 5 {
		t.Errorf("of fewer than asked for: %v", got)
	}
}
