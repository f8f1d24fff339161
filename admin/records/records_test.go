package records

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/parallel"
)

func values(list []Record) string {
	var all []string
	for _, r := range list {
		all = append(all, strings.TrimPrefix(string(r.Value), "value-"))
	}
	return strings.Join(all, " ")
}

func sorted(list []Record) []Record {
	slices.SortFunc(list, func(a, b Record) int { return a.Time.Compare(b.Time) })
	return list
}

func mustFilter(t *testing.T, text string) Filters {
	t.Helper()
	f, err := ParseFilter(text)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestWhereATailBeginsAndWhatItShows(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 10)...)
	tests := []struct {
		name string
		spec Spec
		want string
	}{
		{"from the beginning", Spec{Start: Start{Kind: StartBeginning}}, "0 1 2 3 4 5 6 7 8 9"},
		{"the last three, over all partitions", Spec{Start: Start{Kind: StartLast, Last: 3}}, "7 8 9"},
		{"more than there are", Spec{Start: Start{Kind: StartLast, Last: 30}}, "0 1 2 3 4 5 6 7 8 9"},
		{"since a time", Spec{Start: Start{Kind: StartTime, Time: day.Add(6 * time.Minute)}}, "6 7 8 9"},
		{"since a time to come", Spec{Start: Start{Kind: StartTime, Time: day.Add(time.Hour)}}, ""},
		{"from the end, without following", Spec{Start: Start{Kind: StartEnd}}, ""},
		{"one partition", Spec{Start: Start{Kind: StartBeginning}, Partitions: []int32{1}}, "1 3 5 7 9"},
		{"by key", Spec{Start: Start{Kind: StartBeginning}, Filters: mustFilter(t, "key:^key-[12]$")}, "1 2 6 7"},
		{"by value", Spec{Start: Start{Kind: StartBeginning}, Filters: mustFilter(t, "value:-[3-5]$")}, "3 4 5"},
		{"by header", Spec{Start: Start{Kind: StartBeginning}, Filters: mustFilter(t, "header:^n=8$")}, "8"},
		{"by what does not match", Spec{Start: Start{Kind: StartBeginning}, Filters: mustFilter(t, "!key-[0-3]")}, "4 9"},
		{"the last two that match, however old", Spec{Start: Start{Kind: StartLast, Last: 2}, Filters: mustFilter(t, "key:^key-1$")}, "1 6"},
		{"the last before a place", Spec{Start: Start{Kind: StartLast, Last: 3, Place: Place{0: 2, 1: 2}}}, "1 2 3"},
		{"on from a place", Spec{Start: Start{Kind: StartPlace, Place: Place{0: 4, 1: 5}}}, "8"},
		{"by two filters", Spec{Start: Start{Kind: StartBeginning}, Filters: mustFilter(t, "key:1 && value:!value-1")}, "6"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.spec.Topic = "orders"
			if got := values(sorted(collect(t, tt.spec, seeds))); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
	if got := collect(t, Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Max: 4}, seeds); len(got) != 4 {
		t.Errorf("max 4: %d records", len(got))
	}
}

func TestATailFollowsThroughAChangeOfLeader(t *testing.T) {
	c, seeds := cluster(t)
	got := make(chan string, 10)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		done <- NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Follow: true}, seeds).Each(ctx, func(r Record) error {
			got <- values([]Record{r})
			return nil
		})
	}()
	expect := func(want string) {
		t.Helper()
		select {
		case v := <-got:
			if v != want {
				t.Errorf("got %s, want %s", v, want)
			}
		case <-time.After(2 * time.Minute):
			t.Fatalf("%s never came", want)
		}
	}
	send(t, seeds, numbered(0, 1)...)
	expect("0")
	if err := c.MoveTopicPartition("orders", 0, (c.LeaderFor("orders", 0)+1)%3); err != nil {
		t.Fatal(err)
	}
	send(t, seeds, numbered(2, 3)...)
	expect("2")
	stop()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Errorf("ended with %v", err)
	}
}

func TestASlowReaderGetsTheNewestAndHearsWhatItMissed(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 500)...)
	tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Buffer: 20}, seeds)
	if err := tail.Run(t.Context()); err != nil { // without a reader
		t.Fatal(err)
	}
	var last Batch
	for b := range tail.Batches() {
		last = b
	}
	if len(last.Records) != 20 || last.Missed != 480 || last.Searched != 500 {
		t.Errorf("%d records, %d missed, %d read", len(last.Records), last.Missed, last.Searched)
	}
}

