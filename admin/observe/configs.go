package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// minISRUnknown returns the topics whose min.insync.replicas is unknown.
func (w *world) minISRUnknown() (names []string) {
	if w.Listed != nil && w.Sum.Vague == 0 { // the totals are up to date and count none
		return nil
	}
	for name, t := range w.Topics {
		if t.MinISR == 0 && t.Storage.Replication == admin.ByISR {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// firstTopic returns a list with at most one name.
func (w *world) firstTopic() []string {
	if len(w.Topics) == 0 {
		return nil
	}
	return []string{slices.Min(slices.Collect(maps.Keys(w.Topics)))}
}

// configsAtOnce limits the topics per request. With ZooKeeper, the client divides them further.
const configsAtOnce = 2000

// The names of this data in [admin.Snapshot.Unread].
const (
	minISRs = admin.UnreadMinISR
	configs = "configs" // all configs of one topic
)

const uncleanElections = "unclean.leader.election.enable"

func readMinISR(ctx context.Context, c *kclient.Client, topics []string, post func(func(*world))) {
	isFirst := true
	for chunk := range slices.Chunk(topics, configsAtOnce) {
		resp, err := c.DescribeConfigs(ctx, chunk, admin.WithStorageConfigs(minISRs, uncleanElections, timestampType, cleanupPolicy)...)
		if err != nil {
			post(func(w *world) { w.noteUnread(minISRs, err) })
			return
		}
		post(func(w *world) {
			if isFirst {
				w.noteUnread(minISRs, nil)
			}
			isFirst = false
			for _, r := range resp.Resources {
				if err := kclient.Permission(kclient.ProtocolError(r.ErrorCode, r.ErrorMessage), resp.Key(), r.ResourceName); err != nil && !kerr.IsRetriable(err) { // for example, because the topic was just deleted
					w.noteUnread(minISRs, fmt.Errorf("%s: %w", r.ResourceName, err))
				}
				w.applyNamedConfigs(&r)
			}
		})
	}
}

const (
	timestampType = "message.timestamp.type"
	cleanupPolicy = "cleanup.policy"
)

// applyNamedConfigs processes a response to a request with [admin.WithStorageConfigs]. It returns the values by name, because some
// services send more configs than were requested. It returns nil for an error or an unknown topic.
func (w *world) applyNamedConfigs(r *kmsg.DescribeConfigsResponseResource) map[string]string {
	t, found := w.Topics[r.ResourceName]
	if !found || r.ErrorCode != 0 {
		return nil
	}
	w.noteConfigsAnswered(time.Now())
	values := map[string]string{}
	for _, c := range r.Configs {
		values[c.Name] = orEmpty(c.Value)
		if c.Name == minISRs {
			w.noteMinISRSource(t, c.Source)
		}
	}
	if n, err := strconv.Atoi(values[minISRs]); err == nil && n > 0 && n != t.MinISR {
		w.Topic(t.Name).MinISR = n
	}
	if allows, err := strconv.ParseBool(values[uncleanElections]); err == nil && allows != t.AllowsUnclean {
		w.Topic(t.Name).AllowsUnclean = allows
	}
	if kind, isNamed := values[timestampType]; isNamed && (kind == "LogAppendTime") != t.HasAppendTime {
		w.Topic(t.Name).HasAppendTime = !t.HasAppendTime
	}
	if policy, isNamed := values[cleanupPolicy]; isNamed && admin.CompactionOf(policy) != t.Compaction {
		w.Topic(t.Name).Compaction = admin.CompactionOf(policy)
	}
	if storage := admin.RecogniseStorage(w.clusterID, values); storage != t.Storage {
		t = w.Topic(t.Name)
		t.Storage = storage
		for i := range t.Partitions {
			setStorage(&t.Partitions[i], storage)
		}
	}
	return values
}

// noteMinISRSource lets the leader's default decide for a topic without a value of its own. Each broker reports its own default.
func (w *world) noteMinISRSource(t *admin.Topic, source kmsg.ConfigSource) {
	var byLeader map[int32]int
	if source != kmsg.ConfigSourceDynamicTopicConfig {
		byLeader = w.unevenMinISR()
	}
	if !maps.Equal(byLeader, t.MinISRByLeader) {
		w.Topic(t.Name).MinISRByLeader = byLeader
	}
}

func readConfigs(ctx context.Context, c *kclient.Client, topic string, post func(func(*world))) {
	entries, err := c.TopicConfigs(ctx, topic)
	if err != nil {
		post(func(w *world) { w.noteUnread(configs, err) })
		return
	}
	own, inherited := map[string]string{}, map[string]string{}
	for _, e := range entries {
		switch {
		case e.Source != kclient.SourceTopic:
			inherited[e.Name] = e.Value
		case e.InsteadOf != "":
			inherited[e.Name] = e.Instead
			fallthrough
		default:
			own[e.Name] = e.Value
		}
	}
	post(func(w *world) {
		w.noteUnread(configs, nil)
		if t, ok := w.Topics[topic]; ok && (t.Configs == nil || !maps.Equal(t.Configs, own) || !maps.Equal(t.Inherited, inherited)) {
			t = w.Topic(topic)
			t.Configs, t.Inherited = own, inherited
		}
	})
}
