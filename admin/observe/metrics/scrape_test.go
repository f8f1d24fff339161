package metrics

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
)

func TestRecordsInFlightAreReadOffMetrics(t *testing.T) {
	orders := func(partition int32) history.SharePartition {
		return history.SharePartition{Group: "workers", TopicPartition: admin.TopicPartition{Topic: "orders", Partition: partition}}
	}
	for text, want := range map[string]int64{
		// as the exporter names it by itself
		`kafka_server_SharePartitionMetrics_Value{group="workers",name="InFlightMessageCount",partition="0",topic="orders"} 93.0`: 93,
		// by rules that people use
		`kafka_server_sharepartitionmetrics_inflightmessagecount{group="workers",topic="orders",partition="0",} 1.2e3`: 1200,
		// other metrics of the same partition
		`kafka_server_SharePartitionMetrics_Value{group="workers",name="InFlightBatchCount",partition="0",topic="orders"} 4.0`:      -1,
		`kafka_server_SharePartitionMetrics_Max{group="workers",name="InFlightBatchMessageCount",partition="0",topic="orders"} 4.0`: -1,
		// of which group
		`kafka_server_SharePartitionMetrics_Value{name="InFlightMessageCount",partition="0",topic="orders"} 4.0`:                    -1,
		`kafka_server_SharePartitionMetrics_Value{group="workers",name="InFlightMessageCount",partition="some",topic="orders"} 4.0`: -1,
		`kafka_server_SharePartitionMetrics_Value{group="others",name="InFlightMessageCount",partition="0",topic="orders"} 4.0`:     -1,
		"# HELP kafka_server_SharePartitionMetrics_Value attribute of InFlightMessageCount\n# TYPE inflightmessagecount nonsense":   -1,
	} {
		got, err := parseInFlight(strings.NewReader("up 1\n" + text + "\n"))
		if held, told := got[orders(0)]; err != nil || told != (want >= 0) || told && held != want {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	if _, err := parseInFlight(strings.NewReader("inflightmessagecount{group=\n")); err == nil {
		t.Error("half a line is a metric")
	}
}

func FuzzRecordsInFlight(f *testing.F) {
	f.Add(`inflightmessagecount{group="workers",topic="orders",partition="0"} 3`)
	f.Fuzz(func(t *testing.T, text string) {
		got, err := parseInFlight(strings.NewReader(text))
		for at := range got {
			if err != nil || at.Group == "" || at.Topic == "" {
				t.Errorf("%+v, %v", at, err)
			}
		}
	})
}

func TestErrorsOfMetricsHaveNoLogin(t *testing.T) {
	refuses := httptest.NewServer(http.NotFoundHandler())
	defer refuses.Close()
	host := strings.TrimPrefix(refuses.URL, "http://")
	for _, at := range []string{
		"http://anna:s3cret@" + host + "/metrics", "http://anna:s3cret/x@" + host,
		"http://anna:s3cret@127.0.0.1:0/",
	} {
		if _, err := scrape(t.Context(), nil, at); err == nil || strings.Contains(err.Error(), "s3cret") ||
			strings.Contains(err.Error(), "anna") {
			t.Errorf("%s: %v", at, err)
		}
	}
}

func TestAMetricWithoutItsGroupOrTopicIsIgnored(t *testing.T) {
	const text = `inflightmessagecount{topic="orders",partition="0"} 3` + "\n" + `inflightmessagecount{group="g",partition="0"} 3` + "\n"
	if got, err := parseInFlight(strings.NewReader(text)); err != nil || len(got) > 0 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestAnExporterThatWantsALoginIsToldApart(t *testing.T) {
	refuse := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }
	exporter := httptest.NewServer(http.HandlerFunc(refuse))
	defer exporter.Close()
	if _, err := NewMetricsReader(kclient.Config{Memos: t.TempDir()}).Read(t.Context(), exporter.URL); !errors.Is(err, errLoginRefused) {
		t.Errorf("got %v", err)
	}
}
