package contexts

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"sync/atomic"
)

// Permission is the state of a [Guard].
type Permission struct {
	IsAllowed  bool // the console may change the cluster
	Production bool
	Protector  string // the read-only or production context of a cluster that was opened without one

	IsSaved     bool // a context with the console's addresses exists
	SavedAllows bool // that context allows changes
}

// Guard decides whether a console may change a cluster that kdrill did not start. The latest decision applies: the user's in the
// console, or a change of the saved context. A context that cannot be read, or that leads to other addresses now, allows nothing.
//
// It is safe for concurrent use.
type Guard struct {
	dir, name string
	opened    *Context // when the console opened; nil for a cluster without a context

	search atomic.Pointer[protectorSearch] // nil if no context can protect the cluster

	state   atomic.Pointer[Permission]
	running atomic.Int64 // changes that were allowed when they began

	mu       sync.Mutex  // for changes of the state, which may wait for the disk
	lastRead os.FileInfo // of the contexts; nil if they have to be read
	hasSaved bool        // this guard has allowed changes in the context
}

// NewGuard returns the guard for a cluster without a context.
func NewGuard(name string, isAllowed bool) *Guard {
	g := &Guard{name: name}
	g.state.Store(&Permission{IsAllowed: isAllowed})
	return g
}

// GuardOf returns the guard for a context of the file in dir.
func GuardOf(dir, name string, c *Context) *Guard {
	g := &Guard{dir: dir, name: name, opened: c}
	g.state.Store(&Permission{IsAllowed: !c.Locked(), Production: c.Production, IsSaved: true, SavedAllows: !c.Locked()})
	return g
}

// Permission returns the state without waiting.
func (g *Guard) Permission() Permission { return *g.state.Load() }

// HasContext reports whether the console was opened with a context, or one protects its cluster.
func (g *Guard) HasContext() bool { return g.opened != nil || g.Permission().Protector != "" }

// IsFor reports whether a context, or nil for none, leads to the guard's cluster.
func (g *Guard) IsFor(c *Context) bool {
	if c == nil || g.opened == nil {
		return c == g.opened
	}
	addresses := func(c *Context) []any { return []any{c.Bootstrap, c.ZooKeeper, c.Route, c.Targets} }
	return reflect.DeepEqual(addresses(c), addresses(g.opened))
}

// Check returns an error unless a request may change the cluster. A change that has begun may finish: a move that was cut off would
// leave its throttles behind.
func (g *Guard) Check() error {
	if g.Permission().IsAllowed || g.running.Load() > 0 {
		return nil
	}
	return g.refusal()
}

func (g *Guard) refusal() error { return fmt.Errorf("cluster %s is read-only", g.name) }

// Begin returns an error unless a change may begin now. The caller calls end after the change.
func (g *Guard) Begin() (end func(), err error) {
	if err := g.awaitProtector(); err != nil {
		return nil, err
	}
	if !g.Reload().IsAllowed {
		return nil, g.refusal()
	}
	g.running.Add(1)
	return func() { g.running.Add(-1) }, nil
}

// Reload applies the changes of the saved context. It reads the file only if that has changed.
func (g *Guard) Reload() Permission {
	g.pollProtector()
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.opened == nil {
		return g.Permission()
	}
	info, err := os.Stat(filepath.Join(g.dir, fileName))
	if err == nil && isSameVersion(info, g.lastRead) {
		return g.Permission()
	}

	var saved *Context
	g.lastRead = nil
	if file, err := Load(g.dir); err == nil {
		saved = file.Contexts[g.name]
		g.lastRead = info
	}
	g.follow(saved)
	return g.Permission()
}

func isSameVersion(a, b os.FileInfo) bool {
	return b != nil && os.SameFile(a, b) && a.ModTime().Equal(b.ModTime()) && a.Size() == b.Size()
}

// follow takes the saved context, which may be nil. The caller holds the lock.
func (g *Guard) follow(saved *Context) {
	p := g.Permission()
	p.IsSaved = g.IsFor(saved)
	if p.IsSaved {
		p.Production = saved.Production
	}
	if allows := p.IsSaved && !saved.Locked(); allows != p.SavedAllows {
		p.SavedAllows = allows
		p.IsAllowed = allows
		g.hasSaved = false
	}
	g.state.Store(&p)
}

// Allow allows changes until the console closes. With always, it also allows them in the saved context.
func (g *Guard) Allow(always bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if always {
		if err := g.save(false); err != nil {
			return err
		}
		g.hasSaved = true
	}
	g.set(true)
	return nil
}

// Forbid makes the console read-only, even if it returns an error. It undoes an earlier [Guard.Allow] in the saved context, too.
func (g *Guard) Forbid() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.set(false)
	if !g.hasSaved {
		return nil
	}
	return g.save(true)
}

// HasSaved reports whether [Guard.Forbid] would change the saved context.
func (g *Guard) HasSaved() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.hasSaved
}

func (g *Guard) set(isAllowed bool) {
	p := g.Permission()
	p.IsAllowed = isAllowed
	g.state.Store(&p)
}

var errReplaced = errors.New("it was removed, or has other addresses now")

func (g *Guard) save(isReadOnly bool) error {
	file := &File{dir: g.dir}
	err := file.Update(func() error {
		c := file.Contexts[g.name]
		if c == nil || !g.IsFor(c) {
			return errReplaced
		}
		c.ReadOnly = &isReadOnly
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot change the saved cluster %s: %w", g.name, err)
	}
	g.follow(file.Contexts[g.name])
	return nil
}
