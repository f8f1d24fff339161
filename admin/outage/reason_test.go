package outage

import (
	"testing"

	"kdrill/admin"
)

func TestAReasonIsClaimedOnlyForItsPartitions(t *testing.T) {
	for want, h := range map[string]History{
		"3 of 4 partitions took no writes for 2.0 s: below min ISR in 1 partition": minuteOf(
			deadFollower(0, 2, 1, 2), span(admin.TooFewInSync, 6, 8, 0)),
		"3 of 4 partitions have taken no writes for 5.0 s: 2 partitions offline": minuteOf(
			span(admin.Leaderless, 55, -1, 1, 2), span(admin.TooFewInSync, 55, -1, 0)),
	} {
		if got := h.answer(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
