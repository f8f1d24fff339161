package tui

import (
	"errors"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/records"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// playback moves the screens through time: it freezes them, and shows recorded moments and the steps of a fault.
type playback struct {
	feed      *feed
	router    *router
	recording Past // nil if the cluster is not recorded
	isReplay  bool // there is no present
	hasCharts bool // their history was requested

	asked     int // numbers the requests for a moment: only the latest one counts
	isLooking bool
	more      int // steps that the user wants meanwhile
}

type pastMsg struct {
	recording.Past
	before rebuilt
	err    error
	asked  int
	wanted time.Time // zero for a step from another moment
}

// errUnrecorded is the answer to screens that ask for more than a recording has.
var errUnrecorded = errors.New("this is not part of recordings")

// start asks for the first moment of a replay, which is its latest one.
func (p *playback) start() ui.Request {
	if !p.isReplay {
		return nil
	}
	return p.look(time.Unix(1<<40, 0), 0)
}

// answer returns the answer to a request that needs the present cluster, nil for other requests.
func (p *playback) answer(r ui.Request) tea.Msg {
	if p.feed.recorded() == nil || p.router.unrecorded() != "" {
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

// toggleFreeze freezes the display, or ends a hold.
func (p *playback) toggleFreeze() ui.Request {
	switch {
	case p.feed.hold == nil:
		p.feed.holdAt(nil)
		return nil
	case p.feed.recorded() != nil:
		return p.present()
	}
	return p.router.resume()
}

// present leaves the recording, and ignores a moment that is still being read.
func (p *playback) present() ui.Request {
	p.isLooking = false
	if p.feed.recorded() == nil {
		return nil
	}
	return p.router.resume()
}

// leaveMoment returns to the present from a recorded moment or from a step of a fault.
func (p *playback) leaveMoment() ui.Request {
	if p.feed.study() == nil {
		return p.present()
	}
	p.isLooking = false
	return p.router.resume()
}

// step shows an earlier or a later step of the fault on the Overview. Everywhere else, it shows another recorded moment.
func (p *playback) step(by int) ui.Request {
	s := p.feed.study()
	if s == nil {
		d := &p.feed.data
		hasFault := d.Story != nil && d.Snapshot != nil && d.Snapshot.Problem == ""
		if !hasFault || p.router.here().screen != contract.OverviewScreen || p.feed.recorded() != nil {
			return p.stepRecording(by)
		}
		s = &study{end: *d, steps: d.Story.Steps(), at: -by} // both keys begin at the fault
		p.feed.holdAt(s)
	}
	switch next := s.at + by; {
	case next >= len(s.steps):
		return p.router.resume()
	case next < 0 && p.recording != nil:
		return ui.InOrder(p.router.resume(), p.look(s.steps[0].At.Add(-1), 0))
	case next >= 0:
		s.at = next
	}
	s.show(&p.feed.data)
	return p.router.showData()
}

func (p *playback) stepRecording(by int) ui.Request {
	shown := p.feed.recorded()
	isLatest := shown != nil && !shown.At().Before(shown.To)
	switch {
	case p.isLooking:
		p.more += by
		return nil
	case isLatest && by > 0 && !p.isReplay:
		return p.present()
	case shown != nil:
		return p.look(shown.At(), by)
	case by > 0:
		return ui.Toast{Text: ui.Keyed("This is the present: {<} shows earlier moments.")}
	}
	return p.look(p.feed.data.Now, by+1) // the latest recorded moment is already in the past
}

// look asks for a recorded moment.
func (p *playback) look(at time.Time, steps int) ui.Request {
	if p.recording == nil {
		return ui.Warning("This cluster is not recorded.")
	}
	p.isLooking = true
	p.asked++
	asked := p.asked
	return tea.Cmd(func() tea.Msg {
		past, err := p.recording.Look(at, steps)
		msg := pastMsg{Past: past, before: rebuild(p.recording, recovery.Clocks(past.Status), past.At()), err: err, asked: asked}
		if steps == 0 {
			msg.wanted = at
		}
		return msg
	})
}

// lookAt is the command :at.
func (p *playback) lookAt(arg string) ui.Request {
	if arg == "now" && !p.isReplay {
		return p.present()
	}
	now := p.feed.now
	if shown := p.feed.recorded(); p.isReplay && shown != nil {
		now = shown.To
	}
	at, err := records.ParseTime(strings.TrimPrefix(arg, "-"), p.feed.data.Local(now))
	if err != nil {
		return ui.Warning("Which time? :at 12:04, :at 12:04:31, or how long ago: :at 10m")
	}
	return p.look(at, 0)
}

func (p *playback) onPast(msg pastMsg) ui.Request {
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
		requests = append(requests, p.router.resume())
	}
	if p.feed.recorded() == nil {
		p.router.renewScreens()
	}
	p.feed.showRecorded(msg.Past, msg.before, p.isReplay)
	requests = append(requests, p.router.enter())
	if more != 0 {
		requests = append(requests, ui.Next(func() ui.Request { return p.stepRecording(more) }))
	}
	return requests
}

// warnOfLoss returns a warning about a wanted time before the recording, a gap after a moment, or newly found damage, or nil.
func (p *playback) warnOfLoss(past recording.Past, wanted time.Time) ui.Request {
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
