package topics

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/themes"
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
	byTopic   map[string]cleanup
}

// cleanup has the two cells of a topic. The zero value is empty.
type cleanup struct{ retention, policy ui.Cell }

var unknownCleanup = cleanup{
	retention: ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1},
	policy:    ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1},
}

const (
	retentionTitle = "retention"
	policyTitle    = "cleanup"

	policyConfig         = "cleanup.policy"
	retentionTimeConfig  = "retention.ms"
	retentionBytesConfig = "retention.bytes"
)

var cleanupConfigs = []string{policyConfig, retentionTimeConfig, retentionBytesConfig}

const (
	cleanupRequest = "cleanup of topics"
	cleanupsEvery  = 5 * time.Minute
	// configDelay is the time that the brokers get to learn of a change, before one of them is asked.
	configDelay = 2 * time.Second
)

// showsCleanup reports whether the user has asked for the columns, or sorts or filters by one.
func (s *Screen) showsCleanup() bool {
	order := strings.TrimPrefix(s.table.Order(), "-")
	isAsked := s.cleanups.isWanted || order == retentionTitle || order == policyTitle || s.table.Compares(retentionColumn)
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
	page := inspect.TopicConfigs{Topics: topics, Names: cleanupConfigs}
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
	c.byTopic = map[string]cleanup{}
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
		c.byTopic[t.Topic] = describeCleanup(t)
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
	isShown := func(config string) bool { return slices.Contains(cleanupConfigs, config) }
	if !slices.ContainsFunc(o.ConfigNames(), isShown) {
		return
	}
	for _, name := range o.Topics {
		delete(c.byTopic, name)
	}
	c.notBefore = now.Add(configDelay)
}

func (c *cleanups) of(topic string) cleanup {
	if !c.isShown {
		return cleanup{}
	}
	if one, isRead := c.byTopic[topic]; isRead {
		return one
	}
	return unknownCleanup
}

// describeCleanup orders by the time for which a topic keeps its records.
func describeCleanup(t kclient.TopicEntries) cleanup {
	if !slices.ContainsFunc(t.Entries, func(e kclient.ConfigEntry) bool { return e.Name == policyConfig }) {
		return unknownCleanup
	}
	policy := strings.ReplaceAll(t.Value(policyConfig), " ", "")
	c := cleanup{policy: ui.Cell{Text: policy}}
	if policy == "" {
		c.policy.Text = "none"
	}

	limit, err := strconv.ParseFloat(t.Value(retentionTimeConfig), 64)
	switch {
	case !slices.Contains(strings.Split(policy, ","), "delete"): // retention has no effect
		c.retention = ui.Cell{Text: "-", Role: themes.Dim, Order: math.MaxFloat64}
		return c
	case err != nil:
		c.retention = unknownCleanup.retention
		return c
	}

	c.retention = ui.Cell{Text: phrases.ConfigWords(retentionTimeConfig, t.Value(retentionTimeConfig)), Order: limit / 1000}
	if limit < 0 {
		c.retention.Order = math.MaxFloat64
	}
	if bytes, err := strconv.ParseInt(t.Value(retentionBytesConfig), 10, 64); err == nil && bytes >= 0 {
		size := phrases.ConfigWords(retentionBytesConfig, t.Value(retentionBytesConfig))
		c.retention.Text += ", " + size
		if limit < 0 {
			c.retention = ui.Cell{Text: size, Order: math.MaxInt64}
		}
	}
	return c
}

// Refresh implements contract.Refreshable.
func (s *Screen) Refresh() []ui.Request {
	s.cleanups.readAt, s.cleanups.notBefore = time.Time{}, time.Time{}
	return s.askCleanups()
}

func (s *Screen) cleanupKey() ui.Key {
	if s.showsCleanup() {
		return ui.Key{Does: "hide retention and cleanup policy", Act: s.hideCleanup}
	}
	key := ui.Key{Does: "show retention and cleanup policy", Act: func() []ui.Request {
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
