package schemas

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
)

// gateway returns the URL of a server that passes each request to the registry that choose returns, or to none for nil.
func gateway(t *testing.T, choose func(http.ResponseWriter, *http.Request) *Decoder) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if d := choose(w, r); d != nil {
			httputil.NewSingleHostReverseProxy(d.registry.urls[0].URL).ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func createAll(context.Context, string) (bool, error) { return true, nil }

// liveVersions returns the schemas of a subject that are not deleted, the latest first.
func liveVersions(t *testing.T, d *Decoder, subject string) string {
	t.Helper()
	versions, err := d.registry.Versions(t.Context(), subject)
	if err != nil && !isMissing(err) {
		t.Fatal(err)
	}
	var texts []string
	for _, v := range versions {
		if !v.Deleted {
			texts = append(texts, v.Schema.Schema)
		}
	}
	return strings.Join(texts, " ")
}

func TestTheLoginMaySelectTheRegistryOfAURL(t *testing.T) {
	r := startTwoRegistries(t)
	here, there := register(t, r.source, "t-value", `"int"`, sr.TypeAvro), register(t, r.target, "u-value", `"int"`, sr.TypeAvro)
	shared, err := url.Parse(gateway(t, func(_ http.ResponseWriter, request *http.Request) *Decoder {
		user, _, _ := request.BasicAuth()
		return map[string]*Decoder{"ann": r.From, "ben": r.From, "eve": r.To}[user]
	}))
	if err != nil {
		t.Fatal(err)
	}
	as := func(user string) *Decoder {
		shared.User = url.UserPassword(user, "word")
		return decoderOf(t, shared.String())
	}

	for user, want := range map[string]int{"ben": here, "eve": there} { // ben's registry needs no subject u-value
		translator := &Translator{From: as("ann"), To: as(user)}
		got, err := translated(t, translator, records.Record{Value: written(here, nil, "\x02")})
		if !translator.IsNeeded() || err != nil || got != string(written(want, nil, "\x02")) {
			t.Errorf("a copy for %s: got %q, %v, want the id %d", user, got, err, want)
		}
	}
}

func TestASchemaThatCannotBeFetchedIsNotBinaryData(t *testing.T) {
	r := startTwoRegistries(t)
	const referring = `{"schema":"\"Gone\"","references":[{"name":"Gone","subject":"gone","version":1}]}`
	dangling := decoderOf(t, below(t, "", "/unused", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/schemas/ids/77" {
			answer(http.StatusOK, referring)(w, r)
			return
		}
		answer(http.StatusNotFound, `{"error_code":40401}`)(w, r)
	}))
	failing := decoderOf(t, below(t, "", "/unused", answer(http.StatusInternalServerError, "{}")))

	for _, c := range []struct {
		from  *Decoder
		value []byte
		want  string
	}{
		{dangling, written(77, nil, "\x02"), "it refers to gone v1"},
		{r.From, written(3, nil, "abcd"), "the target would read it as filler2 v1"},
		{failing, written(100001, nil, "abc"), "schema 100001"}, // as long as a number
		{r.From, written(100001, nil, "abc"), "<nil>"},
	} {
		_, err := translated(t, &Translator{From: c.from, To: r.To}, records.Record{Value: c.value})
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q: got %v, want %s", c.value, err, c.want)
		}
	}
}

