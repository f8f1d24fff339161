// Package tasks follows the changes that take long, such as a rolling restart or a copy of records.
package tasks

import (
	"errors"
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/feed"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Tasks are changes that take long. They continue when the user opens another screen, and ctrl+x stops them.
type Tasks struct {
	backend *backend.Backend

	restart      *restart
	moves        *moves
	copying      string   // the progress of a copy, empty if there is none
	skipping     string   // the group that is to skip a record, empty if there is none
	skipRestarts []string // the test clients that the skip restarts
	launching    string   // the progress of a new node or cluster, empty if there is none
	isCloning    bool     // the new cluster is a copy
	judging      string   // the progress of the end of a measurement, empty if there is none
	saving       string   // the progress of a save, empty if there is none

	pending []string // the command lines of other actions without a result yet
}

// New returns an empty list of tasks.
func New(b *backend.Backend, f *feed.Feed) *Tasks {
	return &Tasks{backend: b, moves: &moves{backend: b, feed: f}}
}

// Moves returns the task that follows the moves of replicas, also those of other tools.
func (t *Tasks) Moves() *moves { return t.moves }

// StartsNodes reports whether a rolling restart or the start of a node or a cluster is in progress.
func (t *Tasks) StartsNodes() bool { return t.restart != nil || t.launching != "" }

// restart is a rolling restart.
type restart struct {
	done, of int
	waiting  string // what the next node waits for
}

// Begin starts a task if the request is one. It returns an error if the same kind of task is already in progress.
func (t *Tasks) Begin(r ui.Request) error {
	switch r := r.(type) {
	case cluster.Order:
		if !r.Rolling() {
			return nil
		}
		if t.restart != nil {
			return errors.New(ui.Keyed("a rolling restart is in progress, {ctrl+x} stops it"))
		}
		t.restart = &restart{of: len(r.Nodes)}
	case operate.CopyRecords:
		if t.copying != "" {
			return errors.New(ui.Keyed("records are already being copied, {ctrl+x} stops this"))
		}
		t.copying = "starting"
	case operate.SkipRecord:
		if t.skipping != "" {
			return errors.New("kdrill already waits for the members of " + t.skipping + ui.Keyed(", {ctrl+x} stops this"))
		}
		t.skipping, t.skipRestarts = wording.GroupName(r.Group), r.Restarts
	case contract.AddNode, contract.StartCluster:
		if t.launching != "" {
			return errors.New("a node or a cluster is still starting")
		}
		t.launching = r.(contract.Action).Line().String()
		start, _ := r.(contract.StartCluster)
		t.isCloning = start.Like != ""
	case contract.Measure:
		if t.judging != "" {
			return errors.New("the measurement is still ending")
		}
		if r.Stop {
			t.judging = "starting"
		}
	case operate.Mover:
		return t.moves.begin()
	case contract.SaveRecords:
		if t.saving != "" {
			return errors.New(ui.Keyed("records are already being saved, {ctrl+x} stops this"))
		}
		t.saving = "starting"
	}
	return nil
}

// Await notes an action that has no line of its own, until it ends.
func (t *Tasks) Await(a contract.Action) {
	switch a.(type) {
	case cluster.Order, operate.CopyRecords, operate.SkipRecord, operate.Mover:
	case contract.AddNode, contract.StartCluster, contract.Measure, contract.Demo, contract.Heal, contract.PlayDrill:
	default:
		t.pending = append(t.pending, a.Line().String())
	}
}

// End ends the task of an action, if it was one.
func (t *Tasks) End(a contract.Action) {
	if i := slices.Index(t.pending, a.Line().String()); i >= 0 {
		t.pending = slices.Delete(t.pending, i, i+1)
	}
	switch a := a.(type) {
	case cluster.Order:
		if a.Rolling() {
			t.restart = nil
		}
	case operate.CopyRecords:
		t.copying = ""
	case operate.SkipRecord:
		t.skipping = ""
	case contract.AddNode, contract.StartCluster:
		t.launching = ""
	case contract.Measure:
		t.judging = ""
	case operate.Mover:
		t.moves.isRunning = false
	}
}

// Progress takes a message about a task. The task may have ended before the message arrived.
func (t *Tasks) Progress(msg tea.Msg) {
	switch msg := msg.(type) {
	case backend.RestartMsg:
		switch {
		case t.restart == nil:
		case msg.Done != nil, msg.IsSkipped:
			t.restart.done++
			t.restart.waiting = ""
		default:
			t.restart.waiting = msg.Text
		}
	case backend.CopyMsg:
		if t.copying != "" {
			t.copying = string(msg)
		}
	case backend.LaunchMsg:
		if t.launching != "" {
			t.launching = string(msg)
		}
	case backend.JudgeMsg:
		if t.judging != "" {
			t.judging = string(msg)
		}
	case backend.SavedMsg:
		t.saving = ""
	case backend.SaveMsg:
		if t.saving != "" {
			t.saving = string(msg)
		}
	}
}

// NotStoppable returns why ctrl+x has no effect, or an empty string if there is a task to stop.
func (t *Tasks) NotStoppable() string {
	if t.restart == nil && t.copying == "" && t.skipping == "" && t.saving == "" && !t.moves.latest().IsBusy() {
		return "no rolling restart, copy, save or move of replicas is in progress"
	}
	return ""
}

// Lines returns a line for each task, for the top of every screen.
func (t *Tasks) Lines() (lines []ui.Line) {
	add := func(name, progress, stops string) {
		line := ui.Line{}.Gap(1).Strong(name).Gap(3).Text(progress).Gap(3)
		lines = append(lines, line.Add(themes.Key, ui.KeyFor("ctrl+x")).Dim(stops))
	}
	if r := t.restart; r != nil {
		line := ui.Line{}.Gap(1).Strong(fmt.Sprintf("%d of %d restarted", r.done, r.of)).Gap(3)
		line = append(line, ui.Hint("ctrl+x", "stops here")...)
		lines = append(lines, line.Gap(3).Text(r.waiting))
	}
	if line := t.moves.line(); line != nil {
		lines = append(lines, line)
	}
	if t.copying != "" {
		add("copy", t.copying, " stops")
	}
	if t.skipping != "" {
		advice := "stop or restart its application"
		if len(t.skipRestarts) > 0 {
			advice = "kdrill restarts " + human.Some(t.skipRestarts, 1)
		}
		add("skip", "waits until "+t.skipping+" has no members: "+advice, " stops")
	}
	if t.saving != "" {
		add("save", t.saving, " stops")
	}
	if t.judging != "" {
		lines = append(lines, ui.Line{}.Gap(1).Strong("stopping the test clients").Gap(3).Text(t.judging))
	}
	if t.launching != "" {
		lines = append(lines, ui.Line{}.Gap(1).Strong("starting").Gap(3).Text(t.launching))
	}
	if len(t.pending) > 0 {
		lines = append(lines, ui.Line{}.Gap(1).Strong("running").Gap(3).Text(human.Some(t.pending, 1)))
	}
	return lines
}

// Title names the task that the user would leave, empty if there is none.
func (t *Tasks) Title() string {
	switch {
	case t.restart != nil:
		return "A rolling restart is in progress"
	case t.copying != "":
		return "Records are being copied"
	case t.skipping != "":
		return "A record is not skipped yet"
	case t.launching != "":
		return "Nodes are starting"
	case t.saving != "":
		return "Records are being saved"
	case t.moves.isRunning:
		return "Replicas are moving"
	}
	return ""
}

// OnLeave returns what happens to the tasks when the user leaves the console. resume is the command that continues a plan.
func (t *Tasks) OnLeave(resume string) (sentences []string) {
	if t.copying != "" {
		sentences = append(sentences, "Leaving stops the copy. Records copied so far stay.")
	}
	if t.skipping != "" {
		sentences = append(sentences, "Leaving stops the wait for the members of "+t.skipping+", and nothing is skipped.")
	}
	if t.launching != "" && t.isCloning {
		sentences = append(sentences, "Leaving deletes the unfinished copy of the cluster.")
	} else if t.launching != "" {
		sentences = append(sentences, "New nodes keep starting. A new ZooKeeper node has no vote until kdrill restart coordinators.")
	}
	if t.saving != "" {
		sentences = append(sentences, "Leaving stops the save, and no file is written.")
	}
	if t.moves.isRunning {
		sentences = append(sentences, "The brokers finish this batch, and any throttle stays.",
			"The next console shows the plan. In a shell, use "+resume+".")
	}
	if t.restart != nil {
		const text = "%d of %d nodes are restarted. Leaving the console skips the others."
		sentences = append(sentences, fmt.Sprintf(text, t.restart.done, t.restart.of))
	}
	return sentences
}

// Save starts to write records to a file.
func (t *Tasks) Save(r contract.SaveRecords) ui.Request {
	if err := t.Begin(r); err != nil {
		return ui.Refusal(err.Error())
	}
	return t.backend.SaveRecords(r)
}

// Stop stops a task. It asks before it cancels a move of replicas.
func (t *Tasks) Stop() []ui.Request {
	switch {
	case t.restart != nil:
		t.backend.Cancel(backend.RestartJob)
	case t.copying != "":
		t.backend.Cancel(backend.CopyJob)
	case t.skipping != "":
		t.backend.Cancel(backend.SkipJob)
	case t.saving != "":
		t.backend.Cancel(backend.SaveJob)
	default:
		return verbs.CancelMoves(t.moves.latest())
	}
	return nil
}
