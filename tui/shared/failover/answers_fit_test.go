package failover

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster/fault/recovery"
	"kdrill/themes"
)

func noWrites(subject statement.Subject, took statement.Duration) statement.Answer {
	return statement.Only(statement.Statement{Condition: statement.NoWrites, Subject: subject, Duration: took})
}

func TestALongNameCutsNoNumberOfAnotherAnswer(t *testing.T) {
	lasting := noWrites(statement.Subject{Count: 1, Total: 3}, statement.Duration{Length: 12300 * time.Millisecond, IsOpen: true})
	all := []recovery.Fault{
		{Names: []string{"broker-3 paused as a follower of pay/0", "broker-3 paused"}},
		{Names: []string{"broker-2 paused"}, Answer: lasting},
	}
	if row := (&Chart{Answers: all}).answerLines(2, 76)[1]; row.Width() > 76 || !strings.Contains(row.String(), "for 12.3 s") {
		t.Errorf("the row is %q", row.String())
	}
}

func TestANarrowHeadlineKeepsTheDuration(t *testing.T) {
	pause := recovery.Fault{
		Names:  []string{"broker-2 paused as a follower", "broker-2 paused"},
		Answer: noWrites(statement.Named("orders/0"), statement.Duration{Length: 3 * time.Second, Bound: statement.AtLeast, IsOpen: true}),
	}
	const want = "broker-2 paused: no writes for at least 3.0 s so far on orders/0"
	if got := Headline(nil, pause, false, 65).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheLossOfAPartitionHasItsNameWhereThatFits(t *testing.T) {
	loss := statement.Statement{Condition: statement.Truncated, Subject: statement.Named("orders/0"), Loss: admin.LostRecords{Records: 34}}
	kill := recovery.Fault{Names: []string{"broker-2 killed"}, Answer: statement.Only(loss), Ended: faultTime}
	for width, want := range map[int]string{
		96: "Earlier, broker-2 killed: failover truncated 34 records in orders/0 (lost if acks=1)",
		76: "Earlier, broker-2 killed: failover truncated 34 records (lost if acks=1)",
		68: "broker-2 killed: failover truncated 34 records (lost if acks=1)",
	} {
		if got := Headline(nil, kill, false, width).String(); got != want {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
}

func TestOnlyAShortenedTimeoutIsInTheFrame(t *testing.T) {
	for timeout, want := range map[time.Duration]string{
		2 * time.Second: "session timeout 2 s; Apache's default is 18 s", 18 * time.Second: "",
	} {
		took := statement.Duration{Length: timeout, Default: 18 * time.Second}
		c := recovery.Caveats{Timeout: statement.Statement{Condition: statement.SessionTimeout, Duration: took}}
		if got := Footer(c, 80, nil).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRefusedWritesLookDifferentFromAWait(t *testing.T) {
	at := func(seconds time.Duration) time.Time { return faultTime.Add(seconds * time.Second) }
	orders := []admin.TopicPartition{{Topic: "orders"}}
	c := Chart{States: &States{}, Now: at(8)}
	c.States.Fill(outage.History{From: at(0), To: at(8), Spans: []outage.Span{
		{Condition: admin.AwaitsElection, From: at(0), To: at(2), Partitions: orders},
		{Condition: admin.TooFewInSync, From: at(2), Partitions: orders},
	}}, at(0))

	got := c.Lines(80, 2)[0].String()
	if !strings.Contains(got, themes.Waits+themes.Stopped) || !strings.HasSuffix(got, "1 below min ISR") {
		t.Errorf("the lane is %q", got)
	}
}

func TestANarrowLineKeepsATruncationBesideTheOutage(t *testing.T) {
	clock := recovery.Clock{
		Fault:  admin.Event{At: faultTime, Kind: admin.KindFault, Subject: "broker-1", New: "kill", Fault: "f1"},
		Broker: 1, OverAt: faultTime.Add(5 * time.Second), Losses: map[string]admin.LostRecords{"orders/0": {Records: 123}},
	}
	clock.Answer = outage.Answer{Total: 3, Worst: outage.Share{Partitions: 3, Shortest: 2 * time.Second, Longest: 2 * time.Second}}
	kill := recovery.Tell([]recovery.Clock{clock}, outage.History{}, nil, clock.OverAt).Records[0].Result()

	for width, want := range map[int]string{
		116: "writes stopped for 2.0 s on all 3 partitions; failover truncated 123 records (lost if acks=1)",
		73:  "writes stopped for 2.0 s on 3 partitions; loss if acks=1",
	} {
		if got := Line(nil, &kill, width).String(); got != "broker-1 killed: "+want {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
}
