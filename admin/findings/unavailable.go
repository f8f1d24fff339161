package findings

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// electsWithin is the time that an observer grants the controllers for an election.
const electsWithin = 10 * time.Second

// findUnavailable finds a lost or suspected ZooKeeper or KRaft majority. It tolerates an election of the controllers.
func (j *judge) findUnavailable() {
	s := j.s
	failover := s.Failover()
	if !failover.IsOutage() {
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
	}
	for i, c := range s.Coordinators {
		if c.Error != "" && !c.Untold() {
			f.Evidence = append(f.Evidence, s.KeeperName(i)+" "+c.Error+".")
		}
	}
	j.add(f)
}

// The findings whose advice stops a broker or needs a controller.
var (
	kindsThatNeedFailover    = []admin.FindingKind{admin.Down, admin.Slow, admin.Flapping, admin.Uncompacted}
	remediesThatNeedFailover = []admin.Remedy{admin.RemedyElect, admin.RemedyElectAway}
)

// withSafeAdvice returns the findings without advice that would fail during an outage of the metadata, or make it worse.
func withSafeAdvice(s *admin.Snapshot, all []admin.Finding) []admin.Finding {
	if !s.Failover().IsOutage() {
		return all
	}
	all = slices.Clone(all)
	for i := range all {
		f := &all[i]
		if slices.Contains(kindsThatNeedFailover, f.Kind) || slices.Contains(remediesThatNeedFailover, f.Remedy) {
			f.Advice = "Check " + s.MetadataStore() + " first. " + s.RestartWarning()
			f.Remedy = ""
		}
	}
	return all
}

// adviseRestart returns advice that includes the restart of a broker, with a condition unless a failover is known to work.
func (j *judge) adviseRestart(advice string) string {
	if j.s.Failover().State == admin.FailoverWorks {
		return advice
	}
	return "Make sure that " + j.s.MetadataStore() + " works, because no broker can start without it. " + advice
}
