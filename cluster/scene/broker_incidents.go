package scene

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/admin"
)

// smallDisk is the size of a volume that a scene can fill.
const smallDisk = 400_000_000

func threeBrokers() *Cluster { return &Cluster{Brokers: 3} }

// linkedBrokers returns a cluster whose connections can be disturbed. Its leaders drop a follower after 10 s instead of 30 s.
func linkedBrokers() *Cluster {
	return &Cluster{Brokers: 3, Links: true, Settings: []string{"broker.replica.lag.time.max.ms=10000"}}
}

func heal(s *Stage) { s.run("heal") }

// brokerIncidents returns the incidents of brokers and replication.
func brokerIncidents() []Scene {
	const lostForGood = "The records cannot be restored: the orders must be sent again from their source. "
	return []Scene{
		{
			Name: "unclean-election", Incident: 1, Twin: "clean-election", About: "an unclean election loses acknowledged records",
			Cluster: threeBrokers(), Change: electUnclean,
			Want: Want{Kind: admin.Truncated, Subject: TheTopic, Urgency: Urgent, NeedsHistory: true},
			Demo: &Demo{
				Symptom: "all brokers run again after an outage, but confirmed orders are missing", Brokers: 3, Undo: heal,
				Repair: "broker-3 was elected while it was out of sync. " + lostForGood + "Next time, wait for a broker that was in sync",
			},
		},
		{
			Name: "empty-disk", Incident: 2, Twin: "topic-recreated", About: "the last replica in sync returns with an empty disk",
			Cluster: threeBrokers(), Change: loseLastReplica,
			Want: Want{Kind: admin.Truncated, Subject: TheTopic, Urgency: Urgent},
			Demo: &Demo{
				Symptom: "a disk was replaced, and old orders are missing", Brokers: 3, Undo: heal,
				Repair: "broker-1 was the last replica in sync of shop.orders/0, and returned without its data. " + lostForGood +
					"Run kdrill start payments-1, and prevent it with three replicas and min.insync.replicas=2",
			},
		},
		{
			Name: "isolated-leader", Incident: 13, Twin: "rolling-restart", About: "a leader is cut off from its followers",
			Cluster: linkedBrokers(),
			Change: func(s *Stage) {
				s.run("cut", "broker-1", "broker-2", "broker-3", "--yes")
				s.awaitShrunk(1)
			},
			Want: Want{Kind: admin.Isolated, Subject: "broker-1", Urgency: Urgent, Alone: true},
			Demo: &Demo{
				Symptom: "all brokers run, but a third of the orders are refused", Brokers: 3, Undo: heal,
				Repair: "broker-1 cannot reach the other brokers. kdrill stop broker-1 does not help, because only it is in sync. " +
					"Restore its network: kdrill heal",
			},
		},
		{
			Name: "flapping-follower", Incident: 14, Twin: "rolling-restart", About: "a follower drops out of the ISR again and again",
			Cluster: &Cluster{Brokers: 3, Links: true, Settings: []string{"broker.replica.lag.time.max.ms=6000"}}, Change: flap,
			Want: Want{Kind: admin.Flapping, Subject: "broker-3"},
		},
		{
			Name: "slow-broker", Incident: 15, Twin: "far-broker", About: "one broker is slow, and stays in sync",
			Cluster: linkedBrokers(),
			Change:  func(s *Stage) { s.run("slow", "broker-2", "brokers", "800ms", "--yes") },
			Want:    Want{Kind: admin.Slow, Subject: "broker-2", Alone: true},
			Demo: &Demo{
				Symptom: "every order takes seconds, although all replicas are in sync", Brokers: 3, Undo: heal,
				Repair: "The network of broker-2 is slow, and each write waits for it. Take it out with kdrill stop broker-2, " +
					"or restore its network: kdrill heal",
			},
		},
		{
			Name: "broker-gone", Incident: 16, Twin: "rolling-restart", About: "a broker is down, and a group waits for it",
			Cluster: threeBrokers(), Change: func(s *Stage) { loseOnlyReplica(s, "kill") },
			Want: Want{Kind: admin.Down, Subject: "broker-2", Urgency: Urgent, Alone: true},
			Demo: &Demo{
				Symptom: "some orders are refused", Brokers: 3, Undo: heal,
				Repair: "broker-2 is down, and has the only replica of shop.orders/0. Run kdrill start broker-2, " +
					"then kdrill topic move shop.orders --replication-factor 3",
			},
		},
		{
			Name: "broker-hangs", Incident: 16, Twin: "console-slept", About: "a broker hangs, and a group waits for it",
			Cluster: threeBrokers(), Change: func(s *Stage) { loseOnlyReplica(s, "pause") },
			Want: Want{Kind: admin.Down, Subject: "broker-2", Urgency: Urgent, Alone: true},
		},
		{
			Name: "quorum-lost", Incident: 27, Twin: "rolling-restart", About: "the quorum is lost, and the brokers keep serving",
			Cluster: threeBrokers(), Change: func(s *Stage) { s.run("kill", "coordinator-majority", "--yes") },
			Want: Want{Kind: admin.Unavailable, Subject: "controllers", Urgency: Urgent},
		},
		{
			Name: "disk-fills", Incident: 17, Twin: "steady-disk", About: "a disk is half full, and will be full in a quarter of an hour",
			Cluster: &Cluster{Brokers: 1, DiskSize: smallDisk}, Setup: fillHalfOfDisk,
			Change: func(s *Stage) {
				s.produce(producer{topic: s.named("videos"), perSecond: 2, edit: padded(100_000), options: uncompressed()})
			},
			Want: Want{Kind: admin.Full, Subject: "broker-1", Mention: `\b(in|within) (about )?\d+ ?[smh]|\d[smh] (is )?left`},
		},
		{
			Name: "skewed-leaders", Incident: 26, Twin: "clean-election", About: "a broker leads none of its preferred partitions",
			Cluster: &Cluster{Brokers: 3, Settings: []string{"controller.auto.leader.rebalance.enable=false"}},
			Setup:   startWide, Change: restartSecondBroker,
			Want: Want{Kind: admin.Skewed, Subject: "leaders", Urgency: Risk},
		},
		{
			Name: "two-racks", Incident: 26, Twin: "three-racks", About: "the loss of one rack would stop writes",
			Cluster: &Cluster{Brokers: 3, Racks: 2},
			Want:    Want{Kind: admin.Fragile, Subject: TheTopic + "|cluster", Mention: "rack"},
		},
	}
}

