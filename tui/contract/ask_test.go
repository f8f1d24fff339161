package contract

import (
	"testing"

	"kdrill/cluster/fault"
	"kdrill/tui/widgets/ui"
)

func TestKeysOfFaultsNeverSortATable(t *testing.T) {
	for _, f := range fault.Faults {
		if a, _ := ui.ActionOf(f.Key); f.Key != "" && a.Task != ui.Rehearsing {
			t.Errorf("%s has the key %s", f.Verb, f.Key)
		}
	}
}
