package check

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/proxy"
)

// Reader is the way in which a program has read a topic.
type Reader struct {
	Groups    []string `json:"groups,omitempty"`    // in the order of their first use
	Committed offsets  `json:"committed,omitempty"` // the greatest that it has sent
	Programs  []string `json:"programs,omitempty"`  // that have read it without a group
}

// with adds the names that a list lacks.
func with(list []string, names ...string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) {
			list = append(slices.Clip(list), name)
		}
	}
	return list
}

// observeReader records that a process reads a topic, in some groups or in none.
func (s *state) observeReader(p *process, topic string, groups ...string) Reader {
	h := &s.history
	reader := h.Readers[topic]
	if reader.Committed == nil {
		reader.Committed = offsets{}
	}
	reader.Groups = with(reader.Groups, groups...)
	h.Readers[topic] = reader
	p.groups[topic] = with(p.groups[topic], groups...)
	if len(p.groups[topic]) > 1 {
		s.traffic.parallelGroups[topic] = with(s.traffic.parallelGroups[topic], p.groups[topic]...)
	}
	return reader
}

// observeReaders records the subscriptions and the commits of all groups.
func (s *state) observeReaders(p *process, r *proxy.Request) {
	if m, ok := memberOf(r.Body); ok {
		for _, topic := range subscribedTopics(r.Body) {
			s.observeReader(p, topic, m.group)
		}
	}
	commit := func(group, topic string, partition int32, offset int64) {
		committed := s.observeReader(p, topic, group).Committed
		committed[partition] = max(committed[partition], offset)
		at := Subscription{topic, group}
		if s.traffic.commits[at] == nil {
			s.traffic.commits[at] = offsets{}
		}
		s.traffic.commits[at][partition] = max(s.traffic.commits[at][partition], offset)
	}
	switch body := r.Body.(type) {
	case *kmsg.OffsetCommitRequest:
		for _, t := range body.Topics {
			for _, q := range t.Partitions {
				commit(body.Group, r.Topic(t.Topic, t.TopicID), q.Partition, q.Offset)
			}
		}
	case *kmsg.TxnOffsetCommitRequest:
		for _, t := range body.Topics {
			for _, q := range t.Partitions {
				commit(body.Group, r.Topic(t.Topic, t.TopicID), q.Partition, q.Offset)
			}
		}
	}
}

func subscribedTopics(request kmsg.Request) []string {
	switch r := request.(type) {
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return r.SubscribedTopicNames
	case *kmsg.JoinGroupRequest:
		var subscription kmsg.ConsumerMemberMetadata
		if len(r.Protocols) > 0 && subscription.ReadFrom(r.Protocols[0].Metadata) == nil {
			return subscription.Topics
		}
	}
	return nil
}

func (h *History) reads(topic string) bool {
	_, reads := h.Readers[topic]
	return reads
}

func (h *History) isUnusual(topic string) bool {
	return topic != "" && !slices.Contains(h.Expected.UsualTopics, topic)
}

// isRetryTopic reports whether a topic is a stop on the way of records that have failed. Spring also reads its dead letters, to log them.
func (h *History) isRetryTopic(topic string) bool {
	return h.isUnusual(topic) && h.reads(topic) && !deadLetterTopic().MatchString(topic)
}

func (h *History) retryTopicsOf(records ...*SentRecord) []string {
	return slices.DeleteFunc(topicsOf(records), func(topic string) bool { return !h.isRetryTopic(topic) })
}

// awaitsRetry reports whether a record is in a retry topic, behind the committed offset.
func (h *History) awaitsRetry(r *SentRecord) bool {
	return slices.ContainsFunc(r.Copies, func(c Copy) bool {
		return h.isRetryTopic(c.Topic) && h.Readers[c.Topic].Committed[c.Partition] <= c.Offset
	})
}

// lastStop returns the last topic with a record from which the program reads it again, empty if there is none.
func (h *History) lastStop(r *SentRecord) string {
	for _, c := range slices.Backward(r.Copies) {
		if c.Topic != "" && h.reads(c.Topic) {
			return c.Topic
		}
	}
	return ""
}

// isMissing reports whether a record has still to arrive somewhere.
func (h *History) isMissing(r *SentRecord) bool { return r.State != excused && !h.isDelivered(r) }

func (h *History) isDelivered(r *SentRecord) bool { return h.Expected.isComplete(r) || h.isDiverted(r) }

// isDiverted reports whether the program has left a record in another topic, because it could not deliver it.
func (h *History) isDiverted(r *SentRecord) bool {
	isDeadLetter := func(c Copy) bool { return h.isUnusual(c.Topic) && !h.isRetryTopic(c.Topic) }
	return slices.ContainsFunc(r.Copies, isDeadLetter) && !h.Expected.isComplete(r)
}
