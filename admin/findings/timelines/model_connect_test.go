package timelines

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
)

const workerAddress = host + ":8083"

// connector is a sink of Kafka Connect.
type connector struct {
	state string
	tasks []string
}

func (c *connector) settings(s settings) configs {
	s.text("state", &c.state, "such as PAUSED")
	s.list("tasks", &c.tasks, "their states")
	return nil
}

func (m *model) serveWorker(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	req, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return
	}
	body, err := json.Marshal(m.listConnectors(req))
	if err != nil {
		m.t.Error(err)
	}
	_, _ = fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
}

func (m *model) listConnectors(req *http.Request) any {
	type fields = map[string]any
	m.mu.Lock()
	defer m.mu.Unlock()
	if req.URL.Path != "/connectors" {
		return nil
	}
	if req.URL.RawQuery == "" {
		return slices.Collect(maps.Keys(m.connectors))
	}
	all := fields{}
	for name, c := range m.connectors {
		var tasks []fields
		for id, state := range c.tasks {
			tasks = append(tasks, fields{"id": id, "state": state, "worker_id": workerAddress})
			if state == "FAILED" {
				tasks[id]["trace"] = "java.nio.file.NoSuchFileException: /archive"
			}
		}
		status := fields{"connector": fields{"state": c.state, "worker_id": workerAddress}, "tasks": tasks}
		all[name] = fields{"status": status, "info": fields{"type": "sink"}}
	}
	return all
}
