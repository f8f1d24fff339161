package stage

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestLogsOutlastTheirCluster(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	isKept := map[string]bool{
		"default/events.jsonl":                       true,
		"default/nodes/broker-1/node.log":            true,
		"default/nodes/broker-1/node.out":            true,
		"default/nodes/broker-1/data/orders-0/0.log": false,
		"default/bin/kdrill":                         false,
	}
	files := fstest.MapFS{}
	for path := range isKept {
		files[path] = &fstest.MapFile{Data: []byte(path)}
	}
	state := t.TempDir()
	if err := os.CopyFS(state, files); err != nil {
		t.Fatal(err)
	}

	folder := KeepLogs(t, state)
	for path, want := range isKept {
		if data, _ := os.ReadFile(filepath.Join(folder, path)); (string(data) == path) != want {
			t.Errorf("%s: copied %q, want it kept: %v", path, data, want)
		}
	}
	if folder := KeepLogs(t, t.TempDir()); folder != "" {
		t.Errorf("without a cluster, %s is left", folder)
	}
}
