package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/internal/human"
)

// The limits for uneven leaders. Small clusters cannot be even.
const (
	leastDisplaced = 3
	leastMean      = 10
)

// Leaders is the subject of the finding about uneven leaders.
const Leaders = "leaders"

var unevenLeaders = Rule{
	Kind: admin.Skewed, cluster: findUnevenLeaders,
	When: when("A cluster is `skewed` if a broker leads too few partitions. Either of these signs is enough:\n"+
		"- Other brokers lead at least half of the partitions for which this broker is the preferred leader, and these are "+
		"at least %d partitions.\n"+
		"- The broker leads less than a third of the mean number of partitions per broker, and that mean is at least %d.",
		leastDisplaced, leastMean),
	Twin: "a small cluster; services that choose their own leaders; a broker that is leaving or cordoned",
}

// choosesOwnLeaders reports whether a topic's leaders are uneven on purpose, or ignore the preferred replicas.
func choosesOwnLeaders(t *admin.Topic) bool {
	return t.Storage.Replication != admin.ByISR || t.Storage.Observers > 0
}

// leadership sums up some brokers.
type leadership struct {
	brokers       []string
	leads, should int
}

func (l *leadership) add(broker string, leads, should int) {
	l.brokers = append(l.brokers, broker)
	l.leads += leads
	l.should += should
}

func (l *leadership) describe(partition string) string {
	verb := " lead "
	if len(l.brokers) == 1 {
		verb = " leads "
	}
	return some(l.brokers) + verb + human.Plural(l.leads, partition)
}

func findUnevenLeaders(out *Report, s *admin.Snapshot) {
	if health.Check(s).Impaired() {
		out.cannotCheck(func(f *admin.Finding) bool { return f.Kind == admin.Skewed && f.Subject == Leaders })
		return
	}
	if s.Members() < 2 || slices.ContainsFunc(s.Topics, choosesOwnLeaders) {
		return
	}
	partition := "partition"
	if s.MayHide(admin.HiddenTopics) {
		partition = "visible partition"
	}

	electable := countElectable(s)
	mean := s.PartitionCount() / s.Members()
	loads := s.Loads()
	f := admin.Finding{Kind: admin.Skewed, Subject: Leaders}
	var displaced, idle leadership
	for _, b := range s.Brokers {
		leads := loads[b.ID].Leads
		name := admin.NodeName(b.ID)
		line := fmt.Sprintf("%s leads %s", name, human.Plural(leads, partition))
		switch away := electable[b.ID]; {
		case !b.TakesReplicas():
		case away >= leastDisplaced && away >= leads:
			displaced.add(name, leads, leads+away)
			f.Evidence = slices.Insert(f.Evidence, 0, fmt.Sprintf("%s, and is the preferred leader of %d more", line, away))
		case mean >= leastMean && 3*leads < mean:
			idle.add(name, leads, mean)
			f.Evidence = slices.Insert(f.Evidence, 0, line)
		default:
			f.Evidence = append(f.Evidence, line)
		}
	}
	switch {
	case len(displaced.brokers) > 0:
		f.Summary = displaced.describe(partition) + ", should lead " + human.Count(int64(displaced.should))
		f.Advice = "Elect the preferred leaders."
		f.Remedy = admin.RemedyElect
	case len(idle.brokers) > 0:
		f.Summary = idle.describe(partition) + ", the mean is " + human.Count(int64(mean))
		f.Advice = "An election would not help. " + adviseFilling
		f.Remedy = admin.RemedyBalance
	default:
		return
	}
	out.add(f)
}

// countElectable counts the partitions that an election would return to each broker.
func countElectable(s *admin.Snapshot) map[int32]int {
	electable := map[int32]int{}
	for _, t := range s.Topics {
		for i := range t.Partitions {
			if p := &t.Partitions[i]; len(p.Replicas) > 0 && p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0]) {
				electable[p.Replicas[0]]++
			}
		}
	}
	return electable
}
