package groups

import (
	"maps"
	"time"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/internal/human"
	"kdrill/themes"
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

func isInactive(g *admin.Group) bool { return g.Error == "" && len(g.Members) == 0 && !g.HasReaders() }

// ask requests the times of the groups that ended before the console saw them.
func (in *inactivity) ask(d contract.Data) []ui.Request {
	if d.IsPast || d.Now.Sub(in.askedAt) < askEvery {
		return nil
	}
	maps.DeleteFunc(in.tried, func(_ string, at time.Time) bool { return d.Now.Sub(at) >= retryAfter })
	page := inspect.LastActivity{Snapshot: d.Snapshot}
	for i := range d.Snapshot.Groups {
		g := &d.Snapshot.Groups[i]
		if _, isFound := in.found[g.ID]; isInactive(g) && g.History.ActiveAt.IsZero() && !isFound && in.tried[g.ID].IsZero() {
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

// since returns when a group was last at work. It is zero for one that works, or was not observed.
func (in *inactivity) since(g *admin.Group) admin.Beginning {
	entry, h := in.found[g.ID], &g.History
	if entry.At.After(g.At) { // the user looks at an earlier moment
		entry = inspect.LastEntry{}
	}
	switch {
	case !isInactive(g):
		return admin.Beginning{}
	case h.ActiveAt.After(entry.At):
		return admin.InferredBetween(h.ActiveAt, h.ActiveAt)
	case entry.IsExact:
		return admin.InferredBetween(entry.At, entry.At)
	case !entry.At.IsZero():
		return admin.InferredBetween(entry.At, g.At)
	}
	return admin.BeganBefore(h.Since)
}

// cell returns for how long a group has been inactive. A plus marks a lower limit.
func (in *inactivity) cell(g *admin.Group, now time.Time) ui.Cell {
	since := in.since(g)
	at, before, after := since.Earliest, "", ""
	switch {
	case since.Latest.IsZero():
		return ui.Cell{Order: -1}
	case since.Kind == admin.Before:
		at, after = since.Latest, "+"
	case !since.IsExact():
		before = "about "
	}
	age := max(now.Sub(at), 0)
	text := before + human.SteadyAge(age) + after
	return ui.Cell{Text: text, Role: themes.Dim, Order: float64(now.Unix() - at.Unix()), IsLowerLimit: since.Kind == admin.Before}
}

// describe returns the time of the last activity, and what it means.
func (in *inactivity) describe(g *admin.Group, d *contract.Data) string {
	const layout = "2006-01-02 15:04"
	switch since := in.since(g); {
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
