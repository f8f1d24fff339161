package records

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestANewTailReadsUpToTheHighWatermarkWhileTheEndIsHidden(t *testing.T) {
	t.Parallel()
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 6)...)
	hideEnds(c)

	last := Start{Kind: StartLast, Last: 2}
	for name, spec := range map[string]Spec{
		"the last records": {Topic: "orders", Follow: true, Start: last},
		"committed ones":   {Topic: "orders", Follow: true, Start: last, Committed: true},
		"from a time":      {Topic: "orders", Follow: true, Start: Start{Kind: StartTime, Time: day.Add(4 * time.Minute)}},
		"a partial read":   {Topic: "orders", Partial: true, Start: last},
		"several topics":   {Topics: []string{"orders"}, Partial: true, Start: last},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), patience/2)
		var got []string
		spec.Max = 2
		err := NewTail(spec, seeds).Each(ctx, func(r Record) error {
			got = append(got, string(r.Value))
			return nil
		})
		cancel()
		if slices.Sort(got); err != nil || strings.Join(got, " ") != "value-4 value-5" {
			t.Errorf("%s: got %q and %v, want the records 4 and 5", name, got, err)
		}
	}
}

func TestATailThatNeedsTheHiddenEndReportsItsWait(t *testing.T) {
	t.Parallel()
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 6)...)
	hideEnds(c)

	for name, spec := range map[string]Spec{
		"a complete read":               {Start: Start{Kind: StartBeginning}},
		"a place above the watermark":   {Follow: true, Start: Start{Kind: StartPlace, Place: Place{0: 4, 1: 0}, Strict: true}},
		"an offset above the watermark": {Follow: true, Partitions: []int32{0}, Start: Start{Kind: StartOffset, Offset: 4}},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), patience/2)
		spec.Topic = "orders"
		tail, reported := NewTail(spec, seeds), ""
		tail.Lost = func(problem string) {
			reported = problem
			cancel()
		}
		err := tail.Each(ctx, func(Record) error { return errors.New("got a record") })
		cancel()
		if want := "waiting for orders/0: " + hiddenEnd; reported != want || !errors.Is(err, context.Canceled) {
			t.Errorf("%s: got %q and %v, want %q", name, reported, err, want)
		}
	}
}

func TestACompleteReadDeliversTheReadableRecordsAndFailsWhileTheEndIsHidden(t *testing.T) {
	t.Parallel()
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 6)...)
	hideEnds(c)

	got := 0
	err := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartLast, Last: 4}}, seeds).Each(t.Context(), func(Record) error {
		got++
		return nil
	})
	if got != 4 || err == nil || !strings.Contains(err.Error(), "the newest records of orders/0 may be missing") {
		t.Errorf("got %d records and %v", got, err)
	}
}
