package fault

import (
	"context"
	"slices"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
)

// confirmation takes an order through the gate, [cli.Proposal].
type confirmation struct {
	a      *cli.App
	client *control.Client
	asks   bool // there is a terminal, and no --yes

	// The latest preview sets these.
	order    cluster.Order // for the nodes that have its roles now
	question fault.Question
	cluster  string

	confirmed *fault.Question
}

// preview returns the plan of the order. Its only harm is a loss by the return of a broker: a fault does what its name says.
func (c *confirmation) preview(ctx context.Context) (operate.Plan, error) {
	needsQuestion := c.asks && fault.NeedsAnswer(c.order)
	if !needsQuestion && !fault.Returns(c.order.Verb) {
		return operate.Plan{}, nil
	}

	status, targets, err := findTargets(ctx, &c.a.Connection, c.client, &c.order)
	if err != nil {
		return operate.Plan{}, err
	}
	c.order.Nodes, c.cluster = fault.Names(targets), status.Name
	c.question = fault.Question{Title: fault.PlainTitle(c.order)}
	if needsQuestion {
		if err := c.describeFault(ctx, status); err != nil {
			return operate.Plan{}, err
		}
	}
	c.question = withLossOfStarts(ctx, c.question, status, c.order)

	if c.confirmed != nil && c.confirmed.Covers(c.question) {
		return c.planOf(*c.confirmed), nil
	}
	return c.planOf(c.question), nil
}

func (c *confirmation) describeFault(ctx context.Context, status cluster.Status) error {
	question, err := fault.Ask(c.order, &status, fault.Look(ctx, status))
	if err != nil {
		return err
	}
	plan, err := fault.PlanChange(ctx, status, c.order)
	if err != nil {
		return err
	}

	c.question = plan.AddTo(question)
	c.order.Sure, c.order.IsWarned = c.question.Warned, true
	return nil
}

// lossOfStarts is the name of the fact about a broker that would lead with missing records.
const lossOfStarts = "stale leader"

// withLossOfStarts adds a fact if an order brings back a broker that would lead with missing records.
func withLossOfStarts(ctx context.Context, q fault.Question, status cluster.Status, o cluster.Order) fault.Question {
	if !fault.Returns(o.Verb) {
		return q
	}
	harm := fault.PlanStarts(ctx, status, o.Nodes...).Naming(o.Words).Harm()
	if harm == "" && o.EmptyDisk {
		harm = fault.HarmOfEmptyDisk(ctx, status, o.Nodes)
	}
	if harm != "" {
		q.Facts = slices.Insert(slices.Clone(q.Facts), 0, fault.Fact{Name: lossOfStarts, Value: harm, Mood: fault.Bad})
	}
	return q
}

func (c *confirmation) planOf(q fault.Question) operate.Plan {
	facts := []string{q.Title}
	var harms []operate.Consequence
	for _, f := range q.Facts {
		facts = append(facts, f.Name+": "+f.Value)
		if f.Name == lossOfStarts {
			harms = append(harms, operate.Consequence{Text: c.a.Advice(f.Value), Harm: operate.LosesData})
		}
	}
	return operate.PlanOf(operate.Change{What: q.Title}, facts, harms...)
}

// ask asks for confirmation. After warnings, the user has to type the name of the cluster.
func (c *confirmation) ask(ctx context.Context) error {
	q := c.question
	c.confirmed = &q
	printFacts(c.a, c.a.Err, q.Effects())
	if !q.Warned {
		return c.a.Confirm(ctx, false, q.Title+" of cluster "+c.cluster+"?")
	}
	return c.a.Typed(ctx, q.Title+" anyway? Type "+c.cluster+" to confirm: ", c.cluster)
}
