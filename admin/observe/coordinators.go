package observe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/majority"
)

// askCoordinator queries a ZooKeeper node, including details if a screen shows them.
func askCoordinator(ctx context.Context, prober *ensemble.Prober, address string, details bool, limit time.Duration) (admin.Coordinator, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	begun := time.Now()
	s, err := prober.Server(ctx, address, details)
	hidden := ""
	if refused, ok := errors.AsType[*ensemble.NotAllowedError](err); ok {
		if s.Role == "" {
			return admin.Coordinator{}, refused
		}
		hidden = refused.Error()
	} else if err != nil {
		return admin.Coordinator{}, silent(address, limit, prober.Route.Blame(ctx, err, begun))
	}
	c := admin.Coordinator{
		Address: address, Role: s.Role, Version: s.Version, Zxid: s.Zxid, Connections: s.Connections, Outstanding: s.Outstanding,
		Znodes: s.Znodes, LatencyAvg: s.LatencyAvg, Answered: time.Now(),
	}
	if details {
		c.Details = &admin.CoordinatorDetails{
			LatencyMin: s.LatencyMin, LatencyMax: s.LatencyMax, Received: s.Received, Sent: s.Sent, Learners: s.Learners, Synced: s.Synced,
			Watches: s.Watches, Ephemerals: s.Ephemerals, DataBytes: s.DataBytes, Uptime: s.Uptime, Hidden: hidden,
		}
	}
	return c, nil
}

func (o *observation) probeCoordinator(ctx context.Context, address string) {
	details := o.wanted().Coordinators
	o.start(ctx, address, func(ctx context.Context, post func(func(*world))) {
		c, err := askCoordinator(ctx, o.prober, address, details, min(o.cfg.Deadline, 500*time.Millisecond))
		post(func(w *world) { w.applyCoordinator(address, c, err) })
	})
}

// awaitProof returns when to call probeServing, or nil. While too few nodes serve, two answers can prove that silent ones still vote.
// At the pace of the polls, that would show a lost quorum for seconds.
func (o *observation) awaitProof() <-chan time.Time {
	const every, atMostFor = 50 * time.Millisecond, 3 * time.Second
	q := &o.world.quorum
	if q.isProven || o.world.mode == admin.ModeKRaft || time.Since(q.nodeFailedAt) > atMostFor {
		return nil
	}
	known := admin.Snapshot{Coordinators: q.coordinators}
	if serving := known.ServingCoordinators(); serving == 0 || majority.Holds(serving, len(q.coordinators)) {
		return nil
	}
	return time.After(every)
}

func (o *observation) probeServing(ctx context.Context) {
	for _, c := range o.world.quorum.coordinators {
		if c.Serves() {
			o.probeCoordinator(ctx, c.Address)
		}
	}
}

// silent returns the error for a node that does not answer, or that answers without serving.
func silent(address string, limit time.Duration, err error) error {
	if errors.Is(err, ensemble.ErrNoQuorum) {
		return errors.New(admin.NoQuorum)
	}
	if errors.Is(err, ensemble.ErrSilent) {
		return err
	}
	return kclient.Unanswered(address, limit, err)
}

// applyCoordinator processes an answer or an error. A silent node keeps its last values.
func (w *world) applyCoordinator(address string, c admin.Coordinator, err error) {
	for i := range w.quorum.coordinators {
		known := &w.quorum.coordinators[i]
		switch {
		case known.Address != address, w.tunnelFailed(err):
		case err != nil:
			if known.Role != "" { // the majority may have ended with this node
				w.zookeeper.answeredBrokers = time.Time{}
			}
			if known.Error == "" && !known.IsLate {
				w.quorum.nodeFailedAt, w.quorum.isProven = time.Now(), false
			}
			known.IsLate = w.quorum.excusesDelay(known, err, time.Now())
			if !known.IsLate {
				known.Error = kclient.Reason(err)
			}
			known.Role = ""
		default:
			delete(w.quorum.lateSince, address)
			if c.Details == nil { // details were not requested
				c.Details = known.Details
			}
			w.quorum.isProven = w.quorum.isProven || w.quorum.provesMajority(known, &c)
			*known = c
			w.zookeeper.isStandalone = c.Role == "standalone"
			if w.bare { // there is no other source
				w.TopicsAt, w.problem = c.Answered, ""
			}
		}
	}
}

// provesMajority reports whether two answers of a node show that ZooKeeper has had a majority since the last failure of a node.
//
// A role alone proves nothing, because a node keeps it for up to syncLimit after the majority has ended. There are two proofs. The node
// has kept its role for longer than that. Or it has applied a new transaction, which only a majority can commit. The earlier answer must
// then follow the failure, and no other node may have reported that zxid: a slow follower also applies old transactions.
func (q *quorumState) provesMajority(before, now *admin.Coordinator) bool {
	const longestSyncLimit = 20 * time.Second // twice that of Apache's zoo_sample.cfg
	isMember := now.Role == "leader" || now.Role == "follower"
	if !isMember || q.nodeFailedAt.IsZero() || before.Role == "" || !before.Answered.After(q.nodeFailedAt) {
		return false
	}
	isNew := before.Zxid >= 0 && !slices.ContainsFunc(q.coordinators, func(c admin.Coordinator) bool { return c.Zxid >= now.Zxid })
	return isNew || now.Answered.Sub(q.nodeFailedAt) > longestSyncLimit
}

// excusesDelay reports whether a node that has just served is only late so far. Its state is then unknown. A busy computer delays several
// probes at once, which must not look like a lost quorum.
func (q *quorumState) excusesDelay(known *admin.Coordinator, err error, now time.Time) bool {
	const mayBeLateFor = 3 * time.Second
	if !kclient.TimedOut(err) {
		return false
	}
	if q.lateSince == nil {
		q.lateSince = map[string]time.Time{}
	}
	if known.Role != "" {
		q.lateSince[known.Address] = now
	}
	return now.Sub(q.lateSince[known.Address]) < mayBeLateFor
}

// SetEnsemble sets the present connect string of a local cluster, which may have got more ZooKeeper nodes.
func (o *Observer) SetEnsemble(connect string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.cfg.Local && strings.HasPrefix(connect, o.cfg.ZooKeeper+",") {
		o.grownEnsemble = connect
	}
}

func (o *observation) addNewCoordinators() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.grownEnsemble == "" {
		return
	}
	servers, _ := ensemble.Servers(o.grownEnsemble)
	quorum := &o.world.quorum
	for i := len(quorum.coordinators); i < len(servers); i++ {
		quorum.coordinators = append(quorum.coordinators, admin.Coordinator{Address: servers[i], Zxid: -1})
	}
}
