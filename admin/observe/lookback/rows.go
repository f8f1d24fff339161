package lookback

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

const (
	// minEvidence is the number of partitions that must agree.
	minEvidence = 2
	// maxSuspects is the most brokers that one absence names.
	maxSuspects = 3
	// sessionSpread is how long after its failure a follower may leave an ISR.
	sessionSpread = 25 * time.Second
	// turnsWithin is the longest time from the return of a broker to the absence of the next one in turn.
	turnsWithin = 10 * time.Second
)

// verdict is what all explanations say about a cohort.
type verdict struct {
	*cohort
	failed, suspects []int32
	isElection       bool // or anything else without a failure
	mayBeMove        bool
	isContinued      bool    // see [cause.isContinued]
	leaders          leaders // just after it
}

// verdicts returns one for each cohort. Before a move, a partition may have had other replicas, so it names no broker there.
func (in *inference) verdicts() []verdict {
	all, isMoved := make([]verdict, len(in.cohorts)), map[int]bool{}
	for n := range slices.Backward(all) {
		v := in.verdictOn(n)
		changed := slices.Collect(maps.Keys(v.changed))
		unmoved := those(changed, func(i int) bool { return !isMoved[i] })
		if len(unmoved) < min(len(changed), minEvidence) || in.isBlurred(n) {
			v.failed, v.suspects, v.isElection, v.isContinued = nil, nil, false, false
		}
		for _, i := range changed {
			isMoved[i] = isMoved[i] || v.mayBeMove
		}
		all[n] = v
	}
	return all
}

// isBlurred reports whether a cohort has only vague changes, which may also belong to another one.
func (in *inference) isBlurred(n int) bool {
	c := in.cohorts[n]
	overlaps := func(other *cohort) bool { return other != c && other.first.overlaps(c.first) }
	return c.first.to.Sub(c.first.from) > maxFailover && slices.ContainsFunc(in.cohorts, overlaps)
}

func (in *inference) verdictOn(n int) verdict {
	v := verdict{cohort: in.cohorts[n], leaders: make(leaders, len(in.tracks)), isElection: true}
	failures, isSingle := map[int32]int{}, true
	for _, c := range in.causes[n] {
		for _, id := range c.failed {
			failures[id]++
		}
		for i, set := range c.leaders {
			v.leaders[i] |= set
		}
		isSingle = isSingle && len(c.failed) == 1
		v.isElection = v.isElection && len(c.failed) == 0 && !c.isIrregular
		v.isContinued, v.mayBeMove = v.isContinued || c.isContinued, v.mayBeMove || c.isIrregular
	}

	brokers := slices.Sorted(maps.Keys(failures))
	v.failed = those(brokers, func(id int32) bool { return failures[id] == len(in.causes[n]) })
	// If a failure would have changed more partitions, this may as well be an election among the replicas from before a move.
	isPartial := in.bumpsFollowers && !slices.ContainsFunc(brokers, func(id int32) bool { return !in.spares([]int32{id}, v.cohort) })
	if isSingle && !isPartial && len(brokers) > 1 && len(brokers) <= maxSuspects {
		v.suspects = brokers
	}
	return v
}

// night turns the verdicts into absences, the oldest first.
type night struct {
	*inference
	cluster *admin.Snapshot
	now     time.Time

	past        []verdict // the last one is the current
	all         []admin.Absence
	open        map[int32]int // by broker, the index in all
	unexplained []admin.Beginning
}

// absences returns the absences that enough partitions show, and the times of the changes that remain unexplained.
func (in *inference) absences(s *admin.Snapshot, now time.Time) ([]admin.Absence, []admin.Beginning) {
	n := &night{inference: in, cluster: s, now: now, open: map[int32]int{}}
	for _, v := range in.verdicts() {
		continues := len(n.past) > 0 && n.past[len(n.past)-1].isContinued
		n.past = append(n.past, v)
		maps.DeleteFunc(n.open, func(_ int32, i int) bool { return n.end(&n.all[i], v, continues) })
		if !continues {
			n.begin(v)
		}
	}

	for broker, i := range n.open {
		n.all[i].End = endNow(s, broker)
	}
	markTurns(n.all)
	return n.all, n.unexplained
}

