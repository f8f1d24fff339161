package statement

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestEachConditionHasWordsWithKnownPlaceholders(t *testing.T) {
	for c := Nothing + 1; c < conditions; c++ {
		for _, isOpen := range []bool{false, true} {
			s := Statement{Condition: c, Duration: Duration{IsOpen: isOpen}, Cause: Cause{State: admin.Leaderless, Why: "why"}}
			if texts := append(s.Forms(), s.Label(), s.Reason()); texts[0] == "" { // an unknown placeholder panics
				t.Errorf("condition %d has no words", c)
			}
		}
	}
}

func TestShorterFormsKeepTheNounAndTheFigure(t *testing.T) {
	lasting := Duration{Length: 5600 * time.Millisecond, IsOpen: true}
	for _, test := range []struct {
		statement Statement
		want      []string
	}{
		{Statement{Condition: NoWrites, Subject: Subject{Count: 1, Total: 8}, Duration: lasting}, []string{
			"writes stopped for 5.6 s so far on 1 of 8 partitions", "writes stopped for 5.6 s so far on 1 partition",
			"no writes for 5.6 s so far on 1 partition",
		}},
		{Statement{Condition: StayedWritable, Subject: Subject{Count: 1200, Total: 1200}}, []string{
			"all 1,200 partitions stayed writable", "1,200 partitions stayed writable",
		}},
		{Statement{Condition: NoWrites, Subject: Named("orders/0"), Duration: Exactly(2 * time.Second)}, []string{
			"writes stopped for 2.0 s on orders/0", "no writes for 2.0 s on orders/0",
		}},
		{Statement{Condition: CannotWrite, Subject: Named("{time}")}, []string{"{time} cannot write"}},
	} {
		if got := test.statement.Forms(); !slices.Equal(got, test.want) {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestALossKeepsTheOutageAsItsFirstNote(t *testing.T) {
	outage := Answer{
		Main:    Statement{Condition: NoWrites, Subject: Partitions(3), Duration: Exactly(time.Second)},
		Reasons: []Statement{{Condition: LostLeader, Subject: Partitions(1)}, {Condition: AwaitedFollower, Subject: Partitions(2)}},
		Notes:   []Statement{{Condition: RecordingHasGap}},
	}
	loss := Statement{Condition: Lost, Loss: admin.LostRecords{Records: 3, IsCommitted: true}}

	const want = "3 records are lost; 3 partitions took no writes for 1.0 s; " +
		"1 partition lost its leader, 2 waited for a follower's ack; the recording has a gap"
	if got := outage.LedBy(loss); got.String() != want || !got.IsOfLoss() {
		t.Errorf("got %q, want %q", got, want)
	}
}
