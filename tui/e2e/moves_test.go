package e2e

import (
	"fmt"
	"testing"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

func plannedBalance(brokers int) contract.Planned {
	o := uitest.Balance(brokers)
	plan, err := o.Plan(uitest.Grown(brokers))
	return contract.Planned{Preview: contract.Preview{Of: o}, Plan: plan, Err: err}
}

func TestGoldenPlans(t *testing.T) {
	for _, brokers := range []int{4, 40} {
		planned := plannedBalance(brokers)
		progress := uitest.MoveProgress(brokers)
		golden(t, fmt.Sprint("plan-draft-", brokers), "healthy", func(c *console) { c.send(planned) })
		golden(t, fmt.Sprint("plan-running-", brokers), "healthy", func(c *console) {
			c.run(c.model.GoTo(screens.Place{Screen: contract.PlanScreen}))
			c.send(backend.MoveMsg{Progress: progress})
		})
	}
}

func TestAReadOnlyConsolePlansButDoesNotStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.ReadOnly = true })
		c.data(fixture("healthy"))
		c.keys("b")
		c.sees("a plan: nothing is changed yet")
		c.send(plannedBalance(4))
		c.sees("w save")
		c.keys("enter")
		c.sees("enter: the console was started with --read-only")
	})
}

func TestSwitchingClustersAsksWhileAPlanRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.Contexts = []tui.Choice{{Name: "other"}} })
		_ = c.model.Do(plannedBalance(4).Of) // the plan starts, and does not end
		c.command("ctx other")
		c.sees("Switch to other")
	})
}

func TestARetirementHasNoWayBackOnceItsBrokerHasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(*tui.Config) {})
		c.data(fixture("healthy"))
		c.run(c.model.GoTo(screens.Place{Screen: contract.PlanScreen}))
		c.send(backend.MoveMsg{Progress: reassign.Progress{State: reassign.PlanDone, Retires: []int32{3}}})
		c.sees("u undo")
		c.send(backend.MoveMsg{Progress: reassign.Progress{State: reassign.PlanDone, Retires: []int32{9}}})
		c.keys("u")
		c.sees("the retirement of broker-9 has no way back")
	})
}

func TestAnOverfullBrokerOffersTheBalance(t *testing.T) {
	for name, finding := range map[string]admin.Finding{
		"a full disk":  {Kind: admin.Full, Subject: "broker-2", Remedy: admin.RemedyBalance},
		"uneven sizes": {Kind: admin.Skewed, Subject: "disk", Remedy: admin.RemedyBalance},
	} {
		d := uitest.Healthy()
		d.Snapshot.Brokers[1].LogBytes = 1 << 40
		d.Snapshot.Judgement.Findings = []admin.Finding{finding}
		if full, other := d.MoveNote(2).String(), d.MoveNote(1).String(); full != "b unloads it" || other != "" {
			t.Errorf("%s: broker-2 has the note %q, and broker-1 %q", name, full, other)
		}
	}
}
