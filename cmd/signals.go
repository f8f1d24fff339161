package cmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"kdrill/cluster/host"
	"kdrill/cmd/cli"
	"kdrill/internal/background"
)

// stopTimeout is how long a command may take to return after a signal. The rest of a second is for its last line.
const stopTimeout = 800 * time.Millisecond

// endlessCommands have no end of their own, so a signal is their normal one. "" is the console, and run has the status of its program.
// Their shutdown takes as long as it needs.
var endlessCommands = []string{"", "replay", "run", "serve", "supervise", "node"}

// cleaningCommands undo their work after a signal. An earlier end would leave faults, processes, topics or a changed config behind.
var cleaningCommands = []string{"drill run", "drill tidy", "check", "demo", "client start", "client add", "topic truncate"}

// signalRule is what a signal means for a command.
type signalRule struct {
	isNormalEnd bool
	cleansUp    bool // the program waits for the command, also after stopTimeout
}

// ruleFor returns the rule of a command whose flags are parsed.
func ruleFor(c *cobra.Command) signalRule {
	path := strings.Join(strings.Fields(c.CommandPath())[1:], " ")
	isRunning := func(name string) bool { return path == name || strings.HasPrefix(path, name+" ") }
	isChosen := func(flag string) bool { return c.Flags().Lookup(flag) != nil && cli.IsChosen(c, flag) }

	isEndless := slices.ContainsFunc(endlessCommands, isRunning)
	isCopy := path == "up" && isChosen("like")
	return signalRule{
		isNormalEnd: isEndless || isChosen("follow") && !c.Flags().Changed("max"),
		cleansUp:    isEndless || isCopy || slices.ContainsFunc(cleaningCommands, isRunning),
	}
}

// interruption ends a command after a signal.
type interruption struct {
	streams cli.Streams // a copy, because the command changes the fields of its own

	signal  atomic.Int32 // 0 until one arrives
	rule    atomic.Pointer[signalRule]
	isTaken atomic.Bool // either the command has returned, or the program is ending without it
}

// watchSignals cancels the command of root after a signal, and ends the program if that command does not return in time.
func watchSignals(root *cobra.Command, streams cli.Streams, cancel func()) *interruption {
	i := &interruption{streams: streams}
	i.rule.Store(&signalRule{})
	prepare := root.PersistentPreRunE
	root.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		i.rule.Store(new(ruleFor(c)))
		return prepare(c, args)
	}

	cli.OnSignal(func(s syscall.Signal) {
		i.signal.Store(int32(s))
		cancel()
		time.AfterFunc(stopTimeout, i.abandon)
	})
	return i
}

// abandon ends the program while its command is stuck, as in a write to a full pipe.
func (i *interruption) abandon() {
	rule := i.rule.Load()
	announce := func() { i.printBriefly("cleaning up; press ctrl+c again to quit immediately") }
	if rule.cleansUp {
		if !rule.isNormalEnd && !i.isTaken.Load() {
			announce()
		}
		return
	}
	background.AwaitSteps(announce)
	if i.isTaken.Swap(true) {
		return
	}
	if rule.isNormalEnd {
		os.Exit(cli.ExitOK)
	}

	i.printBriefly("interrupted; " + i.streams.Extent.String())
	os.Exit(i.end())
}

// printBriefly prints a line, unless standard error is a full pipe, too.
func (i *interruption) printBriefly(text string) {
	printed := make(chan struct{})
	background.Go(func() {
		defer close(printed)
		cli.Control(i.streams.Err, "\r\x1b[K")
		_, _ = fmt.Fprintln(i.streams.Err, "kdrill: "+text) // there is no other place for its error
	})
	select {
	case <-printed:
	case <-time.After(100 * time.Millisecond):
	}
}

// judge takes the result of the command. It reports whether a signal has cut the command short, and returns the error to print. A
// result of nil proves nothing after a signal, because much code takes a cancelled context for its end.
func (i *interruption) judge(err error) (isInterrupted bool, _ error) {
	if i.isTaken.Swap(true) {
		select {} // abandon ends the program
	}
	if i.signal.Load() == 0 {
		return false, err
	}

	_, saysHowFar := errors.AsType[cli.Interrupted](err)
	isCancelled := errors.Is(err, context.Canceled)
	switch rule := i.rule.Load(); {
	case rule.isNormalEnd && !isCancelled:
		return false, err
	case rule.isNormalEnd && !rule.cleansUp: // --follow; the others are cancelled only before their work begins
		return false, nil
	}

	_, isSilent := errors.AsType[cli.CommandStatus](err)
	_, isIncomplete := errors.AsType[cli.Incomplete](err)
	switch {
	case err == nil || isSilent || isIncomplete:
		err = fmt.Errorf("interrupted; %s", i.streams.Extent)
	case isCancelled && !saysHowFar:
		err = fmt.Errorf("%w; %s", err, i.streams.Extent)
	case !saysHowFar && !strings.Contains(err.Error(), "interrupted"): // the signal may be its real cause
		err = fmt.Errorf("interrupted; %w", err)
	}
	return true, err
}

// hasEndedProgram reports whether the result of run is that of a program which the signal has ended.
func (i *interruption) hasEndedProgram(err error) bool {
	status, isOfProgram := errors.AsType[cli.CommandStatus](err)
	return isOfProgram && i.signal.Load() != 0 && int(status) == 128+int(i.signal.Load())
}

// describeInterruption returns the message of an interrupted command without Go's words for a signal.
func describeInterruption(message string) string {
	return strings.ReplaceAll(message, context.Canceled.Error(), "interrupted")
}

// end returns the status that shells report after the signal. After ctrl+c, the program ends by that signal instead, because bash would
// otherwise continue with the next line of its script. The streams do not show whether there is such a script: a loop may redirect all.
func (i *interruption) end() (status int) {
	received := int(i.signal.Load())
	if received == int(syscall.SIGINT) {
		_ = host.EndBy(received) // the status is the next best end
	}
	return 128 + received
}
