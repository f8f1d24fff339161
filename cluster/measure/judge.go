package measure

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/node/client"
)

// judge compares the notes of the clients with the contents of the topics.
type judge struct {
	Verdict
	strict   map[string]bool        // clients whose records must exist once and in order
	careless map[string]bool        // writers with acks=0, for which Kafka promises nothing
	hurt     map[string][]time.Time // when each client was paused or exited
	samples  map[string]bool        // writers whose records have no numbers
	runs     map[int64]*run
	delivery *delivery
	copiers  map[string]*copies                  // by group
	read     map[string]map[string][]client.Span // by group and partition, the offsets that the group has read
	starts   map[string]map[string]int64         // by group and partition, the first offsets of a group that began late
	end      time.Time                           // the time of the last note

	compacted map[string]bool // topics
	topics    []string        // that kdrill's clients use
	written   []string        // the topics that kdrill's clients write numbered records to
	unprobed  []string        // topics with a writer, but without probes
	past      waits.History
	folder    string // of the cluster, with its recording

	twice, disordered int64 // problems of the strict clients
	expired, gone     int64 // acknowledged records that retention or compaction may have removed
}

// run has the records of one process of a writer.
type run struct {
	client     string
	sent       int64 // the number of records, or an upper limit
	last       time.Time
	partitions map[string]*numbers
	stalls     map[string]client.Stall // the current stalls
}

// numbers are the records of a run in one partition.
type numbers struct {
	acked []client.Span
	there []bool
	last  int64 // the highest number that was found
}

func newJudge() *judge {
	return &judge{
		copiers: map[string]*copies{}, strict: map[string]bool{}, careless: map[string]bool{}, hurt: map[string][]time.Time{},
		samples: map[string]bool{}, runs: map[int64]*run{}, delivery: newDelivery(),
		read: map[string]map[string][]client.Span{}, starts: map[string]map[string]int64{},
	}
}

// addSettings notes the topics of one of all clients, and what can be checked about its records.
func (j *judge) addSettings(r Running, all []Running) {
	j.topics = append(j.topics, split(r.Settings["produce"]+","+r.Settings["consume"])...)
	if r.Settings[cluster.SampleSetting] != "" {
		j.samples[r.Name] = true
	} else {
		j.written = append(j.written, r.topics()...)
	}

	for _, topic := range split(r.Settings["produce"]) {
		probes := func(other Running) bool {
			return other.Settings["probe"] == "true" && slices.Contains(other.topics(), topic)
		}
		if !slices.ContainsFunc(all, probes) {
			j.NoProbe = true
			j.unprobed = append(j.unprobed, topic)
		}
	}

	var starts map[string]int64
	if json.Unmarshal([]byte(r.Settings[cluster.StartOffsetsSetting]), &starts) == nil {
		j.starts[r.group()] = starts
	}
}

// note adds a note of a client. Notes must come in the order of their times.
func (j *judge) note(name string, n client.Note) {
	j.end = n.At
	if n.Stood > 0 && !slices.ContainsFunc(j.hurt[name], func(at time.Time) bool { return at.After(n.At.Add(-n.Stood-time.Second)) && at.Before(n.At) }) {
		j.noteDisturbance(name, "%s itself was paused for %.1f s: its measurements from this time say nothing about the cluster",
			name, n.Stood.Seconds())
	}
	for _, w := range j.delivery.take(name, n) {
		j.Stalls = append(j.Stalls, w.ofGroup(j.delivery, j.hurt))
	}
	if group := j.delivery.member[name]; group != "" {
		if j.copiers[group] != nil {
			return // its committed offsets and its copies are more precise
		}
		if j.delivery.limited[group] {
			delete(j.read, group)
			return
		}
		if j.read[group] == nil {
			j.read[group] = map[string][]client.Span{}
		}
		for _, s := range n.Read {
			j.read[group][s.Partition] = extend(j.read[group][s.Partition], s)
		}
		return
	}
	r := j.runs[n.Run]
	if r == nil {
		r = &run{client: name, partitions: map[string]*numbers{}, stalls: map[string]client.Stall{}}
		j.runs[n.Run] = r
	}
	r.last = n.At
	if n.LoginRefused {
		j.Require(undisturbed(name), false, "the login of %s was refused at %s: its later waits say nothing about the cluster",
			name, n.At.Local().Format(time.TimeOnly))
	}
	if n.Sent > 0 || n.Ended {
		r.sent = n.Sent
	}
	if n.Usual > 0 {
		j.Late = max(j.Late, client.Lateness(n.Usual).Milliseconds())
	}
	if n.Usual > client.Calm {
		j.noteDisturbance(name, "answers already took %.1f s before the first fault: %s cannot detect waits of less than %.1f s",
			n.Usual.Seconds(), name, client.Lateness(n.Usual).Seconds())
	}
	if len(n.Acked) > 0 {
		slowest := slices.MaxFunc(n.Acked, func(a, b client.Span) int { return cmp.Compare(a.Slowest, b.Slowest) })
		j.wrote(n.At, slowest.Slowest)
	}
	for _, s := range n.Acked {
		j.Acknowledged += s.Last - s.First + 1
		numbered := r.of(s.Partition)
		if j.samples[name] {
			j.Unchecked += s.Last - s.First + 1
			continue
		}
		numbered.acked = append(numbered.acked, s)
	}
	for _, s := range n.Refused {
		j.Refused += s.Last - s.First + 1
	}
	for _, s := range n.Stalls {
		if !s.Cluster && s.Length == 0 {
			r.stalls[s.Partition] = s
			continue
		}
		if j.Stalls = append(j.Stalls, s.Wait(name)); !s.Cluster {
			delete(r.stalls, s.Partition)
		}
	}
}

