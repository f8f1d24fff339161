package play

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault/source"
	"kdrill/internal/human"
)

// Partitions is what a case has observed of all partitions of the cluster.
type Partitions struct {
	Examined int      `json:"examined"`
	Outages  []Outage `json:"outages"`           // the worst first
	Unknown  []Outage `json:"unknown,omitempty"` // for longer than a failover, or with an unknown cause
	Unseen   string   `json:"unseen,omitempty"`  // why the cluster may have further partitions
}

// Outage lists the partitions that had the same lasting condition for the same reason.
type Outage struct {
	Condition admin.Condition    `json:"condition"`
	Why       string             `json:"why"`
	Topics    map[string][]int32 `json:"topics"`
}

func (o Outage) size() (partitions int) {
	for _, ids := range o.Topics {
		partitions += len(ids)
	}
	return partitions
}

// countsAs reports whether the outage belongs to a measure. An offline partition accepts no writes either.
func (o Outage) countsAs(m script.Measure) bool {
	return m == script.Refusing || o.Condition.StopsReads()
}

func (o Outage) String() string {
	const mostIDs = 6
	var names []string
	for _, topic := range slices.Sorted(maps.Keys(o.Topics)) {
		if ids := o.Topics[topic]; len(ids) > mostIDs {
			names = append(names, fmt.Sprintf("%d of %s", len(ids), topic))
		} else {
			names = append(names, topic+"/"+admin.IDs(ids))
		}
	}
	return fmt.Sprintf("%s (%s): %s", o.Condition.Count(o.size()), ListSome(names), o.Why)
}

// ListSome joins the first ten names, and counts the others.
func ListSome(names []string) string { return human.Some(names, 10) }

// count returns the partitions of a measure. Zero is only known if all of them were observed.
func (p *Partitions) count(m script.Measure) (n int64, known bool) {
	if p == nil {
		return 0, false
	}
	for _, o := range p.Outages {
		if o.countsAs(m) {
			n += int64(o.size())
		}
	}
	return n, n > 0 || len(p.doubts()) == 0
}

func (p *Partitions) doubts() (all []string) {
	switch {
	case p == nil:
		return []string{"the partitions were not observed"}
	case p.Unseen != "":
		all = append(all, p.Unseen)
	case p.Examined == 0:
		all = append(all, "the cluster has no topics: create some, or copy a cluster with --like")
	}
	for _, o := range p.Unknown {
		all = append(all, o.String())
	}
	return all
}

// violations names the partitions of the measures that exceed their limits.
func (p *Partitions) violations(limits []script.Limit) (lines []string) {
	var exceeded []script.Measure
	for _, l := range limits {
		if n, _ := p.count(l.What); n > l.Most {
			exceeded = append(exceeded, l.What)
		}
	}
	if len(exceeded) == 0 {
		return nil
	}
	for _, o := range p.Outages {
		if slices.ContainsFunc(exceeded, o.countsAs) {
			lines = append(lines, o.String())
		}
	}
	return lines
}

// limitJudge decides which partitions count for the limits of a case: those whose state no failover ends. It measures no outage.
type limitJudge struct {
	timeout time.Duration // of a failover

	source           source.Partitions
	undecided        int // partitions of the last snapshot that neither work nor have a verdict
	failingOver      int // those of them in an ordinary failover
	lasting, unknown map[admin.TopicPartition]admin.PartitionState
	unexplained      map[admin.TopicPartition]admin.PartitionState // refusals that the faults alone would not cause
	harmed           map[int32]bool                                // brokers that have been missing
	hasSlowed        bool                                          // a fault may have made any replica fall behind
	examined         int
	unseen           string

	outBefore map[admin.TopicPartition][]int32
}

func newLimitJudge(timeout time.Duration) *limitJudge {
	return &limitJudge{
		timeout:     timeout,
		harmed:      map[int32]bool{},
		unexplained: map[admin.TopicPartition]admin.PartitionState{},
		lasting:     map[admin.TopicPartition]admin.PartitionState{},
		unknown:     map[admin.TopicPartition]admin.PartitionState{},
	}
}

// add records a snapshot to which the missing nodes have been applied.
func (l *limitJudge) add(s *admin.Snapshot, missing []admin.Missing, now time.Time) {
	if slices.Contains(s.Hidden, admin.HiddenTopics) || s.Unread[admin.UnreadTopics] != "" {
		l.unseen = "some topics may be hidden: the drill needs the permission Describe on all topics"
	}
	for _, m := range missing {
		l.harmed[m.ID] = true
	}
	l.examined = max(l.examined, s.PartitionCount())
	l.undecided = 0
	l.failingOver = 0
	states := s.States()
	for at, since := range troubledSince(l.source.Add(s, now), now) {
		t, _ := s.Topic(at.Topic)
		p, _ := s.Partition(at)
		state := states.AfterShrink(t, p)
		isCertain := state.Condition == admin.TooFewInSync || state.Condition == admin.Leaderless && !hasCandidate(s, p, missing)
		if state.Condition == admin.TooFewInSync && !l.explainsRefusal(t, p) {
			isCertain = false
			l.unexplained[at] = state
		}
		l.judge(at, state, isCertain || now.Sub(since) > l.timeout)
	}
}

