package operate

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/internal/tabular"
)

// Question is a plan in the parts of a question.
type Question struct {
	Warnings []Consequence // the gravest first
	Subjects Subjects
	Effects  []string // sentences about the other consequences
}

// Consequence is a harm of a plan, or a result that the user probably does not intend.
type Consequence struct {
	Text   string // a sentence
	Detail string // further sentences, which hold for every subject of its kind
	// Kind follows a count of several Names, and then replaces Text: "groups are reading". It is empty if there is only one of its kind.
	Kind  string
	Lead  string // a sentence before that count
	Names []string
	Harm  Harm // empty if the change needs no confirmation for it
}

func (c Consequence) String() string { return sentences(c.Text, c.Detail) }

func describeAll(all []Consequence) string {
	texts := make([]string, len(all))
	for i, c := range all {
		texts[i] = c.String()
	}
	return sentences(texts...)
}

// namesIn returns the subjects of consequences.
func namesIn(all []Consequence) map[string]bool {
	isNamed := map[string]bool{}
	for _, c := range all {
		for _, name := range c.Names {
			isNamed[name] = true
		}
	}
	return isNamed
}

// Subjects is a table of the things that a plan changes, one in each row.
type Subjects struct {
	Columns []Column // if the first one has no title, the rows explain themselves
	Result  int      // the column whose values replace those before it, 0 for none
	Rows    []Subject
}

// Column is a column of [Subjects]. The names that identify a subject fill their column.
type Column = tabular.Column

// Subject is a row of [Subjects].
type Subject struct {
	Cells []string
	// Risk orders the rows, the greatest first. It is positive for a subject that a warning is about, or that loses something.
	Risk float64
	// Brief replaces a long name that does not identify the subject, in a narrow table. It may be empty.
	Brief string
}

func (t *Subjects) add(risk float64, cells ...string) {
	t.Rows = append(t.Rows, Subject{Cells: cells, Risk: risk})
}

func riskIf(isAtRisk bool) float64 {
	if isAtRisk {
		return 1
	}
	return 0
}

// Question returns the parts of the question about a plan. observed is a snapshot with rates, which a plan lacks. It may be nil.
func (p Plan) Question(observed *admin.Snapshot) Question {
	warnings, subjects := p.consequences(asWarning), p.subjects
	switch {
	case len(p.losses) > 0:
		warnings = append(warnings, warnOfWriters(p.losses, observed))
		subjects = tabulateLosses(p.losses, observed)
	case len(subjects.Rows) == 0:
		subjects = tabulateChanges(p.Changes)
	}

	subjects.Rows = slices.Clone(subjects.Rows)
	slices.SortStableFunc(subjects.Rows, func(a, b Subject) int { return cmp.Compare(b.Risk, a.Risk) })
	var effects []string
	for _, c := range p.consequences(asEffect) {
		effects = append(effects, c.String())
	}
	return Question{Warnings: fold(warnings), Subjects: subjects, Effects: effects}
}

// tabulateChanges is for plans without a table of their own. A change with an effect counts as a risk.
func tabulateChanges(changes []Change) Subjects {
	table := Subjects{Columns: []Column{{Kind: tabular.Name, Fill: true}, {Title: "now"}, {Title: "then"}, {}}, Result: 2}
	for _, c := range changes {
		table.add(riskIf(c.Effect != ""), c.What, c.Before, c.After, c.Effect)
	}
	return table
}

// fold joins the consequences of one kind at the place of the first, and drops empty and repeated ones.
func fold(all []Consequence) (folded []Consequence) {
	places := map[string]int{}
	isNamed := map[[2]string]bool{}
	for _, c := range all {
		if c.Text == "" {
			continue
		}
		key := cmp.Or(c.Lead+c.Kind, c.Text)
		if _, isKnown := places[key]; !isKnown {
			places[key] = len(folded)
			folded = append(folded, Consequence{Text: c.Text, Detail: c.Detail, Kind: c.Kind, Lead: c.Lead})
		}

		first := &folded[places[key]]
		first.Harm = cmp.Or(first.Harm, c.Harm)
		for _, name := range c.Names {
			if !isNamed[[2]string{key, name}] {
				isNamed[[2]string{key, name}] = true
				first.Names = append(first.Names, name)
			}
		}
	}
	return folded
}
