package feed

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// judgeCut shows a snapshot in which broker-1 is the controller, is late, and is cut off from broker-2. It returns a finding.
func judgeCut(t *testing.T, d *contract.Data, at time.Time, kind admin.FindingKind) admin.Finding {
	t.Helper()
	s := uitest.Snapshot()
	s.At = at
	s.TopicsAt = at
	s.Controller = 1
	for ago := 3 * time.Second; ago >= 0; ago -= time.Second {
		s.Brokers[0].History.Late = append(s.Brokers[0].History.Late, admin.Late{Leader: 2, At: at.Add(-ago)})
	}
	s.Judgement = findings.Judge(s, admin.Judgement{})
	judge(d, s, []admin.Missing{{ID: 2, Broker: true, Apart: true, Peer: 1, HasPeer: true}})
	all := d.Snapshot.Judgement.Findings
	i := slices.IndexFunc(all, func(f admin.Finding) bool { return f.Kind == kind })
	if i < 0 {
		t.Fatalf("nothing is %s: %+v", kind, all)
	}
	return all[i]
}

func TestAFindingThatOnlyACutRevealsGetsOlder(t *testing.T) {
	var d contract.Data
	judgeCut(t, &d, uitest.Now, admin.Refused)
	if f := judgeCut(t, &d, uitest.Now.Add(9*time.Second), admin.Refused); !f.Since.Equal(uitest.Now) {
		t.Errorf("it began at %s, not at %s", uitest.Now, f.Since)
	}
}

func TestNoElectionIsAdvisedWhileTheControllerIsCutFromABroker(t *testing.T) {
	if f := judgeCut(t, &contract.Data{}, uitest.Now, admin.Slow); f.Remedy != "" || !strings.Contains(f.Advice, "kdrill heal") {
		t.Errorf("%s: %s", f.Remedy, f.Advice)
	}
}
