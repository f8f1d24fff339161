package admin

import (
	"net"
	"slices"
	"strconv"
	"strings"
)

// TopicPartition names a partition.
type TopicPartition struct {
	Topic     string `json:"topic"`     // the name of the topic
	Partition int32  `json:"partition"` // the number of the partition
}

func (t TopicPartition) String() string { return t.Topic + "/" + strconv.Itoa(int(t.Partition)) }

// ParsePartition parses the name of a partition, such as orders/3.
func ParsePartition(name string) (TopicPartition, bool) {
	i := strings.LastIndexByte(name, '/')
	if i < 0 {
		return TopicPartition{}, false
	}
	n, err := strconv.ParseInt(name[i+1:], 10, 32)
	return TopicPartition{name[:i], int32(n)}, err == nil && n >= 0
}

// NodeName returns the name of a broker in events: broker-2, or none.
func NodeName(broker int32) string {
	if broker < 0 {
		return "none"
	}
	return "broker-" + strconv.Itoa(int(broker))
}

// ParseBroker returns the id in "broker-2" or "2", or -1.
func ParseBroker(name string) int32 {
	id, err := strconv.ParseInt(strings.TrimPrefix(name, "broker-"), 10, 32)
	if err != nil {
		return -1
	}
	return int32(id)
}

// IDs formats a list of broker ids: 1,3,2.
func IDs(list []int32) string {
	var b strings.Builder
	for i, id := range list {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(strconv.Itoa(int(id)))
	}
	return b.String()
}

// NodeNames names some brokers in a sentence.
func NodeNames(list []int32) string {
	all := make([]string, len(list))
	for i, id := range list {
		all[i] = NodeName(id)
	}
	return strings.Join(all, ", ")
}

// IsAre returns the verb that follows [NodeNames], with a space before it.
func IsAre(list []int32) string {
	if len(list) == 1 {
		return " is "
	}
	return " are "
}

// Without returns the ids of list that are not in other.
func Without(list, other []int32) []int32 {
	var rest []int32
	for _, id := range list {
		if !slices.Contains(other, id) {
			rest = append(rest, id)
		}
	}
	return rest
}

// IsInternalTopic reports whether a topic is one of Kafka's own (org.apache.kafka.common.internals.Topic). Counts for people leave
// these out. It goes by the name, because events have nothing else.
func IsInternalTopic(name string) bool {
	return name == OffsetsTopic || name == "__transaction_state" || name == "__share_group_state"
}

// IsInternal reports whether a partition belongs to one of Kafka's own topics.
func (t TopicPartition) IsInternal() bool { return IsInternalTopic(t.Topic) }

// Address returns the address that the broker advertises to this client.
func (b *Broker) Address() string {
	if b.Host == "" && b.Port == 0 { // it left before kdrill looked
		return "unknown"
	}
	return net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
}

// NameOf returns the name of a node. One that follows the quorum without a vote is either a broker that has not
// registered yet, or a controller.
func (s *Snapshot) NameOf(node int32) string {
	_, broker := s.Broker(node)
	broker = broker || slices.ContainsFunc(s.Coordinators, func(c Coordinator) bool { return c.ID == node && c.broker })
	switch {
	case broker || s.Mode != ModeKRaft || node < 0:
		return NodeName(node)
	case slices.ContainsFunc(s.Observers, func(c Coordinator) bool { return c.ID == node }):
		return "node-" + strconv.Itoa(int(node))
	}
	return "controller-" + strconv.Itoa(int(node))
}
