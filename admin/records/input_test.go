package records

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf16"

	"kdrill/internal/testkit/seed"
)

const (
	damagedUTF16 = "read the input: it begins as UTF-16, but is damaged: save it as UTF-8\n"
	zeroByte     = "line 1: invalid character '\\x00' looking for beginning of value\n"
)

// read lists the records of an input, a line each, and its error.
func (i Input) read(in io.Reader) string {
	var out strings.Builder
	text := func(data []byte) string {
		if data == nil {
			return "null"
		}
		return strconv.Quote(string(data))
	}
	err := i.Each(in, func(line int, r *Record) error {
		fmt.Fprintf(&out, "%d %s=%s", line, text(r.Key), text(r.Value))
		for _, h := range r.Headers {
			fmt.Fprintf(&out, " %s:%s", h.Key, text(h.Value))
		}
		if r.Dated() {
			fmt.Fprintf(&out, " @%d", r.Time.UnixMilli())
		}
		out.WriteByte('\n')
		return nil
	})
	if err != nil {
		fmt.Fprintln(&out, err)
	}
	return out.String()
}

func toUTF16(text string, big bool) string {
	var out strings.Builder
	for _, unit := range utf16.Encode([]rune(text)) {
		pair := []byte{byte(unit), byte(unit >> 8)}
		if big {
			pair[0], pair[1] = pair[1], pair[0]
		}
		out.Write(pair)
	}
	return out.String()
}

