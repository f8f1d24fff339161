package report

import (
	"encoding/xml"
	"slices"
	"strings"
	"testing"

	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
)

func suiteOf(t *testing.T, r play.Run) (s suite) {
	t.Helper()
	text := written(t, r, ".xml")
	if err := xml.Unmarshal(text.Bytes(), &s); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAnUnfinishedRunPassesNoBuildEvenIfItsCasesHeld(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		run  play.Run
		want []string
	}{
		{play.Run{}, nil},
		{play.Run{Check: &play.Checked{}}, nil},
		{play.Run{Problem: "the disk is full"}, []string{"it ended early: the disk is full"}},
		{play.Run{Check: &play.Checked{Untested: "no kill hit a write"}}, []string{"inconclusive: no kill hit a write"}},
	} {
		test.run.Drill, test.run.Cases = "d", []play.Case{{Name: "a", Outcome: measure.Held}}
		s := suiteOf(t, test.run)
		var got []string
		for _, added := range s.Cases[1:] {
			got = append(got, added.Unclear.Message)
		}
		if !slices.Equal(got, test.want) || s.Unclear != len(got) {
			t.Errorf("got %d errors %q, want %q", s.Unclear, got, test.want)
		}
	}
}

func TestATestHasTheEffectsAndTheEvidenceOfItsCase(t *testing.T) {
	t.Parallel()
	measured := &play.Measured{Evidence: []measure.Observation{{What: "a failover"}}}
	s := suiteOf(t, play.Run{Drill: "d", Cases: []play.Case{{Name: "a", Measured: measured}}})
	if want := "No writer or reader waited, and nothing was lost.\nObserved: a failover."; s.Cases[0].Out != want {
		t.Errorf("got %q, want %q", s.Cases[0].Out, want)
	}
}

func TestTheSuiteOfACheckListsWhatWasNotChecked(t *testing.T) {
	t.Parallel()
	r := play.Run{Drill: "check-shop", Check: &play.Checked{}}
	r.Check.Unchecked = make([]check.Unchecked, 1)
	if got := suiteOf(t, r).Out; !strings.HasPrefix(got, "The check has not ended.\nNot checked: ") {
		t.Errorf("got %q", got)
	}
}

func TestACaseWithoutBothOfItsTimesTookNoTime(t *testing.T) {
	t.Parallel()
	s := suiteOf(t, play.Run{Drill: "d", Cases: []play.Case{{Name: "running", Began: at(1)}, {Name: "never begun", Ended: at(1)}}})
	if s.Cases[0].Time != "0" || s.Cases[1].Time != "0" {
		t.Errorf("got %+v", s.Cases)
	}
}
