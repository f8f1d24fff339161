package ask

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/samples"
	"kdrill/admin/records/schemas"
	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

func withOwnClients() contract.Data {
	d := uitest.Healthy()
	d.Status.Nodes = append(d.Status.Nodes,
		cluster.NodeStatus{Name: "consumer-1", Role: cluster.Measuring, Group: "slow", Traffic: cluster.Traffic{Reads: "orders", Rate: 5}},
		cluster.NodeStatus{
			Name: "writer-1", Role: cluster.Measuring, Writes: []string{"payments"},
			Traffic: cluster.Traffic{Rate: 3, Count: 9, Sample: `{"value":"v"}`},
		})
	return d
}

func questionFor(d contract.Data, of ClientFor) *ui.Confirm {
	return ClientKey(d, of).Act()[0].(ui.Ask).Overlay.(*ui.Confirm)
}

func TestAClientStartsFromTheSelection(t *testing.T) {
	for _, test := range []struct {
		of          ClientFor
		line, shown string
	}{
		{ClientFor{}, "orders --writer --rate 10/s", "loss check  yes"},
		{ClientFor{Topic: "payments"}, "payments --writer --rate 10/s", "until stopped, at most 1 hour"},
		{ClientFor{Group: "billing"}, "orders --group orders.readers", "starts at   new records"},
		{ClientFor{Group: "slow"}, "orders --group slow", "the group's committed offsets"},
		{ClientFor{Client: "consumer-1"}, "orders --rate 5/s --group slow", "rate limit  5/s"},
		{ClientFor{Client: "writer-1"}, "payments --writer --rate 3/s --count 9 --value v", "loss check  no"},
	} {
		question := questionFor(withOwnClients(), test.of)
		var body strings.Builder
		for _, line := range question.Body {
			body.WriteString(line.String() + "\n")
		}
		line := question.Choices[0].Act.(contract.AddClient).Line().String()
		if line != "kdrill client add "+test.line || !strings.Contains(body.String(), test.shown) {
			t.Errorf("%+v: got %s after\n%swant %s after %q", test.of, line, body.String(), test.line, test.shown)
		}
	}
}

// numbered is a schema that takes only objects with a field n.
func numbered(subject string) schemas.Offers {
	parse := func(typed []byte) ([]byte, error) {
		if !records.IsJSON(typed) || !strings.Contains(string(typed), `"n"`) {
			return nil, errors.New("n is missing")
		}
		return typed, nil
	}
	return schemas.Offers{HasRegistry: true, Value: schemas.Offer{Templates: []schemas.Template{{
		Name: subject + ", Avro", Subject: schemas.SubjectRef{Name: subject}, Parse: parse,
		Example: func() []byte { return []byte(`{"n":1}`) },
	}}}}
}

func openOptions(d contract.Data, of ClientFor, offers schemas.Offers) *form.Form {
	return questionFor(d, of).Other.Act()[0].(contract.ReadOffers).Open(offers)
}

// fill types into fields, which are given as name=text, and returns the last requests.
func fill(f *form.Form, fields ...string) (requests []ui.Request) {
	for _, field := range fields {
		name, text, _ := strings.Cut(field, "=")
		f.Field(name).Set(text, false)
		requests = f.OnChange(f, name)
		f.Answer(nil)
	}
	return requests
}

// outcome submits a form, and returns its command line, or else what it shows.
func outcome(f *form.Form) string {
	if closed, requests := f.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl}); closed {
		return requests[0].(contract.AddClient).Line().String() + "\n"
	}
	return strings.Join(f.Box(ui.Area{Width: 200, Height: 24, Theme: themes.New(themes.Plain)}).Drawn, "\n")
}

