package impact

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// Headline returns the fault with its cost: "broker-2 killed: writes stopped for 1.5 s on all 6 partitions".
func (i *Impact) Headline() string { return i.Names[0] + ": " + i.Cost() }

// Cost returns the part of the headline after the name.
func (i *Impact) Cost() string { return i.Costs()[0] }

// Costs returns [Impact.Cost], and its shorter forms for a narrow place. Each of them has the loss.
func (i *Impact) Costs() []string {
	t := i.Fault.Main()
	switch {
	case i.cost != "":
		return []string{i.cost}
	case IsOfConsumer(t):
		return costsForGroup(i.Spans.In(failure.NoReader).Last(), i.AsOf)
	case !IsOfCluster(t):
		if slowest := i.Spans.In(failure.Waiting...).Longest(i.AsOf); slowest != nil {
			return []string{describeWait(slowest.Name, slowest, slowest.Length(i.AsOf).String())}
		}
		return []string{noClientWaited}
	}

	outages := i.describeOutage(i.Fault.Partitions)
	if groups := i.describeStranded(); groups != "" && i.Loss.IsZero() {
		return withGroups(outages, groups)
	} else if groups != "" {
		return slices.Compact(withGroupsAndLoss(outages, groups, i.Loss))
	}
	if len(outages) == 0 && !i.Loss.IsHarmful {
		outages = []string{i.describeCalm()}
	}
	if i.Loss.IsZero() {
		return outages
	}
	return withLoss(outages, i.Loss, i.Outage.Worst)
}

// IsSevere reports whether acknowledged records are gone, or the harm in the headline lasts.
func (i *Impact) IsSevere() bool {
	lasting := []failure.State{failure.NoQuorum, failure.NoReader}
	if !IsOfCluster(i.Fault.Main()) {
		lasting = append(lasting, failure.Waiting...)
	}
	isLasting := i.Outage.Worst.Longest.IsOpen || len(i.Spans.In(lasting...).Open()) > 0 || len(i.StrandedGroups().Open()) > 0
	return i.Loss.IsHarmful || isLasting
}

// withLoss joins a loss with each form of an outage. Followers often truncate records that no known writer misses. Such a truncation
// comes last, and is abbreviated before the outage is left out.
func withLoss(outages []string, loss Loss, worst Partitions) (all []string) {
	isNamed := worst.Count == 1 && worst.Longest.Partition.String() == loss.Partition
	for _, outage := range outages {
		if loss.IsHarmful {
			all = append(all, loss.describe(!isNamed || !strings.Contains(outage, loss.Partition))+", and "+outage)
		} else {
			all = append(all, outage+", and "+loss.describe(false))
		}
	}
	for i := 0; !loss.IsHarmful && worst.Count > 0 && i < len(outages); i++ {
		all = append(all, fmt.Sprintf(truncatedBriefly, outages[i]))
	}
	return slices.Compact(append(all, loss.describe(true), loss.describe(false)))
}

// describe words a loss, perhaps with its partition.
func (l Loss) describe(withPlace bool) string {
	records := human.Counted(int(l.Records), "record")
	if l.Acknowledged == l.Records {
		records = human.Counted(int(l.Records), "acknowledged record")
	}
	switch {
	case l.Records == 0: // Apache's brokers log a truncation without its size
		records = "records"
	case l.IsAtLeast:
		records = admin.AtLeast + records
	}

	switch {
	case l.IsCommitted && withPlace && l.Partition != "":
		return fmt.Sprintf(recordsLost, records) + " in " + l.Partition
	case l.IsCommitted:
		return fmt.Sprintf(recordsLost, records)
	case l.IsHarmful:
		return fmt.Sprintf(recordsLostWeakly, records)
	}
	if l.Records == 1 {
		return fmt.Sprintf(recordsTruncated, records, "was")
	}
	return fmt.Sprintf(recordsTruncated, records, "were")
}

// describeOutage returns the forms of what the cluster could not do, or none if nothing was seen to fail.
func (i *Impact) describeOutage(total int) []string {
	o := i.Outage
	quorum := i.Spans.In(failure.NoQuorum).Longest(i.AsOf)
	switch {
	case !o.IsZero():
	case quorum != nil:
		return []string{i.describeNoQuorum(quorum)}
	case o.Unjudged > 0 && !i.watch.isTooEarly:
		return []string{fmt.Sprintf(stateUnknown, someOf(o.Unjudged, total))}
	default:
		return nil
	}

	places := []string{someOf(o.Worst.Count, total), someOf(o.Worst.Count, 0)}
	switch {
	case o.Worst.Count == 1:
		places = []string{o.Worst.Longest.Partition.String(), places[1]}
	case o.Worst.Count < total && i.watch.isBeginningUnseen:
		places = []string{admin.AtLeast + places[1]}
	}

	var forms []string
	for _, place := range slices.Compact(places) {
		if o.Reason == failure.StaleLeader {
			forms = append(forms, fmt.Sprintf(cutOffLeader, place, o.Worst.lengthSoFar()))
		} else {
			forms = append(forms, fmt.Sprintf(writesStopped, o.Worst.lengthSoFar(), place))
		}
	}
	if o.Reason != failure.StaleLeader && i.Loss.IsZero() { // beside a loss, the place is the longer part
		forms = append(forms, fmt.Sprintf(writesBriefly, o.Worst.lengthSoFar()))
	}
	return forms
}

