package verbs

import (
	"slices"

	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// describeCases returns the first lines of the question before a drill.
func describeCases(d script.Drill) []ui.Line {
	cases := "in " + human.Plural(len(d.Cases), "case")
	var units []string
	for _, u := range script.Units {
		if slices.ContainsFunc(d.Cases, func(c script.Case) bool { return c.Each == u }) {
			units = append(units, string(u))
		}
	}
	if len(units) > 0 {
		cases = "by " + human.And(units)
	}
	lines := []ui.Line{ui.Plain("It causes faults on nodes of this cluster " + cases + ", and heals it after each.")}
	if slices.ContainsFunc(d.Cases, func(c script.Case) bool { return len(c.Clients) > 0 }) {
		lines = append(lines, ui.Plain("Its clients write to temporary topics, which are deleted at the end."))
	}
	return lines
}

func describePermanent(steps []string) (lines []ui.Line) {
	if len(steps) > 0 {
		lines = append(lines, ui.Styled(themes.Bad, "It does not undo these steps:"))
	}
	for _, step := range steps {
		lines = append(lines, ui.Plain("  "+step))
	}
	return lines
}
