package records

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/cmd/cli"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// checkGroup refuses the flags that would make a group skip or repeat records.
func (f tailFlags) checkGroup(c *cobra.Command) error {
	if !c.Flags().Changed("group") {
		if f.change.Dry {
			return cli.Usagef("--dry-run needs --group, without which the command changes nothing")
		}
		return nil
	}
	const look = "to look without committing, use --unread-by instead of --group"
	if flag := firstChosen(c, "filter", "key", "value", "header", "match", "until", "latest", "count"); flag != "" {
		return cli.Usagef("with %s, --group would commit records that it has not printed: %s", flag, look)
	}
	if flag := firstChosen(c, "since", "last", "offset", "record"); flag != "" {
		return cli.Usagef("--group continues at the group's offsets: leave out %s, or move the offsets first with kdrill group reset", flag)
	}
	switch flag := firstChosen(c, "partition", "all-topics", "unread-by"); flag {
	case "--partition":
		return errGroupWithPartition
	case "--all-topics":
		return cli.Usagef("--group commits in each of its topics, so name them instead of --all-topics; %s", look)
	case "--unread-by":
		return cli.Usagef("--group commits, and --unread-by only looks: give one of them")
	}
	if f.max < 0 || f.max == 0 && c.Flags().Changed("max") {
		return cli.Usagef("--max %d is no limit, so --group would commit all records: give a positive number, or leave out --max", f.max)
	}
	return nil
}

var errGroupWithPartition = cli.Usagef(
	"the group assigns the partitions, so --group takes whole topics; to look at one partition, use --unread-by instead")

// consumeAsGroup prints records as a member of a group, after the user's consent.
func consumeAsGroup(ctx context.Context, a *cli.App, client *kclient.Client, f tailFlags, spec records.Spec) error {
	if spec.Partitions != nil { // as in orders/1
		return errGroupWithPartition
	}
	o := operate.JoinGroup{Group: f.group, Topics: spec.Topics}
	if spec.Topic != "" {
		o.Topics = []string{spec.Topic}
	}
	p := &joinProposal{Usual: cli.Usual{App: a, Env: operate.Env{Client: client}}, join: o, flags: f, spec: spec}
	return cli.Decide(ctx, a, p, f.change, cli.AskIfHarmful)
}

// joinProposal is the proposal to consume as a group. It is its own [operate.Driver], because an output is no value.
type joinProposal struct {
	cli.Usual
	join  operate.JoinGroup
	flags tailFlags
	spec  records.Spec

	replaced map[admin.TopicPartition]replacedCommit // as of the last plan
}

// replacedCommit is a commit whose records an election has dropped, with the first offset that the group has not read.
type replacedCommit struct{ committed, firstUnread int64 }

func (p *joinProposal) Prepare(ctx context.Context) (*operate.Prepared, error) {
	var refusal error
	var checking background.Group
	checking.Go(func() { refusal = p.join.Permitted(ctx, p.Env.Client) })
	prepared, err := operate.PrepareExternal(p, p.join).Examine(ctx)
	if checking.Wait(); refusal != nil {
		return nil, refusal
	}
	return prepared, err
}

func (p *joinProposal) Plan(ctx context.Context, o operate.JoinGroup) (operate.Plan, error) {
	s, err := o.Read(ctx, p.Env.Client)
	if err != nil {
		return operate.Plan{}, err
	}
	plan, err := o.Plan(s)
	if g, exists := s.Group(o.Group); err == nil && exists {
		err = p.checkCommits(ctx, s, g)
	}
	return plan, err
}

// checkCommits returns an error if the group cannot continue at its offsets.
func (p *joinProposal) checkCommits(ctx context.Context, s *admin.Snapshot, g *admin.Group) error {
	isSelected := func(at admin.TopicPartition) bool { return slices.Contains(p.join.Topics, at.Topic) }
	diverged, err := findDivergedCommits(ctx, p.App, p.Env.Client, s, g, isSelected)
	if err != nil {
		return err
	}
	p.replaced = map[admin.TopicPartition]replacedCommit{}
	for _, row := range g.Partitions {
		switch from, hasDiverged := diverged[row.At()]; {
		case !isSelected(row.At()) || row.Committed < 0:
		case p.flags.insistsOnBeginning:
			problem := fmt.Errorf("group %s has offsets in %s, and continues there", g.ID, row.Topic)
			return shell.Suggest(problem, "leave out --from-beginning, or first rewind the group with", rewind(g.ID, row.Topic))
		case hasDiverged:
			p.replaced[row.At()] = replacedCommit{row.Committed, from}
		case row.IsBeyondEnd():
			const text = "group %s has committed offset %d of %s, which ends at %d, so it is unknown which records the group has read"
			problem := fmt.Errorf(text, g.ID, row.Committed, row.At(), row.End)
			return shell.Suggest(problem, "read them all after", rewind(g.ID, row.At().String()))
		case row.Missed > 0:
			p.App.PrintWarning(describeMissed(g.ID, row))
		}
	}
	return nil
}

func rewind(group, place string) shell.Line {
	return shell.Command("kdrill group reset", group).With("--topic", place).Add("--to-earliest")
}

// Ask leaves standard output to the records.
func (p *joinProposal) Ask(ctx context.Context, plan operate.Plan) (bool, error) {
	fmt.Fprintln(p.App.Err, plan.Cost())
	return true, p.App.Confirm(ctx, false, "Join the group?")
}

func (p *joinProposal) Start() { cli.NameCluster(p.App) }

func (p *joinProposal) Apply(ctx context.Context, o operate.JoinGroup) (operate.Result, error) {
	c := newConsumer(p.App, p.Env.Client, o, p.flags, p.replaced)
	err := printRecords(ctx, p.App, p.Env.Client, p.flags, p.spec, c.read, true)
	return operate.Result{}, c.report(ctx, err)
}

// Report adds nothing to the summary that [consumer.report] prints.
func (*joinProposal) Report(_ context.Context, _ operate.Result, err error) error { return err }

func describeMissed(group string, p admin.GroupLag) string {
	return fmt.Sprintf("%s lost %s before %s committed them", p.At(), human.Counted(int(p.Missed), "record"), group)
}
