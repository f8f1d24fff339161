package cluster

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/cluster/host"
)

// APIVersion is the version of the supervisor's API and of run.json. Supervisors of version 1 and before write no version. The oldest treat every request
// for a new node as one for a broker. Those of version 2 cannot restart programs, and record waits without their causes.
//
// Raise it only to lock older releases out, when a request changes its meaning. A takeover depends on the [Build].
const APIVersion = 3

func TooNew(cluster, dir string) error {
	return fmt.Errorf("cluster %s runs a newer kdrill: use that one, or %s", cluster, ProgramPath(dir))
}

// FromOldest reports whether the oldest release wrote run.json. Its processes have no mark in their environment, so run.json names the
// supervisor, too.
func (r *Notes) FromOldest() bool { return r.Socket != "" }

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
		if l.Unmarked || r.FromOldest() {
			add(l.Process, name)
		}
	}
	return found
}

// Processes returns the processes of the cluster in dir that can be found. Only [FindProcesses] proves that there are none.
func Processes(dir string) []host.Marked {
	found, _ := FindProcesses(dir)
	return found
}

// MayRun reports whether the cluster in dir has processes, or that is unknown.
func MayRun(dir string) bool {
	found, err := FindProcesses(dir)
	return err != nil || len(found) > 0
}

// FindProcesses finds the processes of the cluster in dir.
func FindProcesses(dir string) ([]host.Marked, error) {
	found, err := host.FindMarked(dir)
	for _, n := range unmarkedProcesses(dir) {
		if !slices.ContainsFunc(found, func(m host.Marked) bool { return m.PID == n.PID }) {
			found = append(found, n)
		}
	}
	return found, err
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
