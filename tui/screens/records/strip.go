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

func (s *Screen) stripName() string { return s.name + " over time" }

// described returns the topic in the snapshot, or nil.
func (s *Screen) described() *admin.Topic {
	if s.data.Snapshot == nil {
		return nil
	}
	topic, _ := s.data.Snapshot.Topic(s.topic)
	return topic
}

// searchRisk returns why searches by time need the user's consent, or "".
func (s *Screen) searchRisk() string {
	switch topic := s.described(); {
	case topic != nil && topic.Storage.Remote:
		return "This topic is tiered."
	case topic == nil || topic.MinISR == 0: // it is read together with the configs of the storage
		return "It is unknown whether this topic is tiered."
	}
	return ""
}

// readStripOnce reads the strip without a key, unless that is costly or a broker of the topic may be in trouble.
func (s *Screen) readStripOnce() []ui.Request {
	const mostPartitions = 32
	isDue := s.strip.until.IsZero() && s.progress.Live && !s.hidden && !s.readsNewest()
	if !isDue || s.searchRisk() != "" {
		return nil
	}
	partitions := s.described().Partitions
	isTroubled := slices.ContainsFunc(partitions, func(p admin.Partition) bool { return p.Leader < 0 || p.UnderReplicated() })
	if isTroubled || len(partitions) > mostPartitions {
		return nil
	}
	return s.readStrip()
}

func (s *Screen) readStrip() []ui.Request {
	if s.strip.reading || s.strip.newest.IsZero() {
		return nil
	}
	s.strip.reading = true
	s.strip.problem = ""
	s.strip.until = s.strip.newest
	isNewestUnknown := !s.follow && s.pausedAt == nil && s.strip.activity == nil || s.searchedFilter != ""
	if isNewestUnknown || s.strip.until.After(s.data.Now.Add(clockSkew)) {
		s.strip.until = s.data.Now
	}
	spec := records.Spec{Topic: s.topic, Partitions: s.partitions, ActivityUntil: s.strip.until}
	return []ui.Request{contract.Tail{Name: s.stripName(), Spec: spec}}
}

func (s *Screen) addStrip(b contract.Batch) {
	s.strip.reading = !b.Ended
	if b.Err != nil {
		s.strip.problem = b.Err.Error()
	}
	if b.Activity != nil {
		s.strip.activity = b.Activity
		s.strip.period = s.selectedPeriod()
	}
}

// clockSkew is how far the time of a record may be in the future and still extend the chart.
const clockSkew = time.Minute

// advanceStrip adds the offsets that the tail has passed. After a gap, their times are unknown, so the strip is read again.
func (s *Screen) advanceStrip(b *contract.Batch, wasLive bool) {
	a := s.strip.activity
	isCurrent := a != nil && !s.strip.until.IsZero() && !s.strip.reading
	if !isCurrent || !b.Live || a.Uncounted(&b.Batch) == 0 {
		return
	}
	if hasGap := !wasLive && a.Uncounted(&b.Batch) > int64(len(b.Records)); hasGap && s.data.Now.Sub(s.strip.until) > a.Period {
		s.strip.until = time.Time{}
		return
	}

	selected := a.Start(s.strip.period)
	s.strip.activity = a.Advanced(&b.Batch, s.data.Now, s.data.Now.Add(clockSkew))
	s.strip.period = s.strip.activity.PeriodOf(selected)
	s.strip.until = s.strip.activity.Start(len(s.strip.activity.Counts))
}

func (s *Screen) selectedPeriod() int {
	if r := s.selected(); r != nil && s.strip.activity != nil {
		return s.strip.activity.PeriodOf(r.Time)
	}
	return 0
}

func (s *Screen) openStrip() []ui.Request {
	if s.strip.newest.IsZero() {
		return []ui.Request{ui.Toast{Text: "No record with a time is listed yet."}}
	}
	if risk := s.searchRisk(); risk != "" && !s.strip.allowed {
		allow := func() []ui.Request {
			s.strip.allowed = true
			return s.openStrip()
		}
		return []ui.Request{ui.Ask{Overlay: ui.NewMenu(risk, []ui.Key{
			{Keys: "n", Does: "do not search it by time", Label: "do not search"},
			{Keys: "y", Does: "search up to " + human.Count(records.MostTimeSearches) + " times; it may be slow and billed", Act: allow},
		})}}
	}
	s.focus = onStrip
	s.strip.period = s.selectedPeriod()
	if s.strip.activity == nil || s.strip.newest.Sub(s.strip.until) > s.strip.activity.Period {
		return s.readStrip()
	}
	return nil
}

