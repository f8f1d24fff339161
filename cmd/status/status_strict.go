package status

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// strictness is the value of --strict: the findings that make status fail.
type strictness string

const (
	strictOff    strictness = "false"
	strictAll    strictness = "all"
	strictUrgent strictness = "urgent"
)

func (s *strictness) String() string { return string(*s) }
func (s *strictness) Type() string   { return "string" }

// Set also accepts the values of a flag that is true or false.
func (s *strictness) Set(text string) error {
	on, err := strconv.ParseBool(text)
	switch {
	case text == string(strictAll) || text == string(strictUrgent):
		*s = strictness(text)
	case err != nil:
		return errors.New("write --strict for all findings, or --strict=urgent")
	case on:
		*s = strictAll
	default:
		*s = strictOff
	}
	return nil
}

func (s strictness) isOn() bool { return s == strictAll || s == strictUrgent }

// check returns an error if one of the findings counts, or if a suspicion needs a history that the next call will not have.
func (s strictness) check(status clusterStatus) error {
	urgent, risks := countFindings(status.Findings)
	switch {
	case s == strictUrgent && urgent > 0:
		return fmt.Errorf("--strict=urgent: the cluster has %s; --mute KIND:SUBJECT accepts one", human.Plural(urgent, "urgent finding"))
	case s == strictAll && urgent+risks > 0:
		return fmt.Errorf("--strict: the cluster has %s; --mute KIND:SUBJECT accepts one", human.Plural(urgent+risks, "finding"))
	}
	if suspicion := firstSuspicion(status); s.isOn() && status.HistoryError != "" && suspicion != "" {
		const advice = "free some space, set XDG_STATE_HOME to a writable folder, or add --observe 2m"
		return fmt.Errorf("--strict: only a history can decide %s, and it cannot be stored (%s); %s",
			suspicion, status.HistoryError, advice)
	}
	return nil
}

// firstSuspicion returns the key of a finding that may count in a later call, or "".
func firstSuspicion(status clusterStatus) string {
	stopped := slices.DeleteFunc(slices.Clone(status.Findings), func(f Finding) bool { return !f.Stopped })
	for _, f := range slices.Concat(stopped, status.undecided) {
		if !f.Muted {
			return plain.Line(f.Key())
		}
	}
	return ""
}
