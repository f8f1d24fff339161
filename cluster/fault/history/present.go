package history

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/phrases"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
)

// Present returns the report of a cluster as it is: the brokers that are down with all that depends on them, and the findings. observed
// are the faults whose costs a console has measured.
func Present(cluster string, s *admin.Snapshot, now time.Time, observed ...recovery.Fault) play.Run {
	e := recovery.View{Now: now, Snapshot: s, Troubles: health.TroublesOf(s)}
	departures := e.Departures()
	r := play.Run{ID: now.Format("20060102-150405"), Title: "Status of " + cluster, Cluster: cluster, Began: now, IsStatus: true}

	var sentences, titles []string
	var down []int32
	for i := range observed {
		sentences = append(sentences, observed[i].What+": "+observed[i].Answer.String()+".")
		r.Remarks = append(r.Remarks, observed[i].Remarks()...)
	}
	for i := range departures {
		d := &departures[i]
		sentences = append(sentences, d.What+": "+d.Answer.String()+".")
		titles, down = append(titles, d.What), append(down, d.Brokers...)
	}
	if len(titles) > 0 {
		r.Title = strings.Join(titles, "; ")
	}
	r.Recovery = strings.Join(append(sentences, describeHealth(s)), " ")

	isHit := func(p *admin.Partition, fails bool) bool { return fails || isAffected(p, down) }
	r.Sections = withLines([]play.Section{
		{Title: "Brokers that are down", Lines: describeBrokers(s, down, now)},
		{Title: "Evidence for the time", Lines: describeEvidence(departures, now.Location())},
		{Title: "Findings", Lines: describeFindings(s, now)},
		{Title: "Groups that read affected partitions", Lines: describeGroups(s, departures, down)},
		{Title: "Affected partitions", Lines: describePartitions(s, isHit)},
		{Title: "Not checked", Lines: s.Judgement.Unjudged},
	}...)
	return r
}

func withLines(all ...play.Section) []play.Section {
	return slices.DeleteFunc(all, func(s play.Section) bool { return len(s.Lines) == 0 })
}

func describeHealth(s *admin.Snapshot) string {
	h := health.Check(s)
	return strings.TrimSuffix(fmt.Sprintf("The cluster's health is %s: %s", h.Level, h.Why), ": ") + "."
}

func describeBrokers(s *admin.Snapshot, down []int32, now time.Time) (lines []string) {
	for _, id := range down {
		b, _ := s.Broker(id)
		text := admin.NodeName(id) + ": address " + b.Address()
		if b.Rack != "" {
			text += ", rack " + b.Rack
		}
		text += ", " + human.Plural(s.Loads()[id].Replicas, "replica")
		if since := s.DepartureOf(b); !since.Latest.IsZero() {
			text += ", down for " + phrases.Lasted(since, now)
		}
		lines = append(lines, text)
	}
	return lines
}

func describeEvidence(all []recovery.Fault, zone *time.Location) (lines []string) {
	for i := range all {
		if a := all[i].Absence; a.Unknown != "" || a.Began.Kind == admin.Inferred { // otherwise the logs were not read
			lines = append(lines, describeEvidenceOf(a, zone)...)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return append(lines, timesAreProducers)
}

func describeFindings(s *admin.Snapshot, now time.Time) (lines []string) {
	for i := range s.Judgement.Findings {
		f := &s.Judgement.Findings[i]
		severity := "risk"
		if f.Urgent {
			severity = "URGENT"
		}
		head := fmt.Sprintf("%s, %s, %s: %s (%s).", severity, f.Subject, f.Kind, f.Summary, phrases.Since(f.Beginning(), now))
		lines = append(lines, strings.TrimSpace(strings.Join(slices.Concat([]string{head}, f.Evidence, []string{f.Advice}), " ")))
	}
	return lines
}

func isAffected(p *admin.Partition, down []int32) bool {
	return slices.ContainsFunc(p.Replicas, func(id int32) bool { return slices.Contains(down, id) })
}

// describePartitions returns a line for each partition that is meant: those that fail first, and those of internal topics last.
func describePartitions(s *admin.Snapshot, isMeant func(p *admin.Partition, fails bool) bool) []string {
	var failing, working, internal []string
	for _, t := range s.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			state := s.StateOf(t, p).Condition
			if !isMeant(p, state.Fails()) {
				continue
			}

			line := fmt.Sprintf(
				"%s/%d %s: leader %s, replicas %v, ISR %v",
				t.Name,
				p.ID,
				state.Words(1),
				admin.NodeName(p.Leader),
				p.Replicas,
				p.ISR,
			)
			switch {
			case state.Fails():
				failing = append(failing, line)
			case t.Internal:
				internal = append(internal, line)
			default:
				working = append(working, line)
			}
		}
	}
	return slices.Concat(failing, working, internal)
}

func describeGroups(s *admin.Snapshot, departures []recovery.Fault, down []int32) (lines []string) {
	for i := range departures {
		for _, p := range departures[i].Absence.Pauses {
			lines = append(lines, recovery.PauseOf(p).Long())
		}
		lines = append(lines, departures[i].Absence.Unexamined...)
	}
	if len(down) > 0 && len(s.Groups) == 0 && s.GroupsAt.IsZero() {
		return append(lines, "unknown: the groups were not read")
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		affected := 0
		for _, l := range g.Partitions {
			if p, exists := s.Partition(admin.TopicPartition{Topic: l.Topic, Partition: l.Partition}); exists && isAffected(p, down) {
				affected++
			}
		}
		if affected > 0 {
			lines = append(lines, fmt.Sprintf(
				"%s: %d of %s, %s, %s, lag %s",
				g.ID,
				affected,
				human.Plural(len(g.Partitions), "partition"),
				g.State,
				human.Plural(len(g.Members), "member"),
				human.Count(g.Lag),
			))
		}
	}
	return lines
}
