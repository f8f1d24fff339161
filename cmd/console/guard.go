package console

import (
	"errors"

	"kdrill/admin/contexts"
	"kdrill/cmd/cli"
	"kdrill/tui"
	"kdrill/tui/dialogs/clusters"
)

var errReadOnlyFlag = errors.New(clusters.StartedReadOnly)

// guardChanges decides what the console may change. Its connections refuse all other requests, whatever a screen asks for.
func guardChanges(a *cli.App, f consoleFlags, cfg *tui.Config) (err error) {
	switch {
	case f.readOnly:
		cfg.ReadOnly = true
		a.MayChange = func() error { return errReadOnlyFlag }
	case a.Foreign():
		if cfg.Guard, err = f.connector.guardOf(&a.Connection, f.mayChange && a.Name() == f.first); err != nil {
			return err
		}
		a.MayChange = cfg.Guard.Check
		if a.Named == nil {
			protect(*a, cfg.Guard)
		}
	}
	return nil
}

// protect applies the contexts to a cluster that only addresses name, as commands do. It takes a copy of the app, which changes when the
// user switches to another cluster.
func protect(a cli.App, guard *contexts.Guard) {
	dir, err := contexts.Dir()
	if err != nil { // a user without a home folder has no contexts
		return
	}
	guard.Protect(contexts.Protection{
		Dir:       dir,
		ClusterID: func() string { return cli.ShownClusterID(&a.Connection) },
		Find:      func() (string, *contexts.Context, error) { return cli.FindProtector(&a) },
	})
	if a.Targets != nil { // its faults need no permission unless a context protects it, so that must be known at once
		guard.Reload()
	}
}

// guardOf returns the guard of a cluster, so that the user's decision outlasts a visit to another one. mayChange is the start for a
// cluster without a context.
func (c *connector) guardOf(conn *cli.Connection, mayChange bool) (*contexts.Guard, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	name := conn.Name()
	if g := c.guards[name]; g != nil && g.IsFor(conn.Named) {
		g.Reload()
		return g, nil
	}

	_, isFromForm := c.unsaved[name]
	c.guards[name] = contexts.NewGuard(name, mayChange && !isFromForm)
	if conn.Named != nil {
		dir, err := contexts.Dir()
		if err != nil {
			return nil, err
		}
		c.guards[name] = contexts.GuardOf(dir, name, conn.Named)
	}
	return c.guards[name], nil
}

// forgetGuard lets a new connection begin read-only.
func (c *connector) forgetGuard(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.guards, name)
}
