package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/journal"
	"kdrill/admin/reassign"
	"kdrill/admin/security/access"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// inverse collects the operations that set old values.
type inverse struct {
	offsets restoreOffsets
	configs map[journal.Key]*AlterConfigs // by owner
	owners  []journal.Key                 // in their order
	quota   AlterQuota                    // a change has one client
	added   []access.Rule
	deleted []access.Rule
	order   restoreOrder
}

// inverseOf returns the operations that set the old values. Rules are added before others are deleted.
func inverseOf(values []journal.Value) (parts []Operation, err error) {
	in := inverse{
		offsets: restoreOffsets{saved: SavedOffsets{}}, configs: map[journal.Key]*AlterConfigs{},
		quota: AlterQuota{Set: map[string]float64{}},
	}
	for _, v := range values {
		if err := in.add(v); err != nil {
			return nil, err
		}
	}

	addIf := func(isNeeded bool, part Operation) {
		if isNeeded {
			parts = append(parts, part)
		}
	}
	parts = in.configParts()
	addIf(len(in.offsets.saved) > 0, in.offsets)
	addIf(len(in.quota.Set)+len(in.quota.Remove) > 0, in.quota)
	addIf(len(in.deleted) > 0, AddACLs{rules: in.deleted})
	addIf(len(in.added) > 0, DeleteACLs{rules: in.added})
	addIf(len(in.order.wanted) > 0, in.order)
	return parts, nil
}

func (in *inverse) add(v journal.Value) (err error) {
	switch {
	case v.Kind == journal.Offset:
		err = in.offsets.add(v)
	case v.Kind == journal.Config:
		in.addConfig(v)
	case v.Kind == journal.Rule && v.Old == nil:
		in.added = append(in.added, v.Rule)
	case v.Kind == journal.Rule:
		in.deleted = append(in.deleted, v.Rule)
	case v.Kind == journal.Quota && v.Old == nil:
		in.quota.Of, in.quota.Remove = v.Client, append(in.quota.Remove, v.Name)
	case v.Kind == journal.Quota:
		in.quota.Of = v.Client
		in.quota.Set[v.Name], err = strconv.ParseFloat(*v.Old, 64)
	case v.Kind == journal.Replicas && v.Old != nil:
		r := reassign.Reassignment{TopicPartition: v.At()}
		r.To, err = reassign.ReadBrokers(*v.Old)
		in.order.wanted = append(in.order.wanted, r)
	default:
		err = fmt.Errorf("it has a value of the unknown kind %q", v.Kind)
	}
	return err
}

func (in *inverse) addConfig(v journal.Value) {
	owner := journal.Key{Topic: v.Topic, Broker: v.Broker, Group: v.Group}
	if in.configs[owner] == nil {
		in.configs[owner] = &AlterConfigs{Topic: v.Topic, Broker: v.Broker, Group: v.Group, Set: map[string]string{}, isUndo: true}
		in.owners = append(in.owners, owner)
	}
	if o := in.configs[owner]; v.Old == nil {
		o.Unset = append(o.Unset, v.Name)
	} else {
		o.Set[v.Name] = *v.Old
	}
}

// configParts joins the topics that get the same values, so that the requests do not grow with the topics.
func (in *inverse) configParts() (parts []Operation) {
	places := map[string]int{}
	for _, owner := range in.owners {
		o := *in.configs[owner]
		values := fmt.Sprintf("%q %q", o.Set, o.Unset)
		i, isShared := places[values]
		if o.Topic == "" || !isShared {
			if parts = append(parts, o); o.Topic != "" {
				places[values] = len(parts) - 1
			}
			continue
		}
		many, isJoined := parts[i].(AlterTopics)
		if !isJoined {
			many = AlterTopics{Topics: []string{parts[i].(AlterConfigs).Topic}, Set: o.Set, Unset: o.Unset, isUndo: true}
		}
		many.Topics = append(many.Topics, o.Topic)
		parts[i] = many
	}
	return parts
}

