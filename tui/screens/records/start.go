package records

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/tui/shared/ask"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

func lastOnes(n int) records.Start { return records.Start{Kind: records.StartLast, Last: n} }

// askStart opens a menu of positions to read from.
func (s *Screen) askStart() []ui.Request {
	from := func(start records.Start) func() []ui.Request {
		return func() []ui.Request { return s.restart(start) }
	}
	menu := ui.NewMenu("Read "+s.topic+" from", []ui.Key{
		{Keys: "b", Does: "the beginning", Act: from(records.Start{Kind: records.StartBeginning})},
		{Keys: "l", Does: "the last 1,000", Act: from(lastOnes(1000))},
		{Keys: "e", Does: "the end: only new records", Act: from(records.Start{Kind: records.StartEnd})},
		{Keys: "t", Does: "a time ...", Act: s.askTime},
		{Keys: "o", Does: "an offset ...", Act: func() []ui.Request { return s.askOffset("") }},
		{Keys: "p", Does: "one partition, or all ...", Act: s.askPartition},
	})
	menu.OnDigit = s.askOffset
	return []ui.Request{ui.Ask{Overlay: menu}}
}

// ask opens a form for a position.
func (s *Screen) ask(title string, field form.Field, read func(text string) (records.Spec, error)) []ui.Request {
	field.Name, field.Label = "position", field.Name
	field.Check = func(text string) error { _, err := read(strings.TrimSpace(text)); return err }
	return []ui.Request{ui.Ask{Overlay: form.New(form.Form{
		Title: title, Verb: "read", Fields: []form.Field{field},
		Submit: func(v form.Values) ([]ui.Request, error) {
			spec, err := read(v.Get("position"))
			if err != nil {
				return nil, err
			}
			s.wanted = nil
			s.setPartitions(spec.Partitions)
			return s.restart(spec.Start), nil
		},
	})}}
}

// setPartitions forgets the counts of other partitions.
func (s *Screen) setPartitions(partitions []int32) {
	if !slices.Equal(s.partitions, partitions) {
		s.strip = strip{allowed: s.strip.allowed}
		s.arrivals = arrivals{}
		s.readsNew = false
	}
	s.partitions = partitions
}

func (s *Screen) askTime() []ui.Request {
	now := s.data.Local(s.data.Now)
	help := s.data.WithZone(ask.TimeFormats, now) + ", or 10m for 10 minutes ago"
	field := form.Field{Name: "time", Value: now.Add(-10 * time.Minute).Format("15:04"), Proposed: true, Help: help}
	return s.ask("Read from a time", field, func(text string) (records.Spec, error) {
		at, err := human.ParseTime(text, now)
		return records.Spec{Partitions: s.partitions, Start: records.Start{Kind: records.StartTime, Time: at}}, err
	})
}

// askOffset opens the form for an offset. A number alone is one of the selected record's partition.
func (s *Screen) askOffset(typed string) []ui.Request {
	var selected int32
	var offset int64
	if r := s.selected(); r != nil {
		selected, offset = r.Partition, r.Offset
	} else if len(s.partitions) == 1 {
		selected = s.partitions[0]
	}
	field := form.Field{
		Name: "partition@offset", Value: cmp.Or(typed, fmt.Sprintf("%s/%d@%d", s.topic, selected, offset)), Proposed: typed == "",
		Help: fmt.Sprintf("such as 0@1200, or 1200 for partition %d", selected),
	}

	return s.ask("Read one partition from an offset", field, func(text string) (records.Spec, error) {
		if _, err := strconv.ParseUint(text, 10, 64); err == nil {
			text = fmt.Sprintf("%d@%s", selected, text)
		}
		if strings.Contains(text, "@") {
			text = strings.Replace(strings.TrimPrefix(text, s.topic+"/"), "@", "/", 1)
		}
		partition, offset, err := records.ParseOffset(text)
		if err != nil {
			return records.Spec{}, fmt.Errorf("write a partition and an offset, such as %s/0@12", s.topic)
		}
		start := records.Start{Kind: records.StartOffset, Offset: offset}
		return records.Spec{Partitions: []int32{partition}, Start: start}, s.has(partition)
	})
}

// nearest notes that reading started at another offset, because the requested one does not exist.
func (s *Screen) nearest(from records.Place) {
	if offset, ok := from[s.partitions[0]]; ok && offset != s.start.Offset {
		s.startNote = fmt.Sprintf("%s/%d has no offset %d: the nearest is %d", s.topic, s.partitions[0], s.start.Offset, offset)
		s.start.Offset = offset
	}
}

// has returns an error if the topic has no such partition.
func (s *Screen) has(partition int32) error {
	if s.data.Snapshot == nil {
		return nil
	}
	if t, ok := s.data.Snapshot.Topic(s.topic); ok && int(partition) >= len(t.Partitions) {
		return fmt.Errorf("%s has no partition %d, only 0 to %d", s.topic, partition, len(t.Partitions)-1)
	}
	return nil
}

func (s *Screen) askPartition() []ui.Request {
	field := form.Field{Name: "partition", Placeholder: "all", Help: "a number; empty: all", Proposed: true}
	if r := s.selected(); r != nil && s.partitions == nil {
		field.Value = fmt.Sprintf("%s/%d", s.topic, r.Partition)
	}
	return s.ask("Read one partition, or all", field, func(text string) (records.Spec, error) {
		spec := records.Spec{Start: s.start}
		if spec.Start.Kind == records.StartOffset { // the offset is for one partition
			spec.Start = records.Start{Kind: records.StartBeginning}
		}
		if text == "" {
			return spec, nil
		}
		partition, err := strconv.ParseInt(strings.TrimPrefix(text, s.topic+"/"), 10, 32)
		if err != nil || partition < 0 {
			return spec, fmt.Errorf("%q is not a partition of %s", text, s.topic)
		}
		spec.Partitions = []int32{int32(partition)}
		return spec, s.has(int32(partition))
	})
}

// from describes the position where reading started.
func (s *Screen) from() string {
	text := ""
	if s.partitions != nil {
		text = fmt.Sprintf("partition %d ", s.partitions[0])
	}
	if s.tracksCommit {
		return strings.TrimSpace(text)
	}
	switch s.start.Kind {
	case records.StartBeginning:
		return text + "from the beginning"
	case records.StartTime:
		return text + "jumped to " + s.data.WithZone(s.data.Local(s.start.Time).Format("2006-01-02 15:04:05"), s.start.Time)
	case records.StartOffset:
		return text + fmt.Sprintf("jumped to offset %d", s.start.Offset)
	}
	return strings.TrimSpace(text)
}
