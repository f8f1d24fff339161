package history

import (
	"maps"
	"slices"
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

func TestTheLogReplacesARewindUnlessTheReadingsKnowMore(t *testing.T) {
	rewind := func(after time.Duration, from int64) admin.Rewind {
		return admin.Rewind{At: readAt.Add(after), Partitions: []admin.OffsetChange{changeOfOrders(from, -1)}}
	}
	for name, test := range map[string]struct {
		own, logged admin.Rewind
		wantFrom    int64
	}{
		"both know it":             {rewind(0, 90), rewind(0, 100), 100},
		"the log has none":         {rewind(0, 90), admin.Rewind{At: readAt}, 90},
		"the own one is later":     {rewind(time.Hour, 90), rewind(0, 100), 90},
		"the log lacks the offset": {rewind(0, 90), rewind(0, -1), 90},
		"only the log knows it":    {admin.Rewind{}, rewind(0, -1), -1},
	} {
		g := readOffset(0, 7)
		g.History.Rewind = test.own
		g.adoptLostOffsets(test.logged)
		if got := g.History.Rewind.Partitions; len(got) != 1 || got[0].From != test.wantFrom {
			t.Errorf("%s: got %+v, want a change from %d", name, got, test.wantFrom)
		}
	}
}

func TestRetentionCountsFromTheLatestKnownTime(t *testing.T) {
	log := &lookback.Log{Entries: []lookback.Entry{
		{At: readAt, Kind: lookback.Commit, Position: admin.Position{TopicPartition: admin.TopicPartition{Topic: "orders"}}},
		{At: readAt, Kind: lookback.Generation},
	}}
	for own, want := range map[time.Duration]time.Duration{-time.Hour: 0, time.Hour: time.Hour} {
		g := readOffset(2*time.Hour, 7)
		g.History.LeftAt, g.Partitions[0].CommittedAt = readAt.Add(own), readAt.Add(own)
		g.adoptRetentionStarts(log)
		if left, committed := g.History.LeftAt.Sub(readAt), g.Partitions[0].CommittedAt.Sub(readAt); left != want || committed != want {
			t.Errorf("own times %s after the log's: it left after %s and committed after %s, want %s", own, left, committed, want)
		}
	}
}

// replayLog replays entries that are 5 s apart and end at readAt. Its group is at the last commit.
func replayLog(members []admin.Member, entries ...lookback.Entry) admin.GroupHistory {
	row := admin.GroupLag{Topic: "orders", End: 100}
	for i := range entries {
		e := &entries[i]
		e.At = readAt.Add(time.Duration(i-len(entries)) * replayStep)
		if e.Kind == lookback.Leave && e.IsRestart { // it is in one batch with its join
			e.At = e.At.Add(replayStep)
		}
		if e.Kind == lookback.Commit {
			e.TopicPartition, row.Committed, row.Lag = row.At(), e.Offset, row.End-e.Offset
		}
	}
	found := &lookback.Result{Logs: map[string]*lookback.Log{"g": {Entries: entries}}}
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{End: row.End}}}}}
	present := &admin.Group{ID: "g", State: "Stable", At: readAt, Members: members, Partitions: []admin.GroupLag{row}}
	g, _ := ReplayLog(s, present, found, nil)
	return g.History
}

func commitOf(offset int64) lookback.Entry {
	return lookback.Entry{Kind: lookback.Commit, Position: admin.Position{Offset: offset}, LeaderEpoch: -1}
}

func TestRepeatedCommitsShowAConsumerOnlyWithoutMembers(t *testing.T) {
	for members, want := range map[int]bool{0: true, 1: false} {
		h := replayLog(make([]admin.Member, members), commitOf(7), commitOf(7), commitOf(7))
		if got := !h.StandaloneAt.IsZero(); got != want {
			t.Errorf("%d members: commits without members: %v, want %v", members, got, want)
		}
	}
}

func TestAReplayTellsRestartsFromRebalances(t *testing.T) {
	static := func(id string) []admin.Member { return []admin.Member{{ID: id, InstanceID: "pod-0"}} }
	entry := func(kind lookback.EntryKind, id string, isRestart bool) lookback.Entry {
		return lookback.Entry{Kind: kind, Members: static(id), IsRestart: isRestart}
	}
	first := entry(lookback.Generation, "a", false)
	for name, test := range map[string]struct {
		entries   []lookback.Entry
		isRestart bool
	}{
		"a classic restart": {[]lookback.Entry{first, commitOf(7), entry(lookback.Generation, "b", true)}, true},
		"a rebalance":       {[]lookback.Entry{first, commitOf(7), entry(lookback.Generation, "b", false)}, false},
		"a newer protocol": {
			[]lookback.Entry{commitOf(7), commitOf(8), entry(lookback.Leave, "a", true), entry(lookback.Join, "b", true)}, true,
		},
	} {
		all := replayLog(static("b"), test.entries...).Rebalances
		if len(all) == 0 || all[len(all)-1].IsRestart != test.isRestart || len(all[len(all)-1].Left) != 1 {
			t.Errorf("%s: got %+v, want a restart: %v", name, all, test.isRestart)
		}
	}
}

