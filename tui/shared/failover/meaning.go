package failover

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

// Meaning returns what the state of the cluster means for its clients: a verdict of a few words, and its reason. troubles are those
// of the snapshot. The fact is empty while partitions fail, because their states explain that.
func (s *Story) Meaning(snap *admin.Snapshot, h admin.Health, troubles admin.Troubles) fault.Fact {
	bad := func(verdict, reason string) fault.Fact {
		return fault.Fact{Name: verdict, Value: reason, Mood: fault.Bad}
	}
	risk := func(verdict, reason string) fault.Fact {
		return fault.Fact{Name: verdict, Value: reason, Mood: fault.Warn}
	}
	switch waiting := s.Waiting(); {
	case len(troubles) > 0 && troubles[0].Condition.Fails():
		return fault.Fact{}
	case snap == nil || snap.Problem != "":
		return bad("No broker answers.", "The state of the partitions is unknown.")
	case snap.Failover().State == admin.FailoverLost:
		return bad("Nothing can fail over:", snap.Failover().Why+". If a broker dies now, its partitions get no new leader.")
	case slices.ContainsFunc(snap.Brokers, isCutOff):
		return risk("Every partition has a leader,", s.describeStale(&snap.Brokers[slices.IndexFunc(snap.Brokers, isCutOff)]))
	case s.Group != "" && !s.Happened(s.Returned):
		return risk("Records wait:", s.whenRead())
	case len(waiting) > 0 && s.UnreadShare(waiting[0]) != "":
		return risk(waiting[0].Client+" cannot read"+s.UnreadShare(waiting[0])+":", "their consumer has failed.")
	case len(waiting) > 0:
		return risk(s.DescribeWait(waiting[0])+",", "although every partition has a leader.")
	case slices.ContainsFunc(s.All, mayHarmUnseen), slices.ContainsFunc(snap.Brokers, isSilent):
		return risk("Every partition has a leader.", "Clients may still be delayed.")
	case len(troubles) > 0:
		return risk("Every partition has a leader.", "Whether all of them take writes is unknown.")
	case slices.ContainsFunc(s.All, func(c recovery.Clock) bool { return c.IsIdle && c.Open() }):
		return risk("The next write will wait for the follower.", ui.Keyed("{W} starts a writer."))
	case h.UnderReplicated > 0:
		return risk(margin(snap))
	case s.Broker < 0 && s.Open() && snap.Failover().State == admin.FailoverWorks && h.Level == admin.Degraded:
		return risk("Writes work now.", "The quorum holds: "+h.Why+".")
	case h.Level != admin.Healthy:
		return risk("Every partition has a leader,", "but "+h.Why+".")
	}
	if s.Group != "" {
		return fault.Fact{Name: "Reads work now.", Value: "Group " + s.Group + " is stable again."}
	}
	if s.PausesFollower() && !s.Open() {
		return fault.Fact{Name: "Writes work now.", Value: "All replicas are in sync."}
	}
	return fault.Fact{Name: "Writes work now.", Value: "Every partition has a leader."}
}

// mayHarmUnseen reports whether a fault can stop clients while leaders and ISRs look well, as a full disk does.
func mayHarmUnseen(c recovery.Clock) bool {
	s := Story{Clock: c}
	return s.Open() && !s.StopsProcess() && !s.Marked() && !s.PausesFollower()
}

func isCutOff(b admin.Broker) bool { return b.IsCutOff() }

func isSilent(b admin.Broker) bool { return b.Registered && b.Error != "" }

// StopsProcess reports whether the fault ends or halts its node.
func (s *Story) StopsProcess() bool {
	return slices.Contains([]cluster.Verb{cluster.Kill, cluster.Stop, cluster.Pause, cluster.Restart}, cluster.Verb(s.Fault.New))
}

// describeStale names the partitions that a cut-off broker has lost without learning of it.
func (s *Story) describeStale(b *admin.Broker) string {
	const mostNames = 2
	var names []string
	for at, former := range s.FormerLeaders {
		if former == b.ID && !at.IsInternal() {
			names = append(names, at.String())
		}
	}
	text := "but clients may still ask " + admin.NodeName(b.ID)
	if len(names) == 0 {
		return text + "."
	}
	slices.Sort(names)
	others := max(len(names)-mostNames, 0)
	names = names[:min(len(names), mostNames)]
	if others > 0 {
		names = append(names, human.More(others, ""))
	}
	return text + ", the old leader of " + human.And(names) + "."
}

// Safety returns whether acknowledged records are in danger. The fact has no name if none are known to be. The answers have the losses.
func (s *Story) Safety(snap *admin.Snapshot) fault.Fact {
	if snap == nil || snap.Problem != "" {
		return fault.Fact{}
	}
	mayStillLead := func(b admin.Broker) bool {
		return b.IsCutOff() || snap.IsCutFromController(b.ID) && s.hasLostLeaders(b.ID)
	}
	cutOff := slices.IndexFunc(snap.Brokers, mayStillLead)
	if cutOff < 0 {
		return fault.Fact{}
	}
	why := admin.NodeName(snap.Brokers[cutOff].ID) + " may still accept writes with acks=1."
	return fault.Fact{Name: "Records can be lost:", Value: why, Mood: fault.Bad}
}

func (s *Story) hasLostLeaders(broker int32) bool {
	for _, former := range s.FormerLeaders {
		if former == broker {
			return true
		}
	}
	return false
}

func (s *Story) whenRead() string {
	switch {
	case s.Empty:
		return "group " + s.Group + " has no members."
	case s.Happened(s.Detected):
		return "group " + s.Group + " is rebalancing."
	}
	return "group " + s.Group + " waits for the session timeout of " + s.Fault.Subject + "."
}

// margin describes the partition that can lose the fewest further replicas.
func margin(snap *admin.Snapshot) (verdict, reason string) {
	inSync, required := 0, 0
	weakest := ""
	for _, t := range snap.Topics {
		if t.Totals().UnderReplicated == 0 {
			continue
		}
		for i := range t.Partitions {
			p := &t.Partitions[i]
			isTighter := required == 0 || len(p.ISR)-t.Needs(p) < inSync-required
			if p.UnderReplicated() && isTighter {
				inSync = len(p.ISR)
				required = t.Needs(p)
				weakest = t.Name
			}
		}
	}
	reason = fmt.Sprintf("%s in sync, min ISR %d", human.Plural(inSync, "replica"), required)
	if slices.ContainsFunc(snap.Topics, func(t *admin.Topic) bool { return !t.Internal && t.MinISR != required }) {
		reason += " in topic " + weakest
	}
	if inSync == required { // a narrow pane leaves out the next sentence
		return "Writes work, with no margin:", reason + ". " + NextFailure(inSync, required)
	}
	return "Writes work now:", reason + ". " + NextFailure(inSync, required)
}

// NextFailure returns a sentence about the loss of a further replica in sync.
func NextFailure(inSync, required int) string {
	switch {
	case inSync == 1:
		return "If the last replica in sync fails, reads and writes stop."
	case inSync <= required:
		return "If one more replica fails, acks=all is refused."
	}
	return "Writes survive one more failure."
}
