package filter

import (
	"strings"
	"testing"

	"kdrill/admin/records"
)

func TestAnIndexIntoAStringIsAnError(t *testing.T) {
	const refused = "error"
	r := &records.Record{Value: []byte(`{"name":"tea","tags":["a","b"],"rows":[{"n":[7]}],"i":1}`)}
	for text, want := range map[string]string{
		".name[0]": refused, ".name[-1]": refused, ".name[.i]": refused, ".name | .[0]": refused, ".tags[0][0]": refused,
		".name | first": refused, ".name | last": refused, ".name | nth(1)": refused, ".name.[0]": refused,

		".name[0]?": "", ".name[0:1]": "t", ".tags[.i]": "b", ".tags | last": "b", ".rows[0].n[0]": "7", ".tags[1]?": "b",
		".none[0]": "null", `.["name"]`: "tea", ".tags[]?": "a b", "first(.name)": "tea", ".rows | first.n[0]": "7",
		`.tags[0] = "c" | .tags`: `["c","b"]`, "del(.tags[0]) | .tags": `["b"]`, ".rows[0].n[0] += 1 | .rows": `[{"n":[8]}]`,
		".none[1] = 2 | .none": "[null,2]",
	} {
		e, err := ParseExpr(text)
		if err != nil {
			t.Fatal(err)
		}
		var results []string
		err = e.evaluate(r, func(value any) bool {
			results = append(results, records.CellText(value))
			return true
		})
		if err != nil {
			results = append(results, refused)
		}
		if got := strings.Join(results, " "); got != want {
			t.Errorf("%s: got %q, %v, want %q", text, got, err, want)
		}
	}
}
