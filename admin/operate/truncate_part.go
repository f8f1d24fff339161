package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/reassign"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// IsPartial reports whether the operation is limited to some partitions, or to the records before an offset or a time.
func (o TruncateTopics) IsPartial() bool { return len(o.Partitions) > 0 || o.hasLimit() }

func (o TruncateTopics) hasLimit() bool { return o.BeforeOffset != nil || !o.Before.IsZero() }

// Check returns an error if the limits are invalid in every cluster. In Kafka's requests, a negative offset or time stands for the end.
func (o TruncateTopics) Check(now time.Time) error {
	switch {
	case o.BeforeOffset != nil && !o.Before.IsZero():
		return errors.New("--before-offset and --before are two limits: choose one")
	case len(o.Topics) > 1 && (len(o.Partitions) > 0 || o.BeforeOffset != nil):
		return errors.New("--partition and --before-offset need a single topic: run the command for each topic")
	case o.BeforeOffset != nil && *o.BeforeOffset < 0:
		return fmt.Errorf("--before-offset %d: an offset cannot be negative", *o.BeforeOffset)
	case o.Before.After(now):
		return fmt.Errorf("--before: %s is in the future, so all records would be deleted: check the date and the time zone", o.when())
	case !o.Before.IsZero() && o.Before.UnixMilli() < 0:
		return fmt.Errorf("--before: %s is before 1970, where Kafka's timestamps begin: check the year", o.when())
	}
	return nil
}

func (o TruncateTopics) when() string { return o.Before.Format(time.DateTime + " MST") }

// cut is the part of a partition that a truncation deletes.
type cut struct {
	admin.TopicPartition
	leader          int32
	start, to, end  int64 // the offsets from start up to, but without, to are deleted
	isCompacted     bool
	openTransaction int64 // the last stable offset
}

// findCuts returns a cut for each partition that loses records.
func (o TruncateTopics) findCuts(ctx context.Context, c *kclient.Client, s *admin.Snapshot) (cuts []cut, err error) {
	if err := o.Check(time.Now()); err != nil {
		return nil, err
	}
	for _, name := range o.Topics {
		t, exists := s.Topic(name)
		if !exists {
			return nil, kclient.NoTopic(s, name)
		}
		some, err := o.cutsIn(t)
		if err != nil {
			return nil, fmt.Errorf("truncate topic %s: %w", name, err)
		}
		cuts = append(cuts, some...)
	}

	if err := o.askLeaders(ctx, c, cuts); err != nil {
		return nil, err
	}
	cuts = slices.DeleteFunc(cuts, func(c cut) bool { return c.to <= c.start })
	if i := slices.IndexFunc(cuts, cut.splitsTransaction); i >= 0 && o.hasLimit() {
		const text = "nothing was deleted, because %s has an open transaction from offset %d, which would lose records and could still " +
			"commit: wait until it ends, or choose an earlier limit"
		return nil, fmt.Errorf(text, cuts[i].TopicPartition, cuts[i].openTransaction)
	}
	return cuts, nil
}

func (c cut) splitsTransaction() bool { return c.to > c.openTransaction }

// cutsIn returns the chosen partitions of a topic. Their cuts do not respect the time yet.
func (o TruncateTopics) cutsIn(t *admin.Topic) (cuts []cut, err error) {
	for _, id := range o.Partitions {
		if !slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return p.ID == id }) {
			return nil, reassign.NoSuchPartition(admin.TopicPartition{Topic: t.Name, Partition: id})
		}
	}
	if o.BeforeOffset != nil && len(o.Partitions) == 0 && len(t.Partitions) > 1 {
		return nil, fmt.Errorf("each of its %d partitions has its own offsets: name the partitions with --partition", len(t.Partitions))
	}

	for _, p := range t.Partitions {
		at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
		to := *cmp.Or(o.BeforeOffset, &p.End)
		switch {
		case len(o.Partitions) > 0 && !slices.Contains(o.Partitions, p.ID):
			continue
		case p.Offline():
			return nil, noLeader(t.Name, p.ID)
		case p.Start < 0 || p.End < 0:
			return nil, fmt.Errorf("could not read the offsets of %s from its leader: try again", at)
		case to > p.End:
			return nil, fmt.Errorf("--before-offset %d is beyond the end of %s, which is offset %d: nothing was deleted", to, at, p.End)
		}
		cuts = append(cuts, cut{TopicPartition: at, leader: p.Leader, start: p.Start, to: to, end: p.End, isCompacted: t.IsCompacted()})
	}
	return cuts, nil
}

