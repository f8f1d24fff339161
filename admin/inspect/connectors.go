package inspect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/observe/connectors"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/verdict"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Connectors lists the connectors of Kafka Connect with their verdicts.
type Connectors struct {
	NoBroker
	Only string // this connector; empty for all
	// IsBrief shows the verdict as the state, and leaves out the workers' own word.
	IsBrief bool
	// Cluster has the groups of the sinks, and the last survey. Without it, the brokers are asked, if they answer.
	Cluster *admin.Snapshot
}

// Connector is the value of a row of [Connectors].
type Connector struct {
	connect.Connector
	verdict.Verdict
	Topics []string `json:"topics,omitempty"`
}

// Read implements Page.
func (p Connectors) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	query := connectors.ConnectQuery{Only: p.Only, Cluster: p.Cluster}
	if p.Cluster != nil {
		query.Before = p.Cluster.Survey.Connect
	}
	r, err := connectors.ReadConnectors(ctx, c, observe.Once, query)
	if err != nil {
		return nil, err
	}

	all := make([]Connector, len(r.Connectors))
	for i := range r.Connectors {
		one := &r.Connectors[i]
		all[i] = Connector{Connector: r.Details[i], Verdict: verdict.Of(r.Cluster, one), Topics: verdict.TopicsOf(r.Cluster, one)}
		if len(all[i].Topics) == 0 && p.Only != "" {
			all[i].Topics = readActiveTopics(ctx, c, one.Name)
		}
	}
	list := p.List(all)
	list.noteWorkers(r.Workers)
	for i := range all {
		list.Omissions = append(list.Omissions, listing.OmittedInVerdict(r.Cluster, &r.Connectors[i], &all[i].Verdict)...)
	}
	if r.Unread != nil {
		list.Notes = append(list.Notes, human.Sentence("The groups of the sinks were not checked: "+kclient.Reason(r.Unread)))
	}
	return list, nil
}

func readActiveTopics(ctx context.Context, c *kclient.Client, name string) []string {
	workers, err := c.Connect()
	if err != nil {
		return nil
	}
	defer workers.Close()
	return workers.ActiveTopics(ctx, name)
}

func (l *List) noteWorkers(workers []connectstate.ConnectWorker) {
	answering := len(workers)
	for _, w := range workers {
		if w.Error != "" {
			answering--
			l.Notes = append(l.Notes, "Worker "+w.Address+" does not answer: "+w.Error+".")
		}
	}
	if len(workers) > 0 {
		l.Remark = fmt.Sprintf("workers answering: %d of %d", answering, len(workers))
	}
}

// List returns the list for some connectors.
func (p Connectors) List(all []Connector) *List {
	name, kind := Column{Title: "connector", Kind: tabular.Name}, Column{Title: "type", Priority: 3}
	lag := Column{Title: "lag", Kind: tabular.Figure, Priority: 1}
	list := &List{Columns: []Column{
		name, kind, {Title: "state"}, {Title: "tasks"}, {Title: "worker"}, {Title: "problem"}, {Title: "verdict"}, lag,
	}}
	if p.IsBrief {
		tasks := Column{Title: "tasks", Kind: tabular.Figure, Unit: tabular.Rank, Priority: 2}
		problem := Column{Title: "problem", Kind: tabular.Text, Min: 16, Fill: true}
		list.Columns = []Column{name, kind, {Title: "state", Kind: tabular.Verdict}, tasks, lag, problem}
	}

	for _, c := range all {
		row := Row{ID: c.Name, Value: c, Cells: c.cells(), Facts: c.facts(), Text: c.text()}
		if p.IsBrief {
			row.Cells = c.briefCells()
		}
		list.Rows = append(list.Rows, row)
	}
	return list
}

func (c *Connector) cells() []tabular.Cell {
	tasks := "none"
	if len(c.Verdict.Tasks) > 0 {
		tasks = c.countRunning() + " running"
	}
	return []tabular.Cell{
		{Text: c.Name},
		{Text: c.Type},
		{Text: cmp.Or(c.Connector.State, human.Unknown)},
		{Text: tasks},
		{Text: c.Worker},
		c.problemCell(), VerdictCell(c.Verdict.State), c.LagCell(c.Lag),
	}
}

