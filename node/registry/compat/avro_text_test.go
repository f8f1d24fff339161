package compat

import (
	"cmp"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/codecs"
)

func TestAvroTextIsJavas(t *testing.T) {
	money := codecs.Reference{Text: `{"type":"fixed","name":"shop.Money","size":8}`}
	for _, c := range []struct{ name, sent, want string }{
		{"primitive", `{"type": "string"}`, `"string"`},
		{"logical type", `{"logicalType":"date","type":"int"}`, `{"type":"int","logicalType":"date"}`},
		{
			"containers", `{"items":{"values":[{"type":"null"}],"type":"map"},"type":"array"}`,
			`{"type":"array","items":{"type":"map","values":["null"]}}`,
		},
		{
			"enum", `{"aliases":["a.Old"],"z":1,"default":"X","symbols":["X"],"doc":"","name":"a.E","type":"enum"}`,
			`{"type":"enum","name":"E","namespace":"a","doc":"","symbols":["X"],"default":"X","z":1,"aliases":["Old"]}`,
		},
		{
			"field", `{"name":"R","type":"error","fields":[{"z":{"b":1,"a":2},"aliases":["g"],"order":"ignore",` +
				`"default":"\u0000","doc":"<ä>","type":"bytes","name":"f"},{"order":"ascending","name":"h","type":"int"}]}`,
			`{"type":"error","name":"R","fields":[{"name":"f","type":"bytes","doc":"<ä>","default":"\u0000",` +
				`"order":"ignore","aliases":["g"],"z":{"b":1,"a":2}},{"name":"h","type":"int"}]}`,
		},
		{
			"namespaces", `{"type":"record","name":"a.R","fields":[{"name":"f","type":["a.R",` +
				`{"type":"fixed","name":"F","namespace":"a","size":1},{"type":"fixed","name":"G","namespace":"","size":1}]}]}`,
			`{"type":"record","name":"R","namespace":"a","fields":[{"name":"f","type":["R",` +
				`{"type":"fixed","name":"F","size":1},{"type":"fixed","name":"G","namespace":"","size":1}]}]}`,
		},
		{
			"reference", `{"type":"record","name":"shop.Bill","fields":[{"name":"net","type":"shop.Money"}]}`,
			`{"type":"record","name":"Bill","namespace":"shop","fields":[{"name":"net","type":"Money"}]}`,
		},
		{
			"float as text", `{"type":"record","name":"R","fields":[{"name":"f","type":"float","default":"1.5f"}]}`,
			`{"type":"record","name":"R","fields":[{"name":"f","type":"float","default":1.5}]}`,
		},
		{"not a number", `{"type":"record","name":"R","fields":[{"name":"f","type":"float","default":"NaN"}]}`, ""},
		{"union of references", `["null","shop.Money"]`, ""},
		{"Java's text has another meaning", `{"type":"fixed","name":"a.F","size":1,"aliases":[".Old"]}`, ""},
		{"invalid", `{"type":"array","items":"Unknown","doc":"x"}`, ""},
	} {
		want := cmp.Or(c.want, c.sent)
		if got := parse(t, sr.TypeAvro, c.sent, money).Text; got != want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, want)
		}
	}
}
