package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/record"
)

// alterPartition serves AlterPartition, versions 2 and 3: a leader proposes a new ISR.
func (t *term) alterPartition(req *kmsg.AlterPartitionRequest) (*kmsg.AlterPartitionResponse, error) {
	if _, err := t.registered(req.BrokerID, req.BrokerEpoch); err != nil {
		return nil, err
	}
	resp := req.ResponseKind().(*kmsg.AlterPartitionResponse)
	for _, asked := range req.Topics {
		answer := kmsg.NewAlterPartitionResponseTopic()
		answer.TopidID = asked.TopicID
		for _, wish := range asked.Partitions {
			p := kmsg.NewAlterPartitionResponseTopicPartition()
			p.Partition, p.ErrorCode = wish.Partition, t.alterISR(req, asked.TopicID, wish)
			if now := t.ahead.Partition(asked.TopicID, wish.Partition); p.ErrorCode == 0 {
				p.LeaderID, p.LeaderEpoch, p.PartitionEpoch = now.Leader, now.LeaderEpoch, now.PartitionEpoch
				p.ISR, p.LeaderRecoveryState = now.ISR, now.LeaderRecoveryState
			}
			answer.Partitions = append(answer.Partitions, p)
		}
		resp.Topics = append(resp.Topics, answer)
	}
	return resp, nil
}

func (t *term) alterISR(req *kmsg.AlterPartitionRequest, topicID record.UUID, wish kmsg.AlterPartitionRequestTopicPartition) int16 {
	topic := t.ahead.Topics.Get(topicID)
	if topic == nil {
		return kerr.UnknownTopicID.Code
	}
	p := topic.Partitions.Get(wish.Partition)
	if p == nil {
		return kerr.UnknownTopicOrPartition.Code
	}
	members := wish.NewEpochISR
	if req.Version < 3 {
		for _, id := range wish.NewISR {
			members = append(members, kmsg.AlterPartitionRequestTopicPartitionNewEpochISR{BrokerID: id, BrokerEpoch: -1})
		}
	}
	if code := t.judge(req.BrokerID, p, wish, members); code != 0 {
		return code
	}
	a := t.adjustment(topic, p)
	a.isr, a.recovery = ids(members), wish.LeaderRecoveryState
	t.apply(a)
	if now := t.ahead.Partition(topicID, wish.Partition); now.Leader != req.BrokerID { // it completed a reassignment
		return kerr.NewLeaderElected.Code
	}
	return 0
}

func ids(members []kmsg.AlterPartitionRequestTopicPartitionNewEpochISR) []int32 {
	all := make([]int32, len(members))
	for i, m := range members {
		all[i] = m.BrokerID
	}
	return all
}

// judge returns the error code for a proposal, or 0. Brokers rely on the order of the checks.
func (t *term) judge(from int32, p *record.Partition, wish kmsg.AlterPartitionRequestTopicPartition, members []kmsg.AlterPartitionRequestTopicPartitionNewEpochISR) int16 {
	isr := ids(members)
	switch {
	case wish.LeaderEpoch > p.LeaderEpoch, wish.PartitionEpoch > p.PartitionEpoch:
		return kerr.NotController.Code // the leader knows a newer controller
	case wish.LeaderEpoch < p.LeaderEpoch:
		return kerr.FencedLeaderEpoch.Code
	case from != p.Leader:
		return kerr.InvalidRequest.Code
	case wish.PartitionEpoch < p.PartitionEpoch:
		return kerr.InvalidUpdateVersion.Code
	case !placement.ProperSet(isr, p.Replicas), !slices.Contains(isr, from):
		return kerr.InvalidRequest.Code
	case wish.LeaderRecoveryState == recovering && (len(isr) > 1 || p.LeaderRecoveryState != recovering):
		return kerr.InvalidRequest.Code
	}
	for _, m := range members {
		if !t.ahead.Active(m.BrokerID) || m.BrokerEpoch != -1 && m.BrokerEpoch != t.ahead.Brokers.Get(m.BrokerID).BrokerEpoch {
			return kerr.IneligibleReplica.Code
		}
	}
	return 0
}
