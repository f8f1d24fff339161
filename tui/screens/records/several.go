package records

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// several has what the screen needs for several topics, or for a range of time.
type several struct {
	scope        contract.Scope // of the screen's name, with the range of the running search
	since, until string         // as typed; each search reads them again
	storedFilter string         // of the layout, which a filter in the name does not replace

	hasStarted bool
	follows    bool // the tail continues with new records
	keepsRows  bool // they stay until the tail has read the existing records again
}

// The numbers of records that a tail of several topics keeps.
const mostFound, mostUnfiltered = 1000, 200

func newForScope(name string) *Screen {
	scope := contract.ParseScope(name)
	s := newTail("")
	if len(scope.Topics) == 1 {
		s = newTail(scope.Topics[0])
	}
	s.name, s.several.scope = name, scope
	s.SetFilter(scope.Filter)
	return s
}

// readsNewest reports whether each batch has all records of the list.
func (s *Screen) readsNewest() bool {
	return s.topic == "" || !s.several.scope.Since.IsZero() || !s.several.scope.Until.IsZero()
}

func (s *Screen) readsAllTopics() bool { return s.topic == "" && len(s.several.scope.Topics) == 0 }

// isSearch reports whether the screen was opened for its filter, and not for its topics.
func (s *Screen) isSearch() bool { return s.several.scope.Filter != "" || s.readsAllTopics() }

// topicOf returns the topic of a listed record.
func (s *Screen) topicOf(r *records.Record) string { return cmp.Or(s.topic, r.Topic) }

// scope returns the topics or the partition, with the filter and the range.
func (s *Screen) scope() contract.Scope {
	scope := s.several.scope
	scope.Filter = s.searchedFilter
	if len(s.partitions) == 1 {
		scope.Topics = []string{fmt.Sprintf("%s/%d", s.topic, s.partitions[0])}
	} else if s.topic != "" {
		scope.Topics = []string{s.topic}
	}
	return scope
}

// enterNewest starts the tail again if the list follows. All topics are only read after the user has given a filter.
func (s *Screen) enterNewest() []ui.Request {
	switch {
	case s.stream != still, !s.several.hasStarted && s.readsAllTopics() && s.text == "":
	case !s.several.hasStarted, s.latest && s.window.to == nil:
		return s.restart(s.start)
	case s.follow && s.several.follows && (s.progress.Live || s.searchedFilter == "" || s.restored != ""):
		s.several.keepsRows = len(s.rows) > 0
		s.progress = records.Progress{}
		return s.read(newer, s.start)
	}
	return nil
}

// newestSpec returns the tail of the newest matches, or of the latest value of each key.
func (s *Screen) newestSpec() records.Spec {
	last := mostFound
	if s.searchedFilter == "" {
		last = mostUnfiltered
	}
	spec, _ := s.scope().Spec(last) // the filter was checked before the search
	spec.Filters = s.filter
	if s.latest {
		spec.Start, spec.Since = records.Start{Kind: records.StartBeginning}, spec.Start.Time
		return spec
	}

	// Waiting for new records in more partitions would load the brokers.
	spec.Follow = s.countPartitions() <= admin.OffsetsAtOnce && spec.Until.IsZero()
	return spec
}

// countPartitions returns the number of partitions in the scope, as far as it is known.
func (s *Screen) countPartitions() (n int) {
	switch snapshot := s.data.Snapshot; {
	case snapshot == nil:
	case s.readsAllTopics():
		return snapshot.PartitionCount()
	default:
		for _, name := range s.scope().Topics {
			if t, ok := snapshot.Topic(name); ok {
				n += len(t.Partitions)
			}
		}
	}
	return n
}

