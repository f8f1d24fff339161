package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/listing"
	"kdrill/internal/plain"
)

// omittedError is an [Incomplete] whose reasons the command has printed.
type omittedError struct {
	Incomplete
	message string
}

func (e omittedError) Unwrap() error { return e.Incomplete }

func (e omittedError) Error() string { return e.message }

// IncompleteFor returns the error of a read with omissions that are not muted, or nil if all are minor.
func IncompleteFor(unmuted []listing.Omission) error {
	failing := slices.DeleteFunc(slices.Clone(unmuted), func(o listing.Omission) bool { return o.IsMinor })
	if len(failing) == 0 {
		return nil
	}
	keys := plain.Line(listing.DescribeKeys(failing))
	return omittedError{Reasons(unmuted), "the answer is incomplete (" + keys + "); kdrill status --mute KEY accepts a lasting gap"}
}

// IncompleteUnless is [IncompleteFor] with better advice than a mute.
func IncompleteUnless(unmuted []listing.Omission, advice string) error {
	if IncompleteFor(unmuted) == nil {
		return nil
	}
	return omittedError{Reasons(unmuted), "the answer is incomplete: " + advice}
}

// Reasons returns the reasons of omissions for JSON.
func Reasons(all []listing.Omission) (reasons []string) {
	for _, o := range all {
		reasons = append(reasons, o.Reason+" ("+o.Key()+")")
	}
	return slices.Compact(reasons)
}

// Unmuted returns the omissions that the user has not accepted.
func Unmuted(a *App, all []listing.Omission) []listing.Omission {
	if len(all) == 0 {
		return nil
	}
	return Mutes(a).Unmuted(all)
}

// Conclude returns the result of a read that has printed its answer, with printErr, and the reasons of its omissions.
func Conclude(a *App, printErr error, omissions []listing.Omission) error {
	if printErr != nil {
		return printErr
	}
	return IncompleteFor(Unmuted(a, omissions))
}

// PrintIncomplete prints the missing parts of an answer as a last line of JSON on standard error, because an array has no place for them.
func PrintIncomplete(a *App, err error) {
	missing, isIncomplete := errors.AsType[Incomplete](err)
	if !isIncomplete || a.Output != "json" {
		return
	}
	line, _ := json.Marshal(map[string][]string{"incomplete": missing}) // texts have no errors
	fmt.Fprintf(a.Err, "%s\n", line)
}