func TestAReferenceIsInTheContextOfTheSchemaThatHasIt(t *testing.T) {
	const (
		order = `{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"price\",\"type\":\"Price\"}]}`
		price = `{\"type\":\"record\",\"name\":\"Price\",\"fields\":[{\"name\":\"of\",\"type\":\"Unit\"}]}`
		unit  = `{\"type\":\"record\",\"name\":\"Unit\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\"}]}`
		alias = `{\"type\":\"record\",\"name\":\"Alias\",\"fields\":[]}`
		text  = `{"schema":"%s","references":[{"name":"%s","subject":"%s","version":1}]}`
	)
	pages := map[string]string{ // all versions are deleted softly
		"/schemas/ids/5":                          fmt.Sprintf(text, order, "Price", "price"),
		"/schemas/ids/5/versions?deleted":         `[{"subject":":.eu:sales-value","version":1}]`,
		"/schemas/ids/5/versions":                 `[]`,
		"/subjects/:.eu:price/versions/1?deleted": fmt.Sprintf(text, price, "Unit", ":.us:alias"),
		"/subjects/:.us:alias/versions/1?deleted": fmt.Sprintf(text, alias, "Base", "unit"),
		"/subjects/:.us:unit/versions/1?deleted":  `{"schema":"` + fmt.Sprintf(unit, "cents") + `"}`,
		"/subjects/:.eu:unit/versions/1?deleted":  `{"schema":"` + fmt.Sprintf(unit, "euros") + `"}`,
	}
	registry := below(t, "", "/unused", func(w http.ResponseWriter, r *http.Request) {
		page := r.URL.Path
		if r.URL.Query().Get("deleted") == "true" {
			page += "?deleted"
		}
		if pages[page] == "" {
			answer(http.StatusNotFound, `{"error_code":40401}`)(w, r)
			return
		}
		answer(http.StatusOK, pages[page])(w, r)
	})

	if got, want := problem(t, registry, written(5, nil, "\x02")), `{"price":{"of":{"cents":1}}}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestACreatedSubjectIsCompleteOrAbsent(t *testing.T) {
	for name, c := range map[string]struct {
		status int // for the second version, unless the level is NONE
		want   string
	}{
		"a breaking change":  {http.StatusConflict, `"string" "int"`},
		"an invalid version": {http.StatusUnprocessableEntity, ""},
	} {
		r := startTwoRegistries(t)
		first := register(t, r.source, "t-value", `"int"`, sr.TypeAvro)
		register(t, r.source, "t-value", `"string"`, sr.TypeAvro)
		strict := gateway(t, func(w http.ResponseWriter, request *http.Request) *Decoder {
			level, _ := r.To.registry.Compatibility(t.Context(), "u-value")
			isRegistration := request.Method == http.MethodPost && request.URL.Path == "/subjects/u-value/versions"
			if isRegistration && level.Name != "NONE" && liveVersions(t, r.To, "u-value") != "" {
				answer(c.status, fmt.Sprintf(`{"error_code":%d}`, c.status))(w, request)
				return nil
			}
			return r.To
		})

		translator := &Translator{From: r.From, To: decoderOf(t, strict), Create: createAll}
		_, err := translated(t, translator, records.Record{Value: written(first, nil, "\x02")})
		if got := liveVersions(t, r.To, "u-value"); got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s: got the versions %s and %v, want %s", name, got, err, c.want)
		}
		if level, err := r.To.registry.Compatibility(t.Context(), "u-value"); level != (Level{Name: "BACKWARD"}) {
			t.Errorf("%s: got %+v, %v, want the global level", name, level, err)
		}
	}
}

func TestADeletedVersionDoesNotBecomeTheLatestOne(t *testing.T) {
	r := startTwoRegistries(t)
	r.Create = createAll
	ids := map[string]int{}
	for _, text := range []string{`"int"`, `"string"`, `"long"`} {
		ids[text] = register(t, r.source, "t-value", text, sr.TypeAvro)
	}
	if _, err := r.From.registry.Delete(t.Context(), "t-value", []int{1, 2}, false); err != nil {
		t.Fatal(err)
	}

	for _, text := range []string{`"int"`, `"string"`, `"long"`} {
		got, err := translated(t, &r.Translator, records.Record{Value: written(ids[text], nil, "\x00")})
		id, _, unframed := new(sr.ConfluentHeader).DecodeID([]byte(got))
		read := r.To.schema(t.Context(), origin{id: id})
		if err := errors.Join(err, unframed, read.err); err != nil || read.source != text {
			t.Errorf("the target reads %s as %s: %v", text, read.source, err)
		}
	}
	if got := liveVersions(t, r.To, "u-value"); got != `"long"` {
		t.Errorf("got the versions %s, want only long", got)
	}
}
