package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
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

// Plan implements Operation. It does not know the present limits.
func (o AlterQuota) Plan(*admin.Snapshot) (Plan, error) { return o.plan(nil), o.Check() }

// PlanNow implements Current.
func (o AlterQuota) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	if err := o.Check(); err != nil {
		return Plan{}, err
	}
	present, err := o.present(ctx, c)
	if err != nil {
		return Plan{}, err
	}
	return o.plan(present), nil
}

// present returns the limits that the client has now.
func (o AlterQuota) present(ctx context.Context, c *kclient.Client) (map[string]float64, error) {
	all, err := c.Quotas(ctx)
	if i := slices.IndexFunc(all, func(q access.Quota) bool { return q.Client == o.Of }); i >= 0 {
		return all[i].Limits, nil
	}
	return nil, err
}

func (o AlterQuota) plan(present map[string]float64) (plan Plan) {
	names := slices.Concat(slices.Collect(maps.Keys(present)), slices.Collect(maps.Keys(o.Set)))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		before, limited := present[name]
		after, set := o.Set[name]
		removed := limited && (o.All || slices.Contains(o.Remove, name))
		if !set && !removed || set && limited && before == after {
			continue
		}
		change := Change{What: name + " of " + o.Of.String(), Before: "no limit", After: "no limit"}
		if limited {
			change.Before = access.LimitWords(name, before)
		}
		if set {
			change.After = access.LimitWords(name, after)
			plan.Cost = "The limit applies to each broker. Brokers delay the answers to clients that exceed it."
		}
		plan.Changes = append(plan.Changes, change)
		plan.basis.ids = append(plan.basis.ids, fmt.Sprint(before)) // the words are rounded
	}
	plan.Cost = sentences(o.warning(), plan.Cost)
	return plan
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

// Do implements Operation.
func (o AlterQuota) Do(ctx context.Context, c *kclient.Client) (string, error) {
	if err := o.Check(); err != nil {
		return "", err
	}
	present, err := o.present(ctx, c)
	if err != nil {
		return "", err
	}
	remove := slices.DeleteFunc(slices.Clone(o.Remove), func(name string) bool { _, limited := present[name]; return !limited })
	if o.All {
		remove = slices.Sorted(maps.Keys(present))
	}
	if len(remove)+len(o.Set) == 0 {
		return "", fmt.Errorf("there is no such quota for %s: kdrill quotas lists them", o.Of)
	}
	if _, err := c.Change(ctx, access.QuotaChange(o.Of, o.Set, remove)); err != nil {
		return "", fmt.Errorf("change the quota of %s: %w", o.Of, err)
	}
	return sentences("Quota of "+o.Of.String()+" changed.", o.warning()), nil
}
