package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/record"
)

// judge returns the error code for a proposal, or 0 if it may be written. same is true if the state already matches the
// proposal. Unlike in KRaft, such a proposal succeeds even if the leader has an older partition epoch.
func judge(s *state, replicas []int32, want check.Proposal, live among, epoch func(int32) int64) (code int16, same bool) {
	if want.From == s.Leader && want.LeaderEpoch == s.LeaderEpoch && want.PartitionEpoch <= s.epoch &&
		slices.Equal(want.ISR, s.ISR) && want.RecoveryState == s.LeaderRecoveryState {
		return 0, true
	}
	now := record.Partition{Replicas: replicas, Leader: s.Leader, LeaderEpoch: s.LeaderEpoch, PartitionEpoch: s.epoch, LeaderRecoveryState: s.LeaderRecoveryState}
	return want.Judge(&now, live, epoch), false
}

// verdict is the result for one partition of an AlterPartition request.
type verdict struct {
	id int32
	*partition
	code int16
}

func (t *term) alterPartition(req *kmsg.AlterPartitionRequest) (*kmsg.AlterPartitionResponse, error) {
	resp := req.ResponseKind().(*kmsg.AlterPartitionResponse)
	if b, ok := t.view.brokers[req.BrokerID]; !ok || b.epoch != req.BrokerEpoch {
		resp.ErrorCode = kerr.StaleBrokerEpoch.Code
		return resp, nil
	}
	verdicts, changes := t.judgeAll(req)
	made, err := t.store.writeStates(changes)
	if err != nil {
		return nil, err
	}
	written := map[*partition]bool{}
	for _, c := range made {
		written[c.partition] = true
		t.batch.metadata[c.partition] = true
		if p := c.partition; p.placement().Moving() { // after the leader has received its answer
			t.after(0, func() error { _, err := t.arrive(p); return err })
		}
	}
	lost := map[*partition]bool{} // partitions changed by another controller
	for _, c := range changes {
		lost[c.partition] = !written[c.partition]
	}
	for _, topic := range verdicts {
		for j := range topic {
			if lost[topic[j].partition] {
				topic[j].code = kerr.InvalidUpdateVersion.Code
			}
		}
	}
	for i, topic := range req.Topics {
		answer := kmsg.NewAlterPartitionResponseTopic()
		answer.Topic, answer.TopidID = topic.Topic, topic.TopicID
		for _, v := range verdicts[i] {
			answer.Partitions = append(answer.Partitions, v.answer())
		}
		resp.Topics = append(resp.Topics, answer)
	}
	return resp, nil
}

// judgeAll returns a verdict for every requested partition, by topic, and the changes to write.
func (t *term) judgeAll(req *kmsg.AlterPartitionRequest) ([][]verdict, []change) {
	verdicts := make([][]verdict, len(req.Topics))
	var changes []change
	for i, asked := range req.Topics {
		topic, unknown := t.view.topics[asked.Topic], kerr.UnknownTopicOrPartition.Code
		if req.Version >= 2 {
			topic, unknown = t.view.byID[asked.TopicID], kerr.UnknownTopicID.Code
		}
		for _, wish := range asked.Partitions {
			v := verdict{id: wish.Partition}
			switch {
			case topic == nil:
				v.code = unknown
			case topic.deletion != nil, topic.partitions[wish.Partition] == nil, topic.partitions[wish.Partition].state == nil:
				v.code = kerr.UnknownTopicOrPartition.Code
			default:
				v.partition = topic.partitions[wish.Partition]
				want := check.Proposed(req, wish)
				var same bool
				v.code, same = judge(v.state, v.replicas, want, t.view.able(v.partition), t.view.epoch)
				if v.code == kerr.IneligibleReplica.Code && req.Version < 2 {
					v.code = kerr.OperationNotAttempted.Code
				}
				if v.code == 0 && !same {
					changes = append(changes, change{partition: v.partition, next: t.accepted(v.state.PartitionState, want)})
				}
			}
			verdicts[i] = append(verdicts[i], v)
		}
	}
	return verdicts, changes
}

// accepted returns the new state. Leader and leader epoch stay the same, because only elections raise the epoch.
func (t *term) accepted(s layout.PartitionState, want check.Proposal) layout.PartitionState {
	s.Version, s.ControllerEpoch = 1, t.epoch
	s.ISR, s.LeaderRecoveryState = slices.Clone(want.ISR), want.RecoveryState
	return s
}

func (v verdict) answer() kmsg.AlterPartitionResponseTopicPartition {
	p := kmsg.NewAlterPartitionResponseTopicPartition()
	p.Partition, p.ErrorCode = v.id, v.code
	if v.code == 0 {
		p.LeaderID, p.LeaderEpoch, p.ISR = v.state.Leader, v.state.LeaderEpoch, v.state.ISR
		p.LeaderRecoveryState, p.PartitionEpoch = v.state.LeaderRecoveryState, v.state.epoch
	}
	return p
}
