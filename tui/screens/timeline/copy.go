package timeline

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool {
	hadFaults, hadEvents := s.faults.Unmark(), s.events.table.Unmark()
	return hadFaults || hadEvents
}

// notTheOnlyMark returns why a key cannot act on the selected row, or "" unless other rows are marked.
func notTheOnlyMark(t *ui.Table) string {
	if t.Marked() == 0 || t.Marked() == 1 && t.IsMarked(t.Selection()) {
		return ""
	}
	return "this needs one row, but others are marked: press esc to clear the marks"
}

// Copied implements contract.Copier. It returns a line for each marked row, or else the paragraph of the selected fault, or else the
// selected events as JSON.
func (s *Screen) Copied() string {
	if lines := slices.Concat(s.faultLines(), s.events.markedLines()); len(lines) > 0 {
		return s.withPlace(s.inOrder(lines))
	}
	if f, none := s.find(s.faults.Selection()); none == "" && s.isOnFaults() {
		return f.Paragraph()
	}
	return s.Selection()
}

// datedLine is a fault or an event in one line.
type datedLine struct {
	at   time.Time
	text string
}

// inOrder joins lines, the oldest first. Their readers may be in another time zone.
func (s *Screen) inOrder(lines []datedLine) string {
	slices.SortStableFunc(lines, func(a, b datedLine) int { return a.at.Compare(b.at) })
	texts := make([]string, len(lines))
	for i, l := range lines {
		texts[i] = s.data.Local(l.at).Format("2006-01-02 15:04:05.000 MST") + "  " + ui.Clean(l.text)
	}
	return strings.Join(texts, "\n")
}

// withPlace adds a line with the cluster of the marked faults. If its setup has changed between them, each gets a line.
func (s *Screen) withPlace(text string) string {
	var seen []string
	for _, f := range s.markedFaults() {
		if _, place, _ := strings.Cut(f.Paragraph(), "\n"); !slices.Contains(seen, f.Run.Setup) {
			seen, text = append(seen, f.Run.Setup), text+"\n"+ui.Clean(place)
		}
	}
	return text
}

// markedFaults returns the marked faults, the oldest first.
func (s *Screen) markedFaults() (marked []*history.Entry) {
	for i := range slices.Backward(s.all) {
		if s.faults.IsMarked(s.all[i].ID) {
			marked = append(marked, &s.all[i])
		}
	}
	return marked
}

func (s *Screen) faultLines() (lines []datedLine) {
	for _, f := range s.markedFaults() {
		text, _, _ := strings.Cut(f.Paragraph(), "\n")
		lines = append(lines, datedLine{f.At, text})
	}
	return lines
}

func (s *eventList) markedLines() (lines []datedLine) {
	if s.table.Marked() == 0 {
		return nil
	}

	for _, id := range s.table.Chosen() {
		if run := s.runs[id]; len(run) > 0 {
			lines = append(lines, datedLine{s.events[run.Dated(s.events)].At, describe(run.Of(s.events))})
		}
	}
	return lines
}

func describe(events []admin.Event) string {
	t := wording.DescribeAll(events)
	text := strings.TrimSpace(t.Subject + " " + contract.WithArrows(t.What))
	if t.Note != "" {
		text += " (" + t.Note + ")"
	}
	return text
}
