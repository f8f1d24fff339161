package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// GroupCost is what the fault of its coordinator has cost a group.
type GroupCost struct {
	Name          string
	From          time.Time
	Moved         time.Duration       // until a reading showed another coordinator, 0 if none has
	Commit        statement.Statement // NextCommit or NoCommit; zero if the group was idle, or was not watched
	HasRebalanced bool
}

// rebalancingStates are those of classic groups, and then those of KIP-848.
var rebalancingStates = []string{"PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling"}

func (e *Evidence) eventsOfGroups() (all []*admin.Event) {
	for i := 0; len(e.Faults) > 0 && i < len(e.Events); i++ {
		event := &e.Events[i]
		if (event.Kind == admin.KindGroup || event.Kind == admin.KindCommit) && !event.At.Before(e.Faults[0].Fault.At) {
			all = append(all, event)
		}
	}
	return all
}

// aimedGroup returns the group as whose coordinator the user has named the broker, or "".
func (c *Clock) aimedGroup() string {
	if role, group, _ := strings.Cut(c.Fault.Role, ":"); role == "group-coordinator" {
		return group
	}
	return ""
}

// groupsOf returns the groups that have lost their coordinator by a fault: the one that the user has named, and then the worst.
func (e *Evidence) groupsOf(a *Account) (all []GroupCost) {
	if a.course() == fault.KeepsMembership && a.Gone == 0 { // coordinators move for another reason
		return nil
	}

	isListed := map[string]bool{}
	for i, event := range e.groupEvents {
		isDuring := !event.At.Before(a.Fault.At) && (a.Open() || event.At.Before(a.Period().To))
		isLoss := slices.Contains(a.Nodes, event.Old) && (event.Kind == admin.KindGroup || event.New == "")
		if isDuring && isLoss && !isListed[event.Subject] {
			isListed[event.Subject] = true
			all = append(all, e.followGroup(a, e.groupEvents[i:]))
		}
	}

	rank := func(g GroupCost) int {
		return slices.Index([]bool{g.Name == a.aimedGroup(), g.Commit.Condition == statement.NoCommit, true}, true)
	}
	slices.SortStableFunc(all, func(g, h GroupCost) int {
		return cmp.Or(rank(g)-rank(h), cmp.Compare(h.Commit.Duration.Length, g.Commit.Duration.Length))
	})
	return all
}

// followGroup reads the events of a group, from the loss of its coordinator until its next commit.
func (e *Evidence) followGroup(a *Account, events []*admin.Event) GroupCost {
	g := GroupCost{Name: events[0].Subject, From: a.Fault.At}
	isWatched := events[0].Kind == admin.KindCommit
	end := cmp.Or(a.OverAt, e.Now)
	if isWatched {
		g.From = events[0].At // a later node of the command
		end = slices.MinFunc([]time.Time{end.Add(commitsWatchedFor), e.Now}, time.Time.Compare)
		g.Commit = timed(statement.NoCommit, max(end.Sub(g.From), 0))
	}

	for _, event := range events {
		since := event.At.Sub(g.From)
		switch {
		case event.Subject != g.Name, event.At.After(end):
		case event.Kind == admin.KindCommit && event.New != "":
			g.Commit, end = timed(statement.NextCommit, since), event.At // the same reading may show a rebalance
		case event.Kind == admin.KindCommit:
		case slices.Contains(a.Nodes, event.Old):
			g.Moved = cmp.Or(g.Moved, since)
		case event.New == "gone" && isWatched:
			g.Commit, end = timed(statement.NoCommit, since), event.At
		case event.Kind == admin.KindGroup && event.Rebalance != "", slices.Contains(rebalancingStates, event.New):
			g.HasRebalanced = true
		}
	}
	return g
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
	Costs     []GroupCost // one for each fault of its coordinator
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
	for _, n := range cmp.Or(c.evidence.Status, &cluster.Status{}).Nodes {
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
