package failover

import (
	"slices"
	"time"

	"kdrill/admin"
)

// effects are the facts of a story that come from events. A dead rack has an event for each partition, so stories share them.
type effects struct {
	begin time.Time // of the first fault
	// FormerLeaders has the leader before the faults of each partition that has changed since.
	FormerLeaders map[admin.TopicPartition]int32
	// Exits has the time at which each node has last exited, unless it has started again.
	Exits map[string]time.Time

	newTopics map[string]time.Time // with the time of their creation
	later     map[eventKey]bool    // while the events are read
	events    []admin.Event        // all that the console knows
}

// eventKey is the same for an event and the later one that overrides it.
type eventKey struct{ kind, subject string }

// read replaces the effects with those since begin.
func (e *effects) read(events []admin.Event, begin time.Time) {
	isSame := len(events) == len(e.events) && len(events) > 0 && &events[0] == &e.events[0]
	if isSame && begin.Equal(e.begin) {
		return
	}
	*e = effects{begin: begin, events: events, FormerLeaders: make(map[admin.TopicPartition]int32, len(e.FormerLeaders))}
	e.Exits = map[string]time.Time{}
	e.newTopics = map[string]time.Time{}
	e.later = map[eventKey]bool{}
	for i := len(events) - 1; i >= 0; i-- {
		if !events[i].At.Before(begin) {
			e.addEarlier(&events[i])
		}
	}
	e.later = nil
}

func (e *effects) addEarlier(event *admin.Event) {
	switch event.Kind() {
	case admin.KindLeader, admin.KindOffline:
		if at, ok := admin.ParsePartition(event.Subject); ok {
			e.FormerLeaders[at], _ = event.Leaders()
		}
	case admin.KindTopicCreated:
		if e.isLatest(eventKey{kind: event.Kind(), subject: event.Subject}) {
			e.newTopics[event.Subject] = event.At
		}
	case admin.KindExit, admin.KindStarted:
		if e.isLatest(eventKey{subject: event.Subject}) && event.Kind() == admin.KindExit {
			e.Exits[event.Subject] = event.At
		}
	}
}

func (e *effects) isLatest(of eventKey) bool {
	hasLater := e.later[of]
	e.later[of] = true
	return !hasLater
}

// eventsByTime returns the events of the story, the oldest first.
func (e *effects) eventsByTime() []admin.Event {
	all := slices.DeleteFunc(slices.Clone(e.events), func(event admin.Event) bool { return event.At.Before(e.begin) })
	slices.SortStableFunc(all, func(a, b admin.Event) int { return a.At.Compare(b.At) })
	return all
}

func (e *effects) hasLostLeaders(broker int32) bool {
	for _, former := range e.FormerLeaders {
		if former == broker {
			return true
		}
	}
	return false
}
