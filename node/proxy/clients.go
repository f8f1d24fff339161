package proxy

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/wire"
)

// clients holds all clients that have used the proxy since it started.
type clients struct {
	mu  sync.Mutex
	all map[apps.Identity]*client

	forgotten atomic.Int64 // clients that made room for others

	groups progress
}

// mostClients limits the number of clients. The ones that disconnected first are removed first.
const mostClients = 1000

// join returns the client with an identity, and adds a connection to it.
func (c *clients) join(who apps.Identity, now time.Time) *client {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil {
		c.all = map[apps.Identity]*client{}
	}
	v := c.all[who]
	if v == nil {
		v = c.continuedBy(who)
	}
	if v == nil {
		if len(c.all) >= mostClients {
			c.forget()
		}
		v = &client{
			Identity: who, since: now, groups: map[string]wire.Header{}, produced: map[waits.Partition]*wait{}, fetched: map[waits.Partition]*wait{}, errors: map[string]int{},
			sessions: map[*exchange]*session{},
		}
		c.all[who] = v
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.connections++
	v.seen = now
	return v
}

// continuedBy returns the client that a new identity continues: one of the same program whose process has ended, or one of the same
// process, since only some connections show the software of a library that does not announce it. The caller holds the mutex.
func (c *clients) continuedBy(who apps.Identity) *client {
	for before, v := range c.all {
		same := before
		same.PID = who.PID
		if before.Software == "" || who.Software == "" {
			same.Software = who.Software
		}
		if same != who || before.PID != who.PID && v.connected() {
			continue
		}
		who.Software = cmp.Or(who.Software, before.Software)
		if known := c.all[who]; known != nil {
			return known
		}
		delete(c.all, before)
		v.mu.Lock()
		v.Identity = who
		v.mu.Unlock()
		c.all[who] = v
		return v
	}
	return nil
}

func (c *client) connected() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.connections > 0
}

// tried records that a client could not connect. Its user is unknown before the login.
func (c *clients) tried(who apps.Identity, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for known, v := range c.all {
		if known.User = who.User; known != who {
			continue
		}
		v.mu.Lock()
		v.seen, v.cut = now, now
		v.mu.Unlock()
	}
}

// forget removes the client that has been disconnected for the longest time. The caller holds the mutex.
func (c *clients) forget() {
	var oldest *client
	for _, v := range c.all {
		v.mu.Lock()
		if v.connections == 0 && (oldest == nil || v.seen.Before(oldest.seen)) {
			oldest = v
		}
		v.mu.Unlock()
	}
	if oldest != nil {
		delete(c.all, oldest.Identity)
		c.forgotten.Add(1)
	}
}

// restart forgets what was observed of an application, so that its report begins now. Unless the application is gone, clients that have ended
// stay as proof that it has used the proxy.
func (c *clients) restart(application string, gone bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for who, v := range c.all {
		if who.Application != application {
			continue
		}
		v.mu.Lock()
		v.written, v.read, v.again, v.skipped, v.twice, v.lost, v.stalls, v.steps = 0, 0, 0, 0, 0, 0, nil, nil
		v.hasWeakAcks = false
		clear(v.errors)
		ended := v.connections == 0
		if ended {
			clear(v.produced)
			clear(v.fetched)
		}
		v.mu.Unlock()
		if ended && gone {
			delete(c.all, who)
		}
	}
}

func compareClients(a, b apps.Client) int {
	return cmp.Or(cmp.Compare(a.Application, b.Application), cmp.Compare(a.Client, b.Client), cmp.Compare(a.Software, b.Software), cmp.Compare(a.User, b.User), cmp.Compare(a.Host, b.Host))
}
