// Package connectors reads the connectors of Kafka Connect, and compares the tasks of sinks with their groups.
package connectors

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/optional"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/verdict"
	"kdrill/internal/properties"
	"kdrill/internal/sleep"
)

const (
	// workersTimeout limits how long Kafka Connect may delay a survey. A worker that hangs takes two seconds of it.
	workersTimeout = 6 * time.Second
	groupsTimeout  = 5 * time.Second
	// taskJoinsWithin is the time that a task gets from RUNNING to its group. It reports that state just before its first poll.
	taskJoinsWithin = 3 * time.Second
	// connectorsKept is how long the last known connectors are shown while no worker answers.
	connectorsKept = 15 * time.Minute
)

// ConnectReading has the connectors of Kafka Connect with their groups.
type ConnectReading struct {
	connectstate.Connect
	Details []connect.Connector // in the order of the connectors
	Cluster *admin.Snapshot     // with the groups of the sinks; nil if these are unknown
	Unread  error               // why they are unknown

	kafkaClusterID string // of the workers
}

// ClusterReader reads the parts of a cluster that an interest names.
type ClusterReader func(context.Context, *kclient.Client, interests.Interest) (*admin.Snapshot, error)

// ConnectQuery selects what [ReadConnectors] reads.
type ConnectQuery struct {
	Only    string               // one connector; empty for all
	Cluster *admin.Snapshot      // has the groups; without it, they are read
	Before  connectstate.Connect // the reading that this one continues, or zero
	Timeout time.Duration        // for the workers; 0 for that of each request
}

// ReadConnectors reads the connectors. If a running task is newly missing from its group, it reads both again after a few seconds.
func ReadConnectors(ctx context.Context, c *kclient.Client, read ClusterReader, q ConnectQuery) (ConnectReading, error) {
	first, err := q.readWorkers(ctx, c)
	if err != nil {
		return first, err
	}
	if first.Cluster == nil {
		first.Cluster, first.Unread = readSinkGroups(ctx, c, read, first.sinkGroups(func(*connectstate.Connector) bool { return true }))
	}
	first.placeGroups()

	isConfirmed := func(name string, t *connectstate.ConnectorTask) bool { return taskIn(&q.Before, name, t.ID).IsAbsent }
	suspects := first.markAbsent(isConfirmed)
	if len(suspects) == 0 || sleep.For(ctx, taskJoinsWithin) != nil {
		return first, nil
	}

	// The groups come first: a task that has left by then no longer counts as RUNNING afterwards.
	groups, unread := readSinkGroups(ctx, c, read, suspects)
	second, err := q.readWorkers(ctx, c)
	if unread != nil || err != nil {
		return first, nil // its verdicts are unconfirmed
	}
	second.Cluster = withGroups(first.Cluster, groups, suspects)
	second.placeGroups()
	second.markAbsent(func(name string, t *connectstate.ConnectorTask) bool {
		was := taskIn(&first.Connect, name, t.ID)
		return was.Worker == t.Worker && verdict.Lacks(first.Find(name), &was, verdict.GroupOf(first.Cluster, first.Find(name)))
	})
	return second, nil
}

// taskIn returns a task of a reading, or the zero value.
func taskIn(reading *connectstate.Connect, connector string, id int) connectstate.ConnectorTask {
	if c := reading.Find(connector); c != nil {
		if i := slices.IndexFunc(c.Tasks, func(t connectstate.ConnectorTask) bool { return t.ID == id }); i >= 0 {
			return c.Tasks[i]
		}
	}
	return connectstate.ConnectorTask{}
}

// markAbsent marks the tasks that their groups lack, if they were missing before, too. It returns the groups that lack others.
func (r *ConnectReading) markAbsent(wasMissing func(connector string, t *connectstate.ConnectorTask) bool) (suspects []string) {
	return r.sinkGroups(func(c *connectstate.Connector) (isSuspect bool) {
		for i := range c.Tasks {
			if t := &c.Tasks[i]; verdict.Lacks(c, t, verdict.GroupOf(r.Cluster, c)) {
				t.IsAbsent = wasMissing(c.Name, t)
				isSuspect = isSuspect || !t.IsAbsent
			}
		}
		return isSuspect
	})
}

func (r *ConnectReading) sinkGroups(matches func(*connectstate.Connector) bool) (groups []string) {
	for i := range r.Connectors {
		if c := &r.Connectors[i]; c.Group != "" && matches(c) {
			groups = append(groups, c.Group)
		}
	}
	return groups
}

