// Package play runs drills on a cluster and keeps the results.
//
// A [Player] runs the cases of a drill one after the other. Each case begins on a healthy cluster, with its own topics and clients. The player
// carries out the steps, heals the cluster, and stops and judges the clients when they can write again. After every case, also after an error, it
// heals the cluster and removes everything that belongs to the drill. The result is a [Run], which is reported while it grows, kept in a [Store],
// and shown by reports and screens.
//
// A lesson is the text and the question of a case. A guide pauses the player before and after the steps, and the answer is computed
// from the measurement. A runbook is a drill with operations, or with limits for all partitions. The commands of the shell parse and
// run its operations, in the same process.
//
// One goroutine runs the drill, another one adds the cluster's events, and a third reads the partitions. Each operation has its own.
package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/measure"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// Player runs a drill.
type Player struct {
	Cluster *control.Client
	Drill   script.Drill
	Repeat  int // how often to run each case, by default once
	// Retries is how often a case may be repeated because this computer has disturbed it, nil for the default.
	Retries *int
	// Ask is called before the drill writes to existing topics. An error refuses this.
	Ask func(topics []string) error
	// AskPermanent is called before a drill with steps that heal does not undo. An error refuses them.
	AskPermanent func(lines []string) error
	Operator     Operator
	// Tell is called after each change of the run.
	Tell func(Run)
	Keep Store // keeps the run at its end, empty for none
	// Beside, if it is not nil, starts a process that cleans up if this one is killed. making must be called before each topic is created, end when
	// everything is cleaned up.
	Beside func() (making func(topic string), end func() error, err error)
	// Harness is for a drill with a subject.
	Harness Harness
	// Guide plays the drill step by step, if it is not nil.
	Guide Guide
	// IsNewCopy reports that the cluster is a copy that was started for this drill.
	IsNewCopy bool
	// IsOwnCluster reports that the cluster was started for this drill, with the timeouts that it is meant for. On any other cluster, the
	// drill may lose records only in the topics that it names.
	IsOwnCluster bool

	mu     sync.Mutex // guards run
	run    Run
	events int                 // the number of events that the run has, or that are older
	meant  map[string][]string // by role, the nodes that last had it in this case
	course measure.Course      // of this case
	making func(topic string)
	status cluster.Status
	book   runbook

	copy     *copied // nil on any other cluster
	unplayed []Case  // inconclusive without being played

	timeouts timeouts

	session time.Duration // the session timeout of brokers, if the drill needs it
	retries int           // that are left for this case
	groups  []string      // the groups of all clients so far
}

// patience is how long the cluster may take to be healthy at the start.
const patience = 10 * time.Second

// Play runs all cases. If it ends early, the error says why.
func (p *Player) Play(ctx context.Context) (Run, error) {
	defer background.Changing("Faults and clients of the drill may remain: kdrill ps lists the nodes, and kdrill heal ends faults.")()
	err := p.play(ctx)
	p.change(func(r *Run) {
		if r.Verdict != "" { // a check has been judged by its history
			return
		}
		if r.Ended = time.Now(); err != nil {
			r.Problem = err.Error()
		}
		r.conclude()
	})
	if (len(p.run.Cases) > 0 || p.run.Check != nil) && p.Keep != "" {
		err = errors.Join(err, p.Keep.Keep(p.run))
	}
	return p.run, err
}

func (p *Player) play(ctx context.Context) (err error) {
	if p.status, err = p.Cluster.Status(ctx); err != nil {
		return err
	}
	now, repeat := time.Now(), max(1, p.Repeat)
	p.run = Run{
		ID: p.Drill.Name + "-" + now.Format("20060102-150405"), Drill: p.Drill.Name, File: p.Drill.File, Title: p.Drill.Title, Cluster: describe(p.status), Began: now,
		Planned: len(p.Drill.Cases) * repeat, IsGuided: p.Guide != nil, IsElsewhere: p.Drill.Subject != nil,
	}
	if err := cmp.Or(p.checkOrigin(), p.Drill.Fits(p.status)); err != nil {
		return err
	}
	if all, err := p.team().Look(ctx); err != nil {
		return err
	} else if len(all) > 0 {
		return errors.New("clients are already measuring: stop them with kdrill client stop")
	}
	closeCopy, err := p.openCopy()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeCopy()) }()
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := p.awaitHealthy(limited); err != nil {
		return fmt.Errorf("%w: restart its nodes with kdrill heal", err)
	}
	if err := p.closeMarks(ctx); err != nil {
		return err
	}
	if p.Drill.Subject != nil {
		return p.checkSubject(ctx, repeat)
	}
	return p.playCases(ctx, repeat)
}

