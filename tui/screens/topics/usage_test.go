package topics

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/tui/testkit/uitest"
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

func TestTheListIsFilteredByTheNumberOfReaders(t *testing.T) {
	d := uitest.Healthy()
	d.Snapshot.Groups = d.Snapshot.Groups[:1]
	read := d.Snapshot.Groups[0].Partitions[0].Topic
	s := New()
	s.Update(d)
	for filter, isReadListed := range map[string]bool{"read by=1": true, "read by>0": true, "read by=0": false} {
		s.SetFilter(filter)
		if got := slices.Collect(s.table.Shown()); len(got) == 0 || slices.Contains(got, read) != isReadListed {
			t.Errorf("%s lists %v, and one group reads %s", filter, got, read)
		}
	}
}
