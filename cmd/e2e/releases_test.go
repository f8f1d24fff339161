package e2e

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cluster"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
)

// lastRelease is the commit whose running clusters this release must take over.
const lastRelease = "3a6b4da1"

func TestTakeOverLastRelease(t *testing.T) {
	need.Long(t, "to build the last release")
	program := buildRelease(t, lastRelease)
	takeOvers := map[string]func(*testing.T, string){
		"guest": takeOverGuest, "copy": takeOverCopy, "user": takeOverUser, "faults": takeOverFaults, "demo": takeOverDemo,
	}
	for name, takeOver := range takeOvers {
		t.Run(name, func(t *testing.T) { takeOver(t, program) })
	}

	for mode, flags := range modes {
		start := func(t *testing.T) (c *stage.Cluster, running cluster.Status, before string) {
			old := oldCluster{prepare(t), t, program}
			running = old.up(flags)
			fill(t, running.Bootstrap)
			return old.Cluster, running, content(t, running.Bootstrap)
		}
		t.Run(mode+" running", func(t *testing.T) {
			c, _, before := start(t)
			healOldFault(t, c, program)
			updateNodes(t, c, before)
		})
		t.Run(mode+" without its supervisor", func(t *testing.T) {
			c, running, before := start(t)
			adoptNodes(t, c, running, before)
		})
	}
}

// updateNodes restarts the nodes of an older release. Clients must see the same data after each step.
func updateNodes(t *testing.T, c *stage.Cluster, before string) {
	c.Run("restart", "broker-1", "--set", "message.max.bytes=2000000", "--yes")
	c.Run("client", "start", "orders")
	c.Run("client", "stop")
	unchanged(t, c, before)
	const advice = "the nodes of this cluster run an older version of kdrill: kdrill restart coordinators brokers"
	if _, errText, _ := c.Try("ps"); !strings.Contains(errText, advice) {
		t.Errorf("ps prints %q", errText)
	}

	c.Run("restart", "coordinators", "brokers", "--yes")
	unchanged(t, c, before)
	if _, errText, _ := c.Try("ps"); errText != "" {
		t.Errorf("after the restart ps prints %q", errText)
	}

	c.Run("stop", "broker-2", "--yes")
	c.Run("start", "broker-2", "--empty-disk", "--yes")
	unchanged(t, c, before)
}

