package listing

import (
	"fmt"
	"slices"
	"testing"

	"kdrill/admin"
)

func TestAGroupIsConcernedByItsFindingsAndTheirCauses(t *testing.T) {
	stuck := func(group, cause string) admin.Finding {
		return admin.Finding{Kind: admin.Stuck, Subject: group, CausedBy: cause}
	}
	down := admin.Finding{Kind: admin.Down, Subject: "broker-1"}
	fragile := admin.Finding{Kind: admin.Fragile, Subject: "billing"}
	mail := stuck("mail", "")
	for name, test := range map[string]struct {
		finding, other admin.Finding
		want           bool
	}{
		"its own":               {finding: stuck("billing", ""), want: true},
		"of another group":      {finding: mail, other: stuck("billing", mail.Key())},
		"a topic of that name":  {finding: fragile, other: stuck("billing", fragile.Key())},
		"it names the group":    {finding: admin.Finding{Kind: admin.Hanging, Groups: []string{"billing"}}, want: true},
		"the cause of its own":  {finding: down, other: stuck("billing", down.Key()), want: true},
		"the cause of another":  {finding: down, other: stuck("mail", down.Key())},
		"an unrelated incident": {finding: down, other: stuck("billing", "")},
	} {
		j := &admin.Judgement{Findings: []admin.Finding{test.finding, test.other}}
		if got := slices.Contains(ConcerningEachGroup(j)["billing"], &j.Findings[0]); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestAGroupHasEachFindingOnceAndTheWorstFirst(t *testing.T) {
	down := admin.Finding{Kind: admin.Down, Subject: "broker-1", Groups: []string{"billing"}}
	stuck := admin.Finding{Kind: admin.Stuck, Subject: "billing", Groups: []string{"billing"}, CausedBy: down.Key()}
	j := &admin.Judgement{Findings: []admin.Finding{down, stuck}}
	if got := ConcerningEachGroup(j)["billing"]; !slices.Equal(got, []*admin.Finding{&j.Findings[0], &j.Findings[1]}) {
		t.Errorf("got %v", got)
	}
}

// BenchmarkFindingsOfAllGroups measures what "kdrill group describe '*'" needs if each group is stuck for a cause of its own.
func BenchmarkFindingsOfAllGroups(b *testing.B) {
	for _, groups := range []int{300, 3000} {
		var j admin.Judgement
		for i := range groups {
			cause := admin.Finding{Kind: admin.Down, Subject: fmt.Sprint("broker-", i)}
			j.Findings = append(j.Findings, cause, admin.Finding{Kind: admin.Stuck, Subject: fmt.Sprint("app-", i), CausedBy: cause.Key()})
		}
		b.Run(fmt.Sprint(groups), func(b *testing.B) {
			for b.Loop() {
				ConcerningEachGroup(&j)
			}
		})
	}
}

func TestAMuteNamesAKnownKindOrAnAlias(t *testing.T) {
	if CheckMutedKind("stu*:a") != nil || CheckMutedKind("stock:a") == nil {
		t.Errorf("got %v for stu*, and %v for stock", CheckMutedKind("stu*:a"), CheckMutedKind("stock:a"))
	}
	f := &admin.Finding{Kind: admin.Fragile, Subject: "orders", Alias: "fragile:broker-1"}
	if got := (Mutes{f.Alias}).Match(f); got != f.Alias || IsShared(f) {
		t.Errorf("got the pattern %q, and a shared line: %v", got, IsShared(f))
	}
}
