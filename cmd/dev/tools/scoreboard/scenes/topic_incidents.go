package scenes

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
)

// anyTimestamp lets a topic accept timestamps in the future, as Kafka did by default before version 4.
const anyTimestamp = "message.timestamp.after.max.ms=9223372036854775807"

// topicIncidents returns the incidents of topics and their producers.
func topicIncidents() []Scene {
	return []Scene{
		{
			Name: "topic-silent", Incident: 19, Twin: "nightly-batch", About: "a busy topic falls silent",
			Setup: startWithPast, Change: func(s *Stage) { s.StopProducer() },
			Want: Want{Kind: admin.Silent, Subject: TheTopic, Mention: `\d`, Within: 10 * time.Minute},
		},
		{
			Name: "stalled-move", Incident: 20, Twin: "throttled-move", About: "a move copies nothing",
			Cluster: &Cluster{Brokers: 2, Links: true}, Setup: func(s *Stage) { storeSingleCopy(s, 5) },
			Change: func(s *Stage) {
				s.Run("cut", "broker-1", "broker-2", "--yes")
				s.Run("topic", "move", s.Topic, "--replication-factor", "2", "--wait=false", "--yes")
			},
			Want: Want{Kind: admin.Unmoved, Subject: TheTopic, Within: 5 * time.Minute},
		},
		{
			Name: "forgotten-throttle", Incident: 20, Twin: "throttled-move", About: "a throttle remains after a move",
			Cluster: threeBrokers(), Change: asInDemo,
			Want: Want{Kind: admin.Throttled, Subject: TheTopic + "|" + AnyBroker, Urgency: Risk, Within: 5 * time.Minute},
			Repair: Repair{Advice: "remove the throttle", After: func(s *Stage) {
				const lists = "leader.replication.throttled.replicas,follower.replication.throttled.replicas"
				s.Run("topic", "alter", s.Topic, "--delete-config", lists)
			}},
		},
		{
			Name: "future-timestamps", Incident: 21, Twin: "clock-ahead", About: "a timestamp in the future blocks retention",
			Setup: blockRetention,
			Want:  Want{Kind: admin.Undeleted, Subject: TheTopic},
		},
		{
			Name: "dead-cleaner", Incident: 22, Twin: "working-cleaner", About: "the log cleaner of one broker has stopped",
			Cluster: &Cluster{
				Brokers: 3, Settings: []string{"broker.log.cleaner.backoff.ms=1000", "broker-2.log.cleaner.backoff.ms=2000000000"},
			},
			Setup: createCompacted, Change: overwriteKeys,
			Want: Want{Kind: admin.Uncompacted, Subject: "broker-2"},
		},
		{
			Name: "producer-per-request", Incident: 23, Twin: "short-jobs", About: "an application creates a producer for each request",
			Change: func(s *Stage) {
				s.StopProducer()
				const handlers = 4 // a new producer needs several round trips, so a single handler is too slow on a busy computer
				for range handlers {
					s.repeat(time.Second, s.writeWithNewProducer)
				}
			},
			Want: Want{Kind: admin.Multiplying, Subject: TheTopic, Within: 10 * time.Minute},
		},
		{
			Name: "strict-isr", Incident: 25, Twin: "config-changed", About: "min.insync.replicas is raised to the number of replicas",
			Change: asInDemo,
			Want: Want{
				Kind: admin.Fragile, Subject: TheTopic, NeedsHistory: true,
				Mention: `min\.insync\.replicas.*(chang|from|→|->)|chang.*min\.insync\.replicas`,
			},
			Repair: Repair{Advice: "lower the setting", After: func(s *Stage) { s.AlterTopic("min.insync.replicas=2") }},
		},
		{
			Name: "hot-key", Incident: 26, Twin: "no-keys", About: "one key gets most records",
			Change: func(s *Stage) {
				s.produce(producer{perSecond: 20 * rate, edit: func(r *kgo.Record) { r.Key = []byte("guest") }})
			},
			Want: Want{Kind: admin.Hot, Subject: TheTopic, Urgency: Risk},
		},
	}
}

// blockRetention writes three days of records to a topic that keeps them for one. An early record is dated next year.
func blockRetention(s *Stage) {
	const count = 3000
	s.CreateTopic(s.Topic, 1, "retention.ms=-1", anyTimestamp)
	begin := time.Now().Add(-3 * day)
	s.Write(s.Topic, count, func(number int, r *kgo.Record) {
		r.Timestamp = begin.Add(3 * day / count * time.Duration(number))
		if number == 10 {
			r.Timestamp = time.Now().Add(365 * day)
		}
	})
	s.AlterTopic("retention.ms=86400000", "segment.ms=3600000")
	s.produce(producer{})
}

func createCompacted(s *Stage) {
	s.CreateTopic(s.Topic, partitions, "cleanup.policy=compact", "segment.bytes=2000000", "file.delete.delay.ms=1000")
}

// overwriteKeys writes the same few keys many times, and continues slowly.
func overwriteKeys(s *Stage) {
	s.writeMegabytes(s.Topic, 200)
	s.repeat(10*time.Second, func() { s.writeMegabytes(s.Topic, 1) })
}
