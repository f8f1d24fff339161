package tui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recovery"
	"kdrill/internal/sleep"
	"kdrill/tui/failover"
	"kdrill/tui/parts"
)

// feed is what the console knows about the cluster.
type feed struct {
	data    parts.Data      // what the screens show
	seen    *admin.Snapshot // as the brokers describe the cluster
	missing []admin.Missing // nodes that do not run, from the supervisor
	// addresses are those of the brokers, from the supervisor.
	addresses []string
	// otherAnswers is true while the cluster is unreachable because its addresses lead to another one.
	otherAnswers bool
	// held is newer data that waits while the display is frozen, heldZnodes the newest znodes. Both are nil otherwise.
	held       *parts.Data
	heldZnodes *parts.Znodes
}

// newest returns the data that new values belong to.
func (f *feed) newest() *parts.Data {
	if f.held != nil {
		return f.held
	}
	return &f.data
}

func (f *feed) addSnapshot(s *admin.Snapshot) {
	f.seen = s
	f.combine()
	d := f.newest()
	addRates(d, d.Snapshot)
	addLags(d, s)
}

func (f *feed) addStatus(s *cluster.Status) {
	f.newest().Status = s
	if missing := fault.Missing(s); !slices.Equal(missing, f.missing) {
		f.missing = missing
		f.combine()
	}
}

// combine removes the nodes that do not run from the snapshot. The supervisor knows them long before the cluster notices.
func (f *feed) combine() {
	if f.seen == nil {
		return
	}
	judge(f.newest(), f.seen, f.missing)
}

// judge sets the snapshot, its health and its findings from the same facts.
func judge(d *parts.Data, seen *admin.Snapshot, missing []admin.Missing) {
	d.Snapshot = seen.Without(missing...)
	d.Health = admin.Check(d.Snapshot)
	if d.Snapshot != seen && !seen.Judgement.At.IsZero() {
		d.Snapshot.Judgement = findings.Judge(d.Snapshot, seen.Judgement)
	}
}

// keptEvents is how many events the console keeps. The file of the timeline has all of them.
const keptEvents = 5000

func (f *feed) addEvents(events []admin.Event) {
	d := f.newest()
	all := append(d.Events, events...) // screens hold shorter slices of the same array, which this does not overwrite
	if len(all) > keptEvents {
		all = append([]admin.Event(nil), all[len(all)-keptEvents*4/5:]...)
	}
	d.Events = all
}

// freeze keeps the screens as they are.
func (f *feed) freeze() {
	held := f.data
	f.held = &held
}

// unfreeze shows the newest data again and returns the znodes that came meanwhile, nil for none.
func (f *feed) unfreeze() *parts.Znodes {
	shown, znodes := f.data, f.heldZnodes
	f.data, f.held, f.heldZnodes = *f.held, nil, nil
	f.data.Now, f.data.Page, f.data.Columns = shown.Now, shown.Page, shown.Columns
	return znodes
}

// keptRates is how many rates of a topic are kept: twice the cells of a sparkline.
const keptRates = 60

// addRates adds the rates of a snapshot to the history. The empty name has the sum, and no history while nothing can be measured. Topics that
// never had a rate are left out, and so are internal topics in the sums.
func addRates(d *parts.Data, s *admin.Snapshot) {
	sum, known := 0.0, false
	for _, t := range s.Topics {
		if t.PerSecond < 0 {
			continue
		}
		known = true
		if !t.Internal {
			sum += t.PerSecond
		}
		if t.PerSecond > 0 || len(d.Rates) > 1 && d.Rates[t.Name] != nil {
			d.Rates[t.Name] = addRate(d.History(t), t.PerSecond)
		}
	}
	if !known || s.Problem != "" {
		delete(d.Rates, "")
		return
	}
	d.Rates[""] = addRate(d.Rates[""], sum)
	internal := failover.InternalTotals(s).By
	for id, load := range s.Loads() {
		if load.PerSecond > 0 {
			load.PerSecond = max(load.PerSecond-max(internal[id].PerSecond, 0), 0)
		}
		d.Rates[parts.RatesOf(id)] = addRate(d.Rates[parts.RatesOf(id)], load.PerSecond)
	}
}

// addRate appends a value. Screens hold shorter slices of the same array, which this does not overwrite.
func addRate(values []float64, v float64) []float64 {
	if len(values) < keptRates {
		return append(values, v)
	}
	if len(values) == cap(values) {
		values = append(make([]float64, 0, 2*keptRates), values[len(values)-keptRates+1:]...)
		return append(values, v)
	}
	return append(values[1:], v)
}

// The time between two ticks: ages on the screen are in seconds, an open fault is timed in tenths.
const (
	slowTick = time.Second
	fastTick = 100 * time.Millisecond
)

func tick(after time.Duration) tea.Cmd {
	return tea.Tick(after, func(at time.Time) tea.Msg { return tickMsg(at) })
}

func (m *Model) onTick(at time.Time) tea.Cmd {
	m.setTime(at)
	m.watch() // the order of the rows may have changed, and so the rows in view
	if !m.past.shown() && m.stopwatch.counting(m.data.Now) {
		return tick(fastTick)
	}
	return tick(sleep.InStep(slowTick))
}

// setTime sets the console's time, which never goes back.
func (m *Model) setTime(at time.Time) {
	now := m.clock()
	if at.After(*now) {
		*now = at
	}
	m.notice.expire(*now)
}

func (m *Model) onSnapshot(s *admin.Snapshot) tea.Cmd {
	m.setTime(s.At)
	m.otherAnswers = s.Problem != "" && m.cfg.OtherAnswers != nil && m.cfg.OtherAnswers()
	m.addSnapshot(s)
	return tea.Batch(m.refreshScreen(), m.followMoves())
}

func (m *Model) onStatus(s cluster.Status) tea.Cmd {
	m.setTime(s.At)
	if m.movedAway(&s) || s.Problem == "" && m.wasRecreated() {
		return m.reopen()
	}
	m.addStatus(&s)
	if !m.past.shown() {
		m.stopwatch.clocks = recovery.Clocks(&s)
	}
	return m.refreshScreen()
}

func (m *Model) onEvents(events []admin.Event) tea.Cmd {
	m.addEvents(events)
	return m.refreshScreen()
}

// refreshScreen sends new data to the open screen, unless the display is frozen.
func (m *Model) refreshScreen() tea.Cmd {
	if m.held != nil {
		return nil
	}
	m.followFault()
	return m.toScreen(m.data)
}

// toggleFreeze freezes the display, or continues it.
func (m *Model) toggleFreeze() tea.Cmd {
	switch {
	case m.past.shown():
		return m.present()
	case m.study != nil:
		return m.endStudy()
	case m.held == nil:
		m.freeze()
		return nil
	}
	znodes := m.unfreeze()
	cmd := m.refreshScreen()
	if znodes != nil {
		cmd = tea.Batch(cmd, m.toScreens(*znodes))
	}
	return cmd
}
