package ask

import (
	"errors"
	"testing"

	"kdrill/admin/records/schemas"
	"kdrill/tui/widgets/form"
)

func TestAPlainValueOptsOutOnlyOfASchemaThatMayApply(t *testing.T) {
	inUse, unknown := schemas.Offer{Templates: []schemas.Template{{Name: "orders-value"}}}, schemas.Offer{Unknown: errors.New("timeout")}
	for name, test := range map[string]struct {
		own                 schemas.Offer
		schema, value, want string
	}{
		"the topic has a schema": {inUse, noSchema, "tea", schemas.NoSubject},
		"it may have one":        {unknown, noSchema, "tea", schemas.NoSubject},
		"it has none":            {schemas.Offer{}, noSchema, "tea", ""},
		"nothing is chosen":      {unknown, "", "tea", ""},
		"a tombstone":            {inUse, noSchema, "", ""},
	} {
		part := recordPart{name: "value", own: test.own}
		if got := part.read(form.Values{"schema": test.schema, "value": test.value}).subject.Name; got != test.want {
			t.Errorf("%s: the subject is %q, want %q", name, got, test.want)
		}
	}
}
