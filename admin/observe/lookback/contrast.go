package lookback

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// trait is something that partitions can have in common.
type trait struct {
	words string                        // with a %s for the name
	of    func(*flow) (id, name string) // the id is empty if it is unknown
}

// traits returns what may separate partitions. g may be nil.
func (r *Result) traits(g *admin.Group) (member, host, leader, topic trait) {
	members := map[admin.TopicPartition]admin.Member{}
	for i := 0; g != nil && i < len(g.Members); i++ {
		for name, partitions := range g.Members[i].Assigned {
			for _, id := range partitions {
				members[admin.TopicPartition{Topic: name, Partition: id}] = g.Members[i]
			}
		}
	}
	member = trait{"read by %s", func(f *flow) (string, string) {
		m := members[f.TopicPartition]
		return m.ID, m.Label()
	}}
	host = trait{"read on the host %s", func(f *flow) (string, string) {
		name := strings.TrimPrefix(members[f.TopicPartition].Host, "/")
		return name, name
	}}
	leader = trait{"led by %s", func(f *flow) (string, string) {
		if p, exists := r.cluster.Partition(f.TopicPartition); exists && p.Leader >= 0 {
			return admin.NodeName(p.Leader), admin.NodeName(p.Leader)
		}
		return "", ""
	}}
	topic = trait{"of %s", func(f *flow) (string, string) { return f.Topic, f.Topic }}
	return member, host, leader, topic
}

// separates returns the words for a trait that all changed partitions have and no other, or "".
func (t trait) separates(changed, all flows) string {
	id, name := t.of(changed[0])
	sharing := those(all, func(f *flow) bool {
		own, _ := t.of(f)
		return own == id
	})
	if id == "" || !slices.Equal(sharing, changed) {
		return ""
	}
	return fmt.Sprintf(t.words, name)
}

// contrast names what separates the changed partitions from the others. If a reader and a leader both do, it names both.
func (r *Result) contrast(g *admin.Group, changed, all flows) string {
	member, host, leader, topic := r.traits(g)
	switch {
	case len(all) == 1:
		return ""
	case len(changed) == len(all):
		return r.describeSpread(all)
	case len(changed) == 1:
		return strings.TrimSuffix(fmt.Sprintf("in %s only, %s", changed[0].TopicPartition, member.separates(changed, changed)), ", ")
	}
	reader := cmp.Or(member.separates(changed, all), host.separates(changed, all))
	shared := those([]string{topic.separates(changed, all), reader, leader.separates(changed, all)}, func(s string) bool { return s != "" })
	if len(shared) == 0 {
		return fmt.Sprintf("in %d of %d partitions, such as %s", len(changed), len(all), changed[0].TopicPartition)
	}
	return fmt.Sprintf("only in the %d partitions %s", len(changed), strings.Join(shared, " and "))
}

// describeSpread returns the words for a change in all partitions. They are only alike if their present writes are.
func (r *Result) describeSpread(all flows) string {
	const unevenTimes, hotTimes = 2, 5
	lately := span{latest(r.At.Add(-time.Minute), all.writesFrom()), r.At}
	rate := func(f *flow) float64 { return flows{f}.written(lately) }
	byRate := func(a, b *flow) int { return cmp.Compare(rate(a), rate(b)) }
	busiest := slices.MaxFunc(all, byRate)
	most, least, sum := rate(busiest), rate(slices.MinFunc(all, byRate)), all.written(lately)

	switch {
	case sum < 0:
		return "in " + human.All(len(all), "partition")
	case most*float64(len(all)-1) > hotTimes*(sum-most):
		return fmt.Sprintf("with %s of the writes in partition %s", human.Percent(math.Round(100*most/sum)), nameAmong(busiest, all))
	case most > unevenTimes*least:
		return fmt.Sprintf("in %d unevenly written partitions", len(all))
	}
	return "in " + human.All(len(all), "partition") + " alike"
}

// nameAmong returns the number of a partition, with its topic if the others have several.
func nameAmong(f *flow, all flows) string {
	if slices.ContainsFunc(all, func(other *flow) bool { return other.Topic != f.Topic }) {
		return f.String()
	}
	return fmt.Sprint(f.Partition)
}
