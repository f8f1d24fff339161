package check

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/cluster/drill/script"
	"kdrill/cluster/host"
	"kdrill/internal/secret"
)

func TestMarksKeepTheShapeOfTheSample(t *testing.T) {
	const mark = "123000045"
	for _, c := range []struct{ sample, key, place, wantKey, wantValue string }{
		{`{"amount": 25, "id": "o-1001"}`, "", `the field "id"`, "1002", `{"amount":25,"id":"o-123000045"}`},
		{`{"id": 7, "customer": "c-19"}`, "customer", `the field "id"`, "c-20", `{"id":123000045,"customer":"c-20"}`},
		{`{"customer": "c-19", "id": 7}`, "c-19", `the field "id"`, "c-20", `{"customer":"c-20","id":123000045}`},
		{`{"id": "o-1"}`, "id", `the field "id"`, "o-123000045", `{"id":"o-123000045"}`},
		{`{"order": {"orderId": "6f1c2a9e-0b1d-4c55-9a77-3e5d8b2f4c10"}}`, "", `the field "order.orderId"`, "1002", `{"order":{"orderId":"6f1c2a9e-0b1d-4c55-9a77-3ea123000045"}}`},
		{`{"at": "2026-03-01T12:00:00Z", "price": 2.5, "to": "ann@example.com"}`, "", `the field "to"`, "1002", `{"at":"2026-03-01T12:00:00Z","price":2.5,"to":"ann123000045@example.com"}`},
		{`{"name": "caf\u00e9"}`, "", `the field "name"`, "1002", `{"name":"caf\u00e9-123000045"}`},
		{`{"paid": true}`, "k", "the key", "k123000045", `{"paid":true}`},
		{"order,o-1001,25\r\n", "", `the field "word 2"`, "1002", "order,o-123000045,25"},
		{`{"topic": "t", "offset": 3, "key": null, "value": "{\"id\":\"a\"}"}`, "", `the field "id"`, "", `{"id":"a123000045"}`},
		{"// a payment\r\n{\"id\": 7 /* odd */, \"to\": \"//x\"} // end", "", `the field "id"`, "1002", `{"id":123000045,"to":"//x"}`},
		{
			`{"topic":"t","partition":0,"offset":3,"ts":1,"key":"k-1","payload":"{\"id\":7}"}`,
			"", `the field "id"`, "k-2", `{"id":123000045}`,
		},
		{
			`{"topic":"t","partition":0,"offset":3,"key":"k-1","headers":{"type":"Order"},"payload":"{\"id\":7}"}`,
			"", `the field "id"`, "k-2", `{"id":123000045}`,
		},
		{`{"headers": {"__TypeId__": "Order"}, "value": "{\"id\":7}"}`, "", `the field "id"`, "", `{"id":123000045}`},
		{`{"headers": {}, "payload": {"id": 7}}`, "", `the field "payload.id"`, "1002", `{"headers":{},"payload":{"id":123000045}}`},
		{"/* a batch */\n[{\"id\": 7}]", "", `the field "0.id"`, "1002", `[{"id":123000045}]`},
		{"[shop] //host/o-1", "", `the field "word 3"`, "1002", "[shop] //host/o-123000045"},
		{`{"key": "k-1", "value": 3}`, "", "the key", "k-123000045", `3`},
	} {
		s, err := parseSample([]byte(c.sample), &script.Subject{Key: c.key})
		if err != nil {
			t.Errorf("%s: %v", c.sample, err)
			continue
		}
		r := s.marked(s.places[0], mark, 1)
		if s.places[0].String() != c.place || string(r.Key) != c.wantKey || string(r.Value) != c.wantValue {
			t.Errorf("%s: a mark in %s gives the key %q and the value %s", c.sample, s.places[0], r.Key, r.Value)
		}
		if json.Valid(s.Value) && json.Valid(unreadable(s.Value)) {
			t.Errorf("%s: %s is readable", c.sample, unreadable(s.Value))
		}
	}
}

func TestAdviceOnTheSampleFollowsTheException(t *testing.T) {
	for printed, want := range map[string]string{
		"SerializationException: Size of data received by LongDeserializer is not 8":               "--key long:",
		"Deserializers{keyDeserializer=LongDeserializer@1}\nNo type information in headers and no": "__TypeId__",
		"key.deserializer = class org.apache.kafka.common.serialization.LongDeserializer":          "",
	} {
		if got := adviseOnSample([]byte(printed)); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: the advice is %q, want one with %q", printed, got, want)
		}
	}
}

