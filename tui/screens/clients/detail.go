package clients

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// begin explains the next step while there are no clients: start the proxy, or use its address.
func begin(p *panes.Sheet) {
	p.Gap()
	n, found := proxyOf(p.Data)
	switch {
	case p.Apps.Address != "":
		p.Note(themes.Text, "No application has used the proxy yet. Use this address as its bootstrap server, and change nothing else:")
		p.Gap()
		p.Lines(ui.Line{}.Gap(4).Strong(p.Apps.Address).Gap(4).Add(themes.Key, ui.KeyFor("c")).Dim(" copies it"))
		p.Gap()
		p.Note(themes.Dim, "Each application then appears here, with its errors and waits when a broker fails.")
		if len(p.Apps.Direct) > 0 {
			p.Gap()
			p.Note(themes.Warn, "Connected to brokers without the proxy: "+direct(p.Apps.Direct)+".")
		}
	case found && n.State.Runs():
		p.Note(themes.Text, "The proxy is starting.")
	default:
		p.Note(themes.Strong, "What does your application do when a broker fails?")
		p.Gap()
		p.Note(themes.Text, ui.Keyed("Press {n} to start a proxy between your applications and this cluster. ")+
			"It shows what each of them waits for, and why. It changes nothing in the cluster.")
		if found && n.Failure() != "" {
			p.Gap()
			p.Note(themes.Warn, "The last one ended: "+n.Failure())
		}
	}
}

// detail shows the facts about the selected client that do not fit into its row, and its latest steps.
func (s *Screen) detail(d *panes.Detail) {
	if own, isOwn := s.selectedOwn(); isOwn {
		addOwnDetail(d, own)
		return
	}
	c, ok := s.selected()
	if !ok {
		return
	}
	d.Text(panes.Named(name(&c), c.Software), panes.MediumPane, func(p *panes.Sheet) { addFacts(p, c) })
	if d.IsTall() {
		addTopics(d, c)
		if rates := d.ClientRates[c.Identity]; len(rates) > 0 {
			d.RateChart("Records", panes.WidePane, rates, rates[len(rates)-1])
		}
	}
	d.Steps("Events", c.Steps)
}

// addTopics lists the topics of a client, with the brokers that it needs for them.
func addTopics(d *panes.Detail, c apps.Client) {
	var rows []ui.Row
	add := func(does string, topics []string) {
		for _, topic := range topics[:min(len(topics), d.Height/4)] {
			rows = append(rows, ui.Row{Cells: []ui.Cell{{Text: does, Role: themes.Dim}, {Text: topic}, leadersOf(d.Snapshot, topic)}})
		}
	}
	add("writes", c.Writes)
	add("reads", c.Reads)
	columns := []ui.Column{{Title: "does"}, {Title: "topic", Kind: tabular.Name, Min: 12, Fill: true}, {Title: "led by brokers", Max: 20}}
	d.Table("Topics", len(c.Writes)+len(c.Reads), rows, columns...)
}

func leadersOf(s *admin.Snapshot, topic string) ui.Cell {
	if s == nil {
		return ui.Cell{Text: human.Unknown}
	}
	t, exists := s.Topic(topic)
	if !exists {
		return ui.Cell{Text: human.Unknown}
	}
	var leaders []int32
	for i := range t.Partitions {
		if t.Partitions[i].Offline() {
			return ui.Cell{Text: "a leader is missing", Role: themes.Bad}
		}
		leaders = append(leaders, t.Partitions[i].Leader)
	}
	slices.Sort(leaders)
	return ui.Cell{Text: admin.IDs(slices.Compact(leaders))}
}

// addConsumers lists the clients that the brokers report without a proxy: the members of groups.
func addConsumers(d *panes.Detail) {
	if d.Snapshot == nil {
		return
	}
	var rows []ui.Row
	total := 0
	for i := range d.Snapshot.Groups {
		g := &d.Snapshot.Groups[i]
		total += len(g.Members)
		for _, m := range g.Members[:min(len(g.Members), d.Height-len(rows))] {
			rows = append(rows, ui.Row{Cells: []ui.Cell{
				{Text: m.ClientID},
				{Text: strings.TrimPrefix(m.Host, "/"), Role: themes.Dim},
				{Text: g.ID},
				{Text: wording.Reads(&m), Role: themes.Dim},
			}})
		}
	}
	d.Table("Members of groups", total, rows, consumerColumns...)
}

var consumerColumns = []ui.Column{
	{Title: "client", Kind: tabular.Name, Min: 12},
	{Title: "host", Kind: tabular.Name, Max: 18, Priority: 2},
	{Title: "group", Kind: tabular.Name, Min: 12},
	{Title: "reads", Kind: tabular.Text, Min: 30, Priority: 1, Fill: true},
}

func addFacts(p *panes.Sheet, c apps.Client) {
	if p.Stale(p.Apps.At) > 0 {
		p.Fact("no report", p.Apps.Problem, themes.Warn)
	}
	for _, f := range p.Apps.Faults {
		if affects(f, &c) {
			p.Fact("fault", fmt.Sprintf("%s (%s so far)", f, human.Plural(f.Hits, "request")), themes.Warn)
		}
	}
	p.Fact("waits", awaited(c.Waits), themes.Bad)
	p.Fact("errors", errors(c.Errors), themes.Warn)
	if longest, found := c.Longest(); found {
		p.Fact("longest wait", longest.String()+", at "+p.Clock(longest.From), themes.Text)
	}
	p.Fact("process", c.Process.String(), themes.Text)
	p.Fact("from", fmt.Sprintf("%s, %s", c.Host, human.Plural(c.Connections, "connection")), themes.Text)
	p.Fact("groups", apps.Some(c.Groups), themes.Text)
	p.Fact("records", fmt.Sprintf("%s written, %s read", human.Count(c.Written), human.Count(c.Read)), themes.Text)
}

// direct names the processes that do not use the proxy.
func direct(all []apps.Process) string {
	names := make([]string, len(all))
	for i, p := range all {
		names[i] = p.String()
	}
	return apps.Some(names)
}

// affects reports whether a fault may be for requests of a client.
func affects(f apps.Injection, c *apps.Client) bool {
	return (f.Client == "" || f.Client == c.Client || f.Client == c.Application) && (f.Group == "" || slices.Contains(c.Groups, f.Group))
}

// awaited names the partitions that a client waits for.
func awaited(all []waits.Wait) string {
	var names []string
	for _, w := range all {
		names = append(names, "to "+w.Does+" "+w.Partition.String())
	}
	return apps.Some(names)
}

// errors lists the errors of a client, the most frequent first.
func errors(all map[string]int) string {
	names := slices.Sorted(maps.Keys(all))
	slices.SortStableFunc(names, func(a, b string) int { return all[b] - all[a] })
	for i, name := range names {
		names[i] = fmt.Sprintf("%s %s", human.Count(int64(all[name])), name)
	}
	return strings.Join(names, ", ")
}
