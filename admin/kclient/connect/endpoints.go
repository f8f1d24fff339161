package connect

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"
)

// Presence is what the named workers show about a worker that a status names.
type Presence int

// The presences of a worker.
const (
	Unnamed Presence = iota // it is none of the named workers, which all answer
	Answers
	Silent
	InDoubt // it matches no named worker, and one of them is silent
)

const lookupTimeout = time.Second

// PresenceOf compares the id of a worker with the named ones. A worker calls itself by its IP address, unless it has a
// rest.advertised.host.name, and users often write a host name. So two spellings match if they have the same port, and share an address.
func (c *Client) PresenceOf(ctx context.Context, id string) Presence {
	workers := c.workers
	if workers == nil {
		workers = []Worker{{Address: c.urls[0].Host}}
	}

	presence := Unnamed
	for _, w := range workers {
		if w.Error == "" {
			continue
		}
		if c.isSameEndpoint(ctx, w.Address, id) {
			return Silent
		}
		presence = InDoubt
	}
	if slices.ContainsFunc(workers, func(w Worker) bool { return w.Error == "" && c.isSameEndpoint(ctx, w.Address, id) }) {
		return Answers
	}
	return presence
}

// HasSilentWorker reports whether a named worker does not answer. Without one, no worker is [Silent] or [InDoubt].
func (c *Client) HasSilentWorker() bool {
	return slices.ContainsFunc(c.workers, func(w Worker) bool { return w.Error != "" })
}

func (c *Client) isSameEndpoint(ctx context.Context, named, id string) bool {
	if named == id {
		return true
	}
	namedHost, namedPort, _ := net.SplitHostPort(named) // a URL without a port leads to a proxy
	host, port, _ := net.SplitHostPort(id)
	if port == "" || port != namedPort {
		return false
	}
	addresses := c.addressesOf(ctx, host)
	return slices.ContainsFunc(c.addressesOf(ctx, namedHost), func(a netip.Addr) bool { return slices.Contains(addresses, a) })
}

// addressesOf returns the addresses of a host, or none if they are unknown. localhost reaches a worker at each address of this computer.
func (c *Client) addressesOf(ctx context.Context, host string) []netip.Addr {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known, ok := c.addresses[host]; ok {
		return known
	}

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	all, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host) // behind a tunnel, the name may be unknown here
	for i := range all {
		all[i] = all[i].Unmap()
	}

	if slices.Contains(all, netip.AddrFrom4([4]byte{127, 0, 0, 1})) || slices.Contains(all, netip.IPv6Loopback()) {
		own, _ := net.InterfaceAddrs() // without them, the worker stays unmatched
		for _, a := range own {
			if prefix, err := netip.ParsePrefix(a.String()); err == nil {
				all = append(all, prefix.Addr())
			}
		}
	}
	if c.addresses == nil {
		c.addresses = map[string][]netip.Addr{}
	}
	c.addresses[host] = all
	return all
}
