package records

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/internal/background"
)

// kafkaClient is the part of [kgo.Client] that tails and producers use. A field of that type itself would make each importing
// package compile its generic queues again.
type kafkaClient interface {
	kmsg.Requestor
	Broker(id int) kmsg.Requestor
	Produce(ctx context.Context, r *kgo.Record, done func(*kgo.Record, error))
	// ConnectAhead may begin to open the connection for fetches or writes.
	ConnectAhead(ctx context.Context, key kmsg.Key, broker int32)
	OptValues(opt any) []any
	Close()
}

type franzClient struct{ *kgo.Client }

// newKafkaClient returns a client that shares the metadata and the connections of cluster, unless that is nil. producer may be nil.
func newKafkaClient(cluster *kclient.Client, producer kgo.HookBrokerWrite, opts []kgo.Opt, more ...kgo.Opt) (kafkaClient, error) {
	opts = slices.Concat(opts, more)
	client, err := kgo.NewClient(opts...)
	switch {
	case err != nil:
		return nil, err
	case cluster == nil:
		return franzClient{client}, nil
	}
	links := map[string]brokerLink{}
	return &sharingClient{kafkaClient: franzClient{client}, cluster: cluster, producer: producer, opts: opts, links: links}, nil
}

func (c franzClient) Broker(id int) kmsg.Requestor { return c.Client.Broker(id) }

func (franzClient) ConnectAhead(context.Context, kmsg.Key, int32) {}

// sharingClient has connections of its own only for records, whose requests wait long and have their own limits.
type sharingClient struct {
	kafkaClient // connects only for what cluster cannot send, such as the messages of old brokers
	cluster     *kclient.Client
	producer    kgo.HookBrokerWrite
	opts        []kgo.Opt

	mu    sync.Mutex
	links map[string]brokerLink // by broker and address; nil after Close
}

// brokerLink is a client that knows only one broker, and so needs no metadata.
type brokerLink struct {
	kmsg.Requestor
	close func()
}

func (c *sharingClient) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	switch r := req.(type) {
	case *kmsg.MetadataRequest:
		var names []string
		for _, t := range r.Topics {
			names = append(names, *t.Topic)
		}
		return c.cluster.Metadata(ctx, names...)
	case *kmsg.InitProducerIDRequest:
		return c.cluster.Request(ctx, req)
	}
	return c.kafkaClient.Request(ctx, req)
}

func (c *sharingClient) Broker(id int) kmsg.Requestor { return sharedBroker{c, int32(id)} }

func (c *sharingClient) ConnectAhead(ctx context.Context, key kmsg.Key, broker int32) {
	background.Go(func() { kclient.Connect(ctx, sharedBroker{c, broker}, key) })
}

func (c *sharingClient) Close() {
	c.mu.Lock()
	links := c.links
	c.links = nil
	c.mu.Unlock()
	for _, l := range links {
		l.close()
	}
	c.kafkaClient.Close()
}

func (c *sharingClient) linkTo(broker int32, addr string) (brokerLink, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	name := fmt.Sprint(broker, "@", addr)
	if l, exists := c.links[name]; exists {
		return l, nil
	}
	if c.links == nil {
		return brokerLink{}, kgo.ErrClientClosed
	}
	own := []kgo.Opt{kgo.SeedBrokers(addr), kgo.MetadataMaxAge(time.Hour)}
	if c.producer != nil {
		own = append(own, kgo.WithHooks(writeHook{c.producer, broker}, kclient.EarlyCheck{}))
	}
	client, err := kgo.NewClient(slices.Concat(c.opts, own)...)
	if err != nil {
		return brokerLink{}, err
	}
	c.links[name] = brokerLink{client.SeedBrokers()[0], client.Close}
	return c.links[name], nil
}

// writeHook names the broker of a link, which franz-go knows only as a seed.
type writeHook struct {
	next   kgo.HookBrokerWrite
	broker int32
}

func (h writeHook) OnBrokerWrite(to kgo.BrokerMetadata, key int16, bytes int, waited, took time.Duration, err error) {
	to.NodeID = h.broker
	h.next.OnBrokerWrite(to, key, bytes, waited, took, err)
}

type sharedBroker struct {
	client *sharingClient
	id     int32
}

func (b sharedBroker) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	addr, key := b.client.cluster.Addr(b.id), kmsg.Key(req.Key())
	switch {
	case addr == "":
		return nil, kerr.LeaderNotAvailable
	case key != kmsg.Fetch && key != kmsg.Produce:
		return b.client.cluster.Broker(b.id)(ctx, req)
	}
	l, err := b.client.linkTo(b.id, addr)
	if err != nil {
		return nil, err
	}
	return l.Request(ctx, req)
}
