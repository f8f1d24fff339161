package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/internal/human"
)

const (
	unevenTimes = 2
	emptyTimes  = 3
	leastExcess = 1_000_000_000
)

var unevenSizes = Rule{
	Kind: admin.Skewed, cluster: findUnevenSizes,
	When: when("A cluster is also `skewed` if a broker stores %d times as much data as the mean of the other brokers, or less than "+
		"1/%d of that mean. The difference must be at least %s. A broker with a larger disk may store more.",
		unevenTimes, emptyTimes, human.Bytes(leastExcess)),
	Twin: "a cluster with little data; a broker that is leaving or cordoned",
}

const adviseFilling = "Balance the brokers. If one was emptied on purpose, retire it (kdrill broker retire)."

func findUnevenSizes(out *Report, s *admin.Snapshot) {
	const subject = "disk"
	members := slices.DeleteFunc(slices.Clone(s.Brokers), func(b admin.Broker) bool { return !b.TakesReplicas() })
	unknown := slices.IndexFunc(members, func(b admin.Broker) bool { return b.LogBytes < 0 })
	isImpaired := health.Check(s).Impaired()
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
	byBytes := func(a, b admin.Broker) int { return cmp.Compare(a.LogBytes, b.LogBytes) }
	othersThan := func(b admin.Broker) int64 { return (sum - b.LogBytes) / int64(len(members)-1) }
	report := func(b admin.Broker, advice string) {
		const text = "%s stores %s, the others %s each"
		out.add(admin.Finding{
			Kind: admin.Skewed, Subject: subject, Advice: advice, Remedy: admin.RemedyBalance,
			Summary:  fmt.Sprintf(text, admin.NodeName(b.ID), human.Bytes(b.LogBytes), human.Bytes(othersThan(b))),
			Evidence: []string{human.Capital(human.All(len(members), "broker")) + " together store " + human.Bytes(sum) + "."},
		})
	}
	most := slices.MaxFunc(members, byBytes)
	least := slices.MinFunc(members, byBytes)
	switch {
	case exceeds(most.LogBytes, othersThan(most), unevenTimes*max(1, relativeDisk(most, members))):
		report(most, "Balance the brokers. kdrill log-dirs --by-topic shows what takes the space.")
	case exceeds(othersThan(least), least.LogBytes, emptyTimes/min(1, relativeDisk(least, members))):
		report(least, adviseFilling)
	}
}

func exceeds(more, less int64, times float64) bool {
	return float64(more) >= times*float64(less) && more-less >= leastExcess
}

// relativeDisk returns the size of a broker's disks relative to the mean of the others, or 1 if a size is unknown.
func relativeDisk(b admin.Broker, members []admin.Broker) float64 {
	var own, others int64
	for _, member := range members {
		var size int64
		for _, dir := range member.Dirs {
			size += dir.Total
		}
		switch {
		case size == 0:
			return 1
		case member.ID == b.ID:
			own = size
		default:
			others += size
		}
	}
	return float64(own) * float64(len(members)-1) / float64(others)
}
