package impact

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/library"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// Why returns the sentences that explain the headline. An ordinary failover needs none but that of its [Impact.Timeout].
func (i *Impact) Why() []string {
	restart, rest := whyLonger(i)
	all := []string{i.Exit(), whyLost(i), i.WhyNoCoordinator(), i.WhyStopped(), i.NameOthers(), restart, rest}
	if lost := i.Spans.In(failure.NoQuorum).Longest(i.AsOf); lost != nil && !i.Outage.IsZero() { // otherwise the headline has it
		all = append(all, human.Sentence(i.describeNoQuorum(lost)))
	}
	if election := i.Spans.In(failure.Electing).Last(); election != nil && !election.IsOpen() && len(i.Spans.In(failure.NoQuorum)) == 0 {
		all = append(all, fmt.Sprintf(quorumElected, election.Length(i.AsOf)))
	}
	return withoutEmpty(all)
}

func withoutEmpty(all []string) []string {
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

// Exit returns why the node has exited on its own, or "".
func (i *Impact) Exit() string {
	if reason := exitReason(i.Fault.Main()); reason != "" {
		return fmt.Sprintf(exited, i.Fault.Main().Node(), strings.TrimSuffix(reason, "."))
	}
	return ""
}

// whyLost names an unclean election. For a node whose log kdrill cannot read, it also names a loss that is only possible.
func whyLost(i *Impact) (sentence string) {
	for _, l := range i.Fault.Losses() {
		switch {
		case l.UncleanLeader != "" && !i.Loss.IsZero():
			return fmt.Sprintf(uncleanElection, l.UncleanLeader)
		case !i.Loss.IsZero():
		case l.UncleanLeader != "":
			return fmt.Sprintf(mayHaveLost, l.UncleanLeader)
		case IsMarked(i.Fault.Main()):
			sentence = mayHaveLostWeak
		}
	}
	return sentence
}

// WhyLost returns the unclean election that has lost records, or "".
func (i *Impact) WhyLost() string {
	if i.Loss.IsZero() {
		return ""
	}
	return whyLost(i)
}

// WhyStopped returns the reason for the worst outages. It is empty for an ordinary failover.
func (i *Impact) WhyStopped() string {
	reason := i.Outage.Reason
	if reason == "" && i.Fault.Main().IsOfFollower && !i.Outage.IsZero() {
		reason = failure.AwaitsFollower
	}

	var lacked []string
	for _, s := range i.Outages.WithoutInternal().Spans().In(reason) {
		if s.IsOpen() || !i.Outage.Worst.Longest.IsOpen {
			lacked = append(lacked, s.Nodes...)
		}
	}
	slices.Sort(lacked)
	lacked = slices.Compact(lacked)
	nodes := human.Some(lacked, 3)

	switch {
	case awaitedQuorum(i):
		return fmt.Sprintf(lackedQuorum, quorumName(i.Fault.Main()))
	case reason == failure.Offline:
		return noneInSync
	case reason == failure.UnawareLeader:
		return leaderUnaware
	case len(lacked) == 0:
	case reason == failure.TooFewInSync:
		return fmt.Sprintf(tooFewInSync, nodes)
	case reason == failure.AwaitsFollower && len(lacked) > 1:
		return fmt.Sprintf(awaitedSeveral, nodes)
	case reason == failure.AwaitsFollower:
		return fmt.Sprintf(awaitedFollower, nodes)
	}
	return ""
}

// awaitedQuorum reports whether the loss of the quorum has prolonged the worst outage, or is about to: it has only just begun without one.
func awaitedQuorum(i *Impact) bool {
	o := &i.Outage.Worst.Longest
	isYoung := o.IsOpen && o.Length().Likely <= time.Second
	return o.NoQuorum != nil || (isYoung && len(i.whole.Spans.In(failure.NoQuorum).Open()) > 0)
}

// Timeout is the setting that the cluster or a group has to await after a fault. It is zero if there is none, or if it is unknown.
type Timeout struct {
	Name           string
	Value, Default time.Duration // Apache's default
	try            string        // the command that repeats the fault with that default
	isReplicaLag   bool
}

// Timeout returns the timeout on which the length of the outage depends.
func (i *Impact) Timeout() (timeout Timeout) {
	t := i.Fault.Main()
	setup, detected := t.Event.Faulted().Setup, i.whole.Detection(t)
	wasAway := !detected.IsZero() && detected.Moment().Before(t.Event.At) && !t.IsLate
	switch course := CourseOf(t); {
	case setup == nil, course == fault.Controlled, wasAway, wasUnnoticed(i.whole, t), awaitedQuorum(i):
	case IsOfConsumer(t):
		const try = "kdrill client start --like java"
		timeout = Timeout{Name: "consumer's session timeout", Value: setup.Session, Default: library.Named("java").SessionTimeout, try: try}
	case t.Event.Broker() < 0:
	case course != fault.KeepsMembership || !detected.IsZero() && !t.IsOfFollower:
		timeout = Timeout{Name: "session timeout", Value: setup.Session, Default: cluster.DefaultSession(cluster.Metadata(setup.Mode))}
	case !i.Outage.IsZero():
		timeout = Timeout{Name: "replica lag timeout", Value: setup.ReplicaLag, Default: cluster.ReplicaLag.Default(), isReplicaLag: true}
	}

	if timeout.Value == 0 {
		return Timeout{}
	}
	if timeout.try == "" && setup.Timing == string(cluster.Brisk) {
		timeout.try = "kdrill up --cluster apache --timing apache"
	}
	return timeout
}

// IsShortened reports whether the timeout is shorter than Apache's default.
func (t Timeout) IsShortened() bool { return t.Value < t.Default }

// Sentence is empty for the zero value.
func (t Timeout) Sentence() string {
	switch t.Value {
	case 0:
		return ""
	case t.Default:
		return fmt.Sprintf(timeoutIs, t.Name, human.ExactSeconds(t.Value))
	}
	return fmt.Sprintf(shorterTimeout, t.Name, human.ExactSeconds(t.Value), human.ExactSeconds(t.Default))
}

// Label is for a frame or a cell: "session timeout 2 s; Apache's default is 18 s". It is empty for the zero value.
func (t Timeout) Label() string {
	switch t.Value {
	case 0:
		return ""
	case t.Default:
		return t.Name + " " + human.ExactSeconds(t.Value) + ", Apache's default"
	}
	return t.Name + " " + human.ExactSeconds(t.Value) + "; Apache's default is " + human.ExactSeconds(t.Default)
}

// Advice returns how to repeat the fault with Apache's default, or "".
func (t Timeout) Advice() string {
	if !t.IsShortened() || t.try == "" {
		return ""
	}
	return "To rehearse with Apache's timeouts, run: " + t.try
}

// Timeouts returns the sentence on each timeout of some faults once, with its advice.
func Timeouts(all []Impact) (sentences []string) {
	for n := range all {
		timeout := all[n].Timeout()
		if text := strings.TrimSpace(timeout.Sentence() + " " + timeout.Advice()); text != "" && !slices.Contains(sentences, text) {
			sentences = append(sentences, text)
		}
	}
	return sentences
}

// Rest returns what has happened to the partitions that the headline does not count.
func Rest(i *Impact) (all []string) {
	o := i.Outage
	other := func(n int) string { return human.Counted(n, "other partition") }
	if o.Shorter.Count > 0 {
		all = append(all, fmt.Sprintf(othersStopped, o.Shorter.Length(), other(o.Shorter.Count)))
	}
	if o.CutOff.Count > 0 {
		all = append(all, human.Sentence(fmt.Sprintf(cutOffLeader, other(o.CutOff.Count), o.CutOff.lengthSoFar())))
	}
	if o.Unjudged > 0 && !o.IsZero() {
		all = append(all, human.Sentence(fmt.Sprintf(stateUnknown, other(o.Unjudged))))
	}
	all = append(all, describeOtherFailures(o)...)
	if o.Internal > 0 {
		all = append(all, human.Counted(o.Internal, "partition")+" of internal topics failed, too.")
	}

	switch worked := i.Fault.Partitions - o.Worst.Count - o.Shorter.Count - o.CutOff.Count - o.Unjudged - o.ByOtherCause; {
	case o.IsZero() || i.IsUnobserved() || worked <= 0:
	case worked == 1:
		all = append(all, fmt.Sprintf(othersKeptWorking, "partition"))
	default:
		all = append(all, fmt.Sprintf(othersKeptWorking, human.Counted(worked, "partition")))
	}
	return all
}

// describeOtherFailures returns the sentences on the partitions whose outages the fault had no part in.
func describeOtherFailures(o Outage) (all []string) {
	noun := "other partition"
	if o.IsZero() {
		noun = "partition"
	}
	if o.Earlier > 0 && !o.IsZero() { // otherwise the headline has them
		all = append(all, fmt.Sprintf(failedEarlier, human.Counted(o.Earlier, noun)))
	}
	if later := o.ByOtherCause - o.Earlier; later > 0 {
		all = append(all, fmt.Sprintf(failedLater, human.Counted(later, noun)))
	}
	return all
}

// Limits returns what the figures of a fault leave out.
func Limits(i *Impact) (all []string) {
	t := i.Fault.Main()
	if i.IsUnobserved() {
		all = append(all, notWatched)
	} else if t.IsLate {
		all = append(all, noticedLate)
	}
	if hangsLong(i.whole, t) {
		all = append(all, clientsCanHang+" That is "+fault.Unanswered()+".")
	}
	if i.Coverage() == Measured {
		return all
	}
	if t.IsOfFollower && !i.Outage.IsZero() && i.Outage.Worst.Count < i.Fault.Partitions {
		all = append(all, neighboursWait)
	}
	return append(all, notMeasured)
}

// Remarks returns all sentences beside the headline and the course.
func Remarks(i *Impact) []string {
	all := []string{i.Clients()}
	if commits := describeNoCommit(i.Groups(), i.AsOf); commits != all[0] {
		all = append(all, commits)
	}
	return withoutEmpty(slices.Concat(all, i.Why(), Rest(i), Limits(i), Timeouts([]Impact{*i})))
}

// TopicsOf returns the user's topics that have suffered, the worst first.
func TopicsOf(i *Impact) (topics []string) {
	harm := map[string]time.Duration{}
	for _, o := range i.Outages.WithoutInternal() {
		if o.IsNotable() {
			harm[o.Partition.Topic] = max(harm[o.Partition.Topic], o.Length().Likely)
		}
	}
	for partition := range failure.ByPartition(i.Fault.Losses()) {
		at, _ := admin.ParsePartition(partition)
		harm[at.Topic] = failure.Unlimited
	}
	return slices.SortedFunc(maps.Keys(harm), func(s, t string) int { return cmp.Or(cmp.Compare(harm[t], harm[s]), cmp.Compare(s, t)) })
}
