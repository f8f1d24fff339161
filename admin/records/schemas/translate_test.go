package schemas

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
)

// twoRegistries has further schemas in the target, so that no schema gets the same id in both.
type twoRegistries struct {
	Translator
	source, target *sr.Client
}

func startTwoRegistries(t *testing.T) *twoRegistries {
	t.Helper()
	r := new(twoRegistries)
	r.From, r.source = startRegistry(t)
	r.To, r.target = startRegistry(t)
	for i := range 10 {
		register(t, r.target, fmt.Sprint("filler", i), fmt.Sprintf(`{"type":"fixed","name":"F","size":%d}`, i+1), sr.TypeAvro)
	}
	return r
}

// translated returns the key and the value of a record of the topic t, as they are copied to the topic u.
func translated(t *testing.T, translator *Translator, r records.Record) (string, error) {
	t.Helper()
	r = decoded(t, translator.From, r)[0]
	err := translator.Translate(t.Context(), &r, "u")
	return string(r.Key) + string(r.Value), err
}

func TestIDsNeedATranslationUnlessTheRegistryIsTheSame(t *testing.T) {
	one, _ := startRegistry(t)
	other, _ := startRegistry(t)
	none := decoderOf(t, "")
	for name, c := range map[string]struct {
		Translator
		want bool
	}{
		"the same registry":      {Translator{From: one, To: one}, false},
		"two registries":         {Translator{From: one, To: other, KeepsIDs: true}, true},
		"one URL":                {Translator{From: one, To: decoderOf(t, one.registry.String())}, true},
		"no registry":            {Translator{From: none, To: none}, true},
		"an unknown source":      {Translator{From: none, To: one}, true},
		"an unknown target":      {Translator{From: one, To: none}, true},
		"the user keeps the ids": {Translator{From: one, To: none, KeepsIDs: true}, false},
	} {
		if got := c.IsNeeded(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestACopyGetsTheIDsOfTheTargetOrIsRefused(t *testing.T) {
	r := startTwoRegistries(t)
	value := func(id int) records.Record { return records.Record{Value: written(id, nil, "\x02")} }
	inUnion := func(id int) []byte { return written(id, nil, "\x00\x02") }
	in := func(c *sr.Client, subject, schema string) int { return register(t, c, subject, schema, sr.TypeAvro) }
	known, later, shared := in(r.source, "t-value", `"int"`), in(r.source, "t-value", `"long"`), in(r.source, "shop.Counted", counted)
	key, sharedKey := in(r.source, "t-key", `["int"]`), in(r.source, "shop.Key", `["long"]`)
	there, keyThere := in(r.target, "u-value", `"int"`), in(r.target, "shop.Key", `["long"]`)
	none, broken := decoderOf(t, ""), decoderOf(t, below(t, "", "/unused", answer(500, "{}")))
	likeID := longKey(uint64(shared) << 24)
	apicurio := []records.Header{{Key: "apicurio.value.globalId", Value: longKey(1)}}

	for name, c := range map[string]struct {
		from, to      *Decoder
		record        records.Record
		want, refusal string
	}{
		"a known schema":            {r.From, r.To, value(known), string(value(there).Value), ""},
		"a key of a shared subject": {r.From, r.To, records.Record{Key: inUnion(sharedKey)}, string(inUnion(keyThere)), ""},
		"a damaged value":           {r.From, r.To, records.Record{Value: written(known, nil, "")}, string(written(there, nil, "")), ""},
		"text":                      {broken, none, records.Record{Value: []byte("text")}, "text", ""},
		"a tombstone":               {r.From, none, records.Record{Headers: idInHeader(known)}, "", ""},
		"a long":                    {none, r.To, records.Record{Key: longKey(1<<40 + 5)}, string(longKey(1<<40 + 5)), ""},
		"a long like an id":         {r.From, r.To, records.Record{Value: likeID}, string(likeID), ""},
		"an id that means nothing":  {r.From, r.To, value(99), string(value(99).Value), ""},
		"nor in the target":         {none, r.To, value(99), string(value(99).Value), ""},
		"a key like an id":          {r.From, r.To, records.Record{Key: written(key, nil, "")}, string(written(key, nil, "")), ""},
		"a new version":             {r.From, r.To, value(later), "", "u-value in the target's registry has only other schemas"},
		"a new subject":             {r.From, r.To, value(shared), "", "has no subject shop.Counted: to copy it, too, add --create"},
		"an unknown source":         {none, r.To, value(there), "", "the registry of the source is unknown"},
		"an unknown target":         {r.From, none, value(known), "", "the registry of the target is unknown"},
		"no registry":               {none, none, value(100_001), "", "the registry of the source and of the target is unknown"},
		"no registry, a key":        {none, none, records.Record{Key: inUnion(key)}, "", "the key: it has the id of a schema"},
		"no registry, a header":     {none, none, records.Record{Value: []byte{2}, Headers: idInHeader(known)}, "", "is unknown"},
		"no registry, zeros":        {none, none, value(0), string(value(0).Value), ""},
		"no registry, binary":       {none, none, value(0x7f3a91c2), string(value(0x7f3a91c2).Value), ""},
		"no registry, a long key":   {none, none, records.Record{Key: likeID}, string(likeID), ""},
		"a failing source":          {broken, none, value(known), "", "the value: schema 1"},
		"an id of Apicurio":         {r.From, r.To, records.Record{Value: []byte{2}, Headers: apicurio}, "", "one of Apicurio's own ids"},
	} {
		got, err := translated(t, &Translator{From: c.from, To: c.to}, c.record)
		if c.refusal == "" && (err != nil || got != c.want) || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("%s: got %q, %v, want %q%s", name, got, err, c.want, c.refusal)
		}
	}
}

func idInHeader(id int) []records.Header {
	return []records.Header{{Key: "__value_schema_id", Value: written(id, nil, "")}}
}

func TestADryRunAsksOnceAndCreatesNoSubject(t *testing.T) {
	const wallet = `{"type":"record","name":"Wallet","fields":[{"name":"n","type":"Counted"}]}`
	r := startTwoRegistries(t)
	plain := register(t, r.source, "counted", counted, sr.TypeAvro)
	referring := register(t, r.source, "t-value", wallet, sr.TypeAvro, sr.SchemaReference{Name: "Counted", Subject: "counted", Version: 1})
	for _, id := range []int{plain, referring} {
		var asked []string
		dry := Translator{From: r.From, To: r.To, Create: func(_ context.Context, subject string) (bool, error) {
			asked = append(asked, subject)
			return false, nil
		}}
		for range 2 {
			data := written(id, nil, "\x02")
			if got, err := translated(t, &dry, records.Record{Value: data}); err != nil || got != string(data) {
				t.Errorf("got %q, %v, want it unchanged", got, err)
			}
		}
		if fmt.Sprint(asked) != "[counted]" {
			t.Errorf("schema %d would create %v, want counted", id, asked)
		}
	}
	if _, err := r.To.registry.Version(t.Context(), "counted", -1); !isMissing(err) {
		t.Errorf("got %v, want no subject in the target", err)
	}
}

func TestACreatedSubjectHasTheVersionsAndTheLevelOfTheSource(t *testing.T) {
	for name, c := range map[string]struct {
		subject, level string // to set in the source
		want           Level
	}{
		"the same global level": {"", "BACKWARD", Level{Name: "BACKWARD"}},
		"another global level":  {"", "NONE", Level{Name: "NONE", Own: true}},
		"a level of its own":    {"t-value", "BACKWARD", Level{Name: "BACKWARD", Own: true}},
	} {
		r := startTwoRegistries(t)
		r.Create = func(context.Context, string) (bool, error) { return true, nil }
		first := register(t, r.source, "t-value", `"int"`, sr.TypeAvro)
		register(t, r.source, "t-value", `["int"]`, sr.TypeAvro)
		register(t, r.source, "t-value", `"long"`, sr.TypeAvro)
		_, err := r.From.registry.Delete(t.Context(), "t-value", []int{2}, false)
		if err := errors.Join(err, r.From.registry.SetCompatibility(t.Context(), c.subject, c.level)); err != nil {
			t.Fatal(err)
		}

		got, err := translated(t, &r.Translator, records.Record{Value: written(first, nil, "\x02")})
		versions, _ := r.To.registry.Versions(t.Context(), "u-value")
		if err != nil || len(versions) != 2 || versions[0].Schema.Schema != `"long"` {
			t.Fatalf("%s: got the versions %+v, %v, want long after int", name, versions, err)
		}
		if want := written(versions[1].ID, nil, "\x02"); got != string(want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
		if level, err := r.To.registry.Compatibility(t.Context(), "u-value"); level != c.want {
			t.Errorf("%s: got %+v, %v, want %+v", name, level, err, c.want)
		}

		newer := register(t, r.source, "t-value", `["long"]`, sr.TypeAvro)
		if got, err := translated(t, &r.Translator, records.Record{Value: written(newer, nil, "\x00\x02")}); err == nil {
			t.Errorf("%s: got %q, want no new version in an existing subject", name, got)
		}
	}
}

func TestASchemaWithoutAKnownSubjectGetsThatOfTheTarget(t *testing.T) {
	source := below(t, "", "/unused", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/schemas/ids/7" {
			http.NotFound(w, r)
			return
		}
		answer(http.StatusOK, `{"schema":"\"int\""}`)(w, r)
	})
	to, _ := startRegistry(t)
	translator := Translator{From: decoderOf(t, source), To: to}
	translator.Create = func(context.Context, string) (bool, error) { return true, nil }

	got, err := translated(t, &translator, records.Record{Value: written(7, nil, "\x02")})
	created, missing := to.registry.Version(t.Context(), "u-value", -1)
	if want := written(created.ID, nil, "\x02"); err != nil || missing != nil || got != string(want) {
		t.Errorf("got %q and %v, want %q in u-value: %v", got, err, want, missing)
	}
}
