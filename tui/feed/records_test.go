package feed

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// faultAt returns the story of a kill some seconds before now. It is open unless it took some time.
func faultAt(ago, took time.Duration) recovery.Story {
	c := recovery.Clock{Broker: 2, Fault: admin.Event{At: uitest.Now.Add(-ago), Kind: admin.KindFault, Subject: "broker-2", New: "kill"}}
	if took > 0 {
		c.OverAt = c.Fault.At.Add(took)
	}
	return recovery.Tell([]recovery.Clock{c}, outage.History{}, nil, uitest.Now)
}

func TestOnlyFinishedStoriesAreKeptAndEachOnce(t *testing.T) {
	finished, open := faultAt(time.Hour, time.Second), faultAt(time.Hour, 0)
	for name, test := range map[string]struct {
		old, next recovery.Story
		want      int
	}{
		"another fault":       {finished, faultAt(time.Minute, 0), 2},
		"no fault":            {finished, recovery.Story{}, 2},
		"the same fault":      {finished, finished, 1},
		"an outdated version": {open, faultAt(time.Minute, 0), 1},
	} {
		d := contract.Data{Stories: []recovery.Story{test.old}}
		if addStory(&d, test.next); len(d.Stories) != test.want {
			t.Errorf("%s: %d stories, want %d", name, len(d.Stories), test.want)
		}
	}
}

func TestAnUnchangedStoryIsKnownUntilTheLatestStatus(t *testing.T) {
	f, status := New(Config{Data: uitest.Empty()}), uitest.Status()
	if err := faultAt(time.Minute, 0).Publish(status); err != nil {
		t.Fatal(err)
	}
	later := *status
	later.FaultsAt = uitest.Now.Add(time.Second)
	f.AddStatus(status)
	f.AddStatus(&later)
	if got := storyOf(f.Newest()).AsOf; !got.Equal(later.FaultsAt) {
		t.Errorf("it is known until %v, want %v", got, later.FaultsAt)
	}
}

func showing(s recovery.Story) *Feed {
	f := New(Config{Data: uitest.Empty()})
	f.SetTime(uitest.Now)
	f.data.Stories = []recovery.Story{s}
	return f
}

func (f *Feed) showNowAsRecorded() {
	s := uitest.Snapshot()
	s.At = uitest.Now
	f.showRecorded(recording.Past{Moment: recording.Moment{Snapshot: s}}, storyOf(&f.data), false)
}

func TestTheScreenCountsOnlyWhileTheClusterIsAboutToAct(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*recovery.Record)
		want   bool
	}{
		"an election is due":     {func(*recovery.Record) {}, true},
		"it is over":             {func(r *recovery.Record) { r.OverAt = uitest.Now }, false},
		"it began long ago":      {func(r *recovery.Record) { r.Fault.At = uitest.Now.Add(-time.Hour) }, false},
		"it waits for a restart": {func(r *recovery.Record) { r.Detected, r.Gone, r.Led, r.LedAgain = 1, 1, 2, r.ToLead }, false},
		"a session times out":    {func(r *recovery.Record) { r.Broker, r.Group, r.Empty, r.Session = -1, "g", true, time.Minute }, true},
	} {
		s := faultAt(5*time.Second, 0)
		s.Records[0].ToLead = 3
		test.change(&s.Records[0])
		if got := showing(s).IsCounting(); got != test.want {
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
