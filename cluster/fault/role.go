package fault

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/security/identity"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/cluster/engine"
	"kdrill/internal/majority"
)

// Misnamed is the error for a word that stands for no node. It says which words do.
type Misnamed string

func (e Misnamed) Error() string { return string(e) }

// Target is a node and the word that the user named it by: its name, or a role that it has now.
type Target struct {
	cluster.NodeStatus
	Word string
}

// Resolve returns the nodes that names and roles stand for, each once. The error for a word without a node is [Misnamed].
func Resolve(ctx context.Context, status cluster.Status, words []string) ([]Target, error) {
	return resolver{status: status}.resolve(ctx, words)
}

// ResolveSeen is [Resolve] with the roles in a snapshot. It sends no request.
func ResolveSeen(status cluster.Status, seen *admin.Snapshot, words []string) ([]Target, error) {
	if seen == nil {
		seen = &admin.Snapshot{Controller: -1}
	}
	return resolver{status: status, seen: seen}.resolve(context.Background(), words)
}

// resolver finds the nodes that have a role.
type resolver struct {
	status cluster.Status
	client *kclient.Client // nil to connect to the brokers of the status
	seen   *admin.Snapshot // nil to ask the cluster
}

// connect returns a client, and the function to call after its use.
func (r resolver) connect(ctx context.Context) (client *kclient.Client, release func(), err error) {
	if r.client != nil {
		return r.client, func() {}, nil
	}
	if client, err = kclient.Dial(ctx, Observed(r.status)); err != nil {
		return nil, nil, err
	}
	return client, client.Close, nil
}

func (r resolver) resolve(ctx context.Context, words []string) ([]Target, error) {
	status := r.status
	var targets []Target
	for _, word := range words {
		names := []string{withoutBareID(word)}
		if strings.Contains(word, ":") && !selector.IsRole(word) {
			return nil, Misnamed(selector.NoRole(word).Error())
		}
		if selector.IsRole(word) {
			var err error
			if names, err = r.nodesWithRole(ctx, word); err != nil {
				return nil, err
			}
		}
		for _, name := range names {
			n, ok := status.Node(name)
			if !ok {
				if lacksTargets(status) {
					return nil, needsTargets(word, status)
				}
				return nil, Misnamed(fmt.Sprintf("cluster %s has no node %q: name one of %s, or a role (see --help)", status.Name, word, strings.Join(namesOf(status.Nodes), ", ")))
			}
			if !slices.ContainsFunc(targets, func(t Target) bool { return t.Name == name }) {
				targets = append(targets, Target{n, word})
			}
		}
	}
	return targets, nil
}

// withoutBareID returns broker-2 for 2, and any other word unchanged.
func withoutBareID(word string) string {
	if id, err := strconv.ParseUint(word, 10, 31); err == nil {
		return admin.NodeName(int32(id))
	}
	return word
}

// lacksTargets reports whether kdrill can act on none of the nodes that others have started.
func lacksTargets(status cluster.Status) bool {
	return status.Attached != nil && !slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool { return n.IsRemote() })
}

func needsTargets(word string, status cluster.Status) Misnamed {
	const text = "%s: kdrill did not start cluster %s: to cause faults on its nodes, describe them in a targets file (see kdrill targets)"
	return Misnamed(fmt.Sprintf(text, word, status.Name))
}

// allWithRole returns the brokers or the voters, or an error if kdrill knows none.
func allWithRole(status cluster.Status, role string) ([]string, error) {
	kind, is := "ZooKeeper node or controller", Votes
	if role == cluster.AllBrokers {
		kind, is = "broker", func(n cluster.NodeStatus) bool { return n.Role == cluster.Broker }
	}
	switch names := nodesWhere(status, is); {
	case len(names) > 0:
		return names, nil
	case lacksTargets(status):
		return nil, needsTargets(role, status)
	case status.Attached != nil:
		const text = "%s: the targets file of cluster %s describes no %s: add them (see kdrill targets)"
		return nil, Misnamed(fmt.Sprintf(text, role, status.Name, kind))
	}
	return nil, Misnamed(fmt.Sprintf("%s: kdrill sees no %s of cluster %s: kdrill status shows its nodes", role, kind, status.Name))
}

// Names returns the names of the nodes.
func Names(targets []Target) []string {
	names := make([]string, len(targets))
	for i, t := range targets {
		names[i] = t.Name
	}
	return names
}

func namesOf(nodes []cluster.NodeStatus) []string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Name
	}
	return names
}

