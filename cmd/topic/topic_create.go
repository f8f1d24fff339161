package topic

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/shell"
)

// creation is the command line of kdrill topic create.
type creation struct {
	operate.CreateTopics
	flags   cli.ChangeFlags
	configs []string
	file    string
}

func newTopicCreate(a *cli.App) *cobra.Command {
	var o creation
	c := &cobra.Command{
		Use:   "create TOPIC…",
		Short: "Create topics and wait until every partition has a leader",
		Long: `Create topics and wait until every partition has a leader. If the brokers refuse one topic, none is created.

--from-file reads the output of "kdrill topics --configs -o json". It takes each topic's number of partitions, replication factor and
configs, unless other flags set them. The brokers place the replicas. Kafka's internal topics and lists of throttled replicas are left
out. To create only some topics of the file, give their names or patterns.

--if-not-exists lists the differences of each existing topic, and changes none. JSON has a line for each topic.`,
		Example: "  kdrill topic create orders --partitions 6 --replication-factor 3\n" +
			"  kdrill topic create returns refunds --like orders --config retention.ms=7d\n" +
			"  kdrill topic create --from-file topics.json --if-not-exists",
		Args: func(cmd *cobra.Command, names []string) error {
			if cmd.Flags().Changed("from-file") {
				return nil
			}
			return cli.SomeArgs("topic")(cmd, names)
		},
		RunE: func(cmd *cobra.Command, names []string) error {
			o.Names, o.IfNotExists = distinct(names), o.flags.SkipsDone
			if err := cmp.Or(o.parse(cmd), o.readFile(a)); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				if len(o.Names) == 1 && o.Saved == nil {
					return o.createOne(cmd.Context(), a, client)
				}
				return o.createMany(cmd.Context(), a, client)
			})
		},
	}
	c.Flags().Int32VarP(&o.With.Partitions, "partitions", "p", 0, "number of partitions (default: the brokers' num.partitions)")
	c.Flags().Int16VarP(&o.With.ReplicationFactor, "replication-factor", "r", 0,
		"number of replicas of each partition (default: the brokers' default.replication.factor)")
	c.Flags().StringArrayVar(&o.configs, "config", nil, "set a config, as NAME=VALUE, such as retention.ms=7d; may be repeated")
	complete.ConfigFlag(a, c)
	c.Flags().StringVar(&o.With.Like, "like", "",
		"copy partitions, replication factor and configs from this topic, unless other flags set them")
	c.Flags().StringVar(&o.file, "from-file", "",
		`create the topics in this file from "kdrill topics --configs -o json"; - is standard input`)
	return o.flags.IfNotExists(o.flags.Define(c))
}

// distinct returns the first occurrence of each name.
func distinct(names []string) []string {
	isSeen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		isRepeated := isSeen[name]
		isSeen[name] = true
		return isRepeated
	})
}

func (o *creation) parse(cmd *cobra.Command) (err error) {
	switch with := o.With; {
	case cmd.Flags().Changed("partitions") && with.Partitions < 1:
		return cli.Usagef("--partitions %d: a topic has at least 1 partition", with.Partitions)
	case cmd.Flags().Changed("replication-factor") && with.ReplicationFactor < 1:
		return cli.Usagef("--replication-factor %d: must be at least 1", with.ReplicationFactor)
	case o.file != "" && with.Like != "":
		return cli.Usagef("--from-file and --like both define the topics: choose one")
	}
	if o.With.Configs, err = cli.ParseConfigs(o.configs); err != nil || o.file != "" {
		return err
	}
	for _, name := range o.Names {
		if len(o.Names) > 1 && strings.Trim(name, "0123456789") == "" {
			const text = "topic create: %s may be a number whose flag is missing: write --partitions %[1]s, or create this topic alone"
			return cli.Usagef(text, name)
		}
		one := o.With
		one.Topic = name
		if err := one.Check(); err != nil {
			return cli.Usage(err)
		}
	}
	return nil
}

