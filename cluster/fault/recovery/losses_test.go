package recovery

import "testing"

func TestLosses(t *testing.T) {
	const (
		outage   = "writes stopped for 2.0 s on all 3 partitions"
		failover = "0 kill broker-1; 8 start broker-1;"
		killed   = "f1 broker-1 killed: "
		// broker-1 leads orders/0 first, and broker-2 after it
		twoLeaders = "min-isr 1; 0 kill broker-1; 5 kill broker-2; 10 start broker-2; 10.5 truncate broker-2 orders/0 7; 20 start broker-1;"
		// broker-1 has the only replica in sync, and broker-2 is elected without its records
		unclean = "min-isr 1; with unclean; -9 stop broker-2,broker-3; 0 kill broker-1; 5 start broker-2;"
		stopped = "f1 rack a stopped: writes continued until a later failure (open)\n"
	)
	playAll(t, []scenario{
		{
			"uncommitted records", failover + "9 truncate broker-1 orders/0 122",
			killed + outage + ", and 122 records were truncated (lost if acks=1) (over at 9.6)",
		},
		{
			"a writer with acks=1", "weak-writer;" + failover + "9 truncate broker-1 orders/0 122",
			killed + "122 records lost for writers with acks=1, and " + outage + " (over at 9.6)",
		},
		{
			"committed records", failover + "9 truncate-committed broker-1 orders/0 122",
			killed + "122 records lost in orders/0, and " + outage + " (over at 9.6)",
		},
		{
			"two witnesses count once", "0 kill broker-1; 3 lost orders/0 105; 8 start broker-1; 9 truncate broker-1 orders/0 122",
			killed + "122 records lost in orders/0, and " + outage + " (over at 9.6)",
		},
		{
			"the next leader shows a lower limit", "0 kill broker-1; 3 lost orders/0 105",
			killed + "at least 105 acknowledged records lost in orders/0, and " + outage + " (open)",
		},
		{
			"a follower shows a lower limit", "0 kill broker-1; 3 truncate broker-3 orders/0 7",
			killed + outage + ", and at least 7 records were truncated (lost if acks=1) (open)",
		},
		{
			"the log is read before the election is seen", "0 kill broker-1; 2 truncate broker-3 orders/0 7",
			killed + outage + ", and at least 7 records were truncated (lost if acks=1) (open)",
		},
		{
			"the log is read after the recovery", failover + "11 truncate broker-1 orders/0 7",
			killed + outage + ", and 7 records were truncated (lost if acks=1) (over at 9.6)",
		},
		{
			"an internal topic has no writer with acks=1", failover + "9 truncate broker-1 __consumer_offsets/0 7",
			killed + outage + " (over at 9.6)",
		},
		{
			"a later fault does not own it",
			"min-isr 1; 0 kill broker-1; 5 kill broker-3; 8 start broker-1; 9 truncate broker-1 orders/0 7",
			killed + outage + ", and 7 records were truncated (lost if acks=1) (over at 9.6)\n f2 broker-3 killed: " + outage + " (open)",
		},
		{"the pause owns it, not the kill", "0 pause broker-1; 5 kill broker-1; 8 start broker-1; 9 truncate broker-1 orders/0 7", `
			f1 broker-1 paused: ` + outage + `, and 7 records were truncated (lost if acks=1) (replaced at 5)
			f2 broker-1 killed: all 3 partitions stayed writable (over at 9.6)`},
		{
			"each leader loses its own records", twoLeaders + "21 truncate broker-1 orders/0 3",
			killed + outage + `, and 3 records were truncated (lost if acks=1) (over at 21.6)
			f2 broker-2 killed: ` + outage + ", and 7 records were truncated (lost if acks=1) (over at 11.6)",
		},
		{
			"a late replica does not count them again", twoLeaders + "21 truncate-committed broker-1 orders/0 3",
			killed + outage + ` (over at 21.6)
			f2 broker-2 killed: 7 records lost in orders/0, and ` + outage + " (over at 11.6)",
		},
		{"a paused follower is elected", "with busy; -2 pause-replication broker-2 orders/0; 0 kill broker-1", `
			f1 broker-2 paused as a follower of orders/0: writes stopped for 4.0 s on orders/0 (open)
			f2 broker-1 killed: writes stopped for 4.0 s on orders/0, and at least 5 records were truncated (lost if acks=1) (open)`},
		{"an idle paused follower is elected", "-2 pause-replication broker-2 orders/0; 0 kill broker-1", `
			f1 broker-2 paused as a follower of orders/0: writes continued until a later failure (open)
			f2 broker-1 killed: ` + outage + " (open)"},
		{
			"an unclean election", unclean + "10 start broker-1; 11 truncate broker-1 orders/0 50",
			stopped + "f3 broker-1 killed: 50 records lost in orders/0, and writes stopped for 6.1 s on all 3 partitions (over at 11.6)",
		},
		{
			"an unclean election before a takeover", unclean + "8 crash; 9 take-over; 10 start broker-1; 11 truncate broker-1 orders/0 50",
			stopped + "f3 broker-1 killed: 50 records lost in orders/0, and writes stopped for 6.1 s on all 3 partitions (over at 11.6)",
		},
		{
			"the uncommitted end of an earlier leader is no loss of a later unclean election",
			"min-isr 1; with unclean; 0 kill broker-1; 4 stop broker-3; 8 kill broker-2; 12 start broker-3; 20 start broker-1;" +
				"21 truncate broker-1 orders/0 500",
			killed + outage + `, and 500 records were truncated (lost if acks=1) (over at 21.6)
			f2 broker-3 stopped: …
			f3 broker-2 killed: writes stopped for … (open)`,
		},
		{"a second unclean election", unclean + `10 start broker-1; 11 truncate broker-1 orders/0 50; 12 stop broker-1; 15 kill broker-2
			20 start broker-3`, `f1 rack a stopped: writes continued until a later failure (over at 21.1)
			f3 broker-1 killed: 50 records lost in orders/0, and writes stopped for 6.1 s on all 3 partitions (over at 11.6)
			f4 broker-1 stopped: writes continued until a later failure (open)
			f5 broker-2 killed: writes stopped for 6.1 s on all 3 partitions (open)`},
		{
			"a takeover counts nothing again", "0 kill broker-1; 3 lost orders/0 105; 4 crash; 5 take-over",
			killed + "at least 105 acknowledged records lost in orders/0, and " + outage + " (open)",
		},
	})
}

