// Package history remembers the facts about a cluster that a single reading does not show: how groups commit and rebalance, when
// records arrived, and which transactions stay open. From them it decides which further requests are worth sending.
//
// It sends no requests itself. Package observe asks a history for the due requests, sends them, and passes the results back: for
// example, from [Groups.ProbesDue] to [Backlog.ApplyProbes].
//
// Each subject has its own type: [Groups], [Backlog], [Transactions], [Partitions], [Brokers] and [Configs]. They share a [Cluster],
// which has the present brokers, topics and groups. The Resume methods continue from a recorded snapshot, and [ReplayLog] rebuilds
// the history of a group from Kafka's logs.
//
// A Cluster and its histories are not safe for concurrent use.
package history
