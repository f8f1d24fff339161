package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
)

// Unchecked is something that a check has seen, and on which its verdict says nothing.
type Unchecked struct {
	Topic   string `json:"topic,omitempty"`
	Group   string `json:"group,omitempty"`
	Records int    `json:"records,omitempty"`
	What    string `json:"what"`
	Why     string `json:"why"`
}

func (u Unchecked) String() string { return u.What + ", because " + u.Why }

// coverage has the topics and groups of all stages of a check.
type coverage struct {
	first   *History
	readers map[string][]string // the groups, by topic
	written []string
	groups  []string
	tested  []*History // the stages in which a case has run
	outputs []string   // of these
}

func coverageOf(first *History) coverage {
	c := coverage{first: first, readers: map[string][]string{}}
	for _, h := range first.withStages() {
		for topic, reader := range h.Readers {
			c.readers[topic] = with(c.readers[topic], reader.Groups...)
		}
		c.written = with(c.written, slices.Sorted(maps.Keys(h.Writers))...)
		c.groups = with(c.groups, h.Groups...)
		if len(h.Cases) > 0 {
			c.tested = append(c.tested, h)
			c.outputs = with(c.outputs, h.Profile.Outputs...)
		}
	}
	return c
}

// listUnchecked returns each topic, group and record that no case has judged.
func listUnchecked(h *History, phases []*evidence) []Unchecked {
	if len(h.Cases) == 0 {
		return nil
	}
	c := coverageOf(h)
	all := slices.Concat(c.uncheckedOutputs(), c.uncheckedReaders(), c.uncheckedPrograms(), uncheckedInStages(h))
	return slices.Concat(all, uncheckedFetches(phases), uncheckedRetries(phases), uncheckedRecords(phases), h.unrecorded)
}

func (c coverage) uncheckedOutputs() (all []Unchecked) {
	for _, topic := range c.written {
		if !slices.Contains(c.outputs, topic) {
			all = append(all, Unchecked{Topic: topic, What: "writes to " + topic, Why: c.first.whyNoOutput(topic)})
		}
	}
	for _, h := range c.tested {
		for _, o := range h.Expected.Outputs {
			shared := Unchecked{What: "which of " + human.And(o.Topics) + " gets a record", Why: "each got only some without a fault"}
			if len(o.Topics) > 1 && !slices.Contains(all, shared) {
				all = append(all, shared)
			}
		}
	}
	return all
}

// partialOutput describes a topic that got only some copies of the sample, or returns "". They differ only in their tags and keys, so the
// others may be lost. Only the user knows whether the program filters, and says so by naming the outputs.
func (c coverage) partialOutput() string {
	if c.first.Expected.IsNamed {
		return ""
	}
	for _, h := range c.tested {
		delivered := filter(h.Records, h.Expected.isComplete)
		for _, topic := range h.Expected.UsualTopics {
			isOther := !slices.Contains(c.outputs, topic) && !isInternal(topic) && topic != h.Profile.Input
			missing := filter(delivered, Output{Topics: []string{topic}}.lacks)
			if isOther && len(missing) > 0 {
				const text = "%s got only %d of %d records; if the program filters them, name its other topics with --outputs"
				return fmt.Sprintf(text, topic, len(delivered)-len(missing), len(delivered))
			}
		}
	}
	return ""
}

// reorderedOutputs returns the topics in which a limit for the order cannot be checked, because they have no order without a fault.
func (c coverage) reorderedOutputs() (topics []string) {
	limitsOrder := func(info CaseInfo) bool {
		return slices.ContainsFunc(info.Limits, func(l Limit) bool { return l.What == script.Reordered })
	}
	for _, h := range c.tested {
		for _, o := range h.Expected.Outputs {
			if o.IsReordered && slices.ContainsFunc(h.Cases, limitsOrder) {
				topics = with(topics, o.Topics...)
			}
		}
	}
	return topics
}

func (h *History) whyNoOutput(topic string) string {
	lacks := Output{Topics: []string{topic}}.lacks
	calm := filter(h.recordsOf(0), h.Expected.isComplete)
	switch arrived := len(calm) - len(filter(calm, lacks)); {
	case isInternal(topic):
		return "it has the state of a framework"
	case topic == h.Profile.Input:
		return "it is the input"
	case every(h.Records, lacks):
		return "no tag of the input arrived there"
	case h.isRetryTopic(topic):
		return "it is a retry topic, whose records were followed to their end"
	case h.isUnusual(topic):
		return "it got records only during the cases, and counts as a topic for dead letters"
	case arrived < len(calm):
		return fmt.Sprintf("it got only %d of %d records without a fault, which is a loss unless the program filters", arrived, len(calm))
	}
	return "other outputs were followed: name it with --outputs"
}