// clockDrift is how much earlier than the wall clock a client's timer may reach its limit.
const clockDrift = time.Minute

// ended checks whether a client exited on its own, or by a signal that kdrill did not send. The user's own program may exit with status 0. With a
// restart policy, it may also fail, if it works again afterwards.
func (j *judge) ended(r Running, exits []admin.Event) {
	own, unseen := r.Settings[cluster.RunSetting] != "", cluster.Exit{}.String()
	exits = slices.DeleteFunc(slices.Clone(exits), func(e admin.Event) bool {
		mayEnd := own || r.Traffic.IsComplete || cluster.HasExpired(r.Settings, e.At.Add(clockDrift))
		return e.Subject != r.Name || e.By != cluster.Itself || (mayEnd && e.Exited().IsClean())
	})
	if len(exits) == 0 {
		return
	}
	last := exits[len(exits)-1]
	if i := slices.IndexFunc(j.Programs, func(p Program) bool { return p.Name == r.proxied() }); i >= 0 && r.restarts() && j.Programs[i].worked.After(last.At) {
		j.Programs[i].Restarts += len(exits)
		return
	}
	r.Exit, r.Reason = exits[0].Exited().How, exits[0].Exited().Why
	why := fmt.Sprintf("%s exited on its own: %s", r.Name, r.Failure())
	if !own || r.Exit == unseen || j.ProxyFailed {
		j.Require(undisturbed(r.Name), false, "%s", why)
		return
	}
	if r.restarts() {
		why += ", and did not write or read after its restart"
	}
	j.broken("%s", why)
	j.fail(r.Name, why)
}

func (r *run) of(partition string) *numbers {
	if r.partitions[partition] == nil {
		r.partitions[partition] = &numbers{last: -1}
	}
	return r.partitions[partition]
}

// extend adds offsets to the ranges that a group has read.
func extend(spans []client.Span, next client.Span) []client.Span {
	if i := len(spans) - 1; i >= 0 && next.First == spans[i].Last+1 {
		spans[i].Last = next.Last
		return spans
	}
	return append(spans, next)
}

// found adds a record of a topic. It ignores records from other programs.
func (j *judge) found(partition string, offset int64, value []byte) {
	id, number, ok := client.ParseValue(value)
	if !ok {
		return
	}
	r := j.runs[id]
	if r == nil || number < 0 || number >= r.sent {
		return
	}
	for _, c := range j.copiers {
		c.original(partition, offset)
	}
	j.countReaders(partition, offset)
	p := r.of(partition)
	for int64(len(p.there)) <= number {
		p.there = append(p.there, false)
	}
	switch {
	case p.there[number]:
		j.Duplicated++
		if j.strict[r.client] {
			j.twice++
		}
	case number < p.last:
		j.Reordered++
		if j.strict[r.client] {
			j.disordered++
		}
	}
	p.there[number], p.last = true, max(p.last, number)
}

