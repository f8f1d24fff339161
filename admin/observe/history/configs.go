package history

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/configset"
)

// Configs has the configs of topics and brokers, and their changes. Kafka keeps neither earlier values nor the time
// of a change, so only two readings show one.
type Configs struct {
	cluster *Cluster

	sets    map[configset.ConfigOwner]configset.ConfigSet
	listed  []configset.ConfigSet               // of the last snapshot; nil after a change
	AskedAt map[configset.ConfigOwner]time.Time // also of those that were refused
	changes []configset.ConfigChange            // oldest first; snapshots share the list
	Refusal string                              // why the latest request for some configs was refused
}

// The limits of the list of changes.
const (
	mostConfigChanges = 200
	configChangesKept = 24 * time.Hour
)

func NewConfigs(cluster *Cluster) Configs {
	return Configs{cluster: cluster, sets: map[configset.ConfigOwner]configset.ConfigSet{}, AskedAt: map[configset.ConfigOwner]time.Time{}}
}

func TopicOwner(name string) configset.ConfigOwner {
	return configset.ConfigOwner{Name: name, IsTopic: true}
}

func BrokerOwner(id int32) configset.ConfigOwner {
	return configset.ConfigOwner{Name: admin.NodeName(id)}
}

// Forget removes the configs of a deleted topic.
func (h *Configs) Forget(topic string) {
	owner := TopicOwner(topic)
	delete(h.sets, owner)
	delete(h.AskedAt, owner)
	h.listed = nil
	h.changes = withoutFunc(h.changes, func(c configset.ConfigChange) bool { return c.ConfigOwner == owner })
}

// AddTo adds the history to a snapshot.
func (h *Configs) AddTo(s *admin.Snapshot) {
	if h.listed == nil {
		h.listed = slices.SortedFunc(maps.Values(h.sets), func(a, b configset.ConfigSet) int {
			return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(strconv.FormatBool(a.IsTopic), strconv.FormatBool(b.IsTopic)))
		})
	}
	s.ConfigSets = h.listed
	s.ConfigChanges = h.changes
	s.ConfigsRefused = h.Refusal
}

// Apply stores a reading, and records its differences from the one before.
func (h *Configs) Apply(set configset.ConfigSet) {
	before, known := h.sets[set.ConfigOwner]
	h.sets[set.ConfigOwner] = set
	h.listed = nil
	h.noteOffsetsRetention(set)
	if !known || before.TopicID != set.TopicID {
		return
	}
	names := slices.Concat(slices.Collect(maps.Keys(before.Values)), slices.Collect(maps.Keys(set.Values)))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if before.Values[name] == set.Values[name] {
			continue
		}
		h.changes = append(slices.Clip(h.changes[max(0, len(h.changes)+1-mostConfigChanges):]), configset.ConfigChange{
			ConfigOwner: set.ConfigOwner, Config: name, Old: before.Values[name], New: set.Values[name],
			After: before.ReadAt, At: set.ReadAt,
		})
	}
	h.changes = withoutFunc(h.changes, func(c configset.ConfigChange) bool { return set.ReadAt.Sub(c.At) > configChangesKept })
}

func (h *Configs) noteOffsetsRetention(set configset.ConfigSet) {
	if set.OffsetsRetention == 0 {
		return
	}
	if h.cluster.OffsetsRetention == nil {
		h.cluster.OffsetsRetention = map[string]time.Duration{}
	}
	h.cluster.OffsetsRetention[set.Name] = set.OffsetsRetention
}

// Resume compares the configs with those of a recorded moment of any age.
func (h *Configs) Resume(r *admin.Snapshot) {
	own := h.sets
	isGone := func(owner configset.ConfigOwner) bool {
		if !owner.IsTopic {
			return false
		}
		recorded, found := r.Topic(owner.Name)
		return !found || h.cluster.Topics[owner.Name] == nil || h.cluster.Topics[owner.Name].ID != recorded.ID
	}
	h.sets = map[configset.ConfigOwner]configset.ConfigSet{}
	h.listed = nil
	h.changes = withoutFunc(r.ConfigChanges, func(c configset.ConfigChange) bool { return isGone(c.ConfigOwner) })
	for _, set := range r.ConfigSets {
		if !isGone(set.ConfigOwner) {
			h.sets[set.ConfigOwner] = set
			h.noteOffsetsRetention(set)
		}
	}
	for _, set := range own {
		h.Apply(set)
	}
}

// lastAsked returns when the configs of an owner were last requested, by this observer or the one before.
func (h *Configs) lastAsked(owner configset.ConfigOwner) time.Time {
	return cmp.Or(h.AskedAt[owner], h.sets[owner].ReadAt)
}

// ConfigTurn lists the owners whose configs are read next.
type ConfigTurn struct {
	Topics  []string
	Brokers []int32
	// Shared is the broker that also reports the configs of all brokers. Brokers learn of a change at different times.
	Shared int32
}

// NextTurn returns the owners that were not read since a time, the oldest first. The topics in suspects go before them.
func (h *Configs) NextTurn(since time.Time, suspects map[string]bool, mostTopics, mostBrokers int) ConfigTurn {
	rank := func(topic string) time.Time {
		if suspects[topic] {
			return time.Time{}
		}
		return h.lastAsked(TopicOwner(topic))
	}
	turn := ConfigTurn{Shared: -1}
	for name := range h.cluster.Topics {
		if h.lastAsked(TopicOwner(name)).Before(since) {
			turn.Topics = append(turn.Topics, name)
		}
	}
	for _, id := range slices.Backward(slices.Sorted(maps.Keys(h.cluster.Brokers))) {
		if !h.cluster.MayAnswer(id) {
			continue
		}
		turn.Shared = id
		if h.lastAsked(BrokerOwner(id)).Before(since) {
			turn.Brokers = append(turn.Brokers, id)
		}
	}
	slices.SortFunc(turn.Topics, func(a, b string) int { return rank(a).Compare(rank(b)) })
	slices.SortFunc(turn.Brokers, func(a, b int32) int { return h.lastAsked(BrokerOwner(a)).Compare(h.lastAsked(BrokerOwner(b))) })
	turn.Topics = turn.Topics[:min(len(turn.Topics), mostTopics)]
	turn.Brokers = turn.Brokers[:min(len(turn.Brokers), mostBrokers)]
	return turn
}
