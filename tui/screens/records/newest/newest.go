// Package newest is the pane with the newest records of a topic, for the list of topics.
//
// It reads one sample when the cursor rests on a topic, and draws it with the table of a tail.
//
// Everything runs on the root model's goroutine.
package newest

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

const (
	tailName  = "newest records"
	restTime  = 400 * time.Millisecond // of the cursor, before its topic is read
	readAgain = 5 * time.Second        // on a local cluster
	maxBytes  = 4 << 10                // of a key or a value
)

// Pane has the sample of one topic. Its zero value is ready for use.
type Pane struct {
	topic      string
	selectedAt time.Time

	askedAt   time.Time // zero before the first request
	asked     *admin.Topic
	isPending bool
	arriving  []records.Record

	readAt   time.Time // zero before the first answer
	records  []records.Record
	isNewest bool // the sample has the last record of every partition
	problem  string
	table    table.Table
}

// Select notes the topic under the cursor, or nil, and requests its records if they are due. Only a local cluster is read repeatedly.
func (p *Pane) Select(d *contract.Data, t *admin.Topic) []ui.Request {
	if t == nil {
		return p.Reset()
	}
	if t.Name != p.topic {
		stop := p.Reset()
		p.topic, p.selectedAt = t.Name, d.Now
		if d.Interval < readAgain { // with a longer one, the next call would keep the user waiting
			return stop
		}
		return append(stop, p.request(d, t))
	}

	isFirst := p.askedAt.IsZero() && d.Now.Sub(p.selectedAt) >= restTime
	mayRepeat := p.asked != nil && d.IsLocal() && d.Now.Sub(p.askedAt) >= readAgain
	if !isFirst && (!mayRepeat || p.problem == "" && slices.EqualFunc(p.asked.Partitions, t.Partitions, hasSameOffsets)) {
		return nil
	}
	return []ui.Request{p.request(d, t)}
}

func (p *Pane) request(d *contract.Data, t *admin.Topic) ui.Request {
	p.askedAt, p.asked, p.isPending, p.arriving = d.Now, t, true, nil
	spec := records.Spec{Topic: t.Name, Start: records.Start{Kind: records.StartSample}, Partial: true, Most: maxBytes}
	return contract.Tail{Name: tailName, Spec: spec}
}

func hasSameOffsets(a, b admin.Partition) bool { return a.Start == b.Start && a.End == b.End }

// Reset forgets the records, and stops reading them.
func (p *Pane) Reset() (requests []ui.Request) {
	if p.isPending {
		requests = append(requests, contract.Untail{Name: tailName})
	}
	*p = Pane{}
	return requests
}

// Take adds a batch. The earlier records stay until the sample is complete.
func (p *Pane) Take(b contract.Batch) {
	if b.Name != tailName || !p.isPending {
		return
	}
	p.arriving = append(p.arriving, b.Records...)
	if !b.Ended {
		return
	}

	p.records, p.arriving, p.isPending = p.arriving, nil, false
	p.readAt, p.problem = p.askedAt, ""
	if b.Err != nil {
		p.problem = human.Sentence("Could not read the records: " + b.Err.Error())
	}
	slices.SortStableFunc(p.records, func(a, b records.Record) int { return a.At().Compare(b.At()) })
	p.isNewest = !slices.ContainsFunc(p.asked.Partitions, p.lacksEnd)
	p.table.ForgetCells()
	p.table.Measure(p.records, false, false)
}

func (p *Pane) lacksEnd(of admin.Partition) bool {
	isLast := func(r records.Record) bool { return r.Partition == of.ID && r.Offset >= of.End-1 }
	return of.End < 0 || of.End > of.Start && !slices.ContainsFunc(p.records, isLast)
}

// Draw draws the pane for a topic, the newest record last.
func (p *Pane) Draw(f contract.Frame, topic string) string {
	pane := ui.Titled("Newest records")
	pane.Note = ui.Hint("t", "tail")
	note := func(role themes.Role, text string) string {
		return panes.Fill(f, pane, func(s *panes.Sheet) { s.Note(role, text) })
	}
	switch {
	case topic != p.topic || p.readAt.IsZero():
		return note(themes.Faint, "Reading.")
	case len(p.records) == 0 && p.isNewest:
		return note(themes.Faint, cmp.Or(p.problem, "No records."))
	case len(p.records) == 0:
		return note(themes.Dim, cmp.Or(p.problem, "The sample has no records."))
	case !p.isNewest:
		pane.Title = ui.Titled("Sample of recent records").Title
	}
	if !f.IsLocal() {
		pane.Footer = append(ui.Styled(themes.Faint, "read "+human.Ago(f.Now.Sub(p.readAt))).Gap(3), ui.Hint("r", "refresh")...)
	}

	return panes.Fill(f, pane, func(s *panes.Sheet) {
		s.Note(themes.Warn, p.problem)
		var view table.View
		for i := max(len(p.records)-max(s.Left()-1, 1), 0); i < len(p.records); i++ {
			view.Rows = append(view.Rows, table.Row{Record: &p.records[i], State: p.records[i].Transaction})
		}
		titles, rows, _ := p.table.Draw(s.Frame, view)
		for _, line := range append([]ui.Line{titles}, rows...) {
			s.Draw(line.Render(s.Theme, s.Width))
		}
	})
}
