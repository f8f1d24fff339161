package session

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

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

// describeRequests names the requests. A tail that continues somewhere has its offsets.
func describeRequests(requests []ui.Request) string {
	var all []string
	for _, request := range requests {
		tail, isTail := request.(contract.Tail)
		_, name, _ := strings.Cut(fmt.Sprintf("%T", request), ".")
		if isTail && tail.Spec.Start.Kind == records.StartPlace {
			name += fmt.Sprint(" ", map[int32]int64(tail.Spec.Start.Place))
		}
		all = append(all, strings.ToLower(name))
	}
	return strings.Join(all, ", ")
}

func TestARecordStaysPendingUntilItsOutcomeWasRead(t *testing.T) {
	var all Transactions
	all.Watch("list", []records.Record{pendingAt("a", 0, 5), pendingAt("b", 0, 5)}, noon)
	b := outcomes(outcomesOfA, pendingAt("a", 0, 6))
	b.To[1] = 8
	all.Take(b, noon)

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
		if all.Settle(&test.record); test.record.Transaction != test.want {
			t.Errorf("%s: the state is %q, want %q", name, test.record.Transaction, test.want)
		}
	}

	all.Stop()
	again := pendingAt("a", 0, 6)
	if all.Settle(&again); again.Transaction != records.Aborted {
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
		var all Transactions
		all.Watch("list", list{pendingAt("a", 0, 5)}, noon)
		all.Take(test.last, noon)
		if got := describeRequests(all.Watch("list", test.list, noon.Add(test.after))); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestTheMemoryOfOutcomesIsLimited(t *testing.T) {
	const count = 3 * MaxRecords
	var all Transactions
	all.Watch("list", []records.Record{pendingAt("a", 0, 0)}, noon)
	b := outcomes(outcomesOfA)
	b.To[0] = count
	all.Take(b, noon)

	for offset := range int64(count) {
		all.Settle(new(pendingAt("a", 0, offset)))
	}
	if n := len(all.ended); n == 0 || n >= count {
		t.Errorf("%d of %d outcomes are kept", n, count)
	}
}