// adoptNodes kills the supervisor of an older release. The next one must adopt its nodes, and end them.
func adoptNodes(t *testing.T, c *stage.Cluster, running cluster.Status, before string) {
	if err := syscall.Kill(running.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	unchanged(t, c, before)
	for i, n := range c.Status().Nodes {
		if was := running.Nodes[i]; n.PID != was.PID || n.Restarts != was.Restarts {
			t.Errorf("%s was not adopted: %+v, was %+v", n.Name, n, was)
		}
	}

	if out := c.Run("down", "--purge", "--yes"); !strings.Contains(out, "is down; ") {
		t.Errorf("down: %s", out)
	}
	for _, n := range running.Nodes {
		if out, _ := exec.Command("ps", "-o", "stat=", "-p", strconv.Itoa(n.PID)).Output(); len(out) > 0 && out[0] != 'Z' {
			t.Errorf("%s still runs: %s", n.Name, out)
		}
	}
}

// healOldFault lets an older program pause a broker. This release must undo the fault by its id, as its first command.
func healOldFault(t *testing.T, c *stage.Cluster, program string) {
	t.Helper()
	runOld(t, c, program, "pause", "broker-2", "--yes")
	if out := c.Run("heal", "f1"); !strings.Contains(out, "broker-2") {
		t.Errorf("heal f1 prints %q", out)
	}
	if out := c.Run("faults"); !strings.Contains(out, "broker-2 paused") {
		t.Errorf("the fault is missing: %s", out)
	}
}

// takeOverCopy starts a copy that an older program made. A writer that names the original must stay on the copy.
func takeOverCopy(t *testing.T, program string) {
	original := startLocal(t, "--brokers", "1", "--coordinators", "1")
	original.Run("topic", "create", "orders", "--partitions", "1", "--replication-factor", "1")
	address := original.Status().Bootstrap[0]
	c := prepare(t)
	runOld(t, c, program, "up", "--like", address, "--data", "1MB")
	runOld(t, c, program, "down")
	c.Run("up", "--wait")

	drill := filepath.Join(t.TempDir(), "ours.yaml")
	text := "drill: our writer\ntopics: {orders: {partitions: 1, replication: 1}}\ncases: {calm: {do: [wait 1s]}}\n" +
		"clients: {writer: {produce: orders, bootstrap.servers: '" + address + "'}}\n"
	if err := os.WriteFile(drill, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, errText, err := c.Try("drill", "run", drill, "--yes"); err != nil || !strings.Contains(errText, "writer connects to the copy") {
		t.Errorf("the drill ends with %v, and prints %q", err, errText)
	}
	if records := original.Run("tail", "orders", "-n", "1", "-o", "json"); strings.Contains(records, "offset") {
		t.Errorf("the original has a record: %s", records)
	}
}

// choosePorts lets the next start of a cluster choose its ports, because clusters of other tests may use the old ones.
func choosePorts(t *testing.T, c *stage.Cluster) {
	t.Helper()
	path := filepath.Join(c.State, "default", "cluster.yaml")
	spec, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	spec = regexp.MustCompile(`(port|quorum|election): \d+`).ReplaceAll(spec, []byte("$1: 0"))
	if err := os.WriteFile(path, spec, 0o600); err != nil {
		t.Fatal(err)
	}
}

// runOld runs a command of an older release.
func runOld(t *testing.T, c *stage.Cluster, program string, args ...string) string {
	t.Helper()
	command := exec.Command(program, args...)
	command.Env = c.Env
	out, err := command.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		t.Fatalf("kdrill %s: %v\n%s", strings.Join(args, " "), err, failed.Stderr)
	} else if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// shared is the environment of builds in tests. It is the same for all of them, and that of .ci/run, so that they share what
// they compile.
var shared = []string{"CGO_ENABLED=0", "GOFLAGS=-trimpath -gcflags=all=-dwarf=false -ldflags=-w"}

// buildRelease builds a release from the history of the repository, or skips the test if that is missing. RELEASES is a
// folder with programs that were built before, named kdrill-COMMIT.
func buildRelease(t *testing.T, commit string) (program string) {
	t.Helper()
	if built := os.Getenv("RELEASES"); built != "" {
		return filepath.Join(built, "kdrill-"+commit)
	}
	dir := t.TempDir()
	source := filepath.Join(dir, "source.tar")
	if out, err := exec.Command("git", "-C", "../..", "archive", "--output", source, commit).CombinedOutput(); err != nil {
		t.Skipf("the history of the repository has no %s: %s", commit, out)
	}
	program = filepath.Join(dir, "kdrill")
	const quickly = `GOGC=400 go build -gcflags='kdrill/...=-N -l -dwarf=false' -ldflags=-w` // its speed does not matter
	build := exec.Command("sh", "-c", `tar -xf source.tar && `+quickly+` -o "$0" .`, program)
	build.Dir, build.Env = dir, append(os.Environ(), shared...)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	dateLike(t, program, filepath.Join(dir, "go.mod"))
	return program
}

// dateLike gives a program the date of a source file, which git archive sets to that of the commit. A build from an archive has no
// commit in it, so kdrill takes its age from the file.
func dateLike(t *testing.T, program, source string) {
	t.Helper()
	info, err := os.Stat(source)
	if err == nil {
		err = os.Chtimes(program, time.Time{}, info.ModTime())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// unchanged waits until clients see the same data as before.
func unchanged(t *testing.T, c *stage.Cluster, before string) {
	t.Helper()
	after := before
	defer func() {
		if after != before {
			t.Logf("before:\n%s\nafter:\n%s", before, after)
		}
	}()
	eventually(t, "clients see the same data as before", func() bool {
		after = content(t, c.Status().Bootstrap)
		return after == before
	})
}

// awaitBrokers waits until holds accepts the response of each seed broker. Brokers learn of a change one by one.
func awaitBrokers(t testing.TB, client *kgo.Client, what string, req kmsg.Request, holds func(kmsg.Response) bool) {
	t.Helper()
	for _, b := range client.SeedBrokers() {
		eventually(t, what, func() bool {
			resp, err := b.Request(t.Context(), req)
			return err == nil && holds(resp)
		})
	}
}

// awaitTopic waits until each seed broker knows a topic and its leaders.
func awaitTopic(t testing.TB, client *kgo.Client, name string) {
	t.Helper()
	awaitBrokers(t, client, "each broker knows "+name, kmsg.NewPtrMetadataRequest(), func(r kmsg.Response) bool {
		return slices.ContainsFunc(r.(*kmsg.MetadataResponse).Topics, func(topic kmsg.MetadataResponseTopic) bool {
			return *topic.Topic == name && len(topic.Partitions) > 0 &&
				!slices.ContainsFunc(topic.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader < 0 })
		})
	})
}

func describeAllACLs() *kmsg.DescribeACLsRequest {
	all := kmsg.NewPtrDescribeACLsRequest()
	all.ResourceType, all.ResourcePatternType = kmsg.ACLResourceTypeAny, kmsg.ACLResourcePatternTypeAny
	all.Operation, all.PermissionType = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	return all
}

func dial(t *testing.T, bootstrap []string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(bootstrap...))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// fill adds records, a group, access rules, and committed and aborted transactions to a cluster.
func fill(t *testing.T, bootstrap []string) {
	t.Helper()
	client := dial(t, bootstrap, kgo.TransactionalID("payments"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	adm := kadm.NewClient(client)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	retention := "-1"
	_, err := adm.CreateTopic(t.Context(), 2, 2, map[string]*string{"retention.ms": &retention}, "orders")
	must(err)
	for n, commit := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryCommit} {
		must(client.BeginTransaction())
		for i := range 50 {
			r := &kgo.Record{
				Topic: "orders", Partition: int32(i % 2), Timestamp: time.UnixMilli(1_767_225_600_000 + int64(i)),
				Key: fmt.Appendf(nil, "key %d", i), Value: fmt.Appendf(nil, "transaction %d, zoë %d", n, i), Headers: []kgo.RecordHeader{{Key: "n", Value: []byte{byte(n)}}},
			}
			must(client.ProduceSync(t.Context(), r).FirstErr())
		}
		must(client.EndTransaction(t.Context(), commit))
	}
	var offsets kadm.Offsets
	offsets.AddOffset("orders", 0, 17, -1)
	offsets.AddOffset("orders", 1, 4, -1)
	must(adm.CommitAllOffsets(t.Context(), "billing", offsets))
	awaitTopic(t, client, "__consumer_offsets")
	eventually(t, "the last transaction is complete", func() bool {
		listed, err := adm.ListTransactions(t.Context(), nil, nil)
		return err == nil && listed["payments"].State == "CompleteCommit"
	})
	readers := kadm.NewACLs().Allow("User:alice").AllowHosts("*").Topics("orders").Operations(kadm.OpRead, kadm.OpDescribe).ResourcePatternType(kadm.ACLPatternLiteral)
	created, err := adm.CreateACLs(t.Context(), readers)
	must(err)
	for _, c := range created {
		must(c.Err)
	}
	awaitBrokers(t, client, "each broker has the rules", describeAllACLs(), func(r kmsg.Response) bool {
		found := r.(*kmsg.DescribeACLsResponse).Resources
		return len(found) == 1 && len(found[0].ACLs) == len(created)
	})
}

// content returns all data of a cluster that clients can see, one item per line.
func content(t *testing.T, bootstrap []string) string {
	t.Helper()
	client := dial(t, bootstrap, kgo.ConsumeTopics("orders"), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	adm := kadm.NewClient(client)
	var lines []string
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	eventually(t, "all brokers and their replicas are in sync", func() bool {
		m, err := adm.Metadata(t.Context())
		if err != nil || len(m.Brokers) < 2 {
			return false
		}
		for _, topic := range m.Topics {
			for _, p := range topic.Partitions {
				if p.Leader < 0 || len(p.ISR) < len(p.Replicas) {
					return false
				}
			}
		}
		return true
	})
	m, err := adm.Metadata(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	add("brokers %v", m.Brokers.NodeIDs())
	for _, name := range slices.Sorted(maps.Keys(m.Topics)) {
		for _, p := range m.Topics[name].Partitions.Sorted() {
			add("topic %s/%d on %v", name, p.Partition, p.Replicas)
		}
	}
	configs, err := adm.DescribeTopicConfigs(t.Context(), "orders")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range configs[0].Configs {
		if c.Source == kmsg.ConfigSourceDynamicTopicConfig {
			add("config %s=%s", c.Key, c.MaybeValue())
		}
	}
	var committed kadm.OffsetResponses
	eventually(t, "the coordinator of the group has its offsets", func() bool {
		committed, err = adm.FetchOffsets(t.Context(), "billing")
		return err == nil
	})
	for _, o := range committed.Sorted() {
		add("billing %s/%d at %d", o.Topic, o.Partition, o.At)
	}
	transactions, err := adm.ListTransactions(t.Context(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range slices.Sorted(maps.Keys(transactions)) {
		add("transactions of %s: %s", id, transactions[id].State)
	}
	rules, err := adm.DescribeACLs(t.Context(), kadm.NewACLs().AnyResource().Allow().AllowHosts().Deny().DenyHosts().Operations().ResourcePatternType(kadm.ACLPatternAny))
	if err != nil {
		t.Fatal(err)
	}
	for _, result := range rules {
		for _, r := range result.Described {
			add("rule %s %s %s %s %s %s", r.Permission, r.Principal, r.Host, r.Operation, r.Type, r.Name)
		}
	}
	var records []*kgo.Record
	for len(records) < 100 {
		fetches := client.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		records = append(records, fetches.Records()...)
	}
	slices.SortFunc(records, func(a, b *kgo.Record) int {
		return cmp.Or(cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Offset, b.Offset))
	})
	for _, r := range records {
		add("orders/%d %d at %d: %s=%s %v", r.Partition, r.Offset, r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers)
	}
	return strings.Join(lines, "\n") + "\n"
}
