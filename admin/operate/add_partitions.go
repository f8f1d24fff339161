package operate

import (
	"context"
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// AddPartitions raises the number of partitions of a topic.
type AddPartitions struct {
	Topic string
	Total int32 // new number of partitions
}

// Line implements Operation.
func (o AddPartitions) Line() shell.Line {
	return shell.Command("kdrill topic alter", o.Topic).With("--partitions", strconv.Itoa(int(o.Total)))
}

func (o AddPartitions) interest() interests.Interest {
	return AlterConfigs{Topic: o.Topic}.interest()
}

// Plan returns the plan for a snapshot.
func (o AddPartitions) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return o.plan(nil, nil)
	}
	t, ok := s.Topic(o.Topic)
	if !ok {
		return Plan{}, kclient.NoTopic(s, o.Topic)
	}
	return o.plan(s, t)
}

// plan takes nil for both if the cluster has not been read.
func (o AddPartitions) plan(s *admin.Snapshot, t *admin.Topic) (Plan, error) {
	before := human.Unknown
	var plan Plan
	if s != nil {
		if err := o.check(len(t.Partitions)); err != nil {
			return Plan{}, err
		}
		if int(o.Total) == len(t.Partitions) {
			return Plan{}, nil
		}
		before = strconv.Itoa(len(t.Partitions))
		plan.basis.noteTopic(t.Name, t.ID)
		plan.alert(warnOfStreamsGrowth(s, t, int(o.Total)))
	}
	change := Change{What: "partitions of " + o.Topic, Before: before, After: strconv.Itoa(int(o.Total))}
	plan.Changes = []Change{change}
	if growth := stateGrowth(s, o.Topic); growth != "" {
		plan.harm(LosesData, growth)
	} else {
		plan.warn(warnOfMovedKeys(t))
	}
	return plan, nil
}

func (o AddPartitions) check(has int) error {
	if int(o.Total) < has {
		return fmt.Errorf("cannot change %s to %d partitions: it has %d, and partitions cannot be removed", o.Topic, o.Total, has)
	}
	return checkPartitionCount(o.Total)
}

// checkGrowth reports whether the topic lacks partitions. It returns an error if the topic has more, or cannot have that many.
func (o AddPartitions) checkGrowth(ctx context.Context, c *kclient.Client) (grows bool, err error) {
	m, err := c.Metadata(ctx, o.Topic)
	if err != nil {
		return false, err
	}
	for _, t := range m.Topics {
		if err := o.check(len(t.Partitions)); err != nil || len(t.Partitions) == int(o.Total) {
			return false, err
		}
		if len(t.Partitions) > 0 {
			return true, checkZnode(ctx, c, int(o.Total), len(t.Partitions[0].Replicas))
		}
	}
	return true, nil
}

// maxPartitions is more than Kafka can create in one request. Controllers of ZooKeeper clusters place all partitions before they refuse,
// even in a request that they only check, and stop answering if there are millions.
const maxPartitions = 100_000

func checkPartitionCount(n int32) error {
	if n > maxPartitions {
		return fmt.Errorf("%d partitions: must be 1 to %d", n, maxPartitions)
	}
	return nil
}

// askBrokers returns a refusal that no snapshot shows. The brokers check the number, for example with their policy for topics.
func (o AddPartitions) askBrokers(ctx context.Context, c *kclient.Client) error {
	if grows, err := o.checkGrowth(ctx, c); err != nil || !grows {
		return err
	}
	return o.send(ctx, c, true)
}

// send adds the partitions. With check, the brokers only check whether they can.
func (o AddPartitions) send(ctx context.Context, c *kclient.Client, check bool) error {
	req := kmsg.NewPtrCreatePartitionsRequest()
	req.TimeoutMillis, req.ValidateOnly = requestTimeout, check
	t := kmsg.NewCreatePartitionsRequestTopic()
	t.Topic, t.Count = o.Topic, o.Total
	req.Topics = append(req.Topics, t)
	if _, err := c.Change(ctx, req); err != nil {
		return fmt.Errorf("change %s to %d partitions: %w", o.Topic, o.Total, orNoSuchTopic(o.Topic, err))
	}
	return nil
}

// prepare implements Operation.
func (o AddPartitions) prepare(ctx context.Context, env Env) (Plan, error) {
	return planChecked(ctx, env.Client, o, o.interest(), o.askBrokers)
}

// apply implements Operation. It waits until every partition has a leader.
func (o AddPartitions) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	switch grows, err := o.checkGrowth(ctx, c); {
	case err != nil:
		return Result{}, err
	case !grows:
		total := human.Plural(int(o.Total), "partition")
		return Result{Done: fmt.Sprintf("Nothing to change: topic %s already has %s.", o.Topic, total)}, nil
	}
	if err := o.send(ctx, c, false); err != nil {
		return Result{}, err
	}
	done := fmt.Sprintf("Topic %s now has %d partitions.", o.Topic, o.Total)
	late := fmt.Sprintf("the new partitions of topic %s were created, but some have no leader yet: check again with %s",
		o.Topic, shell.Command("kdrill topic describe", o.Topic))
	return Result{Done: done}, untilEverywhere(ctx, c, late, func(m *kmsg.MetadataResponse) bool {
		return led(m) >= int(o.Total)
	}, o.Topic)
}
