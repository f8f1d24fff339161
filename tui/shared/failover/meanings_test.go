package failover_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// scene is a cluster of five brokers with the topic orders, after a fault.
type scene struct {
	*admin.Snapshot
	orders  *admin.Topic
	fault   uitest.Course
	spans   failure.Spans
	missing []admin.Missing
}

// newScene gives all partitions the same replicas, of which the first ones are in sync. Its fault has hit broker-5, which has none.
func newScene(partitions, replicas, inSync, minISR int) *scene {
	s := &scene{Snapshot: uitest.Snapshot(), orders: uitest.Topic("orders", partitions, 3, false), fault: uitest.Killed()}
	for id := int32(4); id <= 5; id++ {
		b := s.Brokers[0]
		b.ID = id
		s.Brokers = append(s.Brokers, b)
	}
	all := []int32{1, 2, 3, 4}
	for i := range s.orders.Partitions {
		p := &s.orders.Partitions[i]
		p.Leader, p.Replicas, p.ISR = 1, all[:replicas], all[:inSync]
	}
	s.orders.MinISR, s.Topics = minISR, []*admin.Topic{s.orders}
	s.fault.Event.Subject, s.fault.Led = "broker-5", 0
	return s
}

func (s *scene) with(change func(*scene)) *scene {
	change(s)
	return s
}

func (s *scene) addSpan(subject failure.Subject, state failure.State, nodes ...string) {
	s.spans = append(s.spans, failure.Span{Subject: subject, State: state, From: failure.At(s.fault.Event.At), Nodes: nodes})
}

// describe returns the meaning for the cluster, the danger, and the meaning for the first partition.
func (s *scene) describe() (text string) {
	s.Count()
	d := uitest.Empty()
	d.SetSnapshot(s.Without(s.missing...))
	uitest.Show(&d, uitest.With(uitest.Failure(s.Snapshot, s.fault), s.spans...))
	for _, line := range linesOf(&d) {
		if line[1] != "" {
			text += fmt.Sprintf("  %-10s %s\n", line[0], line[1])
		}
	}
	return text
}

func linesOf(d *contract.Data) [][2]string {
	topic := d.Snapshot.Topics[len(d.Snapshot.Topics)-1]
	return [][2]string{
		{"cluster", d.Facts.Meaning.Line().String()},
		{"danger", d.Facts.Danger.Line().String()},
		{"partition", d.Facts.MeaningFor(topic, &topic.Partitions[0]).Line().String()},
	}
}

func offline(s *scene) {
	s.Brokers[0].Registered = false
	for i := range s.orders.Partitions {
		s.orders.Partitions[i].Leader = -1
	}
}

// withOffsets leaves the first partition one replica, and adds an internal topic like orders.
func withOffsets(s *scene) {
	s.orders.Partitions[0].Replicas = []int32{1}
	offsets := uitest.Topic(admin.OffsetsTopic, 3, 3, false)
	offsets.Internal, offsets.MinISR, offsets.Partitions = true, 1, slices.Clone(s.orders.Partitions)
	s.Topics = append(s.Topics, offsets)
	slices.SortFunc(s.Topics, func(a, b *admin.Topic) int { return admin.ByName(a, b.Name) })
}

func cutOff(s *scene) { s.Brokers[0].Registered = false }

func leaderDies(s *scene) { s.missing = []admin.Missing{{ID: 1, Broker: true}} }

func producersWait(n int) func(*scene) {
	return func(s *scene) {
		for i := range n {
			at := waits.Partition{Topic: "orders", Number: int32(i)}
			s.spans = append(s.spans, failure.OfWait(waits.Wait{Client: "shop", Does: waits.Write, Partition: at, From: s.At, Open: true}))
		}
	}
}

func consumerDies(s *scene) {
	s.fault = uitest.CourseOf(admin.Event{At: s.fault.Event.At, Subject: "billing-1", Detail: admin.Faulted{Verb: string(cluster.Kill)}})
	s.fault.Group = "billing"
}

func partitionIsUnread(s *scene) {
	consumerDies(s)
	s.addSpan(failure.Subject{Name: "billing", Scope: "billing-1"}, failure.NoReader, "billing-1")
}