func TestWhatAnInputStandsFor(t *testing.T) {
	lines, json, whole := Input{Format: "lines", Separator: ":"}, Input{Format: "json"}, Input{Format: "whole"}
	const bom = "\ufeff"
	for name, c := range map[string]struct {
		input Input
		in    string
		want  string
	}{
		"lines":                       {lines, "a:1\r\n\nb\nc:2:3", "1 \"a\"=\"1\"\n3 null=\"b\"\n4 \"c\"=\"2:3\"\n"},
		"a byte-order mark":           {lines, bom + "k1:Anna\nk2:" + bom, "1 \"k1\"=\"Anna\"\n2 \"k2\"=\"\\ufeff\"\n"},
		"lines in any bytes":          {lines, "a:M\xfcller\n\xef:\xff", "1 \"a\"=\"M\\xfcller\"\n2 \"\\xef\"=\"\\xff\"\n"},
		"lines in UTF-16":             {lines, toUTF16(bom+"k:입금😀\r\nl:1", false), "1 \"k\"=\"입금😀\"\n2 \"l\"=\"1\"\n"},
		"the other UTF-16":            {lines, toUTF16(bom+"k:입금", true), "1 \"k\"=\"입금\"\n"},
		"half a character of UTF-16":  {lines, toUTF16(bom+"k:1\n", false) + "\x00", "1 \"k\"=\"1\"\n" + damagedUTF16},
		"a tab":                       {Input{Format: "lines", Separator: `\t`, Null: "NULL"}, "a\tNULL\nNULL\t1", "1 \"a\"=null\n2 null=\"1\"\n"},
		"a unit separator":            {Input{Format: "lines", Separator: `\x1f`}, "a\x1f1", "1 \"a\"=\"1\"\n"},
		"a backslash":                 {Input{Format: "lines", Separator: `\`}, `a\1`, "1 \"a\"=\"1\"\n"},
		"a long line":                 {Input{Format: "lines", Most: 300_000}, "a\n" + strings.Repeat("x", 300_001) + "\n", "1 null=\"a\"\nline 2: the record is larger than the limit of 300000 bytes\n"},
		"all of it":                   {whole, bom + "a\r\n\xff", "1 null=\"\\ufeffa\\r\\n\\xff\"\n"},
		"too much of it":              {Input{Format: "whole", Most: 3}, "abcd", "the record is larger than the limit of 3 bytes\n"},
		"nothing":                     {json, " \n", ""},
		"a tombstone":                 {json, `{"key":"a","value":null}`, "1 \"a\"=null\n"},
		"a key alone":                 {json, "{\"value\":\"1\"}\n{\"key\":\"a\"}", "1 null=\"1\"\nline 2: it has no \"value\": write \"value\": null for a tombstone\n"},
		"an unknown field":            {json, `{"key":"a","value":"1","vaule":"2"}`, "line 1: unknown field \"vaule\": a record has key, value, headers and time\n"},
		"kcat":                        {json, `{"topic":"t","partition":0,"offset":7,"tstype":"create","ts":1700000000001,"broker":1,"headers":["a","1","b",null],"key":"k","payload":"v"}`, "1 \"k\"=\"v\" a:\"1\" b:null @1700000000001\n"},
		"neither key nor value":       {json, "{\"key\":null,\"value\":null}\n{\"value\":null}", "1 null=null\nline 2: it has neither a key nor a value\n"},
		"neither, of kcat":            {json, `{"key":null,"payload":null}`, "1 null=null\n"},
		"bytes that kcat printed":     {json, "{\"key\":null,\"payload\":\"\x00\xff\"}", "line 1: it is not UTF-8: if kcat -J printed it, use kdrill copy or kdrill tail --output json instead\n"},
		"a tombstone of kcat":         {json, `{"tstype":"create","ts":-1,"key":"k","payload":null}`, "1 \"k\"=null @-1\n"},
		"what kcat could not decode":  {json, `{"key":"k","payload":null,"payload_error":"no schema"}`, "line 1: unknown field \"payload_error\": a record has key, value, headers and time\n"},
		"rpk":                         {json, `{"topic":"t","key":"k","value":"v","timestamp":1700000000001,"partition":0,"offset":1}`, "1 \"k\"=\"v\" @1700000000001\n"},
		"two values":                  {json, `{"value":"1","payload":"2"}`, "line 1: it has both \"value\" and \"payload\": leave one of them out\n"},
		"two times":                   {json, `{"value":"1","time":"2026-01-01T00:00:00Z","ts":5}`, "line 1: it has two times: leave one of them out\n"},
		"no time":                     {json, `{"value":"1","time":"now"}`, "line 1: time \"now\": write 2006-01-02T15:04:05Z, or milliseconds since 1970\n"},
		"an array":                    {json, "[\n  {\"key\":\"a\",\"value\":\"]\"},\n\n {\"value\":{\"b\":[1,\n2]}}\n]\n{\"value\":3}", "2 \"a\"=\"]\"\n4 null=\"{\\\"b\\\":[1,2]}\"\n7 null=\"3\"\n"},
		"an array without end":        {json, "\n[{\"value\":1},", "2 null=\"1\"\nline 2: the array that begins here has no end: is the file complete?\n"},
		"an array of numbers":         {json, "[1,2]", "line 1: a number is not a record: write {\"key\": \"k\", \"value\": \"v\"}\n"},
		"values over several lines":   {json, "{\n\"value\":\n1}\n{\"value\": \"}\\\"\"}{\"value\":2}", "1 null=\"1\"\n4 null=\"}\\\"\"\n4 null=\"2\"\n"},
		"a line that was cut":         {json, "{\"value\":\"a\n{\"value\":\"b\"}", "line 1: unexpected end of JSON input\n"},
		"marks between values":        {json, bom + "{\"value\":1}\n" + bom + "{\"value\":2}", "1 null=\"1\"\n2 null=\"2\"\n"},
		"JSON in Latin-1":             {json, "{\"value\":\"M\xfcller\"}", "line 1: it is not UTF-8: convert the file, for example with iconv -f latin1 -t utf-8\n"},
		"JSON in UTF-16":              {json, toUTF16(bom+`{"value":"입금"}`, false), "1 null=\"입금\"\n"},
		"JSON in UTF-16 without mark": {json, toUTF16(`{"value":"a"}`, true), zeroByte},
		"half of a pair":              {json, `{"value":"a\ud800"}`, "line 1: the value: a text has half of a surrogate pair, such as \\ud800, which is not a character: write it as base64\n"},
		"whole pairs":                 {json, `{"key":"\\ud800\ufffd","value":"\ud83d\ude00","headers":[{"key":"a","value":"` + "\ufffd" + `"}]}`, "1 \"\\\\ud800\ufffd\"=\"😀\" a:\"\ufffd\"\n"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, in := range []io.Reader{strings.NewReader(c.in), iotest.OneByteReader(strings.NewReader(c.in))} {
				if got := c.input.read(in); got != c.want {
					t.Errorf("got  %s\nwant %s", got, c.want)
				}
			}
		})
	}
}

// TestEveryTimeSurvives: a record is printed, read and written with the same millisecond, whatever producers took for one.
func TestEveryTimeSurvives(t *testing.T) {
	amsterdam, err := time.LoadLocation("Europe/Amsterdam") // 19:32 minutes from UTC until 1937
	if err != nil {
		t.Skip(err)
	}
	now := day.UnixMilli()
	for _, ms := range []int64{0, -1, 1, now, now * 1000, now * 1_000_000, -now, -now * 1000, -62135596800000, -62167219200001, 253402300800000, -2000000000001, math.MinInt64, math.MaxInt64} {
		for _, zone := range []*time.Location{time.UTC, amsterdam} {
			r := Record{Value: []byte("v"), Time: time.UnixMilli(ms).In(zone), TimeType: "CreateTime"}
			printed, err := r.MarshalJSON()
			if err != nil {
				t.Fatal(err)
			}
			for _, text := range [][]byte{printed, r.Draft(false)} {
				if got, err := ParseDraft(text); err != nil || !got.Dated() || got.Time.UnixMilli() != ms {
					t.Errorf("%d became %s and then %d: %v", ms, text, got.Time.UnixMilli(), err)
				}
			}
		}
	}
}

func FuzzJSONInput(f *testing.F) {
	f.Add(`[{"key":"a","value":"]\""},{"value":{"b":[1]}}]`)
	f.Add("{\"value\":1}\n{\"value\":\"\\\\\"}")
	f.Fuzz(func(t *testing.T, text string) {
		input := Input{Format: "json"}
		at := input.read(strings.NewReader(text))
		if got := input.read(iotest.OneByteReader(strings.NewReader(text))); got != at {
			t.Errorf("%q: %q at once, %q byte by byte", text, at, got)
		}
	})
}

func TestPrintedRecordIsNotTakenForAValue(t *testing.T) {
	const fromKcat = `{"topic":"trips","partition":0,"offset":3,"tstype":"create","ts":1,"broker":1,"key":null,"payload":"Ulm"}`
	fromTail, err := Record{Topic: "trips", Value: []byte("Ulm")}.MarshalJSON()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		line              string
		unchosen, refused bool
	}{
		{fromKcat, true, true},
		{string(fromTail), true, true},
		{fromKcat, false, false},
		{`{"topic":"trips","partition":0,"offset":3,"payload":"a dead letter"}`, true, false},
	} {
		sent := ""
		err := Input{Format: "lines", Unchosen: c.unchosen}.Each(strings.NewReader(c.line), func(_ int, r *Record) error {
			sent = string(r.Value)
			return nil
		})
		if (err != nil) != c.refused || (sent == c.line) == c.refused {
			t.Errorf("%s: sent %q, %v", c.line, sent, err)
		}
	}
}

func TestUnusualLinesGetOneWarning(t *testing.T) {
	const lines = "a=1\r\n\r\n \t\nb\nc\n\n"
	for separator, want := range map[string]string{
		"=": "3 records; line 2 is blank: with -K, such lines are skipped; " +
			"line 4 has no separator =: such lines are sent without a key; " + keyAdvice,
		"": "6 records; line 2 is blank: such lines are sent as empty values",
	} {
		warnings := ""
		in := Input{Format: "lines", Separator: separator, Warn: func(problem string) { warnings += "; " + problem }}
		n := strings.Count(in.read(strings.NewReader(lines)), "\n")
		if got := fmt.Sprint(n, " records", warnings); got != want {
			t.Errorf("%q: %s", separator, got)
		}
	}
}

func TestALineInheritsNothingFromTheRecordBeforeIt(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	var text strings.Builder
	var want []Record
	for range 2000 {
		r := Record{Value: bytes.Repeat([]byte("v"), 1+random.IntN(500))}
		if random.IntN(2) == 0 {
			r.Key = fmt.Append(nil, random.Int())
			fmt.Fprintf(&text, "%s:", r.Key)
		}
		fmt.Fprintf(&text, "%s%s\n", r.Value, strings.Repeat("\r", random.IntN(3)))
		want = append(want, r)
	}

	for _, encode := range []func(*Record) error{nil, func(*Record) error { return nil }} {
		last := 0
		in := Input{Format: "lines", Separator: ":", Encode: encode}
		err := in.Each(strings.NewReader(text.String()), func(line int, r *Record) error {
			if last = line; !reflect.DeepEqual(*r, want[line-1]) {
				return fmt.Errorf("got %+v, want %+v", *r, want[line-1])
			}
			r.Time, r.Partition, r.Headers = day, 7, []Header{{Key: "h"}}
			return nil
		})
		if err != nil || last != len(want) {
			t.Errorf("read %d of %d lines: %v", last, len(want), err)
		}
	}
}
