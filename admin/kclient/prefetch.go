package kclient

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
)

// prefetch is a read that [Dial] has sent beside its own. The first equal request takes the response.
type prefetch struct {
	request *brokerRequest
	done    chan struct{} // closed when answer is set
	answer  answer
}

type prefetchKey struct {
	addr string
	key  int16
	body string
}

func prefetchKeyOf(q *brokerRequest) prefetchKey {
	req := copyOf(q.req)
	req.SetVersion(req.MaxVersion())
	return prefetchKey{q.addr, req.Key(), string(req.AppendTo(nil))}
}

// prefetchNames sends the first bootstrap address all requests that the names of topics need. franz-go drops those that the broker
// does not offer.
func (c *Client) prefetchNames() {
	all := []kmsg.Request{metadataOf(nil), APIVersions(), describeRights(), DescribeQuorum()}
	if c.secure.Login == nil && c.secure.TLS == nil { // otherwise the rights come first, because brokers log each denial
		all = append(all, describeACLs(kmsg.ACLResourceTypeTopic))
	}
	c.prefetched = map[prefetchKey]*prefetch{} // only Dial has the client yet
	for _, req := range all {
		p := &prefetch{request: c.requestToAny(c.cfg.Bootstrap[0], req, false), done: make(chan struct{})}
		c.prefetched[prefetchKeyOf(p.request)] = p
		background.Go(func() {
			defer close(p.done)
			p.answer.resp, p.answer.err = c.pass(c.lifetime, p.request)
		})
	}
}

// passOrJoin is [Client.pass] for a request that may have been prefetched.
func (c *Client) passOrJoin(ctx context.Context, q *brokerRequest) (kmsg.Response, error) {
	if !c.cfg.ListsNames {
		return c.pass(ctx, q)
	}
	if p := c.takePrefetch(prefetchKeyOf(q)); p != nil {
		q.activity.Store(p.request.activity.Load())
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-p.done:
		}
		if err := p.answer.err; err == nil || Refused(err) || TimedOut(err) {
			return p.answer.resp, err
		}
	}
	return c.pass(ctx, q)
}

func (c *Client) takePrefetch(key prefetchKey) *prefetch {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.prefetched[key]
	delete(c.prefetched, key)
	return p
}

// MetadataLog is the topic in which KRaft stores the metadata.
const MetadataLog = "__cluster_metadata"

// DescribeQuorum returns the request for the replicas of the [MetadataLog].
func DescribeQuorum() kmsg.Request {
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic = MetadataLog
	topic.Partitions = append(topic.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = append(req.Topics, topic)
	return req
}
