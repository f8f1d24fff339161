package history

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
)

// Loss has the records that a fault has cost.
type Loss struct {
	LostRecords
	Partitions []PartitionLoss `json:"partitions"` // the partitions that are known to be affected
}

// PartitionLoss has the records that one partition has lost.
type PartitionLoss struct {
	Partition string `json:"partition"` // such as orders/0
	LostRecords
}

// LostRecords counts records that are gone.
type LostRecords struct {
	Records int64 `json:"records"` // how many records are known to be gone
	// AtLeast is true if more may be gone. With 0 records, their number is unknown, or a loss is only possible.
	AtLeast      bool  `json:"at_least"`
	Acknowledged int64 `json:"acknowledged"` // how many of the records were seen below the high watermark
	// Committed is true if producers with acks=all are affected. Otherwise, perhaps only writes with acks=1 were acknowledged.
	Committed bool `json:"committed"`
}

func (l LostRecords) add(other LostRecords) LostRecords {
	return LostRecords{
		Records: l.Records + other.Records, AtLeast: l.AtLeast || other.AtLeast,
		Acknowledged: l.Acknowledged + other.Acknowledged, Committed: l.Committed || other.Committed,
	}
}

// with returns a loss, which may be nil, with further records. The partition is empty if it is unknown.
func (l *Loss) with(partition string, records LostRecords) *Loss {
	before := cmp.Or(l, &Loss{})
	sum := &Loss{LostRecords: before.add(records), Partitions: append([]PartitionLoss{}, before.Partitions...)}
	if partition == "" {
		return sum
	}

	byName := func(p PartitionLoss, name string) int { return cmp.Compare(p.Partition, name) }
	n, isListed := slices.BinarySearchFunc(sum.Partitions, partition, byName)
	if !isListed {
		sum.Partitions = slices.Insert(sum.Partitions, n, PartitionLoss{Partition: partition})
	}
	sum.Partitions[n].LostRecords = sum.Partitions[n].add(records)
	return sum
}

// plus returns the sum of two losses, either of which may be nil.
func (l *Loss) plus(other *Loss) *Loss {
	if other == nil {
		return l
	}
	for _, p := range other.Partitions {
		l = l.with(p.Partition, p.LostRecords)
	}
	return l.with("", LostRecords{AtLeast: other.AtLeast})
}

// lossOf returns nil unless the headline has a loss, or a remark warns of one.
//
// An exact count settles the losses that were only possible, because the former leader has then returned and logged all its truncations.
func lossOf(f *failure.Fault) (sum *Loss) {
	counted := failure.ByPartition(f.Losses())
	isExact := len(counted) > 0 && !impact.SumLosses(f.Losses()).IsAtLeast
	for _, l := range f.Losses() {
		r := l.Records
		isPossible := (l.UncleanLeader != "" || impact.IsMarked(f.Main())) && !isExact && counted[l.Partition].IsZero()
		if !r.IsZero() || isPossible {
			sum = sum.with(l.Partition, LostRecords{r.Records, r.IsAtLeast || r.Records == 0, r.Acknowledged, r.IsCommitted})
		}
	}
	return sum
}

// addFigures adds the numbers of the loss, of the groups and of a shared outage. own is the command, or its part with one node.
func (f *Entry) addFigures(command, own *impact.Impact) {
	f.Loss = lossOf(own.Fault)
	for _, s := range own.WithoutCoordinator() {
		f.WithoutCoordinator = append(f.WithoutCoordinator, GroupOutage{s.Name, s.Length(own.AsOf).Likely.Milliseconds()})
	}

	for _, other := range command.OtherFaults() {
		f.OtherFaults = append(f.OtherFaults, other.ID())
	}
	if share, isPart := command.OwnShare(); isPart {
		f.OwnShare = share.Milliseconds()
	}
}

// addOutages sums up the outages of the user's partitions in which a fault had a part. It returns the worst one of each partition.
func (f *Entry) addOutages(command, own *impact.Impact) (all []waits.Wait) {
	counts := func(s *failure.Span) bool { return (s.IsTransient && s.State.Fails()) || s.IsNotable() }
	outages := command.OutagesOf(own.Fault).WithoutInternal()
	outages = outages.Where(func(o *failure.Outage) bool { return slices.ContainsFunc(o.Spans, counts) })
	for _, o := range outages {
		f.LongestOutage = max(f.LongestOutage, o.Length().Likely.Milliseconds())
	}
	for _, o := range outages.Worst() {
		f.Failed++
		all = append(all, waits.Wait{
			Does: waits.Write, Cluster: true, Partition: waits.Partition{Topic: o.Partition.Topic, Number: o.Partition.Partition},
			From: o.From.Moment(), Seconds: o.Length().Likely.Seconds(), Open: o.IsOpen,
		})
	}

	leaderless := outages.Spans().Where(func(s *failure.Span) bool { return s.State.LacksLeader() && counts(s) })
	for _, o := range leaderless.Outages(own.AsOf).Of(own.Fault).Worst() {
		f.Leaderless, f.Longest = f.Leaderless+1, max(f.Longest, o.Length().Likely.Milliseconds())
	}

	isOwn := func(s *failure.Span) bool { return own.Fault.HasKey(s.Cause) && counts(s) }
	for _, state := range failure.Failing {
		f.addState(state, longestIn(outages, own.AsOf, func(s *failure.Span) bool { return s.State == state && isOwn(s) }))
	}
	unknown := map[admin.TopicPartition]time.Duration{}
	for _, s := range own.Spans.In(failure.Unknown).Where(counts).WithoutInternal() {
		for _, at := range s.Partitions {
			unknown[at] += s.Length(own.AsOf).Likely
		}
	}
	f.addState(failure.Unknown, unknown)
	return all
}

// longestIn returns the longest time that each partition has spent in some spans of one outage. They are summed, because an election
// interrupts a refusal without ending it.
func longestIn(outages failure.Outages, asOf time.Time, matches func(*failure.Span) bool) map[admin.TopicPartition]time.Duration {
	longest := map[admin.TopicPartition]time.Duration{}
	for _, o := range outages {
		var sum time.Duration
		for _, s := range o.Spans {
			if matches(s) {
				sum += s.Length(asOf).Likely
				longest[o.Partition] = max(longest[o.Partition], sum)
			}
		}
	}
	return longest
}

func (f *Entry) addState(state failure.State, times map[admin.TopicPartition]time.Duration) {
	if sorted := slices.Sorted(maps.Values(times)); len(sorted) > 0 {
		shortest, longest := sorted[0].Milliseconds(), sorted[len(sorted)-1].Milliseconds()
		f.Outages = append(f.Outages, Outage{admin.Condition(state), len(sorted), shortest, longest})
	}
}
