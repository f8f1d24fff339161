package schemas

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"sync"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/codecs"
)

// A number from Java's LongSerializer has 8 bytes, and usually begins with a zero. So it looks like the id of a schema and 3 bytes of data.

const longBytes = 8

// mostMisses is the number of unknown ids after which kdrill stops asking for the 8 bytes of a subject. Otherwise, each number could cost
// the registry a request.
const mostMisses = 20

// missingError is the error of a schema that the registry does not have.
type missingError struct{ origin }

func (e missingError) Error() string { return "the registry does not have " + e.String() }

// isAbsent reports whether the registry has answered that it lacks the id.
func (s *schema) isAbsent() bool {
	_, isMissing := errors.AsType[missingError](s.err)
	return isMissing
}

// longs has the ids in 8 bytes that were no schemas, by subject.
type longs struct {
	mu     sync.Mutex
	misses map[string]map[int]bool
}

func (l *longs) add(miss origin) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.misses == nil {
		l.misses = map[string]map[int]bool{}
	}
	if l.misses[miss.subject] == nil {
		l.misses[miss.subject] = map[int]bool{}
	}
	l.misses[miss.subject][miss.id] = true
}

func (l *longs) areUsual(subject string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.misses[subject]) >= mostMisses
}

// isLong reports whether a key or value that begins like the id of a schema is a number. It is if the registry lacks that id, or if the
// schema belongs to another subject and does not fit. Without an answer, only an unlikely id is a number.
func (d *Decoder) isLong(ctx context.Context, p part, from origin, data []byte) bool {
	if len(*p.data) != longBytes || len(data) != longBytes-codecs.IDBytes {
		return false
	}
	_, isUnlikelyID := records.Integer(*p.data)
	if d.registry == nil {
		return isUnlikelyID
	}
	if d.longs.areUsual(from.subject) && !d.hasSchema(from) {
		return true
	}
	s := d.schema(ctx, from)
	if s.isAbsent() {
		d.longs.add(from)
		return true
	}
	if s.err != nil {
		return isUnlikelyID
	}
	if unqualified(SubjectOf(s.name)) == from.subject {
		return false
	}
	_, _, err := s.Decode(data)
	return err != nil
}

func (d *Decoder) hasSchema(from origin) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.known[from] != nil && d.known[from].err == nil
}

// javaNumber is the size of the numbers from Java's IntegerSerializer or LongSerializer.
type javaNumber int

func (n javaNumber) String() string {
	if n == longBytes {
		return "Java long"
	}
	return "Java int"
}

func (n javaNumber) encode(digits []byte) ([]byte, error) {
	number, err := strconv.ParseInt(string(digits), 10, 8*int(n))
	if err != nil {
		return nil, fmt.Errorf("it must be a whole number that fits a %s", n)
	}
	return binary.BigEndian.AppendUint64(nil, uint64(number))[longBytes-n:], nil
}

// usualNumber reports whether a tail shows at least half of the keys or values as numbers of one size. Tombstones in text do not
// count, because they may be failed attempts to delete such a key.
func usualNumber(latest []records.Record, partOf func(*records.Record) part) (_ javaNumber, isUsual bool) {
	bySize, all := map[int]int{}, 0
	for i := range latest {
		p := partOf(&latest[i])
		if _, isNumber := p.as.Integer(*p.data); isNumber {
			bySize[len(*p.data)]++
			all++
		} else if *p.data != nil && p.record.Value != nil {
			all++
		}
	}
	for _, size := range []int{longBytes, longBytes / 2} {
		if all > 0 && 2*bySize[size] >= all {
			return javaNumber(size), true
		}
	}
	return 0, false
}
