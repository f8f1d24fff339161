package control

import (
	"cmp"
	"context"
	"encoding/json"
	"path/filepath"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/atomicfile"
	"kdrill/internal/background"
)

// supervisorIsOlder reports whether the cluster's last supervisor belongs to an older release. A client replaces it with one of its own
// release. The nodes run the older release until they are restarted.
func (c *Client) supervisorIsOlder() bool {
	r, err := cluster.ReadNotes(c.dir)
	if err != nil || r.Nodes == nil {
		return false
	}
	if r.API != cluster.APIVersion {
		return r.API < cluster.APIVersion
	}
	// A process whose executable was removed or overwritten cannot start a supervisor of its own build.
	return r.Build.OlderThan(cluster.ThisBuild()) && cluster.ReadExecutable().ID == cluster.ThisBuild().ID
}

// TakeOver replaces the supervisor if one of an older release runs. The recorder of an attached cluster is such a supervisor, and keeps
// its settings.
func (c *Client) TakeOver(ctx context.Context) error {
	if c.passive || !c.supervisorIsOlder() {
		return nil
	}
	if len(supervisors(c.dir)) == 0 {
		return nil
	}
	return c.replaceSupervisor(ctx)
}

// tooNew returns an error if the cluster's last supervisor belongs to a newer release. The same request may have another meaning there.
func (c *Client) tooNew() error {
	if r, err := cluster.ReadNotes(c.dir); err != nil || r.API <= cluster.APIVersion {
		return nil
	}
	return cluster.TooNew(c.name, c.dir)
}

// replaceSupervisor ends a running supervisor of an older release and starts one of this release.
func (c *Client) replaceSupervisor(ctx context.Context) error {
	before := supervisors(c.dir)
	if !c.supervisorIsOlder() { // another command has replaced it
		return nil
	}
	if err := cmp.Or(cluster.CheckTooOld(c.dir), findHalted(c.dir, before)); err != nil {
		return err
	}
	defer background.DelayExit()()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute) // a caller that gives up must not end a recording
	defer cancel()
	if err := host.EndAll(ctx, before, host.HardDeadline); err != nil {
		return err
	}
	lock, err := c.connectOrLock(ctx)
	if lock == nil || err != nil {
		return err
	}
	return c.startSupervisor(ctx, lock, toReplace)
}

// upgradeFolder prepares the cluster's folder for a supervisor of this release. The caller has the cluster's lock.
func (c *Client) upgradeFolder(self string) error {
	if err := installProgram(c.dir, self); err != nil {
		return err
	}
	r, err := cluster.ReadNotes(c.dir)
	if err != nil {
		return err
	}
	cluster.RemoveSocket(c.dir, cluster.SocketPath(c.dir))
	notice := "took over cluster " + c.name + " from an older kdrill"
	if r.API < cluster.APIVersion {
		notice += ", which can no longer control it"
	}
	r.API = cluster.APIVersion
	r.Build = cluster.ThisBuild()
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if err := atomicfile.Write(filepath.Join(c.dir, cluster.NotesFile), data, 0o644, false); err != nil {
		return err
	}

	if c.OnTakeOver != nil {
		c.OnTakeOver(notice)
	}
	return nil
}
