package placement

import (
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
)

// most is the greatest number of a topic's partitions. In ZooKeeper mode the assignment must fit into a znode.
const most = 100_000

// Assign distributes the replicas of count partitions, numbered from first, over brokers in the given order. Leaders
// rotate over the brokers, beginning with index start. In each round the followers are shifted by one more, so that the
// partitions of a failed broker have their followers on different brokers. If every broker has a rack, a partition gets
// a replica in each rack before any rack gets a second one.
func Assign(brokers []int32, racks map[int32]string, first, count int32, factor int16, start, shift int) ([][]int32, error) {
	switch n := len(brokers); {
	case factor < 1:
		return nil, refusal.New(kerr.InvalidReplicationFactor, "replication factor %d: must be 1 or more", factor)
	case int(factor) > n:
		return nil, refusal.New(kerr.InvalidReplicationFactor, "replication factor %d: only %d brokers are alive", factor, n)
	}
	n, step := len(brokers), 1
	all := make([][]int32, 0, count)
	aware := !slices.ContainsFunc(brokers, func(id int32) bool { return racks[id] == "" })
	if aware {
		brokers, step = alternate(brokers, racks)
	}
	for p := int(first); p < int(first+count); p++ {
		if p > 0 && p%n == 0 {
			shift++
		}
		leader := (p + start) % n
		replicas := []int32{brokers[leader]}
		for j := 0; len(replicas) < int(factor); j++ {
			next := brokers[(leader+1+(shift*step+j)%(n-1))%n]
			if !aware || fits(next, replicas, racks, step) {
				replicas = append(replicas, next)
			}
		}
		all = append(all, replicas)
	}
	return all, nil
}

// fits reports whether a broker may have the next replica of a partition.
func fits(id int32, replicas []int32, racks map[int32]string, count int) bool {
	used := map[string]bool{}
	for _, r := range replicas {
		used[racks[r]] = true
	}
	return !slices.Contains(replicas, id) && (!used[racks[id]] || len(used) == count)
}

// alternate orders brokers so that neighbours are in different racks as far as possible, and counts the racks.
func alternate(brokers []int32, racks map[int32]string) (ordered []int32, count int) {
	in := map[string][]int32{}
	for _, id := range brokers {
		in[racks[id]] = append(in[racks[id]], id)
	}
	names := slices.Sorted(maps.Keys(in))
	for round := 0; len(ordered) < len(brokers); round++ {
		for _, name := range names {
			if round < len(in[name]) {
				ordered = append(ordered, in[name][round])
			}
		}
	}
	return ordered, len(names)
}

// Topic assigns the partitions of a new topic to brokers, as requested or else distributed over the live ones. A number
// of -1 means the cluster's default in every version. The protocol defines that only from version 4 on, but older clients
// send it too.
func Topic(t kmsg.CreateTopicsRequestTopic, partitions int32, factor int16, live []int32, racks map[int32]string) ([][]int32, error) {
	if len(t.ReplicaAssignment) > 0 {
		if t.NumPartitions != -1 || t.ReplicationFactor != -1 {
			return nil, refusal.New(kerr.InvalidRequest, "an assignment cannot be combined with numbers of partitions and replicas: both must be -1")
		}
		return Manual(t.ReplicaAssignment)
	}
	if t.NumPartitions != -1 {
		partitions = t.NumPartitions
	}
	if t.ReplicationFactor != -1 {
		factor = t.ReplicationFactor
	}
	if partitions < 1 || partitions > most {
		return nil, refusal.New(kerr.InvalidPartitions, "%d partitions: must be 1 to %d", partitions, most)
	}
	n := max(len(live), 1)
	return Assign(live, racks, 0, partitions, factor, rand.IntN(n), rand.IntN(n))
}

// Manual returns the replicas that a request for a new topic gives for each partition. It may name brokers that are not running; they receive their replicas when they start.
func Manual(given []kmsg.CreateTopicsRequestTopicReplicaAssignment) ([][]int32, error) {
	replicas := make([][]int32, len(given))
	for _, a := range given {
		if a.Partition < 0 || int(a.Partition) >= len(given) || replicas[a.Partition] != nil {
			return nil, refusal.New(kerr.InvalidReplicaAssignment, "partitions must be numbered from 0 to %d without gaps", len(given)-1)
		}
		if err := CheckReplicas(a.Partition, a.Replicas); err != nil {
			return nil, err
		}
		if len(a.Replicas) != len(given[0].Replicas) {
			return nil, refusal.New(kerr.InvalidReplicaAssignment, "partitions %d and %d have different numbers of replicas", given[0].Partition, a.Partition)
		}
		replicas[a.Partition] = a.Replicas
	}
	return replicas, nil
}

// CheckReplicas returns an error if a list cannot be the replicas of a partition.
func CheckReplicas(partition int32, replicas []int32) error {
	if len(replicas) == 0 {
		return refusal.New(kerr.InvalidReplicaAssignment, "partition %d has no replicas", partition)
	}
	for i, id := range replicas {
		if slices.Contains(replicas[:i], id) {
			return refusal.New(kerr.InvalidReplicaAssignment, "partition %d has broker %d twice", partition, id)
		}
		if id < 0 {
			return refusal.New(kerr.InvalidReplicaAssignment, "partition %d: %d is not a broker id", partition, id)
		}
	}
	return nil
}

// Added assigns the additional partitions of a topic to brokers. have is the number of its partitions, and like has the
// replicas of the first one.
func Added(have int32, like []int32, t kmsg.CreatePartitionsRequestTopic, live []int32, racks map[int32]string) ([][]int32, error) {
	switch {
	case t.Count <= have:
		return nil, refusal.New(kerr.InvalidPartitions, "topic %s already has %d partitions: the number can only grow", t.Topic, have)
	case t.Count > most:
		return nil, refusal.New(kerr.InvalidPartitions, "%d partitions: at most %d", t.Count, most)
	}
	if t.Assignment == nil {
		start := max(slices.IndexFunc(live, func(id int32) bool { return len(like) > 0 && id >= like[0] }), 0)
		return Assign(live, racks, have, t.Count-have, int16(len(like)), start, start)
	}
	if len(t.Assignment) != int(t.Count-have) {
		return nil, refusal.New(kerr.InvalidReplicaAssignment, "%d partitions are added, but %d are assigned", t.Count-have, len(t.Assignment))
	}
	var added [][]int32
	for i, given := range t.Assignment {
		if err := CheckReplicas(have+int32(i), given.Replicas); err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(given.Replicas, func(id int32) bool { return !slices.Contains(live, id) }); i >= 0 {
			return nil, refusal.New(kerr.InvalidReplicaAssignment, "broker %d is not alive", given.Replicas[i])
		}
		if len(given.Replicas) != len(like) {
			return nil, refusal.New(kerr.InvalidReplicaAssignment, "partition %d has %d replicas, partition 0 has %d", have+int32(i), len(given.Replicas), len(like))
		}
		added = append(added, given.Replicas)
	}
	return added, nil
}
