package operate

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
)

const (
	retentionMS     = "retention.ms"
	retentionBytes  = "retention.bytes"
	maxMessageBytes = "max.message.bytes"
)

// lowers reports whether a limit becomes lower, or may do so. Kafka's negative limits mean none.
func lowers(before, after string) bool {
	was, err := strconv.ParseInt(before, 10, 64)
	is, unknown := strconv.ParseInt(after, 10, 64)
	return unknown != nil || (is >= 0 && (err != nil || was < 0 || is < was))
}

// shortensRetention is [lowers] for retention.ms. A broker hides its value only if that is in minutes or hours, so it keeps records
// for at least a minute.
func shortensRetention(before, after string) bool {
	if after == brokersValue {
		after = strconv.FormatInt(time.Minute.Milliseconds(), 10)
	}
	return lowers(before, after)
}

// effectOf describes how the change of a topic's config affects data and writers, with the harm that it is if the new value was not
// asked for. It returns the zero value if there is no effect.
func effectOf(name, before, after string) Consequence {
	words := phrases.ConfigWords(name, after)
	loss := func(text string) Consequence { return Consequence{Text: text, Harm: LosesData} }
	switch {
	case name == retentionMS && !shortensRetention(before, after):
	case name == retentionMS && after == brokersValue:
		return loss("Records older than the broker's retention are deleted.")
	case name == retentionMS:
		return loss("Records older than " + words + " are deleted.")
	case name == retentionBytes && after == brokersValue:
		return loss("When a partition exceeds the broker's retention.bytes, its oldest records are deleted.")
	case name == retentionBytes && lowers(before, after):
		return loss("Each partition keeps its newest " + words + "; older records are deleted.")
	case name == cleanupPolicy:
		return effectOfPolicy(before, after)
	case name == maxMessageBytes && lowers(before, after):
		return Consequence{Text: "Brokers reject batches above " + words + ".", Harm: StopsWork}
	case name == "unclean.leader.election.enable" && after != "false":
		return loss("A replica with missing records can become leader, so acknowledged records can be lost.")
	case name == minInSync && after != "1":
		return Consequence{Text: "Brokers reject writes with acks=all while fewer replicas are in sync."}
	}
	return Consequence{}
}

func effectOfPolicy(before, after string) Consequence {
	switch {
	case strings.Contains(after, "compact") && !strings.Contains(before, "compact"):
		return Consequence{Text: "Only the newest record of each key is kept. Brokers reject records without a key.", Harm: LosesData}
	case beginsDeletion(before, after):
		return Consequence{Text: "Records older than the topic's retention are deleted.", Harm: LosesData}
	case strings.Contains(before, "compact") && !strings.Contains(after, "compact"):
		return Consequence{Text: "Records older than the topic's retention are deleted."} // as before
	}
	return Consequence{}
}

// beginsDeletion reports whether retention may apply under the policy after, but not under the one before.
func beginsDeletion(before, after string) bool {
	return !strings.Contains(before, "delete") && after != "compact"
}

// valueAfter returns the value of a topic's config after the operation, or "" if it is unknown.
func (o AlterConfigs) valueAfter(t *admin.Topic, name string) string {
	if text, isSet := o.Set[name]; isSet {
		value, _ := phrases.ParseConfig(name, text) // the plan has checked it
		return value
	}
	if own, isOwn := t.Configs[name]; isOwn && !slices.Contains(o.Unset, name) {
		return own
	}
	return t.Inherited[name]
}

// judgeTopic returns the consequence of one changed config of a topic, whose configs may be unknown. s may be nil.
func (o AlterConfigs) judgeTopic(s *admin.Snapshot, t *admin.Topic, c configChange) Consequence {
	if warning := o.topicWarning(s, t, c.name); warning.Text != "" {
		return warning
	}
	effect := effectOf(c.name, c.before, c.after)
	typed, isAskedFor := o.Set[c.name]
	if effect.Harm != "" && mayLackUnit(c.name, typed) {
		return withUnitAdvice(effect, c.name, typed) // also in an empty topic, whose next records would be deleted
	}
	deletesByRetention := c.name == retentionMS || c.name == retentionBytes
	if c.name == cleanupPolicy && beginsDeletion(c.before, c.after) {
		deletesByRetention = strings.Contains(c.before, "compact") || !strings.Contains(c.after, "compact")
		isAskedFor = o.namesRetention(t) && (isAskedFor || deletesByRetention)
	}

	records, isCounted := recordsOf(t)
	isEmpty := records == 0 && isCounted && len(t.Partitions) > 0
	keepsAll := isEmpty || o.valueAfter(t, cleanupPolicy) == "compact"
	if isAskedFor || (deletesByRetention && keepsAll) {
		effect.Harm = ""
	}
	return effect
}

