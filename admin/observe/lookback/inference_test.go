package lookback

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
)

// parseTrack reads a partition such as "123 2 100 200-230": its replicas, its present leader, and the seconds after noon at which
// its epochs ended. A range is a pause of the writes. "since:500" dates its oldest record.
func parseTrack(id int, text string) *track {
	words := strings.Fields(text)
	t := &track{search: search{known: &admin.Partition{Leader: int32(words[1][0] - '0')}}, sightings: []sighting{{at: noon}}}
	t.Partition = int32(id)
	for _, digit := range words[0] {
		t.known.Replicas = append(t.known.Replicas, digit-'0')
	}

	at := func(second int) time.Time { return noon.Add(time.Duration(second) * time.Second) }
	for _, word := range words[2:] {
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
		var tracks []*track
		for id, text := range strings.Split(test.tracks, ", ") {
			tracks = append(tracks, parseTrack(id, text))
		}
		s := &admin.Snapshot{Brokers: []admin.Broker{{ID: test.down}}}
		all, unexplained := infer(tracks, test.bumpsFollowers).absences(s, noon.Add(time.Hour))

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
