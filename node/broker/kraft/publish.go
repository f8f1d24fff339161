package kraft

import (
	"iter"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/record"
)

// duringDelete is the leader of a partition that does not exist any more, and the leader epoch with which its replicas
// are stopped.
const duringDelete = -2

// Metadata returns the UpdateMetadata requests for the difference of two images, in order. Topics that were deleted are
// in the first one, since later ones can have their names. Self is returned to clients as the controller: each broker
// forwards their requests.
func Metadata(old, now *image.Image, self int32) (all []*kmsg.UpdateMetadataRequest) {
	gone, changed := newUpdate(now, self), newUpdate(now, self)
	for p := range changedPartitions(old, now) {
		to := changed
		if p.New == nil {
			to = gone
		}
		if n := len(to.TopicStates); n == 0 || to.TopicStates[n-1].TopicID != p.Topic.ID {
			to.TopicStates = append(to.TopicStates, kmsg.UpdateMetadataRequestTopicState{Topic: p.Topic.Name, TopicID: p.Topic.ID})
		}
		s := kmsg.NewUpdateMetadataRequestTopicPartition()
		s.Partition, s.ControllerEpoch = p.ID, now.Epoch
		if p.New == nil {
			s.Leader = duringDelete
		} else {
			s.Leader, s.LeaderEpoch, s.ISR, s.ZKVersion, s.Replicas = p.New.Leader, p.New.LeaderEpoch, p.New.ISR, p.New.PartitionEpoch, p.New.Replicas
			s.OfflineReplicas = offline(now, p.New)
		}
		t := &to.TopicStates[len(to.TopicStates)-1]
		t.PartitionStates = append(t.PartitionStates, s)
	}
	if len(gone.TopicStates) > 0 {
		all = append(all, gone)
	}
	for range persistent.Diff(old.Brokers, now.Brokers) {
		return append(all, changed)
	}
	if len(changed.TopicStates) > 0 {
		all = append(all, changed)
	}
	return all
}

// changedPartitions yields the partitions that differ between two images. If a broker has lost a log directory or got it
// back, other replicas than before are offline, and it yields all partitions.
func changedPartitions(old, now *image.Image) iter.Seq[image.PartitionDiff] {
	everything := false
	for b := range persistent.Diff(old.Brokers, now.Brokers) {
		everything = everything || b.Old != nil && b.New != nil && !slices.Equal(b.Old.LogDirs, b.New.LogDirs)
	}
	if !everything {
		return image.Partitions(old, now)
	}
	return func(yield func(image.PartitionDiff) bool) {
		for p := range image.Partitions(old, now) {
			if p.New == nil && !yield(p) {
				return
			}
		}
		for p := range image.Partitions(image.New(), now) {
			if !yield(p) {
				return
			}
		}
	}
}

// offline returns the replicas of a partition in failed log directories.
func offline(im *image.Image, p *record.Partition) (all []int32) {
	for i, id := range p.Replicas {
		if b := im.Brokers.Get(id); b != nil && !b.Online(p.Directories[i]) {
			all = append(all, id)
		}
	}
	return all
}

func newUpdate(im *image.Image, self int32) *kmsg.UpdateMetadataRequest {
	r := kmsg.NewPtrUpdateMetadataRequest()
	r.Version, r.ControllerID, r.ControllerEpoch, r.BrokerEpoch = 8, self, im.Epoch, -1
	for id, b := range im.Brokers.All() {
		if b.Fenced {
			continue
		}
		l := kmsg.NewUpdateMetadataRequestLiveBroker()
		l.ID, l.Rack = id, b.Rack
		for _, e := range b.EndPoints {
			l.Endpoints = append(l.Endpoints, kmsg.UpdateMetadataRequestLiveBrokerEndpoint{
				Port: int32(e.Port), Host: e.Host, ListenerName: e.Name, SecurityProtocol: e.SecurityProtocol,
			})
		}
		r.LiveBrokers = append(r.LiveBrokers, l)
	}
	return r
}

// Changes are the changes of a broker's own replicas.
type Changes struct {
	Stop  *kmsg.StopReplicaRequest  // nil: none
	Roles *kmsg.LeaderAndISRRequest // nil: none
	// Same contains the partitions whose leader stays in its epoch, while their replicas or their isr change.
	Same []image.PartitionDiff
}

// Roles returns the changes of a broker's own replicas between two images.
func Roles(old, now *image.Image, self int32) (c Changes) {
	stop, roles := kmsg.NewPtrStopReplicaRequest(), kmsg.NewPtrLeaderAndISRRequest()
	stop.Version, stop.ControllerID, stop.ControllerEpoch, stop.BrokerEpoch = 4, self, now.Epoch, -1
	roles.Version, roles.ControllerID, roles.ControllerEpoch, roles.BrokerEpoch = 7, self, now.Epoch, -1
	for p := range image.Partitions(old, now) {
		was, is := replicaIndex(p.Old, self) >= 0, replicaIndex(p.New, self) >= 0
		switch {
		case was && !is:
			s := kmsg.NewStopReplicaRequestTopicPartitionState()
			s.Partition, s.LeaderEpoch, s.Delete = p.ID, duringDelete, true
			if p.New != nil {
				s.LeaderEpoch = p.New.LeaderEpoch
			}
			stop.Topics = append(stop.Topics, kmsg.StopReplicaRequestTopic{Topic: p.Topic.Name, PartitionStates: []kmsg.StopReplicaRequestTopicPartitionState{s}})
		case is && was && p.Old.LeaderEpoch == p.New.LeaderEpoch:
			c.Same = append(c.Same, p)
		case is:
			if n := len(roles.TopicStates); n == 0 || roles.TopicStates[n-1].TopicID != p.Topic.ID {
				roles.TopicStates = append(roles.TopicStates, kmsg.LeaderAndISRRequestTopicState{Topic: p.Topic.Name, TopicID: p.Topic.ID})
			}
			t := &roles.TopicStates[len(roles.TopicStates)-1]
			t.PartitionStates = append(t.PartitionStates, role(p.New, now.Epoch, old.Offset >= 0 && !was))
		}
	}
	if len(stop.Topics) > 0 {
		c.Stop = stop
	}
	if len(roles.TopicStates) > 0 {
		c.Roles = roles
	}
	return c
}

// replicaIndex returns the position of a broker in a partition's replicas, or -1.
func replicaIndex(p *record.Partition, broker int32) int {
	if p == nil {
		return -1
	}
	return slices.Index(p.Replicas, broker)
}

// role returns the state of a partition for its replicas. isNew allows a replica to begin without a log.
func role(p *record.Partition, epoch int32, isNew bool) kmsg.LeaderAndISRRequestTopicPartition {
	s := kmsg.NewLeaderAndISRRequestTopicPartition()
	s.Partition, s.ControllerEpoch, s.Leader, s.LeaderEpoch, s.ISR = p.PartitionID, epoch, p.Leader, p.LeaderEpoch, p.ISR
	s.ZKVersion, s.Replicas, s.AddingReplicas, s.RemovingReplicas = p.PartitionEpoch, p.Replicas, p.AddingReplicas, p.RemovingReplicas
	s.IsNew, s.LeaderRecoveryState = isNew || p.PartitionEpoch == 0, p.LeaderRecoveryState
	return s
}
