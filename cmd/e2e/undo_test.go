package e2e

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// undoTrial is a cluster with three topics and three groups.
type undoTrial struct {
	*backedUp
	random *rand.Rand
	topics []savedTopic
}

func startUndoTrial(t *testing.T) *undoTrial {
	cluster := prepare(t, "XDG_DATA_HOME="+t.TempDir())
	flags := []string{"--brokers", "2"}
	for _, role := range []string{"broker", "controller"} {
		flags = append(flags, "--set", role+".super.users=User:ANONYMOUS",
			"--set", role+".authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
	}
	if os.Getenv("UNDO_ENGINE") == "apache" {
		cluster.Run("engine", "add", need.Kafka(t, need.Kafka4))
		flags = append(flags, "--engine", "apache")
	}

	u := &undoTrial{backedUp: startWithClient(t, cluster, flags...), random: rand.New(rand.NewPCG(seed.New(t), 0))}
	for _, name := range []string{"t0", "t1", "t2"} {
		topic := savedTopic{name: name, policy: "delete", ends: []int64{20, 20, 20}}
		u.create(topic)
		u.fill(u.random, topic)
		u.topics = append(u.topics, topic)
	}
	for i, group := range []string{"g0", "g1", "jobs"} {
		u.commit(u.random, group, group == "jobs", u.topics[:i+1], 0.6)
	}
	return u
}

// state returns all values that an undo can restore, as the independent client reads them.
func (u *undoTrial) state() (all []string) {
	ctx := u.t.Context()
	add := func(words ...any) { all = append(all, fmt.Sprintln(words...)) }
	for key, offset := range u.offsets() {
		add("offset", key, offset)
	}
	groups, err := u.admin.ListGroups(ctx)
	u.must(err)
	add("groups", groups.Groups())

	for id := range int32(2) {
		for _, line := range u.ownConfigs(id + 1) {
			add("configs at", id+1, line)
		}
	}
	m, err := u.admin.Metadata(ctx, "t0", "t1", "t2")
	u.must(err)
	m.Topics.EachPartition(func(p kadm.PartitionDetail) { add("replicas", p.Topic, p.Partition, p.Replicas, "leader", p.Leader) })

	everything := kadm.NewACLs().AnyResource().ResourcePatternType(kadm.ACLPatternAny).Operations().Allow().AllowHosts().Deny().DenyHosts()
	rules, err := u.admin.DescribeACLs(ctx, everything)
	u.must(err)
	for _, found := range rules {
		u.must(found.Err)
		for _, r := range found.Described {
			add("rule", r)
		}
	}
	quotas, err := u.admin.DescribeClientQuotas(ctx, false, nil)
	u.must(err)
	for _, q := range quotas {
		for _, v := range q.Values {
			add("quota", q.Entity, v)
		}
	}
	slices.Sort(all)
	return all
}

// ownConfigs returns the configs that are set for the topics, the share group, one broker and all brokers, as that broker knows them.
func (u *undoTrial) ownConfigs(broker int32) (all []string) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for kind, names := range map[kmsg.ConfigResourceType][]string{
		kmsg.ConfigResourceTypeTopic: {"t0", "t1", "t2"}, kmsg.ConfigResourceTypeBroker: {"", fmt.Sprint(broker)},
		kmsg.ConfigResourceTypeGroupConfig: {"jobs"},
	} {
		for _, name := range names {
			req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kind, ResourceName: name})
		}
	}
	resp, err := req.RequestWith(u.t.Context(), u.client.Broker(int(broker)))
	u.must(err)
	for _, r := range resp.Resources {
		for _, c := range r.Configs {
			if c.Source != kmsg.ConfigSourceDefaultConfig && c.Source != kmsg.ConfigSourceStaticBrokerConfig && c.Value != nil {
				all = append(all, fmt.Sprintln(r.ResourceType, r.ResourceName, c.Name, *c.Value, c.Source))
			}
		}
	}
	return all
}

