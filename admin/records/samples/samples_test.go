package samples

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
)

var seventh = Values{Counter: 7, Time: time.UnixMilli(1_700_000_000_123), Random: [2]uint64{5, 6}}

func TestPlaceholdersAreFilledIn(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":{"n":{{counter}}}}`:   `{"a":{"n":7}}`,
		"{{ random }} {{random}}":   "100000005 100000005",
		"{{uuid}}":                  "00000000-0000-4005-8000-000000000006",
		"{{time}} {{millis}}":       "2023-11-14T22:13:20.123Z 1700000000123",
		"{{{{counter}} {{counter}}": "{{counter}} 7",
	} {
		if got := seventh.Fill(text); got != want || CheckValue(text) != nil {
			t.Errorf("%s: got %s and %v, want %s", text, got, CheckValue(text), want)
		}
	}
}

func TestAWrongValueIsExplained(t *testing.T) {
	for text, want := range map[string]string{
		"":                             "empty",
		`{"at": {{time}}}`:             "in quotes",
		"\xff":                         "UTF-8",
		strings.Repeat("x", MaxSize+1): "larger than",
	} {
		if err := CheckValue(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: got %v, want %q", text, err, want)
		}
	}
}

func FuzzEscapedTextStaysTheSame(f *testing.F) {
	for _, text := range []string{"Dear {{name}}", "{{{counter}}}", "{{{{{time}}"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		escaped := Escape(text)
		if got := seventh.Fill(escaped); got != text || (Sample{Value: escaped}).ForeignPlaceholder() != "" || varies(escaped) {
			t.Errorf("%q becomes %q", text, got)
		}
		_, _, _ = Read("f", []byte(text))
	})
}

const position = `"topic":"t","partition":0,"offset":3,`

func TestADocumentWithAFieldOfItsOwnIsAValue(t *testing.T) {
	for _, text := range []string{
		`{"key":"k","value_schema":"celsius","reading":3}`,
		`{"url":"/","headers":{"Accept":"text/html"},"value":42}`,
		`{` + position + `"ts":1,"key":"k","payload":"v","error":"timeout"}`,
	} {
		if got, isWhole, err := Read("f", []byte(text)); err != nil || isWhole || !reflect.DeepEqual(got, Sample{Value: text}) {
			t.Errorf("%s: got %+v, whole: %v, %v", text, got, isWhole, err)
		}
	}
}

func TestAnApplicationsTemplateIsSentUnchanged(t *testing.T) {
	for _, template := range []string{`{"text":"Hi {{user.name}}"}`, `{"age":{{ user.age }}}`, "{{#each items}}"} {
		s := Sample{Value: template}
		if err := s.Check(); err != nil || seventh.Fill(template) != template || varies(template) || s.ForeignPlaceholder() == "" {
			t.Errorf("%s: got %s, %v", template, seventh.Fill(template), err)
		}
	}
}

func TestASampleInAnotherEncodingNamesItsLine(t *testing.T) {
	for _, text := range []string{"{\n\"city\": \"K\xf6ln\"}", "name\nJos\xe9", "\n{\x00}\x00"} {
		const want = "order.json:2: the file is not UTF-8"
		if _, _, err := Read("order.json", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestAFileKeepsItsPlaceholders(t *testing.T) {
	for text, want := range map[string]Sample{
		"// an order\r\n{\r\n \"n\": {{counter}}, \"at\": \"{{time}}\"\r\n}\r\n": {Value: `{"n":{{counter}},"at":"{{time}}"}`},
		`{"key":"k","value":"Hi {{user.name}}","headers":[{"key":"h","value":"v"}]}`: {
			Key: "k", Value: "Hi {{user.name}}", Headers: []Header{{"h", "v"}},
		},
		"line {{counter}}\n": {Value: "line {{counter}}"},
		`{"a":{"b":"{{"}}`:   {Value: `{"a":{"b":"{{"}}`},
		`{` + position + `"time_type":"create","leader_epoch":0,"producer_id":-1,` +
			`"key":"k{{random}}","value":"v","headers":[{"key":"h","value":"{{uuid}}"}]}`: {
			Key: "k{{random}}", Value: "v", Headers: []Header{{"h", "{{uuid}}"}},
		},
		`{` + position + `"tstype":"create","ts":1,"broker":1,"key":"k","payload":"v"}`: {Key: "k", Value: "v"},
	} {
		if got, _, err := Read("f", []byte(text)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, %v; want %+v", text, got, err, want)
		}
	}
}

const (
	avroSchema  = `{"type":"record","name":"Counted","fields":[{"name":"n","type":"int"}]}`
	protoSchema = `syntax = "proto3"; package shop; message Key { string id = 1; } message Order { int32 n = 1; }`
)

// startTopics returns a client of topics with each kind of schema, and a function that stops their registry.
func startTopics(t *testing.T) (_ *kclient.Client, stopRegistry func()) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	brokers, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "plain", "avro", "proto", "header", "long", "file"))
	must(err)
	t.Cleanup(brokers.Close)
	registry := srfake.New()
	t.Cleanup(registry.Close)
	registry.SeedSchema("avro-value", 1, 1, sr.Schema{Schema: avroSchema})
	registry.SeedSchema("proto-value", 1, 2, sr.Schema{Schema: protoSchema, Type: sr.TypeProtobuf})

	producer, err := kgo.NewClient(kgo.SeedBrokers(brokers.ListenAddrs()...))
	must(err)
	defer producer.Close()
	must(producer.ProduceSync(t.Context(),
		&kgo.Record{Topic: "header", Value: []byte("\x08\x01"), Headers: []kgo.RecordHeader{kgo.RecordHeader(idHeader)}},
		&kgo.Record{Topic: "long", Key: []byte("\x00\x00\x00\x00\x00\x00\x00\x01"), Value: []byte("v")},
	).FirstErr())

	file := filepath.Join(t.TempDir(), "counted.avsc")
	must(os.WriteFile(file, []byte(avroSchema), 0o600))
	c, err := kclient.Dial(t.Context(), kclient.Config{
		Bootstrap: brokers.ListenAddrs(), Deadline: time.Minute, Registry: registry.URL(),
		Formats: []schemas.Format{{Topic: "file", Schema: file}},
	})
	must(err)
	t.Cleanup(c.Close)
	return c, registry.Close
}

