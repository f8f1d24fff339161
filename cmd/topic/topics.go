package topic

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// topicList is the command line of kdrill topics.
type topicList struct {
	cli.Selection[columns.Topic]
	showsInternal, showsConfigs bool
}

func NewTopics(a *cli.App) *cobra.Command {
	l := newTopicList()
	c := &cobra.Command{
		Use:   "topics [TOPIC…]",
		Short: "List topics with their partitions, records and size",
		Long: `List topics with their partitions, records and size. A TOPIC can be a pattern with *, ? and [a-z].

RECORDS is the end offset minus the start offset, summed over all partitions. A compacted topic can have fewer records, so its
figure has the mark <=. The markers and aborted records of transactions count in every topic.

--filter takes comparisons such as RF<3 or cleanup=*compact*. Beside the listed columns, it knows "name", "size", "write" (the time since
the last write), "read" (the number of groups), "lag", "retention" and "cleanup". ` + cli.FilterHelp,
		Example: "  kdrill topics 'shop.*' --configs\n  kdrill topics --filter 'RF<3' -o name\n  kdrill topics --filter 'write>30d read=0'",
		Args:    cli.PatternArgs("topic"),
		RunE: func(cmd *cobra.Command, words []string) error {
			patterns, err := cli.NewPatterns("topic", words, nil)
			if err != nil {
				return err
			}
			ctx := cmd.Context()
			cfg, err := a.AdminConfig(ctx)
			if err != nil {
				return err
			}
			cfg.ListsNames = !l.NeedsFigures(&a.Streams)
			return a.WithClientOf(ctx, cfg, func(client *kclient.Client) error { return l.print(ctx, a, client, patterns) })
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().BoolVar(&l.showsInternal, "internal", false, "include internal topics")
	c.Flags().BoolVar(&l.showsConfigs, "configs", false, "add the configs that each topic overrides")
	l.Define(c, "'RF<3' or 'size>1GB'")
	return c
}

func newTopicList() *topicList {
	return &topicList{Selection: cli.Selection[columns.Topic]{
		Shown: tabular.Fields[columns.Topic]{
			columns.TopicName, columns.Partitions, columns.RF, columns.MinISR, columns.Records, columns.Size, columns.UnderReplicated,
			columns.Offline,
		},
		Others: tabular.Fields[columns.Topic]{columns.LastWrite, columns.ReadBy, columns.TopicLag, columns.Retention, columns.Policy},
	}}
}

func (l *topicList) print(ctx context.Context, a *cli.App, client *kclient.Client, patterns cli.Patterns) error {
	hasFigures, needsGroups := l.NeedsFigures(&a.Streams), l.Compares(columns.ReadBy, columns.TopicLag)
	interest := interests.Interest{NamesOnly: !hasFigures, AllOffsets: true, LogDirs: true, Groups: needsGroups, Readers: needsGroups}
	s, err := observe.Once(ctx, client, interest)
	if err != nil {
		return err
	}
	for _, name := range patterns.Names {
		if _, exists := s.Topic(name); !exists {
			return kclient.NoTopic(s, name)
		}
	}

	rows := l.rowsOf(s, patterns)
	omissions := listing.Minor(listing.OmittedTopics(s)...)
	if l.Compares(columns.Retention, columns.Policy) {
		omissions = append(omissions, listing.Minor(addConfigs(ctx, client, rows, columns.CleanupConfigs...)...)...)
	}
	if l.Compares(columns.LastWrite) {
		omissions = append(omissions, addLastWrites(ctx, a, client, rows)...)
		omissions = append(omissions, l.watchEnds(ctx, client, s, rows)...)
	}
	rows, undecided := l.Filter(rows)
	var last tabular.Fields[columns.Topic]
	if l.showsConfigs && a.Output != cli.NameOutput {
		omissions, last = append(omissions, addConfigs(ctx, client, rows)...), append(last, columns.Overrides)
	}
	if a.Output == cli.CSVOutput {
		l.Shown[slices.Index(l.Shown, columns.Records)], last = unmarkedRecords, append(last, upperLimit)
	}
	if hasFigures {
		omissions = append(omissions, listing.Minor(listing.OmittedInTopics(s, topicsOf(rows)...)...)...)
	}
	omissions = cli.Unmuted(a, append(omissions, undecided...))
	defer a.Warn(s, omissions...)

	err = l.Print(&a.Streams, rows, func(t *columns.Topic) any { return newTopicJSON(s, t.Topic) }, last...)
	if h := health.Check(s); h.Impaired() && (a.Output == "text" || a.Output == cli.CSVOutput) {
		fmt.Fprintf(a.Err, "kdrill: the cluster is %s: %s\n", h.Level, h.Why)
	}
	return cmp.Or(err, cli.IncompleteFor(omissions))
}

// In CSV, the mark of an upper limit has its own column, because a spreadsheet would leave a marked figure out of a sum.
var (
	unmarkedRecords = columns.Records.Edited(func(_ *columns.Topic, c *tabular.Cell) { c.IsUpperLimit = false })
	upperLimit      = tabular.TextField(tabular.Value.Titled("records upper limit"), func(t *columns.Topic) string {
		if is := isUpperLimit(t.Topic); is != nil {
			return strconv.FormatBool(*is)
		}
		return human.Unknown
	})
)

// isUpperLimit reports whether compaction may have removed some of the counted records. It is nil if the cleanup.policy is unknown.
func isUpperLimit(t *admin.Topic) *bool {
	if !t.IsCompacted() && t.Compaction == admin.CompactionUnknown {
		return nil
	}
	return new(t.IsCompacted())
}

// rowsOf returns the selected topics, with the facts that a snapshot has about them. A pattern selects no internal topic by itself.
func (l *topicList) rowsOf(s *admin.Snapshot, patterns cli.Patterns) (rows []*columns.Topic) {
	lags, knowsGroups, showsReaders := s.TopicLags(), columns.KnowsAllGroups(s), l.Compares(columns.ReadBy)
	showsUse := l.Compares(columns.LastWrite, columns.ReadBy, columns.TopicLag)
	for _, t := range s.Topics {
		if !patterns.Match(t.Name) || (t.Internal && !l.showsInternal && !slices.Contains(patterns.Names, t.Name)) {
			continue
		}
		use := columns.Use{IsShown: showsUse, IsWhole: knowsGroups, TopicLag: lags[t.Name]}
		use.IsOfService = showsReaders && operate.IsInfrastructure(s, t.Name)
		rows = append(rows, &columns.Topic{Topic: t, Use: use})
	}
	return rows
}

func topicsOf(rows []*columns.Topic) (all []*admin.Topic) {
	for _, row := range rows {
		all = append(all, row.Topic)
	}
	return all
}

// addConfigs reads the cleanup of topics. Without the names of configs, it also reads their overrides.
func addConfigs(ctx context.Context, client *kclient.Client, rows []*columns.Topic, configs ...string) []listing.Omission {
	names := make([]string, len(rows))
	for i, row := range rows {
		names[i], row.Cleanup = row.Name, columns.UnknownCleanup
	}
	all, err := client.ConfigsOfTopics(ctx, names, configs...)
	if err == nil {
		names = nil
	}
	for i, t := range all {
		if t.Err != nil {
			names, err = append(names, t.Topic), cmp.Or(err, t.Err)
			continue
		}
		if rows[i].Cleanup = columns.CleanupOf(t); configs == nil {
			rows[i].Topic = new(*rows[i].Topic)
			rows[i].Configs = t.Overrides()
		}
	}
	if err == nil {
		return nil
	}
	reason := "the configs of " + human.Some(names, 3) + " are unknown: " + kclient.Reason(err)
	return []listing.Omission{{Subject: listing.Configs, Reason: reason}}
}

// JSON is the type of a topic in the output, for the manual.
type JSON = topicJSON

// topicJSON adds the times when the numbers of a topic were read.
type topicJSON struct {
	*admin.Topic
	Configs    map[string]string `json:"configs"`    // the configs that the topic overrides; nil if not requested or unknown
	Partitions []partitionJSON   `json:"partitions"` // the partitions, sorted by id
	Past       *admin.TopicPast  `json:"past,omitempty"`
	Incomplete []string          `json:"incomplete,omitempty"` // only topic describe: what could not be read

	Records           *int64 `json:"records"`             // the offsets from start to end in all partitions, nil unknown
	RecordsUpperLimit *bool  `json:"records_upper_limit"` // whether the topic is compacted, and may have fewer records; nil unknown
}

// partitionJSON has null for unknown times.
type partitionJSON struct {
	admin.Partition
	State       admin.Condition `json:"state"`                  // works, unknown, or why writes with acks=all fail, such as no_leader
	StateReason string          `json:"state_reason,omitempty"` // a sentence about the state
	StateSince  time.Time       `json:"state_since,omitzero"`   // when that state began
	ChangedAt   *time.Time      `json:"changed_at"`             // the last change of leader or ISR, nil unknown
	OffsetsAt   *time.Time      `json:"offsets_at"`             // when kdrill read the end offset, nil if it did not
	SizeAt      *time.Time      `json:"size_at"`                // when kdrill read the size, nil if it did not
}

func newTopicJSON(s *admin.Snapshot, t *admin.Topic) topicJSON {
	out := topicJSON{Topic: t, Configs: t.Configs, Partitions: make([]partitionJSON, len(t.Partitions)), Past: s.PastOf(t.Name)}
	out.RecordsUpperLimit = isUpperLimit(t)
	if n := t.Totals().Records; n >= 0 {
		out.Records = &n
	}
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

// minISR returns min.insync.replicas, or [human.Unknown].
func minISR(t *admin.Topic) string {
	if t.MinISR == 0 {
		return human.Unknown
	}
	return strconv.Itoa(t.MinISR)
}
