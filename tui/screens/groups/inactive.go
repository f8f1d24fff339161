package groups

import (
	"maps"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/inspect"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// The name of the request for the last activities, the least time between two of them, and that until a group is tried again.
const (
	lastActivity = "last activity"
	askEvery     = time.Minute
	retryAfter   = 10 * time.Minute
)

// inactivity knows when the groups without readers were last at work.
type inactivity struct {
	askedAt time.Time
	tried   map[string]time.Time
	found   map[string]inspect.LastEntry
	note    string // why some times are unknown
}

func (in *inactivity) row(g *admin.Group, d *contract.Data) *columns.Group {
	return &columns.Group{Group: g, Snapshot: d.Snapshot, Now: d.Now, LastEntry: in.found[g.ID]}
}

// ask requests the times of the groups that ended before the console saw them.
func (in *inactivity) ask(d contract.Data) []ui.Request {
	if d.IsPast || d.Now.Sub(in.askedAt) < askEvery {
		return nil
	}
	maps.DeleteFunc(in.tried, func(_ string, at time.Time) bool { return d.Now.Sub(at) >= retryAfter })
	page := inspect.LastActivity{Snapshot: d.Snapshot}
	for i := range d.Snapshot.Groups {
		g := &d.Snapshot.Groups[i]
		if in.row(g, &d).LacksLastEntry() && in.tried[g.ID].IsZero() {
			page.Groups = append(page.Groups, g)
			in.tried[g.ID] = d.Now
		}
	}
	if page.Groups == nil {
		return nil
	}
	in.askedAt = d.Now
	return []ui.Request{contract.Inspect{Name: lastActivity, Page: page}}
}

func (in *inactivity) take(answer contract.Inspected) {
	in.note = ""
	if answer.Err != nil {
		in.note = answer.Err.Error()
		return
	}
	for _, r := range answer.List.Rows {
		if entry, isEntry := r.Value.(inspect.LastEntry); isEntry {
			in.found[r.ID] = entry
		}
	}
	if len(answer.List.Notes) > 0 {
		in.note = answer.List.Notes[0]
	}
}

// describe returns the time of the last activity, and what it means.
func (in *inactivity) describe(g *admin.Group, d *contract.Data) string {
	const layout = "2006-01-02 15:04"
	switch since := in.row(g, d).InactiveSince(); {
	case since.Latest.IsZero():
		return ""
	case since.Kind == admin.Before && in.note != "":
		return "before " + d.Local(since.Latest).Format(layout) + ": " + in.note
	case since.Kind == admin.Before:
		return "before " + d.Local(since.Latest).Format(layout)
	case !since.IsExact():
		return d.Local(since.Earliest).Format(layout) + " or later; its offsets have not changed since"
	default:
		return d.Local(since.Earliest).Format(layout)
	}
}
