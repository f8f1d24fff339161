package drills

import (
	"cmp"

	"kdrill/cluster/drill/script"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// runKey runs a drill, or some of its cases, after a question.
func runKey(data contract.Data, d script.Drill, none string, cases []string) ui.Key {
	does, hint := "run the drill", "run"
	if len(cases) > 0 {
		does, hint = "run the marked cases", "run marked"
	}
	return ui.Key{Keys: "R", Does: does, Task: ui.Rehearsing, Hint: hint, Not: cmp.Or(data.NoDrills(), none), Act: func() []ui.Request {
		return ask(data, d, contract.PlayDrill{Drill: word(d), Cases: cases})
	}}
}

// guideKey is like runKey, with a pause before and after each case.
func guideKey(data contract.Data, d script.Drill, none string, cases []string) ui.Key {
	if d.Subject != nil {
		none = "a check of a program cannot pause"
	}
	return ui.Key{
		Keys: "B", Does: "begin step by step, and predict each result", Task: ui.Rehearsing, Hint: "step by step",
		Not: cmp.Or(data.NoDrills(), none),
		Act: func() []ui.Request {
			return ask(data, d, contract.PlayDrill{Drill: word(d), Cases: cases, IsGuided: true})
		},
	}
}

func stopKey(data contract.Data) ui.Key {
	not := ""
	if !data.IsPlaying() {
		not = "no drill is running"
	}
	return ui.Key{
		Keys: "X", Does: "stop the running drill and heal the cluster", Label: "stop the drill", Task: ui.Rehearsing, Hint: "stop",
		Not: not,
		Act: func() []ui.Request { return []ui.Request{contract.StopDrill{}} },
	}
}

func ask(data contract.Data, d script.Drill, run contract.PlayDrill) []ui.Request {
	if d.Subject != nil {
		return []ui.Request{ui.Ask{Overlay: askCheck(d.Subject.Name, run.Line().String(), run)}}
	}
	return []ui.Request{ui.Ask{Overlay: verbs.AskDrill(data, d, run)}}
}