// Observed returns the settings to observe a local cluster.
func Observed(status cluster.Status) kclient.Config {
	cfg := kclient.Config{
		Bootstrap: reachableFirst(&status), ZooKeeper: status.ZooKeeper, Mode: admin.Mode(status.Mode), Companion: status.ZooKeeperSession, Controllers: status.Quorum, SecuredQuorum: status.QuorumProtocol != "",
		Missing: Missing(&status), Registry: status.Registry,
	}
	cfg.Embedded = status.IsEmbedded()
	cfg.Identity = status.Identity()
	cfg.Local = status.Attached == nil
	cfg.Memos = cluster.MemosOf(status)
	for _, n := range status.Nodes {
		if n.Metrics != "" {
			cfg.Metrics = append(cfg.Metrics, n.Metrics)
		}
	}
	if a := status.Attached; a != nil {
		cfg.Properties, cfg.Tokens, cfg.Route = a.Properties, a.Tokens, a.Over()
		cfg.ZooKeeperAccess.Route = cfg.Route
		cfg.ZooKeeperAccess.Identity = new(identity.Pin)
	}
	return cfg
}

const (
	coordinatorLeader   = "coordinator-leader"
	coordinatorMajority = "coordinator-majority"
	controllerLeader    = "controller-leader"
)

// nodesWithRole returns the nodes that have a role now.
func (r resolver) nodesWithRole(ctx context.Context, role string) ([]string, error) {
	if rack, is := strings.CutPrefix(role, "rack:"); is {
		return r.inRack(ctx, rack)
	}
	if host, is := strings.CutPrefix(role, "host:"); is {
		return onHost(r.status, host)
	}
	status := r.status
	switch role {
	case cluster.AllBrokers, cluster.AllQuorumNodes:
		return allWithRole(status, role)
	case coordinatorMajority, coordinatorLeader:
		if _, err := allWithRole(status, role); err != nil { // without a voter, the quorum would seem lost
			return nil, err
		}
	}
	if role == coordinatorMajority {
		return quorumBreakers(status)
	}
	name, err := r.nodeWithRole(ctx, role)
	return []string{name}, err
}

func nodesWhere(status cluster.Status, is func(cluster.NodeStatus) bool) (found []string) {
	for _, n := range status.Nodes {
		if is(n) {
			found = append(found, n.Name)
		}
	}
	return found
}

// quorumBreakers returns the fewest nodes whose loss leaves the cluster without a quorum.
func quorumBreakers(status cluster.Status) (found []string, err error) {
	serving, size := CountVoters(&status)
	for _, n := range status.Nodes {
		if Votes(n) && n.State == cluster.Serving && majority.Holds(serving-len(found), size) {
			found = append(found, n.Name)
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s: there is already no quorum, only %d of %d serve: kdrill ps lists them", coordinatorMajority, serving, size)
	}
	return found, nil
}

// nodeWithRole returns the node that has a role now.
func (r resolver) nodeWithRole(ctx context.Context, role string) (string, error) {
	status := r.status
	switch {
	case role == coordinatorLeader && status.Mode == cluster.KRaft:
		role = controllerLeader
	case role == coordinatorLeader && r.client == nil && r.seen == nil:
		return leadingCoordinator(ctx, status)
	}
	node, err := r.findHolder(ctx, role)
	if err != nil {
		return "", err
	}
	for _, n := range status.Nodes {
		if n.Role == cluster.Broker && n.ID == int(node.Broker) || n.Role == cluster.Coordinator && n.Address == node.Coordinator ||
			n.Role == cluster.Controller && n.ID == int(node.Controller) {
			return n.Name, nil
		}
	}
	if status.Attached != nil {
		return "", fmt.Errorf("%s: kdrill did not start the node with this role, and no targets file describes it", role)
	}
	return "", fmt.Errorf("%s: the node with this role is not in kdrill ps", role)
}

func (r resolver) findHolder(ctx context.Context, role string) (observe.Node, error) {
	if r.seen != nil {
		return observe.ResolveSeen(r.seen, role)
	}
	client, release, err := r.connect(ctx)
	if err != nil {
		return observe.Node{}, err
	}
	defer release()
	return observe.Resolve(ctx, client, role)
}

// leaderPatience is how long a command waits until ZooKeeper has elected a leader.
const leaderPatience = 30 * time.Second

// leadingCoordinator asks the ZooKeeper nodes themselves, which works without a broker. After a fault, they soon elect a new leader.
func leadingCoordinator(ctx context.Context, status cluster.Status) (string, error) {
	var running []cluster.NodeStatus
	all := 0
	for _, n := range status.Nodes {
		if n.Role != cluster.Coordinator {
			continue
		}
		all++
		if n.State == cluster.Serving || n.State == cluster.Starting {
			running = append(running, n)
		}
	}
	if len(running) < majority.Of(all) {
		return "", fmt.Errorf("%s: ZooKeeper cannot elect a leader, because only %d of %d nodes are running: kdrill heal starts the others", coordinatorLeader, len(running), all)
	}
	limited, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	for {
		for _, n := range running {
			mode, err := engine.Mode(limited, status.Attached.Over(), n.Address)
			if err == nil && (mode == "leader" || mode == "standalone") {
				return n.Name, nil
			}
		}
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-limited.Done():
			return "", fmt.Errorf("%s: ZooKeeper has had no leader for %s: see the logs of its nodes with kdrill logs", coordinatorLeader, leaderPatience)
		case <-time.After(50 * time.Millisecond):
		}
	}
}
