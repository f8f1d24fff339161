package recording

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// simulated is a cluster that changes like a real one. Its times are milliseconds and its rates small integers, so that no rounding changes them.
type simulated struct {
	*rand.Rand
	now    time.Time
	topics []*admin.Topic
	groups []admin.Group
	busy   bool // records are written and read
	down   int32
	most   int // records per second of a partition
}

var start = time.UnixMilli(1_780_000_000_000)

func simulate(seed uint64, topics, partitions, groups int) *simulated {
	s := &simulated{Rand: rand.New(rand.NewPCG(seed, 7)), now: start, busy: true, most: 50}
	for i := range topics {
		t := &admin.Topic{Name: fmt.Sprintf("topic-%04d", i), ID: fmt.Sprintf("%022d", s.Uint64()), MinISR: 2}
		for p := range int32(partitions) {
			ids := []int32{(p+int32(i))%3 + 1, (p+int32(i)+1)%3 + 1, (p+int32(i)+2)%3 + 1}
			t.Partitions = append(t.Partitions, admin.Partition{
				ID: p, Leader: ids[0], LeaderEpoch: 3, ControllerEpoch: 1, PartitionEpoch: 4, Replicas: ids, ISR: ids, ChangedAt: start,
				End: s.Int64N(1 << 30), Size: -1, PerSecond: float64(s.IntN(s.most)),
			})
		}
		s.topics = append(s.topics, t)
	}
	for i := range groups {
		g := admin.Group{ID: fmt.Sprintf("group-%02d", i), Type: admin.Classic, State: "Stable", Protocol: "range", Coordinator: int32(i%3) + 1}
		for n := range 2 {
			t := s.topics[(2*i+n)%topics]
			for _, p := range t.Partitions {
				g.Partitions = append(g.Partitions, admin.GroupLag{Topic: t.Name, Partition: p.ID, Member: fmt.Sprintf("consumer-%d-%d", i, p.ID%4)})
			}
		}
		for n := range 4 {
			g.Members = append(g.Members, admin.Member{ID: fmt.Sprintf("consumer-%d-%d", i, n), ClientID: "consumer", Host: "/10.0.0.7", Assigned: map[string][]int32{"topic": {int32(n)}}})
		}
		s.groups = append(s.groups, g)
	}
	return s
}

// pass lets time pass. Every observed value that changes in a real cluster changes here, too.
func (s *simulated) pass(d time.Duration) {
	s.now = s.now.Add(d)
	if !s.busy {
		return
	}
	for i, t := range s.topics {
		t = t.Open()
		for j := range t.Partitions {
			p := &t.Partitions[j]
			p.End += int64(d.Seconds()*p.PerSecond) + s.Int64N(20)
			p.PerSecond = max(0, min(p.PerSecond+float64(s.IntN(3)-1), float64(s.most)))
		}
		s.topics[i] = t
	}
}

// stop takes a broker down, or lets it return with 0.
func (s *simulated) stop(broker int32) {
	s.down = broker
	for i, t := range s.topics {
		t = t.Open()
		for j := range t.Partitions {
			p := &t.Partitions[j]
			p.ISR = slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return id == broker })
			p.Leader, p.LeaderEpoch, p.PartitionEpoch, p.ChangedAt = p.ISR[0], p.LeaderEpoch+1, p.PartitionEpoch+1, s.now
		}
		s.topics[i] = t
	}
}

// moment returns the present state.
func (s *simulated) moment() Moment {
	snapshot := &admin.Snapshot{
		At: s.now, ClusterID: "simulated", Mode: admin.ModeKRaft, Controller: 101, TopicsAt: s.now.Add(-time.Duration(s.IntN(20)) * time.Millisecond), GroupsAt: s.now,
		Topics: slices.Clone(s.topics), Unread: map[string]string{},
	}
	status := &cluster.Status{Name: "default", Mode: cluster.KRaft, At: s.now}
	for id := int32(1); id <= 3; id++ {
		b := admin.Broker{ID: id, Host: "10.0.0.1", Port: 9091 + id, Registered: id != s.down, Answered: s.now.Add(-time.Duration(s.IntN(20)) * time.Millisecond)}
		n := cluster.NodeStatus{Name: admin.NodeName(id), Role: cluster.Broker, ID: int(id), State: cluster.Serving, RSS: 30_000_000 + s.Int64N(1000)*4096}
		if id == s.down {
			b.Error, n.State = "connection refused", cluster.Exited
		}
		snapshot.Brokers, status.Nodes = append(snapshot.Brokers, b), append(status.Nodes, n)
	}
	for _, g := range s.groups {
		g.At = s.now.Add(-time.Duration(s.IntN(3)) * time.Millisecond)
		g.Partitions = slices.Clone(g.Partitions)
		for i := range g.Partitions {
			row := &g.Partitions[i]
			p, exists := snapshot.Partition(admin.TopicPartition{Topic: row.Topic, Partition: row.Partition})
			if row.Gone = !exists; row.Gone {
				continue
			}
			row.End, row.PerSecond = p.End, p.PerSecond
			if s.busy {
				row.Lag = s.Int64N(100)
			}
			row.Committed = row.End - row.Lag
		}
		g.Sum()
		snapshot.Groups = append(snapshot.Groups, g)
	}
	snapshot.Count()
	return Moment{snapshot, status}
}
