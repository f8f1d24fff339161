package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestTheCourseOfAFault(t *testing.T) {
	const s = time.Second
	of := func(verb cluster.Verb, node string, times Times, change func(*Record)) Record {
		a := faultAt(0, verb, node, change)
		a.Times, a.Session = times, 4*s
		return a
	}
	broker := func(verb cluster.Verb, times Times) Record { return of(verb, "broker-1", times, nil) }
	synced := func(n int) func(*Record) { return func(a *Record) { a.Synced, a.ToSync = n, 3 } }
	ended := func(a *Record) { a.OverAt = after(9) }
	inGroup := func(a *Record) { a.Group = "billing" }
	const voter = "coordinator-1"
	for name, test := range map[string]struct {
		fault  Record
		course string
	}{
		"unnoticed":   {broker(cluster.Kill, Times{}), "session timeout in 1.0 s"},
		"detected":    {broker(cluster.Kill, Times{Detected: 2 * s}), "failure detected after 2.0 s"},
		"heard":       {broker(cluster.Kill, Times{Detected: 2 * s, Heard: true}), "failure detected within 2.0 s"},
		"away before": {broker(cluster.Kill, Times{Detected: 1, WasAway: true}), "fault still active"},
		"late": {
			broker(cluster.Mark, Times{Detected: 1, Late: true}), "fault still active",
		},
		"found by its symptom": {
			of(cluster.Mark, "broker-1", Times{Detected: 1, Late: true}, func(a *Record) { a.Fault.By = byRecording }),
			"fault still active",
		},
		"two nodes": {
			of(cluster.Kill, "broker-1", Times{Detected: 2 * s}, func(a *Record) { a.Nodes = append(a.Nodes, "broker-2") }),
			"all detected after 2.0 s",
		},
		"electing": {
			of(cluster.Kill, "broker-1", Times{Detected: 2 * s}, func(a *Record) { a.LedAgain, a.ToLead = 1, 3 }),
			"failure detected after 2.0 s",
		},
		"blocked": {
			of(cluster.Stop, "broker-1", Times{}, func(a *Record) { a.Blocked = "no quorum" }), "fault still active",
		},
		"stopping":   {broker(cluster.Stop, Times{}), "fault still active"},
		"stopped":    {broker(cluster.Stop, Times{Detected: s}), "controlled shutdown"},
		"restarting": {broker(cluster.Kill, Times{Detected: s, Started: 2 * s}), "restarting"},
		"resumed": {
			of(cluster.Pause, "broker-1", Times{Resumed: s}, synced(0)), "catching up: 0 of 3 in sync",
		},
		"resumed late": {of(cluster.Pause, "broker-1", Times{Detected: s, Resumed: 2 * s}, synced(1)), "catching up: 1 of 3 in sync"},
		"back": {
			of(cluster.Kill, "broker-1", Times{Exited: s, Detected: s, Returned: 5 * s}, synced(3)), "back: 3 of 3 in sync",
		},
		"not recorded yet": {
			of(cluster.Kill, "broker-1", Times{Detected: s, Returned: 5 * s, InSync: 6 * s}, synced(3)), "back: 3 of 3 in sync",
		},
		"in sync": {
			of(cluster.Stop, "broker-1", Times{Exited: s, Detected: s, Returned: 5 * s, InSync: 9 * s}, ended),
			"away for 4.0 s, in sync 4.0 s later",
		},
		"a kill has no shutdown": {
			of(cluster.Kill, "broker-1", Times{Exited: s, Returned: 5 * s}, ended), "away for 5.0 s, in sync 4.0 s later",
		},
		"an exit after its return": {
			of(cluster.Stop, "broker-1", Times{Exited: 6 * s, Returned: 5 * s}, ended), "away for 5.0 s, in sync 4.0 s later",
		},
		"only its end":    {of(cluster.Kill, "broker-1", Times{}, ended), "over after 9.0 s"},
		"unread replicas": {broker(cluster.Kill, Times{Returned: 5 * s, Unseen: true}), "running again after 5.0 s"},
		"replicas that were read late": {
			of(cluster.Kill, "broker-1", Times{Returned: 5 * s, Unseen: true}, synced(1)), "catching up: 1 of 3 in sync",
		},
		"abandoned": {
			of(cluster.Kill, "broker-1", Times{}, func(a *Record) { a.Abandoned = "the cluster was taken down" }),
			"the recovery is unknown, because the cluster was taken down",
		},
		"a short pause": {
			broker(cluster.Pause, Times{Resumed: s, Unnoticed: true}), "no failover: back after 1.0 s",
		},
		"a short cut": {
			broker(cluster.Cut, Times{Resumed: s, Unnoticed: true}), "no failover: back after 1.0 s",
		},
		"a short mark": {
			broker(cluster.Mark, Times{Resumed: s, Unnoticed: true}), "no failover: back after 1.0 s",
		},
		"replaced": {
			of(cluster.Pause, "broker-1", Times{}, func(a *Record) { a.IsReplaced = true }),
			"until the next fault",
		},

		"slow": {
			of(cluster.Slow, "broker-1", Times{}, synced(2)), "fault still active",
		},
		"slow and gone": {broker(cluster.Slow, Times{Detected: s, Gone: s}), "failure detected after 1.0 s"},
		"healed": {
			of(cluster.Slow, "broker-1", Times{Resumed: s}, synced(2)), "catching up: 2 of 3 in sync",
		},
		"healed, in sync": {
			of(cluster.Slow, "broker-1", Times{Resumed: s, InSync: 9 * s}, ended), "healed after 1.0 s, in sync 8.0 s later",
		},
		"a stuck follower": {
			of(cluster.Mark, "broker-1", Times{}, func(a *Record) { a.Fault.Scope, a.ToSync = stuckScope, 1 }), "fault still active",
		},

		"a voter": {
			of(cluster.Kill, voter, Times{}, nil), "fault still active",
		},
		"a stopped voter": {
			of(cluster.Stop, voter, Times{Detected: s}, nil), "failure detected after 1.0 s",
		},
		"their leader": {
			of(cluster.Kill, voter, Times{}, func(a *Record) { a.LedQuorum = true }), "fault still active",
		},
		"a voter's return": {
			of(cluster.Kill, voter, Times{Quorum: s, Returned: 5 * s}, nil), "running again after 5.0 s",
		},
		"a cut voter": {of(cluster.Cut, voter, Times{}, nil), "fault still active"},
		"a healed voter": {
			of(cluster.Cut, voter, Times{Returned: 5 * s}, nil), "running again after 5.0 s",
		},

		"a consumer": {
			of(cluster.Kill, "consumer-1", Times{}, inGroup), "session timeout in 1.0 s",
		},
		"its session's end": {
			of(cluster.Kill, "consumer-1", Times{Detected: s}, inGroup), "failure detected within 1.0 s",
		},
		"its restart": {
			of(cluster.Kill, "consumer-1", Times{Detected: s, Started: 2 * s}, inGroup), "process restarted after 2.0 s",
		},
		"its rebalance": {
			of(cluster.Kill, "consumer-1", Times{Detected: s, Returned: 2 * s}, inGroup), "group rebalanced after 2.0 s",
		},
		"its short pause": {
			of(cluster.Pause, "consumer-1", Times{Resumed: s, Returned: 2 * s}, inGroup), "process restarted after 1.0 s",
		},
		"applications": {of(cluster.Hang, admin.Applications, Times{}, nil), "fault still active"},
	} {
		if got := concludeFrom(test.fault).Faults[0].Course.Long(); got != test.course {
			t.Errorf("%s: got %q, want %q", name, got, test.course)
		}
	}
}

func TestARecoveredFaultIsNoLongerHindered(t *testing.T) {
	kill := faultAt(0, cluster.Kill, "broker-1", func(a *Record) { a.Blocked, a.OverAt = "no quorum", after(9) })
	if got, want := kill.Pending(after(10)).Long(), "over after 9.0 s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
