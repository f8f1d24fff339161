package recovery

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/recording"
	"kdrill/internal/stored"
)

// Of returns the open faults of a cluster with those that overlap, or else the latest ones. The status may be nil. It has their spans
// only if it was requested with them.
func Of(status *cluster.Status) (f failure.Failure) {
	if status == nil {
		return f
	}
	f = failure.Failure{Faults: status.LatestFaults, AsOf: status.FaultsAt}
	if json.Unmarshal(status.Spans, &f.Spans) != nil && !f.IsZero() {
		f.Spans = failure.Spans{{State: failure.NotWatching}}
	}
	return checked(f)
}

// checked leaves out what no ledger writes, so that a damaged file causes no panic.
func checked(f failure.Failure) failure.Failure {
	f.Spans = slices.DeleteFunc(f.Spans, func(s failure.Span) bool { return s.Wait == nil && slices.Contains(failure.Waiting, s.State) })
	return f.Where(func(one *failure.Fault) bool { return len(one.Targets) > 0 })
}

// Publish puts a failure into a status.
func Publish(f failure.Failure, status *cluster.Status) (err error) {
	status.LatestFaults, status.Spans, status.FaultsAt = f.Faults, nil, f.AsOf
	if len(f.Faults)+len(f.Spans) > 0 {
		status.Spans, err = json.Marshal(f.Spans)
	}
	return err
}

// Archive is a recording, or the folder of a cluster.
type Archive interface {
	recording.Source
	// Failures returns the contents that the tracker has stored.
	Failures() ([][]byte, error)
}

// Load returns the failures of the faults in some events, the oldest first. The archive and the status may be nil. The status has the
// time until which the latest failure is known.
func Load(a Archive, events []admin.Event, status *cluster.Status) (all []failure.Failure, err error) {
	isListed := map[string]bool{}
	for i := range events {
		if events[i].Kind() == admin.KindFault {
			isListed[events[i].Fault] = false
		}
	}
	add := func(f failure.Failure) {
		f = f.Where(func(one *failure.Fault) bool {
			wasListed, exists := isListed[one.ID()]
			return exists && !wasListed
		})
		for _, t := range failure.TargetsOf(f.Faults) {
			for _, id := range t.IDs() {
				isListed[id] = true
			}
		}
		if !f.IsZero() {
			all = append(all, f)
		}
	}

	saved, err := storedFailures(a)
	if len(saved) > 0 && status != nil {
		saved[0].AsOf = knownUntil(saved[0], status)
	}
	for _, f := range saved {
		add(f)
	}
	if slices.Contains(slices.Collect(maps.Values(isListed)), false) {
		for _, f := range rebuild(a, events, func(one failure.Fault) bool { return !isListed[one.ID()] }) {
			add(f)
		}
	}

	slices.SortStableFunc(all, func(a, b failure.Failure) int { return a.Begin().Compare(b.Begin()) })
	return all, err
}

// knownUntil returns until when the latest file holds. The tracker writes it only after a change. A recorded status has no faults, and
// shows only that the supervisor still ran.
func knownUntil(f failure.Failure, status *cluster.Status) time.Time {
	switch {
	case slices.ContainsFunc(status.LatestFaults, func(one failure.Fault) bool { return one.ID() == f.Faults[0].ID() }):
		return failure.Later(f.AsOf, status.FaultsAt)
	case status.FaultsAt.IsZero() && f.IsOpen() && status.Problem == "":
		return failure.Later(f.AsOf, status.At)
	}
	return f.AsOf
}

// storedFailures returns the latest one first. It leaves out a damaged one, whose faults the timeline still has.
func storedFailures(a Archive) (all []failure.Failure, err error) {
	if a == nil {
		return nil, nil
	}

	contents, err := a.Failures()
	for _, data := range contents {
		var file storedFile
		switch failed := stored.DecodeJSON(data, &file, fileMigrations...); {
		case stored.IsNewer(failed):
			err = failed
		case failed == nil && !checked(file.Failure).IsZero():
			all = append(all, checked(file.Failure))
		}
	}
	slices.SortStableFunc(all, func(a, b failure.Failure) int {
		return cmp.Or(b.AsOf.Compare(a.AsOf), b.Faults[len(b.Faults)-1].Begin().Compare(a.Faults[len(a.Faults)-1].Begin()))
	})
	return all, err
}

// latest returns the failure of the last fault in some events, or else the last stored one that began until a time.
func latest(a Archive, events []admin.Event, until time.Time) failure.Failure {
	var id string
	for i := range events {
		if events[i].Kind() == admin.KindFault {
			id = events[i].Fault
		}
	}
	isLast := func(one failure.Fault) bool {
		return slices.ContainsFunc(one.Targets, func(t failure.Target) bool { return slices.Contains(t.IDs(), id) })
	}

	all, _ := storedFailures(a) // the timeline has the faults, too
	for _, f := range all {
		if slices.ContainsFunc(f.Faults, isLast) || id == "" && !f.Begin().After(until) {
			return f
		}
	}
	return append(rebuild(a, events, isLast), failure.Failure{})[0]
}

// At returns the failure of a recorded moment, as it was then. Without a fault, it has the partitions that fail in that moment.
func At(a Archive, past recording.Past) failure.Failure {
	f := latest(a, past.Events, past.At().Add(time.Millisecond)) // times of moments are rounded down
	f = f.Rewind(past.At().Add(time.Millisecond))
	if f.IsOpen() {
		f.AsOf = past.At()
	}
	if f.IsOpen() || !f.IsZero() && past.At().Sub(f.End()) < followedFor {
		return f
	}

	var l Ledger
	l.Update(Evidence{Snapshot: past.Snapshot, Status: past.Status})
	if trouble := l.Failure(); len(trouble.Spans) > 0 {
		return trouble
	}
	return f
}
