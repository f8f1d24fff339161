package impact

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// Clients returns the second line of a result, or "". Measured clients come first. For the others, only silence is evidence: of a
// partition, if it clearly outlasts the outage, or else of a group.
func (i *Impact) Clients() string {
	if !IsOfCluster(i.Fault.Main()) && i.Absence == nil { // the headline has them
		return ""
	}
	if sentence := describeSlowest(i.Spans.In(failure.Waiting...), i.AsOf, ""); sentence != "" {
		return sentence
	}
	if sentence := i.NoRecords(); sentence != "" {
		return sentence
	}
	return describeNoCommit(i.Groups(), i.AsOf)
}

// describeSlowest has the length of the wait, unless other words are given for it.
func describeSlowest(all failure.Spans, asOf time.Time, length string) string {
	slowest := all.Longest(asOf)
	if slowest == nil {
		return ""
	}

	name := cmp.Or(slowest.Name, "A client")
	switch hasOthers := len(all.Of(slowest.Name)) < len(all); {
	case hasOthers && slowest.Name == "":
		name = "The slowest client"
	case hasOthers:
		name = "The slowest client, " + name + ","
	}
	return describeWait(name, slowest, cmp.Or(length, slowest.Length(asOf).String())) + "."
}

func describeWait(client string, s *failure.Span, length string) string {
	if s.IsOpen() {
		return fmt.Sprintf(cannot, client, s.Wait.Does, length)
	}
	return fmt.Sprintf(couldNot, client, s.Wait.Does, length)
}

// silentPartitions returns the spans without records that the outage does not explain. Clients need about a second to find a new leader.
func (i *Impact) silentPartitions() failure.Spans {
	outage := i.Outage.Worst.Longest
	return i.Spans.In(failure.NoRecords).Where(func(s *failure.Span) bool {
		return !outage.IsOpen && s.Length(i.AsOf).Min > outage.Length().Likely+time.Second
	})
}

// NoRecords returns a sentence on the partitions that have got no records for much longer than the outage, or "".
func (i *Impact) NoRecords() string {
	silent := i.silentPartitions()
	longest := silent.Longest(i.AsOf)
	if longest == nil {
		return ""
	}

	subject, length := longest.Name, longest.Length(i.AsOf).String()
	if len(silent) > 1 {
		subject = human.Counted(len(silent), "partition")
	}
	if isExact := length == human.Seconds(longest.Length(i.AsOf).Likely); isExact && len(silent) > 1 {
		length = "up to " + length
	}
	if longest.IsOpen() {
		length += soFar
	}
	return fmt.Sprintf(gotNoRecords, subject, length)
}

// Groups returns the longest pause of each group's commits. The group whose coordinator the user has named comes first, and then the worst.
func (i *Impact) Groups() failure.Spans {
	role, aimed, _ := strings.Cut(i.Fault.Main().Event.Faulted().Role, ":")
	rank := func(s failure.Span) time.Duration {
		if role == "group-coordinator" && s.Name == aimed {
			return failure.Unlimited
		}
		return s.Length(i.AsOf).Likely
	}

	pauses := i.Spans.In(failure.NoCommit)
	slices.SortStableFunc(pauses, func(a, b failure.Span) int { return cmp.Compare(rank(b), rank(a)) })
	return firstOfEach(pauses)
}

// firstOfEach returns the first span of each group.
func firstOfEach(spans failure.Spans) failure.Spans {
	isListed := map[string]bool{}
	return spans.Where(func(s *failure.Span) bool {
		isFirst := !isListed[s.Name]
		isListed[s.Name] = true
		return isFirst
	})
}

func describeNoCommit(groups failure.Spans, asOf time.Time) string {
	if len(groups) == 0 {
		return ""
	}
	return fmt.Sprintf(madeNoCommit, groups[0].Name, groups[0].Length(asOf))
}

// Hang returns the warning that clients can wait longer than the partitions failed. It is empty unless a broker hangs beyond its
// session, and also if the second line shows how long clients have waited.
func (i *Impact) Hang() string {
	isShown := len(i.Spans.In(failure.Waiting...)) > 0 || len(i.silentPartitions()) > 0
	if isShown || !hangsLong(i.whole, i.Fault.Main()) {
		return ""
	}
	return clientsCanHang
}

// hangsLong also holds for a broker that was cut off and replaced: it does not learn of that, and keeps its clients waiting.
func hangsLong(f failure.Failure, t *failure.Target) bool {
	wasReplaced := t.Event.Broker() >= 0 && CourseOf(t) == fault.Isolated && !f.Detection(t).IsZero()
	return Hangs(t) && !wasUnnoticed(f, t) || wasReplaced
}

// Coverage says whether any client could have reported a wait.
type Coverage string

// The values of a coverage, in the words of a cell.
const (
	Measured    Coverage = ""
	OnlyProxy   Coverage = "none seen by the proxy"
	NotMeasured Coverage = "not measured"
)

// Coverage returns [Measured] if a test client has written to the partitions that failed, or if that is unknown.
func (i *Impact) Coverage() Coverage {
	t := i.Fault.Main()
	setup := t.Event.Faulted().Setup
	if setup == nil || !IsOfCluster(t) || len(i.Spans.In(failure.Waiting...)) > 0 {
		return Measured
	}

	stopped := append(i.Outages.Spans(), i.Spans.In(failure.Unknown)...).WithoutInternal()
	written := stopped.OfPartitions(func(at admin.TopicPartition) bool { return slices.Contains(setup.Written, at.Topic) })
	switch {
	case len(written) > 0, len(stopped) == 0 && len(setup.Written) > 0:
		return Measured
	case setup.HasProxy:
		return OnlyProxy
	}
	return NotMeasured
}

// WorseFirst sorts the open waits before the others, and then the longest first.
func WorseFirst(a, b waits.Wait) int {
	switch {
	case a.Open == b.Open:
		return cmp.Compare(b.Seconds, a.Seconds)
	case a.Open:
		return -1
	}
	return 1
}

// Worst returns the worst wait of each client for writes and for reads, the writers first, and then by name.
func Worst(all []waits.Wait) []waits.Wait {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b waits.Wait) int {
		return cmp.Or(cmp.Compare(b.Does, a.Does), cmp.Compare(a.Client, b.Client), WorseFirst(a, b))
	})
	return slices.CompactFunc(all, func(a, b waits.Wait) bool { return a.Client == b.Client && a.Does == b.Does })
}
