package records

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// strip is the chart of the topic's records over time.
type strip struct {
	activity *records.Activity // nil until it is read
	newest   time.Time         // of all loaded records
	until    time.Time         // of the last request, zero before the first one
	reading  bool
	allowed  bool // the user has accepted searches in an object store
	problem  string
	period   int // the selected one, while the strip has the focus
}

func stripName(ses *session.Session) string { return ses.Name + " over time" }

// searchRisk returns why searches by time need the user's consent, or "".
func searchRisk(topic *admin.Topic) string {
	switch {
	case topic != nil && topic.Storage.Remote:
		return "This topic is tiered."
	case topic == nil || topic.MinISR == 0: // it is read together with the configs of the storage
		return "It is unknown whether this topic is tiered."
	}
	return ""
}

// noteNewest extends the chart to the newest of some records.
func (st *strip) noteNewest(read []records.Record) {
	for i := range read {
		if r := &read[i]; r.At().After(st.newest) {
			st.newest = r.Time
		}
	}
}

// readOnce reads the strip without a key, unless that is costly or a broker of the topic may be in trouble.
func (st *strip) readOnce(ses *session.Session, l *list, d *contract.Data) []ui.Request {
	const mostPartitions = 32
	isDue := st.until.IsZero() && ses.Progress.Live && !ses.ReadsNewest()
	if !isDue || searchRisk(ses.Described(d.Snapshot)) != "" {
		return nil
	}
	partitions := ses.Described(d.Snapshot).Partitions
	isTroubled := slices.ContainsFunc(partitions, func(p admin.Partition) bool { return p.Leader < 0 || p.UnderReplicated() })
	if isTroubled || len(partitions) > mostPartitions {
		return nil
	}
	return st.read(ses, l, d.Now)
}

func (st *strip) read(ses *session.Session, l *list, now time.Time) []ui.Request {
	if st.reading || st.newest.IsZero() {
		return nil
	}
	st.reading = true
	st.problem = ""
	st.until = st.newest

	// After a jump to the beginning, or in a search, the topic may have newer records than the loaded ones.
	hasNeverFollowed := !l.follow && l.pausedAt == nil && st.activity == nil
	isNewestUnknown := hasNeverFollowed || ses.Filter != ""
	if isNewestUnknown || st.until.After(now.Add(clockSkew)) {
		st.until = now
	}
	spec := records.Spec{Topic: ses.Topic, Partitions: ses.Partitions, ActivityUntil: st.until}
	return []ui.Request{contract.Tail{Name: stripName(ses), Spec: spec}}
}

func (st *strip) add(b contract.Batch, selected *records.Record) {
	st.reading = !b.Ended
	if b.Err != nil {
		st.problem = b.Err.Error()
	}
	if b.Activity != nil {
		st.activity = b.Activity
		st.period = st.periodOf(selected)
	}
}

// clockSkew is how far the time of a record may be in the future and still extend the chart.
const clockSkew = time.Minute

// advance adds the offsets that the tail has passed. After a gap, their times are unknown, so the strip is read again.
func (st *strip) advance(b *contract.Batch, wasLive bool, now time.Time) {
	a := st.activity
	isCurrent := a != nil && !st.until.IsZero() && !st.reading
	if !isCurrent || !b.Live || a.Uncounted(&b.Batch) == 0 {
		return
	}
	if hasGap := !wasLive && a.Uncounted(&b.Batch) > int64(len(b.Records)); hasGap && now.Sub(st.until) > a.Period {
		st.until = time.Time{}
		return
	}

	selected := a.Start(st.period)
	st.activity = a.Advanced(&b.Batch, now, now.Add(clockSkew))
	st.period = st.activity.PeriodOf(selected)
	st.until = st.activity.Start(len(st.activity.Counts))
}

func (st *strip) periodOf(r *records.Record) int {
	if r != nil && st.activity != nil {
		return st.activity.PeriodOf(r.Time)
	}
	return 0
}

// selectedTime returns the beginning of the selected period.
func (st *strip) selectedTime() time.Time { return st.activity.Start(st.period) }

// keys returns the keys that select a period.
func (st *strip) keys() []ui.Key {
	counts := st.activity.Counts
	to := func(period int) func() []ui.Request {
		return func() []ui.Request {
			st.period = max(0, min(period, len(counts)-1))
			return nil
		}
	}
	return []ui.Key{
		{Keys: "left", Does: "earlier", Hint: "earlier", Act: to(st.period - 1)},
		{Keys: "right", Does: "later", Hint: "later", Act: to(st.period + 1)},
		{Keys: "J", Does: "jump to the busiest time", Hint: "busiest", Act: to(slices.Index(counts, slices.Max(counts)))},
		{Keys: "g home", Does: "the first time", Task: ui.Navigating, Act: to(0)},
		{Keys: "G end", Does: "the last time", Task: ui.Navigating, Act: to(len(counts))},
	}
}

