package topic

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// readTogether is the time within which a follower may seem ahead of its leader only because it has answered later.
const readTogether = 500 * time.Millisecond

// replica is one copy of the selected partition.
type replica struct {
	broker  int32
	state   contract.ReplicaState
	end     int64         // -1 unknown
	age     time.Duration // of an end that cannot be read again
	surplus int64         // the least number of records at its end that the leader lacks
}

// replicasOf returns the replicas in the order of the table's columns.
func (s *Screen) replicasOf(d *contract.Data, p *admin.Partition) (all []replica) {
	for _, broker := range s.grid.brokersOf(p) {
		r := replica{broker: broker, state: d.Replica(s.topic(), p, broker), end: -1}
		if r.state == contract.NoReplica {
			continue
		}
		isRewound := d.Facts.IsOfStep()
		if end, isKnown := d.Snapshot.ReplicaEnds[broker][s.at(p)]; isKnown && !isRewound {
			r.setEnd(d, p, end, d.Snapshot.ReplicaEnds[p.Leader][s.at(p)])
			r.surplus = surplus(d.Snapshot, s.at(p), p, broker)
		}
		all = append(all, r)
	}
	return all
}

func (r *replica) setEnd(d *contract.Data, p *admin.Partition, end, ofLeader admin.ReplicaEnd) {
	r.end = end.Offset
	switch {
	case d.Stale(end.At) > 0, r.state == contract.DownInISR, r.state == contract.ProcessPausedInISR,
		r.state == contract.Out && d.Predicted == nil:
		r.age = max(d.Now.Sub(end.At), time.Second)
	case slices.Contains(p.ISR, r.broker): // it has all records below the high watermark, which may have been read later
		if end.At.Sub(ofLeader.At).Abs() <= readTogether {
			r.end = min(r.end, ofLeader.Offset)
		}
		r.end = max(r.end, p.End)
	}
}

// surplus returns how many records a replica outside the ISR is known to have, and the leader to lack.
func surplus(s *admin.Snapshot, at admin.TopicPartition, p *admin.Partition, broker int32) (records int64) {
	if slices.Contains(p.ISR, broker) {
		return 0
	}
	own := s.ReplicaEnds[broker][at]
	if leader := s.ReplicaEnds[p.Leader][at]; leader.At.Sub(own.At) > readTogether {
		records = max(0, own.Offset-leader.Offset)
	}
	for _, t := range s.Truncations {
		if t.TopicPartition == at && t.Lost() > 0 && own.At.Before(t.At) {
			records = max(records, own.Offset-t.From)
		}
	}
	return records
}

func (r replica) remark(watermark int64) ui.Line {
	switch {
	case r.end < 0:
		return nil
	case r.surplus > 0:
		return ui.Styled(themes.Bad, human.Count(r.surplus)+" to truncate")
	case r.age > 0:
		return ui.Styled(themes.Faint, "seen "+human.Ago(r.age))
	case r.end < watermark:
		return ui.Styled(themes.Warn, human.Count(watermark-r.end)+" behind")
	case r.state == contract.PausedInISR && watermark >= 0 && r.end > watermark: // only its next fetch would confirm them
		return ui.Styled(themes.Warn, human.Count(r.end-watermark)+" not acked")
	}
	return nil
}

// scale maps the last offsets of a partition to cells.
type scale struct {
	first, last int64
	step        int64 // between two labels
	width       int
}

// scaleOf returns a scale with all known offsets. Its length is a round number, so that it rarely changes.
func scaleOf(offsets []int64, width int) scale {
	const steps, mostStep = 4, 1e18
	high := max(slices.Max(offsets), 0)
	low := high
	for _, offset := range offsets {
		if offset >= 0 {
			low = min(low, offset)
		}
	}
	step := int64(50)
	for i := 0; step*(steps-1) < high-low && step < mostStep; i++ {
		step *= [...]int64{2, 5}[i%2]
	}
	for _, shorter := range []int64{25, 10, 5} { // a new log also fills the width
		if high <= steps*shorter {
			step = shorter
		}
	}
	first := max(0, high-steps*step)
	return scale{first: first, last: first + steps*step, step: step, width: width}
}

// cells returns the length of a bar that ends at an offset.
func (s scale) cells(offset int64) int {
	if offset <= s.first {
		return 0
	}
	return max(1, int(float64(min(offset, s.last)-s.first)/float64(s.last-s.first)*float64(s.width)))
}

func (s scale) labels() (line ui.Line) {
	for i := range (s.last-s.first)/s.step + 1 {
		offset := (s.first/s.step + i) * s.step
		text := human.Count(offset)
		gap := s.cells(offset) - line.Width()
		isApart := gap > 1 || line == nil
		if offset >= s.first && isApart && s.cells(offset)+len(text) <= s.width {
			line = line.Gap(gap).Add(themes.Faint, text)
		}
	}
	return line
}

