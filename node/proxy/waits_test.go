package proxy

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps"
	"kdrill/admin/apps/library"
	"kdrill/admin/apps/waits"
	"kdrill/internal/testkit/parallel"
	"kdrill/node/kafka/wire"
)

// observed returns the report of a client.
func observed(t *testing.T, p *Proxy, id string) apps.Client {
	t.Helper()
	for _, c := range p.clients.report(time.Now(), time.Time{}) {
		if c.Client == id {
			return c
		}
	}
	t.Fatalf("no client %s", id)
	return apps.Client{}
}

// A response is lost after the broker has stored the records. Only a producer that is not idempotent writes them twice.
func TestRecordsThatAreWrittenTwice(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	plain := connect("plain", kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck()), kgo.ManualFlushing())
	safe := connect("safe", kgo.ManualFlushing())
	write := func(client *kgo.Client, n int) { // in one batch, if the client knows the topic
		first := kgo.AbortingFirstErrPromise(client)
		for range n {
			client.Produce(t.Context(), kgo.StringRecord("x"), first.Promise())
		}
		if err := errors.Join(client.Flush(t.Context()), first.Err()); err != nil {
			t.Fatal(err)
		}
	}
	for client, twice := range map[*kgo.Client]int64{plain: 3, safe: 0} {
		id := client.OptValue(kgo.ClientID).(string)
		write(client, 1)
		if _, err := p.faults.add(t.Context(), apps.Injection{Request: "produce", Client: id, After: true, Times: 1}); err != nil {
			t.Fatal(err)
		}
		write(client, 3)
		await(t, "the loss is counted", func() bool { return observed(t, p, id).Lost > 0 })
		if c := observed(t, p, id); c.Twice != twice || c.Written != 4 || c.Lost != 1 {
			t.Errorf("%s: written %d, twice %d, lost connections %d", id, c.Written, c.Twice, c.Lost)
		}
	}
}

