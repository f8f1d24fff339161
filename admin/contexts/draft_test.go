package contexts

import (
	"slices"
	"testing"
)

func TestASavedDraftKeepsItsAddresses(t *testing.T) {
	dir := t.TempDir()
	f, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	d := Draft{Name: "dev", Bootstrap: []string{"localhost:19092"}, Map: []string{"kafka:9092=localhost:19092"}}
	if err := f.Save(d, false); err != nil {
		t.Fatal(err)
	}

	if f, err = Load(dir); err != nil {
		t.Fatal(err)
	}
	if c := f.Contexts["dev"]; c == nil || !slices.Equal(c.Bootstrap, d.Bootstrap) || !slices.Equal(c.Route.Map, d.Map) {
		t.Errorf("saved %+v, want the servers %q and the map %q", c, d.Bootstrap, d.Map)
	}
}
