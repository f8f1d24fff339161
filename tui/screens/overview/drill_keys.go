package overview

import (
	"cmp"
	"slices"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

func requesting(requests ...ui.Request) func() []ui.Request {
	return func() []ui.Request { return requests }
}

// tutorialKey starts the tutorial. An empty local cluster needs no question, since each fault waits for a key.
func (s *Screen) tutorialKey() ui.Key {
	return ui.Key{Keys: "B", Does: "begin the tutorial", Task: ui.Rehearsing, Not: s.data.NoDrills(), Act: func() []ui.Request {
		d, err := script.Find(script.First)
		if err != nil {
			return []ui.Request{ui.Toast{Text: err.Error(), Role: themes.Bad}}
		}
		run := contract.PlayDrill{Drill: script.First, IsGuided: true}
		if s.data.Snapshot != nil && s.ownTopics == 0 && s.data.Status != nil && s.data.Status.Attached == nil {
			return []ui.Request{run}
		}
		return []ui.Request{ui.Ask{Overlay: verbs.AskDrill(s.data, d, run)}}
	}}
}

// drillKeys replace the keys of the screen while it shows a drill, because a further fault would spoil the measurement.
func (s *Screen) drillKeys(run *play.Run) []ui.Key {
	details := ui.Key{
		Keys: "d", Does: "show the figures and events of each case", Hint: "details",
		Act: requesting(ui.Open{Screen: contract.DrillScreen, Arg: cmp.Or(run.File, run.Drill)}),
	}
	end := ui.Key{
		Keys: "q", Does: "end the drill and heal the cluster", Hint: "end the drill", Task: ui.Handling,
		Act: requesting(contract.StopDrill{}),
	}
	switch {
	case !run.Ended.IsZero():
		return []ui.Key{{Keys: "enter esc q", Does: "close the summary", Hint: "close", Act: requesting(contract.CloseDrill{})}, details}
	case run.Pause == play.BeforeSteps:
		return append(s.questionKeys(run.Last()), end)
	case run.Pause == play.AfterResult:
		next := ui.Key{Keys: "enter", Does: "continue the drill", Hint: "next case", Task: ui.Rehearsing, Act: requesting(play.Reply{})}
		if len(run.Cases) == run.Planned {
			next.Hint = "summary"
		}
		return []ui.Key{next, details, end}
	}
	return []ui.Key{details, end, {Keys: "enter", Does: "continue the drill", Task: ui.Rehearsing, Not: "the case is still running"}}
}

func (s *Screen) questionKeys(c *play.Case) []ui.Key {
	choices := len(report.Choices(c))
	begin := ui.Key{
		Keys: "enter", Does: "play the case: " + c.Lesson.FirstStep, Hint: "play the case", Task: ui.Rehearsing,
		Act: requesting(play.Reply{Guess: min(s.choice+1, choices)}),
	}
	if len(c.Lesson.Nodes) == 1 {
		begin.Hint = c.Lesson.FirstStep
	}
	skip := ui.Key{Keys: "N", Does: "skip the case", Hint: "skip", Task: ui.Rehearsing, Act: requesting(play.Reply{Skip: true})}
	keys := []ui.Key{begin, skip}
	if choices == 0 {
		return keys
	}
	return slices.Insert(keys, 0,
		ui.Key{Keys: "down j", Does: "next answer", Task: ui.Navigating, Act: s.chooseAnswer((s.choice + 1) % choices)},
		ui.Key{Keys: "up k", Does: "previous answer", Task: ui.Navigating, Act: s.chooseAnswer((s.choice + choices - 1) % choices)},
	)
}

func (s *Screen) chooseAnswer(i int) func() []ui.Request {
	return func() []ui.Request {
		s.choice = i
		return nil
	}
}
