// Package configset has the configs that are set for topics and brokers, and their changes.
package configset

import "time"

// ConfigOwner names a topic, a broker, or all brokers.
type ConfigOwner struct {
	Name    string // a topic, a name such as broker-2, or [AllBrokers]
	IsTopic bool
}

// AllBrokers is the name of the [ConfigOwner] whose configs apply to every broker without its own value.
const AllBrokers = "all brokers"

// ConfigSet has the configs that are set for one owner, as they were last read.
type ConfigSet struct {
	ConfigOwner
	TopicID string
	Values  map[string]string // see [HiddenValue] and [DigestPrefix]
	ReadAt  time.Time

	// InternalReplicas has the replication factor with which a broker creates each of the [InternalTopicFactors], also by default.
	InternalReplicas map[string]int

	// OffsetsRetention is offsets.retention.minutes of a broker, also by default. It is 0 if the broker does not report it.
	OffsetsRetention time.Duration

	// Replaced has the value in the file, or "", of each config that was set for this broker while it runs.
	Replaced  map[string]string
	HasLayers bool // false in recordings of older releases, which lack Replaced
}

// InternalTopicFactors names the config with the replication factor of each topic that brokers create at its first use.
var InternalTopicFactors = map[string]string{
	"__consumer_offsets":  "offsets.topic.replication.factor",
	"__transaction_state": "transaction.state.log.replication.factor",
}

// A recording may be passed on, so a [ConfigSet] has no secrets, paths or other long values.
const (
	HiddenValue  = "(hidden)"
	DigestPrefix = "#" // followed by a short checksum of the value
)

// ConfigChange is a config that differs between two readings.
type ConfigChange struct {
	ConfigOwner
	Config   string
	Old, New string    // as in [ConfigSet.Values]; empty if the config is not set
	After    time.Time // the last reading with the old value
	At       time.Time // the first reading with the new one
}
