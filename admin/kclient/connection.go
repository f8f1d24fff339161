package kclient

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
)

// connKey identifies the connection for one kind of requests to a broker. A broker answers the requests of a connection
// in order, so slow requests have connections of their own and do not delay the others.
type connKey struct {
	addr string
	kind requestKind
}

type requestKind int

const (
	ordinary       requestKind = iota
	forwarded                  // a KRaft broker forwards these to the controller, and holds them for a minute if there is none
	largeResponses             // responses that grow with the cluster, or need a disk or ZooKeeper
	fetches                    // franz-go has a separate connection for them in any case
	pings                      // see [Client.pingWhileLate]
)

func connKeyOf(addr string, req kmsg.Request) connKey {
	switch req.(type) {
	case kmsg.AdminRequest:
		return connKey{addr, forwarded}
	case *kmsg.FetchRequest:
		return connKey{addr, fetches}
	}
	if cost := costOf(req); cost == storage || cost == thread {
		return connKey{addr, largeResponses}
	}
	return connKey{addr, ordinary}
}

// controllerTimeout limits how long a forwarded request may wait for a controller. An election takes about as long.
const controllerTimeout = 2 * time.Second

// silenceLimit returns how long a broker may be silent after a request that any broker can answer.
func (c *Client) silenceLimit(l connKey) time.Duration {
	switch l.kind {
	case forwarded:
		return controllerTimeout
	case largeResponses, fetches: // a broker needs time to create them
		return max(c.firstResponse, commandTimeout)
	}
	return c.firstResponse
}

// isLarge reports whether the response grows with the cluster, unless it is known to be small.
func (c *Client) isLarge(req kmsg.Request) bool {
	const many = 100
	switch r := req.(type) {
	case *kmsg.MetadataRequest:
		return r.Topics == nil && !c.smallMetadata.Load() || len(r.Topics) > many
	case *kmsg.DescribeConfigsRequest:
		return len(r.Resources) > many
	}
	return false
}

// ConnectAhead begins to open the connections that a kind of request will use, to some brokers or to all members. It sends no request
// but those of the login, and does not wait. The requests themselves report a failure.
func (c *Client) ConnectAhead(key kmsg.Key, brokers ...int32) {
	var addrs []string
	if v := c.cluster.Load(); v != nil && len(brokers) == 0 {
		addrs = v.members
	}
	for _, id := range brokers {
		if addr := c.Addr(id); addr != "" {
			addrs = append(addrs, addr)
		}
	}
	c.connectAhead(key, addrs...)
}

// ConnectAheadForAllTopics is [Client.ConnectAhead] for the configs of all topics, and optionally for their sizes or
// searches by time.
func (c *Client) ConnectAheadForAllTopics(withSizes bool) {
	v := c.cluster.Load()
	if v == nil {
		return
	}
	var needed []string
	if withSizes {
		needed = slices.Clone(v.members)
	}
	if addrs := c.orderForConfigs(v); c.mayLoseThreads() && len(addrs) > 0 {
		c.aheadForConfigs.Store(&addrs[0])
		needed = append(needed, addrs[0])
	}
	c.connectAhead(kmsg.DescribeLogDirs, needed...) // configs use the same kind of connection
}

// ConnectAheadToLeaders is [Client.ConnectAhead] for the leaders in some metadata.
func (c *Client) ConnectAheadToLeaders(key kmsg.Key, m *kmsg.MetadataResponse) {
	leaders := map[int32]bool{}
	for _, p := range partitionsOf(m) {
		leaders[p.Leader] = true
	}
	for id := range leaders {
		c.ConnectAhead(key, id)
	}
}

func (c *Client) connectAhead(key kmsg.Key, addrs ...string) {
	if c.cfg.Shortcut != nil {
		return
	}
	for _, addr := range addrs {
		l := connKeyOf(addr, key.Request())
		if w, err := c.conn(l); err == nil {
			defer c.release(l, w, nil) // an address that is named twice gets two connections
			background.Go(func() { Connect(c.lifetime, w.broker, key) })
		}
	}
}

