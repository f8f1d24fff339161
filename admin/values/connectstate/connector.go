// Package connectstate has what the workers of Kafka Connect report about their connectors.
package connectstate

import (
	"slices"
	"time"

	"kdrill/internal/human"
)

// Connect is what the workers of Kafka Connect report. It is immutable. Package verdict joins a connector with its group.
type Connect struct {
	At         time.Time // of the last attempt; zero if there was none, or if no worker is named
	ReadAt     time.Time // of the connectors; earlier than At if there is an error
	Error      string    // why the workers cannot be read, or ""
	IsMixed    bool      // the error is that they belong to several Connect clusters
	Workers    []ConnectWorker
	Connectors []Connector // by name
}

// ConnectSubject is the subject of findings about all workers.
const ConnectSubject = "connect"

// ConnectWorker is one of several workers that the user has named.
type ConnectWorker struct {
	Address string // host:port
	Error   string // why it does not answer, or ""
}

// The states that workers report for connectors and tasks.
const (
	ConnectRunning    = "RUNNING"
	ConnectPaused     = "PAUSED"
	ConnectStopped    = "STOPPED"
	ConnectFailed     = "FAILED"
	ConnectUnassigned = "UNASSIGNED"
	ConnectRestarting = "RESTARTING"
)

// Connector is a connector as the workers report it.
type Connector struct {
	Name      string
	IsSink    bool
	State     string // empty for a new one
	Worker    string
	Exception string // without secrets
	Tasks     []ConnectorTask
	Group     string    // of a sink, unless it may be in another cluster
	Topics    []string  // that its configuration names
	ResumedAt time.Time // the first reading after it was paused or stopped, or zero

	IsWorkerSilent bool // as for a task
}

// ConnectorTask is a task of a connector.
type ConnectorTask struct {
	ID        int
	State     string
	Worker    string
	Exception string // without secrets
	// IsWorkerSilent reports that the user has named its worker, and that this does not answer.
	IsWorkerSilent bool
	// IsWorkerInDoubt reports that a named worker does not answer, and that the task's worker matches none of the named ones.
	IsWorkerInDoubt bool
	// IsAbsent reports that it was RUNNING without a member in the sink's group, for longer than a new task needs to join.
	IsAbsent bool
}

// IsAtRest reports whether a user has paused or stopped the connector.
func (c *Connector) IsAtRest() bool { return c.State == ConnectPaused || c.State == ConnectStopped }

// HasWorkerInDoubt reports whether a task that is called RUNNING may be on a worker that does not answer.
func (c *Connector) HasWorkerInDoubt() bool {
	return slices.ContainsFunc(c.Tasks, func(t ConnectorTask) bool { return t.State == ConnectRunning && t.IsWorkerInDoubt })
}

// Find returns a connector by its name, or nil.
func (c *Connect) Find(name string) *Connector {
	if i := slices.IndexFunc(c.Connectors, func(one Connector) bool { return one.Name == name }); i >= 0 {
		return &c.Connectors[i]
	}
	return nil
}

// SinkOf returns the sink that reads with a group, or nil. Of several, it prefers one that should run.
func (c *Connect) SinkOf(group string) (sink *Connector) {
	for i := range c.Connectors {
		if one := &c.Connectors[i]; one.Group == group && (sink == nil || sink.IsAtRest()) {
			sink = one
		}
	}
	return sink
}

// DescribeAge returns the beginning of a sentence about connectors that cannot be read now, or "".
func (c *Connect) DescribeAge(now time.Time) string {
	if c.Error == "" {
		return ""
	}
	return "last read " + human.Ago(now.Sub(c.ReadAt)) + ": "
}

// SinkGroupPrefix begins the default name of the group of a sink.
const SinkGroupPrefix = "connect-"
