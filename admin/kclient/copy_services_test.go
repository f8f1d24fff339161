package kclient

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"kdrill/admin/security/identity"
)

func TestACopyChangesOnlyItsOwnWorkers(t *testing.T) {
	rehearsal := &Copy{Name: "rehearsal", Identity: identity.Expect("dev")}
	for id, isOwn := range map[string]bool{"dev": true, "live": false, "": false} {
		worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"kafka_cluster_id":%q}`, id)
		}))
		t.Cleanup(worker.Close)
		workers, err := Config{Connect: worker.URL}.connect()
		if err != nil {
			t.Fatal(err)
		}
		if err := rehearsal.CheckConnect(t.Context(), workers); (err == nil) != isOwn {
			t.Errorf("a worker of cluster %q: %v", id, err)
		}
	}
}
