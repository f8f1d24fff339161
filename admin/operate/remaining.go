package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/observe/groupoffsets"
	"kdrill/internal/human"
)

// notFound is the error of a plan whose subject certainly does not exist.
type notFound struct{ error }

func isNotFound(err error) bool {
	_, isMarked := errors.AsType[notFound](err)
	return isMarked || connect.IsMissing(err)
}

// Remaining returns the part of a deletion or a creation that is still to be done, or nil, and why it skips each other part. A part
// that cannot be looked up is never skipped.
func Remaining(ctx context.Context, c *kclient.Client, o Operation) (rest Operation, skipped []error, err error) {
	isDone := func(part Operation) bool {
		_, err := part.prepare(ctx, Env{Client: c})
		if isNotFound(err) {
			skipped = append(skipped, err)
		}
		return isNotFound(err)
	}
	var remains bool
	switch part := o.(type) {
	case DeleteUsers:
		part.Users = without(part.Users, func(one []string) bool { return isDone(DeleteUsers{one, part.Mechanisms}) })
		o, remains = part, len(part.Users) > 0
	case DeleteConnectors:
		part.Names = without(part.Names, func(one []string) bool { return isDone(DeleteConnectors{Names: one}) })
		o, remains = part, len(part.Names) > 0
	case DeleteSchema:
		part.Subjects = without(part.Subjects, func(one []string) bool {
			return isDone(DeleteSchema{Subjects: one, Versions: part.Versions, Permanent: part.Permanent})
		})
		o, remains = part, len(part.Subjects) > 0
	case DeleteOffsets:
		if s, err := readMembers(ctx, c, part.interest()); err == nil && LacksGroup(ctx, c, s, part.Group) {
			return nil, []error{noSuchGroup(part.Group)}, nil
		}
		remains = !isDone(o)
	case DeleteACLs, AlterQuota:
		remains = !isDone(o)
	default:
		return remainingCreation(ctx, c, o)
	}
	if !remains {
		o = nil
	}
	return o, skipped, nil
}

// without returns the names for which skips is false. It gets each name as a list.
func without(names []string, skips func(one []string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return skips([]string{name}) })
}

// remainingCreation is [Remaining] for the operations that would replace what exists. Rules and schemas can be added twice.
func remainingCreation(ctx context.Context, c *kclient.Client, o Operation) (rest Operation, skipped []error, err error) {
	switch o := o.(type) {
	case SetPassword:
		if a, err := account(ctx, c, o.User); err != nil || len(a.Credentials) > 0 {
			return nil, []error{fmt.Errorf("there is already a user %s, whose password may differ", o.User)}, err
		}
	case ConfigureConnector:
		if _, _, err := connectors(ctx, c, []string{o.Name}); !connect.IsMissing(err) {
			return nil, []error{fmt.Errorf("there is already a connector %s, whose configuration may differ", o.Name)}, err
		}
	}
	return o, nil, nil
}

// CheckGroupList returns an error if a snapshot may lack groups that the user is allowed to see.
func CheckGroupList(s *admin.Snapshot) error {
	if silent := silentBrokers(s); len(silent) > 0 {
		return errors.New("no list of groups from " + human.And(silent))
	}
	if why := s.WhyGroupsMayBeMissing(); why != "" {
		return errors.New(why)
	}
	return nil
}

// LacksGroup reports whether a group certainly does not exist. Brokers omit hidden groups from their lists, but they refuse to
// return the offsets of such a group.
func LacksGroup(ctx context.Context, c *kclient.Client, s *admin.Snapshot, name string) bool {
	if _, exists := s.Group(name); exists || s.OtherGroups[name] != "" || CheckGroupList(s) != nil {
		return false
	}
	return !s.MayHide(admin.HiddenGroups) || checkNoOffsets(ctx, c, name) == nil
}

// checkNoOffsets asks the coordinator of a group that no broker has listed. A list also lacks a group while its coordinator changes.
func checkNoOffsets(ctx context.Context, c *kclient.Client, name string) error {
	found, err := groupoffsets.FetchAtCoordinator(ctx, c, name)
	switch {
	case err != nil && !errors.Is(err, kerr.GroupIDNotFound):
		return fmt.Errorf("could not look up group %s: %w", name, err)
	case len(found.Offsets) > 0:
		return fmt.Errorf("group %s has offsets, but no broker has listed it, because its coordinator was changing: try again", name)
	}
	return nil
}

// noteAbsentGroups lets a login that sees only some groups create those of a reset. It changes a snapshot that was read for the reset.
func (o ResetOffsets) noteAbsentGroups(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	mayBeHidden := func(name string) bool {
		_, exists := s.Group(name)
		return !exists && !LacksGroup(ctx, c, s, name)
	}
	isSourceMissing := o.To.Option == ToGroup && mayBeHidden(o.To.Value)
	if !isSourceMissing && !slices.ContainsFunc(o.Groups, mayBeHidden) {
		s.Hidden = slices.DeleteFunc(slices.Clone(s.Hidden), func(kind string) bool { return kind == admin.HiddenGroups })
	}
}
