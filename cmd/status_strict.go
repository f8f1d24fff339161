package cmd

import (
	"errors"
	"fmt"
	"strconv"

	"kdrill/internal/human"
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

// check returns an error if one of the findings counts, or if the next call cannot find those that need a history.
func (s strictness) check(status clusterStatus) error {
	urgent, risks := countFindings(status.Findings)
	isOn := s == strictAll || s == strictUrgent
	switch {
	case s == strictUrgent && urgent > 0:
		return fmt.Errorf("--strict=urgent: the cluster has %s; --mute KIND:SUBJECT accepts one", human.Plural(urgent, "urgent finding"))
	case s == strictAll && urgent+risks > 0:
		return fmt.Errorf("--strict: the cluster has %s; --mute KIND:SUBJECT accepts one", human.Plural(urgent+risks, "finding"))
	case isOn && status.HistoryError != "":
		const advice = "free some space, or set XDG_STATE_HOME to a writable folder"
		return fmt.Errorf("--strict: the history cannot be stored, so outages may be missed (%s); %s", status.HistoryError, advice)
	}
	return nil
}
