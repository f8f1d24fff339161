package observe

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// A broker without a connection to the controller still lists groups that others now coordinate.
func TestABrokerThatWasGivenUpCoordinatesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(kclient.Config{})
	w.Broker(1).Registered, w.Broker(3).Registered = true, true
	groups := func(coordinator int32) []admin.Group { return []admin.Group{{ID: "billing", Coordinator: coordinator}} }
	w.groupHistory.Apply(3, groups(3), true, time.Now())
	w.Broker(3).Registered = false
	w.groupHistory.Apply(1, groups(1), true, time.Now())
	w.groupHistory.Apply(3, groups(3), true, time.Now())
	if at := w.Groups["billing"].Coordinator; at != 1 {
		t.Errorf("the coordinator is %d, want 1", at)
	}
}

// The lag is known for partitions with a commit. It equals the lag in Apache's tool, except that deleted records do not count.
func TestHowManyRecordsAreLeftToRead(t *testing.T) {
	t.Parallel()
	read := time.Now()
	const unknown = -1
	for _, tt := range []struct {
		name            string
		partition       admin.Partition
		committed, want int64
		total           int64 // with another partition that has 40 left
	}{
		{"some", admin.Partition{Start: 10, End: 100}, 70, 30, 70},
		{"none", admin.Partition{Start: 10, End: 100}, 100, 0, 40},
		{"nothing was committed", admin.Partition{Start: 10, End: 100}, unknown, unknown, 40},
		{"records were deleted", admin.Partition{Start: 60, End: 100}, 20, 40, 80},
		{"all records were deleted", admin.Partition{Start: 100, End: 100}, 20, 0, 40},
		{"where it begins is not known", admin.Partition{Start: unknown, End: 100}, 20, 80, 120},
		{"the last records were lost", admin.Partition{Start: 10, End: 100}, 105, -5, unknown},
		{"offline", admin.Partition{Leader: -1, Start: unknown, End: unknown}, 20, unknown, unknown},
	} {
		w := newWorld(kclient.Config{})
		w.Topics["orders"] = &admin.Topic{Name: "orders", Partitions: []admin.Partition{tt.partition, {Start: 10, End: 100}}}
		w.EndsAt["orders"] = []time.Time{read, read}
		rows := []admin.GroupLag{{Topic: "orders", Committed: tt.committed, Lag: -1}, {Topic: "orders", Partition: 1, Committed: 60, Lag: -1}}
		w.groupHistory.Apply(1, []admin.Group{{ID: "billing", Type: admin.Classic, Partitions: rows}}, true, read.Add(-time.Second))
		got := w.snapshot(read).Groups[0]
		if got.Partitions[0].Lag != tt.want || got.Lag != tt.total {
			t.Errorf("%s: lag %d, in all %d; want %d, %d", tt.name, got.Partitions[0].Lag, got.Lag, tt.want, tt.total)
		}
	}
}

// An offset that was committed after the end of a partition was read may be beyond that end, and the group is not behind.
func TestACommitThatIsNewerThanTheEndIsNotBeyondIt(t *testing.T) {
	t.Parallel()
	now := time.Now()
	w := newWorld(kclient.Config{})
	w.Topics["orders"] = &admin.Topic{Name: "orders", Partitions: []admin.Partition{{End: 100}}}
	w.EndsAt["orders"] = []time.Time{now}
	look := func(committed int64, at time.Time) int64 {
		rows := []admin.GroupLag{{Topic: "orders", Committed: committed, Lag: -1}}
		w.groupHistory.Apply(1, []admin.Group{{ID: "billing", Type: admin.Classic, Partitions: rows}}, true, at)
		return w.snapshot(at).Groups[0].Lag
	}
	if lag := look(105, now.Add(time.Second)); lag != 0 {
		t.Errorf("lag %d with an old end", lag)
	}
	w.EndsAt["orders"][0] = now.Add(2 * time.Second)
	for range 2 { // the same offset, read again, stays beyond the end
		if lag := look(105, now.Add(3*time.Second)); lag != -1 {
			t.Errorf("lag %d with a newer end", lag)
		}
	}
}

// The broker returns the lag of a share group. There is none until a member has received a record.
func TestTheLagOfAShareGroup(t *testing.T) {
	t.Parallel()
	w := newWorld(kclient.Config{})
	w.Topics["orders"] = &admin.Topic{Name: "orders", Partitions: []admin.Partition{{Start: 10, End: 100}, {Start: 10, End: 100}}}
	rows := []admin.GroupLag{{Topic: "orders", Committed: -1, Lag: -1}, {Topic: "orders", Partition: 1, Committed: 60, Lag: 38}}
	if got := w.groupHistory.Lag(admin.Group{Type: admin.Share, Partitions: rows}); got.Lag != 38 || got.Partitions[0].Lag != -1 {
		t.Errorf("lag %d in %+v", got.Lag, got.Partitions)
	}
}

// Offsets of a deleted topic do not count for the lag.
func TestADeletedTopicHasNoLag(t *testing.T) {
	t.Parallel()
	w := newWorld(kclient.Config{})
	w.Topics["orders"] = &admin.Topic{Name: "orders", Partitions: []admin.Partition{{Start: 10, End: 100}}}
	rows := []admin.GroupLag{{Topic: "deleted", Committed: 5, Lag: -1}, {Topic: "orders", Committed: 60, Lag: -1}}
	if got := w.groupHistory.Lag(admin.Group{Type: admin.Classic, Partitions: rows}); got.Lag != 40 {
		t.Errorf("lag %d in %+v", got.Lag, got.Partitions)
	}
	w.Hidden = []string{admin.HiddenTopics} // it may be there, and may not be seen
	if got := w.groupHistory.Lag(admin.Group{Type: admin.Classic, Partitions: rows}); got.Lag != -1 {
		t.Errorf("lag %d beside a hidden topic", got.Lag)
	}
}

// While other screens are open, the ends of partitions are not read. The first lag afterwards is unknown, not 0.
func TestAnOldEndIsNoLag(t *testing.T) {
	w := newWorld(kclient.Config{})
	now := time.Now()
	w.Topics["orders"] = &admin.Topic{Name: "orders", Partitions: []admin.Partition{{End: 50}}}
	for read, want := range map[time.Duration]int64{time.Minute: -1, time.Second: 0} {
		w.EndsAt["orders"] = []time.Time{now.Add(-read)}
		g := w.groupHistory.Lag(admin.Group{Type: admin.Classic, At: now, Partitions: []admin.GroupLag{{Topic: "orders", Committed: 50}}})
		if got := g.Partitions[0].Lag; got != want {
			t.Errorf("with an end of %s ago: a lag of %d, want %d", read, got, want)
		}
	}
}
