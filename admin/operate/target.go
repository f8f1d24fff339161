package operate

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Target is the new position of a group, as in the options of Apache's kafka-consumer-groups.
type Target struct {
	Option string // earliest, latest, offset, datetime, duration, shift, group or file
	Value  string // the text given by the user, empty for the first two

	n  int64     // for offset and shift
	at time.Time // for datetime and duration

	offsets map[admin.TopicPartition]int64 // for group and file, after [Target.resolve]
	saved   SavedOffsets                   // for file
}

// The options for a target on the command line.
const (
	ToEarliest = "to-earliest"
	ToLatest   = "to-latest"
	ToOffset   = "to-offset"
	ToDatetime = "to-datetime"
	ByDuration = "by-duration"
	ShiftBy    = "shift-by"
	ToGroup    = "to-group"
	FromFile   = "from-file"
)

// NewTarget parses the value of an option. As in Apache's tool, a time without a zone is UTC.
func NewTarget(option, value string, now time.Time) (Target, error) {
	t := Target{Option: option, Value: value}
	var err error
	switch option {
	case ToOffset:
		if t.n, err = strconv.ParseInt(value, 10, 64); err != nil || t.n < 0 {
			return t, fmt.Errorf("offset %q: write a number such as 1200", value)
		}
	case ShiftBy:
		if t.n, err = strconv.ParseInt(value, 10, 64); err != nil {
			return t, fmt.Errorf("shift by %q: write a number of records, such as -100 to read 100 records again or 100 to skip them", value)
		}
	case ToDatetime:
		if t.at, err = human.ParseTime(value, now.UTC()); err != nil {
			return t, err
		}
	case ByDuration:
		ago, err := duration(value)
		if err != nil {
			return t, err
		}
		t.at = now.Add(-ago)
	case ToGroup:
		if value == "" {
			return t, errors.New("the name of the group whose offsets to take is missing")
		}
	}
	return t, nil
}

// ReadTarget parses a target from a single field: earliest, latest, an offset, +100, -100, a local time, how long ago, or group NAME.
func ReadTarget(text string, now time.Time) (Target, error) {
	text = strings.TrimSpace(text)
	_, number := strconv.ParseInt(text, 10, 64)
	word, group, _ := strings.Cut(text, " ")
	switch {
	case word == "group":
		return NewTarget(ToGroup, strings.TrimSpace(group), now)
	case text == "earliest", text == "latest":
		return NewTarget("to-"+text, "", now)
	case number == nil && strings.ContainsAny(text[:1], "+-"):
		return NewTarget(ShiftBy, text, now)
	case number == nil:
		return NewTarget(ToOffset, text, now)
	}
	t, err := TimeTarget(text, now)
	if err != nil {
		return t, fmt.Errorf("%q: write earliest, latest, an offset, a shift such as -100 or +100, "+
			"a time such as 14:00, a recent period such as 1h, or group NAME", text)
	}
	return t, nil
}

// TimeTarget parses a local time, or how long ago.
func TimeTarget(text string, now time.Time) (Target, error) {
	if t, err := NewTarget(ByDuration, text, now); err == nil {
		return t, nil
	}
	at, err := human.ParseTime(text, now)
	if err != nil {
		return Target{}, err
	}
	return NewTarget(ToDatetime, at.Format(time.RFC3339Nano), now)
}

func duration(text string) (time.Duration, error) {
	d, err := human.ParseDuration(text)
	if d < 0 {
		return 0, fmt.Errorf("duration %s: leave out the minus", text)
	}
	return d, err
}

// ZoneNote returns a sentence if the target is a time without a zone, and local time differs from UTC. Otherwise it returns "".
func (t Target) ZoneNote(now time.Time) string {
	meant, err := human.ParseTime(t.Value, now)
	inUTC, _ := human.ParseTime(t.Value, now.UTC())
	if t.Option != ToDatetime || err != nil || meant.Equal(inUTC) {
		return ""
	}
	const note = "%q is read as UTC, which is %s; for local time, write %q"
	return fmt.Sprintf(note, t.Value, inUTC.In(now.Location()).Format(time.DateTime+" MST"), meant.Format(time.RFC3339Nano))
}

func (t Target) flag() string {
	if t.Value == "" {
		return "--" + t.Option
	}
	return "--" + t.Option + " " + shell.Quote(t.Value)
}

// in returns the target's offset in a partition, limited to offsets that the partition has. committed is the current
// offset, -1 for none.
func (t Target) in(s *admin.Snapshot, at admin.TopicPartition, committed int64) (int64, error) {
	p, ok := s.Partition(at)
	switch {
	case !ok:
		return 0, reassign.NoSuchPartition(at)
	case p.Start < 0 || p.End < 0:
		return 0, fmt.Errorf("could not read the offsets of %s from its leader: try again, or name other partitions with --topic", at)
	}
	offset := t.n
	switch t.Option {
	case ToEarliest:
		return p.Start, nil
	case ToLatest:
		return p.End, nil
	case ToDatetime, ByDuration:
		since, ok := s.Since[at]
		if !ok {
			return 0, fmt.Errorf("could not read the offset of %s at %s from its leader: try again, or name other partitions with --topic", at, t.at.UTC().Format(time.DateTime))
		}
		if offset = since; since < 0 { // nothing was written after that time
			return p.End, nil
		}
	case ToGroup, FromFile:
		offset = t.offsets[at]
	case ShiftBy:
		if committed < 0 {
			return 0, fmt.Errorf("there is no committed offset to shift in %s: name an offset or a time", at)
		}
		offset += committed
	}
	if offset == noOffset && t.Option != ShiftBy { // a restore removes the offset
		return noOffset, nil
	}
	return min(max(offset, p.Start), p.End), nil
}
