package kclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/admin"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// Client reads and changes a cluster. It has a separate Kafka client for each broker, which knows no other broker and
// never retries, so a hanging broker delays only its own requests. If a response contains an error, the client returns
// that error. It is safe for concurrent use.
type Client struct {
	cfg           Config
	secure        security.Settings
	versions      *kversion.Versions
	firstResponse time.Duration // time limit of a request that any broker can answer
	decoder       *schemas.Decoder
	smallMetadata atomic.Bool // the metadata of all topics is a small response
	throttle      throttle
	refusals      refusals
	failedReads   failedReads

	cluster         atomic.Pointer[clusterView] // nil before the first metadata
	hasCoordinators [2]atomic.Bool              // by kind of coordinator: its topic is known to exist
	seed            maphash.Seed                // of the order of brokers
	someTopic       atomic.Pointer[string]      // one that exists, for [Client.reachesZooKeeper]
	outdated        atomic.Pointer[[]string]    // the addresses with old metadata: see [Client.CompareMetadata] and [Client.AskLast]
	zooKeeper       zooKeeperLink

	lifetime context.Context // of the requests in the background
	end      context.CancelFunc
	pending  background.Tasks

	mu            sync.Mutex
	isClosing     bool
	conns         map[connKey][]*conn
	addresses     map[int32]string     // by broker
	responded     map[string]time.Time // time of the last response by address, removed after a failure
	usesZooKeeper map[string]bool      // by address
	accepted      map[string]bool      // the addresses that have answered a request that needs the login, if they have one
	lateDisks     map[string]lateDisk  // by address
}

// NewClient returns a client without any connection. A request that any broker can answer has the deadline of a single
// broker.
func NewClient(cfg Config) (*Client, error) {
	if len(cfg.Bootstrap) == 0 && !cfg.Bare() {
		return nil, errors.New("no broker to ask: name one with --bootstrap-server host:port")
	}
	return Open(cfg)
}

// Open is like [NewClient], but accepts a configuration without brokers, for work that is [Outside].
func Open(cfg Config) (*Client, error) {
	cfg = cfg.WithDefaults()
	secure, err := cfg.clientSecurity()
	if err != nil {
		return nil, err
	}
	decoder, err := cfg.decoder()
	if err != nil {
		return nil, err
	}
	versions := security.MaxVersions()
	for _, key := range []kmsg.Key{kmsg.OffsetCommit, kmsg.OffsetFetch} { // only from version 10 on do they identify topics by id
		versions.SetMaxKeyVersion(int16(key), 9)
	}
	lifetime, end := context.WithCancel(context.Background())
	return &Client{
		cfg: cfg, secure: secure, versions: versions, firstResponse: cfg.Deadline, decoder: decoder,
		conns: map[connKey][]*conn{}, addresses: map[int32]string{}, responded: map[string]time.Time{},
		usesZooKeeper: map[string]bool{}, accepted: map[string]bool{}, lateDisks: map[string]lateDisk{},
		seed: maphash.MakeSeed(), lifetime: lifetime, end: end,
	}, nil
}

// Dial returns a client of the cluster. If no broker answers, it fails within seconds with an error that says what to
// do.
func Dial(ctx context.Context, cfg Config) (*Client, error) {
	if cfg.Bare() {
		return nil, fmt.Errorf("no broker is registered at ZooKeeper %s: name one with --bootstrap-server host:port", cfg.ZooKeeper)
	}
	c, err := NewClient(cfg)
	if err != nil {
		return nil, err
	}
	c.firstResponse = max(c.cfg.Deadline, commandTimeout)
	if _, err := c.Brokers(ctx); err != nil {
		c.Close()
		if cfg.Explain != nil && ctx.Err() == nil {
			err = cfg.Explain(ctx, err)
		}
		return nil, err
	}
	return c, nil
}

// commandTimeout limits how long a command waits for a first response. It asks other brokers meanwhile, so it only takes
// that long if none responds. An observer repeats its requests anyway, and therefore reports the error sooner.
const commandTimeout = 5 * time.Second

