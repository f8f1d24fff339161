// Package impact says what a fault has cost, in figures and in sentences.
//
// An [Impact] has fixed places, and nothing chooses among them by comparing figures of different kinds:
//
//	loss     records that are gone                          first in the headline
//	outage   partitions that took no writes with acks=all   in the headline
//	groups   those that had no coordinator for longer       in the headline
//	clients  the longest wait of a client or a group        the second line
//	why      the election, the quorum, the timeout          the paragraph
//
// An outage is whole. If several faults had a part in it, each of them has its full length, and names the others.
//
// The target of the fault decides the headline. For a node, it has the cluster's loss and outage. For a consumer, it has its group, and
// for a fault in the proxy, the application. Every screen, command and report shows that same headline.
//
// sentences.go has the sentences, and testdata/sentences.txt shows them with values. The package has only pure functions.
package impact

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/values/logs"
)

// Impact is the cost of one fault.
type Impact struct {
	Fault *failure.Fault
	Names []string      // of the fault, the longest first: "broker-2 killed"
	Spans failure.Spans // that it has caused, and the waits of clients in the outages that it shares
	AsOf  time.Time
	// Outages are those in which it had a part, also of internal topics.
	Outages failure.Outages

	Loss   Loss
	Outage Outage

	// Absence is nil unless only Kafka's logs show the fault.
	Absence *admin.Absence

	whole failure.Failure
	watch watch
	cost  string // stored or inferred words, which [Impact.Cost] returns instead of its own
}

// Loss sums up the records that are gone.
type Loss struct {
	logs.LostRecords
	Partitions int
	Partition  string // if it is the only one
	// IsHarmful is false if only writers with acks=1 would miss the records, and kdrill knows of none.
	IsHarmful bool
}

// Outage sums up the user's partitions that took no writes with acks=all.
type Outage struct {
	// Worst has those that still fail, or else those with about the longest outage. Shorter has the rest.
	Worst, Shorter Partitions
	// CutOff had only a leader that was cut off, and may have taken writes. They are the worst ones only if no others have failed.
	CutOff Partitions
	// Reason is the most frequent one of the worst partitions, not counting ordinary failovers. It is empty if they had only those.
	Reason failure.State

	Unjudged     int // their state was unknown, and they were not seen to fail
	ByOtherCause int // have failed meanwhile, but not by this fault
	Earlier      int // those of them that had failed before this fault
	Internal     int // of internal topics, have failed beyond a failover
}

// Partitions are some partitions with their outages.
type Partitions struct {
	Count    int
	Longest  failure.Outage
	Shortest failure.Length // the least Min and Likely of all outages, and their greatest Max
}

// IsZero reports whether no partition was seen to fail.
func (o Outage) IsZero() bool { return o.Worst.Count == 0 }

// All returns the impact of each fault of a failure.
func All(f failure.Failure) []Impact {
	all, outages := make([]Impact, len(f.Faults)), f.Spans.Outages(f.AsOf)
	for i := range all {
		all[i] = of(f, &f.Faults[i], outages)
	}
	return all
}

// Of returns the impact of one fault of a failure.
func Of(f failure.Failure, one *failure.Fault) Impact { return of(f, one, f.Spans.Outages(f.AsOf)) }

// OfTarget returns the impact of one node of the fault.
func (i *Impact) OfTarget(n int) Impact { return of(i.whole, i.Fault.Only(n), i.Outages) }

func of(f failure.Failure, one *failure.Fault, outages failure.Outages) Impact {
	i := Impact{Fault: one, Names: namesOf(one), AsOf: f.AsOf, Outages: outages.Of(one), Loss: SumLosses(one.Losses()), whole: f}
	i.Spans = append(f.CausedBy(one), i.sharedWaits()...)
	i.Outage, i.watch = i.sumOutages(f.Spans.During(one.Begin(), one.End().At)), watchOf(f, one, i.Outages)
	return i
}

// Saved returns the impact with a cost of which only the words were stored.
func (i Impact) Saved(cost string) Impact {
	i.cost = cost
	return i
}

