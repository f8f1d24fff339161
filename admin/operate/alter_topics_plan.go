package operate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// topicChange is the change of one value in one of several topics.
type topicChange struct {
	configChange
	topic string
	risk  float64
}

// plan joins the plans of the single topics. refused has the errors that the brokers have announced. s may be nil.
func (o AlterTopics) plan(s *admin.Snapshot, topics []admin.Topic, refused map[string]error) (Plan, error) {
	var (
		plan      Plan
		changes   []topicChange
		warnings  []Consequence
		expiring  []string
		unchanged []string
	)
	for _, t := range topics {
		plan.basis.noteTopic(t.Name, t.ID)
		if refused[t.Name] != nil {
			continue
		}
		one, err := o.planTopic(s, t)
		if err != nil {
			return Plan{}, err
		}
		if len(one.configs) == 0 {
			unchanged = append(unchanged, t.Name)
			continue
		}

		plan.configs = append(plan.configs, one.configs...)
		plan.recordOthers(one)
		risk := 0.0
		for _, w := range fold(one.consequences(asWarning)) {
			warnings = append(warnings, Consequence{Text: w.Text, Names: []string{t.Name}, Harm: w.Harm})
			risk = 1
		}
		if o.configsOf(t.Name).letsRecordsExpire(&t, one.configs) {
			expiring = append(expiring, t.Name)
			risk *= 2
		}
		for _, c := range one.configs {
			changes = append(changes, topicChange{c, t.Name, risk})
		}
	}

	state := stateLoss(s, expiring...)
	plan.alert(state...)
	plan.alert(nameTopics(fold(warnings))...)
	plan.alert(o.warnOfRefusals(refused))
	plan.addTopicChanges(changes, namesIn(state))
	o.addOtherTopics(&plan, unchanged, refused)
	return plan, nil
}

func (o AlterTopics) configsOf(topic string) AlterConfigs {
	return AlterConfigs{Topic: topic, Set: o.Set, Unset: o.Unset}
}

// planTopic returns a plan in which the partitions count as a config.
func (o AlterTopics) planTopic(s *admin.Snapshot, t admin.Topic) (Plan, error) {
	name := t.Name
	t.Name = "these topics" // a warning then has the same text for all of them
	plan, err := o.configsOf(name).planValues(s, &t)
	if err != nil || o.Partitions == 0 {
		return plan, err
	}

	t.Name = name
	growth, err := AddPartitions{Topic: name, Total: o.Partitions}.plan(s, &t)
	for _, c := range growth.Changes {
		plan.addLasting(lastingPartitions)
		plan.configs = append(plan.configs, configChange{Change: c, name: "partitions", before: c.Before, after: c.After})
	}
	plan.warn(growth.consequences(asWarning)...)
	return plan, err
}

// nameTopics adds their topics to warnings.
func nameTopics(warnings []Consequence) []Consequence {
	for i, w := range warnings {
		text := w.Text + " " + human.Counted(len(w.Names), "topic") + ": " + human.And(w.Names) + "."
		warnings[i] = Consequence{Text: text, Lead: w.Text, Kind: "topics", Names: w.Names, Harm: w.Harm}
	}
	return warnings
}

func (o AlterTopics) warnOfRefusals(refused map[string]error) Consequence {
	names := slices.DeleteFunc(slices.Clone(o.Topics), func(name string) bool { return refused[name] == nil })
	if len(names) == 0 {
		return Consequence{}
	}
	return Consequence{
		Text: "The brokers refuse the change of " + human.And(names) + ".", Detail: human.Sentence(refused[names[0]].Error()),
		Kind: "topics are refused", Names: names,
	}
}

// addTopicChanges puts equal old values side by side, and counts them.
func (p *Plan) addTopicChanges(changes []topicChange, holdsState map[string]bool) {
	slices.SortStableFunc(changes, func(a, b topicChange) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(sizeOf(b.before), sizeOf(a.before)),
			cmp.Compare(a.Before, b.Before), cmp.Compare(a.After, b.After))
	})
	hasOneConfig := len(changes) == 0 || changes[0].name == changes[len(changes)-1].name

	p.subjects.Columns = []Column{{Title: "topic", Kind: tabular.Name, Fill: true}, {Title: "config"}, {Title: "now"}, {Title: "then"}}
	p.subjects.Result = 3
	var groups []valueGroup
	for _, c := range changes {
		p.Changes = append(p.Changes, c.Change)
		config := c.name
		if hasOneConfig {
			config = ""
		}
		const stateRisk = 3 // above all other warnings
		p.subjects.add(c.risk+stateRisk*riskIf(holdsState[c.topic]), c.topic, config, c.Before, c.After)

		values := c.name + ": " + c.Before + " -> " + c.After
		if len(groups) == 0 || groups[len(groups)-1].values != values {
			groups = append(groups, valueGroup{values: values})
		}
		groups[len(groups)-1].topics++
	}
	p.noteGroups(groups)
}

// sizeOf orders the values of a config. Kafka's negative ones mean no limit, and unknown ones may be as great.
func sizeOf(value string) float64 {
	if n, err := strconv.ParseFloat(value, 64); err == nil && n >= 0 {
		return n
	}
	return math.Inf(1)
}

// valueGroup counts the topics with the same old and new value of a config.
type valueGroup struct {
	values string
	topics int
}

// noteGroups lists the largest groups.
func (p *Plan) noteGroups(groups []valueGroup) {
	const maxGroups = 5
	slices.SortStableFunc(groups, func(a, b valueGroup) int { return cmp.Compare(b.topics, a.topics) })
	for i, g := range groups {
		if rest := len(groups) - i; i == maxGroups-1 && rest > 1 {
			p.note("Other topics have " + human.Counted(rest, "other value") + ".")
			return
		}
		p.note(fmt.Sprintf("%s in %s.", g.values, human.Counted(g.topics, "topic")))
	}
}

// addOtherTopics lists the topics that do not change.
func (o AlterTopics) addOtherTopics(p *Plan, unchanged []string, refused map[string]error) {
	for _, name := range o.Topics {
		if refused[name] != nil {
			p.Changes = append(p.Changes, Change{What: "topic " + name, After: "refused"})
			p.subjects.add(-1, name, "", "", "refused")
		}
	}
	for _, name := range unchanged {
		p.subjects.add(-2, name, "", "", "no change")
	}
	if len(unchanged) > 0 {
		p.note("No change in " + human.Counted(len(unchanged), "topic") + ".")
	}
}
