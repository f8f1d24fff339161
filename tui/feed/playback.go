package feed

import (
	"errors"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/failure"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Playback moves the screens through time: it freezes them, and shows recorded moments and the steps of a fault.
type Playback struct {
	feed      *Feed
	screens   Screens
	recording Recording // nil if the cluster is not recorded
	isReplay  bool      // there is no present
	hasCharts bool      // their history was requested

	asked     int // numbers the requests for a moment: only the latest one counts
	isLooking bool
	more      int // steps that the user wants meanwhile
}

// Screens are what a playback needs from the screens of the console.
type Screens interface {
	// IsOverview reports whether the Overview is open.
	IsOverview() bool
	// Unrecorded returns why the open screen cannot show the past, empty if it can or need not.
	Unrecorded() string
	// ShowData sends the shown data to the open screen.
	ShowData() []ui.Request
	// Enter does that, too, and lets the screen read again what it needs.
	Enter() []ui.Request
	// Renew replaces the screens with answers that belong to another time.
	Renew()
	// Resume ends the hold.
	Resume() []ui.Request
}

// NewPlayback returns a playback at the present. recording is nil if the cluster is not recorded.
func NewPlayback(f *Feed, screens Screens, recording Recording, isReplay bool) *Playback {
	return &Playback{feed: f, screens: screens, recording: recording, isReplay: isReplay}
}

// PastMsg has a moment that was read from the recording.
type PastMsg struct {
	recording.Past
	then   failure.Failure
	err    error
	asked  int
	wanted time.Time // zero for a step from another moment
}

// errUnrecorded is the answer to screens that ask for more than a recording has.
var errUnrecorded = errors.New("this is not part of recordings")

// Start asks for the first moment of a replay, which is its latest one.
func (p *Playback) Start() ui.Request {
	if !p.isReplay {
		return nil
	}
	return p.Look(time.Unix(1<<40, 0), 0)
}

// Answer returns the answer to a request that needs the present cluster, nil for other requests.
func (p *Playback) Answer(r ui.Request) tea.Msg {
	if p.feed.recorded() == nil || p.screens.Unrecorded() != "" {
		return nil
	}
	switch r := r.(type) {
	case contract.ReadConfigs:
		return contract.Configs{Topic: r.Topic, Err: errUnrecorded}
	case contract.Tail:
		return contract.Batch{Name: r.Name, Ended: true, Err: errUnrecorded}
	}
	return nil
}

// ToggleFreeze freezes the display, or ends a hold.
func (p *Playback) ToggleFreeze() ui.Request {
	switch {
	case p.feed.hold == nil:
		p.feed.holdAt(nil)
		return nil
	case p.feed.recorded() != nil:
		return p.Present()
	}
	return p.screens.Resume()
}

// Present leaves the recording, and ignores a moment that is still being read.
func (p *Playback) Present() ui.Request {
	p.isLooking = false
	if p.feed.recorded() == nil {
		return nil
	}
	return p.screens.Resume()
}

// LeaveMoment returns to the present from a recorded moment or from a step of a fault.
func (p *Playback) LeaveMoment() ui.Request {
	if p.feed.study() == nil {
		return p.Present()
	}
	p.isLooking = false
	return p.screens.Resume()
}

// Step shows an earlier or a later step of the fault on the Overview. Everywhere else, it shows another recorded moment.
func (p *Playback) Step(by int) ui.Request {
	s := p.feed.study()
	if s == nil {
		d := &p.feed.data
		hasFault := d.Story != nil && d.Snapshot != nil && d.Snapshot.Problem == ""
		if !hasFault || !p.screens.IsOverview() || p.feed.recorded() != nil {
			return p.stepRecording(by)
		}
		s = &study{end: *d, steps: d.Story.Steps(), at: -by} // both keys begin at the fault
		p.feed.holdAt(s)
	}
	switch next := s.at + by; {
	case next >= len(s.steps):
		return p.screens.Resume()
	case next < 0 && p.recording != nil:
		return ui.InOrder(p.screens.Resume(), p.Look(s.steps[0].At.Add(-1), 0))
	case next >= 0:
		s.at = next
	}
	s.show(&p.feed.data)
	return p.screens.ShowData()
}

func (p *Playback) stepRecording(by int) ui.Request {
	shown := p.feed.recorded()
	isLatest := shown != nil && !shown.At().Before(shown.To)
	switch {
	case p.isLooking:
		p.more += by
		return nil
	case isLatest && by > 0 && !p.isReplay:
		return p.Present()
	case shown != nil:
		return p.Look(shown.At(), by)
	case by > 0:
		return ui.Toast{Text: ui.Keyed("This is the present: {<} shows earlier moments.")}
	}
	return p.Look(p.feed.data.Now, by+1) // the latest recorded moment is already in the past
}

// Look asks for a recorded moment.
func (p *Playback) Look(at time.Time, steps int) ui.Request {
	if p.recording == nil {
		return ui.Warning("This cluster is not recorded.")
	}
	p.isLooking, p.more = true, 0 // steps may be left from a cancelled look
	p.asked++
	asked := p.asked
	return tea.Cmd(func() tea.Msg {
		past, err := p.recording.Look(at, steps)
		msg := PastMsg{Past: past, then: recovery.At(p.recording, past), err: err, asked: asked}
		if steps == 0 {
			msg.wanted = at
		}
		return msg
	})
}

// LookAt is the command :at.
func (p *Playback) LookAt(arg string) ui.Request {
	if arg == "now" && !p.isReplay {
		return p.Present()
	}
	now := p.feed.now
	if shown := p.feed.recorded(); p.isReplay && shown != nil {
		now = shown.To
	}
	at, err := human.ParseTime(arg, p.feed.data.Local(now))
	if err != nil {
		return ui.Warning("Which time? :at 12:04, :at 12:04:31, or how long ago: :at 10m")
	}
	return p.Look(at, 0)
}

// OnPast shows a moment, unless the user has asked for another one since.
func (p *Playback) OnPast(msg PastMsg) ui.Request {
	if msg.asked != p.asked || !p.isLooking {
		return nil
	}
	more := p.more
	p.isLooking, p.more = false, 0
	if msg.err != nil {
		return ui.Warning(human.Capital(msg.err.Error()) + ".")
	}
	requests := ui.InOrder(p.warnOfLoss(msg.Past, msg.wanted))
	if p.feed.study() != nil {
		requests = append(requests, p.screens.Resume())
	}
	if p.feed.recorded() == nil {
		p.screens.Renew()
	}
	p.feed.showRecorded(msg.Past, msg.then, p.isReplay)
	requests = append(requests, p.screens.Enter())
	if more != 0 {
		requests = append(requests, ui.Next(func() ui.Request { return p.stepRecording(more) }))
	}
	return requests
}

// warnOfLoss returns a warning about a wanted time before the recording, a gap after a moment, or newly found damage, or nil.
func (p *Playback) warnOfLoss(past recording.Past, wanted time.Time) ui.Request {
	if !wanted.IsZero() && past.From.Sub(wanted) >= time.Second { // the user types whole seconds
		return ui.Warning("The recording begins later, at " + p.feed.data.Moment(past.From) + ". This is its first moment.")
	}
	if gap := describeGap(past, &p.feed.data); gap != "" {
		return ui.Warning(gap)
	}
	shown := p.feed.recorded()
	isKnown := shown != nil && shown.Damage != ""
	if past.Damage == "" || isKnown {
		return nil
	}
	text := "A part of the recording is missing"
	if p.isReplay { // a folder continues with its next file
		text = "The recording ends at " + p.feed.data.Moment(past.To)
	}
	return ui.Warning(text + ": " + past.Damage + ".")
}
