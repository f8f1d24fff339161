package cli

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"kdrill/admin/operate"
	"kdrill/cluster/fault"
	"kdrill/node/config"
)

// Exit statuses of the program.
const (
	ExitOK     = 0
	ExitFailed = 1 // the command failed
	ExitUsage  = 2 // the command line or a configuration file is wrong

	ExitClosed = 128 + int(syscall.SIGPIPE) // the reader of the output has ended; shells report this for a program that SIGPIPE killed
)

// Exit statuses of a verdict.
const (
	ExitBroken       = 3
	ExitInconclusive = 4
)

// UsageError is an error in the command line or in a file.
type UsageError struct{ error }

func (e UsageError) Unwrap() error { return e.error }

// Usage makes an error end the program with [ExitUsage]. err must not be nil.
func Usage(err error) error { return UsageError{err} }

// Usagef returns an error that ends the program with [ExitUsage].
func Usagef(format string, args ...any) error { return UsageError{fmt.Errorf(format, args...)} }

// Incomplete is the error of a command that has printed what it knows, but could not examine everything. Each item names a missing part
// and its reason. It ends the program with [ExitInconclusive].
type Incomplete []string

func (missing Incomplete) Error() string {
	return "the answer is incomplete: " + strings.Join(missing, "; ")
}

// ExitStatus returns the exit status for the result of a command.
func ExitStatus(err error) int {
	if err == nil {
		return ExitOK
	}
	if status, ok := errors.AsType[CommandStatus](err); ok {
		return int(status)
	}
	_, isUsage := errors.AsType[UsageError](err)
	_, isConfig := errors.AsType[*config.Error](err)
	if isUsage || isConfig {
		return ExitUsage
	}
	_, isIncomplete := errors.AsType[Incomplete](err)
	_, isUnfinished := errors.AsType[operate.Unfinished](err)
	if isIncomplete || isUnfinished {
		return ExitInconclusive
	}
	return ExitFailed
}

// reportAccepted prints the result of a change that was accepted, but is no success.
func (a *App) reportAccepted(done any, result *operate.ConnectorResultError) error {
	if err := a.Report(done, nil); err != nil {
		return err
	}
	if result.HasFailed {
		return result
	}
	return Incomplete{result.Error()}
}

// CommandStatus is an error that sets the exit status of kdrill, without a message.
type CommandStatus int

func (s CommandStatus) Error() string { return fmt.Sprintf("the command ended with status %d", int(s)) }

// Misnamed turns an unknown node name into a usage error.
func Misnamed(err error) error {
	if _, ok := errors.AsType[fault.Misnamed](err); ok {
		return Usage(err)
	}
	return err
}
