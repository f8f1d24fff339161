package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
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

// describeSpans lists the states of partitions that have not ended before a time.
func describeSpans(spans failure.Spans, since time.Time) (all []string) {
	for _, s := range spans.In(failure.Conditions...).During(since, time.Time{}) {
		for _, at := range s.Partitions {
			all = append(all, fmt.Sprint(at, " ", s.State, " ", s.Begin().Format(time.StampMilli), " ",
				s.To.Moment().Format(time.StampMilli)))
		}
	}
	return slices.Sorted(slices.Values(all))
}

func TestARecordingGivesTheSpansOfItsSupervisor(t *testing.T) {
	for _, path := range recordedFaults {
		moments := recordedMoments(t, path)
		var supervisor recovery.Ledger
		sent := 0
		for _, m := range moments {
			for ; sent < len(m.Events); sent++ {
				supervisor.Update(recovery.Evidence{Event: &m.Events[sent], Status: m.Status})
			}
			supervisor.Update(recovery.Evidence{Snapshot: m.Snapshot, Status: m.Status})
		}
		describe := func(all []failure.Failure) []string {
			joined := failure.Join(all, time.Time{}, time.Time{})
			return describeSpans(joined.Spans.Where(func(s *failure.Span) bool { return s.Cause != "" }), time.Time{})
		}

		rebuilt, err := recovery.Load(openRecording(t, path), moments[len(moments)-1].Events, nil)
		got, want := describe(rebuilt), describe(append(supervisor.Ended(), supervisor.Failure()))
		if err != nil || len(got) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s: %v\nonly rebuilt: %q\nonly watched: %q", path, err, without(got, want), without(want, got))
		}
	}
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(others, s) })
}

func TestTheConsoleContradictsNeitherTheListOfFaultsNorAReplay(t *testing.T) {
	for _, path := range recordedFaults {
		t.Run(path, func(t *testing.T) {
			moments, r := recordedMoments(t, path), openRecording(t, path)
			synctest.Test(t, func(t *testing.T) {
				replay := open(t, func(cfg *tui.Config) { cfg.Past, cfg.Replay = r, true })
				watch(t, r, moments, func(live *contract.Data, m recording.Past) {
					replay.run(replay.model.Do(contract.ShowMoment{At: m.At()}))
					replay.settle()
					compareWithReplay(t, live, replay.model.State().Data)
					compareWithList(t, live, r, m)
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
		all = append(all, fmt.Sprint(f.Headline(), "; ", f.Course(d.Now).Sentence, impact.Remarks(&f)))
	}
	return all
}

func compareWithReplay(t *testing.T, live, replayed *contract.Data) {
	t.Helper()
	if got, want := describeResults(live), describeResults(replayed); !slices.Equal(got, want) {
		t.Errorf("at %s, the console says\n%q\nand the replay\n%q", live.Now, got, want)
	}
	got, want := describeSpans(live.Story.Spans, live.Facts.Begin()), describeSpans(replayed.Story.Spans, live.Facts.Begin())
	if !slices.Equal(got, want) {
		t.Errorf("at %s, only the console has\n%q\nand only the replay\n%q", live.Now, without(got, want), without(want, got))
	}
}

func compareWithList(t *testing.T, live *contract.Data, r *recording.Recording, m recording.Past) {
	t.Helper()
	failures := []failure.Failure{recovery.At(r, m)}
	listed := history.ByCommand(history.Of(history.Source{Events: m.Events, Failures: failures, Now: live.Now}))
	for _, f := range live.Facts.Faults {
		want, _ := history.Find(listed, f.Fault.ID())
		if got := f.Cost(); got != want.Answer || !slices.Equal(impact.Remarks(&f), want.Remarks) {
			t.Errorf("at %s, the console says of %s\n%s %q\nand the list\n%s %q",
				live.Now, f.Names[0], got, impact.Remarks(&f), want.Answer, want.Remarks)
		}
	}
}
