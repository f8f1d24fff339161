package operate

import (
	"encoding/json"
	"slices"

	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
)

// remark is a consequence of a plan, with the places that show it.
type remark struct {
	Consequence
	shown display
}

// display is a set of places that show a remark.
type display uint8

const (
	asWarning display = 1 << iota // in a question, above its subjects
	asEffect                      // in a question, below its subjects
	inCost                        // in [Plan.Cost]
	inScript                      // in [Plan.Warning]
	inRefusal                     // only in [Plan.Harms], because another remark includes it

	alerted = asWarning | inCost | inScript
)

// Cost returns the losses and other important consequences of a plan, in sentences.
func (p Plan) Cost() string { return describeAll(p.consequences(inCost)) }

// Warning returns sentences about results that the user probably does not intend. It is printed if the plan itself is not shown.
func (p Plan) Warning() string { return describeAll(p.consequences(inScript)) }

// MarshalJSON implements json.Marshaler.
func (p Plan) MarshalJSON() ([]byte, error) {
	type harm struct {
		Kind Harm   `json:"kind"`
		Text string `json:"text"`
	}
	var harms []harm
	for _, c := range p.Harms() {
		harms = append(harms, harm{c.Harm, c.String()})
	}
	return json.Marshal(struct {
		Changes []Change               `json:"changes"`
		Cost    string                 `json:"cost,omitempty"`
		Harms   []harm                 `json:"harms,omitempty"`
		Brokers []planner.BrokerChange `json:"brokers,omitempty"`
		Move    *reassign.Preview      `json:"move,omitempty"`
	}{p.Changes, p.Cost(), harms, p.Brokers, p.Move})
}

func (p Plan) consequences(in display) (all []Consequence) {
	for _, r := range p.remarks {
		if r.shown&in != 0 {
			all = append(all, r.Consequence)
		}
	}
	return all
}

// add appends consequences, except empty ones.
func (p *Plan) add(shown display, all ...Consequence) {
	for _, c := range all {
		if c.Text != "" {
			p.remarks = append(p.remarks, remark{c, shown})
		}
	}
}

// prepend is [Plan.add] for consequences that come first.
func (p *Plan) prepend(shown display, all ...Consequence) {
	var first Plan
	first.add(shown, all...)
	p.remarks = slices.Concat(first.remarks, p.remarks)
}

func (p *Plan) addTexts(shown display, texts ...string) {
	for _, text := range texts {
		p.add(shown, Consequence{Text: text})
	}
}

// warn adds consequences that a question shows first.
func (p *Plan) warn(all ...Consequence) { p.add(asWarning|inCost, all...) }

// warnOf is [Plan.warn] for sentences that a plan has at most once. They may be empty.
func (p *Plan) warnOf(texts ...string) { p.addTexts(asWarning|inCost, texts...) }

// alert is [Plan.warn] for results that the user probably does not intend. A command prints them even if it does not ask.
func (p *Plan) alert(all ...Consequence) { p.add(alerted, all...) }

// alertOf is [Plan.alert] for sentences.
func (p *Plan) alertOf(texts ...string) { p.addTexts(alerted, texts...) }

// note adds sentences that are no warnings. They may be empty.
func (p *Plan) note(texts ...string) { p.addTexts(asEffect|inCost, texts...) }

// planNoting returns a plan with a note, and without changes.
func planNoting(text string) (plan Plan) {
	plan.note(text)
	return plan
}
