package schemas

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kdrill/admin/security"
)

// Apicurio's registry deletes a schema although others refer to it, and can no longer return those. Their subjects still exist.
func TestSubjectWithADeletedReferenceIsListed(t *testing.T) {
	const reason = "No version '1' found for artifact with ID 'address-value' in group 'null'."
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case strings.HasSuffix(r.URL.Path, "/subjects"):
			fmt.Fprint(w, `["orders-value"]`)
		case strings.HasSuffix(r.URL.Path, "/subjects/orders-value/versions"):
			fmt.Fprint(w, `[1]`)
		case strings.HasPrefix(r.URL.Path, "/subjects/orders-value/versions/"):
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprintf(w, `{"error_code":40402,"message":%q}`, reason)
		default:
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"error_code":404,"message":"no such path"}`)
		}
	}))
	defer server.Close()
	d, err := New(security.Server{URL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	if all, err := d.Registry().Subjects(t.Context()); err != nil || len(all) != 1 || all[0].Latest != nil {
		t.Errorf("%+v, %v", all, err)
	}
	versions, err := d.Registry().Versions(t.Context(), "orders-value")
	if err != nil || len(versions) != 1 || versions[0].Version != 1 || !strings.Contains(versions[0].Problem, reason) {
		t.Errorf("%+v, %v", versions, err)
	}
}
