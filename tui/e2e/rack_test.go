package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/testkit/synctest"
	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// threeRacks returns 30 brokers with 10,000 partitions. audit has one replica, and ledger needs all three.
func threeRacks() *admin.Snapshot {
	s := uitest.Snapshot()
	model := s.Brokers[0]
	s.Brokers, s.Topics, s.Groups = nil, nil, nil
	for id := range int32(30) {
		model.ID = id + 1
		model.Rack = string('a' + id/10)
		s.Brokers = append(s.Brokers, model)
	}
	add := func(name string, partitions int32, factor, minISR int) {
		topic := &admin.Topic{Name: name, MinISR: minISR}
		for id := range partitions {
			first := id%3*10 + id/3%10
			replicas := []int32{first + 1, (first+10)%30 + 1, (first+20)%30 + 1}[:factor]
			topic.Partitions = append(topic.Partitions, admin.Partition{ID: id, Leader: replicas[0], Replicas: replicas, ISR: replicas})
		}
		s.Topics = append(s.Topics, topic)
	}
	for n := range 107 {
		add(fmt.Sprintf("app-%03d", n), 93, 3, 2)
	}
	add("audit", 9, 1, 1)
	add("ledger", 40, 3, 3)
	s.Count()
	return s
}

// deadRack returns [threeRacks] five seconds after the loss of rack c.
func deadRack() contract.Data {
	const noticed = 1700 * time.Millisecond
	d := uitest.Healthy()
	killed := d.Now.Add(-5 * time.Second)
	before, after := threeRacks(), threeRacks()
	d.Status.Nodes = slices.DeleteFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool { return n.Role == cluster.Broker })
	var kills []uitest.Course
	for i, b := range before.Brokers {
		n := cluster.NodeStatus{Name: admin.NodeName(b.ID), ID: int(b.ID), Role: cluster.Broker, State: cluster.Serving, PID: 1}
		if b.Rack == "c" {
			n.State, n.PID, n.Exit, n.Since = cluster.Exited, 0, "signal 9", killed
			after.Brokers[i].Registered = false
			c := uitest.CourseOf(admin.Event{At: killed, Subject: n.Name, Detail: admin.Faulted{Verb: "kill", AllNodes: "rack:c"}})
			c.Gone, c.Led = noticed, noticed
			kills = append(kills, c)
		}
		d.Status.Nodes = append(d.Status.Nodes, n)
	}
	failOver(after, predict.Lose(before, fault.Missing(d.Status)...), killed.Add(noticed))
	d.Events = diff.Between(before, after)
	d.SetSnapshot(after)
	uitest.Publish(&d, uitest.Failure(before, kills...))
	uitest.Supervise(&d)
	return d
}

func failOver(s *admin.Snapshot, loss predict.Loss, at time.Time) {
	for i := range s.Topics {
		t := s.Topics[i].Open()
		for j := range t.Partitions {
			p := &t.Partitions[j]
			p.Leader = loss.Effect(t, p).Leader
			p.ChangedAt = at
			if !p.Offline() {
				p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return slices.Contains(loss.Brokers, id) })
			}
		}
		s.Topics[i] = t
	}
	s.Count()
}

func showUnshifted(m *tui.Model, d contract.Data) {
	for _, msg := range []tea.Msg{
		backend.StatusMsg(*d.Status),
		tui.SnapshotMsg{Snapshot: d.Snapshot},
		tui.EventsMsg(d.Events),
	} {
		m.Update(msg)
	}
}

func TestGoldenDeadRack(t *testing.T) {
	d := deadRack()
	golden(t, "overview-rack", "", func(c *console) { showUnshifted(c.model, d) })
}

func TestAStateOpensItsPartitions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		showUnshifted(c.model, deadRack())
		c.sees("so far on 43 of 10,000 partitions", "the only replica is on a broker of rack c", "0 leaders (-3,333)")
		for _, code := range []rune{tea.KeyRight, tea.KeyDown, tea.KeyEnter} {
			c.send(tea.KeyPressMsg{Code: code})
		}
		c.sees("Partitions[43]", "ledger/0", "below min ISR")
	})
}

// BenchmarkDeadRack measures the messages during a failover of 10,000 partitions, each until its frame is drawn. A key waits for at most
// one other message.
func BenchmarkDeadRack(b *testing.B) {
	d := deadRack()
	for name, msg := range map[string]tea.Msg{
		"key": tea.KeyPressMsg{Code: 'j', Text: "j"}, "snapshot": tui.SnapshotMsg{Snapshot: d.Snapshot},
		"events": tui.EventsMsg(d.Events[:1]),
	} {
		b.Run(name, func(b *testing.B) {
			m := tui.New(tui.Config{Theme: themes.Dark})
			m.Update(tea.WindowSizeMsg{Width: 200, Height: 55})
			d.Snapshot.Judgement.At = d.Now
			showUnshifted(m, d)
			begun := processorTime()
			for b.Loop() {
				m.Update(msg)
				m.Draw()
			}
			b.ReportMetric(float64(processorTime()-begun)/float64(b.N)/1e6, "cpu-ms/op")
		})
	}
}