func TestTheFormStartsAClientOrExplainsWhyNot(t *testing.T) {
	withSchema := func(name string) *records.Record {
		return &records.Record{Value: []byte{0}, ValueAs: records.Decoded{JSON: []byte(`{"n":"{{x}}"}`), Schema: name}}
	}
	for _, test := range []struct {
		selected *records.Record
		fields   []string
		want     string
	}{
		{nil, []string{"rate=200", "records=5,000"}, "--writer --rate 200/s --count 5000\n"},
		{nil, []string{"rate=0"}, "must be 1/s to 1000/s"},
		{nil, []string{"records=50000"}, "test clients stop after 1 hour"},
		{nil, []string{"topic=order"}, "there is no topic order"},
		{nil, []string{"content=" + asExample}, `--key '{{random}}' --value '{"n":1}'` + "\n"},
		{nil, []string{"content=text", `value={"m":1}`}, "n is missing"},
		{nil, []string{"content=text", "value=v", "schema=none"}, "--value v --subject none\n"},
		{nil, []string{"content=text", `value={"n":{{counter}}}`, "content=" + asExample, "content=text"}, `'{"n":{{counter}}}'` + "\n"},
		{nil, []string{"content=text", `value={"key":"k","value":{"n":7}}`}, `--key k --value '{"n":7}'` + "\n"},
		{nil, []string{"content=text", `value={"key":"k","value":{"m":7}}`}, "n is missing"},
		{nil, []string{"content=text", "value=Hi {{user.name}}", "schema=none"}, "--value 'Hi {{user.name}}'"},
		{nil, []string{"client=consumer", "limit=5", "start=beginning"}, "orders --rate 5/s --group orders.readers --from-beginning\n"},
		{nil, []string{"client=consumer", "start=beginning", "group=slow"}, "orders --group slow\n"},
		{nil, []string{"client=consumer", "group=billing"}, "group billing exists"},
		{nil, []string{"client=consumer", "topic=payments"}, "payments --group payments.readers\n"},
		{withSchema("o v2, Avro"), []string{"content=" + asSelected}, `--value '{"n":"{{{{x}}"}'` + "\n"},
		{withSchema("o v1, Avro"), []string{"content=" + asSelected}, "--subject 'o v1'\n"},
	} {
		f := openOptions(withOwnClients(), ClientFor{Topic: "orders", Record: test.selected}, numbered("o v2"))
		fill(f, test.fields...)
		if got := outcome(f); !strings.Contains(got, test.want) {
			t.Errorf("%q: want %q, got\n%s", test.fields, test.want, got)
		}
	}
}

func TestAnotherTopicBringsItsSchema(t *testing.T) {
	f := openOptions(uitest.Healthy(), ClientFor{Topic: "orders"}, schemas.Offers{})
	requests := fill(f, "content=text", "value=typed", "topic=payments")
	if len(requests) != 1 || requests[0] != (contract.ReadTopicOffers{Topic: "payments"}) {
		t.Fatalf("got the requests %+v", requests)
	}
	if got := outcome(f); !strings.Contains(got, "still reads") {
		t.Errorf("before the answer:\n%s", got)
	}
	f.Answer(contract.TopicOffers{Topic: "payments", Offers: numbered("p v1")})
	if got := outcome(f); !strings.Contains(got, "n is missing") || f.Values().Get("value") != "typed" {
		t.Errorf("after the answer:\n%s", got)
	}
}

func TestATypedRecordBecomesTheSample(t *testing.T) {
	record := opened(NewRecord(uitest.Healthy(), "orders"))
	fill(record, "key=k", "value=paid", "headers=a=b")
	_, requests := record.Press(tea.KeyPressMsg{Code: 'g', Mod: tea.ModCtrl})
	got := outcome(requests[0].(contract.ReadOffers).Open(schemas.Offers{}))
	if want := "kdrill client add orders --writer --rate 10/s --key k --value paid --header a=b\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheFormAsksForTheTopicOnAnotherCluster(t *testing.T) {
	d := uitest.Healthy()
	d.Status = nil
	f := openOptions(d, ClientFor{Topic: "orders"}, schemas.Offers{})
	_, requests := f.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
	question := requests[0].(ui.Ask).Overlay.(*ui.Confirm)
	if closed, _ := question.Press(tea.KeyPressMsg{Code: 'e', Text: "e"}); closed || question.Type != "orders" {
		t.Errorf("the question asks for %q, and e closes it: %v", question.Type, closed)
	}
	if _, back := question.Press(tea.KeyPressMsg{Code: tea.KeyTab}); len(back) != 1 || back[0].(ui.Ask).Overlay != f {
		t.Errorf("tab leads to %+v instead of the form", back)
	}
}

