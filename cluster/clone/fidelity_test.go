package clone

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/admin/values/configset"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
)

// zoned is healthy and fully readable. It has a broker in each rack, and three controllers whose racks are unknown.
func zoned(racks ...string) *admin.Snapshot {
	s := &admin.Snapshot{Mode: admin.ModeKRaft, Features: []admin.Feature{{Name: quorumFeature, Level: 1}}}
	s.ConfigSets = []configset.ConfigSet{
		{ConfigOwner: configset.ConfigOwner{Name: "orders", IsTopic: true}},
		{ConfigOwner: configset.ConfigOwner{Name: configset.AllBrokers}, Values: map[string]string{}},
	}
	for i, rack := range racks {
		id := int32(i + 1)
		s.Brokers = append(s.Brokers, admin.Broker{ID: id, Host: fmt.Sprint("kafka", id), Rack: rack, Registered: true})
		s.Coordinators = append(s.Coordinators, admin.Coordinator{ID: 100 + id, Role: "follower", Address: fmt.Sprintf("meta%d:9093", id)})
		s.ConfigSets = append(s.ConfigSets, configset.ConfigSet{
			ConfigOwner: configset.ConfigOwner{Name: admin.NodeName(id)}, Values: map[string]string{minISR: "2"}, HasLayers: true,
		})
	}
	all := []int32{1, 2, 3}
	s.Topics = []*admin.Topic{{Name: "orders", MinISR: 2, Partitions: []admin.Partition{{Leader: 1, Replicas: all, ISR: all}}}}
	return s
}

func effectsOn(s *Shape, c fidelity.Case, accepted ...fidelity.Kind) string {
	var words []string
	for _, j := range new(s.Record()).Judge(c, accepted) {
		words = append(words, fmt.Sprint(j.Kind, " ", j.Effect))
	}
	return strings.Join(words, ", ")
}

func TestDifferencesDecideOnlyTheirCases(t *testing.T) {
	rackDies := fidelity.Case{JudgesPartitions: true, HasFault: true, Racks: 1}
	inTwoRacks := func(s *admin.Snapshot) { s.Brokers[2].Rack = "a" }
	counted := func(replicas int) func(*admin.Snapshot) {
		return func(s *admin.Snapshot) {
			s.Hidden = []string{admin.HiddenTopics}
			for i := range s.Brokers {
				s.Brokers[i].Dirs, s.Brokers[i].Volume = []admin.LogDir{{}}, admin.Volume{Total: 1, Replicas: replicas}
			}
		}
	}
	for name, test := range map[string]struct {
		change  func(*admin.Snapshot)
		options Options
		played  fidelity.Case
		want    string
	}{
		"a broker":           {played: brokerDies},
		"three racks":        {played: rackDies, want: "quorum-racks assumed"},
		"two of three racks": {played: fidelity.Case{Racks: 2}, want: "quorum-racks inconclusive"},
		"two racks":          {change: inTwoRacks, played: rackDies, want: "quorum-racks inconclusive"},
		"a broker of these":  {change: inTwoRacks, played: brokerDies},
		"named racks":        {change: inTwoRacks, options: Options{QuorumRacks: []string{"a", "b", NoRack}}, played: rackDies},
		"a dead voter": {
			change: func(s *admin.Snapshot) { s.Coordinators[0].Role = "" }, played: rackDies,
			want: "quorum-racks inconclusive",
		},
		"a hidden quorum": {
			change: func(s *admin.Snapshot) { s.Coordinators = nil }, played: brokerDies,
			want: "hidden-quorum inconclusive",
		},
		"a voter beside unnamed ones": {
			change: func(s *admin.Snapshot) { s.Unread = map[string]string{unreadVoters: "5, and 3"} },
			played: fidelity.Case{HasFault: true, Voters: 1}, want: "quorum-members inconclusive",
		},
		"a broker beside unnamed voters": {
			change: func(s *admin.Snapshot) { s.Unread = map[string]string{unreadVoters: "5, and 3"} }, played: brokerDies,
		},
		"hidden topics":       {change: counted(2), played: brokerDies, want: "hidden-topics inconclusive"},
		"only own clients":    {change: counted(2), played: fidelity.Case{HasFault: true}},
		"no further replicas": {change: counted(1), played: brokerDies},
		"changed configs": {
			played: fidelity.Case{Configs: []string{minISR, "retention.ms", "max.message.bytes"}},
			want:   "client-configs inconclusive, other-configs assumed",
		},
		"a broker's configs": {
			change: func(s *admin.Snapshot) { s.ConfigSets = s.ConfigSets[:4] }, played: brokerDies, want: "unread-configs inconclusive",
		},
		"an older recording": {
			change: func(s *admin.Snapshot) { s.ConfigSets[2].HasLayers = false }, played: fidelity.Case{AltersConfigs: true},
			want: "config-layers inconclusive",
		},
		"unclean elections": {
			change: func(s *admin.Snapshot) { s.ConfigSets[2].Values[uncleanElection] = "true" }, played: brokerDies,
			want: "controller-configs inconclusive",
		},
	} {
		original := zoned("a", "b", "c")
		if test.change != nil {
			test.change(original)
		}
		expect(t, name, effectsOn(mustShape(t, original, test.options), test.played), test.want)
	}
	expect(t, "accepted", effectsOn(mustShape(t, zoned("a", "b", "a"), Options{}), rackDies, fidelity.QuorumRacks), "quorum-racks accepted")
	unread := zoned("a", "b", "c")
	unread.Coordinators = nil
	expect(t, "the size of an unread quorum", len(mustShape(t, unread, Options{QuorumRacks: []string{"b"}}).Quorum), 1)
	for _, racks := range [][]string{{"a", "b"}, {"a", "b", "C"}} {
		_, err := ShapeOf(zoned("a", "b", "c"), Options{QuorumRacks: racks})
		expect(t, fmt.Sprint(racks, " is refused"), err != nil, true)
	}
}

