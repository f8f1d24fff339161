package feed

import (
	"strings"
	"testing"

	"kdrill/admin/statement"
	"kdrill/cluster/fault/recovery"
)

func TestTheFooterHasTheResultsThatBelongToAFault(t *testing.T) {
	hang := recovery.Caveats{Hang: statement.Statement{Condition: statement.ClientsCanHang}}
	outage := statement.Only(statement.Statement{Condition: statement.NoWrites, Subject: statement.Partitions(2)})
	waited := statement.Only(statement.Statement{Condition: statement.CouldNotWrite, Subject: statement.Named("writer-1")})
	groups := []recovery.GroupResult{{GroupCost: recovery.GroupCost{Name: "billing", Moved: 1, HasRebalanced: true}}}
	for name, test := range map[string]struct {
		fault recovery.Fault
		want  []string
	}{
		"one of several":        {recovery.Fault{Answer: outage, Groups: groups}, nil},
		"the only one":          {recovery.Fault{Answer: outage, StandsAlone: true}, []string{"2 partitions"}},
		"clients may hang":      {recovery.Fault{Answer: outage, Caveats: hang}, []string{"hang"}},
		"a client has hung":     {recovery.Fault{Answer: waited, Caveats: hang}, nil},
		"a group's coordinator": {recovery.Fault{Groups: groups, IsAimedAtGroup: true}, []string{"billing", "rebalance"}},
	} {
		got := resultFacts(&test.fault)
		isRight := len(got) == len(test.want)
		for i := 0; isRight && i < len(got); i++ {
			isRight = strings.Contains(got[i].Text, test.want[i])
		}
		if !isRight {
			t.Errorf("%s: got %v, want %q", name, got, test.want)
		}
	}
}