func reads(g *group, partition string) bool {
	return slices.ContainsFunc(g.topics, func(topic string) bool { return topicOf(partition) == topic })
}

func covers(spans []client.Span, offset int64) bool {
	return slices.ContainsFunc(spans, func(s client.Span) bool { return s.First <= offset && offset <= s.Last })
}

// verdict returns the result. starts are the first offsets of the partitions.
func (j *judge) verdict(starts map[string]int64) Verdict {
	writes, lost := false, int64(0) // whether Kafka promised anything
	j.NoWriter, j.NoGroup = len(j.runs) == 0, len(j.delivery.groups) == 0
	for _, r := range j.runs {
		j.Sent += r.sent
		writes = writes || !j.careless[r.client]
		for name, p := range r.partitions {
			j.partition(name)
			for _, s := range p.acked {
				for number := s.First; number <= s.Last; number++ {
					switch {
					case number < int64(len(p.there)) && p.there[number]:
					case s.Offset < starts[name]:
						j.expired++
					case j.compacted[topicOf(name)]:
						j.gone++
					default:
						lost++
						j.partition(name).Lost++
					}
				}
			}
		}
		for _, s := range r.stalls { // the writer exited before its records were acknowledged
			s.Length = r.last.Sub(s.Since)
			j.Stalls = append(j.Stalls, s.Wait(r.client))
		}
	}
	for _, w := range j.delivery.waiting(j.end) {
		j.Stalls = append(j.Stalls, w.ofGroup(j.delivery, j.hurt))
	}
	j.explain(j.past.With(fault.OutagesDuring(j.folder, j.Stalls)))
	for i := range j.Partitions {
		p := &j.Partitions[i]
		if p.ReadStall == nil && j.delivery.hasReader(p.Partition) {
			p.ReadStall = new(int64)
		}
		p.NoProbe = p.ClusterStall == 0 && slices.Contains(j.unprobed, topicOf(p.Partition))
		p.NoWriter = len(j.Programs)+len(j.samples) > 0 && !slices.Contains(j.written, topicOf(p.Partition))
	}
	for _, partitions := range j.read {
		for _, spans := range partitions {
			j.Redelivered += again(spans)
		}
	}
	j.Lost = lost
	for _, c := range j.copiers {
		c.judge(&j.Verdict)
	}
	j.Unknown = max(0, j.Sent-j.Acknowledged-j.Refused)
	j.LateRead = j.delivery.late.Milliseconds()
	if lost > 0 {
		j.broken("acknowledged records are lost: %d", lost)
	}
	if j.twice > 0 {
		j.broken("records are duplicated: %d", j.twice)
	}
	if j.disordered > 0 {
		j.broken("records are out of order: %d", j.disordered)
	}
	if writes {
		j.Require("brokers acknowledged records", j.Acknowledged > 0, "no record was acknowledged")
	}
	if len(j.read) > 0 || j.Unread > 0 {
		j.Require("the groups read all records", j.Unread == 0, "records that a group had not read when it was stopped: %d", j.Unread)
	}
	if !j.NoWriter {
		const what = "all records could be read back"
		j.Require(what, j.Unchecked == 0, "records like a sample have no sequence numbers, so their loss is unknown: %d", j.Unchecked)
		j.Require(what, j.expired == 0, "acknowledged records that were removed by the retention of the topic: %d", j.expired)
		j.Require(what, j.gone == 0, "acknowledged records are missing, but the topic is compacted, so they may have been deleted: %d", j.gone)
	}
	j.conclude()
	return j.Verdict
}

// again counts the offsets that are in more than one range.
func again(spans []client.Span) (n int64) {
	sorted := slices.Clone(spans)
	slices.SortFunc(sorted, func(a, b client.Span) int { return int(a.First - b.First) })
	next := int64(0)
	for _, s := range sorted {
		if s.First < next {
			n += min(s.Last+1, next) - s.First
		}
		next = max(next, s.Last+1)
	}
	return n
}

// countReaders counts a record as read or unread for each group that reads its partition.
func (j *judge) countReaders(partition string, offset int64) {
	for group, partitions := range j.read {
		switch g := j.delivery.groups[group]; {
		case g == nil || !reads(g, partition):
		case covers(partitions[partition], offset):
			j.Read++
		case offset >= j.starts[group][partition]:
			j.Unread++
		}
	}
}
