package layout

import (
	"fmt"
	"strconv"
	"strings"
)

// The fixed paths of a cluster. The first broker creates the parents without data. The first broker with a key for
// delegation tokens creates the parents of the tokens.
const (
	ClusterID             = "/cluster/id"
	Controller            = "/controller"
	ControllerEpoch       = "/controller_epoch"
	BrokerIDs             = "/brokers/ids"
	BrokerSeqID           = "/brokers/seqid"
	Topics                = "/brokers/topics"
	Config                = "/config"
	ConfigChanges         = "/config/changes"
	ConfigChangePrefix    = "/config/changes/config_change_"
	DeleteTopics          = "/admin/delete_topics"
	PreferredElection     = "/admin/preferred_replica_election"
	ISRChangeNotification = "/isr_change_notification"
	LogDirEvents          = "/log_dir_event_notification"
	LogDirEventPrefix     = "/log_dir_event_notification/log_dir_event_"
	ProducerIDBlock       = "/latest_producer_id_block"
	Feature               = "/feature"

	DelegationTokens            = "/delegation_token/tokens"
	DelegationTokenChanges      = "/delegation_token/token_changes"
	DelegationTokenChangePrefix = "/delegation_token/token_changes/token_change_"
)

// Persistent returns the paths that every broker creates when it starts, parents first.
func Persistent() []string {
	return []string{
		"/consumers", BrokerIDs, Topics, ConfigChanges, DeleteTopics, BrokerSeqID,
		ISRChangeNotification, ProducerIDBlock, LogDirEvents,
		EntityType("topics"), EntityType("clients"), EntityType("users"), EntityType("brokers"), EntityType("ips"),
	}
}

// EntityType returns the parent of the configurations of one kind: topics, brokers, clients, users or ips.
func EntityType(kind string) string { return Config + "/" + kind }

// EntityConfig returns the znode with the configuration of one entity.
func EntityConfig(kind, name string) string { return Config + "/" + kind + "/" + name }

// Broker returns the path of a broker's ephemeral registration.
func Broker(id int32) string { return BrokerIDs + "/" + strconv.Itoa(int(id)) }

// ParseID parses the id of a broker or the number of a partition. It accepts only the format of [Broker] and
// [Partition], so +1 and 01 are invalid.
func ParseID(name string) (id int32, ok bool) {
	n, err := strconv.ParseInt(name, 10, 32)
	return int32(n), err == nil && n >= 0 && strconv.FormatInt(n, 10) == name
}

// Topic returns the path of a topic's assignment.
func Topic(name string) string { return Topics + "/" + name }

// Partitions returns the parent of a topic's partitions.
func Partitions(topic string) string { return Topic(topic) + "/partitions" }

// Partition returns the parent of one partition's state.
func Partition(topic string, partition int32) string {
	return Partitions(topic) + "/" + strconv.Itoa(int(partition))
}

// State returns the path of one partition's state: leader, epoch and isr.
func State(topic string, partition int32) string { return Partition(topic, partition) + "/state" }

// DelegationToken returns the path of a token.
func DelegationToken(id string) string { return DelegationTokens + "/" + id }

// DeleteTopic returns the path that marks a topic for deletion.
func DeleteTopic(name string) string { return DeleteTopics + "/" + name }

// ParseState is the inverse of [State].
func ParseState(path string) (topic string, partition int32, err error) {
	rest, ok := strings.CutPrefix(path, Topics+"/")
	parts := strings.Split(rest, "/")
	if !ok || len(parts) != 4 || parts[1] != "partitions" || parts[3] != "state" {
		return "", 0, fmt.Errorf("%s is not the path of a partition's state", path)
	}
	n, err := strconv.ParseInt(parts[2], 10, 32)
	if err != nil || n < 0 {
		return "", 0, fmt.Errorf("%s is not the path of a partition's state", path)
	}
	return parts[0], int32(n), nil
}
