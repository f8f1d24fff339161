package observe

import "time"

// quietTimes are the times of the quiet pace.
type quietTimes struct {
	afterUse     time.Duration // the quick pace lasts this long after the start, or a key
	afterTrouble time.Duration
	ping         time.Duration
	round        time.Duration
}

// A ping and its deadline take less than 3 s. Rounds are less than a [history.QuarterMinute] apart, because the history of a group
// takes a longer time for a pause.
var defaultQuietTimes = quietTimes{
	afterUse:     100 * time.Second,
	afterTrouble: 30 * time.Second,
	ping:         1500 * time.Millisecond,
	round:        12 * time.Second,
}

// refreshKind is what an observer does in one refresh.
type refreshKind int

const (
	quickRefresh refreshKind = iota
	quietPing                // only check that the brokers answer
	quietRound               // read everything
	wakingRound              // the first refresh after the quiet pace
)

// quietPace decides when an observer reads less often. Its zero value never does.
type quietPace struct {
	quietTimes
	isQuiet    bool
	quickUntil time.Time
	roundAt    time.Time
}

func (p *quietPace) noteUse(at time.Time) { p.keepQuick(at.Add(p.afterUse)) }

func (p *quietPace) noteTrouble(at time.Time) { p.keepQuick(at.Add(p.afterTrouble)) }

func (p *quietPace) keepQuick(until time.Time) {
	if until.After(p.quickUntil) {
		p.quickUntil = until
	}
}

// allowsQuiet reports whether the quiet pace applies, and is slower than the interval of the quick one.
func (p *quietPace) allowsQuiet(now time.Time, interval time.Duration) bool {
	return interval < p.round && !now.Before(p.quickUntil)
}

// beginRefresh returns the kind of a refresh that begins now.
func (p *quietPace) beginRefresh(now time.Time, interval time.Duration) refreshKind {
	wasQuiet := p.isQuiet
	p.isQuiet = p.allowsQuiet(now, interval)
	switch {
	case !p.isQuiet && wasQuiet:
		return wakingRound
	case !p.isQuiet:
		return quickRefresh
	case wasQuiet && now.Sub(p.roundAt) < p.round-max(p.ping, interval)/2:
		return quietPing
	}
	p.roundAt = now
	return quietRound
}

// untilPing returns the time to the next quiet refresh. It ends at a multiple of the period, so that delays do not add up.
func (p *quietPace) untilPing(now time.Time, interval time.Duration) time.Duration {
	period := max(p.ping, interval)
	early := period / 20 // a timer that fires early must not fire twice
	return now.Add(period + early).Truncate(period).Sub(now)
}
