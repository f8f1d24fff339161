package compare

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/verdict"
	"kdrill/cluster/testkit/stage"
)

// sinks is a Connect cluster of two workers, whose sinks each copy the topic lines to a file.
type sinks struct {
	*local
	dir     string
	urls    []string // the leader first
	second  *os.Process
	names   []string
	records int
}

func startSinks(t *testing.T) *sinks {
	t.Helper()
	s := &sinks{local: &local{stage.New(t)}, dir: t.TempDir()}
	s.Run("up", "--brokers", "1", "--coordinators", "1", "--timing", "apache")
	s.Run("topic", "create", "lines", "--partitions", "1", "--replication-factor", "1")
	// The delay of a reassignment outlasts the test. Only the sessions of the sinks are short, so that a paused worker stays a member.
	settings := []string{
		"scheduled.rebalance.max.delay.ms=3600000", "offset.flush.interval.ms=1000", "plugin.discovery=service_load",
		"consumer.session.timeout.ms=10000", "session.timeout.ms=30000",
	}
	for range 2 {
		url, process := s.startWorker(t.TempDir(), settings...)
		eventually(t, "the worker has joined", func() bool { return strings.Contains(getText(t, url+"/health"), `"healthy"`) })
		s.urls, s.second = append(s.urls, url), process
	}
	return s
}

// run runs a command, whose output must not have a password.
func (s *sinks) run(args ...string) string {
	s.T.Helper()
	out, problems, err := s.Try(append(args, "--connect", strings.Join(s.urls, ","))...)
	reportsTrouble := args[0] == "status" // its findings are compared instead
	mustFail := args[0] == "connector" && strings.Contains(out, "task 0 is FAILED")
	if !reportsTrouble && (err != nil) != mustFail {
		s.T.Fatalf("%v ends with %v: %s%s", args, err, out, problems)
	}
	if strings.Contains(out, "secret-") {
		s.T.Errorf("%v prints a password: %s", args, out)
	}
	return out
}

func (s *sinks) expect(want string, args ...string) {
	s.T.Helper()
	if got := s.run(args...); !strings.Contains(got, want) {
		s.T.Fatalf("%v prints %s, want %s", args, got, want)
	}
}

func (s *sinks) file(name string) string { return filepath.Join(s.dir, name+".txt") }

func (s *sinks) create(name string) {
	s.T.Helper()
	path := filepath.Join(s.dir, name+".json")
	const format = `{"name":%q,"connector.class":"FileStreamSink","topics":"lines","db.password":"secret-one","file":%q}`
	if err := os.WriteFile(path, fmt.Appendf(nil, format, name, s.file(name)), 0o600); err != nil {
		s.T.Fatal(err)
	}
	s.expect("is RUNNING with 1 task", "connector", "apply", path)
	s.names = append(s.names, name)
}

func (s *sinks) list() (all []inspect.Connector) {
	s.T.Helper()
	if err := json.Unmarshal([]byte(s.run("connectors", "-o", "json")), &all); err != nil {
		s.T.Fatal(err)
	}
	return all
}

// createOrphan creates sinks until one has its task on the second worker, and its connector on the first.
func (s *sinks) createOrphan() string {
	s.T.Helper()
	s.create("spacer") // without a task, it shifts the places of later connectors against those of their tasks
	s.expect("is STOPPED", "connector", "stop", "spacer")
	for i := range 4 {
		s.create(fmt.Sprint("sink-", i))
		for _, c := range s.list() {
			if len(c.Connector.Tasks) > 0 && s.isOnSecond(c.Connector.Tasks[0].Worker) != s.isOnSecond(c.Worker) &&
				!s.isOnSecond(c.Worker) {
				return c.Name
			}
		}
	}
	s.T.Fatalf("no sink is spread over both workers: %+v", s.list())
	return ""
}

func (s *sinks) isOnSecond(worker string) bool { return s.urls[1] == "http://"+worker }

// compare waits for the verdict of one sink, and writes a record. Exactly the sinks that kdrill calls running must copy it.
func (s *sinks) compare(name string, want verdict.ConnectorState) {
	s.T.Helper()
	var all []inspect.Connector
	eventually(s.T, name+" is "+string(want), func() bool {
		all = s.list()
		isChanging := func(c inspect.Connector) bool {
			state := c.Verdict.State
			return c.Name == name && state != want || state == verdict.ConnectorStarting || state == verdict.ConnectorUnconfirmed
		}
		return !slices.ContainsFunc(all, isChanging)
	})

	s.records++
	record := fmt.Sprintf("record-%d\n", s.records)
	produce := exec.CommandContext(s.T.Context(), "kdrill", "produce", "lines")
	produce.Env, produce.Stdin = s.Env, strings.NewReader(record)
	if out, err := produce.CombinedOutput(); err != nil {
		s.T.Fatalf("produce: %v\n%s", err, out)
	}
	hasCopied := func(c inspect.Connector) bool {
		text, _ := os.ReadFile(s.file(c.Name)) // a missing file has no record
		return strings.Contains(string(text), record)
	}
	eventually(s.T, "the running sinks copy and commit "+record, func() bool {
		all = s.list()
		isLate := func(c inspect.Connector) bool {
			return c.Verdict.State == verdict.ConnectorRunning && (!hasCopied(c) || c.Lag != 0)
		}
		return !slices.ContainsFunc(all, isLate)
	})
	for _, c := range all {
		if isRunning := c.Verdict.State == verdict.ConnectorRunning; hasCopied(c) != isRunning || c.Name == name &&
			c.Verdict.State != want {
			s.T.Errorf("%s is %s, and has copied the record: %t", c.Name, c.Verdict, hasCopied(c))
		}
	}
}

