package cluster

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"time"

	"kdrill/admin"
	"kdrill/internal/stored"
)

// ReadTimeline yields the events in the file, starting with number from, or with the oldest one that is left. Negative numbers count
// from the end.
func ReadTimeline(path string, from int) iter.Seq2[admin.Event, error] {
	return func(yield func(admin.Event, error) bool) {
		r := NewTimelineReader(path, from)
		defer r.Close()
		for {
			e, err := r.Next()
			if errors.Is(err, io.EOF) || !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// ReadEventLines yields the lines of the timeline without parsing them. Each is valid until the next one.
func ReadEventLines(path string) iter.Seq2[EventLine, error] {
	return func(yield func(EventLine, error) bool) {
		r := NewTimelineReader(path, 0)
		defer r.Close()
		for {
			line, err := r.NextLine()
			if errors.Is(err, io.EOF) || !yield(line, err) || err != nil {
				return
			}
		}
	}
}

func NextEventNumber(path string) int {
	r := NewTimelineReader(path, 0)
	defer r.Close()
	for {
		if _, err := r.NextLine(); err != nil {
			return r.Number()
		}
	}
}

// TimelineHead is the first line of a timeline that was shortened. It keeps the numbers of events and the ids of faults stable.
type TimelineHead struct {
	admin.EventJSON
	Number int `json:"number"` // of this line
	Faults int `json:"faults"` // the number of faults before it
}

// TimelineReader reads a timeline that the supervisor may append to, or replace with a shorter one.
type TimelineReader struct {
	path    string
	from    int // earlier events are skipped
	file    *os.File
	lines   *bufio.Reader
	partial []byte // of a line that is not complete yet
	next    int    // the number of the next line
	offset  int64  // of the next line
	head    TimelineHead
}

// NewTimelineReader returns a reader that starts as [ReadTimeline] does. A missing file has no events yet.
func NewTimelineReader(path string, from int) *TimelineReader {
	if from < 0 {
		from = max(0, NextEventNumber(path)+from)
	}
	return &TimelineReader{path: path, from: from}
}

// Number returns the number of the next event.
func (r *TimelineReader) Number() int { return max(r.next, r.from) }

// Offset returns the position in the file after the last line that was returned.
func (r *TimelineReader) Offset() int64 { return r.offset }

// Head returns the head of the file that is being read. It is zero if the file was never shortened.
func (r *TimelineReader) Head() TimelineHead { return r.head }

// Close closes the file.
func (r *TimelineReader) Close() {
	if r.file != nil {
		_ = r.file.Close() // it was only read
		r.file = nil
	}
}

// Next returns the next event, or io.EOF if no other line is complete. It may be called again then.
func (r *TimelineReader) Next() (admin.Event, error) {
	line, err := r.NextLine()
	if err != nil {
		return admin.Event{}, err
	}
	return line.Event()
}

// NextLine is like [TimelineReader.Next], but does not parse the line, which is valid until the next call. It skips lines that are no
// objects, such as one that a crash left incomplete.
func (r *TimelineReader) NextLine() (EventLine, error) {
	for {
		if err := r.open(); err != nil {
			return nil, err
		}
		line, err := r.readLine()
		if errors.Is(err, io.EOF) && r.IsReplaced() {
			r.from = r.Number()
			r.Close()
			continue
		}
		if err != nil {
			return nil, err
		}
		if r.offset == 0 && json.Unmarshal(line, &r.head) == nil {
			r.next = r.head.Number
		}
		r.offset += int64(len(line))
		if !line.isObject() {
			continue
		}
		r.next++
		if r.next > r.from {
			return line, nil
		}
	}
}

func (r *TimelineReader) open() error {
	if r.file != nil {
		return nil
	}
	file, err := os.Open(r.path)
	if errors.Is(err, fs.ErrNotExist) {
		return io.EOF
	}
	if err != nil {
		return err
	}
	*r = TimelineReader{path: r.path, from: r.from, file: file, lines: bufio.NewReaderSize(file, 64<<10)}
	return nil
}

func (r *TimelineReader) readLine() (EventLine, error) {
	for {
		part, err := r.lines.ReadSlice('\n')
		r.partial = append(r.partial, part...)
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if err != nil {
			return nil, err
		}
		line := r.partial
		r.partial = r.partial[:0]
		return line, nil
	}
}

// IsReplaced reports whether the file that is being read was replaced with a shorter one.
func (r *TimelineReader) IsReplaced() bool {
	opened, err := r.file.Stat()
	if err != nil {
		return false
	}
	current, err := os.Stat(r.path)
	return err == nil && !os.SameFile(opened, current)
}

// EventLine is a line of the timeline, with its newline. Parsing takes most of a reader's time, so readers select lines first.
type EventLine []byte

func (l EventLine) isObject() bool {
	trimmed := bytes.TrimSpace(l)
	return bytes.HasPrefix(trimmed, []byte("{")) && bytes.HasSuffix(trimmed, []byte("}"))
}

// Event parses the line. A damaged line becomes an event that reports the damage, so that each number has an event.
func (l EventLine) Event() (admin.Event, error) {
	var e struct {
		admin.EventJSON
		Format int `json:"format"`
	}
	if json.Unmarshal(l, &e) != nil {
		return admin.Event{
			At: l.Time(), Subject: admin.EventsMissed, Detail: admin.ReachChanged{Text: "one is missing: its line is damaged"},
		}, nil
	}
	if err := stored.Check(e.Format); err != nil {
		return admin.Event{}, fmt.Errorf("the timeline: %w", err)
	}
	event := e.Event()
	stored.Migrate(e.Format, &event, EventMigrations...)
	return event, nil
}

// Time returns the time of the event, zero if it has none.
func (l EventLine) Time() time.Time {
	var e struct{ At time.Time }
	if rest, ok := bytes.CutPrefix(l, []byte(`{"at":"`)); ok {
		text, _, _ := bytes.Cut(rest, []byte(`"`))
		if e.At.UnmarshalText(text) == nil {
			return e.At
		}
	}
	if json.Unmarshal(l, &e) != nil {
		return time.Time{}
	}
	return e.At
}

// MayBe reports whether the event may have one of the kinds. [EventLine.Event] decides.
func (l EventLine) MayBe(kinds ...string) bool {
	_, rest, found := bytes.Cut(l, []byte(`"kind":"`))
	if !found {
		return true
	}
	kind, _, _ := bytes.Cut(rest, []byte(`"`))
	for _, wanted := range kinds {
		if string(kind) == wanted {
			return true
		}
	}
	return false
}
