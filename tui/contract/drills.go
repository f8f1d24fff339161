package contract

import (
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/internal/shell"
	"kdrill/tui/widgets/ui"
)

// ReadDrills reads the drills and their results; the answer is [Drills].
type ReadDrills struct{}

// Drills has all drills and their results.
type Drills struct {
	play.Programme
	Err error
}

// PlayDrill runs a drill, or some of its cases.
type PlayDrill struct {
	Drill    string // name or file
	Cases    []string
	IsGuided bool           // step by step
	Allowed  []string       // existing topics that the drill may write to, and its permanent steps
	Check    *check.Request // a check whose drill is written to that file first, otherwise nil
}

// Line implements Action.
func (d PlayDrill) Line() shell.Line {
	line := shell.Command("kdrill drill run", d.Drill).With("--case", d.Cases...)
	if d.IsGuided {
		return line.Add("--step-by-step")
	}
	return line
}

// StopDrill stops the running drill and heals the cluster.
type StopDrill struct{}

// CloseDrill removes the summary of a drill from the Overview.
type CloseDrill struct{}

// IsPlaying reports whether a drill is running.
func (d *Data) IsPlaying() bool { return d.Drill != nil && d.Drill.Ended.IsZero() }

// ShownDrill returns the drill that the Overview shows, or nil.
func (d *Data) ShownDrill() *play.Run {
	if d.Drill == nil || !d.ShowsDrill || d.IsPast {
		return nil
	}
	return d.Drill
}

// NoDrills returns why no drill can start, or an empty string.
func (d *Data) NoDrills() string {
	if d.Access.NoFaults == "" && d.IsPlaying() {
		return ui.Keyed("a drill is running: press {X} to stop it")
	}
	return d.Access.NoFaults
}
