package report

import (
	"strings"
	"testing"

	"kdrill/admin/failure"
	"kdrill/admin/values/logs"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

func TestTheAnswersAreThoseOfTheClustersFaultsInTheFirstRound(t *testing.T) {
	t.Parallel()
	killed := killOf(0, "broker-2", "writer")
	r := play.Run{Cases: []play.Case{
		{Name: "new", Round: 1, Failure: killed},
		{Name: "new", Round: 2, Failure: killed},
		{Name: "old", Answers: []play.Answer{{Fault: "broker-1 killed", Text: "nothing stopped"}}},
	}}
	got := AnswerLines(r)
	if len(got) != 2 || !strings.HasPrefix(got[0], "new: broker-2 killed") || got[1] != "old: broker-1 killed: nothing stopped." {
		t.Errorf("got %q", got)
	}
}

func TestTheConclusionSaysWhereLossesWereNotMeasured(t *testing.T) {
	t.Parallel()
	withoutWriter := func(programs ...measure.Program) play.Case {
		return play.Case{Name: "a", Measured: &play.Measured{NoWriter: true, Programs: programs}, Unexamined: []script.Measure{script.Lost}}
	}
	truncated := withoutWriter()
	truncated.Failure = killOf(1, "broker-2")
	truncated.Failure.Faults[0].Targets[0].Losses = []failure.Loss{{Partition: "orders/0", Records: logs.LostRecords{Records: 9}}}
	for want, cases := range map[string][]play.Case{
		" Losses were not measured: that needs a writer.":      {withoutWriter()},
		" Losses were not measured in a: that needs a writer.": {withoutWriter(), withoutWriter(), {Name: "b", Measured: &play.Measured{}}},

		" Further losses were not measured: that needs a writer.": {withoutWriter(), truncated},

		"": {withoutWriter(measure.Program{Name: "shop", User: true})},
	} {
		if got := unmeasuredLosses(cases); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheEffectsClaimNoMoreThanWasMeasured(t *testing.T) {
	t.Parallel()
	for want, measured := range map[string]*play.Measured{
		"readers waited up to 2.0 s, no writer waited, and nothing was lost": {ReadStall: 2000},
		"no writer or reader waited, and kdrill's writers lost nothing":      {Programs: []measure.Program{{Name: "shop", User: true}}},
	} {
		if got := Effects([]play.Case{{Measured: measured}}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheEffectsDenyNoLossInATopicWithoutAWriter(t *testing.T) {
	t.Parallel()
	for want, loss := range map[string]failure.Loss{
		"records of other writers were lost in bills/0": {Partition: "bills/0", Records: logs.LostRecords{Records: 9, IsCommitted: true}},
		"kdrill's writers lost nothing":                 {Partition: "bills/0", Records: logs.LostRecords{Records: 9}},
		"nothing was lost":                              {Partition: "__consumer_offsets/3", Records: logs.LostRecords{Records: 1}},
	} {
		c := play.Case{Measured: &play.Measured{}, Failure: killOf(1, "broker-2")}
		c.Failure.Faults[0].Targets[0].Losses = []failure.Loss{loss}
		if got := Effects([]play.Case{c}); !strings.HasSuffix(got, ", and "+want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
