package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
)

// Past is what a recording knows of some faults.
type Past struct {
	Outages outage.History
	Clocks  []Clock // of the faults that overlap at its end
	Answers Answers
}

// Rebuild reads a recording from the first of some faults until a time. The list of faults, drills, replays and a console on a recorded
// cluster all get their spans here, so that they divide an outage alike.
func Rebuild(r recording.Source, faults []Clock, until time.Time) (past Past, err error) {
	from := faults[0].Fault.At
	if faults[0].Late {
		from = from.Add(-outage.BeforeLeaving)
	}

	var parsed string
	past.Outages, err = fault.Rebuild(r, from, until, func(status *cluster.Status) {
		if status != nil && string(status.Faults) != parsed {
			parsed = string(status.Faults)
			clocks := Clocks(status)
			past.Clocks, past.Answers = Remember(past.Clocks, clocks), past.Answers.With(clocks)
		}
	})
	return past, err
}

// lateEnd is how long after a recovery the recording is read. A recovery is dated back, and its answer may still be revised.
const lateEnd = 10 * time.Second

// Recorded returns the outages during some faults with the supervisor's answers, and whether a recording has them from beginning to end.
func Recorded(r recording.Source, together []Clock, now time.Time) (h outage.History, answers Answers, isWhole bool) {
	var end time.Time
	for _, c := range together {
		end = later(end, cmp.Or(c.OverAt, now))
	}
	from := together[0].Fault.At
	until := slices.MinFunc([]time.Time{end.Add(lateEnd), now}, time.Time.Compare)
	past, err := Rebuild(r, together, until)
	h, answers = past.Outages, past.Answers
	endsEarly := end.Before(now) && end.Sub(h.To) > lateEnd
	if err != nil || h.From.IsZero() || h.From.After(from) || endsEarly && len(h.Open().Spans) > 0 {
		return outage.History{}, answers, false
	}
	if isFresh := end.Before(now) && now.Sub(end) < lateEnd; isFresh && h.To.Sub(end).Abs() < outage.NotablyUnknown {
		h = h.EndedAt(later(end, h.To)) // the snapshot that shows the recovery may not be recorded yet
	}
	return h, answers, true
}

// maxRemembered limits the faults that have ended while another one stays open.
const maxRemembered = 64

// Remember returns the supervisor's current clocks, with the known ones that it has dropped although they overlap with those. Without
// them, a fault would get the blame for the effects of another one.
func Remember(known, current []Clock) []Clock {
	all := slices.Clone(current)
	next := slices.IndexFunc(current, func(c Clock) bool { return !slices.ContainsFunc(known, c.isSame) })
	for _, c := range known {
		if slices.ContainsFunc(current, c.isSame) || c.Open() && next < 0 {
			continue
		}
		if c.Open() {
			c.OverAt = current[next].Fault.At.Add(1) // so that they overlap
			c.IsReplaced = true
		}
		c.Interruptions = Interruptions{} // nothing would end them
		c.isDropped = true
		all = append(all, c)
	}
	if len(all) == len(current) || len(current) == 0 {
		return current
	}
	slices.SortStableFunc(all, func(a, b Clock) int { return a.Fault.At.Compare(b.Fault.At) })
	begin := Overlapping(all)[0].Fault.At
	excess := len(all) - len(current) - maxRemembered
	return slices.DeleteFunc(all, func(c Clock) bool {
		if c.isDropped {
			excess--
		}
		return c.isDropped && (c.Fault.At.Before(begin) || excess >= 0)
	})
}

func (c *Clock) isSame(other Clock) bool {
	return c.Fault.Subject == other.Fault.Subject && c.Fault.At.Equal(other.Fault.At)
}

// Overlapping returns the newest clock, with all that overlap with it or with each other. The clocks are sorted by their faults.
func Overlapping(clocks []Clock) []Clock {
	first := 0
	var end time.Time
	for i, c := range clocks {
		isLater := c.Fault.At.After(end) || c.Fault.At.Equal(end) && !c.Fault.At.Equal(clocks[first].Fault.At)
		if isLater && (i == 0 || !isSameCommand(&clocks[i-1], &clocks[i])) {
			first = i
		}
		if c.Open() {
			break
		}
		end = later(end, c.OverAt)
	}
	return clocks[first:]
}

// Period returns the fault as a possible cause of outages.
func (c *Clock) Period() outage.Fault {
	extent := fault.ExtentOf(c.Fault)
	f := outage.Fault{Nodes: []string{c.Fault.Subject}, From: c.Fault.At, To: c.OverAt, IsLate: c.Late, IsReplaced: c.IsReplaced}
	f.IsOfFollower, f.Partitions = c.IsOfFollower(), extent.Partitions
	if c.IsReplaced {
		f.To = f.To.Add(-atOnce) // the beginning of the next fault
	}
	if c.fault().Verb == cluster.Cut {
		f.Peers = extent.Peers
	}
	return f
}

// RevisedFor is how long after a recovery its answer may change. A broker that has just started can still turn out to be silent.
const RevisedFor = 5 * time.Second

// followOutages adds a snapshot to the history, and updates the answers if they may have changed.
func (t *Tracker) followOutages(seen, withoutMissing *admin.Snapshot, status *cluster.Status) {
	before := t.outages.History
	t.outages.Add(seen, withoutMissing, status)
	if !t.outages.HasSameSpans(before) { // so that the recording gives the same spans
		t.memory.noteChange(seen.At)
	}
	t.countLeaders()
	hasChanged := !t.outages.HasSameAnswers(before)
	isDue := func(c *Clock) bool {
		switch {
		case c.Open():
			return hasChanged || c.Answer == outage.Answer{} || t.hasNewIdleness(c)
		case t.outages.To.Sub(c.OverAt) < RevisedFor: // a later AsOf confirms the answer
			return hasChanged || t.outages.To.Unix() != before.To.Unix()
		}
		return hasChanged && c.Answer.IsOpen()
	}
	if slices.ContainsFunc(t.clocks, isDue) {
		t.updateAnswers()
	}
}

func (t *Tracker) hasNewIdleness(c *Clock) bool {
	i := t.published.index(c.Fault.At)
	return i >= 0 && t.published[i].Idleness != c.Idleness
}

// updateAnswers gives each clock the answer of its command.
func (t *Tracker) updateAnswers() {
	t.rememberCauses()
	accounts := Accounts(t.causes, t.outages.History)
	t.publish(accounts)
	for _, c := range t.clocks {
		for i := range accounts {
			if accounts[i].Includes(c) {
				c.Answer = accounts[i].Answer
			}
		}
	}
}

func (t *Tracker) rememberCauses() {
	current := make([]Clock, len(t.clocks))
	for i, c := range t.clocks {
		current[i] = *c
	}
	t.causes = Remember(t.causes, current)
}
