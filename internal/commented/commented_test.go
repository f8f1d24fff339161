package commented

import (
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

const file = `# My clusters. Ask Anna for the passwords.

current: prod # since March
contexts:
    # the one that earns money
    prod:
        bootstrap-server: ['a:1', 'b:2'] # behind the VPN
    test:
        # laptop
        bootstrap-server: ["c:3"]
nodes:
    - name: one # the big one
      port: 1
    - name: two
      port: 2
# the end
`

type content = map[string]any

func read(t *testing.T, data []byte) (c content) {
	t.Helper()
	if err := yaml.Unmarshal(data, &c); err != nil {
		t.Fatalf("%v\n%s", err, data)
	}
	return c
}

func TestCommentsStayWhenValuesChange(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(content)
		stay   []string
		gone   string
	}{
		"nothing":     {func(content) {}, []string{file}, ""},
		"a value":     {func(c content) { c["current"] = "test" }, []string{"# My clusters.", "current: test # since March"}, ""},
		"first key":   {func(c content) { delete(c, "current") }, []string{"# My clusters. Ask Anna", "# behind the VPN", "# the end"}, "current:"},
		"a context":   {func(c content) { delete(c["contexts"].(content), "test") }, []string{"# the one that earns money\n    prod:"}, "# laptop"},
		"a new one":   {func(c content) { c["contexts"].(content)["new"] = content{"bootstrap-server": []any{"d:4"}} }, []string{"# laptop", "new:", "# the end"}, ""},
		"first node":  {func(c content) { c["nodes"] = c["nodes"].([]any)[1:] }, []string{"- name: two"}, "the big one"},
		"other nodes": {func(c content) { c["nodes"] = append([]any{content{"name": "zero"}}, c["nodes"].([]any)...) }, []string{"- name: one # the big one"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			want := read(t, []byte(file))
			tt.change(want)
			got, err := Update([]byte(file), want)
			if err != nil || !reflect.DeepEqual(read(t, got), want) {
				t.Fatalf("%v\n%s", err, got)
			}
			for _, text := range tt.stay {
				if !strings.Contains(string(got), text) {
					t.Errorf("%q is missing:\n%s", text, got)
				}
			}
			if tt.gone != "" && strings.Contains(string(got), tt.gone) {
				t.Errorf("%q remains:\n%s", tt.gone, got)
			}
		})
	}
}

func TestFileOfCommentsKeepsThem(t *testing.T) {
	got, err := Update([]byte("# mine\n#a: 1\n"), content{"b": 2})
	if err != nil || string(got) != "# mine\n#a: 1\nb: 2\n" {
		t.Errorf("%q %v", got, err)
	}
}

// FuzzUpdate checks that comments never change the values.
func FuzzUpdate(f *testing.F) {
	f.Add(file, "current: x\n")
	f.Add("a: &x {b: 1}\nc: *x\n", "a: {b: 2}\nc: {b: 1}\n")
	f.Add("a: [1, {name: x}]\n", "a: [{name: x, y: 2}, 1, 1]\n")
	f.Fuzz(func(t *testing.T, old, next string) {
		var want map[string]any
		if yaml.Unmarshal([]byte(next), &want) != nil || want == nil {
			return
		}
		plain, err := yaml.Marshal(want)
		if err != nil {
			return
		}
		var expected, got map[string]any
		if yaml.Unmarshal(plain, &expected) != nil {
			return
		}
		updated, err := Update([]byte(old), want)
		if err != nil {
			return
		}
		if err := yaml.Unmarshal(updated, &got); err != nil || !reflect.DeepEqual(got, expected) {
			t.Errorf("%q and %q give %q: %v", old, next, updated, err)
		}
	})
}
