package source

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
)

// losses finds the records that partitions have lost, and the leaders that had them.
//
// There are two witnesses: the next leader lacks records below a known high watermark, and a broker logs that it truncates its log.
// Records above the high watermark vanish without a trace in the protocol. So the source also notes the elections of replicas that were
// last seen to lack records, although they may have fetched those since.
type losses struct {
	evidence   []evidence
	deposals   map[string][]deposal     // by partition, the oldest first
	departures map[replica]time.Time    // when each last left the ISR
	outsiders  []outsiderElection       // the oldest first
	possible   []failure.Loss           // without a partition
	compared   admin.ReplicaComparisons // the latest of each partition, also after its leader has failed
	inTrouble  map[admin.TopicPartition]troubled

	hasChanged bool
}

type evidence struct {
	admin.Event
	hasWeakWriter bool
	leftISRAt     time.Time // of the broker that truncates, or zero
}

type replica struct {
	partition string
	broker    int32
}

// troubled is a partition that was in trouble in the last reading.
type troubled struct {
	hadWorkingLeader bool
	// couldNotCommit reports that its last working leader had too few replicas in sync, or waited for one.
	couldNotCommit bool
}

// outsiderElection is the election of a replica that the last reading showed outside of the ISR.
//
// That alone proves nothing: under a working leader, a replica can join the ISR and win a clean election between two readings.
type outsiderElection struct {
	failure.Loss // with the partition and the winner
	// isUnclean reports that the winner had no leader to catch up with.
	isUnclean bool
	// couldNotCommit reports that the last records of the former leader may never have been committed.
	couldNotCommit bool
}

// deposal is an election, with a broker that it concerns.
type deposal struct {
	broker string
	at     time.Time
}

func (l *losses) addEvent(e *admin.Event, status *cluster.Status) {
	switch e.Kind() {
	case admin.KindLeader, admin.KindOffline:
		if former, _ := e.Leaders(); former >= 0 {
			if l.deposals == nil {
				l.deposals = map[string][]deposal{}
			}
			l.deposals[e.Subject] = append(l.deposals[e.Subject], deposal{e.Former(), e.At})
			l.hasChanged = l.hasChanged || len(l.evidence) > 0
		}
	case admin.KindISR:
		if l.departures == nil {
			l.departures = map[replica]time.Time{}
		}
		for _, id := range admin.Without(e.ISRs()) {
			l.departures[replica{e.Subject, id}] = e.At
		}
	case admin.KindLost, admin.KindTruncated:
		at, _ := admin.ParsePartition(e.Subject)
		writesWeakly := func(n cluster.NodeStatus) bool { return n.Traffic.HasWeakAcks && slices.Contains(n.Writes, at.Topic) }
		found := evidence{*e, slices.ContainsFunc(status.Nodes, writesWeakly), l.departures[replica{e.Subject, admin.ParseBroker(e.By)}]}
		l.evidence, l.hasChanged = append(l.evidence, found), true
	}
}

// all merges the evidence about the same records.
func (l *losses) all() (found []failure.Loss) {
	byPartition, outsiders := map[string][]int{}, map[string][]outsiderElection{}
	var unclean []failure.Loss
	for _, o := range l.outsiders {
		outsiders[o.Partition] = append(outsiders[o.Partition], o)
		if o.isUnclean {
			unclean = append(unclean, o.Loss)
		}
	}

	for _, e := range l.evidence {
		loss := failure.Loss{At: e.At, Partition: e.Subject, Records: e.LostRecords(), HasWeakWriter: e.hasWeakWriter}
		isCounted := func(d deposal) int {
			return slices.IndexFunc(byPartition[e.Subject], func(i int) bool { return found[i].DeposedAt.Equal(d.at) })
		}
		leader := l.leaderOf(e.Event, func(d deposal) bool { return isCounted(d) >= 0 })
		loss.Leader, loss.DeposedAt = leader.broker, leader.at
		loss.Records.IsAtLeast = loss.Records.IsAtLeast || leader.broker != e.By // a follower may have had only some of them

		l.addCause(&loss, e, outsiders[e.Subject])

		switch i := isCounted(leader); {
		case e.Internal() && !loss.Records.IsCommitted: // Kafka writes its own topics with acks=all
		case i >= 0:
			known := &found[byPartition[e.Subject][i]]
			known.Records, known.UncleanLeader = known.Records.Merge(loss.Records), max(known.UncleanLeader, loss.UncleanLeader)
		default:
			byPartition[e.Subject], found = append(byPartition[e.Subject], len(found)), append(found, loss)
		}
	}
	return slices.Concat(found, unclean, l.possible)
}