// addNewest takes the newest matches. They replace the window, unless the list is frozen: then the new ones extend it.
func (s *Screen) addNewest(b contract.Batch) []ui.Request {
	if b.Ended {
		s.stream = still
		if b.Err != nil {
			s.problem = b.Err.Error()
		}
		return nil
	}
	wasLive := s.progress.Live
	s.progress = b.Progress
	if s.several.keepsRows && !b.Live {
		return nil
	}
	s.several.keepsRows = false

	fresh := s.unlisted(b.Records)
	if wasLive && !s.follow {
		hasGap := len(fresh) == len(b.Records) && !b.Begins
		if hasGap || records.Newest(s.window.records, capacity, mostBytes) > 0 {
			return s.stop() // following reads the newest ones again
		}
		s.window.records = append(s.window.records, fresh...)
		s.waiting += len(s.withoutProbes(fresh))
	} else {
		s.window = window{records: slices.Clone(b.Records), to: records.Place{}, begins: b.Begins} // the tail still has them
	}
	s.found = int64(len(s.window.records))
	s.measure(s.withoutProbes(fresh), wasLive)
	s.show()
	s.recount(wasLive)

	if b.Live && !wasLive {
		s.explainMiss()
	}
	if b.Live && s.hidden {
		return s.stop()
	}
	return nil
}

// unlisted returns the records that the window lacks.
func (s *Screen) unlisted(list []records.Record) (fresh []records.Record) {
	isListed := make(map[identity]bool, len(s.window.records))
	for i := range s.window.records {
		isListed[identify(&s.window.records[i])] = true
	}
	for i := range list {
		if !isListed[identify(&list[i])] {
			fresh = append(fresh, list[i])
		}
	}
	return fresh
}

// needsOneTopic lists the keys that act on the partitions or the offsets of a topic.
var needsOneTopic = []string{"K", "X", "P", "R", "l", "+", "W", "J", "T", "O"}

// limitToScope gives the reason to the keys that cannot act on several topics, or on a range of time.
func (s *Screen) limitToScope(keys []ui.Key) []ui.Key {
	for i, k := range keys {
		switch {
		case s.topic == "" && slices.ContainsFunc(needsOneTopic, k.Has), s.readsNewest() &&
			slices.ContainsFunc([]string{"J", "T", "O"}, k.Has):
			keys[i].Not = s.notWholeTopic()
		case k.Has("L") && s.readsAllTopics() && s.searchedFilter == "":
			keys[i].Not = ui.Keyed("this would read the whole cluster: first search with {/}")
		}
	}
	return keys
}

// notWholeTopic returns why the screen has no positions in one topic, or "".
func (s *Screen) notWholeTopic() string {
	switch {
	case s.topic == "":
		return ui.Keyed("this needs one topic: {t} opens that of the record")
	case s.readsNewest():
		return ui.Keyed("the search has a range of time: {/} and tab change it")
	}
	return ""
}

// topicKey opens the topic of a record in a list of several, or else the choice of another topic.
func (s *Screen) topicKey() ui.Key {
	r := s.selected()
	if r == nil || s.topic != "" && !s.isSearch() {
		return ui.Key{Keys: "t", Does: "tail another topic", Hint: "change topic", Act: chooseTopic}
	}
	return ui.Key{Keys: "t", Does: "tail its topic, at this record", Hint: "its topic", Act: func() []ui.Request {
		position := fmt.Sprintf("%s/%d@%d", s.topicOf(r), r.Partition, r.Offset)
		return contract.Selection{IsInList: true}.Open(contract.RecordsScreen, position)
	}}
}

// selectNamed puts the cursor on the record in the screen's name, also if the user has left it before.
func (s *Screen) selectNamed(chosen contract.Selection) []ui.Request {
	if s.isInList = chosen.IsInList; !s.isInList || s.named == nil || s.wanted != nil {
		return nil
	}
	first := New(s.name)
	s.SetFilter("")
	s.setPartitions(first.partitions)
	s.several, s.latest, s.wanted = several{}, false, s.named
	return s.restart(first.start)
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
	case r.Cut.Key > 0 || len(r.KeyAs.Of(r.Key)) > mostInRow:
		k.Not = "its key is too large for a filter"
	}
	return k
}

// gap formats the time between two records.
func gap(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return human.Age(d)
}
