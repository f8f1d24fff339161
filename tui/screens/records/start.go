package records

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/shared/ask"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// askStart opens a menu of positions to read from.
func (s *Screen) askStart() []ui.Request {
	from := func(start records.Start) func() []ui.Request {
		return func() []ui.Request { return s.restart(start) }
	}
	menu := ui.NewMenu("Read "+s.session.Topic+" from", []ui.Key{
		{Keys: "b", Does: "the beginning", Act: from(records.Start{Kind: records.StartBeginning})},
		{Keys: "l", Does: "the last 1,000", Act: from(session.LastOnes(1000))},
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
			s.named.wanted = nil
			source := s.session.Source
			source.Partitions = spec.Partitions
			return s.restartOn(source, spec.Start), nil
		},
	})}}
}

func (s *Screen) askTime() []ui.Request {
	now := s.data.Local(s.data.Now)
	help := s.data.WithZone(ask.TimeFormats, now) + ", or 10m for 10 minutes ago"
	field := form.Field{Name: "time", Value: now.Add(-10 * time.Minute).Format("15:04"), Proposed: true, Help: help}
	return s.ask("Read from a time", field, func(text string) (records.Spec, error) {
		at, err := human.ParseTime(text, now)
		return records.Spec{Partitions: s.session.Partitions, Start: records.Start{Kind: records.StartTime, Time: at}}, err
	})
}

// askOffset opens the form for an offset. A number alone is one of the selected record's partition.
func (s *Screen) askOffset(typed string) []ui.Request {
	var selected int32
	var offset int64
	if r := s.list.selected(); r != nil {
		selected, offset = r.Partition, r.Offset
	} else if len(s.session.Partitions) == 1 {
		selected = s.session.Partitions[0]
	}
	field := form.Field{
		Name: "partition@offset", Value: cmp.Or(typed, fmt.Sprintf("%s/%d@%d", s.session.Topic, selected, offset)), Proposed: typed == "",
		Help: fmt.Sprintf("such as 0@1200, or 1200 for partition %d", selected),
	}

	return s.ask("Read one partition from an offset", field, func(text string) (records.Spec, error) {
		if _, err := strconv.ParseUint(text, 10, 64); err == nil {
			text = fmt.Sprintf("%d@%s", selected, text)
		}
		if strings.Contains(text, "@") {
			text = strings.Replace(strings.TrimPrefix(text, s.session.Topic+"/"), "@", "/", 1)
		}
		partition, offset, err := records.ParseOffset(text)
		if err != nil {
			return records.Spec{}, fmt.Errorf("write a partition and an offset, such as %s/0@12", s.session.Topic)
		}
		start := records.Start{Kind: records.StartOffset, Offset: offset}
		return records.Spec{Partitions: []int32{partition}, Start: start}, s.session.CheckPartition(s.data.Snapshot, partition)
	})
}

func (s *Screen) askPartition() []ui.Request {
	field := form.Field{Name: "partition", Placeholder: "all", Help: "a number; empty: all", Proposed: true}
	if r := s.list.selected(); r != nil && s.session.Partitions == nil {
		field.Value = fmt.Sprintf("%s/%d", s.session.Topic, r.Partition)
	}
	return s.ask("Read one partition, or all", field, func(text string) (records.Spec, error) {
		spec := records.Spec{Start: s.session.Start}
		if spec.Start.Kind == records.StartOffset { // the offset is for one partition
			spec.Start = records.Start{Kind: records.StartBeginning}
		}
		if text == "" {
			return spec, nil
		}
		partition, err := strconv.ParseInt(strings.TrimPrefix(text, s.session.Topic+"/"), 10, 32)
		if err != nil || partition < 0 {
			return spec, fmt.Errorf("%q is not a partition of %s", text, s.session.Topic)
		}
		spec.Partitions = []int32{int32(partition)}
		return spec, s.session.CheckPartition(s.data.Snapshot, int32(partition))
	})
}
