package serve

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kdrill/internal/sameuser"
)

func TestGuard(t *testing.T) {
	for _, c := range []struct {
		host, kind string
		user       error
		status     int
	}{
		{"127.0.0.1:1", "application/json", nil, http.StatusNoContent},
		{"127.0.0.1:1", "application/json", sameuser.OtherUser{Peer: 2, Self: 1}, http.StatusForbidden},
		{"127.0.0.1:1", "application/json", sameuser.ErrClosed, http.StatusForbidden},
		{"shop.example", "application/json", nil, http.StatusForbidden},
		{"localhost", "text/plain", nil, http.StatusUnsupportedMediaType},
	} {
		request, response := httptest.NewRequest(http.MethodPost, "http://"+c.host+"/v1/heal", strings.NewReader("{}")), httptest.NewRecorder()
		request.Header.Set("Content-Type", c.kind)
		accept := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
		if guard(accept, func(_, _ net.Addr) error { return c.user }).ServeHTTP(response, request); response.Code != c.status {
			t.Errorf("%+v: status %d", c, response.Code)
		}
	}
}
