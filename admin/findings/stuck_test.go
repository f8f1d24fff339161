package findings

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestASinkConnectorMayDropTheRecordsOfAPartition(t *testing.T) {
	for client, want := range map[string]string{
		"app":                     "stuck:connect-s3 urgent=true remedy=skip orders/1 at offset 500",
		"connector-consumer-s3-0": "stuck:connect-s3 urgent=false remedy= orders/1 at offset 500; harmless if it drops records",
	} {
		s := shopWith("connect-s3")
		g := &s.Groups[0]
		g.Members[0].ClientID = client
		g.Members[0].Assigned = map[string][]int32{"orders": {0, 1, 2}}
		stop(&g.Partitions[1])
		if got := strings.Replace(summarize(Judge(s, admin.Judgement{})), ", on member "+client, "", 1); got != want {
			t.Errorf("%s: %s", client, got)
		}
	}
}

func TestASinkConnectorThatStopsEverywhereIsUrgent(t *testing.T) {
	s := shopWith("connect-s3")
	g := &s.Groups[0]
	g.Members[0].ClientID = "connector-consumer-s3-0"
	for i := range g.Partitions {
		stop(&g.Partitions[i])
		g.Partitions[i].Trend.Span = time.Hour
		g.Partitions[i].Trend.Held = 6 * time.Minute
	}
	if got := summarize(Judge(s, admin.Judgement{})); !strings.HasPrefix(got, "stuck:connect-s3 urgent=true remedy= ") {
		t.Error(got)
	}
}

func TestATransactionThatHoldsOffsetsExplainsTheirGroup(t *testing.T) {
	s := with(shopWith("shop"), offsetsTopic, 1, 1, 1, 1)
	g := &s.Groups[0]
	for i := range g.Partitions {
		stop(&g.Partitions[i])
	}
	began := noon.Add(-3 * time.Minute)
	s.Open = []admin.OpenTransaction{{
		Position: admin.Position{TopicPartition: admin.TopicPartition{Topic: offsetsTopic}, Offset: 7}, Since: began, Seen: noon,
		Owner: admin.TransactionOwner{AskedAt: noon, ID: "old", Started: began, WroteAt: began, Timeout: 15 * time.Minute},
	}}
	if got := Judge(s, admin.Judgement{}); got.Find(admin.Stuck, "shop") == nil {
		t.Errorf("a transaction of another group explains it: %s", summarize(got))
	}

	s.Open[0].Owner.Holds = []string{"shop"}
	const want = "hanging:__consumer_offsets/0 urgent=%v remedy= " +
		"the transaction of old is open since offset 7, and holds the offsets of shop"
	if got := summarize(Judge(s, admin.Judgement{})); got != fmt.Sprintf(want, false) {
		t.Errorf("while its member may still commit: %s", got)
	}
	g.History.Joins = []admin.Join{{Member: "app", At: began.Add(time.Minute)}}
	if got := summarize(Judge(s, admin.Judgement{})); got != fmt.Sprintf(want, true) {
		t.Errorf("after a restart: %s", got)
	}
}

func TestItsRecordDatesAStandstillAtTheFirstLook(t *testing.T) {
	began := noon.Add(-3 * time.Minute)
	for name, test := range map[string]struct {
		change func(s *admin.Snapshot, p *admin.GroupLag)
		want   admin.BeginningKind
	}{
		"the record came then": {func(*admin.Snapshot, *admin.GroupLag) {}, admin.Inferred},
		"kdrill looked long before": {
			func(s *admin.Snapshot, _ *admin.GroupLag) { s.Looks = admin.Looks{began.Add(-time.Hour)} }, admin.Observed,
		},
		"the producer's clock is ahead": {func(_ *admin.Snapshot, p *admin.GroupLag) {
			p.Backlog = admin.Backlog{Oldest: began.Add(time.Hour), Shift: time.Hour}
		}, admin.Inferred},
		"the record is old":     {func(_ *admin.Snapshot, p *admin.GroupLag) { p.Backlog.Oldest = began.Add(-time.Minute) }, admin.Before},
		"it is postdated":       {func(_ *admin.Snapshot, p *admin.GroupLag) { p.Backlog.Oldest = noon }, admin.Before},
		"its time is unknown":   {func(_ *admin.Snapshot, p *admin.GroupLag) { p.Backlog.Oldest = time.Time{} }, admin.Before},
		"the record is deleted": {func(_ *admin.Snapshot, p *admin.GroupLag) { p.Next.Offset += 100 }, admin.Before},
		"the record is hidden":  {func(_ *admin.Snapshot, p *admin.GroupLag) { p.Next.State = admin.NextHidden }, admin.Before},
		"another partition is undated": {
			func(s *admin.Snapshot, _ *admin.GroupLag) { stop(&s.Groups[0].Partitions[2]) }, admin.Before,
		},
	} {
		s := shopWith("billing")
		s.Looks = admin.Looks{began.Add(-2 * time.Second)}
		p := &s.Groups[0].Partitions[1]
		stop(p)
		p.Backlog.Oldest = began.Add(-time.Second)
		test.change(s, p)
		got := Judge(s, admin.Judgement{})
		if f := got.Find(admin.Stuck, "billing"); f == nil || f.SinceKind != test.want || !f.Since.Equal(began) {
			t.Errorf("%s: got %+v, want %s at %s", name, f, test.want, began)
		}
	}
}
