package clone

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/cluster"
	"kdrill/cluster/measure"
)

// shop has a broker that is down, a leader that is not preferred, an offline partition and a group that is behind.
func shop() *admin.Snapshot {
	at := time.Date(2026, 3, 1, 3, 12, 0, 0, time.UTC)
	disk := []admin.LogDir{{Total: 100e9, Usable: 40e9}}
	return &admin.Snapshot{
		At: at, GroupsAt: at, Mode: admin.ModeKRaft, Features: []admin.Feature{{Name: "metadata.version", Level: 21}},
		Coordinators: []admin.Coordinator{{ID: 0, Role: "leader"}, {ID: 206, Role: "follower", Address: "private:9093"}},
		Brokers: []admin.Broker{
			{ID: 0, Host: "private", Rack: "a", Registered: true, Dirs: disk}, {ID: 101, Rack: "b", Registered: true, Dirs: disk},
		},
		Topics: []*admin.Topic{
			{Name: "__consumer_offsets", Internal: true, MinISR: 2, Partitions: []admin.Partition{{Replicas: []int32{0}, Size: 1e9}}},
			{Name: "lost", MinISR: 1, Partitions: []admin.Partition{{Leader: -1, Replicas: []int32{205}, Size: -1}}},
			{Name: "orders", MinISR: 2, Partitions: []admin.Partition{
				{Leader: 101, Replicas: []int32{0, 101}, Size: 35e9, Start: 100, End: 500},
				{ID: 1, Leader: 0, Replicas: []int32{0, 101, 205}, Size: 10e9},
			}},
		},
		Groups: []admin.Group{{ID: "billing", Partitions: []admin.GroupLag{
			{Topic: "orders", Committed: 400, Lag: 100}, {Topic: "orders", Partition: 9}, {Topic: "deleted"},
		}}},
		ConfigSets: []configset.ConfigSet{
			{ConfigOwner: configset.ConfigOwner{Name: "broker-0"}, Values: map[string]string{
				minISR: "2", "listeners": "private:9092", "num.partitions": "1\nlog.dirs=private", "replica.lag.time.max.ms": "12000",
			}},
			{ConfigOwner: configset.ConfigOwner{Name: "orders", IsTopic: true}, Values: map[string]string{
				uncleanElection: "true", "x": "private",
			}},
		},
	}
}

func mustShape(t *testing.T, s *admin.Snapshot, o Options) *Shape {
	t.Helper()
	shape, err := ShapeOf(s, o)
	if err != nil {
		t.Fatal(err)
	}
	return shape
}

