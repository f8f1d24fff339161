package controller

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
)

// brokersChanged handles new and removed registrations.
func (t *term) brokersChanged() error {
	registered, err := t.readBrokers()
	if err != nil {
		return err
	}
	diff := diffBrokers(t.view.brokers, registered)
	if gone := diff.gone(); len(gone) > 0 {
		if err := t.brokersFailed(gone); err != nil {
			return err
		}
		t.log.Info("broker failed", "brokers", ids(diff.left), "bounced", ids(diff.bounced), "live", t.members())
	}
	if fresh := slices.Concat(diff.joined, diff.bounced); len(fresh) > 0 {
		if err := t.brokersJoined(fresh); err != nil {
			return err
		}
		t.log.Info("broker joined", "brokers", diff.fresh(), "live", t.members())
	}
	return nil
}

// brokerChanged handles a registration with changed addresses. A new epoch is handled by brokersChanged.
func (t *term) brokerChanged(name string) error {
	b, err := t.readBroker(name)
	if err != nil || b == nil {
		return err
	}
	was, known := t.view.brokers[b.id]
	if !known || was.epoch != b.epoch || b.sameEndpoints(was) {
		return nil
	}
	t.view.brokers[b.id] = *b
	t.outboxes[b.id].setAddress(b.BrokerRegistration)
	t.batch.members = true
	t.log.Info("broker has new addresses", "broker", b.id, "endpoints", b.Endpoints)
	return nil
}

// brokersFailed elects new leaders for the partitions of failed brokers and removes their replicas from the ISRs. If there
// are many new leaders, it announces them before it writes the ISRs.
func (t *term) brokersFailed(gone []int32) error {
	for _, id := range gone {
		delete(t.view.brokers, id)
		delete(t.view.shuttingDown, id)
		t.forgetFailures(id)
		t.closeOutbox(id)
	}
	t.batch.members = true
	if err := t.electOffline(); err != nil {
		return err
	}
	announced := t.batch.metadata
	if len(announced) > manyPartitions {
		t.flush()
	}
	left := func(id int32) bool { return slices.Contains(gone, id) }
	hosted := t.view.where(func(p *partition) bool { return slices.ContainsFunc(p.replicas, left) })
	shrunk, err := t.decide(hosted, func(p *partition) (layout.PartitionState, bool) {
		return withoutReplicas(p.state.PartitionState, left)
	})
	for _, c := range shrunk {
		t.sendState(c.partition, false)
	}
	for _, p := range hosted {
		if !announced[p] {
			t.batch.metadata[p] = true // report at least the offline replica
		}
	}
	t.deletionsFailed(gone)
	return err
}

// manyPartitions is the minimum number of new leaders that are announced before the smaller ISRs of the other
// partitions are written. Clients wait for the leaders, and these writes take longer. Fewer leaders are announced
// together with the ISRs, in one request to each broker.
const manyPartitions = 500

// brokersJoined sends the complete state to new brokers, and the new brokers to all others.
func (t *term) brokersJoined(fresh []broker) error {
	t.flush() // if a broker bounced, first send the messages about its failure
	for _, b := range fresh {
		t.view.brokers[b.id] = b
		t.openOutbox(b)
		t.batch.full[b.id] = true
	}
	t.batch.members = true
	t.flush() // followers need a leader's address before they learn that it leads
	if err := t.electOffline(); err != nil {
		return err
	}
	for _, b := range fresh {
		for p := range t.view.partitions() {
			if p.hosts(b.id) && p.state != nil {
				t.batch.sendLead(b.id, p, false)
				t.batch.metadata[p] = true
			}
		}
	}
	return t.resumeDeletions()
}

// electOffline elects a leader for every partition without one, and writes the first state of new partitions, where
// possible.
func (t *term) electOffline() error {
	if err := t.startPartitions(t.view.where(func(p *partition) bool { return p.state == nil })); err != nil {
		return err
	}
	began := time.Now()
	offline := t.view.where(func(p *partition) bool { return p.state != nil && t.view.leaderless(p) })
	unclean, err := t.uncleanTopics(offline)
	if err != nil {
		return err
	}
	elected, err := t.decide(offline, func(p *partition) (layout.PartitionState, bool) {
		return electOffline(p.replicas, p.state.PartitionState, t.view.able(p), unclean[p.Topic])
	})
	lost := 0
	for _, c := range elected {
		t.sendState(c.partition, false)
		if c.unclean {
			lost++
		}
	}
	if len(offline) > 0 {
		t.elections.handled(time.Since(began))
		t.log.Info("leaders moved", "partitions", len(elected), "unclean", lost, "leaderless", len(offline)-len(elected))
	}
	return err
}

