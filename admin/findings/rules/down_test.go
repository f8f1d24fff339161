package rules

import (
	"strings"
	"testing"

	"kdrill/admin"
)

func TestAPausedBrokerIsCalledPaused(t *testing.T) {
	for want, isHalted := range map[string]bool{"paused": true, "not running": false} {
		s := withLonelyLeader(0, 0)
		s.Brokers[0].Registered = false
		s = s.Without(admin.Missing{ID: 1, Broker: true, Halted: isHalted})
		var out Report
		findDown(&out, s, &s.Brokers[0])
		if f := out.Signals[0]; !strings.HasPrefix(f.Summary, want) || strings.Contains(f.Advice, "kdrill resume broker-1") != isHalted {
			t.Errorf("got %q with the advice %q, want %q", f.Summary, f.Advice, want)
		}
	}
}
