package quorum

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/quorum/raft"
)

// APIs returns the requests that Serve answers, with their versions.
func APIs() []wire.API {
	return []wire.API{
		{Key: 1, Min: 12, Max: 18},
		{Key: 52, Max: 2},
		{Key: 53, Max: 1},
		{Key: 54, Max: 1},
		{Key: 55, Max: 2},
		{Key: 59, Max: 1},
		{Key: 80, Max: 1},
		{Key: 81},
		{Key: 82},
	}
}

// Serve answers a request to the quorum. It returns nil for other requests, and when the node stops.
func (n *Node) Serve(ctx context.Context, r *wire.Request) kmsg.Response {
	switch q := r.Body.(type) {
	case *kmsg.VoteRequest:
		return n.serveVote(ctx, r.Conn.Listener, q)
	case *kmsg.BeginQuorumEpochRequest:
		return n.serveBegin(ctx, r.Conn.Listener, q)
	case *kmsg.EndQuorumEpochRequest:
		return n.serveEnd(ctx, r.Conn.Listener, q)
	case *kmsg.FetchRequest:
		return n.serveFetch(ctx, r.Conn.Listener, q)
	case *kmsg.FetchSnapshotRequest:
		return n.serveSnapshot(ctx, r.Conn.Listener, q)
	case *kmsg.DescribeQuorumRequest:
		return n.describe(q)
	case *kmsg.AddRaftVoterRequest:
		return n.serveAdd(ctx, q)
	case *kmsg.RemoveRaftVoterRequest:
		return n.serveRemove(ctx, q)
	case *kmsg.UpdateRaftVoterRequest:
		return n.serveUpdate(ctx, r.Conn.Listener, q)
	}
	return nil
}

// ask passes a request to the state machine, and waits for the answer.
func (n *Node) ask(ctx context.Context, body any) (raft.Answer, bool) {
	reply := make(chan raft.Answer, 1)
	n.post(func() { n.raft.Serve(time.Now(), reply, body) })
	select {
	case a := <-reply:
		return a, true
	case <-ctx.Done():
	case <-n.ended:
	}
	return raft.Answer{}, false
}

// foreign reports whether a request belongs to another cluster. Requests without a cluster are welcome.
func (n *Node) foreign(cluster *string) bool { return cluster != nil && *cluster != n.cfg.ClusterID }

// refusal returns the error code for a request of another cluster, or for one that names more or less than the metadata log.
func (n *Node) refusal(cluster *string, onlyMetadataLog bool) int16 {
	switch {
	case n.foreign(cluster):
		return inconsistentClusterID
	case !onlyMetadataLog:
		return kerr.InvalidRequest.Code
	}
	return 0
}

// leaderNode returns the address of the leader for an answer on a listener. Apache's nodes end if they do not get the
// address.
func (n *Node) leaderNode(a raft.Answer, listener string) (raft.Endpoint, bool) {
	if a.Leader < 0 || len(a.Endpoints) == 0 {
		return raft.Endpoint{}, false
	}
	for _, e := range a.Endpoints {
		if e.Listener == listener {
			return e, true
		}
	}
	return a.Endpoints[0], true
}

func (n *Node) serveVote(ctx context.Context, listener string, q *kmsg.VoteRequest) kmsg.Response {
	resp := kmsg.NewPtrVoteResponse()
	if resp.ErrorCode = n.refusal(q.ClusterID, len(q.Topics) == 1 && len(q.Topics[0].Partitions) == 1 && q.Topics[0].Topic == topic); resp.ErrorCode != 0 {
		return resp
	}
	p := q.Topics[0].Partitions[0]
	voter := raft.Key{ID: raft.Nobody}
	if q.Version >= 1 {
		voter = raft.Key{ID: q.VoterID, Directory: p.VoterDirectoryID}
	}
	a, ok := n.ask(ctx, raft.Vote{
		Epoch: p.CandidateEpoch, Candidate: raft.Key{ID: p.CandidateID, Directory: p.CandidateDirectoryID}, Voter: voter,
		Last: raft.Position{Offset: p.LastOffset, Epoch: p.LastOffsetEpoch}, Pre: p.PreVote,
	})
	if !ok {
		return nil
	}
	t, out := kmsg.NewVoteResponseTopic(), kmsg.NewVoteResponseTopicPartition()
	t.Topic, out.ErrorCode, out.LeaderID, out.LeaderEpoch, out.VoteGranted = topic, int16(a.Error), a.Leader, a.Epoch, a.Granted
	t.Partitions = append(t.Partitions, out)
	resp.Topics = append(resp.Topics, t)
	if e, ok := n.leaderNode(a, listener); ok {
		resp.NodeEndpoints = []kmsg.VoteResponseNodeEndpoint{{NodeID: a.Leader, Host: e.Host, Port: e.Port}}
	}
	return resp
}

