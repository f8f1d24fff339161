package lookback

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math/bits"
	"slices"
)

// Kafka does not store who led an old epoch, but the present leaders are known. So the cohorts are explained from the present backwards.
// Each partition has a set of possible leaders, and each cause of a cohort turns the sets after it into those before it:
//
//   - If a broker failed, it led the changed partitions before, and nothing afterwards. With ZooKeeper, and with KRaft before 3.6
//     (KAFKA-15021), it may also have followed them, and its followers may get their epochs seconds or minutes later.
//   - After an election, the preferred replica leads the changed partitions. Before it, another one did.
//   - Anything else, such as a move, is irregular, and leaves the earlier leaders unknown.
//
// A cause that empties a set is impossible. The others have a cost, and so has a past that begins without the preferred leaders. The
// cheapest paths through all cohorts are the explanations. A broker is named only if all of them agree.
//
// For example, broker-2 leads its partitions now, and they have changed twice. It cannot have failed in the second cohort, and no other
// broker can, because each has kept a partition. So that was an election, and another broker led them before. In the first cohort,
// only broker-2 can have failed. A second election would be possible only after a move.

// The costs of causes. A path counts as an explanation if it costs less than the cheapest one plus the margin.
const (
	costOfElection  = 1
	costOfFailure   = 2 // for each broker
	costOfSpared    = 2 // a follower's failure has left some of its partitions unchanged
	costOfLateness  = 3 // followers have changed long after the leaders, as when a broker hangs
	costOfPartial   = 2 // an election has left out some partitions
	costOfOldLoss   = 3 // for each broker that did not lead its partitions at the beginning
	costOfMove      = 2 // of whole topics
	costOfWitness   = 2 // for each broker whose partition with one replica contradicts the cause
	costOfIrregular = 6
	margin          = 2

	// maxLeaders limits the sets of leaders in all states between two cohorts, and with it the work for a large cluster.
	maxLeaders = 4000
)

// leaders has a set for each track. Bit n stands for its replica n, so bit 0 is the preferred leader.
type leaders []uint16

const preferredLeader = 1

func (t *track) bitOf(brokers ...int32) (set uint16) {
	for n, id := range t.known.Replicas {
		if slices.Contains(brokers, id) {
			set |= 1 << n
		}
	}
	return set
}

func (t *track) anyLeader() uint16 { return 1<<len(t.known.Replicas) - 1 }

// cause is one way to explain a cohort.
type cause struct {
	failed      []int32
	isIrregular bool
	isContinued bool // the next cohort has the followers of the same failure

	leaders        leaders // just after it
	later, earlier *state
	cost           int
	strain         int // how much of it suggests that a topic was moved, or has wrong times
}

// state has the leaders between two cohorts.
type state struct {
	leaders leaders
	failed  []int32 // in the next cohort
	isMoved bool    // all tracks were moved later, so their replicas are unknown
	// since and until are the costs of the cheapest paths to the present and to the beginning. strain belongs to since.
	since, until, strain int
}

// inference explains the cohorts of some tracks.
type inference struct {
	tracks []*track
	// bumpsFollowers reports that a partition may also get a new epoch if it loses a follower.
	bumpsFollowers bool

	cohorts []*cohort  // the oldest first
	causes  [][]*cause // for each cohort, those in an explanation
	strain  int        // of the cheapest one
}

// infer explains the ends of epochs. A topic that was moved, or whose writer lagged, contradicts the others, and is then left out.
func infer(tracks []*track, bumpsFollowers bool) *inference {
	all := explain(tracks, bumpsFollowers)
	if all.strain == 0 {
		return all
	}
	for _, topic := range all.suspectTopics() {
		rest := those(tracks, func(t *track) bool { return t.Topic != topic || !t.isReplicated() })
		if keepsCoverage(tracks, rest) && explain(rest, bumpsFollowers).strain < all.strain {
			return infer(rest, bumpsFollowers)
		}
	}
	return all
}

