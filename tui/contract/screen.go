package contract

import (
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/listing"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/takeover"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// Screen is one page of the console. It has rows, a cursor and a filter. Each call provides the size, the theme, the time and the data.
type Screen interface {
	// Update handles new [Data] and the answers to requests.
	Update(msg any) []ui.Request
	// View draws exactly f.Height lines of f.Width cells. It changes nothing.
	View(f Frame) string
	// Title returns the texts in the top border of the screen.
	Title(f Frame) (left, right ui.Line)
	// Keys returns the current keys, also for help and hints.
	Keys() []ui.Key
}

// Reopened is sent to a topic, a group or a tail that the user opens again, other than by going back.
type Reopened struct{}

// Paned is a screen that draws its own panes. The console puts every other screen into one pane with its title.
type Paned interface {
	DrawsPanes()
}

// Predicting is a screen that can draw [Data.Predicted]. No other screen gets a prediction.
type Predicting interface {
	DrawsPrediction() bool
}

// Filterable is a screen whose rows can be filtered.
type Filterable interface {
	Filter() string
	SetFilter(text string)
}

// Picker is a screen that may be a list of names to choose from. Typing then filters it, so that no letter of a name acts as a key.
type Picker interface {
	Filterable
	// StartsName reports whether the text of a key begins the filter.
	StartsName(text string) bool
	// SelectName moves the cursor to the row with exactly this name, if there is one. It reports whether the name leaves no doubt:
	// it is exact, or a single row is left.
	SelectName(name string) (isClear bool)
}

// Searcher is a screen that can search for more rows than it has loaded. Search returns false if the filter is wrong, so that the
// user can correct
// it.
type Searcher interface {
	Search() (requests []ui.Request, ok bool)
}

// Ranged is a [Searcher] with a range of times. The texts are those that the user has typed, empty for no limit.
type Ranged interface {
	Range() (since, until string)
	SetRange(since, until string) error
}

// Loader is a screen whose first data may arrive after the user's next key. That key then waits for some seconds.
type Loader interface {
	IsLoading(key string) bool
}

// Answering is a screen that may show the answer to the fault, which the status line then leaves out.
type Answering interface {
	ShowsAnswer() bool
}

// Refreshable is a screen that reads more than snapshots. Refresh reads it now.
type Refreshable interface {
	Refresh() []ui.Request
}

// Interested is a screen that needs more than every snapshot has.
type Interested interface {
	Interest() interests.Interest
}

// Selector returns the name of the selected row.
type Selector interface {
	Selection() string
}

// Marker is a screen on which several rows can be marked.
type Marker interface {
	Unmark() bool // reports whether there was a mark
}

// Chooser returns the names of the marked rows, or of the selected one.
type Chooser interface {
	Chosen() []string
}

// Copier has a text for the clipboard that says more than the names of the chosen rows.
type Copier interface {
	Copied() string
}

// Rawer returns the selected row as a value for JSON.
type Rawer interface {
	Raw() any // nil if nothing is selected
}

// Visited is a screen that needs to know when it is opened and left.
type Visited interface {
	Enter() []ui.Request
	Leave() []ui.Request
}

// Data is what the console knows. It is immutable.
type Data struct {
	Snapshot *admin.Snapshot // nil before the first one
	Counted  *admin.Snapshot // the part of it that the numbers of partitions are for, see [health.Counted]
	Health   health.Health   // of that part
	Names    *ui.Names       // of the snapshot
	Status   *cluster.Status // nil without a supervisor
	Events   []admin.Event   // oldest first
	Apps     apps.View       // the applications that use the proxy
	Now      time.Time       // of the last tick
	Access   Access
	Page     int  // the number of rows that a page key moves
	Columns  int  // of the terminal
	IsPast   bool // Now is a recorded moment
	// Facts has the statements about the shown faults, and about what fails now. [Data.Conclude] draws them from the evidence.
	Facts failover.Facts

	// The evidence, which only the feed and the charts read.
	Troubles health.Troubles // of Counted
	Story    *failover.Story // the shown faults, or nil
	// Failures has those that the console has seen. The last one is the present, and may have spans without faults.
	Failures []failure.Failure

	// Predicted is only set in a [Frame], while the question before a fault is open.
	Predicted *Prediction
	// Move is the last plan and the moves of other tools, nil until the console has read them.
	Move *Move
	// Drill is the running drill, or the last one that this console has run; nil for none.
	Drill *play.Run
	// LastResult shows the verdict of the last measurement that this console has ended, nil for none.
	LastResult *ui.Pager
	// ShowsDrill is true from the start of a drill on this cluster until its summary is closed.
	ShowsDrill bool
	// Rates has the records per second by topic, about one value a second, the oldest first. The empty name has the sum. Topics that never
	// had a record are missing: use [Data.History].
	Rates map[string][]float64
	// RateTimes has the times of those values. Its last one belongs to the last value of each list.
	RateTimes []time.Time
	// Traffic has the sum of the rates for a longer time, for the chart of a fault.
	Traffic []traffic.Sample
	// ClientRates is like Rates, for the clients of the proxy.
	ClientRates map[apps.Identity][]float64
	// Lags has the lag of each group since the console opened, the oldest first. Each value lasts until the next one.
	Lags map[string][]admin.LagPoint
	// Assignments has the members of groups over time, since the console opened.
	Assignments map[string]takeover.History
	// EarlierLags has the lags from Kafka's logs, for groups whose logs reach back before the observation.
	EarlierLags map[string][]admin.LagPoint
	// Muted has the user's own mutes, and SharedMutes those of the team's file.
	Muted, SharedMutes listing.Mutes
	FindingCache       *FindingCache // may be nil
	// Interval is the refresh interval.
	Interval time.Duration
	// Cluster is its name, for reports.
	Cluster string
	// Flags select this cluster in a command line: "--cluster other". They are empty for the default cluster.
	Flags string
	// Services select the schema registry and Kafka Connect in a command line.
	Services Services
	// AddFlags may be nil: see [Data.Advice].
	AddFlags func(text string) string
	// Location is the time zone for the screen, nil to leave times unchanged.
	Location *time.Location
}

// SetSnapshot sets the snapshot, and the values that follow from it.
func (d *Data) SetSnapshot(s *admin.Snapshot) {
	names := namesIn(s)
	names.Continue(d.Names)
	d.Snapshot, d.Names = s, names
	d.Counted = health.Counted(s)
	d.Troubles = health.TroublesOf(d.Counted)
	d.setHealth()
	d.Conclude()
}

// setHealth counts the user's partitions, unless internal ones are worse off.
func (d *Data) setHealth() {
	s := d.Snapshot
	own := health.WithoutInternal(d.Counted)
	d.Health = health.Check(own)
	if len(own.Topics) == len(s.Topics) && s.Problem == "" {
		return
	}
	worst := s
	if d.Health.Impaired() && s.Problem == "" {
		worst = d.Counted
	}
	switch all := health.Check(worst); {
	case s.Problem != "" || !all.Impaired():
		d.Health = all
	case all.Level != d.Health.Level:
		d.Health = all
		d.Health.Why += " in internal topics"
	}
}

// Access has the reasons why something is not allowed here, empty if it is allowed.
type Access struct {
	NoFaults string // why nodes cannot be killed, stopped, paused or restarted
	NoWrites string // why topics and records cannot be changed

	NoSamples bool // records are only read when the user asks for them
}

// Frame has everything that a screen needs to draw itself.
type Frame struct {
	Data
	Theme         themes.Theme
	Width, Height int
	Zones         *ui.Zones // see [ui.Area]
	Focus         *ui.Focus
	Selected      *ui.Selected
}

// Wide reports whether there is room for more than the necessary.
func (f Frame) Wide() bool { return f.Width >= 100 }

// Narrow reports whether there is only room for the necessary.
func (f Frame) Narrow() bool { return f.Width < 72 }

// Node returns the status of a node from the supervisor.
func (d Data) Node(name string) (cluster.NodeStatus, bool) {
	if d.Status != nil {
		for _, n := range d.Status.Nodes {
			if n.Name == name {
				return n, true
			}
		}
	}
	return cluster.NodeStatus{}, false
}

// none are the rates of a topic without records.
var none [120]float64

// RatesOf returns the key of a broker in [Data.Rates]. No topic has such a name.
func RatesOf(broker int32) string { return "/" + strconv.Itoa(int(broker)) }

// History returns the rates of a topic, the oldest first.
func (d Data) History(t *admin.Topic) []float64 {
	rates, ok := d.Rates[t.Name]
	if !ok && t.PerSecond >= 0 {
		return d.IdleRates()
	}
	return rates
}

// IdleRates returns the rates of a topic that has had no record.
func (d Data) IdleRates() []float64 {
	n := min(len(d.Rates[""]), len(none))
	return none[:n:n]
}

// Line returns the equivalent command line of an action.
func (d Data) Line(action Action) string {
	line := action.Line()
	if _, isElsewhere := action.(Elsewhere); isElsewhere {
		return line.String()
	}
	return line.Add(d.Flags, d.Services.For(line)).String()
}

// Advice returns a text whose commands select this cluster, so that the user can paste them.
func (d Data) Advice(text string) string {
	if d.AddFlags == nil {
		return text
	}
	return d.AddFlags(text)
}

// Stale returns the age of a value if it is older than the values of a healthy cluster, otherwise 0.
func (d Data) Stale(at time.Time) time.Duration {
	if at.IsZero() || d.Now.IsZero() {
		return 0
	}
	limit := max(3*d.Interval, 3*time.Second)
	if d.Snapshot != nil {
		limit += d.Snapshot.QuietEvery
	}
	if age := d.Now.Sub(at); age > limit {
		return age
	}
	return 0
}

// Clock returns a time of day with milliseconds.
func (d Data) Clock(at time.Time) string { return d.Local(at).Format("15:04:05.000") }

// ClockOf returns the time of an event, or its bound.
func (d Data) ClockOf(e admin.Event) string {
	if e.AtKind == admin.Before {
		return "before " + d.Local(e.At).Format(time.TimeOnly)
	}
	return d.Clock(e.At)
}

// Moment returns a time of today like Clock, and other times with their date; "-" for no time.
func (d Data) Moment(at time.Time) string {
	local, now := d.Local(at), d.Local(d.Now)
	switch {
	case at.IsZero():
		return "-"
	case now.IsZero(), local.Format(time.DateOnly) == now.Format(time.DateOnly):
		return d.Clock(at)
	case local.Year() == now.Year():
		return local.Format("01-02 15:04:05")
	}
	return local.Format("2006-01-02 15:04")
}

// Local returns a time in the user's time zone.
func (d Data) Local(at time.Time) time.Time {
	if d.Location == nil {
		return at
	}
	return at.In(d.Location)
}

// WithZone appends the name of the user's time zone at a time to a text, unless it equals UTC.
func (d Data) WithZone(text string, at time.Time) string {
	if name, offset := d.Local(at).Zone(); offset != 0 {
		return text + " " + name
	}
	return text
}

// Area returns the frame without its data, for a widget.
func (f Frame) Area() ui.Area {
	zone := f.Location // the method value f.Clock would copy all data to the heap
	clock := func(at time.Time) string { return Data{Location: zone}.Clock(at) }
	return ui.Area{
		Theme: f.Theme, Width: f.Width, Height: f.Height, Now: f.Now, Clock: clock,
		Names: f.Names, Selected: f.Selected, Zones: f.Zones, Focus: f.Focus,
	}
}

// In returns the frame for a part of its area.
func (f Frame) In(a ui.Area) Frame {
	f.Width = a.Width
	f.Height = a.Height
	return f
}

// Draws returns a function for a [ui.Slot].
func (f Frame) Draws(draw func(Frame) string) func(ui.Area) string {
	return func(a ui.Area) string { return draw(f.In(a)) }
}
