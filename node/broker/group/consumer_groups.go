package group

import (
	"crypto/rand"
	"encoding/base64"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/group/consumer"
	"kdrill/node/kafka/refusal"
)

// ConsumerGroupHeartbeat (key 68, versions 0-1) joins, keeps and ends the membership in a consumer group. visible limits
// the topics that a regular expression can match.
func (c *Coordinator) ConsumerGroupHeartbeat(clientID, clientHost string, req *kmsg.ConsumerGroupHeartbeatRequest, visible func(topic string) bool) *kmsg.ConsumerGroupHeartbeatResponse {
	resp := req.ResponseKind().(*kmsg.ConsumerGroupHeartbeatResponse)
	a, err := c.consumerHeartbeat(clientID, clientHost, req, visible)
	if err != nil {
		resp.ErrorCode, resp.ErrorMessage = refusal.Code(err), text(err)
		return resp
	}
	resp.MemberID, resp.MemberEpoch = &a.Member, a.Epoch
	if a.Epoch >= 0 {
		_, interval := c.cfg.Settings.Consumer.Times(req.Group)
		resp.HeartbeatIntervalMillis = int32(interval.Milliseconds())
	}
	if a.Assigned != nil {
		assignment := kmsg.NewConsumerGroupHeartbeatResponseAssignment()
		for id, partitions := range a.Assigned.Topics() {
			assignment.Topics = append(assignment.Topics, kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic{TopicID: id, Partitions: partitions})
		}
		resp.Assignment = &assignment
	}
	return resp
}

// text returns the message of an error for the client, if it says more than the code.
func text(err error) *string {
	if refusal, ok := err.(*consumer.Refusal); ok {
		return &refusal.Text
	}
	return nil
}

func (c *Coordinator) consumerHeartbeat(clientID, clientHost string, req *kmsg.ConsumerGroupHeartbeatRequest, visible func(topic string) bool) (a consumer.Answer, err error) {
	if !c.cfg.Settings.Consumer.Enabled {
		return a, kerr.UnsupportedVersion
	}
	if err := malformed(req); err != nil {
		return a, err
	}
	g, err := c.find(req.Group, req.MemberEpoch == 0)
	if err != nil {
		return a, err
	}
	if g == nil {
		return a, &consumer.Refusal{Code: kerr.GroupIDNotFound, Text: "Consumer group " + req.Group + " not found."}
	}
	if req.MemberEpoch < 0 {
		err := c.update(g, false, func(m *consumer.Group) ([]consumer.Change, error) {
			return m.Depart(req.MemberID, req.InstanceID, req.MemberEpoch == consumer.LeftForNow)
		})
		if err == nil {
			err = c.classicize(g, false)
		}
		return consumer.Answer{Member: req.MemberID, Epoch: req.MemberEpoch}, err
	}
	h := consumer.Heartbeat{
		Member: req.MemberID, Epoch: req.MemberEpoch, Instance: req.InstanceID, Rack: req.RackID, ClientID: clientID, ClientHost: clientHost,
		Topics: req.SubscribedTopicNames, Regex: req.SubscribedTopicRegex, Assignor: req.ServerAssignor,
		RebalanceTimeout: time.Duration(req.RebalanceTimeoutMillis) * time.Millisecond, Visible: visible,
	}
	if h.Member == "" {
		h.Member = newConsumerID()
	}
	var ok bool
	if h.Topics, ok = c.held.ownTexts(h.Topics); !ok {
		return a, kerr.CoordinatorNotAvailable
	}
	if req.Topics != nil {
		h.Owned = []consumer.Partition{}
	}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			h.Owned = append(h.Owned, consumer.Partition{Topic: t.TopicID, Number: p})
		}
	}
	return c.beat(g, h)
}

// newConsumerID returns a random id in the form of Kafka's UUIDs, for clients that expect one from the coordinator.
func newConsumerID() string {
	var b [16]byte
	rand.Read(b[:])
	return base64.RawURLEncoding.EncodeToString(b[:])
}

