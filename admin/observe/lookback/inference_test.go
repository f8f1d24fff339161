package lookback

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/testkit/synctest"
)

// parseTrack reads a partition such as "123 2 100 200-230": its replicas, its present leader, and the seconds after noon at which
// its epochs ended. A range is a pause of the writes. "since:500" dates its oldest record, and "topic:a" names its topic.
func parseTrack(id int, text string) *track {
	words := strings.Fields(text)
	t := &track{search: search{known: &admin.Partition{Leader: int32(words[1][0] - '0')}}, sightings: []sighting{{at: noon}}}
	t.Partition = int32(id)
	for _, digit := range words[0] {
		t.known.Replicas = append(t.known.Replicas, digit-'0')
	}

	at := func(second int) time.Time { return noon.Add(time.Duration(second) * time.Second) }
	for _, word := range words[2:] {
		if topic, isTopic := strings.CutPrefix(word, "topic:"); isTopic {
			t.Topic = topic
			continue
		}

		var from, to int
		if _, err := fmt.Sscanf(word, "since:%d", &from); err == nil {
			t.sightings[0].at = at(from)
			continue
		}
		_, _ = fmt.Sscanf(word, "%d-%d", &from, &to) // most have no pause
		epoch := t.sightings[len(t.sightings)-1].epoch
		t.sightings = append(t.sightings, sighting{at: at(from), epoch: epoch}, sighting{at: at(max(from, to)), epoch: epoch + 1})
	}
	return t
}

func parseTracks(text string) (all []*track) {
	for id, one := range strings.Split(text, ", ") {
		all = append(all, parseTrack(id, one))
	}
	return all
}

func secondOf(n time.Duration) time.Time { return noon.Add(n * time.Second) }

func TestABrokerIsNamedOnlyOnEnoughEvidence(t *testing.T) {
	const kraft, zookeeper = false, true
	for _, test := range []struct {
		name           string
		bumpsFollowers bool
		down           int32
		tracks, want   string
	}{
		{"two partitions agree", kraft, 0, "12 2 100, 13 3 100, 23 2", "100-101 broker-1"},
		{"one partition is no evidence", kraft, 0, "12 2 100, 23 2", ""},
		{"one partition of a dead broker", kraft, 1, "12 2 100, 23 2", "100-101 broker-1"},
		{"it kept a partition of another broker", kraft, 0, "12 2 100, 13 3 100, 21 1", "100-101 unexplained"},
		{"a younger partition proves nothing", kraft, 0, "12 2 100, 13 3 100, 13 1 since:500", "100-101 broker-1"},
		{"all partitions narrow a failure", kraft, 0, "12 2 90-110, 13 3 95-120, 14 4 100-130", "100-111 broker-1"},
		{"a change fits two cohorts", kraft, 0, "12 1 100 300, 13 1 100 300, 45 4 90-400, 23 2", "100-101 broker-1"},
		{
			"the second broker had taken over", kraft, 0,
			"123 3 100 300, 13 3 100, 23 3 300, 23 3 300, 34 3", "100-101 broker-1; 300-301 broker-2",
		},
		{"vague changes overlap", kraft, 0, "12 1 100-200 200-300, 13 1 100-200 200-300, 23 2", "100-201 unexplained; 200-301 unexplained"},
		{
			"it was slow, and its writers had backlogs", kraft, 0,
			"451 1 91 135, 451 1 92 135, 451 1 95 135, 451 1 100 135, 512 1 135, 512 1 135, 123 1, 234 2, 345 3",
			"92-109 broker-4; 135-136 broker-5",
		},
		{"followers change later", zookeeper, 0, "12 2 100, 13 3 100, 21 2 118, 31 3 118, 23 2", "100-101 broker-1"},
		{"it hung for minutes", zookeeper, 0, "12 2 100, 13 3 100, 21 2 400, 31 3 400, 23 2", "100-101 broker-1"},
		{"it had left an ISR before", zookeeper, 0, "12 2 100, 13 3 100, 21 2", "100-101 broker-1"},
		{
			"either of two was first", zookeeper, 0,
			"123 1 100 300, 132 1 100 300, 213 1 100 300, 312 1 100 300", "75-101 broker-2 or broker-3; 275-301 broker-2 or broker-3",
		},
	} {
		s := &admin.Snapshot{Brokers: []admin.Broker{{ID: test.down}}}
		all, unexplained := infer(parseTracks(test.tracks), test.bumpsFollowers).absences(s, noon.Add(time.Hour))

		var got []string
		for _, a := range all {
			got = append(got, secondsOf(a.Began)+" "+phrases.Absent(&a))
		}
		for _, b := range unexplained {
			got = append(got, secondsOf(b)+" unexplained")
		}
		if strings.Join(got, "; ") != test.want {
			t.Errorf("%s: got %q, want %q", test.name, strings.Join(got, "; "), test.want)
		}
	}
}

