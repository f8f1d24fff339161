package records

import (
	"testing"

	"kdrill/admin/records"
)

func TestASearchFromTheEndIncludesTheRecordsOnTheScreen(t *testing.T) {
	s := New("orders")
	s.restart(records.Start{Kind: records.StartEnd})
	if got := s.filter.chosenStart(s.session.Start); got.Kind != records.StartLast {
		t.Errorf("the search starts at %+v", got)
	}
}
