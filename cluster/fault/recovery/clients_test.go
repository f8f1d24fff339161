package recovery

import "testing"

func TestFaultsOfConsumers(t *testing.T) {
	const two = "group reader-1 reader-2;"
	playAll(t, []scenario{
		{"killed", two + "0 kill reader-1; 10 end", `
			f1 reader-1 killed: group billing got no records from 2 partitions for 6.5 s (over at 6.55)
			no_reader billing 0..6.4~6.55 f1`},
		{"its session lasts", two + "0 kill reader-1; 3 end", `
			f1 reader-1 killed: group billing has got no records from 2 partitions for 3.0 s (open)
			no unregistered`},
		{"restarted within its session", two + "0 kill reader-1; 1 start reader-1; 5 end", `
			f1 reader-1 killed: group billing has got no records from 2 partitions for 5.0 s (open)`},
		{"resumed in time", two + "0 pause reader-2; 4 resume reader-2", `
			f1 reader-2 paused: group billing got no records from 1 partition for 4.0 s (over at 4)
			no unregistered`},
		{"paused, then killed", two + "0 pause reader-1; 2 kill reader-1; 10 end", `
			f1 reader-1 paused: group billing got no records from 2 partitions for 2.0 s (replaced at 2)
			f2 reader-1 killed: group billing got no records from 2 partitions for 4.5 s (over at 6.55)`},
		{"an empty group", "group reader-1; 0 kill reader-1; 20 end", `
			f1 reader-1 killed: group billing has got no records from 2 partitions for 19.9 s (open)`},
		{"an empty group gets a member", "group reader-1; 0 kill reader-1; 20 start reader-1", `
			f1 reader-1 killed: group billing got no records from 2 partitions for 20.6 s (over at 20.55)`},
		{"a new supervisor continues a kill", two + "0 kill reader-1; 2 crash; 3 take-over; 10 end", `
			f1 reader-1 killed: group billing got no records from 2 partitions for 6.5 s (over at 6.55)`},
		{"a new supervisor keeps a result", two + "0 kill reader-1; 10 crash; 11 take-over", `
			f1 reader-1 killed: group billing got no records from 2 partitions for 6.5 s (over at 6.55)`},
	})
}

func TestFaultsForApplications(t *testing.T) {
	const fail, name = " fail produce --error NOT_ENOUGH_REPLICAS;", "f1 produce requests get NOT_ENOUGH_REPLICAS: "
	playAll(t, []scenario{
		{"no client waits", "0" + fail + "3 serve", name + "no client was seen to wait (over at 3)"},
		{
			"a client waits", "0" + fail + "2 waits proxy-1 shop 1; 3 serve; 3.5 waited proxy-1 shop 1",
			name + "shop could not write for 2.5 s (over at 3)\n cannot_write shop 1..3.5 f1",
		},
		{
			"the end waits for the client", "0" + fail + "2 waits proxy-1 shop 1; 3 serve; 6 end",
			name + "shop has been unable to write for 5.0 s (open)",
		},
		{
			"the end does not wait forever", "0" + fail + "2 waits proxy-1 shop 1; 3 serve; 10 end",
			name + "shop has been unable to write for 8.9 s (over at 3)",
		},
		{
			"a second one continues the first", "0 fail fetch --error NOT_LEADER_OR_FOLLOWER; 1" + fail + "3 serve",
			name + "no client was seen to wait (over at 3)\n faulty applications 0..3 f1",
		},
		{"it owns no outage of a kill", "0 kill broker-1; 1 fail produce --error NOT_ENOUGH_REPLICAS; 3 serve", `
			f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (open)
			f2 produce requests get NOT_ENOUGH_REPLICAS: no client was seen to wait (over at 3)`},
	})
}

func TestWhatClientsSuffer(t *testing.T) {
	const killed = "f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions (open)\n"
	const busy = "with busy; group reader-1;"
	playAll(t, []scenario{
		{
			"the slowest client",
			"0 kill broker-1; 1 waits writer-1 orders/0 0; 2.1 waited writer-2 orders/1 0; 2.6 waited writer-1 orders/0 0",
			killed + `f1 The slowest client, writer-1, could not write for 2.6 s.
			cannot_write writer-1 0..2.6 f1
			cannot_write writer-2 0..2.1 f1`,
		},
		{"a wait before the fault", "-5 waited writer-1 orders/0 -7; 0 kill broker-1", killed + "no cannot_write"},
		{
			"a client exits while it waits", "weak-writer; 0 kill broker-1; 1 waits writer-1 orders/0 0; 1.5 kill writer-1",
			killed + `f1 writer-1 could not write for at least 1.5 s.
			f2 writer-1 killed: its effect on partitions was not observed (open)`,
		},
		{
			"a wait belongs to the longer outage", "0 kill broker-1; 1 kill coordinator-1; 3 waited writer-1 orders/0 0.9",
			killed + `f1 writer-1 could not write for 2.1 s.
			f2 ZooKeeper node coordinator-1 killed: writes had already stopped on all 3 partitions (open)`,
		},
		{"the group coordinator fails", busy + "0 kill broker-3", `
			f1 broker-3 killed: writes stopped for 2.0 s on all 3 partitions (open)
			f1 Group billing made no commit for 2.5 s.
			no_commit billing 0..2.4~2.5 f1`},
		{"the coordinator of an idle group fails", "group reader-1; 0 kill broker-3", `
			f1 broker-3 killed: writes stopped for 2.0 s on all 3 partitions (open)
			no no_commit`},
		{
			"the coordinator survives", busy + "0 kill broker-1; with hanging billing; 27 without hanging billing",
			killed + "f1 Group billing made no commit for 27.5 s.",
		},
		{"a group was silent before", busy + "-5 with hanging billing; 0 kill broker-1", killed + "no no_commit"},
		{"a producer hangs beyond the failover", "with busy; 0 pause broker-1; with hanging orders/0; 15 without hanging orders/0", `
			f1 broker-1 paused: writes stopped for 2.0 s on all 3 partitions (open)
			f1 orders/0 got no records for 15.0 s.`},
		{"a producer hangs across a takeover", `with busy; 0 kill broker-1; with hanging orders/0; 8 crash; 9 take-over
			15 without hanging orders/0`, killed + "f1 orders/0 got no records for 15.0 s."},
		{
			"a later outage does not hide a silence", "with busy; 0 kill broker-1; with hanging orders/0; 10 kill broker-2; 20 end",
			killed + `f1 orders/0 got no records for 19.9 s so far.
			f2 broker-2 killed: writes stopped for 9.9 s so far on all 3 partitions (open)`,
		},
		{"a producer stops long after the failover", "with busy; 0 kill broker-1; 10 with hanging orders/0; 20 end", killed},
		{
			"chance gaps in slow traffic",
			"-9 write; -7.5 write; -4 write; -3.5 write; -1 write; 0 kill broker-1; 6 write; 8 write; 15 write",
			killed + "no no_records",
		},
		{"a burst before the fault", "-2 with busy; 0 kill broker-1; without busy; 15 end", killed + "no no_records"},
	})
}
