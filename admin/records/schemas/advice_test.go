package schemas

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
)

func TestWarningsAndOffersFollowTheRecords(t *testing.T) {
	d, client := startRegistry(t)
	v1 := written(register(t, client, "t-key", `"int"`, sr.TypeAvro), nil, "\x02")
	v2 := written(register(t, client, "t-key", `"long"`, sr.TypeAvro), nil, "\x02")
	other := written(register(t, client, "shop.Counted", counted, sr.TypeAvro), nil, "\x02")
	for name, tt := range map[string]struct {
		existing, typed []byte
		advice, offer   string
	}{
		"a long":           {[]byte("\x00\x00\x00\x00\x00\x00\x03\xe9"), []byte("1001"), `"AAAAAAAAA+k="`, "Java long"},
		"an int":           {[]byte("\x00\x00\x03\xe9"), []byte("1001"), `"AAAD6Q=="`, "Java int"},
		"a newer version":  {v1, v2, "--key-subject 't-key v1'", "t-key v1, Avro"},
		"the same version": {v1, v1, "", "t-key v1, Avro"},
		"another subject":  {other, []byte("a"), "--key-subject 'shop.Counted v1'", "shop.Counted v1, Avro"},
		"an unused one":    {[]byte("7"), []byte("8"), "", ""},
		"no keys yet":      {nil, []byte("a"), "--key-subject t-key", "t-key v2, Avro"},
	} {
		latest := decoded(t, d, records.Record{Key: tt.existing, Value: []byte("alive")})
		var warnings []string
		check := EncodingCheck{Decoder: d, Topic: "t", Latest: func() []records.Record { return latest }}
		check.Warn = func(text string) { warnings = append(warnings, text) }
		check.Check(t.Context(), &records.Record{Key: tt.typed})
		check.Check(t.Context(), &records.Record{Key: tt.typed})
		if len(warnings) != min(1, len(tt.advice)) || !strings.HasSuffix(strings.Join(warnings, ""), tt.advice) {
			t.Errorf("%s: got %q, want %q once", name, warnings, tt.advice)
		}

		got := ""
		if offer := d.Offers(t.Context(), "t", latest, nil).Key; !offer.IsUnused {
			got = offer.Templates[0].Name
		}
		if got != tt.offer {
			t.Errorf("%s: the form offers %q, want %q", name, got, tt.offer)
		}
	}
}
