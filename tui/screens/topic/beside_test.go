package topic

import (
	"context"
	"slices"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestLatestRecordsAreReadWhereTheCursorRests(t *testing.T) {
	s, d := New("orders"), uitest.Healthy()
	d.Columns = 160
	expect := func(what string, after time.Duration, want ...int32) {
		t.Helper()
		var read []int32
		d.Now = d.Now.Add(after)
		for _, w := range s.Update(d) {
			if tail, ok := w.(contract.Tail); ok {
				read = append(read, tail.Spec.Partitions...)
			}
		}
		if !slices.Equal(read, want) {
			t.Errorf("%s: partitions %v are read, want %v", what, read, want)
		}
	}
	write := func() {
		snap := *d.Snapshot
		snap.Topics = slices.Clone(snap.Topics)
		i := slices.Index(snap.Topics, s.topic())
		snap.Topics[i] = new(*snap.Topics[i])
		snap.Topics[i].Partitions = slices.Clone(snap.Topics[i].Partitions)
		snap.Topics[i].Partitions[0].End++
		d.Snapshot = &snap
	}
	expect("the first look", 0, 0)
	expect("nothing new", time.Minute)
	write()
	expect("a record was written", time.Second, 0)
	write()
	expect("another one follows", time.Second)
	expect("a while later", readAgain, 0)
	s.partitions.Keys()[0].Act()
	expect("the cursor moves", time.Second)
	expect("it rests", time.Second, 1)
}

func TestLatestRecordsReplaceThoseBefore(t *testing.T) {
	l := latest{of: "orders/0", asked: true}
	batch := func(offsets ...int64) contract.Batch {
		b := contract.Batch{}
		for _, o := range offsets {
			b.Records = append(b.Records, records.Record{Offset: o})
		}
		return b
	}
	expect := func(offsets ...int64) {
		t.Helper()
		if got := batch(offsets...).Records; !slices.EqualFunc(l.records, got, func(a, b records.Record) bool { return a.Offset == b.Offset }) {
			t.Errorf("%v, want %v", l.records, got)
		}
	}
	l.take(batch(40, 41))
	l.take(batch(42))
	expect(40, 41, 42)
	l.asked = true // the topic was made anew
	l.take(batch())
	expect(40, 41, 42)
	l.take(batch(0, 1))
	expect(0, 1)
	l.asked = true // and truncated
	l.take(contract.Batch{Ended: true})
	expect()
}

func TestShownConfigsAreReadAgainAfterTheirAnswer(t *testing.T) {
	s, d := New("orders"), uitest.Healthy()
	d.Columns = 80
	expect := func(what string, after time.Duration, want bool) {
		t.Helper()
		d.Now = d.Now.Add(after)
		if got := slices.Contains(s.Update(d), ui.Request(contract.ReadConfigs{Topic: "orders"})); got != want {
			t.Errorf("%s: read is %t", what, got)
		}
	}
	s.Update(d)
	s.tab = onConfigs
	s.Update(contract.Configs{Topic: "orders"})
	expect("just answered", time.Second, false)
	expect("a while later", readAgain, true)
	expect("the broker hangs", time.Minute, false)
	s.Update(contract.Configs{Topic: "orders", Err: context.DeadlineExceeded})
	expect("after an error", readAgain, true)
	s.Update(contract.Configs{Topic: "orders"})
	s.tab = onPartitions
	expect("another tab", time.Minute, false)
}
