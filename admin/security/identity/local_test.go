package identity

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func store(t *testing.T, nodes, file, text string) {
	t.Helper()
	path := filepath.Join(nodes, file)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestALocalClusterTakesItsIDOnlyFromItsDisks(t *testing.T) {
	nodes := filepath.Join(t.TempDir(), "[nodes]")
	pin := Local(nodes)
	if pin.Check("localhost:9092", "live") == nil || pin.Check("localhost:9092", "") == nil {
		t.Error("a server was accepted before the first start")
	}
	store(t, nodes, "broker-1/server.properties", "log.dirs=empty,disk\n")
	store(t, nodes, "broker-1/disk/meta.properties", "cluster.id=dev\n")
	if err := pin.Check("localhost:9092", "dev"); err != nil {
		t.Error(err)
	}
	other, _ := errors.AsType[*MismatchError](pin.Check("localhost:9092", "live"))
	if other == nil || *other != (MismatchError{Address: "localhost:9092", Found: "live", Expected: "dev"}) {
		t.Errorf("another cluster: %v", other)
	}
}

func TestMostNodesDecideTheStoredID(t *testing.T) {
	nodes := t.TempDir()
	for _, step := range []struct{ node, id, want string }{
		{"broker-1", "live", "live"},
		{"broker-2", "dev", ""},
		{"writer-1", "live", ""},
		{"controller-1", "dev", "dev"},
	} {
		store(t, nodes, step.node+"/data/meta.properties", "cluster.id="+step.id)
		if got := Stored(nodes); got != step.want {
			t.Errorf("with %s: %q, want %q", step.node, got, step.want)
		}
	}
}
