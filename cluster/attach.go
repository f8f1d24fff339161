package cluster

import (
	"context"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin/security"
	"kdrill/cluster/host"
	"kdrill/internal/route"
)

// Attached describes a cluster that kdrill did not start. It has a supervisor that records events and follows faults, as a local cluster does, but
// does not own the nodes. Its folder is named after the cluster's id, so there is one record however the user names the cluster.
type Attached struct {
	ID         string   `yaml:"id"`
	Name       string   `yaml:"name"`  // for users
	Flags      string   `yaml:"flags"` // that select the cluster on a command line
	Bootstrap  []string `yaml:"bootstrap"`
	ZooKeeper  string   `yaml:"zookeeper,omitempty"`
	Properties string   `yaml:"properties,omitempty"` // path of a client.properties
	Confirm    bool     `yaml:"confirm,omitempty"`    // it is in production or read-only: the proxy causes faults only for requests with its name

	Route  route.Spec        `yaml:"route,omitempty" json:",omitzero"`
	Kube   route.Kube        `yaml:"kubectl,omitempty" json:",omitzero"` // for Route
	Tokens security.Commands `yaml:"tokens,omitempty" json:",omitzero"`

	// From the targets file, empty without one:
	Allow       []Verb        `yaml:"allow,omitempty"`        // faults; undoing one is always allowed
	MaxDown     int           `yaml:"max_down,omitempty"`     // how many nodes may be down at once
	ReviveAfter time.Duration `yaml:"revive_after,omitempty"` // after this time the host itself restores a node
}

// Security returns the settings for TLS and logins. a may be nil.
func (a *Attached) Security() (security.Settings, error) {
	if a == nil {
		return security.Settings{}, nil
	}
	return a.Tokens.Load(a.Properties)
}

// Over returns the route to the nodes. a may be nil.
func (a *Attached) Over() *route.Route {
	if a == nil {
		return nil
	}
	spec := a.Route
	spec.Kube = a.Kube
	return route.For(spec)
}

// SetRoute stores a route. It may be nil.
func (a *Attached) SetRoute(over *route.Route) {
	a.Route = over.Spec()
	a.Route.Kube = route.Kube{}
	if a.Route.PortForward != "" {
		a.Kube = over.Spec().Kube
	}
}

// Forbids returns why a verb is not allowed for the nodes of the cluster, empty if it is allowed.
func (a *Attached) Forbids(v Verb) string {
	switch {
	case a == nil, v.Signals() && !v.Harms(), slices.Contains(a.Allow, v):
		return ""
	case !slices.Contains(RemoteFaults, v):
		return fmt.Sprintf("%s needs a cluster that kdrill started: nodes on other hosts can only be killed, stopped, paused and restarted", v)
	}
	return fmt.Sprintf("the targets file does not allow %s: add it to allow", v)
}

// AttachedHome is the folder of attached clusters in the state directory. Names of local clusters do not begin with a dot, so there is no
// conflict.
const AttachedHome = ".attached/kdrill"

// FindAttached finds clusters that were attached before, the latest first. It compares their brokers with those of a, or their names if a has no brokers.
// This identifies a cluster that does not answer. The result may include clusters that had the same address earlier.
func FindAttached(stateDir string, a Attached) (found []Attached) {
	for _, s := range FindAttachedSpecs(stateDir, a) {
		found = append(found, *s.Attached)
	}
	return found
}

// FindAttachedSpecs is [FindAttached] with the processes that kdrill has started for each cluster.
func FindAttachedSpecs(stateDir string, a Attached) (found []Spec) {
	specs, _ := filepath.Glob(filepath.Join(stateDir, AttachedHome, "*", SpecFile))
	written := map[string]time.Time{}
	for _, path := range specs {
		s, err := ReadSpec(filepath.Dir(path))
		info, statErr := os.Stat(path)
		if err != nil || statErr != nil || s.Attached == nil {
			continue
		}
		shared := func(broker string) bool { return slices.Contains(s.Attached.Bootstrap, broker) }
		if slices.ContainsFunc(a.Bootstrap, shared) || len(a.Bootstrap) == 0 && s.Attached.Name == a.Name {
			found = append(found, s)
			written[s.Attached.ID] = info.ModTime()
		}
	}
	slices.SortFunc(found, func(a, b Spec) int { return written[b.Attached.ID].Compare(written[a.Attached.ID]) })
	return found
}

// attachedMode returns the mode of an attached cluster, empty if the targets do not show it.
func (s *Spec) attachedMode() Metadata {
	switch {
	case len(s.Role(Coordinator)) > 0 || s.Attached.ZooKeeper != "":
		return ZooKeeper
	case len(s.Role(Controller)) > 0:
		return KRaft
	}
	return ""
}

// Unsure reports whether the state of a node on another host is about to become known: its host has not reported yet, or has just found its process.
func (n NodeStatus) Unsure() bool {
	return n.State == Unseen && n.Reason == "" || n.IsRemote() && n.State == Starting && time.Since(n.Since) < time.Second
}

// ReadLog yields the lines of a node's log, on this host or another.
func ReadLog(ctx context.Context, n Node, path string, lines int, follow bool) iter.Seq2[string, error] {
	if n.IsRemote() {
		return n.Managed().Log(ctx, lines, follow)
	}
	return host.Tail(ctx, path, lines, follow)
}
