package controller

import (
	"errors"
	"fmt"
	"slices"

	"kdrill/internal/layout"
	"kdrill/node/kafka/log"
)

// errMalformed reports a znode with invalid data, which any client may have written.
var errMalformed = errors.New("malformed")

func malformed(path, format string, args ...any) error {
	return fmt.Errorf("%w: znode %s: %s", errMalformed, path, fmt.Sprintf(format, args...))
}

// decodeRegistration parses a broker's registration, and checks that it has an address.
func decodeRegistration(path string, data []byte) (r layout.BrokerRegistration, err error) {
	if r, err = layout.Decode[layout.BrokerRegistration](path, data); err != nil {
		return r, fmt.Errorf("%w: %w", errMalformed, err)
	}
	reachable := func(endpoint string) bool {
		_, _, _, ok := parseEndpoint(endpoint)
		return ok
	}
	if r.Host == "" && !slices.ContainsFunc(r.Endpoints, reachable) {
		return r, malformed(path, "no endpoint among %q", r.Endpoints)
	}
	return r, nil
}

// decodeAssignment parses and checks the assignment of a topic.
func decodeAssignment(topic string, data []byte) (a layout.TopicAssignment, err error) {
	path := layout.Topic(topic)
	if err := log.CheckTopic(topic); err != nil {
		return a, fmt.Errorf("%w: %w", errMalformed, err)
	}
	if a, err = layout.Decode[layout.TopicAssignment](path, data); err != nil {
		return a, fmt.Errorf("%w: %w", errMalformed, err)
	}
	if len(a.Partitions) == 0 {
		return a, malformed(path, "no partitions")
	}
	for name, replicas := range a.Partitions {
		if _, ok := layout.ParseID(name); !ok {
			return a, malformed(path, "%q is not the number of a partition", name)
		}
		for i, id := range replicas {
			if id < 0 || slices.Contains(replicas[:i], id) {
				return a, malformed(path, "partition %s has replicas %v", name, replicas)
			}
		}
	}
	return a, nil
}

// decodeState parses the state of a partition, and checks that the isr is not empty.
func decodeState(path string, data []byte) (s layout.PartitionState, err error) {
	if s, err = layout.Decode[layout.PartitionState](path, data); err != nil {
		return s, fmt.Errorf("%w: %w", errMalformed, err)
	}
	if len(s.ISR) == 0 {
		return s, malformed(path, "no isr")
	}
	return s, nil
}
