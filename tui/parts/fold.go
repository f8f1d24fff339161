package parts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

const (
	foldFrom   = 4                      // minimum number of events in a line; fewer get a line each
	foldWithin = 500 * time.Millisecond // longest time between two events of a line

	unsteadyWithin = time.Minute // the same for a broker that answers and does not answer in turn

	rebalancesFrom   = 6 // the same for the events of a group; one rebalance has up to three
	rebalancesWithin = 2 * time.Minute
)

// Run is one line of a folded timeline. It has the indices of consecutive events that are the same for different partitions, of brokers that answer
// and do not answer in turn, of a group that keeps rebalancing, or of a single event.
type Run []int

// Dated returns the index of the event that gives the line its time and place: the first one, but the last of a group's rebalances.
func (r Run) Dated(events []admin.Event) int {
	if events[r[0]].Kind == admin.KindGroup {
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

// Fold groups events into runs. Otherwise, the death of a broker that leads a thousand partitions would fill the timeline, and so would a slow one.
func Fold(events []admin.Event, shown func(admin.Event) bool) []Run {
	var runs []Run
	flush := func(run Run) {
		if len(run) >= foldFrom && (!ofBroker(events[run[0]]) || len(silences(run.Of(events))) > 1) {
			runs = append(runs, run)
			return
		}
		for _, i := range run {
			runs = append(runs, Run{i})
		}
	}
	var run Run
	rebalances := repeated(events, shown)
	for i, e := range events {
		if all, ok := rebalances[i]; ok && all != nil {
			flush(run)
			run, runs = nil, append(runs, all)
			continue
		} else if ok || !shown(e) {
			continue
		}
		if len(run) > 0 && !alike(events[run[len(run)-1]], e) {
			flush(run)
			run = nil
		}
		run = append(run, i)
	}
	flush(run)
	return runs
}

// repeated finds the groups that rebalance again and again, whatever happens in between. It returns each run at the index of its last event, and nil
// for its other events.
func repeated(events []admin.Event, shown func(admin.Event) bool) map[int]Run {
	found, open := map[int]Run{}, map[string]Run{}
	end := func(run Run) {
		if len(run) < rebalancesFrom {
			return
		}
		for _, i := range run {
			found[i] = nil
		}
		found[run[len(run)-1]] = run
	}
	for i := range events {
		e := &events[i]
		if e.Kind != admin.KindGroup || e.New == "gone" || strings.HasPrefix(e.New, "broker-") || !shown(*e) {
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
	var named []admin.Event
	for _, e := range events {
		if _, who, ok := strings.Cut(e.Note, ": "); ok {
			named = append(named, admin.Event{Note: who})
		}
	}
	t.What = fmt.Sprintf("%s after %d changes in %s", last.New, len(events), human.Age(last.At.Sub(events[0].At)))
	t.Note = tally(named, func(e admin.Event) string { return e.Note })
	return t
}

// alike reports whether two events can share a line.
func alike(a, b admin.Event) bool {
	if ofBroker(a) && ofBroker(b) {
		return a.Fault == b.Fault && b.At.Sub(a.At) <= unsteadyWithin
	}
	if a.Kind != b.Kind || a.Fault != b.Fault || a.Internal() != b.Internal() || b.At.Sub(a.At) > foldWithin {
		return false
	}
	switch b.Kind {
	case admin.KindLeader, admin.KindOffline:
		return a.Old == b.Old
	case admin.KindISR:
		return a.Note == b.Note
	case admin.KindBelowMinISR:
		return true
	}
	return false
}

// DescribeAll returns the words for the events of a run.
func DescribeAll(events []admin.Event) EventText {
	t := Describe(events[0])
	if len(events) == 1 {
		return t
	}
	if events[0].Kind == admin.KindObserver {
		return unsteady(events)
	}
	if events[0].Kind == admin.KindGroup {
		return rebalancing(events)
	}
	t.Subject = fmt.Sprintf("%d partitions", len(events))
	switch events[0].Kind {
	case admin.KindLeader:
		t.What = t.What[:len(t.What)-len(events[0].New)] + tally(events, func(e admin.Event) string { return e.New })
	case admin.KindISR:
		t.What = t.Note
	case admin.KindOffline:
		t.What = "offline, " + cmp.Or(events[0].Old, "no broker") + " led them"
	case admin.KindBelowMinISR:
		t.What = "below min ISR"
	}
	t.Note = tally(events, func(e admin.Event) string {
		topic, _, _ := strings.Cut(e.Subject, "/")
		return topic
	})
	return t
}

// ofBroker reports whether an event says that a broker answers, or does not.
func ofBroker(e admin.Event) bool {
	return e.Kind == admin.KindObserver && strings.HasPrefix(e.Subject, "broker-")
}

// silences returns the events of brokers that no longer answer.
func silences(events []admin.Event) []admin.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e admin.Event) bool { return e.Note == admin.AnswersAgain })
}

// unsteady describes brokers that answered and did not answer in turn.
func unsteady(events []admin.Event) EventText {
	silent := silences(events)
	last := events[len(events)-1]
	t := Describe(last)
	t.Note = ""
	if who := tally(silent, func(e admin.Event) string { return e.Subject }); strings.Contains(who, ", ") {
		t.Subject, t.Note = "several brokers", who
	}
	t.What = fmt.Sprintf("no answer %d times in %s", len(silent), human.Age(last.At.Sub(events[0].At)))
	if last.Note != admin.AnswersAgain {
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
	slices.SortStableFunc(names, func(a, b string) int { return counts[b] - counts[a] })
	for i, name := range names {
		names[i] = fmt.Sprintf("%s (%d)", name, counts[name])
	}
	if more := len(names) - tallied; more > 0 {
		names = append(names[:tallied], fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}
