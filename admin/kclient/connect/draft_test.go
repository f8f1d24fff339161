package connect

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestAChangeKeepsOtherSettingsAndHidesBothSecrets(t *testing.T) {
	bodies := map[string]string{
		"GET /connectors/edited": `{"config":{"name":"edited","connector.class":"Db",` +
			`"pin":"old-1234","key":"${file:/k:v}","batch":"1"}}`,
		"GET /connectors/edited/status":             `{"connector":{"state":"FAILED","trace":"old-1234 and new-5678 are wrong"}}`,
		"GET /connector-plugins/Db/config":          `[{"name":"pin","type":"PASSWORD"}]`,
		"PUT /connector-plugins/Db/config/validate": "{}", "PUT /connectors/edited/config": "{}",
	}
	workers := network{"a": pages(bodies)}.client(t, "a")

	d, err := workers.PrepareChange(t.Context(), "edited", map[string]string{"pin": Hidden, "size": "2"}, []string{"batch"})
	if got := fmt.Sprint(d.config, d.Differences, err); got != "map[connector.class:Db key:${file:/k:v} name:edited pin:old-1234 size:2] "+
		"[{batch 1  true} {size  2 false}] <nil>" {
		t.Error(got)
	}
	for setting, want := range map[string]string{"name": "cannot be renamed", classSetting: "needs the setting connector.class"} {
		if _, err := workers.PrepareChange(t.Context(), "edited", nil, []string{setting}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("without %s: %v", setting, err)
		}
	}

	if d, err = workers.PrepareChange(t.Context(), "edited", map[string]string{"pin": "new-5678"}, nil); err == nil {
		err = workers.Configure(t.Context(), d, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	bodies["GET /connectors/edited"] = `{"config":{"connector.class":"Db","pin":"new-5678"}}`
	after, err := network{"a": pages(bodies)}.client(t, "a").Connector(t.Context(), "edited")
	if err != nil || after.Trace != "(hidden) and (hidden) are wrong" {
		t.Errorf("another client reads %q, %v", after.Trace, err)
	}

	typed := map[string]string{"pin": "x", "note": "it was new-5678", "size": "2", "transforms.a.type": "New", "transforms.a.salt": "y"}
	const shown = "map[note:it was (hidden) pin:(hidden) size:2 transforms.a.salt:(hidden) transforms.a.type:New]"
	if got := fmt.Sprint(after.HideSettings(typed)); got != shown {
		t.Error(got)
	}
}

func TestAConfigurationIsSentInTheOldestWayThatWorks(t *testing.T) {
	const read, put = "GET /connectors/s3", "PUT /connectors/s3/config"
	for name, c := range map[string]struct {
		draft       Draft
		state, want string
	}{
		"a new connector":    {Draft{}, Running, read + ", " + put},
		"a paused new one":   {Draft{}, Paused, "POST /connectors"},
		"a replaced one":     {Draft{Exists: true}, "", put},
		"an edit of nothing": {Draft{Exists: true, keepsValues: true}, "", ""},
	} {
		var got []string
		workers := network{"a": func(_ context.Context, request string) (int, string) {
			if got = append(got, request); request == read {
				return http.StatusNotFound, `{"message":"Connector s3 not found"}`
			}
			return http.StatusOK, "{}"
		}}.client(t, "a")
		c.draft.name, c.draft.secrets = "s3", new(secrets)
		if err := workers.Configure(t.Context(), c.draft, c.state); err != nil || strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, c.want)
		}
	}
}

func TestWhichRefusalsMeanAnOldWorker(t *testing.T) {
	for refusal, want := range map[RefusedError]bool{
		{Status: http.StatusNotImplemented}:                          true,
		{Status: http.StatusNotFound, Message: "HTTP 404 Not Found"}: true,
		{Status: http.StatusBadRequest, Message: "HTTP 404 from S3"}: false,
	} {
		if got := refusal.unknownPath(); got != want {
			t.Errorf("%+v: got %t, want %t", refusal, got, want)
		}
	}
}
