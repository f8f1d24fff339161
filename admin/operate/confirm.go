package operate

import (
	"errors"
	"maps"
	"slices"
)

// ErrChanged is the error when a confirmed plan no longer describes the cluster. Nothing was changed, and the caller asks again.
var ErrChanged = errors.New("the cluster changed while the question was open")

// ChangedNotice precedes a question that is repeated after [ErrChanged].
const ChangedNotice = "The cluster changed while the question was open. Nothing was done yet."

// keepsChanging is the way out of questions about a value that changes faster than the user answers.
const keepsChanging = "If this keeps changing, run the command with --yes: it then uses the values of that moment."

// basis is what a confirmation of a plan refers to. The zero value stands for the text of the plan.
type basis struct {
	// bound is the operation, limited to the ids, offsets and versions of the plan. It is nil if the operation leaves no choice.
	bound Operation
	// isChoice reports that another plan of the same operation may have other changes and harms, as a second balance may.
	isChoice bool
	// topics has the ids of the plan's topics, by name.
	topics map[string]string
	// ids identify other things that can be replaced under the same name, and values that the plan shows in part.
	ids []string
	// facts are compared instead of the plan's text, if that has details that may change. The plan then has at least one fact.
	facts []string
	// amounts may shrink, and grow by a tenth. They are by name, and negative if the plan shows them as unknown.
	amounts map[string]int64
	// activity changes whenever a client works.
	activity []string
	// whenBusy is a sentence about what happens if amounts or activity keep changing. A repeated question has it, and its confirmation
	// covers such changes: otherwise a busy topic could never be deleted. Without the sentence, every change asks again.
	whenBusy string
	// saysBusy is true if the plan has that sentence.
	saysBusy bool
	// news is the beginning of the plan's cost in a repeated question. It is about the previous question, so it is not compared.
	news string
	// repeats counts the earlier questions.
	repeats int
}

// Replacing returns the plan for a repeated question. outdated is the plan of the previous question.
func (p Plan) Replacing(outdated Plan) Plan {
	for _, name := range slices.Sorted(maps.Keys(p.basis.topics)) {
		if id := outdated.basis.topics[name]; id != "" && id != p.basis.topics[name] { // the two questions may look the same
			p.basis.news = sentences(p.basis.news, "Topic "+name+" was deleted and created again: this is the new one.")
		}
	}
	p.basis.repeats = outdated.basis.repeats + 1
	if p.basis.repeats > 1 {
		p.basis.news = sentences(p.basis.news, keepsChanging)
	}
	p.prepend(asWarning|inCost, Consequence{Text: p.basis.news})
	p.prepend(asWarning, Consequence{Text: ChangedNotice})
	busy := outdated.hasSameFacts(p) && outdated.isOutgrownBy(p)
	if busy && p.basis.whenBusy != "" {
		p.warnOf(p.basis.whenBusy)
		p.basis.saysBusy = true
	}
	return p
}

// covers reports whether a confirmation of p also holds for the current plan.
func (p Plan) covers(now Plan) bool {
	return p.hasSameFacts(now) && (p.basis.saysBusy || !p.isOutgrownBy(now))
}

func (p Plan) hasSameFacts(now Plan) bool {
	if !maps.Equal(p.basis.topics, now.basis.topics) || !slices.Equal(p.basis.ids, now.basis.ids) {
		return false
	}
	if len(p.basis.facts) > 0 {
		return slices.Equal(p.basis.facts, now.basis.facts)
	}
	return slices.Equal(p.Changes, now.Changes) && p.Cost() == sentences(p.basis.news, now.Cost())
}

// isOutgrownBy reports whether the operation now affects notably more than p shows, or other work of a client.
func (p Plan) isOutgrownBy(now Plan) bool {
	for name, amount := range now.basis.amounts {
		shown := p.basis.amounts[name]
		if shown >= 0 && (amount < 0 || amount > shown+shown/10) {
			return true
		}
	}
	return !slices.Equal(p.basis.activity, now.basis.activity)
}

// noteTopic notes a topic that the plan is about.
func (b *basis) noteTopic(name, id string) {
	if b.topics == nil {
		b.topics = map[string]string{}
	}
	b.topics[name] = id
}

// count notes an amount that the plan shows.
func (b *basis) count(name string, amount int64, known bool) {
	if b.amounts == nil {
		b.amounts = map[string]int64{}
	}
	if !known {
		amount = -1
	}
	b.amounts[name] = amount
}

// Join returns one plan for operations that the user confirms together. They must leave no choice, and be compared by their text.
func Join(plans ...Plan) (joined Plan) {
	for _, p := range plans {
		joined.Changes = append(joined.Changes, p.Changes...)
		joined.configs = append(joined.configs, p.configs...)
		joined.recordOthers(p)
		joined.basis.ids = append(joined.basis.ids, p.basis.ids...)
		for name, id := range p.basis.topics {
			joined.basis.noteTopic(name, id)
		}
		if len(p.Changes) > 0 {
			joined.remarks = append(joined.remarks, p.remarks...)
		} else {
			joined.add(inScript, p.consequences(inScript)...)
		}
	}
	return joined
}
