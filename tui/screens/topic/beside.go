package topic

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/admin/records"
	"kdrill/cluster/measure"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// latest has the last records of the selected partition, which are next to the partitions.
type latest struct {
	cursor  string    // the selected row at the last update
	of      string    // the last requested partition
	at      time.Time // when it was requested
	bounds  [2]int64  // its first and last offset then
	asked   bool      // no answer has arrived yet
	records []records.Record
	got     string // the partition of these records
	problem string
}

const (
	contentBeside = 140             // the least width for the pane with settings and records
	mostLatest    = 10              // the number of records to read
	readAgain     = 5 * time.Second // the least time between two requests
	mostInRow     = 256             // the greatest size of a key or a value
)

// aside reads the details next to the partitions: the configs once, and the records of a partition when the cursor stays on it.
func (s *Screen) aside() (requests []ui.Request) {
	if s.data.Columns < contentBeside || s.topic() == nil {
		return nil
	}
	if !s.asked {
		s.asked = true
		requests = append(requests, contract.ReadConfigs{Topic: s.name})
	}
	if s.tab != onPartitions {
		return requests
	}
	l, p, now := &s.latest, s.selected(), s.Selection()
	rests := l.cursor == "" || l.cursor == now
	l.cursor = now
	if !rests || p == nil || p.Offline() || p.End < 0 {
		return requests
	}
	bounds := [2]int64{p.Start, p.End}
	if l.of == now && (l.bounds == bounds || s.data.Now.Sub(l.at) < readAgain) {
		return requests
	}
	l.of, l.at, l.bounds, l.asked = now, s.data.Now, bounds, true
	return append(requests, contract.Tail{Name: s.latestName(), Spec: records.Spec{
		Topic: s.name, Partitions: []int32{p.ID}, Start: records.Start{Kind: records.StartLast, Last: mostLatest}, Max: mostLatest, Most: mostInRow,
	}})
}

func (s *Screen) latestName() string { return "latest of " + s.name }

// take adds records.
func (l *latest) take(b contract.Batch) {
	if l.got != l.of || l.asked && (b.Ended || len(b.Older)+len(b.Records) > 0) { // the old records stay visible until then
		l.got, l.asked, l.records, l.problem = l.of, false, nil, ""
	}
	if b.Err != nil {
		l.problem = b.Err.Error()
	}
	l.records = slices.Concat(l.records, b.Older, b.Records)
	slices.SortFunc(l.records, func(a, b records.Record) int { return cmp.Compare(a.Offset, b.Offset) })
	l.records = slices.CompactFunc(l.records, func(a, b records.Record) bool { return a.Offset == b.Offset })
	l.records = slices.Clone(l.records[max(0, len(l.records)-mostLatest):])
}

func (s *Screen) drawContent(f contract.Frame) string {
	return panes.Fill(f, ui.Titled("Settings and records"), s.beside)
}

// beside shows the topic's own settings, and the last records of the partition.
func (s *Screen) beside(p *panes.Sheet) {
	var changed []ui.Row
	for _, e := range s.entries {
		changesNothing := e.InsteadOf != "" && e.Instead == e.Value
		if e.Source != kclient.SourceTopic || changesNothing || measure.IsMark(s.name, e.Name, e.Value) {
			continue
		}
		instead := ""
		if e.InsteadOf != "" {
			instead = phrases.ConfigWords(e.Name, e.Instead) + " (" + e.InsteadOf + ")"
		}
		changed = append(changed, ui.Row{Cells: []ui.Cell{{Text: e.Name}, {Text: e.Words(), Role: themes.Strong}, {Text: instead, Role: themes.Dim}}})
	}
	switch {
	case s.err != nil:
		p.Head(ui.Line{}.Dim("Settings  ").Add(themes.Warn, s.err.Error()))
	case s.loaded && len(changed) == 0:
		p.Head(ui.Line{}.Dim("The topic uses the default settings."))
	}
	p.Table(max(p.Left()/2, 3), changed,
		ui.Column{Title: "changed settings", Kind: tabular.Name, Min: 16, Fill: true},
		ui.Column{Title: "value", Kind: tabular.Figure, Min: 5},
		ui.Column{Title: "default", Priority: 1})
	s.records(p)
}

func (s *Screen) records(p *panes.Sheet) {
	selected := s.selected()
	if selected == nil || s.latest.got != s.Selection() {
		return
	}
	p.Head(ui.Line{}.Dim(fmt.Sprintf("Latest records of partition %d", selected.ID)))
	if s.latest.problem != "" {
		p.Note(themes.Warn, s.latest.problem)
	}
	if len(s.latest.records) == 0 {
		p.Lines(ui.Line{}.Gap(2).Add(themes.Faint, "none"))
	}
	shown := s.latest.records[max(0, len(s.latest.records)-p.Left()):]
	keys, width := make([]string, len(shown)), 0
	for i, r := range shown {
		keys[i] = ui.Cut(ui.Clean(r.KeyAs.Text(r.Key)), max(14, p.Width/3), true)
		width = max(width, ui.Width(keys[i]))
	}
	for i, r := range shown {
		value := ui.Clean(r.ValueAs.Text(r.Value))
		line := ui.Line{}.Gap(2).Dim(p.Moment(r.At())).Gap(2)
		if r.Transaction != "" {
			line = line.Add(themes.Warn, r.Transaction).Gap(2)
		}
		if width > 0 {
			line = line.Add(themes.Accent, ui.Fit(keys[i], width, false)).Gap(2)
		}
		if r.Value == nil {
			line = line.Add(themes.Faint, "tombstone")
		}
		p.Lines(line.Text(value))
	}
}
