package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/host"
	"kdrill/internal/atomicfile"
)

// APIVersion is the version of the supervisor's API and of run.json. Supervisors of version 1 and before write no version. The oldest treat every request
// for a new node as one for a broker. Those of version 2 cannot restart programs, and record waits without their causes.
//
// Raise it only to lock older releases out, when a request changes its meaning. A takeover depends on the [Build].
const APIVersion = 3

// supervisorIsOlder reports whether the cluster's last supervisor belongs to an older release. A client replaces it with one of its own
// release. The nodes run the older release until they are restarted.
func (c *Client) supervisorIsOlder() bool {
	r, err := ReadNotes(c.dir)
	if err != nil || r.Nodes == nil {
		return false
	}
	if r.API != APIVersion {
		return r.API < APIVersion
	}
	// A process whose executable was removed or overwritten cannot start a supervisor of its own build.
	return r.Build.OlderThan(ThisBuild()) && readExecutable().ID == ThisBuild().ID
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
	if r, err := ReadNotes(c.dir); err != nil || r.API <= APIVersion {
		return nil
	}
	return TooNew(c.name, c.dir)
}

func TooNew(cluster, dir string) error {
	return fmt.Errorf("cluster %s runs a newer kdrill: use that one, or %s", cluster, ProgramPath(dir))
}

// replaceSupervisor ends a running supervisor of an older release and starts one of this release.
func (c *Client) replaceSupervisor(ctx context.Context) error {
	before := supervisors(c.dir)
	if !c.supervisorIsOlder() { // another command has replaced it
		return nil
	}
	if err := findHalted(c.dir, before); err != nil {
		return err
	}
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
	r, err := ReadNotes(c.dir)
	if err != nil {
		return err
	}
	RemoveSocket(c.dir, socketPath(c.dir))
	for name, l := range r.Nodes {
		l.Unmarked = l.Unmarked || r.fromOldest()
		r.Nodes[name] = l
	}
	r.API, r.Supervisor, r.Socket = APIVersion, host.Process{}, ""
	r.Build = ThisBuild()
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(c.dir, NotesFile), data, 0o644, false)
}

// fromOldest reports whether the oldest release wrote run.json. Its processes have no mark in their environment, so run.json names the supervisor, too.
func (r *Notes) fromOldest() bool { return r.Socket != "" }

// unmarkedProcesses returns the processes without a mark, as run.json lists them. It checks their command lines for the path of this folder: if the folder
// is a copy, the processes belong to the original.
func unmarkedProcesses(dir string) (found []host.Marked) {
	r, err := ReadNotes(dir)
	if err != nil {
		return nil
	}
	add := func(p host.Process, name string) {
		if !p.IsZero() && p.Alive() && strings.Contains(host.CommandLine(p.PID), dir+string(filepath.Separator)) {
			found = append(found, host.Marked{Process: p, Name: name})
		}
	}
	add(r.Supervisor, SupervisorName)
	for name, l := range r.Nodes {
		if l.Unmarked || r.fromOldest() {
			add(l.Process, name)
		}
	}
	return found
}

// Processes finds the processes of the cluster in dir.
func Processes(dir string) []host.Marked {
	found := host.FindMarked(dir)
	for _, n := range unmarkedProcesses(dir) {
		if !slices.ContainsFunc(found, func(m host.Marked) bool { return m.PID == n.PID }) {
			found = append(found, n)
		}
	}
	return found
}

// Older returns the names of the nodes that still run an older release. A restart upgrades them.
func (s *Status) Older() (names []string) {
	for _, n := range s.Nodes {
		if n.Older {
			names = append(names, n.Name)
		}
	}
	return names
}
