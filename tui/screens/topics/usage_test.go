package topics

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestATimestampInTheFutureSaysNothingAboutTheLastWrite(t *testing.T) {
	now := time.Now()
	for ahead, want := range map[time.Duration]string{time.Second: "<1m ago", time.Hour: "?", -time.Hour: "1h ago"} {
		u := usage{written: map[string]time.Time{"orders": now.Add(ahead)}}
		if written, _ := u.of(&admin.Topic{Name: "orders"}, now).cells(); written.Text != want {
			t.Errorf("%s ahead: %q, want %q", ahead, written.Text, want)
		}
	}
}

func TestTheLastWriteIsNowOnlyWhileRecordsArrive(t *testing.T) {
	now := time.Now()
	u := usage{written: map[string]time.Time{"orders": now.Add(-45 * time.Second)}}
	for rate, want := range map[float64]string{0: "<1m ago", 2: "now"} {
		if written, _ := u.of(&admin.Topic{Name: "orders", PerSecond: rate}, now).cells(); written.Text != want {
			t.Errorf("at %v/s: %q, want %q", rate, written.Text, want)
		}
	}
}
