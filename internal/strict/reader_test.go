package strict

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestMergeKey(t *testing.T) {
	const shared = "one: &one {a: 1, b: 1}\ntwo: &two {<<: *one, b: 2, c: 2}\nlast: "
	for text, want := range map[string]string{
		"{<<: *one, b: 3}":        "a=1 b=3",
		"{b: 3, <<: *one}":        "b=3 a=1",
		"{<<: *two}":              "a=1 b=2 c=2",
		"{<<: [*one, *two]}":      "a=1 b=1 c=2",
		"&self {<<: *self, a: 3}": "a=3",
		`{"<<": 3}`:               "<<=3",
		"{<<: 3}":                 "f.yaml:3: last: write it as NAME: VALUE, one a line or in {}",
		"{<<: *one, <<: *two}":    `f.yaml:3: last: "<<" appears twice`,
	} {
		var last []string
		err := Parse("f.yaml", []byte(shared+text), "thing", "", func(r *Reader, n *yaml.Node) {
			r.Pairs(n, "a thing", func(name string, _, value *yaml.Node) {
				last = nil
				r.Pairs(value, name, func(key string, _, value *yaml.Node) { last = append(last, key+"="+value.Value) })
			})
		})
		got := strings.Join(last, " ")
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
