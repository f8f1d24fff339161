package uitest

import (
	"fmt"
	"math"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
)

// Now is the time of all fixtures.
var Now = time.Date(2026, 3, 14, 12, 4, 31, 870e6, time.UTC)

// Empty is a console without any data.
func Empty() contract.Data {
	return contract.Data{Now: Now, Interval: time.Second, Page: 12, Rates: map[string][]float64{}, Location: time.UTC}
}

// Healthy is a cluster with three brokers, three ZooKeeper nodes, topics, groups and events.
func Healthy() contract.Data {
	d := Empty()
	d.Snapshot, d.Status, d.Events = Snapshot(), Status(), Events()
	d.SetSnapshot(d.Snapshot)
	d.RateTimes = lastSeconds(60)
	for i := range 60 {
		v := 1200 + 700*math.Sin(float64(i)/6)
		d.Rates[""] = append(d.Rates[""], v)
		d.Rates["orders"] = append(d.Rates["orders"], v/2)
	}
	return d
}

func lastSeconds(n int) (times []time.Time) {
	for i := range n {
		times = append(times, Now.Add(time.Duration(i+1-n)*time.Second))
	}
	return times
}

// Failed is the same cluster after broker-2 was killed, five seconds ago.
func Failed() contract.Data {
	d := Healthy()
	s := *d.Snapshot
	s.Controller, s.ControllerEpoch = 1, 5
	s.Brokers = append([]admin.Broker(nil), s.Brokers...)
	s.Brokers[1].Registered, s.Brokers[1].Error = false, "connection refused"
	s.Brokers[1].Answered = Now.Add(-5 * time.Second)
	s.Topics = append([]*admin.Topic(nil), s.Topics...)
	for i := range s.Topics {
		t := new(*s.Topics[i])
		s.Topics[i] = t
		t.Partitions = append([]admin.Partition(nil), t.Partitions...)
		for j := range t.Partitions {
			without(&t.Partitions[j], 2)
		}
	}
	d.SetSnapshot(&s)
	status := *d.Status
	status.Nodes = append([]cluster.NodeStatus(nil), status.Nodes...)
	n := &status.Nodes[1]
	n.State, n.PID, n.RSS, n.Exit, n.Since = cluster.Exited, 0, 0, "signal 9", Now.Add(-5*time.Second)
	d.Status = &status
	Hurt(&d, Killed())
	d.Events = append(append([]admin.Event(nil), d.Events...), Fault()...)
	return d
}

// CutOff is a cluster with a relay. For five seconds, broker-3 has not reached its ZooKeeper nodes.
func CutOff() contract.Data {
	d := Healthy()
	status := *d.Status
	status.Nodes = append(slices.Clone(status.Nodes), cluster.NodeStatus{Name: "relay-1", Role: cluster.Relaying, ID: 1, State: cluster.Serving, PID: 41230, Started: Now.Add(-252 * time.Second)})
	status.Nodes[2].Hurt = true
	for _, c := range []string{"coordinator-1", "coordinator-2", "coordinator-3"} {
		status.Links = append(status.Links, cluster.Link{From: "broker-3", To: c, Cut: true}, cluster.Link{From: c, To: "broker-3", Cut: true})
	}
	d.Status = &status
	s := *d.Snapshot
	s.Brokers = slices.Clone(s.Brokers)
	s.Brokers[2].Registered = false
	d.SetSnapshot(&s)
	cut := CourseOf(admin.Event{
		At: Now.Add(-5 * time.Second), Subject: "broker-3", Detail: admin.Faulted{Verb: string(cluster.Cut), Extent: "coordinators"},
	})
	cut.Session, cut.Gone = 2*time.Second, 2*time.Second
	Hurt(&d, cut)
	return d
}

