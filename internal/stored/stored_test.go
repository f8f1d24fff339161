package stored

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

type fleet struct {
	Owner  string           `yaml:"owner,omitempty"`
	Ships  []ship           `yaml:"ships,omitempty"`
	Ports  map[string]*port `yaml:"ports,omitempty"`
	Office port             `yaml:"office,omitempty"`
	Radio  string           `yaml:"radio,omitempty"`
}

type ship struct {
	Name  string   `yaml:"name"`
	Sonar []string `yaml:"sonar,omitempty"`
}

type port struct {
	Berths int `yaml:"berths,omitempty"`
}

func TestRewrite(t *testing.T) {
	rename := func(f *fleet) { f.Owner = "bo" }
	for name, tt := range map[string]struct {
		old    string
		change func(*fleet)
		want   string
	}{
		"a new file":      {"", rename, "format: 14\nowner: bo\n"},
		"an older format": {"format: 2\nradio: vhf\n", func(f *fleet) { f.Radio = "" }, "format: 14\n"},
		"no number":       {"radio: vhf\n", rename, "radio: vhf\nformat: 14\nowner: bo\n"},
		"unknown keys keep their text": {
			"format: 3\ninsurance: {since: 1.10} # mine\nowner: al\n", rename,
			"format: 14\ninsurance: {since: 1.10} # mine\nowner: bo\n",
		},
		"an unknown key follows its item": {
			"ships: [{name: a, tonnage: 1}, {name: b, tonnage: 2}]\n", func(f *fleet) { f.Ships = f.Ships[1:] },
			"ships: [{name: b, tonnage: 2}]\nformat: 14\n",
		},
		"an unknown key is removed with its entry": {
			"ports: {a: {cranes: 1}, b: {cranes: 2}}\n", func(f *fleet) { delete(f.Ports, "a") },
			"ports: {b: {cranes: 2}}\nformat: 14\n",
		},
		"a struct with only unknown keys": {"office: {cranes: 1}\n", rename, "office: {cranes: 1}\nformat: 14\nowner: bo\n"},
		"an alias of a changed value":     {"owner: &o al\ninsurance: *o\n", rename, "owner: bo\ninsurance: al\nformat: 14\n"},
		"a merged unknown key": {
			"ports:\n  a: &a {cranes: 1}\n  b: {<<: *a}\n", func(f *fleet) { delete(f.Ports, "a") },
			"ports:\n    b: {cranes: 1}\nformat: 14\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var f fleet
			if _, err := DecodeYAML([]byte(tt.old), &f); err != nil {
				t.Fatal(err)
			}
			tt.change(&f)
			got, err := UpdateYAML([]byte(tt.old), &f)
			if err != nil || string(got) != tt.want {
				t.Errorf("%v\n%s\nwant\n%s", err, got, tt.want)
			}
		})
	}
}

func TestDecodeReportsWhatItCannotUse(t *testing.T) {
	for text, want := range map[string]string{
		"owner: al\ninsurance:\n  since: 1\n":  `[line 2: "insurance" is ignored`,
		"ships:\n- name: a\n  sonra: [x]\n":    "line 3: field sonra not found: did you mean sonar?",
		"format: 99\nowner: {name: al}\n":      "a newer version of kdrill wrote this file (format 99",
		"format: two\n":                        "line 1: format: must be a positive number",
		"office: {berths: hunter2}\n":          "a value of the wrong type",
		"format: 3\nships: [{name: a}] # ok\n": "[] <nil>",
	} {
		unknown, err := DecodeYAML([]byte(text), &fleet{})
		if got := fmt.Sprint(unknown, err); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}

func TestANewerFileIsNeverReplaced(t *testing.T) {
	if got, err := UpdateYAML([]byte("format: 99\n"), &fleet{}); err == nil {
		t.Errorf("replaced by %q", got)
	}
}

// FuzzRewrite checks that a file stays readable and keeps its values.
func FuzzRewrite(f *testing.F) {
	f.Add("insurance: &i [1, {a: b}]\nships: [{name: a, tonnage: *i}]\noffice: {cranes: 1}\n")
	f.Add("ports: {a: &a {cranes: 1}, b: {<<: *a}, c: null}\n")
	f.Fuzz(func(t *testing.T, old string) {
		var before, after fleet
		if _, err := DecodeYAML([]byte(old), &before); err != nil {
			return
		}
		next, err := UpdateYAML([]byte(old), &before)
		if err != nil {
			return
		}
		if _, err := DecodeYAML(next, &after); err != nil || after.Owner != before.Owner || len(after.Ships) != len(before.Ships) {
			t.Errorf("%q became %q: %v", old, next, err)
		}
	})
}

func TestOnlyLaterMigrationsApply(t *testing.T) {
	add := func(to int, text string) Migration[fleet] {
		return Migration[fleet]{To: to, Apply: func(f *fleet) { f.Owner += text }}
	}
	migrations := []Migration[fleet]{add(3, "a"), add(Format, "b")}
	for text, want := range map[string]string{
		`{}`: "ab", `{"format": 2}`: "ab", `{"format": 3}`: "b", fmt.Sprintf(`{"format": %d}`, Format): "",
		fmt.Sprintf(`{"format": %d, "owner": []}`, Format+1): "newer",
	} {
		var fromJSON, fromYAML fleet
		jsonErr := DecodeJSON([]byte(text), &fromJSON, migrations...)
		_, yamlErr := DecodeYAML([]byte(text), &fromYAML, migrations...)
		if IsNewer(jsonErr) && IsNewer(yamlErr) {
			fromJSON.Owner, fromYAML.Owner = "newer", "newer"
		}
		if fromJSON.Owner != want || fromYAML.Owner != want {
			t.Errorf("%s: got %q and %q, want %q: %v, %v", text, fromJSON.Owner, fromYAML.Owner, want, jsonErr, yamlErr)
		}
	}
}

func TestTheKnownKeysAreThoseThatYAMLReads(t *testing.T) {
	type harbour struct {
		Port    port      `yaml:",inline"`
		Notes   yaml.Node `yaml:"notes"`
		Skipped int       `yaml:"-"`
		private int
	}
	var root yaml.Node
	if err := yaml.Unmarshal([]byte("berths: 1\nnotes: {free: 1}\n'-': 1\nprivate: 1\n"), &root); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, key := range findUnknown(root.Content[0], reflect.TypeOf(harbour{private: 1})) {
		got = append(got, key.Name)
	}
	if want := "- private"; strings.Join(got, " ") != want {
		t.Errorf("got the unknown keys %q, want %s", got, want)
	}
}

func TestTheFormatIsTheLastKeyOfJSON(t *testing.T) {
	for want, value := range map[string]any{`{"format":%d}`: struct{}{}, `{"Berths":1,"format":%d}`: port{1}} {
		if got, err := EncodeJSON(value); string(got) != fmt.Sprintf(want, Format) {
			t.Errorf("got %s and %v, want %s", got, err, want)
		}
	}
}