// startPartitions writes the first states of new partitions that have a live replica.
func (t *term) startPartitions(partitions []*partition) error {
	changes := map[string][]change{}
	waiting := 0
	for _, p := range partitions {
		if next, ok := firstState(p.replicas, t.view.live); ok {
			next.ControllerEpoch = t.epoch
			changes[p.Topic] = append(changes[p.Topic], change{partition: p, next: next})
		} else {
			waiting++
		}
	}
	if waiting > 0 {
		t.log.Warn("new partitions have no leader yet, none of their replicas is live", "partitions", waiting)
	}
	if err := t.loadOwnConfigs(partitions); err != nil {
		t.log.Warn("cannot read the configurations of new topics yet", "err", err)
	}
	topics := slices.Sorted(maps.Keys(changes))
	err := parallel(len(topics), func(i int) error { return t.store.createStates(changes[topics[i]]) })
	for _, topic := range topics {
		for _, c := range changes[topic] {
			if c.state == nil {
				t.log.Error("partition cannot start: its state is malformed or its topic was deleted", "partition", c.partition.String())
				continue
			}
			t.sendState(c.partition, true)
		}
	}
	return err
}

// loadOwnConfigs lets this broker read the configurations of those partitions that have a replica on it.
func (t *term) loadOwnConfigs(partitions []*partition) error {
	if t.loadConfigs == nil {
		return nil
	}
	topics := map[string]bool{}
	for _, p := range partitions {
		if slices.Contains(p.replicas, t.id) {
			topics[p.Topic] = true
		}
	}
	return t.loadConfigs(t.ctx, topics)
}

// topicsChanged handles topics that were created, or deleted by another program.
func (t *term) topicsChanged() error {
	names, fired, err := t.store.WatchChildren(t.ctx, layout.Topics)
	if err != nil {
		return err
	}
	t.watch(fired, "topics changed", t.topicsChanged)
	present := make(map[string]bool, len(names))
	for _, name := range names {
		present[name] = true
	}
	for name, topic := range t.view.topics {
		if !present[name] {
			t.view.remove(topic)
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return t.view.topics[name] != nil })
	topics, err := t.loadTopics(names)
	if err != nil {
		return err
	}
	var partitions []*partition
	for _, topic := range topics {
		t.view.add(topic)
		partitions = slices.AppendSeq(partitions, topic.all())
		t.log.Info("topic created", "topic", topic.name, "partitions", len(topic.partitions))
	}
	return t.startPartitions(partitions)
}

// assignmentChanged handles partitions added to a topic.
func (t *term) assignmentChanged(name string) error {
	topic := t.view.topics[name]
	a, fired, err := t.readAssignment(name)
	switch {
	case topic == nil, errors.Is(err, zk.ErrNoNode):
		return nil // handled by topicsChanged
	case errors.Is(err, errMalformed):
		t.log.Error("ignoring a malformed assignment", "err", err)
		t.watch(fired, "partitions of "+name+" changed", func() error { return t.assignmentChanged(name) })
		return nil
	case err != nil:
		return err
	}
	t.watch(fired, "partitions of "+name+" changed", func() error { return t.assignmentChanged(name) })
	if topic.deletion != nil {
		return nil
	}
	added := topic.assign(a)
	if len(added) > 0 {
		t.log.Info("partitions added", "topic", name, "partitions", len(added))
	}
	return t.startPartitions(added)
}

// uncleanTopics returns the topics that allow unclean elections, among those whose partitions need one.
func (t *term) uncleanTopics(offline []*partition) (map[string]bool, error) {
	unclean := map[string]bool{}
	for _, p := range offline {
		_, clean := electOffline(p.replicas, p.state.PartitionState, t.view.able(p), false)
		if _, ok := first(p.replicas, t.view.able(p)); ok && !clean {
			unclean[p.Topic] = false
		}
	}
	if len(unclean) == 0 {
		return unclean, nil
	}
	const key = "unclean.leader.election.enable"
	cluster, err := t.configValue(layout.EntityConfig("brokers", "<default>"), key)
	if err != nil {
		return nil, err
	}
	names := slices.Collect(maps.Keys(unclean))
	values := make([]string, len(names))
	err = parallel(len(names), func(i int) (err error) {
		values[i], err = t.configValue(layout.EntityConfig("topics", names[i]), key)
		return err
	})
	for i, name := range names {
		switch cmp.Or(values[i], cluster) {
		case "true":
			unclean[name] = true
		case "":
			unclean[name] = t.unclean()
		}
	}
	return unclean, err
}

// configValue returns "" if the entity does not set the key.
func (t *term) configValue(path, key string) (string, error) {
	data, _, err := t.store.Get(t.ctx, path)
	if errors.Is(err, zk.ErrNoNode) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	c, err := layout.Decode[layout.EntityConfiguration](path, data)
	if err != nil {
		t.log.Error("ignoring a malformed configuration", "err", err)
		return "", nil
	}
	return c.Config[key], nil
}
