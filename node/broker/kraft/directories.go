package kraft

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
)

// maxAssigned is the greatest number of replicas in one AssignReplicasToDirs request of Apache's brokers.
const maxAssigned = 2250

// assignsDirectories is the first metadata.version with directories of replicas, 3.7-IV2.
const assignsDirectories = 17

// Misplaced returns a request that corrects the log directories of a broker's replicas in the metadata, or nil if they are
// right. Without them, the controllers cannot move leaders away from a failed directory. Where returns the directory of a
// replica, or false if the broker does not have it.
func Misplaced(im *image.Image, broker int32, where func(topic string, partition int32) (record.UUID, bool)) *kmsg.AssignReplicasToDirsRequest {
	if im.Version() < assignsDirectories {
		return nil
	}
	req, count := kmsg.NewPtrAssignReplicasToDirsRequest(), 0
	req.BrokerID = broker
	for _, topic := range im.Topics.All() {
		for id, p := range topic.Partitions.All() {
			i := replicaIndex(p, broker)
			if i < 0 || count == maxAssigned {
				continue
			}
			if dir, ok := where(topic.Name, id); ok && dir != p.Directories[i] {
				assign(req, dir, topic.ID, id)
				count++
			}
		}
	}
	if count == 0 {
		return nil
	}
	return req
}

func assign(req *kmsg.AssignReplicasToDirsRequest, dir, topic record.UUID, partition int32) {
	d := 0
	for d < len(req.Directories) && req.Directories[d].ID != dir {
		d++
	}
	if d == len(req.Directories) {
		req.Directories = append(req.Directories, kmsg.AssignReplicasToDirsRequestDirectory{ID: dir})
	}
	topics := &req.Directories[d].Topics
	if n := len(*topics); n == 0 || (*topics)[n-1].TopicID != topic {
		*topics = append(*topics, kmsg.AssignReplicasToDirsRequestDirectoryTopic{TopicID: topic})
	}
	last := &(*topics)[len(*topics)-1]
	last.Partitions = append(last.Partitions, kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition{Partition: partition})
}
