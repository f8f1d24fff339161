package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/admin/security/access"
	"kdrill/internal/shell"
)

// Sentences for [journal.Entry.Lasting].
const (
	lastingSecret     = "Passwords and sensitive configs are not saved."
	lastingUnread     = "Its old values could not be read."
	lastingPartitions = "Kafka cannot remove partitions."
)

// applyRecorded makes a change between two writes of its entry. Before the change, the entry has the values of the plan. Afterwards,
// it has those that the operation has really replaced, if that knows better.
func applyRecorded(ctx context.Context, j *journal.Journal, o Operation, plan Plan, c change) (Result, error) {
	entry, isRecorded := entryOf(o, plan)
	if !isRecorded {
		return c.apply(ctx)
	}
	pending, unsaved := j.Begin(entry)
	if undo, _ := o.(Undo); unsaved != nil && undo.IsLast {
		const text = "nothing was undone, because the journal may lack later changes (name this one with %s): %w"
		return Result{}, fmt.Errorf(text, undo.Line(), unsaved)
	}

	result, err := c.apply(ctx)
	switch {
	case unsaved != nil:
	case errors.Is(err, ErrChanged), kclient.Denied(err) && len(plan.Changes) == 1:
		_ = pending.Drop() // or else it stays as unfinished
	default:
		_, isUnfinished := errors.AsType[Unfinished](err)
		pending.Failed = err != nil && !isUnfinished
		if result.isExact {
			pending.Values = exactValues(pending.Values, result.values, pending.Failed)
			pending.Lasting = plan.lasting
		}
		unsaved = pending.End()
		result.IsUndoable = unsaved == nil && len(pending.Values) > 0 && pending.Lasting == ""
	}
	if unsaved != nil && !entry.IsFinal() {
		result.Warning = "This change cannot be undone, because the journal could not be written: " + unsaved.Error() + "."
		result.Warning += " A later kdrill undo would take back the change before this one."
	}
	return result, err
}

// exactValues keeps the other planned values after a failure, because a request without a response may have worked.
func exactValues(planned, exact []journal.Value, hasFailed bool) []journal.Value {
	if !hasFailed {
		return exact
	}
	known := byKey(exact)
	return append(exact, slices.DeleteFunc(slices.Clone(planned), func(v journal.Value) bool { return known[v.Key] != nil })...)
}

func byKey(values []journal.Value) map[journal.Key]*journal.Value {
	all := make(map[journal.Key]*journal.Value, len(values))
	for i := range values {
		all[values[i].Key] = &values[i]
	}
	return all
}

// entryOf returns the entry of an operation, unless it only writes records, or steers a move that has its entry.
func entryOf(o Operation, plan Plan) (e journal.Entry, isRecorded bool) {
	e = journal.Entry{Command: RecordedLine(o), Values: plan.values, Lasting: plan.lasting}
	switch o := o.(type) {
	case Produce, CopyRecords:
		return e, false
	case VerifyMoves:
		return e, len(e.Values) > 0
	case Amend:
		_, steers := o.Amendment.(reassign.Steering)
		e.Lasting = lastingEffect(o)
		return e, !steers
	case Mover:
		if _, retires := o.Work.(reassign.Retirement); retires {
			e.Lasting = "To end a retirement, run kdrill broker retire with --cancel, and then kdrill topic move --back."
			return e, true
		}
		request, _ := o.Work.(reassign.Request)
		e.IsMove = true
		return e, !request.Continue
	case Undo:
		e.Undoes, e.IsMove = o.Entry.ID, o.Entry.IsMove && len(plan.Changes) > 0
	case ResetOffsets, SkipRecord, DeleteOffsets, DeleteGroups, AlterConfigs, AlterTopic, AlterTopics, AddACLs, DeleteACLs, AlterQuota,
		ElectAway:
		if plan.isUnread {
			e.Lasting = lastingUnread
		}
	default:
		if len(plan.Changes) > 0 || plan.isUnread {
			e.Lasting = lastingEffect(o)
		}
	}
	return e, true
}

