package impact

import (
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

const (
	// firstReadings is how long readings after a fault may still show the state before it.
	firstReadings = time.Second
	// longestTakeover is the gap that a new supervisor leaves.
	longestTakeover = 4 * time.Second
)

// watch says how much of a fault kdrill has seen.
type watch struct {
	isTooEarly        bool // the readings may be older than the fault, or the failover is still to come
	isBeginningUnseen bool // a gap, or the end of the watch, may hide the failover
	hasLongGap        bool
	isOutageCut       bool // a gap of any length hides the end of an outage
}

func watchOf(f failure.Failure, one *failure.Fault, outages failure.Outages) watch {
	t := one.Main()
	isYoung := f.AsOf.Sub(t.Event.At) < firstReadings
	failsOver := t.Event.Broker() >= 0 && CourseOf(t) <= fault.Controlled && !IsMarked(t)
	awaitsFailover := failsOver && !t.IsUndone && f.Detection(t).IsZero()

	gaps := f.Spans.In(failure.NotWatching).During(one.Begin().Add(firstReadings), one.End().At)
	hidesFailover := len(gaps.During(time.Time{}, t.Event.At.Add(max(t.Session, firstReadings)))) > 0
	hasDiedInGap := t.IsLate && cluster.VerbOf(t.Event) == cluster.OwnExit
	longest := gaps.Longest(f.AsOf)
	endsInGap := func(o failure.Outage) bool {
		return o.To.Latest.IsZero() && len(gaps.During(o.To.Earliest.Add(-firstReadings), o.To.Earliest.Add(firstReadings))) > 0
	}
	return watch{
		isOutageCut:       len(gaps) > 0 && slices.ContainsFunc(outages, endsInGap),
		isTooEarly:        t.IsOpen() && (isYoung || awaitsFailover),
		isBeginningUnseen: hidesFailover || hasDiedInGap || t.End.Unmeasured != "" && isYoung,
		hasLongGap:        longest != nil && longest.Length(f.AsOf).Likely > longestTakeover,
	}
}
