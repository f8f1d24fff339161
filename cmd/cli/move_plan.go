package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// maxPlanRows is the length of a table of moves or topics that leaves room for the brokers and the warnings on a screen.
const maxPlanRows = 15

func isLongMove(plan operate.Plan) bool {
	return plan.Move != nil && len(plan.Move.Moves) > 0 && len(plan.Changes) > maxPlanRows
}

// moveTotals sums up some moves.
type moveTotals struct {
	name       string
	partitions int
	copies     int
	bytes      int64 // -1 unknown
}

func (t *moveTotals) add(r reassign.Reassignment) {
	t.partitions++
	t.copies += r.Copies()
	if r.Bytes() < 0 || t.bytes < 0 {
		t.bytes = -1
	} else {
		t.bytes += r.Bytes()
	}
}

// totalsByTopic returns the topic with the most bytes first.
func totalsByTopic(moves []reassign.Reassignment) []*moveTotals {
	topics := map[string]*moveTotals{}
	for _, r := range moves {
		if topics[r.Topic] == nil {
			topics[r.Topic] = &moveTotals{name: r.Topic}
		}
		topics[r.Topic].add(r)
	}
	return slices.SortedFunc(maps.Values(topics), func(a, b *moveTotals) int {
		return cmp.Or(cmp.Compare(b.bytes, a.bytes), cmp.Compare(a.name, b.name))
	})
}

// printLongMove prints the totals and a line for each topic, instead of a line for each move. The changes beside the moves, such as the
// steps of a retirement, keep their lines.
func (a *App) printLongMove(plan operate.Plan) {
	topics := totalsByTopic(plan.Move.Moves)
	amount := human.Bytes(plan.Move.Bytes)
	if plan.Move.Bytes < 0 {
		amount = "an unknown amount"
	}
	partitions := human.Plural(len(plan.Move.Moves), "partition")
	fmt.Fprintf(a.Out, "The plan changes %s of %s, and copies %s.\n\n", partitions, human.Plural(len(topics), "topic"), amount)
	table := document.NewTable(
		tabular.Name.Titled("topic"), tabular.Figure.Titled("partitions"), tabular.Figure.Titled("copies"),
		tabular.Figure.Titled("bytes"),
	)
	for _, t := range topics[:min(len(topics), maxPlanRows)] {
		table.Add(t.name, fmt.Sprint(t.partitions), fmt.Sprint(t.copies), human.Bytes(t.bytes))
	}
	PrintTable(a.Out, table)
	if len(topics) > maxPlanRows {
		fmt.Fprintln(a.Out, "and", human.Plural(len(topics)-maxPlanRows, "smaller topic"))
	}
	fmt.Fprintln(a.Out, "To list each move, add: --dry-run | less")
	if others := plan.ChangesBesideMoves(); len(others) > 0 {
		fmt.Fprintln(a.Out)
		PrintTable(a.Out, changesTable(others))
	}
	a.printConsequences(plan)
}
