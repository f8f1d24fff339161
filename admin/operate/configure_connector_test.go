package operate

import (
	"fmt"
	"strings"
	"testing"
)

func TestConnectorFiles(t *testing.T) {
	const class, plain = `"connector.class": "C"`, "a  map[connector.class:C name:a]"
	for _, c := range []struct{ path, text, name, want string }{
		{"f.json", `{"name": "a", ` + class + `}`, "", plain},
		{"f.json", "\ufeff// ours\n" + `{"name": "a", "config": {` + class + `}, "tasks": [], "state": "PAUSED"}`, "", plain},
		{"-", `[{"name": "a", "config": {"name": "a", ` + class + `}}]`, "", plain},
		{"f.json", `{"name": "a", "config": {` + class + `}, "initial_state": "stopped"}`, "", "a STOPPED map[connector.class:C name:a]"},
		{"f.json", `{"name": "x", "config": {"name": "y", ` + class + `}}`, "a", plain},
		{"f.properties", "name: a\r\nconnector.class: C\r\ncity=N\xeemes", "", "a  map[city:Nîmes connector.class:C name:a]"},
		{"-", "# ours\nname=a\nconnector.class = C", "", plain},
		{"f.json", `{"name": "x", "config": {"name": "y", ` + class + `}}`, "", `f.json: the name beside "config" differs`},
		{"f.json", `{"name": "a", "config": {` + class + `}, "initial_state": "OFF"}`, "", "f.json: initial_state must be RUNNING, PAUSED or STOPPED"},
		{"f.json", `{"name": "a", "config": {` + class + `}, "initialState": "STOPPED"}`, "", `f.json: kdrill cannot apply "initialState"`},
		{"f.json", `{"name": "a", "config": {` + class + `}, "offsets": []}`, "", `f.json: kdrill cannot apply "offsets"`},
		{"f.json", "{\n\"name\": \"N\xeemes\", " + class + "}", "", "f.json:2: the file is not UTF-8"},
		{"f.json", `{"name": "a", ` + class + "}\n{}", "", "f.json:2: the file is not JSON"},
		{"f.json", `[{}, {}]`, "", "f.json: write a JSON object with the settings of one connector"},
		{"f.yaml", "name: a\nconnector.class: C", "", "f.yaml:1: the file is not JSON"},
		{"f.properties", "name=a\nconnector.class=C\nquery=select\nid", "", "f.properties: line 4: write NAME=VALUE"},
	} {
		o, err := ParseConnector(c.path, []byte(c.text), c.name)
		got := fmt.Sprintf("%s %s %v", o.Name, o.InitialState, o.Config)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%q: %s, want %s", c.text, got, c.want)
		}
	}
}
