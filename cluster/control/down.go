package control

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/background"
)

// Down stops all nodes, brokers first, and then the supervisor. It returns when their processes have ended. With purge it also deletes the cluster's
// folder. ran is false if nothing ran. The error names processes that could not be stopped.
//
// Down does not depend on any file of the cluster. If the supervisor does not answer because it is halted, Down kills it. Processes without a supervisor
// are found by the mark in their environment.
func (c *Client) Down(ctx context.Context, purge bool) (ran bool, err error) {
	for {
		l, err := c.connectOrLock(ctx)
		supervised := l == nil && err == nil
		if supervised {
			err = c.requestDown(ctx, purge)
		}
		_, isHalted := errors.AsType[haltedError](err)
		switch {
		case isHalted:
			ran = true
			if err := host.EndAll(ctx, supervisors(c.dir), time.Second); err != nil {
				return ran, err
			}
		case l == nil && ctx.Err() != nil:
			return ran, ctx.Err()
		case !supervised: // l is nil if the lock file cannot be written: then nothing else can start the cluster either
			left, err := c.cleanUp(ctx, l, purge)
			return ran || left, err
		case err == nil && !purge:
			return true, nil
		case err == nil:
			ran = true
		case !isTransient(err):
			return ran, err
		}
	}
}

// requestDown lets the supervisor stop all nodes, and waits until the supervisor has ended.
func (c *Client) requestDown(ctx context.Context, purge bool) error {
	var last cluster.Status
	path := "/v1/down"
	if purge {
		path += "?purge=1"
	}
	if err := c.Passive().call(ctx, http.MethodPost, path, nil, &last); err != nil {
		return err
	}
	if supervisor, err := host.Identify(last.PID); err == nil {
		supervisor.Await(ctx)
	}
	return ctx.Err()
}

// cleanUp ends the processes of a cluster without a supervisor. It then removes the files that only a running cluster has, or all files.
func (c *Client) cleanUp(ctx context.Context, l *Lock, purge bool) (ran bool, err error) {
	if l != nil {
		defer l.Release()
	}
	spec, _ := c.Spec()
	if ran, err = endProcesses(ctx, c.dir, &spec, spec.GraceOf); err != nil {
		return ran, err
	}
	cluster.RemoveSocket(c.dir, cluster.SocketPath(c.dir))
	os.Remove(filepath.Join(c.dir, cluster.NotesFile))
	if !purge && spec.Recorded { // its supervisor has died
		spec.Recorded = false
		return true, cluster.WriteSpec(c.dir, spec)
	}
	if !purge {
		return ran, nil
	}
	// Most files belong to partitions, so remove the folders of the nodes in parallel. RemoveAll below reports errors.
	var removals background.Group
	nodes, _ := os.ReadDir(filepath.Join(c.dir, "nodes"))
	for _, n := range nodes {
		removals.Go(func() { _ = os.RemoveAll(host.NodeFolder(c.dir, n.Name())) })
	}
	removals.Wait()
	// The spec goes last: after a failure the folder is still a cluster, and can be removed again.
	entries, _ := os.ReadDir(c.dir)
	for _, e := range entries {
		if e.Name() != cluster.SpecFile && err == nil {
			err = os.RemoveAll(filepath.Join(c.dir, e.Name()))
		}
	}
	if err == nil {
		err = os.RemoveAll(c.dir)
	}
	if err != nil {
		err = fmt.Errorf("cluster %s is down, but its folder cannot be removed: %w", c.name, err)
	}
	return ran, err
}

// endProcesses ends all processes of the cluster in dir: supervisors, then the user's programs, then brokers, then the others. Each gets its time
// to shut down, but is killed at once if ctx has ended.
func endProcesses(ctx context.Context, dir string, spec *cluster.Spec, graceOf func(node string) time.Duration) (ran bool, err error) {
	for _, next := range []func(name string) bool{
		func(name string) bool { return name == cluster.SupervisorName },
		func(name string) bool { return spec.Settings[name][cluster.RunSetting] != "" },
		func(name string) bool { return strings.HasPrefix(name, string(cluster.Broker)) },
		func(string) bool { return true },
	} {
		running, err := cluster.FindProcesses(dir)
		if err != nil {
			return ran, fmt.Errorf("nodes may still be running: %w", err)
		}
		group := slices.DeleteFunc(running, func(m host.Marked) bool { return !next(m.Name) })
		var grace time.Duration
		for _, m := range group {
			grace = max(grace, graceOf(m.Name))
		}
		ran = ran || len(group) > 0
		if err := host.EndAll(ctx, group, grace); err != nil {
			return ran, err
		}
	}
	return ran, nil
}
