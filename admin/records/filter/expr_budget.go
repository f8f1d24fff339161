package filter

import (
	"context"
	"fmt"
	"runtime"
	"runtime/metrics"
	"time"

	"golang.org/x/sys/unix"
)

// maxProcessorTime limits the work of an expression for one record, so that an endless one does not stop the reading.
const maxProcessorTime = time.Second

const (
	stepsPerCheck = 32
	// unmeasuredTime is the elapsed time before the processor's clock is started. Most records need far less, and so no system call.
	unmeasuredTime = 20 * time.Millisecond
)

// heapPerByte relates the limit for the growth of the heap to the one for sizes. For a small record, it allows 128 MB.
const heapPerByte = 128

var (
	errTooSlow       = fmt.Errorf("it takes more than %v of processor time", maxProcessorTime)
	errTooMuchMemory = fmt.Errorf("it takes more than %d MB of memory", maxSizeFor(0)*heapPerByte>>20)
)

// budget is the context of one run of gojq, which calls Done before each of its steps, on the goroutine of its caller. A timer would also
// count the time in which the process is suspended or waits for a core, so a budget reads the clock of the thread instead.
type budget struct {
	context.Context
	maxSize    int // see [maxSizeFor]
	steps      int
	firstCheck time.Time

	isMeasuring bool          // the goroutine is locked to its thread
	usedBefore  time.Duration // by that thread
	heapBefore  int
	heapReadAt  time.Duration // since firstCheck

	done chan struct{} // nil until a limit is reached
	err  error
}

// Done implements [context.Context].
func (b *budget) Done() <-chan struct{} {
	if b.steps++; b.steps%stepsPerCheck != 0 || b.err != nil {
		return b.done
	}
	if b.err = b.check(); b.err != nil {
		b.done = make(chan struct{})
		close(b.done)
	}
	return b.done
}

// Err implements [context.Context].
func (b *budget) Err() error { return b.err }

func (b *budget) check() error {
	if b.firstCheck.IsZero() {
		b.firstCheck = time.Now()
		return nil
	}

	switch elapsed := time.Since(b.firstCheck); {
	case elapsed < unmeasuredTime:
	case !b.isMeasuring:
		runtime.LockOSThread()
		b.isMeasuring = true
		b.usedBefore, b.heapBefore = threadTime(), liveHeap()
	case elapsed >= maxProcessorTime && threadTime()-b.usedBefore > maxProcessorTime:
		return errTooSlow
	case elapsed-b.heapReadAt > time.Millisecond:
		b.heapReadAt = elapsed
		if liveHeap()-b.heapBefore > b.maxSize*heapPerByte {
			return errTooMuchMemory
		}
	}
	return nil
}

// liveHeap returns the bytes that survived the last collection. It reveals values that no guard has seen yet, such as those of an
// unfinished array. Go has no such figure for one goroutine.
func liveHeap() int {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return int(sample[0].Value.Uint64())
}

func (b *budget) release() {
	if b.isMeasuring {
		runtime.UnlockOSThread()
	}
}

// threadTime returns the processor time of the current thread. On a system without that clock, it returns the elapsed time.
func threadTime() time.Duration {
	var used unix.Timespec
	if unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used) != nil {
		return time.Duration(time.Now().UnixNano())
	}
	return time.Duration(used.Nano())
}
