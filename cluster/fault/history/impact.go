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
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// impactTable has the topics, groups and clients that have suffered. Without details, it has no row that the result of its fault states.
type impactTable struct {
	*document.Table
	most  int      // rows of one kind
	fault string   // of the next row
	rest  []string // sentences that count the others

	stated impact.Account // of that fault; zero with details
	causes []string       // of the rows that it replaces
}

func (i *Incident) impactTable(hasDetails bool) impactTable {
	t := impactTable{most: maxRows, Table: document.NewTable(
		tabular.Text.Titled("fault"), tabular.Text.Titled("affected"), tabular.Text.Titled("impact"), tabular.Text.Titled("why"),
	)}
	if hasDetails {
		t.most = math.MaxInt
	}

	for n := range i.failure.Faults {
		f := &i.impacts[n]
		t.fault = f.Names[len(f.Names)-1]
		if !hasDetails {
			t.stated = f.Account()
		}
		t.addTopics(f)
		if share, isPart := f.OwnShare(); isPart {
			t.add("this fault's share", human.Seconds(share)+" of the outage", "other faults caused the rest")
		}
		t.addSilences(f)
		t.addClients(f)
	}
	if i.snapshot != nil && (i.failure.IsZero() || len(i.departures) > 0) {
		t.fault = "now"
		t.addPresent(i.snapshot, i.departures)
	}

	isTelling := func(column int) bool {
		hasText := slices.ContainsFunc(t.Rows, func(r document.Row) bool { return r.Cells[column] != "" })
		return hasText && (column > 0 || len(i.impacts) > 1 && !i.failure.IsZero())
	}
	t.Table = t.Where(isTelling)
	return t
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

func (t *impactTable) addTopics(f *impact.Impact) {
	topics := impact.TopicsOf(f)
	areAlike := len(topics) == 1 || f.Loss.IsZero() && f.Outage.Shorter.Count+f.Outage.CutOff.Count == 0
	if len(t.stated.Result) > 0 && len(topics) > 0 && areAlike {
		t.sumUpTopics(f, topics)
		topics = nil
	}
	for _, topic := range topics[:min(len(topics), t.most)] {
		share := f.Share(func(at admin.TopicPartition) bool { return at.Topic == topic })
		why := cmp.Or(share.WhyLost(), share.WhyStopped(), describeFailover(&share))
		t.add("topic "+topic, share.Harm(0), strings.TrimSuffix(why, "."))
	}
	t.count(len(topics)-t.most, "topic")
	t.rest = append(t.rest, impact.Rest(f)...)
}

// sumUpTopics replaces the rows of topics that have all suffered what the headline says.
func (t *impactTable) sumUpTopics(f *impact.Impact, topics []string) {
	switch {
	case len(topics) > 1:
		t.rest = append(t.rest, "Topics: "+human.Some(topics, maxRows)+".")
	case f.Outage.Worst.Count != 1: // otherwise the headline names the partition
		t.rest = append(t.rest, "Topic: "+topics[0]+".")
	}
	if why := describeFailover(f); why != "" && f.WhyStopped() == "" {
		t.causes = append(t.causes, "Partitions: "+why+".")
	}
}

// addUnlessStated adds a row, or else only its reason to the causes.
func (t *impactTable) addUnlessStated(isStated bool, affected, harm, why string) {
	switch {
	case !isStated:
		t.add(affected, harm, why)
	case why != "":
		t.causes = append(t.causes, affected+": "+why+".")
	}
}

// describeFailover divides the partitions of an ordinary failover by what they have waited for.
func describeFailover(share *impact.Impact) string {
	lacksLeader := func(s *failure.Span) bool { return s.State.LacksLeader() && s.IsNotable() }
	leaderless := len(share.Outages.Worst().Where(func(o *failure.Outage) bool { return slices.ContainsFunc(o.Spans, lacksLeader) }))
	others := share.Outage.Worst.Count + share.Outage.Shorter.Count + share.Outage.CutOff.Count - leaderless
	switch {
	case leaderless > 0 && others > 0:
		return fmt.Sprintf("%d waited for a leader, and %d for a follower's ack", leaderless, others)
	case leaderless > 0:
		return "waited for a leader"
	case others > 0:
		return "waited for a follower's ack"
	}
	return ""
}

// addSilences adds the partitions without records, and the groups without a coordinator or without commits.
func (t *impactTable) addSilences(f *impact.Impact) {
	if sentence := f.NoRecords(); sentence != "" {
		const why = "they still waited for the old leader, or had stopped"
		t.addUnlessStated(t.stated.HasNoRecords, "producers", strings.TrimSuffix(sentence, "."), why)
	}

	stranded := f.StrandedGroups()
	groups := slices.Concat(stranded, f.Groups().Where(func(s *failure.Span) bool { return len(stranded.Of(s.Name)) == 0 }))
	for _, g := range groups[:min(len(groups), t.most)] {
		lacked, why := "commit", "its partitions failed"
		switch {
		case g.HasOneReplica:
			lacked, why = "coordinator", "its offsets have one replica"
		case g.State == failure.NoCoordinator:
			lacked, why = "coordinator", "the partition with its offsets had no leader"
		case len(g.Nodes) > 0:
			why = "it lost its coordinator"
		}
		length := g.Length(f.AsOf).String()
		t.addUnlessStated(t.stated.Group == g.Name && g.Name != "", "group "+g.Name, "no "+lacked+" for "+length, why)
	}
	t.count(len(groups)-t.most, "group")
}

// addClients gives the causes of a wait no durations: they are those of one partition, and would compete with the outage.
func (t *impactTable) addClients(f *impact.Impact) {
	all := waits.Fold(slices.DeleteFunc(f.Spans.Waits(f.AsOf), func(w waits.Wait) bool { return w.Took() < time.Second }))
	for n, g := range all[:min(len(all), t.most)] {
		text := "could not " + g.Does + " for " + human.Seconds(g.Took())
		if g.Open || g.Unfinished {
			text += " or more"
		}
		if g.Topic != "" {
			text += " on " + g.Partition.String()
		}
		if n := len(g.Partitions()); n > 1 {
			text += ", the longest of " + human.Counted(n, "partition")
		}

		var causes []string
		for _, part := range g.Parts {
			causes = append(causes, strings.TrimSuffix(part.Why+" ("+part.Settings+")", " ()"))
		}
		w := t.stated.Wait
		isStated := n == 0 && w != nil && (w.Client == g.Client && w.Does == g.Does || impact.IsOfConsumer(f.Fault.Main()))
		t.addUnlessStated(isStated, g.Who(), text, strings.Join(slices.Compact(causes), "; then "))
	}
	t.count(len(all)-t.most, "client")
}

// addPresent adds the topics with partitions that fail now, and the groups that have paused or read them.
func (t *impactTable) addPresent(s *admin.Snapshot, departures []impact.Impact) {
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
		n := byState[state]
		clauses = append(clauses, fmt.Sprintf("%d of %s %s", n, human.Counted(total, "partition"), state.Predicate(n)))
	}
	return strings.Join(clauses, "; ")
}

func (t *impactTable) addReaders(s *admin.Snapshot, departures []impact.Impact, failing map[admin.TopicPartition]bool) {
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
