package status

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestARecentBeginningIsShownOnlyIfItIsEvidence(t *testing.T) {
	now := time.Now()
	at := now.Add(-5 * time.Second)
	for name, test := range map[string]struct {
		kind  admin.FindingKind
		began admin.Beginning
		want  bool
	}{
		"this call has seen it first": {admin.Stuck, admin.BeganBefore(at), false},
		"a broker was already down":   {admin.Down, admin.BeganBefore(at), true},
		"the logs date a failure":     {admin.Down, admin.InferredBetween(at, at), true},
		"they date another finding":   {admin.Stuck, admin.InferredBetween(at, at), false},
	} {
		var f Finding
		f.Kind = test.kind
		f.SetBeginning(test.began)
		if got := f.describeBeginning(now); (got != "") != test.want {
			t.Errorf("%s: got %q, want a beginning: %v", name, got, test.want)
		}
	}
}

func TestAStatusHasNoJUnitReport(t *testing.T) {
	t.Chdir(t.TempDir())
	err := checkReports([]string{"status.md", "status.xml"})
	if err == nil || !strings.Contains(err.Error(), "status.xml: a status is no test") {
		t.Errorf("got %v, want a refusal of status.xml", err)
	}
}
