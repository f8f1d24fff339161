package groupoffsets

import (
	"maps"
	"slices"
	"sync"
	"time"

	"kdrill/admin"
)

// allCommitsEvery is the time between two requests for all offsets of a group, if topics may be hidden. The authorizer logs a denial
// for each hidden topic of such a request.
const allCommitsEvery = time.Minute

// CommitScopes remembers in which partitions groups have offsets. The rounds of all brokers share it.
type CommitScopes struct {
	mu     sync.Mutex
	groups map[string]commitScope
}

type commitScope struct {
	readAt    time.Time // of all topics
	members   []string
	committed []admin.TopicPartition
}

// ForgetUntil makes the next request cover all topics, for groups whose last such request was not after a time.
func (s *CommitScopes) ForgetUntil(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.groups, func(_ string, scope commitScope) bool { return !scope.readAt.After(at) })
}

// FilterFor returns the filter for a round. last is the latest snapshot, or nil.
func (s *CommitScopes) FilterFor(last *admin.Snapshot) CommitFilter {
	if last == nil || !slices.Contains(last.Hidden, admin.HiddenTopics) {
		return CommitFilter{}
	}
	s.ForgetUntil(time.Now().Add(-allCommitsEvery))
	return CommitFilter{s, last}
}

// CommitFilter limits the requests for committed offsets to visible topics. The zero value limits nothing.
type CommitFilter struct {
	scopes  *CommitScopes
	visible *admin.Snapshot
}

// IsLimiting reports whether [CommitFilter.PartitionsOf] may name partitions.
func (f CommitFilter) IsLimiting() bool { return f.scopes != nil }

// PartitionsOf returns the partitions to request for a group, by topic. It returns nil for all topics.
func (f CommitFilter) PartitionsOf(g *admin.Group) map[string][]int32 {
	if f.scopes == nil {
		return nil
	}
	f.scopes.mu.Lock()
	defer f.scopes.mu.Unlock()
	scope, found := f.scopes.groups[g.ID]
	if !found || !slices.Equal(scope.members, listMemberIDs(g)) {
		return nil
	}
	named := map[string][]int32{}
	for _, at := range scope.committed {
		named[at.Topic] = append(named[at.Topic], at.Partition)
	}
	for topic := range named {
		f.addVisible(named, topic)
	}
	for _, m := range g.Members {
		for topic := range m.Assigned {
			f.addVisible(named, topic)
		}
	}
	return named
}

// addVisible adds all partitions of a topic, unless it is hidden.
func (f CommitFilter) addVisible(named map[string][]int32, topic string) {
	t, isVisible := f.visible.Topic(topic)
	if !isVisible || len(named[topic]) >= len(t.Partitions) {
		return
	}
	ids := make([]int32, len(t.Partitions))
	for i := range ids {
		ids[i] = t.Partitions[i].ID
	}
	named[topic] = ids
}

// Note remembers a response. After an error, such as a revoked permission, the next request covers all topics.
func (f CommitFilter) Note(g *admin.Group, response Commits, hasAllTopics bool) {
	if f.scopes == nil {
		return
	}
	f.scopes.mu.Lock()
	defer f.scopes.mu.Unlock()
	if response.Err != nil {
		delete(f.scopes.groups, g.ID)
		return
	}
	if f.scopes.groups == nil {
		f.scopes.groups = map[string]commitScope{}
	}
	readAt := f.scopes.groups[g.ID].readAt
	if hasAllTopics {
		readAt = time.Now()
	}
	f.scopes.groups[g.ID] = commitScope{readAt, listMemberIDs(g), slices.Collect(maps.Keys(response.Offsets))}
}

func listMemberIDs(g *admin.Group) (ids []string) {
	for _, m := range g.Members {
		ids = append(ids, m.ID)
	}
	return ids
}
