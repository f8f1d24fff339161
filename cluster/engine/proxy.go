package engine

import (
	"path/filepath"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

// ProxyConfig is the file with the settings of a proxy, in its folder.
const ProxyConfig = "proxy.properties"

func planProxy(s *cluster.Spec, n cluster.Node, folder string) host.Plan {
	p := &properties{}
	p.set("port", "%d", n.Port)
	p.set("bootstrap.servers", "%s", strings.Join(s.Bootstrap(), ","))
	if s.Attached != nil && s.Attached.Confirm {
		p.set("confirm", "%s", s.Attached.Name)
	}
	if s.AnyPorts {
		p.set("any.ports", "true")
	}
	p.set("outside.port", "%d", n.OutsidePort())
	if s.Attached == nil {
		p.set("failover.ms", "%d", s.LongestSession(s.Role(cluster.Broker)...).Milliseconds())
	}
	p.setAccess(s.Attached)
	p.override(s.SettingsOf(n))
	p.expectCluster(s, folder)
	return host.Plan{
		Files: map[string]string{ProxyConfig: p.String(), servingFile: ""},
		Args:  []string{"node", "proxy", "--config", filepath.Join(folder, ProxyConfig)},
	}
}
