package kclient

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// learnedDenialPause outlasts a command.
const learnedDenialPause = time.Minute

// LearnDenials asks for the user's permissions on all topics (KIP-430), for which brokers log no denial. The client then leaves the
// topics out of the reads that would be denied. Without an answer, it learns from each denial as usual.
func (c *Client) LearnDenials(ctx context.Context) {
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrMetadataRequest()
		req.IncludeTopicAuthorizedOperations = true
		return req
	}, func(kmsg.Response) error { return nil })
	if err != nil {
		return
	}
	for _, t := range resp.(*kmsg.MetadataResponse).Topics {
		name := orEmpty(t.Topic)
		for key, subject := range map[kmsg.Key]resource{
			kmsg.DescribeConfigs:   {kind: int8(kmsg.ConfigResourceTypeTopic), name: name},
			kmsg.DescribeProducers: {name: name},
			kmsg.Fetch:             {name: name, id: t.TopicID},
		} {
			if lacksPermission(t.AuthorizedOperations, key) {
				c.refusals.expect(key, subject)
			}
		}
	}
}

// expect notes that a read of a topic would be denied.
func (r *refusals) expect(key kmsg.Key, subject resource) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.denied == nil {
		r.denied = map[int16]map[resource]denial{}
	}
	if r.denied[int16(key)] == nil {
		r.denied[int16(key)] = map[resource]denial{}
	}
	until := time.Now().Add(learnedDenialPause)
	r.denied[int16(key)][subject] = denial{code: kerr.TopicAuthorizationFailed.Code, pause: learnedDenialPause, until: until}
}
