package kclient

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/background"
	"kdrill/internal/lazy"
	"kdrill/internal/sleep"
)

// If the user has named no ZooKeeper, the client tries the one in a broker's zookeeper.connect. That address is meant for the brokers.
// From here, it may lead nowhere or to another cluster, so a failure proves little.

// WithoutZooKeeperVariable is the environment variable that sets [Config.WithoutFoundZooKeeper].
const WithoutZooKeeperVariable = "KDRILL_WITHOUT_FOUND_ZOOKEEPER"

const (
	findTimeout = 1500 * time.Millisecond // twice as long through a tunnel
	// unreachableFor is how long no process tries again after a timeout. Otherwise a firewall would delay each command.
	unreachableFor = 10 * time.Minute
	// electionTime is the pause before a missing majority is confirmed.
	electionTime = 2 * time.Second
	// mostFoundAddresses limits the attempts if the brokers reach ZooKeeper in different ways.
	mostFoundAddresses = 2
	// mostFoundNodes limits the connections that a broker's config can cause.
	mostFoundNodes = 15
)

var plainConnectString = lazy.Regexp(`^[\w.,:\[\] -]+(/[\w./-]*)?$`)

// findZooKeeper returns the brokers' ZooKeeper and its state.
func (c *Client) findZooKeeper(ctx context.Context, v *clusterView) (address string, state zooKeeperState) {
	wasUnreachable := time.Since(v.ledger.Load().ZooKeeperUnreachableAt).Abs() < unreachableFor
	if c.cfg.WithoutFoundZooKeeper || wasUnreachable && !c.ZooKeeperSuspected() {
		return "", zooKeeperClosed
	}
	state = zooKeeperClosed
	brokers := c.membersByResponse(v)
	var tried []string
	for len(brokers) > 0 && len(tried) < mostFoundAddresses {
		broker, _, err := c.firstAlive(ctx, brokers)
		if err != nil {
			break
		}
		brokers = slices.DeleteFunc(brokers, func(addr string) bool { return addr == broker })
		named, isOnThisHost := c.zooKeeperOf(ctx, v, broker)
		if named == "" || slices.Contains(tried, named) {
			break
		}
		tried = append(tried, named)
		servers, _ := ensemble.Servers(named)
		found := c.probeFoundTwice(ctx, v, servers)
		if found == zooKeeperServes {
			return named, found
		}
		if isOnThisHost || !slices.ContainsFunc(servers, isLoopback) {
			address, state = named, found
		}
	}
	return address, state
}

// zooKeeperOf returns the zookeeper.connect of a broker, or "" if it is of no use. isOnThisHost is [Client.sharesHost].
func (c *Client) zooKeeperOf(ctx context.Context, v *clusterView, broker string) (address string, isOnThisHost bool) {
	const connect, tls, listeners = "zookeeper.connect", "zookeeper.ssl.client.enable", "listeners"
	configs, err := c.configsOfAnyBroker(ctx, v, []string{broker}, connect, tls, listeners)
	address = strings.TrimSpace(valueOf(configs[connect]))
	servers, _ := ensemble.Servers(address)
	lacksTLS := valueOf(configs[tls]) == "true" && c.cfg.ZooKeeperAccess.TLS == nil
	isUsable := plainConnectString().MatchString(address) && len(servers) > 0 && len(servers) <= mostFoundNodes
	if err != nil || lacksTLS || !isUsable {
		return "", false
	}
	return address, c.sharesHost(broker, valueOf(configs[listeners]))
}

// probeFoundTwice is [Client.probeFound], but waits for an election before it first reports a lost majority.
func (c *Client) probeFoundTwice(ctx context.Context, v *clusterView, servers []string) zooKeeperState {
	state := c.probeFound(ctx, v, servers)
	if last := c.zooKeeper.view.Load(); state == zooKeeperDown && (last == nil || last.state != zooKeeperDown) {
		_ = sleep.For(ctx, electionTime) // the caller notices the end of ctx
		return c.probeFound(ctx, v, servers)
	}
	return state
}

