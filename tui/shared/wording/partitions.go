package wording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/tui/contract"
)

// Ranges lists numbers in their order, and joins three or more consecutive ones: "0-3, 6, 7".
func Ranges(ids []int32) string {
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	var texts []string
	for len(ids) > 0 {
		n := 1
		for n < len(ids) && ids[n] == ids[n-1]+1 {
			n++
		}

		text := fmt.Sprintf("%d-%d", ids[0], ids[n-1])
		if n < 3 {
			n = 1
			text = fmt.Sprint(ids[0])
		}
		texts = append(texts, text)
		ids = ids[n:]
	}
	return strings.Join(texts, ", ")
}

// Partitions names a few partitions of one topic, and counts many.
func Partitions(ids []int32) string {
	const maxListed = len("10, 12, 14")
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	switch listed := Ranges(ids); {
	case len(ids) == 1:
		return "partition " + listed
	case len(listed) <= maxListed:
		return "partitions " + listed
	}
	return human.Plural(len(ids), "partition")
}

// NoPartitions is the assignment of an idle member.
const NoPartitions = "no partitions"

// Reads returns the partitions of a member, and those that it is about to get.
func Reads(m *admin.Member) string {
	text := Assignment(m.Assigned)
	if target := Assignment(m.Target); m.Target != nil && target != text {
		text += contract.Arrow + target
	}
	if len(m.Standby) > 0 {
		text += "  standby " + strings.Join(m.Standby, ",")
	}
	return text
}

// Assignment lists partitions by topic.
func Assignment(topics map[string][]int32) string {
	var texts []string
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		if len(topics[topic]) > 0 {
			texts = append(texts, topic+"/"+Ranges(topics[topic]))
		}
	}
	return cmp.Or(strings.Join(texts, "  "), NoPartitions)
}

// ISR lists the replicas in sync. A single id would look like their number.
func ISR(p *admin.Partition) string {
	isr := p.ReportedISR()
	if len(isr) == 1 && len(p.Replicas) > 1 {
		return admin.NodeName(isr[0])
	}
	return admin.IDs(isr)
}
