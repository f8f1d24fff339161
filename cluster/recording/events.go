package recording

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// mostEvents is how many events a moment has, and how many later ones.
const mostEvents = 5000

// eventLines yields the events of the recording without parsing them.
func (r *Recording) eventLines() iter.Seq2[cluster.EventLine, error] {
	if r.dir != "" {
		return cluster.ReadEventLines(filepath.Join(r.dir, cluster.TimelineFile))
	}
	return func(yield func(cluster.EventLine, error) bool) {
		for _, block := range r.exported {
			for line := range bytes.Lines(block) {
				if !yield(line, nil) {
					return
				}
			}
		}
	}
}

// Events returns all events of the cluster, the oldest first. A file has those of the recorded time.
func (r *Recording) Events() ([]admin.Event, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.dir != "" {
		err := r.readNewEvents()
		return slices.Clip(r.events), err
	}
	if r.events != nil {
		return slices.Clip(r.events), nil
	}
	var lines []cluster.EventLine
	for line, err := range r.eventLines() {
		if err != nil {
			return nil, err
		}
		lines = append(lines, line) // the lines of a file stay valid
	}
	var err error
	r.events, err = parseEvents(lines)
	return slices.Clip(r.events), err
}

// readNewEvents adds the events since the last call. If the timeline was shortened, it forgets the removed ones.
func (r *Recording) readNewEvents() error {
	if r.timeline != nil && r.timeline.IsReplaced() {
		r.closeTimeline()
	}
	if r.timeline == nil {
		r.timeline = cluster.NewTimelineReader(filepath.Join(r.dir, cluster.TimelineFile), 0)
	}
	for {
		e, err := r.timeline.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		r.events = append(r.events, e)
	}
}

func (r *Recording) closeTimeline() {
	if r.timeline != nil {
		r.timeline.Close()
		r.timeline = nil
		r.events = nil
	}
}

// addEvents adds the events before the moment to p, and the faults and gaps of the whole recording.
func (r *Recording) addEvents(p *Past, until time.Time) error {
	var earlier lastLines
	var marks []cluster.EventLine
	for line, err := range r.eventLines() {
		if err != nil {
			return err
		}
		at := line.Time()
		if at.Before(until) {
			earlier.add(line)
		}
		if !at.Before(p.From) && line.MayBe(admin.KindFault, admin.KindObserver) {
			marks = append(marks, slices.Clone(line))
		}
	}
	marked, err := parseEvents(marks)
	if err != nil {
		return err
	}
	for _, e := range marked {
		if e.Kind() == admin.KindFault {
			p.Faults = append(p.Faults, e.At)
		}
	}
	p.Gaps = r.findGaps(marked)
	p.Events, err = parseEvents(earlier.inOrder())
	return err
}

// lastLines keeps copies of the last mostEvents lines.
type lastLines struct {
	ring  [mostEvents]cluster.EventLine
	added int
}

func (l *lastLines) add(line cluster.EventLine) {
	slot := &l.ring[l.added%mostEvents]
	*slot = append((*slot)[:0], line...)
	l.added++
}

func (l *lastLines) inOrder() []cluster.EventLine {
	if l.added <= mostEvents {
		return l.ring[:l.added]
	}
	oldest := l.added % mostEvents
	return slices.Concat(l.ring[oldest:], l.ring[:oldest])
}

func parseEvents(lines []cluster.EventLine) ([]admin.Event, error) {
	all := slices.Grow([]admin.Event(nil), len(lines))
	for _, line := range lines {
		e, err := line.Event()
		if err != nil {
			return nil, err
		}
		all = append(all, e)
	}
	return all, nil
}

// eventsByFile returns the lines of the events that belong to each of the files. It leaves out events before the first file.
func (r *Recording) eventsByFile(files []*file) ([][]byte, error) {
	all := make([][]byte, len(files))
	for line, err := range r.eventLines() {
		if err != nil {
			return nil, err
		}
		at := line.Time()
		for i, f := range slices.Backward(files) {
			if !at.Before(f.blocks[0].at) {
				all[i] = append(all[i], line...)
				break
			}
		}
	}
	return all, nil
}
