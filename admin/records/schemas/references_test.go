package schemas

import (
	"math/rand/v2"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/internal/testkit/seed"
)

func TestANewVersionInheritsTheReferencesThatItNeeds(t *testing.T) {
	record := func(types ...string) string {
		return `{"type":"record","name":"R","fields":[{"name":"f","type":[` + strings.Join(types, ",") + `]}]}`
	}
	references := func(names string) (all []sr.SchemaReference) {
		for name := range strings.FieldsSeq(names) {
			all = append(all, sr.SchemaReference{Name: name})
		}
		return all
	}
	const inlined = `{"type":"fixed","name":"a.Money","size":1}`
	for _, tt := range []struct {
		kind                       sr.SchemaType
		text, given, earlier, want string
	}{
		{sr.TypeAvro, record(`"a.Money"`), "", "a.Money a.Place", "a.Money"},
		{sr.TypeAvro, record(`{"type":"array","items":"Money"}`, `"R"`), "", "a.Money a.Place", "a.Money"},
		{sr.TypeAvro, record(`"a.Money"`, `"a.Place"`), "a.Place", "a.Money a.Place", "a.Money"},
		{sr.TypeAvro, record(inlined, `"a.Money"`), "", "a.Money", ""},
		{sr.TypeAvro, record(inlined, `"a.Place"`), "", "a.Money common.avsc", "common.avsc"},
		{sr.TypeAvro, record(`"a.Place"`), "mine.avsc", "common.avsc", ""},
		{sr.TypeAvro, record(`{"type":"map","values":"a.Money"}`), "", "a.Money a.Place", "a.Money"},
		{sr.TypeAvro, record(`"b.Money"`, `"a.Place"`), "a.Place", "a.Money", ""},
		{sr.TypeAvro, record(`{"type":"enum","name":"Money","symbols":["Place"]}`, `"Money"`), "", "a.Money a.Place", ""},
		{sr.TypeProtobuf, `import weak "a"; import "b";`, "b", "a b", "a"},
		{sr.TypeProtobuf, `import "b";`, "", "a x/b", ""},
		{sr.TypeJSON, `{"$ref":"./a.json"}`, "", "a.json b.json", "a.json"},
		{sr.TypeProtobuf, "import \"a\"; import public 'b';\n// import \"c\";", "", "a b c", "a b"},
		{sr.TypeJSON, `{"$ref":"a.json#/x","not":{"$ref":"#/y"}}`, "", "https://x/a.json https://x/data.json", "https://x/a.json"},
	} {
		s := sr.Schema{Type: tt.kind, Schema: tt.text, References: references(tt.given)}
		var got []string
		for _, r := range inheritable(s, sr.Schema{Type: tt.kind, References: references(tt.earlier)}) {
			got = append(got, r.Name)
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %q, want %q", tt.text, got, tt.want)
		}
	}
	if got := inheritable(sr.Schema{Schema: `"a.Money"`}, sr.Schema{Type: sr.TypeJSON, References: references("a.Money")}); got != nil {
		t.Errorf("inherited %v from another type of schema", got)
	}
}

func TestAMissingImportGetsAdvice(t *testing.T) {
	invalid := &sr.ResponseError{StatusCode: http.StatusUnprocessableEntity}
	for _, tt := range []struct {
		err       error
		path      string
		isAdvised bool
	}{
		{invalid, "money.proto", true},
		{invalid, "google/protobuf/any.proto", false},
		{invalid, "google/type/money.proto", false},
		{invalid, "confluent/meta.proto", false},
		{IncompatibleError{Problems: []string{"the registry has no import money.proto"}}, "money.proto", true},
		{IncompatibleError{Problems: []string{"a field is missing"}}, "money.proto", false},
		{&sr.ResponseError{StatusCode: http.StatusForbidden}, "money.proto", false},
	} {
		err := adviseOnImports(tt.err, sr.Schema{Type: sr.TypeProtobuf, Schema: `import "` + tt.path + `";`})
		isAdvised := strings.Contains(err.Error(), "--reference "+tt.path+"=SUBJECT:VERSION")
		if !strings.HasPrefix(err.Error(), tt.err.Error()) || isAdvised != tt.isAdvised {
			t.Errorf("%s: got %v, want advice: %v", tt.path, err, tt.isAdvised)
		}
	}
}

func TestADiffFoldsEqualLines(t *testing.T) {
	var got []string
	for _, line := range Fold(Diff("a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk", "a\nb\nc\nD\ne\nf\ng\ni\nj\nk"), 1) {
		got = append(got, string(line.Op)+line.Text)
	}
	const want = "=2 equal lines| c|-d|+D| e| f| g|-h| i|=2 equal lines"
	if strings.Join(got, "|") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func TestADiffWithManyChangesHasBothTexts(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	for range 200 {
		var want, got [2][]string
		for i := range want {
			for range 1 + random.IntN(400) {
				want[i] = append(want[i], pick(random, "", "{", "},", "a", "b", "c"))
			}
		}
		for _, line := range Diff(strings.Join(want[0], "\n"), strings.Join(want[1], "\n")) {
			for i, absent := range []byte("+-") {
				if line.Op != absent {
					got[i] = append(got[i], line.Text)
				}
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
}

func TestAFoldHidesAtLeastTwoLines(t *testing.T) {
	for after, want := range map[string]string{
		"a\nb\nc\nd": "=4 equal lines",
		"a\nb\nC\nd": " a| b|-c|+C| d",
		"A\nb\nc\nd": "-a|+A| b|=2 equal lines",
	} {
		var got []string
		for _, line := range Fold(Diff("a\nb\nc\nd", after), 1) {
			got = append(got, string(line.Op)+line.Text)
		}
		if strings.Join(got, "|") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}
