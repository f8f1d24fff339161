package terminal

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	tea "charm.land/bubbletea/v2"
)

// inNormalMode runs a function while the terminal is in its normal mode. The console then sets the terminal up again.
type inNormalMode func() error

func (r inNormalMode) Run() error { return r() }

func (inNormalMode) SetStdin(io.Reader) {}

func (inNormalMode) SetStdout(io.Writer) {}

func (inNormalMode) SetStderr(io.Writer) {}

// Suspend returns to the shell. It does not use [tea.Suspend], which waits forever if no shell controls the job, as in "docker run -it".
func (t *Terminal) Suspend() tea.Cmd {
	t.released = true
	return tea.Exec(inNormalMode(func() error {
		continued := make(chan os.Signal, 1)
		signal.Notify(continued, syscall.SIGCONT)
		defer signal.Stop(continued)
		err := syscall.Kill(0, syscall.SIGTSTP) // the whole job, which may include "go run"
		select {
		case <-continued:
		case <-time.After(500 * time.Millisecond): // the system has discarded the signal
		}
		return err
	}), nil)
}

// continuedMsg reports that the process was stopped and runs again. The shell has reset the terminal meanwhile.
type continuedMsg struct{}

// restore sets the terminal up again, unless that is already under way. Bubble Tea measures the terminal in the background after each
// setup, and a second setup during that time is a data race.
func (t *Terminal) restore() tea.Cmd {
	if t.released {
		return nil
	}
	t.released = true
	return tea.Exec(inNormalMode(func() error { return nil }), nil)
}

// ForwardContinues sends a [continuedMsg] for each SIGCONT until ctx ends.
func ForwardContinues(ctx context.Context, send func(tea.Msg)) {
	continued := make(chan os.Signal, 1)
	signal.Notify(continued, syscall.SIGCONT)
	defer signal.Stop(continued)
	for {
		select {
		case <-ctx.Done():
			return
		case <-continued:
			send(continuedMsg{})
		}
	}
}
