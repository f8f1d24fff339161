package uitest

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/tui/contract"
)

// CalmDay is a production cluster with five brokers, ten topics and nine groups, on which everything was judged and nothing found.
func CalmDay() contract.Data {
	d := Empty()
	s := Snapshot()
	s.Coordinators = nil
	for id := int32(4); id <= 5; id++ {
		b := s.Brokers[0]
		b.ID = id
		s.Brokers = append(s.Brokers, b)
	}
	for i := range s.Brokers {
		s.Brokers[i].Host = fmt.Sprintf("kafka-%d.shop", i+1)
		s.Brokers[i].Port = 9092
		s.Brokers[i].LogBytes = int64(310+7*i) << 30
	}
	s.Topics = nil
	names := []string{"clicks", "searches", "orders", "payments", "stock", "shipments", "mails", "invoices", "returns", "audit.log"}
	d.RateTimes = lastSeconds(120)
	d.Rates[""] = make([]float64, 120)
	for i, name := range names {
		s.Topics = append(s.Topics, shopTopic(name, i))
		for x := range d.Rates[""] {
			rate := 1200 / float64(1+i*i) * (1 + 0.3*math.Sin(float64(x-119)/float64(9+i))*math.Cos(float64(x)/23))
			d.Rates[name] = append(d.Rates[name], rate)
			d.Rates[""][x] += rate
		}
	}
	slices.SortFunc(s.Topics, func(a, b *admin.Topic) int { return admin.ByName(a, b.Name) })
	s.Groups = []admin.Group{
		group("analytics", "clicks", 6, 840), group("archiver", "audit.log", 1, 0), group("billing", "payments", 3, 12),
		group("checkout", "orders", 3, 31), group("fulfilment", "orders", 6, 18), group("ledger", "invoices", 2, 0),
		group("mailer", "mails", 3, 4), group("ranking", "searches", 4, 212), group("warehouse", "stock", 2, 7),
	}
	s.Judgement.At = Now
	s.Count()
	d.Snapshot = s
	d.SetSnapshot(s)
	d.Events = []admin.Event{
		{At: Now.Add(-9 * time.Minute), Subject: "returns", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "6 partitions"}},
		{At: Now.Add(-4 * time.Minute), Subject: "ranking", Detail: admin.GroupChanged{From: "3 members", To: "4 members"}},
	}
	return d
}

func shopTopic(name string, rank int) *admin.Topic {
	t := Topic(name, 6, 3, false)
	t.PerSecond = 1200 / float64(1+rank*rank)
	for i := range t.Partitions {
		p := &t.Partitions[i]
		p.Leader = int32((rank+i)%5 + 1)
		p.Replicas = []int32{p.Leader, p.Leader%5 + 1, (p.Leader+1)%5 + 1}
		p.ISR = p.Replicas
		p.PerSecond = t.PerSecond / 6
	}
	return t
}

// BadDay is the cluster of [CalmDay] with 16 findings about 14 subjects. They are written down here, so that screens do not change with
// the wording of a rule.
func BadDay() contract.Data {
	d := CalmDay()
	s := d.Snapshot
	add := func(urgent bool, kind admin.FindingKind, subject string, minutes time.Duration, summary string, evidence ...string) {
		f := admin.Finding{Kind: kind, Subject: subject, Urgent: urgent, Since: Now.Add(-minutes * time.Minute), Summary: summary}
		f.Evidence = evidence
		f.Advice = "Look at the logs of " + subject + "."
		s.Judgement.Findings = append(s.Judgement.Findings, f)
	}
	add(true, admin.Truncated, "payments/3", 6, "400 acknowledged records are gone",
		"broker-5 became the leader from outside the ISR; the end fell from 500 to 100.",
		"unclean.leader.election.enable of payments was set to true 13 min before.", "billing has committed 500, beyond the end.")
	s.Judgement.Findings[0].Advice = "Write the records again from their source, and reset the groups that are beyond the end."
	add(true, admin.Slow, "broker-2", 4, "answers in 840 ms, the others in 3 ms",
		"Its followers lag in 12 partitions.", "Waiting: checkout, ledger and 3 more groups.")
	s.Judgement.Findings[1].Remedy = admin.RemedyElectAway
	add(true, admin.Losing, "archiver", 2, "484 records were deleted before it committed them",
		"audit.log/0: the log now begins at 40,596.")
	add(true, admin.Unconsumed, "billing", 26, "has not read payments for 26 min", "It has no members.")
	add(true, admin.Stuck, "fulfilment", 11, "orders/4 at offset 42, on fulfilment-5", "The group keeps up in 5 other partitions.")
	add(false, admin.Flapping, "broker-2", 9, "left the ISR 4 times in 9 min")
	add(false, admin.Behind, "analytics", 5, "2 min 10 s behind, 40 s more each minute")
	add(false, admin.Restless, "mailer", 3, "mailer-3 left and joined 8 times in 2 min 40 s")
	add(false, admin.Rewound, "archiver", 14, "went back by 12,000 records")
	add(false, admin.Silent, "returns", 18, "no records for 18 min, after 18/s")
	add(false, admin.Expiring, "broker-4", 55, "its certificate ends in 6 days")
	add(false, admin.Throttled, "stock", 42, "a throttle of 1 MB/s remains without a move")
	add(false, admin.Multiplying, "searches", 21, "3,410 producers, 160 more each minute")
	add(false, admin.Fragile, "audit.log", 55, "1 partition would be offline without broker-5")
	add(false, admin.Full, "broker-1", 31, "its disk is 87 % full, and fills in 2 days")
	add(false, admin.Hot, "clicks", 13, "partition 2 gets 10 times the records of the others")
	s.Judgement.Unjudged = []string{"groups that you are not allowed to describe"}
	for id, behind := range map[string]time.Duration{"archiver": 60, "billing": 26, "fulfilment": 11, "analytics": 2} {
		g, _ := s.Group(id)
		g.Partitions[0].BehindMS = (behind * time.Minute).Milliseconds()
		g.Partitions[0].Lag = int64(behind) * 731
		g.SumLag()
	}
	d.Events = append(d.Events,
		admin.Event{At: Now.Add(-6 * time.Minute), Subject: "payments/3", Detail: admin.LeaderChanged{From: 1, To: 5}},
		admin.Event{At: Now.Add(-3 * time.Minute), Subject: "broker-2", Detail: admin.Found{Kind: "slow", Text: "answers in 840 ms"}},
		admin.Event{
			At: Now.Add(-2 * time.Minute), Subject: "orders/1", Detail: admin.ISRChanged{Before: []int32{4, 5}, After: []int32{4, 5, 2}},
		})
	slices.SortFunc(d.Events, func(a, b admin.Event) int { return cmp.Compare(a.At.UnixNano(), b.At.UnixNano()) })
	return d
}