func TestSamplesThatCannotBeUsed(t *testing.T) {
	for sample, want := range map[string]string{
		"":                           "it has no value",
		`{"id": 1}` + "\n" + `{"id"`: "it is not one JSON value",
		"a\nb":                       "it has several lines",
		`{"paid": true}`:             "no text or number that could take a tag",
		strings.Repeat("x", 20_000):  "it is larger than",
	} {
		if _, err := parseSample([]byte(sample), &script.Subject{Append: "file"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: got %v, want %q", sample, err, want)
		}
	}
}

func TestOnlyWholeNumbersAreMarks(t *testing.T) {
	text := "INV-123000001;123000002 9123000003 1230000044 12:00:07.123000005 v.123000006 12300000 123000007"
	if got := slices.Collect(marker(123).find([]byte(text))); !slices.Equal(got, []int{1, 2, 6, 7}) {
		t.Errorf("found %v", got)
	}
}

func TestPlansAreValidDrills(t *testing.T) {
	for want, s := range map[int]script.Subject{
		15: {Outputs: []string{"a", "b"}, Key: "#1: x", Timeout: time.Minute, Group: "g", Input: "in", RefuseFor: time.Second},
		12: {Results: `sqlite3 "$DB" 'select * from orders'`, Schema: "a.proto", NoRegistry: true, Message: "Order"},
		6:  {Post: "http://localhost:8080/orders?a=1&b=2"},
	} {
		s.Name, s.Run, s.Sample = "no", "python 'my app.py'", "order.json"
		d, err := script.Parse("check", Request{Subject: s}.Plan())
		if err != nil {
			t.Fatal(err)
		}
		if len(d.Cases) != want || quoted(d.Subject) != quoted(s) {
			t.Errorf("got %d cases for %s, want %d for %s", len(d.Cases), quoted(d.Subject), want, quoted(s))
		}
	}
}

func TestCommands(t *testing.T) {
	for _, c := range []struct {
		line, name string
		simple     bool
	}{
		{"java -jar target/billing-1.0.jar", "billing", true},
		{"python3 Store_Orders.py 'a;b'", "store_orders", true},
		{"java -cp lib/kafka.jar com.example.Shipping", "shipping", true},
		{"./gradlew run", "program", true},
		{"sh -c ./broker", "program", true},
		{"PORT=1 node 2.js", "program", false},
		{"make && ./shop", "program", false},
	} {
		if name, simple := NameOf(strings.Fields(c.line)), withoutShell(c.line) != c.line; name != c.name || simple != c.simple {
			t.Errorf("%s: name %s, without a shell %t", c.line, name, simple)
		}
	}
}

// Otherwise, the duplicates after its restart would be a finding.
func TestAnExitCountsAsACrashWhateverStepComesNext(t *testing.T) {
	for name, next := range map[string]func(*program){
		"start":   func(g *program) { _ = g.start(t.Context(), g.first()) },
		"kill":    func(g *program) { g.kill(t.Context(), g.first()) },
		"stop":    func(g *program) { g.terminate(t.Context(), g.first(), time.Second) },
		"restart": func(g *program) { _ = g.restartIfExited(t.Context()) },
	} {
		log, err := openProgramLog(t.TempDir(), &secret.Set{})
		if err != nil {
			t.Fatal(err)
		}
		s := newState(&script.Subject{Run: "exit 1"}, func(Event) {})
		g := &program{state: s, log: log, environment: func(string) []string { return nil }, guard: func(host.Process) {}}
		if err := g.start(t.Context(), g.first()); err != nil {
			t.Fatal(err)
		}
		<-s.mainProcess().done
		next(g)
		<-s.mainProcess().done
		if !s.phase.has(processExited) || s.exits != 1 {
			t.Errorf("%s: %d exits and the facts %v, want one exit", name, s.exits, s.phase.Facts)
		}
	}
}

func TestBinaryKeysKeepTheirLength(t *testing.T) {
	keys := map[string]string{"long:7": "\x00\x00\x00\x00\x00\x00\x00\x09", "int:1": "\x00\x00\x00\x03", "\x02ab": "\x02ab"}
	for key, want := range keys {
		s, err := parseSample([]byte(`{"id": 1}`), &script.Subject{Key: key})
		if err != nil || string(s.key(2)) != want || len(s.places) != 1 {
			t.Errorf("%q: got %v and %v", key, s, err)
		}
	}
}

func TestOutputIsShownWithoutColoursAndFrames(t *testing.T) {
	text := "\x1b[31mERROR\x1b[0m failed\njava.io.IOException: disk full\n\tat a.B.c(B.java:1)\n\t... 12 more\n"
	if got := lastLines([]byte(text), 2, &secret.Set{}); !slices.Equal(got, []string{"ERROR failed", "java.io.IOException: disk full"}) {
		t.Errorf("got %q", got)
	}
}

func TestTopicsOfAProgram(t *testing.T) {
	read := []string{"app-__assignor-__leader", "changelog__g--a", "mail-table", "parcels", "parcels.reply", "sorted"}
	if got := inputCandidates(read, map[string]Writer{"sorted": {}}); !slices.Equal(got, []string{"parcels"}) {
		t.Errorf("the input may be %v", got)
	}
	got := topicsInSettings("OUT_TOPIC=a ./ship --topics b,c --port 1", []string{"topic=d", "HOME=/e"})
	if !slices.Equal(got, []string{"a", "b", "c", "d"}) {
		t.Errorf("the settings name %v", got)
	}
}

// Otherwise, the errors during the death of a broker would look like a wrong address.
func TestAStageIgnoresTheOutputOfEarlierOnes(t *testing.T) {
	folder := t.TempDir()
	for _, line := range []string{"broker: connection refused\n", "started\n"} {
		log, err := openProgramLog(folder, &secret.Set{})
		if err != nil {
			t.Fatal(err)
		}
		_, err = log.file.WriteString(line)
		got := string(log.tail(100))
		if err := errors.Join(err, log.keepAndClose("")); err != nil || got != line {
			t.Errorf("got %q and %v, want %q", got, err, line)
		}
	}
}