// Share returns the impact on some partitions.
func (i Impact) Share(includes func(admin.TopicPartition) bool) Impact {
	isOther := func(l failure.Loss) bool {
		at, _ := admin.ParsePartition(l.Partition)
		return !includes(at)
	}
	i.Spans, i.Loss = i.Spans.OfPartitions(includes), SumLosses(slices.DeleteFunc(i.Fault.Losses(), isOther))
	i.Outages = i.Outages.Where(func(o *failure.Outage) bool { return includes(o.Partition) })
	i.Outage = i.sumOutages(i.whole.Spans.During(i.Fault.Begin(), i.Fault.End().At).OfPartitions(includes))
	return i
}

// SumLosses adds up the records that are known to be gone.
func SumLosses(all []failure.Loss) (sum Loss) {
	for partition, records := range failure.ByPartition(all) {
		sum.LostRecords, sum.Partition, sum.Partitions = sum.Add(records), partition, sum.Partitions+1
	}
	if sum.Partitions > 1 {
		sum.Partition = ""
	}
	sum.IsHarmful = slices.ContainsFunc(all, failure.Loss.IsHarmful)
	return sum
}

// sumOutages sums up the outages of the fault. meanwhile has all spans in its time.
func (i *Impact) sumOutages(meanwhile failure.Spans) (sum Outage) {
	var outages []failure.Outage
	isCounted := map[admin.TopicPartition]bool{}
	for _, o := range i.Outages.Worst() {
		switch {
		case !o.IsNotable():
		case !o.Partition.IsInternal():
			outages, isCounted[o.Partition] = append(outages, o), true
		case o.Reason != "":
			sum.Internal++
		}
	}
	sum.divide(sum.withoutCutOff(outages))

	isNew := func(at admin.TopicPartition) bool {
		wasCounted := isCounted[at] || at.IsInternal()
		isCounted[at] = true
		return !wasCounted
	}
	failing := meanwhile.In(failure.Failing...).Notable()
	for _, s := range failing.During(time.Time{}, i.Fault.Begin()) {
		sum.Earlier += count(s.Partitions, isNew)
	}
	sum.ByOtherCause = sum.Earlier
	for _, s := range failing {
		sum.ByOtherCause += count(s.Partitions, isNew)
	}
	for at := range meanwhile.Unjudged(i.AsOf) {
		if isNew(at) {
			sum.Unjudged++
		}
	}
	return sum
}

func count[T any](all []T, matches func(T) bool) (n int) {
	for _, one := range all {
		if matches(one) {
			n++
		}
	}
	return n
}

// withoutCutOff sets the partitions with a cut-off leader apart from those whose writes have certainly stopped.
func (o *Outage) withoutCutOff(outages []failure.Outage) []failure.Outage {
	isCutOff := func(one failure.Outage) bool { return one.Reason == failure.StaleLeader }
	if count(outages, isCutOff) == len(outages) {
		return outages
	}
	for _, one := range outages {
		if isCutOff(one) {
			o.CutOff.add(one)
		}
	}
	return slices.DeleteFunc(outages, isCutOff)
}

// divide separates the worst outages from the others. Thousands of partitions recover one after another, and still count as one group.
func (o *Outage) divide(outages []failure.Outage) {
	if len(outages) == 0 {
		return
	}
	hasOpen := slices.ContainsFunc(outages, func(one failure.Outage) bool { return one.IsOpen })
	first := slices.MaxFunc(outages, func(a, b failure.Outage) int { return cmp.Compare(a.Length().Likely, b.Length().Likely) })
	longest, reasons := first.Length().Likely, map[failure.State]int{}
	for _, one := range outages {
		isNearLongest := longest-one.Length().Likely <= max(time.Second, longest/5)
		if one.IsOpen || !hasOpen && isNearLongest {
			o.Worst.add(one)
			reasons[one.Reason]++
		} else {
			o.Shorter.add(one)
		}
	}
	for _, state := range failure.Failing {
		if reasons[state] > 0 && (o.Reason == "" || reasons[state] > reasons[o.Reason]) {
			o.Reason = state
		}
	}
}

func (p *Partitions) add(o failure.Outage) {
	length := o.Length()
	if p.Count == 0 {
		p.Longest, p.Shortest = o, length
	}
	if length.Likely > p.Longest.Length().Likely {
		p.Longest = o
	}
	p.Shortest = failure.Length{
		Min: min(p.Shortest.Min, length.Min), Likely: min(p.Shortest.Likely, length.Likely), Max: max(p.Shortest.Max, length.Max),
	}
	p.Count++
}
