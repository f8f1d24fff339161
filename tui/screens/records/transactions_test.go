package records

import (
	"testing"

	"kdrill/admin/records"
	"kdrill/tui/contract"
)

// outcomes returns the batch of a tail that has read partition 0 up to offset 8.
func outcomes(name string, aborted ...records.Record) contract.Batch {
	b := contract.Batch{Name: name}
	b.Records, b.To = aborted, records.Place{0: 8}
	return b
}

// withPending returns a screen whose only record is pending, and the batch that aborts it.
func withPending(search string) (*Screen, contract.Batch) {
	s := New("orders")
	s.SetFilter(search)
	s.Enter()
	b := batch(0, 1)
	b.Records[0].Transactional, b.Records[0].Transaction = true, records.Pending
	s.Update(b)
	return s, outcomes("orders transactions of orders", b.Records[0])
}

func TestAnOutcomeReachesTheOpenAndTheMarkedRecord(t *testing.T) {
	s, abort := withPending("")
	press(t, s, "space")
	press(t, s, "enter")
	expectTexts(t, "before", see(s, 120, 30), "!aborted")

	s.Update(abort)
	expectTexts(t, "after", see(s, 120, 30), "aborted")
	if got := s.list.marks[s.list.chosen].Transaction; got != records.Aborted {
		t.Errorf("the marked record would be saved as %q", got)
	}
}

func TestOnlyASearchDropsAnAbortedRecord(t *testing.T) {
	for name, test := range map[string]struct {
		searched, typed string
		want            int
	}{
		"searched":       {"!$aborted", "!$aborted", 0},
		"only typed":     {"", "!$aborted", 1},
		"another search": {"k0", "k0", 1},
	} {
		s, abort := withPending(test.searched)
		s.SetFilter(test.typed)
		if s.Update(abort); len(s.session.Window.Records) != test.want {
			t.Errorf("%s: %d records stay, want %d", name, len(s.session.Window.Records), test.want)
		}
	}
}

func TestAScreenThatWasLeftReadsNoOutcomes(t *testing.T) {
	s, _ := withPending("")
	s.Leave()
	if got := describeRequests(s.Update(contract.Data{Now: noon})); got != "" {
		t.Errorf("it requests %q", got)
	}
}
