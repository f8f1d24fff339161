package ui

import (
	"strings"
	"time"

	"kdrill/themes"
)

// soughtTime is the time at which a log was opened.
type soughtTime struct {
	at       time.Time // zero for none
	before   int       // the number of earlier lines
	isPassed bool      // a later line was read
	isHeld   bool      // the user has not moved away
}

// GoTo keeps a time in the middle of an empty view while its lines arrive, and marks it.
func (v *LogView) GoTo(at time.Time) {
	v.Follow = false
	v.sought = soughtTime{at: at.Truncate(time.Millisecond), isHeld: true}
}

func (s *soughtTime) examine(line string, index int) {
	if s.at.IsZero() || s.isPassed {
		return
	}
	s.isPassed = !timeOfLine(line).Before(s.at)
	if !s.isPassed {
		s.before = index + 1
	}
}

// timeOfLine reads the formats of kdrill and of Apache's nodes. It returns zero for other lines, such as those of a stack trace.
func timeOfLine(line string) time.Time {
	if rest, isApache := strings.CutPrefix(line, "["); isApache {
		stamp, _, _ := strings.Cut(rest, "]")
		at, _ := time.ParseInLocation(time.DateTime, stamp, time.Local)
		return at
	}
	stamp, _, _ := strings.Cut(strings.TrimPrefix(line, "time="), " ")
	at, _ := time.Parse(time.RFC3339Nano, stamp)
	return at
}

// mark adds a rule to the rows of the line next to the time.
func (s *soughtTime) mark(f Area, index int, rows []Line) []Line {
	rule := func(text string) Line {
		return Styled(themes.Accent, text+" "+strings.Repeat(themes.Rule, max(f.Width-Width(text)-1, 0)))
	}
	switch {
	case s.at.IsZero():
	case index == s.before-1:
		return append(rows, rule(f.Clock(s.at)+"  selected time"))
	case index == 0 && s.before <= 0:
		return append([]Line{rule(f.Clock(s.at) + "  is before the loaded lines")}, rows...)
	}
	return rows
}
