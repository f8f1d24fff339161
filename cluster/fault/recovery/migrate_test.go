package recovery

import (
	"cmp"
	"fmt"
	"reflect"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

// recordedKill returns the moments of a kill as a release without stories has stored them. The writes stop for 2.1 s.
func recordedKill(t *testing.T) (a archive, events []admin.Event) {
	s := newStage()
	record := func() {
		s.show()
		status := s.status
		status.Faults, status.Engine = s.shown, "recorded"
		a.moments = append(a.moments, recording.Moment{Snapshot: s.last, Status: &status})
	}
	record()

	events = []admin.Event{killWithID("f1", 0)}
	s.onEvent(events[0])
	s.node("broker-1", cluster.Exited, 0)
	for _, at := range []float64{0.1, 1.5} {
		s.look(at, nothing)
		record()
	}
	s.look(2.2, s.replaceBroker1)
	record()
	if len(Clocks(a.moments[1].Status)) != 1 {
		t.Fatal("the status has no clock")
	}
	return a, events
}

func TestAnOlderMomentHasItsStoryAsItWasThen(t *testing.T) {
	a, events := recordedKill(t)
	told := *a.moments[2].Status
	if err := FromEvents([]admin.Event{killWithID("f7", 0)})[0].Publish(&told); err != nil {
		t.Fatal(err)
	}
	told.Faults = a.moments[2].Status.Faults
	for name, test := range map[string]struct {
		past recording.Past
		want string
	}{
		"before the fault":   {recording.Past{Moment: a.moments[0]}, ""},
		"during the outage":  {recording.Past{Moment: a.moments[2], Events: events}, "f1 no writes for 1.5 s so far on 3 partitions; "},
		"without its events": {recording.Past{Moment: a.moments[3]}, "f1 no writes for 2.1 s on 3 partitions; "},
		"with a stored story": {
			recording.Past{Moment: recording.Moment{Snapshot: a.moments[2].Snapshot, Status: &told}, Events: events},
			"f7 its effect is not known yet; ",
		},
	} {
		if got := describeStories([]Story{StoryAt(a, test.past)}); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAnOlderFaultGetsItsSetupFromTheRecording(t *testing.T) {
	withStatus := func(status func(cluster.Status) *cluster.Status) func(*archive, *admin.Event) {
		return func(a *archive, _ *admin.Event) {
			for i := range a.moments {
				a.moments[i].Status = status(*a.moments[i].Status)
			}
		}
	}
	for name, test := range map[string]struct {
		change func(*archive, *admin.Event)
		want   string
	}{
		"its status":    {func(*archive, *admin.Event) {}, "recorded"},
		"its own setup": {func(_ *archive, e *admin.Event) { e.Setup = &admin.Setup{Engine: "own"} }, "own"},
		"no moments":    {func(a *archive, _ *admin.Event) { a.moments = nil }, ""},
		"no supervisor": {withStatus(func(cluster.Status) *cluster.Status { return nil }), ""},
		"no clocks":     {withStatus(func(s cluster.Status) *cluster.Status { s.Faults = []byte("[]"); return &s }), "recorded"},
	} {
		a, events := recordedKill(t)
		test.change(&a, &events[0])
		all, err := Load(a, events, nil)
		if err != nil || len(all) != 1 {
			t.Fatalf("%s: got %d stories, %v", name, len(all), err)
		}
		if got := cmp.Or(all[0].Records[0].Fault.Setup, &admin.Setup{}).Engine; got != test.want {
			t.Errorf("%s: got the engine %q, want %q", name, got, test.want)
		}
	}
}

func TestAnOlderResetContinuesOnlyAnOpenFaultOfItsNode(t *testing.T) {
	of := func(id, node string, verb cluster.Verb) admin.Event {
		return admin.Event{At: start, Kind: admin.KindFault, Fault: id, Subject: node, New: string(verb)}
	}
	cut, reset := of("f1", "broker-1", cluster.Cut), of("f2", "broker-1", cluster.Reset)
	for name, events := range map[string][]admin.Event{
		"no earlier fault":     {reset},
		"after a recovery":     {cut, recoveredAt(1, "broker-1"), reset},
		"after a stop":         {cut, {Kind: admin.KindDown}, reset},
		"a reset with a scope": {cut, changed(reset, func(e *admin.Event) { e.Scope = "links" })},
		"applications":         {of("f1", admin.Applications, "fail"), of("f2", admin.Applications, cluster.Reset)},
		"no fault follows":     {cut, {Kind: admin.KindSession, Subject: "broker-1", Fault: "f2"}},
	} {
		if got := migrateEvents(events); !reflect.DeepEqual(got, events) {
			t.Errorf("%s: the events were changed to %+v", name, got)
		}
	}
}

func TestAnOlderRecordingKeepsTheFiguresThatItsSupervisorPublished(t *testing.T) {
	clock := func(partitions int, more string) string {
		const text = `{"fault": {"at": %q, "subject": "consumer-1"}, "group": "billing", "partitions": %d%s}`
		return fmt.Sprintf(text, start.Format(time.RFC3339), partitions, more)
	}
	published := `, "published": [{"fault_at": "` + start.Format(time.RFC3339) + `", "answer": {"total": 9}}]`

	var p replayed
	for _, faults := range []string{clock(1, ""), clock(2, ""), clock(0, published)} { // the last one is after a takeover
		p.addPublished(&cluster.Status{Faults: []byte("[" + faults + "]")})
	}
	if got := p.former; len(got) != 1 || got[0].Partitions != 2 || got[0].Answer.Total != 9 {
		t.Errorf("got %+v, want one clock with 2 partitions and the published answer", got)
	}
}

func TestAnOlderRecordingIsReplayedInTheOrderOfTime(t *testing.T) {
	a, events := recordedKill(t)
	events = append(events,
		admin.Event{At: after(2), Kind: admin.KindSession, Subject: "broker-1"},
		admin.Event{At: after(2.1), Kind: admin.KindStarted, Subject: "broker-1"},
	)
	for _, m := range a.moments {
		m.Status.Faults = nil
	}
	all, err := Load(a, events, nil)
	if err != nil || len(all) != 1 {
		t.Fatalf("got %d stories, %v", len(all), err)
	}
	if r := all[0].Records[0]; r.Gone != 2*time.Second || r.Started != 2100*time.Millisecond || r.Unseen || r.ToLead != 1 {
		t.Errorf("got %+v and %+v", r.Times, r.Progress)
	}
}

func TestTheNextSupervisorContinuesTheLastOfSeveralUnstoredStories(t *testing.T) {
	recovered := changed(recoveredAt(9, "broker-1"), func(e *admin.Event) { e.Fault = "f1" })
	if got := latest(nil, []admin.Event{killWithID("f1", 0), recovered, killWithID("f2", 50)}).Records[0].ID(); got != "f2" {
		t.Errorf("it continues %s", got)
	}
}
