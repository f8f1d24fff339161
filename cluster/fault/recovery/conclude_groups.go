package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin/statement"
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

// WorstGroups returns the group that the user has named, and then the worst.
func (r *Record) WorstGroups() (all []GroupResult) {
	for _, g := range r.Groups {
		result := GroupResult{GroupCost: g}
		switch {
		case !g.CommittedAt.IsZero():
			result.Commit = timed(statement.NextCommit, g.CommittedAt.Sub(g.From))
		case g.IsWatched:
			end := slices.MinFunc([]time.Time{cmp.Or(g.WatchedUntil, r.AsOf), r.AsOf}, time.Time.Compare)
			result.Commit = timed(statement.NoCommit, max(end.Sub(g.From), 0))
		}
		all = append(all, result)
	}

	rank := func(g GroupResult) int {
		return slices.Index([]bool{g.Name == r.aimedGroup(), g.Commit.Condition == statement.NoCommit, true}, true)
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

// Pause returns for how long the group made no commit, or zero if it was idle.
func (g GroupResult) Pause() statement.Statement {
	if g.Commit.IsZero() {
		return g.Commit
	}
	s := about(statement.CommittedAgain, g.Name)
	s.Duration = statement.Duration{Length: g.Commit.Duration.Length, IsOpen: g.Commit.Condition == statement.NoCommit}
	return s
}
