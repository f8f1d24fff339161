package recovery

import "testing"

func TestFaultsOfOneBroker(t *testing.T) {
	playAll(t, []scenario{
		{"kill", "0 kill broker-1; 8 start broker-1", `
			f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (over at 9.6)
			dead broker-1 0..8 f1
			unregistered broker-1 2..9.1 f1
			catching_up broker-1 8..9.6 f1
			waits_for_election orders/0 0..2 f1
			waits_for_follower orders/1 orders/2 0..2 f1`},
		{"an outage counts until its last reading", "0 kill broker-1; 1.5 end", `
			f1 broker-1 killed: writes stopped for 1.4 s so far on all 3 partitions (open)
			waits_for_election orders/0 0.. f1`},
		{"stop", "0 stop broker-1; 8 start broker-1", `
			f1 broker-1 stopped: all 3 partitions stayed writable (over at 9.6)
			dead broker-1 0.3..8 f1
			no waits_for_election`},
		{"no good news before the readings", "0 stop broker-1; 0.2 end", `
			f1 broker-1 stopped: its effect is not known yet (open)`},
		{"pause, resumed in time", "0 pause broker-1; 1.5 resume broker-1", `
			f1 broker-1 paused: writes stopped for 1.5 s on all 3 partitions (over at 1.5)
			paused broker-1 0..1.5 f1
			no unregistered`},
		{"pause, resumed too late", "0 pause broker-1; 8 resume broker-1", `
			f1 broker-1 paused: writes stopped for 2.0 s on all 3 partitions (over at 8.6)
			paused broker-1 0..8 f1
			unregistered broker-1 2..8.1 f1`},
		{"restart under the old session", "0 kill broker-1; 0.3 start broker-1", `
			f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (over at 2.7)
			dead broker-1 0..0.3 f1
			unregistered broker-1 2..2.2 f1`},
		{"pause, then kill within the session", "0 pause broker-1; 1.2 kill broker-1; 8 start broker-1", `
			f1 broker-1 paused: writes stopped for 2.0 s on all 3 partitions (replaced at 1.2)
			f2 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (over at 9.6)
			paused broker-1 0..1.2 f1
			dead broker-1 1.2..8 f2`},
		{"pause, then kill after the failover", "0 pause broker-1; 5 kill broker-1; 8 start broker-1", `
			f1 broker-1 paused: writes stopped for 2.0 s on all 3 partitions (replaced at 5)
			f2 broker-1 killed: all 3 partitions stayed writable (over at 9.6)
			unregistered broker-1 2..9.1 f1`},
		{"killed again while it starts", "0 kill broker-1; 5 start broker-1; 5.5 kill broker-1; 8 start broker-1", `
			f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (replaced at 5.5)
			f2 broker-1 killed: all 3 partitions stayed writable (over at 9.6)`},
		{"a repeated kill is another fault", "0 kill broker-1; 3 start broker-1; 10 kill broker-1; 13 start broker-1", `
			f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (over at 4.6)
			f2 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (over at 14.6)
			dead broker-1 0..3 f1
			dead broker-1 10..13 f2`},
		{"fill", "with busy; 0 fill broker-1; 6 heal broker-1 fill; 6 start broker-1", `
			f1 broker-1 out of disk space: writes stopped for 2.0 s on all 3 partitions (over at 7.6)
			disk_full broker-1 0..6 f1
			dead broker-1 0.2..6 f1`},
		{"starve", "0 starve broker-1 10%; 5 heal broker-1 starve 10%", `
			f1 broker-1 limited to 10% of the CPU: writes continued (over at 5)
			slow broker-1 0..5 f1`},
		{"down", "0 kill broker-1; 1.5 down", `
			f1 broker-1 killed: writes stopped for at least 1.4 s on all 3 partitions (the cluster was taken down)`},
		{"down before the readings", "0 stop broker-1; 0.2 down", `
			f1 broker-1 stopped: its effect on partitions was not observed (the cluster was taken down)`},
		{"a poll gives a range", "poll 3; 0 kill broker-1; 12 start broker-1; 20 end", `
			f1 broker-1 killed: writes stopped for 1.9 s to 5.0 s on all 3 partitions (over at 13.95)
			waits_for_election orders/0 0..1.95~4.95 f1
			unregistered broker-1 1.95~4.95..10.95~13.95 f1`},
	})
}

