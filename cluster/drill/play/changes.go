package play

import (
	"context"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// The script of a drill is the consent to its changes, and the player checks their losses itself. So none of them needs a plan.

func changeCluster(ctx context.Context, client *kclient.Client, o operate.Operation) error {
	_, err := operate.PrepareUnexamined(operate.Env{Client: client}, o).Run(ctx, operate.Yes)
	return err
}

func changeNodes(ctx context.Context, supervisor fault.Healer, o fault.Operation, report func(fault.Step)) error {
	_, err := fault.PrepareUnexamined(fault.Env{Supervisor: supervisor, Report: report}, o).Run(ctx, operate.Yes)
	return err
}

func causeFault(ctx context.Context, supervisor fault.Healer, o cluster.Order, report func(fault.Step)) error {
	return changeNodes(ctx, supervisor, &fault.Causing{Order: o}, report)
}
