package listing

import (
	"slices"
	"testing"

	"kdrill/admin"
)

func TestRefusedConfigsAreAnOmission(t *testing.T) {
	for reason, want := range map[string][]Omission{"": nil, "no access": {{Subject: Configs, Reason: "changes of configs: no access"}}} {
		all := OmittedInCluster(&admin.Snapshot{ConfigsRefused: reason})
		if got := slices.DeleteFunc(all, func(o Omission) bool { return o.Subject != Configs }); !slices.Equal(got, want) {
			t.Errorf("%q: got %+v, want %+v", reason, got, want)
		}
	}
}
