package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// stageRecorder plays the cases of a check for each stage of its program.
type stageRecorder struct {
	player *Player
	drill  script.Drill // with the cases as they were planned
	repeat int
	first  *check.History // nil until the first stage has ended
}

// recordFurther adds the histories of further stages to the first one. A stage that cannot be followed keeps the reason.
func (s *stageRecorder) recordFurther(ctx context.Context, config check.Config, stages []*check.Stage) error {
	for _, stage := range stages {
		config.Stage = stage
		session, err := check.Open(ctx, config)
		if err != nil {
			return err
		}
		err = s.record(ctx, session, stage)
		closed := session.Close()
		history := session.History()
		s.first.Stages = append(s.first.Stages, history)
		if unclear, ok := errors.AsType[check.Unclear](err); ok && len(history.Cases) == 0 {
			history.Run.Problem = config.Secrets.Hide(unclear.Why)
			err = nil
		}
		if err := errors.Join(err, closed); err != nil {
			return err
		}
	}
	return nil
}

// record runs the program without a fault, and then in each case. The first stage is nil.
func (s *stageRecorder) record(ctx context.Context, session *check.Session, stage *check.Stage) error {
	p := s.player
	profile, err := session.Learn(ctx)
	if err != nil {
		return err
	}
	var plannedAs map[string]string
	if p.Drill.Cases, plannedAs, err = s.casesFor(stage, profile); err != nil {
		return err
	}
	p.change(func(r *Run) {
		r.Planned = len(r.Cases) + len(p.Drill.Cases)*s.repeat
		r.changeCheck(func(c *Checked) { c.Waiting = "" })
		if stage == nil {
			r.changeCheck(func(c *Checked) { c.Profile = profile })
		}
	})
	if err := p.each(s.repeat, func(c script.Case) error { return s.checkCase(ctx, session, c, plannedAs[c.Name]) }); err != nil {
		return err
	}
	return session.Finish(ctx, func(records int, limit time.Duration) {
		text := fmt.Sprintf("Waiting up to %s for %s that may come late", human.Age(limit), human.Plural(records, "record"))
		p.change(func(r *Run) { r.changeCheck(func(c *Checked) { c.Waiting = text }) })
	})
}

// casesFor returns the cases of a stage, and their names in the drill. No output gets the faults of writes twice.
func (s *stageRecorder) casesFor(stage *check.Stage, profile check.Profile) (cases []script.Case, plannedAs map[string]string, err error) {
	all := s.drill.Cases
	var replaced map[string]string
	if profile.Prints {
		if all, replaced, err = check.CasesForPrinter(s.drill); err != nil {
			return nil, nil, err
		}
	}
	isNew := func(topic string) bool { return !slices.Contains(s.first.Profile.Outputs, topic) }
	needsAll := stage == nil || slices.ContainsFunc(profile.Outputs, isNew)
	plannedAs = map[string]string{}
	for _, c := range all {
		if needsAll || check.ConcernsReading(c) {
			plannedAs[stage.CaseName(c.Name)] = cmp.Or(replaced[c.Name], c.Name)
			c.Name = stage.CaseName(c.Name)
			cases = append(cases, c)
		}
	}
	return cases, plannedAs, nil
}

// checkCase plays a case, and shows the preliminary verdict. plannedAs is its name in the drill.
func (s *stageRecorder) checkCase(ctx context.Context, session *check.Session, c script.Case, plannedAs string) error {
	p := s.player
	p.meant = map[string][]string{}
	p.course = measure.Course{Topics: map[string]string{}}
	again := shell.Command("kdrill drill run", cmp.Or(p.Drill.File, p.Drill.Name)).With("--case", plannedAs).String()
	if p.Harness.Again != nil {
		again = p.Harness.Again(plannedAs)
	}
	var round int
	p.current(func(now *Case) { round = now.Round })
	if err := p.follow(ctx, func() error { return session.Play(ctx, c, round, again) }); err != nil {
		if ctx.Err() != nil {
			return interrupted{}
		}
		return err
	}
	verdict := session.VerdictSoFar(s.first)
	p.change(func(r *Run) {
		r.Cases[len(r.Cases)-1].Ended = time.Now()
		r.adoptCases(verdict)
	})
	return nil
}
