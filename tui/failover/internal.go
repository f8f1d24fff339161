package failover

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/cluster/recovery"
	"kdrill/internal/human"
)

// InternalTotals counts the partitions of internal topics. The cluster's totals include them, but no card shows them.
func InternalTotals(s *admin.Snapshot) *admin.Sum {
	var internal []*admin.Topic
	for _, t := range s.Topics {
		if t.Internal {
			internal = append(internal, t)
		}
	}
	return admin.SumOf(internal)
}

// InternalNote returns the text that follows a count with n internal partitions.
func InternalNote(n int) string {
	if n == 0 {
		return ""
	}
	return " (" + human.Count(int64(n)) + " internal)"
}

// WithInternal returns a remark for counts of all partitions, or "" without internal topics. The snapshot may be nil.
func WithInternal(s *admin.Snapshot) string {
	if s == nil || !slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return t.Internal }) {
		return ""
	}
	return "with internal topics"
}

// WhyWithInternal returns the reason for the health. If that counts partitions, it says how many are internal.
func WhyWithInternal(s *admin.Snapshot, h admin.Health) string {
	if h.Offline+h.BelowMinISR == 0 {
		return h.Why
	}
	internal := InternalTotals(s)
	if h.Offline > 0 {
		return strings.Replace(h.Why, " offline", " offline"+InternalNote(internal.Offline), 1)
	}
	return strings.Replace(h.Why, " is refused", " is refused"+InternalNote(internal.BelowMinISR), 1)
}

// VerdictWithInternal returns the verdict of a recovery. If that counts all lost leaders, it says how many are internal.
func VerdictWithInternal(c *recovery.Clock) string {
	count := human.Plural(c.ToLead, "partition")
	if rest, counts := strings.CutPrefix(c.Verdict(), count); counts {
		return count + InternalNote(c.Internal) + rest
	}
	return c.Verdict()
}
