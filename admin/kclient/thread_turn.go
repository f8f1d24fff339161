package kclient

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/ensemble"
)

// withheldError is the reason why a request that needs ZooKeeper was not sent, or is not waited for.
type withheldError string

func (e withheldError) Error() string { return string(e) }

// Withheld reports whether a request failed because it could keep a broker's thread. Asking again costs the brokers nothing.
func Withheld(err error) bool {
	_, is := errors.AsType[withheldError](err)
	return is
}

const (
	errOutage withheldError = "not requested: no node of --zookeeper serves, " +
		"and each request would keep a broker's thread until one does; restore ZooKeeper, or correct --zookeeper"
	errUnattended withheldError = "not requested in a first call without a terminal, " +
		"because that can block a broker while ZooKeeper is down; " +
		"call again with the same state folder, or add --zookeeper or --read-configs"
)

func errStuck(a attempt) error {
	return withheldError(fmt.Sprintf("a request that needs ZooKeeper has had no answer since %s, and more could block the brokers; "+
		"when ZooKeeper works, kdrill status --zookeeper-is-back tries again", a.At.Local().Format(time.TimeOnly)))
}

// awaitTurn returns when the ledger has admitted and recorded a request to a broker.
func (c *Client) awaitTurn(ctx context.Context, addr string) (attempt, error) {
	v, err := c.view(ctx)
	if err != nil {
		return attempt{}, err
	}
	state := c.zooKeeperState(ctx)
	if state == zooKeeperDown {
		v.update((*ledger).noteOutage)
		return attempt{}, errOutage
	}
	for pause := time.Millisecond; ctx.Err() == nil; pause = min(2*pause, 100*time.Millisecond) {
		a, decided, err := c.apply(v, addr, state)
		if decided != waitTurn {
			return a, err
		}
		time.Sleep(pause)
	}
	return attempt{}, ctx.Err()
}

// apply asks the ledger once.
func (c *Client) apply(v *clusterView, addr string, state zooKeeperState) (_ attempt, decided verdict, err error) {
	now := time.Now()
	a := applicant{brokers: v.addresses(), members: len(v.members), willStay: c.cfg.KeepsRunning}
	a.attempt = attempt{Broker: addr, ID: v.ids[addr], At: now, AwaitedUntil: now.Add(awaitedFor), Circumstances: v.circumstances}
	a.SawZooKeeper = state == zooKeeperServes
	needsMemory := !c.cfg.UnattendedSince.IsZero() && !a.SawZooKeeper
	unsaved := v.ledger.Update(func(l *ledger) {
		if l.Since.IsZero() {
			l.Since = now
		}
		if needsMemory && !l.Since.Before(c.cfg.UnattendedSince) {
			decided = withhold
			err = errUnattended
			return
		}
		if decided = l.admit(a); decided == withhold {
			err = errStuck(l.Unanswered[0])
		}
	})
	if unsaved != nil && needsMemory {
		v.update(func(l *ledger) { l.remove(a.attempt) })
		const reason = "not requested, because that can block a broker while ZooKeeper is down, and this call cannot be remembered (%v); " +
			"set XDG_STATE_HOME, or add --zookeeper"
		return attempt{}, withhold, withheldError(fmt.Sprintf(reason, unsaved))
	}
	return a.attempt, decided, err
}

// ZooKeeperSuspected reports whether a broker that answers has left a request for ZooKeeper unanswered, in any process of the user.
func (c *Client) ZooKeeperSuspected() bool {
	v := c.cluster.Load()
	if v == nil || !c.mayLoseThreads() {
		return false
	}
	l := v.ledger.Load()
	return slices.ContainsFunc(l.at(v.addresses()...), isStuck)
}

// ZooKeeperIsBack forgets the unanswered requests, on the user's word.
func (c *Client) ZooKeeperIsBack() {
	if v := c.cluster.Load(); v != nil && c.mayLoseThreads() {
		v.update(func(l *ledger) { l.Unanswered = nil })
	}
}

// zooKeeperState is what the nodes of [Config.ZooKeeper] report.
type zooKeeperState int

const (
	zooKeeperDown zooKeeperState = iota
	zooKeeperUnknown
	zooKeeperServes
)

// zooKeeperState asks the ZooKeeper nodes, at most once a second.
func (c *Client) zooKeeperState(ctx context.Context) zooKeeperState {
	if c.cfg.ZooKeeper == "" {
		return zooKeeperUnknown
	}
	c.probed.Lock()
	defer c.probed.Unlock()
	if time.Since(c.probed.at) > time.Second {
		c.probed.state = c.probeZooKeeper(context.WithoutCancel(ctx))
		c.probed.at = time.Now()
	}
	return c.probed.state
}

// probeZooKeeper returns the best state of any node. A node only has a role while it is part of a majority.
func (c *Client) probeZooKeeper(ctx context.Context) (best zooKeeperState) {
	ctx, cancel := context.WithTimeout(ctx, max(c.cfg.Deadline, controllerTimeout))
	defer cancel()
	servers, _ := ensemble.Servers(c.cfg.ZooKeeper)
	states := make(chan zooKeeperState, len(servers))
	prober := c.cfg.Prober()
	for _, address := range servers {
		go func() { states <- stateOf(prober.Server(ctx, address, false)) }()
	}
	for range servers {
		if best = max(best, <-states); best == zooKeeperServes {
			break
		}
	}
	return best
}

func stateOf(server ensemble.Server, err error) zooKeeperState {
	_, isHidden := errors.AsType[*ensemble.NotAllowedError](err)
	switch {
	case server.Role != "" && server.Role != "read-only":
		return zooKeeperServes
	case isHidden, errors.Is(err, ensemble.ErrSilent):
		return zooKeeperUnknown
	}
	return zooKeeperDown
}
