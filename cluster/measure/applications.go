package measure

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// onlooker turns the reports of the proxy into events.
type onlooker struct {
	record   func(admin.Event)
	proxy    string    // the node whose reports it follows, empty if none serves
	since    time.Time // older waits are already in the timeline
	waits    map[side]*waiting
	faults   map[int]bool // the known ones
	affected bool         // a fault is open
}

// side is one activity of an application.
type side struct{ application, does string }

// waiting is a time in which an application cannot write, or cannot read. It may wait for several partitions in turn.
type waiting struct {
	began   time.Time // zero if it does not wait
	longest waits.Wait
	last    time.Time // the latest end of a wait
}

// FollowApplications records when an application behind the proxy cannot write or read, how long that lasted, and the faults that only affect
// applications. It runs until ctx ends.
func FollowApplications(ctx context.Context, status func() cluster.Status, record func(admin.Event)) {
	o := onlooker{record: record, since: time.Now(), waits: map[side]*waiting{}, faults: map[int]bool{}}
	var view apps.View
	for {
		now := status()
		pause := time.Second
		if n, found := now.Proxy(); found && n.State == cluster.Serving {
			next, err := apps.Proxy{Address: n.Address}.Next(ctx, view)
			if err == nil {
				o.proxy = n.Name
				o.look(now.Name, next)
			}
			view = next
			pause = lookEvery
		} else if o.proxy != "" { // its faults and connections have ended with it
			o.look(now.Name, apps.View{Report: apps.Report{At: time.Now()}})
			o.proxy = ""
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(sleep.UntilMultiple(pause)):
		}
	}
}

// lookEvery is the time between two reports of the proxy. It reports only waits of half a second or more.
const lookEvery = 500 * time.Millisecond

// look records what is new in a report: faults before their effects, and their end after them.
func (o *onlooker) look(name string, v apps.View) {
	open := o.failed(name, v)
	o.waited(v)
	if o.affected && !open {
		o.record(admin.Event{Subject: admin.Applications, Detail: admin.Noted{Kind: admin.KindHealed, New: "served"}})
		o.affected = false
	}
}

// waited records the waits in a report.
func (o *onlooker) waited(v apps.View) {
	current := map[side][]waits.Wait{}
	for _, c := range v.Clients {
		of := func(s waits.Wait) (side, *waiting) {
			at := side{c.Name(), s.Does}
			if o.waits[at] == nil {
				o.waits[at] = &waiting{last: o.since}
			}
			return at, o.waits[at]
		}
		for _, s := range c.AllWaits() {
			if at, w := of(s); s.Open {
				current[at] = append(current[at], s)
			} else if s.End().After(w.last) && s.Seconds > w.longest.Seconds {
				w.longest = s
			}
		}
	}
	for _, c := range v.Clients { // after all clients of an application were compared with the last report
		for _, s := range c.Stalls {
			if w := o.waits[side{c.Name(), s.Does}]; s.End().After(w.last) {
				w.last = s.End()
			}
		}
	}
	for at, w := range o.waits {
		o.recordChange(at, w, current[at], v.At)
	}
}

// recordChange records the end and the beginning of a wait. On a slow link, short waits overlap without a pause although the application
// works. So a wait also ends when only much later ones are open.
func (o *onlooker) recordChange(of side, w *waiting, open []waits.Wait, now time.Time) {
	const muchLater = time.Second
	e, isRead := admin.Event{At: now, Subject: of.application, By: o.proxy}, of.does == waits.Read
	slices.SortStableFunc(open, func(a, b waits.Wait) int { return a.From.Compare(b.From) })
	hasEnded := w.longest.Seconds > 0 || !w.began.IsZero()
	if len(open) > 0 {
		hasEnded = !w.began.IsZero() && open[0].From.Sub(w.began) > muchLater
	}
	if hasEnded {
		o.record(w.end(e, isRead))
	}
	if len(open) > 0 && w.began.IsZero() {
		w.began = open[0].From
		soFar := now.Sub(w.began).Round(time.Millisecond)
		e.Detail = admin.Waited{For: soFar, IsRead: isRead, IsOpen: true, Where: placeOf(open[0], len(open)-1), Wait: open[0].Details()}
		o.record(e)
	}
}

// end completes the event for the end of the wait.
func (w *waiting) end(e admin.Event, isRead bool) admin.Event {
	d := admin.Waited{For: cmp.Or(w.longest.Took(), e.At.Sub(w.began)).Round(time.Millisecond), IsRead: isRead}
	if w.longest.Seconds > 0 {
		e.At, d.Wait = w.last, w.longest.Details()
	}
	*w, e.Detail = waiting{last: w.last}, d
	return e
}

func placeOf(s waits.Wait, others int) string {
	if others == 0 {
		return s.Partition.String()
	}
	return fmt.Sprintf("%s and %s", s.Partition, human.More(others, "partition"))
}

// failed records the begin of each fault for applications. It reports whether one of them can still affect requests.
func (o *onlooker) failed(name string, v apps.View) (open bool) {
	for _, f := range v.Faults {
		if !o.faults[f.ID] {
			line := f.Line()
			if name != cluster.DefaultName {
				line = line.Add("--cluster " + name)
			}
			o.record(admin.Event{
				At: cmp.Or(f.Began, v.At), Subject: admin.Applications,
				Detail: admin.Faulted{Verb: "fail", Text: line.String(), Extent: f.Line().Arguments()},
			})
			o.affected = true
		}
		o.faults[f.ID] = true
		open = open || f.Silent || f.Times == 0 || f.Hits < f.Times
	}
	if len(v.Faults) == 0 {
		clear(o.faults) // a restarted proxy counts from 1 again
	}
	return open
}
