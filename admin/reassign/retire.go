package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/internal/shell"
	"kdrill/internal/sleep"
)

// Retirement takes brokers out of a cluster for good. It cordons them, moves their replicas away, stops them and unregisters them.
// Each step depends only on the state of the cluster, so the same retirement continues an interrupted one.
type Retirement struct {
	Brokers        []int32
	DiskLimit      int                    // percent; 0 for the default
	Throttle       int64                  // bytes per second for each broker; 0: no limit
	MovesPerBroker int                    // 0 for the default
	Except         []admin.TopicPartition // a preview refuses these

	isPlanned bool
	confirmed *Request // bound to the moves of the confirmed preview
}

// RetirementPreview is a retirement before its start.
type RetirementPreview struct {
	*Preview
	Before, After []Step     // the moves
	Retirement    Retirement // bound to the moves
}

// Command returns the command line of the retirement.
func (o Retirement) Command() shell.Line {
	return withLimits(retireCommand(o.Brokers), o.DiskLimit, o.Throttle, o.MovesPerBroker).Add("--yes")
}

// Title names the work for a heading.
func (o Retirement) Title() string { return "Retire " + BrokerNames(o.Brokers) }

// ForCopy is [Request.ForCopy] for a retirement.
func (o Retirement) ForCopy() Retirement {
	o.isPlanned = false
	if o.confirmed != nil {
		o.confirmed = new(o.confirmed.ForCopy())
	}
	return o
}

func retireCommand(brokers []int32) shell.Line {
	var names []string
	for _, id := range brokers {
		names = append(names, admin.NodeName(id))
	}
	return shell.Command("kdrill broker retire", names...)
}

// request returns the moves that empty the brokers.
func (o Retirement) request() Request {
	move := *cmp.Or(o.confirmed, &Request{Off: slices.Sorted(slices.Values(o.Brokers)), title: o.Title(), retires: o.Brokers})
	move.Throttle = o.Throttle
	move.DiskLimit = o.DiskLimit
	move.MovesPerBroker = o.MovesPerBroker
	return move
}

// Preview plans only the moves, because a state does not show the other steps.
func (o Retirement) Preview(s State) (*RetirementPreview, error) {
	if err := o.check(s.Snapshot); err != nil {
		return nil, err
	}
	moves, err := o.request().Preview(s)
	if err != nil {
		return nil, err
	}
	return o.bind(moves), nil
}

func (o Retirement) bind(moves *Preview) *RetirementPreview {
	if len(moves.Moves) > 0 || moves.Continues != nil {
		o.confirmed = &moves.Request
	}
	o.isPlanned = true
	moves.isFixed = true
	return &RetirementPreview{Preview: moves, Retirement: o}
}

// PreviewRetirement changes nothing. It returns an error if the brokers cannot be retired.
func (e Executor) PreviewRetirement(ctx context.Context, o Retirement) (*RetirementPreview, error) {
	s, departures, err := e.readRetirement(ctx, o)
	if err != nil {
		return nil, err
	}
	moves := newPreview(nil, estimate{})
	if !o.isEmpty(s) {
		if moves, err = e.Preview(ctx, o.request()); err != nil {
			return nil, err
		}
	}
	p := o.bind(moves)
	for _, d := range departures {
		before, after := d.steps()
		p.Before = append(p.Before, before...)
		p.After = append(p.After, after...)
		p.Summary = sentences(p.Summary, d.cost())
		p.Steps = append(p.Steps, d.describeSteps(after))
		p.Facts = append(p.Facts, fmt.Sprint(before, after))
	}
	if len(p.Moves)+len(p.After) > 0 {
		p.add(CheckRisk, o.warnOfFactors(ctx, e.Cluster, s))
	}
	return p, nil
}

func (o Retirement) isEmpty(s *admin.Snapshot) bool {
	unmet, _ := goal{Off: o.Brokers}.unmet(s)
	return len(unmet) == 0
}