// findings returns the kinds of the findings about a sink and its group.
func (s *sinks) findings(name string) (kinds []admin.FindingKind) {
	s.T.Helper()
	var status struct{ Findings []admin.Finding }
	if err := json.Unmarshal([]byte(s.run("status", "-o", "json")), &status); err != nil {
		s.T.Fatal(err)
	}
	for _, f := range status.Findings {
		if strings.TrimPrefix(f.Subject, connectstate.SinkGroupPrefix) == name {
			kinds = append(kinds, f.Kind)
		}
	}
	return kinds
}

func (s *sinks) expectFindings(name string, want ...admin.FindingKind) {
	s.T.Helper()
	if got := s.findings(name); !slices.Equal(got, want) {
		s.T.Errorf("%s has the findings %v, want %v", name, got, want)
	}
}

func (s *sinks) signalSecond(signal syscall.Signal) {
	s.T.Helper()
	if err := s.second.Signal(signal); err != nil {
		s.T.Fatal(err)
	}
}

func TestVerdictsAgreeWithWhatSinksWrite(t *testing.T) {
	t.Parallel()
	s := startSinks(t)
	s.create("witness")
	sink := s.createOrphan()
	s.compare(sink, verdict.ConnectorRunning)

	t.Log("the sink is paused")
	s.expect("is PAUSED", "connector", "pause", sink)
	s.compare(sink, verdict.ConnectorPaused)
	s.expectFindings(sink)
	s.expect("is RUNNING with 1 task", "connector", "resume", sink)
	s.compare(sink, verdict.ConnectorRunning)

	t.Log("a change breaks it, and another one repairs it")
	broken := "file=" + filepath.Join(s.dir, "missing", "secret-two")
	s.expect("task 0 is FAILED", "connector", "alter", sink, "--config", broken, "--config", "db.password=secret-two")
	s.compare(sink, verdict.ConnectorTaskFailed)
	s.expectFindings(sink, admin.Failed)
	s.expect("is RUNNING with 1 task", "connector", "alter", sink, "--config", "file="+s.file(sink), "--config", "db.password=secret-three")
	s.compare(sink, verdict.ConnectorRunning)
	s.expectFindings(sink)

	t.Log("a wrong converter fails only on the first record")
	s.expect("is STOPPED", "connector", "stop", sink)
	s.compare(sink, verdict.ConnectorStopped)
	s.run("connector", "alter", sink, "--config", "value.converter=org.apache.kafka.connect.json.JsonConverter")
	s.expect("task 0 is FAILED", "connector", "resume", sink)
	if out := s.run("connector", "restart", sink, "--tasks"); !strings.Contains(out, "task 0 is FAILED") {
		t.Errorf("the restart prints %s", out)
	}
	s.expect("is RUNNING with 1 task", "connector", "alter", sink, "--delete-config", "value.converter")
	s.compare(sink, verdict.ConnectorRunning)

	t.Log("its worker hangs, and is named first")
	slices.Reverse(s.urls)
	s.signalSecond(syscall.SIGSTOP)
	s.compare(sink, verdict.ConnectorNotReading)
	s.signalSecond(syscall.SIGCONT)
	slices.Reverse(s.urls)
	s.compare(sink, verdict.ConnectorRunning)

	t.Log("its worker dies, and only the other one is named")
	s.signalSecond(syscall.SIGKILL)
	s.urls = s.urls[:1]
	s.compare(sink, verdict.ConnectorNotReading)
	s.expectFindings(sink, admin.Idle)
	s.expect("kdrill --connect "+s.urls[0]+" connector stop "+sink, "status")

	t.Log("the advice moves its task, and a reset copies all records again")
	s.expect("is STOPPED", "connector", "stop", sink)
	s.expect("lines/0", "connector", "offsets", sink)
	s.expect("are reset", "connector", "reset", sink)
	s.expect("is RUNNING with 1 task", "connector", "resume", sink)
	s.compare(sink, verdict.ConnectorRunning)
	if text, err := os.ReadFile(s.file(sink)); err != nil || strings.Count(string(text), "record-1\n") != 2 {
		t.Errorf("after the reset, it has written %q, %v", text, err)
	}
}