func (o *creation) readFile(a *cli.App) error {
	if o.file == "" {
		return nil
	}
	data, err := a.ReadInput(o.file, o.flags)
	if err != nil {
		return err
	}
	name := o.file
	if name == "-" {
		name = cli.StandardInput
	}
	if o.Saved, err = operate.ReadSavedTopics(o.file, name, data); err != nil {
		return cli.Usage(err)
	}
	if internal := o.Saved.Internal; len(internal) > 0 {
		a.PrintWarning(plain.Line("skipped Kafka's internal topics, which the brokers create themselves: " + human.Some(internal, 5)))
	}
	if throttled := o.Saved.Throttled; len(throttled) > 0 {
		a.PrintWarning("skipped the lists of throttled replicas in " + human.Some(throttled, 5) + ": they belong to a move")
	}
	return nil
}

// createOne needs no check before its request.
func (o *creation) createOne(ctx context.Context, a *cli.App, client *kclient.Client) error {
	one := o.With
	one.Topic, one.SkipsChecks = o.Names[0], !o.flags.Dry
	refusal := cli.Decide(ctx, a, creationProposal{a.Propose(client, one), one.Topic}, o.flags, cli.AskIfHarmful)
	// The controller decides whether the topic exists, because a broker may still list a deleted one.
	if mayExist := operate.Exists(refusal) || kclient.Denied(refusal); !o.IfNotExists || !mayExist {
		return refusal
	}

	wanted, err := o.Wanted(ctx, client)
	if err != nil {
		return refusal
	}
	topics, err := o.compare(ctx, a, client, wanted, nil)
	switch {
	case err != nil:
		return refusal
	case o.flags.Dry:
		return printCreationPlan(a, operate.Plan{}, topics)
	case a.Output == "json":
		return a.PrintJSON(topics[0])
	}
	return cli.Changed(a, "kept the existing topic", one.Topic)
}

func (o *creation) createMany(ctx context.Context, a *cli.App, client *kclient.Client) error {
	if err := o.flags.Refuse(a); err != nil {
		return err
	}
	if !o.flags.Dry {
		client.ConnectAhead(kmsg.Metadata) // each broker is asked whether it knows the topics
	}
	rest, existing, err := o.Remaining(ctx, client)
	if err != nil {
		return err
	}
	p := &creationsProposal{Usual: a.Propose(client, rest), creation: o, existing: existing, missing: rest.Missing()}
	return cli.Decide(ctx, a, p, o.flags, cli.AskIfHarmful)
}

// createdJSON is a topic in the result of a creation.
type createdJSON struct {
	topicJSON
	Existed     bool     `json:"existed"`
	Differences []string `json:"differences,omitempty"`
}

// compare reads existing and new topics, and warns of the differences of the existing ones.
func (o *creation) compare(
	ctx context.Context, a *cli.App, client *kclient.Client, existing []operate.WantedTopic, created []string,
) (all []createdJSON, err error) {
	var names []string
	for _, wanted := range existing {
		names = append(names, wanted.Topic)
	}
	if names = append(names, created...); len(names) == 0 {
		return nil, nil
	}
	interest, source := interests.Interest{Only: names, Configs: names[0]}, "the command line"
	if a.Output == "json" && !o.flags.Dry {
		interest = interestIn(names...)
	}
	if o.Saved != nil {
		source = "the file"
	}
	s, err := describe(ctx, client, interest)
	if err != nil {
		return nil, err
	}

	for i, t := range withConfigs(ctx, client, s, names) {
		all = append(all, createdJSON{topicJSON: newTopicJSON(s, t), Existed: i < len(existing)})
		if i >= len(existing) {
			continue
		}
		shown := &all[i]
		var gap string
		if shown.Differences, gap = existing[i].Compare(t); len(shown.Differences) > 0 {
			a.PrintWarning(plain.Line("topic " + t.Name + " differs from " + source + ": it has " + strings.Join(shown.Differences, ", ")))
		}
		if gap != "" {
			shown.Incomplete = []string{gap}
		}
	}
	a.PrintWarning(describeGaps(all))
	return all, nil
}

