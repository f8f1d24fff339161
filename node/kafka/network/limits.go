package network

import (
	"net"
	"time"

	"kdrill/node/kafka/settings"
)

// connectionLimits are the current properties that limit connections.
type connectionLimits struct {
	most       int            // max.connections
	rate       float64        // max.connection.creation.rate
	perAddress int            // max.connections.per.ip
	overrides  map[string]int // max.connections.per.ip.overrides, by address
	listeners  map[string]listenerLimits
}

// listenerLimits are the limits of one listener: its own properties, or else the broker's.
type listenerLimits struct {
	most int
	rate float64
}

func readConnectionLimits(v settings.Values, listeners []string) connectionLimits {
	l := connectionLimits{
		most: int(v.Int("max.connections")), rate: float64(v.Int("max.connection.creation.rate")),
		perAddress: int(v.Int("max.connections.per.ip")), overrides: map[string]int{}, listeners: map[string]listenerLimits{},
	}
	for _, name := range listeners {
		l.listeners[name] = listenerLimits{int(v.ListenerInt(name, "max.connections")), float64(v.ListenerInt(name, "max.connection.creation.rate"))}
	}
	for host, n := range settings.Overrides(v.Text("max.connections.per.ip.overrides")) {
		for _, address := range addressesOf(host) {
			l.overrides[address] = n
		}
	}
	return l
}

// addressesOf returns the addresses of a host, because limits apply to addresses.
func addressesOf(host string) []string {
	if ip := net.ParseIP(host); ip != nil {
		return []string{ip.String()}
	}
	found, err := net.LookupHost(host)
	if err != nil {
		return nil // an unknown host cannot connect now
	}
	return found
}

// Stats has the counters of a listener.
type Stats struct {
	Listener              string
	Open                  int
	Opened, Closed        int64
	Refused               int64   // refused because of their address
	Authenticated, Failed int64   // successful and failed logins
	PerSecond             float64 // recent connections per second
}

// Stats returns the counters of each listener, and the recent number of connections per second to unprotected ones.
func (c *Connections) Stats(now time.Time) (all []Stats, perSecond float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, l := range c.listeners {
		all = append(all, Stats{name, len(l.stays), l.opened, l.closed, l.refused, l.proven, l.failed, l.rate.PerSecond(now)})
	}
	return all, c.rate.PerSecond(now)
}
