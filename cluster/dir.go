package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kdrill/cluster/host"
)

// The folder of a cluster:
//
//	cluster.yaml       the spec
//	temporary          only in a temporary cluster, see [RemoveAbandoned]
//	supervisor.sock    the API
//	supervisor.log     and supervisor.out, see package host
//	run.json           the state of the nodes, for the next supervisor
//	events.jsonl       the timeline
//	bin/kdrill         the program of the supervisor and the nodes
//	nodes/<name>/      server.properties or zoo.cfg, data/, node.log, node.out
//
// The lock file is next to the folder, see [Lock].
const (
	SocketFile    = "supervisor.sock"
	SupervisorLog = "supervisor.log"
	NotesFile     = "run.json"
	TimelineFile  = "events.jsonl"
)

// SupervisorName selects the supervisor in functions that take the name of a node, such as [Client.Log].
const SupervisorName = host.SupervisorName

// Errors that callers distinguish.
var (
	ErrNotFound = errors.New("no such cluster")
	ErrDown     = errors.New("cluster is down")
	ErrExists   = errors.New("cluster exists")
)

// ProgramPath returns the path of the cluster's copy of the executable.
func ProgramPath(dir string) string { return filepath.Join(dir, "bin", "kdrill") }

// LinkProgram gives new clusters a link instead of a copy of the executable: a hard one, or a symbolic one on another file system. It is for
// executables that nothing overwrites while the cluster exists, as in tests.
var LinkProgram bool

// Notes is the content of run.json: the state of the nodes, for the next supervisor.
type Notes struct {
	API   int             `json:"api"` // see [APIVersion]
	Build Build           `json:"build,omitzero"`
	Nodes map[string]Life `json:"nodes"`
	Links []Link          `json:"links,omitempty"`

	Supervisor host.Process `json:"supervisor,omitzero"` // only for [CheckTooOld]

	StoppedWriters map[string]time.Time `json:"stopped_writers,omitempty"` // see [Status]
}

// Life is the state of a node that outlives its supervisor.
type Life struct {
	State    State        `json:"state"`
	Since    time.Time    `json:"since,omitzero"`   // when it entered its state; zero before format 12
	Process  host.Process `json:"process,omitzero"` // zero if the node does not run
	Wanted   bool         `json:"wanted"`           // the node should run
	Started  time.Time    `json:"started,omitzero"`
	Served   bool         `json:"served"` // its process has answered a probe
	Starts   int          `json:"starts"` // number of starts
	Exit     *host.Exit   `json:"exit,omitempty"`
	Ended    time.Time    `json:"ended,omitzero"` // end of its last process
	Reason   string       `json:"reason,omitempty"`
	Failures Failures     `json:"failures,omitzero"`
	Share    int          `json:"share,omitempty"` // see [NodeStatus]
	Full     bool         `json:"full,omitempty"`
	Hurt     bool         `json:"hurt,omitempty"`   // its links have a fault
	API      int          `json:"api,omitempty"`    // [APIVersion] of the program that its process runs
	Build    Build        `json:"build,omitzero"`   // of that program
	Engine   string       `json:"engine,omitempty"` // of its process
	Digest   string       `json:"digest,omitempty"` // [Spec.Digest] at the start of its process

	PausedFollowers []ReplicationPause `json:"paused_followers,omitempty"`
}

// ReadNotes returns the notes of the last supervisor, or empty ones if there is no file. To find running processes, use [Processes].
func ReadNotes(dir string) (r Notes, err error) {
	data, err := os.ReadFile(filepath.Join(dir, NotesFile))
	if errors.Is(err, fs.ErrNotExist) {
		return Notes{}, nil
	}
	if err != nil {
		return Notes{}, err
	}
	if err := json.Unmarshal(data, &r); err != nil {
		return Notes{}, fmt.Errorf("%s: %w", filepath.Join(dir, NotesFile), err)
	}
	return r, nil
}

// ClusterNames lists the clusters in the state directory.
func ClusterNames(stateDir string) ([]string, error) {
	entries, err := os.ReadDir(stateDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var found []string
	for _, e := range entries {
		if _, err := os.Stat(filepath.Join(stateDir, e.Name(), SpecFile)); err == nil {
			found = append(found, e.Name())
		}
	}
	slices.Sort(found)
	return found, err
}

// PortsOfOthers returns the ports of all other clusters, running or not.
func PortsOfOthers(stateDir, name string) map[int]bool {
	taken := map[int]bool{}
	all, _ := ClusterNames(stateDir)
	for _, other := range all {
		if other == name {
			continue
		}
		s, err := ReadSpec(filepath.Join(stateDir, other))
		if err != nil {
			continue // commands for that cluster report the mistake
		}
		for i := range s.Nodes {
			for _, port := range s.Nodes[i].Ports() {
				taken[*port] = *port != 0
			}
		}
	}
	return taken
}

// DefaultName is the cluster of commands that name none.
const DefaultName = "default"

// ErrClosing is returned for requests to a cluster on its way down.
var ErrClosing = errors.New("the cluster is going down")
