package records

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"
	"time"
	"unicode/utf8"

	"kdrill/internal/plain"
)

// byReflection returns the fields of a record as Go's library encodes them.
func byReflection(r *Record) (fields map[string]any) {
	type tagged Record
	text, _ := json.Marshal(tagged(*r))
	_ = json.Unmarshal(text, &fields)
	if fields["time"] = nil; r.Dated() {
		fields["time"] = TimeText(r.Time)
	}
	add := func(name string, as Decoded, data []byte) {
		text, raw := textOrBytes(data)
		if as.JSON != nil {
			text, raw, fields[name+"_schema"] = new(string(as.JSON)), data, as.Schema
		}
		if len(raw) > 0 {
			fields[name+"_base64"] = raw
		}
		if text != nil || raw == nil {
			fields[name] = text
		}
	}
	add("key", r.KeyAs, r.Key)
	add("value", r.ValueAs, r.Value)
	if len(r.Headers) > 0 {
		fields["headers"] = headersAsJSON(r.Headers)
	}
	text, _ = json.Marshal(fields)
	_ = json.Unmarshal(text, &fields)
	return fields
}

func FuzzALineOfJSONMeansTheSameAsGosAndIsSafeInATerminal(f *testing.F) {
	for i, text := range []string{"", "tea", `{"a":"b\\"}`, "12345678\x1b[2J\x7f\u009b\u202e\u2028 Müller\n\r\t", "\xca\xfe12345678"} {
		f.Add([]byte(text), []byte(text+text), uint8(i))
		f.Add([]byte(text), []byte(text+text), uint8(255-i))
	}
	f.Fuzz(func(t *testing.T, key, value []byte, options uint8) {
		r := Record{Topic: string(key), Partition: 1, Offset: 2, Time: time.UnixMilli(3), Key: key, Value: value, ProducerID: -1}
		for i, change := range []func(){
			func() { r.Key = nil },
			func() { r.TimeType, r.LeaderEpoch, r.ProducerEpoch, r.Partitions = "CreateTime", 4, 5, 6 },
			func() { r.Headers = []Header{{string(key), value}, {"null", nil}} },
			func() { r.ValueAs = Decoded{JSON: append([]byte("x"), key...), Schema: "v1"} },
			func() { r.Transactional, r.Transaction, r.Cut.Value = true, Aborted, 7 },
		} {
			if options>>i&1 == 1 {
				change()
			}
		}

		line := r.AppendJSON(nil)
		var got map[string]any
		if err := json.Unmarshal(line, &got); err != nil || !reflect.DeepEqual(got, byReflection(&r)) {
			t.Errorf("got %s (%v), want %v", line, err, byReflection(&r))
		}
		if !utf8.Valid(line) || bytes.ContainsFunc(line, plain.Obeyed) {
			t.Errorf("a terminal would obey %q", line)
		}
		for name := range got {
			if !IsPrintedField(name) {
				t.Errorf("produce does not know the field %s", name)
			}
		}
	})
}