// inBackground runs a function that may outlast its caller, but not the client.
func (c *Client) inBackground(run func(context.Context)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isClosing {
		background.Go(func() { run(c.lifetime) })
		return
	}
	c.pending.Go(func() { run(c.lifetime) })
}

// lastAnswerTimeout is how long a closing client waits for an answer. Without it, the request counts as keeping a thread.
const lastAnswerTimeout = 500 * time.Millisecond

// Close ends all connections.
func (c *Client) Close() {
	c.leaveZooKeeper()
	c.mu.Lock()
	c.isClosing = true
	c.mu.Unlock()
	timeout := time.AfterFunc(lastAnswerTimeout, c.end)
	c.pending.Wait()
	timeout.Stop()
	c.end()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, kept := range c.conns {
		closeConns(kept)
	}
	c.conns = nil
	c.decoder.Close()
}

// Config returns the client's configuration including defaults.
func (c *Client) Config() Config { return c.cfg }

// operationTimeout limits how long a broker may take to create, delete or change something.
const operationTimeout = 5 * time.Second

// Tail returns a reader of one topic.
func (c *Client) Tail(spec records.Spec) (*records.Tail, error) {
	opts, err := clientOptions(c.cfg)
	if err != nil {
		return nil, err
	}
	secure, err := c.cfg.Security()
	if err != nil {
		return nil, err
	}
	spec.Committed, spec.Decoder = spec.Committed || secure.Committed, c.decoder
	return records.NewTail(spec, append(opts, kgo.SeedBrokers(c.cfg.Bootstrap...))...), nil
}

// Producer returns a writer to one topic, which must exist. Without a topic, each record names its own.
func (c *Client) Producer(ctx context.Context, spec records.Produce) (*records.Producer, error) {
	if err := c.cfg.Allowed(); err != nil {
		return nil, err
	}
	if spec.Topic != "" {
		if err := c.checkTarget(ctx, spec); err != nil {
			return nil, err
		}
		if err := c.MaySendForTopics(ctx, kmsg.Produce, spec.Topic); err != nil {
			return nil, err
		}
	}
	opts, err := clientOptions(c.cfg)
	if err != nil {
		return nil, err
	}
	spec.Configs = c
	return records.NewProducer(spec, append(opts, kgo.SeedBrokers(c.cfg.Bootstrap...))...)
}

// Encode converts the JSON of a record to bytes, if it has a schema.
func (c *Client) Encode(ctx context.Context, r *records.Record) error {
	return c.decoder.Encode(ctx, r)
}

// EncodeFor is [Client.Encode] for a record that is written to a topic, which may have a format.
func (c *Client) EncodeFor(ctx context.Context, topic string, r *records.Record) error {
	return c.decoder.EncodeFor(ctx, cmp.Or(topic, r.Topic), r)
}

// UseFormat adds a format before those of the configuration.
func (c *Client) UseFormat(f schemas.Format) { c.decoder.Use(f) }

// checkTarget returns an error if the topic or partition to write to does not exist.
func (c *Client) checkTarget(ctx context.Context, spec records.Produce) error {
	m, err := c.Metadata(ctx, spec.Topic)
	if err != nil {
		return err
	}
	for _, t := range m.Topics {
		if t.ErrorCode == kerr.UnknownTopicOrPartition.Code {
			return fmt.Errorf("there is no topic %s: create it with %s", spec.Topic, shell.Command("kdrill topic create", spec.Topic))
		}
		if int(spec.Partition) >= len(t.Partitions) && len(t.Partitions) > 0 {
			return fmt.Errorf("topic %s has no partition %d, only 0 to %d", spec.Topic, spec.Partition, len(t.Partitions)-1)
		}
	}
	return nil
}

// Registry returns the cluster's schema registry.
func (c *Client) Registry() (*schemas.Registry, error) {
	if r := c.decoder.Registry(); r != nil {
		return r, nil
	}
	return nil, admin.UnsetError("no schema registry is known: name it with --registry URL, or with schema.registry.url in the file of --command-config")
}

// Connect returns a client for Kafka Connect. It does not connect to a worker yet.
func (c *Client) Connect() (*connect.Client, error) { return c.cfg.connect() }
