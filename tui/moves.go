package tui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// moves keeps the progress of moving replicas in the feed. It comes from this console's run, or else from a watch of the cluster.
type moves struct {
	backend *backend
	feed    *feed

	isRunning  bool
	isWatching bool
	hasLooked  bool // for a plan that was stored before the console opened
}

// Messages about moves.
type (
	moveMsg struct {
		reassign.Progress
		isOwn bool
	}
	moveStepMsg   string
	planFoundMsg  struct{}
	watchEndedMsg struct{ err error }
)

var watchMovesJob = job{kind: "moves"}

func (m *moves) latest() *contract.Move { return m.feed.newest().Move }

func (m *moves) begin() error {
	if m.isRunning {
		return errors.New(ui.Keyed("this console is already running a plan, {ctrl+x} stops it"))
	}
	m.isRunning = true
	m.backend.cancel(watchMovesJob)
	return nil
}

// onSnapshot watches the replicas that move, whichever tool has started the move.
func (m *moves) onSnapshot(s *admin.Snapshot) tea.Cmd {
	kafka := m.backend.kafka
	if s.Moving() > 0 || m.latest().IsBusy() {
		return m.watch()
	}
	if m.hasLooked || s.ClusterID == "" || kafka == nil {
		return nil
	}
	m.hasLooked = true
	return func() tea.Msg {
		if kafka.MayHavePlan(s.ClusterID) {
			return planFoundMsg{}
		}
		return nil
	}
}

// watch reads the progress until the plan has ended and no replica moves.
func (m *moves) watch() tea.Cmd {
	b := m.backend
	if m.isWatching || m.isRunning || b.kafka == nil {
		return nil
	}
	m.isWatching = true
	ctx := b.start(watchMovesJob)
	return func() tea.Msg {
		return watchEndedMsg{b.kafka.WatchMoves(ctx, func(p reassign.Progress) bool {
			b.send(moveMsg{Progress: p})
			return p.IsActive() || len(p.Others) > 0
		})}
	}
}

func (m *moves) update(msg tea.Msg) ui.Request {
	before := m.latest()
	switch msg := msg.(type) {
	case planFoundMsg:
		return m.watch()
	case moveStepMsg:
		m.amend(func(move *contract.Move) { move.Step = string(msg) })
	case moveMsg:
		if msg.isOwn == m.isRunning {
			m.feed.newest().Move = before.Next(msg.Progress, m.feed.now)
		}
		if before.IsBusy() && len(before.Others) > 0 && !m.latest().IsBusy() {
			return ui.Toast{Text: "All moves of replicas have ended."}
		}
	case watchEndedMsg:
		m.isWatching = false
		if msg.err != nil && !errors.Is(msg.err, context.Canceled) {
			m.amend(func(move *contract.Move) { move.Hold = "the progress is unknown: " + msg.err.Error() })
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
	m.feed.newest().Move = &move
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

// moveBadge returns the progress of a plan for the header.
func moveBadge(d *contract.Data) ui.Line {
	move := d.Move
	if move == nil || d.IsPast || !move.IsActive() {
		return nil
	}
	word, role := "moving", themes.Changed
	switch {
	case move.State == reassign.PlanPaused || move.State == reassign.PlanInterrupted:
		word, role = "move "+string(move.State), themes.Warn
	case move.Hold != "":
		word, role = "move waits", themes.Warn
	}
	return ui.Styled(role, fmt.Sprintf("  %s %d%%", word, move.Percent))
}

// runMoves carries out a plan. The console waits for it before it ends, so that no throttle is half written.
func (b *backend) runMoves(o operate.Mover) (string, error) {
	if b.kafka == nil {
		return "", errNoCluster
	}
	defer b.ending.Include()()
	var warnings []string
	done, err := b.kafka.Move(b.ctx, o, reassign.Listener{
		Warn:     func(text string) { warnings = append(warnings, text) },
		Progress: func(step string) { b.send(moveStepMsg(step)) },
		Report:   func(p reassign.Progress) { b.send(moveMsg{p, true}) },
	})
	if errors.Is(err, reassign.ErrPlanCancelled) {
		done, err = human.Sentence(err.Error()), nil
	}
	return strings.TrimSpace(done + " " + strings.Join(warnings, " ")), err
}

func (b *backend) replan(r contract.Replan) tea.Cmd {
	preview := b.preview(contract.Preview{Of: r.Of})
	return func() tea.Msg {
		planned := preview().(contract.Planned)
		return contract.Replanned{Replan: r, Plan: planned.Plan, Err: planned.Err}
	}
}

// showPlan opens the screen of plans, and sends it a message.
func (r *router) showPlan(msg any) ui.Request {
	opened := r.open(place{screen: contract.PlanScreen})
	return ui.InOrder(opened, r.screen().Update(msg))
}

// onPlanned shows a plan of moves on its screen, and any other plan as a question. The screen can also raise the disk limit.
func (c *changes) onPlanned(p contract.Planned) ui.Request {
	_, isMover := p.Of.(operate.Mover)
	isImpossible := p.Err != nil && !errors.Is(p.Err, planner.ErrNoRoom)
	if !isMover || isImpossible {
		return p.Requests(c.feed.data)
	}
	return c.router.showPlan(p)
}

func planBalance(topics string) ui.Request {
	return verbs.PlanMoves(reassign.Request{Balance: true, Topics: strings.Fields(topics)})
}

// showMoves is the command for the last plan, or for the plan in a file.
func showMoves(file string) ui.Request {
	if file == "" {
		return contract.ShowMoves{}
	}
	return verbs.PlanMoves(reassign.Request{File: file})
}

func (b *backend) savePlan(s contract.SavePlan) tea.Cmd {
	return func() tea.Msg {
		forward, back := reassign.AssignmentFiles(s.Moves)
		first, err := b.write(s.Name, writeText(forward))
		if err != nil {
			return notSaved(err)
		}
		second, err := b.write(reassign.BackFile(s.Name), writeText(back))
		if err != nil {
			return ui.Failure(fmt.Errorf("saved the plan to %s, but not its way back: %w", first, err))
		}
		return ui.Toast{Text: "Saved to " + first + ". The way back: " + second}
	}
}
