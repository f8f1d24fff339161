package uitest

import (
	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
)

// Grown returns a cluster in two racks. The last quarter of its brokers is new and empty.
func Grown(brokers int) *admin.Snapshot {
	const disk = 1e12
	old := brokers * 3 / 4
	s := &admin.Snapshot{}
	used := map[int32]int64{}
	for i, name := range []string{"clicks", "orders", "payments"} {
		t := &admin.Topic{Name: name, MinISR: 1}
		for id := range 6 * old {
			replicas := []int32{int32(id%old + 1), int32((id+1)%old + 1)}
			p := admin.Partition{ID: int32(id), Leader: replicas[0], Replicas: replicas, ISR: replicas}
			p.Size = int64(24+id*7%19) * 1e9 / int64(i+1)
			used[replicas[0]] += p.Size
			used[replicas[1]] += p.Size
			t.Partitions = append(t.Partitions, p)
		}
		s.Topics = append(s.Topics, t)
	}
	for id := int32(1); id <= int32(brokers); id++ {
		dirs := []admin.LogDir{{Total: disk, Usable: disk - used[id]}}
		s.Brokers = append(s.Brokers, admin.Broker{ID: id, Rack: string('b' - id%2), Registered: true, LogBytes: used[id], Dirs: dirs})
	}
	return s
}

// Balance fills the new brokers of [Grown] with fixed moves, so that a better planner changes no golden screen.
func Balance(brokers int) operate.Mover {
	old := int32(brokers * 3 / 4)
	o := reassign.Request{Balance: true, Throttle: 50e6}
	for _, t := range Grown(brokers).Topics {
		for _, p := range t.Partitions[:len(t.Partitions)/2] {
			a := reassign.Assignment{TopicPartition: admin.TopicPartition{Topic: t.Name, Partition: p.ID}, Replicas: p.Replicas}
			to := old + 1 + (p.ID+p.ID/old)%(int32(brokers)-old)
			if p.Replicas[1]%2 == to%2 { // the same rack
				a.Replicas[1] = to
			} else {
				a.Replicas[0] = to
			}
			o.Assignments = append(o.Assignments, a)
		}
	}
	return operate.Mover{Work: o}
}

// MoveProgress returns a balance of [Grown] in its second batch.
func MoveProgress(brokers int) reassign.Progress {
	plan, err := Balance(brokers).Plan(Grown(brokers))
	if err != nil {
		panic(err)
	}
	p := reassign.Progress{
		Title: "Balance", Began: Snapshot().At, State: reassign.PlanRunning, HasRunner: true, Throttle: 50e6, Percent: 40, Seconds: 4560,
		ThrottleInForce: 50e6,
	}
	for _, m := range plan.Move.Moves {
		status := reassign.ReassignmentStatus{Reassignment: m, State: reassign.MoveWaiting, Left: m.Bytes()}
		switch {
		case m.Copies() == 0:
		case p.Done < brokers:
			p.Done++
			status.State, status.Left = reassign.MoveDone, 0
		case p.Copying < brokers:
			p.Copying++
			status.State, status.Left = reassign.MoveCopying, m.Bytes()*int64(p.Copying%4+1)/5
		}
		p.Moves = append(p.Moves, status)
	}
	for _, b := range plan.Move.Brokers {
		b.Arriving = b.Arriving * 6 / 10
		b.Leaving = b.Leaving * 6 / 10
		p.Brokers = append(p.Brokers, reassign.BrokerProgress{BrokerPlan: b, Sends: min(b.Leaving, 17e6), Receives: min(b.Arriving, 50e6)})
	}
	return p
}