// askLeaders adds the open transactions to cuts, and ends each cut at the first record that is not before the time. Timestamps may be
// out of order, but all records before that one are older. The ends were read earlier, so a record that arrives meanwhile stays, too.
func (o TruncateTopics) askLeaders(ctx context.Context, c *kclient.Client, cuts []cut) (failure error) {
	byLeader := map[int32][]admin.TopicPartition{}
	for _, one := range cuts {
		byLeader[one.leader] = append(byLeader[one.leader], one.TopicPartition)
	}
	var mu sync.Mutex
	var asking background.Group
	ask := func(q listoffsets.Query) map[admin.TopicPartition]int64 {
		offsets := map[admin.TopicPartition]int64{}
		for leader, partitions := range byLeader {
			asking.Go(func() {
				found, err := offsetsAt(ctx, c, leader, partitions, q)
				mu.Lock()
				defer mu.Unlock()
				maps.Copy(offsets, found)
				failure = cmp.Or(failure, err)
			})
		}
		return offsets
	}

	var firstKept map[admin.TopicPartition]int64
	stable := ask(listoffsets.Query{Time: listoffsets.Latest, Committed: true})
	if !o.Before.IsZero() {
		firstKept = ask(listoffsets.Query{Time: o.Before.UnixMilli()})
	}
	asking.Wait()
	for i := range cuts {
		one := &cuts[i]
		one.openTransaction = stable[one.TopicPartition]
		if offset, isRead := firstKept[one.TopicPartition]; isRead && offset >= 0 {
			one.to = min(one.to, offset)
		}
	}
	return failure
}

// offsetsAt returns an error unless a leader answers a query for all partitions.
func offsetsAt(
	ctx context.Context, c *kclient.Client, leader int32, partitions []admin.TopicPartition, q listoffsets.Query,
) (map[admin.TopicPartition]int64, error) {
	q.Partitions = slices.Values(partitions)
	results, err := q.Read(ctx, func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
		return c.AtLeader(ctx, leader, req)
	})
	offsets := map[admin.TopicPartition]int64{}
	for r := range results.All {
		offsets[r.TopicPartition] = r.Offset
		err = cmp.Or(err, kclient.Permission(kerr.ErrorForCode(r.ErrorCode), int16(kmsg.ListOffsets), r.Topic))
	}
	if err == nil && len(offsets) < len(partitions) {
		err = kclient.ErrEmptyAnswer
	}
	if err != nil {
		return nil, fmt.Errorf("nothing was deleted, because the offsets at %s could not be read: %w", admin.NodeName(leader), err)
	}
	return offsets, nil
}

// planPart is the plan of a partial truncation. Without groups in the interest, only its bound operation is of use.
func (o TruncateTopics) planPart(ctx context.Context, c *kclient.Client, interest interests.Interest) (plan Plan, err error) {
	s, err := readSnapshot(ctx, c, o, interest)
	if err != nil {
		return plan, err
	}
	if o.cuts, err = o.findCuts(ctx, c, s); err != nil {
		return plan, err
	}

	o.ends = map[string]map[int32]int64{}
	for _, one := range o.cuts {
		if o.ends[one.Topic] == nil {
			t, _ := s.Topic(one.Topic)
			o.ends[t.Name] = map[int32]int64{}
			plan.basis.noteTopic(t.Name, t.ID)
		}
		o.ends[one.Topic][one.Partition] = one.to
		plan.basis.count(one.String(), one.to-one.start, true)
		plan.Changes = append(plan.Changes, Change{
			What: "start of " + one.String(), Before: human.Count(one.start), After: human.Count(one.to),
			Effect: "deletes " + countCuts(one) + ", keeps " + human.AtMostIf(one.end-one.to, one.isCompacted),
		})
	}
	o.compacted = maps.Clone(o.compacted)
	maps.DeleteFunc(o.compacted, func(name string, _ map[string]string) bool {
		return o.ends[name] == nil && !slices.Contains(o.unrestored, name)
	})

	if len(o.cuts) > 0 {
		o.describeCuts(&plan, s)
	}
	o.describeCompacted(&plan)
	plan.basis.facts, plan.basis.bound = o.Topics, o
	plan.basis.whenBusy = "Records are still being written: those that arrive from now on stay."
	return plan, nil
}

