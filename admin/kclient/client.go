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

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/admin/kclient/connect"
	"kdrill/admin/security"
	"kdrill/internal/background"
)

// Client reads and changes a cluster. It has a separate Kafka client for each broker, which knows no other broker and
// never retries, so a hanging broker delays only its own requests. If a response contains an error, the client returns
// that error. It is safe for concurrent use.
type Client struct {
	cfg           Config
	secure        security.Settings
	versions      *kversion.Versions
	firstResponse time.Duration          // time limit of a request that any broker can answer
	awaitsTopics  atomic.Bool            // a command has not requested the metadata of many topics yet
	roundTrip     atomic.Int64           // of the connection that has answered last
	dialed        *kmsg.MetadataResponse // the response of [Dial]; nil for other clients
	dialedAt      time.Time
	dialedCheck   dialedCheck
	isCorrected   atomic.Bool // a comparison has found newer metadata than the first
	smallMetadata atomic.Bool // the metadata of all topics is a small response
	throttle      throttle
	refusals      refusals
	failedReads   failedReads
	visibility    atomic.Pointer[topicVisibility] // nil before the first search

	cluster         atomic.Pointer[clusterView] // nil before the first metadata
	hasCoordinators [2]atomic.Bool              // by kind of coordinator: its topic is known to exist
	seed            maphash.Seed                // of the order of brokers
	someTopic       atomic.Pointer[string]      // one that exists, for [Client.reachesZooKeeper]
	outdated        atomic.Pointer[[]string]    // the addresses with old metadata: see [Client.CompareMetadata] and [Client.AskLast]
	aheadForConfigs atomic.Pointer[string]      // the address that [Client.ConnectAheadForAllTopics] has chosen
	zooKeeper       zooKeeperLink
	fetchOfCommits  atomic.Pointer[permission]

	lifetime context.Context // of the requests in the background
	end      context.CancelFunc
	pending  background.Tasks

	mu         sync.Mutex
	isClosing  bool
	checked    *controllerLink // nil unless the last request to the controller was a check
	decoder    Decoder         // nil before its first use
	conns      map[connKey][]*conn
	addresses  map[int32]string                     // by broker
	responded  map[string]time.Time                 // time of the last response by address, removed after a failure
	silent     map[string]bool                      // see [Client.isSilent]
	prefetched map[prefetchKey]*prefetch            // until a request takes them
	versionsOf map[string]*kmsg.ApiVersionsResponse // by address
	accepted   map[string]bool                      // the addresses that have answered a request that needs the login, if they have one
	lateDisks  map[string]lateDisk                  // by address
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
	secure.Registry.URL = cmp.Or(cfg.Registry, secure.Registry.URL)
	if secure.Registry.URL != "" {
		if _, err := secure.Registry.RegistryURLs(); err != nil {
			return nil, err
		}
	}
	lifetime, end := context.WithCancel(context.Background())
	return &Client{
		cfg: cfg, secure: secure, versions: maxVersions(), firstResponse: cfg.Deadline,
		conns: map[connKey][]*conn{}, addresses: map[int32]string{}, responded: map[string]time.Time{},
		versionsOf: map[string]*kmsg.ApiVersionsResponse{}, accepted: map[string]bool{}, lateDisks: map[string]lateDisk{},
		silent: map[string]bool{}, seed: maphash.MakeSeed(), lifetime: lifetime, end: end,
	}, nil
}

// maxVersions returns the versions of requests, which all clients share. The table is costly to build.
var maxVersions = sync.OnceValue(func() *kversion.Versions {
	versions := security.MaxVersions()
	for _, key := range []kmsg.Key{kmsg.OffsetCommit, kmsg.OffsetFetch} { // only from version 10 on do they identify topics by id
		versions.SetMaxKeyVersion(int16(key), 9)
	}
	return versions
})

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
	if cfg.ListsNames {
		c.prefetchNames()
	}
	topics := append([]string{}, cfg.Topics...)
	first, err := c.metadata(ctx, topics)
	if isCut(err) { // a load balancer or a tunnel may drop one connection, and there may be no other address to ask
		first, err = c.metadata(ctx, topics)
	}
	if err != nil {
		c.Close()
		if cfg.Explain != nil && ctx.Err() == nil {
			err = cfg.Explain(ctx, err)
		}
		return nil, err
	}
	c.dialed, c.dialedAt = first, time.Now()
	c.awaitsTopics.Store(!cfg.KeepsRunning)
	c.ConnectAheadToLeaders(kmsg.ListOffsets, first)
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
	c.checked.close()
	if c.decoder != nil {
		c.decoder.Close()
	}
}

// RoundTrip returns the shortest response time of the connection that has answered last, or 0.
func (c *Client) RoundTrip() time.Duration { return time.Duration(c.roundTrip.Load()) }

// IsDistant reports whether round trips take long enough to be worth saving.
func (c *Client) IsDistant() bool { return c.RoundTrip() >= 20*time.Millisecond }

// Config returns the client's configuration including defaults.
func (c *Client) Config() Config { return c.cfg }

// operationTimeout limits how long a broker may take to create, delete or change something.
const operationTimeout = 5 * time.Second

// Decoder is a decoder of records, which may run programs until it is closed.
type Decoder interface{ Close() }

// SharedDecoder returns the one decoder of the client, which [Client.Close] closes. The first call creates it, with a registry whose URLs
// are valid or empty. create must not send requests.
func (c *Client) SharedDecoder(create func(Config, security.Server) Decoder) Decoder {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.decoder == nil {
		c.decoder = create(c.cfg, c.secure.Registry)
	}
	return c.decoder
}

// Connect returns a client for Kafka Connect. It does not connect to a worker yet.
func (c *Client) Connect() (*connect.Client, error) { return c.cfg.connect() }