// replayCommits returns a job in orders/0 that is read at readAt. The keys of commits are seconds before that.
func replayCommits(committed int64, commits map[int]int64) *KnownGroup {
	row := admin.GroupLag{Topic: "orders", Committed: committed, End: 300, Lag: 300 - committed}
	log := &lookback.Log{}
	for _, ago := range slices.Backward(slices.Sorted(maps.Keys(commits))) {
		e := commitOf(commits[ago])
		e.At, e.TopicPartition = readAt.Add(-time.Duration(ago)*time.Second), row.At()
		log.Entries = append(log.Entries, e)
	}
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{End: row.End}}}}}
	found := &lookback.Result{Logs: map[string]*lookback.Log{"g": log}}
	g, _ := ReplayLog(s, &admin.Group{ID: "g", At: readAt, Partitions: []admin.GroupLag{row}}, found, nil)
	return g
}

func TestAReplayedRewindBeginsAtTheLastCommitBeforeIt(t *testing.T) {
	for name, test := range map[string]struct {
		committed int64
		commits   map[int]int64
		want      []admin.OffsetChange
	}{
		"both within one step":         {0, map[int]int64{60: 144, 34: 215, 32: 0}, []admin.OffsetChange{changeOfOrders(215, 0)}},
		"both just before the reading": {0, map[int]int64{60: 144, 12: 215, 3: 0}, []admin.OffsetChange{changeOfOrders(215, 0)}},
		"the log is ahead":             {144, map[int]int64{60: 72, 12: 144, 3: 290}, nil},
	} {
		if got := replayCommits(test.committed, test.commits).History.Rewind.Partitions; !slices.Equal(got, test.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, test.want)
		}
	}
}

func TestAResetThatIsOverwrittenWhileThePastIsRead(t *testing.T) {
	for now, want := range map[int64]bool{0: false, 70: false, 287: true} {
		own := readOffset(time.Second, now)
		own.commits = []*commitHistory{{}}
		own.adopt(replayCommits(0, map[int]int64{60: 215, 30: 0}), &admin.GroupPast{})
		if got := own.History.Rewind.Partitions; len(got) != 1 || got[0].IsOverwritten != want {
			t.Errorf("at offset %d: got %#v, want overwritten: %v", now, got, want)
		}
	}
}

func TestWhichEntriesAReadingShows(t *testing.T) {
	type commit struct{ ago, offset int64 } // in seconds
	for name, test := range map[string]struct {
		commits []commit
		want    []int64 // the reading is at offset 100
	}{
		"a recent commit is ahead":     {[]commit{{9, 100}, {3, 120}}, []int64{100}},
		"it was taken back":            {[]commit{{9, 120}, {3, 100}}, []int64{120, 100}},
		"a deletion takes none back":   {[]commit{{9, 120}, {3, -1}}, []int64{-1}},
		"an old commit is ahead":       {[]commit{{60, 120}}, []int64{120}},
		"a commit follows the reading": {[]commit{{9, 120}, {-1, 100}}, nil},
	} {
		var all []lookback.Entry
		for _, c := range test.commits {
			e := commitOf(c.offset)
			e.At, e.Topic = readAt.Add(-time.Duration(c.ago)*time.Second), "orders"
			all = append(all, e)
		}
		var got []int64
		for _, e := range entriesUntil(&readOffset(0, 100).Group, all) {
			got = append(got, e.Offset)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}

func TestOnlyARewindFromAnUnreadOffsetGetsAReading(t *testing.T) {
	for name, test := range map[string]struct {
		entry lookback.Entry
		last  *KnownGroup // the log is at offset 200
		want  bool
	}{
		"a rewind":           {commitOf(0), readOffset(0, 100), true},
		"it was read":        {commitOf(0), readOffset(0, 200), false},
		"nothing was read":   {commitOf(0), nil, false},
		"a small step back":  {commitOf(195), readOffset(0, 100), false},
		"a deletion":         {commitOf(-1), readOffset(0, 100), false},
		"a member that left": {lookback.Entry{Kind: lookback.Leave}, readOffset(0, 100), false},
	} {
		test.entry.Topic = "orders"
		r := replay{committed: map[admin.TopicPartition]int64{test.entry.TopicPartition: 200}, last: test.last}
		if got := r.takesBackUnreadCommit(test.entry); got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
