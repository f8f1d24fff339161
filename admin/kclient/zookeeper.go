package kclient

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/admin/security/identity"
	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/background"
	"kdrill/internal/layout"
	"kdrill/internal/route"
)

// ZooKeeper itself knows whether it works and which brokers are connected to it, and asking it costs no broker a thread. So the client
// looks at ZooKeeper before each request that needs it.

// zooKeeperState is the result of such a look. Better states are greater.
type zooKeeperState int

const (
	zooKeeperDown   zooKeeperState = iota
	zooKeeperSilent                // see [zkstate.FoundSilent]
	zooKeeperClosed                // kdrill cannot reach it, or may not read it
	zooKeeperServes
)

// zooKeeperView is what a look has shown. It is immutable.
type zooKeeperView struct {
	state      zooKeeperState
	address    string
	registered []int32 // the brokers with a session, if it serves
	cutOff     []int32 // the other brokers of the metadata
	problem    string  // why the znodes of [Config.ZooKeeper] are not used, or ""
	validUntil time.Time
}

// zooKeeperLink has the client's session with ZooKeeper. It only reads, and ends when it is idle.
type zooKeeperLink struct {
	view atomic.Pointer[zooKeeperView] // nil before the first look

	sync.Mutex
	session *znodes.Client // nil while there is none
	idle    *time.Timer
}

const (
	viewLasts       = time.Second
	closedViewLasts = time.Minute
	idleSessionEnds = 10 * time.Second
	znodeTimeout    = stuckAfter
)

// LookAtZooKeeper renews the results of [Client.CutOff] and [Client.FoundZooKeeper]. Each request that needs ZooKeeper does so, too.
func (c *Client) LookAtZooKeeper(ctx context.Context) {
	if c.CostsThreads(ctx) {
		c.lookAtZooKeeper(ctx)
	}
}

// CostsThreads reports whether some reads can keep a thread of a broker while it waits for ZooKeeper.
func (c *Client) CostsThreads(ctx context.Context) bool {
	addrs, _ := c.addrs()
	isNeeded, _ := c.needsZooKeeper(ctx, addrs...)
	return isNeeded
}

// ZooKeeperVoters returns the number of voters that the ensemble is configured with, or 0 if it is unknown.
func (c *Client) ZooKeeperVoters(ctx context.Context) int {
	c.LookAtZooKeeper(ctx)
	c.zooKeeper.Lock()
	defer c.zooKeeper.Unlock()
	if c.zooKeeper.session == nil {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, znodeTimeout)
	defer cancel()
	voters, _ := c.useSession().Voters(ctx) // ZooKeeper before 3.5 does not list them
	return voters
}

// CutOff returns the brokers that were in the metadata, but not registered in ZooKeeper, at the last look.
func (c *Client) CutOff() []int32 {
	if z := c.zooKeeper.view.Load(); z != nil {
		return z.cutOff
	}
	return nil
}

func (c *Client) lookAtZooKeeper(ctx context.Context) *zooKeeperView {
	if z := c.zooKeeper.view.Load(); z.isValid() {
		return z
	}
	c.zooKeeper.Lock()
	defer c.zooKeeper.Unlock()
	if z := c.zooKeeper.view.Load(); z.isValid() {
		return z
	}
	v, err := c.view(ctx)
	if err != nil {
		return &zooKeeperView{state: zooKeeperClosed}
	}
	z := c.reachZooKeeper(ctx, v)
	if ctx.Err() != nil {
		return &zooKeeperView{state: zooKeeperClosed}
	}
	z.validUntil = time.Now().Add(viewLasts)
	if z.state == zooKeeperClosed && !c.ZooKeeperSuspected() {
		z.validUntil = time.Now().Add(closedViewLasts)
	}
	c.zooKeeper.view.Store(z)
	return z
}

func (z *zooKeeperView) isValid() bool { return z != nil && time.Now().Before(z.validUntil) }

// reachZooKeeper asks the nodes for their state, and then reads the registered brokers.
func (c *Client) reachZooKeeper(ctx context.Context, v *clusterView) *zooKeeperView {
	z := &zooKeeperView{address: c.cfg.ZooKeeper}
	access := c.cfg.ZooKeeperAccess
	if z.address != "" {
		z.state = c.probeNamed(ctx)
	} else {
		access.Auth = nil // they are not meant for an address that the user has not named
		z.address, z.state = c.findZooKeeper(ctx, v)
	}
	if z.state != zooKeeperServes {
		c.endSession()
		return z
	}
	access.Identity = identity.Expect(v.clusterID)
	access.MayChange = func() error { return errors.ErrUnsupported }
	var err error
	if z.registered, err = c.readRegistered(ctx, z.address, access); err != nil || v.clusterID == "" {
		c.cfg.Log.Info("ZooKeeper is not used", "address", z.address, "cluster", v.clusterID, "error", err)
		c.endSession()
		return &zooKeeperView{state: zooKeeperClosed, problem: c.describeUnusable(err)}
	}
	z.cutOff = c.unregistered(ctx, v, z.registered)
	v.update(func(l *ledger) {
		l.Since = cmp.Or(l.Since, time.Now())
		l.noteWorking(v.addresses(), z.registered, time.Now())
	})
	c.announceFound(v, z.address)
	return z
}

