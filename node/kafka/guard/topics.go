package guard

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// CreateTopics allows all topics to a user that may create any topic. Only users that may describe configurations
// see those of the new topics.
var CreateTopics = Typed(func(a Requester, req *kmsg.CreateTopicsRequest, serve func() *kmsg.CreateTopicsResponse) *kmsg.CreateTopicsResponse {
	all := a.WithoutLog().MayCluster(kmsg.ACLOperationCreate)
	no := Keep(&req.Topics, func(t *kmsg.CreateTopicsRequestTopic) bool {
		return all || a.MayTopic(kmsg.ACLOperationCreate, t.Topic)
	})
	resp := serve()
	for i := range resp.Topics {
		if t := &resp.Topics[i]; t.ErrorCode == 0 && !a.WithoutLog().MayTopic(kmsg.ACLOperationDescribeConfigs, t.Topic) {
			t.Configs, t.NumPartitions, t.ReplicationFactor, t.ConfigErrorCode = []kmsg.CreateTopicsResponseTopicConfig{}, -1, -1, kerr.TopicAuthorizationFailed.Code
		}
	}
	for _, t := range no {
		topic := kmsg.NewCreateTopicsResponseTopic()
		topic.Topic, topic.ErrorCode, topic.NumPartitions, topic.ReplicationFactor = t.Topic, kerr.TopicAuthorizationFailed.Code, -1, -1
		topic.ErrorMessage = kmsg.StringPtr("Authorization failed.")
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
})

// DeleteTopics allows the topics that the sender may delete. It does not reveal the name behind an id. topicName
// returns the name of a topic, or "".
func DeleteTopics(topicName func(id [16]byte) string) Guard {
	return Typed(func(a Requester, req *kmsg.DeleteTopicsRequest, serve func() *kmsg.DeleteTopicsResponse) *kmsg.DeleteTopicsResponse {
		deniedNames := Keep(&req.TopicNames, func(name *string) bool { return a.MayTopic(kmsg.ACLOperationDelete, *name) })
		deniedTopics := Keep(&req.Topics, func(t *kmsg.DeleteTopicsRequestTopic) bool {
			name := topicName(t.TopicID)
			if t.Topic != nil {
				name = *t.Topic
			}
			return name == "" || a.MayTopic(kmsg.ACLOperationDelete, name) // an unknown id is no secret
		})
		for _, name := range deniedNames {
			deniedTopics = append(deniedTopics, kmsg.DeleteTopicsRequestTopic{Topic: &name})
		}
		resp := serve()
		for _, t := range deniedTopics {
			answer := kmsg.NewDeleteTopicsResponseTopic()
			answer.Topic, answer.TopicID, answer.ErrorCode = t.Topic, t.TopicID, kerr.TopicAuthorizationFailed.Code
			resp.Topics = append(resp.Topics, answer)
		}
		return resp
	})
}

// CreatePartitions allows the topics that the sender may alter.
var CreatePartitions = Typed(func(a Requester, req *kmsg.CreatePartitionsRequest, serve func() *kmsg.CreatePartitionsResponse) *kmsg.CreatePartitionsResponse {
	no := Keep(&req.Topics, func(t *kmsg.CreatePartitionsRequestTopic) bool { return a.MayTopic(kmsg.ACLOperationAlter, t.Topic) })
	resp := serve()
	for _, t := range no {
		resp.Topics = append(resp.Topics, kmsg.CreatePartitionsResponseTopic{Topic: t.Topic, ErrorCode: kerr.TopicAuthorizationFailed.Code})
	}
	return resp
})
