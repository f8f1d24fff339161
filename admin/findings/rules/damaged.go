package rules

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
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
		Advice:   adviseRestart(s, adviseRepair(s, b.ID)),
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

// adviseRepair also covers a disk that is beyond repair. An empty one is harmless only while other brokers lead its partitions: Kafka
// would elect the broker again for those that it led last, and their other replicas would delete their records.
func adviseRepair(s *admin.Snapshot, broker int32) string {
	const repair = "Repair the disk or free its space, and then restart the broker. "
	var electable []string
	hasAbsentCopy, hasOnlyCopy := false, false
	for at, p := range s.Replicas(broker) {
		if !p.Offline() || !slices.Contains(p.OfflineReplicas, broker) {
			continue
		}
		t, _ := s.Topic(at.Topic)
		switch others := len(p.Replicas) - 1; {
		case others == 0:
			hasOnlyCopy = true
		case len(s.SuccessionOf(t, p).Electable()) < others:
			hasAbsentCopy = true
		default:
			electable = append(electable, at.String())
		}
	}

	const keep = "Keep its files while a partition is offline. If the disk cannot be repaired, "
	switch {
	case hasAbsentCopy:
		return repair + keep + "first start the other replicas of the offline partitions, so that one of them can be elected."
	case len(electable) > 0:
		return repair + keep + "elect other leaders before you replace it. They lose the records that only this disk has: " +
			shell.Command("kdrill elect", electable...).Add("--unclean").String()
	case hasOnlyCopy:
		return repair + keep + "replace it with an empty one. The partitions without another replica then lose all records."
	}
	return repair + "If the disk cannot be repaired, replace it with an empty one. The broker then copies its replicas again."
}
