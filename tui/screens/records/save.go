package records

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin/records"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// mark marks or unmarks the selected record. It pauses the list, in which the record would otherwise scroll away.
func (s *Screen) mark() []ui.Request {
	r := s.selected()
	s.setMark(r, !s.marks[identify(r)])
	return s.choose(min(s.cursor()+1, len(s.rows)-1))
}

func (s *Screen) setMark(r *records.Record, isMarked bool) {
	if s.marks == nil {
		s.marks = map[identity]bool{}
		s.marked = map[identity]records.Record{}
	}
	if id := identify(r); isMarked {
		s.marks[id] = true
		s.marked[id] = *r
	} else {
		delete(s.marks, id)
		delete(s.marked, id)
	}
}

// markAllKey marks or unmarks the listed records, and pauses the list like [Screen.mark].
func (s *Screen) markAllKey() ui.Key {
	return ui.Key{Keys: "ctrl+a", Does: "mark all listed records and pause, or unmark them", Task: ui.Navigating, Act: func() []ui.Request {
		if len(s.rows) == 0 {
			return nil
		}
		hasUnmarked := slices.ContainsFunc(s.rows, func(r *records.Record) bool { return !s.marks[identify(r)] })
		for _, r := range s.rows {
			s.setMark(r, hasUnmarked)
		}
		return s.choose(s.cursor())
	}}
}

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool {
	marked := len(s.marks) > 0
	s.marks, s.marked = nil, nil
	return marked
}

// save opens a menu to save the marked records, the lost ones if one of them is selected, or else those of the list.
func (s *Screen) save() []ui.Request {
	if len(s.rows) == 0 {
		return []ui.Request{ui.Toast{Text: "There are no records to save yet."}}
	}
	name := cmp.Or(s.topic, "records")
	request := contract.SaveRecords{Name: name + ".jsonl", Columns: s.columns, HasTopics: s.topic == ""}
	request.Spec = records.Spec{Topic: s.topic, Partitions: s.partitions, Start: s.start, Filters: s.filter, Latest: s.latest}
	if s.readsNewest() && s.latest {
		request.Spec = s.newestSpec()
		request.Spec.Latest = true
	}
	what := "all matching records, " + s.from()
	switch {
	case len(s.marks) > 0:
		for _, id := range slices.SortedFunc(maps.Keys(s.marks), identity.compare) {
			request.Only = append(request.Only, s.marked[id])
		}
		what = human.Plural(len(request.Only), "marked record")
	case s.isLost(s.selected()):
		request.Name = s.topic + "-lost.jsonl"
		request.Only = slices.Clone(s.lost.records)
		what = human.Plural(len(request.Only), "lost record")
	case !s.exceedsList() || slices.ContainsFunc(s.rows, s.isLost):
		for _, r := range s.rows {
			request.Only = append(request.Only, *r)
		}
		what = human.Plural(len(request.Only), "listed record")
		if s.progress.Live { // more may arrive while the menu is open
			what += ", as of " + s.data.Local(s.data.Now).Format("15:04:05")
		}
	}

	table := request
	table.CSV, table.Name = true, name+".csv"
	return []ui.Request{ui.Ask{Overlay: ui.NewMenu("Save "+what, []ui.Key{
		{Keys: "w", Does: "as JSON lines", Act: func() []ui.Request { return []ui.Request{request} }},
		{Keys: "c", Does: "as CSV", Act: func() []ui.Request { return []ui.Request{table} }},
	})}}
}

// exceedsList reports whether the user has chosen a start from which more records may match than are loaded.
func (s *Screen) exceedsList() bool {
	hasStart := s.start.Kind != records.StartLast && s.start.Kind != records.StartEnd
	return hasStart && (s.latest || !s.progress.Live || s.found > int64(len(s.rows)))
}

func (s *Screen) saveValue() []ui.Request {
	r := s.selected()
	request := contract.SaveValue{Topic: s.topicOf(r), Partition: r.Partition, Offset: r.Offset}
	if r.Cut.Value == 0 {
		request.Whole = append([]byte{}, r.Value...)
	} else if s.isLost(r) { // another record may have its offset
		return []ui.Request{ui.Toast{Text: "Not saved: the record is lost, and only its beginning was loaded.", Role: themes.Warn}}
	}
	return []ui.Request{request}
}

// copy opens a menu with the parts of the marked records, or else of the selected one.
func (s *Screen) copy() []ui.Request {
	title, chosen := "Copy", []records.Record{*s.selected()}
	if len(s.marks) > 0 && !s.open {
		title, chosen = "Copy from "+human.Plural(len(s.marks), "marked record"), nil
		for _, id := range slices.SortedFunc(maps.Keys(s.marks), identity.compare) {
			chosen = append(chosen, s.marked[id])
		}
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
	fault := s.shownFault()
	if fault == nil {
		return nil
	}
	return []ui.Key{{Keys: key, Does: "copy the fault's result", Act: func() []ui.Request {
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
	case isCut || len(text) > mostShown:
		k.Not = ui.Keyed("it is too large to copy: open the record and press {w} to save the complete value")
	case !slices.ContainsFunc(lines, func(line []byte) bool { return line != nil }):
		k.Not = "there is none"
	}
	return k
}
