package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kdrill/admin/outage"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
)

// withClients is a recording of a real cluster in KRaft mode with a writer and a consumer. A follower is paused before the writer starts,
// and another one later. Then the group's coordinator is killed, a leader is paused, and the consumer is killed.
const withClients = "testdata/clients.kdrill"

var recordedFaults = []string{"testdata/faults.kdrill", "testdata/bad-days.kdrill", overlaps, withClients}

func openRecording(t *testing.T, path string) *recording.Recording {
	t.Helper()
	r, err := recording.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	return r
}

// describeSpans lists the spans that have not ended before a time.
func describeSpans(h outage.History, since time.Time) (all []string) {
	for _, s := range h.Since(since).Spans {
		for _, at := range s.Partitions {
			all = append(all, fmt.Sprint(at, " ", s.Condition, " ", s.From.Format(time.StampMilli), " ", s.To.Format(time.StampMilli)))
		}
	}
	return slices.Sorted(slices.Values(all))
}

func TestARecordingGivesTheSpansOfItsSupervisor(t *testing.T) {
	for _, path := range recordedFaults {
		moments := recordedMoments(t, path)
		var watched fault.Outages
		for _, m := range moments {
			watched.Add(m.Snapshot, m.Snapshot.Without(fault.MissingIn(m.Snapshot, m.Status)...), m.Status)
		}

		rebuilt, err := fault.Rebuild(openRecording(t, path), moments[1].At(), moments[len(moments)-1].At())
		got, want := describeSpans(rebuilt, time.Time{}), describeSpans(watched.History, time.Time{})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %v\nonly rebuilt: %q\nonly watched: %q", path, err, without(got, want), without(want, got))
		}
	}
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(others, s) })
}

func TestTheConsoleContradictsNeitherTheListOfFaultsNorAReplay(t *testing.T) {
	for i, path := range recordedFaults {
		hasWholeClocks := i >= 2 // early supervisors counted no losses, and had one clock for two faults of a node
		t.Run(path, func(t *testing.T) {
			moments, r := recordedMoments(t, path), openRecording(t, path)
			synctest.Test(t, func(t *testing.T) {
				replay := open(t, func(cfg *tui.Config) { cfg.Past, cfg.Replay = r, true })
				watch(t, r, moments, func(live *contract.Data, m recording.Past) {
					replay.run(replay.model.Do(contract.ShowMoment{At: m.At()}))
					replay.settle()
					compareWithReplay(t, live, replay.model.State().Data)
					if hasWholeClocks {
						compareWithList(t, live, r, m)
					}
				})
			})
		})
	}
}

// watch plays a recording to a console, and calls a function whenever faults have settled. A console has its own observer, which sees a
// change at another time than the supervisor's. This one sees every third snapshot late.
func watch(t *testing.T, r *recording.Recording, moments []recording.Past, compare func(*contract.Data, recording.Past)) {
	c := open(t, func(cfg *tui.Config) { cfg.Past = r })
	sent, compared := 0, 0
	for i, m := range moments {
		c.send(backend.StatusMsg(*m.Status))
		c.send(tui.EventsMsg(m.Events[sent:]))
		sent = len(m.Events)

		seen, isSettled := m.Snapshot, endsCalm(moments, i)
		if i%3 == 2 && !isSettled {
			seen = new(*moments[i-1].Snapshot)
			seen.At = m.At()
		}
		c.send(tui.SnapshotMsg{Snapshot: seen})
		if shown := c.model.State().Data; isSettled && shown.Facts.HasFaults() {
			compare(shown, m)
			compared++
		}
	}
	if compared < 3 {
		t.Errorf("only %d moments were compared", compared)
	}
}

// endsCalm reports whether a moment is the last of some seconds without events.
func endsCalm(moments []recording.Past, i int) bool {
	const calm = 4 * time.Second
	events := moments[i].Events
	isLast := i == len(moments)-1 || len(moments[i+1].Events) > len(events)
	return isLast && len(events) > 0 && moments[i].At().Sub(events[len(events)-1].At) >= calm
}

func describeResults(d *contract.Data) (all []string) {
	for _, f := range d.Facts.Faults {
		all = append(all, fmt.Sprint(f.What, ": ", f.Answer, "; ", f.Course.Long(), f.Remarks()))
	}
	return all
}

func compareWithReplay(t *testing.T, live, replayed *contract.Data) {
	t.Helper()
	if got, want := describeResults(live), describeResults(replayed); !slices.Equal(got, want) {
		t.Errorf("at %s, the console says\n%q\nand the replay\n%q", live.Now, got, want)
	}
	got, want := describeSpans(live.Story.Outages, live.Facts.Begin()), describeSpans(replayed.Story.Outages, live.Facts.Begin())
	if !slices.Equal(got, want) {
		t.Errorf("at %s, only the console has\n%q\nand only the replay\n%q", live.Now, without(got, want), without(want, got))
	}
}

func compareWithList(t *testing.T, live *contract.Data, r *recording.Recording, m recording.Past) {
	t.Helper()
	stories := []recovery.Story{recovery.StoryAt(r, m)}
	listed := history.ByCommand(history.Of(history.Source{Events: m.Events, Stories: stories, Now: live.Now}))
	for _, f := range live.Facts.Faults {
		want, _ := history.Find(listed, f.ID)
		if got := f.Answer.String(); got != want.Answer || !slices.Equal(f.Remarks(), want.Remarks) {
			t.Errorf("at %s, the console says of %s\n%s %q\nand the list\n%s %q",
				live.Now, f.What, got, f.Remarks(), want.Answer, want.Remarks)
		}
	}
}
