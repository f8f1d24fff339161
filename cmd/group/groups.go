package group

import (
	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// shownGroup is a group in the output of a command, with the states of its readers.
type shownGroup struct {
	*admin.Group
	Partitions []shownPartition `json:"partitions"`
	Reader     string           `json:"reader"`
	Activity   string           `json:"activity"`
}

type shownPartition struct {
	*admin.GroupLag
	Reader string `json:"reader"`
}

func show(g *admin.Group) shownGroup {
	state := g.ReaderState()
	shown := shownGroup{Group: g, Reader: state.String(), Activity: state.Activity().String()}
	shown.Partitions = make([]shownPartition, len(g.Partitions))
	for i := range g.Partitions {
		p := &g.Partitions[i]
		shown.Partitions[i] = shownPartition{p, g.ReaderStateOf(p).String()}
	}
	return shown
}

// readerHelp explains the values of [admin.ReaderState].
const readerHelp = `READER says whether a partition is being read. A group has the first value that any of its partitions has:

  stopped       no reader, and records wait longer than usual
  stalled       its member's commit is overdue
  unsubscribed  the members only read other topics
  assigned      a member has it
  commits       a consumer commits without members
  away          its static member has closed
  paused        a restart, or the usual pause of a job
  unknown       no member, and too little history
  inactive      nothing arrives, abandoned, or a throwaway`

func NewGroups(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:        "groups",
		SuggestFor: []string{"consumers", "lag", "offsets"},
		Short:      "List consumer groups with their lag",
		Long: "List consumer groups with their lag. Only kdrill status and kdrill group describe notice a stalled member.\n\n" +
			readerHelp,
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				s, err := observe.Once(cmd.Context(), client, interests.Interest{Groups: true, Readers: true})
				if err != nil {
					return err
				}
				omissions := append(listing.Minor(listing.OmittedTopics(s)...), listing.OmittedGroups(s)...) // a lag leaves out hidden topics
				for i := range s.Groups {
					omissions = append(omissions, listing.OmittedInGroup(&s.Groups[i])...)
				}
				defer a.Warn(s, omissions...)
				all := make([]shownGroup, len(s.Groups))
				for i := range all {
					all[i] = show(&s.Groups[i])
				}
				err = cli.PrintRows(&a.Streams, all, func(g shownGroup) []any {
					return []any{
						g.ID, g.Type, g.State, admin.NodeName(g.Coordinator),
						human.Count(g.MemberCount()), phrases.Behind(g.Group), g.Reader,
					}
				},
					tabular.Name.Titled("group"), tabular.Value.Titled("type").Optional(3), tabular.Verdict.Titled("state"),
					tabular.Value.Titled("coordinator").Optional(2), tabular.Figure.Titled("members").Optional(1),
					tabular.Figure.Titled("lag"), tabular.Text.Titled("reader"),
				)
				return cli.Conclude(a, err, omissions)
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
}
