package records

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/parallel"
)

// copyAll copies the topic orders as c describes.
func copyAll(t *testing.T, seeds kgo.Opt, c Copy, spec Spec) (Copied, error) {
	t.Helper()
	spec.Topic = "orders"
	if spec.Start.Kind == StartEnd {
		spec.Start.Kind = StartBeginning
	}
	p, err := NewProducer(Produce{Partition: -1, Idempotent: true}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context())
	return c.Run(t.Context(), NewTail(spec, seeds), p, func(Copied, Progress) {})
}

func TestACopyKeepsKeysHeadersAndTimes(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, "orders", "twin", "key-1", "key-2"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	seeds := kgo.SeedBrokers(c.ListenAddrs()...)
	send(t, seeds, numbered(0, 10)...)
	all := Spec{Start: Start{Kind: StartBeginning}}

	// A copy that is stopped returns its position. The next one continues there, and no record is missing.
	stopped := errors.New("enough for now")
	n := 0
	first, err := copyAll(t, seeds, Copy{Topic: "twin"}, Spec{Max: 4})
	if err != nil || first.Count() != 4 {
		t.Fatal(first, err)
	}
	place, err := ParsePlace(first.At.String())
	if err != nil {
		t.Fatal(err)
	}
	if second, err := copyAll(t, seeds, Copy{Topic: "twin"}, Spec{Start: Start{Kind: StartPlace, Place: place}}); err != nil || second.Count() != 6 {
		t.Fatal(second, err)
	}
	all.Topic = "twin"
	got := sorted(collect(t, all, seeds))
	if values(got) != "0 1 2 3 4 5 6 7 8 9" || string(got[3].Key) != "key-3" || string(got[3].Headers[0].Value) != "3" || !got[3].Time.Equal(numbered(3, 4)[0].Timestamp) {
		t.Errorf("%s, %+v", values(got), got[3])
	}

	// Records go where a part of them says, and may be changed on the way. A topic that cannot be written to ends the copy.
	route, _ := ParseExpr(`$key | select(. != "key-0")`)
	value, _ := ParseExpr(`"new " + $headers.n`)
	done, err := copyAll(t, seeds, Copy{Route: route, Value: value, Ready: func(_ context.Context, topic string, _ int) (bool, error) {
		if n++; topic == "key-3" {
			return false, stopped
		}
		return false, nil
	}}, Spec{Filters: mustFilter(t, "key:key-[012]")})
	if err != nil || done.Records["key-1"] != 2 || done.Records["key-2"] != 2 || done.Left != 2 || n != 2 {
		t.Errorf("%+v, %v, %d topics", done, err, n)
	}
	all.Topic = "key-2"
	if got := values(sorted(collect(t, all, seeds))); got != "new 2 new 7" {
		t.Error(got)
	}
	if done, err := copyAll(t, seeds, Copy{Route: route, Ready: func(_ context.Context, topic string, _ int) (bool, error) {
		if topic == "key-3" {
			return false, stopped
		}
		return false, nil
	}}, Spec{}); !errors.Is(err, stopped) || done.At.String() != "0:2,1:1" {
		t.Errorf("%v, %v", done.At, err)
	}
}