// suspectTopics returns a few topics with changes, the least trusted first: a writer can lag, but a broker's timestamps cannot.
func (in *inference) suspectTopics() (topics []string) {
	const maxTopics = 8
	type record struct{ isTrusted, changes, cohorts int }
	all := map[string]record{}
	for n, c := range in.cohorts {
		for i := range c.changed {
			t := in.tracks[i]
			r := all[t.Topic]
			r.changes, r.cohorts = r.changes+1, r.cohorts+n
			if t.hasBrokerTime {
				r.isTrusted = 1
			}
			all[t.Topic] = r
		}
	}

	topics = slices.SortedFunc(maps.Keys(all), func(x, y string) int {
		a, b := all[x], all[y]
		return cmp.Or(a.isTrusted-b.isTrusted, a.cohorts*b.changes-b.cohorts*a.changes, cmp.Compare(x, y)) // the earlier on average
	})
	return topics[:min(len(topics), maxTopics)]
}

func countByPreferred(tracks []*track) map[int32]int {
	counts := map[int32]int{}
	for _, t := range those(tracks, (*track).isReplicated) {
		counts[t.preferred()]++
	}
	return counts
}

func keepsCoverage(all, rest []*track) bool {
	left := countByPreferred(rest)
	for broker, count := range countByPreferred(all) {
		if left[broker] < min(count, minEvidence) {
			return false
		}
	}
	return true
}

func explain(sampled []*track, bumpsFollowers bool) *inference {
	tracks := those(sampled, (*track).isReplicated)
	in := &inference{tracks: tracks, bumpsFollowers: bumpsFollowers, cohorts: cohortsOf(tracks)}
	for _, t := range credibleWitnesses(sampled, in.cohorts) {
		addTestimony(in.cohorts, t)
	}

	present := &state{}
	for _, t := range tracks {
		present.leaders = append(present.leaders, t.bitOf(t.known.Leader))
	}

	states := []*state{present}
	in.causes = make([][]*cause, len(in.cohorts))
	for n := range slices.Backward(in.cohorts) {
		states = in.stepBack(n, states)
	}
	first := in.begin(states)
	in.strain = first.strain + first.until

	for n, all := range in.causes {
		for _, c := range all {
			c.later.until = min(c.later.until, c.cost+c.earlier.until)
		}
		in.causes[n] = those(all, func(c *cause) bool { return c.later.since+c.cost+c.earlier.until < first.since+first.until+margin })
	}
	return in
}

// begin sets the costs of the states before the first cohort, and returns the cheapest one. A move of all tracks explains any past, so
// it may equal the other explanations, but never displaces them.
func (in *inference) begin(states []*state) *state {
	for _, s := range states {
		s.until = costOfOldLoss * in.countOldLosses(s.leaders)
	}
	unmoved := those(states, func(s *state) bool { return !s.isMoved })
	if len(unmoved) == 0 {
		unmoved = states
	}

	first := slices.MinFunc(unmoved, func(a, b *state) int { return cmp.Or(a.since+a.until-b.since-b.until, a.strain-b.strain) })
	for _, s := range states {
		s.until = max(s.until, first.since+first.until-s.since)
	}
	return first
}

const unreached = 1 << 20

// stepBack tries all causes of a cohort, and returns the cheapest states before it.
func (in *inference) stepBack(n int, after []*state) (before []*state) {
	known := map[string]*state{}
	for _, later := range after {
		later.until = unreached
		for _, c := range in.causesOf(n, later) {
			numbers, _ := binary.Append(nil, binary.BigEndian, []uint16(c.earlier.leaders)) // it fails only for other types
			key := fmt.Sprint(c.failed, c.earlier.isMoved, string(numbers))
			if known[key] == nil {
				known[key], before = c.earlier, append(before, c.earlier)
			}
			c.later, c.earlier = later, known[key]
			if cost := later.since + c.cost; cost < c.earlier.since {
				c.earlier.since, c.earlier.strain = cost, later.strain+c.strain
			}
			in.causes[n] = append(in.causes[n], c)
		}
	}
	slices.SortStableFunc(before, func(a, b *state) int { return a.since - b.since })
	isHopeless := func(s *state) bool { return s.since > before[0].since+3*costOfIrregular }
	return slices.DeleteFunc(slices.Clone(before[:min(len(before), max(maxLeaders/len(in.tracks), 8))]), isHopeless)
}