func countCuts(cuts ...cut) string {
	var records int64
	for _, c := range cuts {
		records += c.to - c.start
	}
	return human.Records(records, slices.ContainsFunc(cuts, func(c cut) bool { return c.isCompacted }))
}

func (o TruncateTopics) describeCuts(plan *Plan, s *admin.Snapshot) {
	topics := slices.Sorted(maps.Keys(o.ends))
	plan.alert(stateLoss(s, topics...)...)
	plan.note("This permanently deletes " + countCuts(o.cuts...) + " in " + human.Plural(len(o.cuts), "partition") + ".")
	if !o.Before.IsZero() {
		plan.note("Each partition keeps its first record at or after " + o.when() + ", and all later offsets, even with older timestamps.")
	}
	if compacted := slices.DeleteFunc(topics, func(name string) bool { return o.compacted[name] == nil }); len(compacted) > 0 {
		plan.harm(LosesData, "In "+human.Some(compacted, 5)+", a key disappears if its latest value is among the deleted records.")
	}
	if i := slices.IndexFunc(o.cuts, cut.splitsTransaction); i >= 0 {
		plan.harm(LosesData, "An open transaction in "+o.cuts[i].String()+" loses records, and can still commit.")
	}

	var unread []string
	for i := range s.Groups {
		g := &s.Groups[i]
		if missed, records := unreadCuts(g, o.cuts); records > 0 {
			plan.basis.count("group "+g.ID, records, true)
			unread = append(unread, g.ID+" ("+countCuts(missed...)+")")
		}
	}
	if len(unread) > 0 {
		plan.harm(LosesData, "This deletes records that were not read by "+human.And(unread)+".")
	}
	if why := whyGroupsUnknown(s); why != "" {
		plan.harm(Unexamined, "It is unknown whether all groups have read these records: "+why+".")
	} else if len(unread) == 0 {
		plan.note("No consumer group has these records still to read.")
	}
}

// unreadCuts returns the parts of cuts that a group has not read. A group of the topic has read nothing of a partition without a commit.
func unreadCuts(g *admin.Group, cuts []cut) (unread []cut, records int64) {
	var topic string
	var isReader bool
	committed := map[int32]int64{}
	for _, c := range cuts {
		if c.Topic != topic {
			isReading, hasOffsets := usageOf(g, c.Topic)
			topic, isReader = c.Topic, isReading || hasOffsets
			clear(committed)
			for _, p := range g.Of(topic) {
				committed[p.Partition] = p.Committed
			}
		}
		if c.start = max(c.start, committed[c.Partition]); isReader && c.start < c.to {
			unread, records = append(unread, c), records+c.to-c.start
		}
	}
	return unread, records
}

// describePart returns the result of a partial truncation.
func (o TruncateTopics) describePart() string {
	names := human.Some(o.Topics, 5)
	if len(o.Partitions) > 0 {
		names = Place{Topic: o.Topics[0], Partitions: o.Partitions}.String()
	}
	switch done := "Deleted " + countCuts(o.cuts...) + " of " + names; {
	case len(o.cuts) == 0 && !o.Before.IsZero():
		return "Nothing was deleted: no partition of " + names + " begins with a record before " + o.when() + "."
	case len(o.cuts) == 0:
		return "Nothing was deleted: " + names + " has no such records."
	case !o.Before.IsZero():
		return done + ", up to the first record at or after " + o.when() + " in each partition."
	case o.BeforeOffset != nil:
		return fmt.Sprintf("%s, before offset %d.", done, *o.BeforeOffset)
	default:
		return done + "."
	}
}