// addCause names the unclean election that has cost the records of a loss, if there is one.
//
// The winner of such an election was outside of the ISR, so the former leader has committed records without it. That makes a truncation
// a loss of committed records, even if the log of the broker cannot tell. It does not hold for a broker that left under an earlier
// leader: it may truncate records that the next leader never had, and that no producer was confirmed.
func (l *losses) addCause(loss *failure.Loss, e evidence, elections []outsiderElection) {
	i := slices.IndexFunc(elections, func(o outsiderElection) bool {
		return loss.DeposedAt.Before(o.At.Add(time.Second)) && o.At.Before(e.At.Add(admin.Polled))
	})
	if i < 0 {
		return
	}

	o := elections[i]
	leftAt := cmp.Or(e.leftISRAt, loss.DeposedAt)
	deposals := 0
	for _, d := range l.deposals[e.Subject] {
		if leftAt.Sub(d.at) < time.Second && !d.at.After(o.At) {
			deposals++
		}
	}
	if loss.Records.IsCommitted || (o.isUnclean && !o.couldNotCommit && deposals <= 1) {
		loss.UncleanLeader, loss.Records.IsCommitted = o.UncleanLeader, true
	}
}

// leaderOf returns the leader whose records an event is about, or zero. That is the broker which truncates them, if it has led.
// Otherwise it is the leader that was deposed last.
//
// A broker that returns late may truncate committed records whose loss a later leader has caused. They must not count twice.
func (l *losses) leaderOf(e admin.Event, isCounted func(deposal) bool) (leader deposal) {
	var own, counted deposal
	for _, d := range l.deposals[e.Subject] {
		if d.at.Sub(e.At) > time.Second { // a log can be read before the election is seen
			break
		}
		leader = d
		if d.broker == e.By {
			own, counted = d, deposal{}
		} else if isCounted(d) {
			counted = d
		}
	}

	switch {
	case own.broker == "":
		return leader
	case counted.broker != "" && e.LostRecords().IsCommitted && !isCounted(own):
		return counted
	}
	return own
}

// addReading compares the new leaders with what was last known under the former ones. If a paused follower takes over, it returns the
// loss at once, because the former leader truncates its log only when it returns.
func (l *losses) addReading(r reading) (news []admin.Event) {
	for at, was := range l.inTrouble {
		l.addOutsider(r, at, was)
	}

	compared := slices.Clone(r.seen.Comparisons)
	for _, c := range l.compared {
		switch p, exists := r.seen.Partition(c.TopicPartition); {
		case !exists:
		case !p.Offline() && p.Leader != c.Leader:
			news = append(news, l.addElection(r, c, p)...)
		case !r.running.Serves(c.Leader) || r.seen.At.Sub(c.At) < admin.Polled: // its silence takes a moment to show
			compared = append(compared, c)
		}
	}
	slices.SortStableFunc(compared, func(a, b admin.ReplicaComparison) int { return a.Compare(b.TopicPartition) })
	l.compared = slices.CompactFunc(compared, func(a, b admin.ReplicaComparison) bool { return a.TopicPartition == b.TopicPartition })
	l.noteTroubles(r)
	return news
}

