package connectors

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/values/connectstate"
)

func TestASummaryOfAConnector(t *testing.T) {
	now := time.Unix(1000, 0)
	r := ConnectReading{Connect: connectstate.Connect{
		At:      now,
		Workers: []connectstate.ConnectWorker{{Address: "a"}, {Address: "b", Error: "refused"}},
	}}
	sink := connect.Connector{
		Name: "s3", Type: "sink", State: connect.Running, Worker: "b", Config: map[string]string{"topics": "x, y"},
		Tasks: []connect.Task{{Worker: "a"}, {ID: 1, Worker: "b"}, {ID: 2, Worker: "unnamed"}},
	}
	presenceOf := func(id string) connect.Presence {
		return map[string]connect.Presence{"a": connect.Answers, "b": connect.Silent, "unnamed": connect.InDoubt}[id]
	}
	c := r.summarize(sink, &connectstate.Connector{State: connectstate.ConnectPaused}, presenceOf)
	got := fmt.Sprint(c.Group, c.Topics, c.IsWorkerSilent, c.Tasks[0].IsWorkerSilent, c.Tasks[1].IsWorkerSilent, c.Tasks[2].IsWorkerSilent)
	if got != "connect-s3[x y] true false true false" || !c.Tasks[2].IsWorkerInDoubt || !c.ResumedAt.Equal(now) {
		t.Error(got, c.ResumedAt)
	}

	r.At = now.Add(time.Minute)
	if later := r.summarize(sink, &c, presenceOf); !later.ResumedAt.Equal(now) {
		t.Error("a running sink was resumed at", later.ResumedAt)
	}
	sink.Type, sink.State = "source", connect.Paused
	source := r.summarize(sink, &connectstate.Connector{State: connectstate.ConnectPaused}, presenceOf)
	if source.Group != "" || !source.ResumedAt.IsZero() {
		t.Errorf("a paused source: %+v", source)
	}
}

func TestGroupsOfOtherClustersAreForgotten(t *testing.T) {
	for _, c := range []struct {
		workers, brokers, override string
		isHere                     bool
	}{
		{"k", "k", "", true},
		{"", "k", "", true},
		{"k", "", "", true},
		{"other", "k", "", false},
		{"k", "k", "my-kafka:9092", false},
		{"other", "k", "x:1,SSL://kafka:9092", true},
	} {
		r := ConnectReading{
			Connect: connectstate.Connect{Connectors: []connectstate.Connector{{Group: "connect-s3"}}}, kafkaClusterID: c.workers,
			Details: []connect.Connector{{Config: map[string]string{"consumer.override.bootstrap.servers": c.override}}},
			Cluster: &admin.Snapshot{ClusterID: c.brokers, Brokers: []admin.Broker{{Host: "kafka", Port: 9092}}},
		}
		if r.placeGroups(); (r.Connectors[0].Group != "") != c.isHere {
			t.Errorf("%+v: %q", c, r.Connectors[0].Group)
		}
	}
}

func TestATaskIsAbsentWhenItIsMissingTwice(t *testing.T) {
	sink := func(name string, wasAbsent bool) connectstate.Connector {
		return connectstate.Connector{
			Name: name, Group: name,
			Tasks: []connectstate.ConnectorTask{{State: connectstate.ConnectRunning, IsAbsent: wasAbsent}},
		}
	}
	before := connectstate.Connect{Connectors: []connectstate.Connector{sink("dead", true), sink("returned", true)}}
	r := ConnectReading{
		Connect: connectstate.Connect{Connectors: []connectstate.Connector{
			sink("dead", false), sink("new", false),
			sink("returned", false),
		}},
		Cluster: &admin.Snapshot{Groups: []admin.Group{
			{
				ID: "dead",
			},
			{ID: "new"},
			{ID: "returned", State: "Stable", Members: []admin.Member{{ClientID: "connector-consumer-returned-0"}}},
		}},
	}
	suspects := r.markAbsent(func(name string, t *connectstate.ConnectorTask) bool { return taskIn(&before, name, t.ID).IsAbsent })
	isAbsent := func(name string) bool { return r.Find(name).Tasks[0].IsAbsent }
	if got := fmt.Sprint(suspects, isAbsent("dead"), isAbsent("new"), isAbsent("returned")); got != "[new] true false false" {
		t.Error(got)
	}

	later := &admin.Snapshot{Groups: []admin.Group{{ID: "dead", Lag: 1}, {ID: "new", Lag: 2}}}
	if joined := withGroups(
		r.Cluster,
		later,
		suspects,
	); joined.Groups[0].Lag != 0 || joined.Groups[1].Lag != 2 ||
		r.Cluster.Groups[1].Lag != 0 {
		t.Errorf("%+v", joined.Groups)
	}
}

func TestALongExceptionIsShortened(t *testing.T) {
	full := strings.Repeat("é", 300)
	for trace, want := range map[string]string{full: full, full + "x": full + "..."} {
		if got := exceptionIn(trace); got != want {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

func serveSink(t *testing.T, workers ...string) (url string, lists *atomic.Int32) {
	t.Helper()
	lists = &atomic.Int32{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const format = `{"s3":{"info":{"type":"sink","config":{"consumer.override.group.id":"billing"}},
			"status":{"connector":{"state":"RUNNING"},"tasks":[{"state":"RUNNING","worker_id":%q}]}}}`
		body := `["s3"]`
		if r.URL.RawQuery != "" {
			n := int(lists.Add(1))
			if n > len(workers) {
				http.Error(w, "{}", http.StatusInternalServerError)
				return
			}
			body = fmt.Sprintf(format, workers[n-1])
		}
		_, _ = io.WriteString(w, body) // the client reports a lost response
	}))
	t.Cleanup(server.Close)
	return server.URL, lists
}

func TestTheLastConnectorsAreKeptForATime(t *testing.T) {
	url, _ := serveSink(t)
	client, err := kclient.Open(kclient.Config{Connect: url})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for age, want := range map[time.Duration]int{connectorsKept - time.Minute: 1, connectorsKept: 0} {
		before := connectstate.Connect{ReadAt: time.Now().Add(-age), Connectors: []connectstate.Connector{{Name: "s3"}}}
		if got := SurveyConnectors(t.Context(), client, nil, nil, before); len(got.Connectors) != want || got.Error == "" || got.IsMixed {
			t.Errorf("after %s: %+v, want an error and %d connectors", age, got, want)
		}
	}
}

func TestOnlySinksHaveGroupsToRead(t *testing.T) {
	r := ConnectReading{Connect: connectstate.Connect{Connectors: []connectstate.Connector{
		{Name: "jdbc"},
		{Name: "s3", Group: "connect-s3"},
	}}}
	if got := r.sinkGroups(func(*connectstate.Connector) bool { return true }); len(got) != 1 || got[0] != "connect-s3" {
		t.Errorf("got %q", got)
	}
}
