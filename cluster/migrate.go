package cluster

import (
	"cmp"
	"strings"

	"kdrill/admin"
	"kdrill/internal/stored"
)

// EventMigrations apply to each stored event. Before format 12, an event has no number.
var EventMigrations = []stored.Migration[Event]{
	{To: 6, Apply: (*Event).parseNote},
}

// parseNote adds the values that only the note has. It expects the texts of the releases, whatever kdrill writes today.
func (e *Event) parseNote() {
	switch e.Kind {
	case admin.KindGroup:
		_, members, _ := strings.Cut(e.Note, ": ")
		e.Rebalance = cmp.Or(e.Rebalance, members)
	case admin.KindISR:
		if names, _, isRemoved := strings.Cut(e.Note, "no longer a replica"); isRemoved && e.Removed == "" {
			e.Removed = strings.Join(strings.FieldsFunc(names, func(r rune) bool { return r < '0' || r > '9' }), ",")
		}
	}
}