var idHeader = records.Header{Key: "__value_schema_id", Value: []byte("\x00\x00\x00\x00\x02\x02\x02")}

func TestRecordsFollowTheTopicWithoutItsRegistry(t *testing.T) {
	const counted = `{"n":{{counter}}}`
	of := func(name, message string) schemas.Subjects {
		return schemas.Subjects{Value: schemas.SubjectRef{Name: name, Message: message}}
	}
	tests := []struct {
		topic      string
		sample     Sample
		key, value string
		headers    []records.Header
	}{
		{topic: "plain", sample: Sample{Key: "k{{counter}}", Value: counted}, key: "k7", value: `{"n":7}`},
		{topic: "plain", sample: Sample{Value: counted, Subjects: of("avro-value", "")}, value: "\x00\x00\x00\x00\x01\x0e"},
		{topic: "avro", sample: Sample{Value: counted}, value: "\x00\x00\x00\x00\x01\x0e"},
		{topic: "avro", sample: Sample{Value: `{"n":1}`}, value: "\x00\x00\x00\x00\x01\x02"},
		{topic: "avro", sample: Sample{Value: counted, Subjects: of(schemas.NoSubject, "")}, value: `{"n":7}`},
		{topic: "proto", sample: Sample{Value: `{"id":"{{counter}}"}`}, value: "\x00\x00\x00\x00\x02\x00\x0a\x017"},
		{topic: "proto", sample: Sample{Value: counted, Subjects: of("", "Order")}, value: "\x00\x00\x00\x00\x02\x02\x02\x08\x07"},
		{topic: "header", sample: Sample{Value: counted}, value: "\x08\x07", headers: []records.Header{idHeader}},
		{topic: "header", sample: Sample{Value: `{}`}, value: "", headers: []records.Header{idHeader}},
		{topic: "long", sample: Sample{Key: "{{counter}}", Value: "v"}, key: "\x00\x00\x00\x00\x00\x00\x00\x07", value: "v"},
		{topic: "file", sample: Sample{Value: counted}, value: "\x0e"},
	}
	c, stopRegistry := startTopics(t)
	stored := make([][]byte, len(tests))
	for i, test := range tests {
		e, err := Prepare(t.Context(), c, test.topic, test.sample, 0)
		if err != nil {
			t.Fatalf("%s, %+v: %v", test.topic, test.sample, err)
		}
		stored[i], _ = json.Marshal(e)
	}
	stopRegistry()

	for i, test := range tests {
		var e Encodings
		if err := json.Unmarshal(stored[i], &e); err != nil {
			t.Fatal(err)
		}
		generate, err := NewGenerator(t.Context(), test.sample, e)
		if err != nil {
			t.Fatal(err)
		}
		r, err := generate(seventh)
		isWanted := string(r.Key) == test.key && string(r.Value) == test.value && reflect.DeepEqual(r.Headers, test.headers)
		if err != nil || !isWanted || r.Value == nil {
			t.Errorf("%s, %+v: got %q %q %q, %v; want %q %q", test.topic, test.sample, r.Key, r.Value, r.Headers, err, test.key, test.value)
		}
	}
}

func TestASampleThatCannotFitIsRefusedBeforeTheStart(t *testing.T) {
	c, _ := startTopics(t)
	for _, test := range []struct{ topic, value, want string }{
		{"avro", `{"n":"{{uuid}}"}`, "the value does not fit avro-value v1"},
		{"avro", `{"n":{{counter}}000}`, "record 5000000"},
		{"missing", "v", "there is no topic missing"},
	} {
		_, err := Prepare(t.Context(), c, test.topic, Sample{Value: test.value}, 5_000_000)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %q", test.value, err, test.want)
		}
	}
}
