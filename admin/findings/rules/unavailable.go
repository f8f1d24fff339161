package rules

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// electsWithin is the time that an observer grants the controllers for an election.
const electsWithin = 10 * time.Second

var unavailable = Rule{
	Kind: admin.Unavailable, cluster: findUnavailable,
	When: when("ZooKeeper or the KRaft controllers are `unavailable` if their quorum is [lost or in "+
		"doubt](faults.md#whether-a-restart-is-safe). The problem is urgent if the quorum is lost, for example when no "+
		"controller has answered for %s. If the controllers may only be electing a leader, the console waits %s "+
		"before it reports the problem. If ZooKeeper does not answer, and kdrill [cannot safely confirm that through the "+
		"brokers](guest.md#if-zookeeper-is-closed-to-kdrill), the problem is only a risk.", admin.MajorityLostAfter, electsWithin),
	Twin: "an election of the controllers",
}

func findUnavailable(out *Report, s *admin.Snapshot) {
	failover := s.Failover()
	if !failover.IsOutage() {
		findSilentZooKeeper(out, s)
		return
	}
	f := admin.Finding{
		Kind: admin.Unavailable, Subject: "ZooKeeper", Urgent: failover.State == admin.FailoverLost, Summary: failover.Why,
		Evidence: []string{
			s.RestartWarning(),
			"Without a quorum, running brokers keep serving, but no leader, ISR, topic or config can change.",
		},
		Advice: "Keep the brokers running. Check the ZooKeeper nodes, and the network between them and the brokers.",
	}
	if s.Mode == admin.ModeKRaft {
		f.Subject = "controllers"
		f.Since = s.LeaderlessSince
		f.Advice = "Keep the brokers running. Start the stopped controllers, and check the network between them and the brokers."
	}
	if s.Mode == admin.ModeKRaft && !f.Urgent {
		if !s.Observed.IsZero() && s.At.Sub(f.Since) < electsWithin {
			return
		}
		f.Evidence = append(f.Evidence, "An election looks the same, but ends within "+human.Age(admin.MajorityLostAfter)+".")
		f.Advice += observeLonger(s)
	}
	if s.HasMissingNodes() {
		f.Advice = "Keep the brokers running. " + AdviseHeal(s)
	}
	for i, c := range s.Coordinators {
		if c.Error != "" && !c.Untold() {
			f.Evidence = append(f.Evidence, phrases.KeeperName(s, i)+" "+c.Error+".")
		}
	}
	out.add(f)
}

// findSilentZooKeeper reports the only sign of a lost ZooKeeper that a job in a fresh container can get without harm.
func findSilentZooKeeper(out *Report, s *admin.Snapshot) {
	if !s.HasSilentZooKeeper() {
		return
	}
	out.add(admin.Finding{
		Kind: admin.Unavailable, Subject: "ZooKeeper", Summary: s.FoundZooKeeper.Problem(),
		Evidence: []string{"ZooKeeper is down, or a firewall rejects this computer.", s.RestartWarning()},
		Advice:   "Keep the brokers running, and check the ZooKeeper nodes. If they work, give this job --zookeeper or a state folder.",
	})
}
