package recordings

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/clipperhouse/displaywidth"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// eventLines prints events in columns, which become wider if an event needs more room.
type eventLines struct {
	out    io.Writer
	now    time.Time
	widths [5]int
}

// mostEventCell is the greatest width that an event can give to its column.
const mostEventCell = 40

func newEventLines(out io.Writer) *eventLines {
	return &eventLines{out: out, now: time.Now(), widths: [5]int{12, 9, 6, 14, 0}}
}

// cells returns the columns of an event: time, time since the fault, tag, subject, change, note.
func (l *eventLines) cells(e admin.Event) [6]string {
	at := e.At.Local()
	stamp := at.Format("15:04:05.000")
	if at.YearDay() != l.now.YearDay() || at.Year() != l.now.Year() {
		stamp = at.Format("2006-01-02 15:04:05.000")
	}
	since := ""
	if e.Fault != "" && e.Kind() != admin.KindFault {
		since = fmt.Sprintf("%9s", human.Since(e.Since))
	}
	tag, subject, change, note := phrases.EventColumns(e)
	return [6]string{stamp, since, tag, plain.Line(subject), plain.Line(change), plain.Line(note)}
}

// fit makes the columns wide enough for an event.
func (l *eventLines) fit(e admin.Event) [6]string {
	cells := l.cells(e)
	for i := range l.widths {
		l.widths[i] = max(l.widths[i], min(displaywidth.String(cells[i]), mostEventCell))
	}
	return cells
}

func (l *eventLines) print(e admin.Event) error {
	var line strings.Builder
	for i, cell := range l.fit(e) {
		line.WriteString(cell)
		if i < len(l.widths) {
			line.WriteString(strings.Repeat(" ", max(0, l.widths[i]-displaywidth.String(cell))+1))
		}
		if i == 1 || i >= 3 {
			line.WriteString(" ")
		}
	}
	_, err := fmt.Fprintln(l.out, strings.TrimRight(line.String(), " "))
	return err
}
