package check

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/proxy"
)

// Subscription is a topic with a group that reads it. The group is empty for a consumer without one.
type Subscription struct {
	Topic string `json:"topic"`
	Group string `json:"group,omitempty"`
}

func (s Subscription) String() string {
	if s.Group == "" {
		return "the consumer of " + s.Topic
	}
	return "the group " + s.Group + " on " + s.Topic
}

// Backlog is a consumer of a pipeline that has not committed some missing records.
type Backlog struct {
	Subscription
	Silent time.Duration `json:"silent_ns,omitempty"` // since the group's last join or heartbeat, 0 if there was none
}

// consumer is the client that has last joined a group, or sent its heartbeat.
type consumer struct {
	clientID string
	lastSeen time.Time
}

func (p *process) observeConsumer(r *proxy.Request) {
	if m, ok := memberOf(r.Body); ok {
		p.consumers[m.group] = consumer{r.Client, p.lastRequest}
	}
	if heartbeat, ok := r.Body.(*kmsg.HeartbeatRequest); ok {
		p.consumers[heartbeat.Group] = consumer{r.Client, p.lastRequest}
	}
}

// backlogsOf returns the consumers for which records wait, if the program has several. A commit of the first stage does not show
// that the others still work.
func (s *state) backlogsOf(missing []*SentRecord, now time.Time) (all []Backlog) {
	for _, r := range missing {
		for _, waiting := range s.subscriptionsBehind(r) {
			b := Backlog{Subscription: waiting}
			if c, ok := s.mainProcess().consumers[waiting.Group]; ok {
				b.Silent = now.Sub(c.lastSeen)
			}
			if !slices.Contains(all, b) {
				all = append(all, b)
			}
		}
	}
	return all
}

func (s *state) subscriptionsBehind(r *SentRecord) (behind []Subscription) {
	p := s.mainProcess()
	stops := slices.DeleteFunc(slices.Clone(r.Copies), func(c Copy) bool {
		return !s.history.reads(c.Topic) || s.history.isUnusual(c.Topic)
	})
	if len(p.consumers) > 1 && s.input != "" {
		stops = append(stops, Copy{Route: Route{Topic: s.input, Partition: r.Partition}, Offset: r.Offset})
	}
	for _, stop := range stops {
		groups := p.groups[stop.Topic]
		if len(groups) == 0 {
			groups = []string{""}
		}
		for _, group := range groups {
			if at := (Subscription{stop.Topic, group}); s.traffic.commits[at][stop.Partition] <= stop.Offset {
				behind = append(behind, at)
			}
		}
	}
	return behind
}
