package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// tailedTopic runs the tails that a screen requests, on the topic orders of a cluster in this process.
type tailedTopic struct {
	t       *testing.T
	screen  contract.Screen
	seeds   kgo.Opt
	plain   *kgo.Client
	stops   map[string]context.CancelFunc
	batches chan namedBatch
}

type namedBatch struct {
	ctx context.Context
	contract.Batch
}

func tailTopic(t *testing.T, screen contract.Screen) *tailedTopic {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	c := &tailedTopic{t: t, screen: screen, seeds: kgo.SeedBrokers(cluster.ListenAddrs()...)}
	c.stops, c.batches = map[string]context.CancelFunc{}, make(chan namedBatch)
	c.plain = c.client()
	return c
}

func (c *tailedTopic) client(opts ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(opts, c.seeds, kgo.DefaultProduceTopic("orders"))...)
	c.check(err)
	c.t.Cleanup(client.Close)
	return client
}

func (c *tailedTopic) check(errs ...error) {
	c.t.Helper()
	if err := errors.Join(errs...); err != nil {
		c.t.Fatal(err)
	}
}

// write gives all records the same time, as a replay does.
func (c *tailedTopic) write(producer *kgo.Client, key, town string) error {
	r := &kgo.Record{Key: []byte(key), Value: fmt.Appendf(nil, `{"town":%q}`, town), Timestamp: noon}
	return producer.ProduceSync(c.t.Context(), r).FirstErr()
}

func (c *tailedTopic) do(requests []ui.Request) {
	for _, request := range requests {
		switch r := request.(type) {
		case contract.Untail:
			c.stop(r.Name)
		case contract.Tail:
			c.stop(r.Name)
			c.start(r)
		}
	}
}

func (c *tailedTopic) stop(name string) {
	if stop := c.stops[name]; stop != nil {
		stop()
	}
}

func (c *tailedTopic) start(r contract.Tail) {
	ctx, stop := context.WithCancel(c.t.Context())
	c.stops[r.Name] = stop
	tail := records.NewTail(r.Spec, c.seeds)
	go func() { _ = tail.Run(ctx) }() // the screen shows the effect of an error
	go func() {
		for b := range tail.Batches() {
			select {
			case c.batches <- namedBatch{ctx, contract.Batch{Name: r.Name, Batch: b}}:
			case <-ctx.Done():
			}
		}
	}()
}

// await passes batches to the screen until it shows the wanted texts, and none of those after a "!".
func (c *tailedTopic) await(texts ...string) {
	c.t.Helper()
	deadline := time.After(time.Minute)
	for {
		shown := c.screen.View(frame(120, 20))
		isWrong := func(text string) bool {
			text, isUnwanted := strings.CutPrefix(text, "!")
			return strings.Contains(shown, text) == isUnwanted
		}
		if !slices.ContainsFunc(texts, isWrong) {
			return
		}

		select {
		case b := <-c.batches:
			if b.ctx.Err() == nil {
				c.do(c.screen.Update(b.Batch))
			}
		case <-deadline:
			c.t.Fatalf("want %q, got\n%s", texts, shown)
		}
	}
}

func TestPendingRecordsGetTheirFinalState(t *testing.T) {
	t.Parallel()
	filtered := New("orders")
	filtered.SetFilter("!$aborted")
	for name, test := range map[string]struct {
		screen interface {
			contract.Screen
			contract.Visited
		}
		afterAbort string
	}{
		"a topic":  {New("orders"), "aborted"},
		"a search": {New("* /key:kept|dropped"), "aborted"},
		"a filter": {filtered, "!Bonn"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := tailTopic(t, test.screen)
			c.do(test.screen.Update(contract.Data{Now: noon, Location: time.UTC, Page: 15}))
			c.do(test.screen.Enter())
			producer := c.client(kgo.TransactionalID("till"))

			c.check(producer.BeginTransaction(), c.write(producer, "kept", "Kiel"))
			c.await("Kiel", "pending")
			c.check(producer.EndTransaction(t.Context(), kgo.TryCommit))
			c.await("Kiel", "!pending")

			c.check(producer.BeginTransaction(), c.write(producer, "dropped", "Bonn"))
			c.await("Bonn", "pending")
			c.check(producer.EndTransaction(t.Context(), kgo.TryAbort))
			c.await("Kiel", "!pending", test.afterAbort)
		})
	}
}

func TestDeletedRecordsLeaveTheList(t *testing.T) {
	t.Parallel()
	s := New("orders")
	c := tailTopic(t, s)
	admin := kadm.NewClient(c.plain)
	c.check(c.write(c.plain, "a", "Aachen"), c.write(c.plain, "b", "Bonn"))
	c.do(s.Enter())
	c.await("Aachen", "Bonn")

	var first kadm.Offsets
	first.AddOffset("orders", 0, 1, -1)
	_, err := admin.DeleteRecords(t.Context(), first)
	c.check(err)
	c.await("!Aachen", "Bonn")

	_, deleted := admin.DeleteTopic(t.Context(), "orders")
	_, created := admin.CreateTopic(t.Context(), 1, 1, nil, "orders")
	producer := c.client()
	c.check(deleted, created, c.write(producer, "c", "Celle"), c.write(producer, "d", "Dessau"))
	c.await("Celle", "Dessau", "!Bonn", "created again")
}

func TestAnOffsetThatIsUsedAgainShowsItsOwnFields(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Update(batch(0, 3))
	see(s, 100, 20)

	s.Refresh() // brokers before Kafka 2.8 report no id of a topic
	again := batch(0, 3)
	again.Records[2].Value, again.Records[2].Time = []byte(`{"n":777}`), noon.Add(time.Second)
	s.Update(again)
	if got := see(s, 100, 20); !strings.Contains(got, "777") {
		t.Errorf("want the new value, got\n%s", got)
	}
}

func TestTheLatestValuesFollowTheUsersWrite(t *testing.T) {
	t.Parallel()
	s := New("orders")
	c := tailTopic(t, s)
	c.check(c.write(c.plain, "a", "Aachen"), c.write(c.plain, "b", "Bonn"))
	c.do(s.toggleLatest())
	c.await("Aachen", "Bonn")
	press(t, s, "j")

	c.check(c.write(c.plain, "b", "Berlin"))
	c.do(s.Update(contract.Done{Action: operate.Produce{Topic: "orders"}}))
	c.await("Aachen", "Berlin", "!Bonn")
	if got := string(s.list.selected().Key); got != "b" {
		t.Errorf("the key %s is selected, want b", got)
	}
}