// closeMarks ends the marked faults that a healthy cluster has not noticed. They would claim the effects of the drill's faults.
func (p *Player) closeMarks(ctx context.Context) error {
	status, err := p.Cluster.Status(ctx)
	for _, t := range failure.TargetsOf(status.LatestFaults) {
		if err == nil && impact.IsMarked(t) && t.IsOpen() {
			err = p.Cluster.Record(ctx, admin.Event{
				Subject: t.Node(), By: p.by(), Scope: t.Event.Scope,
				Detail: admin.Recovered{Text: "the cluster was healthy when a drill began"},
			})
		}
	}
	return err
}

// playCases plays a drill without a subject on a healthy cluster.
func (p *Player) playCases(ctx context.Context, repeat int) (wrong error) {
	var err error
	if p.session, err = p.sessions(ctx); err != nil {
		return err
	}
	if err := p.compareTimeouts(); err != nil {
		return err
	}
	if err := p.expandCases(ctx, repeat); err != nil {
		return err
	}
	if err := p.permitted(ctx); err != nil {
		return err
	}
	if p.making = func(string) {}; p.Beside != nil {
		making, end, err := p.Beside()
		if err != nil {
			return err
		}
		p.making = making
		defer func() { wrong = errors.Join(wrong, end()) }()
	}
	err = p.each(repeat, func(c script.Case) error { return p.playUndisturbed(ctx, c) })
	p.change(func(r *Run) { r.Cases = append(r.Cases, p.unplayed...) })
	return err
}

// each adds each case to the run, and plays it.
func (p *Player) each(repeat int, play func(script.Case) error) error {
	for _, c := range p.Drill.Cases {
		for round := range repeat {
			if p.book.failure != "" { // later cases may rely on the operation
				p.change(func(r *Run) { r.Skipped = append(r.Skipped, "the remaining cases, because an operation failed") })
				return nil
			}
			if repeat == 1 {
				round = -1
			}
			p.change(func(r *Run) { r.addCase(c, round+1) })
			if err := play(c); err != nil {
				p.current(func(c *Case) {
					c.noteEnd(err)
					err = c.locate(err)
				})
				return err
			}
		}
	}
	return nil
}

// locate adds the name of the case to the error that has ended a run.
func (c *Case) locate(err error) error {
	if c.Lesson != nil && c.Outcome != "" && errors.Is(err, context.Canceled) {
		return fmt.Errorf("%w after the case %q", err, c.Name)
	}
	return fmt.Errorf("%s: %w", c.Name, err)
}

// sessions returns the session timeout of brokers if a limit depends on it.
func (p *Player) sessions(ctx context.Context) (time.Duration, error) {
	if !slices.ContainsFunc(p.Drill.Cases, func(c script.Case) bool {
		return slices.ContainsFunc(c.Expect, func(l script.Limit) bool { return l.Sessions > 0 })
	}) {
		return 0, nil
	}
	if p.status.Attached == nil {
		if session := cluster.SessionOf(p.status.Nodes); session > 0 {
			return session, nil
		}
		return 0, errors.New("the drill has limits in sessions, but the session timeout is unknown: " +
			"use times, or the same settings on all nodes")
	}
	client, err := kclient.Dial(ctx, fault.Observed(p.status))
	if err != nil {
		return 0, err
	}
	defer client.Close()
	session, err := client.SessionTimeout(ctx)
	if err != nil {
		return 0, fmt.Errorf("the drill has limits in sessions, but the session timeout of the brokers could not be read: use times instead: %w", err)
	}
	return session, nil
}

// describe returns a short description of a cluster, for the comparison of runs.
func describe(s cluster.Status) string {
	count := map[cluster.Role]int{}
	for _, n := range s.Nodes {
		count[n.Role]++
	}
	parts := []string{human.Plural(count[cluster.Broker], "broker")}
	if n := count[cluster.Coordinator]; n > 0 {
		parts = append(parts, human.Plural(n, "ZooKeeper node"))
	}
	if n := count[cluster.Controller]; n > 0 {
		parts = append(parts, human.Plural(n, "controller"))
	}
	if s.CopyOf != nil {
		parts = slices.Insert(parts, 0, "a "+s.CopyOf.Label())
	}
	return strings.Join(append(parts, s.Engine, s.Timing.Words()), ", ")
}

