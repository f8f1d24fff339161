package operate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// AlterConfigs sets and removes configs of a topic, a group, a broker or all brokers. For a removed config, the value of the
// next source applies: that of the broker, of its file, or the default.
type AlterConfigs struct {
	Topic  string
	Broker string // the ID of a broker or [kclient.AllBrokers], if it is not a topic's config
	Group  string // instead of a topic
	Set    map[string]string
	Unset  []string

	AllowsUnknown bool // a broker may get a config that it does not list, as plugins need it

	isUndo bool
}

// Line implements Operation.
func (o AlterConfigs) Line() shell.Line {
	line := shell.Command("kdrill topic alter", o.Topic)
	switch o.Broker {
	case "":
		if o.Group != "" {
			line = shell.Command("kdrill group alter", o.Group)
		}
	case kclient.AllBrokers:
		line = shell.Command("kdrill broker alter").Add("--entity-default")
	default:
		line = shell.Command("kdrill broker alter", o.Broker)
	}
	if o.AllowsUnknown {
		line = line.Add("--allow-unknown")
	}
	return withConfigs(line, withoutSecrets(o.Set)).With("--delete-config", o.Unset...)
}

// Owner returns the name of the topic, group or broker with these configs.
func (o AlterConfigs) Owner() string {
	if o.Broker != "" {
		return kclient.BrokerWords(o.Broker)
	}
	if o.Group != "" {
		return "group " + o.Group
	}
	return o.Topic
}

// present is what a topic or a broker has for a config now.
type present struct {
	value string // [human.Unknown] if it is unknown
	own   bool   // it is set for this topic or broker
	// without is the value that applies if there is none of its own. The words also name its source.
	without, withoutWords string

	isSensitive bool
	topicID     string
}

func (p present) isUnknown() bool { return p.value == human.Unknown }

// brokersValue is shown for a config that a topic does not set.
const brokersValue = "the broker's value"

// ofTopic returns the present state of a topic's config.
func ofTopic(t *admin.Topic, name string) present {
	p := present{without: brokersValue, withoutWords: brokersValue, topicID: t.ID}
	if value, known := t.Inherited[name]; known {
		p.without, p.withoutWords = value, phrases.ConfigWords(name, value)+" (the broker's)"
	}
	if p.value, p.own = t.Configs[name]; t.Configs == nil {
		p.value = human.Unknown
	}
	return p
}

