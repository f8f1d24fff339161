package panes

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// LossCache keeps the predicted losses of one snapshot, because each prediction visits all partitions. The zero value is empty.
type LossCache struct {
	of      *admin.Snapshot
	effects map[string][]ui.Span // by the lost nodes
}

func (c *LossCache) describe(s *admin.Snapshot, nodes ...admin.Missing) []ui.Span {
	if c.of != s {
		c.of, c.effects = s, map[string][]ui.Span{}
	}
	key := fmt.Sprint(nodes)
	effects, isKnown := c.effects[key]
	if !isKnown {
		effects = describeLoss(s, nodes...)
		c.effects[key] = effects
	}
	return effects
}

// Losses returns the impact of losing a node that works, its host and its rack. A low screen has no room for it.
func (d *Detail) Losses(cache *LossCache, name string, node admin.Missing) (facts []Fact) {
	s := d.Snapshot
	isKnown := s != nil && s.Problem == "" && len(s.WhyUnread(admin.UnreadTopics)) == 0
	if !isKnown || !d.IsTall() {
		return nil
	}

	add := func(label string, nodes ...admin.Missing) {
		for _, effect := range cache.describe(s, nodes...) {
			facts = append(facts, Fact{label, effect})
			label = ""
		}
	}
	add("if it fails", node)
	for _, domain := range slices.Backward(d.DomainsOf(name)) {
		isDown := func(m admin.Missing) bool { return m.Broker && !s.Serves(m.ID) }
		if nodes := slices.DeleteFunc(domain.Nodes(), isDown); len(nodes) > 1 {
			facts = append(facts, Fact{"location", ui.Span{Text: domain.String() + ", which runs " + human.Plural(len(nodes), "node")}})
			kind, _, _ := strings.Cut(domain.String(), " ")
			add("if "+kind+" fails", nodes...)
		}
	}
	if slices.Contains(s.Hidden, admin.HiddenTopics) {
		facts = append(facts, Fact{Value: ui.Span{Role: themes.Dim, Text: "without hidden topics"}})
	}
	return facts
}

func describeLoss(s *admin.Snapshot, nodes ...admin.Missing) (effects []ui.Span) {
	add := func(role themes.Role, text string) { effects = append(effects, ui.Span{Role: role, Text: text}) }
	loss := predict.Lose(s, nodes...)
	var cost predict.Cost
	for _, t := range s.Topics {
		for i := range t.Partitions {
			cost.Add(t, &t.Partitions[i], loss.Effect(t, &t.Partitions[i]))
		}
	}
	switch {
	case cost.Harms():
		add(themes.Warn, cost.Harm())
	case cost.Unknown > 0:
		add(themes.Warn, "unknown for "+human.Plural(cost.Unknown, "partition"))
	case len(loss.Brokers) > 0:
		add(themes.Text, human.Plural(cost.Moves, "leader change")+", nothing offline")
	}
	switch q := loss.Quorum; {
	case q == nil && len(nodes) > len(loss.Brokers):
		add(themes.Warn, "the effect on the quorum is unknown")
	case q == nil, q.Loses == 0:
	case q.Holds():
		add(themes.Text, fmt.Sprintf("the quorum remains: %d of %d votes", q.Serving, q.Size))
	default:
		add(themes.Warn, fmt.Sprintf("the quorum is lost: %d of %d votes", q.Serving, q.Size))
	}
	return effects
}

// VoterLosses is [Detail.Losses] for a ZooKeeper node or a member of a KRaft quorum.
func (d *Detail) VoterLosses(cache *LossCache, name string, c admin.Coordinator) []Fact {
	switch {
	case c.Role == "" || c.Error != "":
		return nil
	case d.Snapshot.Mode == admin.ModeKRaft:
		return d.Losses(cache, name, admin.Missing{ID: c.ID})
	}
	return d.Losses(cache, name, admin.Missing{ID: -1, Address: c.Address})
}
