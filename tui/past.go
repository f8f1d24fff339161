package tui

import (
	"errors"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/records"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
	"kdrill/cluster/recovery"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// Past is a recording of the cluster.
type Past interface {
	// Look returns the last moment at or before a time, or a later or an earlier one if steps is not 0. The error says what to do if there is none.
	Look(at time.Time, steps int) (recording.Past, error)
	// Events returns all recorded events, the oldest first.
	Events() ([]admin.Event, error)
	// Lags returns the recorded lag of a group between two times, the oldest first.
	Lags(group string, from, to time.Time) ([]admin.LagPoint, error)
}

// past is the recorded moment that the screens show. Newer data waits in feed.held meanwhile.
type past struct {
	recording.Past     // without a snapshot while the screens show the present
	asked          int // numbers the requests for a moment: only the latest one counts
	looking        bool
	more           int       // steps that the user wants meanwhile
	present        stopwatch // of the present
}

type pastMsg struct {
	recording.Past
	err   error
	asked int
}

// shown reports whether the screens show the past.
func (p *past) shown() bool { return p.Snapshot != nil }

const notNow = "this is the past: esc returns to the present"

// errUnrecorded is the answer to screens that ask for more than a recording has.
var errUnrecorded = errors.New("this is not part of recordings")

// unrecorded explains why a screen has no past.
var unrecorded = map[string]string{
	"log":                "The logs of nodes are not recorded.",
	"clients":            "The clients of the proxy are not recorded. The Timeline has their waits.",
	"client":             "The clients of the proxy are not recorded. The Timeline has their waits.",
	parts.ZnodesScreen:   "The contents of znodes are not recorded.",
	parts.SessionsScreen: "The sessions of ZooKeeper are not recorded.",
}

// unrecorded returns why the open screen cannot show the past, empty if it can or need not.
func (m *Model) unrecorded() string {
	at := m.here()
	switch {
	case !m.past.shown():
		return ""
	case at.screen == "records" && at.arg != "", at.screen == parts.SearchScreen, at.screen == parts.KeysScreen:
		return "The contents of topics are not recorded."
	}
	return unrecorded[at.screen]
}

// answerPast returns the answer to a request that needs the present cluster, nil for other requests.
func (m *Model) answerPast(r ui.Request) tea.Msg {
	if !m.past.shown() || m.unrecorded() != "" {
		return nil
	}
	switch r := r.(type) {
	case parts.ReadConfigs:
		return parts.Configs{Topic: r.Topic, Err: errUnrecorded}
	case parts.Tail:
		return parts.Batch{Name: r.Name, Ended: true, Err: errUnrecorded}
	}
	return nil
}

// clock returns the present time, which passes while the screens show the past.
func (m *Model) clock() *time.Time {
	if m.past.shown() || m.study != nil {
		return &m.held.Now
	}
	return &m.data.Now
}

// step shows an earlier or a later moment.
func (m *Model) step(by int) tea.Cmd {
	switch {
	case m.past.looking:
		m.past.more += by
		return nil
	case m.past.shown() && by > 0 && !m.past.At().Before(m.past.To) && !m.cfg.Replay:
		return m.present()
	case m.past.shown():
		return m.look(m.past.At(), by)
	case by > 0:
		return m.toast(ui.Toast{Text: "This is the present: < shows earlier moments."})
	}
	return m.look(m.data.Now, by+1) // the latest recorded moment is already in the past
}

// look asks for a moment.
func (m *Model) look(at time.Time, steps int) tea.Cmd {
	if m.cfg.Past == nil {
		return m.toast(ui.Toast{Text: "This cluster is not recorded.", Role: themes.Warn})
	}
	m.past.looking = true
	m.past.asked++
	asked := m.past.asked
	return func() tea.Msg {
		p, err := m.cfg.Past.Look(at, steps)
		return pastMsg{p, err, asked}
	}
}

// lookAt is the command :at.
func (m *Model) lookAt(arg string) tea.Cmd {
	if arg == "now" && !m.cfg.Replay {
		return m.present()
	}
	now := *m.clock()
	if m.cfg.Replay {
		now = m.past.To
	}
	at, err := records.ParseTime(strings.TrimPrefix(arg, "-"), m.data.Local(now))
	if err != nil {
		return m.toast(ui.Toast{Text: "Which time? :at 12:04, :at 12:04:31, or how long ago: :at 10m", Role: themes.Warn})
	}
	return m.look(at, 0)
}

func (m *Model) onPast(msg pastMsg) tea.Cmd {
	if msg.asked != m.past.asked || !m.past.looking {
		return nil
	}
	more := m.past.more
	m.past.looking, m.past.more = false, 0
	if msg.err != nil {
		return m.toast(ui.Toast{Text: capital(msg.err.Error()) + ".", Role: themes.Warn})
	}
	var notice tea.Cmd
	if msg.Damage != "" && m.past.Damage == "" {
		text := "A part of the recording is missing"
		if m.cfg.Replay { // a folder continues with its next file
			text = "The recording ends at " + m.data.Moment(msg.To)
		}
		notice = m.toast(ui.Toast{Text: text + ": " + msg.Damage + ".", Role: themes.Warn})
	}
	if notice == nil {
		notice = m.reportGap(msg.Past)
	}
	notice = tea.Batch(notice, m.endStudy())
	if m.held == nil {
		m.freeze()
	}
	if !m.past.shown() {
		m.renewScreens()
		m.past.present = m.stopwatch
	}
	m.past.Past = msg.Past
	m.showPast()
	cmd := tea.Batch(notice, m.enter())
	if more != 0 {
		return tea.Batch(cmd, m.step(more))
	}
	return cmd
}

// lookInto shows the overview at the begin of a fault.
func (m *Model) lookInto(r parts.ShowMoment) tea.Cmd {
	return tea.Batch(m.goTo(place{screen: "overview"}), m.look(r.At, 0))
}

// showPast replaces the data of the screens with those of the moment.
func (m *Model) showPast() {
	d := *m.held
	d.Page, d.Columns = m.data.Page, m.data.Columns
	d.Snapshot, d.Status, d.Events, d.Now = m.past.Snapshot, m.past.Status, m.past.Events, m.past.At()
	var missing []admin.Missing
	if d.Status != nil {
		missing = fault.Missing(d.Status)
	}
	d.IsPast = true
	judge(&d, d.Snapshot, missing)
	d.Apps, d.Rates = apps.View{}, map[string][]float64{}
	addRates(&d, d.Snapshot)
	why := notNow
	if m.cfg.Replay {
		why = "this is a recording"
	}
	d.Access = parts.Access{NoFaults: why, NoWrites: why}
	m.data = d
	m.stopwatch = stopwatch{clocks: recovery.Clocks(d.Status)}
	m.followFault()
}

// present returns to the present.
func (m *Model) present() tea.Cmd {
	m.past.looking = false
	if !m.past.shown() {
		return nil
	}
	m.data.Now = m.held.Now
	m.past.Past = recording.Past{}
	m.renewScreens()
	m.stopwatch = m.past.present
	m.stopwatch.clocks = recovery.Clocks(m.held.Status)
	cmd := m.toggleFreeze()
	return tea.Batch(cmd, m.enter())
}

// renewScreens replaces the screens with answers that belong to another time.
func (m *Model) renewScreens() {
	for p := range m.screens {
		if p.screen == "topic" {
			m.screens[p] = m.newScreen(p)
		}
	}
}

// line shows the moment within the recording, and the recorded faults.
func (p *past) line(d parts.Data, now time.Time, replay bool, width int) ui.Line {
	word, back := "PAST", "now"
	if replay {
		word, back = "RECORDED", ""
	}
	line := ui.Line{}.Gap(1).Add(themes.Warn, word+" ").Strong(d.Moment(p.At()))
	if !replay {
		line = line.Dim("  " + human.Age(max(0, now.Sub(p.At()))) + " ago")
	}
	if p.Damage != "" {
		line = line.Gap(2).Add(themes.Warn, "damaged")
	}
	keys := ui.Line{}.Gap(2).Add(themes.Key, "< >").Dim(" move")
	if back != "" {
		keys = keys.Gap(2).Add(themes.Key, "esc").Dim(" " + back)
	}
	from, to := d.Local(p.From).Format("15:04"), d.Local(p.To).Format("15:04")
	room := width - line.Width() - keys.Width() - len(from) - len(to) - 6
	if room < 10 {
		return append(line, keys...)
	}
	line = line.Gap(2).Dim(from).Gap(1)
	line = append(line, p.bar(room)...)
	return append(line.Gap(1).Dim(to), keys...)
}

// bar draws the time of the recording with its gaps, its faults and the moment.
func (p *past) bar(width int) (line ui.Line) {
	cells := make([]ui.Span, width)
	for i := range cells {
		cells[i] = ui.Span{Role: themes.Faint, Text: themes.Works}
	}
	cell := func(at time.Time) int {
		whole := max(p.To.Sub(p.From), 1)
		return max(0, min(int(float64(at.Sub(p.From))/float64(whole)*float64(width)), width-1))
	}
	for _, gap := range p.Gaps {
		for i := cell(gap.From); i <= cell(gap.To); i++ {
			cells[i] = ui.Span{Role: themes.Dim, Text: "?"}
		}
	}
	for _, at := range p.Faults {
		cells[cell(at)] = ui.Span{Role: themes.Bad, Text: themes.Out}
	}
	cells[cell(p.At())] = ui.Span{Role: themes.Accent, Text: themes.Pointer}
	for _, c := range cells {
		if n := len(line); n > 0 && line[n-1].Role == c.Role {
			line[n-1].Text += c.Text
			continue
		}
		line = append(line, c)
	}
	return line
}

// started returns the first request of a replay: its latest moment.
func (m *Model) started() tea.Cmd {
	if !m.cfg.Replay {
		return nil
	}
	return m.look(time.Unix(1<<40, 0), 0)
}
