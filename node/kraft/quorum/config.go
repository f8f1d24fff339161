package quorum

import (
	"log/slog"
	"time"

	"kdrill/node/kafka/log"
	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/quorum/raft"
)

// Config describes a node of the quorum.
type Config struct {
	ID        int32
	Directory [16]byte // directory.id of the log directory
	ClusterID string
	Dir       *log.Dir        // metadata.log.dir, or the first log directory
	Endpoints []raft.Endpoint // controller listeners of this node, the first one is for the quorum; none for a broker
	Voters    raft.Voters     // controller.quorum.voters; empty if the voters are in the log
	Bootstrap []string        // controller.quorum.bootstrap.servers
	// Stands means that the Machine can lead. Otherwise the node only votes and fetches. If it is then the only living
	// voter with the newest committed records, the quorum waits until another one with them returns.
	Stands   bool
	Timeouts Timeouts
	// Linger is append.linger.ms: how long a leader's records wait for others, to share one write. With 0, they only wait
	// for those that follow at once.
	Linger   time.Duration
	Dialer   wire.Dialer
	OnLeader func(Leader) // called in order when the leader changes; may be nil
	Log      *slog.Logger
}

// Timeouts has the settings controller.quorum.*, with Apache's names and defaults.
type Timeouts struct {
	Election           time.Duration // election.timeout.ms
	Fetch              time.Duration // fetch.timeout.ms
	ElectionBackoffMax time.Duration // election.backoff.max.ms
	Request            time.Duration // request.timeout.ms
	RetryBackoff       time.Duration // retry.backoff.ms
}

// DefaultTimeouts returns Apache's defaults.
func DefaultTimeouts() Timeouts {
	return Timeouts{
		Election: time.Second, Fetch: 2 * time.Second, ElectionBackoffMax: time.Second,
		Request: 2 * time.Second, RetryBackoff: 20 * time.Millisecond,
	}
}

// Sizes of messages.
const (
	maxFetch = 1 << 20 // controller.quorum.fetch.max.bytes, and fetch.snapshot.max.bytes
	maxBatch = 8 << 20 // Apache's nodes accept no larger batch
)

const (
	topic      = log.MetadataTopic
	maxVersion = 1 // of kraft.version
)

var topicID = [16]byte{15: 1}

func (c Config) voter() raft.Voter {
	return raft.Voter{Key: raft.Key{ID: c.ID, Directory: c.Directory}, Endpoints: c.Endpoints, MaxVersion: maxVersion}
}

func (c Config) listener() string {
	if len(c.Endpoints) > 0 {
		return c.Endpoints[0].Listener
	}
	return "CONTROLLER"
}
