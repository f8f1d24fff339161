package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/internal/stored/storedtest"
)

func TestEveryKeyHasAFormat(t *testing.T) {
	storedtest.CheckKeys[Spec](t, "yaml", storedtest.Released{
		1: `name engine engines mode cluster_id heap timing restart listen advertise recorded settings
			nodes nodes.name nodes.role nodes.id nodes.port nodes.quorum nodes.election nodes.voter nodes.metrics nodes.at
			nodes.ssh nodes.unit nodes.docker nodes.pod nodes.context
			attached attached.id attached.name attached.flags attached.bootstrap attached.zookeeper attached.properties
			attached.confirm attached.allow attached.max_down attached.revive_after`,
		2: `any_ports attached.route attached.route.ssh attached.route.socks attached.route.port-forward attached.route.map
			attached.tokens attached.tokens.token-command attached.tokens.registry-token-command`,
		3: "attached.kubectl attached.kubectl.context attached.kubectl.kubeconfig attached.kubectl.server",
		5: "quorum_in_racks retired copy_of copy_of.name copy_of.at nodes.position nodes.host nodes.rack",
		6: "copy_of.digests copy_of.static_quorum",
		7: "static_quorum nodes.engine nodes.rollback nodes.rollback.engine nodes.rollback.set nodes.rollback.unset nodes.rollback.due",
		8: "nodes.rollback.nodes",
	})
}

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
	for _, want := range []string{"port: 0, storage: tiered}", "\nformat: 2\n", "registry-1"} {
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
