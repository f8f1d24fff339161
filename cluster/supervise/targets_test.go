package supervise

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

// A JVM that is told to end says that it failed, with 143: between the two halves of a restart its node is not one that has ended for good.
func TestANodeThatItsHostRestartsHasNotFailed(t *testing.T) {
	ended := host.Report{Failed: true, Exit: host.Exit{Known: true, Status: 143}}
	for pending, want := range map[cluster.Verb]cluster.State{cluster.Restart: cluster.BackOff, "": cluster.Exited} {
		s := New(Config{StateDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
		var err error
		if s.timeline, err = openTimeline(filepath.Join(s.dir, "events")); err != nil {
			t.Fatal(err)
		}
		defer s.timeline.close()
		m := &member{Node: cluster.Node{Name: "broker-1", Role: cluster.Broker, Place: host.Place{SSH: "kafka1", Unit: "kafka"}}, cancel: func() {}, pending: pending}
		m.Process, m.Starts = host.Process{PID: 4711, Identity: "a/1"}, 1
		m.enter(cluster.Serving)
		if s.updated(m, ended); m.State != want {
			t.Errorf("after %q it is %s, not %s", pending, m.State, want)
		}
		m.Ended = m.Ended.Add(-time.Minute)
		if s.updated(m, ended); m.State != cluster.Exited {
			t.Errorf("after %q it is %s for good", pending, m.State)
		}
	}
}
