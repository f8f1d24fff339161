package owner

import (
	"strings"
	"testing"
)

func TestNameOf(t *testing.T) {
	for line, want := range map[string]string{
		"/usr/bin/java -Xmx1g -cp a.jar:b.jar com.example.Billing --port 8080": "java com.example.Billing",
		"java -Dx=y -jar /opt/billing.jar secret":                              "java billing.jar",
		"/opt/venv/bin/python3.12 -u app.py --password secret":                 "python3.12 app.py",
		"python3 -m billing":             "python3 billing",
		"node --inspect /srv/billing.js": "node billing.js",
		"node -e secret":                 "node",
		"./billing --password secret":    "billing",
		"":                               "",
	} {
		if got := nameOf(strings.Split(line, " ")); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}
