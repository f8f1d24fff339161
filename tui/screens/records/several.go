package records

import (
	"fmt"
	"slices"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// enterNewest starts the tail again if the list follows. All topics are only read after the user has given a filter.
func (s *Screen) enterNewest() []ui.Request {
	switch {
	case s.session.Stream != session.Still, !s.session.HasStarted && s.session.ReadsAllTopics() && s.filter.text == "":
	case !s.session.HasStarted, s.session.Latest && s.session.Window.To == nil:
		return s.restart(s.session.Start)
	case s.list.follow && s.session.Follows && (s.session.Progress.Live || s.session.Filter == "" || s.filter.restored != ""):
		s.session.KeepsRows = len(s.list.rows) > 0
		s.session.Progress = records.Progress{}
		return s.read(session.Newer, s.session.Start)
	}
	return nil
}

// addNewest takes the newest matches. They replace the window, unless the list is frozen: then the new ones extend it.
func (s *Screen) addNewest(b contract.Batch) []ui.Request {
	if b.Ended {
		s.session.End(b.Err)
		return nil
	}
	wasLive := s.session.Progress.Live
	s.session.Progress = b.Progress
	// The user has returned from another screen, and the search runs again. Its first matches would replace a complete list.
	if s.session.KeepsRows && !b.Live {
		return nil
	}
	s.session.KeepsRows = false

	var fresh []records.Record
	if wasLive && !s.list.follow {
		var fits bool
		if fresh, fits = s.session.AppendNewest(&b.Batch); !fits {
			return s.stop() // following reads the newest ones again
		}
		s.list.waiting += len(s.filter.withoutProbes(fresh))
	} else {
		fresh = s.session.SetNewest(&b.Batch)
	}
	s.measure(s.filter.withoutProbes(fresh), wasLive)
	s.list.show(s.session, &s.filter)
	s.recount(wasLive)

	if b.Live && !wasLive {
		s.explainMiss()
	}
	if b.Live && s.hidden {
		return s.stop()
	}
	return nil
}

// needsOneTopic lists the keys that act on the partitions or the offsets of a topic.
var needsOneTopic = []string{"K", "X", "P", "R", "l", "+", "W", "J", "T", "O"}

// limitToScope gives the reason to the keys that cannot act on several topics, or on a range of time.
func limitToScope(keys []ui.Key, ses *session.Session) []ui.Key {
	for i, k := range keys {
		switch {
		case ses.Topic == "" && slices.ContainsFunc(needsOneTopic, k.Has),
			ses.ReadsNewest() && slices.ContainsFunc([]string{"J", "T", "O"}, k.Has):
			keys[i].Not = ses.NotWholeTopic()
		case k.Has("L") && ses.ReadsAllTopics() && ses.Filter == "":
			keys[i].Not = ui.Keyed("this would read the whole cluster: first search with {/}")
		}
	}
	return keys
}

// topicKey opens the topic of a record in a list of several, or else the choice of another topic.
func topicKey(r *records.Record, ses *session.Session) ui.Key {
	if r == nil || (ses.Topic != "" && !ses.IsSearch()) {
		return ui.Key{Keys: "t", Does: "tail another topic", Hint: "change topic", Act: chooseTopic}
	}
	return ui.Key{Keys: "t", Does: "tail its topic, at this record", Hint: "its topic", Act: func() []ui.Request {
		position := fmt.Sprintf("%s/%d@%d", ses.TopicOf(r), r.Partition, r.Offset)
		return contract.Selection{IsInList: true}.Open(contract.RecordsScreen, position)
	}}
}

// followKey returns the key that searches all topics for the key of a record.
func followKey(r *records.Record) ui.Key {
	k := ui.Key{Keys: "*", Does: "search all topics for the record's key", Label: "find its key everywhere", Hint: "search key"}
	k.Act = func() []ui.Request { return contract.Scope{Filter: filter.ForKey(r)}.Search() }
	switch {
	case r == nil:
		k.Not = noRecord
	case len(r.Key) == 0:
		k.Not = "the record has no key"
	case r.Cut.Key > 0 || len(r.KeyAs.Of(r.Key)) > entry.MaxInRow:
		k.Not = "its key is too large for a filter"
	}
	return k
}
