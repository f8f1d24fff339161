package supervise

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/stored"
)

// timeline is the file of events. It has one JSON object per line, in the order of recording. One goroutine appends. Any number may read; they see only
// complete lines.
type timeline struct {
	faultState
	path        string
	file        *os.File
	length      int // all events so far, also removed ones
	firstNeeded int // the first event that a tracker needs: the first fault since the cluster was down
	earlier     int // the events of earlier supervisors
	// earlierChanges has the last event about the process of each node that earlier supervisors have recorded.
	earlierChanges map[string]admin.Event
	// downAt is when the cluster began to go down, or zero if a node has started since.
	downAt time.Time

	retention   retention
	now         func() time.Time
	size        int64
	checkedSize int64 // at the last attempt to shorten the file

	mu       sync.Mutex
	appended chan struct{} // closed and replaced by every append
}

// faultState follows the faults of a timeline.
type faultState struct {
	faults []openFault // the newest last; see [admin.Event.HasSameTarget]
	count  int         // all faults so far, for their ids
}

// faultKinds are the kinds of events that change a faultState.
var faultKinds = []string{admin.KindFault, admin.KindHealed, admin.KindRecovered, admin.KindDown}

// processKinds are the kinds of events that report a change of a node's process.
var processKinds = []string{admin.KindStarted, admin.KindPaused, admin.KindResumed, admin.KindExit}

// openFault is a fault whose recovery no event has reported yet.
type openFault struct {
	admin.Event
	isUndone bool // only known for the faults under which a node keeps running
}

// openTimeline opens the file, shortens it and finds the open faults. If the last line is incomplete, it is terminated.
func openTimeline(path string) (*timeline, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	t := &timeline{path: path, file: f, retention: usualRetention, now: time.Now, appended: make(chan struct{})}
	if err = t.endLine(); err == nil {
		_ = t.shorten(t.now()) // a full disk must not prevent the start; a later append tries again and reports the error
		err = t.readFaults()
	}
	if err != nil {
		return nil, errors.Join(err, t.close())
	}
	return t, nil
}

func (t *timeline) readFaults() error {
	lines := cluster.NewTimelineReader(t.path, 0)
	defer lines.Close()
	firstFault := math.MaxInt
	t.earlierChanges = map[string]admin.Event{}
	for {
		line, err := lines.NextLine()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		if !line.MayBe(faultKinds...) && !line.MayBe(processKinds...) {
			continue
		}
		e, err := line.Event()
		if err != nil {
			return err
		}
		t.track(e)
		t.trackDown(e)
		switch {
		case e.Kind() == admin.KindFault:
			firstFault = min(firstFault, lines.Number()-1)
		case e.Kind() == admin.KindDown:
			firstFault = math.MaxInt
		case slices.Contains(processKinds, e.Kind()):
			t.earlierChanges[e.Subject] = e
		}
	}
	t.count = max(t.count, lines.Head().Faults)
	t.length, t.earlier = lines.Number(), lines.Number()
	t.firstNeeded = min(firstFault, t.length)
	return nil
}

func (t *timeline) endLine() error {
	size, err := t.file.Seek(0, io.SeekEnd)
	t.size = size
	if err != nil || size == 0 {
		return err
	}
	last := make([]byte, 1)
	if _, err := t.file.ReadAt(last, size-1); err != nil || last[0] == '\n' {
		return err
	}
	return t.write([]byte{'\n'})
}

func (t *timeline) write(text []byte) error {
	n, err := t.file.Write(text)
	t.size += int64(n)
	return err
}

