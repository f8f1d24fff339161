package e2e

import (
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/parallel"
)

// dialogue is a command on a terminal.
type dialogue struct {
	t       *testing.T
	tty     *os.File
	command *exec.Cmd
	unread  string
}

func (c *localCluster) startDialogue(t *testing.T, line string) *dialogue {
	t.Helper()
	d := &dialogue{t: t, command: exec.CommandContext(t.Context(), "kdrill", strings.Fields(line)...)}
	d.command.Env = c.Env
	var err error
	if d.tty, err = pty.Start(d.command); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = d.tty.Close()
		_ = d.command.Wait() // the output shows the result
	})
	return d
}

// await reads the output until it has shown the texts in this order.
func (d *dialogue) await(texts ...string) {
	d.t.Helper()
	timeout := time.AfterFunc(ample, func() { _ = d.command.Process.Kill() })
	defer timeout.Stop()
	buffer := make([]byte, 4096)
	for _, text := range texts {
		for !strings.Contains(d.unread, text) {
			n, err := d.tty.Read(buffer)
			if err != nil {
				d.t.Fatalf("%v does not print %q:\n%s", d.command.Args, text, d.unread)
			}
			d.unread += string(buffer[:n])
		}
		_, d.unread, _ = strings.Cut(d.unread, text)
	}
}

func (d *dialogue) answer(line string) {
	d.t.Helper()
	if _, err := io.WriteString(d.tty, line+"\n"); err != nil {
		d.t.Fatal(err)
	}
}

func TestChangesDoWhatWasConfirmed(t *testing.T) {
	parallel.InShortRun(t)
	c := startLocal(t, "--brokers", "1", "--coordinators", "1")
	c.Env = append(c.Env, "XDG_CONFIG_HOME="+t.TempDir())
	c.Run("topic", "create", "orders", "--partitions", "1")
	bootstrap := c.Status().Bootstrap[0]
	const changed = "The cluster changed while the question was open"

	t.Run("a topic is replaced", func(t *testing.T) {
		c.Run("topic", "create", "scratch", "--partitions", "1")
		d := c.startDialogue(t, "topic delete scratch")
		d.await("1 partition with 0 records", "Type its name")
		c.Run("topic", "delete", "scratch", "--yes")
		c.Run("topic", "create", "scratch", "--partitions", "2")
		d.answer("scratch")
		d.await(changed, "scratch was deleted and created again", "2 partitions with 0 records", "Type its name")
		d.answer("scratch")
		d.await("deleted scratch")
	})
	t.Run("a config is changed", func(t *testing.T) {
		d := c.startDialogue(t, "topic alter orders --config retention.ms=1d")
		d.await("Continue?")
		c.Run("topic", "alter", "orders", "--config", "retention.ms=30d")
		d.answer("y")
		d.await(changed, "30 d", "Continue?")
		d.answer("y")
		d.await("altered orders")
	})
	t.Run("a fault would do more harm", func(t *testing.T) {
		d := c.startDialogue(t, "kill broker-1")
		d.await("[y/N]")
		c.Run("topic", "create", "late", "--partitions", "1")
		d.answer("y")
		d.await(changed, "late/0", "[y/N]")
		d.answer("n")
		d.await("nothing was changed")
	})
	t.Run("a refusal comes first", func(t *testing.T) {
		c.Run("context", "add", "live", "--bootstrap-server", bootstrap, "--production")
		for _, line := range []string{
			"user set ann", "topic delete orders", "topic truncate orders", "topic alter orders --partitions 2", "znode set /a --file -",
			"topic move orders --replication-factor 1", "client start orders --on-topic", "connector apply -", "schema register a -",
		} {
			c.startDialogue(t, "--context live "+line).await("cluster live is read-only") // a prompt would wait for ever
		}
	})
	t.Run("--yes checks first and warns", func(t *testing.T) { changeWithoutQuestion(t, c) })
	t.Run("franz-go learns of an abort", func(t *testing.T) { abortUnderFranzGo(t, c) })
	t.Run("librdkafka learns of an abort", func(t *testing.T) { abortUnderLibrdkafka(t, c) })
}

func abortUnderFranzGo(t *testing.T, c *localCluster) {
	brokers := kgo.SeedBrokers(c.Status().Bootstrap...)
	producer, err := kgo.NewClient(brokers, kgo.TransactionalID("checkout"), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	if err := producer.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := producer.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	c.Run("transaction", "abort", "--topic", "orders", "--partition", "0", "--start-offset", "0", "--yes")
	if err := producer.EndTransaction(t.Context(), kgo.TryCommit); err == nil {
		t.Error("the producer commits without an error")
	}
}

func abortUnderLibrdkafka(t *testing.T, c *localCluster) {
	kcat := need.Program(t, "kcat", "apt install kcat")
	c.Run("topic", "create", "bills", "--partitions", "1")
	producer := exec.CommandContext(t.Context(), kcat, "-P", "-b", c.Status().Bootstrap[0], "-t", "bills", "-X", "transactional.id=billing")
	var printed strings.Builder
	producer.Stderr = &printed
	input, err := producer.StdinPipe()
	if err == nil {
		err = producer.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	_, _ = io.WriteString(input, strings.Repeat("record\n", 2000)) // kcat reads in blocks
	eventually(t, "the transaction is open", func() bool { return strings.Contains(c.Run("producers", "bills"), "open since offset 0") })
	c.Run("transaction", "abort", "--topic", "bills", "--partition", "0", "--start-offset", "0", "--yes")
	_ = input.Close() // kcat commits at the end of its input
	if err := producer.Wait(); err == nil || !strings.Contains(printed.String(), "fenced") {
		t.Errorf("kcat ends with %v:\n%s", err, &printed)
	}
}

func changeWithoutQuestion(t *testing.T, c *localCluster) {
	c.Run("topic", "create", "plain", "--partitions", "1")
	c.Run("topic", "create", "wide", "--partitions", "2")
	c.Run("topic", "create", "compacted", "--config", "cleanup.policy=compact")
	for _, step := range []struct{ acks, want string }{{"0", "1 of 1 records sent to plain"}, {"all", "written to plain/0"}} {
		d := c.startDialogue(t, "produce plain --acks "+step.acks)
		d.await("ctrl+d ends")
		d.answer("x\n\x04")
		d.await(step.want)
	}
	for _, step := range []struct{ line, want string }{
		{"topic truncate plain missing --yes", "there is no topic missing"},
		{"topic delete plain missing --yes", "there is no topic missing"},
		{"topic alter wide --config retention.ms=1h --partitions 1 --yes", "partitions cannot be removed"},
		{"group reset late --topic plain --to-offset 0 --yes", ""}, // a truncated topic would have no offset 0
		{"group reset late --shift-by -4 --yes", "plain/0 has no offset -4, so group late gets the nearest one, 0."},
		{"topic create thin --config min.insync.replicas=3", "min.insync.replicas 3 acts as 1"},
		{"topic alter thin --config max.message.bytes=0 --yes", "Brokers will reject all writes"},
	} {
		_, errText, _ := c.Try(strings.Fields(step.line)...)
		if !strings.Contains(errText, step.want) || step.want == "" && errText != "" {
			t.Errorf("%s: %q, want %q", step.line, errText, step.want)
		}
	}
	if out := c.Run("topic", "describe", "wide"); strings.Contains(out, "retention.ms") {
		t.Errorf("a part of a refused change was made:\n%s", out)
	}
}
