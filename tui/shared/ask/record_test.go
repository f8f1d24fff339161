package ask

import (
	"fmt"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

func opened(requests []ui.Request) *form.Form {
	return requests[0].(contract.IfPermitted).Then.(contract.ReadOffers).Open(schemas.Offers{})
}

// A record with a schema is edited as JSON. Its original bytes preserve what JSON cannot express.
func TestARecordIsSentAgainWithItsSchema(t *testing.T) {
	before := records.Record{
		Key: []byte("k"), Value: []byte("\x00\x00\x00\x00\x07\x0e"),
		ValueAs: records.Decoded{JSON: []byte("7"), Schema: "n-value v1, Avro"},
	}
	dialog := opened(Record(contract.Data{}, "", operate.Produce{Topic: "n", Record: before}, sendAtOnce))
	for _, k := range []tea.KeyPressMsg{{Code: tea.KeyTab}, {Code: '5', Text: "5"}} {
		dialog.Press(k)
	}
	closed, requests := dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
	if !closed || len(requests) != 1 {
		t.Fatal(closed, requests)
	}
	o := requests[0].(operate.Produce)
	r := o.Record
	if string(r.Value) != string(before.Value) || string(r.ValueAs.JSON) != "75" || r.ValueAs.Schema != before.ValueAs.Schema {
		t.Errorf("%+v", r)
	}
	const want = `printf %s '{"key":"k","value":"75","value_schema":"n-value v1, Avro"}' | kdrill produce n --input json`
	if o.Line().String() != want {
		t.Errorf("%s, want %s", o.Line(), want)
	}
}

// The editor opens only if it can show all typed values.
func TestNothingTypedIsLostOnTheWayToTheEditor(t *testing.T) {
	dialog := opened(NewRecord(contract.Data{}, "n"))
	typed := func(keys ...string) {
		for _, k := range keys {
			dialog.Press(tea.KeyPressMsg{Code: []rune(k)[0], Text: k})
		}
	}
	typed("k")
	dialog.Press(tea.KeyPressMsg{Code: tea.KeyTab})
	dialog.Press(tea.KeyPressMsg{Code: tea.KeyTab})
	typed("a", "=", "b", ";", " ", "c")
	editor := tea.KeyPressMsg{Code: 'o', Mod: tea.ModCtrl}
	if closed, requests := dialog.Press(editor); closed || requests != nil {
		t.Fatal(closed, requests)
	}
	typed("=")
	dialog.Press(tea.KeyPressMsg{Code: tea.KeyTab})
	typed("3")
	closed, requests := dialog.Press(editor)
	if !closed || len(requests) != 1 {
		t.Fatal(closed, requests)
	}
	if o := requests[0].(contract.EditRecord); len(o.Record.Headers) != 2 || o.Partition == nil || *o.Partition != 3 || o.Form != dialog {
		t.Errorf("%+v", o)
	}
}

func TestARecordKeepsItsLineBreaks(t *testing.T) {
	o := operate.Produce{Topic: "n", Record: records.Record{Key: []byte("old\tkey\r\n")}}
	dialog := opened(Record(contract.Data{}, "", o, sendAtOnce))
	for _, pasted := range []string{"", "<a>\r\t<b/>\r\n</a>\r", "", "2\r"} {
		dialog.Paste(pasted)
		dialog.Press(tea.KeyPressMsg{Code: tea.KeyTab})
	}
	area := ui.Area{Theme: themes.New(themes.Plain), Width: 80, Height: 24}
	if got := fmt.Sprint(dialog.Box(area).Drawn); !strings.Contains(got, "␉<b/> ") {
		t.Errorf("the value is shown as %q", got)
	}
	_, requests := dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
	o = requests[0].(operate.Produce)
	if string(o.Record.Key) != "old\tkey\r\n" || string(o.Record.Value) != "<a>\n\t<b/>\n</a>\n" || *o.Partition != 2 {
		t.Errorf("key %q, value %q", o.Record.Key, o.Record.Value)
	}
}

func TestQuotesProtectTheValueOfAHeader(t *testing.T) {
	for text, want := range map[string]string{
		`type=text/plain; charset=utf-8`:        `[{"type" "text/plain"} {"charset" "utf-8"}]`,
		`type="text/plain; charset=utf-8"; a=b`: `[{"type" "text/plain; charset=utf-8"} {"a" "b"}]`,
		`tag='"x"; it''s'; "a=b"=; c={"d":1}`:   `[{"tag" "\"x\"; it's"} {"a=b" ""} {"c" "{\"d\":1}"}]`,
	} {
		headers, err := readHeaders(text)
		again, _ := readHeaders(formatHeaders(headers))
		if err != nil || fmt.Sprintf("%q", headers) != want || fmt.Sprintf("%q", again) != want {
			t.Errorf("%s: %q, then %q, %v", text, headers, again, err)
		}
	}
	for _, text := range []string{`a="b`, `a="b"c`, `a; b=c`, `=b`, `"a=b; c=d"`} {
		if headers, err := readHeaders(text); err == nil {
			t.Errorf("%s: %q", text, headers)
		}
	}
}

func TestTheFormForARecordShowsWhatItWillDo(t *testing.T) {
	compacted := &admin.Topic{Name: "seats", Configs: map[string]string{"cleanup.policy": "compact"}}
	d := contract.Data{Snapshot: &admin.Snapshot{Topics: []*admin.Topic{compacted}}}
	for _, c := range []struct{ topic, key, want string }{
		{"seats", "ann", "2 headers"},
		{"seats", "ann", "printf 7 | kdrill produce seats --input whole --key ann --header a=b \\"},
		{"seats", "ann", "  --header c=d"},
		{"seats", "", "is compacted, so each record needs a key"},
		{"_schemas", "ann", "holds the schemas of a schema registry"},
		{"shop-totals-repartition", "ann", "is the internal topic"},
	} {
		dialog := opened(NewRecord(d, c.topic))
		for _, pasted := range []string{c.key, "7", "a=b; c=d"} {
			dialog.Paste(pasted)
			dialog.Press(tea.KeyPressMsg{Code: tea.KeyTab})
		}
		closed, _ := dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
		got := strings.Join(dialog.Box(ui.Area{Theme: themes.New(themes.Plain), Width: 80, Height: 24}).Drawn, "\n")
		if closed != (c.key != "") || !strings.Contains(got, c.want) {
			t.Errorf("closed: %v, want %q in\n%s", closed, c.want, got)
		}
	}
}

func TestTheFormAcceptsOnlyExistingPartitions(t *testing.T) {
	d := contract.Data{Snapshot: &admin.Snapshot{Topics: []*admin.Topic{{Name: "pay", Partitions: make([]admin.Partition, 3)}}}}
	for text, exists := range map[string]bool{"2": true, "pay/2": true, "3": false, "pay/3": false, "-1": false} {
		if err := opened(Record(d, "", operate.Produce{Topic: "pay"}, sendAtOnce)).Field("partition").Check(text); (err == nil) != exists {
			t.Errorf("%s: got %v, want it to be accepted: %v", text, err, exists)
		}
	}
}
