// Package identity keeps a process with one cluster.
//
// An address may lead to another cluster at any time: a tunnel is opened again, a name is moved, or another cluster takes a port. A [Pin]
// has the id of the cluster that a console or command has shown, and each new connection has to report the same id. [Pin.Guard] does that
// for brokers, and package ensemble for ZooKeeper.
//
// A Pin is safe for concurrent use. A nil Pin accepts every cluster.
package identity

import (
	"cmp"
	"errors"
	"fmt"
	"sync"
	"time"

	"kdrill/internal/route"
)

// Pin has the id of a cluster. The zero value takes the first id that it checks.
//
// Its errors are a [*MismatchError], which wraps a [*route.Error]: the way to the cluster has failed, and the state of the cluster itself
// is unknown.
type Pin struct {
	// OnFirstID receives the id that the pin takes from its first server. It may be nil, and is set before any connection.
	OnFirstID func(id string)

	mu       sync.Mutex
	id       string
	nodes    string               // see [Local]
	rejected map[string]rejection // by address
}

type rejection struct {
	id string
	at time.Time
}

// Expect returns a pin for a known id. An empty id is unknown.
func Expect(id string) *Pin { return &Pin{id: id} }

// ID returns the id, or "" while it is unknown.
func (p *Pin) ID() string {
	if p == nil {
		return ""
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.readStoredID()
	return p.id
}

// readStoredID completes the pin of a local cluster whose nodes had not stored their id yet. p.mu is held.
func (p *Pin) readStoredID() {
	if p.id == "" && p.nodes != "" {
		p.id = Stored(p.nodes)
	}
}

// takesAnyID reports whether the pin still takes its id from the first server.
func (p *Pin) takesAnyID() bool { return p.nodes == "" && p.ID() == "" }

// Others returns the ids of the other clusters that have answered at an address, unless the right one has answered there since.
func (p *Pin) Others() (ids []string) {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, last := range p.rejected {
		ids = append(ids, last.id)
	}
	return ids
}

// Check returns an error if the server at an address reports the id of another cluster. An empty id stands for a server without one.
func (p *Pin) Check(address, id string) error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.readStoredID()
	if p.nodes == "" && p.id == "" && id != "" {
		p.id = id
		if p.OnFirstID != nil {
			p.OnFirstID(id)
		}
	}
	isUnprovable := p.nodes != "" && p.id == ""
	if p.id == id && !isUnprovable {
		delete(p.rejected, address)
		return nil
	}
	if p.rejected == nil {
		p.rejected = map[string]rejection{}
	}
	p.rejected[address] = rejection{id, time.Now()}
	return p.newError(address, id)
}

// rejectionTime is the pause between two connections to an address of another cluster, which may limit or count logins.
const rejectionTime = 5 * time.Second

// Rejected returns an error if an address has just led to another cluster, so that a new connection is needless.
func (p *Pin) Rejected(address string) error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if last, ok := p.rejected[address]; ok && time.Since(last.at) < rejectionTime {
		return p.newError(address, last.id)
	}
	return nil
}

func (p *Pin) newError(address, id string) error {
	return &MismatchError{Address: address, Found: cmp.Or(id, "unknown"), Expected: cmp.Or(p.id, "one that the nodes have stored")}
}

// MismatchError is the error for an address that leads to another cluster.
type MismatchError struct{ Address, Found, Expected string }

// Mismatch returns the [*MismatchError] in err, or nil.
func Mismatch(err error) error {
	if mismatch, ok := errors.AsType[*MismatchError](err); ok {
		return mismatch
	}
	return nil
}

func (e *MismatchError) Error() string { return e.Unwrap().Error() }

// Unwrap returns a [*route.Error].
func (e *MismatchError) Unwrap() error {
	return &route.Error{
		Tunnel:  "another cluster",
		Problem: fmt.Sprintf("answers at %s (id %s instead of %s)", e.Address, e.Found, e.Expected),
		Do:      "kdrill does not use it; restore the address, or name that cluster in a new command",
	}
}