func (c *Client) describeUnusable(err error) string {
	switch {
	case c.cfg.ZooKeeper == "" || err == nil:
		return ""
	case route.Failure(err) != nil, znodes.IsMissing(err):
		return "--zookeeper does not have the znodes of this cluster (check its chroot with kdrill doctor)"
	}
	return "the znodes of --zookeeper cannot be read (" + err.Error() + ")"
}

func (c *Client) readRegistered(ctx context.Context, address string, access ensemble.Access) (ids []int32, err error) {
	if c.zooKeeper.session == nil {
		session, err := znodes.Open(znodes.Config{Connect: address, Access: access, Log: c.cfg.Log})
		if err != nil {
			return nil, err
		}
		c.zooKeeper.session = session
	}
	session := c.useSession()
	ctx, cancel := context.WithTimeout(ctx, znodeTimeout)
	defer cancel()
	if err := session.Sync(ctx, layout.BrokerIDs); err != nil {
		return nil, err
	}
	names, err := session.Names(ctx, layout.BrokerIDs)
	for _, name := range names {
		if id, ok := layout.ParseID(name); ok {
			ids = append(ids, id)
		}
	}
	return ids, err
}

// unregistered returns the members that run without a session. During a migration, the brokers that use KRaft need none.
func (c *Client) unregistered(ctx context.Context, v *clusterView, registered []int32) (ids []int32) {
	for _, addr := range v.members {
		if slices.Contains(registered, v.ids[addr]) || c.isSilent(addr) { // each look would wait for a broker that hangs
			continue
		}
		if isNeeded, err := c.needsZooKeeper(ctx, addr); isNeeded && err == nil {
			ids = append(ids, v.ids[addr])
		}
	}
	return ids
}

// useSession returns the session or nil, and postpones its end. The caller holds the lock.
func (c *Client) useSession() *znodes.Client {
	link := &c.zooKeeper
	if link.idle == nil {
		link.idle = time.AfterFunc(idleSessionEnds, c.leaveZooKeeper)
	}
	link.idle.Reset(idleSessionEnds)
	return link.session
}

// endSession closes the session, if there is one. The caller holds the lock.
func (c *Client) endSession() {
	if session := c.zooKeeper.session; session != nil {
		c.inBackground(func(context.Context) { session.Close() })
	}
	c.zooKeeper.session = nil
}

func (c *Client) leaveZooKeeper() {
	c.zooKeeper.Lock()
	defer c.zooKeeper.Unlock()
	if c.zooKeeper.idle != nil {
		c.zooKeeper.idle.Stop()
	}
	c.endSession()
}

// probeNamed returns the best state of any node of [Config.ZooKeeper].
func (c *Client) probeNamed(ctx context.Context) zooKeeperState {
	ctx, cancel := context.WithTimeout(ctx, max(c.cfg.Deadline, controllerTimeout))
	defer cancel()
	prober := c.cfg.Prober()
	servers, _ := ensemble.Servers(c.cfg.ZooKeeper)
	return slices.Max(append(probeEach(servers, func(address string) zooKeeperState {
		server, err := prober.Server(ctx, address, false)
		switch {
		case mayServe(server, err):
			return zooKeeperServes
		case errors.Is(err, ensemble.ErrSilent):
			return zooKeeperClosed
		}
		return zooKeeperDown
	}), zooKeeperDown))
}

// probeEach returns the states of the nodes. It does not wait for the others if one serves.
func probeEach(servers []string, probe func(address string) zooKeeperState) (states []zooKeeperState) {
	results := make(chan zooKeeperState, len(servers))
	for _, address := range servers {
		background.Go(func() { results <- probe(address) })
	}
	for len(states) < len(servers) && !slices.Contains(states, zooKeeperServes) {
		states = append(states, <-results)
	}
	return states
}

// mayServe reports whether a session is worth trying. A node only has a role while it is part of a majority.
func mayServe(server ensemble.Server, err error) bool {
	_, isHidden := errors.AsType[*ensemble.NotAllowedError](err)
	return isHidden || server.Role != "" && server.Role != "read-only"
}

// FoundZooKeeper returns the result of the last look, if the user has not named ZooKeeper.
func (c *Client) FoundZooKeeper() zkstate.Found {
	z := c.zooKeeper.view.Load()
	if z == nil || z.state == zooKeeperClosed || c.cfg.ZooKeeper != "" {
		return zkstate.Found{}
	}
	states := map[zooKeeperState]zkstate.FoundState{
		zooKeeperDown: zkstate.FoundWithoutQuorum, zooKeeperSilent: zkstate.FoundSilent, zooKeeperServes: zkstate.FoundServing,
	}
	return zkstate.Found{Address: z.address, State: states[z.state]}
}