func expect[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func TestShapeOf(t *testing.T) {
	original := shop()
	s := mustShape(t, original, Options{Bytes: 100e6})
	orders := s.Topics[2]
	expect(t, "the snapshot", original, shop())
	expect(t, "down", s.Down, []int32{205})
	expect(t, "first replicas", orders.firstReplicas(), [][]int32{{101, 0}, {0, 101}})
	expect(t, "bytes", orders.Partitions[0].Bytes, 35e6)
	expect(t, "MB of a disk", s.Brokers[0].Disk/1e6, 85)
	expect(t, "an unknown disk", s.Brokers[2].Disk, 0)
	expect(t, "offsets", s.Groups[0].Offsets, map[admin.TopicPartition]int64{{Topic: "orders"}: 26250})
	expect(t, "configs of orders", orders.Configs, map[string]string{uncleanElection: "true"})
	expect(t, "configs of lost", s.Topics[1].Configs, map[string]string{minISR: "1"})
	expect(t, "ELR", s.ELR, 0)
	expect(t, "private values", strings.Contains(fmt.Sprintf("%#v", s), "private"), false)
	configs := map[string]string{minISR: "2", autoRebalance: "false", "offsets.topic.num.partitions": "1", "replica.lag.time.max.ms": ""}
	for name, want := range configs {
		expect(t, name, s.Configs[name], want)
	}
	for _, note := range []string{"sizes are unknown: lost/0", "they are down: broker-205", "not read: broker-101."} {
		expect(t, note, strings.Contains(strings.Join(s.Notes(), "\n"), note), true)
	}
}

func TestOptions(t *testing.T) {
	s := mustShape(t, shop(), Options{Topics: []string{"l*"}, Quorum: 1, Timeouts: true})
	expect(t, "summary", s.Summary(), "2 topics with 2 partitions, 0 groups, 0 B of generated records")
	expect(t, "quorum", s.Quorum, []Voter{{ID: 306}})
	expect(t, "timeout", s.Configs["replica.lag.time.max.ms"], "12000")
	expect(t, "enough memory", s.Fits(1<<30), nil)
	expect(t, "advice", strings.Contains(fmt.Sprint(s.Fits(4*memoryPerNode)), "--topics"), true)
}

func TestZooKeeperNodesAreCounted(t *testing.T) {
	for connect, want := range map[string]int{"a:2181/kafka": 1, "a:1,b:1,c:1,d:1,e:1": 5, "#12ab": defaultQuorumSize} {
		original := shop()
		original.Mode, original.Coordinators = admin.ModeZooKeeper, nil
		original.ConfigSets[0].Values[zookeeperConnect] = connect
		s := mustShape(t, original, Options{})
		expect(t, connect, len(s.Quorum), want)
		expect(t, zookeeperConnect, s.Configs[zookeeperConnect], "")
	}
}

func TestApply(t *testing.T) {
	spec := cluster.NewKRaftSpec("copy", 3, 3, cluster.Brisk)
	spec.Engine = cluster.Embedded
	spec.Settings = cluster.Settings{"broker": {minISR: "3"}}
	mustShape(t, shop(), Options{Name: "shop"}).Apply(&spec, t.TempDir())
	spec.AddBroker()
	spec.PlacePorts(9092)
	expect(t, "check", spec.Check(), nil)
	ports := map[string][]int{}
	for _, n := range spec.Nodes {
		ports[n.Name] = n.Listens()
	}
	expect(t, "ports", ports, map[string][]int{
		"broker-0": {9092, 19065}, "broker-101": {9093}, "broker-205": {9094}, "broker-207": {9095}, "controller-206": {19066},
	})
	expect(t, "the user's setting", spec.SettingsOf(spec.Nodes[0])[minISR], "3")
	expect(t, "rack", spec.SettingsOf(spec.Nodes[1])["broker.rack"], "b")
}

func TestTraffic(t *testing.T) {
	original := shop()
	expect(t, "clients of an idle cluster", len(mustShape(t, original, Options{Traffic: true}).Clients), 0)
	original.Topics[0].Partitions[0].PerSecond = 50
	original.Topics[2].Partitions[0].PerSecond = 9000
	original.Topics[2].Partitions[1].PerSecond = 1000
	for _, id := range strings.Split("two\nlines a b c d e f g h ninth", " ") {
		original.Groups = append(original.Groups, admin.Group{ID: id, PerSecond: 1, Partitions: original.Groups[0].Partitions})
	}
	expect(t, "clients without the option", len(mustShape(t, original, Options{}).Clients), 0)
	s := mustShape(t, original, Options{Traffic: true, Bytes: 100e6})
	orders := []string{"orders"}
	expect(t, "clients", s.Clients[:2], []measure.Client{
		{Name: "writer", Produce: orders, Rate: mostRate, Weights: [][]float64{{9000, 1000}}},
		{Name: "reader-a", Consume: orders, Group: "a", KeepsGroup: true},
	})
	for _, note := range []string{"rates are unknown: lost/0.", "get one: ninth.", "disk of broker-0 in about 27 min"} {
		expect(t, note, strings.Contains(strings.Join(s.Notes(), "\n"), note), true)
	}
}

func TestLastLeadersDieLast(t *testing.T) {
	offline := func(last, other int32) Partition {
		return Partition{Leader: -1, FirstLeader: last, Replicas: []int32{other, last}}
	}
	s := Shape{Down: []int32{1, 2, 3}, Topics: []Topic{{Partitions: []Partition{offline(2, 3), offline(2, 3), offline(1, 2)}}}}
	s.orderDeaths()
	expect(t, "order", s.Down, []int32{3, 2, 1})
}

func TestTooLargeCopiesAreRefused(t *testing.T) {
	for want, s := range map[string]Shape{
		"at most 100":  {Brokers: make([]Broker, 101)},
		"lower --data": {Topics: []Topic{{Partitions: []Partition{{Replicas: []int32{1, 2}, Bytes: 1e18}}}}},
	} {
		expect(t, want, strings.Contains(fmt.Sprint(s.FitsHere(t.TempDir()+"/not/yet")), want), true)
	}
}

func TestContainerMemory(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	for want, cgroup := range map[int64]fstest.MapFS{
		700:           {"memory.max": file("1000\n"), "memory.stat": file("anon 300\nfile 600\n")},
		800:           {"memory/memory.limit_in_bytes": file("1000\n"), "memory/memory.stat": file("rss 1\ntotal_rss 200\n")},
		math.MaxInt64: {"memory.max": file("max\n")},
	} {
		expect(t, "free", containerMemory(cgroup), want)
	}
}

func TestCleanShutdowns(t *testing.T) {
	original := shop()
	original.Features = append(original.Features, admin.Feature{Name: elrFeature, Level: 1})
	assumesCrash := func(o Options) bool {
		return strings.Contains(fmt.Sprint(mustShape(t, original, o).Notes()), "Assumed to have crashed")
	}
	expect(t, "the note", assumesCrash(Options{}), true)
	expect(t, "the note with --stopped", assumesCrash(Options{Stopped: []int32{205}}), false)
	_, err := ShapeOf(original, Options{Stopped: []int32{101}})
	expect(t, "a running broker is refused", err != nil, true)
}

func TestLargeCopiesFetchLessOften(t *testing.T) {
	for _, test := range []struct {
		fetchers            int32
		givenLag, wait, lag string
	}{{12, "", "", ""}, {870, "", "1500", ""}, {9900, "", "10000", "20000"}, {9900, "4000", "2000", ""}} {
		var p Partition
		for id := range test.fetchers + 1 {
			p.Replicas = append(p.Replicas, id)
		}
		s := Shape{Topics: []Topic{{Partitions: []Partition{p}}}, Configs: map[string]string{replicaLag: test.givenLag}}
		configs := s.pace(new(cluster.NewSpec("copy", 1, 1, cluster.Brisk)))
		expect(t, fmt.Sprint(test), []string{configs[fetchWait], configs[replicaLag]}, []string{test.wait, test.lag})
	}
}

func TestTheSessionsOfALargeKRaftCopyOutlastABusyController(t *testing.T) {
	var p Partition
	for id := range int32(9900) {
		p.Replicas = append(p.Replicas, id)
	}
	s := Shape{Mode: cluster.KRaft, Topics: []Topic{{Partitions: []Partition{p}}}}
	configs := s.pace(new(cluster.NewKRaftSpec("copy", 1, 1, cluster.Brisk)))
	expect(t, "heartbeat", configs["broker.heartbeat.interval.ms"], "5000")
	expect(t, "note", strings.Contains(fmt.Sprint(s.Notes()), cluster.KRaftSession.Key+"=40000"), true)
}

func TestTheQuorumKeepsItsRacks(t *testing.T) {
	const warning = "The racks of the quorum are not known"
	original := shop()
	notes := func(s *Shape) string { return strings.Join(s.Notes(), "\n") }
	original.Coordinators[1].Address = "elsewhere:9093"
	expect(t, "a warning", strings.Contains(notes(mustShape(t, original, Options{})), warning), true)

	original.Brokers[1].Host = "elsewhere"
	shape := mustShape(t, original, Options{})
	expect(t, "a warning", strings.Contains(notes(shape), warning), false)
	spec := cluster.NewKRaftSpec("copy", 3, 3, cluster.Brisk)
	spec.Settings = cluster.Settings{}
	shape.Apply(&spec, t.TempDir())
	expect(t, "the rack of controller-206", spec.Role(cluster.Controller)[0].Rack, "b")
}

func TestGroupsWithoutACoordinatorAreMissed(t *testing.T) {
	const warning = "Groups may be missing, because no broker leads 1 partition of __consumer_offsets."
	for leader, isMissed := range map[int32]bool{0: false, -1: true} {
		original := shop()
		original.Topics[0].Partitions[0].Leader = leader
		notes := strings.Join(mustShape(t, original, Options{}).Notes(), "\n")
		expect(t, warning, strings.Contains(notes, warning), isMissed)
	}
}
