package avro

import (
	"strings"
	"testing"

	"kdrill/admin/records/schemas/codecs"
)

func TestValuesAreShownInTheTermsOfTheirSchema(t *testing.T) {
	const (
		sorted, declared = `{"x":1,"y":2}`, `{"y":2,"x":1}`
		midnight         = `"2026-01-31T00:00:00Z"`
		points           = `{"type":"array","items":` + point + `}`
		prices           = `{"type":"map","values":` + price + `}`
		tiny             = `{"type":"bytes","logicalType":"decimal","precision":60,"scale":50}`
		twins            = `{"type":"record","name":"Twin","fields":[{"name":"y","type":"int"},{"name":"x","type":"int"}]},` + point
	)
	union := func(branches ...string) string { return "[" + strings.Join(branches, ",") + "]" }
	for name, c := range map[string]struct{ schema, text, want string }{
		"the items of an array":           {points, "[" + sorted + "]", "[" + declared + "]"},
		"the objects of a container file": {point, "[" + sorted + "]", "[" + declared + "]"},
		"the mark of a twin comes first":  {union(twins), `{"@type":"Point","x":1,"y":2}`, `{"@type":"Point","y":2,"x":1}`},
		"a date":                          {day, midnight, `"2026-01-31"`},
		"a decimal with its scale":        {price, `1.5`, `1.50`},
		"a decimal with more digits":      {price, `1.125`, `1.125`},
		"a decimal with an exponent":      {price, `1e3`, `1e3`},
		"a decimal with a huge scale":     {tiny, `1.5`, `1.5`},
		"a decimal that is no number":     {price, `"1/3"`, `"1/3"`},
		"the only list":                   {union(`"string"`, points), "[" + sorted + "]", "[" + declared + "]"},
		"the only record":                 {union(`"string"`, point), sorted, declared},
		"a record or a map":               {union(point, intMap), sorted, sorted},
		"the only map":                    {union(`"string"`, prices), `{"a":1}`, `{"a":1.00}`},
		"the only number":                 {union(`"string"`, day, `"boolean"`, price), `1`, `1.00`},
		"a decimal or a long":             {union(price, `"long"`), `1`, `1`},
		"one of two decimals":             {union(price, anyDecimal), `1`, `1`},
		"the only text":                   {union(price, `"long"`, record(""), day), midnight, `"2026-01-31"`},
		"a date or a string":              {union(day, `"string"`), midnight, midnight},
	} {
		if got := codecOf(t, c.schema).root.Show([]byte(c.text)); string(got) != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestDeepValuesAreShownUnchanged(t *testing.T) {
	nested := func(text string) string {
		return strings.Repeat("[", codecs.MaxDisplayDepth) + text + strings.Repeat("]", codecs.MaxDisplayDepth)
	}
	want := nested(`{"x":1,"y":2}`)
	if got := codecOf(t, point).root.Show([]byte(want)); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheTypeOfAValueIsItsRecord(t *testing.T) {
	c := codecOf(t, `[{"type":"record","name":"shop.Paid","fields":[]},`+letter+`]`)
	for data, want := range map[string]string{"\x00": "Paid", "\x02\x00": "", "\x04": "", "\x01": "", "": ""} {
		if got := c.Display([]byte(data)).TypeName(); got != want {
			t.Errorf("%q: got %q, want %q", data, got, want)
		}
	}
	if got := (avroCodec{}).Display(nil); got != nil {
		t.Errorf("a file without a valid schema has the display %v, want none", got)
	}
}
