package lookback

import (
	"fmt"
	"slices"
	"testing"
)

// parseCohorts returns the cohorts of some tracks in the notation of [parseTrack], and their present leaders.
func parseCohorts(bumpsFollowers bool, text string) (in *inference, present leaders) {
	in = &inference{tracks: parseTracks(text), bumpsFollowers: bumpsFollowers}
	in.cohorts = cohortsOf(in.tracks)
	for _, t := range in.tracks {
		present = append(present, t.bitOf(t.known.Leader))
	}
	return in, present
}

func TestAVagueChangeOnlyCastsDoubtOnItsOwnTime(t *testing.T) {
	in, _ := parseCohorts(false, "12 1 100 1500 3000, 13 1 100 200-900 1500 3000, 45 4 1600-2400")
	var got []string
	for _, c := range in.cohorts {
		got = append(got, fmt.Sprint(secondsAfterNoon(c.from), c.unsure))
	}
	if want := []string{"100 map[]", "1500 map[2:true]", "3000 map[]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhatAFailureOfBroker1Costs(t *testing.T) {
	const kraft, zookeeper = false, true
	for name, test := range map[string]struct {
		bumpsFollowers bool
		tracks         string
		cost, strain   int
	}{
		"all its partitions":        {kraft, "12 2 100, 13 3 100, 23 2", costOfFailure, 0},
		"only the first one":        {kraft, "12 2 100, 13 3", costOfFailure, costOfPartial},
		"only the second one":       {kraft, "13 3, 12 2 100", costOfFailure, costOfPartial},
		"only as a substitute":      {kraft, "12 2, 21 2 100", costOfFailure, 0},
		"a follower keeps its own":  {kraft, "12 2 100, 21 2", costOfFailure, 0},
		"it spares a follower":      {zookeeper, "12 2 100, 21 2", costOfFailure + costOfSpared, 0},
		"it spares only others":     {zookeeper, "12 2 100, 23 2", costOfFailure, 0},
		"its followers change next": {zookeeper, "12 2 100, 21 2 118", -costOfSpared, 0},
		"only some of them":         {zookeeper, "12 2 100, 21 2 118, 31 3", 0, 0},
		"they change much later":    {zookeeper, "12 2 100, 21 2 400", costOfLateness - costOfSpared, 0},
		"no follower changes":       {kraft, "12 2 100, 21 2 118", costOfFailure, 0},
		"its own change later":      {zookeeper, "12 2 100, 13 3 400", costOfFailure + costOfSpared, costOfPartial},
	} {
		in, present := parseCohorts(test.bumpsFollowers, test.tracks)
		failedNext := slices.Repeat([]int32{1}, len(in.cohorts)-1)
		if got := in.failure(0, present, []int32{1}, failedNext); got == nil || got.cost != test.cost || got.strain != test.strain {
			t.Errorf("%s: got %+v, want the cost %d and the strain %d", name, got, test.cost, test.strain)
		}
	}
}

func TestAnElectionReturnsThePreferredLeadersOfOnlySomeBrokers(t *testing.T) {
	for tracks, want := range map[string]bool{
		"12 1 100, 23 2": true, "12 1 100, 13 1 100": true, "12 2 100, 23 2": false, "12 1 100, 23 2 100": false,
	} {
		in, present := parseCohorts(false, tracks)
		if got := in.election(in.cohorts[0], present, true) != nil; got != want {
			t.Errorf("%s: may be an election: %v", tracks, got)
		}
	}
}

func TestOnlyACompleteElectionShowsWhoLedTheOtherPartitions(t *testing.T) {
	in, after := parseCohorts(false, "12 1 100, 23 2")
	after[1] = in.tracks[1].anyLeader()
	complete, partial := in.election(in.cohorts[0], after, true), in.election(in.cohorts[0], after, false)
	if complete.earlier.leaders[1] != preferredLeader || partial.earlier.leaders[1] != after[1] || partial.cost <= complete.cost {
		t.Errorf("got %+v and %+v", complete, partial)
	}
}

func TestTheBrokersThatMayHaveFailedLeadNothingAfterwards(t *testing.T) {
	for tracks, want := range map[string]string{
		"12 2 100, 13 3 100":           "[[1]]",
		"14 4 100, 24 4 100, 34 4 100": "[[1] [1 2] [1 3] [2] [2 3] [3] [1 2 3]]",
	} {
		in, present := parseCohorts(false, tracks)
		if got := fmt.Sprint(in.candidates(in.cohorts[0], present)); got != want {
			t.Errorf("%s: got %s, want %s", tracks, got, want)
		}
	}
}

func TestAPartitionChangesNextOnlyInTheElectionsThatFollow(t *testing.T) {
	for _, test := range []struct {
		bumpsFollowers bool
		tracks         string
		want           bool
	}{
		{false, "12 1 100 200, 23 2, 31 3", true},
		{true, "12 1 100 300, 23 2 200, 31 3", true},
		{false, "12 1 100 300, 23 2 200, 31 3", false},
		{true, "12 1 100 300, 13 1 200, 23 2 200, 31 3 200", false},
		{true, "12 1 100 300, 23 2 200 300, 31 3 300", false},
	} {
		if in, _ := parseCohorts(test.bumpsFollowers, test.tracks); in.changesNext(0, 0) != test.want {
			t.Errorf("%+v: got %v", test, !test.want)
		}
	}
}

func TestOnlyAChangeOfWholeTopicsOnAllBrokersIsALikelyMove(t *testing.T) {
	for tracks, want := range map[string]int{
		"12 2 100 topic:a, 21 1 100 topic:a, 12 1 topic:b": costOfMove,
		"12 2 100 topic:a, 21 1 100 topic:a, 12 1 topic:a": costOfIrregular,
		"12 2 100 topic:a, 21 2 topic:b":                   costOfIrregular,
	} {
		in, present := parseCohorts(false, tracks)
		if got := in.irregular(in.cohorts[0], present).cost; got != want {
			t.Errorf("%s: costs %d, want %d", tracks, got, want)
		}
	}
}

func TestNothingIsKnownBeforeAMoveOfAllPartitions(t *testing.T) {
	in, present := parseCohorts(false, "12 2 100, 13 3 100, 23 2")
	causes := in.causesOf(0, &state{leaders: present, isMoved: true})
	if len(causes) != 1 || !causes[0].isIrregular {
		t.Fatalf("got %d causes, want only an unknown one", len(causes))
	}
	if first := causes[0].earlier; in.begin([]*state{first}) != first {
		t.Error("the only past is not chosen")
	}
}

func TestASearchThatEndedEarlyShowsNoOldLoss(t *testing.T) {
	in, present := parseCohorts(false, "12 2, 32 2")
	in.tracks[1].rest = 1
	if got := in.countOldLosses(present); got != 1 {
		t.Errorf("%d brokers lacked their leaders at the beginning, want only broker-1", got)
	}
}

func TestATopicIsLeftOutOnlyIfThatResolvesAContradiction(t *testing.T) {
	tracks := parseTracks("12 2 100, 13 3 100, 21 1, 45 5 50, 45 5 50, 45 5 50 topic:innocent")
	if got := infer(tracks, false); got.strain == 0 || len(got.tracks) != len(tracks) {
		t.Errorf("%d of %d partitions remain, with the strain %d", len(got.tracks), len(tracks), got.strain)
	}
}