// describeGaps returns a sentence if the configs of some topics were not compared, or else "".
func describeGaps(all []createdJSON) string {
	var names []string
	var reason string
	for _, t := range all {
		if len(t.Incomplete) > 0 {
			names, reason = append(names, t.Name), cmp.Or(reason, t.Name+": "+t.Incomplete[0])
		}
	}
	if len(names) == 0 {
		return ""
	}
	return plain.Line("not all configs of " + human.Some(names, 3) + " were compared (" + reason + ")")
}

func incompleteFor(all []createdJSON) error {
	if text := describeGaps(all); text != "" {
		return cli.Incomplete{text}
	}
	return nil
}

// printCreationPlan prints a dry run. In JSON, the plan also has the existing topics with their differences.
func printCreationPlan(a *cli.App, plan operate.Plan, existing []createdJSON) error {
	if a.Output != "json" {
		return a.PrintPlan(plan)
	}
	type compared struct {
		Name        string   `json:"name"`
		Differences []string `json:"differences,omitempty"`
		Incomplete  []string `json:"incomplete,omitempty"`
	}
	all := []compared{}
	for _, t := range existing {
		all = append(all, compared{t.Name, t.Differences, t.Incomplete})
	}

	var fields map[string]any
	text, err := json.Marshal(plan)
	if err := cmp.Or(err, json.Unmarshal(text, &fields)); err != nil {
		return err
	}
	fields["existing"] = all
	return a.PrintJSON([]any{fields})
}

// creationsProposal prints the new topics, and compares the existing ones.
type creationsProposal struct {
	cli.Usual
	creation *creation
	existing []operate.WantedTopic
	missing  []string
}

func (p *creationsProposal) PrintDry(ctx context.Context, plan operate.Plan) error {
	topics, err := p.creation.compare(ctx, p.App, p.Env.Client, p.existing, nil)
	if err != nil {
		return err
	}
	return cmp.Or(printCreationPlan(p.App, plan, topics), incompleteFor(topics))
}

func (p *creationsProposal) Report(ctx context.Context, result operate.Result, err error) error {
	if appeared, ok := errors.AsType[operate.AppearedTopics](err); ok && p.creation.IfNotExists {
		for _, t := range appeared {
			p.missing = slices.DeleteFunc(p.missing, func(name string) bool { return name == t.Topic })
		}
		p.existing, err = append(p.existing, appeared...), nil
	}
	if err != nil {
		return err
	}

	a := p.App
	if a.Output != "json" {
		p.missing = nil // the text needs no details of the new topics
	}
	topics, err := p.creation.compare(ctx, a, p.Env.Client, p.existing, p.missing)
	if err != nil {
		return operate.Unfinished("the missing topics were created, but reading the topics failed: " + cli.DescribeError(a, err))
	}
	if a.Output == "json" {
		for _, t := range topics {
			err = cmp.Or(err, a.PrintJSON(t))
		}
		return cmp.Or(err, incompleteFor(topics))
	}
	if len(topics) > 0 {
		result.Done = strings.TrimSpace(result.Done + " Kept " + human.Plural(len(topics), "existing topic") + ".")
	}
	return cmp.Or(a.Report(cmp.Or(result.Done, "Nothing to change."), nil), incompleteFor(topics))
}

// creationProposal prints the new topic.
type creationProposal struct {
	cli.Usual
	topic string
}

func (p creationProposal) Report(ctx context.Context, result operate.Result, err error) error {
	if err != nil {
		return err
	}
	a, created := p.App, result.Topic
	a.PrintWarning(created.Warnings)
	cluster := cli.ChangedCluster(a) // JSON has no remark on standard error
	if a.Output != "json" {
		fmt.Fprintf(a.Out, "created %s with %s, replication factor %d%s\n",
			p.topic, human.Plural(created.Partitions, "partition"), created.Replicas, cluster)
		return nil
	}

	s, err := describe(ctx, p.Env.Client, interestIn(p.topic))
	if err != nil {
		const text = "topic %s was created, but a broker does not report it yet: check again with %s"
		return operate.Unfinished(fmt.Sprintf(text, p.topic, shell.Command("kdrill topic describe", p.topic)))
	}
	t, _ := s.Topic(p.topic)
	return a.PrintJSON(newTopicJSON(s, t))
}
