package proxy

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"kdrill/admin/apps"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
)

// ReportClients prints how faults affected the clients of the command. It uses standard error, because standard output
// belongs to the command.
func ReportClients(ctx context.Context, a *cli.App, command string) {
	report := *a
	report.Out, report.Output = a.Err, "text"
	p, err := report.ServingProxy(ctx)
	var seen apps.Report
	if err == nil {
		seen, err = p.Clients(ctx)
	}
	if err == nil {
		printHanging(&report.Streams, "", measure.Observed(command, seen.Clients).String())
		err = printWaits(ctx, &report, seen.Clients)
	}
	if err != nil {
		fmt.Fprintf(a.Err, "kdrill: no report of the clients: %v\n", err)
		return
	}
	seen.Clients = apps.ByProcess(seen.Clients)
	PrintClients(&report.Streams, seen, cmp.Or(cli.ColumnsOf(a.Err), logWidth))
}

// logWidth is the width of a table in the log of a test run.
const logWidth = 160

// DescribeWaits returns the text of "kdrill proxy waits".
func DescribeWaits(ctx context.Context, a *cli.App, clients []apps.Client) (string, error) {
	var text strings.Builder
	report := *a
	report.Out, report.Err, report.Output = &text, &text, "text"
	err := printWaits(ctx, &report, clients)
	return text.String(), err
}
