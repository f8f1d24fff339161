package findings

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The subjects of findings about the whole cluster.
const (
	cluster = "cluster"
	leaders = "leaders"
	disk    = "disk"
)

// judgePlacement applies the rules that only make sense while all replicas are where they belong.
func (j *judge) judgePlacement() {
	j.findUnwritable()
	if admin.Check(j.s).Impaired() {
		j.keep(func(f *admin.Finding) bool {
			isUneven := f.Kind == admin.Skewed && (f.Subject == leaders || f.Subject == disk)
			t, isTopic := j.s.Topic(f.Subject)
			wasUnwritable := isTopic && !t.Internal && f.Urgent
			return isUneven || f.Kind == admin.Fragile && !wasUnwritable && !j.isUnwritable(f.Subject)
		})
		j.unjudged = append(j.unjudged, "fragile, skewed: the cluster is not healthy")
		return
	}
	j.fragile()
	if !j.hasSickBroker() { // its leaders may have been moved away on purpose
		j.leaders()
	}
	j.sizes()
}

// findUnwritable finds topics with fewer replicas than min.insync.replicas. Brokers before Kafka 3.7 refuse their writes.
func (j *judge) findUnwritable() {
	if !j.s.Strict {
		return
	}
	for _, t := range j.s.Topics {
		if !j.isUnwritable(t.Name) {
			continue
		}
		j.add(admin.Finding{
			Kind: admin.Fragile, Subject: t.Name, Urgent: true, Summary: "it refuses every write with acks=all",
			Evidence: []string{
				fmt.Sprintf("It has %s, and min.insync.replicas is %d.", human.Plural(t.Totals().Replicas, "replica"), t.MinISR),
			},
			Advice: "Lower min.insync.replicas (kdrill topic alter), or add replicas (kdrill topic move).",
		})
	}
}

func (j *judge) isUnwritable(topic string) bool {
	t, found := j.s.Topic(topic)
	return found && t.Strict && t.Totals().BelowMinISR > 0 && t.MinISR > t.Totals().Replicas
}

// withoutMoves returns the cluster without the topics whose replicas move. Their earlier findings stay.
func (j *judge) withoutMoves() admin.Snapshot {
	rest := *j.s
	if j.s.Moving() == 0 {
		return rest
	}
	rest.Topics = slices.DeleteFunc(slices.Clone(rest.Topics), func(t *admin.Topic) bool {
		if t.Totals().Moving == 0 {
			return false
		}
		j.keep(func(f *admin.Finding) bool { return f.Kind == admin.Fragile && f.Subject == t.Name })
		j.doubt("fragile: the replicas of %s are moving", t.Name)
		return true
	})
	return rest
}

// mostFragile is the number of topics that get a finding each. More of them share one.
const mostFragile = 3

// fragile finds topics that one broker or one rack would stop. A single broker and a single rack are what their owner
// chose, and no placement would help.
func (j *judge) fragile() {
	if j.s.Members() < 2 {
		return
	}
	rest := j.withoutMoves()
	all := j.harmful(&rest)
	var topics []*admin.Topic
	for risks := all; len(risks) > 0; risks = j.harmful(&rest) {
		for _, r := range risks {
			if t, ok := rest.Topic(r.Worst.Topic); ok {
				topics = append(topics, t)
				rest.Topics = slices.DeleteFunc(slices.Clone(rest.Topics), func(other *admin.Topic) bool { return other == t })
			}
			if len(topics) > mostFragile {
				f := fragility(cluster, all)
				var names []string
				for _, t := range topics {
					names = append(names, t.Name)
				}
				f.Evidence = slices.Insert(f.Evidence, 0, "Among the topics are "+human.And(names)+".")
				j.add(f)
				return
			}
		}
	}
	for _, t := range topics {
		rest.Topics = []*admin.Topic{t}
		f := fragility(t.Name, j.harmful(&rest))
		f.Evidence = slices.Insert(f.Evidence, 0, fmt.Sprintf("The topic has %s, and min.insync.replicas is %s.", human.Plural(t.Totals().Replicas, "replica"), minISR(t)))
		j.add(f)
	}
}

func minISR(t *admin.Topic) string {
	if t.MinISR == 0 {
		return "unknown"
	}
	return fmt.Sprint(t.MinISR)
}

// harmful returns the brokers and racks whose loss stops partitions, the worst first.
func (j *judge) harmful(s *admin.Snapshot) []admin.Risk {
	racks := len(s.Racks())
	risks := slices.DeleteFunc(s.PlacementRisks(), func(r admin.Risk) bool {
		if r.Unknown > 0 && r.Rack == "" {
			j.doubt("fragile: %s has unknown replicas or min.insync.replicas", "a topic")
		}
		return !r.Harms() || r.Rack != "" && (racks < 2 || len(r.Brokers) < 2)
	})
	slices.SortStableFunc(risks, func(a, b admin.Risk) int {
		return cmp.Or(cmp.Compare(min(len(a.Rack), 1), min(len(b.Rack), 1)), cmp.Compare(b.Offline, a.Offline), cmp.Compare(b.NoWrites, a.NoWrites))
	})
	return risks
}