// readRetirement returns the newest state that any broker knows, or an error if the brokers cannot be retired.
func (e Executor) readRetirement(ctx context.Context, o Retirement) (*admin.Snapshot, []departure, error) {
	s, err := e.Cluster.Snapshot(ctx, interests.Interest{EachBroker: true, LogDirs: true})
	if err != nil {
		return nil, nil, err
	}
	var all []departure
	for _, id := range o.Brokers {
		d, err := e.readDeparture(ctx, s, id)
		if err != nil {
			return s, nil, err
		}
		all = append(all, d)
	}
	if err := o.check(s); err != nil {
		return s, nil, err
	}
	return s, all, e.requireVisibleTopics(ctx, s, goal{Off: o.Brokers})
}

// awaitRetirement is [Executor.readRetirement] for one that has begun. It outlasts the session of a broker that has just died.
func (e Executor) awaitRetirement(ctx context.Context, o Retirement) (*admin.Snapshot, []departure, error) {
	for deadline := time.Now().Add(departureTimeout); ; {
		s, departures, err := e.readRetirement(ctx, o)
		_, isHidden := errors.AsType[hiddenTopicError](err)
		if err == nil || isHidden || time.Now().After(deadline) || sleep.For(ctx, 2*time.Second) != nil {
			return s, departures, err
		}
	}
}

// Retire carries out all steps that are possible now. Its result, or its error, says what remains to do.
func (e Executor) Retire(ctx context.Context, o Retirement, listener Listener) (string, error) {
	if err := e.Cluster.Allowed(); err != nil {
		return "", err
	}
	if !o.isPlanned { // a refusal comes before the cordon
		p, err := e.PreviewRetirement(ctx, o)
		if err != nil {
			return "", err
		}
		listener.warn(p.Warnings())
		o = p.Retirement
	}
	_, departures, err := e.readRetirement(ctx, o)
	if err != nil {
		return "", err
	}
	for _, d := range departures {
		if err := d.begin(ctx, e.Cluster, listener); err != nil {
			return "", o.explain(e.Cluster, err)
		}
	}
	done, err := e.emptyAndEnd(ctx, o, listener)
	listener.show("")
	if err != nil {
		return "", o.explain(e.Cluster, err)
	}
	return done, nil
}

// emptyAndEnd moves again if new partitions were placed on the brokers after the end of a plan. Only a cordon prevents that.
func (e Executor) emptyAndEnd(ctx context.Context, o Retirement, listener Listener) (done string, err error) {
	for round := 0; ; round++ {
		s, departures, err := e.awaitRetirement(ctx, o)
		if err != nil {
			return "", err
		}
		if slices.ContainsFunc(departures, departure.isCancelled) {
			return "", errors.New("the retirement was cancelled")
		}
		if o.isEmpty(s) && !e.isEmptying(ctx, o.Brokers) {
			ended, err := e.endDepartures(ctx, departures, listener)
			return sentences(done, ended), err
		}
		if round == maxExtensions {
			return "", fmt.Errorf("new replicas keep arriving on %s: stop creating partitions for a moment", BrokerNames(o.Brokers))
		}
		move := o.request()
		move.Continue = move.Continue || o.isEmpty(s) && e.isEmptying(ctx, o.Brokers)
		moved, err := e.Run(ctx, move, listener)
		if err != nil {
			return "", err
		}
		done = sentences(done, moved)
		o.confirmed = nil
	}
}

// isEmptying reports whether the stored plan is unfinished and empties these brokers. If its last batch has ended without kdrill, the
// throttle is still set.
func (e Executor) isEmptying(ctx context.Context, brokers []int32) bool {
	store, err := e.openPlanStore(ctx)
	return err == nil && store.State.IsOpen() && store.Command == Retirement{Brokers: brokers}.request().command()
}

// explain adds the ways forward and back to the error of a retirement that has begun.
func (o Retirement) explain(c Cluster, err error) error {
	notes := c.Retirements()
	if !slices.ContainsFunc(o.Brokers, func(id int32) bool { return notes[id].Stage == admin.Leaving }) {
		return err
	}
	if errors.Is(err, context.Canceled) {
		err = errors.New("interrupted")
	}
	return withSentences(err, fmt.Sprintf("The retirement is unfinished: %s continues it, and --cancel ends it", retireCommand(o.Brokers)))
}