func TestConfigsStayInTheirLayers(t *testing.T) {
	original := zoned("a", "b", "c")
	original.ConfigSets[1].Values[minISR] = "1"
	original.ConfigSets[4].Values[minISR] = "3"
	original.ConfigSets[4].Replaced = map[string]string{minISR: ""}
	original.Topics[0].MinISR = 3 // broker-3 has answered
	s := mustShape(t, original, Options{})
	layers := []string{
		s.Topics[0].Configs[minISR], s.Brokers[2].Dynamic[minISR], s.Defaults[minISR], s.Brokers[2].Configs[minISR],
		s.Configs[minISR],
	}
	expect(t, "layers", layers, []string{"", "3", "1", "1", "2"})
	expect(t, "preferred elections", s.Configs["leader.imbalance.check.interval.seconds"], "300")
	orders := admin.TopicPartition{Topic: "orders"}
	record := s.Record()
	expect(t, "broker-2 leads", record.Predict([]string{"broker-1"}, nil), fidelity.Prediction{})
	expect(t, "broker-3 leads", record.Predict([]string{"broker-1", "broker-2"}, nil)[orders], predict.StopsWrites)
	expect(t, "no quorum", record.Predict([]string{"broker-1", "controller-101", "controller-102"}, nil)[orders], predict.GoesOffline)

	s = mustShape(t, original, Options{Settings: cluster.Settings{"broker": {minISR: "2"}}})
	expect(t, "with --set", distinct(s.inherited(minISR)), []string{"2"})
	expect(t, "a prediction with --set", new(s.Record()).Predict([]string{"broker-1"}, nil), nil)
}

func TestWeaknessesAndHostsAreCopied(t *testing.T) {
	original := zoned("a", "a", "b")
	original.Features[0].Level = 0
	original.Brokers[1].Host = "kafka1"
	original.Coordinators[2].Address = "kafka3:9093"
	original.Coordinators[0].Role = ""
	p := &original.Topics[0].Partitions[0]
	p.ISR, p.OfflineReplicas = []int32{1}, []int32{3}
	s := mustShape(t, original, Options{})
	expect(t, "lagging", s.lagging(true), map[int32]map[string][]int32{2: {"orders": {0}}})
	expect(t, "failed directories", s.FailedDirs, []int32{3})
	expect(t, "the dead controller", s.Quorum[0].IsDown, true)
	spec := cluster.NewKRaftSpec("copy", 3, 3, cluster.Brisk)
	spec.Settings = cluster.Settings{}
	s.Apply(&spec, t.TempDir())
	hosts := map[string]string{}
	for _, n := range cluster.Describe(&spec, "", nil).Nodes {
		hosts[n.Name] = n.Host
	}
	expect(t, "hosts", []string{hosts["broker-1"], hosts["broker-2"], hosts["broker-3"], hosts["controller-103"]},
		[]string{"1", "1", "2", "2"})
	_, err := spec.AddController()
	expect(t, "a static quorum", strings.Contains(fmt.Sprint(err), "static quorum"), true)
}

