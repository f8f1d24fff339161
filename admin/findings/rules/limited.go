package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/security/access"
	"kdrill/internal/human"
)

// nearQuota is the share of a quota from which it explains a lag. The sizes of unread records are estimates.
const nearQuota = 0.8

var limited = Rule{
	Kind: admin.Limited, group: findLimited, needsSurvey: true,
	When: when("A group is `limited` if a quota keeps it from catching up. The group must be %s behind, and its unread records "+
		"must have arrived at more than %g %% of the `consumer_byte_rate` for its client id. A quota for a user is reported "+
		"only as a suspicion, because brokers do not report the user of a group's members.", admin.SuspectAfter, 100*nearQuota),
	Twin: "a quota far above the traffic; a group that reads far less than its quota",
}

// connection is the unit to which a quota applies.
type connection struct {
	clientID string
	broker   int32
}

// traffic has bytes per second.
type traffic struct{ written, read float64 }

func findLimited(out *Report, s *admin.Snapshot, g *admin.Group) {
	if len(s.Survey.Quotas) == 0 || len(g.Members) == 0 {
		return
	}
	all := delayedTraffic(s, g)
	busiestFirst := func(a, b connection) int {
		return cmp.Or(cmp.Compare(all[b].written, all[a].written), cmp.Compare(a.broker, b.broker), cmp.Compare(a.clientID, b.clientID))
	}
	for _, c := range slices.SortedFunc(maps.Keys(all), busiestFirst) {
		for _, q := range possibleQuotas(s.Survey.Quotas, c.clientID) {
			readsFarLess := all[c].read > 0 && all[c].read < q.PerSecond/4
			if all[c].written >= nearQuota*q.PerSecond && !readsFarLess && all[c].read < 4*q.PerSecond {
				addLimited(out, g, q, c, all[c])
				return
			}
		}
	}
}

// delayedTraffic returns the traffic of the partitions in which records wait.
func delayedTraffic(s *admin.Snapshot, g *admin.Group) map[connection]traffic {
	members := g.MemberWork().ByID
	all := map[connection]traffic{}
	for i := range g.Partitions {
		row := &g.Partitions[i]
		p, found := s.Partition(row.At())
		if !found || members[row.Member] == nil || !row.Waits() || row.Waited() < admin.SuspectAfter {
			continue
		}
		c := connection{members[row.Member].ClientID, p.Leader}
		sum := all[c]
		sum.written += float64(row.Lag) * bytesPerRecord(p) / row.Waited().Seconds()
		if row.Trend.Over > 0 {
			sum.read += max(row.PerSecond, 0) * bytesPerRecord(p)
		}
		all[c] = sum
	}
	return all
}

// possibleQuotas returns the quota of a client id for users without their own, and then the quotas of users that may apply instead.
func possibleQuotas(all []admin.ReadQuota, clientID string) (possible []admin.ReadQuota) {
	const limit = "consumer_byte_rate"
	var quotas []access.Quota
	for _, q := range all {
		isForUser := q.User != "" && q.User != access.Default
		switch {
		case q.ClientID != "" && q.ClientID != access.Default && q.ClientID != clientID:
		case isForUser:
			possible = append(possible, q)
		default:
			client := access.Client{User: q.User, ClientID: q.ClientID}
			quotas = append(quotas, access.Quota{Client: client, Limits: map[string]float64{limit: q.PerSecond}})
		}
	}
	if q := access.Effective(quotas, access.Client{ClientID: clientID}, limit); q != nil {
		return slices.Insert(possible, 0, admin.ReadQuota{User: q.User, ClientID: q.ClientID, PerSecond: q.Limits[limit]})
	}
	return possible
}

func addLimited(out *Report, g *admin.Group, q admin.ReadQuota, c connection, t traffic) {
	owner := access.Client{User: q.User, ClientID: q.ClientID}
	const demand = "The unread records of %s on %s arrived at about %s a second. The lag is %s."
	signal := out.add(admin.Finding{
		Kind: admin.Limited, Subject: g.ID,
		Summary:  fmt.Sprintf("the quota of %s holds it back: %s a second", owner, human.Bytes(int64(q.PerSecond))),
		Evidence: []string{fmt.Sprintf(demand, c.clientID, admin.NodeName(c.broker), human.Bytes(int64(t.written)), records(g.Lag))},
		Advice:   "Raise that consumer_byte_rate above the rate of the writes (kdrill quota set). More members would share the quota.",
	})
	if q.User != "" && q.User != access.Default && q.ClientID != c.clientID {
		signal.Excuse = "unless its members log in as another user"
		return
	}
	signal.Reach.Groups = []string{g.ID}
}
