package records

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/human"
)

// ParseOffset parses PARTITION/OFFSET.
func ParseOffset(text string) (partition int32, offset int64, err error) {
	before, behind, _ := strings.Cut(text, "/")
	p, wrongPartition := strconv.ParseUint(before, 10, 31)
	o, wrongOffset := strconv.ParseUint(behind, 10, 63)
	if wrongPartition != nil || wrongOffset != nil {
		return 0, 0, fmt.Errorf("%q: write PARTITION/OFFSET, such as 0/12", text)
	}
	return int32(p), int64(o), nil
}

// SetRange applies the flags --since and --until. An empty one changes nothing.
func (s *Spec) SetRange(since, until string, now time.Time) error {
	from, to, err := human.ParseRange(since, until, now)
	if since != "" {
		s.Start, s.Since = Start{Kind: StartTime, Time: from}, from
	}
	if until != "" {
		s.Until = time.UnixMilli(searchedTime(to)) // the first day of the year 1 would mean no end
	}
	return err
}
