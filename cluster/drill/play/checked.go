package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/cluster/host"
	"kdrill/cluster/measure"
	"kdrill/cluster/recovery"
	"kdrill/internal/atomicfile"
	"kdrill/internal/human"
	"kdrill/internal/secret"
	"kdrill/internal/shell"
)

// NotTested is the outcome of a case whose moment never came.
const NotTested = check.NotTested

// Harness is what a drill with a [script.Subject] needs besides its cluster, which must be a temporary one.
type Harness struct {
	Environment func(bootstrap string) []string // returns the variables of the program
	Guard       func(host.Process)              // ends a process if this one is killed
	Registry    string                          // the URL of the cluster's schema registry, empty for none
	// Again returns the command that repeats a case. With nil, it is kdrill drill run.
	Again func(name string) string
}

// Checked describes the program of a drill with a subject. The profile has only its name until the run without a fault has succeeded.
type Checked struct {
	check.Profile
	Output   []string `json:"output,omitempty"`   // its last lines, if its records could not be followed
	Log      string   `json:"log,omitempty"`      // the file with its output
	History  string   `json:"history,omitempty"`  // the file that can be judged again
	Untested string   `json:"untested,omitempty"` // why the cases that held are not enough
	Waiting  string   `json:"-"`                  // describes the wait for late records, once it has begun
}

// checkSubject records the history of a drill with a subject, and judges it.
func (p *Player) checkSubject(ctx context.Context, repeat int) error {
	p.making = func(string) {} // the cluster is deleted
	for _, c := range p.Drill.Cases {
		if len(c.Topics) > 0 {
			if _, err := p.topics(ctx, c.Topics); err != nil {
				return err
			}
		}
	}
	config := p.checkConfig()
	p.change(func(r *Run) {
		r.Check = &Checked{Profile: check.Profile{Program: p.Drill.Subject.Name}, Log: config.Run.Log}
		r.Findings = []check.Finding{}
	})
	session, err := check.Open(ctx, config)
	if err != nil {
		return err
	}
	err = p.recordHistory(ctx, session, repeat)
	unclear, _ := errors.AsType[check.Unclear](err)
	if ctx.Err() != nil {
		err = interrupted{}
	}
	err = errors.Join(err, session.Close())
	history := session.History()
	history.Run.Ended = time.Now()
	history.Run.Planned = p.run.Planned
	history.Run.Output = unclear.Output
	if err != nil {
		history.Run.Problem = config.Secrets.Hide(err.Error())
	}
	path, unsaved := p.Keep.keepHistory(history)
	p.change(func(r *Run) { r.adoptFinal(history, path) })
	return errors.Join(err, unsaved)
}

func (p *Player) checkConfig() check.Config {
	config := check.Config{
		Subject: p.Drill.Subject, Bootstrap: p.status.Bootstrap, Brokers: checkedBrokers{p},
		Run:    check.RunInfo{ID: p.run.ID, Drill: p.run.Drill, Title: p.run.Title, Cluster: p.run.Cluster, Began: p.run.Began},
		Folder: filepath.Join(p.Cluster.Directory(), "check"), Registry: p.Harness.Registry,
		Environment: p.Harness.Environment, Guard: p.Harness.Guard, Secrets: secret.OfCommands(os.Environ(), p.Drill.Commands()...),
		Step: func(e check.Event) {
			p.change(func(r *Run) {
				if n := len(r.Cases); n > 0 && r.Cases[n-1].Ended.IsZero() {
					r.Cases[n-1].Steps = append(slices.Clip(r.Cases[n-1].Steps), Step(e))
				}
			})
		},
	}
	if p.Keep != "" {
		config.Run.Log = filepath.Join(string(p.Keep), p.run.ID, p.Drill.Subject.Name+".log")
	}
	return config
}

// checkedBrokers implements [check.Brokers].
type checkedBrokers struct{ player *Player }

func (b checkedBrokers) Do(ctx context.Context, s script.Step) error { return b.player.do(ctx, s) }

func (b checkedBrokers) Heal(ctx context.Context) error {
	if err := b.player.heal(ctx); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, fault.Patience(b.player.status))
	defer cancel()
	return recovery.AwaitHealthy(limited, b.player.Cluster)
}

// recordHistory runs the program without a fault, and then in each case.
func (p *Player) recordHistory(ctx context.Context, session *check.Session, repeat int) error {
	profile, err := session.Learn(ctx)
	if err != nil {
		return err
	}
	var plannedAs map[string]string
	if profile.Prints {
		if p.Drill.Cases, plannedAs, err = check.CasesForPrinter(p.Drill); err != nil {
			return err
		}
	}
	p.change(func(r *Run) {
		r.Planned = len(p.Drill.Cases) * repeat
		r.changeCheck(func(c *Checked) { c.Profile = profile })
	})
	err = p.each(repeat, func(c script.Case) error { return p.checkCase(ctx, session, c, cmp.Or(plannedAs[c.Name], c.Name)) })
	if err != nil {
		return err
	}
	return session.Finish(ctx, func(records int, limit time.Duration) {
		text := fmt.Sprintf("Waiting up to %s for %s that may come late", human.Age(limit), human.Plural(records, "record"))
		p.change(func(r *Run) { r.changeCheck(func(c *Checked) { c.Waiting = text }) })
	})
}

