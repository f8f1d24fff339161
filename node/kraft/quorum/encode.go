package quorum

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
	"kdrill/node/kraft/quorum/raft"
)

// encode returns the protocol's form of a request.
func (n *Node) encode(body any) kmsg.Request {
	cluster := &n.cfg.ClusterID
	switch b := body.(type) {
	case raft.Vote:
		r, t, p := kmsg.NewPtrVoteRequest(), kmsg.NewVoteRequestTopic(), kmsg.NewVoteRequestTopicPartition()
		r.ClusterID, r.VoterID, t.Topic = cluster, b.Voter.ID, topic
		p.CandidateEpoch, p.CandidateID, p.CandidateDirectoryID = b.Epoch, b.Candidate.ID, b.Candidate.Directory
		p.VoterDirectoryID, p.LastOffset, p.LastOffsetEpoch, p.PreVote = b.Voter.Directory, b.Last.Offset, b.Last.Epoch, b.Pre
		t.Partitions = append(t.Partitions, p)
		r.Topics = append(r.Topics, t)
		return r
	case raft.Begin:
		r, t, p := kmsg.NewPtrBeginQuorumEpochRequest(), kmsg.NewBeginQuorumEpochRequestTopic(), kmsg.NewBeginQuorumEpochRequestTopicPartition()
		r.ClusterID, r.VoterID, t.Topic = cluster, b.Voter.ID, topic
		p.VoterDirectoryID, p.LeaderID, p.LeaderEpoch = b.Voter.Directory, b.Leader, b.Epoch
		for _, e := range b.Endpoints {
			r.LeaderEndpoints = append(r.LeaderEndpoints, kmsg.BeginQuorumEpochRequestLeaderEndpoint{Name: e.Listener, Host: e.Host, Port: e.Port})
		}
		t.Partitions = append(t.Partitions, p)
		r.Topics = append(r.Topics, t)
		return r
	case raft.End:
		r, t, p := kmsg.NewPtrEndQuorumEpochRequest(), kmsg.NewEndQuorumEpochRequestTopic(), kmsg.NewEndQuorumEpochRequestTopicPartition()
		r.ClusterID, t.Topic, p.LeaderID, p.LeaderEpoch = cluster, topic, b.Leader, b.Epoch
		for _, k := range b.Successors {
			p.PreferredSuccessors = append(p.PreferredSuccessors, k.ID)
			p.PreferredCandidates = append(p.PreferredCandidates, kmsg.EndQuorumEpochRequestTopicPartitionPreferredCandidate{CandidateID: k.ID, CandidateDirectoryID: k.Directory})
		}
		for _, e := range b.Endpoints {
			r.LeaderEndpoints = append(r.LeaderEndpoints, kmsg.EndQuorumEpochRequestLeaderEndpoint{Name: e.Listener, Host: e.Host, Port: e.Port})
		}
		t.Partitions = append(t.Partitions, p)
		r.Topics = append(r.Topics, t)
		return r
	case raft.Fetch:
		r, t, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopic(), kmsg.NewFetchRequestTopicPartition()
		r.ClusterID, r.MaxWaitMillis, r.MaxBytes = cluster, int32(b.MaxWait.Milliseconds()), maxFetch
		r.ReplicaID, r.ReplicaState.ID, r.SessionEpoch = b.Replica.ID, b.Replica.ID, -1
		t.Topic, t.TopicID = topic, topicID
		p.CurrentLeaderEpoch, p.FetchOffset, p.LastFetchedEpoch = b.Epoch, b.From.Offset, b.From.Epoch
		p.ReplicaDirectoryID, p.HighWatermark = b.Replica.Directory, b.HighWatermark
		t.Partitions = append(t.Partitions, p)
		r.Topics = append(r.Topics, t)
		return r
	case raft.FetchSnapshot:
		r, t, p := kmsg.NewPtrFetchSnapshotRequest(), kmsg.NewFetchSnapshotRequestTopic(), kmsg.NewFetchSnapshotRequestTopicPartition()
		r.ClusterID, r.ReplicaID, r.MaxBytes, t.Topic = cluster, b.Replica.ID, maxFetch, topic
		p.CurrentLeaderEpoch, p.Position, p.ReplicaDirectoryID = b.Epoch, b.At, b.Replica.Directory
		p.SnapshotID.EndOffset, p.SnapshotID.Epoch = b.Snapshot.Offset, b.Snapshot.Epoch
		t.Partitions = append(t.Partitions, p)
		r.Topics = append(r.Topics, t)
		return r
	case raft.UpdateVoter:
		r := kmsg.NewPtrUpdateRaftVoterRequest()
		r.ClusterID, r.CurrentLeaderEpoch, r.VoterID, r.VoterDirectoryID = cluster, b.Epoch, b.Voter.ID, b.Voter.Directory
		r.KRaftVersionFeature.MinSupportedVersion, r.KRaftVersionFeature.MaxSupportedVersion = b.Voter.MinVersion, b.Voter.MaxVersion
		for _, e := range b.Voter.Endpoints {
			r.Listeners = append(r.Listeners, kmsg.UpdateRaftVoterRequestListener{Name: e.Listener, Host: e.Host, Port: e.Port})
		}
		return r
	}
	panic(fmt.Sprintf("no request for %T", body))
}

const inconsistentClusterID = 104

// shared are the fields that most answers have.
type shared struct {
	top          int16 // error of the whole request
	topics       int
	code         int16
	leader       int32
	epoch        int32
	node         int32
	host         string
	port         uint16
	fromEndpoint bool
}

