package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

// guardOffsetFetch converts requests before version 8, which contain one group, to the form with several groups.
func guardOffsetFetch(a guard.Requester, req *kmsg.OffsetFetchRequest, serve func() *kmsg.OffsetFetchResponse) *kmsg.OffsetFetchResponse {
	if req.Version >= 8 {
		groups, refused := guard.Split(req.Groups, func(g *kmsg.OffsetFetchRequestGroup) bool { return a.MayGroup(toDescribe, g.Group) })
		denied := map[string][]kmsg.OffsetFetchRequestGroupTopic{}
		for i := range groups {
			if g := &groups[i]; g.Topics != nil {
				g.Topics, denied[g.Group] = guard.Split(g.Topics, func(t *kmsg.OffsetFetchRequestGroupTopic) bool { return a.MayTopic(toDescribe, t.Topic) })
			}
		}
		req.Groups = groups
		resp := serve()
		for i := range resp.Groups {
			g := &resp.Groups[i]
			g.Topics, _ = guard.Split(g.Topics, func(t *kmsg.OffsetFetchResponseGroupTopic) bool { return a.WithoutLog().MayTopic(toDescribe, t.Topic) })
			if g.ErrorCode == 0 {
				g.Topics = append(g.Topics, noOffsets(denied[g.Group])...)
			}
		}
		for _, g := range refused {
			answer := kmsg.NewOffsetFetchResponseGroup()
			answer.Group, answer.ErrorCode = g.Group, groupDenied
			resp.Groups = append(resp.Groups, answer)
		}
		return resp
	}
	if !a.MayGroup(toDescribe, req.Group) {
		resp := answerOf[*kmsg.OffsetFetchResponse](req)
		if resp.ErrorCode = groupDenied; req.Version < 2 {
			resp.Topics = noOffsetsOf(req.Topics, groupDenied)
		}
		return resp
	}
	var no []kmsg.OffsetFetchRequestTopic
	if req.Topics != nil {
		req.Topics, no = guard.Split(req.Topics, func(t *kmsg.OffsetFetchRequestTopic) bool { return a.MayTopic(toDescribe, t.Topic) })
	}
	resp := serve()
	resp.Topics, _ = guard.Split(resp.Topics, func(t *kmsg.OffsetFetchResponseTopic) bool { return a.WithoutLog().MayTopic(toDescribe, t.Topic) })
	resp.Topics = append(resp.Topics, noOffsetsOf(no, topicDenied)...)
	return resp
}

func noOffsets(topics []kmsg.OffsetFetchRequestGroupTopic) (answer []kmsg.OffsetFetchResponseGroupTopic) {
	for _, t := range topics {
		topic := kmsg.NewOffsetFetchResponseGroupTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{
				Partition: p, Offset: -1, LeaderEpoch: -1, Metadata: new(string), ErrorCode: topicDenied,
			})
		}
		answer = append(answer, topic)
	}
	return answer
}

func noOffsetsOf(topics []kmsg.OffsetFetchRequestTopic, code int16) (answer []kmsg.OffsetFetchResponseTopic) {
	for _, t := range topics {
		topic := kmsg.NewOffsetFetchResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseTopicPartition{
				Partition: p, Offset: -1, LeaderEpoch: -1, Metadata: new(string), ErrorCode: code,
			})
		}
		answer = append(answer, topic)
	}
	return answer
}
