package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// evidence is the part of a history that concerns one phase.
type evidence struct {
	*Phase
	history    *History
	owner      int                  // the number of its case, or of the last case before it; 0 before the first one
	reported   map[*SentRecord]bool // as lost or undelivered
	records    []*SentRecord
	duplicates []*SentRecord // that this phase has caused, also of earlier records
	crashedAt  time.Time     // zero if neither the program nor a broker crashed
	// interruptedAt is when the program first had a reason to read records again, zero if it had none.
	interruptedAt time.Time
}

func gatherEvidence(h *History) []*evidence {
	phases := make([]*evidence, len(h.Phases))
	owner := 0
	for i, p := range h.Phases {
		owner = cmp.Or(p.Case, owner)
		phases[i] = &evidence{
			Phase: p, history: h, records: h.recordsOf(i), owner: owner, reported: map[*SentRecord]bool{},
			crashedAt:     p.timeOfFirst(processExited, processKilled, shutdownFailed, brokerFailed),
			interruptedAt: p.timeOfFirst(processStarted, leadersRestored),
		}
	}
	for i, e := range phases {
		for _, r := range filter(e.records, (*SentRecord).isAccepted) {
			assignDuplicates(phases[i:], r)
		}
	}
	return phases
}

// assignDuplicates adds a record of the first of these phases to each phase that has repeated it.
func assignDuplicates(phases []*evidence, r *SentRecord) {
	last := -1
	for _, seen := range phases[0].history.Expected.duplicatedAt(r) {
		cause, isExplained := phaseOfDuplicate(phases[last+1:], seen)
		if !isExplained && last >= 0 {
			continue
		}
		last += 1 + cause
		phases[last].duplicates = append(phases[last].duplicates, r)
	}
}

func (p *Phase) timeOfFirst(kinds ...factKind) time.Time {
	if i := slices.IndexFunc(p.Facts, func(f Fact) bool { return slices.Contains(kinds, f.Kind) }); i >= 0 {
		return p.Facts[i].At
	}
	return time.Time{}
}

// phaseOfDuplicate returns the index of the last crash before a duplicate, or else of the last interruption. A program that commits by
// a timer repeats the records of earlier cases after a crash, which is no fault of those cases. Without either, it is the record's own
// case, or the phase in which the duplicate arrived.
func phaseOfDuplicate(phases []*evidence, seen time.Time) (index int, isExplained bool) {
	precedes := func(t time.Time) bool { return !t.IsZero() && t.Before(seen) }
	crash, interruption, arrival := -1, -1, 0
	for i, e := range phases {
		if e.owner == 0 {
			continue
		}
		if precedes(e.crashedAt) {
			crash = i
		}
		if precedes(e.interruptedAt) {
			interruption = i
		}
		if phases[0].Case == 0 && precedes(e.Began) {
			arrival = i
		}
	}
	switch {
	case crash >= 0:
		return crash, true
	case interruption >= 0:
		return interruption, true
	}
	return arrival, false
}

func (e *evidence) crashed() bool { return !e.crashedAt.IsZero() }

// missing returns the records that the program has accepted, and not delivered until the end of the history.
func (e *evidence) missing() []*SentRecord {
	return filter(e.records, func(r *SentRecord) bool { return r.isAccepted() && e.history.isMissing(r) })
}

// undeliveredInTime returns the records from a serial number on that had not arrived when the phase's wait ended. It prefers those that
// the program has accepted: a source may also refuse all records.
func (e *evidence) undeliveredInTime(first int) []*SentRecord {
	undelivered := filter(e.records, func(r *SentRecord) bool {
		return r.Serial >= first && !e.history.isDelivered(r.asOf(e.Wait.Ended))
	})
	if owed := filter(undelivered, (*SentRecord).isAccepted); len(owed) > 0 {
		return owed
	}
	return undelivered
}

// mayArriveLate reports whether the program may have kept a missing record, for example in a table of pending work.
func (e *evidence) mayArriveLate(r *SentRecord) bool {
	return e.history.Profile.Source || e.history.Fetched.contains(r)
}

func (e *evidence) caseName() string { return e.history.Cases[e.owner-1].Name }

// situation describes the phase, as the end of a sentence.
func (e *evidence) situation() string {
	if e.NotTested != "" {
		return "although the fault of this case never came"
	}
	if e.Case == 0 {
		return "while kdrill healed the program and the cluster after " + e.caseName()
	}
	stage := e.history.Stage
	text := situation(strings.TrimSuffix(e.caseName(), stage.suffix()), e.history.Profile.Program)
	if stage != nil {
		text += ", in the stage that reads " + stage.String()
	}
	if e.Output != "" {
		text += " (topic " + e.Output + ")"
	}
	return text
}

// mostShown limits the events of a finding.
const mostShown = 8

// story returns the events that concern a record: the faults, its first fetch, the first commit past it, and where the program continued.
func (e *evidence) story(r *SentRecord) []Event {
	events := []Event{}
	shown := map[factKind]bool{}
	for _, f := range e.Facts {
		isRepeated := shown[f.Kind] && (f.Kind == recordsFetched || f.Kind == offsetCommitted)
		if isRepeated || !f.concerns(r) {
			continue
		}
		shown[f.Kind] = true
		events = append(events, Event{f.At, f.describe(e.history.Profile.Input)})
		if len(events) == mostShown {
			break
		}
	}
	return events
}

func (f Fact) concerns(r *SentRecord) bool {
	if f.Text != "" {
		return true
	}
	if f.Partition != r.Partition {
		return false
	}
	switch f.Kind {
	case readingBegan, offsetOutOfRange:
		return true
	case recordsFetched:
		return f.From <= r.Offset && r.Offset < f.End
	case offsetCommitted:
		return f.End > r.Offset
	}
	return false
}

func (f Fact) describe(input string) string {
	at := fmt.Sprintf("%s/%d", input, f.Partition)
	switch f.Kind {
	case readingBegan:
		return fmt.Sprintf("began to read %s at %d", at, f.From)
	case offsetOutOfRange:
		return fmt.Sprintf("a fetch of %s got OFFSET_OUT_OF_RANGE", at)
	case recordsFetched:
		return fmt.Sprintf("fetched %s, offsets %d to %d", at, f.From, f.End-1)
	case offsetCommitted:
		return fmt.Sprintf("committed %s at %d", at, f.End)
	}
	return f.Text
}
