package recovery

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/recording"
	"kdrill/internal/stored"
)

// The second kill still stops the writes. Its file is older than the status.
const (
	twoKills     = "0 kill broker-1; 3 start broker-1; 20 kill broker-2; 21.5 end"
	firstKill    = "f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (over at 4.6)\n"
	secondKill   = "f2 broker-2 killed: writes stopped for 1.4 s so far on all 3 partitions (open)"
	storedKill   = "f2 broker-2 killed: … so far on all 3 partitions (open)"
	storedFaults = "faults"
)

func TestStoredFailuresNeedNoRecording(t *testing.T) {
	s := newStage(t, t.TempDir()).play(twoKills)
	if err := os.RemoveAll(filepath.Join(s.dir, recording.Folder)); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		events []admin.Event
		status *cluster.Status
		want   string
	}{
		"with the supervisor": {s.timeline, &s.shown, firstKill + secondKill},
		"without it":          {s.timeline, nil, firstKill + storedKill},
		"an earlier time":     {s.timeline[:2], nil, firstKill},
	} {
		t.Run(name, func(t *testing.T) {
			all, err := Load(recording.Of(s.dir), test.events, test.status)
			if err != nil {
				t.Fatal(err)
			}
			expect(t, all, test.want)
		})
	}
}

func TestADamagedFileIsRebuiltAndANewerOneIsRefused(t *testing.T) {
	s := newStage(t, t.TempDir()).play(twoKills)
	for contents, isNewer := range map[string]bool{
		``:                             false,
		`{"failure": {"fau`:            false,
		`{"format": 12, "story": [1]}`: false,
		`{"format": 13, "failure": {"faults": [{}]}}`:                               false,
		`{"format": 13, "failure": {"spans": {"all": [{"partitions": [[7, 0]]}]}}}`: false,
		`{"format": 9999}`: true,
	} {
		if err := recording.SaveFailure(s.dir, "f1", []byte(contents)); err != nil {
			t.Fatal(err)
		}
		all, err := Load(recording.Of(s.dir), s.timeline, &s.shown)
		if stored.IsNewer(err) != isNewer || err != nil && !isNewer {
			t.Errorf("%s: %v", contents, err)
		}
		expect(t, all, firstKill+secondKill)
	}
}

func TestARecordingWithoutFilesGivesTheSameFailures(t *testing.T) {
	t.Parallel()
	for _, script := range []string{
		"0 kill broker-1; 8 start broker-1",
		"0 stop broker-1; 8 start broker-1",
		"0 pause broker-1; 1.5 resume broker-1",
		"0 pause broker-1; 1.2 kill broker-1; 8 start broker-1",
		"0 kill broker-2; 10 kill broker-3; 20 start broker-2,broker-3",
		"0 kill broker-1; with held up; 3 continue; 8 start broker-1",
		"0 kill coordinator-1,coordinator-3; 10 start coordinator-1,coordinator-3",
		"0 kill broker-1; 2.6 waited writer-1 orders/0 0; 8 start broker-1; 9 truncate broker-1 orders/0 7",
		"0 turn broker-1; 1 start broker-1; 5 turn broker-2; 6 start broker-2",
		"with busy; 0 pause-replication broker-2 orders/0; 10 heal broker-2 pause-replication orders/0",
		"group reader-1 reader-2; 0 kill reader-1; 10 end",
	} {
		t.Run(script, func(t *testing.T) {
			s := newStage(t, t.TempDir()).play(script)
			want := describeFaults(s.failures()[0])
			s.tracker.memory.writer.Close()
			if err := os.RemoveAll(filepath.Join(s.dir, storedFaults)); err != nil {
				t.Fatal(err)
			}
			expect(t, s.failures(), strings.Join(want, "\n"))
		})
	}
}

