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

// OnSignal cancels a command when a signal asks the program to end, so that it can heal its faults and restore the terminal.
func OnSignal(cancel func()) {
	ending := make(chan os.Signal, 1)
	signal.Notify(ending, os.Interrupt, syscall.SIGTERM)
	hangup := make(chan os.Signal, 1)    // stays registered: the system and the shell each send one
	if !signal.Ignored(syscall.SIGHUP) { // by nohup
		signal.Notify(hangup, syscall.SIGHUP)
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // the write fails instead
	background.Go(func() {
		defer cancel()
		for {
			select {
			case <-hangup:
			case s := <-ending:
				if s == os.Interrupt && editors.Load() > 0 {
					continue
				}
			}
			// A second signal ends the program at once. Some programs, such as timeout, send the first one twice.
			time.AfterFunc(200*time.Millisecond, func() { signal.Stop(ending) })
			return
		}
	})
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
