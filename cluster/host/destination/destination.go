// Package destination keeps a name with its cluster. A context does not follow the current contexts of kubectl and docker, which change.
//
// [Store] notes where these programs lead when a context is added, and [BindAtFirstUse] does so later if kubectl had no context yet.
// [Choice.PlaceNodes] applies the stored destination to the nodes of a targets file. The package shares no state.
package destination

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/contexts"
	"kdrill/admin/security/identity"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/cluster/host/targets"
	"kdrill/internal/route"
	"kdrill/internal/shell"
)

// WasRecreated reports whether the other cluster that has answered is now the local one in dir.
func WasRecreated(pin *identity.Pin, dir string) bool {
	return slices.ContainsFunc(pin.Others(), func(id string) bool { return id != "" && id == cluster.StoredID(dir) })
}

func followsKubectl(n cluster.Node) bool { return n.Pod != "" && n.Context == "" }

func followsDocker(n cluster.Node) bool { return n.Docker != "" && n.Context == "" }

// usesKubectl reports whether a route or a targets file depends on a context of kubectl. file may be nil.
func usesKubectl(way route.Spec, file *targets.File) bool {
	return way.PortForward != "" || file != nil && slices.ContainsFunc(file.Nodes, followsKubectl)
}

// Store notes in a context where kubectl and docker lead for the route and the targets file that the user has given. It returns a notice
// for the user, or "". Only --kube-context replaces a stored context of kubectl, and other changes of an older context store none: the
// current one may well be another cluster.
func Store(ctx context.Context, name string, c *contexts.Context, given route.Spec, file *targets.File) (notice string, err error) {
	if file != nil && slices.ContainsFunc(file.Nodes, followsDocker) {
		c.Destination.Docker = host.DockerContext()
	}
	wanted := given.Kube
	if wanted.Context != "" && c.Route.PortForward == "" && c.Targets == "" {
		return "", fmt.Errorf("context add %s: --kube-context needs --port-forward or --targets", name)
	}
	isFirst := c.Destination.Kube.Context == "" && usesKubectl(given, file)
	if wanted.Context != "" || isFirst {
		found, err := wanted.Locate(ctx)
		if err != nil && wanted.Context != "" {
			return "", fmt.Errorf("--kube-context %s: %w; kubectl config get-contexts lists the names", wanted.Context, err)
		}
		c.Destination.Kube = found
		c.Destination.Pending = err != nil
	}
	switch kube := c.Destination.Kube; {
	case c.Route.PortForward == "" && c.Targets == "":
		c.Destination = contexts.Destination{}
	case !usesKubectl(c.Route, file):
	case c.Destination.Pending:
		notice = fmt.Sprintf("kubectl has no current context: %s will keep the one of its first use", name)
	case kube.Context == "":
		notice = describeUnbound(name)
	default:
		notice = boundNotice(name, kube)
	}
	return notice, nil
}

// BindAtFirstUse stores kubectl's context for a context that was added when kubectl had none. notify may be nil.
func BindAtFirstUse(file *contexts.File, name string, kube route.Kube, notify func(string)) error {
	c := file.Contexts[name]
	if !c.Destination.Pending {
		return nil
	}
	found := kube.Pinned()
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
		if notify != nil {
			notify(boundNotice(name, c.Destination.Kube))
		}
		return nil
	})
}

func boundNotice(name string, kube route.Kube) string {
	return fmt.Sprintf("%s leads to kubectl's context %s, %s; --kube-context changes that", name, kube.Context, kube.Server)
}

func describeUnbound(name string) string {
	bind := shell.Command("kdrill context add", name).Add("--kube-context", "NAME")
	return fmt.Sprintf("%s would follow kubectl's current context, which may be another cluster: bind it with %s", name, bind)
}

// Choice is the cluster that a command uses.
type Choice struct {
	Name    string
	Context *contexts.Context // nil for a cluster without a context
	Route   route.Spec        // of the context and the flags
	Targets *targets.File     // may be nil
}

// CheckBound returns an error if the chosen context would follow kubectl's current context.
func (c Choice) CheckBound() error {
	if c.Context == nil || c.Context.Destination.Pending || c.Route.Kube.Context != "" || !usesKubectl(c.Context.Route, c.Targets) {
		return nil
	}
	return errors.New(describeUnbound(c.Name))
}

// CheckKubeContext returns an error if a given --kube-context cannot apply to the chosen cluster.
func (c Choice) CheckKubeContext() error {
	stored := ""
	if c.Context != nil {
		stored = c.Context.Destination.Kube.Context
	}
	switch {
	case stored != "" && stored != c.Route.Kube.Context:
		return fmt.Errorf("%s is in kubectl's context %s: leave out --kube-context", c.Name, stored)
	case c.Route.PortForward == "" && c.Targets == nil:
		return errors.New("--kube-context needs --port-forward or --targets")
	}
	return nil
}

// PlaceNodes returns the nodes of the targets file. If the context leads elsewhere than kubectl or docker do now, they name the contexts
// of these programs. Otherwise the supervisor keeps the ones with which it starts.
func (c Choice) PlaceNodes() ([]cluster.Node, error) {
	nodes := slices.Clone(c.Targets.Nodes)
	var kubeContext, dockerContext string
	if kube := c.Route.Kube; kube.Context != "" && slices.ContainsFunc(nodes, followsKubectl) {
		here := route.Kube{Context: kube.Context, Server: kube.Server} // pods are reached with the files of the environment
		if _, err := here.Locate(context.Background()); err != nil {
			return nil, fmt.Errorf("%w: set KUBECONFIG to the right file, or use kdrill context add with --kube-context", err)
		}
		if (route.Kube{}).Pinned().Context != kube.Context {
			kubeContext = kube.Context
		}
	}
	if c.Context != nil && c.Context.Destination.Docker != "" && c.Context.Destination.Docker != host.DockerContext() {
		dockerContext = c.Context.Destination.Docker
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
