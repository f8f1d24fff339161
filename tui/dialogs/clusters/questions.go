package clusters

import (
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// AskStart offers to start a stopped local cluster.
func AskStart(name string) ui.Request {
	start := contract.StartCluster{Name: name}
	question := &ui.Confirm{
		Title: "Start cluster " + name, Same: start.Line().String(),
		Body:    []ui.Line{ui.Plain("Starts all nodes, and opens the cluster.")},
		Choices: []ui.Choice{{Name: "Start", Act: start}},
	}
	question.PreferAction()
	return ui.Ask{Overlay: question}
}

func askStop(e Entry) []ui.Request {
	stop := Stop{e.Name}
	return []ui.Request{ui.Ask{Overlay: &ui.Confirm{
		Title: "Stop cluster " + e.Name, Same: stop.Line().String(),
		Body:    []ui.Line{ui.Plain("Stops all nodes. Topics and records stay on disk.")},
		Choices: []ui.Choice{{Name: "Stop", Danger: true, Act: stop}},
	}}}
}

func askRemove(e Entry) []ui.Request {
	remove := Remove{e}
	question := &ui.Confirm{
		Title: "Remove " + e.Name + " from the list", Same: remove.Line().String(),
		Body:    []ui.Line{ui.Plain("Deletes the saved address and login. The cluster keeps running.")},
		Choices: []ui.Choice{{Name: "Remove", Danger: true, Act: remove}},
	}
	if e.Kind == Local {
		question.Title = "Delete cluster " + e.Name
		question.Body = []ui.Line{ui.Styled(themes.Bad, "Deletes all nodes, topics and records."), ui.Styled(themes.Dim, e.Folder)}
		question.Type = e.Name
		question.Choices[0].Name = "Delete"
	}
	return []ui.Request{ui.Ask{Overlay: question}}
}

func askReplace(a *Attempt) ui.Request {
	return ui.Ask{Overlay: &ui.Confirm{
		Title:   "Replace the saved cluster " + a.Name,
		Body:    []ui.Line{ui.Plain("Deletes the old address, login and settings of " + a.Name + ".")},
		Choices: []ui.Choice{{Name: "Replace", Danger: true, Act: Keep{a}}},
	}}
}
