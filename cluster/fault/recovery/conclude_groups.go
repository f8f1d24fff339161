package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// GroupResult is the cost for a group with its statement.
type GroupResult struct {
	GroupCost
	Commit statement.Statement // NextCommit or NoCommit; zero if the group was idle, or was not watched
}

// aimedGroup returns the group as whose coordinator the user has named the broker, or "".
func (c *Clock) aimedGroup() string {
	if role, group, _ := strings.Cut(c.Fault.Role, ":"); role == "group-coordinator" {
		return group
	}
	return ""
}

// worstGroups returns the group that the user has named, and then the worst.
func (a *Record) worstGroups() (all []GroupResult) {
	for _, g := range a.Groups {
		result := GroupResult{GroupCost: g}
		switch {
		case !g.CommittedAt.IsZero():
			result.Commit = timed(statement.NextCommit, g.CommittedAt.Sub(g.From))
		case g.IsWatched:
			end := slices.MinFunc([]time.Time{cmp.Or(g.WatchedUntil, a.AsOf), a.AsOf}, time.Time.Compare)
			result.Commit = timed(statement.NoCommit, max(end.Sub(g.From), 0))
		}
		all = append(all, result)
	}

	rank := func(g GroupResult) int {
		return slices.Index([]bool{g.Name == a.aimedGroup(), g.Commit.Condition == statement.NoCommit, true}, true)
	}
	slices.SortStableFunc(all, func(g, h GroupResult) int {
		return cmp.Or(rank(g)-rank(h), cmp.Compare(h.Commit.Duration.Length, g.Commit.Duration.Length))
	})
	return all
}

// GroupsAnswer sums up [Fault.Groups] with the longest times. Its main statement is zero without groups.
func (f *Fault) GroupsAnswer() statement.Answer {
	const maxNames = 3
	if len(f.Groups) == 0 {
		return statement.Answer{}
	}

	var names, rebalanced []string
	var commit statement.Statement
	moved := timed(statement.NewCoordinator, 0)
	for _, g := range f.Groups {
		names = append(names, g.Name)
		if g.HasRebalanced {
			rebalanced = append(rebalanced, g.Name)
		}
		if g.Commit.Duration.Length > commit.Duration.Length {
			commit = g.Commit
		}
		if moved.Duration.Length = max(moved.Duration.Length, g.Moved); g.Moved == 0 {
			moved.Condition = statement.Nothing
		}
	}

	rebalance := said(statement.NoRebalance)
	if len(rebalanced) > 0 {
		rebalance = about(statement.GroupRebalanced, human.Some(rebalanced, maxNames))
		rebalance.Subject.IsRepeated, rebalance.Subject.Count = len(rebalanced) == len(names), len(rebalanced)
	}
	subject := statement.Subject{Name: human.Some(names, maxNames), Count: len(names)}
	return statement.Answer{
		Main:    statement.Statement{Condition: statement.LostCoordinator, Subject: subject},
		Reasons: slices.DeleteFunc([]statement.Statement{moved, commit, rebalance}, statement.Statement.IsZero),
	}
}

// DescribeGroups returns [Fault.GroupsAnswer] as a sentence, or "".
func (f *Fault) DescribeGroups() string {
	if len(f.Groups) == 0 {
		return ""
	}
	return human.Sentence(f.GroupsAnswer().String())
}

// Reader is a group that deserves a lane: it has test consumers, or has waited for a coordinator.
type Reader struct {
	Group     string
	Consumers []string
	Costs     []GroupResult // one for each fault of its coordinator
	Result    statement.Statement
}

// Readers returns the groups of the test consumers, and then the others whose commits were watched.
func (c *Conclusions) Readers() (all []Reader) {
	find := func(group string) *Reader {
		i := slices.IndexFunc(all, func(r Reader) bool { return r.Group == group })
		if i < 0 {
			i, all = len(all), append(all, Reader{Group: group, Result: said(statement.NoReadWait)})
		}
		return &all[i]
	}

	hitsCluster := slices.ContainsFunc(c.Faults, func(f Fault) bool { return f.IsOfCluster })
	for _, n := range cmp.Or(c.view.Status, &cluster.Status{}).Nodes {
		hasSeenFaults := n.State == cluster.Serving && n.Started.Before(c.Begin())
		if n.Group != "" && !n.Demo && hasSeenFaults && hitsCluster {
			r := find(n.Group)
			r.Consumers = append(r.Consumers, n.Name)
		}
	}
	for i := range c.Faults {
		for _, g := range c.Faults[i].Groups {
			if !g.Commit.IsZero() {
				r := find(g.Name)
				r.Costs, r.Result = append(r.Costs, g), g.Commit
			}
		}
	}
	return all
}
