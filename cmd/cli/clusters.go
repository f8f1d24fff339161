package cli

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"kdrill/admin/contexts"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/internal/plain"
	"kdrill/internal/route"
)

// KnownCluster is a cluster in a list. It contains no secrets.
type KnownCluster struct {
	Name       string     `json:"name"`
	InUse      bool       `json:"in_use"`
	Local      bool       `json:"local"`
	Bootstrap  []string   `json:"bootstrap,omitempty"`
	ZooKeeper  string     `json:"zookeeper,omitempty"`
	Registry   string     `json:"registry,omitempty"`
	Connect    string     `json:"connect,omitempty"`
	Route      route.Spec `json:"route,omitzero"`
	ReadOnly   bool       `json:"read_only"`
	Production bool       `json:"production"`
	State      string     `json:"state,omitempty"` // of local clusters

	Status cluster.Status `json:"-"` // likewise
}

// Where returns the address of the cluster in a few words.
func (k KnownCluster) Where() string {
	if k.Local {
		return strings.TrimSpace("local, " + k.State + "  " + strings.Join(k.Bootstrap[:min(1, len(k.Bootstrap))], ""))
	}
	text := strings.Join(k.Bootstrap, ",")
	if text == "" {
		text = "ZooKeeper " + k.ZooKeeper
	}
	switch {
	case k.Route.PortForward != "" && k.Route.Kube.Context != "":
		return "Kubernetes " + k.Route.PortForward + " in " + k.Route.Kube.Context
	case k.Route.PortForward != "":
		return "Kubernetes " + k.Route.PortForward
	case k.Route.Tunnels():
		text += " through " + k.Route.SSH + k.Route.SOCKS
	}
	return text
}

// Access returns the restrictions for changes.
func (k KnownCluster) Access() string {
	switch {
	case k.ReadOnly && k.Production:
		return "read-only, production"
	case k.ReadOnly:
		return "read-only"
	case k.Production:
		return "production"
	}
	return ""
}

// AllClusters returns the local clusters, which always include the default one, then the contexts.
func (a *App) AllClusters(ctx context.Context, file *contexts.File) (all []KnownCluster, err error) {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return nil, err
	}
	local, err := control.List(ctx, stateDir)
	inUse := cmp.Or(file.Current, cluster.DefaultName)
	for _, c := range local {
		k := KnownCluster{Name: c.Name, InUse: c.Name == inUse, Local: true, ZooKeeper: c.Status.ZooKeeper, State: string(c.Presence)}
		k.Status = c.Status
		if c.Presence == control.Up {
			k.Bootstrap = c.Status.Bootstrap
		}
		all = append(all, k)
	}
	if !HasCluster(all, cluster.DefaultName) {
		all = append([]KnownCluster{{Name: cluster.DefaultName, InUse: inUse == cluster.DefaultName, Local: true, State: "not started"}},
			all...)
	}
	for _, name := range sortedNames(file) {
		c := file.Contexts[name]
		over := c.Route
		over.Kube = c.Destination.Kube
		all = append(all, KnownCluster{
			Name: name, InUse: name == inUse, Bootstrap: c.Bootstrap, ZooKeeper: c.ZooKeeper, Registry: plain.URLs(c.Registry),
			Connect: plain.URLs(c.Connect),
			Route:   over, ReadOnly: c.Locked(), Production: c.Production,
		})
	}
	return all, err
}

func sortedNames(file *contexts.File) []string { return slices.Sorted(maps.Keys(file.Contexts)) }

func HasCluster(all []KnownCluster, name string) bool {
	return slices.ContainsFunc(all, func(k KnownCluster) bool { return k.Name == name })
}
