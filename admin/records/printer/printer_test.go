package printer

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/plain"
	"kdrill/internal/testkit/seed"
)

// pieces are the parts of random keys, values and headers: everything that one of the outputs treats in a special way.
var pieces = []string{
	"a", "plain words of some length", `"`, `\`, `\u00e4`, `\/`, `\.`, "<&>", ",", " ", "\n", "\r\n", "\t", "\b\f", "\x00", "\x1b[2J",
	"\x7f", "\u0085", "\u00a0", "\u202e", "\u2028", "\ufffd", "서울", "😀", "\xff", "\xed\xa0\x80", "\xe2\x82", "=1+1", "-7", "'", "＠",
	`{"a":"Zo\u00eb"}`, "\x00\x00\x00*",
}

type generator struct{ *rand.Rand }

func (g generator) data() []byte {
	if g.IntN(8) == 0 {
		return nil
	}
	data := []byte{}
	for range g.IntN(5) {
		data = append(data, pieces[g.IntN(len(pieces))]...)
	}
	return data
}

func (g generator) decoded() records.Decoded {
	all := []records.Decoded{{JSON: g.data(), Schema: "s-value v1, Avro"}, {Schema: "s", Problem: "no fit"}, {Unpacked: g.data()}}
	if i := g.IntN(8); i < len(all) {
		return all[i]
	}
	return records.Decoded{}
}

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.FixedZone("", 9*3600))

func (g generator) record() records.Record {
	r := records.Record{
		Topic: strings.Repeat("t", 1+g.IntN(9)), Partition: g.Int32N(2000), Offset: g.Int64() >> g.IntN(64),
		Key: g.data(), Value: g.data(), KeyAs: g.decoded(), ValueAs: g.decoded(),
		LeaderEpoch: g.Int32N(3) - 1, ProducerID: g.Int64N(3) - 1, ProducerEpoch: int16(g.IntN(3)), Transactional: g.IntN(2) == 0,
	}
	if g.IntN(8) > 0 {
		r.TimeType = "CreateTime"
		r.Time = time.UnixMilli(now.UnixMilli() + (g.Int64()-g.Int64())>>g.IntN(64))
	}
	if g.IntN(8) == 0 {
		r.Transaction = records.Aborted
		r.Cut.Value = g.Int64N(2)
	}
	for range g.IntN(3) {
		r.Headers = append(r.Headers, records.Header{Key: string(g.data()), Value: g.data()})
	}
	return r
}

func printAll(t *testing.T, p Printer, list ...records.Record) string {
	t.Helper()
	var out strings.Builder
	s := NewStream(&out, p, func() {})
	for i := range list {
		if err := s.Add(&list[i]); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func plainText(r records.Record) string {
	key, value, when := "-", "-", "-"
	if r.Key != nil {
		key = r.KeyAs.Text(r.Key)
	}
	if r.Value != nil {
		value = r.ValueAs.Text(r.Value)
	}
	if r.Dated() {
		when = strings.TrimPrefix(r.Time.In(now.Location()).Format("2006-01-02 15:04:05.000"), now.Format("2006-01-02 "))
	}
	return fmt.Sprintf("%3d %10d  %s  %s  %s\n", r.Partition, r.Offset, strings.TrimSpace(when+" "+r.Transaction), key, value)
}

// plainRow writes the usual cells of a record with encoding/csv.
func plainRow(t *testing.T, r records.Record) string {
	cell := func(as records.Decoded, data []byte) string {
		text, isText := as.UTF8(data)
		if !isText {
			return as.Text(data)
		}
		visible := visibleCell(string(text))
		if plain.NeedsApostrophe(visible) {
			return "'" + visible
		}
		return visible
	}
	row := []string{fmt.Sprint(r.Partition), fmt.Sprint(r.Offset), "", cell(r.KeyAs, r.Key), cell(r.ValueAs, r.Value)}
	if r.Dated() {
		row[2] = records.TimeText(r.Time.UTC())
	}

	var out strings.Builder
	if err := csv.NewWriter(&out).WriteAll([][]string{row}); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestEachPrinterWritesTheBytesOfAPlainOne(t *testing.T) {
	g := generator{rand.New(rand.NewPCG(seed.New(t), 0))}
	list := make([]records.Record, 10*chunkRecords)
	for i := range list {
		list[i] = g.record()
	}
	list[len(list)/2].Value = bytes.Repeat([]byte(`"`), largeBytes)

	width := 2
	for name, c := range map[string]struct {
		printer Printer
		plain   func(records.Record) string
	}{
		"text": {&Text{Now: func() time.Time { return now }}, plainText},
		"topics": {&Text{TopicWidth: width, Now: func() time.Time { return now }}, func(r records.Record) string {
			width = max(width, len(r.Topic))
			return fmt.Sprintf("%-*s %s", width, r.Topic, plainText(r))
		}},
		"values": {Values(), func(r records.Record) string { return string(r.ValueAs.Line(r.Value)) + "\n" }},
		"JSON": {JSON{}, func(r records.Record) string {
			line, _ := json.Marshal(r)
			return string(plain.EscapeJSON(line)) + "\n"
		}},
	} {
		rest := printAll(t, c.printer, list...)
		for _, r := range list {
			want, ok := c.plain(r), false
			if rest, ok = strings.CutPrefix(rest, want); !ok {
				t.Fatalf("%s: got %.400q, want %.400q", name, rest, want)
			}
		}
		if rest != "" {
			t.Errorf("%s: %.400q follows the last record", name, rest)
		}
	}
}

