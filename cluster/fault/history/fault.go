package history

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

// faultsOf returns an entry for each node that the faults of a story have hit.
func (s *Source) faultsOf(story recovery.Story, events eventIndex) (all []Fault) {
	results := recovery.Conclude(recovery.View{Now: story.AsOf, Faults: story.Records}).Faults
	for i := range story.Records {
		r := &story.Records[i]
		if r.IsRenamed() {
			continue
		}

		whole := s.fault(story, r, results[i], events.of(r))
		if len(r.Nodes) == 1 {
			all = append(all, whole)
			continue
		}
		for n := range r.Nodes {
			own := r.OfNode(n)
			f := s.fault(story, &own, results[i], events.of(&own))
			f.Command, f.whole = whole.ID, &whole
			all = append(all, f)
		}
	}
	return all
}

// fault returns the entry of a record, with the result of its whole command. Its run has one case, without promises.
func (s *Source) fault(story recovery.Story, r *recovery.Record, result recovery.Fault, events []admin.Event) Fault {
	f := Fault{
		ID: r.ID(), At: r.Fault.At.In(s.Now.Location()), What: r.What(), By: r.Fault.By, OverAt: r.OverAt,
		Answer: result.Answer.String(), Remarks: result.Remarks(), result: result, isEndUnseen: r.Answer.IsEndUnseen,
	}
	isUnread := r.Outages.From.IsZero() && r.Open() && r.Detected == 0
	f.Unobserved = isUnread || r.Abandoned != "" || r.Answer.HasGap || slices.ContainsFunc(events, isOfMissedEvents)
	for i := range r.Clocks {
		f.ids = append(f.ids, r.Clocks[i].IDs()...)
	}
	if r.Fault.New == cluster.KindExit {
		f.By = cluster.Itself
	}
	if r.PausesFollower() {
		f.briefly = r.WhatBriefly()
	} else if r.Marked() {
		f.briefly = result.Names[0]
	}

	course := f.setState(r, events)
	f.Recovery = strings.Join(slices.Concat([]string{course, f.Answer}, describeWaits(r.Waits)), "; ") + "."
	all := append(f.addOutages(r.Outages, r.Answer.IsOfElections), r.Waits...)
	f.addWaits(r.Waits)

	end := cmp.Or(r.OverAt, r.AsOf)
	for _, w := range all {
		if w.End().After(end) {
			end = w.End() // clients may wait longer than the cluster
		}
	}
	played := play.Case{
		Name: f.What, Began: f.At, Ended: end, Steps: orders(events), Answers: []play.Answer{{Fault: result.What, Text: f.Answer}},
		Measured: measure.Seen(all, waits.Past(slices.Values(events)).With(r.Outages)),
		Timeline: slices.DeleteFunc(events, admin.Event.Internal), Story: story.Only(r),
	}
	f.Run = play.Run{
		ID: f.ID, Title: f.What, Recovery: f.Recovery, Course: course + ".", Cluster: s.Cluster, Began: f.At, Ended: f.OverAt, Planned: 1,
		Cases: []play.Case{played}, Remarks: f.Remarks,
	}
	if r.Fault.Setup != nil {
		f.Run.Setup = cluster.DescribeSetup(r.Fault.Setup)
	}
	return f
}

func isOfMissedEvents(e admin.Event) bool {
	return e.Kind == admin.KindObserver && e.Note != admin.AnswersAgain && (e.Subject == admin.EventsMissed || e.Subject == "cluster")
}

