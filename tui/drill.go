package tui

import (
	"context"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Drills plays drills on the open cluster.
type Drills interface {
	Programme() (play.Programme, error)
	Play(ctx context.Context, name string, cases, allowed []string, report func(play.Run), guide play.Guide) (play.Run, error)
	KeepCheck(check.Request) error
}

// runMsg is the progress of the current drill.
type runMsg play.Run

// showRun takes the progress of a drill. A new drill on this cluster opens the Overview.
func (r *router) showRun(run play.Run) ui.Request {
	before := r.feed.data.Drill
	isNew := before == nil || !before.Began.Equal(run.Began)
	isHere := !run.IsElsewhere && !run.Began.IsZero()
	r.feed.change(func(d *contract.Data) {
		d.Drill = &run
		d.ShowsDrill = isHere
	})
	if isHere && (isNew || len(run.Cases) > len(before.Cases) || !run.Ended.IsZero()) { // each case has the time axis for itself
		r.feed.stopwatch.dismiss(r.feed.now)
	}
	if isHere && isNew {
		return ui.InOrder(r.open(place{screen: contract.OverviewScreen}), r.refresh())
	}
	return r.refresh()
}

// continueDrill ends a pause of the drill, and returns to the present.
func (r *router) continueDrill(reply play.Reply) ui.Request {
	select {
	case r.backend.replies <- reply:
	default: // the key was pressed twice
	}
	if r.feed.hold == nil {
		return nil
	}
	return r.resume()
}

func (f *feed) closeDrill() { f.change(func(d *contract.Data) { d.ShowsDrill = false }) }

// followDrill closes the summary of a drill at the next fault. It returns the time that decides which faults are still shown:
// while the user reads the result of a case, that time stands still.
func (f *feed) followDrill() time.Time {
	switch run := f.data.ShownDrill(); {
	case run == nil:
	case run.Pause == play.AfterResult:
		return run.Last().Ended
	case !f.playing() && slices.ContainsFunc(f.stopwatch.clocks, func(c recovery.Clock) bool { return c.Fault.At.After(run.Ended) }):
		f.closeDrill()
	}
	return f.data.Now
}

func (b *backend) awaitReply(ctx context.Context, _ play.Run) (play.Reply, error) {
	select {
	case reply := <-b.replies:
		return reply, nil
	case <-ctx.Done():
		return play.Reply{}, ctx.Err()
	}
}

// playing reports whether a drill is running.
func (f *feed) playing() bool { return f.data.IsPlaying() }

// drillLine is at the top of all other screens while a drill runs.
func (f *feed) drillLine() ui.Line {
	r := f.data.Drill
	line := ui.Line{}.Gap(1).Strong("drill " + r.Drill).Dim("   case " + human.Count(int64(len(r.Cases))) + " of " + human.Count(int64(r.Planned)))
	if n := len(r.Cases); n > 0 {
		line = line.Gap(3).Text(r.Cases[n-1].Title())
	}
	if r.Pause != play.NoPause {
		line = append(line.Gap(3), ui.Hint("1", "continues")...)
	}
	return line
}

var errNoDrills = admin.UnsetError("drills need a cluster that kdrill started, or a file with its nodes (--targets)")

func (b *backend) readDrills() tea.Cmd {
	return func() tea.Msg {
		if b.drills == nil {
			return contract.Drills{Err: errNoDrills}
		}
		p, err := b.drills.Programme()
		return contract.Drills{Programme: p, Err: err}
	}
}

// play runs a drill. If the user leaves the console before the end, the console waits until the cluster is healed.
func (b *backend) play(d contract.PlayDrill) (result string, err error) {
	if b.drills == nil {
		return "", errNoDrills
	}
	if d.Check != nil {
		if err := b.drills.KeepCheck(*d.Check); err != nil {
			return "", err
		}
	}
	ctx := b.start(drillTask)
	defer b.cancel(drillTask)
	var guide play.Guide
	if d.IsGuided {
		guide = b.awaitReply
	}
	defer b.ending.Include()()
	run, err := b.drills.Play(ctx, d.Drill, d.Cases, d.Allowed, func(r play.Run) { b.send(runMsg(r)) }, guide)
	if errors.Is(err, context.Canceled) && run.Check != nil {
		return "The check was stopped.", nil
	}
	if errors.Is(err, context.Canceled) {
		return "The drill was stopped and the cluster healed.", nil
	}
	return report.HeadlineWith(run, wording.Verdict) + ".", err
}
