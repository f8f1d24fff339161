package e2e

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
)

// BenchmarkUp measures the start of a cluster with three ZooKeeper nodes and three brokers: the time until all of them
// serve, and the memory of the six processes.
//
//	go test ./cmd/e2e -run '^$' -bench Up -benchtime 5x
func BenchmarkUp(b *testing.B) {
	var rss int64
	for b.Loop() {
		c := startLocal(b)
		b.StopTimer()
		rss = 0
		for _, n := range c.Status().Nodes {
			rss += n.RSS
		}
		c.Run("down", "--purge", "--yes")
		b.StartTimer()
	}
	b.ReportMetric(b.Elapsed().Seconds()/float64(b.N), "s/ready")
	b.ReportMetric(float64(rss)/1e6, "MB-rss")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkFailover repeatedly kills the leader of a partition. From the timeline, it reports the time from the kill to
// the end of the session, from there until all partitions have a leader again, and from the change of a znode until a
// client receives the event.
//
//	go test ./cmd/e2e -run '^$' -bench Failover -benchtime 5x
func BenchmarkFailover(b *testing.B) {
	c := startLocal(b)
	c.Run("topic", "create", "orders", "--partitions", "30", "--replication-factor", "3")
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Status().Bootstrap...))
	if err != nil {
		b.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	events := c.follow(b)

	var session, led, seen []time.Duration
	for b.Loop() {
		detail, err := admin.ListTopics(b.Context(), "orders")
		if err != nil {
			b.Fatal(err)
		}
		victim := detail["orders"].Partitions[0].Leader
		moves := 0
		for _, p := range detail["orders"].Partitions {
			if p.Leader == victim {
				moves++
			}
		}
		name := fmt.Sprintf("broker-%d", victim)
		killed := time.Now()
		c.Run("kill", name, "--yes")
		var ended, last time.Time
		for moves > 0 || ended.IsZero() {
			e := <-events
			switch {
			case e.Kind() == "session" && e.Subject == name:
				ended = e.At
			case e.Kind() == "leader" && strings.HasPrefix(e.Subject, "orders/") && e.Words().Old == name:
				moves--
				last = e.At
				seen = append(seen, e.seen.Sub(e.At))
			}
		}
		session, led = append(session, ended.Sub(killed)), append(led, last.Sub(ended))
		c.Run("restart", name, "--yes")
		eventually(b, "all replicas are in sync", func() bool { return inSync(b.Context(), admin, "orders", 30, 3) })
		eventually(b, "the preferred leaders can be elected", func() bool { // a broker may still report the state before the fault
			_, _, err := c.Try("elect")
			return err == nil
		})
		eventually(b, "the preferred leaders lead", func() bool { return preferred(b, admin, "orders") })
	}
	b.ReportMetric(slices.Max(session).Seconds()*1e3, "max-ms-to-session-end")
	b.ReportMetric(slices.Max(led).Seconds()*1e3, "max-ms-session-end-to-all-led")
	b.ReportMetric(slices.Max(seen).Seconds()*1e3, "max-ms-znode-to-event")
	b.ReportMetric(0, "ns/op")
}

func preferred(b *testing.B, admin *kadm.Client, topic string) bool {
	topics, err := admin.ListTopics(b.Context(), topic)
	if err != nil {
		return false
	}
	for _, p := range topics[topic].Partitions {
		if p.Leader != p.Replicas[0] {
			return false
		}
	}
	return true
}

type seenEvent struct {
	admin.Event
	seen time.Time
}

// follow runs "kdrill events -f" and returns each event with the time at which it arrived.
func (c *localCluster) follow(b *testing.B) <-chan seenEvent {
	b.Helper()
	command := exec.CommandContext(b.Context(), "kdrill", "events", "-f", "--output", "json")
	command.Env = c.Env
	out, err := command.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := command.Start(); err != nil {
		b.Fatal(err)
	}
	events := make(chan seenEvent, 1<<16)
	go func() {
		defer close(events)
		for scan := bufio.NewScanner(out); scan.Scan(); {
			e := seenEvent{seen: time.Now()}
			if json.Unmarshal(scan.Bytes(), &e.Event) == nil {
				events <- e
			}
		}
		_ = command.Wait()
	}()
	return events
}

