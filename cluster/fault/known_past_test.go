package fault

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

func TestAReplicaThatWasElectedAfterItsDeathDoesNotCountAsComplete(t *testing.T) {
	killed := time.Now().Add(-time.Minute)
	reading := func(at time.Time, leader int32, isr ...int32) *admin.Snapshot {
		p := admin.Partition{Leader: leader, Replicas: []int32{2, 1}, ISR: isr}
		twin := &admin.Topic{Name: "twin", AllowsUnclean: true, Partitions: []admin.Partition{p}}
		return &admin.Snapshot{At: at, TopicsAt: at, Topics: []*admin.Topic{twin}}
	}
	dir := t.TempDir()
	w := recording.NewWriter(filepath.Join(dir, recording.Folder))
	if err := w.Add(recording.Moment{Snapshot: reading(killed.Add(-time.Second), 2, 2)}); err != nil {
		t.Fatal(err)
	}
	w.Close()

	for _, c := range []struct {
		story string
		exit  string        // of the former leader
		later time.Duration // when the stale replica was killed
		want  int32
	}{
		{"it died before the controller could notice the leader's death", "signal 9", 200 * time.Millisecond, 2},
		{"it lived long enough to lead", "signal 9", 5 * time.Second, 1},
		{"the leader handed over at once", "status 0", 200 * time.Millisecond, 1},
	} {
		broker := func(id int, since time.Time, exit string) cluster.NodeStatus {
			name := admin.NodeName(int32(id))
			return cluster.NodeStatus{
				Name: name, ID: id, Role: cluster.Broker, State: cluster.Stopped, Since: since, Exit: exit,
				Session: 2 * time.Second,
			}
		}
		status := &cluster.Status{Directory: dir}
		status.Nodes = []cluster.NodeStatus{broker(1, killed.Add(c.later), "signal 9"), broker(2, killed, c.exit)}

		s := WithKnownPast(status, reading(time.Now(), -1, 1))

		twin := s.Topics[0]
		if got := s.SuccessionOf(twin, &twin.Partitions[0]).Complete; !slices.Equal(got, []int32{c.want}) {
			t.Errorf("%s: the complete replicas are %v, want %d", c.story, got, c.want)
		}
	}
}
