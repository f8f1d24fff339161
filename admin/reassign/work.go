package reassign

import (
	"kdrill/admin"
	"kdrill/internal/shell"
)

// Work moves replicas in batches. It is a [Request], a [Retirement] or a [DirBalance].
type Work interface {
	// Command returns the command line. With the name Line, the console would accept the work itself as an action.
	Command() shell.Line
	// Title names the work for a heading: "Balance".
	Title() string
	Options() Options
	With(Options) Work
}

// Options are the choices that a user can change while looking at a plan.
type Options struct {
	Throttle  int64
	DiskLimit int
	Except    []admin.TopicPartition
}

// Options implements Work.
func (o Request) Options() Options { return Options{o.Throttle, o.DiskLimit, o.Except} }

// With implements Work.
func (o Request) With(options Options) Work {
	o.Throttle = options.Throttle
	o.DiskLimit = options.DiskLimit
	o.Except = options.Except
	return o
}

// Options implements Work.
func (o Retirement) Options() Options { return Options{o.Throttle, o.DiskLimit, o.Except} }

// With implements Work.
func (o Retirement) With(options Options) Work {
	o.Throttle = options.Throttle
	o.DiskLimit = options.DiskLimit
	o.Except = options.Except
	return o
}

// Options implements Work.
func (o DirBalance) Options() Options { return Options{o.Throttle, o.DiskLimit, o.Except} }

// With implements Work.
func (o DirBalance) With(options Options) Work {
	o.Throttle = options.Throttle
	o.DiskLimit = options.DiskLimit
	o.Except = options.Except
	return o
}

// Amendment changes work that has begun. It is a [Steering] or a [RetirementCancellation].
type Amendment interface {
	Command() shell.Line
	isAmendment()
}

func (Steering) isAmendment()               {}
func (RetirementCancellation) isAmendment() {}