// mayLackUnit reports whether a retention limit was probably meant in a larger unit than Kafka's milliseconds or bytes.
//
// A script that empties a topic on purpose sets a round number, such as 1, 100 or 1000. Days, hours and seconds, such as 3, 168 and
// 604800, are neither that nor whole seconds.
func mayLackUnit(name, typed string) bool {
	n, err := strconv.ParseInt(strings.TrimSpace(typed), 10, 64)
	if err != nil || n < 0 || n%1000 == 0 || slices.Contains([]int64{1, 10, 100, 500}, n) {
		return false
	}
	return name == retentionMS && n < time.Hour.Milliseconds() || name == retentionBytes && n < 1000
}

// withUnitAdvice adds how to write a limit for which [mayLackUnit] is true.
func withUnitAdvice(effect Consequence, name, typed string) Consequence {
	unit, small, large := "milliseconds", "ms", "3d"
	if name == retentionBytes {
		unit, small, large = "bytes", "B", "10GB"
	}
	const text = " A number without a unit means %s: write the unit, as in %s or %s."
	effect.Text += fmt.Sprintf(text, unit, large, strings.TrimSpace(typed)+small)
	return effect
}

// namesRetention reports whether the operation names each limit that deletes records afterwards.
func (o AlterConfigs) namesRetention(t *admin.Topic) bool {
	isNamed := func(name string) bool { return o.Set[name] != "" || o.valueAfter(t, name) == "-1" }
	return isNamed(retentionMS) && isNamed(retentionBytes)
}

// asTopic has the names of topic configs for which a broker's config is the default.
var asTopic = map[string]string{
	"log.retention.ms": retentionMS, "log.retention.bytes": retentionBytes, "log.cleanup.policy": cleanupPolicy,
	minInSync: minInSync, "unclean.leader.election.enable": "unclean.leader.election.enable", "message.max.bytes": maxMessageBytes,
}

// judgeBroker returns the consequence of one changed config of a broker.
func (o AlterConfigs) judgeBroker(c configChange) (effect Consequence) {
	switch topic := asTopic[c.name]; {
	case topic != "":
		if c.after == "" { // a config in another unit applies, such as log.retention.hours
			c.after = brokersValue
		}
		if effect = effectOf(topic, c.before, c.after); effect.Text != "" {
			effect.Text = "In topics without their own " + topic + ": " + effect.Text
		}
		if effect.Harm != "" && mayLackUnit(topic, o.Set[c.name]) {
			return withUnitAdvice(effect, topic, o.Set[c.name])
		}
		if topic == cleanupPolicy {
			return effect // it names neither the retention of these topics, nor their writers without keys
		}
	case c.name == "cordoned.log.dirs" && c.after != "":
		effect.Text = "Kafka places no new replicas in cordoned directories. Existing replicas stay there. " +
			"A broker without another directory gets no new partitions."
	case c.name == "listeners" || c.name == "advertised.listeners":
		effect = Consequence{Text: "Clients that use a removed listener lose their connection.", Harm: StopsWork}
	case c.name == "max.connections" || c.name == "max.connections.per.ip":
		effect.Text = "The broker closes or delays connections above the limit."
	}
	if _, isAskedFor := o.Set[c.name]; isAskedFor {
		effect.Harm = ""
	}
	return effect
}

// warnOfDefaultMinISR returns a harm if another default of min.insync.replicas may stop writes or strand a partition, or else
// the zero value.
func warnOfDefaultMinISR(ctx context.Context, c *kclient.Client, changes []configChange) (Consequence, error) {
	i := slices.IndexFunc(changes, func(c configChange) bool { return c.name == minInSync })
	if i < 0 {
		return Consequence{}, nil
	}
	s, err := observe.Once(ctx, c, interests.Interest{})
	if err != nil {
		return Consequence{}, err
	}
	if erased := warnOfErasedELR(s, s.Topics...); erased.Text != "" || !lowers(changes[i].after, changes[i].before) {
		return erased, nil
	}
	for _, t := range s.Topics {
		if warnOfMinISR(changes[i].after, t, s.Strict).Harm != "" {
			const text = "Brokers will reject writes with acks=all to topics with too few replicas in sync, such as %s, " +
				"unless these have their own min.insync.replicas."
			return Consequence{Text: fmt.Sprintf(text, t.Name), Harm: StopsWork}, nil
		}
	}
	return Consequence{}, nil
}

// warnOfMinISR returns the consequence of a min.insync.replicas that a topic does not reach, or the zero value.
func warnOfMinISR(minISR string, t *admin.Topic, strict bool) Consequence {
	lacksReplicas, lacksInSync := tooFewReplicas(minISR, t.Totals().Replicas, strict), tooFewInSync(minISR, t)
	warning := Consequence{Text: sentences(lacksReplicas, lacksInSync)}
	if lacksInSync != "" || (lacksReplicas != "" && strict) {
		warning.Harm = StopsWork
	}
	return warning
}
