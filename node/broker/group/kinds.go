package group

import (
	"time"

	"kdrill/node/kafka/log"
)

// The caller of these methods holds the group's lock.

// kind returns the type of the group in ListGroups (KIP-848).
func (g *group) kind() string {
	switch {
	case g.modern != nil:
		return "consumer"
	case g.shared != nil:
		return "share"
	}
	return "classic"
}

func (g *group) protocolType() string {
	if kind := g.kind(); kind != "classic" {
		return kind
	}
	return g.fsm.protocolType
}

func (g *group) state() string {
	switch {
	case g.fsm.state == dead:
	case g.modern != nil:
		return g.modern.State()
	case g.shared != nil:
		return g.shared.State()
	}
	return g.fsm.state.String()
}

func (g *group) size() int {
	switch {
	case g.modern != nil:
		return g.modern.Len()
	case g.shared != nil:
		return g.shared.Len()
	}
	return len(g.fsm.members)
}

// idle reports whether the group has no members and expects none.
func (g *group) idle() bool { return g.fsm.state == empty && len(g.fsm.pending) == 0 && g.size() == 0 }

// subscribed returns the topics to which members subscribe. known is false if a member does not report its topics.
func (g *group) subscribed() (topics map[string]bool, known bool) {
	if g.modern != nil {
		return g.modern.Subscribed(), true
	}
	return g.fsm.subscribed()
}

// tombstones returns the records that remove the group from the log, if it is there.
func (g *group) tombstones(now time.Time) []log.Record {
	switch {
	case g.modern != nil:
		return encode(g.fsm.id, g.modern.Tombstones(), now)
	case g.shared != nil:
		return encode(g.fsm.id, g.shared.Tombstones(), now)
	case g.fsm.generation > 0:
		return []log.Record{{Timestamp: now.UnixMilli(), Key: groupKey(g.fsm.id)}}
	}
	return nil
}

// encode returns the records of changes.
func encode[C interface {
	Record(group string, now time.Time) (key, value []byte)
}](id string, changes []C, now time.Time) []log.Record {
	records := make([]log.Record, len(changes))
	for i, change := range changes {
		key, value := change.Record(id, now)
		records[i] = log.Record{Timestamp: now.UnixMilli(), Key: key, Value: value}
	}
	return records
}