// stripView has what the strip shows of the screen in one frame.
type stripView struct {
	data     *contract.Data
	topic    *admin.Topic    // nil if the snapshot lacks it
	selected *records.Record // nil in an empty list
	focus    focus
}

// slot returns the pane. A click on a bar passes its time to onClick.
func (st *strip) slot(f contract.Frame, v stripView, onClick func(time.Time) []ui.Request) ui.Slot {
	draw := func(f contract.Frame) string { return st.draw(f, v, onClick) }
	slot := ui.Slot{Least: ui.Border + 2 + f.Height/32, Rank: 3, Draw: f.Draws(draw)}
	if v.focus == onStrip {
		slot.Rank = -1
	}
	return slot
}

func (st *strip) draw(f contract.Frame, v stripView, onClick func(time.Time) []ui.Request) string {
	pane := ui.Titled("Records over time")
	pane.Focused = v.focus == onStrip
	a := st.activity
	switch {
	case st.newest.IsZero():
		return pane.Lines(f.Area())
	case a == nil && st.reading:
		return pane.Lines(f.Area(), ui.Styled(themes.Dim, "Searching by time."))
	case a == nil:
		text := cmp.Or(st.problem, searchRisk(v.topic)+ui.Keyed(" Press {T} to count its records over time."))
		return pane.Lines(f.Area(), ui.Wrap(themes.Dim, text, f.Width-ui.Margin)...)
	}
	period := st.period
	if !pane.Focused {
		period = st.periodOf(v.selected)
		pane.Footer = ui.Hint("T", "jump to a time")
	}
	var total int64
	for _, n := range a.Counts {
		total += n
	}
	length := human.Seconds(a.Written())
	if total > 1 {
		pane.Note = ui.Styled(themes.Dim, "about "+human.Counted(int(total), "record")+", written within "+length)
	}
	if pane.Focused {
		pane.Note = ui.Styled(themes.Dim, "selected bar: ").Text(human.Counted(int(a.Counts[period]), "record"))
	}
	inside := f.Area().Inside()
	return pane.Around(f.Area(), st.drawBars(inside, period, onClick)+st.timeAxis(v, inside.Width, period).Render(f.Theme, inside.Width))
}

// drawBars returns all lines of an area but the last.
func (st *strip) drawBars(area ui.Area, selected int, onClick func(time.Time) []ui.Request) string {
	counts := st.activity.Counts
	values := make([]float64, len(counts))
	for i, n := range counts {
		values[i] = float64(cmp.Or(n, -1)) // a period without records stays empty
	}
	var out strings.Builder
	for _, row := range ui.Bars(values, 1, len(values), max(area.Height-1, 0)) {
		for i, bar := range []rune(row) {
			role := themes.Dim
			if i == selected {
				role = themes.Changed
			}
			cells := (i+1)*area.Width/len(counts) - i*area.Width/len(counts)
			drawn := area.Theme.Paint(role, strings.Repeat(string(bar), cells))
			out.WriteString(area.Clickable(drawn, func() []ui.Request { return onClick(st.activity.Start(i)) }))
		}
		out.WriteByte('\n')
	}
	return out.String()
}

// timeAxis names the selected period, and both ends if they have room.
func (st *strip) timeAxis(v stripView, width, selected int) (line ui.Line) {
	a := st.activity
	label := func(period int) string {
		text, _, _ := strings.Cut(v.data.Moment(a.Start(period)), ".")
		return text
	}
	at := selected * width / len(a.Counts)
	name := label(selected)
	if r := v.selected; r != nil && v.focus == onList {
		name, _, _ = strings.Cut(v.data.Moment(r.Time), ".")
	}
	pointer := themes.Pointer + " " + name
	if at+ui.Width(pointer) > width {
		pointer = name + " " + themes.Pointer
		at -= ui.Width(pointer) - 1
	}
	if first := " " + label(0); len(first) < at {
		line = line.Dim(first)
	}
	line = line.Gap(at-line.Width()).Add(themes.Changed, pointer)
	return ui.Justify(line, ui.Styled(themes.Dim, label(len(a.Counts))+" "), width)
}
