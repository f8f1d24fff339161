package cmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"kdrill/admin/contexts"
	"kdrill/admin/identity"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/cluster/targets"
	"kdrill/internal/route"
	"kdrill/internal/shell"
)

// This file keeps a name with its cluster. A context does not follow the current contexts of kubectl and docker, and a process does not
// follow an address to another cluster.

// shownCluster has the ids with which a cluster first answered this process.
type shownCluster struct{ brokers, zookeeper identity.Pin }

// pins returns the ids of the chosen cluster. A local cluster has its id in its folder, and a command may use several of them.
func (conn *connection) pins() *shownCluster {
	if conn.shown == nil || !conn.foreign() {
		return new(shownCluster)
	}
	return conn.shown
}

// wasRecreated reports whether the other cluster that has answered is now the local one in dir.
func wasRecreated(pin *identity.Pin, dir string) bool {
	return slices.ContainsFunc(pin.Others(), func(id string) bool { return id != "" && id == cluster.StoredID(dir) })
}

func followsKubectl(n cluster.Node) bool { return n.Pod != "" && n.Context == "" }

func followsDocker(n cluster.Node) bool { return n.Docker != "" && n.Context == "" }

// usesKubectl reports whether a context depends on a context of kubectl. file has its targets, and may be nil.
func usesKubectl(c *contexts.Context, file *targets.File) bool {
	return c.Route.PortForward != "" || file != nil && slices.ContainsFunc(file.Nodes, followsKubectl)
}

// keepDestination stores where kubectl and docker lead for the flags of context add. Only --kube-context replaces a stored context of
// kubectl, and other changes of an older context store none: the current one may well be another cluster.
func (a *app) keepDestination(ctx context.Context, name string, c *contexts.Context) error {
	if a.targets != nil && slices.ContainsFunc(a.targets.Nodes, followsDocker) {
		c.Destination.Docker = host.DockerContext()
	}
	wanted := a.route.Kube
	if wanted.Context != "" && c.Route.PortForward == "" && c.Targets == "" {
		return usagef("context add %s: --kube-context needs --port-forward or --targets", name)
	}
	isFirst := c.Destination.Kube.Context == "" && usesKubectl(&contexts.Context{Route: a.route}, a.targets)
	if wanted.Context != "" || isFirst {
		found, err := wanted.Locate(ctx)
		if err != nil && wanted.Context != "" {
			return usagef("--kube-context %s: %w; kubectl config get-contexts lists the names", wanted.Context, err)
		}
		c.Destination.Kube = found
		c.Destination.Pending = err != nil
	}
	switch kube := c.Destination.Kube; {
	case c.Route.PortForward == "" && c.Targets == "":
		c.Destination = contexts.Destination{}
	case !usesKubectl(c, a.targets):
	case c.Destination.Pending:
		fmt.Fprintf(a.err, "kdrill: kubectl has no current context: %s will keep the one of its first use\n", name)
	case kube.Context == "":
		fmt.Fprintln(a.err, "kdrill: "+unboundWarning(name))
	default:
		fmt.Fprintln(a.err, "kdrill: "+boundNotice(name, kube))
	}
	return nil
}

// bindAtFirstUse stores kubectl's context for a context that was added when kubectl had none.
func (conn *connection) bindAtFirstUse(file *contexts.File, name string) error {
	c := file.Contexts[name]
	if !c.Destination.Pending {
		return nil
	}
	found := conn.route.Kube.Pinned()
	if found.Server == "" { // the tunnel will report why
		return nil
	}
	return file.Update(func() error {
		current := cmp.Or(file.Contexts[name], c) // another command may have bound or removed it
		if current.Destination.Pending {
			current.Destination.Kube = found
			current.Destination.Pending = false
		}
		c.Destination = current.Destination
		if conn.warnOf != nil {
			conn.warnOf(boundNotice(name, c.Destination.Kube))
		}
		return nil
	})
}

func boundNotice(name string, kube route.Kube) string {
	return fmt.Sprintf("%s leads to kubectl's context %s, %s; --kube-context changes that", name, kube.Context, kube.Server)
}

func unboundWarning(name string) string {
	bind := shell.Command("kdrill context add", name).Add("--kube-context", "NAME")
	return fmt.Sprintf("%s follows kubectl's current context, which may be another cluster: bind it with %s", name, bind)
}

// destinationWarning returns a warning if the chosen context follows kubectl's current context, and otherwise "".
func (conn *connection) destinationWarning() string {
	if conn.named == nil || conn.route.Kube.Context != "" || !usesKubectl(conn.named, conn.targets) {
		return ""
	}
	return unboundWarning(conn.context)
}

// checkKubeContext returns an error if --kube-context cannot apply to the chosen cluster.
func (conn *connection) checkKubeContext() error {
	stored := ""
	if conn.named != nil {
		stored = conn.named.Destination.Kube.Context
	}
	switch {
	case !conn.given("kube-context"):
	case stored != "" && stored != conn.route.Kube.Context:
		return usagef("%s is in kubectl's context %s: leave out --kube-context", conn.context, stored)
	case conn.route.PortForward == "" && conn.targets == nil:
		return usagef("--kube-context needs --port-forward or --targets")
	}
	return nil
}

// placedNodes returns the nodes of the targets file. If the context leads elsewhere than kubectl or docker do now, they name the contexts
// of these programs. Otherwise the supervisor keeps the ones with which it starts.
func (conn *connection) placedNodes() ([]cluster.Node, error) {
	nodes := slices.Clone(conn.targets.Nodes)
	var kubeContext, dockerContext string
	if kube := conn.route.Kube; kube.Context != "" && slices.ContainsFunc(nodes, followsKubectl) {
		here := route.Kube{Context: kube.Context, Server: kube.Server} // pods are reached with the files of the environment
		if _, err := here.Locate(context.Background()); err != nil {
			return nil, fmt.Errorf("%w: set KUBECONFIG to the right file, or use kdrill context add with --kube-context", err)
		}
		if (route.Kube{}).Pinned().Context != kube.Context {
			kubeContext = kube.Context
		}
	}
	if conn.named != nil && conn.named.Destination.Docker != "" && conn.named.Destination.Docker != host.DockerContext() {
		dockerContext = conn.named.Destination.Docker
	}
	for i, n := range nodes {
		switch {
		case followsKubectl(n):
			nodes[i].Context = kubeContext
		case followsDocker(n):
			nodes[i].Context = dockerContext
		}
	}
	return nodes, nil
}