// BenchmarkFirstRow measures the time from the start of a console to the first topic on screen, with 1,000 topics of
// three partitions while one of three brokers hangs.
//
//	go test ./cmd/e2e -run '^$' -bench FirstRow -benchtime 5x
func BenchmarkFirstRow(b *testing.B) {
	c := startLocal(b)
	createMany(b, c.Status().Bootstrap, 1000, 3, 3)
	c.Run("pause", "broker-1", "--yes")
	for b.Loop() {
		shown := c.openConsole(b, "--command", "topics")
		shown.await(b, "many-0")
		b.StopTimer()
		shown.end(b)
		b.StartTimer()
	}
	b.ReportMetric(b.Elapsed().Seconds()*1e3/float64(b.N), "ms/first-row")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkConsole measures the cost of a console with 5,000 topics of six partitions: processor time and bytes sent to
// the terminal while nothing happens, memory, and the time from a key to the screen. With ZooKeeper, a console is
// notified of every change. Without it, the console has to ask the brokers.
//
//	go test ./cmd/e2e -run '^$' -bench Console -benchtime 1x
func BenchmarkConsole(b *testing.B) {
	c := startLocal(b)
	bootstrap := c.Status().Bootstrap
	createMany(b, bootstrap, 5000, 6, 1) // one replica, because the cost of replication is not measured here
	b.Run("ZooKeeper", func(b *testing.B) { c.openConsole(b, "--command", "topics").costs(b) })
	b.Run("BrokersOnly", func(b *testing.B) {
		c.openConsole(b, "--bootstrap-server", strings.Join(bootstrap, ","), "--command", "topics").costs(b)
	})
}

// BenchmarkManyGroups is [BenchmarkConsole] with 1,000 groups, each with offsets in six partitions.
//
//	go test ./cmd/e2e -run '^$' -bench ManyGroups -benchtime 1x -timeout 30m
func BenchmarkManyGroups(b *testing.B) {
	c := startLocal(b)
	bootstrap := c.Status().Bootstrap
	createMany(b, bootstrap, 5000, 6, 1)
	commitMany(b, bootstrap, 1000)
	for _, screen := range []string{"topics", "overview"} {
		b.Run(screen, func(b *testing.B) { c.openConsole(b, "--command", screen).costs(b) })
	}
}

// commitMany creates groups with offsets in every fifth topic of [createMany].
func commitMany(b *testing.B, bootstrap []string, groups int) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap...))
	if err != nil {
		b.Fatal(err)
	}
	defer client.Close()
	for i := range groups {
		var offsets kadm.Offsets
		for p := range int32(6) {
			offsets.AddOffset(fmt.Sprintf("many-%04d", 5*i), p, 0, -1)
		}
		eventually(b, "the group coordinator knows the new topic", func() bool {
			err = kadm.NewClient(client).CommitAllOffsets(b.Context(), fmt.Sprintf("many-%04d", i), offsets)
			return !kerr.IsRetriable(err)
		})
		if err != nil {
			b.Fatal(err)
		}
	}
}

func (t *consoleSession) costs(b *testing.B) {
	t.await(b, "many-0")
	<-time.After(2 * time.Minute) // until the console has read everything several times, and knows the rates
	const watched = time.Minute   // some requests are sent every 30 s
	for b.Loop() {
		bytes, used := t.read.Load(), t.cpu(b)
		<-time.After(watched)
		b.ReportMetric(float64(t.read.Load()-bytes)/watched.Seconds(), "idle-B/s")
		b.ReportMetric((t.cpu(b)-used).Seconds()/watched.Seconds()*100, "idle-%cpu")
		b.ReportMetric(t.rss(b)/1e6, "MB-rss")
	}
	const keys = 200
	waited := make([]time.Duration, keys)
	used := t.cpu(b)
	for i := range waited {
		waited[i] = t.timeKey(b, []string{"j", "k"}[i%2])                        // at the end of a short list, j would change nothing
		<-time.After(20*time.Millisecond + time.Duration(i)*time.Millisecond/10) // out of step with the frames
	}
	b.ReportMetric((t.cpu(b)-used).Seconds()*1e3/keys, "ms-cpu/key")
	slices.Sort(waited)
	b.ReportMetric(waited[keys/2].Seconds()*1e3, "ms-key-to-screen-p50")
	b.ReportMetric(waited[keys*9/10].Seconds()*1e3, "ms-key-to-screen-p90")
	b.ReportMetric(waited[keys-1].Seconds()*1e3, "ms-key-to-screen-max")
	b.ReportMetric(0, "ns/op")
	t.end(b)
}

