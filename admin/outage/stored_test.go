package outage

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

// restored returns a history as the next supervisor reads it.
func restored(t *testing.T, h History) (read History) {
	t.Helper()
	data, err := json.Marshal(h)
	if err == nil {
		err = json.Unmarshal(data, &read)
	}
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func TestAStoredHistoryKeepsThePartitionsOfItsOutages(t *testing.T) {
	stored := span(admin.Leaderless, 1, 5, 0, 2)
	stored.Partitions = append(stored.Partitions, admin.TopicPartition{Topic: "orders", Partition: 1})
	if got := restored(t, minuteOf(stored)).Spans; len(got) != 1 || !slices.Equal(got[0].Partitions, stored.Partitions) {
		t.Errorf("got %+v", got)
	}

	for _, topic := range []string{"-1", "1"} {
		damaged := `{"topics": ["bills"], "spans": [{"partitions": [[` + topic + `, 0]]}]}`
		if err := json.Unmarshal([]byte(damaged), &History{}); err == nil || !strings.Contains(err.Error(), "unknown topic") {
			t.Errorf("topic %s: got %v", topic, err)
		}
	}
}

func TestAStoredOutageEndsWithTheFirstCalmSnapshot(t *testing.T) {
	h := restored(t, minuteOf(span(admin.TooFewInSync, 50, -1, 0))).see(refusing(after(55), false), 70)
	if len(h.Spans) != 1 || !h.Spans[0].To.Equal(after(70)) {
		t.Errorf("got %+v", h.Spans)
	}
}

func TestAProvedWaitOfAStoredHistoryOutlastsAnIdlePause(t *testing.T) {
	resumed := transition{before: restored(t, minuteOf()), now: after(70)}
	if resumed.isOnlyAssumed(span(admin.AwaitsFollower, 50, -1, 0), admin.TopicPartition{Topic: "bills"}) {
		t.Error("the wait counts as only assumed")
	}
}

func TestAHistoryAfterATimeNeverBeginsBeforeItsFirstSnapshot(t *testing.T) {
	for second, want := range map[int]time.Time{-10: start, 10: after(10)} {
		if got := minuteOf().After(after(second)).From; !got.Equal(want) {
			t.Errorf("after second %d: begins at %v", second, got)
		}
	}
	if got := (History{}).After(start).From; !got.IsZero() {
		t.Errorf("an empty history begins at %v", got)
	}
}
