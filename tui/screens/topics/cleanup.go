package topics

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin/columns"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// cleanups has the retention and the cleanup policy of the topics. The screen reads them only while it shows their columns, because
// a broker with ZooKeeper reads a znode for each topic, and an authorizer logs each refusal.
type cleanups struct {
	isWanted  bool // the user has switched the columns on
	isShown   bool // the rows have them
	isPending bool
	readAt    time.Time // of all topics
	notBefore time.Time // of the next request
	byTopic   map[string]columns.Cleanup
}

const (
	cleanupRequest = "cleanup of topics"
	cleanupsEvery  = 5 * time.Minute
	// configDelay is the time that the brokers get to learn of a change, before one of them is asked.
	configDelay = 2 * time.Second
)

// showsCleanup reports whether the user has asked for the columns, or sorts or filters by one.
func (s *Screen) showsCleanup() bool {
	order := strings.TrimPrefix(s.table.Order(), "-")
	isCompared := s.compares(columns.Retention) || s.compares(columns.Policy)
	isAsked := s.cleanups.isWanted || order == columns.Retention.Title || order == columns.Policy.Title || isCompared
	return isAsked && s.tree == nil && s.data.Snapshot != nil && !s.data.IsPast
}

// askCleanups requests all topics if they are due, and otherwise the new and the changed ones.
func (s *Screen) askCleanups() []ui.Request {
	c := &s.cleanups
	if !s.showsCleanup() || c.isPending || s.data.Now.Before(c.notBefore) {
		return nil
	}
	every := cleanupsEvery
	if s.data.Snapshot.Large() {
		every *= 6
	}
	isDue := c.readAt.IsZero() || s.data.Now.Sub(c.readAt) >= every

	var topics []string
	for _, t := range s.data.Snapshot.Topics {
		if _, isRead := c.byTopic[t.Name]; isDue || !isRead {
			topics = append(topics, t.Name)
		}
	}
	if len(topics) == 0 {
		return nil
	}
	if isDue {
		c.readAt = s.data.Now
	}
	c.isPending = true
	page := inspect.TopicConfigs{Topics: topics, Names: columns.CleanupConfigs}
	return []ui.Request{contract.Inspect{Name: cleanupRequest, Page: page}}
}

// takeCleanups stores an answer. After a failed request, all values are unknown until the next turn.
func (s *Screen) takeCleanups(answer contract.Inspected) []ui.Request {
	c := &s.cleanups
	if !c.isPending { // another screen has asked
		return nil
	}
	c.isPending = false
	defer s.fill()

	known := c.byTopic
	c.byTopic = map[string]columns.Cleanup{}
	if answer.Err != nil {
		c.notBefore = s.data.Now.Add(cleanupsEvery)
		return []ui.Request{ui.Warning("Retention and cleanup policy are unknown: " + kclient.Reason(answer.Err) + ".")}
	}
	for _, t := range s.data.Snapshot.Topics {
		if one, isRead := known[t.Name]; isRead {
			c.byTopic[t.Name] = one
		}
	}
	for _, t := range entriesIn(answer.List) {
		c.byTopic[t.Topic] = columns.CleanupOf(t)
	}
	return nil
}

func entriesIn(list *inspect.List) (all []kclient.TopicEntries) {
	for _, row := range list.Rows {
		if t, hasConfigs := row.Value.(kclient.TopicEntries); hasConfigs {
			all = append(all, t)
		}
	}
	return all
}

// forget makes the values of changed topics unknown, until they are read again.
func (c *cleanups) forget(o operate.AlterTopics, now time.Time) {
	isShown := func(config string) bool { return slices.Contains(columns.CleanupConfigs, config) }
	if !slices.ContainsFunc(o.ConfigNames(), isShown) {
		return
	}
	for _, name := range o.Topics {
		delete(c.byTopic, name)
	}
	c.notBefore = now.Add(configDelay)
}

func (c *cleanups) of(topic string) columns.Cleanup {
	if !c.isShown {
		return columns.Cleanup{}
	}
	if one, isRead := c.byTopic[topic]; isRead {
		return one
	}
	return columns.UnknownCleanup
}

// Refresh implements contract.Refreshable.
func (s *Screen) Refresh() []ui.Request {
	s.cleanups.readAt, s.cleanups.notBefore = time.Time{}, time.Time{}
	return append(s.resetRecords(), s.askCleanups()...)
}

func (s *Screen) cleanupKey() ui.Key {
	if s.showsCleanup() {
		return ui.Key{Does: "hide retention and cleanup policy", Label: "hide retention and cleanup", Act: s.hideCleanup}
	}
	key := ui.Key{Does: "show retention and cleanup policy", Label: "show retention and cleanup", Act: func() []ui.Request {
		if s.tree != nil {
			s.switchView()
		}
		s.cleanups.isWanted = true
		return s.updateCleanup()
	}}
	if s.data.IsPast {
		key.Not = "they are only known for the present"
	}
	return key
}

func (s *Screen) hideCleanup() []ui.Request {
	s.cleanups.isWanted = false
	if s.showsCleanup() { // it orders the rows
		s.table.SortBy(-1, false)
	}
	return s.updateCleanup()
}

// updateCleanup shows or hides the columns at once.
func (s *Screen) updateCleanup() []ui.Request {
	if s.cleanups.isShown != s.showsCleanup() {
		s.fill()
	}
	return s.askCleanups()
}