// When a copy is stopped, all sent records are written. The copy that continues does not write them again.
func TestAStoppedCopyIsWrittenOnce(t *testing.T) {
	parallel.InShortRun(t)
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, "orders", "twin"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	seeds := kgo.SeedBrokers(c.ListenAddrs()...)
	const all = 20_000
	send(t, seeds, numbered(0, all)...)
	p, err := NewProducer(Produce{Partition: -1, Idempotent: true}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context())
	ctx, stop := context.WithCancel(t.Context())
	tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, seeds)
	route, _ := ParseExpr(`if $offset < 5000 then "twin" else "stop" end`)
	first, err := Copy{Route: route, Ready: func(ctx context.Context, topic string, _ int) (bool, error) {
		if topic == "stop" {
			stop()
		}
		return false, ctx.Err()
	}}.Run(ctx, tail, p, func(Copied, Progress) {})
	if !errors.Is(err, context.Canceled) || first.At[0]+first.At[1] != first.Count() {
		t.Fatalf("%d, at %s: %v", first.Count(), first.At, err)
	}
	second, err := copyAll(t, seeds, Copy{Topic: "twin"}, Spec{Start: Start{Kind: StartPlace, Place: first.At}})
	if got := len(collect(t, Spec{Topic: "twin", Start: Start{Kind: StartBeginning}}, seeds)); err != nil || got != all {
		t.Errorf("%d and %d became %d: %v", first.Count(), second.Count(), got, err)
	}
}

// A copy to a cluster that no longer answers ends, and returns the position to continue from.
func TestACopyToAClusterThatIsGoneEnds(t *testing.T) {
	_, from := cluster(t)
	send(t, from, numbered(0, 10)...)
	gone, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "twin"))
	if err != nil {
		t.Fatal(err)
	}
	p, err := NewProducer(Produce{Partition: -1, Idempotent: true, Timeout: 100 * time.Millisecond}, kgo.SeedBrokers(gone.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, from)
	closeTarget := func(context.Context, string, int) (bool, error) { gone.Close(); return false, nil }
	done, err := Copy{Topic: "twin", Ready: closeTarget}.Run(t.Context(), tail, p, func(Copied, Progress) {})
	if err == nil || done.At.String() != "0:0,1:0" || len(done.Records) > 0 {
		t.Errorf("%v, %v", done.At, err)
	}
	closing, stop := context.WithTimeout(t.Context(), time.Millisecond)
	defer stop()
	if _, err := p.Close(closing); err == nil {
		t.Error("all is written")
	}
}

// So does one within a cluster, which waits for more to read.
func TestACopyWithinAClusterThatIsGoneEnds(t *testing.T) {
	need.Long(t, "waiting for a timeout")
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "twin"))
	if err != nil {
		t.Fatal(err)
	}
	seeds := kgo.SeedBrokers(c.ListenAddrs()...)
	send(t, seeds, kgo.StringRecord("one"))
	p, err := NewProducer(Produce{Partition: -1, Idempotent: true, Timeout: time.Second}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Follow: true}, seeds)
	waited := false
	closeCluster := func(context.Context, string, int) (bool, error) { c.Close(); return false, nil }
	seen := func(_ Copied, p Progress) { waited = waited || p.Waits }
	done, err := Copy{Topic: "twin", Ready: closeCluster}.Run(t.Context(), tail, p, seen)
	if err == nil || !strings.Contains(err.Error(), "not all records are acknowledged after 1s") || done.At.String() != "0:0" || !waited {
		t.Errorf("at %v, it said that it waits: %t, %v", done.At, waited, err)
	}
	closing, stop := context.WithTimeout(t.Context(), time.Millisecond)
	defer stop()
	if _, err := p.Close(closing); err == nil {
		t.Error("all is written")
	}
}

func TestWhatIsNoPlace(t *testing.T) {
	for _, text := range []string{"", "0", "0:", "-1:2", "0:1,", "0:1;1:2", strings.Repeat("9", 30) + ":1"} {
		if place, err := ParsePlace(text); err == nil {
			t.Errorf("%s: %v", text, place)
		}
	}
}

