package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/diff"
	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/recording"
	"kdrill/internal/route"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// This file opens the supervisor of the chosen cluster, and what it runs: the recording and the proxy.

// OpenLocal returns the client of the local cluster. It may return both a client and an error: then the cluster cannot start, but down
// still works.
func (a *App) OpenLocal() (*control.Client, error) {
	if err := a.Settle(); err != nil {
		return nil, err
	}
	if a.Targets != nil {
		return attachTargets(a)
	}
	if a.Named != nil {
		return nil, Usagef("this command works only on local clusters, and kdrill did not start cluster %s: "+
			"name a local one with --cluster", a.Context)
	}
	if a.Foreign() {
		return nil, Usagef("this command works only on local clusters: name one with --cluster, not by its address")
	}
	if err := cluster.CheckName(a.Cluster); err != nil {
		return nil, Usage(err)
	}
	stateDir, err := cluster.StateDir()
	if err != nil {
		return nil, err
	}
	client, err := control.Open(stateDir, a.Cluster)
	if err != nil && !errors.Is(err, cluster.ErrNotFound) {
		return client, Usage(err) // its cluster.yaml is wrong
	}
	if client != nil {
		client = adapt(a, client)
	}
	return client, a.Advise(err)
}

// adapt lets a client report a takeover. A shell's completion could not show that, so it replaces no supervisor.
func adapt(a *App, client *control.Client) *control.Client {
	client.OnTakeOver = a.OnTakeOver
	if a.isCompleting || a.ReadOnly && !client.Attached() {
		return client.Passive()
	}
	return client
}

// attach returns the supervisor of a cluster that kdrill did not start.
func attach(a *App, stateDir string, attached cluster.Attached, nodes ...cluster.Node) (*control.Client, error) {
	client, err := control.Attach(stateDir, attached, nodes...)
	if err != nil {
		return client, err
	}
	return adapt(a, client), nil
}

// Advise adds the next step to an error about a cluster.
func (conn *Connection) Advise(err error) error {
	absent := func(problem, lead string) error {
		if conn.Cluster == cluster.DefaultName {
			return AbsentError{shell.Suggest(errors.New(problem), lead, shell.Command("kdrill up")), err}
		}
		return AbsentError{shell.Advise(errors.New(problem), lead, shell.Command("kdrill up").With("--cluster", conn.Cluster)), err}
	}
	switch {
	case errors.Is(err, cluster.ErrNotFound) && conn.Context != "":
		return absent("there is no cluster "+conn.Context, "see kdrill context list, or start one with")
	case errors.Is(err, cluster.ErrNotFound):
		return absent("there is no cluster "+conn.Cluster, "start it with")
	case errors.Is(err, cluster.ErrDown):
		return absent("cluster "+conn.Cluster+" is down", "start it with")
	case errors.Is(err, context.Canceled):
		return context.Canceled // without the request that it has ended
	}
	return err
}

// AbsentError is the error for a cluster that does not exist or is down.
type AbsentError struct{ advised, cause error }

func (e AbsentError) Error() string   { return e.advised.Error() }
func (e AbsentError) Unwrap() []error { return []error{e.advised, e.cause} }

// Supervisor returns the supervisor that records the events of the cluster. For a cluster that kdrill did not start, the first request
// starts the supervisor.
func (a *App) Supervisor(ctx context.Context) (*control.Client, error) {
	if err := a.Settle(); err != nil {
		return nil, err
	}
	if !a.Foreign() || a.Targets != nil {
		return a.OpenLocal()
	}
	if err := checkShared(a.CommandConfig); err != nil {
		return nil, err
	}
	cfg, err := settledConfig(ctx, a) // a background process could not use a typed password
	_, noBrokers := errors.AsType[UnregisteredError](err)
	if _, noRoute := errors.AsType[unrouted](err); err != nil && !noBrokers && !noRoute {
		return nil, err
	}
	stateDir, wrong := cluster.StateDir()
	if wrong != nil {
		return nil, wrong
	}
	attached := cluster.Attached{
		Name: a.ClusterName(), Flags: a.TargetFlags(), Bootstrap: cfg.Bootstrap, Properties: userfile.Absolute(cfg.Properties),
	}
	attached.Confirm = a.Named != nil && (a.Named.Production || a.Named.Locked())
	if access := cfg.ZooKeeperAccess; access.TLS == nil && len(access.Auth) == 0 { // its credentials are not kept
		attached.ZooKeeper = cfg.ZooKeeper
	}
	if err == nil {
		cfg.Fallback.Warn = nil // a console may own the terminal
		attached.ID, cfg.Route, err = identify(ctx, a, cfg)
		attached.SetRoute(cfg.Route)
		attached.Tokens = cfg.Tokens
	}
	if err != nil { // kdrill's own processes can be stopped without the cluster
		known := cluster.FindAttached(stateDir, attached)
		if shown := cfg.Identity.ID(); shown != "" {
			known = slices.DeleteFunc(known, func(other cluster.Attached) bool { return other.ID != shown })
		}
		if len(known) == 0 || ctx.Err() != nil {
			return nil, err
		}
		attached = known[0]
	}
	return attach(a, stateDir, attached)
}

