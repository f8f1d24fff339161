package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
	"kdrill/internal/shell"
)

// CreateTopic creates a topic.
type CreateTopic struct {
	Topic             string
	Partitions        int32 // 0: the brokers' default
	ReplicationFactor int16 // 0: the brokers' default
	Configs           map[string]string
	Like              string // a topic that provides the partitions, replication factor and configs that are not given here

	// SkipsChecks lets the plan send no request. A new topic harms no other, and the brokers check the creation itself.
	SkipsChecks bool
}

// Line implements Operation.
func (o CreateTopic) Line() shell.Line {
	return o.withFlags(shell.Command("kdrill topic create", o.Topic))
}

func (o CreateTopic) withFlags(line shell.Line) shell.Line {
	if o.Partitions > 0 {
		line = line.With("--partitions", strconv.Itoa(int(o.Partitions)))
	}
	if o.ReplicationFactor > 0 {
		line = line.With("--replication-factor", strconv.Itoa(int(o.ReplicationFactor)))
	}
	if o.Like != "" {
		line = line.With("--like", o.Like)
	}
	return withConfigs(line, o.Configs)
}

var topicName = lazy.Regexp(`^[a-zA-Z0-9._-]{1,249}$`)

// Check returns an error, in one sentence, if the topic is invalid in every cluster.
func (o CreateTopic) Check() error {
	switch {
	case o.Topic == "":
		return errors.New("the name of the topic is missing")
	case o.Topic == "." || o.Topic == "..":
		return fmt.Errorf("a topic cannot have the name %s", o.Topic)
	case len(o.Topic) > 249:
		return fmt.Errorf("the name of the topic has %d characters: at most 249 are allowed", len(o.Topic))
	case !topicName().MatchString(o.Topic):
		return fmt.Errorf("topic name %q: only letters, digits, dot, underscore and hyphen are allowed", o.Topic)
	case o.Partitions < 0:
		return errors.New("a topic needs at least 1 partition")
	case o.ReplicationFactor < 0:
		return errors.New("the replication factor must be at least 1")
	}
	_, err := configValues(o.Configs)
	return cmp.Or(checkPartitionCount(o.Partitions), err)
}

// refuses returns an error if brokers that are strict about min.insync.replicas would refuse every write with acks=all.
func (o CreateTopic) refuses() error {
	if minISR, err := strconv.Atoi(o.Configs[minInSync]); err == nil && o.ReplicationFactor > 0 && minISR > int(o.ReplicationFactor) {
		return fmt.Errorf("min.insync.replicas %d is larger than the replication factor %d: brokers would reject all writes with acks=all", minISR, o.ReplicationFactor)
	}
	return nil
}

const (
	minInSync     = "min.insync.replicas"
	cleanupPolicy = "cleanup.policy"
)

// Plan returns the plan for a snapshot.
func (o CreateTopic) Plan(s *admin.Snapshot) (Plan, error) {
	if err := o.Check(); err != nil {
		return Plan{}, err
	}
	losses := o.unitlessLimits() // not those of o.Like
	if s != nil {
		if _, ok := s.Topic(o.Topic); ok {
			return Plan{}, fmt.Errorf("there is already a topic %s", o.Topic)
		}
		if like, ok := s.Topic(o.Like); ok {
			o = o.like(like)
		} else if o.Like != "" {
			return Plan{}, kclient.NoTopic(s, o.Like)
		}
		if err := o.refuses(); err != nil && s.Strict {
			return Plan{}, err
		}
		if brokers := MaxReplicas(s); brokers > 0 && int(o.ReplicationFactor) > brokers {
			return Plan{}, fmt.Errorf("replication factor %d needs %[1]d brokers, but the cluster has only %d", o.ReplicationFactor, brokers)
		}
	}
	plan := Plan{Changes: []Change{o.change()}}
	plan.alert(losses...)
	plan.warnOf(o.ownWarnings())
	return plan, nil
}

func (o CreateTopic) change() Change {
	partitions, factor := "the brokers' default number of partitions", "their default replication factor"
	if o.Partitions > 0 {
		partitions = human.Plural(int(o.Partitions), "partition")
	}
	if o.ReplicationFactor > 0 {
		factor = fmt.Sprintf("replication factor %d", o.ReplicationFactor)
	}
	parts := []string{partitions, factor}
	configs, _ := configValues(o.Configs) // already checked
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		parts = append(parts, name+" "+phrases.ConfigWords(name, configs[name]))
	}
	return Change{What: "topic " + o.Topic, After: strings.Join(parts, ", ")}
}

// unitlessLimits returns a harm for each retention limit that seems to lack its unit.
func (o CreateTopic) unitlessLimits() (losses []Consequence) {
	for _, name := range []string{retentionMS, retentionBytes} {
		if typed := strings.TrimSpace(o.Configs[name]); mayLackUnit(name, typed) {
			losses = append(losses, withUnitAdvice(effectOf(name, "-1", typed), name, typed))
		}
	}
	return losses
}

