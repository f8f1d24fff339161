package lookback

import (
	"math"
	"slices"
	"time"

	"kdrill/admin"
)

// A comparison needs the time of the change. The logs may also hold earlier, harmless changes, such as a burst or a restart, and these
// may be larger. So the size of a change does not select it. There are two searches:
//
// If a group has a backlog and its commits are known, the change is the beginning of that backlog; see [comparison.findOnset].
// While a group reads r records a second and w are written, its next record waits (1 - r/w) seconds longer each second. So the waits at
// its commits lie on a straight line, which reaches zero at the change. For example, a group slows from 24/s to 12/s at 12:00:00. Its
// records wait 15 s at 12:00:30, and 30 s at 12:01:00. The line through both points is zero at 12:00:00. An absorbed burst causes no
// wait, and the waits of a restart have ended, so neither is on that line.
//
// Otherwise the change is the latest clear one; see [findLastChange]. The past is cut where the mean rates on both sides differ most.
// The part after the cut is searched again, until it has no clear change. For example, a burst and a later stop give cuts at the
// beginning of the burst, at its end, and at the stop.
//
// "Before" is then the time just before the change, and "now" is the last minute.

// The periods of a comparison.
const (
	leastSpan  = 30 * time.Second
	beforeSpan = 45 * time.Second
	nowSpan    = time.Minute
	// gridStep is the distance of the times that the searches try.
	gridStep = 5 * time.Second
	// blur is the time on each side of a change that no rate includes, because the time of the change is not exact.
	blur = finestStep
)

// split divides the known past at a change. If that is near the beginning, there is no time before.
type split struct {
	known span
	at    time.Time
}

func (s split) before() span {
	return span{latest(s.known.from, s.at.Add(-beforeSpan)), s.at.Add(-blur)}
}

func (s split) now() span {
	length := min(max(s.known.to.Sub(s.at)-blur, leastSpan), nowSpan)
	return span{s.known.to.Add(-length), s.known.to}
}

var unknownRates = admin.Rates{Before: -1, Now: -1}

// rates compares both sides.
func (s split) rates(measure meter) admin.Rates {
	if s.at.Sub(s.known.from) < leastSpan {
		return admin.Rates{Before: -1, Now: measure(s.now())}
	}
	return compareSpans(measure, s.before(), s.now())
}

// compareSpans measures two periods. A change must exceed a share of the rate, and what chance does to small numbers.
func compareSpans(measure meter, before, now span) admin.Rates {
	const share, deviations = 0.25, 3
	r := admin.Rates{Before: measure(before), Now: measure(now)}
	higher := max(r.Before, r.Now)
	chance := deviations * math.Sqrt(higher/min(now.seconds(), nowSpan.Seconds()))
	if min(r.Before, r.Now) >= 0 && math.Abs(r.Now-r.Before) > max(share*higher, chance) {
		r.Direction = int(math.Copysign(1, r.Now-r.Before))
	}
	return r
}

// findLastChange returns the latest clear change of any meter. Without one, it returns the greatest difference.
func findLastChange(known span, meters ...meter) split {
	last := split{known, findCut(known, meters)}
	for last.at.After(known.from) {
		rest := span{last.at, known.to}
		at := findCut(rest, meters)
		isClear := func(measure meter) bool {
			return compareSpans(measure, span{rest.from, at}, span{at, rest.to}).Direction != 0
		}
		if at.Equal(rest.from) || !slices.ContainsFunc(meters, isClear) {
			break
		}
		last.at = at
	}
	if last.isLate(meters) {
		last.at = known.from
	}
	return last
}

// isLate reports whether a change precedes the earliest possible cut, because the rates just before that cut are already those of now.
func (s split) isLate(meters []meter) bool {
	if s.at.Sub(s.known.from) >= leastSpan+gridStep {
		return false
	}
	justBefore := span{s.at.Add(-leastSpan / 2), s.at}
	return !slices.ContainsFunc(meters, func(measure meter) bool { return compareSpans(measure, justBefore, s.now()).Direction != 0 })
}

// findCut returns the time at which the mean rates on both sides differ most, or the beginning if the period is too short. The
// difference is weighted as in a t-test, because the mean of a short side varies more by chance.
func findCut(in span, meters []meter) time.Time {
	best := in.from
	highest := -1.0
	for at := in.to.Add(-leastSpan); at.Sub(in.from) >= leastSpan; at = at.Add(-gridStep) {
		before := span{in.from, at}
		after := span{at, in.to}
		var difference float64
		for _, measure := range meters {
			if was, is := measure(before), measure(after); min(was, is) >= 0 {
				difference += math.Abs(is - was)
			}
		}
		if score := difference * math.Sqrt(before.seconds()*after.seconds()/in.seconds()); score > highest {
			best = at
			highest = score
		}
	}
	return best
}

// findOnset returns when the backlogs of some partitions began, or zero if most of them are older than the known past.
func (c *comparison) findOnset(late flows) time.Time {
	onsets := make([]time.Time, len(late))
	for i, f := range late {
		onsets[i] = c.onsetOf(f)
	}
	slices.SortFunc(onsets, time.Time.Compare)
	return onsets[len(onsets)/2]
}

// onsetOf returns when the waits in a partition began to grow, or zero if that is unknown.
func (c *comparison) onsetOf(f *flow) time.Time {
	const minSlope = 0.1 // a flatter line belongs to a backlog that came at once
	if len(f.writes) == 0 {
		return time.Time{}
	}
	wasLate := func(p progress) bool { return f.writes.WaitAt(p.at, p.offset) >= toleratedWait }
	next := len(f.commits) // the first commit of the present backlog
	for next > 0 && wasLate(f.commits[next-1]) {
		next--
	}
	if next == 0 || !f.writes.Covers(f.commits[next-1].at) {
		return time.Time{}
	}
	keptUp := f.commits[next-1]
	if keptUp.offset < f.writes[0].End { // its record is older than the known writes, so it may have waited
		return time.Time{}
	}
	if next == len(f.commits) { // it has stopped
		return latest(keptUp.at, f.writes.TimeOf(keptUp.offset))
	}
	first := f.commits[next]
	if first.offset < keptUp.offset { // it has gone back
		return first.at
	}
	second := f.progressAt(first.at.Add(max(nowSpan, 2*c.past.CommitEvery)))
	if second == first && next > 1 {
		first, second = keptUp, first
	}
	wait := f.writes.WaitAt(first.at, first.offset)
	slope := (f.writes.WaitAt(second.at, second.offset) - wait).Seconds() / second.at.Sub(first.at).Seconds()
	if second == first || slope < minSlope {
		slope = 1
	}
	return first.at.Add(-time.Duration(float64(wait) / min(slope, 1)))
}
