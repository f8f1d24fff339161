package wording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
)

const (
	foldFrom    = 4                      // minimum number of events in a line; fewer get a line each
	foldWithin  = 500 * time.Millisecond // longest time between two events of a line
	nodesFrom   = 3                      // minimum number of nodes in a line
	faultWithin = 6 * time.Second        // longest time between two events of a line during a fault: the sessions of a rack end one by one

	groupsWithin   = 10 * time.Second // the same for different groups, which are read every few seconds
	unsteadyWithin = time.Minute      // the same for a broker that answers and does not answer in turn

	RebalancesFrom   = 6 // the same for the events of a group; one rebalance has up to three
	rebalancesWithin = 2 * time.Minute
)

// Run is one line of a folded timeline. It has the indices of events that are the same for different partitions, groups or nodes, of
// brokers that answer and do not answer in turn, of a group that keeps rebalancing, or of a single event.
type Run []int

// Dated returns the index of the event that gives the line its time and place: the first one, but the last of a group's rebalances,
// and of the replicas that return.
func (r Run) Dated(events []admin.Event) int {
	first := &events[r[0]]
	if first.Kind() == admin.KindGroup || first.Kind() == admin.KindISR && isrChange(first) == backInSync {
		return r[len(r)-1]
	}
	return r[0]
}

// Of returns the events of the run.
func (r Run) Of(events []admin.Event) []admin.Event {
	picked := make([]admin.Event, len(r))
	for i, at := range r {
		picked[i] = events[at]
	}
	return picked
}

// Fold groups events into runs. Otherwise, the death of a rack would fill the timeline, and so would a slow broker.
func Fold(events []admin.Event, shown func(admin.Event) bool) []Run {
	var runs []Run
	open := map[likeness]int{} // positions in runs
	rebalances := repeated(events, shown)
	for i := range events {
		e := &events[i]
		if e.Kind() == admin.KindFault || e.Kind() == admin.KindJoined { // its effects are new, also if it is not shown
			maps.DeleteFunc(open, func(other likeness, _ int) bool { return other.kind == admin.KindLeader })
		}
		if all, ok := rebalances[i]; all != nil {
			runs = append(runs, all)
			continue
		} else if ok || !shown(*e) {
			continue
		}
		like, within := likenessOf(e)
		if at, isOpen := open[like]; isOpen && within > 0 && e.At.Sub(events[runs[at][len(runs[at])-1]].At) <= within {
			runs[at] = append(runs[at], i)
			continue
		}
		if e.Kind() == admin.KindFault { // its effects stay below it
			clear(open)
		}
		open[like] = len(runs)
		runs = append(runs, Run{i})
	}
	return splitShort(runs, events)
}

// splitShort gives a line to each event of a short run.
func splitShort(runs []Run, events []admin.Event) (lines []Run) {
	for _, run := range runs {
		if isWorthALine(run, events) {
			lines = append(lines, run)
		} else {
			lines = slices.AppendSeq(lines, slices.Chunk(run, 1))
		}
	}
	slices.SortFunc(lines, func(a, b Run) int { return cmp.Compare(a.Dated(events), b.Dated(events)) })
	return lines
}

func isWorthALine(run Run, events []admin.Event) bool {
	switch first := events[run[0]]; {
	case len(run) < nodesFrom:
		return false
	case ofBroker(first):
		return isOfDifferentNodes(run.Of(events)) || len(run) >= foldFrom && len(silences(run.Of(events))) > 1
	case slices.Contains(kindsOfNodes, first.Kind()):
		return isOfDifferentNodes(run.Of(events))
	case first.Kind() == admin.KindGroup && len(run) < RebalancesFrom:
		return isOfSeveralGroups(run.Of(events))
	}
	return len(run) >= foldFrom
}

func isOfDifferentNodes(events []admin.Event) bool {
	seen := map[string]bool{}
	for _, e := range events {
		if seen[e.Subject] || e.AnswersAgain() != events[0].AnswersAgain() {
			return false
		}
		seen[e.Subject] = true
	}
	return true
}

