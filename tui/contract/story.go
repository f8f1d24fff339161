package contract

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/health"
	"kdrill/admin/predict"
	"kdrill/admin/verdict"
	"kdrill/cluster"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// Prediction is the expected result of a fault whose question is open.
type Prediction struct {
	Nodes  []string
	Became string // killed, paused
	Loss   predict.Loss
}

// Leaders returns the leader of a partition before the shown or predicted fault, and the one after it.
func (d *Data) Leaders(t *admin.Topic, p *admin.Partition) (former, present int32) {
	if d.Predicted != nil {
		return p.Leader, d.Predicted.Loss.NextLeader(t, p)
	}
	if d.Story == nil || d.Story.IsOfClients() {
		return p.Leader, p.Leader
	}
	if former, hasChanged := d.Story.FormerLeaders[admin.TopicPartition{Topic: t.Name, Partition: p.ID}]; hasChanged {
		return former, p.Leader
	}
	return p.LastLeader(), p.Leader
}

// HasSeveralFaults reports whether the former leaders of [Data.Leaders] are those before more than one fault.
func (d *Data) HasSeveralFaults() bool {
	return d.Predicted == nil && d.Story != nil && len(d.Story.Faults) > 1
}

// Progress returns the cell about a group's progress: the one from its commits, unless the console knows better.
func (d *Data) Progress(g *admin.Group, byCommits ui.Cell) ui.Cell {
	isWaiting := func(w failover.Waiting) bool { return w.Client == g.ID && w.Does == waits.Read }
	lacksLeader := func(l admin.GroupLag) bool { return d.conditionOf(l).StopsReads() }
	mayHideEnd := func(l admin.GroupLag) bool { return d.conditionOf(l) == admin.TooFewInSync } // a new leader then reports none
	withoutReader, hasReader := describeReader(g, byCommits)
	resting := verdict.RestingSinkOf(d.Snapshot, g.ID)
	switch {
	case slices.ContainsFunc(d.Facts.Waiting, isWaiting):
		return d.describeUnread(g)
	case d.IsOutdated(g):
		return ui.Cell{Text: human.Old(d.Now.Sub(g.At)), Role: themes.Faint}
	case resting != nil && g.Missed <= 0:
		return ui.Cell{Text: "sink " + strings.ToLower(resting.State), Role: themes.Faint, Order: byCommits.Order}
	case d.Health.Level == health.Broken && slices.ContainsFunc(g.Partitions, lacksLeader):
		return ui.Cell{Text: "cannot read", Role: themes.Bad}
	case byCommits.Role == themes.Dim && d.hasJustRebalanced(g):
		return ui.Cell{Text: "rebalanced", Role: themes.Dim}
	case g.LagsOnlyByMarkers():
		return ui.Cell{Text: "only markers", Role: themes.Dim}
	case !hasReader:
		return withoutReader
	case d.Health.Level == health.Broken && byCommits.Role == themes.Dim && slices.ContainsFunc(g.Partitions, mayHideEnd):
		return ui.Cell{Text: LagUnknown, Role: themes.Warn}
	}
	return byCommits
}

// LagUnknown is the progress of a group whose partitions may report an outdated end.
const LagUnknown = "lag unknown"

// hasJustRebalanced reports whether the commits of a group may still be those from before the fault of its member.
func (d *Data) hasJustRebalanced(g *admin.Group) bool {
	const untilCommit = 10 * time.Second // twice the default of auto.commit.interval.ms
	s := d.Story
	if s == nil || s.Cursor != nil {
		return false
	}
	t := s.Faults[s.Shown()].Main()
	return t.Group == g.ID && impact.HasRebalanced(s.Failure, t) && d.Now.Sub(t.End.At) < untilCommit
}

func (d *Data) conditionOf(l admin.GroupLag) admin.Condition {
	t, _ := d.Snapshot.Topic(l.Topic)
	p, exists := d.Snapshot.Partition(admin.TopicPartition{Topic: l.Topic, Partition: l.Partition})
	if !exists {
		return admin.ConditionUnknown
	}
	return d.Snapshot.StateOf(t, p).Condition
}

func (d *Data) IsOutdated(g *admin.Group) bool {
	return d.Snapshot.Problem != "" || d.StaleGroup(g) > 0
}

// describeUnread returns the cell of a group that waits. While a stable group keeps a failed consumer, only its partitions wait.
func (d *Data) describeUnread(g *admin.Group) ui.Cell {
	cell := ui.Cell{Text: "cannot read", Role: themes.Bad}
	failed := map[string]bool{}
	for _, m := range g.Members {
		if d.HasFailed(g, m) {
			failed[m.ID] = true
		}
	}
	hasOtherCause := g.Rebalancing() || d.Health.Impaired() && len(d.Troubles) > 0
	if len(failed) == 0 || hasOtherCause {
		return cell
	}
	unread := 0
	for i := range g.Partitions {
		if member := g.Partitions[i].Member; member == "" || failed[member] {
			unread++
		}
	}
	if unread == 0 {
		return ui.Cell{Text: "has a reader", Role: themes.Dim}
	}
	if unread < len(g.Partitions) {
		cell.Text = fmt.Sprintf("%d of %d unread", unread, len(g.Partitions))
	}
	return cell
}

// HasFailed reports whether the process of a member is dead or paused. Its group keeps it until its session ends.
func (d *Data) HasFailed(g *admin.Group, m admin.Member) bool {
	n, _ := d.Node(m.ClientID)
	return n.Group == g.ID && (n.PID == 0 || n.State == cluster.Paused)
}

// Conclude sets the facts. It follows each change of the evidence or of the time.
func (d *Data) Conclude() {
	d.Facts = failover.Conclude(failover.View{
		Now: d.Local(d.Now), Story: d.Story, Status: d.Status, Snapshot: d.Snapshot,
		Counted: d.Counted, Health: d.Health, Troubles: d.Troubles,
	})
}

// Incident returns the shown faults with the present state, for a paragraph or a report. It needs a snapshot.
func (d *Data) Incident() *history.Incident {
	return history.Present(d.Cluster, d.Snapshot, d.Local(d.Now), cmp.Or(d.Story, &failover.Story{}).Failure, d.Events)
}

// ParagraphOf returns the paragraph of some faults, with further sentences.
func (d *Data) ParagraphOf(faults []impact.Impact, ending ...string) string {
	first := faults[0].Fault
	place := impact.Place{Cluster: d.Cluster, Setup: first.Main().Event.Faulted().Setup, At: d.Local(first.Begin())}
	return impact.Paragraph(faults, place, ending...)
}
