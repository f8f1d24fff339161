package records

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestDeadLettersOfFourFrameworks(t *testing.T) {
	data, err := os.ReadFile("testdata/dead-letters.jsonl")
	if err != nil || bytes.Count(data, []byte("\n")) != 4 {
		t.Fatalf("%s, %v", data, err)
	}
	for line := range bytes.Lines(data) {
		r, err := ParseDraft(line)
		if err != nil {
			t.Fatal(err)
		}
		got, _ := r.DeadLetter()
		want := DeadLetter{string(r.Key), "bills", 1, 16707, "ArithmeticException: / by zero", got.Frame, got.Trace, false}
		if got != want || !passes(t, `header:offset=16707 && $origin == "bills" && $cause == `+Literal(got.Cause()), r) {
			t.Errorf("%s: %+v", r.Key, got)
		}
		r.Headers = append(r.Headers, Header{"kafka_correlationId", nil})
		if !r.returnToOrigin() || len(r.Headers) != 1 {
			t.Errorf("%s goes back with the headers %q", r.Key, r.Headers)
		}
	}
}

func TestSimilarFailuresHaveOneCause(t *testing.T) {
	for trace, want := range map[string]string{
		"a.Outer: x\nCaused by: a.Http503: order 17 took 2.5 s\n\tat a.B.c": "Http503: order # took # s",
		"a.Gone: user 123e4567-e89b-12d3-a456-426614174000":                 "Gone: user #",
		"a.First\r\n\tSuppressed: a.Second\r\n\tCaused by: a.Third":         "First",
		"a.Api: order 503 got HTTP 400 after 500 ms":                        "Api: order # got HTTP 400 after # ms",
		"a.Api: 503 Service Unavailable from /o/404":                        "Api: 503 Service Unavailable from /o/#",
		"a.Api: [502] during GET, statusCode=7":                             "Api: [502] during GET, statusCode=7",
		"a.Api: " + strings.Repeat("x", 90) + " status 429":                 "Api: " + strings.Repeat("x", 80) + "~ status 429",
	} {
		r := Record{Headers: []Header{{"kafka_exception-stacktrace", []byte(trace)}}}
		if letter, _ := r.DeadLetter(); letter.Cause() != want || r.returnToOrigin() {
			t.Errorf("%q, want %q without an origin", letter.Cause(), want)
		}
	}
}

func longTrace() []byte {
	return []byte("a.Outer" + strings.Repeat("\n\tat a.B.c(B.java:1)", 10_000) + "\nCaused by: a.Root")
}

func TestManyAndLongHeadersAreReadWhole(t *testing.T) {
	_, seeds := cluster(t)
	client, err := kgo.NewClient(seeds)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	letter := &kgo.Record{Topic: "orders", Headers: make([]kgo.RecordHeader, 4000)}
	letter.Headers = append(letter.Headers, kgo.RecordHeader{Key: "kafka_exception-stacktrace", Value: longTrace()})
	if err := client.ProduceSync(t.Context(), letter).FirstErr(); err != nil {
		t.Fatal(err)
	}
	for _, spec := range []Spec{{Topic: "orders"}, {AllTopics: true}} {
		spec.Start.Kind = StartBeginning
		if got, _ := collect(t, spec, seeds)[0].DeadLetter(); got.Trace != string(longTrace()) {
			t.Errorf("%+v: %d bytes with the cause %s", spec, len(got.Trace), got.Cause())
		}
	}
}

func TestManyLongStackTracesAreCutToTheirRootCause(t *testing.T) {
	trace := longTrace()
	var waiting order
	for range 1000 {
		waiting.add(Record{Value: []byte("unpaid"), Headers: []Header{{"kafka_exception-stacktrace", trace}}})
	}
	size := waiting.oldest().Size()
	waiting.keep(0, 1000, 64<<10)
	r := waiting.takeOldest()
	if letter, _ := r.DeadLetter(); letter.Cause() != "Root" || string(r.Value) != "unpaid" {
		t.Errorf("%q with the cause %s", r.Value, letter.Cause())
	}
	if waiting.weight > mostHeld || r.Size() != size {
		t.Errorf("%d bytes wait, and a record of %d bytes reports %d", waiting.weight, size, r.Size())
	}
}

func TestEmptyHeadersCountAgainstTheMemory(t *testing.T) {
	r := Record{Headers: make([]Header, 30_000)}
	before := r.Held()
	r.cutHeaders(0)
	if before < 1<<20 || r.Held() != 0 {
		t.Errorf("%d bytes, then %d", before, r.Held())
	}
	for filter, warns := range map[string]bool{"header:last": true, "last": true, "$headers.last": true, "key:last": false} {
		filters, _ := ParseFilter(filter)
		why := ""
		if newSelector(filters, func(problem string) { why = problem }).selects(&r); strings.Contains(why, "too large") != warns {
			t.Errorf("%s: %q", filter, why)
		}
	}
}

func TestAWrapperSuppliesWhatItsCauseLacks(t *testing.T) {
	_, frame := rootCause("a.A\n\tat a.Outer\nCaused by: a.B\n\tat a.Pay\n\tat a.Run\nCaused by: a.C\n\t... 2 more")
	if frame != "a.Pay, where it was wrapped" {
		t.Error(frame)
	}
	r := Record{Headers: []Header{
		{"dead-letter-cause-class-name", []byte("a.Mute")},
		{"dead-letter-cause", []byte("a.Mute")},
		{"dead-letter-reason", []byte("in Mail#send")},
	}}
	if letter, _ := r.DeadLetter(); letter.Exception != "Mute: in Mail#send" {
		t.Error(letter.Exception)
	}
}

func TestDeadLettersOfSpringCloudStream(t *testing.T) {
	r := Record{Headers: []Header{
		{"x-original-url", []byte("/pay")},
		{"x-original-topic", []byte("bills")},
		{"x-original-partition", []byte{0, 0, 0, 2}},
		{"x-original-offset", []byte{0, 0, 0, 0, 1, 0, 0, 0}},
		{"x-original-timestamp-type", []byte("CreateTime")},
		{"x-exception-fqcn", []byte("a.Late")},
	}}
	want := DeadLetter{Framework: "Spring Cloud Stream", Topic: "bills", Partition: 2, Offset: 1 << 24, Exception: "Late"}
	if got, _ := r.DeadLetter(); got != want {
		t.Errorf("%+v", got)
	}
	if !r.returnToOrigin() || len(r.Headers) != 1 || r.Headers[0].Key != "x-original-url" {
		t.Errorf("it goes back with the headers %q", r.Headers)
	}
}