// repeated finds the groups that rebalance again and again, whatever happens in between. It returns each run at the index of its last
// event, and nil for its other events.
func repeated(events []admin.Event, shown func(admin.Event) bool) map[int]Run {
	found, open := map[int]Run{}, map[string]Run{}
	end := func(run Run) {
		if len(run) < RebalancesFrom {
			return
		}
		for _, i := range run {
			found[i] = nil
		}
		found[run[len(run)-1]] = run
	}
	for i := range events {
		e := &events[i]
		if e.Kind() != admin.KindGroup || e.GroupChanged().To == admin.GroupGone || movesCoordinator(e) || !shown(*e) {
			continue
		}
		run := open[e.Subject]
		if n := len(run); n > 0 && (e.At.Sub(events[run[n-1]].At) > rebalancesWithin || e.Fault != events[run[n-1]].Fault) {
			end(run)
			run = nil
		}
		open[e.Subject] = append(run, i)
	}
	for _, run := range open {
		end(run)
	}
	return found
}

// rebalancing describes the repeated rebalances of a group.
func rebalancing(events []admin.Event) EventText {
	last := events[len(events)-1]
	t := Describe(last)
	named := slices.DeleteFunc(slices.Clone(events), func(e admin.Event) bool { return e.Rebalance() == "" })
	t.What = fmt.Sprintf("%s after %d changes in %s", last.GroupChanged().To, len(events), human.Age(last.At.Sub(events[0].At)))
	t.Note = tally(named, func(e admin.Event) string { return e.Rebalance() })
	return t
}

// kindsOfNodes are the events that each node of a rack has during its fault.
var kindsOfNodes = []admin.Kind{
	admin.KindFault, admin.KindExit, admin.KindPaused, admin.KindSession, admin.KindStarted, admin.KindResumed, admin.KindJoined,
	admin.KindHealed, admin.KindRecovered, admin.KindFinding,
}

// likeness is the same for events that can share a line.
type likeness struct {
	kind       admin.Kind
	change     string
	isInternal bool
}

// likenessOf also returns the longest time between two such events, or 0 for an event that needs its own line.
func likenessOf(e *admin.Event) (likeness, time.Duration) {
	like := likeness{kind: e.Kind(), isInternal: e.Internal()}
	switch {
	case ofBroker(*e):
		like.change = "answers"
		return like, unsteadyWithin
	case e.Kind() == admin.KindISR:
		like.change = isrChange(e)
	case e.Found().Kind == admin.Down:
		like.change = e.Words().New
	case e.Kind() == admin.KindFinding && e.Found().Kind.Subject() == admin.OfGroup:
		like.change = e.Words().Old + " " + e.Words().New
		return like, groupsWithin
	case e.Kind() == admin.KindFinding:
		return likeness{}, 0
	case movesCoordinator(e):
		like.change = "coordinator"
		return like, groupsWithin
	case e.GroupChanged().IsNew(), e.GroupChanged().To == admin.GroupGone:
		like.change = "listed " + e.GroupChanged().To
		return like, groupsWithin
	case e.Kind() == admin.KindLeader, e.Kind() == admin.KindOffline, e.Kind() == admin.KindBelowMinISR:
	case e.Fault == "", !slices.Contains(kindsOfNodes, e.Kind()), e.Kind() == admin.KindFault && e.Faulted().AllNodes == "":
		return likeness{}, 0
	case e.Kind() == admin.KindFault, e.Kind() == admin.KindExit:
		like.change = e.Words().New + " " + e.Faulted().AllNodes
	}
	if e.Fault == "" {
		return like, foldWithin
	}
	return like, faultWithin
}

const backInSync = "replicas are back in sync"

func isrChange(e *admin.Event) string {
	d := e.ISRChanged()
	switch cmp.Compare(max(len(d.After), 1), max(len(d.Before), 1)) { // the last replica keeps its own words
	case -1:
		return "replicas left the ISR"
	case 1:
		return backInSync
	}
	return d.Why
}

// describeISRChanges names the broker if a single one has left all ISRs.
func describeISRChanges(events []admin.Event) string {
	dropped := func(e *admin.Event) string {
		before, after := e.ISRs()
		return admin.IDs(slices.DeleteFunc(before, func(id int32) bool { return slices.Contains(after, id) }))
	}
	if id := dropped(&events[0]); id != "" && admin.ParseBroker(id) >= 0 && distinct(events, dropped) == 1 {
		return admin.NodeName(admin.ParseBroker(id)) + " left the ISR"
	}
	return isrChange(&events[0])
}

