package control

import (
	"os"
	"path/filepath"
	"testing"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

func TestOnlyAbandonedClustersAreRemoved(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	writeMark := func(dir, content string) {
		path := filepath.Join(dir, cluster.TemporaryFile)
		must(os.WriteFile(path, []byte(content), 0o600))
	}
	cases := map[string]struct {
		prepare func(dir string)
		removed bool
	}{
		"permanent":     {func(string) {}, false},
		"creator-runs":  {func(dir string) { must(markTemporary(dir, true)) }, false},
		"creator-ended": {func(dir string) { writeMark(dir, ownedMark) }, true},
		"being-created": {func(dir string) { writeMark(dir, "") }, false},
		"supervised": {func(dir string) {
			writeMark(dir, ownedMark)
			lock, err := tryLock(dir)
			must(err)
			t.Cleanup(lock.Release)
		}, false},
	}
	state := t.TempDir()
	for name, c := range cases {
		must(os.Mkdir(filepath.Join(state, name), 0o700))
		c.prepare(filepath.Join(state, name))
	}
	RemoveAbandoned(t.Context(), state)
	for name, c := range cases {
		if removed := host.Missing(filepath.Join(state, name)); removed != c.removed {
			t.Errorf("%s: removed is %v", name, removed)
		}
	}
}
