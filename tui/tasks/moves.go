package tasks

import (
	"context"
	"errors"
	"slices"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/feed"
	"kdrill/tui/widgets/ui"
)

// moves keeps the progress of moving replicas in the feed. It comes from this console's run, or else from a watch of the cluster.
type moves struct {
	backend *backend.Backend
	feed    *feed.Feed

	isRunning  bool
	isWatching bool
	hasLooked  bool // for a plan that was stored before the console opened
}

func (m *moves) latest() *contract.Move { return m.feed.Newest().Move }

func (m *moves) begin() error {
	if m.isRunning {
		return errors.New(ui.Keyed("this console is already running a plan, {ctrl+x} stops it"))
	}
	m.isRunning = true
	m.backend.Cancel(backend.WatchMovesJob)
	return nil
}

// OnSnapshot watches the replicas that move, whichever tool has started the move.
func (m *moves) OnSnapshot(s *admin.Snapshot) tea.Cmd {
	if s.Moving() > 0 || m.latest().IsBusy() {
		return m.Watch()
	}
	if m.hasLooked || s.ClusterID == "" {
		return nil
	}
	m.hasLooked = true
	return m.backend.FindPlan(s.ClusterID)
}

// Watch reads the progress until the plan has ended and no replica moves.
func (m *moves) Watch() tea.Cmd {
	if m.isWatching || m.isRunning {
		return nil
	}
	watch := m.backend.WatchMoves()
	m.isWatching = watch != nil
	return watch
}

// Update takes a message about moves.
func (m *moves) Update(msg tea.Msg) ui.Request {
	before := m.latest()
	switch msg := msg.(type) {
	case backend.PlanFoundMsg:
		return m.Watch()
	case backend.MoveStepMsg:
		m.amend(func(move *contract.Move) { move.Step = string(msg) })
	case backend.MoveMsg:
		if msg.IsOwn == m.isRunning {
			m.feed.Newest().Move = before.Next(msg.Progress, m.feed.Now())
		}
		if before.IsBusy() && len(before.Others) > 0 && !m.latest().IsBusy() {
			return ui.Toast{Text: "All moves of replicas have ended."}
		}
	case backend.WatchEndedMsg:
		m.isWatching = false
		if msg.Err != nil && !errors.Is(msg.Err, context.Canceled) {
			m.amend(func(move *contract.Move) { move.Hold = "the progress is unknown: " + msg.Err.Error() })
		}
	}
	return nil
}

func (m *moves) amend(change func(*contract.Move)) {
	var move contract.Move
	if m.latest() != nil {
		move = *m.latest()
	}
	change(&move)
	m.feed.Newest().Move = &move
}

// line describes the moves for the status line, or is nil.
func (m *moves) line() ui.Line {
	move := m.latest()
	line := ui.Line{}.Gap(1)
	switch {
	case move != nil && move.Step != "":
		return line.Strong(move.Step)
	case m.isRunning && !move.IsBusy():
		return line.Dim("working on the plan")
	case !move.IsBusy():
		return nil
	case move.IsActive():
		line = line.Strong(move.Count()).Text(", " + move.Outlook())
	default:
		line = line.Strong(reassign.Summarize(move.Others))
	}
	return slices.Concat(line.Gap(3), ui.Hint(":plan", "shows").Gap(2), ui.Hint("ctrl+x", "stops"))
}