// warnings returns sentences about configs that cannot work with the topic's cleanup.policy and replication factor, which are "" and 0
// if unknown. strict is [admin.Snapshot.Strict].
func (o CreateTopic) warnings(policy string, replicas int, strict bool) string {
	var warnings []string
	configs, _ := configValues(o.Configs) // already checked
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		warnings = append(warnings, withoutEffect(name, policy), tooSmallForRecords(name, configs[name]))
	}
	if replicas > 0 {
		warnings = append(warnings, tooFewReplicas(o.Configs[minInSync], replicas, strict))
	}
	return sentences(warnings...)
}

// ownWarnings returns the warnings that follow from the operation alone. Strict brokers lead to a refusal instead.
func (o CreateTopic) ownWarnings() string {
	return o.warnings(o.Configs[cleanupPolicy], int(o.ReplicationFactor), false)
}

// like fills in missing settings from another topic.
func (o CreateTopic) like(t *admin.Topic) CreateTopic {
	if o.Partitions == 0 {
		o.Partitions = int32(len(t.Partitions))
	}
	if o.ReplicationFactor == 0 {
		o.ReplicationFactor = int16(t.Totals().Replicas)
	}
	all := map[string]string{}
	maps.Copy(all, t.Configs)
	maps.Copy(all, o.Configs)
	o.Configs = all
	return o
}

func (o CreateTopic) interest() interests.Interest {
	only := []string{o.Topic}
	if o.Like != "" {
		only = append(only, o.Like)
	}
	return interests.Interest{Configs: o.Like, Only: only, Optional: only[:1]}
}

// complete reads the topic that provides the missing settings, if there is one.
func (o CreateTopic) complete(ctx context.Context, c *kclient.Client) (CreateTopic, error) {
	if o.Like == "" {
		return o, nil
	}
	s, err := observe.Once(ctx, c, o.interest())
	if err != nil {
		return o, err
	}
	like, ok := s.Topic(o.Like)
	if !ok {
		return o, kclient.NoTopic(s, o.Like)
	}
	if like.Configs == nil {
		return o, fmt.Errorf("could not read the configs of %s: try again", o.Like)
	}
	return o.like(like), nil
}

// askBrokers returns a refusal that no snapshot shows. The brokers check the configs, and their policy for new topics.
func (o CreateTopic) askBrokers(ctx context.Context, c *kclient.Client) error {
	if err := o.Check(); err != nil {
		return err
	}
	o, err := o.complete(ctx, c)
	if err == nil {
		_, err = o.request(ctx, c, true)
	}
	if err != nil {
		return fmt.Errorf("create topic %s: %w", o.Topic, err)
	}
	return nil
}

// request creates the topic, and returns what the brokers report of it. With check, they only check whether they can.
func (o CreateTopic) request(ctx context.Context, c *kclient.Client, check bool) (created kmsg.CreateTopicsResponseTopic, err error) {
	if o, err = o.withDefaults(ctx, c); err != nil {
		return created, err
	}
	if err := checkZnode(ctx, c, int(o.Partitions), int(o.ReplicationFactor)); err != nil {
		return created, err
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis, req.ValidateOnly, req.Topics = requestTimeout, check, append(req.Topics, o.requestTopic())
	resp, err := c.Change(ctx, req)
	if err != nil {
		return created, suggestConfigs(err, o.Configs, nil)
	}
	created = resp.(*kmsg.CreateTopicsResponse).Topics[0]
	created.NumPartitions = max(created.NumPartitions, o.Partitions) // old brokers do not report it
	return created, nil
}

func (o CreateTopic) requestTopic() kmsg.CreateTopicsRequestTopic {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = o.Topic, cmp.Or(o.Partitions, -1), cmp.Or(o.ReplicationFactor, -1)
	configs, _ := configValues(o.Configs) // already checked
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		one := kmsg.NewCreateTopicsRequestTopicConfig()
		one.Name, one.Value = name, new(configs[name])
		t.Configs = append(t.Configs, one)
	}
	return t
}

// prepare implements Operation.
func (o CreateTopic) prepare(ctx context.Context, env Env) (Plan, error) {
	if o.SkipsChecks {
		return o.Plan(nil)
	}
	return planChecked(ctx, env.Client, o, o.interest(), o.askBrokers)
}

// apply implements Operation. It waits until every partition has a leader.
func (o CreateTopic) apply(ctx context.Context, env Env) (Result, error) {
	created, err := o.create(ctx, env.Client)
	if created == nil {
		return Result{}, err
	}
	return Result{Done: sentences("Topic "+o.Topic+" created.", created.Warnings), Topic: created}, err
}

// CreatedTopic is a new topic, with the brokers' defaults.
type CreatedTopic struct {
	Partitions, Replicas int
	Warnings             string
}