func (l *losses) addOutsider(r reading, at admin.TopicPartition, was troubled) {
	before, existed := r.before.Partition(at)
	now, exists := r.seen.Partition(at)
	if !existed || !exists || !admin.ElectedOutsider(before, now) {
		return
	}
	keepsMember := slices.ContainsFunc(before.ISR, func(id int32) bool { return slices.Contains(now.ISR, id) })
	if keepsMember && !before.Offline() { // an unclean election leaves only its winner in the ISR
		return
	}

	loss := failure.Loss{At: r.seen.At, Partition: at.String(), UncleanLeader: admin.NodeName(now.Leader)}
	l.outsiders, l.hasChanged = append(l.outsiders, outsiderElection{loss, !was.hadWorkingLeader, was.couldNotCommit}), true
}

func (l *losses) noteTroubles(r reading) {
	before := l.inTrouble
	l.inTrouble = map[admin.TopicPartition]troubled{}
	for _, trouble := range r.troubles {
		for _, at := range trouble.Partitions {
			now := troubled{couldNotCommit: before[at].couldNotCommit}
			if p, exists := r.seen.Partition(at); exists && r.running.Serves(p.Leader) {
				t, _ := r.seen.Topic(at.Topic)
				now = troubled{hadWorkingLeader: true, couldNotCommit: len(p.ISR) < t.Needs(p) || p.IsStalled}
			}
			l.inTrouble[at] = now
		}
	}
}

// addElection takes a new leader, with its last comparison as a follower.
func (l *losses) addElection(r reading, c admin.ReplicaComparison, p *admin.Partition) []admin.Event {
	f, isCompared := c.Follower(p.Leader)
	if !isCompared || f.End >= c.LeaderEnd {
		return nil
	}

	former, next := admin.NodeName(c.Leader), admin.NodeName(p.Leader)
	isBlocked := !c.Standstill.From.IsZero() && c.At.Sub(c.Standstill.To) < admin.Polled
	if isBlocked || !f.WasInISR || c.StuckFor(p.Leader) > 0 { // it was behind for longer than the moment between a write and its fetch
		loss := failure.Loss{At: r.seen.At, Leader: former, DeposedAt: r.seen.At}
		isThisOne := func(o outsiderElection) bool {
			return o.isUnclean && o.Partition == c.String() && o.At.Equal(r.seen.At)
		}
		if slices.ContainsFunc(l.outsiders, isThisOne) {
			loss.UncleanLeader = next
		}
		l.addPossible(loss)
	}

	if node, _ := r.status.Node(next); !node.PausesFollower(c.String()) || r.running.Serves(c.Leader) {
		return nil
	}
	d := admin.LogTruncated{Records: c.LeaderEnd - f.End, IsAtLeast: true, Why: next + " became the leader without them"}
	return []admin.Event{{At: r.seen.At, Subject: c.String(), By: former, Detail: d}}
}

func (l *losses) addPossible(loss failure.Loss) {
	if !slices.Contains(l.possible, loss) {
		l.possible, l.hasChanged = append(l.possible, loss), true
	}
}

// restore takes what only readings have shown. The events have the rest.
func (l *losses) restore(all []failure.Loss) {
	for _, loss := range all {
		if loss.Partition == "" {
			l.addPossible(loss)
		} else if loss.Records.IsZero() {
			l.outsiders = append(l.outsiders, outsiderElection{Loss: loss, isUnclean: true})
		}
	}
}

func (l *losses) forget(before time.Time) {
	l.evidence = slices.DeleteFunc(l.evidence, func(e evidence) bool { return e.At.Before(before) })
	l.possible = slices.DeleteFunc(l.possible, func(loss failure.Loss) bool { return loss.At.Before(before) })
	l.outsiders = slices.DeleteFunc(l.outsiders, func(o outsiderElection) bool { return o.At.Before(before) })
	maps.DeleteFunc(l.departures, func(_ replica, at time.Time) bool { return at.Before(before) })
	for partition, all := range l.deposals {
		l.deposals[partition] = slices.DeleteFunc(all, func(d deposal) bool { return d.at.Before(before) })
	}
	maps.DeleteFunc(l.deposals, func(_ string, all []deposal) bool { return len(all) == 0 })
}