func TestTheDeathOfTheControllerMaySkipAnEpoch(t *testing.T) {
	var tracks []*track
	for id, text := range []string{"234 2 100 200 300", "241 2 100 300", "341 3 200 300", "314 3 200 300", "14 1", "41 4"} {
		tracks = append(tracks, parseTrack(id, text))
	}
	for i := 4; i < len(tracks[0].sightings); i++ {
		tracks[0].sightings[i].epoch++
	}
	if all, _ := infer(tracks, true).absences(&admin.Snapshot{}, noon.Add(time.Hour)); len(all) != 2 || len(all[1].AlsoOut) != 1 {
		t.Errorf("got %+v, want the death of broker-3 while broker-2 was out", all)
	}
}

func secondsOf(b admin.Beginning) string {
	return fmt.Sprint(secondsAfterNoon(b.Earliest), "-", secondsAfterNoon(b.Latest))
}

func TestFollowersKeepTheEpochSinceKafka36(t *testing.T) {
	for feature, want := range map[admin.Feature]bool{
		{Name: "metadata.version", Level: 11}: true, {Name: "metadata.version", Level: 12}: false, {Name: "group.version", Level: 12}: true,
	} {
		if got := bumpsFollowers(&admin.Snapshot{Features: []admin.Feature{feature}}); got != want {
			t.Errorf("%+v: new epochs: %v, want %v", feature, got, want)
		}
	}
}

func TestAFailureBeginsBeforeTheBrokerWasMissed(t *testing.T) {
	for missed, want := range map[time.Duration]string{500: "100-131", 110: "100-110", 50: "100-131"} {
		dated := admin.Absence{Broker: 1, Began: admin.InferredBetween(noon.Add(100*time.Second), noon.Add(131*time.Second))}
		gone := &admin.Broker{ID: 1, GoneAt: noon.Add(missed * time.Second)}
		if got := secondsOf(newReader(nil, &admin.Snapshot{}).withStillDown([]admin.Absence{dated}, gone)[0].Began); got != want {
			t.Errorf("missed after %d s: got %s, want %s", missed, got, want)
		}
	}
}

func TestWithoutPastNoBrokerIsAsked(t *testing.T) {
	client := newClient(t, coordinator{}.answer, func(c *kclient.Config) { c.WithoutPast = true })
	found := ReadAbsences(t.Context(), client, &admin.Snapshot{}, noon, nil)
	if got := phrases.AbsencesReach(&found, noon); !strings.Contains(got, "KDRILL_WITHOUT_PAST") {
		t.Errorf("got %q, want the name of the setting", got)
	}
}

func TestTheSamplePrefersPartitionsWithRecentRecords(t *testing.T) {
	written := []*track{parseTrack(0, "12 1")}
	written[0].Topic, written[0].pace = "slow", len(paces)-1
	for id := range perBroker {
		written = append(written, parseTrack(id, "12 1"))
	}
	for _, sampled := range sample(written) {
		if sampled.Topic == "slow" {
			t.Error("a partition whose records are a minute old has displaced a current one")
		}
	}
}

func TestTheSearchForAFailureStopsAfterAFewEpochs(t *testing.T) {
	for maxEnds, want := range map[int]int{1: -1, 2: 199} {
		partition := parseTrack(0, "12 1 100-300 500")
		partition.sightings[2].asked, partition.sightings[4].asked = partition.sightings[2].at, partition.sightings[4].at
		if got := secondsAfterNoon(partition.nextSearch(maxEnds)); got != want {
			t.Errorf("for %d ends, it searches at %d s, want %d s", maxEnds, got, want)
		}
	}
}

