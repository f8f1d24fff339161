package server

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kraft/quorum/raft"
)

// join makes this controller a voter, as controller.quorum.auto.join.enable demands. It tries until the leader agrees,
// because a new voter needs the whole log first.
func (s *server) join(ctx context.Context) error {
	self := raft.Key{ID: s.settings.NodeID, Directory: s.directory}
	reported := ""
	for steps := 0; ; steps++ {
		voter, err := s.stepToJoin(ctx, self)
		switch {
		case voter:
			if steps > 0 {
				s.log.Info("this controller has joined the voters", "id", self.ID)
			}
			return nil
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, kerr.UnsupportedVersion):
			s.log.Warn("this controller cannot join the others while their voters are in controller.quorum.voters: upgrade kraft.version, or add it there", "err", err)
			return nil
		case err != nil && err.Error() != reported:
			reported = err.Error()
			s.log.Info("this controller is no voter yet, trying again", "err", err)
		}
		if sleep.For(ctx, 500*time.Millisecond) != nil {
			return nil
		}
	}
}

// stepToJoin reports whether this controller is a voter. If not, it asks the leader for the next change, and must be called
// again: a change can take effect although the leader has reported a timeout. A voter with the same id but another directory has lost
// its disk, and is removed first.
func (s *server) stepToJoin(ctx context.Context, self raft.Key) (voter bool, err error) {
	const patience = 30 * time.Second
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	voters, err := s.voters(ctx)
	if err != nil || slices.Contains(voters, self) {
		return err == nil, err
	}
	cluster := &s.settings.ClusterID
	if i := slices.IndexFunc(voters, func(v raft.Key) bool { return v.ID == self.ID }); i >= 0 {
		remove := kmsg.NewPtrRemoveRaftVoterRequest()
		remove.ClusterID, remove.VoterID, remove.VoterDirectoryID = cluster, self.ID, voters[i].Directory
		resp, err := s.active.Ask(ctx, remove)
		if err != nil {
			return false, err
		}
		r := resp.(*kmsg.RemoveRaftVoterResponse)
		return false, refused(r.ErrorCode, r.ErrorMessage)
	}
	add := kmsg.NewPtrAddRaftVoterRequest()
	add.ClusterID, add.VoterID, add.VoterDirectoryID, add.TimeoutMillis = cluster, self.ID, self.Directory, int32(patience.Milliseconds())
	for _, e := range s.options.quorum.Endpoints {
		add.Listeners = append(add.Listeners, kmsg.AddRaftVoterRequestListener{Name: e.Listener, Host: e.Host, Port: e.Port})
	}
	resp, err := s.active.Ask(ctx, add)
	if err != nil {
		return false, err
	}
	r := resp.(*kmsg.AddRaftVoterResponse)
	return false, refused(r.ErrorCode, r.ErrorMessage)
}

// voters asks the leader for the current voters.
func (s *server) voters(ctx context.Context) (all []raft.Key, err error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Version = 2
	req.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: log.MetadataTopic, Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}}}
	resp, err := s.active.Ask(ctx, req)
	if err != nil {
		return nil, err
	}
	r := resp.(*kmsg.DescribeQuorumResponse)
	if err := refused(r.ErrorCode, r.ErrorMessage); err != nil || len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		return nil, errors.Join(err, errors.New("the leader does not describe its quorum"))
	}
	p := r.Topics[0].Partitions[0]
	for _, v := range p.CurrentVoters {
		all = append(all, raft.Key{ID: v.ReplicaID, Directory: v.ReplicaDirectoryID})
	}
	return all, refused(p.ErrorCode, p.ErrorMessage)
}

// refused returns the error in a response, with its text.
func refused(code int16, text *string) error {
	if code == 0 || text == nil {
		return kerr.ErrorForCode(code)
	}
	return refusal.New(kerr.TypedErrorForCode(code), "%s", *text)
}
