package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

const (
	unevenTimes = 2
	leastExcess = 1_000_000_000
)

var unevenSizes = Rule{
	Kind: admin.Skewed, cluster: findUnevenSizes,
	When: when("A broker stores %d times as much as the others, and %s more.", unevenTimes, human.Bytes(leastExcess)),
	Twin: "a cluster with little data",
}

func findUnevenSizes(out *Report, s *admin.Snapshot) {
	const subject = "disk"
	members := slices.DeleteFunc(slices.Clone(s.Brokers), func(b admin.Broker) bool { return !b.Registered })
	unknown := slices.IndexFunc(members, func(b admin.Broker) bool { return b.LogBytes < 0 })
	isImpaired := admin.Check(s).Impaired()
	if unknown >= 0 && !isImpaired {
		out.doubt("skewed: the disk of %s is unknown", admin.NodeName(members[unknown].ID))
	}
	if unknown >= 0 || isImpaired {
		out.cannotCheck(func(f *admin.Finding) bool { return f.Kind == admin.Skewed && f.Subject == subject })
		return
	}
	if len(members) < 2 {
		return
	}
	var sum int64
	for _, b := range members {
		sum += b.LogBytes
	}
	most := slices.MaxFunc(members, func(a, b admin.Broker) int { return cmp.Compare(a.LogBytes, b.LogBytes) })
	others := (sum - most.LogBytes) / int64(len(members)-1)
	if most.LogBytes < unevenTimes*others || most.LogBytes-others < leastExcess {
		return
	}
	out.add(admin.Finding{
		Kind: admin.Skewed, Subject: subject,
		Summary:  fmt.Sprintf("%s stores %s, the others %s each", admin.NodeName(most.ID), human.Bytes(most.LogBytes), human.Bytes(others)),
		Evidence: []string{fmt.Sprintf("All %d brokers together store %s.", len(members), human.Bytes(sum))},
		Advice:   "Find its largest partitions (kdrill log-dirs), and move some to other brokers (kdrill topic move).",
	})
}
