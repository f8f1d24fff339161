package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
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
	want := check.Proposed(req, wish)
	if code := want.Judge(p, t.ahead.Active, func(id int32) int64 { return t.ahead.Brokers.Get(id).BrokerEpoch }); code != 0 {
		return code
	}
	a := t.adjustment(topic, p)
	a.isr, a.recovery = want.ISR, want.RecoveryState
	t.apply(a)
	if now := t.ahead.Partition(topicID, wish.Partition); now.Leader != req.BrokerID { // it completed a reassignment
		return kerr.NewLeaderElected.Code
	}
	return 0
}