func TestOnlyAPauseAsLongAsAFailoverIsChecked(t *testing.T) {
	for pause, want := range map[string]bool{"100-101": false, "100-120": true, "100-400": false} {
		if got := parseTrack(0, "12 1 "+pause).pause(0) != nil; got != want {
			t.Errorf("%s: got %v, want %v", pause, got, want)
		}
	}
}

func TestASearchWithoutANewRecordAddsNoSighting(t *testing.T) {
	at := func(second time.Duration) time.Time { return noon.Add(second * time.Second) }
	for name, found := range map[string]sighting{
		"no record":         {asked: at(50)},
		"a known record":    {asked: at(50), at: at(100)},
		"after the present": {asked: at(200), at: at(200)},
	} {
		partition := &track{sightings: []sighting{{asked: at(100), at: at(100)}}}
		if partition.add(found); len(partition.sightings) != 1 {
			t.Errorf("%s: got %v", name, partition.sightings)
		}
	}
}

func TestSlowBrokersLeaveTheEndsThatWereFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(true, 3, 3*time.Minute)
		c.addTopic("orders", steadily)
		playPast(c, "kill 2")
		r := c.reader()
		written := r.findWritten(t.Context())
		r.send = func(context.Context, int32, kmsg.Request) (kmsg.Response, error) { return nil, errSlow }
		r.bisectAt(t.Context(), 1, written, noon, downEnds)
		if kept := r.withoutFailed(written); len(kept) != len(c.topics[0].partitions) {
			t.Errorf("%d partitions are left: %v", len(kept), r.describeUnread())
		}
	})
}

func TestOnlyARecordBeforeTheEndOfThePreviousEpochDisprovesItsEpoch(t *testing.T) {
	const previousEnd = 50
	endOfEpoch := func(context.Context, int32, kmsg.Request) (kmsg.Response, error) {
		ends := []kmsg.OffsetForLeaderEpochResponseTopicPartition{{EndOffset: previousEnd}}
		topics := []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: "orders", Partitions: ends}}
		return &kmsg.OffsetForLeaderEpochResponse{Topics: topics}, nil
	}
	const noRecord = -1
	for oldest, want := range map[int64]error{previousEnd - 1: errWrongEpoch, previousEnd: nil, noRecord: nil} {
		partition := &track{search: search{known: &admin.Partition{LeaderEpoch: 3}}, sightings: []sighting{{offset: oldest, epoch: 3}}}
		partition.Topic = "orders"
		r := newReader(nil, &admin.Snapshot{})
		r.send = endOfEpoch
		if r.checkEpochs(t.Context(), 1, []*track{partition}); !errors.Is(partition.err, want) {
			t.Errorf("the oldest offset is %d: got %v, want %v", oldest, partition.err, want)
		}
	}
}

func TestABrokersClockWidensOnlyTheRangeThatAWriterHasDated(t *testing.T) {
	for name, test := range map[string]struct {
		track  string
		change func(*admin.Absence, *track)
		want   string
	}{
		"a later end":         {"12 2 300", func(*admin.Absence, *track) {}, "100-300"},
		"an earlier end":      {"12 2 50", func(*admin.Absence, *track) {}, "100-101"},
		"the same end":        {"12 2 100-130", func(*admin.Absence, *track) {}, "100-101"},
		"another broker's":    {"21 2 300", func(*admin.Absence, *track) {}, "100-101"},
		"another writer's":    {"12 2 300", func(_ *admin.Absence, own *track) { own.hasBrokerTime = false }, "100-101"},
		"a broker has it now": {"12 2 300", func(a *admin.Absence, _ *track) { a.HasBrokerTime = true }, "100-101"},
	} {
		a, leftOut := admin.Absence{Broker: 1, Began: admin.InferredBetween(secondOf(100), secondOf(101))}, parseTrack(0, test.track)
		leftOut.hasBrokerTime = true
		test.change(&a, leftOut)
		if widen(&a, []*track{leftOut}); secondsOf(a.Began) != test.want {
			t.Errorf("%s: got %s, want %s", name, secondsOf(a.Began), test.want)
		}
	}
}

