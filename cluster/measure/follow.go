package measure

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/internal/sleep"
	"kdrill/node/client"
)

// follower turns the notes of clients into events.
type follower struct {
	record   func(admin.Event)
	journals map[string]*journal
	began    time.Time // older notes are already in the timeline
	delivery *delivery
	late     map[string]*lateness   // by group
	absent   map[string][]time.Time // when each client was paused or exited
}

// Follow records the begin and the end of each time in which a partition takes no records from a client, or a group gets none. It runs until ctx
// ends. status returns the clients.
func Follow(ctx context.Context, status func() cluster.Status, record func(admin.Event)) {
	f := &follower{
		record: record, journals: map[string]*journal{}, began: time.Now(), delivery: newDelivery(), late: map[string]*lateness{},
		absent: map[string][]time.Time{},
	}
	defer f.keep(nil)
	for {
		f.keep(status().Nodes)
		pause := sleep.UntilMultiple(10 * client.Pulse)
		if len(f.journals) > 0 {
			f.look()
			pause = client.Pulse
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// keep opens the notes of new clients, and closes those of removed ones.
func (f *follower) keep(nodes []cluster.NodeStatus) {
	there := map[string]bool{}
	for _, n := range nodes {
		if n.Role != cluster.Measuring || n.Demo {
			continue
		}
		there[n.Name] = true
		if (!n.State.Runs() || n.State == cluster.Paused) && !slices.ContainsFunc(f.absent[n.Name], n.Since.Equal) {
			f.absent[n.Name] = append(f.absent[n.Name], n.Since)
		}
		if f.journals[n.Name] == nil {
			if j, err := openJournal(n.Name, filepath.Dir(n.Log)); err == nil { // otherwise the client has not started yet
				f.journals[n.Name] = j
			}
		}
	}
	for name, j := range f.journals {
		if !there[name] {
			j.file.Close()
			delete(f.journals, name)
			delete(f.absent, name)
		}
	}
	if len(f.journals) == 0 && len(f.delivery.member) > 0 { // the next clients start without old notes
		f.delivery = newDelivery()
		f.look()
	}
}

func (f *follower) look() {
	var all []*journal
	for _, j := range f.journals {
		all = append(all, j)
	}
	longest := map[string]wait{}
	for j, n := range merged(all) {
		for _, w := range f.delivery.take(j.client, n) {
			if w.length > longest[w.group].length {
				longest[w.group] = w
			}
		}
		if n.At.Before(f.began) {
			continue
		}
		for _, s := range n.Stalls {
			if s.Cluster { // the clients notice it soon, too
				continue
			}
			f.event(admin.KindWriteStall, s.Partition, j.client, s.Wait(j.client), n.At.Sub(s.Since))
		}
	}
	f.lookAtGroups(longest, time.Now())
}

// lateness is a time in which a group always has a late record.
type lateness struct {
	open    wait // zero once its end is reported
	longest wait // of those that have ended
}

// lookAtGroups reports the waits of groups. ended has the longest one of each group since the last look.
// Under a steady delay, some record is always late. So a wait is over once the late records are newer than its end, and the next one
// is reported only if it is clearly longer.
func (f *follower) lookAtGroups(ended map[string]wait, now time.Time) {
	waiting := f.delivery.waiting(now)
	for group, l := range f.late {
		if ended[group].length > l.longest.length {
			l.longest = ended[group]
		}
		w, isLate := waiting[group]
		isSteady := l.longest.length > 0 && w.since.After(l.longest.since.Add(l.longest.length))
		if l.open.group != "" && (!isLate || isSteady) {
			l.open.length = now.Sub(l.open.since)
			f.event(admin.KindReadStall, group, group, cmp.Or(l.longest, l.open).ofGroup(f.delivery, f.absent), 0)
			l.open = wait{}
		}
		if !isLate {
			delete(f.late, group)
		}
	}

	for group, w := range waiting {
		if l := f.late[group]; l == nil || l.open.group == "" && w.length > l.longest.length+f.delivery.late {
			f.late[group] = &lateness{open: w}
			soFar := w.length
			w.length = 0
			f.event(admin.KindReadStall, group, group, w.ofGroup(f.delivery, f.absent), soFar)
		}
	}
}

// event records a stall: its length if it has ended, otherwise its length so far.
func (f *follower) event(kind, subject, by string, w waits.Wait, soFar time.Duration) {
	d := admin.Waited{For: w.Took(), IsRead: kind == admin.KindReadStall, Wait: w.Details()}
	if d.For <= 0 {
		d.For, d.IsOpen = soFar, true
	}
	d.For = d.For.Round(time.Millisecond)
	e := admin.Event{At: time.Now(), Subject: subject, By: by, Detail: d}
	f.record(e)
}