func TestGapsInTheWatch(t *testing.T) {
	const killed = "f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions "
	playAll(t, []scenario{
		{"a takeover keeps what was seen", "0 kill broker-1; 5 crash; 6 take-over; 8 start broker-1", killed + `(over at 9.6)
			waits_for_election orders/0 0..2 f1
			dead broker-1 0..8 f1
			not_watching 4.05..6`},
		{"a takeover after the recovery", "0 kill broker-1; 3 start broker-1; 8 crash; 9 take-over", killed + `(over at 4.6)
			unregistered broker-1 2..4.1 f1
			catching_up broker-1 3..4.6 f1`},
		{"a takeover lists each absence once", "0 kill broker-2; 0 kill broker-1; 3 start broker-1; 6 kill broker-1; 9 crash; take-over", `
			f1 broker-2 killed: … (open)
			f2 broker-1 killed: … (over at 4.6)
			f3 broker-1 killed: … (open)
			unregistered broker-2 2.. f1
			unregistered broker-1 2..4.1 f2
			unregistered broker-1 8.. f3`},
		{
			"a takeover within an outage", "0 kill broker-1,broker-2; 5 crash; 6 take-over; 10 start broker-1,broker-2",
			"f1 rack a killed: writes stopped for 11.6 s on all 3 partitions (over at 11.6)",
		},
		{
			"an outage ends in the gap", "0 kill broker-1; 1 crash; 30 take-over",
			"f1 broker-1 killed: writes stopped for at least 50 ms on all 3 partitions (open)",
		},
		{"a broker returns in the gap", "0 kill broker-1; 5 start broker-1; 5.5 crash; 30 take-over", killed + "(over at 6.6)"},
		{"a lost quorum stays one span", "0 kill coordinator-1,coordinator-3; 3 crash; 4 take-over; 10 start coordinator-1,coordinator-3", `
			f1 rack a killed: the cluster had no quorum for 11.1 s (over at 11)
			no_quorum 0..10.95~11.05 f2`},
		{"held up during the failover", "0 kill broker-1; with held up; 3 continue", killed + "(open)"},
		{
			"held up during a pause", "0 pause broker-1; with held up; 3 continue",
			"f1 broker-1 paused: writes stopped for 2.0 s on all 3 partitions (open)",
		},
		{
			"a gap is no good news", "0 stop broker-1; with held up; 10 continue",
			"f1 broker-1 stopped: its effect on partitions was not observed (open)\n not_watching -0.05..10",
		},
		{
			"a broker dies while the supervisor is held up", "0 with held up; 6 continue; 6 exit broker-1",
			"f1 broker-1 died: writes stopped for at least 2.0 s on all 3 partitions (open)",
		},
		{"a later gap leaves a doubt", "0 stop broker-1; 5 with held up; 15 continue", "f1 broker-1 stopped: no outage was seen (open)"},
	})
}
