package broker

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cmd/cli"
)

type retireFlags struct {
	cli.ChangeFlags
	throttle, diskLimit string
	movesPerBroker      string
	cancel              bool
}

func newBrokerRetire(a *cli.App) *cobra.Command {
	var f retireFlags
	c := &cobra.Command{
		Use:   "retire BROKER…",
		Short: "Move all replicas off brokers, and take them out of the cluster for good",
		Long: "Move all replicas off brokers, and take them out of the cluster for good.\n\n" +
			"kdrill first cordons the broker, so that it gets no new replicas (since Kafka 4.3). It then moves the broker's replicas " +
			"away, stops the broker, and in KRaft mode unregisters it. A local broker is also deleted. Nothing changes if the " +
			"remaining brokers are too few, or have too little disk space or too few racks.\n\n" +
			"In a cluster that kdrill did not start, stop the empty broker yourself, and repeat the command to finish.\n" +
			"After an interruption, also repeat the command.",
		Example: "  kdrill broker retire broker-3\n" +
			"  kdrill broker retire broker-5 broker-6 --throttle 50MB\n" +
			"  kdrill broker retire broker-3 --cancel",
		RunE: func(c *cobra.Command, args []string) error {
			o, err := f.parse(args)
			switch {
			case err != nil:
				return cli.Usagef("broker retire: %w", err)
			case f.cancel:
				return a.Change(c, f.ChangeFlags, operate.Amend{Amendment: reassign.RetirementCancellation{Brokers: o.Brokers}})
			}
			return retire(c.Context(), a, o, f.ChangeFlags)
		},
	}
	c.Flags().StringVar(&f.throttle, "throttle", "", "maximum replication traffic of each broker per second, such as 50MB")
	c.Flags().StringVar(&f.diskLimit, "disk-limit", "", "fill no disk beyond this percentage, also during the moves (default 85)")
	cli.MovesPerBroker(c, &f.movesPerBroker)
	c.Flags().BoolVar(&f.cancel, "cancel", false,
		"cancel the retirement, and remove the broker's cordon; replicas that have moved stay where they are")
	return f.Define(c)
}

func (f retireFlags) parse(args []string) (o reassign.Retirement, err error) {
	if o.Brokers, err = reassign.ReadBrokers(strings.Join(args, " ")); err != nil {
		return o, err
	}
	if len(o.Brokers) == 0 {
		return o, errors.New("the broker is missing: name it, such as broker-3")
	}
	if f.cancel && f.throttle+f.diskLimit+f.movesPerBroker != "" {
		return o, errors.New("--cancel moves nothing: leave out --throttle, --disk-limit and --moves-per-broker")
	}
	if o.Throttle, err = reassign.ReadThrottle(f.throttle); err != nil {
		return o, err
	}
	if o.MovesPerBroker, err = reassign.ReadMovesPerBroker(f.movesPerBroker); err != nil {
		return o, err
	}
	o.DiskLimit, err = reassign.ReadDiskLimit(f.diskLimit)
	return o, err
}

func retire(ctx context.Context, a *cli.App, o reassign.Retirement, f cli.ChangeFlags) error {
	if err := f.Refuse(a); err != nil {
		return err
	}
	if !f.Dry && !f.Yes && !a.Asks(f.Yes) {
		return cli.Usagef("broker retire takes a broker out of the cluster for good: add --yes to confirm, or --dry-run for the plan")
	}
	return a.WithStatusClient(ctx, func(client *kclient.Client) error {
		return a.RunMover(ctx, client, o, f, func(done string) any { return newRetireResult(client, o, done) })
	})
}

// retireResult lets a script find the brokers that it still has to stop.
type retireResult struct {
	Done    string  `json:"done"`
	Retired []int32 `json:"retired"`
	ToStop  []int32 `json:"to_stop"`
}

func newRetireResult(client *kclient.Client, o reassign.Retirement, done string) retireResult {
	result := retireResult{Done: done, Retired: []int32{}, ToStop: []int32{}}
	notes := client.Retirements()
	for _, id := range o.Brokers {
		if notes[id].Stage == admin.Leaving {
			result.ToStop = append(result.ToStop, id)
		} else {
			result.Retired = append(result.Retired, id)
		}
	}
	return result
}

func (r retireResult) String() string { return r.Done }
