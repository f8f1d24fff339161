package kclient

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicEntries has the configs of one topic among several, or why they are unknown.
type TopicEntries struct {
	Topic   string
	Entries []ConfigEntry
	Err     error
}

// Value returns the value of a config that is in force, or "".
func (t TopicEntries) Value(name string) string {
	if i := slices.IndexFunc(t.Entries, func(e ConfigEntry) bool { return e.Name == name }); i >= 0 {
		return t.Entries[i].Value
	}
	return ""
}

// Overrides returns the configs that the topic sets itself. It is never nil.
func (t TopicEntries) Overrides() map[string]string {
	own := map[string]string{}
	for _, e := range t.Entries {
		if e.Source == SourceTopic {
			own[e.Name] = e.Value
		}
	}
	return own
}

// describedAtOnce limits a response with all configs to about 1 MB.
const describedAtOnce = 500

// ConfigsOfTopics returns the configs of topics in their order, without documentation. If configs are named, it returns only these,
// with the values that they override. It returns an error only if a whole request fails.
func (c *Client) ConfigsOfTopics(ctx context.Context, topics []string, names ...string) ([]TopicEntries, error) {
	found := map[string]TopicEntries{}
	for some := range slices.Chunk(topics, describedAtOnce) {
		resp, err := c.AskAny(ctx, func() kmsg.Request { return topicConfigsRequest(some, names) }, Answered)
		if err != nil {
			return nil, err
		}
		for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
			one := TopicEntries{Topic: r.ResourceName}
			one.Err = Permission(ProtocolError(r.ErrorCode, r.ErrorMessage), resp.Key(), one.Topic)
			for _, config := range r.Configs {
				one.Entries = append(one.Entries, configEntry(config, sourceOf))
			}
			found[one.Topic] = one
		}
	}

	all := make([]TopicEntries, len(topics))
	for i, topic := range topics {
		all[i] = found[topic]
		if all[i].Err == nil && len(all[i].Entries) == 0 {
			all[i] = TopicEntries{Topic: topic, Err: ErrEmptyAnswer}
		}
	}
	return all, nil
}

func topicConfigsRequest(topics, names []string) *kmsg.DescribeConfigsRequest {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.IncludeSynonyms = len(names) > 0
	for _, topic := range topics {
		r := kmsg.NewDescribeConfigsRequestResource()
		r.ResourceType, r.ResourceName, r.ConfigNames = kmsg.ConfigResourceTypeTopic, topic, names
		req.Resources = append(req.Resources, r)
	}
	return req
}
