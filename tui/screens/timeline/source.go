package timeline

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// source has the faults for a screen, and asks for them again when they may have changed.
type source struct {
	data  contract.Data
	all   []history.Entry
	err   error
	read  bool
	asked bool      // the answer has not arrived yet
	last  time.Time // of the latest event that the faults include
	at    time.Time // of the latest request
	asOf  time.Time // of the request that has returned the faults

	looksBack bool // also into Kafka's logs
	hasLooked bool
	searching string
	searched  *admin.Absences
}

// readAgain is how often an open fault is read, because its recovery proceeds without events.
const readAgain = time.Second

// Enter implements contract.Visited.
func (s *source) Enter() []ui.Request {
	s.hasLooked = false // an earlier request may have been about the past
	if s.lacksLatest() {
		s.all, s.read = nil, false
	}
	return s.ask(true)
}

// lacksLatest reports whether a fault has begun since the last reading. The list would show an earlier one as the latest.
func (s *source) lacksLatest() bool {
	return slices.ContainsFunc(s.data.Facts.Faults, func(i impact.Impact) bool { return i.Fault.Begin().After(s.asOf) })
}

// Leave implements contract.Visited.
func (s *source) Leave() []ui.Request { return nil }

func (s *source) ask(runs bool) []ui.Request {
	s.asked, s.at, s.last = true, s.data.Now, s.latest()
	r := contract.ReadFaults{Runs: runs}
	if s.mayLookBack() {
		r.LookBack, s.hasLooked = s.data.Snapshot, true
	}
	return []ui.Request{r}
}

func (s *source) mayLookBack() bool { return s.looksBack && !s.hasLooked && s.data.MayLookBack() }

// reach returns how far the search in Kafka's logs is, or what it has covered. It is empty if there was none.
func (s *source) reach() string {
	if s.searched == nil {
		return s.searching
	}
	return ui.Clean(phrases.AbsencesReach(s.searched, s.data.Local(s.data.Now)))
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
		isMeasured := func(f history.Entry) bool { return f.State == history.Open && f.Inferred == nil }
		open := s.searching != "" || slices.ContainsFunc(s.all, isMeasured)
		if s.read && !s.asked && (s.mayLookBack() || s.latest() != s.last || open && s.data.Now.Sub(s.at) >= readAgain) {
			return s.ask(false)
		}
	case contract.Done:
		if _, ok := msg.Action.(contract.PlayDrill); ok {
			return s.ask(true)
		}
	case contract.Faults:
		s.all, s.err, s.read, s.asked = msg.All, msg.Err, true, false
		s.asOf, s.searching, s.searched = s.at, msg.Searching, msg.Searched
	}
	return nil
}

func (s *source) find(id string) (f history.Entry, none string) {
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
	case s.err != nil && len(s.all) == 0:
		return panes.Notice(f, screen, themes.Warn, "The faults are unknown: "+s.err.Error())
	}
	return ""
}

// keys are those of both screens.
func keys(f history.Entry, none string) []ui.Key {
	view := ui.Key{
		Keys: "o",
		Does: "show the cluster when the fault began", Label: "show the cluster then",
		Hint: "view at this time",
		Not:  none,
		Act: func() []ui.Request {
			return []ui.Request{contract.ShowMoment{At: f.At}}
		},
	}
	if f.Inferred != nil {
		view.Not = "nothing has recorded the cluster at that time"
	}
	return []ui.Key{view, saveKey(f, none)}
}

func saveKey(f history.Entry, none string) ui.Key {
	save := verbs.SaveReportKey(func() verbs.Result { return &f })
	save.Not = none
	return save
}
