package fault

import (
	"context"
	"slices"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cluster"
	"kdrill/cluster/host"
)

// Missing returns the nodes that do not run according to their supervisor. The cluster may still count on them.
func Missing(status *cluster.Status) (nodes []admin.Missing) {
	if status == nil || status.Problem != "" { // the status is old
		return nil
	}
	for _, n := range status.Nodes {
		switch {
		case !n.Role.Member(), n.State == cluster.Unseen:
		case !n.State.Runs(), n.State == cluster.Paused:
			m := missing(n)
			if votesInLocalKRaft := status.Attached == nil && Votes(n) && n.Role != cluster.Coordinator; votesInLocalKRaft {
				_, m.Voters = CountVoters(status)
			}
			nodes = append(nodes, m)
		case n.Role == cluster.Broker:
			nodes = slices.Concat(nodes, impairments(status, n), PausedFollowers(n))
		}
	}
	return nodes
}

// MissingIn is [Missing] with the brokers whose process and registration do not belong together. The snapshot may be nil.
//
// A broker that starts again serves nothing until the session of its last process has ended. A broker that was paused beyond its
// session acts as the leader that it was, until it has registered again. In KRaft mode, a broker opens its ports only after
// the controller has let it lead.
func MissingIn(s *admin.Snapshot, status *cluster.Status) []admin.Missing {
	nodes := Missing(status)
	if s == nil || status == nil || status.Problem != "" {
		return nodes
	}
	for _, n := range status.Nodes {
		b, isKnown := s.Broker(int32(n.ID))
		switch {
		case !isKnown, n.Role != cluster.Broker:
		case startsUnderOldRegistration(n, b):
			nodes = append(nodes, missing(n))
		case s.Mode == admin.ModeKRaft && n.State == cluster.Starting && b.Registered && b.Error != "":
			nodes = append(nodes, admin.Missing{ID: b.ID, Broker: true, IsStarting: true})
		case hasResumedUnregistered(n, b, s.At):
			nodes = append(nodes, admin.Missing{ID: b.ID, Broker: true, Apart: true, Since: n.Since.UnixMilli()})
		}
	}
	return nodes
}

// startsUnderOldRegistration also covers a registration that outlasts its session, because no quorum could end it.
func startsUnderOldRegistration(n cluster.NodeStatus, b *admin.Broker) bool {
	isOld := b.Registered && b.RegisteredAt.Before(n.Since)
	return n.State == cluster.Starting && isOld && (n.AwaitsSession || b.Error != "")
}

func hasResumedUnregistered(n cluster.NodeStatus, b *admin.Broker, now time.Time) bool {
	const usualReturn = 500 * time.Millisecond
	wasGivenUp := !b.Registered && n.Started.Before(b.GoneAt) && b.GoneAt.Before(n.Since)
	return n.State == cluster.Serving && wasGivenUp && now.Sub(n.Since) > usualReturn
}

// impairments returns the faults of a running broker that can stop writes.
func impairments(status *cluster.Status, n cluster.NodeStatus) (all []admin.Missing) {
	if n.Full {
		all = append(all, admin.Missing{ID: int32(n.ID), Broker: true, IsFull: true})
	}
	for _, l := range status.Links {
		other := l.To
		if other == n.Name {
			other = l.From
		}
		if !l.Cut || l.From != n.Name && l.To != n.Name {
			continue
		}
		peer, _ := status.Node(other)
		if !n.Hurt && !hasCutBrokers(status, peer) {
			continue
		}
		cut := admin.Missing{ID: int32(n.ID), Broker: true, Apart: true}
		if peer.Role == cluster.Broker {
			cut.Peer = int32(peer.ID)
			cut.HasPeer = true
		}
		if !slices.Contains(all, cut) {
			all = append(all, cut)
		}
	}
	return all
}

