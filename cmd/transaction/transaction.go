// Package transaction has the commands for transactions and their producers.
package transaction

import (
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/internal/shell"
)

func NewTransaction(lister cli.Lister, changer cli.Changer) *cobra.Command {
	c := &cobra.Command{
		Use:   "transaction",
		Short: "Find hanging transactions, and abort transactions",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(newFindHanging(lister), newTransactionAbort(changer), newTransactionTerminate(changer))
	return c
}

// partitionFlags has the flags that select partitions in Apache's kafka-transactions.
type partitionFlags struct {
	topic     string
	partition cli.PartitionFlag
	broker    int32
}

func (f *partitionFlags) add(c *cobra.Command) {
	c.Flags().StringVar(&f.topic, "topic", "", "name of the topic")
	c.Flags().Var(&f.partition, "partition", "number of the partition, or its name such as orders/3")
}

func newFindHanging(lister cli.Lister) *cobra.Command {
	var f partitionFlags
	var longer string
	c := &cobra.Command{
		Use:   "find-hanging",
		Short: "Find open transactions that no coordinator will end, so that consumers wait for them forever",
		Long: "Find open transactions that no coordinator will end, " +
			"so that consumers with isolation.level=read_committed wait for them forever.\n\n" +
			"By default, this searches all partitions. The options are the same as in Apache's kafka-transactions.",
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			topic, partition, err := f.partition.One(f.topic)
			if err != nil {
				return err
			}
			page := inspect.Hanging{Producers: inspect.Producers{Topic: topic}}
			if partition >= 0 {
				if topic == "" {
					return cli.Usagef("--partition %d: also name the topic with --topic", partition)
				}
				page.Partitions = []int32{partition}
			}
			if f.broker >= 0 {
				page.Broker = &f.broker
			}
			if page.Longer, err = period("max-transaction-timeout", longer, time.Minute); err != nil {
				return err
			}
			return lister.List(c, page)
		},
	}
	f.add(c)
	c.Flags().Int32Var(&f.broker, "broker-id", -1, "only search the replicas of this broker")
	c.Flags().StringVar(&longer, "max-transaction-timeout", "15m",
		"only transactions without a write for this long; a number without a unit is in minutes")
	return c
}

func newTransactionAbort(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var at partitionFlags
	var o operate.AbortTransaction
	var old inspect.Producer
	c := &cobra.Command{
		Use:   "abort",
		Short: "Abort the transaction that is open in a partition",
		Long: "Abort the transaction that is open in a partition.\n\n" +
			"A hanging transaction, as listed by kdrill transaction find-hanging, is aborted in this partition only. A transaction " +
			"that its coordinator still knows is aborted in all its partitions, and its producer gets an error. If kdrill cannot ask " +
			"the coordinators, it aborts nothing.\n\n" +
			"Brokers before Kafka 3.0 need the IDs and epochs instead of --start-offset.\n" +
			"The options are the same as in Apache's kafka-transactions.",
		Example: "  kdrill transaction abort --partition orders/3 --start-offset 1204",
		Args:    cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			topic, partition, err := at.partition.One(at.topic)
			if err != nil {
				return err
			}
			if topic == "" || partition < 0 {
				return cli.Usagef("transaction abort: name the partition with --topic and --partition")
			}
			switch {
			case old.ID >= 0:
				o.Producer = &old
			case o.StartOffset < 0:
				return cli.Usagef("transaction abort: name the transaction with --start-offset; %s lists the open ones",
					shell.Command("kdrill producers", topic))
			}
			o.TopicPartition = admin.TopicPartition{Topic: topic, Partition: partition}
			return changer.Change(c, f, o)
		},
	}
	at.add(c)
	c.Flags().Int64Var(&o.StartOffset, "start-offset", -1, "first offset of the transaction")
	c.Flags().Int64Var(&old.ID, "producer-id", -1, "ID of its producer, for old brokers")
	c.Flags().Int32Var(&old.Epoch, "producer-epoch", 0, "epoch of its producer, for old brokers")
	c.Flags().Int32Var(&old.CoordinatorEpoch, "coordinator-epoch", 0, "epoch of its coordinator, for old brokers")
	return f.Define(c)
}

func newTransactionTerminate(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	return f.Define(&cobra.Command{
		Use:     "terminate TRANSACTIONAL-ID…",
		Short:   "Abort the open transaction of a transactional ID, and stop its producer from writing",
		Example: "  kdrill transaction terminate billing-1",
		Args:    cli.SomeArgs("transactional ID"),
		RunE: func(c *cobra.Command, ids []string) error {
			return changer.Change(c, f, operate.TerminateTransactions{IDs: ids})
		},
	})
}
