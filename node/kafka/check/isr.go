package check

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/record"
)

// Recovering is the LeaderRecoveryState after an election outside the ISR.
const Recovering int8 = 1

// Proposal is the ISR that a leader proposes for one partition. KIP-497, KIP-841, KIP-903.
type Proposal struct {
	From           int32 // the leader
	LeaderEpoch    int32
	PartitionEpoch int32
	ISR            []int32
	Epochs         map[int32]int64 // the broker epochs of the ISR's members, if the leader knows them
	RecoveryState  int8
}

// Proposed reads one partition of AlterPartition, versions 0 to 3.
func Proposed(req *kmsg.AlterPartitionRequest, p kmsg.AlterPartitionRequestTopicPartition) Proposal {
	want := Proposal{From: req.BrokerID, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.PartitionEpoch, ISR: p.NewISR}
	if req.Version >= 1 {
		want.RecoveryState = p.LeaderRecoveryState
	}
	if req.Version >= 3 {
		want.ISR, want.Epochs = nil, map[int32]int64{}
		for _, member := range p.NewEpochISR {
			want.ISR = append(want.ISR, member.BrokerID)
			want.Epochs[member.BrokerID] = member.BrokerEpoch
		}
	}
	return want
}

// Judge returns the error code for a proposal, or 0. Brokers rely on the order of the checks. eligible reports whether a
// broker may be in the ISR, and epoch returns the epoch of such a broker.
func (p Proposal) Judge(now *record.Partition, eligible func(int32) bool, epoch func(int32) int64) int16 {
	switch {
	case p.LeaderEpoch > now.LeaderEpoch, p.PartitionEpoch > now.PartitionEpoch:
		return kerr.NotController.Code // the leader knows a newer controller
	case p.LeaderEpoch < now.LeaderEpoch:
		return kerr.FencedLeaderEpoch.Code
	case p.From != now.Leader:
		return kerr.InvalidRequest.Code
	case p.PartitionEpoch < now.PartitionEpoch:
		return kerr.InvalidUpdateVersion.Code
	case !placement.ProperSet(p.ISR, now.Replicas), !slices.Contains(p.ISR, p.From):
		return kerr.InvalidRequest.Code
	case p.RecoveryState == Recovering && (len(p.ISR) > 1 || now.LeaderRecoveryState != Recovering):
		return kerr.InvalidRequest.Code
	}
	for _, id := range p.ISR {
		if known, ok := p.Epochs[id]; !eligible(id) || ok && known != -1 && known != epoch(id) {
			return kerr.IneligibleReplica.Code
		}
	}
	return 0
}