// restoreOffsets is the part of an [Undo] that commits old offsets. It deletes the groups that the change has created.
type restoreOffsets struct {
	saved   SavedOffsets
	created []string

	reset     Operation // bound to the plan; nil if there is nothing to commit
	obsolete  []string  // the groups to delete
	isInexact bool      // a log no longer has an old offset
}

func (o *restoreOffsets) add(v journal.Value) (err error) {
	if o.saved[v.Group] == nil {
		o.saved[v.Group] = &savedGroup{offsets: map[admin.TopicPartition]int64{}, isShare: v.IsShare}
		if v.IsNewGroup {
			o.created = append(o.created, v.Group)
		}
	}
	offset := int64(noOffset)
	if v.Old != nil {
		offset, err = strconv.ParseInt(*v.Old, 10, 64)
	}
	o.saved[v.Group].offsets[v.At()] = offset
	return err
}

// Line implements Operation.
func (restoreOffsets) Line() shell.Line { return shell.Command("kdrill undo") }

// prepare implements Operation. Beside an error about members, its plan has the current offsets.
func (o restoreOffsets) prepare(ctx context.Context, env Env) (Plan, error) {
	reset := ResetOffsets{Groups: slices.Sorted(maps.Keys(o.saved)), To: o.saved.Target("the journal")}
	s, err := readSnapshot(ctx, env.Client, reset, reset.interest())
	if err != nil {
		return Plan{}, err
	}
	reset.noteAbsentGroups(ctx, env.Client, s)
	for _, topic := range o.saved.Topics(reset.Groups) {
		if _, exists := s.Topic(topic); !exists {
			return Plan{}, fmt.Errorf("nothing was undone, because topic %s was deleted, or you are not allowed to see it", topic)
		}
	}

	plan, err := reset.Plan(s)
	if err != nil {
		reset.isExport = true
		running, _ := reset.Plan(s)
		return Plan{values: running.values}, err
	}
	bound := plan.basis.bound.(ResetOffsets)
	for group, moves := range bound.planned {
		isMissed := func(m move) bool { return m.to != o.saved[group].offsets[m.TopicPartition] }
		o.isInexact = o.isInexact || slices.ContainsFunc(moves, isMissed)
	}
	o.obsolete = slices.DeleteFunc(slices.Clone(o.created), func(group string) bool { return !o.hasOnlyOwnOffsets(s, group) })
	for _, group := range o.obsolete {
		plan.Changes = append(plan.Changes, Change{What: "group " + groupWord(group), Before: "created by the change", After: "deleted"})
	}
	bound.Groups = slices.DeleteFunc(bound.Groups, func(group string) bool { return slices.Contains(o.obsolete, group) })
	if len(bound.Groups) > 0 {
		o.reset = bound
	}
	plan.basis.bound = o
	return plan, nil
}

// hasOnlyOwnOffsets reports whether a group exists, and certainly has no offsets but those of the change.
func (o restoreOffsets) hasOnlyOwnOffsets(s *admin.Snapshot, group string) bool {
	g, exists := s.Group(group)
	return exists && !s.MayHide(admin.HiddenTopics) && !slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool {
		_, isOwn := o.saved[group].offsets[p.At()]
		return !isOwn && p.Committed >= 0
	})
}

// apply implements Operation.
func (o restoreOffsets) apply(ctx context.Context, env Env) (restored Result, err error) {
	if o.reset != nil {
		if restored, err = o.reset.apply(ctx, env); err != nil {
			return Result{}, err
		}
	}
	var deleted Result
	if len(o.obsolete) > 0 {
		if deleted, err = (DeleteGroups{o.obsolete}).apply(ctx, env); err != nil {
			return Result{}, err
		}
	}
	if o.isInexact {
		const text = "A log no longer has an earlier offset, so its group has the nearest one."
		return Result{}, Unfinished(sentences(text, deleted.Done))
	}
	return Result{Done: sentences(describeRestored(restored.Offsets), deleted.Done)}, nil
}

