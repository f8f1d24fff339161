// Package placement decides which brokers have the replicas of a partition: [Assign] distributes new partitions, and
// [Replicas] describes a reassignment. The controllers of both modes, with and without ZooKeeper, use it.
//
// All functions are pure.
package placement
