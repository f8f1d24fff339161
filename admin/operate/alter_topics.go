package operate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// AlterTopics makes the same change to several topics. If some are refused, the others are still changed.
type AlterTopics struct {
	Topics     []string
	Set        map[string]string
	Unset      []string
	Partitions int32 // the new total of each topic, 0 for no change

	isUndo bool
}

// TopicsError is the result of [AlterTopics] if some topics fail.
type TopicsError struct {
	Changed  []string
	Failures []TopicFailure
}

// TopicFailure is why the change of a topic has failed.
type TopicFailure struct {
	Topic string
	Err   error
}

// Summary counts the topics.
func (e *TopicsError) Summary() string {
	return human.Count(int64(len(e.Failures))) + " of " + human.Counted(len(e.Changed)+len(e.Failures), "topic") + " failed"
}

func (e *TopicsError) Error() string {
	names := make([]string, len(e.Failures))
	for i, f := range e.Failures {
		names[i] = f.Topic
	}
	return "alter topics: " + e.Summary() + ": " + human.And(names)
}

// Line implements Operation.
func (o AlterTopics) Line() shell.Line {
	line := withConfigs(shell.Command("kdrill topic alter", o.Topics...), withoutSecrets(o.Set)).With("--delete-config", o.Unset...)
	if o.Partitions != 0 {
		line = line.With("--partitions", strconv.Itoa(int(o.Partitions)))
	}
	return line
}

// ConfigNames returns the configs that are set or removed.
func (o AlterTopics) ConfigNames() []string {
	return append(slices.Sorted(maps.Keys(o.Set)), o.Unset...)
}

// Plan returns the plan for a snapshot. A snapshot has the configs of one topic at most.
func (o AlterTopics) Plan(s *admin.Snapshot) (Plan, error) {
	topics, err := o.find(s)
	if err != nil {
		return Plan{}, err
	}
	return o.plan(s, topics, nil)
}

// find returns copies of the topics. s may be nil.
func (o AlterTopics) find(s *admin.Snapshot) ([]admin.Topic, error) {
	topics := make([]admin.Topic, len(o.Topics))
	for i, name := range o.Topics {
		topics[i].Name = name
		if s == nil {
			continue
		}
		t, exists := s.Topic(name)
		if !exists {
			return nil, kclient.NoTopic(s, name)
		}
		topics[i] = *t
	}
	return topics, nil
}

// prepare implements Operation. The brokers check the new values. It fails only if they refuse all topics.
func (o AlterTopics) prepare(ctx context.Context, env Env) (Plan, error) {
	c := env.Client
	s, err := observe.Once(ctx, c, withStreams(ctx, c, interestInTopics(o.Topics), o))
	if err != nil {
		return Plan{}, err
	}
	topics, err := o.find(s)
	if err != nil {
		return Plan{}, err
	}

	refused, err := o.sendConfigs(ctx, c, true)
	if err != nil {
		return Plan{}, err
	}
	if len(refused) == len(o.Topics) {
		return Plan{}, fmt.Errorf("alter topic %s: %w", o.Topics[0], refused[o.Topics[0]])
	}

	names := slices.Compact(slices.Sorted(slices.Values(append(o.ConfigNames(), cleanupPolicy, retentionMS, retentionBytes))))
	described, _ := c.ConfigsOfTopics(ctx, o.Topics, names...) // the plan shows them as unknown
	var known []*admin.Topic
	for i, t := range described {
		if t.Err == nil {
			topics[i].Configs, topics[i].Inherited = SplitBySource(t.Entries)
			known = append(known, &topics[i])
		}
	}
	addBrokerDefaults(ctx, c, o.Unset, known...)
	plan, err := o.plan(s, topics, refused)
	for i := range topics {
		if keyless := o.configsOf(topics[i].Name).warnOfKeyless(ctx, c, &topics[i]); keyless.Harm != "" {
			plan.alert(keyless)
			break // each topic costs a read
		}
	}
	return plan, err
}

