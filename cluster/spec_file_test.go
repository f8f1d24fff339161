package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSpecKeepsUnknownKeysAndGetsItsFormat(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "shop")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	const old = `name: shop
engine: embedded
timing: brisk
restart: "no"
nodes:
  - {name: coordinator-1, role: coordinator, id: 1, port: 0}
  - {name: broker-1, role: broker, id: 1, port: 0, storage: tiered}
`
	path := filepath.Join(dir, SpecFile)
	if err := os.WriteFile(path, []byte(old), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := ReadSpec(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.AddRegistry(); err != nil {
		t.Fatal(err)
	}
	if err := WriteSpec(dir, s); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	for _, want := range []string{"port: 0, storage: tiered}", "\nformat: 14\n", "registry-1"} {
		if !strings.Contains(string(data), want) {
			t.Errorf("%q is missing: %v\n%s", want, err, data)
		}
	}
}

func TestAClientMayBeNamedLikeANewerRole(t *testing.T) {
	s := NewSpec("shop", 1, 1, Brisk)
	first := s.AddClient("registry", nil)
	registry, err := s.AddRegistry()
	second := s.AddClient("registry", nil)
	if got := first.Name + " " + registry.Name + " " + second.Name; got != "registry-1 registry-2 registry-3" || err != nil {
		t.Errorf("%s: %v", got, err)
	}
	if err := s.Check(); err != nil {
		t.Error(err)
	}
}
