package observe

import (
	"context"
	"errors"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/ensemble"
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
			*known = c
			w.zookeeper.isStandalone = c.Role == "standalone"
			if w.bare { // there is no other source
				w.TopicsAt, w.problem = c.Answered, ""
			}
		}
	}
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
