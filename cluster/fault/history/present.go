package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/admin/listing"
	"kdrill/admin/phrases"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
)

// Present returns the incident of a cluster as it is: the faults of a failure, which may be zero, the other brokers that are down, and the
// findings.
func Present(cluster string, s *admin.Snapshot, now time.Time, f failure.Failure, events []admin.Event) *Incident {
	i := &Incident{place: impact.Place{Cluster: cluster, At: now}, failure: f, impacts: impact.All(f), snapshot: s, now: now}
	if !f.IsZero() {
		end := i.end()
		i.place.At, i.place.Setup = f.Begin().In(now.Location()), f.Faults[0].Main().Event.Faulted().Setup
		i.events = slices.DeleteFunc(slices.Clone(events), func(e admin.Event) bool {
			mayCause := func(one failure.Fault) bool { return one.MayCause(e) }
			return !slices.ContainsFunc(f.Faults, mayCause) || !f.IsOpen() && e.At.After(end)
		})
	}

	i.departures = impact.Departures(impact.Present{Now: now, Snapshot: s, Troubles: health.TroublesOf(s)}, func(b *admin.Broker) bool {
		hasFault := func(t *failure.Target) bool { return t.IsOpen() && t.Event.Broker() == b.ID }
		return s.Loads()[b.ID].Replicas > 0 && !slices.ContainsFunc(failure.TargetsOf(f.Faults), hasFault)
	})
	i.impacts = append(i.impacts, i.departures...)
	i.run = i.presentRun()
	i.conclusion = i.run.Recovery
	return i
}

// presentRun returns the JSON of the report, which has all findings, groups and partitions.
func (i *Incident) presentRun() play.Run {
	s, now, down := i.snapshot, i.now, downOf(i.departures)
	r := play.Run{ID: now.Format("20060102-150405"), Cluster: i.place.Cluster, Began: now}

	var sentences, titles []string
	for n := range i.impacts {
		sentences, titles = append(sentences, i.impacts[n].Headline()+"."), append(titles, i.impacts[n].Names[0])
	}
	r.Title = cmp.Or(strings.Join(titles, "; "), "Status of "+r.Cluster)
	r.Recovery = strings.Join(append(sentences, describeHealth(s)), " ")

	r.Sections = withLines([]play.Section{
		{Title: "Brokers that are down", Lines: describeBrokers(s, down, now)},
		{Title: "Evidence for the time", Lines: describeEvidence(i.departures, now.Location())},
		{Title: "Findings", Lines: describeFindings(s, now)},
		{Title: "Groups that read affected partitions", Lines: describeGroups(s, i.departures, down)},
		{Title: "Affected partitions", Lines: describePartitions(s, isHitBy(down))},
		{Title: "Not checked", Lines: s.Judgement.Unjudged},
	}...)
	return r
}

func downOf(all []impact.Impact) (brokers []int32) {
	for i := range all {
		brokers = append(brokers, impact.BrokersOf(all[i].Fault)...)
	}
	return brokers
}

func isHitBy(down []int32) func(p *admin.Partition, fails bool) bool {
	return func(p *admin.Partition, fails bool) bool { return fails || isAffected(p, down) }
}

// advice returns the findings with what to do. Their effects are part of the evidence.
func (i *Incident) advice() (lines []string) {
	var given []string
	for _, f := range listing.Lines(&i.snapshot.Judgement) {
		kind := string(f.Kind)
		if f.Urgent {
			kind += ", urgent"
		}
		text := fmt.Sprintf("%s (%s; %s): %s.", f.Subject, kind, phrases.Since(f.Beginning(), i.now), f.Summary)
		if f.Advice != "" && !slices.Contains(given, f.Advice) {
			text, given = text+" "+f.Advice, append(given, f.Advice)
		}
		lines = append(lines, text)
	}
	return lines
}

// evidence returns each sentence about the findings and the departures once, after the subjects for which it holds.
func (i *Incident) evidence(hasDetails bool) (lines []string) {
	var texts []string
	subjects := map[string][]string{}
	add := func(subject, text string) {
		if len(subjects[text]) == 0 {
			texts = append(texts, text)
		}
		if !slices.Contains(subjects[text], subject) {
			subjects[text] = append(subjects[text], subject)
		}
	}

	for n := range i.departures {
		if a := i.departures[n].Absence; wasSearched(a) {
			add(phrases.Absent(a), phrases.AbsenceSource(a))
		}
	}
	for _, f := range listing.Lines(&i.snapshot.Judgement) {
		for _, text := range f.Evidence {
			add(f.Subject, text)
		}
	}
	for _, text := range texts {
		lines = append(lines, human.And(subjects[text])+": "+text)
	}
	for n := 0; hasDetails && n < len(i.departures); n++ {
		lines = append(lines, describeEvidenceOf(i.departures[n].Absence, i.now.Location())[1:]...)
	}
	return lines
}

const logsShowNoWaits = "The logs do not show for how long writes waited, because a record keeps its timestamp while it is retried."

// wasSearched reports whether the logs were read for an absence.
func wasSearched(a *admin.Absence) bool { return a.Unknown != "" || a.Began.Kind == admin.Inferred }

func headOf(f *admin.Finding, now time.Time) string {
	severity := "risk"
	if f.Urgent {
		severity = "URGENT"
	}
	return fmt.Sprintf("%s, %s, %s: %s (%s).", severity, f.Subject, f.Kind, f.Summary, phrases.Since(f.Beginning(), now))
}

func withLines(all ...play.Section) []play.Section {
	return slices.DeleteFunc(all, func(s play.Section) bool { return len(s.Lines) == 0 })
}

func describeHealth(s *admin.Snapshot) string {
	h := health.Check(s)
	return strings.TrimSuffix(fmt.Sprintf("The cluster is %s: %s", h.Level, h.Why), ": ") + "."
}

func describeBrokers(s *admin.Snapshot, down []int32, now time.Time) (lines []string) {
	for _, id := range down {
		b, _ := s.Broker(id)
		text := admin.NodeName(id) + ": address " + b.Address()
		if b.Rack != "" {
			text += ", rack " + b.Rack
		}
		text += ", " + human.Plural(s.Loads()[id].Replicas, "replica")
		if since := s.DepartureOf(b); !since.Latest.IsZero() && (since.Kind != admin.Before || now.Sub(since.Latest) >= time.Second) {
			text += ", down for " + phrases.Lasted(since, now)
		}
		lines = append(lines, text)
	}
	return lines
}

func describeEvidence(all []impact.Impact, zone *time.Location) (lines []string) {
	for i := range all {
		if a := all[i].Absence; wasSearched(a) {
			lines = append(lines, describeEvidenceOf(a, zone)...)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return append(lines, logsShowNoWaits)
}

func describeFindings(s *admin.Snapshot, now time.Time) (lines []string) {
	for i := range s.Judgement.Findings {
		f := &s.Judgement.Findings[i]
		lines = append(lines, strings.TrimSpace(strings.Join(slices.Concat([]string{headOf(f, now)}, f.Evidence, []string{f.Advice}), " ")))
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

func describeGroups(s *admin.Snapshot, departures []impact.Impact, down []int32) (lines []string) {
	for i := range departures {
		for _, p := range departures[i].Absence.Pauses {
			lines = append(lines, describePause(p))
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
