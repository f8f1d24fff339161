package records

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestAnOpenTransactionLowersAHiddenEndOnlyForCommittedReads(t *testing.T) {
	t.Parallel()
	c, seeds := cluster(t)
	send(t, seeds, &kgo.Record{Value: []byte("stable")})
	producer, err := kgo.NewClient(seeds, kgo.TransactionalID("open"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	if err := producer.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := producer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte("open")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	hideEnds(c)

	for isCommitted, want := range map[bool]string{false: "open", true: "stable"} {
		spec := Spec{Topic: "orders", Partitions: []int32{0}, Start: Start{Kind: StartLast, Last: 1}, Partial: true, Committed: isCommitted}
		var got []Record
		err := NewTail(spec, seeds).Each(t.Context(), func(r Record) error { got = append(got, r); return nil })
		if err != nil || values(got) != want {
			t.Errorf("committed %v: the last record is %q with error %v, want %q", isCommitted, values(got), err, want)
		}
	}
}

func TestAnOpenTransactionCountsItsOtherPartitions(t *testing.T) {
	const first = "an open transaction hides the records of orders/0 from offset 7 on"
	for open, want := range map[int]string{0: "<nil>", 1: first, 3: first + ", and those of 2 more"} {
		var r reading
		for i := range 4 {
			c := new(cursor)
			c.topic, c.partition, c.stable, c.isEndOpen = "orders", int32(i), 7, i < open
			r.cursors = append(r.cursors, c)
		}
		if got := fmt.Sprint(r.openTransaction()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
