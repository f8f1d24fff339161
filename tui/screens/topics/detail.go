package topics

import (
	"strconv"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// RecordsPane shows the newest records of the selected topic. It belongs to the screen of records, which this screen may not import.
type RecordsPane interface {
	// Select notes the topic under the cursor, or nil, and requests its records if they are due.
	Select(*contract.Data, *admin.Topic) []ui.Request
	// Reset forgets the records, and stops reading them.
	Reset() []ui.Request
	Take(contract.Batch)
	Draw(f contract.Frame, topic string) string
}

// WithRecords gives the screen a pane for records. Without one, it has a chart of the writes.
func (s *Screen) WithRecords(pane RecordsPane) *Screen {
	s.records = pane
	return s
}

// maySample reports whether records may be read unasked. A read from an object store is billed, and only the configs reveal one.
func (s *Screen) maySample(t *admin.Topic) bool {
	isOnBrokers := !t.Storage.Remote && (t.MinISR > 0 || s.data.IsLocal())
	return s.records != nil && isOnBrokers && !t.Internal && !s.data.IsPast && !s.data.Access.NoSamples
}

// sample reads the selected topic only while its pane has room.
func (s *Screen) sample() []ui.Request {
	if s.records == nil || s.data.Snapshot == nil {
		return nil
	}
	t, exists := s.data.Snapshot.Topic(s.Selection())
	if !exists || !s.showsRecords || !s.maySample(t) {
		t = nil
	}
	return s.records.Select(&s.data, t)
}

func (s *Screen) resetRecords() []ui.Request {
	if s.records == nil {
		return nil
	}
	return s.records.Reset()
}

// detail shows the partitions of the selected topic, and its newest records or else its writes.
func (s *Screen) detail(d *panes.Detail) {
	t, ok := d.Snapshot.Topic(s.Selection())
	if !ok {
		s.branchDetail(d)
		return
	}

	addPartitions(d, t, s.sick[t.Name])
	d.Content(chartWidth, func(f contract.Frame) string {
		if s.showsRecords = s.maySample(t); s.showsRecords {
			return s.records.Draw(f, t.Name)
		}
		return panes.Fill(f, panes.Named("Writes", human.Rate(t.PerSecond)), func(p *panes.Sheet) { s.addWrites(p, t, d.Hides) })
	})
}

// chartWidth fits beside the partitions in 80 columns.
const chartWidth = 26

// addWrites draws the chart, below the last write if the list leaves that out.
func (s *Screen) addWrites(p *panes.Sheet, t *admin.Topic, hides func(column string) bool) {
	if s.showsUsage() && t.PerSecond <= 0 && (s.tree != nil || hides(columns.LastWrite.Title)) {
		written := s.usage.of(t, s.data.Now).WriteCell()
		p.Indented(ui.Line{}.Dim("last write ").Add(written.Role, written.Text))
	}
	p.PlotWrites(t)
}

// maxDots is the number of brokers up to which each has a column.
const maxDots = 9

// addPartitions lists the partitions of a topic, those with problems first.
func addPartitions(d *panes.Detail, t *admin.Topic, sick map[int32]wording.SickReader) {
	titles := []ui.Column{{Title: "#", Kind: tabular.Figure}}
	hasDots := len(d.Snapshot.Brokers) <= maxDots
	if hasDots {
		for _, b := range d.Snapshot.Brokers {
			titles = append(titles, ui.Column{Title: strconv.Itoa(int(b.ID)), Kind: tabular.Figure})
		}
	} else {
		titles = append(titles, ui.Column{Title: "leader", Min: 8}, ui.Column{Title: "in sync", Min: 7}, ui.Column{Title: "out", Min: 3})
	}
	titles = append(titles,
		ui.Column{Title: "records", Kind: tabular.Figure},
		ui.Column{Title: "rate", Kind: tabular.Figure, Min: 6},
		ui.Column{Kind: tabular.Verdict, Min: len("offline")},
	)

	var rows []ui.Row
	median := wording.MedianWrites(t)
	isHot := func(p *admin.Partition) bool { return wording.HotPartition.StandsOut(p.PerSecond, median) }
	rank := func(p *admin.Partition) float64 { return wording.PartitionRank(p, sick[p.ID], isHot(p)) }
	for _, p := range ui.Greatest(ui.Pointers(t.Partitions), d.Height, rank) {
		problem := ui.Cell{Text: string(sick[p.ID].Kind), Role: sick[p.ID].Role}
		if p.Offline() {
			problem = ui.Cell{Text: "offline", Role: themes.Bad}
		}
		records := int64(-1)
		if p.Start >= 0 && p.End >= 0 {
			records = p.End - p.Start
		}
		cells := append([]ui.Cell{{Text: strconv.Itoa(int(p.ID)), Role: problem.Role}}, replicaCells(d, t, p, hasDots)...)
		cells = append(cells, ui.Cell{Text: human.AtMostIf(records, t.IsCompacted())}, wording.Rate(p.PerSecond, isHot(p)), problem)
		rows = append(rows, ui.Row{Cells: cells})
	}
	pane := ui.Titled("Partitions")
	if hasDots {
		pane = ui.Titled("Partitions by broker")
	}
	if remark := describeRecords(t, d.Hides); remark != "" {
		pane.Footer = ui.Styled(themes.Dim, remark)
	}
	d.TableIn(pane, len(t.Partitions), rows, titles...)
}

// describeRecords returns the size that a narrow list leaves out, or else a remark on the count of records.
func describeRecords(t *admin.Topic, hides func(column string) bool) string {
	if size := t.Totals().Size; size > 0 && hides(columns.Size.Title) {
		return human.Bytes(size) + " per replica"
	}
	if t.IsCompacted() {
		return "counted before compaction"
	}
	return ""
}

// replicaCells returns a dot for each broker, as on the topic's screen, or else the leader, and the brokers in sync and out of sync.
func replicaCells(d *panes.Detail, t *admin.Topic, p *admin.Partition, hasDots bool) (cells []ui.Cell) {
	if !hasDots {
		return []ui.Cell{
			{Text: admin.NodeName(p.Leader)},
			{Text: admin.IDs(p.ReportedISR()), Role: themes.Dim},
			{Text: admin.IDs(p.Out()), Role: themes.Warn},
		}
	}
	for i := range d.Snapshot.Brokers {
		dot := d.Replica(t, p, d.Snapshot.Brokers[i].ID).Glyph()
		cells = append(cells, ui.Cell{Text: dot.Text, Role: dot.Role})
	}
	return cells
}
