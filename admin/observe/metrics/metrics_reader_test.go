package metrics

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
)

func TestCommandsShareOneScrape(t *testing.T) {
	var scrapes atomic.Int32
	exporter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		scrapes.Add(1)
		fmt.Fprintln(w, `kafka_inflightmessagecount{group="workers",topic="jobs",partition="2"} 7`)
	}))
	defer exporter.Close()
	cfg := kclient.Config{Memos: t.TempDir()}
	for range 3 {
		found, err := NewMetricsReader(cfg).Read(t.Context(), exporter.URL)
		at := admin.TopicPartition{Topic: "jobs", Partition: 2}
		if err != nil || found[history.SharePartition{Group: "workers", TopicPartition: at}] != 7 {
			t.Errorf("got %v, %v", found, err)
		}
	}
	if got := scrapes.Load(); got != 1 {
		t.Errorf("%d scrapes, want 1", got)
	}
}