func (n *night) begin(v verdict) {
	hasEvidence := len(v.changed) >= minEvidence
	switch {
	case len(v.suspects) > 0 && hasEvidence:
		n.all = append(n.all, n.absenceOf(v, v.suspects...))
	case len(v.failed) == 0 && !v.isElection && hasEvidence:
		n.unexplained = append(n.unexplained, n.rangeOf(v.span))
	}

	failed := those(v.failed, func(id int32) bool { return hasEvidence || isDown(n.cluster, id) })
	for _, broker := range failed {
		n.open[broker], n.all = len(n.all), append(n.all, n.absenceOf(v, broker))
	}
	for _, broker := range failed {
		n.all[n.open[broker]].AlsoOut = those(slices.Sorted(maps.Keys(n.open)), func(id int32) bool {
			if slices.Contains(failed, id) {
				return id != broker && n.failedTogether(v, broker, id)
			}
			return n.wasPassedOver(v, id)
		})
	}
}

// failedTogether reports whether two brokers of a cohort were out at the same time. A cohort spans seconds, so it may also hold two quick
// restarts, one after the other. The records of their own partitions must put both failures at one moment, unless both are still down.
func (n *night) failedTogether(v verdict, brokers ...int32) bool {
	const jitter = 100 * time.Millisecond // between the timestamps of two producers
	if !slices.ContainsFunc(brokers, func(id int32) bool { return !isDown(n.cluster, id) }) {
		return true
	}

	moment := v.span
	for i, own := range v.changed {
		if t := n.tracks[i]; slices.Contains(brokers, t.preferred()) {
			moment = moment.within(span{own.Last.Add(-t.ahead), own.First.Add(t.behind + jitter)})
		}
	}
	return !moment.to.Before(moment.from) && moment.to.Sub(moment.from) <= admin.ExactWithin
}

func isDown(s *admin.Snapshot, broker int32) bool {
	b, isListed := s.Broker(broker)
	return isListed && !b.Registered
}

// wasLeading reports whether a broker had its partitions before the current cohort: they had not changed, or last in an election.
func (n *night) wasLeading(broker int32) bool {
	for _, v := range slices.Backward(n.past[:len(n.past)-1]) {
		isOfOthers := len(v.failed)+len(v.suspects) > 0 && !slices.Contains(slices.Concat(v.failed, v.suspects), broker)
		if n.concerns(v, broker) && !isOfOthers {
			return v.isElection
		}
	}
	return true
}

func endNow(s *admin.Snapshot, broker int32) admin.AbsenceEnd {
	switch {
	case isDown(s, broker):
		return admin.StillDown
	case s.Serves(broker) && s.Loads()[broker].Ceded > 0:
		return admin.LeadsNothing
	}
	return admin.EndUnknown
}

// end reports whether a cohort ends an absence, and notes how.
func (n *night) end(a *admin.Absence, v verdict, continues bool) bool {
	switch since := n.leadsSince(v, a.Broker); {
	case !since.IsZero():
		a.End, a.Ended = admin.LedAgain, n.rangeOf(span{since, v.to})
	case continues:
		return false
	case slices.Contains(v.failed, a.Broker):
		a.End, a.Ended = admin.FailedAgain, n.absenceOf(v, a.Broker).Began
	case slices.Contains(v.suspects, a.Broker) || (len(v.failed)+len(v.suspects) == 0 && !v.isElection && n.concerns(v, a.Broker)):
		a.End = admin.EndUnknown
	default:
		return false
	}
	return true
}

// leadsSince returns from when a broker may have led a partition that it certainly leads after a cohort, or zero.
func (n *night) leadsSince(v verdict, broker int32) (since time.Time) {
	for i := range v.changed {
		own, first := n.tracks[i].bitOf(broker), len(n.past)-1
		if v.leaders[i] != own {
			continue
		}

		for first > 0 && n.past[first-1].leaders[i]&own != 0 {
			first--
		}
		since = latest(since, n.past[first].from)
	}
	return since
}

// concerns reports whether a partition that prefers a broker has changed.
func (in *inference) concerns(v verdict, broker int32) bool {
	return v.hasAny(func(i int) bool { return in.tracks[i].preferred() == broker })
}

