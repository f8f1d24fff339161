// Package alarm has a timer for work that an idle process repeats several times a second.
//
// A timer of Go's runtime wakes the poller twice and the monitor thread twice, and the monitor even if the timer was stopped. On Linux,
// [System] is a timer of the kernel instead. It wakes the poller once when it expires, and no thread when it is postponed.
//
// The caller must not use an alarm concurrently. Each call of its function has its own goroutine.
package alarm

import "time"

// Alarm calls a function. A call that has just become due can still follow Set or Close.
type Alarm interface {
	// Set schedules one call, and cancels the previous one.
	Set(after time.Duration)
	Close()
}

// Runtime returns an alarm that uses the timers of Go's runtime. It works with testing/synctest.
func Runtime(ring func()) Alarm { return &runtimeAlarm{ring: ring} }

type runtimeAlarm struct {
	ring  func()
	timer *time.Timer
}

// Set replaces the timer. After a Reset, the poller would still wake up at the former time.
func (a *runtimeAlarm) Set(after time.Duration) {
	a.Close()
	a.timer = time.AfterFunc(after, a.ring)
}

func (a *runtimeAlarm) Close() {
	if a.timer != nil {
		a.timer.Stop()
	}
}
