package log

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// TopicPartition names a partition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

func (tp TopicPartition) String() string { return fmt.Sprintf("%s/%d", tp.Topic, tp.Partition) }

func (tp TopicPartition) folder() string { return fmt.Sprintf("%s-%d", tp.Topic, tp.Partition) }

// Check returns an error if the partition's name is invalid. The name is also the name of a folder, so it must be
// checked before any access to the disk.
func (tp TopicPartition) Check() error {
	if tp.Partition < 0 {
		return fmt.Errorf("%d is not a valid partition number", tp.Partition)
	}
	return CheckTopic(tp.Topic)
}

// CheckTopic returns an error if a topic name is invalid.
func CheckTopic(name string) error {
	const longest = 249
	wrong := func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '.' && r != '_' && r != '-'
	}
	switch {
	case name == "" || name == "." || name == "..":
		return fmt.Errorf("%q is not a valid topic name", name)
	case len(name) > longest:
		return fmt.Errorf("a topic name has at most %d characters, this one has %d", longest, len(name))
	case strings.ContainsFunc(name, wrong):
		return fmt.Errorf("topic name %q: only letters, digits and . _ - are allowed", name)
	}
	return nil
}

func parseFolder(name string) (TopicPartition, bool) {
	i := strings.LastIndexByte(name, '-')
	if i < 1 {
		return TopicPartition{}, false
	}
	p, err := strconv.ParseInt(name[i+1:], 10, 32)
	if err != nil || p < 0 || strconv.FormatInt(p, 10) != name[i+1:] {
		return TopicPartition{}, false
	}
	return TopicPartition{name[:i], int32(p)}, true
}

// checkpointLines splits a checkpoint file into the fields of its entries. All of these files have the same format:
//
//	0          version
//	2          number of entries
//	a b c      one per line
//	d e f
func checkpointLines(text []byte, fields int) ([][]string, error) {
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	if len(lines) < 2 || lines[0] != "0" {
		return nil, fmt.Errorf("version %q instead of 0", lines[0])
	}
	if n, err := strconv.Atoi(lines[1]); err != nil || n != len(lines)-2 {
		return nil, fmt.Errorf("the second line is %q, but %d entries follow", lines[1], len(lines)-2)
	}
	var all [][]string
	for _, line := range lines[2:] {
		f := strings.Split(line, " ")
		if len(f) != fields {
			return nil, fmt.Errorf("wrong line %q", line)
		}
		all = append(all, f)
	}
	return all, nil
}

func decodeOffsets(text []byte) (map[TopicPartition]int64, error) {
	lines, err := checkpointLines(text, 3)
	if err != nil {
		return nil, err
	}
	offsets := map[TopicPartition]int64{}
	for _, f := range lines {
		p, err1 := strconv.ParseInt(f[1], 10, 32)
		offset, err2 := strconv.ParseInt(f[2], 10, 64)
		if err1 != nil || err2 != nil || p < 0 || offset < 0 {
			return nil, fmt.Errorf("wrong line %q", strings.Join(f, " "))
		}
		offsets[TopicPartition{f[0], int32(p)}] = offset
	}
	return offsets, nil
}

// encodeOffsets returns the content of a checkpoint file, in the given order.
func encodeOffsets(offsets iter.Seq2[TopicPartition, int64]) []byte {
	var lines []byte
	n := 0
	for tp, offset := range offsets {
		n++
		lines = append(append(lines, tp.Topic...), ' ')
		lines = append(strconv.AppendInt(lines, int64(tp.Partition), 10), ' ')
		lines = append(strconv.AppendInt(lines, offset, 10), '\n')
	}
	return append(fmt.Appendf(nil, "0\n%d\n", n), lines...)
}

// checkpointRest is the longest time between two writes of the files. Unchanged files are written too, because that
// detects a failed disk even without producers.
const checkpointRest = time.Minute

// Checkpoint writes the changed checkpoint files, with the high watermarks, recovery points and starts of the logs.
// Entries of partitions that are not open are kept. After Close it does nothing.
func (d *Dir) Checkpoint() error {
	d.checkpointing.Lock()
	defer d.checkpointing.Unlock()
	if d.closed {
		return nil
	}
	return d.checkpoint(false)
}

// checkpoint writes the files with changed values, or all. The caller holds checkpointing.
func (d *Dir) checkpoint(all bool) error {
	logs, changes := d.open()
	all = all || changes != d.writtenChanges || time.Since(d.writtenAt) >= checkpointRest
	hw, recovery, start, cleaned := all, all, all, all
	for _, l := range logs {
		before, now := l.saved, l.offsets()
		l.saved = now
		hw, recovery = hw || now.hw != before.hw, recovery || now.recovery != before.recovery
		start, cleaned = start || now.start != before.start, cleaned || now.cleaned != before.cleaned
	}
	if all {
		d.writtenAt, d.writtenChanges = time.Now(), changes
	}
	var errs error
	for _, f := range []struct {
		changed bool
		name    string
		value   func(offsets) (value int64, known bool)
	}{
		{recovery, recoveryFile, offsets.recoveryPoint},
		{start, startFile, func(o offsets) (int64, bool) { return o.start, o.start > 0 }},
		{cleaned, cleanerFile, func(o offsets) (int64, bool) { return o.cleaned, o.cleaned > 0 }},
		{hw, hwFile, func(o offsets) (int64, bool) { return o.hw, true }},
	} {
		if f.changed {
			errs = errors.Join(errs, d.write(f.name, f.value))
		}
	}
	if errs != nil {
		d.writtenAt = time.Time{} // write all again
	}
	return errs
}

// open returns the open logs, and the number of partitions that were added or removed so far.
func (d *Dir) open() (logs []*Log, changes int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.AppendSeq(make([]*Log, 0, len(d.logs)), maps.Values(d.logs)), d.changes
}

// offsets returns the current values for the checkpoint files.
func (l *Log) offsets() offsets {
	l.mu.RLock()
	defer l.mu.RUnlock()
	o := offsets{l.highWatermark, l.recoveryPoint, l.start, l.cleaned}
	if l.start == l.segments[0].base {
		o.start = 0 // the name of the first segment already contains it
	}
	return o
}

func (o offsets) recoveryPoint() (int64, bool) { return o.recovery, true }

// lowered writes recovery points after one has decreased, because the data after it is not on disk yet.
func (d *Dir) lowered() error {
	d.checkpointing.Lock()
	defer d.checkpointing.Unlock()
	logs, _ := d.open()
	for _, l := range logs {
		l.saved.recovery = l.offsets().recovery
	}
	return d.write(recoveryFile, offsets.recoveryPoint)
}

// write writes one checkpoint file. The caller holds checkpointing.
func (d *Dir) write(name string, value func(offsets) (value int64, known bool)) error {
	d.mu.Lock()
	content := encodeOffsets(func(yield func(TopicPartition, int64) bool) {
		for tp, o := range d.saved {
			if v, known := value(o); known && !yield(tp, v) {
				return
			}
		}
		for tp, l := range d.logs {
			if v, known := value(l.saved); known && !yield(tp, v) {
				return
			}
		}
	})
	d.mu.Unlock()
	return replace(filepath.Join(d.path, name), content, false)
}
