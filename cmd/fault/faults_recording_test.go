package fault

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

// Events survive a damage that has taken the readings of their time, but only readings show how long an outage lasted.
func TestADamagedRecordingIsKnownUntilItsLastReading(t *testing.T) {
	dir, read := t.TempDir(), time.Date(2026, 3, 1, 12, 0, 0, 0, time.Local)
	w := recording.NewWriter(filepath.Join(dir, recording.Folder))
	err := w.Add(recording.Moment{Snapshot: &admin.Snapshot{At: read}})
	w.Close()
	later, _ := json.Marshal(admin.Event{At: read.Add(time.Minute), Subject: "broker-1", Detail: admin.Noted{Kind: admin.KindStarted}})
	var exported bytes.Buffer
	timeline := filepath.Join(dir, cluster.TimelineFile)
	err = cmp.Or(err, os.WriteFile(timeline, append(later, '\n'), 0o600), recording.Of(dir).Export(&exported))
	path := filepath.Join(dir, "short.kdrill")
	if err := cmp.Or(err, os.WriteFile(path, exported.Bytes()[:exported.Len()-9], 0o600)); err != nil {
		t.Fatal(err)
	}

	if _, err := recordedFaults(path); !strings.HasSuffix(fmt.Sprint(err), "everything after 2026-03-01 12:00:00 is unknown") {
		t.Errorf("got %v", err)
	}
}

func TestAFileWithoutEventsIsRefusedOnlyIfItLacksAFault(t *testing.T) {
	read := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		states []cluster.State // of a broker, in each moment
		ending string
		want   string
	}{
		"a broker is down":        {[]cluster.State{cluster.Exited}, "", "it lacks the events of its faults"},
		"the broker has returned": {[]cluster.State{cluster.Exited, cluster.Serving}, "", "it lacks the events of its faults"},
		"no fault":                {[]cluster.State{cluster.Serving}, "", "<nil>"},
		"a damaged file":          {[]cluster.State{cluster.Exited}, strings.Repeat("x", 40), "the recording is damaged"},
	} {
		dir := t.TempDir()
		w := recording.NewWriter(filepath.Join(dir, recording.Folder))
		var err error
		for i, state := range test.states {
			status := &cluster.Status{Nodes: []cluster.NodeStatus{{Name: "broker-1", ID: 1, Role: cluster.Broker, State: state}}}
			err = cmp.Or(err, w.Add(recording.Moment{
				Snapshot: &admin.Snapshot{At: read.Add(time.Duration(i) * time.Minute)},
				Status:   status,
			}))
		}
		w.Close()
		var exported bytes.Buffer
		err = cmp.Or(err, recording.Of(dir).Export(&exported))
		path := filepath.Join(dir, "day.kdrill")
		if err := cmp.Or(err, os.WriteFile(path, append(exported.Bytes(), test.ending...), 0o600)); err != nil {
			t.Fatal(err)
		}

		if _, err := recordedFaults(path); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%s: got %v, want %s", name, err, test.want)
		}
	}
}
