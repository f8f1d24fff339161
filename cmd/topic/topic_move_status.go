package topic

import (
	"context"
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

var nextSteps = map[reassign.PlanState]string{
	reassign.PlanPaused:      "kdrill topic move --continue continues the plan, and --cancel cancels it.",
	reassign.PlanInterrupted: "kdrill topic move --continue continues the plan, and --cancel cancels it.",
	reassign.PlanSent:        "kdrill topic move --continue waits for the end, removes the throttle and elects the leaders.",
	reassign.PlanCancelled:   "kdrill topic move --back restores the old placement.",
	reassign.PlanDone:        "kdrill topic move --back restores the old placement.",
}

func printMoveStatus(ctx context.Context, a *cli.App, client *kclient.Client) error {
	p, err := operate.Executor(client).Progress(ctx)
	if err != nil {
		return err
	}
	if a.Output == "json" {
		return a.PrintJSON(p)
	}
	notes := []string{p.Notice}
	if p.IsActive() && p.Copying == 0 && p.Throttle > 0 {
		notes = append(notes, "The next batch gets a throttle of "+reassign.Rate(p.Throttle)+".")
	}
	if p.MayRepeat {
		notes = append(notes, "Another tool has cancelled a move of the plan: kdrill topic move --continue repeats it.")
	}
	if p.State != reassign.PlanDone || len(p.Retires) == 0 { // a retired broker takes no replicas back
		notes = append(notes, nextSteps[p.State])
	}
	if len(p.Others) > 0 {
		notes = append(notes, "Without a plan of this computer, "+reassign.Summarize(p.Others)+": kdrill topic move --list shows them.")
		p.Others = nil
	}
	if p.State == "" {
		fmt.Fprintln(a.Out, "This computer has no plan for this cluster.")
	} else {
		fmt.Fprintf(a.Out, "%s, begun %s ago\n%s\n", p.Title, human.Age(time.Since(p.Began)), cli.MoveBar(p))
	}
	if p.IsActive() {
		printBrokerProgress(a, p)
	}
	for _, note := range notes {
		if note != "" {
			fmt.Fprintln(a.Out, a.Advice(note))
		}
	}
	return nil
}

func printBrokerProgress(a *cli.App, p reassign.Progress) {
	throttle := "-"
	switch {
	case p.Copying == 0:
	case p.ThrottleInForce > 0:
		throttle = reassign.Rate(p.ThrottleInForce)
	case p.ThrottleInForce < 0:
		throttle = human.Unknown
	}
	table := document.NewTable(
		tabular.Name.Titled("broker"), tabular.Figure.Titled("now"), tabular.Figure.Titled("then"),
		tabular.Figure.Titled("sends"), tabular.Figure.Titled("receives"), tabular.Figure.Titled("throttle"),
	)
	for _, b := range p.Brokers {
		sends := reassign.Rate(b.Sends)
		table.Add(admin.NodeName(b.ID), human.Bytes(b.Bytes()), human.Bytes(b.After.Bytes), sends, reassign.Rate(b.Receives), throttle)
	}
	fmt.Fprintln(a.Out)
	cli.PrintTable(a.Out, table)
}