func (s shared) answer(address string) (raft.Answer, error) {
	switch {
	case s.top == inconsistentClusterID:
		return raft.Answer{}, foreign{address}
	case s.top != 0:
		return raft.Answer{}, fmt.Errorf("controller %s: %w", address, kerr.ErrorForCode(s.top))
	case s.topics == 0:
		return raft.Answer{}, fmt.Errorf("controller %s: empty response", address)
	}
	a := raft.Answer{Error: raft.Error(s.code), Epoch: s.epoch, Leader: s.leader, Read: -1, HighWatermark: -1}
	if s.fromEndpoint && s.node == s.leader && s.host != "" {
		a.Endpoints = []raft.Endpoint{{Host: s.host, Port: s.port}}
	}
	return a, nil
}

// decode returns the state machine's form of a response.
func decode(address string, response kmsg.Response) (raft.Answer, error) {
	s := shared{leader: raft.Nobody}
	switch r := response.(type) {
	case *kmsg.VoteResponse:
		s.top, s.topics = r.ErrorCode, len(r.Topics)
		granted := false
		if s.topics > 0 && len(r.Topics[0].Partitions) > 0 {
			p := r.Topics[0].Partitions[0]
			s.code, s.leader, s.epoch, granted = p.ErrorCode, p.LeaderID, p.LeaderEpoch, p.VoteGranted
		}
		for _, e := range r.NodeEndpoints {
			s.node, s.host, s.port, s.fromEndpoint = e.NodeID, e.Host, e.Port, true
		}
		a, err := s.answer(address)
		a.Granted = granted
		return a, err
	case *kmsg.BeginQuorumEpochResponse:
		s.top, s.topics = r.ErrorCode, len(r.Topics)
		if s.topics > 0 && len(r.Topics[0].Partitions) > 0 {
			p := r.Topics[0].Partitions[0]
			s.code, s.leader, s.epoch = p.ErrorCode, p.LeaderID, p.LeaderEpoch
		}
		for _, e := range r.NodeEndpoints {
			s.node, s.host, s.port, s.fromEndpoint = e.NodeID, e.Host, e.Port, true
		}
		return s.answer(address)
	case *kmsg.EndQuorumEpochResponse:
		s.top, s.topics = r.ErrorCode, len(r.Topics)
		if s.topics > 0 && len(r.Topics[0].Partitions) > 0 {
			p := r.Topics[0].Partitions[0]
			s.code, s.leader, s.epoch = p.ErrorCode, p.LeaderID, p.LeaderEpoch
		}
		for _, e := range r.NodeEndpoints {
			s.node, s.host, s.port, s.fromEndpoint = e.NodeID, e.Host, e.Port, true
		}
		return s.answer(address)
	case *kmsg.FetchResponse:
		return decodeFetch(address, s, r)
	case *kmsg.FetchSnapshotResponse:
		return decodeSnapshot(address, s, r)
	case *kmsg.UpdateRaftVoterResponse:
		if r.ErrorCode == inconsistentClusterID {
			return raft.Answer{}, foreign{address}
		}
		s.topics, s.code, s.leader, s.epoch = 1, r.ErrorCode, r.CurrentLeader.LeaderID, r.CurrentLeader.LeaderEpoch
		return s.answer(address)
	}
	return raft.Answer{}, fmt.Errorf("unexpected %T", response)
}

func decodeFetch(address string, s shared, r *kmsg.FetchResponse) (raft.Answer, error) {
	s.top, s.topics = r.ErrorCode, len(r.Topics)
	if s.top != 0 || s.topics == 0 || len(r.Topics[0].Partitions) == 0 {
		s.topics = 0
		return s.answer(address)
	}
	p := r.Topics[0].Partitions[0]
	s.code, s.leader, s.epoch = p.ErrorCode, p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch
	for _, b := range r.Brokers {
		if b.NodeID == s.leader {
			s.node, s.host, s.port, s.fromEndpoint = b.NodeID, b.Host, uint16(b.Port), true
		}
	}
	a, err := s.answer(address)
	if err != nil {
		return a, err
	}
	a.HighWatermark = p.HighWatermark
	if d := p.DivergingEpoch; d.Epoch >= 0 {
		a.Diverging = &raft.Position{Offset: d.EndOffset, Epoch: d.Epoch}
	}
	if id := p.SnapshotID; id.Epoch >= 0 && id.EndOffset >= 0 {
		a.Snapshot = &raft.Position{Offset: id.EndOffset, Epoch: id.Epoch}
	}
	for b, err := range log.Batches(p.RecordBatches) {
		var e raft.Entry
		if err == nil {
			e, err = entryOf(b)
		}
		if err != nil {
			if len(a.Entries) > 0 { // the last batch may be cut off
				break
			}
			return a, fmt.Errorf("%s sends a damaged batch: %w", address, err)
		}
		a.Entries = append(a.Entries, e)
	}
	return a, nil
}

func decodeSnapshot(address string, s shared, r *kmsg.FetchSnapshotResponse) (raft.Answer, error) {
	s.top, s.topics = r.ErrorCode, len(r.Topics)
	if s.top != 0 || s.topics == 0 || len(r.Topics[0].Partitions) == 0 {
		s.topics = 0
		return s.answer(address)
	}
	p := r.Topics[0].Partitions[0]
	s.code, s.leader, s.epoch = p.ErrorCode, p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch
	for _, e := range r.NodeEndpoints {
		s.node, s.host, s.port, s.fromEndpoint = e.NodeID, e.Host, e.Port, true
	}
	a, err := s.answer(address)
	a.Snapshot = &raft.Position{Offset: p.SnapshotID.EndOffset, Epoch: p.SnapshotID.Epoch}
	a.Size, a.At, a.Part = p.Size, p.Position, p.Bytes
	return a, err
}
