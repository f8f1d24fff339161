package supervise

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

func collect[T any](t *testing.T, seq func(func(T, error) bool)) (all []T) {
	t.Helper()
	for v, err := range seq {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, v)
	}
	return all
}

func kinds(events []admin.Event) (all []string) {
	for _, e := range events {
		all = append(all, e.Kind())
	}
	return all
}

func TestEventsBelongToTheFaultThatIsOpen(t *testing.T) {
	path := filepath.Join(t.TempDir(), cluster.TimelineFile)
	line, err := openTimeline(path)
	if err != nil {
		t.Fatal(err)
	}
	at := time.Unix(1000, 0).UTC()
	for i, kind := range []string{"joined", admin.KindFault, "leader", admin.KindRecovered, "leader", admin.KindFault, "isr"} {
		if err := line.append(admin.EventJSON{At: at.Add(time.Duration(i) * time.Second), Kind: kind}.Event()); err != nil {
			t.Fatal(err)
		}
	}
	if err := line.close(); err != nil {
		t.Fatal(err)
	}
	again, err := openTimeline(path) // as a supervisor that starts while a fault is open
	if err != nil {
		t.Fatal(err)
	}
	defer again.close()
	for i, kind := range []string{"joined", admin.KindFault} {
		if err := again.append(admin.EventJSON{At: at.Add(time.Duration(10+i) * time.Second), Kind: kind}.Event()); err != nil {
			t.Fatal(err)
		}
	}
	type stamp struct {
		fault string
		since time.Duration
	}
	want := []stamp{{"", 0}, {"f1", 0}, {"f1", 1}, {"f1", 2}, {"", 0}, {"f2", 0}, {"f2", 1}, {"f2", 5}, {"f3", 0}}
	for i, e := range collect(t, cluster.ReadTimeline(path, 0)) {
		if got := (stamp{e.Fault, e.Since / time.Second}); got != want[i] {
			t.Errorf("event %d %s: %v, want %v", i, e.Kind(), got, want[i])
		}
	}
}

// Two faults are open. Events about neither of their nodes belong to the newer fault.
func TestEachEventBelongsToTheFaultOfItsNode(t *testing.T) {
	line, err := openTimeline(filepath.Join(t.TempDir(), cluster.TimelineFile))
	if err != nil {
		t.Fatal(err)
	}
	defer line.close()
	at := time.Unix(1000, 0).UTC()
	events := []admin.Event{
		{Subject: "broker-1", Detail: admin.Faulted{}},
		{Subject: "broker-2", Detail: admin.Faulted{}},
		{Subject: "broker-1", Detail: admin.Noted{Kind: "session"}},
		{Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 3}},
		{Subject: "orders/1", Detail: admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{3}}},
		{Subject: "broker-1", Detail: admin.Recovered{}},
		{Subject: "broker-1", Detail: admin.Noted{Kind: "joined"}},
		{Subject: "broker-2", Detail: admin.Faulted{}},
		{Subject: "broker-2", Detail: admin.Recovered{}},
		{Subject: "orders/1", Detail: admin.ISRChanged{}},
	}
	for i, e := range events {
		e.At = at.Add(time.Duration(i) * time.Second)
		if err := line.append(e); err != nil {
			t.Fatal(err)
		}
	}
	want := []string{"f1", "f2", "f1", "f1", "f2", "f1", "f2", "f3", "f3", ""}
	for i, e := range collect(t, cluster.ReadTimeline(line.file.Name(), 0)) {
		if e.Fault != want[i] {
			t.Errorf("event %d %s of %s: %q, want %q", i, e.Kind(), e.Subject, e.Fault, want[i])
		}
	}
}

