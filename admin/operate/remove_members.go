package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// RemoveMembers removes members from a group, so that the others get their partitions at once.
type RemoveMembers struct {
	Group   string
	Members []string // member IDs, or group instance IDs of static members
}

// Line implements Operation.
func (o RemoveMembers) Line() shell.Line {
	return shell.Command("kdrill group remove-members", append([]string{o.Group}, o.Members...)...)
}

func (o RemoveMembers) interest() interests.Interest { return interests.Interest{Group: o.Group} }

// Plan returns the plan for a snapshot.
func (o RemoveMembers) Plan(s *admin.Snapshot) (plan Plan, err error) {
	found, err := o.find(s)
	if err != nil {
		return plan, err
	}
	plan.subjects.Columns = []Column{{Title: "member", Kind: tabular.Name, Fill: true}, {Title: "reads", Kind: tabular.Name}}
	for _, m := range found {
		plan.Changes = append(plan.Changes, Change{What: m.ID, Before: "reads " + phrases.MemberReads(&m), After: "removed"})
		plan.subjects.add(0, m.ID, phrases.MemberReads(&m))
		plan.basis.facts = append(plan.basis.facts, m.ID)
		plan.basis.activity = append(plan.basis.activity, phrases.MemberReads(&m))
	}
	plan.basis.whenBusy = "The group is rebalancing, so the member may read other partitions by then."
	plan.note("The other members get its partitions. A member that still runs joins the group again, so stop it first.")
	return plan, nil
}

func (o RemoveMembers) find(s *admin.Snapshot) (found []admin.Member, err error) {
	g, err := known(s, o.Group)
	if err != nil {
		return nil, err
	}
	if g.Type != admin.Classic && g.Type != admin.Consumer {
		return nil, fmt.Errorf("%s is a %s group: Kafka can only remove members of classic and consumer groups. Stop the member instead", o.Group, g.Type)
	}
	for _, name := range o.Members {
		i := slices.IndexFunc(g.Members, func(m admin.Member) bool { return m.ID == name || name != "" && m.InstanceID == name })
		if i < 0 {
			return nil, fmt.Errorf("group %s has no member %s: %s lists them", o.Group, name, shell.Command("kdrill group describe", o.Group))
		}
		found = append(found, g.Members[i])
	}
	return found, nil
}

// prepare implements Operation.
func (o RemoveMembers) prepare(ctx context.Context, env Env) (Plan, error) {
	return planFromSnapshot(ctx, env.Client, o, o.interest())
}

// apply implements Operation.
func (o RemoveMembers) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	s, err := observe.Once(ctx, c, o.interest())
	if err != nil {
		return Result{}, err
	}
	found, err := o.find(s)
	if err != nil {
		return Result{}, err
	}
	for _, m := range found { // one request each, because old versions of the request have one member
		req, reason := kmsg.NewPtrLeaveGroupRequest(), "removed with kdrill"
		one := kmsg.NewLeaveGroupRequestMember()
		one.MemberID, one.Reason = m.ID, &reason
		if m.InstanceID != "" {
			one.MemberID, one.InstanceID = "", &m.InstanceID
		}
		req.Group, req.MemberID, req.Members = o.Group, m.ID, append(req.Members, one)
		_, err := c.AtGroup(ctx, o.Group, req)
		if errors.Is(err, kclient.ErrEmptyAnswer) || errors.Is(err, kerr.UnknownMemberID) && o.hasLeft(ctx, c, m.ID) {
			err = nil
		}
		if err != nil {
			return Result{}, fmt.Errorf("remove %s from group %s: %w", m.ID, o.Group, err)
		}
	}
	return Result{Done: human.Plural(len(found), "member") + " removed from " + o.Group + "."}, nil
}

// hasLeft reports whether a member is no longer in the group. Brokers before Kafka 4 also call a member unknown if it uses
// the consumer protocol of KIP-848.
func (o RemoveMembers) hasLeft(ctx context.Context, c *kclient.Client, id string) bool {
	s, err := observe.Once(ctx, c, o.interest())
	if err != nil {
		return false
	}
	g, err := known(s, o.Group)
	return errors.Is(err, errNoSuchGroup) || err == nil && !slices.ContainsFunc(g.Members, func(m admin.Member) bool { return m.ID == id })
}
