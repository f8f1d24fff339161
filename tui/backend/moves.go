package backend

import (
	"errors"
	"fmt"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Messages about moves.
type (
	MoveMsg struct {
		reassign.Progress
		IsOwn bool
	}
	MoveStepMsg   string
	PlanFoundMsg  struct{}
	WatchEndedMsg struct{ Err error }
)

// FindPlan returns [PlanFoundMsg] if an unfinished plan may be stored for a cluster.
func (b *Backend) FindPlan(clusterID string) tea.Cmd {
	if b.with.Kafka == nil {
		return nil
	}
	return func() tea.Msg {
		if b.with.Kafka.MayHavePlan(clusterID) {
			return PlanFoundMsg{}
		}
		return nil
	}
}

// WatchMoves sends a [MoveMsg] for each reading, and returns [WatchEndedMsg]. It is nil without a cluster.
func (b *Backend) WatchMoves() tea.Cmd {
	if b.with.Kafka == nil {
		return nil
	}
	ctx := b.start(WatchMovesJob)
	return func() tea.Msg {
		return WatchEndedMsg{b.with.Kafka.WatchMoves(ctx, func(p reassign.Progress) bool {
			b.send(MoveMsg{Progress: p})
			return p.IsActive() || len(p.Others) > 0
		})}
	}
}

// runMoves carries out a plan. The console waits for it before it ends, so that no throttle is half written.
func (b *Backend) runMoves(o operate.Mover, consent operate.Consent) (string, error) {
	defer b.ending.Include()()
	var warnings []string
	result, err := b.with.Kafka.Run(b.ctx, o, consent, reassign.Listener{
		Warn:     func(text string) { warnings = append(warnings, text) },
		Progress: func(step string) { b.send(MoveStepMsg(step)) },
		Report:   func(p reassign.Progress) { b.send(MoveMsg{p, true}) },
	})
	if errors.Is(err, reassign.ErrPlanCancelled) {
		result.Done, err = human.Sentence(err.Error()), nil
	}
	return strings.TrimSpace(result.Done + " " + strings.Join(warnings, " ")), err
}

func (b *Backend) replan(r contract.Replan) tea.Cmd {
	preview := b.Preview(contract.Preview{Of: r.Of})
	return func() tea.Msg {
		planned := preview().(contract.Planned)
		return contract.Replanned{Replan: r, Plan: planned.Plan, Err: planned.Err}
	}
}

func (b *Backend) savePlan(s contract.SavePlan) tea.Cmd {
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
