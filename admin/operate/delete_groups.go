package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// DeleteGroups deletes groups and their committed offsets. Their members must be stopped first.
type DeleteGroups struct{ Groups []string }

// Line implements Operation.
func (o DeleteGroups) Line() shell.Line {
	return shell.Command("kdrill group delete", o.Groups...)
}

func (o DeleteGroups) interest() interests.Interest { return interestIn(o.Groups) }

func interestIn(groups []string) interests.Interest {
	if len(groups) == 1 && groups[0] != "" { // an interest cannot name the group with the empty name
		return interests.Interest{Group: groups[0], Readers: true}
	}
	return interests.Interest{Groups: true, Readers: true}
}

// prepare implements Operation.
func (o DeleteGroups) prepare(ctx context.Context, env Env) (Plan, error) {
	return planWithoutOffsets(ctx, env.Client, o, o.Groups...)
}

// Plan returns the plan for a snapshot.
func (o DeleteGroups) Plan(s *admin.Snapshot) (Plan, error) {
	plan := Plan{subjects: Subjects{Columns: []Column{{Title: "group", Kind: tabular.Name, Fill: true}, {Title: "loses"}}}}
	plan.note("If a consumer joins the group again, auto.offset.reset decides where it starts.")
	for _, name := range o.Groups {
		if s != nil && s.OtherGroups[name] != "" { // the coordinator refuses if it has members
			plan.Changes = append(plan.Changes, Change{What: "group " + name, Before: "protocol type " + s.OtherGroups[name], After: "deleted"})
			plan.subjects.add(0, name, "protocol type "+s.OtherGroups[name])
			plan.addLasting("Only the offsets of consumer groups are saved.")
			continue
		}
		g, err := stopped(s, name)
		if err != nil {
			return Plan{}, err
		}
		plan.values = append(plan.values, removedOffsets(s, g, g.Partitions)...)
		standalone := warnOfStandalone(s, name)
		plan.alert(standalone)
		if !isContested(g) {
			for _, p := range g.Partitions {
				plan.basis.ids = append(plan.basis.ids, fmt.Sprint(p.Topic, "/", p.Partition, " ", p.Committed))
			}
		}
		offsets := "offsets in " + human.Plural(len(g.Partitions), "partition")
		plan.Changes = append(plan.Changes, Change{What: "group " + groupWord(name), Before: offsets, After: "deleted"})
		plan.subjects.add(riskIf(standalone.Text != "")-1/float64(len(g.Partitions)+2), name, offsets) // more offsets come first
	}
	if s.MayHide(admin.HiddenTopics) { // Kafka leaves out their offsets without an error
		plan.alertOf("This also deletes any offsets in topics that you are not allowed to describe, which cannot be undone.")
		plan.addLasting("Offsets in topics that your login may not describe were not saved.")
	}
	if len(plan.values) == 0 {
		plan.addLasting("The group had no offsets, and its next member creates it again.")
	}
	plan.alert(streamsState(s, o.Groups, ": it is not deleted.", ""))
	return plan, nil
}

// apply implements Operation. If some groups are refused, the others are still deleted.
func (o DeleteGroups) apply(ctx context.Context, env Env) (Result, error) {
	var deleted []string
	var refused error
	for _, name := range o.Groups {
		req := kmsg.NewPtrDeleteGroupsRequest()
		req.Groups = []string{name}
		_, err := env.Client.AtGroup(ctx, name, req)
		switch {
		case err == nil:
			deleted = append(deleted, name)
		case errors.Is(err, kerr.NonEmptyGroup):
			refused = fmt.Errorf("delete group %s: it still has members: stop them first", name)
		case errors.Is(err, kerr.GroupIDNotFound):
			refused = fmt.Errorf("delete group %s: %w", name, noSuchGroup(name))
		default:
			refused = fmt.Errorf("delete group %s: %w", name, err)
		}
		if errors.Is(err, context.Canceled) { // the later groups stay
			break
		}
	}
	env.Client.NoteDeletedGroups(context.WithoutCancel(ctx), deleted...)
	switch {
	case refused != nil && len(deleted) > 0:
		return Result{}, fmt.Errorf("%w (%s deleted)", refused, human.And(deleted))
	case refused != nil:
		return Result{}, refused
	case len(deleted) == 1:
		return Result{Done: "Group " + groupWord(deleted[0]) + " deleted."}, nil
	}
	return Result{Done: human.Plural(len(deleted), "group") + " deleted."}, nil
}

