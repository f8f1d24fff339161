package recovery

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
	"kdrill/internal/stored"
)

// storedKills plays two kills of broker-1 on a stage that stores them. The second one still stops the writes.
func storedKills(t *testing.T) (s *stage, events []admin.Event) {
	s = newStage()
	dir := t.TempDir()
	s.memory = memory{log: s.log, dir: dir, writer: recording.NewWriter(filepath.Join(dir, recording.Folder))}
	t.Cleanup(s.memory.writer.Close)
	add := func(at float64, id string, kind admin.Kind, what string) {
		events = append(events, admin.Event{At: after(at), Kind: kind, Subject: "broker-1", New: what, Fault: id})
		s.onEvent(events[len(events)-1])
	}

	add(0, "f1", admin.KindFault, "kill")
	s.node("broker-1", cluster.Exited, 0)
	s.look(0.1, nothing)
	s.look(2.2, s.replaceBroker1)
	s.node("broker-1", cluster.Serving, 8.9)
	s.look(9, s.restoreBroker1)
	add(9, "f1", admin.KindRecovered, "9.0 s")

	add(20, "f2", admin.KindFault, "kill")
	s.node("broker-1", cluster.Exited, 20)
	s.look(20.5, nothing)
	s.show()
	s.look(21.5, nothing)
	s.show()
	return s, events
}

func describeStories(all []Story) (text string) {
	for _, s := range all {
		for _, r := range s.Records {
			text += r.ID() + " " + r.Result().Answer.Main.Short() + "; "
		}
	}
	return text
}

func TestStoredRecordsAreReadAndNotComputedAgain(t *testing.T) {
	const first = "f1 no writes for 2.1 s on 3 partitions; "
	s, events := storedKills(t)
	if err := os.RemoveAll(filepath.Join(s.memory.dir, recording.Folder)); err != nil {
		t.Fatal(err)
	}
	otherCluster := cluster.Status{FaultsAt: after(99)}

	for name, test := range map[string]struct {
		events []admin.Event
		status *cluster.Status
		want   string
	}{
		"with the supervisor":  {events, &s.Tracker.shown, first + "f2 no writes for 1.5 s so far on 3 partitions; "},
		"without it":           {events, nil, first + "f2 no writes for 500 ms so far on 3 partitions; "},
		"with another's clock": {events, &otherCluster, first + "f2 no writes for 500 ms so far on 3 partitions; "},
		"an earlier time":      {events[:2], nil, first},
	} {
		if all, err := Load(recording.Of(s.memory.dir), test.events, test.status); err != nil || describeStories(all) != test.want {
			t.Errorf("%s: got %q, %v; want %q", name, describeStories(all), err, test.want)
		}
	}
	if got := latest(recording.Of(s.memory.dir), events); got.Records[0].ID() != "f2" || len(got.Outages.Spans) == 0 {
		t.Errorf("the next supervisor continues %+v", got)
	}
}

func TestAnExportHasTheRecords(t *testing.T) {
	s, events := storedKills(t)
	path := filepath.Join(t.TempDir(), "day.kdrill")
	var exported bytes.Buffer
	if err := errors.Join(os.WriteFile(filepath.Join(s.memory.dir, cluster.TimelineFile), nil, 0o600),
		recording.Of(s.memory.dir).Export(&exported), os.WriteFile(path, exported.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}

	r, err := recording.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if all, _ := storedStories(r); len(all) != 2 || all[1].Records[0].ID() != events[0].Fault {
		t.Errorf("got %q", describeStories(all))
	}
}

func TestADamagedRecordIsWrittenAgainAndANewerOneIsRefused(t *testing.T) {
	s, events := storedKills(t)
	for contents, isNewer := range map[string]bool{`{"story": {"rec`: false, `{"format": 9999}`: true} {
		if err := recording.SaveStory(s.memory.dir, "f1", []byte(contents)); err != nil {
			t.Fatal(err)
		}
		all, err := Load(recording.Of(s.memory.dir), events, nil)
		if stored.IsNewer(err) != isNewer || !strings.HasPrefix(describeStories(all), "f1 no writes for 2.1 s on 3 partitions; f2") {
			t.Errorf("%s: got %q, %v", contents, describeStories(all), err)
		}
	}
}

// archive has the stories and the moments of a recording.
type archive struct {
	stories [][]byte
	moments []recording.Moment
}

func (a archive) Stories() ([][]byte, error) { return a.stories, nil }

func (a archive) Moments(from, to time.Time, each func(recording.Moment)) error {
	for i, m := range a.moments {
		isReplaced := i+1 < len(a.moments) && a.moments[i+1].At().Before(from)
		if !isReplaced && !m.At().After(to) {
			each(m)
		}
	}
	return nil
}

func killWithID(id string, at float64) admin.Event {
	return changed(killedAt(1, at, 0).Fault, func(e *admin.Event) { e.Fault = id })
}

func TestEachFaultIsLoadedOnceWithItsLatestTime(t *testing.T) {
	first, second := killWithID("f1", 0), killWithID("f2", 50)
	story := func(fault admin.Event, until float64) Story {
		return FromEvents([]admin.Event{fault})[0].KnownUntil(after(until))
	}
	file := func(s Story) []byte {
		contents, err := stored.EncodeJSON(storedStory{s})
		if err != nil {
			t.Fatal(err)
		}
		return contents
	}
	published := func(s Story) (status cluster.Status) {
		if err := s.Publish(&status); err != nil {
			t.Fatal(err)
		}
		return status
	}
	both := archive{stories: [][]byte{file(story(first, 5)), file(story(first, 9)), file(Story{}), file(story(second, 59))}}
	for name, test := range map[string]struct {
		archive Archive
		status  cluster.Status
		want    string
	}{
		"a newer status":           {both, published(story(second, 70)), "f1 9, f2 70, "},
		"an older status":          {both, published(story(second, 55)), "f1 9, f2 59, "},
		"an earlier story's clock": {both, published(story(first, 70)), "f1 9, f2 59, "},
		"only the timeline":        {nil, cluster.Status{}, "f1 50, f2 50, "},
	} {
		all, err := Load(test.archive, []admin.Event{first, second}, &test.status)
		got := ""
		for _, s := range all {
			for _, r := range s.Records {
				got += fmt.Sprint(r.ID(), " ", r.AsOf.Sub(start).Seconds(), ", ")
			}
		}
		if err != nil || got != test.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, test.want)
		}
	}

	for _, a := range []Archive{archive{}, archive{stories: both.stories[:1]}} {
		if got := latest(a, []admin.Event{second}); got.IsZero() || got.Records[0].ID() != "f2" {
			t.Errorf("a fault that was not stored yet is not continued: got %+v", got.Records)
		}
	}
}
