package waits

import (
	"time"

	"kdrill/admin"
)

// absence is a time in which a broker cannot serve.
type absence struct {
	from        time.Time // zero if only the end of the session is known
	to          time.Time // zero while it lasts
	hasExited   bool
	isStarting  bool // it may wait for its old session, so a later event can move the end
	hasCaughtUp bool
}

// covers reports whether an effect at a time may belong to the absence. Effects can be reported shortly after its end.
func (a absence) covers(at time.Time) bool { return a.to.IsZero() || at.Sub(a.to) <= admin.Polled }

// absences are those of one broker, the oldest first.
type absences []absence

// with returns the absences after an event of the broker.
func (all absences) with(e *admin.Event) absences {
	latest := &absence{to: e.At, hasCaughtUp: true}
	if len(all) > 0 {
		latest = &all[len(all)-1]
	}
	isCurrent := latest.isStarting || !latest.hasCaughtUp && latest.covers(e.At)
	isFailure := e.Kind() == admin.KindExit || e.Kind() == admin.KindPaused
	serves := e.Kind() == admin.KindJoined || e.Kind() == admin.KindResumed || latest.isStarting && e.AnswersAgain()
	switch {
	case e.Kind() == admin.KindSession && !isCurrent:
		return append(all, absence{})
	case e.Kind() == admin.KindSession && latest.isStarting:
		latest.to = time.Time{}
	case isFailure && !latest.to.IsZero():
		return append(all, absence{from: e.At, hasExited: e.Kind() == admin.KindExit})
	case isFailure:
		latest.hasExited = e.Kind() == admin.KindExit
		latest.isStarting = false
	case e.Kind() == admin.KindFault:
		latest.isStarting = false
	case isCurrent && (serves || e.Kind() == admin.KindStarted):
		latest.to = e.At
		latest.isStarting = !serves
	}
	return all
}

// explaining returns the absence that an effect at a time belongs to.
func (all absences) explaining(effect time.Time) (absence, bool) {
	if n := len(all); n > 0 && !all[n-1].hasCaughtUp && all[n-1].covers(effect) {
		return all[n-1], true
	}
	return absence{}, false
}

// isDown reports whether the process is known to be dead or paused.
func (all absences) isDown() bool {
	n := len(all)
	return n > 0 && !all[n-1].from.IsZero() && all[n-1].to.IsZero() && !all[n-1].isStarting
}

// endWithCatchUp notes that the broker has entered an ISR. After its return, that separates later effects from its absence.
func (all absences) endWithCatchUp() {
	if n := len(all); n > 0 && !all[n-1].to.IsZero() {
		all[n-1].hasCaughtUp = true
		all[n-1].isStarting = false
	}
}