// changes returns the values that would change. judge returns the consequence of one.
func (o AlterConfigs) changes(now func(name string) present, judge func(configChange) Consequence) (plan Plan, err error) {
	set, err := configValues(o.Set)
	if err != nil {
		return plan, err
	}
	var effects []Consequence
	change := func(name string, after *string) {
		before := now(name)
		if c, isChange := o.describeChange(name, before, *cmp.Or(after, new("")), after != nil); isChange {
			plan.recordConfig(o, name, before, after)
			plan.Changes = append(plan.Changes, c.Change)
			plan.configs = append(plan.configs, c)
			effects = append(effects, judge(c))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(set)) {
		change(name, new(set[name]))
		plan.harm(StopsWork, tooSmallForRecords(name, set[name]))
	}
	for _, name := range o.Unset {
		change(name, nil)
	}
	plan.warn(fold(effects)...)
	return plan, nil
}

// configChange is the change of one config.
type configChange struct {
	Change
	name          string
	before, after string // the values in force
}

// describeChange returns the change to a new value. own is false if the config is removed.
func (o AlterConfigs) describeChange(name string, p present, after string, own bool) (c configChange, isChange bool) {
	reloads := own && isStore(name)
	isSame := p.value != human.Unknown && p.own == own && (p.value == after || !own)
	if isSame && !reloads {
		return c, false
	}

	c = configChange{name: name, before: p.value, after: after}
	c.Change = Change{What: name + " of " + o.Owner(), Before: phrases.ConfigWords(name, p.value), After: phrases.ConfigWords(name, after)}
	if p.value != human.Unknown && !p.own {
		c.before, c.Before = p.without, p.withoutWords
	}
	if !own {
		c.after, c.After = p.without, p.withoutWords
	}
	if reloads {
		c.Effect = "reads the file"
	}
	if IsSecretConfig(name) {
		c.Before, c.After = secretWords(p.own), secretWords(own)
	}
	return c, true
}

func (o AlterConfigs) interest() interests.Interest {
	return interests.Interest{Configs: o.Topic, Offsets: []string{o.Topic}, Only: []string{o.Topic}}
}

// Plan returns the plan for a snapshot. A snapshot has no configs of brokers, so [AlterConfigs.prepare] plans their changes.
func (o AlterConfigs) Plan(s *admin.Snapshot) (Plan, error) {
	if o.Broker != "" || o.Group != "" {
		return o.changes(func(string) present { return present{value: human.Unknown, withoutWords: human.Unknown} }, o.judgeBroker)
	}
	t := &admin.Topic{}
	if s != nil {
		var ok bool
		if t, ok = s.Topic(o.Topic); !ok {
			if _, err := configValues(o.Set); err != nil {
				return Plan{}, err
			}
			return Plan{}, kclient.NoTopic(s, o.Topic)
		}
	}
	plan, err := o.planValues(s, t)
	plan.addTexts(inScript, o.topicWarnings(s, t))
	if s != nil && changesMinISR(plan.configs) {
		plan.alert(warnOfErasedELR(s, t))
	}
	if o.letsRecordsExpire(t, plan.configs) {
		plan.alert(stateLoss(s, o.Topic)...)
	}
	plan.basis.noteTopic(t.Name, t.ID)
	return plan, err
}

// planValues plans the new values of a topic, whose configs may be unknown. s may be nil.
func (o AlterConfigs) planValues(s *admin.Snapshot, t *admin.Topic) (Plan, error) {
	if err := checkDeletedNames(t, o.Unset); err != nil {
		return Plan{}, err
	}
	return o.changes(func(name string) present { return ofTopic(t, name) }, func(c configChange) Consequence {
		return o.judgeTopic(s, t, c)
	})
}

// letsRecordsExpire reports whether changes make retention delete records sooner.
func (o AlterConfigs) letsRecordsExpire(t *admin.Topic, changes []configChange) bool {
	return o.valueAfter(t, cleanupPolicy) != "compact" && slices.ContainsFunc(changes, func(c configChange) bool {
		isShorter := c.name == retentionMS && shortensRetention(c.before, c.after)
		isSmaller := c.name == retentionBytes && lowers(c.before, c.after)
		return isShorter || isSmaller || (c.name == cleanupPolicy && beginsDeletion(c.before, c.after))
	})
}

// topicWarning returns a consequence if the brokers accept the new value of a config, but it cannot work, or else the zero value.
func (o AlterConfigs) topicWarning(s *admin.Snapshot, t *admin.Topic, name string) Consequence {
	_, isSet := o.Set[name]
	switch {
	case s == nil:
	case name == minInSync:
		return warnOfMinISR(o.valueAfter(t, name), t, s.Strict)
	case isSet:
		return Consequence{Text: withoutEffect(name, o.valueAfter(t, cleanupPolicy))}
	}
	return Consequence{}
}

// topicWarnings returns sentences about changes of a topic's configs that do not have the wanted effect.
func (o AlterConfigs) topicWarnings(s *admin.Snapshot, t *admin.Topic) string {
	var warnings []string
	for _, name := range slices.Sorted(maps.Keys(o.Set)) {
		warnings = append(warnings, o.topicWarning(s, t, name).Text)
	}
	for _, name := range o.Unset {
		if _, set := t.Configs[name]; !set && t.Configs != nil && !o.isUndo {
			warnings = append(warnings, fmt.Sprintf("%s was not set for %s, so its deletion has no effect.", name, o.Topic))
		}
	}
	return sentences(warnings...)
}

// prepare implements Operation. A snapshot has no configs of brokers.
func (o AlterConfigs) prepare(ctx context.Context, env Env) (Plan, error) {
	c := env.Client
	if o.Broker != "" {
		return o.planBroker(ctx, c)
	}
	if o.Group != "" {
		return o.planGroup(ctx, c)
	}
	s, err := observe.Once(ctx, c, o.interest())
	if err != nil {
		return Plan{}, err
	}
	if _, visible := s.Topic(o.Topic); !visible && o.askBrokers(ctx, c) == nil { // AlterConfigs does not include Describe
		return o.Plan(nil)
	}
	if t, exists := s.Topic(o.Topic); exists {
		addBrokerDefaults(ctx, c, o.Unset, t)
	}
	plan, err := o.Plan(s)
	if err != nil {
		return Plan{}, err
	}
	if t, exists := s.Topic(o.Topic); exists {
		plan.alert(o.warnOfKeyless(ctx, c, t))
	}
	return plan, o.askBrokers(ctx, c)
}

// addBrokerDefaults completes the inherited values of the configs that topics lose. Apache's brokers report a default beside a topic's
// own value only if both have the same unit, so retention.ms lacks the usual log.retention.hours (ConfigHelper.createTopicConfigEntry).
func addBrokerDefaults(ctx context.Context, c *kclient.Client, deleted []string, topics ...*admin.Topic) {
	read := sync.OnceValue(func() map[string]string {
		defaults, _ := c.DefaultsOfTopics(ctx) // the plan treats missing values as unknown
		return defaults
	})
	for _, t := range topics {
		for _, name := range deleted {
			_, isOwn := t.Configs[name]
			if _, isKnown := t.Inherited[name]; isKnown || !isOwn {
				continue
			}
			if value, isRead := read()[name]; isRead {
				t.Inherited[name] = value
			}
		}
	}
}

// askBrokers returns a refusal that no snapshot shows. The brokers check the new values, but do not change them.
func (o AlterConfigs) askBrokers(ctx context.Context, c *kclient.Client) error {
	return o.send(ctx, c, true)
}

// apply implements Operation.
func (o AlterConfigs) apply(ctx context.Context, env Env) (Result, error) {
	if err := o.send(ctx, env.Client, false); err != nil {
		return Result{}, err
	}
	if o.Broker != "" {
		o.awaitBroker(ctx, env.Client)
	}
	return Result{Done: describeAltered(append(slices.Sorted(maps.Keys(o.Set)), o.Unset...), o.Owner(), o.isUndo)}, nil
}

func describeAltered(names []string, owner string, isUndo bool) string {
	if isUndo {
		return human.And(names) + " of " + owner + " changed back."
	}
	return human.And(names) + " of " + owner + " changed."
}

// requested returns the values to send, with nil for the configs to remove.
func (o AlterConfigs) requested() (map[string]*string, error) {
	set, err := configValues(o.Set)
	if err != nil {
		return nil, err
	}
	configs := map[string]*string{}
	for name, value := range set {
		configs[name] = &value
	}
	for _, name := range o.Unset {
		configs[name] = nil
	}
	return configs, checkSetAndRemoved(set, o.Unset)
}

// send changes the configs. With check, the brokers only check the new values.
func (o AlterConfigs) send(ctx context.Context, c *kclient.Client, check bool) error {
	configs, err := o.requested()
	if err != nil {
		return err
	}
	if o.Broker != "" {
		return o.sendBroker(ctx, c, configs, check)
	}
	if o.Group != "" {
		return o.sendGroup(ctx, c, configs, check)
	}
	req := configsRequest(kmsg.ConfigResourceTypeTopic, map[string]map[string]*string{o.Topic: configs})
	req.ValidateOnly = check
	if _, err := c.Change(ctx, req); err != nil {
		return fmt.Errorf("alter topic %s: %w", o.Topic, suggestConfigs(orNoSuchTopic(o.Topic, err), o.Set, o.Unset))
	}
	return nil
}