func TestACopyLeavesOutWhatWasAborted(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "twin"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	seeds := kgo.SeedBrokers(c.ListenAddrs()...)
	client, err := kgo.NewClient(seeds, kgo.TransactionalID("t"), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for i, kept := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryCommit, kgo.TryAbort} {
		if err := client.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		if err := client.ProduceSync(t.Context(), kgo.StringRecord(string(rune('a'+i)))).FirstErr(); err != nil {
			t.Fatal(err)
		}
		if err := client.EndTransaction(t.Context(), kept); err != nil {
			t.Fatal(err)
		}
	}
	if done, err := copyAll(t, seeds, Copy{Topic: "twin"}, Spec{}); err != nil || done.Count() != 2 {
		t.Fatal(done, err)
	}
	var values []string
	twin := NewTail(Spec{Topic: "twin", Start: Start{Kind: StartBeginning}}, seeds)
	if err := twin.Each(t.Context(), func(r Record) error { values = append(values, string(r.Value)); return nil }); err != nil || strings.Join(values, "") != "ac" {
		t.Errorf("%q, %v", values, err)
	}
}

// shout is a schema whose data is a zero byte and JSON in capital letters.
type shout struct{}

func (shout) Decode(_ context.Context, r *Record) {
	if text, ok := strings.CutPrefix(string(r.Value), "\x00"); ok {
		r.ValueAs = Decoded{JSON: []byte(strings.ToLower(text)), Schema: "shout"}
	}
}

func encodeShout(_ context.Context, r *Record) error {
	if r.ValueAs.Schema != "shout" || r.KeyAs.JSON != nil || string(r.ValueAs.JSON) == "1" {
		return errors.New("it does not fit")
	}
	r.Value = []byte("\x00" + strings.ToUpper(string(r.ValueAs.JSON)))
	return nil
}

func TestANewValueKeepsItsSchema(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "twin", "third"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	seeds := kgo.SeedBrokers(c.ListenAddrs()...)
	send(t, seeds, kgo.StringRecord("\x00{\"A\":\"7\"}"), kgo.StringRecord(`{"a":"8"}`), kgo.StringRecord("\x00{\"A\":NULL}"), &kgo.Record{Key: []byte("gone")})
	value, _ := ParseExpr(".a")
	done, err := copyAll(t, seeds, Copy{Topic: "twin", Value: value, Encode: encodeShout}, Spec{Decoder: shout{}})
	if err != nil || done.Count() != 3 {
		t.Fatal(done, err)
	}
	got := collect(t, Spec{Topic: "twin", Start: Start{Kind: StartBeginning}}, seeds)
	if string(got[0].Value) != "\x00\"7\"" || string(got[1].Value) != "8" || string(got[2].Key) != "gone" || got[2].Value != nil {
		t.Errorf("%+v", got)
	}
	one, _ := ParseExpr("1")
	if done, err := copyAll(t, seeds, Copy{Topic: "third", Value: one, Encode: encodeShout}, Spec{Decoder: shout{}}); err == nil || err.Error() != "orders/0 offset 0: it does not fit" || done.At.String() != "0:0" {
		t.Error(done, err)
	}
}

func TestWhatAnExpressionCannotReadIsToldOnce(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, kgo.StringRecord(`{"a":1}`), kgo.StringRecord("text"), &kgo.Record{Key: []byte("gone")}, kgo.StringRecord("more text"))
	const why = " cannot be applied to all values, for example not to record 1 in orders/0: it is not JSON"
	for filter, want := range map[string]string{".a == 1": ".a == 1" + why, ".a": ".a" + why, "$key == 7": "", "7": ""} {
		tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Filters: mustFilter(t, filter)}, seeds)
		var told []string
		tail.Lost = func(problem string) { told = append(told, problem) }
		last := Progress{}
		tail.Seen = func(p Progress) { last = p }
		if err := tail.Each(t.Context(), func(Record) error { return nil }); err != nil || strings.Join(told, "; ") != want || last.Problem != want {
			t.Errorf("%s: %q, %q, %v", filter, told, last.Problem, err)
		}
	}
	value, _ := ParseExpr(".a")
	tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, seeds)
	var told []string
	tail.Lost = func(problem string) { told = append(told, problem) }
	if done, err := (Copy{Topic: "twin", Value: value}).Run(t.Context(), tail, nil, func(Copied, Progress) {}); err != nil || done.Left != 2 || strings.Join(told, "; ") != ".a"+why {
		t.Errorf("%+v, %q, %v", done, told, err)
	}
}

