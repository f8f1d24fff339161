package backend

import (
	"context"
	"errors"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/optional"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/tui/contract"
)

// RunMsg is the progress of the current drill.
type RunMsg play.Run

// Reply ends a pause of the drill.
func (b *Backend) Reply(reply play.Reply) {
	select {
	case b.replies <- reply:
	default: // the key was pressed twice
	}
}

func (b *Backend) awaitReply(ctx context.Context, _ play.Run) (play.Reply, error) {
	select {
	case reply := <-b.replies:
		return reply, nil
	case <-ctx.Done():
		return play.Reply{}, ctx.Err()
	}
}

var errNoDrills = optional.UnsetError("drills need a cluster that kdrill started, or a file with its nodes (--targets)")

func (b *Backend) readDrills() tea.Cmd {
	return func() tea.Msg {
		if b.with.Drills == nil {
			return contract.Drills{Err: errNoDrills}
		}
		p, err := b.with.Drills.Programme()
		return contract.Drills{Programme: p, Err: err}
	}
}

// play runs a drill. If the user leaves the console before the end, the console waits until the cluster is healed.
func (b *Backend) play(d contract.PlayDrill) (result string, err error) {
	if b.with.Drills == nil {
		return "", errNoDrills
	}
	if d.Check != nil {
		if err := b.with.Drills.KeepCheck(*d.Check); err != nil {
			return "", err
		}
	}
	ctx := b.start(drillJob)
	defer b.Cancel(drillJob)
	var guide play.Guide
	if d.IsGuided {
		guide = b.awaitReply
	}
	defer b.ending.Include()()
	run, err := b.with.Drills.Play(ctx, d.Drill, d.Cases, d.Allowed, func(r play.Run) { b.send(RunMsg(r)) }, guide)
	if errors.Is(err, context.Canceled) && run.Check != nil {
		return "The check was stopped.", nil
	}
	if errors.Is(err, context.Canceled) {
		return "The drill was stopped and the cluster healed.", nil
	}
	return report.Headline(run) + ".", err
}
