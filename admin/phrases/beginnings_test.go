package phrases

import (
	"testing"
	"time"

	"kdrill/admin"
)

var afternoon = time.Date(2026, 3, 2, 16, 34, 14, 0, time.UTC)

func TestATimeHasItsDateUnlessItIsRecent(t *testing.T) {
	midnight := time.Date(2026, 3, 2, 0, 10, 0, 0, time.UTC)
	for want, times := range map[string][2]time.Time{
		"00:10:00":            {midnight, afternoon},
		"23:50:00":            {midnight.Add(-20 * time.Minute), midnight},
		"2026-03-01 16:34:14": {afternoon.AddDate(0, 0, -1), afternoon},
	} {
		if got := TimeOfDay(times[0], times[1]); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestABeginningIsAsExactAsItsEvidence(t *testing.T) {
	now, later := afternoon.Add(time.Minute), afternoon.Add(17*time.Second)
	for want, b := range map[string]admin.Beginning{
		"since 16:34:14, 1 min":                              {Kind: admin.Observed, Earliest: afternoon, Latest: afternoon},
		"since about 16:34:14, 1 min":                        {Kind: admin.Inferred, Earliest: afternoon, Latest: afternoon},
		"began between 16:34:14 and 16:34:31, at least 43 s": {Kind: admin.Inferred, Earliest: afternoon, Latest: later},
		"began before 16:34:31, at least 43 s":               admin.BeganBefore(later),
	} {
		if got := Since(b, now) + ", " + Lasted(b, now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
