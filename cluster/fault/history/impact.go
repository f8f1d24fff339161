package history

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/statement"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// impactTable has the topics, groups and clients that have suffered.
type impactTable struct {
	*document.Table
	most  int      // rows of one kind
	fault string   // of the next row
	rest  []string // sentences that count the others
}

func (i *Incident) impact(hasDetails bool) (_ *document.Table, rest []string) {
	t := impactTable{most: maxRows, Table: document.NewTable(
		tabular.Text.Titled("fault"), tabular.Text.Titled("affected"), tabular.Text.Titled("impact"), tabular.Text.Titled("why"),
	)}
	if hasDetails {
		t.most = math.MaxInt
	}

	for n := range i.story.Records {
		f := &i.results[n]
		t.fault = f.Names[len(f.Names)-1]
		t.addStandstill(f)
		t.addTopics(&i.story.Records[n])
		t.addGroups(f)
		t.addClients(&i.story.Records[n])
	}
	if i.snapshot != nil && (i.story.IsZero() || len(i.departures) > 0) {
		t.fault = "now"
		t.addPresent(i.snapshot, i.departures)
	}

	isTelling := func(column int) bool {
		hasText := slices.ContainsFunc(t.Rows, func(r document.Row) bool { return r.Cells[column] != "" })
		return hasText && (column > 0 || len(i.results) > 1 && !i.story.IsZero())
	}
	return t.Where(isTelling), t.rest
}

// add names the fault only in its first row.
func (t *impactTable) add(cells ...any) {
	t.Add(append([]any{t.fault}, cells...)...)
	t.fault = ""
}

// count adds a sentence on those that got no row.
func (t *impactTable) count(others int, noun string) {
	if others > 0 {
		t.rest = append(t.rest, human.Plural(others, "more "+noun)+" suffered, which --details lists.")
	}
}

func (t *impactTable) addStandstill(f *recovery.Fault) {
	if still := f.Answer.Main; still.Condition == statement.StoodStill {
		t.add("producers", still.Long(), "they resumed later than the cluster")
	}
}

func (t *impactTable) addTopics(r *recovery.Record) {
	worst, others := r.ByTopic(t.most)
	for _, topic := range worst {
		impact := statement.Answer{Main: topic.Answer.Main, Notes: slices.DeleteFunc(topic.Answer.Notes, statement.Statement.IsDoubt)}
		t.add("topic "+topic.Topic, impact.Words(), topic.Answer.Reason())
	}
	t.count(others, "topic")

	if worked, _ := r.Answer.Unaccounted(); worked > 0 && r.Answer.HasOutage() {
		t.rest = append(t.rest, human.Counted(worked, "other partition")+" had no outage by "+cmp.Or(r.ID(), "this fault")+".")
	}
}

func (t *impactTable) addGroups(f *recovery.Fault) {
	active := slices.DeleteFunc(slices.Clone(f.Groups), func(g recovery.GroupResult) bool { return g.Commit.IsZero() && !g.HasRebalanced })
	for _, g := range active[:min(len(active), t.most)] {
		impact := g.Commit.Long()
		if g.HasRebalanced {
			impact = strings.TrimPrefix(impact+"; rebalanced", "; ")
		}
		t.add("group "+g.Name, impact, "it lost its coordinator")
	}
	t.count(len(active)-t.most, "group")

	if idle := len(f.Groups) - len(active); idle > 0 {
		t.rest = append(t.rest, human.Plural(idle, "idle group")+" also lost the coordinator.")
	}
}

// addClients gives the causes of a wait no durations: they are those of one partition, and would compete with the outage.
func (t *impactTable) addClients(r *recovery.Record) {
	all := waits.Fold(slices.DeleteFunc(slices.Clone(r.Waits), func(w waits.Wait) bool { return w.Took() < time.Second }))
	for _, g := range all[:min(len(all), t.most)] {
		impact := "could not " + g.Does + " for " + human.Seconds(g.Took())
		if g.Open || g.Unfinished {
			impact += " or more"
		}
		if g.Topic != "" {
			impact += " on " + g.Partition.String()
		}
		if n := len(g.Partitions()); n > 1 {
			impact += ", the longest of " + human.Counted(n, "partition")
		}

		var causes []string
		for _, part := range g.Parts {
			causes = append(causes, strings.TrimSuffix(part.Why+" ("+part.Settings+")", " ()"))
		}
		t.add(g.Who(), impact, strings.Join(slices.Compact(causes), "; then "))
	}
	t.count(len(all)-t.most, "client")
}

// addPresent adds the topics with partitions that fail now, and the groups that have paused or read them.
func (t *impactTable) addPresent(s *admin.Snapshot, departures []recovery.Fault) {
	failing := map[admin.TopicPartition]bool{}
	rows, working := 0, 0
	for _, topic := range s.Topics {
		byState := map[admin.Condition]int{}
		for n := range topic.Partitions {
			p := &topic.Partitions[n]
			if state := s.StateOf(topic, p).Condition; state.Fails() {
				byState[state]++
				failing[admin.TopicPartition{Topic: topic.Name, Partition: p.ID}] = true
			} else if state == admin.Works && p.UnderReplicated() {
				working++
			}
		}
		if len(byState) == 0 {
			continue
		}
		if rows++; rows <= t.most {
			t.add("topic "+topic.Name, describeStates(byState, len(topic.Partitions)))
		}
	}
	t.count(rows-t.most, "topic")

	t.addReaders(s, departures, failing)
	if working > 0 {
		t.rest = append(t.rest, "Under-replicated, but writable: "+human.Counted(working, "partition")+", counting internal topics.")
	}
}

func describeStates(byState map[admin.Condition]int, total int) string {
	var clauses []string
	for _, state := range slices.SortedFunc(maps.Keys(byState), func(a, b admin.Condition) int { return a.Rank() - b.Rank() }) {
		subject := statement.Subject{Count: byState[state], Total: total}
		failing := statement.Statement{Condition: statement.Failing, Subject: subject, Cause: statement.Cause{State: state}}
		clauses = append(clauses, failing.Long())
	}
	return strings.Join(clauses, "; ")
}

func (t *impactTable) addReaders(s *admin.Snapshot, departures []recovery.Fault, failing map[admin.TopicPartition]bool) {
	impacts := map[string][]string{}
	for n := range departures {
		for _, p := range departures[n].Absence.Pauses {
			impacts[p.Group] = append(impacts[p.Group], "no commit for "+human.Seconds(p.To.Sub(p.From)))
		}
	}
	for n := range s.Groups {
		g := &s.Groups[n]
		works := func(l admin.GroupLag) bool {
			return !failing[admin.TopicPartition{Topic: l.Topic, Partition: l.Partition}]
		}
		if hit := len(slices.DeleteFunc(slices.Clone(g.Partitions), works)); hit > 0 {
			text := fmt.Sprintf("reads %s; %s, lag %s",
				human.Counted(hit, "failing partition"), human.Plural(len(g.Members), "member"), human.Count(g.Lag))
			impacts[g.ID] = append(impacts[g.ID], text)
		}
	}

	groups := slices.Sorted(maps.Keys(impacts))
	for _, group := range groups[:min(len(groups), t.most)] {
		t.add("group "+group, strings.Join(impacts[group], "; "))
	}
	t.count(len(groups)-t.most, "group")
	if len(departures) > 0 && len(s.Groups) == 0 && s.GroupsAt.IsZero() {
		t.rest = append(t.rest, "The impact on groups is unknown: the groups were not read.")
	}
}
