package engine

import (
	"path/filepath"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

func planRegistry(s *cluster.Spec, n cluster.Node, folder string) host.Plan {
	const file = "schema-registry.properties"
	p := &properties{}
	p.set("listeners", "http://%s", n.Address())
	p.set("kafkastore.bootstrap.servers", "%s", strings.Join(s.Bootstrap(), ","))
	p.set("kafkastore.topic.replication.factor", "%d", min(3, len(s.Role(cluster.Broker))))
	p.override(s.SettingsOf(n))
	p.expectCluster(s, folder)
	return host.Plan{
		Files: map[string]string{file: p.String(), servingFile: ""},
		Args:  []string{"node", "registry", "--config", filepath.Join(folder, file)},
	}
}
