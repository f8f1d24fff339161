package respond

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/settings"
)

// NewTopic is a topic that a controller creates.
type NewTopic struct {
	ID       [16]byte
	Replicas [][]int32 // for each partition
	Configs  map[string]string
}

// CreateTopics serves CreateTopics, versions 0 to 7. A name that occurs more than once is refused once. values has the
// defaults of topics.
func CreateTopics(req *kmsg.CreateTopicsRequest, values settings.Values, loop Loop, create func(kmsg.CreateTopicsRequestTopic) (NewTopic, error)) *kmsg.CreateTopicsResponse {
	count := map[string]int{}
	var distinct []kmsg.CreateTopicsRequestTopic
	for _, t := range req.Topics {
		if count[t.Topic]++; count[t.Topic] == 1 {
			distinct = append(distinct, t)
		}
	}
	resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
	resp.Topics = make([]kmsg.CreateTopicsResponseTopic, len(distinct))
	loop(len(distinct), func(i int) {
		name, answer := distinct[i].Topic, &resp.Topics[i]
		if n := count[name]; n > 1 {
			*answer = NotCreated(name, refusal.New(kerr.InvalidRequest, "topic %s occurs %d times", name, n))
			return
		}
		topic, err := create(distinct[i])
		if *answer = NotCreated(name, err); err != nil {
			return
		}
		answer.TopicID, answer.NumPartitions, answer.ReplicationFactor = topic.ID, int32(len(topic.Replicas)), int16(len(topic.Replicas[0]))
		for _, e := range values.DescribeTopic(topic.Configs) {
			c := kmsg.NewCreateTopicsResponseTopicConfig()
			c.Name, c.Value, c.Source = e.Name, e.Value, int8(e.Source)
			answer.Configs = append(answer.Configs, c)
		}
	})
	return resp
}

// NotCreated returns the result for a topic without partitions and configurations.
func NotCreated(name string, err error) kmsg.CreateTopicsResponseTopic {
	answer := kmsg.NewCreateTopicsResponseTopic()
	answer.Topic, answer.ErrorCode, answer.ErrorMessage = name, refusal.Code(err), refusal.Text(err)
	answer.NumPartitions, answer.ReplicationFactor = -1, -1
	return answer
}

// TopicsToDelete returns the topics of a request in the form of version 6. Older versions only have names.
func TopicsToDelete(req *kmsg.DeleteTopicsRequest) []kmsg.DeleteTopicsRequestTopic {
	topics := req.Topics
	for _, name := range req.TopicNames {
		topics = append(topics, kmsg.DeleteTopicsRequestTopic{Topic: &name})
	}
	return topics
}
