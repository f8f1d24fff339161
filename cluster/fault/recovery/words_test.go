package recovery

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

func TestTheNamesOfAFault(t *testing.T) {
	noted := func(note string) func(*Record) { return func(a *Record) { a.Fault.Note = note } }
	found := func(note string) func(*Record) {
		return func(a *Record) { a.Fault.Note, a.Fault.By = note, byRecording }
	}
	exited := func(a *Record) { a.Exited = time.Second }
	for want, fault := range map[string]Record{
		"broker-1 killed|broker-1 killed":                   faultAt(0, cluster.Kill, "broker-1", noted(LeftCluster)),
		"broker-1 (a cable)|broker-1":                       faultAt(0, cluster.Mark, "broker-1", noted("a cable")),
		"broker-1 left the cluster|broker-1 left":           faultAt(0, cluster.Mark, "broker-1", noted(LeftCluster)),
		"broker-1 paused|broker-1 paused":                   faultAt(0, cluster.Pause, "broker-1", exited),
		"reader-1 killed|reader-1 killed":                   faultAt(0, cluster.Kill, "reader-1", exited),
		"reader-1 paused|reader-1 paused":                   faultAt(0, cluster.Pause, "reader-1", nil),
		"broker-1 paused as a follower|broker-1 paused":     faultAt(0, cluster.PauseReplication, "broker-1", nil),
		"broker-1 cut off from all others|broker-1 cut off": faultAt(0, cluster.Cut, "broker-1", nil),

		"broker-2 (does not answer)|broker-2":  faultAt(0, cluster.Mark, "broker-2", noted(silentNote)),
		"broker-2 does not answer|broker-2":    faultAt(0, cluster.Mark, "broker-2", found(silentNote)),
		"broker-2 (stopped fetching)|broker-2": faultAt(0, cluster.Mark, "broker-2", found("stopped fetching")),

		"ZooKeeper node coordinator-1 killed|coordinator-1 killed": faultAt(0, cluster.Kill, "coordinator-1", nil),

		"reader-2 paused|reader-2 paused": faultAt(0, cluster.Pause, "reader-2", func(a *Record) {
			a.Then, a.IsReplaced, a.Exited = cluster.Kill, true, time.Second
		}),
	} {
		names := concludeFrom(fault).Faults[0].Names
		if got := names[0] + "|" + names[len(names)-1]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	for want, nodes := range map[string]string{
		"broker-1": "broker-1", "2 brokers": "broker-1 broker-2", "2 nodes": "broker-1 coordinator-1",
		"2 ZooKeeper nodes": "coordinator-1 coordinator-2",
	} {
		if got := Name(strings.Fields(nodes)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestASummaryNamesTheLongestWaitsOfApplications(t *testing.T) {
	c := stopping(cluster.Kill, 0).Clock
	c.Detected, c.Returned, c.InSync = time.Second, 15*time.Second, 16*time.Second
	stall := func(at float64, kind admin.Kind, name, took string) {
		c.measured(admin.Event{At: after(at), Kind: kind, Subject: name, New: took, By: "proxy-1"})
	}
	stall(-1, admin.KindWriteStall, "earlier", "9s")
	stall(30, admin.KindWriteStall, "later", "9s")
	stall(2, admin.KindWriteStall, "quick", "1s")
	stall(3, admin.KindWriteStall, "shop", "3s")
	stall(30, admin.KindReadStall, "shop", "2s")
	stall(20, admin.KindReadStall, "slow", "19s")
	stall(5, admin.KindWriteStall, "stuck", "")

	const recap = "away for 15.0 s, in sync 1.0 s later"
	const felt = "; stuck has not been able to write for 35.0 s; slow could not read for 19.0 s; " +
		"shop could not write for 3.0 s, could not read for 2.0 s; 1 more application waited less"
	if got, want := summaryOf(c, 40), "writes stopped for 2.0 s on 1 of 9 partitions; "+recap+felt; got != want {
		t.Errorf("got  %q\nwant %q", got, want)
	}

	c.Applications, c.Losses = nil, map[string]admin.LostRecords{"a/0": {Records: 3, IsCommitted: true}}
	for name, change := range map[string]func(*Clock){
		"no answer":            func(c *Clock) { c.Answer.Total = 0 },
		"another node is down": func(c *Clock) { c.Answer.Since = start },
		"a late mark":          func(c *Clock) { c.Late, c.Answer.Worst.Partitions = true, 0 },
	} {
		got := summaryOf(changed(c, change), 40)
		if !strings.HasPrefix(got, "3 records are lost; ") || strings.Contains(got, "9") {
			t.Errorf("%s: got %q, want only the loss and the recap", name, got)
		}
	}
}

func TestACommandIsReplacedOnlyWhenAllItsNodesHaveEnded(t *testing.T) {
	node := func(name string, change func(*Record)) Clock {
		c := faultAt(0, cluster.Pause, name, change).Clock
		c.Fault.AllNodes = "rack:a"
		return c
	}
	replaced := func(a *Record) { a.IsReplaced, a.Then, a.OverAt = true, cluster.Kill, after(2) }
	if j := Join([]Clock{node("broker-1", replaced), node("broker-2", nil)})[0]; j.IsReplaced || j.Then != "" || !j.Open() {
		t.Errorf("one node is still paused: %+v", j.Clock)
	}
	ended := func(a *Record) { a.OverAt = after(5) }
	if j := Join([]Clock{node("broker-1", ended), node("broker-2", replaced)})[0]; !j.IsReplaced || !j.OverAt.Equal(after(5)) {
		t.Errorf("both have ended: %+v", j.Clock)
	}
	if j := Join([]Clock{node("broker-1", func(a *Record) { a.Then = cluster.Kill }), node("broker-2", nil)})[0]; j.Then != cluster.Kill {
		t.Errorf("an older supervisor's clock has lost its second fault: %+v", j.Clock)
	}
}

func TestTheBriefNameOfAFault(t *testing.T) {
	for _, test := range []struct {
		verb         cluster.Verb
		extent, want string
	}{
		{cluster.Cut, "broker-2", "broker-1 cut off"},
		{cluster.Cut, "broker-2 --one-way", "broker-1 unable to send to broker-2"},
		{cluster.PauseReplication, "orders/0", "broker-1 paused as a follower"},
	} {
		if got := new(accountOf(test.verb, "broker-1", test.extent)).WhatBriefly(); got != test.want {
			t.Errorf("%s %s: got %q, want %q", test.verb, test.extent, got, test.want)
		}
	}
}

func TestWhenOnlyTheUserCanEndAFault(t *testing.T) {
	for name, test := range map[string]struct {
		node  string
		times Times
		want  bool
	}{
		"applications":        {admin.Applications, Times{Returned: time.Second}, true},
		"an unnoticed broker": {"broker-1", Times{}, false},
		"a replaced broker":   {"broker-1", Times{Detected: time.Second}, true},
		"it catches up":       {"broker-1", Times{Detected: time.Second, Returned: time.Minute}, false},
	} {
		a := faultAt(0, cluster.Kill, test.node, func(a *Record) { a.Times = test.times })
		if got := a.AwaitsUser(); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestASummaryStatesOnlyAKnownCost(t *testing.T) {
	failover := outage.Answer{Total: 3, Worst: outage.Share{Partitions: 1, Shortest: time.Second, Longest: time.Second}}
	for name, test := range map[string]struct {
		change func(*Record)
		begins string
	}{
		"no answer yet":              {func(*Record) {}, "fault still active"},
		"a late mark with an outage": {func(a *Record) { a.Late, a.Answer = true, failover }, "writes stopped for 1.0 s"},
		"an open outage":             {func(a *Record) { a.Answer, a.Answer.Since = failover, start }, "writes stopped for 1.0 s so far"},
		"a consumer's next fault": {
			func(a *Record) { a.Group, a.IsReplaced = "billing", true },
			"until the next fault",
		},
		"a replaced consumer": {
			func(a *Record) { a.Group, a.Partitions, a.IsReplaced, a.Answer.Total = "billing", 2, true, 3 },
			"group billing got no records from 2 partitions until the next fault",
		},
	} {
		if got := summaryOf(faultAt(0, cluster.Kill, "broker-1", test.change).Clock, 1); !strings.HasPrefix(got, test.begins) {
			t.Errorf("%s: got %q, want %q", name, got, test.begins)
		}
	}
}

func summaryOf(c Clock, now float64) string { return (&Record{Clock: c, AsOf: after(now)}).Summary() }