func readSinkGroups(ctx context.Context, c *kclient.Client, read ClusterReader, groups []string) (*admin.Snapshot, error) {
	if len(groups) == 0 {
		return nil, nil
	}
	if len(c.Config().Bootstrap) == 0 {
		return nil, errors.New("no broker is known: name one with --bootstrap-server")
	}
	interest := interests.Interest{Groups: true}
	if len(groups) == 1 {
		interest = interests.Interest{Group: groups[0]}
	}

	ctx, cancel := context.WithTimeout(ctx, groupsTimeout)
	defer cancel()
	s, err := read(ctx, c, interest)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// withGroups returns a snapshot in which some groups have the members of a later one.
func withGroups(s, later *admin.Snapshot, ids []string) *admin.Snapshot {
	joined := *s
	joined.Groups = slices.Clone(s.Groups)
	for i := range joined.Groups {
		if g, exists := later.Group(joined.Groups[i].ID); exists && slices.Contains(ids, g.ID) {
			joined.Groups[i] = *g
		}
	}
	return &joined
}

// placeGroups forgets the groups that may be in another Kafka cluster. One of the same name here would belong to somebody else.
func (r *ConnectReading) placeGroups() {
	if r.Cluster == nil {
		return
	}
	isBroker := func(address string) bool {
		return slices.ContainsFunc(r.Cluster.Brokers, func(b admin.Broker) bool {
			return strings.HasSuffix("/"+address, "/"+net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
		})
	}
	areWorkersForeign := r.kafkaClusterID != "" && r.Cluster.ClusterID != "" && r.kafkaClusterID != r.Cluster.ClusterID

	for i := range r.Connectors {
		isForeign := areWorkersForeign
		if servers := properties.List(r.Details[i].Config["consumer.override.bootstrap.servers"]); len(servers) > 0 {
			isForeign = !slices.ContainsFunc(servers, isBroker)
		}
		if isForeign {
			r.Connectors[i].Group, r.Connectors[i].Topics = "", nil
		}
	}
}

func (q ConnectQuery) readWorkers(ctx context.Context, c *kclient.Client) (r ConnectReading, err error) {
	workers, err := c.Connect()
	if err != nil {
		return r, err
	}
	defer workers.Close()
	if q.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, q.Timeout)
		defer cancel()
	}

	if q.Only == "" {
		r.Details, err = workers.Connectors(ctx)
	} else {
		r.Details = make([]connect.Connector, 1)
		r.Details[0], err = workers.Connector(ctx, q.Only)
	}
	for _, w := range workers.Workers() {
		r.Workers = append(r.Workers, connectstate.ConnectWorker(w))
	}
	if err != nil {
		return r, err
	}
	r.kafkaClusterID, _ = workers.KafkaClusterID(ctx) // old workers report none

	r.At, r.Cluster = time.Now(), q.Cluster
	r.ReadAt = r.At
	presenceOf := func(id string) connect.Presence {
		if !workers.HasSilentWorker() { // no name needs a look-up
			return connect.Unnamed
		}
		return workers.PresenceOf(ctx, id)
	}
	for _, details := range r.Details {
		r.Connectors = append(r.Connectors, r.summarize(details, q.Before.Find(details.Name), presenceOf))
	}
	return r, nil
}

// summarize returns what a snapshot keeps of a connector. before may be nil.
func (r *ConnectReading) summarize(c connect.Connector, before *connectstate.Connector,
	presenceOf func(string) connect.Presence,
) connectstate.Connector {
	isSilent := func(worker string) bool { return presenceOf(worker) == connect.Silent }
	summary := connectstate.Connector{
		Name: c.Name, IsSink: c.Type == "sink", State: c.State, Worker: c.Worker, Exception: exceptionIn(c.Trace),
		Topics: properties.List(cmp.Or(c.Config["topics"], c.Config["topic"], c.Config["kafka.topic"])), IsWorkerSilent: isSilent(c.Worker),
	}
	if summary.IsSink {
		summary.Group = c.SinkGroup()
	}
	if before != nil {
		summary.ResumedAt = before.ResumedAt
		if before.IsAtRest() && !summary.IsAtRest() {
			summary.ResumedAt = r.At
		}
	}

	for _, t := range c.Tasks {
		summary.Tasks = append(summary.Tasks, connectstate.ConnectorTask{
			ID: t.ID, State: t.State, Worker: t.Worker, Exception: exceptionIn(t.Trace), IsWorkerSilent: isSilent(t.Worker),
			IsWorkerInDoubt: presenceOf(t.Worker) == connect.InDoubt,
		})
	}
	return summary
}

// exceptionIn returns the cause in a stack trace. A message can quote a whole record, so it is shortened.
func exceptionIn(trace string) string {
	const maxLetters = 300
	letters := []rune(connect.Reason(trace))
	if len(letters) > maxLetters {
		return string(letters[:maxLetters]) + "..."
	}
	return string(letters)
}

// SurveyConnectors returns the part of a survey about Kafka Connect. If no worker answers, the last known connectors remain for a time.
func SurveyConnectors(
	ctx context.Context, c *kclient.Client, read ClusterReader, s *admin.Snapshot, before connectstate.Connect,
) connectstate.Connect {
	r, err := ReadConnectors(ctx, c, read, ConnectQuery{Cluster: s, Before: before, Timeout: workersTimeout})
	if _, isUnset := errors.AsType[optional.UnsetError](err); err == nil || isUnset {
		return r.Connect
	}

	failed := connectstate.Connect{At: time.Now(), Error: kclient.Reason(err), Workers: r.Workers}
	_, failed.IsMixed = errors.AsType[*connect.TwoClustersError](err)
	if failed.At.Sub(before.ReadAt) < connectorsKept {
		failed.ReadAt, failed.Connectors = before.ReadAt, before.Connectors
	}
	return failed
}