func describeRestored(changes []OffsetChange) string {
	groups := slices.CompactFunc(slices.Clone(changes), func(a, b OffsetChange) bool { return a.Group == b.Group })
	partitions := " earlier offsets in " + human.Plural(len(changes), "partition") + "."
	switch {
	case len(groups) == 0:
		return ""
	case !slices.ContainsFunc(changes, func(c OffsetChange) bool { return c.New != noOffset }):
		return "Offsets removed again in " + human.Plural(len(changes), "partition") + "."
	case len(groups) == 1:
		return "Group " + groupWord(groups[0].Group) + " has its" + partitions
	}
	return human.Plural(len(groups), "group") + " have their" + partitions
}

// restoreOrder is the part of an [Undo] that gives replicas their old order, and elects the first ones.
type restoreOrder struct {
	wanted    []reassign.Reassignment
	electable kadm.TopicsSet
	behind    int // partitions whose first replica is not in sync
}

// Line implements Operation.
func (restoreOrder) Line() shell.Line { return shell.Command("kdrill undo") }

// prepare implements Operation.
func (o restoreOrder) prepare(ctx context.Context, env Env) (Plan, error) {
	return planChecked(ctx, env.Client, o, interests.Interest{}, ElectAway{}.askBrokers)
}

// Plan returns the plan for a snapshot. It leaves out deleted topics.
func (o restoreOrder) Plan(s *admin.Snapshot) (plan Plan, err error) {
	bound := restoreOrder{electable: kadm.TopicsSet{}}
	for _, r := range o.wanted {
		p, exists := s.Partition(r.TopicPartition)
		if !exists || slices.Equal(p.Replicas, r.To) {
			continue
		}
		if len(r.To) == 0 {
			return Plan{}, errors.New("the journal has no replicas for " + r.String())
		}
		r.From = p.Replicas
		change := Change{What: "replicas of " + r.String(), Before: admin.IDs(r.From), After: admin.IDs(r.To)}
		if first := r.To[0]; !slices.Contains(p.ISR, first) || !s.Serves(first) {
			bound.behind++
		} else if p.Leader != first {
			bound.electable.Add(r.Topic, r.Partition)
			change.Effect = admin.NodeName(first) + " leads"
		}
		plan.Changes = append(plan.Changes, change)
		plan.recordOrder(s, r)
		bound.wanted = append(bound.wanted, r)
	}
	plan.alertOf(reassign.DescribeOutage(s))
	plan.note("No data is copied.")
	plan.basis.bound = bound
	return plan, nil
}

// apply implements Operation. It returns when the brokers report the new leaders.
func (o restoreOrder) apply(ctx context.Context, env Env) (Result, error) {
	if err := Executor(env.Client).Reorder(ctx, o.wanted); err != nil {
		return Result{}, fmt.Errorf("restore the order of the replicas: %w", err)
	}
	done := "The replicas of " + human.Plural(len(o.wanted), "partition") + " have their earlier order."
	if len(o.electable) > 0 {
		isFirst := func(p *partitionState) bool { return len(p.Replicas) > 0 && p.Leader == p.Replicas[0] }
		if err := electAndWait(ctx, env.Client, kadm.ElectPreferredReplica, o.electable, isFirst); err != nil {
			return Result{}, Unfinished(fmt.Sprintf("%s The election failed (kdrill elect repeats it): %v", done, err))
		}
	}
	if o.behind > 0 {
		const text = "%s The first replica of %s is not in sync: once it is, kdrill elect makes it the leader."
		return Result{}, Unfinished(fmt.Sprintf(text, done, human.Plural(o.behind, "partition")))
	}
	return Result{Done: done + " The first ones lead."}, nil
}
