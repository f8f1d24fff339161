package operate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// configValues converts configs to the form for brokers; users may write them with units.
func configValues(typed map[string]string) (map[string]string, error) {
	values := map[string]string{}
	for name, text := range typed {
		value, err := phrases.ParseConfig(name, text)
		if err != nil {
			return nil, err
		}
		values[name] = value
	}
	return values, nil
}

// checkSetAndRemoved returns an error if a name is both set and removed.
func checkSetAndRemoved[V any](set map[string]V, removed []string) error {
	for _, name := range removed {
		if _, both := set[name]; both {
			return fmt.Errorf("%s is both set and deleted: leave out one of them", name)
		}
	}
	return nil
}

// neededPolicy has the configs of topics that only work with a certain cleanup.policy.
var neededPolicy = map[string]string{
	"retention.ms": "delete", "retention.bytes": "delete",
	"delete.retention.ms": "compact", "min.cleanable.dirty.ratio": "compact",
	"min.compaction.lag.ms": "compact", "max.compaction.lag.ms": "compact",
}

// withoutEffect returns a sentence if a topic with a cleanup.policy ignores a config. It returns "" for an unknown policy.
func withoutEffect(name, policy string) string {
	if needed := neededPolicy[name]; needed != "" && policy != "" && !strings.Contains(policy, needed) {
		return fmt.Sprintf("%s has no effect while cleanup.policy is %s: it needs %s.", name, policy, needed)
	}
	return ""
}

// tooFewReplicas returns a sentence if partitions cannot reach a min.insync.replicas, or else "". strict is [admin.Snapshot.Strict].
func tooFewReplicas(minISR string, replicas int, strict bool) string {
	least, err := strconv.Atoi(minISR)
	switch {
	case err != nil || least <= replicas:
		return ""
	case strict:
		return "Brokers will reject all writes with acks=all, because the partitions have only " + human.Plural(replicas, "replica") + "."
	}
	return fmt.Sprintf("min.insync.replicas %d acts as %d, because the partitions have only %s.",
		least, replicas, human.Plural(replicas, "replica"))
}

// tooFewInSync returns a sentence if a new min.insync.replicas stops writes because replicas are out of sync, or else "".
func tooFewInSync(minISR string, t *admin.Topic) string {
	least, err := strconv.Atoi(minISR)
	isShort := func(p admin.Partition) bool { return len(p.ISR) > 0 && len(p.ISR) < min(least, len(p.Replicas)) }
	if err != nil || !slices.ContainsFunc(t.Partitions, isShort) {
		return ""
	}
	return "Brokers will reject writes with acks=all at once, because partitions of " + t.Name + " have too few replicas in sync."
}

// smallestBatch is the size of a batch with one empty record: 61 bytes of header, and 7 of the record.
const smallestBatch = 68

// tooSmallForRecords returns a sentence if a config limits batches to a size that none has, or else "".
func tooSmallForRecords(name, value string) string {
	limitsBatches := name == "max.message.bytes" || name == "message.max.bytes"
	if limit, err := strconv.Atoi(value); limitsBatches && err == nil && limit < smallestBatch {
		return fmt.Sprintf("Brokers will reject all writes with %s %d: the smallest batch has %d bytes.", name, limit, smallestBatch)
	}
	return ""
}