// A supervisor that starts may observe a node that is well before it has read that the recovery is recorded.
func TestARecoveryIsRecordedOnce(t *testing.T) {
	line, err := openTimeline(filepath.Join(t.TempDir(), cluster.TimelineFile))
	if err != nil {
		t.Fatal(err)
	}
	defer line.close()
	for i, e := range []admin.Event{
		{Subject: "broker-2", Detail: admin.Faulted{}},
		{Subject: "broker-2", Detail: admin.Recovered{}},
		{Subject: "broker-1", Detail: admin.Faulted{}},
		{Subject: "broker-2", Detail: admin.Recovered{}},
		{Subject: "broker-1", Detail: admin.Noted{Kind: "joined"}},
	} {
		e.At = time.Unix(int64(1000+i), 0)
		if err := line.append(e); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for _, e := range collect(t, cluster.ReadTimeline(line.file.Name(), 0)) {
		got = append(got, e.Kind()+" "+e.Subject+" "+e.Fault)
	}
	if want := []string{"fault broker-2 f1", "recovered broker-2 f1", "fault broker-1 f2", "joined broker-1 f2"}; !slices.Equal(got, want) {
		t.Errorf("recorded %q, want %q", got, want)
	}
}

func TestAnIncompleteLineIsSkipped(t *testing.T) {
	path := filepath.Join(t.TempDir(), cluster.TimelineFile)
	torn := `{"at":"2026-01-01T00:00:00Z","kind":"joined","subject":"broker-1"}` + "\n" + `{"at":"2026-01-01T00:0`
	if err := os.WriteFile(path, []byte(torn), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := kinds(collect(t, cluster.ReadTimeline(path, 0))); !slices.Equal(got, []string{"joined"}) {
		t.Errorf("read %q", got)
	}
	line, err := openTimeline(path)
	if err != nil {
		t.Fatal(err)
	}
	defer line.close()
	if err := line.append(admin.Event{Detail: admin.ControllerChanged{}}); err != nil {
		t.Fatal(err)
	}
	if got := kinds(collect(t, cluster.ReadTimeline(path, 0))); !slices.Equal(got, []string{"joined", "controller"}) {
		t.Errorf("read %q", got)
	}
	if got := kinds(collect(t, cluster.ReadTimeline(path, -1))); !slices.Equal(got, []string{"controller"}) {
		t.Errorf("the last one: %q", got)
	}
}

func TestAReaderFollowsTheTimeline(t *testing.T) {
	line, err := openTimeline(filepath.Join(t.TempDir(), cluster.TimelineFile))
	if err != nil {
		t.Fatal(err)
	}
	defer line.close()
	if err := line.append(admin.Event{Detail: admin.Noted{Kind: "first"}}); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var got []string
	for e, err := range line.follow(ctx, nil, 0) {
		if err != nil {
			t.Fatal(err)
		}
		if got = append(got, e.Kind()); len(got) == 3 {
			break
		}
		if err := line.append(admin.Event{Detail: admin.Noted{Kind: "next"}}); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(got, []string{"first", "next", "next"}) {
		t.Errorf("%q", got)
	}
}

func FuzzEventReader(f *testing.F) {
	f.Add([]byte(`{"kind":"isr"}` + "\n\n{}\n[1]\n{\"kind\""))
	f.Fuzz(func(t *testing.T, data []byte) {
		path := filepath.Join(t.TempDir(), cluster.TimelineFile)
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		n := 0
		for _, err := range cluster.ReadTimeline(path, 0) {
			if err != nil {
				t.Fatal(err)
			}
			n++
		}
		if n > bytes.Count(data, []byte("\n")) {
			t.Errorf("%d events in %q", n, data)
		}
	})
}

func TestATimelineOfANewerReleaseIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), cluster.TimelineFile)
	if err := os.WriteFile(path, []byte(`{"kind":"fault"}`+"\n"+`{"format":99,"kind":"fault"}`+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := openTimeline(path); err == nil || !strings.Contains(err.Error(), "the timeline: a newer version of kdrill wrote") {
		t.Errorf("%v", err)
	}
}

func TestAnEventBelongsToAnEarlierFaultOfItsNodeOrToTheNewest(t *testing.T) {
	second := func(n int64) time.Time { return time.Unix(1000+n, 0) }
	var line timeline
	line.track(admin.Event{At: second(1), Fault: "f1", Subject: "broker-1", Detail: admin.Faulted{Verb: "kill"}})
	line.track(admin.Event{At: second(3), Fault: "f2", Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}})
	for name, test := range map[string]struct {
		event admin.Event
		want  string
	}{
		"its node":             {admin.Event{At: second(5), Subject: "broker-1"}, "f1"},
		"its old leader":       {admin.Event{At: second(5), Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 3}}, "f1"},
		"another node":         {admin.Event{At: second(5), Subject: "broker-3"}, "f2"},
		"before its own fault": {admin.Event{At: second(2), Subject: "broker-2"}, "f1"},
		"before all faults":    {admin.Event{At: second(0), Subject: "broker-1"}, ""},
	} {
		if got, _ := line.faultOf(test.event); got.Fault != test.want {
			t.Errorf("%s: got %q, want %q", name, got.Fault, test.want)
		}
	}
}

func TestTheNextSupervisorFindsOpenFaultsAndExits(t *testing.T) {
	path := filepath.Join(t.TempDir(), cluster.TimelineFile)
	const events = `{"kind":"fault","subject":"broker-1","fault":"f1"}` + "\n" + `{"kind":"exit","subject":"broker-1"}` + "\n"
	if err := os.WriteFile(path, []byte(events), 0o600); err != nil {
		t.Fatal(err)
	}
	line := timeline{path: path}
	if err := line.readFaults(); err != nil || !line.isOpen("f1") || len(line.earlierChanges) != 1 {
		t.Errorf("got %v and %v: %v", line.faults, line.earlierChanges, err)
	}
}
