package broker

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"

	"kdrill/node/broker/api"
	"kdrill/node/broker/group"
	"kdrill/node/broker/internaltopic"
	"kdrill/node/broker/metadata"
	"kdrill/node/broker/replica"
	"kdrill/node/broker/share"
	"kdrill/node/broker/share/coordinator"
	"kdrill/node/broker/state"
	"kdrill/node/broker/txn"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/network"
	"kdrill/node/kafka/observer"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
)

// Broker is one running broker. [Run] creates and runs it.
type Broker struct {
	settings  *settings.Settings
	live      atomic.Pointer[settings.Values] // the settings including later changes; never nil
	loggers   *loggers.Loggers
	log       *slog.Logger
	listeners *network.Listeners
	listening atomic.Pointer[settings.Listening] // the current listeners; nil until the first sockets are bound
	clusterID string

	directoryID func(path string) string // of a log directory; nil with ZooKeeper
	dirs        *log.Dirs

	beside       observer.Controller // in this process; zero without one
	member       membership
	state        state.Source // of the cluster
	cache        *metadata.Cache
	internals    *internaltopic.Sizes
	configs      *state.TopicConfigs
	entities     *state.Entities
	quotas       *quota.Quotas
	connections  *network.Connections
	memory       *wire.Memory  // for large requests
	acls         *state.ACLs   // nil: all clients may do everything
	tokens       *state.Tokens // nil: delegation tokens are disabled
	replicas     *replica.Replicas
	groups       *group.Coordinator
	transactions *txn.Coordinator
	shares       *share.Leader            // nil: there are no share groups
	shareStates  *coordinator.Coordinator // nil as well
	groupShares  group.Shares             // nil as well
	peers        *peers
	markerPeers  *peers
	verifyPeers  *peers
	producerIDs  *state.ProducerIDs
	api          *api.Broker // answers requests
	requests     *requests
	web          net.Listener  // for /metrics and /healthz, nil if disabled
	reconfigure  sync.Mutex    // held while changed properties are applied
	failed       chan error    // receives the reason when no log directory can be used any more; has room for one
	dirFailures  chan struct{} // signals that the controller must learn of offline replicas; has room for one
}

// assemble creates the parts of a broker and connects them. It starts nothing.
func (b *Broker) assemble() {
	s := b.settings
	b.cache = metadata.New()
	b.failed, b.dirFailures = make(chan error, 1), make(chan struct{}, 1)
	b.internals = internaltopic.NewSizes(b.cache, b.countPartitions, b.loggers.Named(loggers.Authorizer))
	b.peers = newPeers(s.Dialer, fmt.Sprintf("broker-%d", s.BrokerID))
	b.markerPeers = newPeers(s.Dialer, fmt.Sprintf("broker-%d-markers", s.BrokerID))
	b.verifyPeers = newPeers(s.Dialer, fmt.Sprintf("broker-%d-txn", s.BrokerID))
	b.producerIDs = &state.ProducerIDs{Source: b.state, Broker: s.BrokerID}
	b.configs = state.NewTopicConfigs(b.state, b.topicConfigChanged, b.brokerConfigChanged, b.log)
	b.quotas = quota.New(windows(s.Values, "quota.window"), windows(s.Values, "controller.quota.window"))
	b.connections = network.NewConnections(s, b.quotas, windows(s.Values, "quota.window"), b.loggers.Named(loggers.Network))
	b.entities = state.NewEntities(b.state, b.quotas.Put, b.log)
	b.configs.Others = b.entities.Take
	b.acls = state.NewACLs(b.state, s, b.log)
	b.replicas = replica.New(replica.Config{
		BrokerID: s.BrokerID, BrokerEpoch: b.member.epoch, Dirs: b.dirs, Settings: replicaSettings(s.Values),
		TopicConfig: b.configs.Overrides,
		Endpoint:    b.endpoint,
		Alive:       b.member.serves,
		Rack:        b.rackOf(),
		Hosted: func(topic string, partition int32) bool {
			_, ok := b.cache.Current().Partition(topic, partition)
			return ok
		},
		Dial: func(ctx context.Context, address string) (replica.Fetcher, error) {
			conn, err := s.Dialer.Dial(ctx, address, fmt.Sprintf("broker-%d-fetcher", s.BrokerID))
			if err != nil {
				return nil, err
			}
			conn.Recycle() // safe because a fetcher appends one answer before it sends the next request
			return conn, nil
		},
		AlterPartition: b.member.alterPartition,
		OnLead:         b.lead,
		OnResign:       b.resign,
		OnMarker:       b.marked,
		Verify:         b.verify,
		OnFailure:      b.logFailed,
		OnMove:         b.member.replicaMoved,
		Log:            b.loggers.Named(loggers.Replica),
	})
	b.member.assemble()
	b.tokens = state.NewTokens(b.state, s.Values, b.member.controls, b.log)
	b.groups, b.transactions = b.newGroups(), b.newTransactions()
	parts := api.Broker{
		ClusterID: b.clusterID, Settings: s, Values: b.values, Listening: b.listening.Load, Epoch: b.member.epoch,
		Loggers: b.loggers, Log: b.log, State: b.state, Cache: b.cache, Internals: b.internals, Configs: b.configs, Entities: b.entities,
		ACLs: b.acls, Tokens: b.tokens, Quotas: b.quotas, Replicas: b.replicas, Groups: b.groups,
		Transactions: b.transactions, Shares: b.shares, ShareStates: b.shareStates, Own: b,
	}
	b.member.adapt(&parts)
	b.api = api.New(parts)
	b.requests = newRequests()
	b.memory = newMemory(s.Values)
}

// endpoint returns the address of another broker.
func (b *Broker) endpoint(id int32) (address string, ok bool) {
	e, ok := b.cache.Current().Endpoint(id, b.settings.InterBrokerListener)
	return e.Address(), ok
}

// topicConfigChanged applies a topic's new configuration.
func (b *Broker) topicConfigChanged(topic string) {
	b.replicas.ConfigChanged(topic)
	b.member.configChanged()
}

// logFailed reports a failed log directory to the controller. Without any usable directory the broker stops; other
// brokers have the data.
func (b *Broker) logFailed(dir string, left int, err error) {
	if left > 0 {
		select {
		case b.dirFailures <- struct{}{}:
		default: // a report is already pending
		}
		return
	}
	select {
	case b.failed <- fmt.Errorf("log directory %s failed at %w; repair the disk or free some space, then start the broker again", dir, err):
	default: // the first failure is enough
	}
}

// reportFailures reports offline replicas to the controller, until ctx ends.
func (b *Broker) reportFailures(ctx context.Context) error {
	for {
		select {
		case <-b.dirFailures:
		case <-ctx.Done():
			return nil
		}
		if err := b.state.LogDirFailed(ctx, b.settings.BrokerID); err != nil && ctx.Err() == nil {
			b.log.Error("cannot report a failed log directory to the controller", "err", err)
		}
	}
}

// rackOf returns a function for the racks of brokers, so that consumers can read from a replica in their rack. It
// returns nil if that is disabled.
func (b *Broker) rackOf() func(int32) string {
	if b.settings.Text("replica.selector.class") == "" {
		return nil
	}
	return func(id int32) string {
		if rack := b.cache.Current().Brokers[id].Rack; rack != nil {
			return *rack
		}
		return ""
	}
}

// countPartitions returns the number of partitions assigned to a topic.
func (b *Broker) countPartitions(ctx context.Context, topic string) (int32, error) {
	a, _, err := b.state.Assignment(ctx, topic)
	return int32(len(a.Partitions)), err
}
