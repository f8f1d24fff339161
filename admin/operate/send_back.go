package operate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/internal/human"
)

// mostOrigins is the number of topics that the question before sending back can name on a small screen.
const mostOrigins = 12

// isInternal recognises the topics in which Kafka, registries, Kafka Connect and Kafka Streams keep their state, by their usual names.
func isInternal(topic string) bool {
	ends := func(suffix string) bool { return strings.HasSuffix(topic, suffix) }
	ofConnect := strings.Contains(topic, "connect") && slices.ContainsFunc([]string{"configs", "offsets", "status", "statuses"}, ends)
	return strings.HasPrefix(topic, "_") || ofConnect || ends("-changelog")
}

// checkOrigin returns an error if dead letters may not go to the topic that their headers name.
func (o CopyRecords) checkOrigin(topic string) error {
	switch {
	case (CreateTopic{Topic: topic}).Check() != nil && !isInternal(topic):
		return refuseOrigin(topic, "is no valid name")
	case isInternal(topic):
		return refuseOrigin(topic, "is an internal topic")
	case topic == o.From:
		return refuseOrigin(topic, "is its own topic")
	}
	return nil
}

func refuseOrigin(topic, why string) error {
	const longestName = 249
	name := records.Literal(topic[:min(len(topic), longestName)])
	return fmt.Errorf("a dead letter names the origin %s, which %s: leave it out with the filter $origin != %s", name, why, name)
}

// countBack reads all dead letters that would be sent back, so that no target is missing in the plan.
func (o CopyRecords) countBack(ctx context.Context, c *kclient.Client, lost func(string)) (records.Copied, error) {
	counter, spec, err := o.parse(time.Now())
	if err != nil {
		return records.Copied{}, err
	}
	tail, err := recordio.Tail(c, spec)
	if err != nil {
		return records.Copied{}, err
	}
	tail.Lost = lost
	origins := 0
	counter.Ready = func(_ context.Context, topic string, _ int) (bool, error) {
		if origins++; origins > mostOrigins {
			return false, fmt.Errorf(`the dead letters name more than %d topics: add a filter such as $origin == "orders"`, mostOrigins)
		}
		return true, o.checkOrigin(topic)
	}
	return counter.Run(ctx, tail, nil, func(records.Copied, records.Progress) {})
}

// UnknownMatches is the error of a plan that has found no dead letter, but could not examine all.
type UnknownMatches struct{ Reasons Notices }

func (e UnknownMatches) Error() string {
	return "no examined dead letter matches: " + e.Reasons.String()
}

// planBack returns a plan that is bound to the dead letters that it has counted.
func (o CopyRecords) planBack(ctx context.Context, c *kclient.Client) (Plan, error) {
	var notices Notices
	found, err := o.countBack(ctx, c, notices.Add)
	notices = append(notices, found.Unexamined...)
	if err == nil && found.Count() == 0 && len(found.Unexamined) > 0 { // "nothing to change" would be a guess
		return Plan{}, UnknownMatches{notices}
	}
	if err == nil && found.Count() == 0 && found.Left > 0 {
		return Plan{}, o.LeftOut(found)
	}
	if err != nil || found.Count() == 0 {
		return planNoting(notices.String()), err
	}
	s, err := observe.Once(ctx, c, interests.Interest{Groups: true})
	if err != nil {
		return Plan{}, err
	}
	var plan Plan
	origins := slices.Sorted(maps.Keys(found.Records))
	for _, name := range origins {
		topic, ok := s.Topic(name)
		if !ok || topic.Internal {
			return Plan{}, refuseOrigin(name, "is missing or internal")
		}
		plan.basis.noteTopic(name, topic.ID)
		count := human.Plural(int(found.Records[name]), "record")
		plan.Changes = append(plan.Changes, Change{What: "topic " + name, After: "gets " + count})
	}
	for _, name := range origins {
		target := readCleanup(ctx, c, name)
		plan.alert(target.compactionWarning(), target.retentionWarning(found.Oldest[name], time.Now()), target.unknown())
	}
	plan.alertOf(o.resumeWarning())
	plan.warn(warnOfRereading(s, origins)...)
	plan.note("The headers about the failure are removed. The dead letters stay in " + o.From + ".")
	if found.Left > 0 {
		plan.note("Left out: " + human.Plural(int(found.Left), "record") + ", because " + o.WhyLeft(found) + ".")
	}
	plan.basis.facts = []string{fmt.Sprint(plan.Changes), plan.Cost()} // the notices also count the records after the end
	plan.warnOf(notices.String())
	o.until = found.At
	plan.basis.bound = o
	return plan, nil
}

func (o CopyRecords) resumeWarning() string {
	if rest, err := records.ParseRest(o.Resume); err != nil || rest.Until != nil {
		return ""
	}
	return "This --resume has no end, so it includes dead letters that have failed again since the first run."
}

func warnOfRereading(s *admin.Snapshot, topics []string) []Consequence {
	var groups []string
	isComplete := !s.GroupsAt.IsZero()
	for what := range s.Unread {
		isComplete = isComplete && !strings.Contains(what, "group")
	}
	for _, g := range s.Groups {
		isComplete = isComplete && g.Error == ""
		if slices.ContainsFunc(topics, func(topic string) bool { return len(g.Of(topic)) > 0 }) {
			groups = append(groups, g.ID)
		}
	}

	readers := Consequence{Text: "No visible group reads " + human.And(topics) + "."}
	if len(groups) > 0 {
		text := fmt.Sprintf("These groups will read them again in %s: %s.", human.And(topics), human.And(groups))
		readers = Consequence{Text: text, Kind: "groups will read them again", Names: groups}
	}
	if !isComplete {
		return []Consequence{readers, {Text: "Some groups could not be examined."}}
	}
	return []Consequence{readers}
}
