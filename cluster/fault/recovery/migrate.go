package recovery

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
	"kdrill/internal/stored"
)

// Until format 11, a recording had no records of faults. They are written when it is loaded: a ledger gets its events and moments, and
// then the figures that the supervisor had published in its status.

// clockMigrations apply to the clocks of every status, because these have no number.
var clockMigrations = []stored.Migration[Clock]{
	{To: 12, Apply: (*Clock).completeReturn}, // a supervisor left it out after it had taken over
}

// lateEnd is how long after a recovery the recording is read. A recovery is dated back, and its answer may still be revised.
const lateEnd = 10 * time.Second

// StoryAt returns the story of a recorded moment, as it was then.
func StoryAt(a Archive, past recording.Past) Story {
	clocks := Clocks(past.Status)
	if len(clocks) == 0 || len(past.Status.Story) > 0 {
		return StoryOf(past.Status)
	}

	until := func(from, to time.Time, each func(recording.Moment)) error {
		return a.Moments(from, slices.MinFunc([]time.Time{to, past.At()}, time.Time.Compare), each)
	}
	all := convert(sourceFunc(until), past.Events, func(r Record) bool { return r.Includes(&clocks[len(clocks)-1]) })
	if len(all) == 0 { // a moment has only the latest events
		return StoryOf(past.Status)
	}
	return all[len(all)-1]
}

type sourceFunc func(from, to time.Time, each func(recording.Moment)) error

func (f sourceFunc) Moments(from, to time.Time, each func(recording.Moment)) error {
	return f(from, to, each)
}

// FromEvents returns the stories that some events show without a recording.
func FromEvents(events []admin.Event) []Story {
	var l Ledger
	for _, e := range migrateEvents(events) {
		l.Update(Evidence{Event: &e})
	}
	return l.all()
}

func (l *Ledger) all() []Story {
	return slices.DeleteFunc(append(l.Ended(), l.Story()), Story.IsZero)
}

// convert returns the stories with a wanted record. The recording may be nil.
func convert(r recording.Source, events []admin.Event, isWanted func(Record) bool) (all []Story) {
	for _, draft := range FromEvents(events) {
		if !slices.ContainsFunc(draft.Records, isWanted) {
			continue
		}
		if r != nil {
			draft = replay(r, draft, events)
		}
		all = append(all, draft)
	}
	return all
}

// replay adds the moments of a recording to a story that has only events. After an error, it has those before the damage.
func replay(r recording.Source, draft Story, events []admin.Event) Story {
	from, to := draft.Begin(), draft.End().Add(lateEnd)
	if draft.Records[0].Late {
		from = from.Add(-outage.BeforeLeaving)
	}
	if draft.IsOpen() {
		to = time.Unix(1<<40, 0)
	}

	p := replayed{own: draft.Clocks(), events: migrateEvents(events)}
	_ = r.Moments(from, to, func(m recording.Moment) { // the answers say what is unknown
		if m.At().Sub(from) < recording.MaxRebuilt || to.Sub(m.At()) < recording.MaxRebuilt {
			p.addMoment(m)
		}
	})
	if p.ledger.last == nil || p.ledger.outages.From.After(draft.End()) && !draft.IsOpen() {
		return draft
	}

	p.addEvents(to, nil)
	p.ledger.adopt(p.former)
	if !draft.IsOpen() {
		p.ledger.endStory()
	}
	if all := p.ledger.all(); len(all) > 0 {
		return Between(all, time.Time{}, time.Time{})
	}
	return draft
}

// replayed feeds a ledger with the faults of one story.
type replayed struct {
	ledger Ledger
	own    []Clock
	events []admin.Event // that are still to come
	former []Clock       // the supervisor's latest ones
	parsed string
}

func (p *replayed) addMoment(m recording.Moment) {
	seen := *m.Snapshot // the next moment overwrites these
	seen.Brokers, seen.Coordinators, seen.Groups = slices.Clone(seen.Brokers), slices.Clone(seen.Coordinators), slices.Clone(seen.Groups)
	p.addEvents(m.At(), m.Status)
	p.ledger.Update(Evidence{Snapshot: &seen, Status: m.Status})
	if m.Status != nil && string(m.Status.Faults) != p.parsed {
		p.parsed = string(m.Status.Faults)
		p.addPublished(m.Status)
	}
}

// addEvents takes the events until a time, in the order of the timeline.
func (p *replayed) addEvents(until time.Time, status *cluster.Status) {
	for ; len(p.events) > 0 && !p.events[0].At.After(until); p.events = p.events[1:] {
		e := p.events[0]
		isOwn := slices.ContainsFunc(p.own, func(c Clock) bool { return slices.Contains(c.IDs(), e.Fault) })
		if e.Kind == admin.KindFault && e.Setup == nil && status != nil {
			e.Setup = status.SetupOf(e.Subject)
		}
		if e.Kind == admin.KindDown {
			p.holdUntil(e.At)
		}
		if e.Kind != admin.KindFault || isOwn {
			p.ledger.Update(Evidence{Event: &e, Status: status})
		}
	}
}

// holdUntil lets the last moment last until the cluster was taken down. A recording leaves out the readings that show no change.
func (p *replayed) holdUntil(down time.Time) {
	if l := &p.ledger; l.last != nil && down.After(l.asOf) && down.Sub(l.asOf) < lateEnd {
		l.asOf, l.outages.To = down, down
	}
}

// addPublished keeps the latest clock of each fault. The newest clock of a status had the answers of those that were gone.
func (p *replayed) addPublished(status *cluster.Status) {
	for _, c := range Clocks(status) {
		switch i := slices.IndexFunc(p.former, c.isSame); {
		case i < 0:
			p.former = append(p.former, c)
		case c.Partitions >= p.former[i].Partitions: // a supervisor forgot those of a consumer when it took over
			p.former[i] = c
		}
	}

	var clocks []struct {
		Published []struct {
			FaultAt time.Time     `json:"fault_at"`
			Answer  outage.Answer `json:"answer"`
		} `json:"published"`
	}
	if json.Unmarshal(status.Faults, &clocks) != nil || len(clocks) == 0 {
		return
	}
	for _, published := range clocks[len(clocks)-1].Published {
		for i := range p.former {
			if p.former[i].Fault.At.Equal(published.FaultAt) {
				p.former[i].Answer = published.Answer
			}
		}
	}
}

// migrateEvents handles the faults without a scope under which a node kept running. The timeline took a reset for the same fault, and
// closed that under the id of the reset. After any other fault of the node, their end is unknown.
func migrateEvents(events []admin.Event) []admin.Event {
	open, renamed := map[string]admin.Event{}, map[string]string{}
	all := make([]admin.Event, 0, len(events))
	for _, e := range events {
		before, isOpen := open[e.Subject]
		switch isFault := e.Kind == admin.KindFault && e.Scope == "" && e.Subject != admin.Applications; {
		case isFault && isOpen && e.New == string(cluster.Reset):
			renamed[e.Fault] = before.Fault
			continue
		case isFault && isOpen && fault.Of(cluster.Verb(before.New)).KeepsRunning:
			why := e.Subject + " had another fault before"
			all = append(all, admin.Event{At: e.At, Kind: admin.KindRecovered, Subject: e.Subject, Fault: before.Fault, Note: why})
			fallthrough
		case isFault:
			open[e.Subject] = e
		case e.Kind == admin.KindRecovered:
			delete(open, e.Subject)
		case e.Kind == admin.KindDown:
			clear(open)
		}
		e.Fault = cmp.Or(renamed[e.Fault], e.Fault)
		all = append(all, e)
	}
	return all
}