func TestACompactedTopicGetsRecordsWithKeys(t *testing.T) {
	d := changed(compacted)
	open := func() *form.Form {
		return ClientKey(d, ClientFor{Topic: "orders"}).Act()[0].(contract.ReadOffers).Open(schemas.Offers{})
	}
	if got := outcome(open()); !strings.Contains(got, "--key '{{random}}'") {
		t.Errorf("got %s", got)
	}
	f := open()
	fill(f, "content="+asTestRecords)
	if got := outcome(f); !strings.Contains(got, "orders is compacted") {
		t.Errorf("with test records, got\n%s", got)
	}
}

func TestAWriterNamesTheGroupsThatWillReadItsRecords(t *testing.T) {
	d := withOwnClients()
	reading := func(id, topic, member string) admin.Group {
		return admin.Group{ID: id, State: "Stable", Partitions: []admin.GroupLag{{Topic: topic, Member: member}}}
	}
	d.Snapshot.Groups = []admin.Group{
		reading("archive", "orders", ""), reading("billing", "orders", "m"),
		reading("mail", "payments", "m"), reading("slow", "orders", "m"),
	}
	got := questionFor(d, ClientFor{Topic: "orders"}).Warnings[0].Text
	if want := "The records stay in the topic. They will be read by billing. They may be read later by archive."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// change is a state of the cluster.
type change func(*contract.Data)

func withDemo(d *contract.Data) {
	demo := cluster.NodeStatus{Name: "mailer", Role: cluster.Measuring, Group: "mail", Demo: true}
	demo.Traffic.Reads = "orders"
	d.Status.Nodes = append(d.Status.Nodes, demo)
	mail := admin.Group{ID: "mail", Lag: 40, Partitions: []admin.GroupLag{{Topic: "orders"}}}
	d.Snapshot.Groups = slices.Insert(d.Snapshot.Groups, 1, mail)
}

func withTopics(rates map[string]float64) change {
	return func(d *contract.Data) {
		d.Snapshot.Topics = nil
		for _, name := range slices.Sorted(maps.Keys(rates)) {
			d.Snapshot.Topics = append(d.Snapshot.Topics, &admin.Topic{Name: name, PerSecond: rates[name]})
		}
	}
}

func compacted(d *contract.Data) {
	orders, _ := d.Snapshot.Topic("orders")
	orders.Configs = map[string]string{"cleanup.policy": "compact"}
}

func trafficOf(d *contract.Data, client string) *cluster.Traffic {
	i := slices.IndexFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool { return n.Name == client })
	return &d.Status.Nodes[i].Traffic
}

func counting(d *contract.Data) { trafficOf(d, "consumer-1").Count = 9 }

func unread(d *contract.Data) { d.Snapshot = nil }

func changed(c change) contract.Data {
	d := withOwnClients()
	if c != nil {
		c(&d)
	}
	return d
}

// afterPlus returns the refusal of the key, or the text of its question.
func afterPlus(d contract.Data, of ClientFor) string {
	if why := ClientKey(d, of).Not; why != "" {
		return why
	}
	q := questionFor(d, of)
	lines := []string{q.Title, fmt.Sprint(q.Warnings), "type: " + q.Type + ".", q.Same}
	for _, line := range q.Body {
		lines = append(lines, strings.Join(strings.Fields(line.String()), " "))
	}
	return strings.Join(lines, "\n") + "\n"
}

