package records

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/internal/testkit/synctest"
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

func TestWhatATailShowsOfTransactions(t *testing.T) {
	t.Parallel()
	_, seeds := cluster(t)
	producer := connect(t, seeds, kgo.TransactionalID("open"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for _, value := range []string{"aborted", "committed", "open"} {
		r := &kgo.Record{Topic: "orders", Value: []byte(value)}
		err := errors.Join(producer.BeginTransaction(), producer.ProduceSync(t.Context(), r).FirstErr())
		if value != "open" {
			err = errors.Join(err, producer.EndTransaction(t.Context(), value == "committed"))
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	for name, c := range map[string]struct {
		spec Spec
		want string
	}{
		"all":          {Spec{}, "aborted committed open"},
		"committed":    {Spec{Committed: true}, "committed"},
		"only aborted": {Spec{Committed: true, OnlyAborted: true}, "aborted"},
	} {
		c.spec.Topic, c.spec.Start.Kind = "orders", StartBeginning
		if got := values(collect(t, c.spec, seeds)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyACommittedTailWithAnEndAwaitsTransactions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"), kfake.ListenFn(network.Listen))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()

		opts := []kgo.Opt{kgo.SeedBrokers(c.ListenAddrs()...), kgo.Dialer(network.DialContext)}
		producer := connect(t, append(opts, kgo.TransactionalID("open"))...)
		defer producer.Close()
		write := func() error {
			return errors.Join(producer.BeginTransaction(), producer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
		}
		if err := errors.Join(write(), producer.EndTransaction(t.Context(), kgo.TryCommit), write()); err != nil {
			t.Fatal(err)
		}

		delivered := errors.New("a record was delivered")
		for name, test := range map[string]struct {
			spec  Spec
			waits bool
		}{
			"committed, with an end": {Spec{AwaitsTransactions: true, Committed: true}, true},
			"it follows":             {Spec{AwaitsTransactions: true, Committed: true, Follow: true}, false},
			"uncommitted":            {Spec{AwaitsTransactions: true}, false},
			"not asked to wait":      {Spec{Committed: true}, false},
		} {
			test.spec.Topic, test.spec.Start = "orders", Start{Kind: StartBeginning}
			began := time.Now()
			err := NewTail(test.spec, opts...).Each(t.Context(), func(Record) error { return delivered })
			if took := time.Since(began); !errors.Is(err, delivered) || (took > transactionWait/2) != test.waits {
				t.Errorf("%s: got %v after %v, want a wait: %t", name, err, took, test.waits)
			}
		}
	})
}

func TestAnOpenTransactionMakesAResultIncomplete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, "orders"), kfake.ListenFn(network.Listen))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		opts := []kgo.Opt{kgo.SeedBrokers(c.ListenAddrs()...), kgo.Dialer(network.DialContext)}
		producer := connect(t, append(opts, kgo.TransactionalID("open"), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
		defer producer.Close()
		write := func(value string) {
			r := &kgo.Record{Topic: "orders", Key: []byte("k"), Value: []byte(value)}
			if err := errors.Join(producer.BeginTransaction(), producer.ProduceSync(t.Context(), r).FirstErr()); err != nil {
				t.Fatal(err)
			}
		}
		spec := Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Committed: true, AwaitsTransactions: true}
		copyOrders := func() (Copied, error) {
			return Copy{Topic: "twin"}.Run(t.Context(), NewTail(spec, opts...), nil, func(Copied, Progress) {})
		}

		write("brief")
		time.AfterFunc(transactionWait/4, func() { _ = producer.EndTransaction(t.Context(), kgo.TryCommit) }) // the copy shows a failure
		began := time.Now()
		if done, err := copyOrders(); err != nil || done.Count() != 1 || time.Since(began) >= transactionWait {
			t.Errorf("a brief transaction: got %d records and %v after %v, want one at its end", done.Count(), err, time.Since(began))
		}

		write("open")
		done, err := copyOrders()
		if _, isOpen := errors.AsType[OpenTransaction](err); !isOpen || done.Until != nil {
			t.Errorf("an open one: got %v and the end %v, want its error and no end", err, done.Until)
		}

		spec.Latest = true
		latest := NewTail(spec, opts...)
		go func() { _ = latest.Run(t.Context()) }() // a failure sends no batch
		if b := <-latest.Batches(); values(b.Records) != "brief" || !strings.Contains(b.Problem, "an open transaction hides") {
			t.Errorf("the latest values: got %q with the problem %q, want brief and the transaction", values(b.Records), b.Problem)
		}
	})
}
