package records

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/records"
	"kdrill/internal/testkit/need"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// reader is a screen on a topic. It replaces the console.
type reader struct {
	*Screen
	t       *testing.T
	seeds   kgo.Opt
	batches chan contract.Batch
	stop    context.CancelFunc
}

// read opens the screen on the topic orders. Its three partitions have n records, whose keys are their numbers.
func read(t *testing.T, n int) *reader {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(3, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	r := &reader{Screen: New("orders"), t: t, seeds: kgo.SeedBrokers(c.ListenAddrs()...), stop: func() {}}
	r.produce(0, n)
	r.do(r.Enter())
	t.Cleanup(func() { r.stop() })
	return r
}

func (r *reader) produce(from, to int) {
	r.t.Helper()
	client, err := kgo.NewClient(r.seeds, kgo.DefaultProduceTopic("orders"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		r.t.Fatal(err)
	}
	defer client.Close()
	var list []*kgo.Record
	for i := from; i < to; i++ {
		// Partitions have parts of their own, and not the same number of records.
		at := noon.Add(time.Duration(i) * time.Second)
		list = append(list, &kgo.Record{Partition: int32(i / 100 % 4 % 3), Key: fmt.Append(nil, i), Timestamp: at})
	}
	if err := client.ProduceSync(r.t.Context(), list...).FirstErr(); err != nil {
		r.t.Fatal(err)
	}
}

func (r *reader) do(requests []ui.Request) {
	for _, w := range requests {
		switch w := w.(type) {
		case contract.Untail:
			r.stop()
			r.batches = nil
		case contract.Tail:
			r.stop()
			ctx, stop := context.WithCancel(r.t.Context())
			batches := make(chan contract.Batch)
			r.batches, r.stop = batches, stop
			tail := records.NewTail(w.Spec, r.seeds)
			ended := make(chan error, 1)
			go func() { ended <- tail.Run(ctx) }()
			go func() {
				send := func(b contract.Batch) {
					select {
					case batches <- b:
					case <-ctx.Done():
					}
				}
				for b := range tail.Batches() {
					send(contract.Batch{Name: "orders", Batch: b})
				}
				send(contract.Batch{Name: "orders", Ended: true, Err: <-ended})
			}()
		}
	}
}

// until sends records to the screen until a condition holds.
func (r *reader) until(what string, holds func() bool) {
	r.t.Helper()
	for !holds() {
		select {
		case b := <-r.batches:
			r.do(r.Update(b))
		case <-time.After(time.Minute):
			r.t.Fatalf("%s: never, with %d rows, selected %v\n%s", what, len(r.list.rows), r.list.selected(), see(r.Screen, 80, 10))
		}
	}
}

func (r *reader) press(key string) {
	r.t.Helper()
	k, ok := ui.Find(r.Keys(), key)
	if !ok {
		r.t.Fatalf("no key %s", key)
	}
	r.do(k.Press())
}

func (r *reader) number() (n int) {
	n = -1
	if r.list.selected() != nil {
		_, _ = fmt.Sscan(string(r.list.selected().Key), &n)
	}
	return n
}

func (r *reader) search(text string) {
	r.SetFilter(text)
	requests, _ := r.Search()
	r.do(requests)
}

func TestASearchAfterAnOpenedMatchCoversTheTopic(t *testing.T) {
	r := read(t, 3)
	r.search("2")
	r.until("the match is here", func() bool { return r.number() == 2 && r.session.Progress.Live })
	r.press("enter")
	r.press("esc")
	r.press("esc")
	r.until("its neighbours are here", func() bool { return len(r.list.rows) == 3 })

	r.search("nothing")
	r.until("the search ends", func() bool { return !r.session.IsSearching() })
	if got := see(r.Screen, 120, 10); !strings.Contains(got, "No record matches, of 3 read.") || strings.Contains(got, "from 2") {
		t.Errorf("\n%s", got)
	}
}

func TestASearchFromATimeEndsWithoutAMatch(t *testing.T) {
	r := read(t, 3)
	r.SetFilter("nothing")
	r.do(r.restart(records.Start{Kind: records.StartTime, Time: noon.Add(2 * time.Second)}))
	r.until("the search ends", func() bool { return !r.session.IsSearching() && r.session.Stream == session.Newer })
}

// TestPagingThroughATopicLosesNothing pages from the first record to the last and back, with only a part of them in memory.
func TestPagingThroughATopicLosesNothing(t *testing.T) {
	need.NotShort(t)
	const all = 7_000
	r := read(t, all)
	r.until("the last ones are here", func() bool { return r.number() == all-1 })
	r.do(r.restart(records.Start{Kind: records.StartBeginning}))
	r.until("the first record is selected", func() bool { return r.number() == 0 })
	walk := func(key string, by, to int) {
		for at := r.number(); at != to; at += by {
			if n := r.number(); n != at {
				t.Fatalf("%s: record %d comes where %d should", key, n, at)
			}
			if len(r.session.Window.Records) > session.MaxRecords+session.Pageful {
				t.Fatalf("%d records are held", len(r.session.Window.Records))
			}
			r.press(key)
			r.until(fmt.Sprintf("%s selects record %d", key, at+by), func() bool {
				if r.number() == at {
					r.press(key) // there was none yet
				}
				return r.number() != at
			})
		}
	}
	walk("j", 1, all-1)
	walk("k", -1, 0)
	r.press("G")
	r.until("the newest is selected", func() bool { return r.number() == all-1 })
	r.produce(all, all+1)
	r.until("a new one comes", func() bool { return r.number() == all })
}

func TestAFilterSearchesTheWholeTopic(t *testing.T) {
	r := read(t, 12_000)
	r.until("the last ones are here", func() bool { return r.number() == 11_999 })
	r.SetFilter("key:^1?1234?$") // while it is typed, only what is here is looked at
	if len(r.list.rows) != 0 {
		t.Errorf("%d rows match", len(r.list.rows))
	}
	requests, _ := r.Search()
	r.do(requests)
	r.until("123, 1123, 1234 and 11234 are found", func() bool { return len(r.list.rows) == 4 && !r.session.IsSearching() })
	if r.list.rows[0].Offset != 23 || r.number() != 11234 {
		t.Errorf("offset %d is the first, %d the last", r.list.rows[0].Offset, r.number())
	}
	r.press("k")
	r.press("esc")
	r.until("the records around the selected one are shown", func() bool {
		return r.number() == 1234 && r.list.cursor() > 0 && r.list.cursor() < len(r.list.rows)-1
	})
	r.press("k")
	r.until("and those before", func() bool { return r.number() == 1233 })

	r.SetFilter("key:^11999$")
	r.do(r.restart(records.Start{Kind: records.StartBeginning}))
	r.press("esc")
	if text := see(r.Screen, 80, 10); len(r.list.rows) != 0 || !strings.Contains(text, "No match before the search was stopped") {
		t.Errorf("%s", text)
	}
	r.press("j")
	r.until("the search goes on", func() bool { return len(r.list.rows) == 1 && r.number() == 11_999 })

	r.SetFilter(".a >")
	if requests, ok := r.Search(); ok || requests != nil || r.Filter() != ".a >" {
		t.Errorf("a wrong filter is searched or forgotten: %v", requests)
	}
}

func TestASearchCountsWhatItFindsOnce(t *testing.T) {
	r := read(t, 12_000)
	r.until("the last ones are here", func() bool { return r.number() == 11_999 })
	r.SetFilter("key:[0-8]$") // 10,800 of them
	requests, _ := r.Search()
	r.do(requests)
	r.do(r.restart(records.Start{Kind: records.StartBeginning}))
	r.until("a page is full", func() bool { return r.session.Stream == session.Still && len(r.list.rows) == session.Pageful })
	if title, _ := r.Title(frame(160, 45)); !strings.Contains(title.String(), "1,000 found, stopped") {
		t.Errorf("%s", title)
	}
	walk := func(key string, to int) {
		for r.number() != to {
			at := r.number()
			r.until(fmt.Sprintf("%s goes on from %d to %d", key, at, to), func() bool {
				if r.number() == at {
					r.press(key)
				}
				return r.number() != at
			})
		}
	}
	walk("pgdown", 11_998)
	walk("pgup", 0)
	walk("pgdown", 11_998)
	r.until("all is searched", func() bool { return !r.session.IsUnfinished() })
	if r.session.Found != 10_800 {
		t.Errorf("%d found", r.session.Found)
	}
}