// probeFound returns the state of an ensemble. It is only down if a node says so, and no other one may serve.
func (c *Client) probeFound(ctx context.Context, v *clusterView, servers []string) zooKeeperState {
	limit := findTimeout
	if c.cfg.Route.Tunnel() != "" {
		limit *= 2
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	prober := c.cfg.Prober()
	states := probeEach(servers, func(address string) zooKeeperState {
		text, err := prober.Word(limited, address, "srvr") // unlike Prober.Server, it tries no other port
		server, _ := ensemble.ParseServer(text)
		return c.stateOfFound(server, err)
	})
	best := slices.Max(states)
	if best == zooKeeperClosed && limited.Err() != nil && ctx.Err() == nil {
		v.update(func(l *ledger) { l.ZooKeeperUnreachableAt = time.Now() })
	}
	if best == zooKeeperSilent {
		return slices.Min(states)
	}
	return best
}

func (c *Client) stateOfFound(server ensemble.Server, err error) zooKeeperState {
	failed, _ := errors.AsType[*net.OpError](err)
	hangs := failed != nil && failed.Op == "read" && failed.Timeout() && c.cfg.Route.Tunnel() == "" // a tunnel accepts any connection
	switch {
	case mayServe(server, err):
		return zooKeeperServes
	case errors.Is(err, ensemble.ErrNoQuorum), server.Role == "read-only":
		return zooKeeperDown
	case errors.Is(err, syscall.ECONNREFUSED), hangs:
		return zooKeeperSilent
	}
	return zooKeeperClosed
}

// sharesHost reports whether localhost is the same for kdrill and a broker. The published port of a container leads to a listener at
// another address than localhost.
func (c *Client) sharesHost(broker, listeners string) bool {
	if _, isMapped := c.cfg.Route.Lookup(broker); isMapped || c.cfg.Route.Tunnel() != "" {
		return false
	}
	host, _, _ := net.SplitHostPort(broker)
	name, _ := os.Hostname()
	hasOwnName := name != "localhost" && strings.HasPrefix(host+".", name+".")
	return hasOwnName || isLoopback(broker) && strings.Contains(listeners, "://"+broker)
}

func isLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip, _ := netip.ParseAddr(host)
	return strings.EqualFold(host, "localhost") || ip.IsLoopback() || ip.IsUnspecified()
}

// announceFound tells the user, once for each state folder, that kdrill reads a ZooKeeper that they have not named.
func (c *Client) announceFound(v *clusterView, address string) {
	if c.cfg.ZooKeeper != "" || c.cfg.Announce == nil {
		return
	}
	isNew := false
	v.update(func(l *ledger) {
		isNew = l.AnnouncedZooKeeper != address
		l.AnnouncedZooKeeper = address
	})
	if isNew {
		c.cfg.Announce(DescribeFound(address))
	}
}

// DescribeFound returns the notice about a ZooKeeper that the user has not named.
func DescribeFound(address string) string {
	return "reading the brokers' ZooKeeper at " + address + "; " + WithoutZooKeeperVariable + "=1 turns that off"
}

// AbsentFoundNodes returns the nodes of the brokers' ZooKeeper that do not serve, if another one does. A firewall can cause the same.
func (c *Client) AbsentFoundNodes(ctx context.Context) []string {
	found := c.FoundZooKeeper()
	servers, _ := ensemble.Servers(found.Address)
	if found.State != zkstate.FoundServing || len(servers) < 2 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, 2*findTimeout)
	defer cancel()
	prober := c.cfg.Prober()
	var probing background.Group
	for i, address := range servers {
		probing.Go(func() {
			text, err := prober.Word(ctx, address, "srvr")
			if server, _ := ensemble.ParseServer(text); mayServe(server, err) {
				servers[i] = ""
			}
		})
	}
	probing.Wait()
	return slices.DeleteFunc(servers, func(address string) bool { return address == "" })
}
