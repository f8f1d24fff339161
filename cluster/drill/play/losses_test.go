package play

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/measure"
)

func TestALossThatNoWriterCountsStillDecidesTheCase(t *testing.T) {
	t.Parallel()
	committed, truncated := admin.LostRecords{Records: 9, Acknowledged: 9, IsCommitted: true}, admin.LostRecords{Records: 9}
	program := func(weakTopics ...string) *Measured {
		return &Measured{NoWriter: true, Programs: []measure.Program{{Name: "app", User: true, WeakTopics: weakTopics}}}
	}
	writer := func(partition string) *Measured {
		return &Measured{Partitions: []measure.Partition{{Partition: partition}}}
	}
	const lost = "9 acknowledged records are lost in bills/0, and the limit is 0"
	for name, tt := range map[string]struct {
		measured *Measured
		loss     admin.LostRecords
		planned  script.Case
		want     measure.Outcome
		why      string
	}{
		"of a program":             {program(), committed, script.Case{}, measure.Broken, lost},
		"without clients":          {nil, committed, script.Case{}, measure.Broken, lost},
		"beside a writer":          {writer("orders/0"), committed, script.Case{}, measure.Broken, lost},
		"of an unknown size":       {program(), admin.LostRecords{IsCommitted: true}, script.Case{}, measure.Broken, "bills/0"},
		"counted by a writer":      {writer("bills/0"), committed, script.Case{}, measure.Held, ""},
		"allowed":                  {program(), committed, script.Case{AllowsLoss: true}, measure.Held, ""},
		"within a limit":           {program(), committed, script.Case{Expect: []script.Limit{{What: script.Lost, Most: 9}}}, measure.Held, ""},
		"truncated, with acks=all": {program("orders"), truncated, script.Case{}, measure.Held, ""},
		"truncated, with acks=1":   {program("bills"), truncated, script.Case{}, measure.Inconclusive, "bills/0, which app wrote with acks=1"},
	} {
		c := Case{Outcome: measure.Held, Measured: tt.measured, Story: recovery.Story{Records: make([]recovery.Record, 1)}}
		c.Story.Records[0].Losses = map[string]admin.LostRecords{"bills/0": tt.loss}
		c.judgeLosses(tt.planned)
		if c.Outcome != tt.want || !strings.Contains(strings.Join(c.Why, "; "), tt.why) {
			t.Errorf("%s: got %s %q, want %s %q", name, c.Outcome, c.Why, tt.want, tt.why)
		}
	}
}
