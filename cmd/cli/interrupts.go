package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"kdrill/internal/background"
)

// editors counts the editors that have the terminal. Their ctrl+c also reaches kdrill.
var editors atomic.Int32

// OnSignal calls end when a signal asks the program to end, so that the command can heal its faults and restore the terminal.
func OnSignal(end func(syscall.Signal)) {
	ending := make(chan os.Signal, 1)
	signal.Notify(ending, os.Interrupt, syscall.SIGTERM)
	hangup := make(chan os.Signal, 1)    // stays registered: the system and the shell each send one
	if !signal.Ignored(syscall.SIGHUP) { // by nohup
		signal.Notify(hangup, syscall.SIGHUP)
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // the write fails instead
	background.Go(func() {
		for {
			var received os.Signal
			select {
			case received = <-hangup:
			case received = <-ending:
			}
			if received == os.Interrupt && editors.Load() > 0 {
				continue
			}

			// A second signal ends the program at once. Some programs, such as timeout, send the first one twice.
			time.AfterFunc(200*time.Millisecond, func() { signal.Stop(ending) })
			end(received.(syscall.Signal))
			return
		}
	})
}

// Interrupted is the error of a command that has stopped early, and says how far the command got.
type Interrupted string

func (e Interrupted) Error() string { return string(e) }

// Is reports whether target is [context.Canceled].
func (e Interrupted) Is(target error) bool { return target == context.Canceled }

// Extent describes how far a command has got, for its last line after a signal. It is safe for concurrent use, because the command
// may be stuck by then. A nil Extent ignores all descriptions.
type Extent struct{ describe atomic.Pointer[func() string] }

// Follow replaces the description by a function that returns the current one. The function must not wait.
func (e *Extent) Follow(describe func() string) {
	if e != nil {
		e.describe.Store(&describe)
	}
}

// Set replaces the description.
func (e *Extent) Set(text string) { e.Follow(func() string { return text }) }

// Begin is [Extent.Set], unless an earlier step of the command has a description.
func (e *Extent) Begin(text string) {
	if e != nil && e.describe.Load() == nil {
		e.Set(text)
	}
}

func (e *Extent) String() string {
	if describe := e.describe.Load(); describe != nil {
		return (*describe)()
	}
	return "the command did not finish"
}

// LendKeyboard ignores ctrl+c and ctrl+\ until the result is called.
func LendKeyboard() (takeBack func()) {
	quit := make(chan os.Signal, 1)
	signal.Notify(quit, syscall.SIGQUIT)
	editors.Add(1)
	return func() {
		time.AfterFunc(time.Second, func() { // the editor may end before kdrill has received the same signal
			editors.Add(-1)
			signal.Stop(quit)
		})
	}
}

// WhileRead returns a context that ends when the reader of w is gone: a pipe was closed, or a terminal has disappeared. A command that
// waits for something to print would otherwise notice it only with its next write.
func WhileRead(ctx context.Context, w io.Writer) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	d, ok := w.(*Display)
	if !ok {
		return ctx, cancel
	}
	ended, end, err := os.Pipe() // it ends the poll, whose timeouts would wake an idle console
	if err != nil {
		return ctx, cancel
	}
	context.AfterFunc(ctx, func() { _ = end.Close() })
	fds := []unix.PollFd{
		{Fd: int32(d.file.Fd()), Events: unix.POLLPRI}, // errors and hangups are always reported
		{Fd: int32(ended.Fd()), Events: unix.POLLIN},
	}
	background.Go(func() {
		defer ended.Close()
		for {
			n, err := unix.Poll(fds, -1)
			if n > 0 && fds[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0 {
				cancel()
			}
			if n > 0 || err != nil && !errors.Is(err, unix.EINTR) { // gone, or this kind of file cannot be watched
				return
			}
		}
	})
	return ctx, cancel
}
