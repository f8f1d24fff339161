package records

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"kdrill/admin/records"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// save opens a menu to save the marked records, the lost ones if one of them is selected, or else those of the list.
func (s *Screen) save() []ui.Request {
	if len(s.list.rows) == 0 {
		return []ui.Request{ui.Toast{Text: "There are no records to save yet."}}
	}
	name := cmp.Or(s.session.Topic, "records")
	request := contract.SaveRecords{Name: name + ".jsonl", Columns: s.list.table.Chosen, HasTopics: s.session.Topic == ""}
	request.Spec = records.Spec{
		Topic: s.session.Topic, Partitions: s.session.Partitions, Start: s.session.Start,
		Filters: s.filter.parsed, Latest: s.session.Latest,
	}
	if s.session.ReadsNewest() && s.session.Latest {
		request.Spec = s.session.NewestSpec(s.filter.parsed, s.data.Snapshot)
		request.Spec.Latest = true
	}
	what := "all matching records, " + s.list.describeStart(s.session, &s.data)
	switch {
	case len(s.list.marks) > 0:
		request.Only = s.list.marks.sorted()
		what = human.Plural(len(request.Only), "marked record")
	case s.session.Lost.Has(s.list.selected()):
		request.Name = s.session.Topic + "-lost.jsonl"
		request.Only = slices.Clone(s.session.Lost.Records)
		what = human.Plural(len(request.Only), "lost record")
	case !s.list.isExceeded(s.session) || slices.ContainsFunc(s.list.rows, s.session.Lost.Has):
		for _, r := range s.list.rows {
			request.Only = append(request.Only, *r)
		}
		what = human.Plural(len(request.Only), "listed record")
		if s.session.Progress.Live { // more may arrive while the menu is open
			what += ", as of " + s.data.Local(s.data.Now).Format("15:04:05")
		}
	}

	csv := request
	csv.CSV, csv.Name = true, name+".csv"
	return []ui.Request{ui.Ask{Overlay: ui.NewMenu("Save "+what, []ui.Key{
		{Keys: "w", Does: "as JSON lines", Act: func() []ui.Request { return []ui.Request{request} }},
		{Keys: "c", Does: "as CSV", Act: func() []ui.Request { return []ui.Request{csv} }},
	})}}
}

func (s *Screen) saveValue() []ui.Request {
	r := s.list.selected()
	request := contract.SaveValue{Topic: s.session.TopicOf(r), Partition: r.Partition, Offset: r.Offset}
	if r.Cut.Value == 0 {
		request.Whole = append([]byte{}, r.Value...)
	} else if s.session.Lost.Has(r) { // another record may have its offset
		return []ui.Request{ui.Toast{Text: "Not saved: the record is lost, and only its beginning was loaded.", Role: themes.Warn}}
	}
	return []ui.Request{request}
}

// copy opens a menu with the parts of the marked records, or else of the selected one.
func (s *Screen) copy() []ui.Request {
	title, chosen := "Copy", []records.Record{*s.list.selected()}
	if len(s.list.marks) > 0 && !s.detail.IsOpen() {
		title, chosen = "Copy from "+human.Plural(len(s.list.marks), "marked record"), s.list.marks.sorted()
	}

	return []ui.Request{ui.Ask{Overlay: ui.NewMenu(title, append([]ui.Key{
		copyKey("c", "the value", chosen, func(r *records.Record) ([]byte, int64) { return r.ValueAs.Of(r.Value), r.Cut.Value }),
		copyKey("y", "the key", chosen, func(r *records.Record) ([]byte, int64) { return r.KeyAs.Of(r.Key), r.Cut.Key }),
		copyKey("h", "the headers", chosen, func(r *records.Record) ([]byte, int64) {
			headers := []byte{}
			for _, h := range r.Headers {
				headers = fmt.Appendf(headers, "%s=%s\n", h.Key, h.Text())
			}
			return headers, r.Cut.Headers
		}),
		copyKey("a", "all, as JSON", chosen, func(r *records.Record) ([]byte, int64) {
			whole, _ := json.Marshal(r)
			return plain.EscapeJSON(whole), r.Cut.Value + r.Cut.Key
		}),
	}, s.copyResultKeys("f")...))}}
}

// copyResultKeys returns the key that copies the paragraph of the shown fault, or nothing without one.
func (s *Screen) copyResultKeys(key string) []ui.Key {
	fault := s.laneSubject().Fault()
	if fault == nil {
		return nil
	}
	return []ui.Key{{Keys: key, Does: "copy the fault's impact", Act: func() []ui.Request {
		return []ui.Request{ui.Copy{Text: s.data.ParagraphOf([]impact.Impact{*fault})}}
	}}}
}

// copyKey returns the key that copies a part of records, each in a line. partOf also returns the number of bytes that the part lacks.
func copyKey(key, name string, chosen []records.Record, partOf func(*records.Record) (data []byte, cut int64)) ui.Key {
	var lines [][]byte
	isCut := false
	for i := range chosen {
		data, cut := partOf(&chosen[i])
		lines = append(lines, data)
		isCut = isCut || cut > 0
	}
	text := bytes.Join(lines, []byte("\n"))

	k := ui.Key{Keys: key, Does: name, Act: func() []ui.Request { return []ui.Request{ui.Copy{Text: string(text)}} }}
	switch {
	case isCut || len(text) > entry.MaxShown:
		k.Not = ui.Keyed("it is too large to copy: open the record and press {w} to save the complete value")
	case !slices.ContainsFunc(lines, func(line []byte) bool { return line != nil }):
		k.Not = "there is none"
	}
	return k
}