func (in *inference) countOldLosses(first leaders) int {
	lost := map[int32]bool{}
	for i, t := range in.tracks {
		if first[i]&preferredLeader == 0 && t.rest == 0 { // otherwise its search has ended at a change
			lost[t.preferred()] = true
		}
	}
	return len(lost)
}

// causesOf returns the possible causes of a cohort. Each has a new earlier state.
func (in *inference) causesOf(n int, later *state) []*cause {
	c, after := in.cohorts[n], slices.Clone(later.leaders)
	if later.isMoved {
		return []*cause{beforeMove(c, after)}
	}

	for i, t := range in.tracks {
		// An epoch without a record may hide the next change. But the death of ZooKeeper's controller also skips one.
		if own := c.changed[i]; c.unsure[i] || (own.NextEpoch-own.Epoch > 1 && !in.changesNext(n, i)) {
			after[i] = t.anyLeader()
		}
	}

	all := []*cause{in.irregular(c, after), in.election(c, after, true), in.election(c, after, false)}
	for _, brokers := range in.candidates(c, after) {
		all = append(all, in.failure(n, after, brokers, later.failed))
	}

	all = those(all, func(c *cause) bool { return c != nil })
	for _, found := range all {
		found.cost += costOfWitness * c.countObjections(found.failed)
	}
	return all
}

// changesNext reports whether a track changes in the cohort after n, or in a later one of the elections that follow n. Brokers that
// have returned together are often elected one by one.
func (in *inference) changesNext(n, track int) bool {
	for later, c := range in.cohorts[n+1:] {
		if later > 0 && (c.concernsAll || !in.bumpsFollowers) {
			break
		}
		if c.has(track) || c.concernsAll {
			return c.has(track)
		}
	}
	return false
}

func newCause(after leaders, failed []int32, cost int) *cause {
	earlier := &state{leaders: slices.Clone(after), failed: failed, since: unreached, until: unreached}
	return &cause{failed: failed, cost: cost, leaders: slices.Clone(after), earlier: earlier}
}

func (in *inference) irregular(c *cohort, after leaders) *cause {
	found := newCause(after, nil, costOfIrregular)
	found.isIrregular, found.strain = true, costOfIrregular
	touched, kept, isBalanced := map[string]bool{}, map[string]bool{}, true
	for i, t := range in.tracks {
		if c.has(i) {
			touched[t.Topic], found.earlier.leaders[i] = true, t.anyLeader()
			isBalanced = isBalanced && after[i]&preferredLeader != 0
		} else if c.keeps(i) {
			kept[t.Topic] = true
		}
	}

	isWhole := !slices.ContainsFunc(slices.Collect(maps.Keys(touched)), func(topic string) bool { return kept[topic] })
	// If the only topic has changed, a move looks like a failure with ZooKeeper, except that it leaves no broker without its leaders.
	if isWhole && c.concernsAll && (len(kept) > 0 || (len(touched) == 1 && isBalanced)) {
		found.cost, found.earlier.isMoved = costOfMove, len(c.changed) == len(in.tracks)
	}
	return found
}

// beforeMove returns the unknown cause of a cohort before a move of all tracks. It costs as much as the usual cause. Judged by today's
// replicas, it would cost more, and so speak against the move.
func beforeMove(c *cohort, after leaders) *cause {
	found := newCause(after, nil, costOfElection)
	found.isIrregular, found.earlier.isMoved = true, true
	if c.concernsAll {
		found.cost = costOfFailure
	}
	return found
}

// election returns an election as the cause of a cohort, or nil. After a complete one, the preferred replicas lead wherever they can.
func (in *inference) election(c *cohort, after leaders, isComplete bool) *cause {
	found, elected := newCause(after, nil, costOfElection), map[int32]bool{}
	for i := range c.changed {
		if after[i]&preferredLeader == 0 {
			return nil
		}
		elected[in.tracks[i].preferred()] = true
		found.leaders[i], found.earlier.leaders[i] = preferredLeader, in.tracks[i].anyLeader()&^preferredLeader
	}
	if c.concernsAll {
		return nil
	}

	for i, t := range in.tracks {
		switch mayBePreferred := after[i]&preferredLeader != 0; {
		case !mayBePreferred && elected[t.preferred()]:
			found.cost, found.strain = costOfElection+costOfPartial, costOfPartial
		case mayBePreferred && isComplete && c.keeps(i):
			found.leaders[i], found.earlier.leaders[i] = preferredLeader, preferredLeader
		}
	}
	if !isComplete {
		found.cost += costOfPartial
	}
	return found
}

