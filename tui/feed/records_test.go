package feed

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// faultAt returns the failure of a kill some seconds before now. It is open unless it took some time.
func faultAt(ago, took time.Duration) failure.Failure {
	c := uitest.CourseOf(admin.Event{At: uitest.Now.Add(-ago), Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}})
	if took > 0 {
		c.End.At = c.Event.At.Add(took)
	}
	return uitest.Failure(uitest.Snapshot(), c)
}

func TestOnlyFinishedFailuresAreKeptAndEachOnce(t *testing.T) {
	finished, open := faultAt(time.Hour, time.Second), faultAt(time.Hour, 0)
	for name, test := range map[string]struct {
		old, next failure.Failure
		want      int
	}{
		"another fault":       {finished, faultAt(time.Minute, 0), 2},
		"no fault":            {finished, failure.Failure{}, 2},
		"the same fault":      {finished, finished, 1},
		"an outdated version": {open, faultAt(time.Minute, 0), 1},
	} {
		d := contract.Data{Failures: []failure.Failure{test.old}}
		if addFailure(&d, test.next); len(d.Failures) != test.want {
			t.Errorf("%s: %d failures, want %d", name, len(d.Failures), test.want)
		}
	}
}

func TestAnUnchangedFailureIsKnownUntilTheLatestStatus(t *testing.T) {
	f, status := New(Config{Data: uitest.Empty()}), uitest.Status()
	if err := recovery.Publish(faultAt(time.Minute, 0), status); err != nil {
		t.Fatal(err)
	}
	later := *status
	later.FaultsAt = uitest.Now.Add(time.Second)
	f.AddStatus(status)
	f.AddStatus(&later)
	if got := f.Newest().Failure().AsOf; !got.Equal(later.FaultsAt) {
		t.Errorf("it is known until %v, want %v", got, later.FaultsAt)
	}
}

func showing(s failure.Failure) *Feed {
	f := New(Config{Data: uitest.Empty()})
	f.SetTime(uitest.Now)
	f.data.Failures = []failure.Failure{s}
	return f
}

func (f *Feed) showNowAsRecorded() {
	s := uitest.Snapshot()
	s.At = uitest.Now
	f.showRecorded(recording.Past{Moment: recording.Moment{Snapshot: s}}, f.data.Failure(), false)
}

func TestTheScreenCountsOnlyWhileTheClusterIsAboutToAct(t *testing.T) {
	electing := uitest.Troubles(uitest.Snapshot().Without(admin.Missing{ID: 2, Broker: true}), uitest.Fault()[0].At, time.Time{})
	for name, test := range map[string]struct {
		change func(*uitest.Course)
		spans  failure.Spans
		want   bool
	}{
		"an election is due":     {func(*uitest.Course) {}, electing, true},
		"it is over":             {func(c *uitest.Course) { c.End.At = uitest.Now }, electing, false},
		"it began long ago":      {func(c *uitest.Course) { c.Event.At = uitest.Now.Add(-time.Hour) }, electing, false},
		"it waits for a restart": {func(c *uitest.Course) { c.Gone, c.Led = time.Second, 2*time.Second }, nil, false},
		"a session times out": {func(c *uitest.Course) {
			c.Event.Subject, c.Group, c.Session = "reader-1", "g",
				time.Minute
		}, nil, true},
	} {
		c := uitest.CourseOf(uitest.Fault()[0])
		test.change(&c)
		if got := showing(uitest.With(uitest.Failure(uitest.Snapshot(), c), test.spans...)).IsCounting(); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}

	f := showing(faultAt(time.Second, 0))
	if f.showNowAsRecorded(); f.IsCounting() {
		t.Error("a recorded moment counts")
	}
}

func TestOnlyOpenFaultsAreNamed(t *testing.T) {
	for took, want := range map[time.Duration]string{0: "broker-2 killed", time.Second: ""} {
		if got := showing(faultAt(time.Minute, took)).OpenFaults(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestARecordedResultIsNeverDismissed(t *testing.T) {
	f := showing(faultAt(time.Minute, time.Second))
	f.Dismiss()
	f.showNowAsRecorded()
	if f.Dismiss() || f.visible(uitest.Now).IsZero() {
		t.Error("the recorded moment has lost its result")
	}
}

func TestTheSummaryOfADrillStaysUntilTheNextFault(t *testing.T) {
	for name, test := range map[string]struct {
		ended time.Time
		want  bool
	}{
		"a fault of the running drill": {time.Time{}, true},
		"a fault before its end":       {uitest.Now, true},
		"a later fault":                {uitest.Now.Add(-time.Hour), false},
	} {
		f := showing(faultAt(time.Minute, 0))
		f.AddRun(play.Run{Began: uitest.Now.Add(-2 * time.Hour), Ended: test.ended})
		if f.FollowFault(); f.Shown().ShowsDrill != test.want {
			t.Errorf("%s: the drill is shown: %t", name, !test.want)
		}
	}
}
