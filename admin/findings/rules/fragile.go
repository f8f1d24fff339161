package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/listing"
	"kdrill/admin/predict"
	"kdrill/internal/human"
)

var fragile = Rule{
	Kind: admin.Fragile, cluster: findFragile,
	When: when("A topic is `fragile` if it would stop working after the loss of one broker or one rack. The problem is urgent if " +
		"the loss of one broker would stop an internal topic, such as `__consumer_offsets`, although the quorum " +
		"would survive. While the cluster is degraded, kdrill does not check again for `fragile` and `skewed`."),
	Twin: "a single broker or rack, where no placement would help",
}

// placementUnjudged is the note of the rules that need all replicas where they belong.
const placementUnjudged = "the placement of replicas: that needs a healthy cluster"

func findFragile(out *Report, s *admin.Snapshot) {
	isImpaired := health.Check(s).Impaired()
	out.cannotCheck(func(f *admin.Finding) bool {
		t, exists := s.Topic(f.Subject)
		return f.Kind == admin.Fragile && exists && (t.Internal || !f.Urgent) && (isImpaired || t.Totals().Moving > 0)
	})
	if isImpaired {
		out.note(placementUnjudged)
		return
	}
	all := addFragileTopics(out, s)
	for _, f := range all {
		if len(all) > listing.MostAlike {
			f.Alias = "fragile:cluster"
		}
	}
}

func addFragileTopics(out *Report, s *admin.Snapshot) (all []*Signal) {
	if s.Members() < 2 {
		return nil
	}
	racks := len(predict.Racks(s))
	for t, risks := range predict.TopicRisks(s) {
		if t.Totals().Moving > 0 {
			out.doubt("fragile: the replicas of %s are moving", t.Name)
		} else if worst := harmful(out, risks, racks); len(worst) > 0 {
			all = append(all, out.add(fragility(s, t, worst)))
		}
	}
	return all
}

// harmful returns the brokers and racks whose loss stops partitions, the worst first.
func harmful(out *Report, all []predict.Risk, racks int) (risks []*predict.Risk) {
	for i := range all {
		r := &all[i]
		if r.Unknown > 0 && r.Rack == "" {
			out.doubt("fragile: %s has unknown replicas or min.insync.replicas", "a topic")
		}
		if r.Harms() && (r.Rack == "" || racks > 1 && len(r.Brokers) > 1) {
			risks = append(risks, r)
		}
	}
	slices.SortStableFunc(risks, func(a, b *predict.Risk) int {
		return cmp.Or(compareBools(a.Rack != "", b.Rack != ""), cmp.Compare(b.Offline, a.Offline), cmp.Compare(b.NoWrites, a.NoWrites))
	})
	return risks
}

// fragility describes some risks, of which there is at least one. It is urgent for internal topics, because all groups
// or transactions depend on them.
func fragility(s *admin.Snapshot, t *admin.Topic, risks []*predict.Risk) admin.Finding {
	replicas := human.Plural(t.Totals().Replicas, "replica")
	f := admin.Finding{
		Kind: admin.Fragile, Subject: t.Name, Summary: fmt.Sprintf("without %s, %s", risks[0].Domain, risks[0].Harm()),
		Evidence: []string{fmt.Sprintf("The topic has %s, and min.insync.replicas is %s.", replicas, minISR(t))},
		Advice:   "Add replicas or spread them over the racks (kdrill topic move). Keep min.insync.replicas below the replication factor.",
	}
	if risks[0].Rack != "" && canUseMoreRacks(s, t) {
		f.Advice = "Spread the replicas over the racks with kdrill topic move --balance."
	}
	if !slices.ContainsFunc(risks, keepsQuorum) {
		f.Summary = fmt.Sprintf("without %s, no quorum remains, so %s", risks[0].Domain, risks[0].Harm())
		f.Advice = "Run three nodes of " + s.MetadataStore() + ", on different hosts or racks. More replicas alone would not help."
	}
	for _, r := range risks {
		line := fmt.Sprintf("without %s, %s, such as %s", r.Domain, r.Harm(), r.Worst)
		if r.Offline+r.NoWrites == 1 {
			line = fmt.Sprintf("without %s, %s: %s", r.Domain, r.Harm(), r.Worst)
		}
		if !keepsQuorum(r) {
			line += "; no quorum remains"
		}
		f.Urgent = f.Urgent || r.Internal > 0 && r.Rack == "" && keepsQuorum(r)
		f.Evidence = append(f.Evidence, line)
	}
	return f
}

func keepsQuorum(r *predict.Risk) bool { return r.Quorum == nil || r.Quorum.Holds() }

// canUseMoreRacks reports whether a partition has two replicas in one rack, and none in another.
func canUseMoreRacks(s *admin.Snapshot, t *admin.Topic) bool {
	racks := len(predict.Racks(s))
	return slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool {
		var used []string
		for _, id := range p.Replicas {
			if b, found := s.Broker(id); found && !slices.Contains(used, b.Rack) {
				used = append(used, b.Rack)
			}
		}
		return len(used) < min(racks, len(p.Replicas))
	})
}

func minISR(t *admin.Topic) string {
	if t.MinISR == 0 {
		return "unknown"
	}
	return fmt.Sprint(t.MinISR)
}
