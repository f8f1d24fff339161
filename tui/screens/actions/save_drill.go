package actions

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/apps"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// saveDrill describes the drill of the listed actions, and offers to write it to a new file.
func (s *Screen) saveDrill() []ui.Request {
	var listed []contract.Done
	for id := range s.table.Shown() {
		if i, err := strconv.Atoi(id); err == nil {
			listed = append(listed, s.done[i])
		}
	}
	draft := DraftOf(s.data, listed)
	text, steps := draft.File()
	if steps == 0 {
		return []ui.Request{ui.Toast{Text: "Not saved: a drill needs a fault or an operation, such as a move.", Role: themes.Warn}}
	}
	name := "drill-" + s.data.Now.Format("20060102-150405") + ".yaml"
	body := []ui.Line{ui.Plain("The drill repeats " + human.Plural(steps, "action") + ", and expects that no partition has an outage.")}
	var warnings []ui.Caution
	if n := len(draft.Entries) - steps; n > 0 {
		warnings = []ui.Caution{{Text: "It leaves out " + human.Plural(n, "action") + ". Comments in the file give the reasons."}}
	}
	if s.data.Move.IsBusy() {
		warnings = append(warnings, ui.Caution{Text: "It lacks the running plan, which is listed when it ends."})
	}
	body = append(body, nil, ui.Plain("To play it: ").Add(themes.Key, shell.Command("kdrill drill run", name).Add(s.data.Flags).String()))
	save := ui.Choice{Name: "Save", Act: ui.Save{Name: name, Text: text}}
	return []ui.Request{ui.Ask{Overlay: &ui.Confirm{Title: "Save as a drill", Warnings: warnings, Body: body, Choices: []ui.Choice{save}}}}
}

// DraftOf returns the drill that repeats the actions of a log.
func DraftOf(data contract.Data, log []contract.Done) script.Draft {
	d := script.Draft{Title: "actions in the console on " + data.Now.Format("2 January 2006")}
	if data.Status != nil && data.Status.CopyOf != nil {
		d.Like = data.Status.CopyOf.Name
	}
	for _, done := range slices.SortedStableFunc(slices.Values(log), func(a, b contract.Done) int { return a.At.Compare(b.At) }) {
		if done.Err == nil && prepare(&d, data, done.Action) {
			continue
		}
		d.Entries = append(d.Entries, script.Entry{
			Command: commandOf(done.Action), Began: done.At, Ended: done.At.Add(done.Took), LeftOut: whyLeftOut(done),
		})
	}
	return d
}

// commandOf leaves out records and other input that a command line pipes into kdrill.
func commandOf(a contract.Action) string {
	line := a.Line()
	if line.Runs("kdrill produce") {
		return "produce"
	}
	if command, isDirect := strings.CutPrefix(line.String(), "kdrill "); isDirect && !line.Runs("kdrill znode") {
		return strings.TrimSuffix(command, " --yes")
	}
	return "a command with data"
}

func whyLeftOut(done contract.Done) string {
	if done.Err != nil {
		return "it failed"
	}
	switch a := done.Action.(type) {
	case operate.AlterConfigs:
		if slices.ContainsFunc(slices.Collect(maps.Keys(a.Set)), operate.IsSecretConfig) {
			return "it sets a secret"
		}
	case operate.AlterTopics:
		if slices.ContainsFunc(slices.Collect(maps.Keys(a.Set)), operate.IsSecretConfig) {
			return "it sets a secret"
		}
	case cluster.Order:
		if a.Change.HasSecrets() {
			return "it sets a secret"
		}
	case apps.Injection:
		return "the drill lacks this application"
	}
	return ""
}

// prepare turns an action into a topic or into clients of the drill, and reports whether that was possible.
func prepare(d *script.Draft, data contract.Data, a contract.Action) bool {
	switch a := a.(type) {
	case operate.CreateTopic: // as a step, it would fail on the cluster that has the topic
		t := script.Topic{Name: a.Topic, Partitions: int(a.Partitions), Replication: int(a.ReplicationFactor), Configs: a.Configs}
		_, steps := d.File()
		return steps == 0 && d.Declare(t)
	case contract.Measure:
		return a.Stop || d.Measured == "" && measureLike(d, data, a.Topic)
	}
	return false
}

// measureLike adds clients on a new topic with the shape of another one.
func measureLike(d *script.Draft, data contract.Data, name string) bool {
	if data.Snapshot == nil {
		return false
	}
	t, exists := data.Snapshot.Topic(name)
	if !exists || t.MinISR == 0 {
		return false
	}
	configs := map[string]string{"min.insync.replicas": strconv.Itoa(t.MinISR)}
	similar := script.Topic{Name: name + "-drill", Partitions: len(t.Partitions), Replication: t.Totals().Replicas, Configs: configs}
	if d.Declare(similar) {
		d.Measured = similar.Name
	}
	return d.Measured != ""
}