// create returns both the topic and an error if the wait for its leaders fails.
func (o CreateTopic) create(ctx context.Context, c *kclient.Client) (*CreatedTopic, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	o, err := o.complete(ctx, c)
	if err != nil {
		return nil, err
	}
	isStrict, err := o.readStrictness(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := o.refuses(); err != nil && isStrict {
		return nil, err
	}
	c.ConnectAhead(kmsg.Metadata) // each broker is asked whether it knows the topic
	var made kmsg.CreateTopicsResponseTopic
	err = OnceGone(ctx, func() (err error) {
		made, err = o.request(ctx, c, false)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("create topic %s: %w", o.Topic, err)
	}

	created := &CreatedTopic{Replicas: int(o.ReplicationFactor)}
	late := fmt.Sprintf("topic %s was created, but the brokers do not report a leader for each partition yet: check again with %s",
		o.Topic, shell.Command("kdrill topic describe", o.Topic))
	err = untilEverywhere(ctx, c, late, func(m *kmsg.MetadataResponse) bool {
		led := led(m)
		if led == 0 || led < int(made.NumPartitions) || len(m.Topics[0].Partitions) == 0 {
			return false
		}
		created.Partitions, created.Replicas = len(m.Topics[0].Partitions), len(m.Topics[0].Partitions[0].Replicas)
		return true
	}, o.Topic)
	created.Warnings = o.warnings(cmp.Or(o.Configs[cleanupPolicy], policyOf(made)), created.Replicas, isStrict)
	return created, err
}

// readStrictness returns [admin.Snapshot.Strict] if that decides a refusal or a warning.
func (o CreateTopic) readStrictness(ctx context.Context, c *kclient.Client) (bool, error) {
	if o.Configs[minInSync] == "" {
		return false, nil
	}
	offered, err := c.AskAny(ctx, kclient.APIVersions, kclient.Answered)
	return err == nil && !admin.ClampsMinISR(offered.(*kmsg.ApiVersionsResponse)), err
}

// policyOf returns the cleanup.policy of a new topic. It is unknown before Kafka 2.4 (KIP-525), or without the permission to see configs.
func policyOf(t kmsg.CreateTopicsResponseTopic) string {
	for _, c := range t.Configs {
		if c.Name == cleanupPolicy && c.Value != nil {
			return *c.Value
		}
	}
	return ""
}

// OnceGone creates a topic as soon as the deletion of the previous one is complete. With ZooKeeper, the name stays in
// use for a moment after the brokers have forgotten the topic.
func OnceGone(ctx context.Context, create func() error) error {
	const deletionTimeout = 5 * time.Second
	deadline := time.Now().Add(deletionTimeout)
	again := time.NewTicker(100 * time.Millisecond)
	defer again.Stop()
	for {
		err := create()
		if !isBeingDeleted(err) || time.Now().After(deadline) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-again.C:
		}
	}
}

func isBeingDeleted(err error) bool {
	return Exists(err) && strings.Contains(err.Error(), "marked for deletion")
}

// Exists reports whether [CreateTopic] failed because its topic exists.
func Exists(err error) bool { return errors.Is(err, kerr.TopicAlreadyExists) }

// Existing reads the topic, and returns a phrase for each setting in which it differs from the operation.
func Existing(ctx context.Context, c *kclient.Client, o CreateTopic) (s *admin.Snapshot, differences []string, err error) {
	if o, err = o.complete(ctx, c); err != nil {
		return nil, nil, err
	}
	if s, err = observe.Once(ctx, c, AlterConfigs{Topic: o.Topic}.interest()); err != nil {
		return nil, nil, err
	}
	t, exists := s.Topic(o.Topic)
	if !exists {
		return nil, nil, kclient.NoTopic(s, o.Topic)
	}

	differences, err = o.differences(t)
	return s, differences, err
}

// Compare returns a phrase for each difference of an existing topic, also for a config that only the topic has. gap is why some
// configs were not compared, or "". Lists of throttled replicas come and go with moves, so they are no difference.
func (w WantedTopic) Compare(t *admin.Topic) (differences []string, gap string) {
	if gap = w.Gap; t.Configs == nil {
		gap, w.Configs = "the configs of the topic could not be read", nil
	}
	differences, err := w.differences(t)
	if err != nil {
		gap = err.Error()
	}
	if gap != "" {
		return differences, gap
	}
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		if _, isWanted := w.Configs[name]; isWanted || listsThrottledReplicas(name) {
			continue
		}
		value := phrases.ConfigWords(name, t.Configs[name])
		if IsSecretConfig(name) {
			value = secretWords(true)
		}
		differences = append(differences, name+" "+value+" instead of the default")
	}
	return differences, ""
}

// differences compares the values that the operation names.
func (o CreateTopic) differences(t *admin.Topic) (differences []string, err error) {
	if o.Partitions > 0 && int(o.Partitions) != len(t.Partitions) {
		differences = append(differences, fmt.Sprintf("%s instead of %d", human.Plural(len(t.Partitions), "partition"), o.Partitions))
	}
	if replicas := t.Totals().Replicas; o.ReplicationFactor > 0 && int(o.ReplicationFactor) != replicas {
		differences = append(differences, fmt.Sprintf("replication factor %d instead of %d", replicas, o.ReplicationFactor))
	}
	plan, err := AlterConfigs{Set: o.Configs}.planValues(nil, t)
	for _, c := range plan.configs {
		differences = append(differences, fmt.Sprintf("%s %s instead of %s", c.name, c.Before, c.After))
	}
	return differences, err
}