// healthyBrokers returns the healthy scenes of brokers, and of the console's own computer.
func healthyBrokers() []Scene {
	faults := never(admin.Truncated, admin.Isolated, admin.Flapping, admin.Slow, admin.Unavailable)
	return []Scene{
		{
			Name: "rolling-restart", About: "all brokers are restarted, one at a time", Cluster: threeBrokers(), Want: faults,
			Change: func(s *Stage) {
				s.run("restart", "brokers", "--yes")
				s.awaitInSync()
			},
		},
		{
			Name: "clean-election", About: "a broker restarts, and an election returns its leaders", Cluster: threeBrokers(), Want: faults,
			Setup: startWide,
			Change: func(s *Stage) {
				restartSecondBroker(s)
				s.pass(10 * time.Second)
				s.run("elect")
			},
		},
		{
			Name: "throttled-move", About: "a throttled move advances", Cluster: &Cluster{Brokers: 2},
			Want:  never(admin.Unmoved, admin.Throttled),
			Setup: func(s *Stage) { storeSingleCopy(s, 150) },
			Change: func(s *Stage) {
				s.run("topic", "move", s.Topic, "--replication-factor", "2", "--throttle", "200kB", "--wait=false", "--yes")
			},
		},
		{Name: "single-broker", About: "a cluster has one broker", Cluster: &Cluster{Brokers: 1}, Want: never(admin.Fragile)},
		{Name: "three-racks", About: "each broker has its own rack", Cluster: &Cluster{Brokers: 3, Racks: 3}, Want: never(admin.Fragile)},
		{
			Name: "steady-disk", About: "a disk is half full, and stays so", Cluster: &Cluster{Brokers: 1, DiskSize: smallDisk},
			Setup: func(s *Stage) {
				fillHalfOfDisk(s)
				s.createTopic(s.named("frames"), 1, "retention.bytes=2000000", "segment.bytes=2000000", "file.delete.delay.ms=1000")
				s.produce(producer{topic: s.named("frames"), perSecond: 2, edit: padded(100_000), options: uncompressed()})
			},
		},
		{
			Name: "far-broker", About: "one broker is 300 ms away from the console, but not slow", Want: never(admin.Slow, admin.Down),
			Cluster: &Cluster{Brokers: 3, Prepare: func(s *Stage) []string {
				s.delayAccess(s.Bootstrap[1], 150*time.Millisecond)
				return nil
			}},
		},
		{
			Name: "console-slept", About: "the console's computer sleeps for 90 s", Cluster: threeBrokers(),
			Change: func(s *Stage) { s.Suspend(90 * time.Second) },
			Want:   never(admin.Down, admin.Slow, admin.Stuck, admin.Silent),
		},
	}
}