func TestFaultsOfSeveralBrokers(t *testing.T) {
	playAll(t, []scenario{
		{"two kills with min ISR 2", "0 kill broker-2; 10 kill broker-3; 20 start broker-2,broker-3", `
			f1 broker-2 killed: writes stopped for 2.0 s on all 3 partitions (over at 21.6)
			f2 broker-3 killed: writes stopped for 11.6 s on all 3 partitions (over at 21.6)
			too_few_in_sync orders/0 orders/1 orders/2 12..21.6 f2`},
		{"the first broker ends the outage", "0 kill broker-2; 10 kill broker-3; 15 start broker-2; 25 start broker-3", `
			f1 broker-2 killed: writes stopped for 2.0 s on all 3 partitions (over at 16.6)
			f2 broker-3 killed: writes stopped for 6.6 s on all 3 partitions (over at 26.6)`},
		{"a rack", "0 kill broker-1,broker-2; 8 start broker-1; 12 start broker-2", `
			f1 rack a killed: writes stopped for 9.6 s on all 3 partitions (over at 13.6)
			dead broker-1 0..8 f1
			dead broker-2 0..12 f2`},
		{"a rack is back only with its last node", "0 kill broker-1,broker-2; 8 start broker-1", `
			f1 rack a killed: writes stopped for 9.6 s on all 3 partitions (open)`},
		{"a rolling restart", `0 turn broker-1; 1 waited writer-1 orders/0 0; 1 start broker-1
			5 turn broker-2; 6 start broker-2; 6.5 waited writer-1 orders/1 5; 10 turn broker-3; 11 start broker-3`, `
			f1 3 brokers restarted in turn: all 3 partitions stayed writable (over at 12.6)
			f1 writer-1 could not write for 1.5 s.
			cannot_write writer-1 0..1 f1
			cannot_write writer-1 5..6.5 f2`},
		{"a later roll is another fault", "0 turn broker-2; 1 start broker-2; 5 turn broker-1; 6 start broker-1", `
			f1 broker-2 restarted: all 3 partitions stayed writable (over at 2.6)
			f2 broker-1 restarted: all 3 partitions stayed writable (over at 7.6)`},
	})
}

func TestFaultsOfLinks(t *testing.T) {
	playAll(t, []scenario{
		{"two brokers", "with busy; 0 cut broker-3 broker-2; 8 heal broker-3 cut broker-2", `
			f1 broker-3 cut off from broker-2: writes stopped for 4.0 s on 2 of 3 partitions (over at 8.5)
			cut_off broker-3 0..8 f1
			no unregistered`},
		{"a cut from the controller hides the end", "with busy; 0 cut broker-1 broker-2; 20 end", `
			f1 broker-1 cut off from broker-2: writes stopped for at least 4.0 s on 2 of 3 partitions (open)`},
		{"a broker from all others", "0 cut broker-1; 8 heal broker-1 cut", `
			f1 broker-1 cut off from all others: writes stopped for 1.9 s on all 3 partitions (over at 8.6)
			unregistered broker-1 2..8.1 f1`},
		{"the voter is named first", `0 cut coordinator-1 broker-1; 0.1 cut coordinator-2 broker-1
			8 heal coordinator-1 cut broker-1; 8 heal coordinator-2 cut broker-1`, `
			f1 ZooKeeper node coordinator-1 cut off from broker-1: no outage was seen (over at 8)
			f2 … (over at 8.6)
			unregistered broker-1 2.1..8.1 f2`},
		{"reset", "0 reset broker-1", `
			f1 broker-1 lost its connections to all others: writes continued (over at 0)`},
		{"a reset does not end a cut", "0 cut broker-1 broker-2; 1 reset broker-1", `
			f1 broker-1 cut off from broker-2: writes stopped for 5.9 s so far on 2 of 3 partitions (open)
			f2 broker-1 lost its connections to all others: writes had already stopped on 2 of 3 partitions (over at 1)`},
	})
}

func TestPausedFollowers(t *testing.T) {
	const pause, heal = " pause-replication broker-2 orders/0;", " heal broker-2 pause-replication orders/0;"
	playAll(t, []scenario{
		{"idle", "0" + pause + "10 end", `
			f1 broker-2 paused as a follower of orders/0: nothing happens until the next write (open)
			no waits_for_follower`},
		{"idle until the first write", "0" + pause + "10 with busy; 20" + heal, `
			f1 broker-2 paused as a follower of orders/0: writes stopped for 4.0 s on orders/0 (over at 20.5)
			waits_for_follower orders/0 9.95~10.05..14 f1`},
		{"busy", "with busy; 0" + pause + "10" + heal, `
			f1 broker-2 paused as a follower of orders/0: writes stopped for 4.0 s on orders/0 (over at 10.5)
			not_fetching broker-2 0..10 f1
			waits_for_follower orders/0 0..4 f1`},
		{"resumed before its leader drops it", "with busy; 0" + pause + "2" + heal, `
			f1 broker-2 paused as a follower of orders/0: writes stopped for 2.0 s on orders/0 (over at 2)`},
		{"beside a dead broker", "with busy; 0 kill broker-3; 5" + pause + "15" + heal, `
			f1 broker-3 killed: writes stopped for 2.0 s on all 3 partitions (open)
			f2 broker-2 paused as a follower of orders/0: writes stopped for 10.5 s on orders/0 (over at 15.5)`},
		{"it owns no outage of a later kill", "0" + pause + "5 kill broker-3; 10 start broker-3", `
			f1 broker-2 paused as a follower of orders/0: nothing happens until the next write (open)
			f2 broker-3 killed: writes stopped for 2.0 s on all 3 partitions (over at 11.6)`},
		{"its broker recovers from a kill meanwhile", "with busy; 0" + pause + "10 kill broker-2; 15 start broker-2", `
			f1 broker-2 paused as a follower of orders/0: writes stopped for 4.0 s on orders/0 (open)
			f2 broker-2 killed: writes stopped for 2.0 s on 2 of 3 partitions (over at 16.6)`},
	})
}

