package topics

import (
	"maps"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func TestATimestampInTheFutureSaysNothingAboutTheLastWrite(t *testing.T) {
	now := time.Now()
	for ahead, want := range map[time.Duration]string{time.Second: "<1 min ago", time.Hour: "?", -time.Hour: "1 h ago"} {
		u := usage{written: map[string]time.Time{"orders": now.Add(ahead)}}
		if written := u.of(&admin.Topic{Name: "orders"}, now).WriteCell(); written.Text != want {
			t.Errorf("%s ahead: %q, want %q", ahead, written.Text, want)
		}
	}
}

func TestTheLastWriteIsNowOnlyWhileRecordsArrive(t *testing.T) {
	now := time.Now()
	u := usage{written: map[string]time.Time{"orders": now.Add(-45 * time.Second)}}
	for rate, want := range map[float64]string{0: "<1 min ago", 2: "now"} {
		if written := u.of(&admin.Topic{Name: "orders", PerSecond: rate}, now).WriteCell(); written.Text != want {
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

// inspections returns the names of the pages that the last update has requested.
func (u *user) inspections() (names []string) {
	for _, r := range u.requests {
		if page, ok := r.(contract.Inspect); ok {
			names = append(names, page.Name)
		}
	}
	return names
}

func TestAFilterReadsTheFiguresThatItCompares(t *testing.T) {
	for filter, want := range map[string][]string{
		"partitions>1":  nil,
		"lag>0":         {lastWrites},
		"read by>0":     {lastWrites},
		"last write>1d": {lastWrites},
		"retention>1d":  {cleanupRequest},
	} {
		u := opens(t, New(), enlarged(clusterWith("orders")))
		u.SetFilter(filter)
		if u.waits(time.Second); !slices.Equal(u.inspections(), want) {
			t.Errorf("%s: it reads %q, want %q", filter, u.inspections(), want)
		}
	}
}

func TestThePastReadsNoUsage(t *testing.T) {
	for _, isPast := range []bool{false, true} {
		u := opens(t, New(), clusterWith("orders"))
		u.now.IsPast = isPast
		u.waits(time.Hour)
		if slices.Contains(u.inspections(), lastWrites) == isPast || u.Interest().Groups == isPast {
			t.Errorf("in the past: %t; it reads %q, and the groups: %t", isPast, u.inspections(), u.Interest().Groups)
		}
	}
}

func TestALastWriteIsForgottenOnlyIfAnEmptyTopicGotRecords(t *testing.T) {
	u := usage{written: map[string]time.Time{"empty": {}, "old": uitest.Now.Add(-time.Hour)}}
	u.noteWrites(clusterWith("empty", "old"), uitest.Now)
	if got := slices.Collect(maps.Keys(u.written)); !slices.Equal(got, []string{"old"}) {
		t.Errorf("the last writes of %q are known", got)
	}
}

func TestTheLagOfABranchIsThatOfItsRunningReaders(t *testing.T) {
	reading := func(lag int64) admin.TopicLag { return admin.TopicLag{Groups: 1, Running: 1, Lag: lag} }
	stopped := admin.TopicLag{Groups: 1, Lag: 900}
	for want, topics := range map[string][]admin.TopicLag{
		"12":       {reading(5), reading(7)},
		"5":        {stopped, reading(5), stopped},
		"0":        {reading(0)},
		"idle 900": {stopped},
	} {
		branch := columns.Use{IsShown: true, IsWhole: true}
		for _, lag := range topics {
			addLag(&branch.TopicLag, lag)
		}
		if got := branch.LagCell().Text; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
