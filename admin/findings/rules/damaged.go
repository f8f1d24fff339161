package rules

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

var damaged = Rule{
	Kind: admin.Damaged, broker: findDamaged,
	When: when("A broker is `damaged` if it is running, but reports a failed log directory. If kdrill cannot read the broker's "+
		"directories, it takes offline replicas on the broker as the sign, once the broker has run for %s. The problem is "+
		"urgent if partitions have stopped working, or writes are refused.", afterStart),
	Twin: "the offline replicas of a broker that is down or starting",
}

func findDamaged(out *Report, s *admin.Snapshot, b *admin.Broker) {
	hidesDirs := b.LogBytes < 0 && s.At.Sub(b.RegisteredAt) > afterStart
	if !runs(s, b.ID) || len(b.FailedDirs) == 0 && !hidesDirs {
		return
	}
	harm := newBrokerHarm()
	lost := 0
	for at, p := range s.Replicas(b.ID) {
		if slices.Contains(p.OfflineReplicas, b.ID) {
			t, _ := s.Topic(at.Topic)
			harm.count(s, t, p, s.StateOf(t, p), b.ID)
			lost++
		}
	}
	f := admin.Finding{
		Kind: admin.Damaged, Subject: admin.NodeName(b.ID), Urgent: len(harm.Partitions) > 0,
		Summary:  "its log directory " + some(b.FailedDirs) + " has failed",
		Evidence: []string{"The broker runs. The cluster lists " + human.Plural(lost, "offline replica") + " on it."},
		Advice: adviseRestart(s,
			"Repair the disk or free its space, and then restart the broker. Keep its files while a partition is offline."),
	}
	if len(b.FailedDirs) == 0 {
		if lost == 0 {
			return
		}
		f.Summary = "it runs with offline replicas, so a log directory seems to have failed"
	}
	harm.describe(s, &f)
	out.add(f).Reach = harm.Reach
}
