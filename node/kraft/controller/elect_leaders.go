package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
)

// maxElections is the greatest number of leaders that a task moves at once.
const maxElections = 1000

// electLeaders serves ElectLeaders, versions 0 to 2. Without topics it handles every partition, and the answer omits
// those that needed no election.
func (t *term) electLeaders(req *kmsg.ElectLeadersRequest) (*kmsg.ElectLeadersResponse, error) {
	kind := preferred
	if req.Version >= 1 && req.ElectionType == 1 {
		kind = unclean
	}
	resp := req.ResponseKind().(*kmsg.ElectLeadersResponse)
	answer := func(topic string, partitions []int32, all bool) {
		a := kmsg.NewElectLeadersResponseTopic()
		a.Topic = topic
		for _, id := range partitions {
			p := kmsg.NewElectLeadersResponseTopicPartition()
			err := t.electLeader(t.ahead.Topic(topic), id, kind)
			if err == kerr.ElectionNotNeeded && all {
				continue
			}
			p.Partition = id
			if err != nil {
				p.ErrorCode, p.ErrorMessage = err.Code, &err.Description
			}
			a.Partitions = append(a.Partitions, p)
		}
		resp.Topics = append(resp.Topics, a)
	}
	for _, topic := range req.Topics {
		answer(topic.Topic, topic.Partitions, false)
	}
	if req.Topics == nil {
		for name, id := range t.ahead.TopicIDs.All() {
			var partitions []int32
			for p := range t.ahead.Topics.Get(id).Partitions.All() {
				partitions = append(partitions, p)
			}
			answer(name, partitions, true)
		}
	}
	return resp, nil
}

func (t *term) electLeader(topic *image.Topic, partition int32, kind election) *kerr.Error {
	if topic == nil || topic.Partitions.Get(partition) == nil {
		return kerr.UnknownTopicOrPartition
	}
	p := topic.Partitions.Get(partition)
	if kind == preferred && p.Leader == p.Replicas[0] || kind == unclean && p.Leader != nobody {
		return kerr.ElectionNotNeeded
	}
	a := t.adjustment(topic, p)
	a.election = kind
	switch {
	case t.apply(a):
		return nil
	case kind == preferred:
		return kerr.PreferredLeaderNotAvailable
	}
	return kerr.EligibleLeadersNotAvailable
}

// rebalance moves leaders back to the first replicas.
func (t *term) rebalance() { t.electWhere(preferred, func(*image.Topic) bool { return true }) }

// electUnclean elects leaders outside the ISR for partitions that have none, if their topics allow it.
func (t *term) electUnclean() {
	t.electWhere(unclean, func(topic *image.Topic) bool { return t.uncleanElection(topic.Name) })
}

func (t *term) electWhere(kind election, selected func(*image.Topic) bool) {
	for _, topic := range t.ahead.Topics.All() {
		if !selected(topic) {
			continue
		}
		for id, p := range topic.Partitions.All() {
			if needs := kind == preferred && p.Leader != nobody || kind == unclean && leaderless(p); needs && len(t.out) < maxElections {
				t.electLeader(topic, id, kind)
			}
		}
	}
}
