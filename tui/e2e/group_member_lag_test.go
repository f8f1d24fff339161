package e2e_test

import (
	"regexp"
	"testing"
)

func TestAMemberShowsTheLagOfItsOwnPartitions(t *testing.T) {
	d := billingAfter("A01 B2", 3)
	g := &d.Snapshot.Groups[0]
	for p, lag := range []int64{100, 20, 7} {
		row := &g.Partitions[p]
		row.Member, row.Lag, row.End = g.Members[p/2].ID, lag, row.Committed+lag
		g.Lag += lag
	}

	view := see(openMembers(d), d)
	for member, lag := range map[string]string{"a": "120", "b": "7"} {
		if !regexp.MustCompile(`(?m)^\W*` + member + `  +\S.*  ` + lag + `\b`).MatchString(view) {
			t.Errorf("want the lag %s in the row of %s:\n%s", lag, member, view)
		}
	}
}
