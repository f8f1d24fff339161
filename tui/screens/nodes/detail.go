package nodes

import (
	"fmt"

	"kdrill/admin"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
)

// detail shows what the row of the selected node lacks, its writes, and its latest events. Each pane has the same place for all nodes.
func (s *Screen) detail(d *panes.Detail) {
	n, ok := s.selected()
	if !ok {
		return
	}

	where := ""
	if d.Hides("address") {
		where = n.Address
	}
	if d.Hides("pid") {
		where += fmt.Sprintf("  pid %d", n.PID)
	}
	losses := s.predictLosses(d, n)
	d.Text(panes.Named(n.Name, where), panes.MediumPane, func(p *panes.Sheet) {
		if d.Hides("state") {
			p.Fact("state", n.State, n.Look)
		}
		p.Fact("problem", n.Problem, themes.Warn)
		s.addOutliers(p, n)
		if restart := s.restartCell(n); d.Hides(restartTitle) {
			p.Fact(restartTitle, restart.Text, restart.Role)
		}
		if own := s.internal[n.ID]; !n.Coordinator && own.Replicas > 0 && n.Leads > 0 { // the Overview leaves them out
			share := fmt.Sprintf("%d of %d leaders, %d of %d replicas", own.Leads, n.Leads, own.Replicas, n.Holds)
			p.Fact("internal topics", share, themes.Text)
		}
		addState(p, n)
		p.Facts(losses)
		if n.Session > 0 {
			p.Fact("session timeout", human.Seconds(n.Session), themes.Text)
		}
	})

	if !n.Coordinator {
		d.RateChart("Writes", panes.MediumPane, d.Rates[contract.RatesOf(n.ID)], n.In)
	}
	d.Latest(func(e admin.Event) bool {
		return !e.Internal() && (e.Subject == n.Name || e.Former() == n.Name || e.Next() == n.Name)
	})
}

func (s *Screen) predictLosses(d *panes.Detail, n contract.Node) []panes.Fact {
	if d.Snapshot == nil {
		return nil
	}
	if !n.Coordinator && d.Snapshot.Serves(n.ID) {
		return d.Losses(&s.losses, n.Name, admin.Missing{ID: n.ID, Broker: true})
	}
	for _, c := range d.Snapshot.Coordinators {
		if n.Coordinator && (c.Address == n.Address || d.Snapshot.NameOf(c.ID) == n.Name) {
			return d.VoterLosses(&s.losses, n.Name, c)
		}
	}
	return nil
}

func addState(p *panes.Sheet, n contract.Node) {
	p.Fact("quorum member", n.Quorum, themes.Text)
	if status, ok := p.Node(n.Name); ok {
		for _, line := range fault.Links(p.Status.Links, n.Name) {
			p.Fact("links", line, themes.Warn)
		}
		p.Fact("last exit", wording.Exit(status.Exit), themes.Text)
	}
	if age := p.Stale(n.Answered); age > 0 {
		p.Fact("last response", human.Ago(age), themes.Warn)
	}
}