// Fault are the events of a killed broker.
func Fault() []admin.Event {
	start := Now.Add(-5 * time.Second)
	var events []admin.Event
	add := func(after time.Duration, e admin.Event) {
		e.At, e.Fault, e.Since = start.Add(after), "f1", after
		events = append(events, e)
	}
	add(0, admin.Event{Subject: "broker-2", Detail: admin.Faulted{Verb: "kill", Text: "kdrill kill broker-2"}})
	add(3*time.Millisecond, admin.Event{Subject: "broker-2", Detail: admin.Exited{How: "signal 9"}})
	add(2021*time.Millisecond, admin.Event{Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindSession}})
	add(2052*time.Millisecond, admin.Event{
		Subject: "controller", Detail: admin.ControllerChanged{From: "broker-2", To: "broker-1", OldEpoch: 4, NewEpoch: 5},
	})
	add(2101*time.Millisecond, admin.Event{Subject: "orders/0", Detail: admin.LeaderChanged{From: 2, To: 3, OldEpoch: 3, NewEpoch: 4}})
	add(2104*time.Millisecond, admin.Event{Subject: "orders/1", Detail: admin.ISRChanged{Before: []int32{1, 3, 2}, After: []int32{1, 3}}})
	add(2170*time.Millisecond, admin.Event{Subject: "billing", Detail: admin.GroupChanged{From: "Stable", To: "PreparingRebalance"}})
	return events
}

// Crowded is a cluster after the death of a broker that led many partitions.
func Crowded() contract.Data {
	d := Failed()
	add := func(partition int, after time.Duration, detail admin.Detail) {
		subject := fmt.Sprintf("%s/%d", []string{"shipments", "invoices"}[partition%3/2], partition)
		d.Events = append(d.Events, admin.Event{
			At: Now.Add(after - 5*time.Second), Subject: subject, Fault: "f1", Since: after, Detail: detail,
		})
	}
	for i := range 40 {
		add(i, 2400*time.Millisecond, admin.LeaderChanged{From: 2, To: []int32{1, 3}[i%5/4], OldEpoch: 1, NewEpoch: 2})
	}
	for i := range 80 {
		add(i, 2401*time.Millisecond, admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{1, 3}, Why: "broker-2 is out of sync"})
	}
	return d
}

// Second are the events of a paused broker, while another one is down.
func Second() []admin.Event {
	at := Now.Add(-time.Second)
	return []admin.Event{
		{At: at, Subject: "broker-3", Fault: "f2", Detail: admin.Faulted{Verb: "pause", Text: "kdrill pause broker-3"}},
		{
			At: at.Add(time.Millisecond), Subject: "broker-3", Fault: "f2", Since: time.Millisecond,
			Detail: admin.Noted{Kind: admin.KindPaused},
		},
	}
}

// Resumed is the cluster after this broker was resumed in time.
func Resumed() contract.Data {
	d := Failed()
	c := Paused()
	c.Undone, c.End.At = 800*time.Millisecond, c.Event.At.Add(800*time.Millisecond)
	Hurt(&d, Killed(), c)
	d.Events = []admin.Event{
		{At: c.End.At, Subject: "broker-3", Fault: "f2", Since: c.Undone, Detail: admin.Noted{Kind: admin.KindResumed}},
	}
	return d
}

func without(p *admin.Partition, id int32) {
	var isr []int32
	for _, r := range p.ISR {
		if r != id {
			isr = append(isr, r)
		}
	}
	p.ISR = isr
	if p.Leader == id {
		p.Leader = -1
		if len(isr) > 0 {
			p.Leader = isr[0]
			p.LeaderEpoch++
		}
	}
}

// Snapshot is a healthy cluster.
func Snapshot() *admin.Snapshot {
	s := &admin.Snapshot{
		At: Now.Add(-200 * time.Millisecond), ClusterID: "4L6g3nShT-eMCtK--X86sw", Mode: admin.ModeZooKeeper,
		Controller: 2, ControllerEpoch: 4, TopicsAt: Now.Add(-200 * time.Millisecond), GroupsAt: Now.Add(-200 * time.Millisecond),
	}
	for id := int32(1); id <= 3; id++ {
		s.Brokers = append(s.Brokers, admin.Broker{
			ID: id, Host: "127.0.0.1", Port: 9091 + id, Registered: true, Epoch: 100 + int64(id), SessionID: sessionOf(id), Answered: s.At, LogBytes: 18_400_000, LogBytesAt: s.At,
		})
		role := "follower"
		details := &admin.CoordinatorDetails{LatencyMax: 12, Received: 1207, Sent: 1209, Learners: -1, Synced: -1, Watches: 14, Ephemerals: 4, DataBytes: 21_400, Uptime: 252 * time.Second}
		if id == 2 {
			role = "leader"
			details.Learners, details.Synced = 2, 2
		}
		s.Coordinators = append(s.Coordinators, admin.Coordinator{
			Address: fmt.Sprintf("127.0.0.1:%d", 2180+id), Role: role, Zxid: 0x100000042, Connections: 2, Znodes: 131, LatencyAvg: 0.4, Answered: s.At, Version: "3.9.0", Details: details,
		})
	}
	s.Topics = []*admin.Topic{
		Topic("__consumer_offsets", 17, 3, true), Topic("orders", 3, 3, false), Topic("payments", 4, 3, false), Topic("주문-내역", 2, 3, false),
	}
	s.Sessions = Sessions()
	s.Groups = []admin.Group{group("billing", "orders", 3, 118), group("reports", "payments", 4, 0)}
	return s
}

