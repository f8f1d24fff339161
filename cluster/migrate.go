package cluster

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/internal/stored"
)

// specMigrations returns the migrations for the spec of the cluster in dir.
func specMigrations(dir string) []stored.Migration[Spec] {
	return []stored.Migration[Spec]{
		{To: 12, Apply: (*Spec).addRollNodes},
		{To: 13, Apply: func(s *Spec) { s.unlistMarkedDemoTopics(dir) }},
	}
}

// unlistMarkedDemoTopics removes the demo's topics from the settings of its clients, where they would be deleted by name. If the demo
// has a note of its topics, they have a mark, which tells them from a user's topics with the same names. The first demos had neither a
// note nor marks, so they keep their list.
func (s *Spec) unlistMarkedDemoTopics(dir string) {
	note, err := os.ReadFile(filepath.Join(dir, "demo"))
	if errors.Is(err, fs.ErrNotExist) || err == nil && !strings.Contains(string(note), "topics\n") {
		return
	}
	for _, settings := range s.Settings {
		if settings[DemoSetting] != "" {
			delete(settings, TwinsSetting)
		}
	}
}

// addRollNodes lets an unfinished roll without a list of nodes have all nodes with the same role.
func (s *Spec) addRollNodes() {
	for _, n := range s.Nodes {
		if n.Rollback == nil || len(n.Rollback.Nodes) > 0 {
			continue
		}
		for _, other := range s.Role(n.Role) {
			n.Rollback.Nodes = append(n.Rollback.Nodes, other.Name)
		}
	}
}

// EventMigrations apply to each stored event. Before format 12, an event has no number.
var EventMigrations = []stored.Migration[admin.Event]{
	{To: 6, Apply: parseNote},
	{To: 6, Apply: addWait},
}

// parseNote adds the values that only the note has. It expects the texts of the releases, whatever kdrill writes today.
func parseNote(e *admin.Event) {
	j := e.JSON()
	switch j.Kind {
	case admin.KindGroup:
		_, members, _ := strings.Cut(j.Note, ": ")
		j.Rebalance = cmp.Or(j.Rebalance, members)
		*e = j.Event()
	case admin.KindISR:
		if names, _, isRemoved := strings.Cut(j.Note, "no longer a replica"); isRemoved && j.Removed == "" {
			j.Removed = strings.Join(strings.FieldsFunc(names, func(r rune) bool { return r < '0' || r > '9' }), ",")
			*e = j.Event()
		}
	}
}

// addWait gives a stall the wait that follows from its length.
func addWait(e *admin.Event) {
	if d, isStall := e.Detail.(admin.Waited); isStall && len(d.Wait) == 0 {
		d.Wait = waits.Wait{From: e.At.Add(-d.For), Seconds: d.For.Seconds()}.Details()
		e.Detail = d
	}
}
