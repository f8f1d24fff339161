package phrases

import "kdrill/admin"

// DatedSummary returns the summary of a finding. It marks counts of leaders and sizes that a failover may have changed.
func DatedSummary(f *admin.Finding) string {
	if f.Kind == admin.Skewed && !f.OutdatedAt.IsZero() {
		return "when last checked, " + f.Summary
	}
	return f.Summary
}
