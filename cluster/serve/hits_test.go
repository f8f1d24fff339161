package serve

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"kdrill/admin/apps"
)

func TestAHitCountsAfterTheProxyHasForgottenItsFault(t *testing.T) {
	var recent []apps.Injection // this proxy keeps one fault, which has hit a request at once
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var response any = recent
		if r.Method == http.MethodPost {
			recent = []apps.Injection{{ID: 1, Began: time.Now(), Hits: 1}}
			response = recent[0]
		}
		if err := json.NewEncoder(w).Encode(response); err != nil {
			t.Error(err)
		}
	}))
	defer proxy.Close()

	api := &API{Proxy: apps.Proxy{Address: proxy.Listener.Addr().String()}}
	request := func() *http.Request {
		return httptest.NewRequest(http.MethodPost, "/", strings.NewReader(`{"args": ["produce", "--silent"]}`))
	}
	for range 2 {
		if _, err := api.fail(request()); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := api.takeWarnings(request()); err != nil || fmt.Sprint(got) != "map[warnings:[]]" {
		t.Errorf("got %v, want no warning: %v", got, err)
	}
}
