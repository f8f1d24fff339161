package api

import (
	"context"
	"log/slog"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/state"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/wire"
)

// forwarded has the guards of the requests that brokers without ZooKeeper forward to the controller. Brokers do not check
// them.
func forwarded(topicName func(id [16]byte) string) map[kmsg.Key]guard {
	return map[kmsg.Key]guard{
		kmsg.CreateTopics:               guarded(guardCreateTopics),
		kmsg.DeleteTopics:               guarded(guardDeleteTopics(topicName)),
		kmsg.CreatePartitions:           guarded(guardCreatePartitions),
		kmsg.ElectLeaders:               forCluster(toAlter),
		kmsg.AlterPartitionAssignments:  forCluster(toAlter),
		kmsg.ListPartitionReassignments: forCluster(toDescribe),
		kmsg.UpdateFeatures:             forCluster(toAlter),
		kmsg.UnregisterBroker:           forCluster(toAlter),
		kmsg.UnregisterController:       forCluster(toAlter),
		kmsg.DescribeQuorum:             forCluster(toDescribe),
		kmsg.DescribeConfigs:            guarded(guardDescribeConfigs),
		kmsg.DescribeACLs:               forCluster(toDescribe),
		kmsg.DescribeCluster:            unguarded, // the controller checks it
		kmsg.AddRaftVoter:               forCluster(toAlter),
		kmsg.RemoveRaftVoter:            forCluster(toAlter),
		kmsg.CreateDelegationToken:      unguarded, // the permission depends on the owner and the renewers of the token
		kmsg.RenewDelegationToken:       unguarded,
		kmsg.ExpireDelegationToken:      unguarded,
		kmsg.AlterConfigs:               guarded(guardAlterConfigs),
		kmsg.IncrementalAlterConfigs:    guarded(guardIncrementalAlterConfigs),
		kmsg.CreateACLs:                 forClusterEach(toAlter, refuseCreateACLs),
		kmsg.DeleteACLs:                 forClusterEach(toAlter, refuseDeleteACLs),
		kmsg.AlterClientQuotas:          forClusterEach(toAlterConfigs, refuseAlterQuotas),
		kmsg.AlterUserSCRAMCredentials:  forClusterEach(toAlter, refuseAlterScram),
	}
}

func unguarded(_ *Broker, next handler) handler { return next }

// Forwarded serves a request that a broker has forwarded, as far as its sender is allowed to make it. Requests without a
// rule need an operation between the nodes of a cluster. topicName returns the name of a topic, or "".
func Forwarded(ctx context.Context, r *wire.Request, rules *authorizer.Rules, topicName func(id [16]byte) string, log *slog.Logger, serve func(context.Context, *wire.Request) kmsg.Response) kmsg.Response {
	b := &Broker{ACLs: &state.ACLs{}, Log: log}
	b.ACLs.Rules.Store(rules)
	check, ok := forwarded(topicName)[kmsg.Key(r.Key)]
	if !ok {
		check = forCluster(toActForCluster)
	}
	return check(b, serve)(ctx, r)
}

// guardDeleteTopics allows the topics that the sender may delete. It does not reveal the name behind an id.
func guardDeleteTopics(topicName func(id [16]byte) string) func(requester, *kmsg.DeleteTopicsRequest, func() *kmsg.DeleteTopicsResponse) *kmsg.DeleteTopicsResponse {
	return func(a requester, req *kmsg.DeleteTopicsRequest, serve func() *kmsg.DeleteTopicsResponse) *kmsg.DeleteTopicsResponse {
		names, deniedNames := split(req.TopicNames, func(name *string) bool { return a.mayTopic(toDelete, *name) })
		topics, deniedTopics := split(req.Topics, func(t *kmsg.DeleteTopicsRequestTopic) bool {
			name := topicName(t.TopicID)
			if t.Topic != nil {
				name = *t.Topic
			}
			return name == "" || a.mayTopic(toDelete, name) // an unknown id is no secret
		})
		for _, name := range deniedNames {
			deniedTopics = append(deniedTopics, kmsg.DeleteTopicsRequestTopic{Topic: &name})
		}
		req.TopicNames, req.Topics = names, topics
		resp := serve()
		for _, t := range deniedTopics {
			answer := kmsg.NewDeleteTopicsResponseTopic()
			answer.Topic, answer.TopicID, answer.ErrorCode = t.Topic, t.TopicID, topicDenied
			resp.Topics = append(resp.Topics, answer)
		}
		return resp
	}
}
