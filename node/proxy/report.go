package proxy

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
)

// report describes all clients, with the waits that ended after a time.
func (c *clients) report(now, after time.Time) []apps.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := make([]apps.Client, 0, len(c.all))
	for _, v := range c.all {
		all = append(all, v.report(now, after))
	}
	slices.SortFunc(all, compareClients)
	return all
}

// latest is the number of steps in a report, besides those of waits.
const latest = 20

func (c *client) report(now, after time.Time) apps.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := apps.Client{
		Identity: c.Identity, Groups: sorted(c.groups), Writes: topicsOf(c.produced), Reads: topicsOf(c.fetched),
		HasWeakAcks: c.hasWeakAcks, Written: c.written, Twice: c.twice, Read: c.read,
		Connections: c.connections, Lost: c.lost, Since: c.since, Seen: c.seen, LastRecord: c.lastRecord,
		Errors: maps.Clone(c.errors), Unread: c.unread, Waits: []waits.Wait{}, Stalls: []waits.Wait{}, Steps: append([]waits.Step{}, c.steps[max(0, len(c.steps)-latest):]...),
	}
	r.WriteP99 = float64(c.latency.p99(now).Microseconds()) / 1000
	for _, s := range c.stalls {
		if s.End().After(after) {
			r.Stalls = append(r.Stalls, s)
		}
	}
	if len(c.groups) == 1 && len(c.fetched) > 0 {
		again, skipped := c.again, c.skipped
		if r.Again = &again; !c.shares {
			r.Skipped = &skipped
		}
	}
	ended := c.ended(now)
	if ended {
		now = c.seen
	}
	add := func(does string, at waits.Partition, from time.Time) {
		s := waits.Wait{Does: does, Partition: at, From: from, Seconds: now.Sub(from).Seconds(), Steps: c.between(from, now), Unfinished: ended}
		switch {
		case now.Sub(from) < noticeable:
		case !ended:
			r.Waits = append(r.Waits, s)
		case now.After(after):
			r.Stalls = append(r.Stalls, s)
		}
	}
	for at, w := range c.produced {
		if !w.from.IsZero() && (w.pending > 0 || w.tried.After(w.from)) {
			add("write", at, w.from)
		}
	}
	waiting := map[waits.Partition]time.Time{}
	for at, w := range c.fetched {
		if !w.from.IsZero() {
			waiting[at] = w.from
		}
	}
	for _, s := range c.sessions {
		for _, at := range c.overdue(s, now) {
			if _, known := waiting[at]; !known {
				waiting[at] = s.asked
			}
		}
	}
	for at, from := range waiting {
		add("read", at, from)
	}
	slices.SortFunc(r.Waits, func(a, b waits.Wait) int { return a.From.Compare(b.From) })
	return r
}

// sorted returns the names in a set, sorted and never nil.
func sorted[V any](set map[string]V) []string {
	names := slices.AppendSeq([]string{}, maps.Keys(set))
	slices.Sort(names)
	return names
}

// errorOf returns the first error code in a response, 0 if there is none.
func errorOf(response kmsg.Response) int16 { return firstError(reflect.ValueOf(response)) }

func firstError(v reflect.Value) int16 {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return firstError(v.Elem())
		}
	case reflect.Slice:
		for i := 0; v.Type().Elem().Kind() == reflect.Struct && i < v.Len(); i++ {
			if code := firstError(v.Index(i)); code != 0 {
				return code
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if f.Name == "ErrorCode" && v.Field(i).Int() != 0 {
				return int16(v.Field(i).Int())
			}
			if f.IsExported() && f.Name != "ErrorCode" {
				if code := firstError(v.Field(i)); code != 0 {
					return code
				}
			}
		}
	}
	return 0
}
