package records

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// texts returns the records of an input, each as KEY=VALUE or VALUE and a "|", and then its error.
func (i Input) texts(in io.Reader) string {
	var out strings.Builder
	err := i.Each(in, func(_ int, r *Record) error {
		if r.Key != nil {
			out.WriteString(string(r.Key) + "=")
		}
		out.WriteString(string(r.Value) + "|")
		return nil
	})
	if err != nil {
		out.WriteString("error: " + err.Error())
	}
	return out.String()
}

func TestAJSONDocumentBecomesOneRecord(t *testing.T) {
	const indented, compact = "{\n  \"id\": 1.50,\n\n  \"to\": [\n    \"a }\"\n  ]\n}", `{"id":1.50,"to":["a }"]}|`
	windows := "\ufeff\r\n" + strings.ReplaceAll(indented, "\n", "\r\n") + "\r\n\r\n"
	for name, c := range map[string]struct{ separator, in, want string }{
		"one":                     {"", indented + "\n", compact},
		"as Windows saves it":     {"", windows, compact},
		"in UTF-16":               {"", toUTF16(windows, false), compact},
		"joined files":            {"", indented + indented + windows + windows, strings.Repeat(compact, 4)},
		"after a short file":      {"", "{}" + indented, "{}|" + compact},
		"with a mark of its own":  {"", "{}\n\ufeff" + indented, "{}|" + compact},
		"among short ones":        {"", "{}\n\n" + indented + "\n\n7\n[]", "{}|" + compact + "7|[]|"},
		"after many short ones":   {"", strings.Repeat("{}\n", 200) + indented, strings.Repeat("{}|", 200) + compact},
		"an array":                {"", "[{\"a\":1},\n{\"a\":2}]\n", `[{"a":1},{"a":2}]|`},
		"after keys":              {":", "k:" + indented + "\nl:" + indented + "\nm:\n", "k=" + compact + "l=" + compact + "m=|"},
		"lines of JSON":           {"", "\n{\"a\": 1}\n \n{\"a\": 2}\n\n", `|{"a": 1}| |{"a": 2}||`},
		"a log":                   {"", "[main] started\n{\n}\n", "[main] started|{|}|"},
		"broken on purpose":       {"", "{\"a\":\n", `{"a":|`},
		"broken among whole ones": {"", "{}\n{\"a\":\n{\"b\":1}\n{}\n{}\n", `{}|{"a":|{"b":1}|{}|{}|`},

		"a cut file":        {"", indented[:20], "error: line 1: the JSON document that begins here has no end"},
		"a cut last line":   {"", "{}\n{\"a\":", "{}|error: line 2: the JSON document that begins here has no end"},
		"a comma too many":  {"", "{\n\"a\": 1,\n}\n", "error: line 3: the JSON document from line 1 is invalid"},
		"a comma after it":  {"", indented + ",\n" + indented, "error: line 7: other text follows"},
		"text after it":     {"", indented + "\ndone\n", compact + "error: line 8: the JSON document from line 8 is invalid"},
		"a separator in it": {":", indented, "error: line 1: the separator : would split it"},
		"without an end":    {"", "[\n" + strings.Repeat("1,\n", 400), "error: line 335: the record is larger than the limit"},
	} {
		for _, encode := range []func(*Record) error{nil, func(*Record) error { return nil }} {
			in := Input{Format: "lines", Unchosen: true, Separator: c.separator, Most: 1000, Encode: encode}
			got := in.texts(iotest.OneByteReader(strings.NewReader(c.in)))
			if isError := strings.Contains(c.want, "error: "); got != c.want && (!isError || !strings.HasPrefix(got, c.want)) {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	}
}

func TestARecordDoesNotWaitForTheNextLine(t *testing.T) {
	for _, text := range []string{"tea\n", "{\"a\":1}\n", "{\n\"a\":1\n}\n"} {
		in := io.MultiReader(strings.NewReader(text), iotest.ErrReader(io.ErrNoProgress))
		if got := (Input{Format: "lines", Unchosen: true}).texts(in); strings.Count(got, "|error: read the input") != 1 {
			t.Errorf("%q: got %q, want a record before the next read", text, got)
		}
	}
}

func TestAFileWhoseLinesAreNoRecordsIsRefused(t *testing.T) {
	const printed = "{\n\"topic\":\"t\",\"partition\":0,\"offset\":1,\n\"ts\":1,\"key\":null,\"payload\":\"v\"}"
	for in, want := range map[string]string{
		"\x1f\x8b\x08\x00\n\xff\n":                          "gzip -dc FILE",
		"\x28\xb5\x2f\xfd\x04\n":                            "zstd -dc FILE",
		"PK\x03\x04\n\x00":                                  "unzip -p FILE",
		"\ufeff" + CSVTitles + "\r\n0,0,,k,v\r\n":           "-o json",
		"\n\"topic\";\"partition\";offset;time;key;value\n": "-o json",
	} {
		for _, input := range []Input{{Format: "lines", Unchosen: true}, {Format: "json"}} {
			if got := input.texts(strings.NewReader(in)); !strings.HasPrefix(got, "error: ") || !strings.Contains(got, want) {
				t.Errorf("%q as %s: got %q, want only an error with %q", in, input.Format, got, want)
			}
		}
		if got := (Input{Format: "lines"}).texts(strings.NewReader(in)); strings.Contains(got, "error: ") {
			t.Errorf("%q with --input lines: got %q", in, got)
		}
	}

	for in, want := range map[string]string{
		printed: "add --input json", "[\n" + printed + "\n]": "add --input json", "LZ4Block is a mark": "mark|", "key,value\n": "value|",
	} {
		if got := (Input{Format: "lines", Unchosen: true}).texts(strings.NewReader(in)); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", in, got, want)
		}
	}
}