// SplitBySource returns the values that a topic sets, and those that apply without them.
func SplitBySource(entries []kclient.ConfigEntry) (own, inherited map[string]string) {
	own, inherited = map[string]string{}, map[string]string{}
	for _, e := range entries {
		if e.Source != kclient.SourceTopic {
			inherited[e.Name] = e.Value
			continue
		}
		own[e.Name] = e.Value
		if e.InsteadOf != "" {
			inherited[e.Name] = e.Instead
		}
	}
	return own, inherited
}

// apply implements Operation. It returns a [TopicsError] unless all topics are changed.
func (o AlterTopics) apply(ctx context.Context, env Env) (Result, error) {
	failed, err := o.sendConfigs(ctx, env.Client, false)
	if err != nil {
		return Result{}, err
	}

	result := &TopicsError{}
	for _, name := range o.Topics {
		err := failed[name]
		if err == nil && o.Partitions != 0 {
			err = o.addPartitions(ctx, env.Client, name)
		}
		if err != nil {
			result.Failures = append(result.Failures, TopicFailure{name, err})
		} else {
			result.Changed = append(result.Changed, name)
		}
	}
	if len(result.Failures) > 0 {
		return Result{}, result
	}

	changed := o.ConfigNames()
	if o.Partitions != 0 {
		changed = append(changed, "partitions")
	}
	return Result{Done: describeAltered(changed, human.Counted(len(o.Topics), "topic"), o.isUndo)}, nil
}

func (o AlterTopics) addPartitions(ctx context.Context, c *kclient.Client, topic string) error {
	_, err := AddPartitions{Topic: topic, Total: o.Partitions}.apply(ctx, Env{Client: c})
	if err != nil && len(o.ConfigNames()) > 0 {
		return fmt.Errorf("%w (its configs were changed)", err)
	}
	return err
}

// alteredAtOnce keeps a request short. With ZooKeeper, a broker writes the topics of a request one after the other.
const alteredAtOnce = 100

// sendConfigs returns the errors by topic. With check, the brokers only check the new values. It returns an error of its own if the
// first request fails as a whole.
func (o AlterTopics) sendConfigs(ctx context.Context, c *kclient.Client, check bool) (map[string]error, error) {
	configs, err := AlterConfigs{Set: o.Set, Unset: o.Unset}.requested()
	if err != nil || len(configs) == 0 {
		return nil, err
	}

	failed := map[string]error{}
	for some := range slices.Chunk(o.Topics, alteredAtOnce) {
		byTopic := map[string]map[string]*string{}
		for _, name := range some {
			byTopic[name] = configs
		}
		req := configsRequest(kmsg.ConfigResourceTypeTopic, byTopic)
		req.ValidateOnly = check
		resp, err := c.Change(ctx, req)

		results := o.resultsOf(resp)
		if len(results) == 0 && some[0] == o.Topics[0] {
			return nil, fmt.Errorf("alter topics: %w", cmp.Or(err, kclient.ErrEmptyAnswer))
		}
		for _, name := range some {
			if result, isAnswered := results[name]; !isAnswered {
				failed[name] = cmp.Or(err, kclient.ErrEmptyAnswer)
			} else if result != nil {
				failed[name] = result
			}
		}
	}
	return failed, nil
}

// resultsOf returns nil or an error for each topic in a response, which may be nil.
func (o AlterTopics) resultsOf(resp kmsg.Response) map[string]error {
	answer, _ := resp.(*kmsg.IncrementalAlterConfigsResponse)
	if answer == nil {
		return nil
	}
	results := map[string]error{}
	for _, r := range answer.Resources {
		err := kclient.Permission(kclient.ProtocolError(r.ErrorCode, r.ErrorMessage), answer.Key(), r.ResourceName)
		results[r.ResourceName] = suggestConfigs(orNoSuchTopic(r.ResourceName, err), o.Set, o.Unset)
	}
	return results
}
