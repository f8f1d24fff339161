package lookback

import (
	"fmt"
	"testing"
	"time"

	"kdrill/admin"
)

func failing(brokers ...int32) *cause { return &cause{failed: brokers} }

func describeVerdict(v verdict) string {
	text := fmt.Sprint("failed ", v.failed, ", suspects ", v.suspects)
	for i, holds := range []bool{v.isElection, v.mayBeMove, v.isContinued} {
		if holds {
			text += []string{", election", ", move", ", continued"}[i]
		}
	}
	return text
}

func TestAVerdictHasOnlyWhatAllExplanationsAllow(t *testing.T) {
	const none = "failed [], suspects []"
	type all = []*cause
	for name, test := range map[string]struct {
		bumpsFollowers bool
		causes         all
		want           string
	}{
		"one of two":            {false, all{failing(2), failing(3)}, "failed [], suspects [2 3]"},
		"each spares a replica": {true, all{failing(2), failing(3)}, none},
		"too many suspects":     {false, all{failing(1), failing(2), failing(3), failing(4)}, none},
		"perhaps an election":   {false, all{failing(2), failing()}, none},
		"perhaps a move":        {false, all{{isIrregular: true}, failing()}, none + ", move"},
		"perhaps continued":     {false, all{{failed: []int32{2}, isContinued: true}, failing(2)}, "failed [2], suspects [], continued"},
	} {
		in, _ := parseCohorts(test.bumpsFollowers, "12 1 100, 21 2, 31 3, 41 4")
		in.causes = [][]*cause{test.causes}
		if got := describeVerdict(in.verdictOn(0)); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestNoBrokerIsNamedBeforeAMove(t *testing.T) {
	for isMove, want := range map[bool]int{true: 0, false: 1} {
		in, _ := parseCohorts(false, "12 1 100 200 300, 13 1 100 200 300")
		in.causes = [][]*cause{{failing(1)}, {failing()}, {{isIrregular: isMove}}}
		if got := in.verdicts()[0].failed; len(got) != want {
			t.Errorf("a later move %v: names %v", isMove, got)
		}
	}
}

// nightOf returns a night whose current cohort is the last one. No verdict explains anything yet.
func nightOf(bumpsFollowers bool, tracks string) (n *night, current *verdict) {
	in, present := parseCohorts(bumpsFollowers, tracks)
	n = &night{inference: in, cluster: &admin.Snapshot{}, now: secondOf(3600), open: map[int32]int{}}
	for _, c := range in.cohorts {
		n.past = append(n.past, verdict{cohort: c, leaders: present})
	}
	return n, &n.past[len(n.past)-1]
}

func TestOnePartitionIsNoEvidenceForSuspectsOrAnUnexplainedChange(t *testing.T) {
	for _, suspects := range [][]int32{nil, {1, 2}} {
		n, v := nightOf(false, "123 3 100")
		v.suspects = suspects
		if n.begin(*v); len(n.all)+len(n.unexplained) > 0 {
			t.Errorf("with the suspects %v: got %+v and %+v", suspects, n.all, n.unexplained)
		}
	}
}

func TestWhichCohortsEndTheAbsenceOfBroker1(t *testing.T) {
	for name, test := range map[string]struct {
		tracks string
		change func(*verdict)
		want   admin.AbsenceEnd
	}{
		"it is a suspect again":     {"23 2 100", func(v *verdict) { v.suspects = []int32{1, 3} }, admin.EndUnknown},
		"its partition changed":     {"12 2 100", func(*verdict) {}, admin.EndUnknown},
		"only another's":            {"23 2 100", func(*verdict) {}, admin.StillDown},
		"an election without it":    {"12 2 100", func(v *verdict) { v.isElection = true }, admin.StillDown},
		"it may have led all along": {"12 1 100 200", func(*verdict) {}, admin.LedAgain},
	} {
		n, v := nightOf(false, test.tracks)
		test.change(v)
		a := admin.Absence{Broker: 1}
		if hasEnded := n.end(&a, *v, false); a.End != test.want || hasEnded != (test.want != admin.StillDown) {
			t.Errorf("%s: got %q, want %q", name, a.End, test.want)
		}
	}
}

func TestABrokerLeadsNothingOnlyIfItServesWithoutItsPartitions(t *testing.T) {
	for name, test := range map[string]struct {
		failure string
		leader  int32
		want    admin.AbsenceEnd
	}{
		"another one leads": {"", 2, admin.LeadsNothing},
		"it leads":          {"", 1, admin.EndUnknown},
		"it is silent":      {"did not answer", 2, admin.EndUnknown},
	} {
		orders := &admin.Topic{Partitions: []admin.Partition{{Leader: test.leader, Replicas: []int32{1, 2}, ISR: []int32{1, 2}}}}
		s := &admin.Snapshot{Topics: []*admin.Topic{orders}, Brokers: []admin.Broker{{ID: 1, Registered: true, Error: test.failure}}}
		if got := endNow(s, 1); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestOnlyItsOwnPartitionsDateOneOfTwoFailedBrokers(t *testing.T) {
	n, v := nightOf(false, "123 3 90-110, 213 3 100-105, 23 3 100-105, 34 3")
	v.failed, n.tracks[0].hasBrokerTime = []int32{1, 2}, true
	if a := n.absenceOf(*v, 1); secondsOf(a.Began) != "90-111" || len(a.Ends) != 2 || a.Unchanged != 1 || !a.HasBrokerTime {
		t.Errorf("got %s, %+v", secondsOf(a.Began), a)
	}
}

// broker-1 is absent when broker-2 fails.
func TestAnAbsentBrokerWasOutOfSyncOnlyIfAFailoverPassedItOver(t *testing.T) {
	for _, test := range []struct {
		bumpsFollowers bool
		tracks         string
		want           bool
	}{
		{false, "213 3 100", true},
		{false, "4213 3 100", true},
		{false, "231 3 100", false},
		{false, "23 3 100", false},
		{true, "123 3 100", true},
		{true, "4213 3 100", false},
		{true, "213 3 100, 45 4 50", true},
		{true, "213 3 50 100", false}, // it is unknown whether broker-2 led it
	} {
		n, v := nightOf(test.bumpsFollowers, test.tracks)
		v.failed, n.open[1] = []int32{2}, 0
		if got := n.wasPassedOver(*v, 1); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestBrokersAreAbsentInTurnOnlyIfEachWasBackBeforeTheNext(t *testing.T) {
	at := func(second time.Duration) admin.Beginning {
		return admin.InferredBetween(secondOf(second), secondOf(second))
	}
	for name, change := range map[string]func(second, third *admin.Absence){
		"":                     func(_, _ *admin.Absence) {},
		"still down":           func(_, third *admin.Absence) { third.End = admin.StillDown },
		"only suspects":        func(_, third *admin.Absence) { third.Broker = -1 },
		"with another one":     func(_, third *admin.Absence) { third.AlsoOut = []int32{4} },
		"an hour later":        func(_, third *admin.Absence) { third.Began = at(3600) },
		"it returned too late": func(second, _ *admin.Absence) { second.Ended = at(350) },
		"it failed again":      func(second, _ *admin.Absence) { second.End = admin.FailedAgain },
		"after a pause":        func(second, _ *admin.Absence) { second.Ended = at(275) },
		"a vague beginning":    func(_, third *admin.Absence) { third.Began.Latest = secondOf(330) },
		"it led by a failover": func(second, _ *admin.Absence) { second.Ended = admin.InferredBetween(secondOf(300), secondOf(302)) },
	} {
		all := []admin.Absence{
			{Broker: 1, Began: at(100), End: admin.LedAgain, Ended: at(195)},
			{Broker: 2, Began: at(200), End: admin.LedAgain, Ended: at(295)},
			{Broker: 3, Began: at(300), End: admin.LedAgain, Ended: at(4000)},
		}
		change(&all[1], &all[2])
		if markTurns(all); (len(all[0].InTurnWith) > 0) != (name == "") {
			t.Errorf("%q: in turn with %v", name, all[0].InTurnWith)
		}
	}
}