// timeKey returns the time from a key to the next output, or a second without any.
func (t *consoleSession) timeKey(b *testing.B, key string) time.Duration {
	before := t.read.Load()
	at := time.Now()
	t.press(b, key)
	for t.read.Load() == before && time.Since(at) < time.Second {
		<-time.After(100 * time.Microsecond)
	}
	return time.Since(at)
}

func createMany(b testing.TB, bootstrap []string, topics int, partitions int32, factor int16) {
	b.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap...))
	if err != nil {
		b.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	admin.SetTimeoutMillis(60_000)
	names := make([]string, topics)
	for i := range names {
		names[i] = fmt.Sprintf("many-%04d", i)
	}
	for chunk := range slices.Chunk(names, 250) {
		created, err := admin.CreateTopics(b.Context(), partitions, factor, nil, chunk...)
		if err != nil {
			b.Fatal(err)
		}
		for _, t := range created {
			if t.Err != nil {
				b.Fatalf("%s: %v %s", t.Topic, t.Err, t.ErrMessage)
			}
		}
	}
}

// consoleSession is a console in a pseudo-terminal of 120x40.
type consoleSession struct {
	command *exec.Cmd
	file    *os.File
	read    atomic.Int64
	mu      sync.Mutex
	text    []byte
	closed  chan struct{}
}

func (c *localCluster) openConsole(b *testing.B, args ...string) *consoleSession {
	b.Helper()
	return c.openConsoleOf(b, "kdrill", args...)
}

func (c *localCluster) openConsoleOf(b *testing.B, program string, args ...string) *consoleSession {
	b.Helper()
	return startConsole(b, c.Env, program, args...)
}

func startConsole(b *testing.B, env []string, program string, args ...string) *consoleSession {
	b.Helper()
	command := exec.Command(program, args...)
	command.Env = append(slices.Clone(env), "TERM=xterm-256color")
	file, err := pty.StartWithSize(command, &pty.Winsize{Rows: 40, Cols: 120})
	if err != nil {
		b.Fatal(err)
	}
	t := &consoleSession{command: command, file: file, closed: make(chan struct{})}
	go func() {
		defer close(t.closed)
		buffer := make([]byte, 64<<10)
		for {
			n, err := file.Read(buffer)
			t.mu.Lock()
			t.text = append(t.text, buffer[:n]...)
			t.mu.Unlock()
			t.read.Add(int64(n))
			if err != nil {
				return
			}
		}
	}()
	return t
}

// await waits for text in the terminal's output. If a text replaces another one, only its start may arrive in one
// piece.
func (t *consoleSession) await(b *testing.B, text string) {
	b.Helper()
	deadline := time.Now().Add(time.Minute)
	for !t.shows(text) {
		if time.Now().After(deadline) {
			b.Fatalf("the console does not show %q:\n%q", text, t.text)
		}
		<-time.After(time.Millisecond)
	}
}

func (t *consoleSession) shows(text string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return bytes.Contains(t.text, []byte(text))
}

func (t *consoleSession) press(b *testing.B, keys string) {
	b.Helper()
	if _, err := t.file.WriteString(keys); err != nil {
		b.Fatal(err)
	}
}

func (t *consoleSession) end(b *testing.B) {
	b.Helper()
	// Send SIGTERM, because ctrl+c first asks while a fault is open.
	if err := t.command.Process.Signal(syscall.SIGTERM); err != nil {
		b.Fatal(err)
	}
	<-t.closed
	_ = t.command.Wait()
	t.file.Close()
}

// readStat reads a field of /proc/PID/stat. The fields are numbered as in proc(5).
func readStat(b *testing.B, pid, field int) float64 {
	b.Helper()
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		b.Skip("processor time and memory of the console are read from /proc")
	}
	fields := strings.Fields(string(data[bytes.LastIndexByte(data, ')')+1:]))
	value, err := strconv.ParseFloat(fields[field-3], 64)
	if err != nil {
		b.Fatal(err)
	}
	return value
}

func (t *consoleSession) cpu(b *testing.B) time.Duration { return readCPU(b, t.command.Process.Pid) }

func readCPU(b *testing.B, pid int) time.Duration {
	ticks := readStat(b, pid, 14) + readStat(b, pid, 15)
	return time.Duration(ticks * float64(time.Second) / 100)
}

func (t *consoleSession) rss(b *testing.B) float64 {
	return readStat(b, t.command.Process.Pid, 24) * float64(os.Getpagesize())
}