// fragility describes some risks, of which there is at least one. It is urgent for internal topics, because all groups
// or transactions depend on them.
func fragility(subject string, risks []admin.Risk) admin.Finding {
	f := admin.Finding{
		Kind: admin.Fragile, Subject: subject, Summary: fmt.Sprintf("without %s, %s", risks[0].Domain, risks[0].Harm()),
		Advice: "Add replicas or spread them over the racks (kdrill topic move), and keep min.insync.replicas below their number.",
	}
	for _, r := range risks {
		line := fmt.Sprintf("without %s, %s, such as %s", r.Domain, r.Harm(), r.Worst)
		if r.Quorum != nil && !r.Quorum.Holds() {
			line += "; no quorum remains"
		}
		f.Urgent, f.Evidence = f.Urgent || r.Internal > 0 && r.Rack == "", append(f.Evidence, line)
	}
	return f
}

// The limits for uneven leaders. Small clusters cannot be even.
const (
	leastDisplaced = 3
	leastMean      = 10
)

// choosesOwnLeaders reports whether a topic's leaders are uneven on purpose, or ignore the preferred replicas.
func choosesOwnLeaders(t *admin.Topic) bool {
	return t.Storage.Replication != admin.ByISR || t.Storage.Observers > 0
}

// leaders finds brokers that lead far fewer partitions than they should, or than the others.
func (j *judge) leaders() {
	s := j.s
	if s.Members() < 2 || slices.ContainsFunc(s.Topics, choosesOwnLeaders) {
		return
	}
	electable := map[int32]int{} // partitions that an election would return to each broker
	for _, t := range s.Topics {
		for i := range t.Partitions {
			if p := &t.Partitions[i]; len(p.Replicas) > 0 && p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0]) {
				electable[p.Replicas[0]]++
			}
		}
	}
	loads, mean := s.Loads(), s.PartitionCount()/s.Members()
	f := admin.Finding{Kind: admin.Skewed, Subject: leaders}
	var displaced, idle []string
	var leads, should, idleLeads int
	for _, b := range s.Brokers {
		if !b.Registered {
			continue
		}
		n, name := loads[b.ID].Leads, admin.NodeName(b.ID)
		line := fmt.Sprintf("%s leads %s", name, human.Plural(n, "partition"))
		switch away := electable[b.ID]; {
		case away >= leastDisplaced && away >= n:
			displaced, leads, should = append(displaced, name), leads+n, should+n+away
			f.Evidence = slices.Insert(f.Evidence, 0, fmt.Sprintf("%s, and is the preferred leader of %d more", line, away))
		case mean >= leastMean && 3*n < mean:
			idle, idleLeads = append(idle, name), idleLeads+n
			f.Evidence = slices.Insert(f.Evidence, 0, line)
		default:
			f.Evidence = append(f.Evidence, line)
		}
	}
	verb := func(names []string) string {
		if len(names) == 1 {
			return names[0] + " leads "
		}
		return some(names) + " lead "
	}
	switch {
	case len(displaced) > 0:
		f.Summary = fmt.Sprintf("%s%s, should lead %s", verb(displaced), human.Plural(leads, "partition"), human.Count(int64(should)))
		f.Advice, f.Remedy = "Elect the preferred leaders.", admin.RemedyElect
	case len(idle) > 0:
		f.Summary = fmt.Sprintf("%s%s, the mean is %s", verb(idle), human.Plural(idleLeads, "partition"), human.Count(int64(mean)))
		f.Advice = "An election would not help. Spread the replicas over all brokers (kdrill topic move)."
	default:
		return
	}
	j.add(f)
}

// sizes finds a broker that stores far more than the others.
func (j *judge) sizes() {
	const leastExcess = 1_000_000_000
	var most *admin.Broker
	var sum, n int64
	for i := range j.s.Brokers {
		b := &j.s.Brokers[i]
		if !b.Registered {
			continue
		}
		if b.LogBytes < 0 {
			j.keep(func(f *admin.Finding) bool { return f.Kind == admin.Skewed && f.Subject == disk })
			j.doubt("skewed: the disk of %s is unknown", admin.NodeName(b.ID))
			return
		}
		if sum, n = sum+b.LogBytes, n+1; most == nil || b.LogBytes > most.LogBytes {
			most = b
		}
	}
	if n < 2 {
		return
	}
	others := (sum - most.LogBytes) / (n - 1)
	if most.LogBytes < 2*others || most.LogBytes-others < leastExcess {
		return
	}
	j.add(admin.Finding{
		Kind: admin.Skewed, Subject: disk, Summary: fmt.Sprintf("%s stores %s, the others %s each", admin.NodeName(most.ID), human.Bytes(most.LogBytes), human.Bytes(others)),
		Evidence: []string{fmt.Sprintf("All %d brokers together store %s.", n, human.Bytes(sum))},
		Advice:   "Find its largest partitions (kdrill log-dirs), and move some to other brokers (kdrill topic move).",
	})
}
