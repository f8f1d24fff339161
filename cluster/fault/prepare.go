package fault

import (
	"context"
	"slices"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// Operation causes or heals faults. Only [operate.Prepared.Run] carries it out.
//
// The only harm of its plan is a loss of records by the return of a broker, because a fault does what its name says.
type Operation interface {
	prepare(ctx context.Context, env Env) (operate.Plan, error)
	apply(ctx context.Context, env Env) error
}

// Env has the supervisor of an [Operation], and the receiver of its progress.
type Env struct {
	Supervisor Healer
	Report     func(Step)
	// MayChange returns an error if the context forbids the operation. It may be nil, and must not ask the user twice.
	MayChange func() error
	// Advice adds the flags of the cluster to the commands in a harm. It may be nil.
	Advice func(string) string
}

// Prepare is [operate.Prepare] for faults.
func Prepare(ctx context.Context, env Env, o Operation) (*operate.Prepared, error) {
	return PrepareUnexamined(env, o).Examine(ctx)
}

// PrepareUnexamined is [operate.PrepareUnexamined] for faults.
func PrepareUnexamined(env Env, o Operation) *operate.Prepared {
	return operate.PrepareExternal(driver{env}, o)
}

// driver is the [operate.Driver] of faults.
type driver struct{ env Env }

func (d driver) Allowed() error {
	if d.env.MayChange == nil {
		return nil
	}
	return d.env.MayChange()
}

func (d driver) Plan(ctx context.Context, o Operation) (operate.Plan, error) {
	return o.prepare(ctx, d.env)
}

// Apply checks the permission itself, because the supervisor's client does not know the context.
func (d driver) Apply(ctx context.Context, o Operation) (operate.Result, error) {
	if err := d.Allowed(); err != nil {
		return operate.Result{}, err
	}
	return operate.Result{}, o.apply(ctx, d.env)
}

// loss returns the harm of lost records. Without a text, a plan leaves it out.
func (env Env) loss(text string) operate.Consequence {
	if env.Advice != nil && text != "" {
		text = env.Advice(text)
	}
	return operate.Consequence{Text: text, Harm: operate.LosesData}
}

// Healing undoes the faults of some nodes, or all faults.
type Healing struct {
	Nodes []string
	// ByID makes Nodes the ids of faults. All other faults stay, also those of the same nodes.
	ByID bool
	// KeepsWeaknesses leaves a copy the weaknesses that its nodes have from the original.
	KeepsWeaknesses bool
	Words           []string // that the user has typed for the nodes: see [Starts.Naming]
	By              string
}

func (h Healing) prepare(ctx context.Context, env Env) (operate.Plan, error) {
	change := operate.Change{What: "any fault", Before: "open", After: "healed"}
	if h.ByID {
		change.What = human.And(h.Nodes)
	} else if len(h.Nodes) > 0 {
		change.What += " of " + human.And(h.Nodes)
	}
	harm, err := harmOfStarts(ctx, env.Supervisor, h.Nodes, h.Words)
	return operate.PlanOf(change, nil, env.loss(harm)), err
}

func (h Healing) apply(ctx context.Context, env Env) error {
	switch {
	case h.ByID:
		return undoByID(ctx, env.Supervisor, h.By, env.Report, h.Nodes...)
	case h.KeepsWeaknesses:
		return healFaults(ctx, env.Supervisor, h.By, env.Report, h.Nodes...)
	}
	return healAll(ctx, env.Supervisor, h.By, env.Report, h.Nodes...)
}

// Causing carries out an order. Its plans update it, so use a pointer.
type Causing struct {
	Order cluster.Order
	// FollowsRoles lets each plan find the nodes again, because leader:orders/0 may be another broker after a question.
	FollowsRoles bool
	// Asks adds the consequences of the fault to such a plan, for [Causing.Show].
	Asks bool

	question Question  // of the latest plan
	shown    *Question // nil before the first question
}

// Show returns the question of the latest plan. Later plans count as unchanged while it covers them.
func (c *Causing) Show() Question {
	c.shown = new(c.question)
	return c.question
}

func (c *Causing) prepare(ctx context.Context, env Env) (operate.Plan, error) {
	needsQuestion := c.Asks && NeedsAnswer(c.Order)
	if !needsQuestion && !Returns(c.Order.Verb) {
		return operate.Plan{}, nil
	}
	if !c.FollowsRoles {
		return c.planStarts(ctx, env)
	}

	status, _, err := FindTargets(ctx, env.Supervisor, &c.Order)
	if err != nil {
		return operate.Plan{}, err
	}
	c.question = Question{Title: PlainTitle(c.Order)}
	if needsQuestion {
		if err := c.describe(ctx, status); err != nil {
			return operate.Plan{}, err
		}
	}
	c.question = WithLossOfStarts(ctx, c.question, status, c.Order)

	if c.shown != nil && c.shown.Covers(c.question) {
		return planOf(env, *c.shown), nil
	}
	return planOf(env, c.question), nil
}

// planStarts returns the plan of an order whose nodes are settled.
func (c *Causing) planStarts(ctx context.Context, env Env) (operate.Plan, error) {
	words := c.Order.Words
	if len(words) == 0 {
		words = c.Order.Nodes
	}
	harm, err := harmOfStarts(ctx, env.Supervisor, c.Order.Nodes, words)
	return operate.PlanOf(operate.Change{What: PlainTitle(c.Order)}, nil, env.loss(harm)), err
}

func (c *Causing) describe(ctx context.Context, status cluster.Status) error {
	question, err := Ask(c.Order, &status, Look(ctx, status))
	if err != nil {
		return err
	}
	plan, err := PlanChange(ctx, status, c.Order)
	if err != nil {
		return err
	}

	c.question = plan.AddTo(question)
	c.Order.Sure, c.Order.IsWarned = c.question.Warned, true
	return nil
}

func (c *Causing) apply(ctx context.Context, env Env) error {
	return cause(ctx, env.Supervisor, c.Order, env.Report)
}

// FindTargets applies [Recall] to an order, and gives it the nodes that its names and roles stand for now.
func FindTargets(ctx context.Context, supervisor Statuses, o *cluster.Order) (cluster.Status, []Target, error) {
	status, err := supervisor.Status(ctx)
	if err != nil {
		return status, nil, err
	}
	*o = Recall(*o, &status)
	targets, err := Resolve(ctx, status, o.Words)
	o.Nodes = Names(targets)
	return status, targets, err
}

// lossOfStarts is the name of the fact about a broker that would lead with missing records.
const lossOfStarts = "stale leader"

// WithLossOfStarts adds a fact if an order brings back a broker that would lead with missing records.
func WithLossOfStarts(ctx context.Context, q Question, status cluster.Status, o cluster.Order) Question {
	if !Returns(o.Verb) {
		return q
	}
	harm := PlanStarts(ctx, status, o.Nodes...).Naming(o.Words).Harm()
	if harm == "" && o.EmptyDisk {
		harm = HarmOfEmptyDisk(ctx, status, o.Nodes)
	}
	if harm != "" {
		q.Facts = slices.Insert(slices.Clone(q.Facts), 0, Fact{Name: lossOfStarts, Value: harm, Mood: Bad})
	}
	return q
}

func planOf(env Env, q Question) operate.Plan {
	facts := []string{q.Title}
	var harms []operate.Consequence
	for _, f := range q.Facts {
		facts = append(facts, f.Name+": "+f.Value)
		if f.Name == lossOfStarts {
			harms = append(harms, env.loss(f.Value))
		}
	}
	return operate.PlanOf(operate.Change{What: q.Title}, facts, harms...)
}
