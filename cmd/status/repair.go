package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/admin/findings/rules"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

// describeRepair returns a line about the faults of a local cluster that last, or "". It names the command that ends them, unless a finding
// does that.
func (s *clusterStatus) describeRepair(nodes *cluster.Status) string {
	caused := describeCaused(nodes)
	isAdvised := slices.ContainsFunc(s.Findings, func(f Finding) bool {
		return !f.Muted && s.snapshot.HasMissingNodes() && (f.Kind == admin.Down || f.Kind == admin.Unavailable)
	})
	switch {
	case isAdvised || !slices.ContainsFunc(nodes.Nodes, needsHealing):
		return caused
	case caused == "":
		return rules.AdviseHeal(s.snapshot)
	}
	return caused + ". " + rules.AdviseHeal(s.snapshot)
}

// describeCaused lists the faults that kdrill has caused, and that nothing has undone.
func describeCaused(nodes *cluster.Status) string {
	var faults []string
	for _, e := range fault.Open(nodes) {
		n, _ := nodes.Node(e.Subject)
		if f := fault.Of(cluster.VerbOf(e)); f.Asks && needsHealing(n) {
			faults = append(faults, e.Subject+" "+f.Became(fault.ExtentOf(e)))
		}
	}
	if len(faults) == 0 {
		return ""
	}
	return "caused by kdrill: " + human.Some(faults, 3)
}

func needsHealing(n cluster.NodeStatus) bool {
	return n.Role.Member() && (fault.IsDown(n.State) || n.State == cluster.Paused || n.IsImpaired())
}

// withRepair adds the way back to the error of a local cluster in which no broker answers.
func withRepair(ctx context.Context, a *cli.App, problem error) error {
	if a.Foreign() {
		return problem
	}
	local, err := a.OpenLocal()
	if err != nil {
		return problem
	}
	nodes, err := local.Passive().Status(ctx)
	answers := func(n cluster.NodeStatus) bool { return n.Role == cluster.Broker && n.State == cluster.Serving }
	if err != nil || !slices.ContainsFunc(nodes.Nodes, needsHealing) || slices.ContainsFunc(nodes.Nodes, answers) {
		return problem
	}

	s := fault.WithKnownPast(&nodes, cmp.Or(fault.LastKnown(&nodes, time.Now()), &admin.Snapshot{}))
	s.Problem = "no broker of cluster " + nodes.Name + " serves"
	if caused := describeCaused(&nodes); caused != "" {
		s.Problem += " (" + caused + ")"
	}
	return fmt.Errorf("%s. %s", s.Problem, a.Advice(rules.AdviseHeal(s)))
}

// WithKnownPast is [fault.WithKnownPast] for a reading of any cluster. It judges the reading again if it has findings.
func WithKnownPast(ctx context.Context, a *cli.App, s *admin.Snapshot) *admin.Snapshot {
	if s == nil || !s.HasMissingNodes() || (s.Counted().Offline == 0 && a.Foreign()) {
		return s
	}
	supervisor, err := a.ResumedSupervisor(ctx)
	if err != nil {
		return s
	}
	nodes, err := supervisor.Status(ctx)
	if err != nil {
		return s
	}

	served := fault.WithKnownPast(&nodes, s)
	if served != s && !s.Judgement.At.IsZero() {
		served.Judgement = findings.Judge(served, s.Judgement)
	}
	return served
}