func followerIsIdle(s *scene) {
	s.fault = uitest.CourseOf(admin.Event{
		At: s.fault.Event.At, Subject: "broker-2", Detail: admin.Faulted{Verb: string(cluster.PauseReplication)},
	})
	s.addSpan(failure.Subject{Name: "broker-2"}, failure.NothingToFetch)
}

type namedScene struct {
	name string
	*scene
}

func scenes() []namedScene {
	calm := func(change func(*scene)) *scene { return newScene(3, 3, 3, 2).with(change) }
	all := []namedScene{
		{"all replicas in sync", newScene(3, 3, 3, 2)},
		{"a replica to spare", newScene(3, 4, 3, 2)},
		{"1 replica out of sync", newScene(3, 3, 2, 2)},
		{"2 replicas out of sync", newScene(3, 3, 1, 1)},
		{"3 replicas out of sync", newScene(3, 4, 1, 1)},
		{"2 replicas in sync, min ISR 3", newScene(1, 3, 2, 3)},
		{"3 replicas in sync, min ISR 4", newScene(1, 4, 3, 4)},
		{"a broker hangs", newScene(3, 3, 2, 2).with(func(s *scene) { s.fault.Event.Detail = admin.Faulted{Verb: "pause"} })},
		{"a broker without replicas is down", calm(func(s *scene) { s.Brokers[4].Registered, s.Brokers[4].Error = false, "refused" })},
		{"a broker without replicas is cut off", calm(func(s *scene) { s.Brokers[4].Registered = false })},
		{"a disk is full", calm(func(s *scene) { s.fault.Event.Detail = admin.Faulted{Verb: "fill"} })},
		{"the replicas are unknown", calm(func(s *scene) { s.orders.Partitions[0].Replicas, s.orders.Partitions[0].ISR = nil, nil })},
		{"a paused follower has all records", calm(followerIsIdle)},
		{"no broker answers", calm(func(s *scene) { s.Problem = "connection refused" })},
		{"a ZooKeeper node is down", calm(func(s *scene) { s.missing = []admin.Missing{{ID: -1, Address: "127.0.0.1:2181"}} })},
		{"no quorum", calm(func(s *scene) {
			s.missing = []admin.Missing{{ID: -1, Address: "127.0.0.1:2181"}, {ID: -1, Address: "127.0.0.1:2182"}}
		})},
		{"a consumer is dead", calm(partitionIsUnread)},
		{"its session has ended", calm(partitionIsUnread).with(func(s *scene) { s.fault.Gone = time.Second })},
		{"it was the last member", calm(partitionIsUnread).with(func(s *scene) { s.Groups[0].Members = nil })},
		{"its group has rebalanced", calm(consumerDies)},
		{"an internal topic fails", newScene(12, 3, 1, 2).with(func(s *scene) {
			s.orders.Name, s.orders.Internal = "__consumer_offsets", true
		})},
		{"offline for two reasons, also in an internal topic", newScene(3, 3, 1, 1).with(offline).with(withOffsets).with(leaderDies)},
		{"offline with a running replica", newScene(1, 3, 1, 1).with(offline).with(func(s *scene) { s.Brokers[0].Registered = true })},
	}
	for _, n := range []int{1, 2, 1200} {
		all = append(all,
			namedScene{fmt.Sprint(n, " below min ISR"), newScene(n, 3, 1, 2)},
			namedScene{fmt.Sprint(n, " offline"), newScene(n, 3, 1, 1).with(offline).with(leaderDies)},
			namedScene{fmt.Sprint(n, " with a dead leader"), newScene(n, 3, 3, 2).with(leaderDies)},
			namedScene{fmt.Sprint(n, " with a cut-off leader"), newScene(n, 3, 3, 2).with(cutOff)},
			namedScene{fmt.Sprint(n, " with a waiting producer"), newScene(n, 3, 3, 2).with(producersWait(n))},
		)
	}
	return all
}

func TestGoldenMeanings(t *testing.T) {
	const path = "testdata/meanings.txt"
	var all []string
	for _, s := range scenes() {
		all = append(all, s.name+"\n"+s.describe())
	}
	got := strings.Join(all, "\n")

	if flag.Lookup("update").Value.String() == "true" {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || got != string(want) {
		t.Errorf("%s differs (%v), -update accepts it:\n%s", path, err, got)
	}
}
