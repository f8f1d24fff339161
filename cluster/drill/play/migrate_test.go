package play

import (
	"os"
	"slices"
	"testing"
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
	if c := r.Cases[0]; !slices.Equal(c.UserPrograms(), []string{"app-1"}) || c.Timeline[0].JSON().Rebalance != "m2 left" ||
		r.HasShortTimeouts {
		t.Errorf("got %+v with %+v", r, c.Measured)
	}
}

func TestAnOlderProgramBesideClientsOfKdrillKeepsItsMark(t *testing.T) {
	store := Store(t.TempDir())
	const programs = `"programs": [{"name": "shop", "user_program": true}, {"name": "client"}]`
	const old = `{"format": 1, "id": "old", "cases": [{"name": "not measured"},
		{"name": "with a reader", "no_writer": true, ` + programs + `}, {"name": "with a writer", "no_group": true, ` + programs + `}]}`
	if err := os.WriteFile(store.path("old"), []byte(old), 0o600); err != nil {
		t.Fatal(err)
	}

	r, err := store.Find("old")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range r.Cases[1:] {
		if got := c.UserPrograms(); !slices.Equal(got, []string{"shop"}) {
			t.Errorf("%s: got %q", c.Name, got)
		}
	}
}