// hasCutBrokers reports whether the cuts of a voter impair its brokers. They do not if it reaches no other voter, because the quorum then
// continues without it.
func hasCutBrokers(status *cluster.Status, n cluster.NodeStatus) bool {
	if !n.Hurt || !Votes(n) || n.Role == cluster.Broker {
		return false
	}
	isCutFrom := func(other cluster.NodeStatus) bool { return areCut(status, n.Name, other.Name) }
	others := slices.DeleteFunc(slices.Clone(status.Nodes), func(o cluster.NodeStatus) bool { return !Votes(o) || o.Name == n.Name })
	return len(others) == 0 || len(slices.DeleteFunc(others, isCutFrom)) > 0
}

// reachableFirst returns the addresses of the brokers. Those that are missing or cut off come last, because their answers may be old.
func reachableFirst(status *cluster.Status) []string {
	out := Missing(status)
	lost := func(address string) bool {
		return slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool {
			return n.Address == address &&
				slices.ContainsFunc(out, func(m admin.Missing) bool { return m.ID == int32(n.ID) && !m.IsNotFetching })
		})
	}
	return slices.SortedStableFunc(slices.Values(status.Bootstrap), func(a, b string) int {
		switch {
		case lost(a) == lost(b):
			return 0
		case lost(a):
			return 1
		}
		return -1
	})
}

func missing(n cluster.NodeStatus) admin.Missing {
	if n.Role == cluster.Coordinator {
		return admin.Missing{ID: -1, Address: n.Address, Halted: n.State == cluster.Paused}
	}
	m := admin.Missing{ID: int32(n.ID), Address: n.Address, Broker: n.Role == cluster.Broker, Halted: n.State == cluster.Paused}
	if !n.Since.IsZero() {
		m.Since = n.Since.UnixMilli()
	}
	m.Ending = endingOf(n)
	return m
}

// endingOf returns how the last process of a node has ended.
func endingOf(n cluster.NodeStatus) admin.Ending {
	isExit := func(status, signal int) bool {
		return n.Exit == host.Exit{Known: true, Status: status, Signal: signal}.String()
	}
	switch {
	case n.State == cluster.Paused:
		return admin.StillRuns
	case n.Exit == "", n.Exit == host.Exit{}.String():
		return admin.EndingUnknown
	case isExit(0, 0), isExit(128+int(syscall.SIGTERM), 0): // see [host.Exit.Orderly]
		return admin.StoppedCleanly
	case isExit(0, int(syscall.SIGKILL)):
		return admin.Killed
	case n.Full:
		return admin.RanOutOfSpace
	}
	return admin.Crashed
}

// CountVoters returns how many nodes vote on the metadata, and how many of these serve.
func CountVoters(status *cluster.Status) (serving, size int) {
	for _, n := range status.Nodes {
		if !Votes(n) {
			continue
		}
		size++
		if n.State == cluster.Serving {
			serving++
		}
	}
	return serving, size
}

// Votes reports whether a node votes on the metadata.
func Votes(n cluster.NodeStatus) bool {
	return n.Role == cluster.Coordinator || n.Role == cluster.Controller || n.Voter
}

// lookTimeoutout is how long to wait for the state of the cluster before a question. It is enough for a healthy cluster on a busy machine.
const lookTimeout = 10 * time.Second

// Look returns the current state of the cluster, nil if no broker answers.
func Look(ctx context.Context, status cluster.Status) (s *admin.Snapshot) {
	brokers := slices.DeleteFunc(slices.Clone(status.Nodes), func(n cluster.NodeStatus) bool { return n.Role != cluster.Broker })
	if len(brokers) > 0 && !slices.ContainsFunc(brokers, func(n cluster.NodeStatus) bool { return n.State == cluster.Serving }) {
		return nil // without brokers in the status, kdrill did not start them
	}
	ask(ctx, status, func(ctx context.Context, client *kclient.Client) {
		if now, err := observe.Once(ctx, client, interests.Interest{Groups: true, BrokerMinISR: status.Attached == nil}); err == nil {
			s = now
		}
	})
	return s
}

// ask runs do with a connection to the brokers, if one answers.
func ask(ctx context.Context, status cluster.Status, do func(context.Context, *kclient.Client)) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	cfg := Observed(status)
	cfg.Identity = nil // this only reads, and the check before a fault reports the id of another cluster
	client, err := kclient.Dial(ctx, cfg)
	if err != nil {
		return
	}
	defer client.Close()
	do(ctx, client)
}
