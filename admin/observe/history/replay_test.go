package history

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/observe/lookback"
)

func TestACommitAheadOfTheEstimatedWritesLosesNoOffset(t *testing.T) {
	began := time.Now()
	now := began.Add(time.Minute)
	row := admin.GroupLag{Topic: "orders", Committed: 50, End: 180, Lag: 130}
	log := &lookback.Log{From: now.Add(-admin.PastWindow)}
	for i, offset := range []int64{14, 35, 50} {
		at := began.Add(time.Duration(i+1) * replayStep)
		position := admin.Position{TopicPartition: row.At(), Offset: offset}
		log.Entries = append(log.Entries, lookback.Entry{At: at, Kind: lookback.Commit, Position: position})
	}
	curve := lookback.Curve{{At: log.From}, {At: began}, {At: began, End: 1}, {At: now, End: row.End}}
	found := &lookback.Result{Logs: map[string]*lookback.Log{"g": log}, Writes: map[admin.TopicPartition]lookback.Curve{row.At(): curve}}
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{End: row.End}}}}}
	g, _ := ReplayLog(s, &admin.Group{ID: "g", At: now, Partitions: []admin.GroupLag{row}}, found, nil)
	if lost := g.History.Rewind.Partitions; len(lost) > 0 {
		t.Errorf("rewound: %v", lost)
	}
}

func TestTheTimeForReadingThePastIsNoPause(t *testing.T) {
	began := time.Now()
	readAfter := func(d time.Duration, before *KnownGroup) *KnownGroup {
		g := &KnownGroup{Group: admin.Group{At: began.Add(d), State: "PreparingRebalance", Members: []admin.Member{{ID: "a"}}}}
		g.inherit(before)
		g.noteActivity(before)
		return g
	}
	own := readAfter(time.Second, nil)
	own.adopt(readAfter(0, nil), &admin.GroupPast{})
	if pause := readAfter(2*time.Second, own).History.Interval; pause != 0 {
		t.Errorf("it seems to have paused for %s", pause)
	}
}
