package phrases

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Absent returns the broker of an absence, or its suspects: broker-2 or broker-3.
func Absent(a *admin.Absence) string {
	if len(a.Suspects) == 0 {
		return admin.NodeName(a.Broker)
	}
	return strings.Join(brokerNames(a.Suspects), " or ")
}

func brokerNames(ids []int32) (names []string) {
	for _, id := range ids {
		names = append(names, admin.NodeName(id))
	}
	return names
}

// AbsenceEnd returns how an absence has ended, such as "led again about 03:19:40".
func AbsenceEnd(a *admin.Absence, now time.Time) string {
	switch a.End {
	case admin.StillDown:
		return "still down"
	case admin.LedAgain:
		return "led again " + Began(a.Ended, now)
	case admin.FailedAgain:
		return "failed again " + Began(a.Ended, now)
	case admin.LeadsNothing:
		return "back, without its leaders"
	}
	return "end unknown"
}

// AbsenceRemarks returns clauses on the other brokers, on the clock, and on what was not examined.
func AbsenceRemarks(a *admin.Absence) (clauses []string) {
	if len(a.AlsoOut) > 0 {
		clauses = append(clauses, "together with "+human.Some(brokerNames(a.AlsoOut), 3))
	}
	if len(a.InTurnWith) > 0 {
		clauses = append(clauses, "in turn with "+human.Plural(len(a.InTurnWith), "other"))
	}
	switch {
	case a.Began.Kind == admin.Before && a.Unknown != "":
		clauses = append(clauses, a.Unknown)
	case a.Began.Kind == admin.Inferred && !a.HasBrokerTime:
		clauses = append(clauses, "dated by producers' timestamps")
	}
	if len(a.Failed) > 0 && a.End != admin.StillDown {
		clauses = append(clauses, "assumes that no replica has moved since")
	}
	return append(clauses, a.Unexamined...)
}

// EpochEnd describes the records on both sides of an end.
func EpochEnd(e admin.EpochEnd, zone *time.Location) string {
	const clock = "15:04:05.0"
	text := fmt.Sprintf("last record of leader epoch %d at %s; a record of epoch %d has the timestamp %s",
		e.Epoch, e.Last.In(zone).Format(clock), e.NextEpoch, e.First.In(zone).Format(clock))
	if len(e.Replicas) > 0 {
		text += fmt.Sprintf("; replicas %v", e.Replicas)
	}
	return text
}

// AbsencesReach returns what a look back has examined, and what it could not see.
func AbsencesReach(found *admin.Absences, now time.Time) string {
	switch {
	case found.Sampled == 0 && len(found.Unseen) > 0:
		return "The past is unknown; " + strings.Join(found.Unseen, "; ") + "."
	case found.Sampled == 0:
		return "The past is unknown: no partition has recent records that can date a failure."
	}

	text := "From the logs of "
	if len(found.All)+len(found.Unexplained) == 0 {
		text = "No earlier failure found in "
	}
	text += human.Plural(found.Sampled, "written partition") + " since " + TimeOfDay(found.From, now)
	if now.Sub(found.To) > admin.ExactWithin {
		text += ", until " + TimeOfDay(found.To, now)
	}

	var times []string
	for _, b := range found.Unexplained {
		times = append(times, Began(b, now))
	}
	if len(times) > 0 {
		text += "; leaders changed for an unknown reason " + human.Some(times, 3)
	}
	return strings.Join(slices.Concat([]string{text}, found.Unseen), "; ") + ". A broker that leads nothing can fail unseen."
}

// AbsenceSource returns the evidence for the beginning of an absence, or why that is unknown.
func AbsenceSource(a *admin.Absence) string {
	var sources []string
	if !a.LastFetch.IsZero() {
		sources = append(sources, "its last fetch from the controller")
	}
	if len(a.Ends) > 0 {
		sources = append(sources, "the ends of leader epochs in "+human.Plural(len(a.Ends), "partition"))
	}

	switch text := "The time of its failure is inferred from " + human.And(sources); {
	case len(sources) == 0:
		return "Kafka's logs do not date its failure: " + a.Unknown + "."
	case a.HasBrokerTime || !a.LastFetch.IsZero():
		return text + "."
	default:
		return text + ", by producers' timestamps."
	}
}
