package feed

import (
	"time"

	"kdrill/cluster/drill/play"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// AddRun takes the progress of a drill, and reports whether one has begun on this cluster.
func (f *Feed) AddRun(run play.Run) bool {
	before := f.data.Drill
	isNew := before == nil || !before.Began.Equal(run.Began)
	isHere := !run.IsElsewhere && !run.Began.IsZero()
	f.Change(func(d *contract.Data) {
		d.Drill = &run
		d.ShowsDrill = isHere
	})

	if isHere && (isNew || len(run.Cases) > len(before.Cases) || !run.Ended.IsZero()) { // each case has the time axis for itself
		f.dismiss(f.now)
	}
	return isHere && isNew
}

// CloseDrill removes the drill from the Overview.
func (f *Feed) CloseDrill() { f.Change(func(d *contract.Data) { d.ShowsDrill = false }) }

// followDrill closes the summary of a drill at the next fault. It returns the time that decides which faults are still shown:
// while the user reads the result of a case, that time stands still.
func (f *Feed) followDrill() time.Time {
	switch run := f.data.ShownDrill(); {
	case run == nil:
	case run.Pause == play.AfterResult:
		return run.Last().Ended
	case !f.Playing() && !f.data.FailuresBetween(run.Ended, time.Time{}).IsZero():
		f.CloseDrill()
	}
	return f.data.Now
}

// Playing reports whether a drill is running.
func (f *Feed) Playing() bool { return f.data.IsPlaying() }

// DrillLine is at the top of all other screens while a drill runs.
func (f *Feed) DrillLine() ui.Line {
	r := f.data.Drill
	line := ui.Line{}.Gap(1).Strong("drill " + r.Drill)
	line = line.Dim("   case " + human.Count(int64(len(r.Cases))) + " of " + human.Count(int64(r.Planned)))
	if n := len(r.Cases); n > 0 {
		line = line.Gap(3).Text(r.Cases[n-1].Title())
	}
	if r.Pause != play.NoPause {
		line = append(line.Gap(3), ui.Hint("1", "continues")...)
	}
	return line
}
