package feed

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/contract"
)

// resultTime is how long the result is visible after the last recovery.
const resultTime = 3 * time.Minute

// maxFailures limits the memory of a console.
const maxFailures = 32

// addFailure takes the latest version of the present failure. It leaves out the faults that have no times to show.
func addFailure(d *contract.Data, f failure.Failure) {
	if isMeasured := func(one *failure.Fault) bool { return one.End().Unmeasured == "" }; len(f.Where(isMeasured).Faults) < len(f.Faults) {
		f = f.Where(isMeasured)
	}
	all := slices.DeleteFunc(slices.Clone(d.Failures), func(old failure.Failure) bool {
		return old.IsZero() || old.IsOpen() || old.Begin().Equal(f.Begin())
	})
	d.Failures = append(all[max(len(all)-maxFailures, 0):], f)
}

// readFailure takes the failure of the supervisor. It parses the spans only if they have changed.
func (f *Feed) readFailure(before, s *cluster.Status) {
	d := f.Newest()
	if before == nil || len(s.Spans) == 0 || !bytes.Equal(before.Spans, s.Spans) {
		addFailure(d, recovery.Of(s))
		return
	}

	known := d.Failure()
	known.AsOf = s.FaultsAt
	if !reflect.DeepEqual(before.LatestFaults, s.LatestFaults) {
		known.Faults = s.LatestFaults
	}
	addFailure(d, known)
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
		for _, one := range append(f.ledger.Ended(), f.ledger.Failure()) {
			addFailure(d, one)
		}
	}, func() { f.ledger, d.Failures = recovery.Ledger{}, nil })
}

// visible returns the shown failure, unless its results are old or dismissed.
func (f *Feed) visible(now time.Time) failure.Failure {
	s := f.data.Failure()
	isDismissed := f.recorded() == nil && !s.End().After(f.dismissed)
	if !s.IsOpen() && (isDismissed || now.Sub(s.End()) > resultTime) {
		return failure.Failure{}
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
	now, present := f.data.Now, f.data.Failure()
	isRunning := slices.ContainsFunc(present.Spans, func(s failure.Span) bool {
		return s.IsOpen() && (s.IsTransient || s.State == failure.CatchingUp || s.State == failure.NoReader)
	})
	return f.recorded() == nil && slices.ContainsFunc(failure.TargetsOf(present.Faults), func(t *failure.Target) bool {
		return t.IsOpen() && now.Sub(t.Event.At) < time.Minute && (isRunning || t.IsOfFollower || impact.SessionLeft(present, t, now) > 0)
	})
}

// OpenFaults names the open faults: broker-2 killed, broker-3 paused. It is empty if there is none.
func (f *Feed) OpenFaults() string {
	var all []string
	for _, one := range f.data.Failure().Faults {
		if one.IsOpen() {
			all = append(all, impact.What(&one))
		}
	}
	return strings.Join(all, ", ")
}