// lastingEffect returns why an operation without an inverse cannot be undone.
func lastingEffect(o Operation) string {
	switch line := o.Line(); {
	case line.Runs("kdrill topic delete", "kdrill topic truncate"):
		return "Deleted records are gone."
	case line.Runs("kdrill topic create"):
		return "A new topic may have records by now, so only kdrill topic delete deletes it."
	case line.Runs("kdrill topic alter"):
		return lastingPartitions
	case line.Runs("kdrill user"):
		return lastingSecret
	}
	return "The journal has no old values for this kind of change."
}

// RecordedLine returns the command of an operation as the journal has it: without data that may be a secret.
func RecordedLine(o Operation) string {
	switch o := o.(type) {
	case CreateZnode:
		return shell.Command("kdrill znode create", o.Path).String()
	case SetZnode:
		return shell.Command("kdrill znode set", o.Path).String()
	case AlterConnector:
		return shell.Command("kdrill connector alter", o.Name).String()
	case AlterConfigs:
		if o.Set = maps.Clone(o.Set); o.AllowsUnknown { // a plugin's config may be a secret under any name
			for name := range o.Set {
				o.Set[name] = "SECRET"
			}
		}
		return o.Line().String()
	}
	return o.Line().String()
}

// addLasting notes a part of a plan that cannot be undone.
func (p *Plan) addLasting(text string) { p.lasting = cmp.Or(p.lasting, text) }

// recordOthers takes the values of another plan.
func (p *Plan) recordOthers(other Plan) {
	p.values = append(p.values, other.values...)
	p.addLasting(other.lasting)
}

// recordConfig notes the change of a config. after is nil if the config is removed.
func (p *Plan) recordConfig(o AlterConfigs, name string, before present, after *string) {
	switch {
	case IsSecretConfig(name) || before.isSensitive:
		p.addLasting(lastingSecret)
	case before.isUnknown():
		p.addLasting(lastingUnread)
	default:
		v := journal.Value{Key: journal.Key{Kind: journal.Config, Topic: o.Topic, Broker: o.Broker, Group: o.Group, Name: name}, New: after}
		if v.TopicID = before.topicID; before.own {
			v.Old = &before.value
		}
		p.values = append(p.values, v)
	}
}

// recordRules notes rules that are added or deleted.
func (p *Plan) recordRules(rules []access.Rule, areAdded bool) {
	for _, r := range rules {
		v := journal.Value{Key: journal.Key{Kind: journal.Rule, Rule: r}, Old: new("in force")}
		if areAdded {
			v.Old, v.New = nil, v.Old
		}
		p.values = append(p.values, v)
	}
}

// offsetValues returns the values that moves replace in a group, which need not exist.
func offsetValues(s *admin.Snapshot, group string, isShare bool, moves ...move) (values []journal.Value) {
	text := func(offset int64) *string {
		if offset < 0 {
			return nil
		}
		return new(strconv.FormatInt(offset, 10))
	}
	_, exists := s.Group(group)
	for _, m := range moves {
		t, hasTopic := s.Topic(m.Topic)
		if m.stays() {
			continue
		}
		v := journal.Value{Key: journal.Key{Kind: journal.Offset, Group: group, Topic: m.Topic, Partition: m.Partition}}
		v.Old, v.New, v.IsShare, v.IsNewGroup = text(m.from), text(m.to), isShare, !exists
		if hasTopic {
			v.TopicID = t.ID
		}
		values = append(values, v)
	}
	return values
}

// removedOffsets returns the values of offsets that are deleted. Those of deleted topics cannot be committed again.
func removedOffsets(s *admin.Snapshot, g *admin.Group, rows []admin.GroupLag) []journal.Value {
	var moves []move
	for _, p := range rows {
		if p.Committed >= 0 && !p.Gone {
			moves = append(moves, move{TopicPartition: p.At(), from: p.Committed, to: noOffset})
		}
	}
	return offsetValues(s, g.ID, g.Type == admin.Share, moves...)
}

// recordOrder notes a new order of the replicas of a partition.
func (p *Plan) recordOrder(s *admin.Snapshot, r reassign.Reassignment) {
	t, _ := s.Topic(r.Topic)
	key := journal.Key{Kind: journal.Replicas, Topic: r.Topic, Partition: r.Partition}
	p.values = append(p.values, journal.Value{Key: key, Old: new(admin.IDs(r.From)), New: new(admin.IDs(r.To)), TopicID: t.ID})
}
