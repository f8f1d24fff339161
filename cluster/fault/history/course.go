package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/failure"
	"kdrill/admin/phrases"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// milestone is an event, or several of one kind at about one time.
type milestone struct {
	at     time.Time
	text   string
	kind   admin.Kind
	others int
}

// course returns the events, with the changes of leaders and ISRs folded as on the Overview.
func (i *Incident) course() *document.Table {
	t := document.NewTable(tabular.Figure.Titled("time"), tabular.Text.Titled("event"))
	if i.failure.IsZero() {
		return t
	}

	all := foldEvents(i.events)
	waves := new(diff.Waves).Of(i.events, i.snapshot)
	slices.SortStableFunc(waves, func(a, b diff.Wave) int { return int(a.Kind - b.Kind) })
	for _, w := range waves {
		all = append(all, milestone{at: w.At, text: w.Lead + human.Count(int64(w.Partitions)) + " " + w.Text})
	}
	for n := range i.impacts {
		if f := &i.impacts[n]; f.Fault.Main().IsOfFollower { // its events lack elections, because it causes none
			all = append(all, newLeaders(f.LeaderChanges())...)
		}
	}
	all = append(all, i.healings()...)
	slices.SortStableFunc(all, func(a, b milestone) int { return a.at.Compare(b.at) })

	previous := ""
	for _, m := range all {
		if m.others > 0 {
			m.text += " (and " + human.More(m.others, "") + ")"
		}
		at := fmt.Sprintf("%+.1f s", m.at.Sub(i.failure.Begin()).Seconds())
		if at == previous {
			t.Add("", m.text)
		} else {
			t.Add(at, m.text)
		}
		previous = at
	}
	return t
}

// healings returns the ends of the healed faults. A rebalance has an event of its own.
func (i *Incident) healings() (all []milestone) {
	for n := range i.failure.Faults {
		if f := &i.impacts[n]; isHealed(f) && !impact.HasRebalanced(i.failure, f.Fault.Main()) {
			all = append(all, milestone{at: f.Fault.End().At, text: "healed: " + impact.Subject(f.Fault)})
		}
	}
	return all
}

func newLeaders(changes failure.Spans) (all []milestone) {
	for _, s := range changes {
		text := s.Nodes[0] + " became the leader of " + human.Counted(len(s.Partitions), "partition")
		all = append(all, milestone{at: s.Begin(), text: text})
	}
	return all
}

// Other parts of a report have these events: the waves, the impact and the state.
var toldElsewhere = []admin.Kind{
	admin.KindLeader, admin.KindOffline, admin.KindISR, admin.KindWriteStall, admin.KindReadStall, admin.KindCommit,
	admin.KindRecovered, admin.KindFinding, admin.KindObserver, admin.KindExit, admin.KindPaused,
}

func foldEvents(events []admin.Event) (all []milestone) {
	for _, e := range events {
		if slices.Contains(toldElsewhere, e.Kind()) || e.Internal() {
			continue
		}

		text := describeEvent(e)
		_, isOfPartition := admin.ParsePartition(e.Subject)
		isMany := isOfPartition || e.Kind() == admin.KindGroup || e.Kind() == admin.KindQuorum
		joins := func(m milestone) bool { return m.text == text || isMany && m.kind == e.Kind() }
		switch n := slices.IndexFunc(all, func(m milestone) bool { return e.At.Sub(m.at) < time.Second && joins(m) }); {
		case n < 0:
			all = append(all, milestone{at: e.At, text: text, kind: e.Kind()})
		case all[n].text != text:
			all[n].others++
		}
	}
	return all
}

func describeEvent(e admin.Event) string {
	_, subject, change, note := phrases.EventColumns(e)
	switch e.Kind() {
	case admin.KindFault:
		return order(e)
	case admin.KindStarted:
		return subject + " started"
	case admin.KindTruncated: // an event has only a part of the number in the answer
		return subject + ": " + cmp.Or(e.By, "a replica") + " truncated its log"
	case admin.KindLost:
		return subject + ": acknowledged records were lost"
	case admin.KindGroup:
		return strings.TrimSuffix("group "+subject+": "+change+", "+note, ", ")
	}
	return subject + ": " + change
}