// checkCase plays a case, and shows the preliminary verdict. plannedAs is its name in the drill.
func (p *Player) checkCase(ctx context.Context, session *check.Session, c script.Case, plannedAs string) error {
	p.meant = map[string][]string{}
	p.course = measure.Course{Topics: map[string]string{}}
	again := shell.Command("kdrill drill run", cmp.Or(p.Drill.File, p.Drill.Name)).With("--case", plannedAs).String()
	if p.Harness.Again != nil {
		again = p.Harness.Again(plannedAs)
	}
	var round int
	p.current(func(now *Case) { round = now.Round })
	if err := p.follow(ctx, func() error { return session.Play(ctx, c, round, again) }); err != nil {
		return err
	}
	verdict := session.VerdictSoFar()
	p.change(func(r *Run) {
		r.Cases[len(r.Cases)-1].Ended = time.Now()
		r.adoptCases(verdict)
	})
	return nil
}

// changeCheck changes a copy, because a reported run must not change.
func (r *Run) changeCheck(change func(*Checked)) {
	r.Check = new(*r.Check)
	change(r.Check)
}

func (r *Run) adoptCases(v check.Verdict) {
	r.Findings = v.Findings
	for i, judged := range v.Cases {
		c := &r.Cases[i]
		c.Outcome = judged.Outcome
		if judged.Result == nil { // it was interrupted, and has the reason
			continue
		}
		c.Why = judged.Why
		c.Records = judged.Result
		c.Promised = nil
		for _, l := range judged.Limits {
			c.Promised = append(c.Promised, Promise(l))
		}
	}
}

// adoptFinal sets the verdict of a complete history, which is stored at a path.
func (r *Run) adoptFinal(h *check.History, path string) {
	v := check.Judge(h)
	r.adoptCases(v)
	r.Verdict = v.Outcome
	r.Problem = h.Run.Problem
	r.Ended = h.Run.Ended
	r.Check = &Checked{Profile: v.Profile, Output: h.Run.Output, Log: h.Run.Log, History: path, Untested: v.Why}
}

// JudgeHistory returns the run of a stored history. It lacks the events of the cluster.
func JudgeHistory(path string) (Run, error) {
	h, err := check.ReadHistory(path)
	if err != nil {
		return Run{}, err
	}
	r := Run{ID: h.Run.ID, Drill: h.Run.Drill, Title: h.Run.Title, Cluster: h.Run.Cluster, Began: h.Run.Began, Planned: h.Run.Planned}
	for _, c := range h.Cases {
		r.Cases = append(r.Cases, Case{Name: c.Name, Round: c.Round, Began: c.Began, Ended: c.Ended})
	}
	for _, phase := range h.Phases {
		for _, f := range phase.Facts {
			if phase.Case > 0 && f.Text != "" {
				c := &r.Cases[phase.Case-1]
				c.Steps = append(c.Steps, Step{f.At, f.Text})
			}
		}
	}
	r.adoptFinal(h, path)
	return r, nil
}

// keepHistory returns the path of the file, empty if the store keeps nothing or the history is too large.
func (s Store) keepHistory(h *check.History) (string, error) {
	if s == "" {
		return "", nil
	}
	path := filepath.Join(string(s), h.Run.ID, "history.json")
	switch err := h.Save(path); {
	case errors.Is(err, check.ErrHistoryTooLarge):
		return "", nil
	case err != nil:
		return "", err
	}
	return path, nil
}

// CheckFile returns the path of the drill of the last check of a program.
func (s Store) CheckFile(program string) string {
	return filepath.Join(string(s), "checks", "check-"+program+".yaml")
}

// KeepCheck writes the drill of a check, so that the console can list and repeat it from any folder.
func (s Store) KeepCheck(r check.Request) (d script.Drill, err error) {
	if err := check.Validate(&r.Subject); err != nil {
		return d, err
	}
	if r.Folder, err = os.Getwd(); err != nil {
		return d, err
	}
	path, text := s.CheckFile(r.Name), r.Plan()
	unlock, err := atomicfile.LockFolder(filepath.Dir(path))
	if err == nil {
		err = atomicfile.Write(path, text, 0o600, false)
		unlock()
	}
	if err == nil { // another check may have replaced the file already
		d, err = script.Parse(path, text)
	}
	d.Name, d.File = "check-"+r.Name, path
	return d, err
}