func TestACordonAndTheRefusalsOfOldBrokersAreCopied(t *testing.T) {
	original := zoned("a", "b", "c")
	original.Brokers[0].Dirs = []admin.LogDir{{Cordoned: true}, {Cordoned: true}}
	original.Brokers[1].Dirs = []admin.LogDir{{Cordoned: true}, {}}
	original.Strict = true
	orders := original.Topics[0]
	orders.Strict = true
	orders.Partitions[0] = admin.Partition{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}}
	s := mustShape(t, original, Options{})
	expect(t, "cordoned", []bool{s.Brokers[0].IsCordoned, s.Brokers[1].IsCordoned, s.Brokers[2].IsCordoned}, []bool{true, false, false})
	expect(t, "the note", strings.Contains(fmt.Sprint(s.Notes()), "Kafka before 3.7 refuses acks=all"), true)
}

var describedTexts = map[string]string{
	"Kafka 2.2": "Topic:orders\tPartitionCount:2\tReplicationFactor:2\tConfigs:cleanup.policy=compact,delete,min.insync.replicas=2\n" +
		"\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1\n\tTopic: orders\tPartition: 1\tLeader: " +
		"-1\tReplicas: 2,3\tIsr: 3\n",
	"Kafka 3, from a chat": "> $ kafka-topics.sh --describe\r\n> Topic: orders TopicId: ab-c PartitionCount: 2 ReplicationFactor: 2 " +
		"Configs: min.insync.replicas=2,cleanup.policy=compact,delete\r\n>  Topic:\u00a0orders  Partition: 1  Leader: none  " +
		"Replicas: 2,3  Isr: 3\r\n" +
		">  Topic: orders  Partition: 0  Leader: 1  Replicas: 1,2  Isr:\r\n1\r\n[2026-01-01 10:00:00] WARN Topic: lost (kafka.admin)\r\n",
	"Kafka 4, in one line": "Topic: orders PartitionCount: 2 Configs: cleanup.policy=compact,delete,min.insync.replicas=2 " +
		"Topic: orders Partition: 0 " +
		"Leader: 1 Replicas: 1,2 Isr: 1 Elr: 2 LastKnownElr: Topic: orders Partition: 1 Leader: none Replicas: 2,3 Isr: 3 " +
		"Elr: LastKnownElr: 3",
}

func TestDescribedTexts(t *testing.T) {
	for name, text := range describedTexts {
		original, lacks, err := ReadDescribed(text, time.Now())
		if err != nil {
			t.Fatal(name, err)
		}
		s := mustShape(t, original, Options{IsFromText: true, Differences: lacks})
		expect(t, name, s.Topics[0].Configs, map[string]string{minISR: "2", "cleanup.policy": "compact,delete"})
		expect(t, name, fmt.Sprint(s.Topics[0].Partitions[0].ISR, s.Topics[0].Partitions[1].FirstLeader, s.Down), "[1] 3 [2 3]")
		expect(t, name, s.ELR == 1, strings.Contains(text, "Elr"))
		expect(t, name, effectsOn(s, fidelity.Case{Racks: 1}), "broker-racks inconclusive")
	}
}

func TestDamagedTexts(t *testing.T) {
	const row = "Topic: a Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1,2\n"
	for text, want := range map[string]string{
		"orders\npayments\n":                          ErrNoDescription.Error(),
		"Topic: a PartitionCount: 2\n" + row:          "a lacks partitions",
		row + strings.Replace(row, ": 1 ", ": 2 ", 1): "appears twice",
		strings.Replace(row, "1,2", "1,1", 1):         "wrong number 1",
		strings.Replace(row, "1,2", "2,3", 1):         "outside of its replicas",
		row:                                           "unread-configs inconclusive",
		row + "Topic: b Partition: 0 Leader: 1 Repl":  "hidden-topics inconclusive",
	} {
		original, lacks, err := ReadDescribed(text, time.Now())
		if err == nil {
			s := mustShape(t, original, Options{IsFromText: true, Differences: lacks})
			err = errors.New(effectsOn(s, fidelity.Case{JudgesPartitions: true}))
		}
		expect(t, want+" in "+err.Error(), strings.Contains(err.Error(), want), true)
	}
}

func FuzzReadDescribed(f *testing.F) {
	for _, text := range describedTexts {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		original, _, err := ReadDescribed(text, time.Now())
		if err != nil {
			return
		}
		s, err := ShapeOf(original, Options{IsFromText: true})
		for _, topic := range cmp.Or(s, &Shape{}).Topics {
			expect(t, fmt.Sprint("the partitions of ", topic.Name, err), len(topic.firstReplicas()), len(topic.Partitions))
		}
	})
}