// checkShared returns an error if other processes cannot use the client properties at a path.
func checkShared(path string) error {
	switch {
	case userfile.IsInherited(path):
		return fmt.Errorf("this needs a background process, which cannot read %s: give --command-config a file", path)
	case security.IsHeld(path):
		return errors.New("this needs a background process, which cannot log in: connect again, and save the cluster and its password")
	}
	return nil
}

// ClusterID returns the cluster id from the brokers, empty if they have none.
func ClusterID(ctx context.Context, cfg kclient.Config) (string, error) {
	client, err := kclient.Dial(ctx, cfg)
	if err != nil {
		return "", err
	}
	defer client.Close()
	return clusterIDAt(ctx, client)
}

// identify returns the cluster id, and the route that has reached the brokers. It uses the client of the running command if there is one.
func identify(ctx context.Context, a *App, cfg kclient.Config) (id string, _ *route.Route, err error) {
	if client := pinsOf(&a.Connection).client.Load(); client != nil {
		id, err = clusterIDAt(ctx, client)
		return id, client.Config().Route, err
	}
	id, err = ClusterID(ctx, cfg)
	return id, cfg.Route, err
}

func clusterIDAt(ctx context.Context, client *kclient.Client) (string, error) {
	m, err := client.RecentBrokers(ctx)
	if err != nil || m.ClusterID == nil {
		return "", err
	}
	return *m.ClusterID, nil
}

// errNoProxy is the error of commands that ask a proxy.
var errNoProxy = shell.Suggest(errors.New("no proxy runs for this cluster"), "start one with", shell.Command("kdrill proxy"))

// ServingProxy returns the proxy of the cluster, or [errNoProxy].
func (a *App) ServingProxy(ctx context.Context) (apps.Proxy, error) {
	c, err := a.Supervisor(ctx)
	if err != nil {
		return apps.Proxy{}, err
	}
	status, err := c.Status(ctx)
	if err != nil {
		return apps.Proxy{}, a.Advise(err)
	}
	n, found := status.Proxy()
	if !found || n.State != cluster.Serving {
		return apps.Proxy{}, errNoProxy
	}
	return apps.Proxy{Address: n.Address, Cluster: a.ClusterName()}, nil
}

// ResumedSupervisor is like [App.Supervisor]. If the process that records the cluster has died, it reports that and starts another one.
// It also replaces a process of an older release, whose recording lacks facts that findings need.
func (a *App) ResumedSupervisor(ctx context.Context) (*control.Client, error) {
	client, err := a.Supervisor(ctx)
	if err != nil {
		return client, err
	}
	if err := client.TakeOver(ctx); err != nil {
		fmt.Fprintf(a.Err, "kdrill: cannot replace the older kdrill that records %s: %v\n", client.Name(), err)
	}
	switch died, err := client.ResumeRecording(ctx); {
	case err != nil:
		fmt.Fprintf(a.Err, "kdrill: the process that recorded %s has ended, and does not start again: %v\n", client.Name(), err)
	case died:
		fmt.Fprintf(a.Err, "kdrill: the process that recorded %s had ended: the recording continues now, after a gap\n", client.Name())
	}
	return client, nil
}

// WarnOfEdit reports if the cluster.yaml of a running cluster differs from what runs.
func WarnOfEdit(a *App, status cluster.Status) {
	if text := status.EditWarning(); text != "" {
		fmt.Fprintln(a.Err, "kdrill:", a.Advice(text))
	}
}

// Recorded returns the latest moment of the cluster's recording, or nil. It starts a supervisor only to resume a recording.
func (a *App) Recorded(ctx context.Context) *admin.Snapshot {
	client, err := a.ResumedSupervisor(ctx)
	if err != nil {
		return nil
	}
	return recording.Latest(client.Directory())
}

// RecordedGrowth returns the topics whose ends have moved in the cluster's recording, if it has one.
func (a *App) RecordedGrowth(ctx context.Context) diff.Growth {
	client, err := a.ResumedSupervisor(ctx)
	if err != nil {
		return nil
	}
	recorded := recording.Of(client.Directory())
	defer recorded.Close()
	return recording.Growth(recorded.Look)
}

// attachTargets returns the supervisor for a targets file.
func attachTargets(a *App) (*control.Client, error) {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return nil, err
	}
	attached := a.Targets.Attached
	attached.SetRoute(route.For(a.Route))
	attached.Tokens = a.Tokens
	nodes, err := a.Destination().PlaceNodes()
	if err != nil {
		return nil, err
	}
	return attach(a, stateDir, attached, nodes...)
}
