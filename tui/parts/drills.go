package parts

import (
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/internal/shell"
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
	Drill   string // name or file
	Cases   []string
	Allowed []string       // existing topics that the drill may write to
	Check   *check.Request // a check whose drill is written to that file first, otherwise nil
}

// Line implements Action.
func (d PlayDrill) Line() shell.Line {
	return shell.Command("kdrill drill run", d.Drill).With("--case", d.Cases...)
}

// StopDrill stops the running drill and heals the cluster.
type StopDrill struct{}