// groupWord returns the name of a group for a sentence. Old Java clients use the empty name.
func groupWord(name string) string { return cmp.Or(name, "''") }

// errNoSuchGroup is the error for a group that certainly does not exist.
var errNoSuchGroup = errors.New("there is no group")

func noSuchGroup(name string) error {
	return shell.Suggest(fmt.Errorf("%w %s", errNoSuchGroup, name), "list all groups with", shell.Command("kdrill groups"))
}

// known returns a group of the snapshot, or the reason why it is missing.
func known(s *admin.Snapshot, name string) (*admin.Group, error) {
	if s == nil {
		return nil, errors.New("the list of groups has not been read yet: try again")
	}
	g, ok := s.Group(name)
	switch {
	case !ok:
		return nil, NoGroup(s, name)
	case g.Error != "":
		return nil, fmt.Errorf("could not read group %s completely: %s", name, g.Error)
	}
	return g, nil
}

// NoGroup returns why the snapshot does not contain a group, which may exist nevertheless.
func NoGroup(s *admin.Snapshot, name string) error {
	switch protocol := s.OtherGroups[name]; protocol {
	case "":
	case "connect":
		return fmt.Errorf("%s is a group of Kafka Connect's workers, which has no offsets or lag: kdrill connectors --connect URL shows their work", name)
	default:
		return fmt.Errorf("%s is not a consumer group: its protocol type is %q, so it has no offsets or lag", name, protocol)
	}
	if silent := silentBrokers(s); len(silent) > 0 {
		return fmt.Errorf("could not look up group %s: no list of groups from %s", name, human.And(silent))
	}
	if at, isOffline := offlineOffsets(s, name); isOffline {
		const text = "could not look up group %s: it has no coordinator while %s has no leader; kdrill status shows the cause"
		return fmt.Errorf(text, name, at)
	}
	if slices.Contains(s.Hidden, admin.HiddenGroups) {
		grant := kclient.Grant("Describe", "--group", name)
		problem := fmt.Errorf("there is no group %s, or you are not allowed to see it (%s)", name, grant)
		return shell.Suggest(problem, "list the others with", shell.Command("kdrill groups"))
	}
	return noSuchGroup(name)
}

// offlineOffsets returns the partition with the commits of a group, and whether it lacks a leader.
func offlineOffsets(s *admin.Snapshot, group string) (at admin.TopicPartition, isOffline bool) {
	t, exists := s.Topic(admin.OffsetsTopic)
	if !exists || len(t.Partitions) == 0 {
		return at, false
	}
	at = admin.TopicPartition{Topic: t.Name, Partition: admin.OffsetsPartition(group, len(t.Partitions))}
	return at, t.Partitions[at.Partition].Offline()
}

// stopped returns a group, or an error if it has members.
func stopped(s *admin.Snapshot, name string) (*admin.Group, error) {
	g, err := known(s, name)
	if err != nil || len(g.Members) == 0 {
		return g, err
	}

	members := fmt.Sprintf("group %s still has %s (%s)", name, human.Plural(len(g.Members), "member"), where(g.Members))
	if sinks := sinksIn(s, g); len(sinks) > 0 { // a paused task stays a member
		problem := errors.New(members + ", of connector " + human.And(sinks))
		return nil, shell.Suggest(problem, "stop it first with", shell.Command("kdrill connector stop", sinks...))
	}
	if len(g.AwayMembers()) == len(g.Members) {
		return nil, errors.New(members + ", now closed" + adviseOnStaticMembers(name, g.Members))
	}
	return nil, errors.New(members + ": stop them first" + adviseOnStaticMembers(name, g.Members))
}

// silentBrokers returns the brokers that may coordinate unknown groups because they did not answer.
func silentBrokers(s *admin.Snapshot) (silent []string) {
	for _, b := range s.Brokers {
		name := admin.NodeName(b.ID)
		if b.Registered && !b.Answers() || s.Unread["groups of "+name] != "" {
			silent = append(silent, name)
		}
	}
	return silent
}

// where describes the location of the first members, so that the user can find them.
func where(members []admin.Member) string {
	var names []string
	for _, m := range members {
		name := m.ClientID
		if host := strings.TrimPrefix(m.Host, "/"); host != "" {
			name += " at " + host
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return strings.Join(human.Shorten(names, 3), ", ")
}