func (c *Connector) briefCells() []tabular.Cell {
	state := VerdictCell(c.Verdict.State)
	tasks := tabular.Cell{Text: c.countRunning(), Order: float64(len(c.In(verdict.ConnectorRunning)) - len(c.Verdict.Tasks))}
	if len(c.Verdict.Tasks) == 0 || c.Verdict.State == verdict.ConnectorPaused {
		tasks = tabular.Cell{Text: "-", Role: themes.Dim}
	}
	return []tabular.Cell{
		{Text: c.Name, Role: themes.Strong},
		{Text: c.Type, Role: themes.Dim},
		state, tasks, c.LagCell(c.Lag),
		c.problemCell(),
	}
}

// countRunning returns how many tasks work: 2 of 3.
func (c *Connector) countRunning() string {
	return fmt.Sprintf("%d of %d", len(c.In(verdict.ConnectorRunning)), len(c.Verdict.Tasks))
}

// problemCell returns the problem, or what could not be checked.
func (c *Connector) problemCell() tabular.Cell {
	if c.Unchecked != "" {
		return tabular.Cell{Text: "not checked: " + c.Unchecked, Role: themes.Dim}
	}
	return tabular.Cell{Text: c.Problem}
}

// LagCell returns the lag of the connector, or of one of its tasks. A source has none.
func (c *Connector) LagCell(lag int64) tabular.Cell {
	if c.Type != "sink" {
		return tabular.Cell{Text: "-", Role: themes.Dim, Order: -1}
	}
	return Number(lag)
}

// VerdictCell returns the state of a connector or a task. The worst one has the greatest order.
func VerdictCell(state verdict.ConnectorState) tabular.Cell {
	level := themes.Warn
	switch state {
	case verdict.ConnectorRunning:
		level = themes.Good
	case verdict.ConnectorPaused, verdict.ConnectorStopped:
		level = themes.Dim
	case verdict.ConnectorFailed, verdict.ConnectorTaskFailed, verdict.ConnectorNotReading, verdict.ConnectorStuck:
		level = themes.Bad
	}
	return tabular.Cell{Text: string(state), Role: level, Order: float64(level)}
}

// DescribePartitions lists the partitions of a task by topic: orders/0,3 refunds/1.
func DescribePartitions(t verdict.TaskVerdict) string {
	var text strings.Builder
	for i, p := range t.Partitions {
		if i > 0 && t.Partitions[i-1].Topic == p.Topic {
			fmt.Fprintf(&text, ",%d", p.Partition)
		} else {
			text.WriteString(" " + p.String())
		}
	}
	return strings.TrimSpace(text.String())
}

func (c *Connector) facts() []Fact {
	facts := []Fact{{Name: "class", Value: c.Class}, {Name: "group", Value: c.Group}, {Name: "topics", Value: strings.Join(c.Topics, ", ")}}
	for i, t := range c.Connector.Tasks {
		verdict := c.Verdict.Tasks[i]
		value := t.State + " on " + t.Worker
		switch {
		case t.Trace != "":
			value += ": " + connect.Reason(t.Trace)
		case !strings.EqualFold(string(verdict.State), t.State):
			value += ": " + string(verdict.State)
		case len(verdict.Partitions) > 0:
			value += ", reads " + DescribePartitions(verdict) + ", lag " + human.Count(verdict.Lag)
		}
		facts = append(facts, Fact{Name: fmt.Sprintf("task %d", t.ID), Value: value})
	}
	return facts
}

func (c *Connector) text() string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(c.Config)) {
		fmt.Fprintf(&text, "%s=%s\n", name, c.Config[name])
	}
	return strings.TrimRight(text.String()+"\n"+c.Traces(), "\n")
}

// Traces returns the stack traces of the connector and its tasks, each with a heading.
func (c *Connector) Traces() string {
	var traces []string
	add := func(of, trace string) {
		if trace != "" {
			traces = append(traces, of+" failed:\n"+strings.TrimRight(plain.Text(strings.ReplaceAll(trace, "\t", "  ")), "\n"))
		}
	}
	add("The connector", c.Trace)
	for _, t := range c.Connector.Tasks {
		add(fmt.Sprintf("Task %d", t.ID), t.Trace)
	}
	return strings.Join(traces, "\n\n")
}

// ConnectorNames lists only the names of the connectors, and asks no broker.
type ConnectorNames struct{ NoBroker }

// Read implements Page.
func (ConnectorNames) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	return Connectors{Cluster: &admin.Snapshot{}}.Read(ctx, c)
}
