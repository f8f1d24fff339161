package operate

import (
	"cmp"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// topicLoss is a topic whose records a plan deletes.
type topicLoss struct {
	name        string
	partitions  int
	records     int64
	isCounted   bool // in all partitions
	isCompacted bool
	stateRank   int // positive if it holds state, and greater for a graver kind
	readers
}

// describeLosses adds the consequences of deleting the records of topics to a plan. loss is the sentence about the amount.
func (p *Plan) describeLosses(s *admin.Snapshot, topics []string, loss string) {
	state := stateLoss(s, topics...)
	p.alert(state...)
	p.note(loss)
	stateRanks := map[string]int{}
	for i, c := range state {
		for _, name := range c.Names {
			stateRanks[name] = max(stateRanks[name], len(state)-i)
		}
	}

	all, byTopic := findReaders(s, topics)
	p.describeReaders(all, byTopic, topics)
	for _, name := range topics {
		t, _ := s.Topic(name)
		one := topicLoss{name: name, partitions: len(t.Partitions), stateRank: stateRanks[name], readers: byTopic[name]}
		one.records, one.isCounted = recordsOf(t)
		one.isCompacted = t.IsCompacted()
		p.losses = append(p.losses, one)
	}
}

// rateOf returns the records per second of a topic, or -1. observed may be nil.
func rateOf(observed *admin.Snapshot, topic string) float64 {
	if observed == nil {
		return -1
	}
	if t, exists := observed.Topic(topic); exists {
		return t.PerSecond
	}
	return -1
}

func warnOfWriters(losses []topicLoss, observed *admin.Snapshot) Consequence {
	written := Consequence{Kind: "topics are being written", Detail: "With auto.create.topics.enable, a writer creates a topic again."}
	for _, l := range losses {
		if rateOf(observed, l.name) > 0 {
			written.Text = cmp.Or(written.Text, "Topic "+l.name+" is being written.")
			written.Names = append(written.Names, l.name)
		}
	}
	return written
}

func tabulateLosses(losses []topicLoss, observed *admin.Snapshot) Subjects {
	table := Subjects{Columns: []Column{
		{Title: "topic", Kind: tabular.Name, Fill: true},
		{Title: "partitions", Kind: tabular.Figure, Priority: 2},
		{Title: "records", Kind: tabular.Figure},
		{Title: "rate", Kind: tabular.Figure, Priority: 1},
		{Title: "read by", Kind: tabular.Name},
	}}
	riskiestFirst := func(a, b topicLoss) int { return slices.Compare(b.risks(observed), a.risks(observed)) }
	for _, l := range slices.SortedStableFunc(slices.Values(losses), riskiestFirst) {
		rate := rateOf(observed, l.name)
		isInUse := len(l.reading)+len(l.possible)+l.stateRank > 0 || rate > 0
		records := countText(l.records, l.isCounted, l.isCompacted)
		cells := []string{l.name, strconv.Itoa(l.partitions), records, human.Rate(rate), l.summarize()}
		row := Subject{Cells: cells, Risk: riskIf(isInUse)}
		if len(l.reading) == 1 {
			row.Brief = "1 active group"
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}

// risks returns the signs that a topic is in use. Each outweighs all later ones.
func (l topicLoss) risks(observed *admin.Snapshot) []float64 {
	return []float64{
		float64(len(l.reading)),
		float64(l.stateRank),
		riskIf(rateOf(observed, l.name) > 0),
		riskIf(len(l.possible) > 0),
		riskIf(len(l.stopped) > 0),
		riskIf(!l.isCounted),
		float64(l.records),
	}
}