// absenceOf dates the failure of a broker, or of one of some suspects. A partition that only loses a follower changes when the cluster
// notices the failure, so only those that it led show that it had not failed earlier.
func (n *night) absenceOf(v verdict, brokers ...int32) admin.Absence {
	a := admin.Absence{Broker: brokers[0], End: admin.EndUnknown}
	if len(brokers) > 1 {
		a.Broker, a.Suspects = -1, brokers
	}

	when := span{v.from.Add(-sessionSpread), n.now}
	for i, t := range n.tracks {
		own, isChanged := v.changed[i]
		if v.keeps(i) {
			a.Unchanged++
		}
		if !isChanged || t.bitOf(brokers...) == 0 {
			continue
		}

		a.Ends, a.HasBrokerTime = append(a.Ends, own.EpochEnd), a.HasBrokerTime || t.hasBrokerTime
		isOnlyCause := t.bitOf(v.failed...)&^t.bitOf(brokers...) == 0
		wasLed := (!n.bumpsFollowers && isOnlyCause) || (t.preferred() == a.Broker && n.wasLeading(a.Broker))
		if !wasLed {
			own.from = when.from
		}
		if wasLed || isOnlyCause {
			when = when.within(own.span)
		}
	}
	slices.SortFunc(a.Ends, func(a, b admin.EpochEnd) int { return cmp.Or(a.Last.Compare(b.Last), a.Compare(b.TopicPartition)) })
	a.Began = n.rangeOf(when)
	return a
}

// rangeOf limits a span to the time from the oldest record until now.
func (n *night) rangeOf(s span) admin.Beginning {
	oldest := slices.MinFunc(n.tracks, func(a, b *track) int { return a.sightings[0].at.Compare(b.sightings[0].at) })
	s = s.within(span{oldest.sightings[0].at, n.now})
	return admin.InferredBetween(slices.MinFunc([]time.Time{s.from, s.to}, time.Time.Compare), s.to)
}

// wasPassedOver reports whether an absent broker was still out of sync in a failover, which elects the first replica that is in sync.
// Otherwise it may long have been back.
func (n *night) wasPassedOver(v verdict, broker int32) bool {
	for i := range v.changed {
		t := n.tracks[i]
		own := t.bitOf(broker)
		if own != 0 && v.leaders[i]&(own<<1-1) == 0 && (!n.bumpsFollowers || n.wasLedBy(t, v.failed)) {
			return true
		}
	}
	return false
}

// wasLedBy reports whether one of some brokers was the first replica that was not absent, and had its partitions.
func (n *night) wasLedBy(t *track, brokers []int32) bool {
	for _, id := range t.known.Replicas {
		if _, isAbsent := n.open[id]; slices.Contains(brokers, id) || !isAbsent {
			return slices.Contains(brokers, id) && n.wasLeading(id)
		}
	}
	return false
}

// markTurns marks three or more brokers that were absent one right after the other. With longer pauses, a rolling restart looks like
// unrelated failures. Of runs that overlap, the longest and quickest wins.
func markTurns(all []admin.Absence) {
	const minTurns = 3
	var runs [][]admin.Absence
	for first := range all {
		end := first
		for end < len(all) && isNextTurn(all[first:end], &all[end]) {
			end++
		}
		runs = append(runs, all[first:end])
	}
	runs = those(runs, func(run []admin.Absence) bool { return len(run) >= minTurns })
	length := func(run []admin.Absence) time.Duration {
		return run[len(run)-1].Began.Earliest.Sub(run[0].Began.Earliest)
	}
	slices.SortStableFunc(runs, func(a, b []admin.Absence) int { return cmp.Or(len(b)-len(a), cmp.Compare(length(a), length(b))) })

	for _, run := range runs {
		if slices.ContainsFunc(run, func(a admin.Absence) bool { return len(a.InTurnWith) > 0 }) {
			continue
		}
		for i := range run {
			for _, other := range slices.Concat(run[:i], run[i+1:]) {
				run[i].InTurnWith = append(run[i].InTurnWith, other.Broker)
			}
		}
	}
}

func isNextTurn(run []admin.Absence, next *admin.Absence) bool {
	if next.Broker < 0 || len(next.AlsoOut) > 0 || next.End == admin.StillDown {
		return false
	}
	if len(run) == 0 {
		return true
	}

	last := &run[len(run)-1]
	isNew := !slices.ContainsFunc(run, func(a admin.Absence) bool { return a.Broker == next.Broker })
	return isNew && wasBackAt(last, next) && next.Began.Latest.Sub(earliestReturn(last, next)) <= turnsWithin
}

// earliestReturn returns from when the broker of an absence may have waited for the next turn. An election before that turn marks its
// return. If the next absence itself made it a leader, it may have been back all the time.
func earliestReturn(a, next *admin.Absence) time.Time {
	if a.Ended.Latest.After(next.Began.Earliest) {
		return a.Began.Earliest
	}
	return a.Ended.Earliest
}

// wasBackAt reports whether the broker of an absence led again when another one began.
func wasBackAt(a, next *admin.Absence) bool {
	return a.End == admin.LedAgain && a.Ended.Latest.Before(next.Began.Latest.Add(admin.ExactWithin))
}