// troubledSince returns for each partition that does not work since when it has failed, or else since when its state is unknown.
func troubledSince(spans failure.Spans, now time.Time) map[admin.TopicPartition]time.Time {
	since := map[admin.TopicPartition]time.Time{}
	for _, s := range spans.Open() {
		for _, at := range s.Partitions {
			since[at] = s.Begin()
		}
	}
	for _, o := range spans.Outages(now) {
		if o.IsOpen {
			since[o.Partition] = o.From.Moment()
		}
	}
	return since
}

// judge records the verdict of a partition. isDecided means that no failover can end its state, or that none has ended it in time.
func (l *limitJudge) judge(at admin.TopicPartition, state admin.PartitionState, isDecided bool) {
	worst, hasFailed := l.lasting[at]
	switch isWorse := !state.IsPassing && state.Condition.StopsReads() && !worst.Condition.StopsReads(); {
	case !isDecided && state.IsPassing:
		l.undecided++
		l.failingOver++
	case !isDecided:
		l.undecided++
	case !state.Condition.Fails():
		l.unknown[at] = state
	case !hasFailed || isWorse:
		l.lasting[at] = state
	}
}

// isSettled reports whether each partition works, or has its verdict. With exceptPassing, ordinary failovers may still be running.
func (l *limitJudge) isSettled(exceptPassing bool) bool {
	return l.undecided == 0 || exceptPassing && l.undecided == l.failingOver
}

// expectOut records the replicas that are out of sync before the first fault, as in the copy of a weak cluster.
func (l *limitJudge) expectOut(s *admin.Snapshot) {
	l.outBefore = map[admin.TopicPartition][]int32{}
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			if out := p.Out(); len(out) > 0 {
				l.outBefore[admin.TopicPartition{Topic: t.Name, Partition: p.ID}] = out
			}
		}
	}
}

// explainsRefusal reports whether the faults leave too few replicas. On a busy computer, further ones drop out of the ISR for a moment.
func (l *limitJudge) explainsRefusal(t *admin.Topic, p *admin.Partition) bool {
	left := len(p.Replicas) - int(p.Adding)
	for _, id := range p.Out() {
		if l.harmed[id] || slices.Contains(l.outBefore[admin.TopicPartition{Topic: t.Name, Partition: p.ID}], id) {
			left--
		}
	}
	return l.hasSlowed || left < t.Needs(p)
}

// hasCandidate reports whether a failover may still give a partition a leader. A broker that only answers late is a candidate.
func hasCandidate(s *admin.Snapshot, p *admin.Partition, missing []admin.Missing) bool {
	candidates := p.ISR
	if p.LastLeader() >= 0 || len(p.ISR) == 0 { // the controller may elect a replica outside of the ISR
		candidates = p.Replicas
	}
	return slices.ContainsFunc(candidates, func(id int32) bool {
		b, isListed := s.Broker(id)
		isPaused := slices.ContainsFunc(missing, func(m admin.Missing) bool { return m.ID == id && m.Halted })
		return isListed && b.Registered && !isPaused
	})
}

func (l *limitJudge) result() *Partitions {
	for at := range l.lasting {
		delete(l.unexplained, at)
	}
	unknown := l.group(l.unknown)
	for _, o := range l.group(l.unexplained) {
		o.Why += ", but only while a replica without a fault was behind"
		unknown = append(unknown, o)
	}
	return &Partitions{Examined: l.examined, Outages: l.group(l.lasting), Unknown: unknown, Unseen: l.unseen}
}

func (l *limitJudge) group(states map[admin.TopicPartition]admin.PartitionState) []Outage {
	all := []Outage{}
	byID := func(a, b admin.TopicPartition) int { return cmp.Compare(a.Partition, b.Partition) }
	for _, at := range slices.SortedFunc(maps.Keys(states), byID) {
		state := states[at]
		why := state.Why()
		if state.IsPassing {
			why = "the failover has not ended after " + human.Age(l.timeout)
		}
		i := slices.IndexFunc(all, func(o Outage) bool { return o.Condition == state.Condition && o.Why == why })
		if i < 0 {
			i = len(all)
			all = append(all, Outage{Condition: state.Condition, Why: why, Topics: map[string][]int32{}})
		}
		all[i].Topics[at.Topic] = append(all[i].Topics[at.Topic], at.Partition)
	}
	slices.SortFunc(all, func(a, b Outage) int { return cmp.Or(a.Condition.Rank()-b.Condition.Rank(), cmp.Compare(a.Why, b.Why)) })
	return all
}
