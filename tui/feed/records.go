package feed

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/contract"
)

// resultTime is how long the result is visible after the last recovery.
const resultTime = 3 * time.Minute

// maxStories limits the memory of a console.
const maxStories = 32

// addStory takes the latest version of the present story.
func addStory(d *contract.Data, s recovery.Story) {
	s = s.Where(func(r *recovery.Record) bool { return r.Abandoned == "" }) // it has no times to show
	all := slices.DeleteFunc(slices.Clone(d.Stories), func(old recovery.Story) bool {
		return old.IsZero() || old.IsOpen() || !s.IsZero() && old.Begin().Equal(s.Begin())
	})
	d.Stories = append(all[max(len(all)-maxStories, 0):], s)
}

// storyOf returns the open faults of some data with all that overlap, or else the latest ones.
func storyOf(d *contract.Data) recovery.Story {
	if n := len(d.Stories); n > 0 {
		return d.Stories[n-1]
	}
	return recovery.Story{}
}

// readStory takes the records of the supervisor. It parses them only if they have changed.
func (f *Feed) readStory(before, s *cluster.Status) {
	d := f.Newest()
	if isSame := before != nil && len(s.Story) > 0 && bytes.Equal(before.Story, s.Story); !isSame {
		addStory(d, recovery.StoryOf(s))
	} else if !s.FaultsAt.Equal(before.FaultsAt) {
		addStory(d, storyOf(d).KnownUntil(s.FaultsAt))
	}
}

// observe gives evidence to the console's own ledger, which runs only without a supervisor.
func (f *Feed) observe(all ...recovery.Evidence) {
	d := f.Newest()
	if d.Status != nil {
		return
	}

	analyse("the record of a fault", func() {
		for _, e := range all {
			e.Now = f.now
			f.ledger.Observe(e)
		}
		for _, s := range append(f.ledger.Ended(), f.ledger.Story()) {
			addStory(d, s)
		}
	}, func() { f.ledger, d.Stories = recovery.Ledger{}, nil })
}

// visible returns the shown story, unless its results are old or dismissed.
func (f *Feed) visible(now time.Time) recovery.Story {
	s := storyOf(&f.data)
	isDismissed := f.recorded() == nil && !s.End().After(f.dismissed)
	if !s.IsOpen() && (isDismissed || now.Sub(s.End()) > resultTime) {
		return recovery.Story{}
	}
	return s
}

// Dismiss hides the results of faults, and reports whether there were any.
func (f *Feed) Dismiss() bool { return f.recorded() == nil && f.dismiss(f.data.Now) }

func (f *Feed) dismiss(now time.Time) bool {
	s := f.visible(now)
	f.dismissed = now
	return !s.IsZero() && !s.IsOpen()
}

// IsCounting reports whether a time on the screen changes every tenth of a second.
func (f *Feed) IsCounting() bool {
	now := f.data.Now
	return f.recorded() == nil && slices.ContainsFunc(storyOf(&f.data).Records, func(r recovery.Record) bool {
		return r.Open() && now.Sub(r.Fault.At) < time.Minute && (r.Left(now) > 0 || !r.AwaitsUser())
	})
}

// OpenFaults names the open faults: broker-2 killed, broker-3 paused. It is empty if there is none.
func (f *Feed) OpenFaults() string {
	var all []string
	for _, r := range storyOf(&f.data).Records {
		if r.Open() {
			all = append(all, r.What())
		}
	}
	return strings.Join(all, ", ")
}
