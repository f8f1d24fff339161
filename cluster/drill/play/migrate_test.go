package play

import (
	"os"
	"slices"
	"testing"

	"kdrill/cluster/measure"
)

func TestARunOfFormat1IsCompleted(t *testing.T) {
	store := Store(t.TempDir())
	const old = `{"format": 1, "id": "old", "cases": [{"no_writer": true, "no_group": true, "programs": [{"name": "app-1"}],
		"timeline": [{"kind": "group", "note": "rebalanced: m2 left"}]}]}`
	if err := os.WriteFile(store.path("old"), []byte(old), 0o600); err != nil {
		t.Fatal(err)
	}

	r, err := store.Find("old")
	if err != nil {
		t.Fatal(err)
	}
	if c := r.Cases[0]; !slices.Equal(c.UserPrograms(), []string{"app-1"}) || c.Timeline[0].Rebalance != "m2 left" || r.HasShortTimeouts {
		t.Errorf("got %+v with %+v", r, c.Measured)
	}
}

func TestAnOlderProgramBesideClientsOfKdrillKeepsItsMark(t *testing.T) {
	programs := func() []measure.Program { return []measure.Program{{Name: "shop", User: true}, {Name: "client"}} }
	r := Run{Cases: []Case{
		{Name: "not measured"},
		{Name: "with a reader", Measured: &Measured{NoWriter: true, Programs: programs()}},
		{Name: "with a writer", Measured: &Measured{NoGroup: true, Programs: programs()}},
	}}
	r.markUserPrograms()
	for _, c := range r.Cases[1:] {
		if got := c.UserPrograms(); !slices.Equal(got, []string{"shop"}) {
			t.Errorf("%s: got %q", c.Name, got)
		}
	}
}
