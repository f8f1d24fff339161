package records

import (
	"errors"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/tui/contract"
)

const outcomesOfA = "list transactions of a"

func pendingAt(topic string, partition int32, offset int64) records.Record {
	return records.Record{Topic: topic, Partition: partition, Offset: offset, Time: noon, Transaction: records.Pending}
}

// outcomes returns the batch of a tail that has read partition 0 up to offset 8.
func outcomes(name string, aborted ...records.Record) contract.Batch {
	b := contract.Batch{Name: name}
	b.Records, b.To = aborted, records.Place{0: 8}
	return b
}

func TestARecordStaysPendingUntilItsOutcomeWasRead(t *testing.T) {
	var all transactions
	all.watch("list", []records.Record{pendingAt("a", 0, 5), pendingAt("b", 0, 5)}, noon)
	b := outcomes(outcomesOfA, pendingAt("a", 0, 6))
	b.To[1] = 8
	all.take(b, noon)

	for name, test := range map[string]struct {
		record records.Record
		want   string
	}{
		"passed":            {pendingAt("a", 0, 5), ""},
		"delivered":         {pendingAt("a", 0, 6), records.Aborted},
		"known as aborted":  {records.Record{Topic: "a", Offset: 7, Transaction: records.Aborted}, records.Aborted},
		"not reached":       {pendingAt("a", 0, 8), records.Pending},
		"before the start":  {pendingAt("a", 0, 4), records.Pending},
		"another partition": {pendingAt("a", 1, 5), records.Pending},
		"another tail":      {pendingAt("b", 0, 5), records.Pending},
		"without a tail":    {pendingAt("c", 0, 5), records.Pending},
	} {
		if all.settle(&test.record); test.record.Transaction != test.want {
			t.Errorf("%s: the state is %q, want %q", name, test.record.Transaction, test.want)
		}
	}

	all.stop()
	again := pendingAt("a", 0, 6)
	if all.settle(&again); again.Transaction != records.Aborted {
		t.Errorf("delivered again after the tail has stopped, the aborted record is %q", again.Transaction)
	}
}

func TestTheTailOfOutcomesRunsOnlyWhileItIsNeeded(t *testing.T) {
	type list = []records.Record
	const late = outcomeLinger + time.Second
	running, ended := outcomes(outcomesOfA), outcomes(outcomesOfA)
	ended.Ended = true
	failed := ended
	failed.Err = errors.New("no leader")

	// The tail has started at offset 5 of partition 0.
	for name, test := range map[string]struct {
		last  contract.Batch
		list  list
		after time.Duration
		want  string
	}{
		"a later record":       {running, list{pendingAt("a", 0, 9)}, late, ""},
		"earlier records":      {running, list{{Topic: "a"}, pendingAt("a", 0, 3), pendingAt("a", 0, 4)}, 0, "tail map[0:3]"},
		"another partition":    {running, list{pendingAt("a", 1, 2)}, 0, "tail map[0:8 1:2]"},
		"a short pause":        {running, nil, time.Second, ""},
		"a long pause":         {running, nil, late, "untail"},
		"a pause after an end": {ended, nil, late, ""},
		"after an end":         {ended, list{pendingAt("a", 0, 9)}, 0, "tail map[0:9]"},
		"others after an end":  {ended, list{pendingAt("a", 1, 2), pendingAt("a", 2, 1)}, 0, "tail map[1:2 2:1]"},
		"just after a failure": {failed, list{pendingAt("a", 0, 9)}, time.Second, ""},
		"long after a failure": {failed, list{pendingAt("a", 0, 9)}, late, "tail map[0:9]"},
	} {
		var all transactions
		all.watch("list", list{pendingAt("a", 0, 5)}, noon)
		all.take(test.last, noon)
		if got := describeRequests(all.watch("list", test.list, noon.Add(test.after))); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestTheMemoryOfOutcomesIsLimited(t *testing.T) {
	const count = 3 * capacity
	var all transactions
	all.watch("list", []records.Record{pendingAt("a", 0, 0)}, noon)
	b := outcomes(outcomesOfA)
	b.To[0] = count
	all.take(b, noon)

	for offset := range int64(count) {
		all.settle(new(pendingAt("a", 0, offset)))
	}
	if n := len(all.ended); n == 0 || n >= count {
		t.Errorf("%d of %d outcomes are kept", n, count)
	}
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
	if got := s.marked[s.chosen].Transaction; got != records.Aborted {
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
		if s.Update(abort); len(s.window.records) != test.want {
			t.Errorf("%s: %d records stay, want %d", name, len(s.window.records), test.want)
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
