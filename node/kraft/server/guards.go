package server

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/wire"
)

// guardOf returns the guard of a client's request. Brokers do not check the requests that they forward. A request without
// a row needs the permission of a node.
func guardOf(key kmsg.Key, im *image.Image) guard.Guard {
	if key == kmsg.DeleteTopics {
		return guard.DeleteTopics(func(id [16]byte) string {
			if t := im.Topics.Get(id); t != nil {
				return t.Name
			}
			return ""
		})
	}
	if g, ok := guards[key]; ok {
		return g
	}
	return guard.Cluster(kmsg.ACLOperationClusterAction)
}

func unguarded(_ guard.Requester, _ *wire.Request, serve func() kmsg.Response) kmsg.Response {
	return serve()
}

var guards = map[kmsg.Key]guard.Guard{
	kmsg.CreateTopics:               guard.CreateTopics,
	kmsg.CreatePartitions:           guard.CreatePartitions,
	kmsg.ElectLeaders:               guard.Cluster(kmsg.ACLOperationAlter),
	kmsg.AlterPartitionAssignments:  guard.Cluster(kmsg.ACLOperationAlter),
	kmsg.ListPartitionReassignments: guard.Cluster(kmsg.ACLOperationDescribe),
	kmsg.UpdateFeatures:             guard.Cluster(kmsg.ACLOperationAlter),
	kmsg.UnregisterBroker:           guard.Cluster(kmsg.ACLOperationAlter),
	kmsg.UnregisterController:       guard.Cluster(kmsg.ACLOperationAlter),
	kmsg.DescribeQuorum:             guard.Cluster(kmsg.ACLOperationDescribe),
	kmsg.DescribeConfigs:            guard.DescribeConfigs,
	kmsg.DescribeACLs:               guard.Cluster(kmsg.ACLOperationDescribe),
	kmsg.DescribeCluster:            unguarded, // the controller checks it
	kmsg.AddRaftVoter:               guard.Cluster(kmsg.ACLOperationAlter),
	kmsg.RemoveRaftVoter:            guard.Cluster(kmsg.ACLOperationAlter),
	kmsg.CreateDelegationToken:      unguarded, // the permission depends on the owner and the renewers of the token
	kmsg.RenewDelegationToken:       unguarded,
	kmsg.ExpireDelegationToken:      unguarded,
	kmsg.AlterConfigs:               guard.AlterConfigs,
	kmsg.IncrementalAlterConfigs:    guard.IncrementalAlterConfigs,
	kmsg.CreateACLs:                 guard.CreateACLs,
	kmsg.DeleteACLs:                 guard.DeleteACLs,
	kmsg.AlterClientQuotas:          guard.AlterQuotas,
	kmsg.AlterUserSCRAMCredentials:  guard.AlterSCRAM,
}
