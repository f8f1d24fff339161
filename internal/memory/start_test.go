package memory

import (
	"runtime/debug"
	"testing"
)

func TestTheEndOfTheStartKeepsAChosenPercentage(t *testing.T) {
	leftInit.Do(undoInit) // not during the test
	defer debug.SetGCPercent(debug.SetGCPercent(defaultPercent))
	for before, want := range map[int]int{initPercent: defaultPercent, 800: 800} {
		debug.SetGCPercent(before)
		undoInit()
		if got := debug.SetGCPercent(defaultPercent); got != want {
			t.Errorf("%d%% becomes %d%%, want %d%%", before, got, want)
		}
	}
}