func TestABrokerThatIsDownGetsNoOtherAbsence(t *testing.T) {
	others := []admin.Absence{{Broker: 1, End: admin.LedAgain}, {Broker: 2, End: admin.StillDown}}
	got := newReader(nil, &admin.Snapshot{}).withStillDown(others, &admin.Broker{ID: 1, GoneAt: noon})
	if len(got) != 3 || got[2].Broker != 1 || got[2].Began != admin.BeganBefore(noon) {
		t.Errorf("got %+v, want a third absence that began before noon", got)
	}
}

func TestTheSamplePrefersABrokersTimestamps(t *testing.T) {
	for name, test := range map[string]struct {
		pace          int
		hasBrokerTime bool
		want          int // its place, or -1
	}{
		"a broker's":         {0, true, 0},
		"a broker's, slower": {1, true, 0},
		"a writer's":         {0, false, 1},
		"a writer's, slower": {1, false, -1},
	} {
		written := parseTracks("12 1 topic:a, 12 1 topic:a, 12 1 topic:z")
		written[2].pace, written[2].hasBrokerTime = test.pace, test.hasBrokerTime
		if got := slices.Index(sample(written), written[2]); got != test.want {
			t.Errorf("%s: has the place %d, want %d", name, got, test.want)
		}
	}

	commits := &admin.Topic{Name: OffsetsTopic, Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1, 2}, End: 9}}}
	s := &admin.Snapshot{Topics: []*admin.Topic{commits}, Brokers: []admin.Broker{{ID: 1, Registered: true}}}
	if !newReader(nil, s).candidates()[1][0].hasBrokerTime {
		t.Error("the timestamps of commits count as a writer's")
	}
}

func TestImplausibleEpochsAreRejected(t *testing.T) {
	for want, change := range map[error]func(*track, *admin.Topic){
		nil:           func(*track, *admin.Topic) {},
		errWrongEpoch: func(own *track, _ *admin.Topic) { own.sightings[2].epoch = -1 },
		errLate:       func(_ *track, topic *admin.Topic) { topic.CreatedAt = secondOf(200) },
	} {
		own, topic := parseTrack(0, "12 1 100 topic:orders"), &admin.Topic{Name: "orders"}
		change(own, topic)
		if got := newReader(nil, &admin.Snapshot{Topics: []*admin.Topic{topic}}).checkEnds(own); !errors.Is(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestTheEndOfThePreviousEpochIsRequestedOnlyWhereItCanDisproveOne(t *testing.T) {
	all := parseTracks("12 1 topic:a, 12 1 topic:b, 12 1 topic:new, 12 1 topic:failed")
	all[0].known.LeaderEpoch, all[1].known.LeaderEpoch, all[3].known.LeaderEpoch, all[3].err = 3, 3, 3, errNoLeader

	var asked []string
	r := newReader(nil, &admin.Snapshot{})
	r.send = func(_ context.Context, _ int32, req kmsg.Request) (kmsg.Response, error) {
		asked = append(asked, "request")
		for _, topic := range req.(*kmsg.OffsetForLeaderEpochRequest).Topics {
			asked = append(asked, topic.Topic)
		}
		refused := kmsg.OffsetForLeaderEpochResponseTopicPartition{ErrorCode: kerr.NotLeaderForPartition.Code, EndOffset: 50}
		ends := []kmsg.OffsetForLeaderEpochResponseTopicPartition{refused, {Partition: 9, EndOffset: 50}}
		return &kmsg.OffsetForLeaderEpochResponse{Topics: []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: "a", Partitions: ends}}}, nil
	}
	r.checkEpochs(t.Context(), 1, all)
	r.checkEpochs(t.Context(), 1, all[2:])
	if got := strings.Join(asked, " "); got != "request a b" || r.hasWrongEpochs {
		t.Errorf("it sent %q, and doubts the epochs: %v", got, r.hasWrongEpochs)
	}
}
