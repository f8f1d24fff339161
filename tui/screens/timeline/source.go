package timeline

import (
	"bytes"
	"slices"
	"time"

	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/history"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// source has the faults for a screen, and asks for them again when they may have changed.
type source struct {
	data  contract.Data
	all   []history.Fault
	err   error
	read  bool
	asked bool      // the answer has not arrived yet
	last  time.Time // of the latest event that the faults include
	at    time.Time // when they were requested
}

// readAgain is how often an open fault is read, because its recovery proceeds without events.
const readAgain = time.Second

// Enter implements contract.Visited.
func (s *source) Enter() []ui.Request { return s.ask(true) }

// Leave implements contract.Visited.
func (s *source) Leave() []ui.Request { return nil }

func (s *source) ask(runs bool) []ui.Request {
	s.asked, s.at, s.last = true, s.data.Now, s.latest()
	return []ui.Request{contract.ReadFaults{Runs: runs}}
}

// latest returns the time of the latest event.
func (s *source) latest() time.Time {
	if n := len(s.data.Events); n > 0 {
		return s.data.Events[n-1].At
	}
	return time.Time{}
}

func (s *source) update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.data = msg
		open := slices.ContainsFunc(s.all, func(f history.Fault) bool { return f.State == history.Open })
		if s.read && !s.asked && (s.latest() != s.last || open && s.data.Now.Sub(s.at) >= readAgain) {
			return s.ask(false)
		}
	case contract.Done:
		if _, ok := msg.Action.(contract.PlayDrill); ok {
			return s.ask(true)
		}
	case contract.Faults:
		s.all, s.err, s.read, s.asked = msg.All, msg.Err, true, false
	}
	return nil
}

func (s *source) find(id string) (f history.Fault, none string) {
	f, found := history.Find(s.all, id)
	if !found {
		return f, "there is no fault " + id
	}
	return f, ""
}

// missing returns what to show instead of the faults, empty if they are known.
func (s *source) missing(f contract.Frame, screen contract.Screen) string {
	switch {
	case !s.read:
		return panes.Notice(f, screen, themes.Dim, "Reading the faults.")
	case s.err != nil:
		return panes.Notice(f, screen, themes.Warn, "The faults are unknown: "+s.err.Error())
	}
	return ""
}

// keys are those of both screens.
func keys(f history.Fault, none string) []ui.Key {
	return []ui.Key{
		{Keys: "o", Does: "show the cluster when the fault began", Hint: "view at this time", Not: none, Act: func() []ui.Request {
			return []ui.Request{contract.ShowMoment{At: f.At}}
		}},
		saveKey(f, none),
	}
}

// saveKey saves the report of a fault.
func saveKey(f history.Fault, none string) ui.Key {
	return ui.Key{Keys: "w", Does: "save a report with charts to a file", Hint: "save report", Not: none, Act: func() []ui.Request {
		var page bytes.Buffer
		if err := report.HTML(&page, f.Run, failover.ReportChart); err != nil {
			return []ui.Request{ui.Toast{Text: err.Error(), Role: themes.Bad}}
		}
		return []ui.Request{ui.Save{Name: "fault-" + f.Run.ID + ".html", Text: page.String()}}
	}}
}