// ofNodes describes the same event of several nodes by the last one.
func ofNodes(events []admin.Event) EventText {
	last := events[len(events)-1]
	var names []string
	for _, e := range events {
		names = append(names, e.Subject)
	}
	all := last
	all.Subject = impact.NameNodes(names)
	t := Describe(all)
	t.Note = strings.Join(names, ", ")
	switch last.Kind() {
	case admin.KindFinding:
		t.What = cmp.Or(last.Words().New, t.What)
	case admin.KindStarted:
		t.What = "started"
	case admin.KindFault:
		t.What = strings.Replace(t.What, last.Subject, last.Faulted().AllNodes, 1)
	}
	return t
}

// distinct returns the number of different values in events.
func distinct(events []admin.Event, of func(*admin.Event) string) int {
	seen := map[string]bool{}
	for i := range events {
		seen[of(&events[i])] = true
	}
	return len(seen)
}

// DescribeAll returns the words for the events of a run.
func DescribeAll(events []admin.Event) EventText {
	t := Describe(events[0])
	if len(events) == 1 {
		return t
	}
	if isOfSeveralGroups(events) {
		return ofGroups(events)
	}
	if slices.Contains(kindsOfNodes, events[0].Kind()) || ofBroker(events[0]) && isOfDifferentNodes(events) {
		return ofNodes(events)
	}
	if events[0].Kind() == admin.KindObserver {
		return unsteady(events)
	}
	if events[0].Kind() == admin.KindGroup {
		return rebalancing(events)
	}
	t.Subject = human.Counted(distinct(events, func(e *admin.Event) string { return e.Subject }), "partition")
	former := phrases.FormerLeader(events[0])
	if n := distinct(events, func(e *admin.Event) string { return e.Former() }); n > 1 {
		former = human.Counted(n, "broker")
	}
	switch events[0].Kind() {
	case admin.KindLeader:
		t.What = "leaders moved to " + tally(events, func(e admin.Event) string { return e.Next() })
	case admin.KindISR:
		t.What = t.Note
		if slices.ContainsFunc(events, func(e admin.Event) bool { return e.ISRChanged().Why != events[0].ISRChanged().Why }) {
			t.What = describeISRChanges(events)
		}
	case admin.KindOffline:
		t.What = "offline, last leader " + former
	case admin.KindBelowMinISR:
		t.What = "below min ISR"
	}
	t.Note = "in " + tally(events, func(e admin.Event) string {
		topic, _, _ := strings.Cut(e.Subject, "/")
		return topic
	})
	return t
}

// ofBroker reports whether an event says that a broker answers, or does not.
func ofBroker(e admin.Event) bool {
	return e.Kind() == admin.KindObserver && e.Broker() >= 0
}

// silences returns the events of brokers that no longer answer.
func silences(events []admin.Event) []admin.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e admin.Event) bool { return e.AnswersAgain() })
}

// unsteady describes brokers that answered and did not answer in turn.
func unsteady(events []admin.Event) EventText {
	silent := silences(events)
	last := events[len(events)-1]
	t := Describe(last)
	t.Note = ""
	if distinct(silent, func(e *admin.Event) string { return e.Subject }) > 1 {
		t.Subject, t.Note = "several brokers", tally(silent, func(e admin.Event) string { return e.Subject })
	}
	t.What = fmt.Sprintf("no answer %d times in %s", len(silent), human.Age(last.At.Sub(events[0].At)))
	if !last.AnswersAgain() {
		t.What += ", silent now"
	}
	return t
}

// tallied is the number of names in a tally.
const tallied = 3

// tally returns "broker-2 (6), broker-3 (5)", the most frequent first.
func tally(events []admin.Event, of func(admin.Event) string) string {
	counts := map[string]int{}
	for _, e := range events {
		counts[of(e)]++
	}
	names := slices.Sorted(maps.Keys(counts))
	if len(names) == 1 && (events[0].Kind() != admin.KindGroup || movesCoordinator(&events[0])) { // the subject has the count
		return names[0]
	}
	slices.SortStableFunc(names, func(a, b string) int { return counts[b] - counts[a] })
	for i, name := range names {
		names[i] = fmt.Sprintf("%s (%d)", name, counts[name])
	}
	if more := len(names) - tallied; more > 0 {
		names = append(names[:tallied], human.More(more, ""))
	}
	return strings.Join(names, ", ")
}