func TestTheQuestionAboutAClientFitsItsSelection(t *testing.T) {
	long := func(d *contract.Data) {
		trafficOf(d, "writer-1").Sample = `{"value":"` + strings.Repeat("x", 70) + `"}`
	}
	older := func(d *contract.Data) { *trafficOf(d, "consumer-1") = cluster.Traffic{} }
	uncommitted := func(d *contract.Data) { d.Snapshot.Groups[0].Partitions = nil }
	for _, test := range []struct {
		state        change
		of           ClientFor
		want, absent string
	}{
		{of: ClientFor{Topic: "orders", Not: "this is a branch"}, want: "this is a branch"},
		{of: ClientFor{Group: "unknown"}, want: "no topic of group unknown is known"},
		{state: uncommitted, of: ClientFor{Group: "billing"}, want: "no topic of group"},
		{state: unread, of: ClientFor{Group: "billing"}, want: "no topic of group"},
		{of: ClientFor{Topic: admin.OffsetsTopic}, want: "is an internal topic"},
		{state: unread, want: "there is no topic yet"},
		{state: withTopics(map[string]float64{"_schemas": 9, "a": 1, "b": 5, "c": 2}), want: "client add b "},
		{state: unread, of: ClientFor{Topic: "orders"}, want: "groups that will read them are unknown"},
		{state: func(d *contract.Data) { d.Snapshot.GroupsAt = time.Time{} }, want: "groups that will read them are unknown"},
		{state: withDemo, of: ClientFor{Topic: "orders"}, want: "later by mail"},

		{of: ClientFor{Group: "billing"}, want: "kdrill does not join billing"},
		{of: ClientFor{Group: "slow"}, want: "Add a member to slow", absent: "does not join"},
		{of: ClientFor{Client: "consumer-1"}, want: "group slow, which rebalances", absent: "does not join"},
		{of: ClientFor{Group: "slow", Topic: "payments"}, want: "--group payments.readers"},
		{state: older, of: ClientFor{Group: "slow", Topic: "payments"}, want: "payments --group slow"},
		{state: withDemo, of: ClientFor{Group: "mail"}, want: "committed offsets, lag 40\nrate limit none\nrecords until the demo stops"},
		{state: counting, of: ClientFor{Client: "consumer-1"}, want: "records 9, then stops, at most"},
		{state: compacted, of: ClientFor{Group: "billing"}, want: "Start a consumer"},
		{state: func(d *contract.Data) { d.Status = nil }, of: ClientFor{Group: "billing"}, want: "type: ."},

		{of: ClientFor{Client: "writer-1"}, want: "records 9, then stops\ncontent v\n"},
		{of: ClientFor{Client: "writer-1"}, want: "type: ."},
		{state: long, of: ClientFor{Client: "writer-1"}, want: "--value VALUE"},
	} {
		got := afterPlus(changed(test.state), test.of)
		if !strings.Contains(got, test.want) || test.absent != "" && strings.Contains(got, test.absent) {
			t.Errorf("%+v: got\n%s\nwant %q without %q", test.of, got, test.want, test.absent)
		}
	}
}

// visibleFields returns the names of the fields that a form shows.
func visibleFields(f *form.Form) string {
	var names []string
	for _, field := range f.Fields {
		if !field.Hidden {
			names = append(names, field.Name)
		}
	}
	return strings.Join(names, " ")
}

func TestTheFormHasOnlyTheFieldsOfItsClient(t *testing.T) {
	for want, fields := range map[string][]string{
		"client topic rate records content":                          {"group=mail"},
		"client topic rate records content key schema value headers": {"content=text"},
		"client topic limit records group start":                     {"content=text", "client=consumer", "group=slow"},
		"client topic group start":                                   {"client=consumer", "group=mail"},
	} {
		f := openOptions(changed(withDemo), ClientFor{Topic: "orders"}, numbered("o v1"))
		fill(f, fields...)
		if got := visibleFields(f); got != want {
			t.Errorf("%q: got %s, want %s", fields, got, want)
		}
	}
}

