package compare

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
)

// startWorker starts a worker of Kafka Connect, and returns its URL and its process.
func (c *local) startWorker(folder string, more ...string) (string, *os.Process) {
	c.T.Helper()
	jars := need.Connect(c.T)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		c.T.Fatal(err)
	}
	url := "http://" + free.Addr().String()
	free.Close()
	settings := []string{
		"bootstrap.servers=" + strings.Join(c.Status().Bootstrap, ","), "listeners=" + url, "group.id=connect", "plugin.path=" + folder,
		"key.converter=org.apache.kafka.connect.storage.StringConverter", "value.converter=org.apache.kafka.connect.storage.StringConverter",
		"offset.storage.topic=connect-offsets", "config.storage.topic=connect-configs", "status.storage.topic=connect-status",
		"offset.storage.replication.factor=1", "config.storage.replication.factor=1", "status.storage.replication.factor=1",
		"offset.storage.partitions=1", "status.storage.partitions=1",
	}
	path := filepath.Join(folder, "worker.properties")
	if err := os.WriteFile(path, []byte(strings.Join(append(settings, more...), "\n")), 0o600); err != nil {
		c.T.Fatal(err)
	}
	worker := exec.CommandContext(c.T.Context(), "java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", filepath.Join(jars, "*"), "org.apache.kafka.connect.cli.ConnectDistributed", path)
	if err := worker.Start(); err != nil {
		c.T.Fatal(err)
	}
	c.T.Cleanup(func() { _ = worker.Wait() }) // the end of the context has killed it
	eventually(c.T, "the worker of Kafka Connect answers", func() bool {
		resp, err := http.Get(url + "/connectors")
		if err != nil {
			return false
		}
		resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	})
	return url, worker.Process
}

func getText(t *testing.T, url string) string {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A file is copied to another one through a topic.
func TestConnectors(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *local{
		"embedded": func(t *testing.T) *local {
			c := &local{stage.New(t)}
			c.Run("up", "--brokers", "1", "--coordinators", "1")
			return c
		},
		"apache-" + need.Kafka4: func(t *testing.T) *local {
			return startApache(t, need.Kafka4, "--engine", "apache-"+need.Kafka4, "--brokers", "1", "--coordinators", "0")
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, dir := start(t), t.TempDir()
			url, _ := c.startWorker(dir)
			in, out := filepath.Join(dir, "in.txt"), filepath.Join(dir, "out.txt")
			if err := os.WriteFile(in, []byte("one\ntwo\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			apply := func(name, class, settings string) {
				path := filepath.Join(dir, name+".json")
				text := fmt.Sprintf(`{"name":%q,"config":{"connector.class":"org.apache.kafka.connect.file.%s","tasks.max":1,"database.password":"hunter2",%s}}`, name, class, settings)
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				if out, problems, err := c.Try("connector", "apply", path, "--connect", url); (err != nil) != (name == "broken") {
					t.Fatalf("apply of %s ends with %v: %s%s", name, err, out, problems)
				}
			}
			apply("reader", "FileStreamSourceConnector", fmt.Sprintf(`"topic":"lines","file":%q`, in))
			apply("writer", "FileStreamSinkConnector", fmt.Sprintf(`"topics":"lines","file":%q`, out))
			apply("broken", "FileStreamSinkConnector", fmt.Sprintf(`"topics":"lines","file":%q`, filepath.Join(dir, "none", "out.txt")))
			eventually(t, "the lines arrive", func() bool {
				text, _ := os.ReadFile(out)
				return string(text) == "one\ntwo\n"
			})
			run := func(want string, args ...string) {
				t.Helper()
				got, problems, err := c.Try(append(args, "--connect", url)...)
				if mustFail := strings.Contains(want, "is FAILED"); (err != nil) != mustFail {
					t.Fatalf("%v ends with %v: %s%s", args, err, got, problems)
				}
				if !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
					t.Errorf("%v prints %s, want %s", args, got, want)
				}
			}
			run("Couldn't find or create file", "connectors")
			run("(hidden)", "connector", "describe", "broken")
			run("task 0 is FAILED", "connector", "restart", "broken", "--tasks", "--only-failed")
			edited := filepath.Join(dir, "edited")
			applyText := func(want, text string) {
				t.Helper()
				if err := os.WriteFile(edited, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				run(want, "connector", "apply", edited)
			}
			applyText("Connector writer is RUNNING", strings.Replace(c.Run("connector", "describe", "writer", "--connect", url, "-o", "json"), `"tasks.max"`, `"batch":"7","tasks.max"`, 1))
			if stored := getText(t, url+"/connectors/writer/config"); !strings.Contains(stored, `"database.password":"hunter2"`) || !strings.Contains(stored, `"batch":"7"`) {
				t.Errorf("the edited copy is stored as %s", stored)
			}
			applyText("Connector later is STOPPED.", `{"name":"later","initial_state":"STOPPED","config":{"connector.class":"FileStreamSink","topics":"lines"}}`)
			// Only its type shows that this setting of MirrorMaker is secret.
			applyText("Connector beat is STOPPED.", "name=beat\nconnector.class=MirrorHeartbeatConnector\ninitial_state=STOPPED\nsource.cluster.alias=a\ntarget.cluster.alias=b\nssl.truststore.certificates=hunter2\n")
			run("ssl.truststore.certificates=(hidden)", "connector", "describe", "beat")
			run("deleted.", "connector", "delete", "later", "beat")
			run("Connector reader is PAUSED with 1 task.", "connector", "pause", "reader")
			run("Connector reader is RUNNING with 1 task.", "connector", "resume", "reader")
			run("Connector reader is STOPPED.", "connector", "stop", "reader")
			run("broken and writer deleted.", "connector", "delete", "broken", "writer")
			var left []struct{ Name, State string }
			if err := json.Unmarshal([]byte(c.Run("connectors", "--connect", url, "-o", "json")), &left); err != nil || len(left) != 1 || left[0].State != "STOPPED" {
				t.Errorf("%+v %v", left, err)
			}
		})
	}
}
