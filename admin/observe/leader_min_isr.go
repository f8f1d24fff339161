package observe

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
)

// LeaderMinISR corrects snapshots of a cluster whose brokers differ in min.insync.replicas. For a topic without a value, each broker
// reports its own, but only the leader's decides a write. The zero value is ready for use.
type LeaderMinISR struct {
	ofBrokers map[int32]int   // a broker that does not answer keeps its last value
	inherits  map[string]bool // by topic
}

// Differs reports whether the brokers had different values at the last reading.
func (m *LeaderMinISR) Differs() bool {
	return len(slices.Compact(slices.Sorted(maps.Values(m.ofBrokers)))) > 1
}

// Read asks each broker for its value. If these differ, it also finds the topics that inherit them.
func (m *LeaderMinISR) Read(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	values := make([]int, len(s.Brokers))
	var asking background.Group
	for i, b := range s.Brokers {
		if b.Serves() {
			asking.Go(func() { values[i] = minISROfBroker(ctx, c, b.ID) })
		}
	}
	asking.Wait()
	next := map[int32]int{} // snapshots share the earlier map
	maps.Copy(next, m.ofBrokers)
	for i, b := range s.Brokers {
		if values[i] > 0 {
			next[b.ID] = values[i]
		}
	}
	if m.ofBrokers = next; m.Differs() {
		m.readInheriting(ctx, c, s)
	}
}

// minISROfBroker returns 0 if the value is unknown.
func minISROfBroker(ctx context.Context, c *kclient.Client, id int32) (value int) {
	req := brokerConfigsRequest(id)
	req.Resources[0].ConfigNames = []string{minISRs}
	resp, err := c.Ask(ctx, c.Addr(id), req)
	if err != nil {
		return 0
	}
	for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		for _, config := range r.Configs {
			if config.Name == minISRs {
				value, _ = strconv.Atoi(orEmpty(config.Value))
			}
		}
	}
	return value
}

func (m *LeaderMinISR) readInheriting(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	if m.inherits == nil {
		m.inherits = map[string]bool{}
	}
	var names []string
	for _, t := range s.Topics {
		names = append(names, t.Name)
	}
	for chunk := range slices.Chunk(names, configsAtOnce) {
		resp, err := c.DescribeConfigs(ctx, chunk, minISRs)
		if err != nil { // the last answers stay
			return
		}
		for _, r := range resp.Resources {
			for _, config := range r.Configs {
				if config.Name == minISRs {
					m.inherits[r.ResourceName] = config.Source != kmsg.ConfigSourceDynamicTopicConfig
				}
			}
		}
	}
}

// Apply returns the snapshot with [admin.Topic.MinISRByLeader].
func (m *LeaderMinISR) Apply(s *admin.Snapshot) *admin.Snapshot {
	if !m.Differs() {
		return s
	}
	return s.WithTopics(func(t *admin.Topic) {
		if m.inherits[t.Name] {
			t.MinISRByLeader = m.ofBrokers
		}
	})
}