func (p *Player) by() string { return "drill " + p.Drill.Name }

func (p *Player) team() measure.Team {
	outputs := ""
	if p.Keep != "" {
		p.mu.Lock() // follow may add events at the same time
		outputs = p.Keep.outputs(p.run.ID, len(p.run.Cases))
		p.mu.Unlock()
	}
	return measure.Team{Cluster: p.Cluster, By: p.by(), Timeout: fault.Patience(p.status), Had: p.groups, Outputs: outputs, Course: p.course}
}

// forgetGroups keeps later cases from deleting groups.
func (p *Player) forgetGroups(groups []string) {
	p.groups = slices.DeleteFunc(p.groups, func(group string) bool { return slices.Contains(groups, group) })
}

// change changes the run and reports it.
func (p *Player) change(do func(*Run)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.run.Cases = slices.Clone(p.run.Cases) // a reported run must not change
	do(&p.run)
	if p.Tell != nil {
		p.Tell(p.run)
	}
}

// current changes the running case.
func (p *Player) current(do func(*Case)) {
	p.change(func(r *Run) { do(&r.Cases[len(r.Cases)-1]) })
}

func (p *Player) step(format string, args ...any) {
	s := Step{time.Now(), fmt.Sprintf(format, args...)}
	p.current(func(c *Case) { c.Steps = append(slices.Clip(c.Steps), s) })
}

// one runs a case, and then cleans up.
func (p *Player) one(ctx context.Context, c script.Case) (err error) {
	var made []string
	p.book = runbook{planned: c, lost: map[string][]string{}, isOnlyKilling: true, isOnlyLoss: true}
	p.course = measure.Course{Faults: map[int]string{}, Topics: map[string]string{}}
	defer func() {
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), fault.Patience(p.status))
		defer cancel()
		if err != nil {
			err = errors.Join(err, p.healAfterError(limited))
		}
		err = errors.Join(err, sweep(limited, p.team(), made, p.forgetGroups))
	}()
	if made, err = p.topics(ctx, c.Topics); err != nil {
		return err
	}
	if len(c.Clients) > 0 {
		p.step("start %s", human.Plural(len(c.Clients), "client"))
		team := p.team()
		team.Warn = func(text string) { p.step("%s", text) }
		ready, err := team.Start(ctx, c.Clients...)
		if err != nil {
			return err
		}
		if ready.Ended != "" {
			p.step("%s has ended with an error: the steps are left out", ready.Ended)
			return p.judge(ctx, c)
		}
		for _, name := range ready.Idle {
			p.step("%s has written and read nothing through the proxy yet, so its waits may remain unknown: it must connect to BOOTSTRAP_SERVERS", name)
		}
		for _, client := range c.Clients {
			if group := client.Joins(); group != "" && !slices.Contains(p.groups, group) {
				p.groups = append(p.groups, group)
			}
		}
	}
	return p.measure(ctx, c)
}

// measure plays the steps of a case whose clients run, and judges it.
func (p *Player) measure(ctx context.Context, c script.Case) error {
	if isSkipped, err := p.askBeforeSteps(ctx, c); isSkipped || err != nil {
		return err
	}
	steps := func() error { return p.steps(ctx, c.Steps) }
	if err := p.follow(ctx, func() error { return p.withRunbook(ctx, c, steps) }); err != nil {
		return err
	}
	if err := p.judge(ctx, c); err != nil {
		return err
	}
	p.addAnswers(ctx)
	p.current(func(now *Case) { now.judgeLosses(c) })
	return p.showResult(ctx)
}

// judge stops the clients of a case, and compares their measurements with the limits.
func (p *Player) judge(ctx context.Context, c script.Case) error {
	if len(c.Clients) > 0 {
		v, err := p.team().Stop(ctx)
		p.forgetGroups(v.KeptGroups)
		unread, inconclusive := errors.AsType[measure.Unread](err)
		switch {
		case inconclusive:
			p.current(func(c *Case) { c.Why = []string{unread.Error()} })
		case err != nil:
			return err
		default:
			p.current(func(c *Case) { c.Measured = &v })
		}
	}
	p.current(func(now *Case) {
		now.Ended = time.Now()
		p.timeouts.judge(now, c, func(planned script.Case) { now.judgeAll(planned, &p.book, p.session) })
		p.judgeCopy(now, c)
	})
	return nil
}
