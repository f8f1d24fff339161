package ask

import (
	"errors"
	"testing"

	"kdrill/admin/records/samples"
	"kdrill/admin/records/schemas"
	"kdrill/tui/widgets/form"
)

func TestAPlainValueOptsOutOnlyOfASchemaThatMayApply(t *testing.T) {
	inUse, unknown := schemas.Offer{Templates: []schemas.Template{{Name: "orders-value"}}}, schemas.Offer{Unknown: errors.New("timeout")}
	for name, test := range map[string]struct {
		own                 schemas.Offer
		schema, value, want string
	}{
		"the topic has a schema": {inUse, noSchema, "tea", schemas.NoSubject},
		"it may have one":        {unknown, noSchema, "tea", schemas.NoSubject},
		"it has none":            {schemas.Offer{}, noSchema, "tea", ""},
		"nothing is chosen":      {unknown, "", "tea", ""},
		"a tombstone":            {inUse, noSchema, "", ""},
	} {
		part := recordPart{name: "value", own: test.own}
		if got := part.read(form.Values{"schema": test.schema, "value": test.value}).subject.Name; got != test.want {
			t.Errorf("%s: the subject is %q, want %q", name, got, test.want)
		}
	}
}

func TestOnlyATypedTextIsReadAsAWholeRecord(t *testing.T) {
	const line = `{"topic":"a","partition":0,"offset":5,"tstype":"create","ts":1,"broker":1,"key":"k","payload":"paid"}`
	for name, test := range map[string]struct {
		given   map[string]samples.Sample
		content string
		want    bool
	}{
		"a typed text":             {nil, asText, true},
		"a text from another form": {map[string]samples.Sample{asText: {}}, asText, false},
		"the selected record":      {nil, asSelected, false},
	} {
		c := clientContent{given: test.given}
		if _, got, err := c.typedRecord(form.Values{"content": test.content, "value": line}); got != test.want || err != nil {
			t.Errorf("%s: got %t, %v", name, got, err)
		}
	}
}
