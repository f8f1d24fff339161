// Package background starts all concurrent work of the console, the supervisor and the commands. It decides what a panic costs:
//
//	the work                                   starts with     a panic
//	a part of its caller's job                 [Group]         continues in the caller
//	runs beside its caller                     [Go], [Tasks]   ends the process
//	an analysis, a screen or another extra     [Contain]       is an error
//	an extra that runs until the end           [Retry]         starts it again later
//
// Code that changes a cluster defers [Changing], so that the message of a panic says what may still be running.
//
// Each panic leaves a file with its stack. Tests contain no panic, because that would hide bugs; see [ModeVariable].
//
// Everything is safe for concurrent use.
package background

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/internal/sleep"
)

// Contain calls f, and returns a [*Panic] if it panics. part names the work for the user, such as "the screen Topics".
func Contain(part string, f func()) error {
	p := catch(f)
	if p == nil {
		return nil
	}
	p.report(part)
	remember(p)
	return p
}

// Retry calls f again after each panic, until it returns or ctx ends.
func Retry(ctx context.Context, part string, f func()) {
	const recoveredAfter = 10 * time.Minute
	for failures := 1; ; failures++ {
		begun := time.Now()
		if Contain(part, f) == nil {
			return
		}
		if time.Since(begun) > recoveredAfter {
			failures = 1
		}
		if sleep.For(ctx, Pause(failures)) != nil {
			return
		}
	}
}

// Pause returns the time until the next attempt after some panics in a row. It doubles from a second to about a minute, because an
// attempt may cost a broker requests.
func Pause(failures int) time.Duration {
	const maxDoublings = 6
	return time.Second << min(max(failures-1, 0), maxDoublings)
}

// Go runs f beside its caller. A panic ends the process.
func Go(f func()) { go runOrCrash(f) }

func runOrCrash(f func()) {
	if p := catch(f); p != nil {
		crash(p)
	}
}

func crash(p *Panic) {
	p.addRemains(runningChanges()...)
	p.report("the program")
	panic(p.Error() + "\n\n" + p.stack)
}

// Tasks is [Go] for work whose end the owner awaits. The zero value is ready.
type Tasks struct{ running sync.WaitGroup }

// Go runs f beside its caller. A panic ends the process.
func (t *Tasks) Go(f func()) { t.running.Go(func() { runOrCrash(f) }) }

// Include counts the caller as a task, until it calls end.
func (t *Tasks) Include() (end func()) {
	t.running.Add(1)
	return t.running.Done
}

// Wait returns when all tasks have ended.
func (t *Tasks) Wait() { t.running.Wait() }

// Group runs the parts of a job at the same time. The zero value is ready.
type Group struct {
	running sync.WaitGroup
	first   atomic.Pointer[Panic]
}

// deadlockAfter is how long a panic waits for Wait. The part may have died with a lock that the others need.
const deadlockAfter = time.Minute

// Go starts a part.
func (g *Group) Go(f func()) {
	g.running.Go(func() {
		p := catch(f)
		if p == nil || !g.first.CompareAndSwap(nil, p) {
			return
		}
		time.AfterFunc(deadlockAfter, func() {
			if g.first.CompareAndSwap(p, nil) {
				crash(p)
			}
		})
	})
}

// Wait returns when all parts have ended. If one has panicked, Wait continues that panic.
func (g *Group) Wait() {
	g.running.Wait()
	if p := g.first.Swap(nil); p != nil {
		panic(p)
	}
}