func TestTheFormKeepsWhatItWasOpenedWith(t *testing.T) {
	for _, test := range []struct {
		state  change
		of     ClientFor
		fields []string
		want   string
	}{
		{counting, ClientFor{Client: "consumer-1"}, nil, "orders --rate 5/s --count 9 --group slow\n"},
		{nil, ClientFor{Client: "writer-1"}, nil, "payments --writer --rate 3/s --count 9 --value v\n"},
		{nil, ClientFor{Group: "billing"}, []string{"topic=payments"}, "payments --group payments.readers\n"},
		{withDemo, ClientFor{Client: "consumer-1"}, []string{"group=mail"}, "orders --group mail\n"},
		{compacted, ClientFor{Group: "billing"}, nil, "orders --group orders.readers\n"},
		{compacted, ClientFor{Client: "writer-1"}, []string{"topic=orders", "schema=none"}, "orders is compacted"},
		{nil, ClientFor{Group: "billing"}, []string{"topic=" + admin.OffsetsTopic}, "--group __consumer_offsets.readers\n"},
		{nil, ClientFor{Topic: "orders"}, []string{"topic=" + admin.OffsetsTopic}, "is an internal topic"},
		{nil, ClientFor{Topic: "orders"}, []string{"topic="}, "the topic is missing"},
		{nil, ClientFor{Topic: "new"}, nil, "new --writer --rate 10/s\n"},
		{unread, ClientFor{Topic: "orders"}, []string{"topic=other"}, "other --writer --rate 10/s\n"},
		{nil, ClientFor{Group: "billing"}, []string{"group="}, "the group is missing"},
		{nil, ClientFor{Group: "billing"}, []string{"start=beginning", "limit=x"}, "the beginning of the topic"},
		{nil, ClientFor{Topic: "orders"}, []string{"content=text"}, `--key '{{random}}' --value '` + exampleText + "'\n"},
	} {
		f := openOptions(changed(test.state), test.of, schemas.Offers{})
		fill(f, test.fields...)
		if got := outcome(f); !strings.Contains(got, test.want) {
			t.Errorf("%+v, %q: want %q, got\n%s", test.of, test.fields, test.want, got)
		}
	}
}

func TestTheFormWarnsOfTestRecordsInATopicWithASchema(t *testing.T) {
	unused := numbered("o v1")
	unused.Value.IsUnused = true
	const warning = "Consumers that expect o v1, Avro cannot read test records."
	for _, test := range []struct {
		offers schemas.Offers
		field  string
		want   string
	}{
		{numbered("o v1"), "rate=5", warning},
		{numbered("o v1"), "content=text", "The records stay in the topic."},
		{numbered("o v1"), "client=consumer", "until stopped"},
		{unused, "rate=5", "The records stay in the topic."},
	} {
		f := openOptions(withOwnClients(), ClientFor{Topic: "orders"}, test.offers)
		fill(f, test.field)
		if got := f.Preview(200, 3)[1].String(); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %q, want %q", test.field, got, test.want)
		}
	}
}

