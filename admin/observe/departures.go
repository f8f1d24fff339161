package observe

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/admin/observe/lookback"
)

// This file finds out what Kafka remembers of brokers that left while nothing observed the cluster. It asks once for each departure.

const askDepartures = "departures"

// departures has the state of that search.
type departures struct {
	failures []admin.Absence // snapshots share the list
	asked    map[int32]bool
	// needsPauses reports that the commits of groups around the failures are not read yet.
	needsPauses bool
}

// noteLook marks the end of a time in which nothing was observed.
func (w *world) noteLook(at time.Time) { w.looks = w.looks.With(at) }

// isAfterGap reports whether the cluster has not been read since such a time.
func (w *world) isAfterGap() bool { return w.TopicsAt.Before(w.looks.Last()) }

// currentFailures forgets the failures of the brokers that have returned.
func (w *world) currentFailures() []admin.Absence {
	d := &w.departures
	for id := range d.asked {
		if w.isRegistered(id) {
			delete(d.asked, id)
		}
	}
	isOver := func(f admin.Absence) bool { return w.isRegistered(f.Broker) }
	if slices.ContainsFunc(d.failures, isOver) {
		d.failures = slices.DeleteFunc(slices.Clone(d.failures), isOver)
	}
	return d.failures
}

// askDepartures dates the departures first, and reads the pauses of groups once the groups are known.
func (o *observation) askDepartures(ctx context.Context, now time.Time) {
	s, d := o.last, &o.world.departures
	if s == nil || o.busy[askRecording] || o.busy[askDepartures] {
		return
	}
	if failures := d.failures; d.needsPauses && !s.GroupsAt.IsZero() {
		d.needsPauses = false
		o.start(ctx, askDepartures, func(ctx context.Context, post func(func(*world))) {
			found := lookback.WithPauses(ctx, o.client, s, failures)
			post(func(w *world) { w.applyFailures(found) })
		})
		return
	}

	brokers := slices.DeleteFunc(leftUnseen(s), func(id int32) bool { return d.asked[id] })
	awaitsQuorum := (s.Mode == admin.ModeUnknown || s.Unasked) && now.Sub(o.started) < o.cfg.Deadline
	if len(brokers) == 0 || awaitsQuorum {
		return
	}
	for _, id := range brokers {
		d.asked[id] = true
	}
	o.start(ctx, askDepartures, func(ctx context.Context, post func(func(*world))) {
		found := readDepartures(ctx, o.client, s, brokers, post)
		post(func(w *world) { w.departures.needsPauses = len(found) > 0 })
	})
}

// dateDepartures completes a single reading. An earlier call may have dated them already.
func (l *look) dateDepartures(ctx context.Context, c *kclient.Client, withDetails bool) {
	hasMissing := false
	for _, b := range l.world.Brokers {
		hasMissing = hasMissing || !b.Registered
	}
	if !hasMissing {
		return
	}

	s := l.world.snapshot(time.Now())
	brokers := slices.DeleteFunc(leftUnseen(s), func(id int32) bool { return s.FailureOf(id) != nil && !withDetails })
	if found := readDepartures(ctx, c, s, brokers, l.post); len(found) > 0 && withDetails {
		l.world.applyFailures(lookback.WithPauses(ctx, c, s, found))
	}
}

func leftUnseen(s *admin.Snapshot) (brokers []int32) {
	for i := range s.Brokers {
		if s.LeftUnseen(&s.Brokers[i]) {
			brokers = append(brokers, s.Brokers[i].ID)
		}
	}
	return brokers
}

// readDepartures posts the addresses of some brokers, and when they failed. It returns nil if it has not read the logs.
func readDepartures(
	ctx context.Context, c *kclient.Client, s *admin.Snapshot, brokers []int32, post func(func(*world)),
) []admin.Absence {
	if len(brokers) == 0 {
		return nil
	}
	if s.Mode != admin.ModeZooKeeper {
		readFenced(ctx, c, post)
	}
	if c.Config().WithoutPast {
		return nil
	}

	found := lookback.ReadStillDown(ctx, c, s, brokers)
	post(func(w *world) { w.applyFailures(found) })
	return found
}

// readFenced gives the brokers that the metadata lack their addresses and racks. Kafka reports them since 4.0.
func readFenced(ctx context.Context, c *kclient.Client, post func(func(*world))) {
	fenced, _ := c.Fenced(ctx)
	post(func(w *world) {
		for _, known := range fenced {
			if b := w.Brokers[known.ID]; b != nil && !b.Registered {
				b.Host, b.Port, b.Rack = known.Host, known.Port, known.Rack
			}
		}
	})
}

func (w *world) applyFailures(found []admin.Absence) {
	all := slices.Clone(found)
	for _, known := range w.departures.failures {
		if !slices.ContainsFunc(found, func(f admin.Absence) bool { return f.Broker == known.Broker }) {
			all = append(all, known)
		}
	}
	w.departures.failures = all
	w.members = -1 // the next snapshot gets a new judgement
}

// resumeDepartures continues the observation of a recording. If that still runs, this observer has missed nothing.
func (w *world) resumeDepartures(r *admin.Snapshot, now time.Time) {
	for i := range r.Brokers {
		if b, was := w.Brokers[r.Brokers[i].ID], &r.Brokers[i]; b != nil && b.Host == "" {
			b.Host, b.Port, b.Rack = was.Host, was.Port, was.Rack
		}
	}

	age := now.Sub(r.At)
	if age < heldUpAfter && len(r.Looks) > 0 {
		w.looks = r.Looks
	} else {
		w.looks = w.looks.With(r.Looks...)
	}
	if age < history.RecordedLately {
		w.departures.failures = r.Failures
	}
}
