package observe

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/admin/observe/metrics"
)

func TestEachBrokerTellsOfWhatItLeads(t *testing.T) {
	serve := func(text string, status int) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			_, _ = w.Write([]byte(text))
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	w := newWorld(kclient.Config{})
	post := func(apply func(*world)) { apply(w) }
	one := serve("inflightmessagecount{group=\"workers\",topic=\"orders\",partition=\"0\"} 3\n", http.StatusOK)
	two := serve("inflightmessagecount{group=\"workers\",topic=\"orders\",partition=\"1\"} 4\n", http.StatusOK)
	readInFlight(context.Background(), metrics.NewMetricsReader(kclient.Config{}), "workers", []string{one, two}, post)
	w.Topics["orders"] = &admin.Topic{Name: "orders", Partitions: make([]admin.Partition, 3)}
	rows := []admin.GroupLag{{Topic: "orders"}, {Topic: "orders", Partition: 1}, {Topic: "orders", Partition: 2}}
	rows = w.groupHistory.Lag(admin.Group{ID: "workers", Type: admin.Share, Partitions: rows}).Partitions
	if held := []int64{
		rows[0].Unacknowledged(),
		rows[1].Unacknowledged(),
		rows[2].Unacknowledged(),
	}; !slices.Equal(
		held,
		[]int64{3, 4, -1},
	) ||
		len(w.unread) != 0 {
		t.Errorf("%v, %v", held, w.unread)
	}
	readInFlight(context.Background(), metrics.NewMetricsReader(kclient.Config{}), "workers",
		[]string{one, serve("", http.StatusForbidden)}, post)
	if why := w.unread["records in flight"]; !strings.Contains(why, "403 Forbidden") || len(w.groupHistory.InFlight) != 1 {
		t.Errorf("%q, %v", why, w.groupHistory.InFlight)
	}
}

func TestMetricsOfEveryBroker(t *testing.T) {
	w := newWorld(kclient.Config{})
	w.Brokers = map[int32]*admin.Broker{1: {Host: "kafka1"}, 2: {Host: "kafka2"}, 3: {Host: "fe80::1"}, 4: {Host: "kafka2"}}
	if urls := w.metricsURLs("workers", []string{"http://{host}:7071/metrics"}); urls != nil {
		t.Errorf("asked for a group that is not known: %q", urls)
	}
	w.Groups["workers"] = &history.KnownGroup{Group: admin.Group{Type: admin.Share}}
	got := w.metricsURLs("workers", []string{"http://{host}:7071/metrics", "http://prometheus/federate"})
	want := []string{"http://[fe80::1]:7071/metrics", "http://kafka1:7071/metrics", "http://kafka2:7071/metrics", "http://prometheus/federate"}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// TestErrorsOfMetricsHaveNoLogin: they are shown on the screen.
