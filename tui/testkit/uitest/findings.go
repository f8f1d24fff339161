package uitest

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/tui/contract"
)

// Troubled is a cluster on a bad day: all brokers serve, and it has a finding of each kind.
func Troubled() contract.Data {
	d := Healthy()
	s := d.Snapshot
	s.Observed = Now.Add(-time.Hour)
	s.Topics = append(s.Topics, Topic("audit.log", 1, 1, false), Topic("clicks", 4, 3, false), Topic("orders.created", 6, 3, false))
	slices.SortFunc(s.Topics, func(a, b *admin.Topic) int { return admin.ByName(a, b.Name) })
	for _, t := range s.Topics {
		t.Retention = admin.Retention{Known: true, Time: 7 * 24 * time.Hour, Bytes: -1}
		for i := range t.Partitions { // broker-3 was restarted, and leads nothing
			if p := &t.Partitions[i]; p.Leader == 3 {
				p.Leader = p.Replicas[1]
			}
		}
	}
	clicks, _ := s.Topic("clicks")
	clicks.Spread = admin.Spread{Partition: 2, Records: 10_000, Others: 3_000, Over: admin.SpreadOver, Periods: 26, Shared: 26, Since: Now.Add(-13 * time.Minute)}
	at := admin.Position{TopicPartition: admin.TopicPartition{Topic: "payments", Partition: 1}, Offset: 40_000}
	s.Open = []admin.OpenTransaction{{Position: at, Since: Now.Add(-4 * time.Minute), Seen: Now}}

	analytics := group("analytics", "clicks", 4, 9_000)
	analytics.Partitions[0].BehindMS, analytics.Trend.Change = 130_000, 60
	for i := range 5 {
		at := Now.Add(time.Duration(i-4) * admin.ProgressStep)
		step := admin.Progress{At: at, Delay: time.Duration(69+17*i) * time.Second, Lag: int64(i)}
		analytics.History.Progress = append(analytics.History.Progress, step)
	}

	archiver := group("archiver", "payments", 1, 2_000)
	p := &archiver.Partitions[0]
	p.Missed, p.Trend.Missed, p.BehindMS, p.DeletedAt, archiver.Trend.Missed = 484, 484, 3_600_000, Now, 484

	email := group("email", "orders", 3, 0)
	for i := 8; i > 0; i-- {
		left := Now.Add(-time.Duration(i) * 20 * time.Second)
		email.History.Rebalances = append(email.History.Rebalances,
			admin.Rebalance{At: left, Left: []string{"email-3"}, Brief: []string{"email-3"}, Members: 2},
			admin.Rebalance{At: left.Add(5 * time.Second), Joined: []string{"email-3"}, Members: 3})
		d.Events = append(d.Events,
			rebalanced(left, "3 members", "2 members", "email-3 left"),
			rebalanced(left.Add(5*time.Second), "2 members", "3 members", "email-3 joined"))
	}
	slices.SortStableFunc(d.Events, func(a, b admin.Event) int { return a.At.Compare(b.At) })

	const held = 11*time.Minute + 52*time.Second
	stuck := group("fulfilment", "orders.created", 6, 0)
	p = &stuck.Partitions[4]
	p.Committed, p.End, p.Lag, p.PerSecond, p.Next = 42, 401, 359, 0, admin.Next{State: admin.NextFound, Offset: 42}
	p.BehindMS, p.DeletedAt, p.Trend = held.Milliseconds(), Now.Add(7*24*time.Hour-held), admin.Trend{Over: time.Minute, Least: 340, Change: 0.5, Still: held, Held: held}
	stuck.Sum()
	s.Groups = []admin.Group{analytics, archiver, email, stuck}
	for _, g := range s.Groups {
		for i := range g.Partitions {
			row := &g.Partitions[i]
			row.Rhythm = admin.Rhythm{Commits: admin.EnoughCommits, Fresh: row.Trend.Held == 0, Step: 5}
		}
	}
	s.Judgement = findings.Judge(s, admin.Judgement{})
	d.SetSnapshot(s)
	return d
}

// StuckLags are the recorded lags of the stuck group in [Troubled], for the half hour before a time.
func StuckLags(until time.Time) (points []admin.LagPoint) {
	for ago := 30 * time.Minute; ago > 0; ago -= 10 * time.Second {
		points = append(points, admin.LagPoint{At: until.Add(-ago), Lag: max(2, 359-int64(ago/(2*time.Second)))})
	}
	return points
}

func rebalanced(at time.Time, before, after, who string) admin.Event {
	return admin.Event{
		At: at, Subject: "email", Detail: admin.GroupChanged{From: before, To: after, Rebalance: who, Why: "rebalanced: " + who},
	}
}
