package topics

import (
	"slices"
	"testing"

	"kdrill/tui/widgets/ui"
)

func TestOnlyTheBeginningOfANameStartsTheFilter(t *testing.T) {
	u := opens(t, Pick(), clusterWith("Orders", "pay"))
	for text, want := range map[string]bool{"x": true, "O": true, "G": false, "": false} {
		if got := u.StartsName(text); got != want {
			t.Errorf("%q: got %t", text, got)
		}
	}
	if opens(t, Pick(), clusterWith()).StartsName("n") {
		t.Error("without topics, n must create one")
	}
}

func TestAListToChooseFromKeepsItsMovesAndOrders(t *testing.T) {
	u := opens(t, Pick(), clusterWith("orders", "pay"))
	u.presses("down")
	u.lists("orders >pay")
	u.lacks("Tree")

	keys := u.Keys()
	if !slices.ContainsFunc(keys, func(k ui.Key) bool { return k.SortsBy != "" }) {
		t.Error("the list cannot be sorted")
	}
	if i := slices.IndexFunc(keys, func(k ui.Key) bool { return k.Keys == "" && k.SortsBy == "" }); i >= 0 {
		t.Errorf("%q has lost its key", keys[i].Does)
	}
}

func TestTheConfigsOfOneTopicCanBeReadWithoutWrites(t *testing.T) {
	u := opens(t, New(), clusterWith("orders", "pay"))
	u.now.Access.NoWrites = "read-only"
	u.waits(0)
	u.isRefused("e", "")
	u.presses("ctrl+a")
	u.isRefused("e", "read-only")
}