// Connect makes a broker of franz-go open its connection for a kind of request. franz-go connects before it chooses a version, and then
// drops a request that has none.
func Connect(ctx context.Context, broker kmsg.Requestor, key kmsg.Key) {
	var req kmsg.Request = withoutVersion{key.Request()}
	if _, isSlow := key.Request().(kmsg.TimeoutRequest); isSlow {
		req = withTimeout{req}
	}
	_, _ = broker.Request(ctx, req)
}

type withoutVersion struct{ kmsg.Request }

func (withoutVersion) MaxVersion() int16 { return -1 }

// withTimeout selects the connection that franz-go keeps for requests with a timeout.
type withTimeout struct{ kmsg.Request }

func (withTimeout) Timeout() int32   { return 0 }
func (withTimeout) SetTimeout(int32) {}

// conn is the client for one connection, with its activity.
type conn struct {
	broker   kmsg.Requestor
	close    func()
	activity *activity
}

// newBrokerClient returns a client of franz-go that starts at one broker, and repeats no request.
func newBrokerClient(c *Client, addr string, connectLimit time.Duration, activity *activity, more ...kgo.Opt) (*kgo.Client, error) {
	dial := dialOption(c.cfg, c.secure, connectLimit, activity)
	opts := append(loginOptions(c.secure), kgo.MaxVersions(c.versions), kgo.SeedBrokers(addr), kgo.RequestRetries(0), dial)
	return kgo.NewClient(append(opts, more...)...)
}

// conn returns a connection; the caller must call release afterwards. Only connections for ordinary requests carry
// several at once. For other requests, it opens a new one if none is free.
func (c *Client) conn(l connKey) (*conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conns == nil {
		return nil, net.ErrClosed
	}
	if kept := c.conns[l]; len(kept) > 0 {
		last := len(kept) - 1
		if l.kind != ordinary {
			c.conns[l] = kept[:last]
		}
		return kept[last], nil
	}
	limit, activity := c.silenceLimit(l), newActivity()
	activity.throttle = &c.throttle
	activity.onVersions = func(r *kmsg.ApiVersionsResponse) { c.noteVersions(l.addr, r) }
	cl, err := newBrokerClient(c, l.addr, limit, activity,
		kgo.RequestTimeoutOverhead(limit), kgo.RetryTimeout(limit), kgo.ConnIdleTimeout(keptIdle))
	if err != nil {
		return nil, err
	}
	w := &conn{broker: cl.SeedBrokers()[0], close: cl.Close, activity: activity}
	if l.kind == ordinary {
		c.conns[l] = []*conn{w}
	}
	return w, nil
}

// release keeps a connection open if the next request would not have to wait behind the last one. Connections to a
// controller are always closed: the client would occasionally request metadata, which a controller does not serve and
// logs as an error.
func (c *Client) release(l connKey, w *conn, err error) {
	if l.kind == ordinary {
		return
	}
	unneeded := []*conn{w}
	c.mu.Lock()
	switch kept := c.conns[l]; {
	case err != nil: // the others may be dead, too, and a read is repeated only once
		unneeded = append(unneeded, kept...)
		delete(c.conns, l)
	case len(kept) < keptConns && c.conns != nil && c.isBroker(l.addr):
		unneeded = nil
		c.conns[l] = append(kept, w)
	}
	c.mu.Unlock()
	closeConns(unneeded)
}

// keptConns limits the free connections of a kind to a broker. A console regularly reads the metadata and the sizes of logs together.
const keptConns = 2

// keptIdle outlasts the pause between a console's reads of configs, which would otherwise log in again each time.
const keptIdle = 45 * time.Second

func closeConns(all []*conn) {
	for _, w := range all {
		w.close()
	}
}

// isBroker reports whether addr is the address of a known broker.
func (c *Client) isBroker(addr string) bool {
	for _, known := range c.addresses {
		if known == addr {
			return true
		}
	}
	return slices.Contains(c.cfg.Bootstrap, addr)
}
