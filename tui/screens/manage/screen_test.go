package manage

import (
	"errors"
	"testing"
	"time"

	"kdrill/admin/inspect"
	"kdrill/tui/contract"
)

func TestLargeListsAreReadRarely(t *testing.T) {
	s := New(subjects, "")
	now := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	reads := func(after time.Duration) bool {
		now = now.Add(after)
		return len(s.Update(contract.Data{Now: now, Interval: time.Second})) > 0
	}
	reads(0)
	s.Enter()
	s.Update(contract.Inspected{Name: s.name(), List: &inspect.List{}})
	if reads(30 * time.Second) {
		t.Error("it is read again after half a minute")
	}
	if !reads(30 * time.Second) {
		t.Error("it is not read again after a minute")
	}
	if len(s.Refresh()) == 0 {
		t.Error("the user cannot read it now")
	}
	s.Update(contract.Inspected{Name: s.name(), Err: errors.New("the registry does not answer")})
	if !reads(readAgain) {
		t.Error("after an error, the list does not return soon")
	}
}
