package inspect

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

func dialWorkers(t *testing.T) *kclient.Client {
	t.Helper()
	const (
		runs   = `{"connector":{"state":"RUNNING","worker_id":"w"},"tasks":[{"state":"RUNNING","worker_id":"w"}]}`
		paused = `{"connector":{"state":"PAUSED","worker_id":"w"},"tasks":[{"state":"PAUSED","worker_id":"w"}]}`
		failed = `{"connector":{"state":"RUNNING","worker_id":"w"},` +
			`"tasks":[{"state":"FAILED","worker_id":"w","trace":"a.Full: x\n\tat y"}]}`
		sink   = `{"type":"sink","config":{"topics.regex":".*"}}`
		source = `{"type":"source"}`
	)
	bodies := map[string]string{
		"/connectors":    `["db","es","new","old","s3"]`,
		"/connectors/db": source, "/connectors/db/status": failed, "/connectors/db/topics": `{"db":{"topics":["users"]}}`,
		"/connectors/db/offsets": `{"offsets":[{"partition":{"table":"users"},"offset":{"id":7}}]}`,
		"/connectors/s3":         sink, "/connectors/s3/status": runs, "/connectors/es": sink, "/connectors/es/status": runs,
		"/connectors/old": sink, "/connectors/old/status": paused, "/connectors/new": source,
	}
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := strings.ReplaceAll(bodies[r.URL.Path], `"w"`, `"`+r.Host+`"`)
		_, _ = io.WriteString(w, body) // the client reports a lost response
	}))
	t.Cleanup(worker.Close)
	closed := httptest.NewServer(nil)
	closed.Close()
	client, err := kclient.Open(kclient.Config{Connect: closed.URL + "," + worker.URL})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

var workerAddress = regexp.MustCompile(`127\.0\.0\.1:\d+`)

func TestConnectorsHaveTheVerdictsOfTheirGroups(t *testing.T) {
	g := admin.Group{ID: "connect-s3", State: "Stable", Lag: 6, Members: []admin.Member{{ID: "m", ClientID: "connector-consumer-s3-0"}}}
	for _, at := range []admin.TopicPartition{{Topic: "a"}, {Topic: "a", Partition: 3}, {Topic: "b"}} {
		g.Partitions = append(g.Partitions, admin.GroupLag{Topic: at.Topic, Partition: at.Partition, Member: "m", End: 2, Lag: 2})
	}
	cluster, client := &admin.Snapshot{Groups: []admin.Group{g}}, dialWorkers(t)
	read := func(p Page) (*List, string) {
		t.Helper()
		list, err := p.Read(t.Context(), client)
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		for _, row := range list.Rows {
			for _, cell := range row.Cells {
				text.WriteString(cell.Text + "|")
			}
			text.WriteString("\n")
		}
		return list, workerAddress.ReplaceAllString(text.String(), "w")
	}

	list, got := read(Connectors{IsBrief: true, Cluster: cluster})
	if got != `db|source|task failed|0 of 1|-|Full: x|
es|sink|running|1 of 1|?|not checked: group connect-es is missing or cannot be read|
new|source|starting|-|-||
old|sink|paused|-|?||
s3|sink|running|1 of 1|6||
` {
		t.Error(got)
	}
	if list.Remark != "workers answering: 1 of 2" || len(list.Notes) != 1 || len(list.Omissions) != 0 {
		t.Errorf("%q, %q, %v", list.Remark, list.Notes, list.Omissions)
	}

	for name, want := range map[string]string{
		"s3": "s3|sink|RUNNING|1 of 1 running|w||running|6|\n" +
			"[{topics a, b 0} {task 0 RUNNING on w, reads a/0,3 b/0, lag 6 0}]topics.regex=.*",
		"db": "db|source|RUNNING|0 of 1 running|w|Full: x|task failed|-|\n" +
			"[{topics users 0} {task 0 FAILED on w: Full: x 0}]\nTask 0 failed:\na.Full: x\n  at y",
		"new": "new|source|?|none|||starting|-|\n[{topics  0}]",
	} {
		list, got := read(Connectors{Only: name, Cluster: cluster})
		if got += workerAddress.ReplaceAllString(fmt.Sprint(list.Rows[0].Facts[2:]), "w") + list.Rows[0].Text; got != want {
			t.Errorf("%q\nwant %q", got, want)
		}
	}

	list, _ = read(Connectors{})
	if !strings.Contains(fmt.Sprint(list.Notes), "The groups of the sinks were not checked: no broker") || len(list.Omissions) != 2 {
		t.Errorf("without brokers: %q, %v", list.Notes, list.Omissions)
	}
	if _, got := read(ConnectorOffsets{Name: "db"}); got != "table=users|id=7|\n" {
		t.Error(got)
	}
	if list, _ := read(ConnectorProgress{Name: "db"}); fmt.Sprint(list.Rows[0].Value) != "{[users] [{table=users id=7}] <nil>}" {
		t.Error(list.Rows[0].Value)
	}
}