func (u *undoTrial) awaitState(want []string) {
	u.t.Helper()
	var difference string
	defer func() { u.t.Log(difference) }()
	stage.Eventually(u.t, time.Minute, "the cluster is as before (-before +now)", func() bool {
		difference = cmp.Diff(want, u.state())
		return difference == ""
	})
}

// changes returns one command of each kind, with random subjects and values.
func (u *undoTrial) changes() []string {
	one := func(words string) string {
		all := strings.Fields(words)
		return all[u.random.IntN(len(all))]
	}
	n := 1 + u.random.IntN(19)
	topic, group := one("t0 t1 t2"), one("g0 g1 jobs")
	return []string{
		fmt.Sprint("group reset ", group, " --topic ", topic, " --to-offset ", n),
		fmt.Sprint("group reset g0 g1 --topic t0 ", one("--to-earliest --to-latest")),
		fmt.Sprint("group reset new", n, " --topic ", topic, "/1 --to-earliest"),
		"group delete " + group,
		"group delete-offsets " + one("g0 g1 jobs") + " --topic t0",
		fmt.Sprint("topic alter ", topic, " --config retention.ms=", n, "d --config min.cleanable.dirty.ratio=0.", n, "0"),
		fmt.Sprint("topic alter t0 t1 t2 --config retention.ms=", n+20, "d --delete-config cleanup.policy"),
		fmt.Sprint("broker alter ", one("1 2 --entity-default"), " --config log.retention.ms=", n, "d"),
		"group alter jobs --config share.auto.offset.reset=" + one("earliest latest"),
		"acl add --allow-principal User:" + one("ann bob") + " --consumer --topic " + topic + " --group g0",
		"acl delete --principal User:" + one("ann bob"),
		fmt.Sprint("quota set --user ann --add-config ", one("producer_byte_rate consumer_byte_rate"), "=", n, "MB"),
		"quota delete --user ann",
		"elect --away-from broker-" + one("1 2"),
	}
}

func (u *undoTrial) journal() (all []struct{ ID, Undoes int }) {
	u.must(json.Unmarshal([]byte(u.Run("undo", "--list", "-o", "json")), &all))
	return all
}

// refuses checks that a command fails for a reason, and changes nothing.
func (u *undoTrial) refuses(line, reason string) {
	u.t.Helper()
	entries := len(u.journal())
	if _, errText, err := u.Try(strings.Fields(line)...); err == nil || !strings.Contains(errText, reason) || len(u.journal()) != entries {
		u.t.Errorf("kdrill %s: error %v, want one with %q and no change:\n%s", line, err, reason, errText)
	}
}

func (u *undoTrial) run(line string) string { return u.Run(strings.Fields(line)...) }

func TestUndoReturnsToTheBeginning(t *testing.T) {
	t.Parallel()
	u := startUndoTrial(t)
	beginning, entries := u.state(), len(u.journal())

	for range need.Rounds(1, 3) {
		changes := u.changes()
		for _, i := range u.random.Perm(len(changes)) {
			out, errText, err := u.Try(strings.Fields(changes[i] + " --yes")...) // an earlier change may have deleted its subject
			t.Log(changes[i], err, out, errText)
		}
	}
	made := len(u.journal()) - entries
	if made < 10 || cmp.Equal(beginning, u.state()) {
		t.Fatalf("only %d changes were made", made)
	}
	for range made {
		t.Log(u.run("undo --yes"))
	}
	u.awaitState(beginning)
	u.refuses("undo", "A new topic may have records")

	u.checkChangesOfOthers()
	u.checkLimitsOfUndo()
}

