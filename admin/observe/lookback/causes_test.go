package lookback

import "testing"

// parseCohorts returns the cohorts of some tracks in the notation of [parseTrack], and their present leaders.
func parseCohorts(bumpsFollowers bool, text string) (in *inference, present leaders) {
	in = &inference{tracks: parseTracks(text), bumpsFollowers: bumpsFollowers}
	in.cohorts = cohortsOf(in.tracks)
	for _, t := range in.tracks {
		present = append(present, t.bitOf(t.known.Leader))
	}
	return in, present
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