// A recording leaves out the readings that show no change. Only they limit the beginning of an outage without a known cause.
func TestARebuiltOutageOfAnAttachedClusterHasAWiderRange(t *testing.T) {
	s := newStage(t, t.TempDir()).play("with attached; 0 kill broker-1; 8 start broker-1")
	if err := os.RemoveAll(filepath.Join(s.dir, storedFaults)); err != nil {
		t.Fatal(err)
	}
	expect(t, s.failures(), "f1 broker-1 went down: writes stopped for 1.9 s to 12.9 s on all 3 partitions (over at 9.6)")
}

func TestAnExportHasTheFailures(t *testing.T) {
	s := newStage(t, t.TempDir()).play(twoKills)
	path := filepath.Join(t.TempDir(), "day.kdrill")
	var exported bytes.Buffer
	if err := errors.Join(os.WriteFile(filepath.Join(s.dir, cluster.TimelineFile), nil, 0o600),
		recording.Of(s.dir).Export(&exported), os.WriteFile(path, exported.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}

	r, err := recording.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if files, err := r.Failures(); len(files) != 2 {
		t.Errorf("it has %d failures: %v", len(files), err)
	}
}

func TestAMomentHasItsFailureAsItWasThen(t *testing.T) {
	s := newStage(t, t.TempDir()).play("0 kill broker-1; 3 lost orders/0 5; 8 start broker-1")
	for at, want := range map[float64]string{
		-1:  "no dead",
		1.5: "f1 broker-1 killed: writes stopped for 1.5 s so far on all 3 partitions (open)\n dead broker-1 0.. f1",
		5:   "f1 broker-1 killed: at least 5 acknowledged records lost… (open)",
		12:  "f1 broker-1 killed: at least 5 acknowledged records lost… (over at 9.6)\n dead broker-1 0..8 f1",
	} {
		past := recording.Past{Moment: recording.Moment{Snapshot: s.snapshot(after(at))}}
		for _, e := range s.timeline {
			if e.At.Before(after(at)) {
				past.Events = append(past.Events, e)
			}
		}
		expect(t, []failure.Failure{At(recording.Of(s.dir), past)}, want)
	}
}

func TestOnlyTheElectionsShowAnOutageWithoutARecording(t *testing.T) {
	for script, want := range map[string]string{
		"0 kill broker-1; 3 start broker-1": "f1 broker-1 killed: writes stopped for 2.0 s on orders/0 (over at 4.6)",
		"0 stop broker-1; 3 start broker-1": "f1 broker-1 stopped: its effect on partitions was not observed (over at 4.6)",
	} {
		expect(t, FromEvents(newStage(t, "").play(script).timeline), want)
	}
}

func TestManyFaultsBesideAnOpenOneAreAllKept(t *testing.T) {
	t.Parallel()
	s := newStage(t, t.TempDir()).play("0 kill broker-1; 3 lost orders/0 5; 4 end")
	want := "f1 broker-1 killed: at least 5 acknowledged records lost in orders/0, and writes stopped for 2.0 s on all 3 partitions (open)"
	for i := range maxFaults + 5 {
		s.play(fmt.Sprintf("%d pause broker-2; %d.3 resume broker-2; end", 5+2*i, 5+2*i))
		want += fmt.Sprintf("\nf%d broker-2 paused: writes stopped for 300 ms on all 3 partitions (over at %d.3)", i+2, 5+2*i)
	}
	expect(t, s.play("").failures(), want)
	if shown := len(s.shown.LatestFaults); shown > maxFaults {
		t.Errorf("the status has %d faults", shown)
	}
}

// oldStory is a kill and the pause of a consumer, as format 12 has stored them.
const oldStory = `{"as_of": "2026-03-01T12:00:20Z", "records": [
	{"answer": {"total": 3}, "waits": [{"client": "writer-1", "does": "write", "from": "2026-03-01T12:00:00Z", "seconds": 2.6}],
	"clocks": [{
		"fault": {"at": "2026-03-01T12:00:00Z", "kind": "fault", "subject": "broker-1", "new": "kill", "fault": "f1"},
		"exited": 1000000, "gone": 2000000000, "detected": 2000000000, "started": 8000000000, "returned": 9000000000,
		"losses": {"orders/0": {"records": 7, "committed": true}}, "over_at": "2026-03-01T12:00:10Z"}]},
	{"clocks": [{"fault": {"at": "2026-03-01T12:00:05Z", "kind": "fault", "subject": "reader-1", "new": "pause", "fault": "f2"},
		"group": "billing", "partitions": 2, "resumed": 3000000000, "over_at": "2026-03-01T12:00:08Z"}]}],
	"outages": {"from": "2026-03-01T11:00:00Z", "topics": ["orders"], "spans": [{"state": "waits_for_election", "node": "broker-1",
		"from": "2026-03-01T12:00:00Z", "to": "2026-03-01T12:00:02Z", "passing": true, "partitions": [[0, 0], [0, 1]]}]}}`

func TestAStoryOfFormat12BecomesSpans(t *testing.T) {
	expect(t, []failure.Failure{FromStory(json.RawMessage(oldStory))}, `
		f1 broker-1 killed: 7 records lost in orders/0, and writes stopped for 2.0 s on 2 of 3 partitions (over at 10)
		f1 writer-1 could not write for 2.6 s.
		f2 reader-1 paused: group billing got no records from 2 partitions for 3.0 s (over at 8)
		dead broker-1 0.001..8 f1
		unregistered broker-1 2..9 f1
		paused reader-1 5..8 f2`)
}

// readAll does what the readers of a failure do.
func readAll(f failure.Failure) {
	for _, i := range impact.All(f) {
		_, _, _ = i.Headline(), i.Clients(), i.Course(f.AsOf)
		_, _ = i.Away()
	}
	f.Rewind(f.Begin().Add(time.Second)).Spans.Steps()
	failure.Join([]failure.Failure{f, f}, time.Time{}, time.Time{}).Spans.Waits(f.AsOf)

	var next Ledger
	next.Resume(f, nil, nil)
	k := newKafka(f.AsOf)
	next.Update(Evidence{Snapshot: &k.state, Status: &k.status, Now: f.AsOf.Add(time.Second)})
	next.Failure()
}

func FuzzFromStory(f *testing.F) {
	f.Add([]byte(oldStory))
	f.Add([]byte(`{"records": [{"clocks": [{"group": "billing", "partitions": -1}]}, {}]}`))
	f.Fuzz(func(_ *testing.T, data []byte) { readAll(FromStory(data)) })
}

// files is an archive without moments.
type files [][]byte

func (f files) Failures() ([][]byte, error)                          { return f, nil }
func (files) Moments(_, _ time.Time, _ func(recording.Moment)) error { return nil }

func FuzzLoad(f *testing.F) {
	const script = "group reader-1; 0 kill broker-1; 1 pause reader-1; 3 waited writer-1 orders/0 0; 3 lost orders/0 5; 4 start broker-1"
	s := newStage(f, "").play(script)
	contents, err := stored.EncodeJSON(fault.Stored{Failure: Of(&s.shown)})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(contents)
	f.Add([]byte(`{"format": 12, "story": ` + oldStory + `}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		all, _ := Load(files{data}, s.timeline, &s.shown)
		if len(all) == 0 {
			t.Error("the faults of the timeline are missing")
		}
		for _, one := range all {
			readAll(one)
		}
	})
}

// An older timeline has no scopes. It took a reset for the open fault of its node, and closed that under the id of the reset.
func TestFaultsOfAnOlderTimelineEnd(t *testing.T) {
	event := func(at float64, kind admin.Kind, id, text string) admin.Event {
		return admin.EventJSON{At: after(at), Kind: kind, Fault: id, Subject: "broker-1", New: text}.Event()
	}
	for next, want := range map[string]string{
		"reset": "f1 broker-1 cut off… (over at 5)",
		"kill":  "f1 broker-1 cut off… (broker-1 had another fault before)\n f2 broker-1 killed… (over at 5)",
	} {
		cut, recovered := event(0, admin.KindFault, "f1", "cut"), event(5, admin.KindRecovered, "f2", "3.0 s")
		expect(t, FromEvents([]admin.Event{cut, event(2, admin.KindFault, "f2", next), recovered}), want)
	}
}
