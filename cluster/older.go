package cluster

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kdrill/cluster/host"
)

// APIVersion is the version of the supervisor's API and of run.json. A client replaces a supervisor with a lower one, and sends no orders
// to one with a higher one.
//
// Raise it only when a request changes its meaning. Otherwise a takeover depends on the [Build].
const APIVersion = 4

func TooNew(cluster, dir string) error {
	return fmt.Errorf("cluster %s runs a newer kdrill: use that one, or %s", cluster, ProgramPath(dir))
}

// CheckTooOld returns an error if run.json lists running processes that have no mark in their environment, so that nothing can adopt
// them. Their command lines must name this folder: if the folder is a copy, they belong to the original.
func CheckTooOld(dir string) error {
	notes, _ := ReadNotes(dir) // a damaged file lists nothing
	listed := []host.Process{notes.Supervisor}
	for _, l := range notes.Nodes {
		if l.API == 0 {
			listed = append(listed, l.Process)
		}
	}

	var ids []string
	for _, p := range listed {
		if !p.IsZero() && p.Alive() && strings.Contains(host.CommandLine(p.PID), dir+string(filepath.Separator)) && !isMarked(dir, p) {
			ids = append(ids, strconv.Itoa(p.PID))
		}
	}
	if len(ids) == 0 {
		return nil
	}
	const text = "cluster %s runs an early version of kdrill: stop it with kill %s, and then start it with its data with kdrill up"
	return fmt.Errorf(text, filepath.Base(dir), strings.Join(ids, " "))
}

func isMarked(dir string, p host.Process) bool {
	found, _ := host.FindMarked(dir)
	return slices.ContainsFunc(found, func(m host.Marked) bool { return m.PID == p.PID })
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
	return found, cmp.Or(err, CheckTooOld(dir))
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
