package api

import (
	"strings"
	"testing"

	"kdrill/node/kafka/check"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
)

func TestPathsOfEntities(t *testing.T) {
	text := func(s string) *string { return &s }
	for want, e := range map[string]quotaEntity{
		"users/al%20ice":                       {ofUser: text("al ice")},
		"users/<default>":                      {ofUser: nil},
		"users/%2A/clients/a%2Fb":              {ofUser: text("*"), ofClient: text("a/b")},
		"users/<default>/clients/<default>":    {ofUser: nil, ofClient: nil},
		"clients/app":                          {ofClient: text("app")},
		"ips/10.0.0.1":                         {ofIP: text("10.0.0.1")},
		"ips/<default>":                        {ofIP: nil},
		"an ip cannot be combined with a user": {ofIP: nil, ofUser: nil},
		"is not an address":                    {ofIP: text("somewhere")},
		"cannot be empty":                      {ofUser: text("")},
		`not "host"`:                           {"host": nil},
		"the entity has no name":               {},
	} {
		got, err := e.path()
		if err != nil {
			got = err.Error()
		}
		if got != want && (err == nil || !strings.Contains(got, want)) {
			t.Errorf("got %s, want %s", got, want)
		}
		if err != nil {
			continue
		}
		back, ok := entityOf(got)
		if again, _ := back.path(); !ok || again != got {
			t.Errorf("%s became %v", got, back)
		}
	}
	if name := layout.Sanitize("a b+c*d~e/é"); name != "a%20b%2Bc%2Ad%7Ee%2F%C3%A9" {
		t.Errorf("sanitized: %s", name)
	}
}

func TestValuesOfQuotas(t *testing.T) {
	for _, c := range []struct {
		key   string
		value float64
		ip    bool
		want  string
	}{
		{"producer_byte_rate", 1048576, false, "1048576"},
		{"producer_byte_rate", 0.5, false, "not a whole number"},
		{"request_percentage", 50, false, "50.0"},
		{"request_percentage", 12.5, false, "12.5"},
		{"consumer_byte_rate", -1, false, "is not a rate"},
		{"connection_creation_rate", 5, true, "5"},
		{"connection_creation_rate", 5, false, "is not a quota"},
		{"producer_byte_rate", 5, true, "is not a quota"},
		{"nonsense", 5, false, "is not a quota"},
	} {
		got, err := check.QuotaValue(kmsg.AlterClientQuotasRequestEntryOp{Key: c.key, Value: c.value}, c.ip)
		if err != nil {
			got = err.Error()
		}
		if got != c.want && (err == nil || !strings.Contains(got, c.want)) {
			t.Errorf("%s=%v: got %s, want %s", c.key, c.value, got, c.want)
		}
	}
}
