package e2e

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/recording"
)

// takeOverGuest lets an older release make a context, a mute and a recording of another user's cluster. This release must continue with
// all of them, while the older recorder still runs.
func takeOverGuest(t *testing.T, program string) {
	owner := startLocal(t, "--brokers", "2", "--coordinators", "1")
	owner.Run("topic", "create", "single", "--replication-factor", "1")
	guest := prepare(t)
	runOld(t, guest, program, "context", "add", "shop", "--bootstrap-server", owner.Status().Bootstrap[0])
	runOld(t, guest, program, "status", "--context", "shop", "--mute", "fragile:*")
	var recorder struct{ Folder string }
	if err := json.Unmarshal([]byte(runOld(t, guest, program, "record", "--context", "shop", "-o", "json")), &recorder); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { guest.Run("down", "--context", "shop") })
	dir := filepath.Dir(recorder.Folder)
	awaitRecordedTopic(t, dir, "single")
	exported := filepath.Join(t.TempDir(), "old.kdrill")
	runOld(t, guest, program, "record", "--context", "shop", "--export", exported)
	old := onlyProcess(t, dir)

	if out := guest.Run("status", "--context", "shop", "-o", "json"); !strings.Contains(out, `"muted":true`) {
		t.Errorf("the mute is lost: %s", out)
	}
	successor := onlyProcess(t, dir)
	if successor == old {
		t.Error("the older recorder still runs")
	}
	owner.Run("topic", "create", "later")
	awaitRecordedTopic(t, dir, "later")
	guest.Run("status", "--context", "shop")
	if onlyProcess(t, dir) != successor {
		t.Error("the recorder was replaced again")
	}
	continued := filepath.Join(t.TempDir(), "new.kdrill")
	guest.Run("record", "--context", "shop", "--export", continued)
	if before, after := startOfRecording(t, exported), startOfRecording(t, continued); !after.Equal(before) {
		t.Errorf("the recording began at %s, and now begins at %s", before, after)
	}
}

func awaitRecordedTopic(t *testing.T, dir, topic string) {
	t.Helper()
	eventually(t, "the recording has the topic "+topic, func() (found bool) {
		if s := recording.Latest(dir); s != nil {
			_, found = s.Topic(topic)
		}
		return found
	})
}

func onlyProcess(t *testing.T, dir string) (pid int) {
	t.Helper()
	found := cluster.Processes(dir)
	if len(found) != 1 {
		t.Fatalf("want one process, found %+v", found)
	}
	return found[0].PID
}

func startOfRecording(t *testing.T, path string) time.Time {
	t.Helper()
	r, past, err := recording.OpenAtEnd(path)
	if err != nil || past.Damage != "" {
		t.Fatalf("%s: %v %s", path, err, past.Damage)
	}
	defer r.Close()
	return past.From
}