// bar draws a log: the records below the high watermark, those that wait for followers, and those that have to be deleted.
func (s scale) bar(r replica, watermark int64) ui.Line {
	role := r.state.Glyph().Role
	if r.age > 0 || r.state == contract.Paused || r.state == contract.PausedInISR {
		role = themes.Border
	}
	kept := s.cells(r.end - r.surplus)
	safe := kept
	if watermark >= 0 {
		safe = min(kept, s.cells(watermark))
	}
	line := ui.Styled(role, strings.Repeat(themes.Filled, safe)+strings.Repeat(themes.Waits, kept-safe))
	return line.Add(themes.Bad, strings.Repeat(themes.Stopped, s.cells(r.end)-kept)).Gap(s.width - s.cells(r.end))
}

// pointer is an offset that is marked below the bars.
type pointer struct {
	name   string
	offset int64
	role   themes.Role
}

// mostPointers limits the lines for the high watermark and the groups.
const mostPointers = 4

func (s *Screen) pointers(p *admin.Partition) []pointer {
	all := []pointer{{"high watermark", p.End, themes.Dim}}
	if p.Offline() { // its followers and groups may have got further
		all[0].name = "last seen high watermark"
	}
	for _, g := range s.readers {
		for _, row := range g.Of(s.name) {
			if row.Partition == p.ID && row.Committed >= 0 {
				all = append(all, pointer{g.ID + " committed", row.Committed, s.groupRole(g, themes.Text)})
			}
		}
	}
	return all[:min(len(all), mostPointers)]
}

// line puts the label on the left of the pointer, if it fits there.
func (p pointer) line(names *ui.Names, column, width int) ui.Line {
	label := names.Label(p.name+" "+human.Count(p.offset), max(column-1, width-column-2))
	switch before := column - ui.Width(label) - 1; {
	case p.offset < 0:
		return ui.Line{}.Gap(column).Add(themes.Faint, label)
	case before >= 0:
		return ui.Line{}.Gap(before).Add(p.role, label+" "+themes.Pointer)
	}
	return ui.Line{}.Gap(column).Add(p.role, themes.Pointer+" "+label)
}

// endLines draws the offsets, a bar for each replica, and the pointers.
func (s *Screen) endLines(d *contract.Data, p *admin.Partition, width int) []ui.Line {
	replicas := s.replicasOf(d, p)
	pointers := s.pointers(p)
	var offsets []int64
	nameWidth := 0
	for _, r := range replicas {
		offsets = append(offsets, r.end, r.end-r.surplus)
		nameWidth = max(nameWidth, len(admin.NodeName(r.broker)))
	}
	for _, pointer := range pointers {
		offsets = append(offsets, pointer.offset)
	}
	left := nameWidth + len("o   catching up ")
	endWidth := max(len(human.Count(slices.Max(offsets))), 5) + 2
	scale := scaleOf(offsets, max(width-left-endWidth-len("  100 to truncate"), 8))
	lines := []ui.Line{append(ui.Styled(themes.Faint, "  offset").To(left), scale.labels()...)}
	for _, r := range replicas {
		name, end := themes.Text, themes.Text
		if r.broker == s.cursor.brokerIn(p) {
			name = themes.Strong
		}
		if r.age > 0 {
			end = themes.Faint
		}
		glyph := r.state.Glyph()
		label := ui.Line{glyph}.Gap(1).Add(name, ui.Fit(admin.NodeName(r.broker), nameWidth+2, false)).Add(glyph.Role, r.state.String())
		bar := scale.bar(r, p.End).Add(end, ui.Fit(human.Count(r.end), endWidth, true)).Gap(2)
		lines = append(lines, slices.Concat(label.To(left), bar, r.remark(p.End)))
	}
	for _, pointer := range pointers {
		lines = append(lines, pointer.line(d.Names, left+max(scale.cells(pointer.offset)-1, 0), width))
	}
	return lines
}

// warning returns why a partition takes no writes, or else its latest loss of records. It is nil for a sound partition.
func (s *Screen) warning(p *admin.Partition) ui.Line {
	if meaning := s.data.Facts.MeaningFor(s.topic(), p); meaning.Verdict.Role == themes.Bad {
		return meaning.Line()
	}

	name := s.at(p).String()
	for _, e := range slices.Backward(s.events) {
		if e.Subject == name && (e.Kind() == admin.KindTruncated || e.Kind() == admin.KindLost) {
			text := wording.Describe(e)
			return ui.Styled(themes.Faint, s.timeOf(e.At)).Gap(2).Add(text.Look, text.What).Gap(2).Dim(text.Note)
		}
	}
	return nil
}