// undecodable is a decoder that fails for each value.
type undecodable struct{}

func (undecodable) Decode(_ context.Context, r *Record) { r.ValueAs.Problem = "no registry" }

func TestACopyReportsTheRecordsThatItCouldNotRead(t *testing.T) {
	t.Parallel()
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 3)...)
	for name, c := range map[string]struct {
		route    string
		decoder  Decoder
		warnings int
		want     string
	}{
		"values without their schema": {".to", undecodable{}, 1, "[left out 3 records that could not be decoded]"},
		"values that are text":        {".to", nil, 1, "[]"},
		"a route without the value":   {"$headers.to", undecodable{}, 0, "[]"},
	} {
		route, _ := ParseExpr(c.route)
		tail, warnings := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Decoder: c.decoder}, seeds), 0
		tail.Lost = func(string) { warnings++ }
		ready := func(context.Context, string, int) (bool, error) { return false, errors.New("a target is prepared") }
		done, err := Copy{Route: route, Ready: ready}.Run(t.Context(), tail, nil, func(Copied, Progress) {})
		if got := fmt.Sprint(done.Unexamined); err != nil || got != c.want || warnings != c.warnings {
			t.Errorf("%s: got %s, %v and %d warnings, want %s and %d", name, got, err, warnings, c.want, c.warnings)
		}
	}
}

func TestACopyPreparesItsTargetOnceEvenWithoutRecords(t *testing.T) {
	t.Parallel()
	_, seeds := cluster(t)
	if _, err := copyAll(t, seeds, Copy{Topic: "orders"}, Spec{}); err != nil {
		t.Errorf("without a preparation: %v", err)
	}
	for _, count := range []int{0, 2} {
		send(t, seeds, numbered(0, count)...)
		calls := 0
		c := Copy{Topic: "twin", Ready: func(context.Context, string, int) (bool, error) { calls++; return true, nil }}
		tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, seeds)
		_, err := c.Run(t.Context(), tail, nil, func(Copied, Progress) {})
		if calls != 1 || err != nil {
			t.Errorf("%d records: got %d calls and %v, want one", count, calls, err)
		}
	}
}

func TestACopiedRecordKeepsItsPartitionUnlessItsKeyChooses(t *testing.T) {
	always, never := func(string) bool { return true }, func(string) bool { return false }
	for name, c := range map[string]struct {
		keeps     bool
		formerKey []byte
		moves     func(string) bool
		want      int32
	}{
		"other partitions":            {false, nil, nil, -1},
		"the same key":                {true, nil, always, 1},
		"a new id, compacted":         {true, []byte("k"), always, -1},
		"a new id, not compacted":     {true, []byte("k"), never, 1},
		"a new id, --keep-partitions": {true, []byte("k"), nil, 1},
	} {
		r := copying{
			Copy: Copy{MovesNewKeys: c.moves}, keeps: map[string]bool{"twin": c.keeps}, sent: map[string]int64{},
			done: Copied{Oldest: map[string]time.Time{}}, next: Record{Topic: "twin", Partition: 1, FormerKey: c.formerKey},
		}
		if err := r.send(t.Context(), 0); err != nil || r.next.Partition != c.want {
			t.Errorf("%s: got partition %d and %v, want %d", name, r.next.Partition, err, c.want)
		}
	}
}

func TestACopyEndsAtASchemaThatItCannotTranslate(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 2)...)
	unknown := errors.New("unknown schema")
	c := Copy{Topic: "orders", Translate: func(context.Context, *Record, string) error { return unknown }}
	if done, err := copyAll(t, seeds, c, Spec{}); !errors.Is(err, unknown) || done.Count() > 0 {
		t.Errorf("got %d records and %v, want none and %v", done.Count(), err, unknown)
	}
}
