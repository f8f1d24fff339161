package report

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
)

func second(n int64) time.Time { return time.Unix(1_700_000_000+n, 0) }

// lessonAbout is a case that begins at second 0, and is repaired at second 10.
func lessonAbout(aspect script.Aspect, measured *play.Measured) *play.Case {
	return &play.Case{
		Began: second(0), Ended: second(14), Measured: measured, Steps: []play.Step{{At: second(10), Text: play.HealStep}},
		Lesson: &play.Lesson{Lesson: script.Lesson{Question: "What happens?", About: aspect}, Guess: 1, Partition: "a/0"},
	}
}

func waited(does string, from int64, seconds float64) *play.Measured {
	return &play.Measured{Stalls: []waits.Wait{{Does: does, From: second(from), Seconds: seconds}}}
}

func TestTheMeasurementDecidesTheAnswer(t *testing.T) {
	for _, tt := range []struct {
		name     string
		aspect   script.Aspect
		measured *play.Measured
		want     string
	}{
		{"a slow write", "", waited(waits.Write, 0, 0.4), "nothing"},
		{"a wait during the question", "", waited(waits.Write, -9, 3), "nothing"},
		{"only the reader waits", "", waited(waits.Read, 0, 3), "nothing"},
		{"a failover", "", waited(waits.Write, 0, 3), "ends by itself"},
		{"no failover", "", waited(waits.Write, 0, 11), "until the repair"},
		{"a loss despite doubts", "", &play.Measured{Lost: 1, Doubts: []string{"a pause"}}, "are lost"},
		{"doubts", "", &play.Measured{Doubts: []string{"a pause"}}, ""},
		{"no writer", "", &play.Measured{NoWriter: true}, ""},
		{"no measurement", "", nil, ""},
		{"a rebalance", script.AboutReads, waited(waits.Read, 0, 6), "catches up"},
		{"no group", script.AboutReads, &play.Measured{NoGroup: true}, ""},
		{"a wait harms no record", script.AboutRecords, waited(waits.Write, 0, 11), "exactly once"},
		{"a duplicate", script.AboutRecords, &play.Measured{Duplicated: 1}, "twice"},
		{"a duplicate and a loss", script.AboutRecords, &play.Measured{Duplicated: 1, Lost: 1}, "are lost"},
		{"a second delivery", script.AboutDeliveries, &play.Measured{Redelivered: 1}, "twice"},
		{"a skipped record", script.AboutDeliveries, &play.Measured{Unread: 1}, "only a part"},
	} {
		got := AnswerOf(lessonAbout(tt.aspect, tt.measured))
		if !strings.Contains(got.Measured, tt.want) || got.IsDecided() != (tt.want != "") {
			t.Errorf("%s: got %q, want %q", tt.name, got.Measured, tt.want)
		}
	}
}

func TestReasonsFollowOnePartitionUntilTheRepair(t *testing.T) {
	c := lessonAbout("", &play.Measured{Acknowledged: 500})
	c.Lesson.Voters = []string{"coordinator-1", "coordinator-2", "coordinator-3"}
	c.Timeline = []admin.Event{
		{At: second(1), Subject: "coordinator-1", Detail: admin.Exited{}},
		{At: second(2), Subject: "b/0", Detail: admin.LeaderChanged{From: 1, To: 3}},
		{At: second(2), Subject: "a/0", Detail: admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{2, 3}}},
		{At: second(3), Subject: "a/0", Detail: admin.ISRChanged{Before: []int32{2, 3}, After: []int32{3}}},
		{At: second(4), Subject: "coordinator-2", Detail: admin.Exited{}},
		{At: second(11), Subject: "a/0", Detail: admin.ISRChanged{Before: []int32{3}, After: []int32{3, 1}}},
	}
	const want = "The quorum lost its majority (1 of 3 running), so no leader or ISR could change. " +
		"The ISR of a/0 changed from 1,2,3 to 3.\n" +
		"Kafka acknowledged 500 records. It lost none, and stored none twice."
	if got := strings.Join(Reasons(c), "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestAScoreIsASentenceForEachNumber(t *testing.T) {
	for want, score := range map[string][2]int{
		"Your prediction was right.": {1, 1}, "Your prediction was wrong.": {0, 1}, "Both predictions were right.": {2, 2},
		"All 3 predictions were wrong.": {0, 3}, "You got 1 of 2 predictions right.": {1, 2},
	} {
		if got := DescribeScore(score[0], score[1]); got != want {
			t.Errorf("%v: got %q, want %q", score, got, want)
		}
	}
}
