package controller

import (
	"errors"
	"slices"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/kafka/refusal"
)

const uncleanElection int8 = 1 // ElectLeadersRequest.ElectionType; 0 is preferred

// electLeaders answers for each requested partition. Without topics, it handles every partition, and the answer omits
// those that needed no election.
func (t *term) electLeaders(req *kmsg.ElectLeadersRequest) (*kmsg.ElectLeadersResponse, error) {
	unclean := req.Version >= 1 && req.ElectionType == uncleanElection
	asked := askedPartitions(req)
	if req.Topics == nil {
		for p := range t.view.partitions() {
			asked = append(asked, p.TopicPartition)
		}
	}
	codes := map[layout.TopicPartition]int16{}
	var electing []*partition
	for _, tp := range asked {
		p := t.view.partition(tp.Topic, tp.Partition)
		if codes[tp] = t.electable(p, unclean); codes[tp] == 0 {
			electing = append(electing, p)
		}
	}
	made, err := t.elect(electing, unclean)
	if err != nil {
		return nil, err
	}
	elected := make(map[*partition]bool, len(made))
	for _, c := range made {
		elected[c.partition] = true
	}
	for _, p := range electing {
		if !elected[p] {
			codes[p.TopicPartition] = kerr.PreferredLeaderNotAvailable.Code
			if unclean {
				codes[p.TopicPartition] = kerr.EligibleLeadersNotAvailable.Code
			}
		}
	}
	if req.Topics == nil {
		asked = slices.DeleteFunc(asked, func(tp layout.TopicPartition) bool { return codes[tp] == kerr.ElectionNotNeeded.Code })
	}
	return electResponse(req, asked, codes), nil
}

// electable returns the error code if a partition needs no election or cannot have one, and otherwise 0.
func (t *term) electable(p *partition, unclean bool) int16 {
	switch {
	case p == nil:
		return kerr.UnknownTopicOrPartition.Code
	case p.topic.deletion != nil:
		return kerr.InvalidTopicException.Code
	case p.state == nil && unclean:
		return kerr.EligibleLeadersNotAvailable.Code
	case p.state == nil:
		return kerr.PreferredLeaderNotAvailable.Code
	case unclean && !t.view.leaderless(p), !unclean && p.state.Leader == p.replicas[0]:
		return kerr.ElectionNotNeeded.Code
	}
	return 0
}

// elect returns the partitions that got a new leader.
func (t *term) elect(partitions []*partition, unclean bool) ([]change, error) {
	made, err := t.decide(partitions, func(p *partition) (layout.PartitionState, bool) {
		if unclean {
			return electOffline(p.replicas, p.state.PartitionState, t.view.able(p), true)
		}
		return electPreferred(p.replicas, p.state.PartitionState, t.view.able(p))
	})
	for _, c := range made {
		t.sendState(c.partition, false)
	}
	if len(made) > 0 {
		t.log.Info("leaders elected", "partitions", len(made), "unclean", unclean)
	}
	return made, err
}

// electionRequested elects the preferred leaders that are requested in a znode, and removes the znode.
func (t *term) electionRequested() error {
	exists, fired, err := t.store.WatchExists(t.ctx, layout.PreferredElection)
	if err != nil {
		return err
	}
	if !exists {
		t.watch(fired, "preferred election requested", t.electionRequested)
		return nil
	}
	data, _, err := t.store.Get(t.ctx, layout.PreferredElection)
	if errors.Is(err, zk.ErrNoNode) {
		return t.electionRequested()
	}
	if err != nil {
		return err
	}
	wish, err := layout.Decode[layout.PreferredElectionRequest](layout.PreferredElection, data)
	if err != nil {
		t.log.Error("ignoring a malformed request for elections", "err", err)
	}
	var electing []*partition
	for _, tp := range wish.Partitions {
		if p := t.view.partition(tp.Topic, tp.Partition); t.electable(p, false) == 0 {
			electing = append(electing, p)
		}
	}
	if _, err := t.elect(electing, false); err != nil {
		return err
	}
	if err := t.remove([]string{layout.PreferredElection}); err != nil {
		return err
	}
	return t.electionRequested()
}

// rebalance moves leaders back to the preferred replicas, if too many have moved away.
func (t *term) rebalance() error {
	t.after(t.settings.LeaderImbalanceCheckInterval, t.rebalance)
	moves := imbalanced(t.view.where(func(*partition) bool { return true }), t.view.live, t.settings.LeaderImbalancePerBrokerPercent)
	_, err := t.elect(moves, false)
	return err
}

func askedPartitions(req *kmsg.ElectLeadersRequest) []layout.TopicPartition {
	var asked []layout.TopicPartition
	for _, topic := range req.Topics {
		for _, id := range topic.Partitions {
			asked = append(asked, layout.TopicPartition{Topic: topic.Topic, Partition: id})
		}
	}
	return asked
}

func electResponse(req *kmsg.ElectLeadersRequest, asked []layout.TopicPartition, codes map[layout.TopicPartition]int16) *kmsg.ElectLeadersResponse {
	resp := req.ResponseKind().(*kmsg.ElectLeadersResponse)
	for _, tp := range asked {
		i := slices.IndexFunc(resp.Topics, func(t kmsg.ElectLeadersResponseTopic) bool { return t.Topic == tp.Topic })
		if i < 0 {
			topic := kmsg.NewElectLeadersResponseTopic()
			topic.Topic = tp.Topic
			i, resp.Topics = len(resp.Topics), append(resp.Topics, topic)
		}
		p := kmsg.NewElectLeadersResponseTopicPartition()
		p.Partition, p.ErrorCode = tp.Partition, codes[tp]
		p.ErrorMessage = refusal.Text(kerr.ErrorForCode(p.ErrorCode))
		resp.Topics[i].Partitions = append(resp.Topics[i].Partitions, p)
	}
	return resp
}

// refuseElection answers for a broker that is not the controller. Version 0 has no error for the whole request, so the
// error is also set for each partition.
func refuseElection(req *kmsg.ElectLeadersRequest) *kmsg.ElectLeadersResponse {
	asked := askedPartitions(req)
	codes := map[layout.TopicPartition]int16{}
	for _, tp := range asked {
		codes[tp] = kerr.NotController.Code
	}
	resp := electResponse(req, asked, codes)
	resp.ErrorCode = kerr.NotController.Code
	return resp
}