// candidates returns the brokers that may have failed in a cohort: alone, in pairs, and all whose own partitions changed, as in a rack.
func (in *inference) candidates(c *cohort, after leaders) (all [][]int32) {
	isHit, isPreferred := map[int32]bool{}, map[int32]bool{}
	for i := range c.changed {
		isPreferred[in.tracks[i].preferred()] = true
		for _, id := range in.tracks[i].known.Replicas {
			isHit[id] = true
		}
	}
	for i, t := range in.tracks {
		if bits.OnesCount16(after[i]) == 1 { // it certainly leads
			delete(isHit, t.known.Replicas[bits.TrailingZeros16(after[i])])
		}
	}

	brokers := slices.Sorted(maps.Keys(isHit))
	for n, one := range brokers {
		all = append(all, []int32{one})
		for _, other := range brokers[n+1:] {
			all = append(all, []int32{one, other})
		}
	}
	if rack := those(brokers, func(id int32) bool { return isPreferred[id] }); len(rack) > 2 {
		all = append(all, rack)
	}
	return all
}

// failure returns the failure of some brokers as the cause of a cohort, or nil. next has those that fail in the next cohort.
func (in *inference) failure(n int, after leaders, brokers, next []int32) *cause {
	c, found := in.cohorts[n], newCause(after, brokers, costOfFailure*len(brokers))
	for i, t := range in.tracks {
		own := t.bitOf(brokers...)
		found.leaders[i] &^= own
		switch {
		case found.leaders[i] == 0, c.has(i) && own == 0:
			return nil
		case c.keeps(i):
			found.earlier.leaders[i] = found.leaders[i]
		case c.has(i) && !in.bumpsFollowers:
			found.earlier.leaders[i] = own
		default:
			found.earlier.leaders[i] |= own
		}
	}

	if slices.ContainsFunc(brokers, func(id int32) bool { return in.isSplit(c, id) }) {
		found.strain = costOfPartial
	}
	if in.bumpsFollowers && slices.Equal(brokers, next) && in.hasOnlyFollowers(in.cohorts[n+1], c, brokers) {
		found.isContinued, found.cost = true, 0 // the next cohort has paid for both
		if !in.spares(brokers, c, in.cohorts[n+1]) {
			found.cost = -costOfSpared
		}
		if in.cohorts[n+1].from.Sub(c.to) > sessionSpread {
			found.cost += costOfLateness
		}
	} else if in.bumpsFollowers && in.spares(brokers, c) {
		found.cost += costOfSpared
	}
	return found
}

// spares reports whether a partition of some brokers has kept its epoch through all of some cohorts.
func (in *inference) spares(brokers []int32, cohorts ...*cohort) bool {
	for i, t := range in.tracks {
		if t.bitOf(brokers...) != 0 && !slices.ContainsFunc(cohorts, func(c *cohort) bool { return !c.keeps(i) }) {
			return true
		}
	}
	return false
}

// isSplit reports whether only some of the partitions that prefer a broker have changed. A failure takes all of them, or none.
func (in *inference) isSplit(c *cohort, broker int32) bool {
	var hasChanged, hasKept bool
	for i, t := range in.tracks {
		if t.preferred() == broker {
			hasChanged, hasKept = hasChanged || c.has(i), hasKept || c.keeps(i)
		}
	}
	return hasChanged && hasKept
}

// hasOnlyFollowers reports whether a cohort has only partitions that some brokers followed when they failed in the one before. A broker
// that fails twice leaves the same ISRs twice.
func (in *inference) hasOnlyFollowers(c, before *cohort, brokers []int32) bool {
	isOther := func(i int) bool { return before.has(i) || slices.Contains(brokers, in.tracks[i].preferred()) }
	return !c.hasAny(isOther)
}
