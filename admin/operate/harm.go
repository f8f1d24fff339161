package operate

import (
	"slices"
	"strings"

	"kdrill/internal/human"
)

// Harm is the kind of an effect that the command line does not name, and that the user must therefore accept. An effect that was asked
// for, such as the deletion after retention.ms=1d, is no harm.
type Harm string

// The kinds of harm.
const (
	LosesData   Harm = "loses_data" // it deletes, replaces or skips records or state
	OpensAccess Harm = "opens_access"
	StopsWork   Harm = "stops_work" // clients, applications or brokers fail
	Unexamined  Harm = "unexamined" // one of the others could not be ruled out
)

// Harms returns the consequences that a change needs a confirmation for.
func (p Plan) Harms() []Consequence {
	if len(p.Changes) == 0 {
		return nil
	}
	return slices.DeleteFunc(p.consequences(alerted|asEffect|inRefusal), func(c Consequence) bool { return c.Harm == "" })
}

// harm adds sentences about one kind of harm. They may be empty.
func (p *Plan) harm(kind Harm, texts ...string) {
	for _, text := range texts {
		p.alert(Consequence{Text: text, Harm: kind})
	}
}

// HarmError refuses a change whose harms were not accepted. It has at least one.
type HarmError []Consequence

// Reason names the kinds of harm: "this can lose data".
func (e HarmError) Reason() string {
	var effects []string
	for _, kind := range []struct {
		Harm
		effect string
	}{{LosesData, "lose data"}, {OpensAccess, "open access"}, {StopsWork, "stop other work"}} {
		if slices.ContainsFunc(e, func(c Consequence) bool { return c.Harm == kind.Harm }) {
			effects = append(effects, kind.effect)
		}
	}
	if len(effects) == 0 {
		return "a harm could not be ruled out"
	}
	return "this can " + human.And(effects)
}

func (e HarmError) Error() string {
	var texts []string
	for _, c := range e {
		if !slices.Contains(texts, c.String()) {
			texts = append(texts, c.String())
		}
	}
	accepted := "the loss"
	if slices.ContainsFunc(e, func(c Consequence) bool { return c.Harm != LosesData }) {
		accepted = "that"
	}
	return e.Reason() + ". " + strings.Join(texts, " ") + " To accept " + accepted + ", add --yes"
}

// PlanOf returns the plan of a change that is no [Operation], such as a fault. A confirmation refers to the facts.
func PlanOf(change Change, facts []string, harms ...Consequence) Plan {
	plan := Plan{Changes: []Change{change}, basis: basis{facts: facts}}
	plan.alert(harms...)
	return plan
}