// checkChangesOfOthers changes values behind kdrill's back. An undo then leaves them, and also the other values of its change.
func (u *undoTrial) checkChangesOfOthers() {
	ctx := u.t.Context()
	u.run("group reset g0 --topic t0 --to-offset 5")
	u.run("group reset g0 --topic t0 --to-latest")
	var offsets kadm.Offsets
	offsets.AddOffset("t0", 1, 7, -1)
	u.must(u.admin.CommitAllOffsets(ctx, "g0", offsets))
	want := u.offsets()
	u.refuses("undo --yes", "the offset of group g0 in t0/1 has changed again: it is 7")
	if got := u.offsets(); !cmp.Equal(got, want) {
		u.t.Errorf("a refused undo has changed the offsets from %v to %v", want, got)
	}

	u.run("topic alter t1 --config retention.ms=3d --config segment.ms=2d")
	_, err := u.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "segment.ms", Value: new("5000000")}}, "t1")
	u.must(err)
	u.awaitLine("TOPIC t1 segment.ms 5000000")
	u.refuses("undo --yes", "segment.ms of t1 has changed again: it is 5000000")

	u.run("topic alter t2 --config retention.ms=3d")
	id := u.journal()[len(u.journal())-1].ID
	u.run("topic delete t2 --yes")
	u.refuses("undo --yes", "Deleted records are gone")
	u.run("topic create t2 -p 3 --config retention.ms=3d")
	u.refuses(fmt.Sprint("undo --yes ", id), "topic t2 was deleted and created again")
}

func (u *undoTrial) awaitLine(text string) {
	u.t.Helper()
	has := func(broker int32) bool { return strings.Contains(strings.Join(u.ownConfigs(broker), ""), text) }
	stage.Eventually(u.t, time.Minute, "both brokers report "+text, func() bool { return has(1) && has(2) })
}

func (u *undoTrial) checkLimitsOfUndo() {
	u.run("topic alter t0 --config retention.ms=1d")
	if out := u.run("undo"); !strings.Contains(out, "Records that have expired meanwhile stay gone.") {
		u.t.Errorf("the undo of a shorter retention promises too much: %s", out)
	}
	u.run("topic alter t0 --config retention.ms=30d")
	u.run("topic alter t0 --config retention.ms=90d")
	u.refuses("undo", "this can lose data") // its command line does not name the shorter retention

	const throttle = "leader.replication.throttled.replicas"
	u.run("topic alter t0 --config " + throttle + "=0:1 --config follower.replication.throttled.replicas=0:2")
	u.awaitLine(throttle)
	u.run("topic move --verify --all-throttles")
	u.run("undo")
	u.awaitLine("TOPIC t0 " + throttle + " 0:1")
	u.run("undo")

	u.run("topic create single -p 1 -r 1")
	u.run("topic move single --to 1 --yes")
	u.run("topic move single --to 2 --yes")
	u.run("undo --yes")
	m, err := u.admin.Metadata(u.t.Context(), "single")
	if err != nil || !slices.Equal(m.Topics["single"].Partitions[0].Replicas, []int32{1}) {
		u.t.Errorf("the undo of a move has left %v, error %v", m.Topics["single"].Partitions, err)
	}

	const secret = "correct-horse"
	u.run("broker alter 1 --allow-unknown --yes --config plugin.token=" + secret)
	u.refuses("undo --yes", "sensitive configs are not saved")
	u.checkJournalLacks(secret)

	entries := len(u.journal())
	var parallel sync.WaitGroup
	for i := range 4 {
		parallel.Go(func() { u.run(fmt.Sprint("quota set --user u", i, " --add-config request_percentage=50")) })
	}
	parallel.Wait()
	if got := len(u.journal()) - entries; got != 4 {
		u.t.Errorf("4 commands at once have made %d entries", got)
	}

	u.run("kill broker-2 --yes")
	u.refuses("undo --yes", "kdrill heal f1")
}

func (u *undoTrial) checkJournalLacks(secret string) {
	files, err := filepath.Glob(filepath.Join(u.State, ".journal", "*.json"))
	if err != nil || len(files) == 0 {
		u.t.Fatalf("the journal has no files: %v", err)
	}
	for _, name := range files {
		data, err := os.ReadFile(name)
		u.must(err)
		info, err := os.Stat(name)
		u.must(err)
		if strings.Contains(string(data), secret) || info.Mode().Perm() != 0o600 {
			u.t.Errorf("%s, with mode %v, has: %s", name, info.Mode(), data)
		}
	}
}
