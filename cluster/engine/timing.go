package engine

import "kdrill/cluster"

// setting is a setting with its value in each timing profile.
type setting struct{ key, brisk, apache string }

func (s setting) in(t cluster.Timing) string {
	return cluster.TimedSetting{Brisk: s.brisk, Apache: s.apache}.In(t)
}

// shared returns a setting that package cluster also reads.
func shared(s cluster.TimedSetting) setting { return setting{s.Key, s.Brisk, s.Apache} }

// brokerTiming has the settings that determine how fast a broker detects faults and recovers. The right column has Apache's defaults. They are
// written to the file, too, so that it shows all values in use.
var brokerTiming = []setting{
	shared(cluster.ZooKeeperSession),
	{"zookeeper.connection.timeout.ms", "18000", "18000"}, // on a busy machine this may take longer than a session
	shared(cluster.ReplicaLag),
	{"replica.fetch.backoff.ms", "200", "1000"},
	{"replica.high.watermark.checkpoint.interval.ms", "1000", "5000"},
	{"controller.socket.timeout.ms", "5000", "30000"},
	{"controlled.shutdown.max.retries", "3", "3"},
	{"controlled.shutdown.retry.backoff.ms", "500", "5000"},
	{"leader.imbalance.check.interval.seconds", "10", "300"},
	shared(cluster.FirstRebalance),
	{"group.min.session.timeout.ms", "1000", "6000"},
	{"offsets.topic.num.partitions", "6", "50"}, // each partition adds to the time of a start and of a failover
	{"transaction.state.log.num.partitions", "6", "50"},
}

// consumerGroups enables the consumer groups of Kafka 4. Only embedded brokers support them with ZooKeeper.
var consumerGroups = []setting{
	{"group.coordinator.rebalance.protocols", "classic,consumer", "classic,consumer"},
	{"group.consumer.migration.policy", "bidirectional", "bidirectional"},
}

// groupTiming determines how fast the groups of Kafka 4 detect the death of a member. The keys follow the protocol of the group, such as
// group.consumer. Apache's brokers do not start if a value is below its minimum.
var groupTiming = []setting{
	{"min.session.timeout.ms", "1000", "45000"},
	{"session.timeout.ms", "10000", "45000"},
	{"min.heartbeat.interval.ms", "100", "5000"},
	{"heartbeat.interval.ms", "1000", "5000"},
}

// zookeeperOnly lists the settings of brokerTiming that KRaft brokers do not have.
var zookeeperOnly = map[string]bool{"zookeeper.session.timeout.ms": true, "zookeeper.connection.timeout.ms": true, "leader.imbalance.check.interval.seconds": true}

// kraftBrokerTiming determines how fast a controller detects the death of a broker.
var kraftBrokerTiming = []setting{
	shared(cluster.KRaftSession),
	{"broker.heartbeat.interval.ms", "500", "2000"},
	{"share.coordinator.state.topic.num.partitions", "6", "50"},
}

// kraftTiming has the settings of all nodes in a KRaft cluster.
var kraftTiming = []setting{
	{"controller.quorum.election.timeout.ms", "1000", "1000"}, // Kafka's defaults are short enough
	shared(cluster.QuorumFetch),
	{"leader.imbalance.check.interval.seconds", "10", "300"},
}

// coordinatorTiming has the settings of ZooKeeper nodes. Sessions expire at a tick, so long ticks prolong them. initLimit and syncLimit are in ticks.
var coordinatorTiming = []setting{
	shared(cluster.ZooKeeperTick),
	{"initLimit", "25", "10"},
	{"syncLimit", "13", "5"},
	shared(cluster.MaxZooKeeperSession),
}
