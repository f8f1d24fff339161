package topic

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

func NewTopics(a *cli.App) *cobra.Command {
	var internal bool
	c := &cobra.Command{
		Use:   "topics",
		Short: "List topics with their partitions, records and size",
		Long: "List topics with their partitions, records and size.\n\n" +
			"RECORDS is the number of offsets from the start to the end of all partitions. A compacted topic has fewer records.",
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				s, err := observe.Once(cmd.Context(), client, interests.Interest{AllOffsets: true, LogDirs: true})
				if err != nil {
					return err
				}
				topics := slices.DeleteFunc(slices.Clone(s.Topics), func(t *admin.Topic) bool { return t.Internal && !internal })
				omissions := listing.Minor(append(listing.OmittedTopics(s), listing.OmittedInTopics(s, topics...)...)...)
				defer a.Warn(s, omissions...)
				return cli.Conclude(a, listTopics(&a.Streams, s, topics), omissions)
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().BoolVar(&internal, "internal", false, "include internal topics")
	return c
}

func listTopics(w *cli.Streams, s *admin.Snapshot, topics []*admin.Topic) error {
	if w.Output == "json" {
		all := []topicJSON{}
		for _, t := range topics {
			all = append(all, newTopicJSON(s, t))
		}
		return w.PrintJSON(all)
	}
	printTopics(w, topics)
	if h := health.Check(s); h.Impaired() {
		fmt.Fprintf(w.Err, "kdrill: the cluster is %s: %s\n", h.Level, h.Why)
	}
	return nil
}

// topicJSON adds the times when the numbers of a topic were read.
type topicJSON struct {
	*admin.Topic
	Partitions []partitionJSON  `json:"partitions"`
	Past       *admin.TopicPast `json:"past,omitempty"`
	Incomplete []string         `json:"incomplete,omitempty"`
}

// partitionJSON has null for unknown times.
type partitionJSON struct {
	admin.Partition
	State       admin.Condition `json:"state"`
	StateReason string          `json:"state_reason,omitempty"`
	StateSince  time.Time       `json:"state_since,omitzero"`
	ChangedAt   *time.Time      `json:"changed_at"`
	OffsetsAt   *time.Time      `json:"offsets_at"` // when the end was read
	SizeAt      *time.Time      `json:"size_at"`
}

func newTopicJSON(s *admin.Snapshot, t *admin.Topic) topicJSON {
	out := topicJSON{Topic: t, Partitions: make([]partitionJSON, len(t.Partitions)), Past: s.PastOf(t.Name)}
	for i, p := range t.Partitions {
		to := &out.Partitions[i]
		to.Partition, to.ChangedAt = p, timeOrNull(p.ChangedAt)
		state := s.StateOf(t, &p)
		to.State = state.Condition
		to.StateReason = state.Why()
		to.StateSince = state.Since
		if times := s.EndsAt[t.Name]; i < len(times) && p.End >= 0 {
			to.OffsetsAt = timeOrNull(times[i])
		}
		if leader, ok := s.Broker(p.Leader); ok && p.Size >= 0 {
			to.SizeAt = timeOrNull(leader.LogBytesAt)
		}
	}
	return out
}

func timeOrNull(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

func printTopics(w *cli.Streams, topics []*admin.Topic) {
	table := document.NewTable(
		tabular.Name.Titled("topic"), tabular.Figure.Titled("partitions"), tabular.Figure.Titled("rf").Optional(3),
		tabular.Figure.Titled("min isr").Optional(4), tabular.Figure.Titled("records").Optional(1),
		tabular.Figure.Titled("size").Optional(2), tabular.Figure.Titled("under-replicated"),
		tabular.Figure.Titled("offline"),
	)
	for _, t := range topics {
		sum := t.Totals()
		table.Add(t.Name, len(t.Partitions), sum.Replicas, minISR(t), human.Count(sum.Records), human.Bytes(sum.Size), sum.UnderReplicated,
			sum.Offline+sum.New)
	}
	cli.PrintTable(w.Out, table)
}

// minISR returns min.insync.replicas, or [human.Unknown].
func minISR(t *admin.Topic) string {
	if t.MinISR == 0 {
		return human.Unknown
	}
	return strconv.Itoa(t.MinISR)
}
