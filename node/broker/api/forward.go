package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
)

// toControllers lists the requests that change or describe what only the controllers know.
var toControllers = []kmsg.Key{
	kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.ElectLeaders, kmsg.AlterPartitionAssignments, kmsg.ListPartitionReassignments,
	kmsg.UpdateFeatures, kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials,
	kmsg.DescribeQuorum, kmsg.UnregisterBroker, kmsg.UnregisterController, kmsg.AddRaftVoter, kmsg.RemoveRaftVoter,
}

// forward replaces the handlers of the requests that other nodes answer. They are not guarded here, because the
// controllers judge the client.
func (b *Broker) forward(handlers map[int16]handler) {
	for _, key := range toControllers {
		handlers[int16(key)] = b.Forward
	}
	for _, key := range []kmsg.Key{kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs} {
		handlers[int16(key)] = b.forwardConfigs(handlers[int16(key)])
	}
	for _, key := range []kmsg.Key{kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken} {
		own := handlers[int16(key)]
		handlers[int16(key)] = func(ctx context.Context, r *wire.Request) kmsg.Response {
			if b.tokenRefusal(r) != nil { // the controllers do not know how the client is connected
				return own(ctx, r)
			}
			return b.Forward(ctx, r)
		}
	}
}

// Control applies a request of the controller that this process created itself: UpdateMetadata, LeaderAndIsr or
// StopReplica.
func (b *Broker) Control(ctx context.Context, r kmsg.Request) kmsg.Response {
	switch r := r.(type) {
	case *kmsg.UpdateMetadataRequest:
		return b.updateMetadata(ctx, r)
	case *kmsg.LeaderAndISRRequest:
		return b.leaderAndISR(ctx, r)
	case *kmsg.StopReplicaRequest:
		return b.Replicas.StopReplica(ctx, r)
	}
	return nil
}
