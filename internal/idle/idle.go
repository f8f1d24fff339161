// Package idle limits an idle process to one processor.
//
// With more, Go's runtime wakes a second thread for each goroutine that becomes ready. That causes a third of the wake-ups of an idle
// cluster. The limit ends at once when the process reports work, and otherwise when its processor time in a second shows work. The
// environment variable GOMAXPROCS takes precedence.
//
// A Limiter is safe for concurrent use. A process has at most one.
package idle

import (
	"context"
	"io"
	"os"
	"runtime"
	"sync"
	"syscall"
	"time"

	"kdrill/internal/sleep"
)

const (
	checkInterval = time.Second
	idleChecks    = 5 // idle intervals in a row before the limit begins
)

// The processor time in a second up to which a process is idle.
const (
	NodeCPU    = 20 * time.Millisecond
	ConsoleCPU = 100 * time.Millisecond // it reads the cluster in bursts
)

// Limiter sets and lifts the limit.
type Limiter struct {
	maxIdleCPU time.Duration

	mu            sync.Mutex
	idleIntervals int // in a row
}

// Start returns a limiter that watches the process until ctx ends.
func Start(ctx context.Context, maxIdleCPU time.Duration) *Limiter {
	l := &Limiter{maxIdleCPU: maxIdleCPU}
	if os.Getenv("GOMAXPROCS") == "" {
		go l.watch(ctx)
	}
	return l
}

func (l *Limiter) watch(ctx context.Context) {
	defer l.NoteWork()
	var before time.Duration
	for sleep.For(ctx, sleep.UntilMultiple(checkInterval)) == nil {
		var usage syscall.Rusage
		if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
			return
		}
		total := time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		l.noteInterval(total - before)
		before = total
	}
}

func (l *Limiter) noteInterval(cpu time.Duration) {
	if cpu > l.maxIdleCPU {
		l.NoteWork()
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.idleIntervals++
	if l.idleIntervals == idleChecks {
		runtime.GOMAXPROCS(1)
	}
}

// NoteWork returns all processors to the process.
func (l *Limiter) NoteWork() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.idleIntervals >= idleChecks {
		runtime.SetDefaultGOMAXPROCS()
	}
	l.idleIntervals = 0
}

// WatchLog returns a log whose lines count as work. Nodes log each step of a failover, and nothing while they are idle.
func (l *Limiter) WatchLog(log io.Writer) io.Writer { return watchedLog{l, log} }

type watchedLog struct {
	limiter *Limiter
	log     io.Writer
}

func (w watchedLog) Write(line []byte) (int, error) {
	w.limiter.NoteWork()
	return w.log.Write(line)
}
