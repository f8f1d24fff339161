package manage

import (
	"testing"

	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func TestTheMenuReadsUnaskedOnlyInAHealthyLocalCluster(t *testing.T) {
	tall := func(d contract.Data) contract.Data {
		d.Page = 30
		return d
	}
	if got := NewMenu(noTabs).Update(tall(uitest.Healthy())); len(got) != 1 {
		t.Errorf("healthy: %v", got)
	}
	if got := NewMenu(noTabs).Update(tall(uitest.Failed())); got != nil {
		t.Errorf("during a fault: %v", got)
	}
	foreign := tall(uitest.Healthy())
	foreign.Status = nil
	m := NewMenu(noTabs)
	if unasked, asked := m.Update(foreign), m.Refresh(); unasked != nil || len(asked) != 1 {
		t.Errorf("another cluster: %v, and after r %v", unasked, asked)
	}
}
