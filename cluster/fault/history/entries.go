package history

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

// entriesOf returns an entry for each node that the faults of a failure have hit.
func (s *Source) entriesOf(f failure.Failure, events eventIndex) (all []Entry) {
	for _, command := range impact.All(f) {
		if impact.IsRestated(command.Fault) {
			continue
		}

		whole := s.entry(f, &command, command, events)
		if len(command.Fault.Targets) == 1 {
			all = append(all, whole)
			continue
		}
		for n := range command.Fault.Targets {
			own := s.entry(f, &command, command.OfTarget(n), events)
			own.Command, own.whole = whole.ID, &whole
			all = append(all, own)
		}
	}
	return all
}

// entry returns the entry of a command, or of its own part with one node. Its run has one case, without promises.
func (s *Source) entry(f failure.Failure, command *impact.Impact, own impact.Impact, index eventIndex) Entry {
	part, t := own.Fault, own.Fault.Main()
	clients := command.Spans.Waits(f.AsOf) // they have waited for all nodes that failed together
	if t.Event.Faulted().Turn > 0 {
		clients = own.Spans.Waits(f.AsOf)
	}

	events := index.of(part, clients)
	e := Entry{
		ID: part.ID(), At: part.Begin().In(s.Now.Location()), What: impact.What(part), By: t.Event.By, OverAt: part.End().At,
		Answer: command.Cost(), Remarks: impact.Remarks(command), impact: command,
		Unobserved: own.IsUnobserved() || part.End().Unmeasured != "" || slices.ContainsFunc(events, isOfMissedEvents),
	}
	for i := range part.Targets {
		e.ids = append(e.ids, part.Targets[i].IDs()...)
	}
	if cluster.VerbOf(t.Event) == cluster.OwnExit {
		e.By = cluster.Itself
	}
	if t.IsOfFollower || impact.IsMarked(t) {
		e.briefly = own.Names[max(len(own.Names)-2, 0)]
	}

	course := own.Course(f.AsOf).Sentence
	e.setState(f, &own)
	e.Recovery = strings.TrimSpace(course + " " + human.Sentence(e.Answer) + " " + command.Clients())
	e.addWaits(clients)
	e.addFigures(command, &own)
	all := append(e.addOutages(command, &own), clients...)

	end := cmp.Or(e.OverAt, f.AsOf)
	for _, w := range all {
		end = failure.Later(end, w.End()) // clients may wait longer than the cluster
	}
	played := play.Case{
		Name: e.What, Began: e.At, Ended: end, Steps: orders(events), Answers: []play.Answer{{Fault: command.Names[0], Text: e.Answer}},
		Measured: measure.Seen(all, waits.Past(slices.Values(events)).With(own.Outages.Spans().ForWaits())),
		Timeline: slices.DeleteFunc(events, admin.Event.Internal), Failure: f.Alone(part),
	}
	e.Run = play.Run{
		ID: e.ID, Title: e.What, Recovery: e.Recovery, Course: course, Cluster: s.Cluster, Began: e.At, Ended: e.OverAt, Planned: 1,
		Cases: []play.Case{played}, Remarks: e.Remarks,
	}
	if t.Event.Faulted().Setup != nil {
		e.Run.Setup = cluster.DescribeSetup(t.Event.Faulted().Setup)
	}
	return e
}

func isOfMissedEvents(e admin.Event) bool {
	return e.Kind() == admin.KindObserver && !e.AnswersAgain() && (e.Subject == admin.EventsMissed || e.Subject == "cluster")
}

func (f *Entry) setState(whole failure.Failure, own *impact.Impact) {
	switch t, end := own.Fault.Main(), own.Fault.End(); {
	case own.Fault.IsOpen():
		f.State = Open
	case end.Unmeasured != "", end.Next != nil && impact.IsMarked(t): // a marked fault may still have lasted
		f.State = Unknown
	case end.Next != nil:
		f.State, f.EndedBy = Ended, end.Next.Fault
	default:
		f.State, f.Took, f.isRebalance = Recovered, end.At.Sub(own.Fault.Begin()).Milliseconds(), impact.HasRebalanced(whole, t)
		if away, hasReturned := own.Away(); hasReturned && impact.IsOfCluster(t) && !t.IsLate && !impact.KindOf(t).KeepsRunning {
			f.away = away.String()
		}
	}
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
		if e.Kind() == admin.KindWriteStall || e.Kind() == admin.KindReadStall {
			key := keyOf(waits.Of(e))
			x.byWait[key] = append(x.byWait[key], e)
		} else if e.Fault != "" {
			x.byFault[e.Fault] = append(x.byFault[e.Fault], e)
		}
	}
	return x
}

// of returns the events that the timeline has assigned to a fault, and those of some waits.
func (x eventIndex) of(f *failure.Fault, clients []waits.Wait) (all []admin.Event) {
	for i := range f.Targets {
		for _, id := range f.Targets[i].IDs() {
			all = append(all, x.byFault[id]...)
		}
	}
	all = slices.DeleteFunc(all, func(e admin.Event) bool { return !f.MayCause(e) })
	for _, w := range clients {
		all = append(all, x.byWait[keyOf(w)]...)
	}
	slices.SortStableFunc(all, func(a, b admin.Event) int { return cmp.Compare(a.At.UnixMilli(), b.At.UnixMilli()) })
	return all
}

func (f *Entry) addWaits(all []waits.Wait) {
	for _, w := range all {
		f.Longest = max(f.Longest, w.Took().Milliseconds())
		f.clientWait = max(f.clientWait, w.Took())
		f.Clients = append(f.Clients, w.Client)
	}
	slices.Sort(f.Clients)
	f.Clients = slices.Compact(f.Clients)
}

// orders returns the faults as steps.
func orders(events []admin.Event) (steps []play.Step) {
	for _, e := range events {
		if e.Kind() == admin.KindFault {
			steps = append(steps, play.Step{At: e.At, Text: order(e)})
		}
	}
	return steps
}

// order describes a fault by the command that causes it, if there is one.
func order(e admin.Event) string {
	text := e.Faulted().Text
	switch cluster.VerbOf(e) {
	case cluster.OwnExit:
		text = strings.TrimSuffix(e.Subject+" exited on its own: "+text, ": ")
	case cluster.Mark:
		text = e.Subject + ": " + text
	}
	if e.By != "" {
		text += " (" + e.By + ")"
	}
	return text
}
