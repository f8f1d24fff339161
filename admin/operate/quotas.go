package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/journal"
	"kdrill/admin/security/access"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// AlterQuota sets and removes limits of a client.
type AlterQuota struct {
	Of     access.Client
	Set    map[string]float64 // by the name of the limit
	Remove []string
	All    bool // remove all limits that are not set
}

// Line implements Operation.
func (o AlterQuota) Line() shell.Line {
	if o.All {
		return o.Of.Flags(shell.Command("kdrill quota delete"))
	}
	line := o.Of.Flags(shell.Command("kdrill quota set"))
	for _, name := range slices.Sorted(maps.Keys(o.Set)) {
		line = line.With("--add-config", name+"="+strconv.FormatFloat(o.Set[name], 'f', -1, 64))
	}
	return line.With("--delete-config", o.Remove...)
}

// Check returns what is wrong with the values.
func (o AlterQuota) Check() error {
	names := append(slices.Sorted(maps.Keys(o.Set)), o.Remove...)
	if len(names) == 0 && !o.All {
		return errors.New("name a limit, such as producer_byte_rate=1MB")
	}
	if err := checkSetAndRemoved(o.Set, o.Remove); err != nil {
		return err
	}
	for _, name := range append(names, "") {
		if err := o.Of.Check(name); err != nil {
			return err
		}
	}
	return nil
}

// prepare implements Operation.
func (o AlterQuota) prepare(ctx context.Context, env Env) (Plan, error) {
	if err := o.Check(); err != nil {
		return Plan{}, err
	}
	all, err := env.Client.Quotas(ctx)
	if err != nil {
		return Plan{}, err
	}
	_, err = o.removals(all)
	return o.plan(all), err
}

// removals returns the limits to remove, or an error if the quota to delete does not exist.
func (o AlterQuota) removals(all []access.Quota) ([]string, error) {
	present := o.ownLimits(all)
	remove := slices.DeleteFunc(slices.Clone(o.Remove), func(name string) bool { _, limited := present[name]; return !limited })
	if o.All {
		remove = slices.Sorted(maps.Keys(present))
	}
	if o.All && len(remove)+len(o.Set) == 0 {
		return nil, notFound{fmt.Errorf("there is no such quota for %s: kdrill quotas lists them", o.Of)}
	}
	return remove, nil
}

// ownLimits returns the limits in the client's own quota.
func (o AlterQuota) ownLimits(all []access.Quota) map[string]float64 {
	if i := slices.IndexFunc(all, func(q access.Quota) bool { return q.Client == o.Of }); i >= 0 {
		return all[i].Limits
	}
	return nil
}

// applyTo returns all quotas after the change.
func (o AlterQuota) applyTo(all []access.Quota) []access.Quota {
	limits := map[string]float64{}
	for name, value := range o.ownLimits(all) {
		if !o.All && !slices.Contains(o.Remove, name) {
			limits[name] = value
		}
	}
	maps.Copy(limits, o.Set)

	others := slices.DeleteFunc(slices.Clone(all), func(q access.Quota) bool { return q.Client == o.Of })
	return append(others, access.Quota{Client: o.Of, Limits: limits})
}

func (o AlterQuota) plan(before []access.Quota) (plan Plan) {
	after := o.applyTo(before)
	present, next := o.ownLimits(before), o.ownLimits(after)
	names := slices.Concat(slices.Collect(maps.Keys(present)), slices.Collect(maps.Keys(next)))
	slices.Sort(names)

	var overridden, cost string
	for _, name := range slices.Compact(names) {
		old, wasSet := present[name]
		value, isSet := next[name]
		if wasSet == isSet && old == value {
			continue
		}
		change := Change{What: name + " of " + o.Of.String(), Before: o.describeLimit(before, name), After: o.describeLimit(after, name)}
		plan.Changes = append(plan.Changes, change)
		plan.basis.ids = append(plan.basis.ids, fmt.Sprint(old)) // the words are rounded
		key := journal.Key{Kind: journal.Quota, Client: o.Of, Name: name}
		plan.values = append(plan.values, journal.Value{Key: key, Old: limitText(old, wasSet), New: limitText(value, isSet)})
		if !isSet {
			continue
		}
		cost = "The limit applies to each broker. Brokers delay the answers to clients that exceed it."
		if q := access.Effective(after, o.Of, name); q.Client != o.Of {
			overridden = sentences(overridden, fmt.Sprintf("The new %s is not in force: the quota of %s takes precedence.", name, q.Client))
		}
	}
	plan.alertOf(o.warning(), overridden)
	plan.note(cost)
	return plan
}

func limitText(limit float64, isSet bool) *string {
	if !isSet {
		return nil
	}
	return new(strconv.FormatFloat(limit, 'f', -1, 64))
}

// describeLimit returns the client's own limit, and the limit in force if that comes from another quota.
func (o AlterQuota) describeLimit(all []access.Quota, name string) string {
	q := access.Effective(all, o.Of, name)
	if q == nil {
		return "no limit"
	}
	inForce := access.LimitWords(name, q.Limits[name])
	own, isSet := o.ownLimits(all)[name]
	switch {
	case q.Client == o.Of:
		return inForce
	case isSet:
		return access.DescribeOverridden(name, own, q.Limits[name])
	}
	return fmt.Sprintf("%s (quota of %s)", inForce, q.Client)
}

// warning returns a sentence if the brokers accept a limit that probably applies to no client.
func (o AlterQuota) warning() string {
	if len(o.Set) > 0 && strings.Contains(o.Of.User+o.Of.ClientID, "*") {
		return "In a quota, * is no wildcard: for all others, use --user-defaults or --client-defaults."
	}
	if len(o.Set) > 0 {
		return prefixWarning(o.Of.User)
	}
	return ""
}

// apply implements Operation.
func (o AlterQuota) apply(ctx context.Context, env Env) (Result, error) {
	if err := o.Check(); err != nil {
		return Result{}, err
	}
	all, err := env.Client.Quotas(ctx)
	if err != nil {
		return Result{}, err
	}
	remove, err := o.removals(all)
	if err != nil {
		return Result{}, err
	}
	if len(remove)+len(o.Set) == 0 {
		return Result{Done: "Nothing to change: " + o.Of.String() + " has no " + human.And(o.Remove) + "."}, nil
	}
	if _, err := env.Client.Change(ctx, access.QuotaChange(o.Of, o.Set, remove)); err != nil {
		return Result{}, fmt.Errorf("change the quota of %s: %w", o.Of, err)
	}
	return Result{Done: "Quota of " + o.Of.String() + " changed."}, nil
}
