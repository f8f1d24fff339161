package schemas

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"kdrill/admin/records"
	"kdrill/admin/security"
)

// This test is not parallel, because Retry applies to the whole process.
func TestARetryEndsThePauseAfterARefusedLogin(t *testing.T) {
	var requests atomic.Int32
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer registry.Close()
	d, err := New(security.Server{URL: registry.URL, User: "carol:autumn"})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	for want := int32(1); want <= 2; want++ {
		for range 3 {
			d.Decode(t.Context(), &records.Record{Topic: "orders", Value: []byte{0, 0, 0, 0, 9, 2}})
		}
		if got := requests.Load(); got != want {
			t.Fatalf("%d requests, want %d", got, want)
		}
		security.Retry()
	}
}
