package cmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
)

// dryRun adds the flag --dry-run to a command.
func dryRun(c *cobra.Command, dry *bool) {
	c.Flags().BoolVar(dry, "dry-run", false, "show the changes without making them")
}

// change runs an operation. In a terminal, it first shows the changes and asks for confirmation, unless yes is set. With dry, it only shows them.
func (a *app) change(ctx context.Context, client *kclient.Client, o operate.Operation, dry, yes bool) error {
	return a.agreed(ctx, dry, yes,
		func() (operate.Plan, error) { return operate.Preview(ctx, client, o) },
		func() (any, error) { return o.Do(ctx, client) })
}

// agreed is [app.change] for any preview and action.
func (a *app) agreed(ctx context.Context, dry, yes bool, preview func() (operate.Plan, error), do func() (any, error)) error {
	if dry || a.asks(yes) {
		plan, err := preview()
		if err != nil {
			return err
		}
		if err := a.printPlan(plan); err != nil || dry || len(plan.Changes) == 0 {
			return err
		}
	}
	if err := a.confirm(ctx, yes, "Continue?"); err != nil {
		return err
	}
	return a.report(do())
}

// report prints the result of an operation.
func (a *app) report(done any, err error) error {
	if err != nil {
		return err
	}
	if a.output == "json" {
		if sentence, ok := done.(string); ok {
			done = map[string]string{"done": sentence}
		}
		return a.printJSON(done)
	}
	_, err = fmt.Fprintln(a.out, a.advice(fmt.Sprint(done)))
	return err
}

// printPlans prints the changes that operations would make now. interest selects the parts of the cluster to read.
func (a *app) printPlans(ctx context.Context, client *kclient.Client, interest admin.Interest, all ...operate.Operation) error {
	s, err := observe.Once(ctx, client, interest)
	if err != nil {
		return err
	}
	defer a.warn(s)
	plans := []operate.Plan{}
	for _, o := range all {
		plan, err := o.Plan(s)
		if checked, ok := o.(operate.Checked); ok && err == nil {
			err = checked.CheckNow(ctx, client)
		}
		if err != nil {
			return err
		}
		plans = append(plans, plan)
	}
	return a.printPlan(plans...)
}

func (a *app) printPlan(plans ...operate.Plan) error {
	if a.output == "json" {
		return a.printJSON(plans)
	}
	table := newColumns("WHAT", "NOW", "THEN", "")
	for _, plan := range plans {
		for _, c := range plan.Changes {
			table.add(c.What, cmp.Or(c.Before, "-"), c.After, c.Effect)
		}
	}
	if len(table.rows) > 0 {
		table.print(a.out)
	} else {
		fmt.Fprintln(a.out, "nothing would change")
	}
	for _, plan := range plans {
		if plan.Cost != "" && len(plan.Changes) > 0 {
			fmt.Fprintln(a.out, a.advice(plan.Cost))
		}
	}
	return nil
}