func TestATailOfWhatIsNotThere(t *testing.T) {
	parallel.InShortRun(t)
	_, seeds := cluster(t)
	for want, spec := range map[string]Spec{
		"there is no topic nope: list all topics with kdrill topics": {Topic: "nope"},
		"topic orders has no partition 7, only 0 to 1":               {Topic: "orders", Partitions: []int32{7}},
	} {
		err := NewTail(spec, seeds).Each(t.Context(), func(Record) error { return nil })
		if err == nil || err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestARecordAsJSONKeepsWhatIsNotText(t *testing.T) {
	r := Record{Topic: "orders", Key: []byte("k\xff"), Headers: []Header{{"a", []byte("b")}, {"c", nil}}}
	data, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{`"producer_epoch":0,"key_base64":"a/8="`, `"value":null,"headers"`, `[{"key":"a","value":"b"},{"key":"c","value":null}]`} {
		if !strings.Contains(string(data), part) {
			t.Errorf("%s lacks %s", data, part)
		}
	}
}

func TestTextForPeople(t *testing.T) {
	for in, want := range map[string]string{"입금": "입금", "a\x1b[31m\tb": "a␛[31m\tb", "\xff\x00": "0xff00", "": ""} {
		if got := Text([]byte(in)); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
}

func TestAProducerSumsUp(t *testing.T) {
	_, seeds := cluster(t)
	for _, spec := range []Produce{
		{Partition: -1, Idempotent: true, Compression: "zstd"}, {Partition: 1, Acks: AcksLeader}, {Partition: -1, Acks: AcksNone, Compression: "lz4"},
	} {
		spec.Topic = "orders"
		p, err := NewProducer(spec, seeds)
		if err != nil {
			t.Fatal(err)
		}
		for range 100 {
			p.Send(t.Context(), &Record{Key: []byte("k"), Value: []byte("v")})
		}
		s, err := p.Close(t.Context())
		if err != nil || s.Acked != 100 || s.Failed != 0 || s.Bytes != 200 {
			t.Errorf("%+v: %+v, %v", spec, s, err)
		}
	}
}

func TestATimeoutIsReportedOnce(t *testing.T) {
	err := unacknowledged(Summary{Sent: 1}, lateError{10 * time.Second, io.EOF})
	if err.Error() != "1 of 1 records were not acknowledged after 10s: EOF" || !errors.Is(err, io.EOF) {
		t.Error(err)
	}
}

func TestAProducerWhoseRecordsAreRefusedSaysSo(t *testing.T) {
	_, seeds := cluster(t)
	p, err := NewProducer(Produce{Topic: "orders", Partition: 9, Timeout: 2 * time.Second}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	p.Send(t.Context(), &Record{Value: []byte("v")})
	if s, err := p.Close(t.Context()); err == nil || s.Failed != 1 || !strings.HasPrefix(err.Error(), "1 of 1 records were not acknowledged: ") {
		t.Errorf("%+v, %v", s, err)
	}
}

func TestWhatAProducerCannotDo(t *testing.T) {
	for want, spec := range map[string]Produce{
		"acks 2: must be 0, 1 or all":                              {Acks: "2"},
		"compression rar: must be none, gzip, snappy, lz4 or zstd": {Compression: "rar"},
		"an idempotent producer needs acks all":                    {Acks: AcksLeader, Idempotent: true},
	} {
		if _, err := NewProducer(spec, kgo.SeedBrokers("127.0.0.1:1")); err == nil || err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// refused answers a request for records with an error for each partition.
func refused(req *kmsg.FetchRequest, why *kerr.Error) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.FetchResponse)
	for _, t := range req.Topics {
		topic := kmsg.NewFetchResponseTopic()
		topic.Topic, topic.TopicID = t.Topic, t.TopicID
		for _, p := range t.Partitions {
			partition := kmsg.NewFetchResponseTopicPartition()
			partition.Partition, partition.ErrorCode = p.Partition, why.Code
			topic.Partitions = append(topic.Partitions, partition)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

func TestATailThatMayNotReadEndsAndSaysWhy(t *testing.T) {
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 2)...)
	c.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		return refused(r.(*kmsg.FetchRequest), kerr.TopicAuthorizationFailed), nil, true
	})
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	err := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, seeds).Each(ctx, func(Record) error { return nil })
	if !errors.Is(err, kerr.TopicAuthorizationFailed) || !strings.HasPrefix(err.Error(), "tail orders/") {
		t.Errorf("%v", err)
	}
}

func TestATailGoesOnWhereRecordsWereDeleted(t *testing.T) {
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 20)...)
	asked := make(chan struct{})
	var once sync.Once
	var deleted atomic.Bool
	c.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		once.Do(func() { close(asked) })
		return refused(r.(*kmsg.FetchRequest), kerr.OffsetOutOfRange), nil, !deleted.Load()
	})
	go func() {
		<-asked
		client, err := kgo.NewClient(seeds)
		if err != nil {
			t.Error(err)
			return
		}
		defer client.Close()
		offsets := kadm.Offsets{}
		offsets.Add(kadm.Offset{Topic: "orders", Partition: 1, At: 7})
		if _, err := kadm.NewClient(client).DeleteRecords(t.Context(), offsets); err != nil {
			t.Error(err)
		}
		deleted.Store(true)
	}()
	tail := NewTail(Spec{Topic: "orders", Partitions: []int32{1}, Start: Start{Kind: StartBeginning}}, seeds)
	lost := ""
	tail.Lost = func(problem string) { lost = problem }
	var got []Record
	if err := tail.Each(t.Context(), func(r Record) error { got = append(got, r); return nil }); err != nil {
		t.Fatal(err)
	}
	if values(got) != "15 17 19" || lost != "orders/1 no longer has offset 0: reading continues at 7" {
		t.Errorf("%s, %s", values(got), lost)
	}
}