// setState returns the course of the fault as a sentence without its period.
func (f *Fault) setState(r *recovery.Record, events []admin.Event) string {
	took := r.OverAt.Sub(r.Fault.At)
	switch {
	case r.Open():
		f.State = Open
		return "Not recovered yet, after " + human.Seconds(max(r.AsOf.Sub(r.Fault.At), 0)) + ": " + r.Pending(r.AsOf).Long()
	case r.Abandoned != "":
		f.State = Unknown
	case r.IsReplaced && r.Marked(): // it may still have lasted
		f.State = Unknown
		return "The recovery is unknown, because " + r.Fault.Subject + " had another fault before"
	case r.IsReplaced:
		f.State, f.EndedBy = Ended, r.EndedBy
		return "Ended by " + r.EndedBy + " after " + human.Seconds(took)
	default:
		f.State, f.Took = Recovered, took.Milliseconds()
		f.isRebalance = slices.ContainsFunc(events, func(e admin.Event) bool { return e.Kind == admin.KindRecovered && e.Rebalance != "" })
		if r.IsOfCluster() && !r.Late {
			f.away = r.BackAfter()
		}
		return "Recovered: " + r.Course(r.AsOf).Long()
	}
	return human.Capital(r.Course(r.AsOf).Long())
}

// eventIndex finds the events of a fault.
type eventIndex struct {
	byFault map[string][]admin.Event
	byWait  map[waitKey][]admin.Event
}

type waitKey struct {
	client, does string
	at           waits.Partition
	from         int64
}

func keyOf(w waits.Wait) waitKey { return waitKey{w.Client, w.Does, w.Partition, w.From.UnixMilli()} }

func indexEvents(all []admin.Event) eventIndex {
	x := eventIndex{map[string][]admin.Event{}, map[waitKey][]admin.Event{}}
	for _, e := range all {
		if e.Kind == admin.KindWriteStall || e.Kind == admin.KindReadStall {
			key := keyOf(waits.Of(e))
			x.byWait[key] = append(x.byWait[key], e)
		} else if e.Fault != "" {
			x.byFault[e.Fault] = append(x.byFault[e.Fault], e)
		}
	}
	return x
}

// of returns the events that the timeline has assigned to a record, and those of its waits.
func (x eventIndex) of(r *recovery.Record) (all []admin.Event) {
	for i := range r.Clocks {
		for _, id := range r.Clocks[i].IDs() {
			all = append(all, x.byFault[id]...)
		}
	}
	all = slices.DeleteFunc(all, func(e admin.Event) bool { return !r.MayCause(e) })
	for _, w := range r.Waits {
		all = append(all, x.byWait[keyOf(w)]...)
	}
	slices.SortStableFunc(all, func(a, b admin.Event) int { return cmp.Compare(a.At.UnixMilli(), b.At.UnixMilli()) })
	return all
}

func (f *Fault) addWaits(all []waits.Wait) {
	for _, w := range all {
		f.Longest = max(f.Longest, w.Took().Milliseconds())
		f.clientWait = max(f.clientWait, w.Took())
		f.Clients = append(f.Clients, w.Client)
	}
	slices.Sort(f.Clients)
	f.Clients = slices.Compact(f.Clients)
}

// describeWaits names the longest waits, one for each client and direction.
func describeWaits(all []waits.Wait) (clauses []string) {
	const maxClauses = 3
	isNamed := map[[2]string]bool{}
	for _, w := range slices.SortedStableFunc(slices.Values(all), func(a, b waits.Wait) int { return cmp.Compare(b.Seconds, a.Seconds) }) {
		if key := [2]string{w.Client, w.Does}; !isNamed[key] && len(clauses) < maxClauses {
			isNamed[key] = true
			clauses = append(clauses, w.Client+" could not "+w.Does+" for "+human.Seconds(w.Took()))
		}
	}
	return clauses
}

// orders returns the faults as steps.
func orders(events []admin.Event) (steps []play.Step) {
	for _, e := range events {
		if e.Kind == admin.KindFault {
			steps = append(steps, play.Step{At: e.At, Text: order(e)})
		}
	}
	return steps
}

// order describes a fault by the command that causes it, if there is one.
func order(e admin.Event) string {
	text := e.Note
	switch e.New {
	case cluster.KindExit:
		text = strings.TrimSuffix(e.Subject+" exited on its own: "+e.Note, ": ")
	case string(cluster.Mark):
		text = e.Subject + ": " + e.Note
	}
	if e.By != "" {
		text += " (" + e.By + ")"
	}
	return text
}