// Topic returns a topic with replicas on three brokers.
func Topic(name string, partitions, factor int, internal bool) *admin.Topic {
	t := &admin.Topic{Name: name, ID: "mZ0bBRXfQ9-x1z_nJc2q0A", Internal: internal, MinISR: 2, PerSecond: 412}
	for i := range int32(partitions) {
		p := admin.Partition{
			ID: i, LeaderEpoch: 3 + i, ControllerEpoch: 4, PartitionEpoch: 7, Start: 0, End: 40112 + int64(i)*89, Size: 6_133_000,
			PerSecond: 137, ChangedAt: Now.Add(-time.Hour),
		}
		for r := range int32(factor) {
			p.Replicas = append(p.Replicas, (i+r)%3+1)
		}
		p.Leader, p.ISR = p.Replicas[0], p.Replicas
		t.Partitions = append(t.Partitions, p)
	}
	return t
}

func group(id, topic string, partitions int, lag int64) admin.Group {
	g := admin.Group{ID: id, Type: admin.Classic, State: "Stable", Protocol: "range", Coordinator: 2, Lag: lag, Trend: admin.Trend{Over: time.Minute}, At: Now, PerSecond: 390}
	for i := range int32(partitions) {
		member := fmt.Sprintf("%s-%d-8c1f", id, i+1)
		g.Members = append(g.Members, admin.Member{ID: member, ClientID: fmt.Sprintf("%s-%d", id, i+1), Host: "/127.0.0.1", Assigned: map[string][]int32{topic: {i}}})
		l := int64(0)
		if i == 0 {
			l = lag
		}
		end := 40112 + int64(i)*89
		g.Partitions = append(g.Partitions, admin.GroupLag{Topic: topic, Partition: i, Committed: end - l, End: end, Lag: l, Trend: admin.Trend{Over: time.Minute}, Member: member, PerSecond: 130})
	}
	return g
}

// Status is the supervisor's status of the healthy cluster.
func Status() *cluster.Status {
	s := &cluster.Status{Name: "default", Engine: "embedded", Timing: cluster.Brisk, PID: 41200, At: Now}
	node := func(role cluster.Role, id, pid, port int, rss int64) {
		s.Nodes = append(s.Nodes, cluster.NodeStatus{
			Name: fmt.Sprintf("%s-%d", role, id), Role: role, ID: id, Engine: "embedded", State: cluster.Serving, PID: pid,
			Address: fmt.Sprintf("127.0.0.1:%d", port), Since: Now.Add(-4 * time.Minute), Started: Now.Add(-252 * time.Second), RSS: rss, Session: 2 * time.Second,
		})
	}
	for id := 1; id <= 3; id++ {
		node(cluster.Broker, id, 41209+id, 9091+id, int64(36+id)<<20)
	}
	for id := 1; id <= 3; id++ {
		node(cluster.Coordinator, id, 41200+id, 2180+id, int64(18+id)<<20)
	}
	return s
}

// Events are the events of the healthy cluster.
func Events() []admin.Event {
	at := func(before time.Duration) time.Time { return Now.Add(-before) }
	return []admin.Event{
		{At: at(4 * time.Minute), Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "3 partitions"}},
		{
			At: at(80 * time.Second), Subject: "controller",
			Detail: admin.ControllerChanged{From: "broker-1", To: "broker-2", OldEpoch: 3, NewEpoch: 4},
		},
		{
			At: at(71 * time.Second), Subject: "broker-2",
			Detail: admin.Noted{Kind: admin.KindJoined, Note: "after 9.4 s outside the cluster"},
		},
		{
			At: at(70 * time.Second), Subject: "orders/2",
			Detail: admin.ISRChanged{Before: []int32{3, 1}, After: []int32{3, 1, 2}, Why: "broker-2 is back in sync"},
		},
	}
}