func TestFaultsOfTheQuorum(t *testing.T) {
	playAll(t, []scenario{
		{"a follower", "0 kill coordinator-1; 3 start coordinator-1", `
			f1 ZooKeeper node coordinator-1 killed: all 3 partitions stayed writable (over at 4)
			no electing`},
		{"the leader", "0 kill coordinator-2; 3 start coordinator-2", `
			f1 ZooKeeper node coordinator-2 killed: all 3 partitions stayed writable (over at 4)
			electing 0..0.4~0.55 f1
			no no_quorum`},
		{"a lost quorum", "0 kill coordinator-1; 3 kill coordinator-3; 10 start coordinator-1,coordinator-3", `
			f1 ZooKeeper node coordinator-1 killed: all 3 partitions stayed writable (over at 11)
			f2 ZooKeeper node coordinator-3 killed: the cluster had no quorum for 8.1 s (over at 11)
			no_quorum 3..10.95~11.05 f2`},
		{"no failover without a quorum", "0 kill coordinator-1,coordinator-3; 5 kill broker-1; 10 start coordinator-1,coordinator-3", `
			f1 rack a killed: writes stopped for 8.5 s on all 3 partitions (over at 11)
			f3 broker-1 killed: writes stopped for 8.5 s on all 3 partitions (open)`},
		{"failed probes", "0 kill coordinator-1; 1 with failing probes; 5 end", `
			f1 ZooKeeper node coordinator-1 killed: the cluster has had no quorum for 5.0 s (open)`},
		{"a proof outranks failed probes", "0 kill coordinator-1; 1 with failing probes; 5 with proven majority", `
			f1 ZooKeeper node coordinator-1 killed: all 3 partitions stayed writable (open)
			no no_quorum`},
	})
}

func TestFaultsThatKdrillDidNotCause(t *testing.T) {
	playAll(t, []scenario{
		{"a broker leaves", "with attached; 0 kill broker-1; 8 start broker-1", `
			f1 broker-1 went down: writes stopped for about 1.9 s on all 3 partitions (over at 9.6)
			unregistered broker-1 2..9.1 f1`},
		{"brokers leave together", "with attached; min-isr 1; 0 kill broker-1; 0.5 kill broker-2; 8 start broker-1,broker-2", `
			f1 2 brokers went down: writes stopped for about 2.5 s on all 3 partitions (over at 9.6)`},
		{"a broker is silent", "with attached; 0 with silent broker-1; 10 without silent broker-1", `
			f1 broker-1 does not answer: the state of all 3 partitions was unknown (over at 10.05)
			faulty broker-1 4.95..9.95~10.05 f1`},
		{"a short silence is no fault", "with attached; 0 with silent broker-1; 3 without silent broker-1", "no faulty"},
		{"a silent broker leaves", "with attached; 0 with silent broker-1; 7 kill broker-1; 12 start broker-1; without silent broker-1", `
			f1 broker-1 does not answer: writes stopped for about 8.0 s on all 3 partitions (over at 13.6)`},
		{"a follower is stuck", "with attached; with busy; 0 with stuck broker-2; 10 without stuck broker-2", `
			f1 broker-2 stopped fetching: writes stopped for at least 4.0 s on 2 of 3 partitions (over at 10.55)`},
		{"a local cluster has no symptoms", "0 with silent broker-1; 10 without silent broker-1", "no faulty"},
		{"a mark before the failure", "with attached; 0 mark broker-1; 1 kill broker-1; 8 start broker-1", `
			f1 broker-1 (power off): writes stopped for 1.9 s on all 3 partitions (over at 9.6)`},
		{"a mark without an effect", "with attached; 0 mark broker-1", `
			f1 broker-1 (power off): no outage was seen (open)`},
		{"a marked voter", "0 mark coordinator-1; 1 with failing probes; with proven majority; 4 without failing probes", `
			f1 coordinator-1 (power off): no outage was seen (over at 4.05)`},
		{"a removed broker", "with attached; 0 left broker-4; 70 end", `
			f1 broker-4 went down: … (broker-4 has no replicas, and counts as removed from the cluster)`},
		{"a remote broker returns unseen", `remote broker-1; 0 kill broker-1; 5 crash; 8 recreate broker-1; 20 take-over
			30 kill broker-1`, `
			f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (kdrill did not observe how broker-1 returned)
			f2 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (open)
			dead broker-1 0..0~23.05 f1
			dead broker-1 30.. f2`},
		{"a remote voter returns unseen", "remote coordinator-1; 0 pause coordinator-1; 8 recreate coordinator-1", `
			f1 ZooKeeper node coordinator-1 paused: all 3 partitions stayed writable (kdrill did not observe how coordinator-1 returned)`},
		{"a remote broker stays down", "remote broker-1; 0 kill broker-1; 40 end", `
			f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (open)`},
	})
}
