package reassign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// check returns an error if the cluster cannot do without the brokers. The planner checks the disks.
func (o Retirement) check(s *admin.Snapshot) error {
	if len(o.Brokers) == 0 {
		return errors.New("the broker is missing: name it, such as broker-3")
	}
	if len(o.Except) > 0 {
		return fmt.Errorf("%s cannot be left out: a broker is only retired when it is empty", o.Except[0])
	}
	if why := s.Unread[admin.UnreadTopics]; why != "" {
		return fmt.Errorf("the replicas of %s are unknown, because the topics cannot be read: %s", BrokerNames(o.Brokers), why)
	}
	if failover := s.Failover(); failover.IsOutage() {
		return fmt.Errorf("no broker can be retired without %s: %s", s.MetadataStore(), failover.Why)
	}
	staying := o.staying(s)
	if len(staying) == 0 {
		return fmt.Errorf("no other broker can take over from %s: add or start one first", BrokerNames(o.Brokers))
	}
	racks := countKnownRacks(s, staying)
	for _, id := range o.Brokers {
		for at, p := range s.Replicas(id) {
			if err := o.checkPartition(s, p, staying, racks); err != nil {
				return fmt.Errorf("%s cannot be retired: %s %w", admin.NodeName(id), at, err)
			}
		}
	}
	return nil
}

// staying returns the other brokers that serve.
func (o Retirement) staying(s *admin.Snapshot) (ids []int32) {
	for _, b := range s.Brokers {
		if b.Serves() && b.Retirement != admin.Leaving && !slices.Contains(o.Brokers, b.ID) {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

func (o Retirement) checkPartition(s *admin.Snapshot, p *admin.Partition, staying []int32, racks int) error {
	factor := len(p.Replicas) - int(p.Adding)
	switch {
	case p.Offline():
		return errors.New("has no leader, so its records cannot be copied. kdrill status shows what it needs")
	case factor > len(staying):
		const text = "has %d replicas, and only %s would serve. " +
			"Keep more brokers running, or lower the replication factor (kdrill topic move)"
		return fmt.Errorf(text, factor, human.Plural(len(staying), "broker"))
	case min(factor, countKnownRacks(s, p.Replicas)) > racks:
		const text = "would lose a rack, because the other brokers are in only %s. " +
			"Keep a broker in that rack, or accept the loss with %s"
		return fmt.Errorf(text, human.Plural(racks, "rack"), shell.Command("kdrill topic move").With("--off", admin.IDs(o.Brokers)))
	}
	return nil
}

func countKnownRacks(s *admin.Snapshot, brokers []int32) int {
	racks := map[string]bool{}
	for _, id := range brokers {
		if b, found := s.Broker(id); found && b.Rack != "" {
			racks[b.Rack] = true
		}
	}
	return len(racks)
}

// futureTopics lists the configs with the replication factor of topics that do not exist yet.
var futureTopics = []struct{ config, topic, harm string }{
	{"default.replication.factor", "", "a new topic needs its own replication factor"},
	{"offsets.topic.replication.factor", "__consumer_offsets", "no consumer group can start"},
	{"transaction.state.log.replication.factor", "__transaction_state", "no transaction can begin"},
}

// warnOfFactors names the topics that the remaining brokers will be too few to create.
func (o Retirement) warnOfFactors(ctx context.Context, c Cluster, s *admin.Snapshot) string {
	staying := o.staying(s)
	var names, harms []string
	for _, future := range futureTopics {
		names = append(names, future.config)
	}
	configs, err := c.BrokerConfigs(ctx, staying[0], names...)
	if err != nil {
		return "The configs of the brokers cannot be read, so it is unknown whether enough brokers remain for new topics."
	}
	factors := map[string]int{}
	for name, config := range configs {
		factors[name], _ = strconv.Atoi(config.Value) // a hidden value gives no warning
	}
	for _, future := range futureTopics {
		if _, exists := s.Topic(future.topic); !exists && factors[future.config] > len(staying) {
			harms = append(harms, fmt.Sprintf("%s (%s is %d)", future.harm, future.config, factors[future.config]))
		}
	}
	if len(harms) == 0 {
		return ""
	}
	return fmt.Sprintf("With only %s, %s.", human.Plural(len(staying), "broker"), human.And(harms))
}
