package operate

import (
	"context"
	"fmt"

	"kdrill/internal/shell"
)

// AlterTopic changes the configs of one topic, and then its partitions, after one question.
type AlterTopic struct {
	Configs    AlterConfigs // with the topic
	Partitions int32        // the new total, 0 for no change
}

// Line implements Operation.
func (o AlterTopic) Line() shell.Line {
	return AlterTopics{Topics: []string{o.Configs.Topic}, Set: o.Configs.Set, Unset: o.Configs.Unset, Partitions: o.Partitions}.Line()
}

// Parts returns the single changes, in their order.
func (o AlterTopic) Parts() (all []Operation) {
	if len(o.Configs.Set)+len(o.Configs.Unset) > 0 {
		all = append(all, o.Configs)
	}
	if o.Partitions != 0 {
		all = append(all, AddPartitions{Topic: o.Configs.Topic, Total: o.Partitions})
	}
	return all
}

// PlanParts returns the plan of each part.
func (o AlterTopic) PlanParts(ctx context.Context, env Env) (plans []Plan, err error) {
	for _, part := range o.Parts() {
		plan, err := part.prepare(ctx, env)
		if err != nil {
			return nil, err
		}
		if _, grows := part.(AddPartitions); grows && len(plan.Changes) > 0 {
			plan.addLasting(lastingPartitions)
		}
		plans = append(plans, plan)
	}
	return plans, nil
}

// prepare implements Operation.
func (o AlterTopic) prepare(ctx context.Context, env Env) (Plan, error) {
	plans, err := o.PlanParts(ctx, env)
	return Join(plans...), err
}

// apply implements Operation.
func (o AlterTopic) apply(ctx context.Context, env Env) (Result, error) {
	for i, part := range o.Parts() {
		_, err := part.apply(ctx, env)
		if err != nil && i > 0 {
			return Result{}, fmt.Errorf("%w (its configs were changed)", err)
		}
		if err != nil {
			return Result{}, err
		}
	}
	return Result{}, nil
}
