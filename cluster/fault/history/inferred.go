package history

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/phrases"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
)

// Inferred is what Kafka's logs show of a fault.
type Inferred struct {
	Kind    string  `json:"kind"`              // broker_failure, or unknown if there are only suspects
	Brokers []int32 `json:"brokers,omitempty"` // that were absent together
	admin.Absence
}

// Inferred returns the entries of the absences that the timeline lacks, the newest first.
func (s *Source) Inferred() (all []Entry) {
	if s.Absences == nil {
		return nil
	}

	var unobserved []admin.Absence
	for _, a := range s.Absences.All {
		if !s.hasObserved(&a) {
			unobserved = append(unobserved, s.withLaterEnd(a))
		}
	}
	present := impact.Present{Now: s.Now, Snapshot: s.Snapshot}
	if s.Snapshot != nil && slices.ContainsFunc(unobserved, func(a admin.Absence) bool { return a.End == admin.StillDown }) {
		present.Troubles = health.TroublesOf(s.Snapshot)
	}
	for _, result := range slices.Backward(impact.OfAbsences(unobserved, s.Absences.To, present)) {
		all = append(all, s.ofAbsence(&result))
	}
	return all
}

// noticedWithin is how long a cluster may need to notice a failure.
const noticedWithin = 30 * time.Second

func isNoticedAt(b admin.Beginning, at time.Time) bool {
	return b.Kind != admin.Before && !at.Before(b.Earliest.Add(-time.Second)) && at.Before(b.Latest.Add(noticedWithin))
}

// hasObserved reports whether the timeline has the failure that began an absence. A writer that lagged dates it too early: then the
// timeline has a later one that the logs lack.
func (s *Source) hasObserved(a *admin.Absence) bool {
	kinds := []admin.Kind{admin.KindFault, admin.KindSession, admin.KindLeader, admin.KindOffline, admin.KindISR}
	return slices.ContainsFunc(s.Events, func(e admin.Event) bool {
		switch {
		case e.AtKind == admin.Before || !slices.Contains(kinds, e.Kind()):
			return false
		case isNoticedAt(a.Began, e.At):
			return true
		case e.Kind() != admin.KindSession || e.Subject != admin.NodeName(a.Broker) || a.HasBrokerTime || e.At.Before(a.Began.Earliest):
			return false
		}
		return a.Began.Kind == admin.Before || s.isMissingInLogs(a.Broker, e.At)
	})
}

// isMissingInLogs reports whether a broker lost leaders around a time, but has no absence then.
func (s *Source) isMissingInLogs(broker int32, at time.Time) bool {
	hasLost := func(e admin.Event) bool {
		return e.Kind() == admin.KindLeader && e.Former() == admin.NodeName(broker) && e.At.Sub(at).Abs() < noticedWithin
	}
	isThen := func(a admin.Absence) bool { return a.Broker == broker && isNoticedAt(a.Began, at) }
	return slices.ContainsFunc(s.Events, hasLost) && !slices.ContainsFunc(s.Absences.All, isThen)
}

// withLaterEnd adds what has happened since the logs were read. A console reads them only once.
func (s *Source) withLaterEnd(a admin.Absence) admin.Absence {
	if a.End != admin.StillDown && a.End != admin.LeadsNothing {
		return a
	}

	name := admin.NodeName(a.Broker)
	for _, e := range s.Events {
		switch {
		case e.At.Before(s.Absences.To):
		case e.Kind() == admin.KindLeader && e.Next() == name:
			a.End, a.Ended = admin.LedAgain, admin.Beginning{Kind: admin.Observed, Earliest: e.At, Latest: e.At}
			if e.AtKind == admin.Before {
				a.Ended = admin.BeganBefore(e.At)
			}
			return a
		case e.Kind() == admin.KindJoined && e.Subject == name:
			a.End = admin.LeadsNothing
		}
	}
	return a
}

func (s *Source) ofAbsence(result *impact.Impact) Entry {
	a, zone := result.Absence, s.Now.Location()
	f := Entry{
		ID: result.Fault.ID(), At: result.Fault.Begin().In(zone), What: result.Names[0], State: Unknown, Unobserved: true,
		Answer: result.Cost(), Inferred: &Inferred{Kind: "broker_failure", Brokers: impact.BrokersOf(result.Fault), Absence: *a},
		briefly: result.Names[len(result.Names)-1], end: phrases.AbsenceEnd(a, s.Now), impact: result, ids: []string{result.Fault.ID()},
	}
	if a.Broker < 0 {
		f.Inferred.Kind, f.Inferred.Brokers = "unknown", nil
	}
	for _, p := range a.Pauses {
		f.Clients, f.clientWait = append(f.Clients, p.Group), max(f.clientWait, p.To.Sub(p.From))
	}
	f.Longest = f.clientWait.Milliseconds()
	if pause := result.Clients(); pause != "" {
		f.Remarks = append(f.Remarks, pause)
	}
	for _, clause := range phrases.AbsenceRemarks(a) {
		f.Remarks = append(f.Remarks, human.Capital(clause)+".")
	}

	f.Recovery = f.What + ": " + f.Answer + "."
	if result.Fault.IsOpen() {
		f.State = Open
	} else {
		f.Recovery += " Lost its leaders " + phrases.Began(a.Began, s.Now) + "; " + f.end + "."
	}
	f.Run = play.Run{
		ID: f.ID, Title: f.What, Recovery: f.Recovery, Course: f.Recovery, Cluster: s.Cluster, Began: f.At, Remarks: f.Remarks,
		Sections: withLines(
			play.Section{Title: "Impact", Lines: describeCost(a)},
			play.Section{Title: "Evidence", Lines: describeEvidenceOf(a, zone)},
			play.Section{Title: "Limits", Lines: []string{phrases.AbsencesReach(s.Absences, s.Now), logsShowNoWaits}},
		),
	}
	return f
}

// describeCost returns a line for each topic that must have failed, and for each group that paused.
func describeCost(a *admin.Absence) (lines []string) {
	for _, failed := range a.Failed {
		var names []string
		for i, at := range failed.Partitions {
			names = append(names, at.String())
			if i+1 == len(failed.Partitions) || failed.Partitions[i+1].Topic != at.Topic {
				lines, names = append(lines, strings.Join(names, ", ")+" must have been "+failed.Condition.Label()), nil
			}
		}
	}
	for _, p := range a.Pauses {
		lines = append(lines, describePause(p))
	}
	return lines
}

func describeEvidenceOf(a *admin.Absence, zone *time.Location) []string {
	name := phrases.Absent(a)
	lines := []string{name + ": " + phrases.AbsenceSource(a)}
	if !a.LastFetch.IsZero() {
		lines = append(lines, name+": last fetch from the controller at "+a.LastFetch.In(zone).Format("15:04:05.0"))
	}
	for _, e := range a.Ends {
		lines = append(lines, e.String()+": "+phrases.EpochEnd(e, zone))
	}
	return lines
}

func describePause(p admin.GroupPause) string {
	return "group " + p.Group + " made no commit for " + human.Seconds(p.To.Sub(p.From))
}
