package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/cluster"
	"kdrill/cluster/serve"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
)

// served is a running "kdrill serve".
type served struct {
	*stage.Cluster
	serve.Ready
	command *exec.Cmd
	input   io.Closer
}

func startServe(t *testing.T, args ...string) served {
	t.Helper()
	s := served{Cluster: prepare(t), command: exec.Command("kdrill", append([]string{"serve", "--timeout", "5m"}, args...)...)}
	s.command.Env, s.command.Stderr = s.Env, t.Output()
	s.input, _ = s.command.StdinPipe()
	out, _ := s.command.StdoutPipe()
	if err := s.command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.input.Close(); _ = s.command.Wait() })
	line, _ := bufio.NewReader(out).ReadBytes('\n')
	if err := json.Unmarshal(line, &s.Ready); err != nil || s.Format != 1 {
		t.Fatalf("kdrill serve printed %q: %v", line, err)
	}
	return s
}

// call sends a request, and returns the status and the body of the response.
func (s served) call(request, body string) string {
	s.T.Helper()
	method, path, _ := strings.Cut(request, " ")
	q, _ := http.NewRequestWithContext(s.T.Context(), method, s.API+path, strings.NewReader(body))
	q.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(q)
	if err != nil {
		s.T.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

// expect repeats a request until the response contains a text. On a busy machine, nodes fail over without a fault.
func (s served) expect(request, body, want string) {
	s.T.Helper()
	last := ""
	eventually(s.T, request+" returns "+want, func() bool {
		got := s.call(request, body)
		if got != last {
			s.T.Log(request, got)
		}
		last = got
		return strings.Contains(got, want)
	})
}

func (s served) awaitRemoval() {
	s.T.Helper()
	dir := filepath.Join(s.State, s.Ready.Cluster)
	eventually(s.T, "the cluster is removed", func() bool {
		_, err := os.Stat(s.State)
		return err != nil && len(cluster.Processes(dir)) == 0
	})
}

func TestServeEndsWithItsInput(t *testing.T) {
	t.Parallel()
	s := startServe(t, "--brokers", "1")
	s.expect("POST /v1/topics", `{"name":"orders","partitions":2}`, `200 {"created":`)
	s.expect("POST /v1/topics", `{"name":"orders"}`, `200 {"created":false`)
	s.expect("POST /v1/topics", `{"name":"orders","partitions":3}`, "409 {\"error\":\"topic orders already exists with other configs")
	s.expect("POST /v1/topics", `{"title":"orders"}`, "400 ")
	s.expect("POST /v1/nodes/kill", `{"args":["broker-9"]}`, `400 {"error":"cluster `+s.Ready.Cluster+` has no node`)
	s.expect("POST /v1/nodes/kill", `{}`, "name at least one node")
	s.expect("POST /v1/nodes/melt", `{}`, "404 ")
	s.expect("GET /v1/health?wait=soon", "", "400 ")
	s.expect("POST /v1/faults", `{"args":["produce","--error","NOT_ENOUGH_REPLICAS"]}`, "200 ")
	s.expect("GET /v1/faults", "", "NOT_ENOUGH_REPLICAS")
	s.expect("GET /v1/report", "", "kdrill fail produce --error NOT_ENOUGH_REPLICAS: hit no request")
	s.expect("POST /v1/heal", "", "200 ")
	s.expect("GET /v1/hits", "", `200 {"hits":[0]}`)
	s.expect("POST /v1/warnings", "", "NOT_ENOUGH_REPLICAS: hit no request")
	s.expect("POST /v1/warnings", "", `200 {"warnings":[]}`)
	s.expect(fmt.Sprint("GET /v1/report?since_ms=", time.Now().UnixMilli()+1), "", "the test caused no faults")
	program, _ := exec.LookPath("kdrill")
	original, _ := os.Stat(program)
	if used, err := os.Stat(cluster.ProgramPath(filepath.Join(s.State, s.Ready.Cluster))); err != nil || !os.SameFile(original, used) {
		t.Errorf("the cluster has a copy of the program: %v", err)
	}
	s.input.Close()
	if err := s.command.Wait(); err != nil {
		t.Error(err)
	}
	s.awaitRemoval()
}

func TestServeKeepsSchemasThroughFaults(t *testing.T) {
	need.Long(t, "a failover")
	t.Parallel()
	s := startServe(t)
	client, err := sr.NewClient(sr.URLs(s.Registry))
	if err != nil {
		t.Fatal(err)
	}
	register := func(subject, schema string, want int) {
		t.Helper()
		eventually(t, "the registry stores "+schema, func() bool {
			stored, err := client.CreateSchema(t.Context(), subject, sr.Schema{Schema: schema})
			if err == nil && stored.ID != want {
				t.Fatalf("%s has the id %d, want %d", schema, stored.ID, want)
			}
			return err == nil
		})
	}
	register("a", `"int"`, 1)
	s.expect("GET /v1/health?wait=1m", "", `200 {"level":"healthy"`)
	s.expect("POST /v1/nodes/kill", `{"args":["leader:_schemas/0"]}`, `200 {"nodes":["broker-`)
	s.expect("GET /v1/health?wait=1ms", "", "504 ")
	s.expect("POST /v1/nodes/kill", `{"args":["registry-1"]}`, "200 ")
	s.expect("POST /v1/heal", "", "200 ")
	register("b", `"string"`, 2)
	register("c", `"int"`, 1)
	s.expect("GET /v1/report", "", "kdrill kill leader:_schemas/0: broker-")
	if err := s.command.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.awaitRemoval()
}

func TestServeCleansItsCluster(t *testing.T) {
	need.Long(t, "a consumer that is killed")
	t.Parallel()
	s := startServe(t, "--brokers", "1")
	registry, err := sr.NewClient(sr.URLs(s.Registry))
	if err != nil {
		t.Fatal(err)
	}
	register := func(subject string, schema sr.Schema) {
		eventually(t, "the registry stores "+subject, func() bool {
			_, err := registry.CreateSchema(t.Context(), subject, schema)
			return err == nil
		})
	}
	register("a-line", sr.Schema{Schema: `{"type":"record","name":"Line","fields":[]}`})
	register("b-order", sr.Schema{
		Schema:     `{"type":"record","name":"Order","fields":[{"name":"line","type":"Line"}]}`,
		References: []sr.SchemaReference{{Name: "Line", Subject: "a-line", Version: 1}},
	})
	registry.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatNone})
	s.expect("POST /v1/topics", `{"name":"orders","partitions":2}`, "200 ")
	list := func(what string) string {
		command := exec.Command("kdrill", what, "--cluster", s.Ready.Cluster, "--output", "json")
		command.Env = s.Env
		out, _ := command.CombinedOutput()
		return string(out)
	}
	consumer := exec.CommandContext(t.Context(), need.Program(t, "kcat", "kcat"), "-b", s.Bootstrap, "-G", "billing", "orders")
	if err := consumer.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the consumer has joined", func() bool { return strings.Contains(list("groups"), "Stable") })
	_ = consumer.Process.Kill() // its session stays
	_ = consumer.Wait()

	s.expect("POST /v1/clean", "", `200 {"active_groups":[]}`)
	if left := list("groups") + list("topics"); strings.Contains(left, "billing") || strings.Contains(left, "orders") {
		t.Errorf("the cluster still has %s", left)
	}
	if subjects, err := registry.Subjects(sr.WithParams(t.Context(), sr.ShowDeleted)); err != nil || len(subjects) > 0 {
		t.Errorf("the registry still has %v: %v", subjects, err)
	}
	if result := registry.Compatibility(t.Context())[0]; result.Level != sr.CompatBackward {
		t.Errorf("the level of compatibility is %+v", result)
	}
}
