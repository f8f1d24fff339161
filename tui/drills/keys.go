package drills

import (
	"slices"

	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// runKey runs a drill, or some of its cases, after a question.
func runKey(data parts.Data, d script.Drill, none string, cases []string) ui.Key {
	does, hint := "run the drill", "run"
	if len(cases) > 0 {
		does, hint = "run the marked cases", "run marked"
	}
	switch {
	case data.Access.NoFaults != "":
		none = data.Access.NoFaults
	case playing(data):
		none = "a drill is running: press X to stop it"
	}
	return ui.Key{Keys: "R", Does: does, Task: ui.Rehearsing, Hint: hint, Not: none, Act: func() []ui.Request { return []ui.Request{ui.Ask{Overlay: ask(data, d, cases)}} }}
}

func playing(d parts.Data) bool { return d.Drill != nil && d.Drill.Ended.IsZero() }

func stopKey(data parts.Data) ui.Key {
	not := ""
	if !playing(data) {
		not = "no drill is running"
	}
	return ui.Key{Keys: "X", Does: "stop the running drill and heal the cluster", Task: ui.Rehearsing, Hint: "stop", Not: not, Act: func() []ui.Request { return []ui.Request{parts.StopDrill{}} }}
}

// ask describes what a drill does to the cluster, and names the user's topics that it writes to.
func ask(data parts.Data, d script.Drill, cases []string) *ui.Confirm {
	run := parts.PlayDrill{Drill: word(d), Cases: cases}
	if d.Subject != nil {
		return askCheck(d.Subject.Name, run.Line().String(), run)
	}
	for _, c := range d.Cases {
		if len(cases) > 0 && !slices.Contains(cases, c.Name) {
			continue
		}
		for _, t := range c.Topics {
			if slices.Contains(run.Allowed, t.Name) || data.Snapshot == nil {
				continue
			}
			if _, there := data.Snapshot.Topic(t.Name); there {
				run.Allowed = append(run.Allowed, t.Name)
			}
		}
	}
	n := len(cases)
	if n == 0 {
		n = len(d.Cases)
	}
	body := []ui.Line{
		ui.Plain("It causes faults on nodes of this cluster in " + human.Plural(n, "case") + ", and heals it after each."),
		ui.Plain("Its clients write to temporary topics, which are deleted at the end."),
	}
	if len(run.Allowed) > 0 {
		body = append(body, ui.Styled(themes.Bad, "It also writes to your topics: "+human.And(run.Allowed)+"."))
	}
	return &ui.Confirm{
		Title: "Play " + d.Name, Body: body, Same: data.Line(run),
		Choices: []ui.Choice{{Name: "Play it", Danger: len(run.Allowed) > 0, Act: run}},
	}
}
