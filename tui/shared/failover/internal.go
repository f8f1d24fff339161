package failover

import "kdrill/admin"

// InternalTotals counts the partitions of internal topics.
func InternalTotals(s *admin.Snapshot) *admin.Sum { return admin.SumOf(s.InternalTopics()) }

// WithInternal returns a remark for counts of all partitions, or "" without internal topics. The snapshot may be nil.
func WithInternal(s *admin.Snapshot) string {
	if s == nil || len(s.InternalTopics()) == 0 {
		return ""
	}
	return "incl. internal topics"
}