// malformed returns an error if a request contradicts the protocol.
func malformed(req *kmsg.ConsumerGroupHeartbeatRequest) error {
	empty := func(s *string) bool { return s != nil && *s == "" }
	invalid := func(text string) error { return &consumer.Refusal{Code: kerr.InvalidRequest, Text: text} }
	joins := req.MemberEpoch == 0
	switch {
	case req.Group == "":
		return invalid("GroupId can't be empty.")
	case req.MemberID == "" && (req.Version >= 1 || !joins):
		return invalid("MemberId can't be empty.")
	case empty(req.InstanceID):
		return invalid("InstanceId can't be empty.")
	case empty(req.RackID):
		return invalid("RackId can't be empty.")
	case req.MemberEpoch < consumer.LeftForNow:
		return invalid("MemberEpoch is invalid.")
	case req.MemberEpoch == consumer.LeftForNow && req.InstanceID == nil:
		return invalid("InstanceId can't be null.")
	case joins && req.RebalanceTimeoutMillis < 0:
		return invalid("RebalanceTimeoutMs must be provided in first request.")
	case joins && (req.Topics == nil || len(req.Topics) > 0):
		return invalid("TopicPartitions must be empty when (re-)joining.")
	case joins && req.SubscribedTopicNames == nil && req.SubscribedTopicRegex == nil:
		return invalid("Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.")
	case req.ServerAssignor != nil && !slices.Contains(consumer.Assignors(), *req.ServerAssignor):
		return &consumer.Refusal{Code: kerr.UnsupportedAssignor, Text: "ServerAssignor " + *req.ServerAssignor + " is not supported."}
	}
	return nil
}

// ConsumerGroupDescribe (key 69, versions 0-1) describes consumer groups.
func (c *Coordinator) ConsumerGroupDescribe(req *kmsg.ConsumerGroupDescribeRequest) *kmsg.ConsumerGroupDescribeResponse {
	resp := req.ResponseKind().(*kmsg.ConsumerGroupDescribeResponse)
	for _, id := range req.Groups {
		d := kmsg.NewConsumerGroupDescribeResponseGroup()
		d.Group = id
		if err := c.describeConsumer(&d); err != nil {
			d.ErrorCode, d.ErrorMessage = refusal.Code(err), text(err)
		}
		resp.Groups = append(resp.Groups, d)
	}
	return resp
}

func (c *Coordinator) describeConsumer(d *kmsg.ConsumerGroupDescribeResponseGroup) error {
	if !c.cfg.Settings.Consumer.Enabled {
		return kerr.UnsupportedVersion
	}
	g, err := c.find(d.Group, false)
	if err != nil {
		return err
	}
	if g == nil {
		return &consumer.Refusal{Code: kerr.GroupIDNotFound, Text: "Group " + d.Group + " not found."}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.modern == nil || g.fsm.state == dead {
		return refuseKind(d.Group, "consumer")
	}
	topics := c.cfg.Topics()
	d.State, d.Epoch, d.AssignmentEpoch, d.AssignorName = g.modern.State(), g.modern.Epoch, g.modern.TargetEpoch, g.modern.Assignor()
	for _, m := range g.modern.Members() {
		dm := kmsg.NewConsumerGroupDescribeResponseGroupMember()
		dm.MemberID, dm.InstanceID, dm.RackID, dm.MemberEpoch = m.ID, optional(m.Instance), optional(m.Rack), m.Epoch
		dm.ClientID, dm.ClientHost, dm.SubscribedTopics, dm.SubscribedTopicRegex = m.ClientID, m.ClientHost, m.Topics, &m.Regex
		has := maps.Clone(m.Assigned)
		if has == nil {
			has = consumer.Partitions{}
		}
		maps.Copy(has, m.Revoking)
		dm.Assignment, dm.TargetAssignment = assignment(has, topics), assignment(m.Target, topics)
		if dm.MemberType = 1; m.Classic != nil {
			dm.MemberType = 0
		}
		d.Members = append(d.Members, dm)
	}
	return nil
}

// assignment converts partitions for a response, without those of deleted topics.
func assignment(p consumer.Partitions, topics consumer.Topics) kmsg.Assignment {
	a := kmsg.NewAssignment()
	for id, partitions := range p.Topics() {
		if name, ok := topics.Name(id); ok {
			a.TopicPartitions = append(a.TopicPartitions, kmsg.AssignmentTopicPartition{TopicID: id, Topic: name, Partitions: partitions})
		}
	}
	return a
}
