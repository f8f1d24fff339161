package topics

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestATimestampInTheFutureSaysNothingAboutTheLastWrite(t *testing.T) {
	now := time.Now()
	for ahead, want := range map[time.Duration]string{time.Second: "now", time.Hour: "?", -time.Hour: "1h ago"} {
		u := usage{written: map[string]time.Time{"orders": now.Add(ahead)}}
		if written, _ := u.of(&admin.Topic{Name: "orders"}, now).cells(); written.Text != want {
			t.Errorf("%s ahead: %q, want %q", ahead, written.Text, want)
		}
	}
}