// track updates the open faults with an event. A fault is open until a recovery is recorded or its target has another fault.
func (t *faultState) track(e admin.Event) {
	switch e.Kind() {
	case admin.KindFault:
		number, _ := strconv.Atoi(strings.TrimPrefix(e.Fault, "f")) // earlier faults may be removed
		t.count = max(t.count+1, number)
		t.faults = slices.DeleteFunc(t.faults, func(f openFault) bool { return f.HasSameTarget(e) })
		t.faults = append(t.faults, openFault{Event: e})
	case admin.KindHealed:
		if i := t.indexOfTarget(e); i >= 0 {
			t.faults[i].isUndone = true
		}
	case admin.KindDown:
		t.faults = nil
	case admin.KindRecovered:
		t.faults = slices.DeleteFunc(t.faults, func(f openFault) bool { return f.Fault == e.Fault })
	}
}

func (t *timeline) trackDown(e admin.Event) {
	switch e.Kind() {
	case admin.KindDown:
		t.downAt = e.At
	case admin.KindStarted:
		t.downAt = time.Time{}
	}
}

func (t *faultState) indexOfTarget(e admin.Event) int {
	return slices.IndexFunc(t.faults, func(f openFault) bool { return f.HasSameTarget(e) })
}

func (t *faultState) isOpen(id string) bool {
	return slices.ContainsFunc(t.faults, func(f openFault) bool { return f.Fault == id })
}

// faultOf returns the open fault that an event belongs to. That is the fault of its subject, or of the former leader. If there is none,
// it is the newest fault before the event.
func (t *timeline) faultOf(e admin.Event) (openFault, bool) {
	if i := t.indexOfTarget(e); i >= 0 && t.faults[i].Precedes(e.At) {
		return t.faults[i], true
	}
	for _, mine := range []bool{true, false} {
		for _, f := range slices.Backward(t.faults) {
			if f.Precedes(e.At) && (!mine || f.Subject == e.Subject || f.Subject == e.Former()) {
				return f, true
			}
		}
	}
	return openFault{}, false
}

// append assigns an event to an open fault and writes it. It ignores the recovery of a node without an open fault: a new supervisor may observe that the
// node is well before it has read that its recovery is recorded.
func (t *timeline) append(e admin.Event) error {
	if e.Kind() == admin.KindRecovered && t.indexOfTarget(e) < 0 {
		return nil
	}
	if e.Kind() == admin.KindFault {
		e.Fault, e.Since = fmt.Sprintf("f%d", t.count+1), 0
	} else if f, ok := t.faultOf(e); ok {
		e.Fault, e.Since = f.Fault, max(e.At.Sub(f.At), 0)
	}
	line, err := stored.EncodeJSON(e)
	if err != nil {
		return err
	}
	if err := t.write(append(line, '\n')); err != nil {
		return fmt.Errorf("timeline: %w", err)
	}
	t.length++
	t.track(e)
	t.trackDown(e)
	t.wakeReaders()
	if t.size-t.checkedSize < t.checkedSize/excessShare {
		return nil
	}
	if err := t.shorten(t.now()); err != nil {
		return fmt.Errorf("remove old events: %w", err)
	}
	return nil
}

func (t *timeline) wakeReaders() {
	t.mu.Lock()
	defer t.mu.Unlock()
	close(t.appended)
	t.appended = make(chan struct{})
}

// more returns a channel that is closed when the next event is appended.
func (t *timeline) more() <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.appended
}

func (t *timeline) close() error { return t.file.Close() }

// follow yields the events, starting with number from, and then every new one until ctx ends or ended is closed.
func (t *timeline) follow(ctx context.Context, ended <-chan struct{}, from int) iter.Seq2[admin.Event, error] {
	return func(yield func(admin.Event, error) bool) {
		events := cluster.NewTimelineReader(t.path, from)
		defer events.Close()
		for {
			more := t.more() // before reading the file, so that no event is missed
			e, err := events.Next()
			if err == nil {
				if !yield(e, nil) {
					return
				}
				continue
			}
			if !errors.Is(err, io.EOF) {
				yield(admin.Event{}, err)
				return
			}
			select {
			case <-more:
			case <-ended:
				return
			case <-ctx.Done():
				return
			}
		}
	}
}
