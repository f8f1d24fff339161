// Package demo stages the incidents of "kdrill demo" on a local cluster.
//
// A [Scene] is a value, whose Change causes the incident in the shop. The program cmd/dev/tools/scoreboard plays these scenes and many
// more with its own clients, and uses the steps of a [Stage] for them.
//
// The steps of a stage are safe for concurrent use.
package demo

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Scene is one incident.
type Scene struct {
	Name    string
	Symptom string // what the shop's owner notices
	Clue    string // where to look, if no finding names the cause
	Repair  string // the solution

	Brokers      int // the number of brokers that the Change needs, 0 for any
	HarmsBrokers bool
	Links        bool // it disturbs the connections between nodes

	// Change causes the incident. It leaves no client running.
	Change func(*Stage)
	// Undo removes what the Change leaves outside the shop's topics and groups. It may be nil.
	Undo func(*Stage)
}

// Demos returns all scenes.
func Demos() []Scene {
	const lostForGood = "The records cannot be restored: the orders must be sent again from their source. "
	return []Scene{
		{
			Name: "unclean-election", HarmsBrokers: true,
			Change:  electUnclean,
			Symptom: "all brokers run again after an outage, but confirmed orders are missing", Brokers: 3, Undo: heal,
			Repair: "broker-3 was elected while it was out of sync. " + lostForGood + "Next time, wait for a broker that was in sync",
		},
		{
			Name: "empty-disk", HarmsBrokers: true,
			Change:  loseLastReplica,
			Symptom: "a disk was replaced, and old orders are missing", Brokers: 3, Undo: heal,
			Repair: "broker-1 was the last replica in sync of shop.orders/0, and returned without its data. " + lostForGood +
				"Run kdrill start payments-1, and prevent it with three replicas and min.insync.replicas=2",
		},
		{
			Name:    "service-gone",
			Change:  func(s *Stage) { s.StopConsumer() },
			Symptom: "orders arrive, but none is paid",
			Repair:  "The group shop-payments has no members. Start its process again: kdrill start payments-1",
		},
		{
			Name: "bad-record",
			Change: func(s *Stage) {
				s.Send(&kgo.Record{Topic: s.Topic, Partition: 1, Key: []byte("ORD-0"), Value: []byte(`<order id="ORD-0"/>`)})
			},
			Symptom: "some orders are never paid",
			Repair: "A record in shop.orders/1 is not JSON. Run kdrill stop payments-1, then the command " +
				"that kdrill status prints, then kdrill start payments-1",
		},
		{
			Name:    "dead-transaction",
			Change:  abandonTransaction,
			Symptom: "some orders are not paid, although no process reports an error",
			Repair:  "A producer has died in a transaction. End it at its coordinator: kdrill transaction terminate shop.importer",
			Undo:    func(s *Stage) { s.fenceProducer(s.Named("importer")) },
		},
		{
			Name: "isolated-leader", HarmsBrokers: true, Links: true,
			Change:  isolateLeader,
			Symptom: "all brokers run, but a third of the orders are refused", Brokers: 3, Undo: heal,
			Repair: "One broker cannot reach the others. Stopping it does not help, because only it is in sync. " +
				"Heal its network: kdrill heal",
		},
		{
			Name: "slow-broker", HarmsBrokers: true, Links: true,
			Change:  func(s *Stage) { s.Run("slow", "broker-2", "brokers", "800ms", "--yes") },
			Symptom: "every order takes seconds, although all replicas are in sync", Brokers: 3, Undo: heal,
			Repair: "The network of broker-2 is slow, and each write waits for it. Take it out with kdrill stop broker-2, " +
				"or heal its network: kdrill heal",
		},
		{
			Name: "broker-gone", HarmsBrokers: true,
			Change:  func(s *Stage) { LoseOnlyReplica(s, "kill") },
			Symptom: "some orders are refused", Brokers: 3, Undo: heal,
			Repair: "broker-2 is down, and has the only replica of shop.orders/0. Run kdrill start broker-2, " +
				"then kdrill topic move shop.orders --replication-factor 3",
		},
		{
			Name: "forgotten-throttle", HarmsBrokers: true,
			Change:  forgetThrottle,
			Symptom: "all is well, but the next broker that restarts will take very long to catch up", Brokers: 3, Undo: removeThrottle,
			Repair: "The throttle of a move was never removed. Remove it: kdrill topic move --verify --all-throttles",
		},
		{
			Name:    "strict-isr",
			Change:  func(s *Stage) { s.AlterTopic("min.insync.replicas=3") },
			Symptom: "all is well, but the next restart of a broker will stop all orders", Brokers: 3,
			Repair: "min.insync.replicas was raised to 3. Lower it: kdrill topic alter shop.orders --config min.insync.replicas=2",
		},
		deadLetters(),
	}
}

// Find returns the scene with a name.
func Find(scenes []Scene, name string) (Scene, bool) {
	i := slices.IndexFunc(scenes, func(s Scene) bool { return s.Name == name })
	if i < 0 {
		return Scene{}, false
	}
	return scenes[i], true
}