func TestTheFormOffersOnlyTheContentsThatItHas(t *testing.T) {
	for want, test := range map[string]struct {
		selected *records.Record
		offers   schemas.Offers
	}{
		"test records, text":                   {},
		"test records, selected record, text":  {selected: &records.Record{Value: []byte("paid")}},
		"test records, schema's example, text": {selected: &records.Record{Value: []byte{0xff}}, offers: numbered("o v1")},
	} {
		f := openOptions(withOwnClients(), ClientFor{Topic: "orders", Record: test.selected}, test.offers)
		if got := strings.Join(f.Field("content").Choices, ", "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestASampleFollowsTheSchemasOfItsTopic(t *testing.T) {
	offers := numbered("o v1")
	offers.Key = numbered("k v1").Value
	f := openOptions(withOwnClients(), ClientFor{Topic: "orders"}, offers)
	f.Answer(contract.TopicOffers{Topic: "payments"}) // for another form
	fill(f, "content="+asExample)
	if got := f.Values().Raw("value"); got != "{\n  \"n\": 1\n}" {
		t.Errorf("got the example %q, want it indented", got)
	}
	if got, want := outcome(f), `--key '{"n":1}' --value '{"n":1}'`+"\n"; !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}

	offers = numbered("o v1")
	offers.Value.IsUnused = true
	f = openOptions(withOwnClients(), ClientFor{Topic: "orders"}, offers)
	fill(f, "content="+asExample)
	if got := outcome(f); !strings.HasSuffix(got, "--subject 'o v1'\n") {
		t.Errorf("got %s, want the subject that the topic's records do not use yet", got)
	}
}

func TestTheGroupFollowsTheTopicUntilItIsEdited(t *testing.T) {
	f := openOptions(withOwnClients(), ClientFor{Group: "billing", Topic: "orders"}, schemas.Offers{})
	fill(f, "topic=payments")
	if got := f.Field("group").Text(); !strings.HasPrefix(got, "payments") {
		t.Errorf("got the group %q", got)
	}
}

func TestACompactedTopicTakesASampleWithAKey(t *testing.T) {
	for key, want := range map[string]string{"k1": "kdrill client add", "": "each record needs a key"} {
		f := openOptions(changed(compacted), ClientFor{Topic: "payments"}, schemas.Offers{})
		fill(f, "topic=orders", "content="+asText, "key="+key, "value=paid", "schema=none", "key schema=none")
		if got := outcome(f); !strings.Contains(got, want) {
			t.Errorf("key %q: got %s", key, got)
		}
	}
}

func TestAnUnknownTopicRequestsNoSchemas(t *testing.T) {
	f := openOptions(withOwnClients(), ClientFor{Topic: "orders"}, schemas.Offers{})
	if requests := fill(f, "topic=paym"); len(requests) > 0 {
		t.Errorf("got %+v", requests)
	}
}

func TestOnlyALongSampleIsLeftOutOfTheCommand(t *testing.T) {
	d := withOwnClients()
	for value, isShown := range map[string]bool{"paid": true, strings.Repeat("x", 61): false} {
		line := clientLine(&d, measure.Addition{Topic: "orders", IsWriter: true, Sample: &samples.Sample{Value: value}})
		if strings.Contains(line, value) != isShown {
			t.Errorf("got %s", line)
		}
	}
}

func TestAFurtherMemberStartsAtTheLagOfItsGroup(t *testing.T) {
	for lag, want := range map[int64]string{0: "committed offsets", 40: "committed offsets, lag 40"} {
		d := withOwnClients()
		d.Snapshot.Groups = []admin.Group{{ID: "slow", Lag: lag}}
		if got := describeStart(&d, measure.Addition{Topic: "orders", Group: "slow"}).String(); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheBusiestTopicIsNeverAnInternalOne(t *testing.T) {
	d := changed(withTopics(map[string]float64{"metrics": 90, "orders": 5}))
	d.Snapshot.Topics[0].Internal = true
	if got := busiestTopic(&d); got != "orders" {
		t.Errorf("got %q", got)
	}
}

func TestOnlyAUsableRecordIsOfferedAsASample(t *testing.T) {
	for value, want := range map[string]bool{
		"paid": true, "test record 5 (run 7)": false, strings.Repeat("x", samples.MaxSize+1): false,
	} {
		f := openOptions(withOwnClients(), ClientFor{Topic: "orders", Record: &records.Record{Value: []byte(value)}}, schemas.Offers{})
		if got := slices.Contains(f.Field("content").Choices, asSelected); got != want {
			t.Errorf("%.30s: is offered: %v, want %v", value, got, want)
		}
	}
}

func TestASampleKeepsItsSchemaOnlyInItsOwnTopic(t *testing.T) {
	selected := &records.Record{Value: []byte{0}, ValueAs: records.Decoded{JSON: []byte(`{"n":1}`), Schema: "o v1, Avro"}}
	f := openOptions(withOwnClients(), ClientFor{Topic: "orders", Record: selected}, numbered("o v2"))
	fill(f, "content="+asSelected, "topic=payments")
	f.Answer(contract.TopicOffers{Topic: "payments", Offers: numbered("p v1")})
	if got, want := outcome(f), "payments --writer --rate 10/s --value '{\"n\":1}'\n"; !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnEditedGroupStaysWithAnotherTopic(t *testing.T) {
	f := openOptions(withOwnClients(), ClientFor{Topic: "orders"}, schemas.Offers{})
	fill(f, "client=consumer")
	f.Focus("group")
	f.Paste("mine")
	fill(f, "topic=payments")
	if got := outcome(f); !strings.Contains(got, "payments --group mine") {
		t.Errorf("got %s, want the group mine", got)
	}
}