func (c coverage) uncheckedReaders() (all []Unchecked) {
	var subscribed []string
	for _, topic := range slices.Sorted(maps.Keys(c.readers)) {
		groups := c.readers[topic]
		subscribed = with(subscribed, groups...)
		if len(groups) == 0 && !c.hasTested(topic, "") {
			all = append(all, Unchecked{Topic: topic, What: Subscription{Topic: topic}.String(), Why: c.whyUntested(topic, "")})
		}
		for _, group := range groups {
			if !c.hasTested(topic, group) {
				what := Subscription{topic, group}.String()
				all = append(all, Unchecked{Topic: topic, Group: group, What: what, Why: c.whyUntested(topic, group)})
			}
		}
	}
	for _, group := range c.groups {
		if !slices.Contains(subscribed, group) && !c.hasTested(c.first.Profile.Input, group) {
			all = append(all, Unchecked{Group: group, What: "the group " + group, Why: "its topics are unknown"})
		}
	}
	return all
}

// uncheckedPrograms returns the consumers that share an input without a group, so that kdrill cannot find the output of each.
func (c coverage) uncheckedPrograms() (all []Unchecked) {
	for _, h := range c.tested {
		topic := h.Profile.Input
		if programs := h.Readers[topic].Programs; len(programs) > 1 {
			why := "they read " + topic + " without a group, and only their common output was followed"
			all = append(all, Unchecked{Topic: topic, What: "each of " + human.And(programs) + " alone", Why: why})
		}
	}
	return all
}

// hasTested reports whether cases have run for a topic and a group, which is empty for any.
func (c coverage) hasTested(topic, group string) bool {
	return slices.ContainsFunc(c.tested, func(h *History) bool {
		return h.Profile.Input == topic && (group == "" || h.Profile.Group == group)
	})
}

func (c coverage) whyUntested(topic, group string) string {
	for _, h := range c.first.Stages {
		if h.Stage.Topic == topic && cmp.Or(h.Stage.Group, group) == group && h.Run.Problem != "" {
			return "kdrill could not follow this stage (" + h.Run.Problem + ")"
		}
	}
	switch {
	case isInternal(topic) || isGokaState(topic):
		return "the topic has the state of a framework"
	case c.hasTested(topic, ""):
		return "the faults were timed for another group: choose it with --group"
	case c.first.isUnusual(topic):
		return "no record passes it without a fault"
	}
	return "no case ran for this stage: check it with --input " + topic
}

// uncheckedInStages returns the limits of further stages that the first one does not have.
func uncheckedInStages(first *History) (all []Unchecked) {
	for _, h := range first.Stages {
		where := " in the stage that reads " + h.Stage.String()
		if h.Profile.NoOrder != "" && first.Profile.NoOrder == "" {
			all = append(all, Unchecked{What: "order" + where, Why: h.Profile.NoOrder})
		}
		if h.Profile.NoDuplicates != "" && first.Profile.NoDuplicates == "" {
			all = append(all, Unchecked{What: "duplicates" + where, Why: h.Profile.NoDuplicates})
		}
	}
	return all
}

// uncheckedFetches returns the groups whose fetches the proxy cannot distinguish from those of another group.
func uncheckedFetches(phases []*evidence) (all []Unchecked) {
	for _, e := range phases {
		at := Subscription{e.history.Profile.Input, e.history.Profile.Group}
		u := Unchecked{Topic: at.Topic, Group: at.Group, What: "a failed fetch of " + at.String()}
		u.Why = "another group has the same client.id, and may have got the error"
		if e.SharesClient && !slices.Contains(all, u) {
			all = append(all, u)
		}
	}
	return all
}

// uncheckedRetries returns the time for which a program has outlasted a refusal.
func uncheckedRetries(phases []*evidence) []Unchecked {
	var times []time.Duration
	for _, e := range phases {
		hasRecovered := len(e.missing()) == 0 && !e.stoppedWorking()
		if e.RefusedFor > 0 && hasRecovered {
			times = append(times, e.RefusedFor)
		}
	}
	if len(times) == 0 {
		return nil
	}
	what := "a write that is refused for more than " + human.Age(slices.Min(times))
	return []Unchecked{{What: what, Why: "the program had not given up by then: --refuse-for changes this time"}}
}

// uncheckedRecords returns the records that have neither arrived nor become part of a finding.
func uncheckedRecords(phases []*evidence) (all []Unchecked) {
	counts := map[string]int{}
	for _, e := range phases {
		for _, r := range e.records {
			if !e.history.isDelivered(r) && !e.reported[r] {
				counts[e.whyUnjudged(r)]++
			}
		}
	}
	for _, why := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, Unchecked{Records: counts[why], What: human.Plural(counts[why], "record"), Why: why})
	}
	return all
}

func (e *evidence) whyUnjudged(r *SentRecord) string {
	switch {
	case !r.isAccepted() && e.history.Profile.Source:
		return "the program did not accept them"
	case r.State == excused && e.owner == 0:
		return "kdrill moved a group past them, to find its output"
	case r.State == excused:
		return "kdrill deleted them unread"
	case e.owner == 0:
		return "they only served to find the field for the tags"
	case e.history.awaitsRetry(r):
		return "they still wait in a retry topic"
	case e.Case == 0:
		return "they did not arrive while the program recovered from " + e.caseName()
	}
	return "they were missing when " + e.caseName() + " ended without a count"
}