func (s *Screen) jumpTo(period int) []ui.Request {
	s.focus = onList
	return s.restart(records.Start{Kind: records.StartTime, Time: s.strip.activity.Start(period)})
}

func (s *Screen) stripKeys() []ui.Key {
	back := ui.Key{Keys: "esc q T", Does: "back from the time to the list", Hint: "back", Act: s.focusList}
	if s.strip.activity == nil {
		return []ui.Key{back}
	}
	counts := s.strip.activity.Counts
	to := func(period int) func() []ui.Request {
		return func() []ui.Request {
			s.strip.period = max(0, min(period, len(counts)-1))
			return nil
		}
	}
	return []ui.Key{
		{Keys: "enter", Does: "read from this time", Hint: "read from here", Act: func() []ui.Request { return s.jumpTo(s.strip.period) }},
		{Keys: "left", Does: "earlier", Hint: "earlier", Act: to(s.strip.period - 1)},
		{Keys: "right", Does: "later", Hint: "later", Act: to(s.strip.period + 1)},
		{Keys: "J", Does: "jump to the busiest time", Hint: "busiest", Act: to(slices.Index(counts, slices.Max(counts)))},
		{Keys: "g home", Does: "the first time", Task: ui.Navigating, Act: to(0)},
		{Keys: "G end", Does: "the last time", Task: ui.Navigating, Act: to(len(counts))},
		back,
	}
}

func (s *Screen) stripSlot(f contract.Frame) ui.Slot {
	if s.readsNewest() {
		return ui.Slot{}
	}
	slot := ui.Slot{Least: ui.Border + 2 + f.Height/32, Rank: 3, Draw: f.Draws(s.drawStrip)}
	if s.focus == onStrip {
		slot.Rank = -1
	}
	return slot
}

func (s *Screen) drawStrip(f contract.Frame) string {
	pane := ui.Titled("Records over time")
	pane.Focused = s.focus == onStrip
	a := s.strip.activity
	switch {
	case s.strip.newest.IsZero():
		return pane.Lines(f.Area())
	case a == nil && s.strip.reading:
		return pane.Lines(f.Area(), ui.Styled(themes.Dim, "Searching by time."))
	case a == nil:
		text := cmp.Or(s.strip.problem, s.searchRisk()+ui.Keyed(" Press {T} to count its records over time."))
		return pane.Lines(f.Area(), ui.Wrap(themes.Dim, text, f.Width-ui.Margin)...)
	}
	period := s.strip.period
	if !pane.Focused {
		period = s.selectedPeriod()
		pane.Footer = ui.Hint("T", "jump to a time")
	}
	var total int64
	for _, n := range a.Counts {
		total += n
	}
	length := gap(a.Written())
	if total > 1 {
		pane.Note = ui.Styled(themes.Dim, "about "+human.Counted(int(total), "record")+", written within "+length)
	}
	if pane.Focused {
		pane.Note = ui.Styled(themes.Dim, "selected bar: ").Text(human.Counted(int(a.Counts[period]), "record"))
	}
	inside := f.Area().Inside()
	return pane.Around(f.Area(), s.drawBars(inside, period)+s.timeAxis(inside.Width, period).Render(f.Theme, inside.Width))
}

// drawBars returns all lines of an area but the last.
func (s *Screen) drawBars(area ui.Area, selected int) string {
	counts := s.strip.activity.Counts
	values := make([]float64, len(counts))
	for i, n := range counts {
		values[i] = float64(cmp.Or(n, -1)) // a period without records stays empty
	}
	var out strings.Builder
	for _, row := range ui.Bars(values, 1, len(values), max(area.Height-1, 0)) {
		for i, bar := range []rune(row) {
			role := themes.Accent
			if i == selected {
				role = themes.Changed
			}
			cells := (i+1)*area.Width/len(counts) - i*area.Width/len(counts)
			drawn := area.Theme.Paint(role, strings.Repeat(string(bar), cells))
			out.WriteString(area.Clickable(drawn, func() []ui.Request { return s.jumpTo(i) }))
		}
		out.WriteByte('\n')
	}
	return out.String()
}

// timeAxis names the selected period, and both ends if they have room.
func (s *Screen) timeAxis(width, selected int) (line ui.Line) {
	a := s.strip.activity
	label := func(period int) string {
		text, _, _ := strings.Cut(s.data.Moment(a.Start(period)), ".")
		return text
	}
	at := selected * width / len(a.Counts)
	name := label(selected)
	if r := s.selected(); r != nil && s.focus == onList {
		name, _, _ = strings.Cut(s.data.Moment(r.Time), ".")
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