// A consumer whose offset is out of range continues at the end and skips records, or begins again.
func TestRecordsThatAGroupSkipsOrReadsAgain(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	writer := connect("writer")
	write := func(n int) {
		t.Helper()
		for range n {
			if err := writer.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, tt := range []struct {
		id             string
		reset          kgo.Offset
		again, skipped bool
	}{{"first", kgo.NewOffset().AtStart(), true, false}, {"last", kgo.NewOffset().AtEnd(), false, true}} {
		write(100) // each fetch returns one, so some are unread whenever the fault hits
		reader := connect(tt.id, kgo.ConsumerGroup(tt.id), kgo.ConsumeTopics("orders"), kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()), kgo.ConsumeResetOffset(tt.reset), kgo.FetchMaxWait(100*time.Millisecond),
			kgo.FetchMaxPartitionBytes(1))
		for n := 0; n < 10; {
			n += reader.PollFetches(t.Context()).NumRecords()
		}
		if c := observed(t, p, tt.id); c.Again == nil || *c.Again+*c.Skipped != 0 {
			t.Fatalf("%s, before the fault: %+v", tt.id, c)
		}
		if _, err := p.faults.add(t.Context(), apps.Injection{
			Request: "fetch", Client: tt.id, Error: "OFFSET_OUT_OF_RANGE",
			Times: 1,
		}); err != nil {
			t.Fatal(err)
		}
		for deadline := time.Now().Add(10 * time.Second); ; write(1) {
			reader.PollFetches(t.Context())
			c := observed(t, p, tt.id)
			if *c.Again > 0 == tt.again && *c.Skipped > 0 == tt.skipped {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("%s: again %d, skipped %d", tt.id, *c.Again, *c.Skipped)
			}
		}
	}
}

// A client that closes its connection because the broker does not respond still waits for the partition, unless it reads
// it on another connection.
func TestWaitGoesOnAfterClientGaveUp(t *testing.T) {
	orders, now := waits.Partition{Topic: "orders"}, time.Now()
	asked := now.Add(-30 * time.Second)
	at := func(asked time.Time) *session {
		return &session{partitions: map[waits.Partition]int64{orders: 7}, asked: asked, wait: 500 * time.Millisecond, open: true}
	}
	for _, elsewhere := range []bool{false, true} {
		var all clients
		c, e := all.join(apps.Identity{Client: "billing"}, asked), &exchange{}
		all.join(c.Identity, now) // its next connection
		c.sessions[e] = at(asked)
		if elsewhere {
			c.sessions[&exchange{}] = at(now)
		}
		before := c.report(now, time.Time{}).Waits
		c.left(e, nil, false)
		after := c.report(now, time.Time{}).Waits
		if elsewhere && len(before)+len(after) > 0 {
			t.Errorf("it reads the partition, but waits: %+v %+v", before, after)
		}
		if !elsewhere && (len(before) != 1 || len(after) != 1 || after[0].Partition != orders || after[0].Seconds != 30) {
			t.Errorf("%+v, then %+v", before, after)
		}
	}
}

// A late failure does not report the time before another request's success again.
func TestLateFailureBeginsWaitAfterLastSuccess(t *testing.T) {
	var w wait
	began := time.Now()
	at := func(seconds int) time.Time { return began.Add(time.Duration(seconds) * time.Second) }
	w.begin(at(0))
	w.begin(at(1))
	if from := w.end(at(30)); !from.Equal(at(0)) {
		t.Errorf("the first wait began at %s", from.Sub(began))
	}
	w.fail(at(1), at(55))
	if from := w.end(at(56)); !from.Equal(at(30)) {
		t.Errorf("the second wait began at %s", from.Sub(began))
	}
}

// A producer whose connection is lost between two writes waits from its next record on. If it was writing, it waits from then on.
func TestProducerWaitsFromItsFirstRecord(t *testing.T) {
	began := time.Now()
	at := func(seconds float64) time.Time { return began.Add(time.Duration(seconds * float64(time.Second))) }
	const slow, yesterday = -3, -86_400 // the producer's clock, or timestamps that the application chooses
	for _, tt := range []struct {
		name    string
		created float64 // first record after the connection was lost at 10 s
		writing bool
		library string
		skew    float64
		want    float64 // until 14 s
	}{
		{"it had a record soon", 10.1, false, "apache-kafka-java 4.4.0", slow, 3.9},
		{"it avoided the partition", 13.9, false, "apache-kafka-java 4.4.0", slow, 0.1},
		{"it has an old record", 5, false, "librdkafka 2.0.2", slow, 4},
		{"a request failed", 13.9, true, "kgo 1.22.4", slow, 4.2},
		{"its library sets timestamps late", 13.9, false, "", slow, 4},
		{"it copies records of another day", 13.9, false, "apache-kafka-java 4.4.0", yesterday, 4},
	} {
		var w wait
		write := func(created, sent float64) {
			w.begin(at(sent))
			w.holds(at(created+tt.skew), at(sent))
		}
		write(9, 9)
		w.end(at(9.1))
		write(9.2, 9.2)
		w.fail(at(9.2), at(9.3))
		write(9.2, 9.6) // again
		w.end(at(9.7))
		if tt.writing {
			write(9.8, 9.8)
			w.fail(at(9.8), at(10))
		}
		w.suppose(at(10), library.Of(tt.library).DatesRecords)
		write(tt.created, 13.95)
		if got := 14 - w.end(at(14)).Sub(began).Seconds(); math.Abs(got-tt.want) > 0.001 {
			t.Errorf("%s: waited %.3f s, want %.3f", tt.name, got, tt.want)
		}
	}
}

// A wait for records begins with the first record that the consumer did not get, and ends with its arrival.
func TestWaitForRecords(t *testing.T) {
	began := time.Now()
	at := func(seconds float64) time.Time { return began.Add(time.Duration(seconds * float64(time.Second))) }
	const skew = -3 // the producer's clock is slow
	arrive := func(w *wait, created, latest float64, broker int32, now float64) float64 {
		from := w.arrives(at(created+skew), at(latest+skew), broker, at(now))
		if from.IsZero() {
			return 0
		}
		return now - from.Sub(began).Seconds()
	}
	for _, tt := range []struct {
		name  string
		wrong func(w *wait) // after the last record at 10 s
		then  func(w *wait) float64
		want  float64
	}{
		{"nothing is wrong", func(*wait) {}, func(w *wait) float64 { return arrive(w, 19, 19, 1, 19) }, 0},
		{"an application chooses old timestamps", func(*wait) {}, func(w *wait) float64 { return arrive(w, 11, 11, 1, 19) }, 0},
		{"the leader could not replicate before it failed", func(w *wait) { w.lose(at(12)) }, func(w *wait) float64 { return arrive(w, 10.5, 13, 2, 14) }, 3.5},
		{"the new leader had no records at first", func(w *wait) { w.lose(at(11)); w.end(at(13)) }, func(w *wait) float64 { return arrive(w, 10.5, 13, 2, 14) }, 3.5},
		{"new records after a wait", func(w *wait) { w.lose(at(11)); w.end(at(13)) }, func(w *wait) float64 { return arrive(w, 14, 14, 2, 14) }, 0},
		{"the old leader was cut off", func(*wait) {}, func(w *wait) float64 { return arrive(w, 10.5, 39, 2, 40) }, 29.5},
		{"the old leader was cut off from a record that it had", func(*wait) {}, func(w *wait) float64 { return arrive(w, 9.9, 39, 2, 40) }, 30},
		{"another leader", func(*wait) {}, func(w *wait) float64 { return arrive(w, 40, 40, 2, 40) }, 0},
		{"a record from before the last one", func(w *wait) { w.lose(at(12)) }, func(w *wait) float64 { return arrive(w, 1, 1, 2, 14) }, 2},
	} {
		var w wait
		arrive(&w, 9, 9, 1, 9)
		arrive(&w, 10, 10, 1, 10)
		tt.wrong(&w)
		if got := tt.then(&w); math.Abs(got-tt.want) > 0.001 {
			t.Errorf("%s: waited %.3f s, want %.3f", tt.name, got, tt.want)
		}
	}
}

// An application whose connections are cut goes on waiting while it tries to connect, and for a while after that.
func TestWaitGoesOnWhileClientTriesToConnect(t *testing.T) {
	orders, began := waits.Partition{Topic: "orders"}, time.Now()
	var all clients
	who := apps.Identity{Client: "billing"}
	login := who
	login.User = "ann"
	c, e := all.join(login, began), &exchange{}
	c.writes(e, &asked{Header: wire.Header{Key: keyProduce}, at: began}, orders)
	c.left(e, []*asked{{at: began, writes: []waits.Partition{orders}}}, true)
	c.losesConnection()
	at := func(seconds int) time.Time { return began.Add(time.Duration(seconds) * time.Second) }
	for _, seconds := range []int{10, 20, 30} {
		if w := c.report(at(seconds), time.Time{}).Waits; len(w) != 1 || w[0].Seconds != float64(seconds) {
			t.Errorf("after %d s: %+v", seconds, w)
		}
		all.tried(who, at(seconds))
	}
	if r := c.report(at(60), time.Time{}); len(r.Waits) > 0 || len(r.Stalls) != 1 || r.Stalls[0].Seconds != 30 || !r.Stalls[0].Unfinished {
		t.Errorf("it has ended: %+v, %+v", r.Waits, r.Stalls)
	}
}