func (i *Impact) describeNoQuorum(lost *failure.Span) string {
	if lost.IsOpen() {
		return fmt.Sprintf(hasNoQuorum, quorumName(i.Fault.Main()), lost.Length(i.AsOf))
	}
	return fmt.Sprintf(hadNoQuorum, quorumName(i.Fault.Main()), lost.Length(i.AsOf))
}

func (p Partitions) lengthSoFar() string {
	if p.Longest.IsOpen {
		return p.Length() + soFar
	}
	return p.Length()
}

// Length words for how long the partitions have failed. A lower limit holds for all of them.
func (p Partitions) Length() string {
	longest := p.Longest.Length()
	switch {
	case p.Shortest.Max == failure.Unlimited:
		return p.Shortest.String()
	case longest.Likely-p.Shortest.Likely <= max(400*time.Millisecond, longest.Likely/50):
		return longest.String()
	case longest.String() == human.Seconds(longest.Likely):
		return "up to " + longest.String()
	}
	return "up to " + human.Seconds(longest.Max)
}

// describeCalm words a fault without an outage. Good news needs evidence: kdrill must have watched it, and the states must show its effect.
func (i *Impact) describeCalm() string {
	t := i.Fault.Main()
	switch course := CourseOf(t); {
	case t.IsLate || i.watch.isBeginningUnseen:
		return notObserved
	case len(i.Spans.In(failure.NothingToFetch).Open()) > 0 && i.AsOf.Sub(t.Event.At) > admin.StalledAfter:
		return awaitsWrite
	case i.watch.isTooEarly:
		return notKnownYet
	case i.Fault.Partitions == 0:
		return noPartitions
	case i.Outage.Earlier > 0:
		return fmt.Sprintf(alreadyStopped, someOf(i.Outage.Earlier, i.Fault.Partitions))
	case i.Outage.ByOtherCause > 0 && !i.watch.hasLongGap:
		return stoppedLater
	case IsMarked(t), course == fault.ExitsLater, course == fault.Isolated, i.watch.hasLongGap:
		return noOutageSeen
	case course == fault.KeepsMembership: // writes can be slow while all states look well
		return writesContinued
	}
	return fmt.Sprintf(stayedWritable, someOf(i.Fault.Partitions, i.Fault.Partitions))
}

// IsUnobserved reports whether kdrill has missed a part of the fault, so that it may have cost more.
func (i *Impact) IsUnobserved() bool {
	return i.watch.isBeginningUnseen || i.watch.hasLongGap || i.watch.isOutageCut
}

func costsForGroup(unread *failure.Span, asOf time.Time) []string {
	if unread == nil {
		return []string{notObserved}
	}

	partitions, sentence := "its partitions", groupGotNothing
	if len(unread.Partitions) > 0 {
		partitions = human.Counted(len(unread.Partitions), "partition")
	}
	if unread.IsOpen() {
		sentence = groupGetsNothing
	}
	length := unread.Length(asOf)
	return []string{fmt.Sprintf(sentence, unread.Name, partitions, length), partitions + " unread for " + length.String()}
}

// Harm words the loss and the outage of a [Impact.Share] of some partitions, whose number may be 0 if it is unknown. It is empty if the
// share has neither.
func (i *Impact) Harm(partitions int) string {
	var outages []string
	if !i.Outage.IsZero() || i.Outage.Unjudged > 0 {
		outages = i.describeOutage(partitions)
	}
	switch {
	case !i.Loss.IsZero():
		return withLoss(outages, i.Loss, i.Outage.Worst)[0]
	case len(outages) == 0:
		return ""
	case partitions == 1: // the reader knows which one
		return outages[len(outages)-1]
	}
	return outages[0]
}

// DescribeShare returns a sentence on the partitions that a screen shows, under a name such as "this topic". It is empty if it would only
// repeat the headline, or if their fate is unknown.
func (i *Impact) DescribeShare(name string, partitions int, includes func(admin.TopicPartition) bool) string {
	share := i.Share(includes)
	switch harm := share.Harm(partitions); {
	case share.Outage.Worst.Count == i.Outage.Worst.Count && share.Loss == i.Loss && share.Outage.Worst.Length() == i.Outage.Worst.Length():
		return ""
	case harm != "":
		return "In " + name + ", " + harm + "."
	case share.Outage.ByOtherCause > 0 || i.IsUnobserved() || i.Fault.Main().IsLate:
		return ""
	}
	return "In " + name + ", " + writesContinued + "."
}