func (n *Node) serveBegin(ctx context.Context, listener string, q *kmsg.BeginQuorumEpochRequest) kmsg.Response {
	resp := kmsg.NewPtrBeginQuorumEpochResponse()
	if resp.ErrorCode = n.refusal(q.ClusterID, len(q.Topics) == 1 && len(q.Topics[0].Partitions) == 1 && q.Topics[0].Topic == topic); resp.ErrorCode != 0 {
		return resp
	}
	p := q.Topics[0].Partitions[0]
	voter := raft.Key{ID: raft.Nobody}
	if q.Version >= 1 {
		voter = raft.Key{ID: q.VoterID, Directory: p.VoterDirectoryID}
	}
	begin := raft.Begin{Epoch: p.LeaderEpoch, Leader: p.LeaderID, Voter: voter}
	for _, e := range q.LeaderEndpoints {
		begin.Endpoints = append(begin.Endpoints, raft.Endpoint{Listener: e.Name, Host: e.Host, Port: e.Port})
	}
	a, ok := n.ask(ctx, begin)
	if !ok {
		return nil
	}
	t, out := kmsg.NewBeginQuorumEpochResponseTopic(), kmsg.NewBeginQuorumEpochResponseTopicPartition()
	t.Topic, out.ErrorCode, out.LeaderID, out.LeaderEpoch = topic, int16(a.Error), a.Leader, a.Epoch
	t.Partitions = append(t.Partitions, out)
	resp.Topics = append(resp.Topics, t)
	if e, ok := n.leaderNode(a, listener); ok {
		resp.NodeEndpoints = []kmsg.BeginQuorumEpochResponseNodeEndpoint{{NodeID: a.Leader, Host: e.Host, Port: e.Port}}
	}
	return resp
}

func (n *Node) serveEnd(ctx context.Context, listener string, q *kmsg.EndQuorumEpochRequest) kmsg.Response {
	resp := kmsg.NewPtrEndQuorumEpochResponse()
	if resp.ErrorCode = n.refusal(q.ClusterID, len(q.Topics) == 1 && len(q.Topics[0].Partitions) == 1 && q.Topics[0].Topic == topic); resp.ErrorCode != 0 {
		return resp
	}
	p := q.Topics[0].Partitions[0]
	end := raft.End{Epoch: p.LeaderEpoch, Leader: p.LeaderID}
	for _, e := range q.LeaderEndpoints {
		end.Endpoints = append(end.Endpoints, raft.Endpoint{Listener: e.Name, Host: e.Host, Port: e.Port})
	}
	for _, c := range p.PreferredCandidates {
		end.Successors = append(end.Successors, raft.Key{ID: c.CandidateID, Directory: c.CandidateDirectoryID})
	}
	if q.Version == 0 {
		for _, id := range p.PreferredSuccessors {
			end.Successors = append(end.Successors, raft.Key{ID: id})
		}
	}
	a, ok := n.ask(ctx, end)
	if !ok {
		return nil
	}
	t, out := kmsg.NewEndQuorumEpochResponseTopic(), kmsg.NewEndQuorumEpochResponseTopicPartition()
	t.Topic, out.ErrorCode, out.LeaderID, out.LeaderEpoch = topic, int16(a.Error), a.Leader, a.Epoch
	t.Partitions = append(t.Partitions, out)
	resp.Topics = append(resp.Topics, t)
	if e, ok := n.leaderNode(a, listener); ok {
		resp.NodeEndpoints = []kmsg.EndQuorumEpochResponseNodeEndpoint{{NodeID: a.Leader, Host: e.Host, Port: e.Port}}
	}
	return resp
}