// startWide starts the application on a topic with enough partitions to compare the brokers.
func startWide(s *Stage) {
	s.createTopic(s.Topic, 12)
	s.startClients()
}

// restartSecondBroker leaves broker-2 in sync, but without leaders until the next election.
func restartSecondBroker(s *Stage) {
	s.run("stop", "broker-2", "--yes")
	s.awaitDropped(2)
	s.run("start", "broker-2")
	s.awaitInSync()
}

func electUnclean(s *Stage) {
	s.run("stop", "broker-3", "--yes")
	s.awaitDropped(3)
	s.write(s.Topic, 3000, nil)
	s.pass(15 * time.Second) // an outage takes longer than a poll of a monitor
	s.run("kill", "broker-1", "broker-2", "--yes")
	s.run("start", "broker-3")
	s.awaitPartitions("is offline", func(p kadm.PartitionDetail) bool { return p.Leader < 0 })
	args := []string{"elect", "--unclean", "--yes"}
	for partition := range s.partitionCount() {
		args = append(args, fmt.Sprintf("%s/%d", s.Topic, partition))
	}
	s.run(args...)
	s.run("start", "broker-1", "broker-2")
	s.awaitInSync()
}

func (s *Stage) partitionCount() (count int) {
	s.retry("describe "+s.Topic, func() error {
		topics, err := s.admin().ListTopics(s.ctx, s.Topic)
		count = len(topics[s.Topic].Partitions)
		return err
	})
	return count
}

func loseLastReplica(s *Stage) {
	s.alterTopic("min.insync.replicas=1")
	s.run("topic", "move", s.Topic, "--partition", "0", "--to", "1,2", "--yes")
	s.write(s.Topic, 6000, nil)
	s.pass(15 * time.Second) // the group commits these records
	s.StopConsumer()
	s.run("stop", "broker-2", "--yes")
	s.awaitDropped(2)
	s.run("kill", "broker-1", "--yes")
	s.run("start", "broker-1", "--empty-disk", "--yes")
	s.run("start", "broker-2")
	s.awaitInSync()
}

// loseOnlyReplica applies a fault to broker-2, after it has become the only replica of a partition.
func loseOnlyReplica(s *Stage, fault string) {
	s.alterTopic("min.insync.replicas=1")
	s.run("topic", "move", s.Topic, "--partition", "0", "--to", "2", "--yes")
	s.pass(5 * time.Second)
	s.run(fault, "broker-2", "--yes")
}

// flap interrupts the replication of broker-3 again and again. It leads no partition, so the others keep their followers.
func flap(s *Stage) {
	s.run("topic", "move", s.Topic, "--to", "1,2,3", "--partition", "0,1,2", "--yes")
	s.run("elect")
	s.repeat(4*time.Second, func() {
		s.run("cut", "broker-3", "broker-1", "--yes")
		s.awaitDropped(3)
		s.run("heal")
		s.awaitInSync()
	})
}

func fillHalfOfDisk(s *Stage) {
	s.createTopic(s.named("videos"), 1)
	s.writeMegabytes(s.named("videos"), smallDisk/2/1_000_000)
	s.StartApplication()
}

// storeSingleCopy creates the main topic with one replica.
func storeSingleCopy(s *Stage, megabytes int) {
	s.createReplicated(s.Topic, 1, 1)
	s.writeMegabytes(s.Topic, megabytes)
}
