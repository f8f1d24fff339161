package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/record"
)

// assignDirectories serves AssignReplicasToDirs, version 0: a broker reports where its replicas are.
func (t *term) assignDirectories(req *kmsg.AssignReplicasToDirsRequest) (*kmsg.AssignReplicasToDirsResponse, error) {
	b, err := t.registered(req.BrokerID, req.BrokerEpoch)
	if err != nil {
		return nil, err
	}
	resp := req.ResponseKind().(*kmsg.AssignReplicasToDirsResponse)
	type replica struct {
		topic     record.UUID
		partition int32
	}
	lost := map[replica]bool{}
	for _, dir := range req.Directories {
		d := kmsg.NewAssignReplicasToDirsResponseDirectory()
		d.ID = dir.ID
		for _, topic := range dir.Topics {
			answer := kmsg.NewAssignReplicasToDirsResponseDirectoryTopic()
			answer.TopicID = topic.TopicID
			for _, p := range topic.Partitions {
				code := t.assignDirectory(b.BrokerID, dir.ID, topic.TopicID, p.Partition)
				if code == 0 && !slices.Contains(b.LogDirs, dir.ID) {
					lost[replica{topic.TopicID, p.Partition}] = true
				}
				answer.Partitions = append(answer.Partitions, kmsg.AssignReplicasToDirsResponseDirectoryTopicPartition{Partition: p.Partition, ErrorCode: code})
			}
			d.Topics = append(d.Topics, answer)
		}
		resp.Directories = append(resp.Directories, d)
	}
	if len(lost) > 0 {
		t.adjust(func(p *record.Partition) bool { return lost[replica{p.TopicID, p.PartitionID}] }, reason{removed: b.BrokerID, added: nobody, unclean: nobody})
	}
	return resp, nil
}

func (t *term) assignDirectory(broker int32, dir, topicID record.UUID, partition int32) int16 {
	topic := t.ahead.Topics.Get(topicID)
	if topic == nil {
		return kerr.UnknownTopicID.Code
	}
	p := topic.Partitions.Get(partition)
	switch {
	case p == nil:
		return kerr.UnknownTopicOrPartition.Code
	case !slices.Contains(p.Replicas, broker):
		return kerr.NotLeaderForPartition.Code
	}
	a := t.adjustment(topic, p)
	a.election = keepLeader
	a.directories = map[int32]record.UUID{broker: dir}
	t.apply(a)
	return 0
}
