package e2e

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

// Programme returns one drill with one result.
func (f *fake) Programme() (play.Programme, error) {
	d, err := script.Find(script.First)
	drills := []script.Drill{d}
	if kept := f.check.Load(); kept != nil {
		drills = append(drills, *kept)
	}
	return play.Programme{Drills: drills, Runs: []play.Run{played(time.Now().Add(-time.Hour), d, 2)}}, err
}

// Play reports the first case, and takes a minute for the second. If it gets two cases, the cluster is not healthy.
func (f *fake) Play(ctx context.Context, name string, cases, allowed []string, tell func(play.Run), guide play.Guide) (play.Run, error) {
	if kept := f.check.Load(); kept != nil {
		return playCheck(*kept, tell), nil
	}
	_ = f.note("play %s %v %v", name, cases, allowed)
	d, err := script.Find(name)
	if err != nil {
		return play.Run{}, err
	}
	if guide != nil {
		return playLesson(ctx, d, tell, guide)
	}
	if len(cases) == 2 {
		r := play.Run{Drill: d.Name, Began: time.Now(), Ended: time.Now(), Planned: 2, Problem: "the cluster is not healthy: broker-2 is stopped"}
		tell(r)
		return r, errors.New(r.Problem)
	}
	r := played(time.Now(), d, 2)
	r.Ended, r.Verdict, r.Cases[1].Ended, r.Cases[1].Outcome, r.Cases[1].Measured = time.Time{}, "", time.Time{}, "", nil
	tell(r)
	select {
	case <-ctx.Done():
		r.Cases[1].Outcome, err = measure.Inconclusive, ctx.Err()
	case <-time.After(time.Minute):
		r = played(r.Began, d, 2)
	}
	r.Ended = time.Now()
	tell(r)
	return r, err
}

func (f *fake) KeepCheck(r check.Request) error {
	d, err := script.Parse("check", r.Plan())
	d.Name, d.File = "check-"+r.Name, play.Store("").CheckFile(r.Name)
	f.check.Store(&d)
	return errors.Join(err, f.note("keep %s", r.Line()))
}

// playCheck reports a check that takes a minute, and finds lost records in its first case.
func playCheck(d script.Drill, tell func(play.Run)) play.Run {
	r := play.Run{ID: "check-1", Drill: d.Name, File: d.File, Began: time.Now(), Planned: 2, Check: &play.Checked{Profile: check.Profile{Program: d.Subject.Name}}}
	r.IsElsewhere = true
	tell(r)
	time.Sleep(time.Minute)
	r.Ended, r.Verdict = time.Now(), measure.Broken
	r.Check = &play.Checked{Profile: check.Profile{Program: d.Subject.Name, Input: "orders", Outputs: []string{"invoices"}, Followed: `the field "id"`}}
	r.Cases = []play.Case{
		{Name: d.Cases[0].Name, Outcome: measure.Broken, Records: &check.Result{Lost: new(int64(3))}},
		{Name: d.Cases[1].Name, Outcome: measure.Held, Records: &check.Result{Lost: new(int64)}},
	}
	r.Findings = []check.Finding{{
		Kind: check.Lost, Case: d.Cases[0].Name, Fails: true, Summary: "3 of 36 records, when billing is killed right after a commit", Cause: "offsets are committed before the work is done",
	}}
	tell(r)
	return r
}

// played is a run with these cases. A broker died in each, and records were lost in the last one.
func played(at time.Time, d script.Drill, cases int) play.Run {
	after := func(seconds float64) time.Time { return at.Add(time.Duration(seconds * float64(time.Second))) }
	r := play.Run{ID: "tutorial-1", Drill: d.Name, Title: d.Title, Cluster: "3 brokers", Began: at, Ended: after(97), Verdict: measure.Broken, Planned: len(d.Cases)}
	for _, c := range d.Cases[:cases] {
		r.Cases = append(r.Cases, play.Case{
			Name: c.Name, Began: after(2), Ended: after(14), Outcome: measure.Held,
			Measured: &play.Measured{ClusterStall: 1600, ClientStall: 3700, Redelivered: 1588, Stalls: []waits.Wait{
				{Does: waits.Write, Cluster: true, Partition: waits.PartitionNamed("topic-a/0"), From: after(2), Seconds: 1.6},
				{Does: waits.Write, Partition: waits.PartitionNamed("topic-a/0"), From: after(2), Seconds: 3.7, Cause: "metadata age"},
				{Does: waits.Read, Client: "g1", Partition: waits.PartitionNamed("topic-a/0"), From: after(4), Seconds: 2.0},
			}, Writes: []measure.Answered{{At: after(2.1), Took: 3}, {At: after(3.6), Took: 1600}, {At: after(5.7), Took: 3700}, {At: after(6), Took: 900}, {At: after(8), Took: 4}, {At: after(11), Took: 3}}},
			Steps: []play.Step{{At: after(0), Text: "start 2 clients"}, {At: after(2), Text: "kill leader:topic-a/0: broker-1 killed (pid 41211)"}},
			Timeline: []admin.Event{
				{At: after(2), Subject: "broker-1", Detail: admin.Faulted{Verb: "kill"}},
				{At: after(2), Subject: "broker-1", Detail: admin.Exited{How: "signal 9"}},
				{At: after(4), Subject: "controller", Detail: admin.ControllerChanged{From: "broker-1", To: "broker-2"}},
				{At: after(12), Subject: "broker-1", Detail: admin.Noted{Kind: admin.KindStarted, New: "41300"}},
				{At: after(12.5), Subject: "broker-1", Detail: admin.Noted{Kind: admin.KindJoined}},
			},
		})
	}
	last := &r.Cases[cases-1]
	last.Outcome, last.Lost, last.Why = measure.Broken, 257, []string{"lost 257, at most 0"}
	return r
}

// playLesson pauses before and after one case, which takes ten seconds and loses records.
func playLesson(ctx context.Context, d script.Drill, tell func(play.Run), guide play.Guide) (play.Run, error) {
	d.Cases = d.Cases[2:3]
	final := played(time.Now(), d, 1)
	final.IsGuided = true
	lesson := play.Lesson{
		Lesson:    d.Cases[0].Lesson.WithNodes(func(string) string { return "broker-1" }),
		FirstStep: "kill broker-1", Fault: cluster.Kill, Nodes: []string{"broker-1"}, Partition: "topic-a/0",
	}
	show := func(c play.Case, pause play.Pause) play.Run {
		r := play.Run{Drill: d.Name, Began: final.Began, Planned: 1, IsGuided: true, Pause: pause, Cases: []play.Case{c}}
		r.Cases[0].Lesson = new(lesson)
		tell(r)
		return r
	}
	result := final.Last()
	result.Lesson = &lesson
	result.Acknowledged = 900
	reply, err := guide(ctx, show(play.Case{Name: result.Name}, play.BeforeSteps))
	if err == nil {
		lesson.Guess = reply.Guess
		show(play.Case{Name: result.Name, Steps: result.Steps}, play.NoPause)
		time.Sleep(10 * time.Second)
		_, err = guide(ctx, show(*result, play.AfterResult))
	}
	tell(final)
	return final, err
}

func TestGoldenLesson(t *testing.T) {
	lines := []string{"keys B", "wait 500ms", "keys enter j", "keys enter", "wait 11s", "keys enter"}
	for name, played := range map[string]int{"question": 3, "answer": 5, "summary": 6} {
		golden(t, "lesson-"+name, "healthy", func(c *console) {
			for _, line := range lines[:played] {
				word, rest, _ := strings.Cut(line, " ")
				c.step(word, rest)
			}
		})
	}
}