func TestAnOffsetThatIsNotThere(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 20)...)
	client, err := kgo.NewClient(seeds)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	deleted := kadm.Offsets{}
	deleted.Add(kadm.Offset{Topic: "orders", Partition: 1, At: 7})
	if _, err := kadm.NewClient(client).DeleteRecords(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		at      Start
		partial bool
		got     string
		said    string // by an error, if nothing is read
	}{
		{Start{Kind: StartOffset, Offset: 9}, false, "19", ""},
		{Start{Kind: StartOffset, Offset: 10}, false, "", ""},
		{Start{Kind: StartOffset, Offset: 11}, false, "", "orders/1 has no offset 11, only 7 to 9"},
		{Start{Kind: StartOffset, Offset: 3}, false, "", "orders/1 has no offset 3, only 7 to 9"},
		{Start{Kind: StartOffset, Offset: 3}, true, "15 17 19", ""},
		{Start{Kind: StartOffset, Offset: 99}, true, "19", ""},
		{Start{Kind: StartPlace, Place: Place{1: 8}}, false, "17 19", ""},
		{Start{Kind: StartPlace, Place: Place{0: 1}}, false, "15 17 19", ""},
		{Start{Kind: StartPlace, Place: Place{1: 5}}, false, "15 17 19", "orders/1 no longer has offset 5: reading continues at 7"},
		{Start{Kind: StartPlace, Place: Place{1: 11}}, false, "", "orders/1 no longer has offset 11: reading continues at 10"},
	} {
		tail := NewTail(Spec{Topic: "orders", Partitions: []int32{1}, Start: c.at, Partial: c.partial}, seeds)
		said := ""
		tail.Lost = func(problem string) { said += problem }
		var got []Record
		if err := tail.Each(t.Context(), func(r Record) error { got = append(got, r); return nil }); err != nil {
			said += err.Error()
		}
		if values(got) != c.got || said != c.said {
			t.Errorf("%+v: %q, %q", c.at, values(got), said)
		}
	}
}

func TestASampleHasTheLastRecordsOfTheLongestPartitions(t *testing.T) {
	t.Parallel()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(samplePartitions+1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	seeds := kgo.SeedBrokers(c.ListenAddrs()...)
	list := []*kgo.Record{{Partition: 0, Value: []byte("short")}}
	for i := range samplePartitions * (sampleOffsets + 1) {
		list = append(list, &kgo.Record{Partition: int32(1 + i%samplePartitions)})
	}
	send(t, seeds, list...)

	got := collect(t, Spec{Topic: "orders", Start: Start{Kind: StartSample}}, seeds)
	isFirst := func(r Record) bool { return r.Offset == 0 }
	if want := samplePartitions * sampleOffsets; len(got) != want || slices.ContainsFunc(got, isFirst) {
		t.Errorf("got %d records, want %d, and the first one of no partition", len(got), want)
	}
}

func TestADumpHasTheTypesThatJSONWouldLose(t *testing.T) {
	as := Decoded{JSON: []byte("5"), Typed: func() ([]byte, string) { return []byte(`{"long":5}`), "" }}
	r := Record{Value: []byte{2, 10}, ValueAs: as}
	if got := r.AppendJSON(nil); !strings.Contains(string(got), `"value":"{\"long\":5}"`) {
		t.Errorf("got %s, want the name of the type", got)
	}
}
