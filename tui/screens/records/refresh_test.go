package records

import (
	"strings"
	"testing"

	"kdrill/tui/contract"
)

func TestRefreshDecodesTheOpenRecordAgain(t *testing.T) {
	s := New("orders")
	s.Enter()
	refused := batch(0, 300)
	for i := range refused.Records {
		refused.Records[i].ValueAs.Problem = "Unauthorized"
	}
	s.Update(refused)
	press(t, s, "k")
	press(t, s, "enter")
	if got := see(s, 100, 30); !strings.Contains(got, "Unauthorized") {
		t.Fatal(got)
	}
	if start := s.Refresh()[0].(contract.Tail).Spec.Start; start.Place[0] != 198 {
		t.Fatalf("reading starts at %v", start)
	}
	see(s, 100, 30) // the screen is drawn before the records arrive
	press(t, s, "w")
	s.Update(batch(198, 102))
	got := see(s, 100, 30)
	if !s.detail.IsOpen() || !strings.Contains(got, "k298") || strings.Contains(got, "Unauthorized") {
		t.Error(got)
	}
}
