package records

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestALossCoversOnlyRecordsOfItsRangeAndItsTime(t *testing.T) {
	loss := Loss{Topic: "orders", Partition: 1, From: 5, To: 7, Epoch: 3, At: time.Unix(100, 0)}
	for name, change := range map[string]func(*Record){
		"":                  func(*Record) {},
		"another topic":     func(r *Record) { r.Topic = "pay" },
		"another partition": func(r *Record) { r.Partition = 0 },
		"an earlier offset": func(r *Record) { r.Offset = 4 },
		"a later offset":    func(r *Record) { r.Offset = 7 },
		"a later epoch":     func(r *Record) { r.LeaderEpoch = 4 },
		"a later fetch":     func(r *Record) { r.fetchedAt = time.Unix(101, 0) },
	} {
		r := Record{Topic: "orders", Partition: 1, Offset: 5, LeaderEpoch: 3, fetchedAt: time.Unix(99, 0)}
		if change(&r); loss.Covers(&r) != (name == "") {
			t.Errorf("%q: covered: %v", name, loss.Covers(&r))
		}
	}
}

func TestALossNamesItsLastOffset(t *testing.T) {
	for to, want := range map[int64]string{6: "offset 5 ", 8: "5 to 7"} {
		if got := (Loss{From: 5, To: to}).String(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAFullListOfLossesStillChanges(t *testing.T) {
	full := make([]Loss, maxLosses)
	next := appendLoss(full, Loss{To: 1})
	if len(next) != maxLosses || haveSameLosses(full, next) || haveSameLosses(full, full[1:]) || !haveSameLosses(next, next) {
		t.Errorf("the list has %d losses, or a change is not noticed", len(next))
	}
}

func TestReadingContinuesAfterSomeFailedChecksOfTheEpoch(t *testing.T) {
	var r reading
	var c cursor
	for n := 1; n <= maxFailedChecks; n++ {
		if got := r.applyCheck(&c, &epochCheck{isDone: true, err: errors.New("refused")}); got != (n == maxFailedChecks) {
			t.Errorf("check %d: continues: %v", n, got)
		}
	}
}
