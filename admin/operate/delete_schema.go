package operate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// DeleteSchema deletes versions of a subject, or whole subjects. Registries delete in two steps: first softly, so that
// the schemas can still be read by their ids, then permanently.
type DeleteSchema struct {
	onServer
	Subjects  []string
	Versions  []int // of a single subject, none for all
	Permanent bool
}

// Line implements Operation.
func (o DeleteSchema) Line() shell.Line {
	line := shell.Command("kdrill schema delete", o.Subjects...)
	for _, v := range o.Versions {
		line = line.With("--version", strconv.Itoa(v))
	}
	if o.Permanent {
		line = line.Add("--permanent")
	}
	return line.Add("--yes")
}

// prepare implements Operation.
func (o DeleteSchema) prepare(ctx context.Context, env Env) (Plan, error) {
	c := env.Client
	registry, err := recordio.Registry(c)
	if err != nil {
		return Plan{}, err
	}
	after := "deleted"
	if o.Permanent {
		after = "gone"
	}

	var plan Plan
	var uses, used []string
	deleted := map[string]bool{} // versions of earlier subjects, which no longer refer to later ones
	for _, subject := range o.Subjects {
		versions, err := o.find(ctx, registry, subject)
		if err != nil {
			return Plan{}, err
		}
		for _, v := range versions {
			before := fmt.Sprintf("%s, id %d", schemas.TypeName(v.Type), v.ID)
			change := Change{What: fmt.Sprintf("%s v%d", subject, v.Version), Before: before, After: after}
			if v.Problem != "" {
				change.Before = human.Unknown
			}
			plan.Changes = append(plan.Changes, change)
		}
		if err := unused(ctx, registry, subject, versions, deleted); err != nil {
			return Plan{}, fmt.Errorf("delete %s: %w", subject, err)
		}
		for _, c := range plan.Changes[len(plan.Changes)-len(versions):] {
			deleted[c.What] = true
		}
		if use := schemas.UseOf(subject, versions[0].Schema).String(); use != "" {
			uses = append(uses, use)
			used = append(used, subject)
		}
	}
	if o.Permanent {
		plan.harm(LosesData, "Records with these schemas can no longer be decoded. This cannot be undone.")
	} else {
		plan.note("The schemas can still be read by their ids. Producers that register schemas add them again.")
	}
	if len(uses) > 0 {
		text := "By its name, " + strings.Join(uses, " and ") + " may have them."
		plan.warn(Consequence{Text: text, Kind: "subjects may be in use, by their names", Names: used})
	}
	return plan, nil
}

// find returns the versions of a subject that the operation deletes.
func (o DeleteSchema) find(ctx context.Context, registry *schemas.Registry, subject string) (found []schemas.Registered, err error) {
	all, err := registry.Versions(ctx, subject)
	if schemas.IsMissing(err) {
		return nil, notFound{fmt.Errorf("there is no subject %s", subject)}
	} else if err != nil {
		return nil, err
	}
	for _, v := range all {
		if len(o.Versions) > 0 && !slices.Contains(o.Versions, v.Version) {
			continue
		}
		if v.Deleted && !o.Permanent {
			continue
		}
		found = append(found, v)
	}
	if len(found) == 0 && !o.Permanent {
		const text = "%s has no such version, or it is already deleted: to delete it permanently, add --permanent"
		return nil, notFound{fmt.Errorf(text, subject)}
	} else if len(found) == 0 {
		return nil, notFound{fmt.Errorf("%s has no such version", subject)}
	}
	return found, nil
}

// unused returns an error if other schemas refer to one of the versions. It ignores the deleted ones, such as "orders v1".
func unused(ctx context.Context, registry *schemas.Registry, subject string, versions []schemas.Registered, deleted map[string]bool) error {
	for _, v := range versions {
		users, err := registry.ReferencedBy(ctx, subject, v.Version)
		users = slices.DeleteFunc(users, func(user string) bool { return deleted[user] })
		if err == nil && len(users) > 0 {
			return fmt.Errorf("%s refers to %s v%d: delete that first", human.And(users), subject, v.Version)
		}
	}
	return nil
}

// apply implements Operation.
func (o DeleteSchema) apply(ctx context.Context, env Env) (Result, error) {
	registry, err := changeRegistry(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	count := 0
	err = each(o.Subjects, func(subject string) error {
		found, err := o.find(ctx, registry, subject)
		if err != nil {
			return err
		}
		if err := o.delete(ctx, registry, subject, found); err != nil {
			return fmt.Errorf("delete %s: %w", subject, cmp.Or(unused(ctx, registry, subject, found, nil), err))
		}
		count += len(found)
		return nil
	})
	if err != nil {
		return Result{}, err
	}
	how := "deleted; they can still be read by their ids"
	if o.Permanent {
		how = "deleted permanently"
	}
	return Result{Done: fmt.Sprintf("%s of %s %s.", human.Plural(count, "version"), human.And(o.Subjects), how)}, nil
}

// delete deletes versions softly, then permanently if that is wanted. Registries refuse the second step without the
// first one. The deletion of a whole subject also deletes its compatibility level.
func (o DeleteSchema) delete(ctx context.Context, registry *schemas.Registry, subject string, found []schemas.Registered) error {
	var active, all []int
	for _, v := range found {
		if all = append(all, v.Version); !v.Deleted {
			active = append(active, v.Version)
		}
	}
	if len(active) > 0 {
		if len(o.Versions) == 0 {
			active = nil
		}
		if _, err := registry.Delete(ctx, subject, active, false); err != nil {
			return err
		}
	}
	if !o.Permanent {
		return nil
	}
	if len(o.Versions) == 0 {
		all = nil
	}
	_, err := registry.Delete(ctx, subject, all, true)
	return err
}