func TestCSVBeginsWithTheCellsOfAPlainWriter(t *testing.T) {
	g := generator{rand.New(rand.NewPCG(seed.New(t), 0))}
	for range 2000 {
		r := g.record()
		_, got, _ := strings.Cut(string(new(CSV).Next([]records.Record{r})(nil)), "\n")
		want := plainRow(t, r)
		if !strings.HasPrefix(got, strings.TrimSuffix(want, "\n")+",") {
			t.Fatalf("got %q, want it to begin like %q", got, want)
		}
	}
}

func TestCSVKeepsAFieldThatAppearsLate(t *testing.T) {
	value := func(text string) records.Record { return records.Record{Value: []byte(text)} }
	list := slices.Repeat([]records.Record{value(`{"id":1,"to":{"city":"Oslo"},"tags":[1]}`)}, chunkRecords)
	list = append(list, value(`{"id":-2,"to":{"city":"=A1\n\"","zip":"0150"},"my note":{"a":1}}`), value(`{"to":7}`), value(`no JSON`))

	rows, err := csv.NewReader(strings.NewReader(printAll(t, new(CSV), list...))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range map[int][]string{
		0:                {".id", ".to.city", ".tags", "other fields"},
		1:                {"1", "Oslo", "[1]", ""},
		chunkRecords + 1: {"-2", "'=A1\n\"", "", `{".to.zip":"0150",".\"my note\"":{"a":1}}`},
		chunkRecords + 2: {"", "", "", `{".to":7}`},
		chunkRecords + 3: {"", "", "", ""},
	} {
		if got := rows[i][strings.Count(records.CSVTitles, ",")+1:]; !slices.Equal(got, want) {
			t.Errorf("row %d: got %q, want %q", i, got, want)
		}
	}
	if got := printAll(t, &CSV{Topics: true, Headers: true}); got != "topic,partition,offset,time,key,value,headers,other fields\n" {
		t.Errorf("without records: %q", got)
	}
}

func TestATemplateHasTheTokensOfKcat(t *testing.T) {
	r := records.Record{
		Topic: "t", Partition: 1, Offset: 2, Time: time.UnixMilli(3), TimeType: "CreateTime",
		Value: []byte{0, 0, 0, 0, 1, 14}, ValueAs: records.Decoded{JSON: []byte(`{"n":7}`)},
		Headers: []records.Header{{Key: "a", Value: []byte("1")}, {Key: "b"}, {Key: "c", Value: []byte{}}},
	}
	for template, want := range map[string]string{
		`%t/%p@%o %T [%k] %K %s %S %h\n`: "t/1@2 3 [] -1 {\"n\":7} 7 a=1,b=NULL,c=\n",
		`%R%%\t\r\x1f\0\101\012\\\qé\`:   "\x00\x00\x00\x07%\t\r\x1f\x00e\n\\qé\\",
	} {
		f, err := ParseFormat(template)
		if got := printAll(t, f, r); err != nil || got != want {
			t.Errorf("%s: got %q, %v, want %q", template, got, err, want)
		}
	}
	for template, want := range map[string]string{`%s%`: "write %%", `%é`: "%é is not a token"} {
		if _, err := ParseFormat(template); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", template, err, want)
		}
	}
}

func TestAFlushPrintsWithoutFurtherRecordsAndAClosedPipeEndsTheStream(t *testing.T) {
	from, to := io.Pipe()
	failed := make(chan struct{})
	s := NewStream(to, Values(), func() { close(failed) })
	r := records.Record{Value: []byte("first")}
	add := func() {
		if err := s.Add(&r); err != nil {
			t.Fatal(err)
		}
		s.Flush()
	}

	add()
	if line, err := bufio.NewReader(from).ReadString('\n'); line != "first\n" {
		t.Errorf("%q, %v", line, err)
	}
	_ = from.Close()
	add()
	<-failed
	if err := s.Close(); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v, want the error of the pipe", err)
	}
}

func TestCSVShowsNumbersAndNoControlCharacters(t *testing.T) {
	for value, want := range map[string]string{
		"\x00\x00\x00\x00\x00\x00\x00\x00": "0,",
		"\x00\x00\x00\x00\x00\x00\x00*":    "42,",
		"\x00\x00\x00*":                    "42,",
		"\x00a\x1b[2J":                     "␀a␛[2J,",
		`{"a":"\u0000"}`:                   `"{""a"":""\u0000""}",␀,`,
	} {
		got := printAll(t, new(CSV), records.Record{Key: []byte("\x00\x00\x00\x00\x00\x00\x00a"), Value: []byte(value)})
		if !strings.HasSuffix(got, ",97,"+want+"\n") {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
	}
}

func TestATableHasTheChosenColumns(t *testing.T) {
	amount, err := filter.ParseExpr(".amount")
	if err != nil {
		t.Fatal(err)
	}
	r := records.Record{Partition: 1, Offset: 2, Time: time.UnixMilli(0), Key: []byte("a,b")}
	r.Value = []byte("{\"amount\":7,\"x\":\"\u009b\"}")
	const want = "partition,offset,time,key,value,.amount\n" +
		"1,2,1970-01-01T00:00:00Z,\"a,b\",\"{\"\"amount\"\":7,\"\"x\"\":\"\"\ufffd\"\"}\",7\n"
	if got := printAll(t, &Table{Columns: []records.Expr{amount}}, r); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A spreadsheet finds no formula, and a program that removes leading apostrophes gets the original text.
func TestTextInCSVStaysText(t *testing.T) {
	for text, want := range map[string]string{
		"=1+1": "'=1+1", "+49 171": "'+49 171", "-2+3": "'-2+3", "@SUM(A1)": "'@SUM(A1)", "\t=1": "'\t=1", "\r\n=1": "\"'\r\n=1\"",
		"'quoted'": "''quoted'", "＝1": "'＝1", "-5": "-5", "+1.5e3": "+1.5e3", "-Inf": "'-Inf", "a=1": "a=1", "": "",
		"\u200fשלום\u202e": "\u200fשלום\u202e", "a\r\nb\nc\rd": "\"a\r\nb\nc\rd\"", "입금": "입금", "\xff=": "0xff3d",
	} {
		got := printAll(t, new(Table), records.Record{Key: []byte(text), Value: []byte(text)})
		if got != records.CSVTitles+"\n0,0,,"+want+","+want+"\n" {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestATableOfSeveralTopicsBeginsWithTheTopic(t *testing.T) {
	table := Table{Topics: true}
	got := string(table.Next([]records.Record{{Topic: "orders", Partition: 1, Offset: 7}})(nil))
	if want := "topic,partition,offset,time,key,value\norders,1,7,"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want the beginning %q", got, want)
	}
}
