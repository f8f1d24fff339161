package fault

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/testkit/hollow"
)

// planFor returns the plan or the refusal of a change for some brokers of a stopped cluster, by default for both.
func planFor(t *testing.T, stateDir string, s cluster.Spec, c cluster.Change, nodes ...string) string {
	t.Helper()
	if len(nodes) == 0 {
		nodes = []string{"broker-1", "broker-2"}
	}
	dir := filepath.Join(stateDir, s.Name)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := cluster.WriteSpec(dir, s); err != nil {
		t.Fatal(err)
	}
	status := cluster.Describe(&s, dir, nil)
	status.Problem = "it is down"
	plan, err := PlanChange(t.Context(), status, cluster.Order{Verb: cluster.Restart, Nodes: nodes, Change: c})
	if err != nil {
		return "refused: " + err.Error()
	}
	var lines []string
	for _, f := range plan.AddTo(Question{}).Facts {
		lines = append(lines, fmt.Sprint(f.Name, " ", f.Value))
	}
	return strings.Join(lines, "\n")
}

func TestAChangeIsRefusedOrWarnedOfBeforeANodeStops(t *testing.T) {
	stateDir := t.TempDir()
	for _, version := range []string{"3.3.2", "3.9.1", "4.4.0"} {
		hollow.KafkaOf(t, cluster.Engines(stateDir), version)
	}
	const pin = "inter.broker.protocol.version"
	for _, c := range []struct{ mode, from, has, engine, set, want string }{
		{"zookeeper", "apache-3.9.1", "", "apache-4.4.0", "", "refused: apache-4.4.0 cannot run in a cluster with ZooKeeper"},
		{"zookeeper", "apache-3.9.1", "", "apache-3.7.0", "", "refused: no engine apache-3.7.0"},
		{"zookeeper", "apache-3.9.1", "", "../up", "", `refused: no engine "../up"`},
		{"zookeeper", "embedded", "", "apache-3.9.1", "", "refused: broker-1 runs embedded and cannot change"},
		{"zookeeper", "apache-3.3.2", "", "apache", "", "warning BOTH would use protocol 3.9 at once"},
		{"zookeeper", "apache-3.3.2", "", "apache", pin + "=3.3", "1. broker-1 apache-3.3.2 → apache-3.9.1\n  " + pin + ": default"},
		{"zookeeper", "apache-3.9.1", pin + "=3.3-IV3", "apache-3.3.2", "", "1. broker-1 apache-3.9.1 → apache-3.3.2"},
		{"zookeeper", "apache-3.9.1", pin + "=3.9", "apache-3.3.2", "", "refused: broker-1 has " + pin + "=3.9"},
		{"zookeeper", "apache-3.9.1", "", "apache-3.3.2", "", "warning BOTH may have stored data in protocol 3.9"},
		{"kraft", "apache-4.4.0", "", "apache-3.9.1", "", "refused: apache-3.9.1 is older than the engine of broker-1, and the cluster's"},
		{"kraft", "apache-3.9.1", "", "", pin + "=3.9", "warning BOTH would ignore " + pin + ": it only has an effect with"},
		{"kraft", "apache-3.9.1", "log.message.format.version=3.0", "apache", "", "warning BOTH would ignore log.message.format"},
		{"kraft", "apache-3.9.1", "", "apache-4.4.0", "", "warning BOTH would reject clients with the protocol of Kafka 2.0"},
		{"kraft", "apache-3.3.2", "", "apache-3.9.1", "", "1. broker-1 apache-3.3.2 → apache-3.9.1"},
		{"kraft", "apache-3.9.1", "", "", "cordoned.log.dirs=*", "warning BOTH would ignore cordoned.log.dirs: Kafka 3"},
		{"kraft", "apache-4.4.0", "", "", "my.plugin=1", "warning BOTH would ignore my.plugin"},
		{"kraft", "embedded", "", "", "broker.num.partitions=6", "refused: embedded brokers do not start with the unknown setting " +
			"broker.num.partitions (did you mean num.partitions?)"},
		{"kraft", "embedded", "", "", "listeners=PLAINTEXT://localhost:1", "refused: listeners of broker-1: add PLAINTEXT://"},
		{
			"kraft", "embedded", "", "", "kdrill.http.listener=:8000",
			"1. broker-1 kdrill.http.listener: default → :8000\n2. broker-2 kdrill.http.listener: default → :8001",
		},
		{"kraft", "embedded", "num.partitions=6", "", "num.partitions=6", "1. broker-1 has the change already"},
		{"kraft", "embedded", "", "", "message.max.bytes=2MB", "1. broker-1 message.max.bytes: default → 2000000"},
		{"kraft", "embedded", "", "", "message.max.bytes=2d", "refused: broker-1 would not start with message.max.bytes: "},
		{"kraft", "apache-3.9.1", "", "", "log.retention.hours=3d", "refused: broker-1 would not start with log.retention.hours: "},
		{"kraft", "embedded", "", "", "num.partitions=0", "refused: broker-1 would not start with num.partitions: 0 is less than 1"},
		{"zookeeper", "embedded", "", "", "broker.id=7", "refused: broker-1, broker-2 cannot share one broker.id"},
		{"kraft", "embedded", "", "", "log.dirs=/data", "refused: broker-1, broker-2 cannot share one log.dirs"},
		{"kraft", "embedded", "", "", "advertised.listeners=A://b:1", "1. broker-1 advertised.listeners: default → A://b:1\n" +
			"2. broker-2 advertised.listeners: default → A://b:2"},
	} {
		s := cluster.NewSpec("shop", 1, 2, cluster.Brisk)
		if c.mode == "kraft" {
			s = cluster.NewKRaftSpec("shop", 1, 2, cluster.Brisk)
		}
		s.Engine = c.from
		if name, value, isSet := strings.Cut(c.has, "="); isSet {
			s.Settings = cluster.Settings{"broker": {name: value}}
		}
		want := strings.Replace(c.want, "BOTH", "broker-1, broker-2", 1)
		change, err := cluster.ParseChange(c.engine, strings.Fields(c.set), nil)
		if got := planFor(t, stateDir, s, change); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("%+v: %v\n%s", c, err, got)
		}
	}
}

func TestOnlyAKnownOrPresentSettingCanBeRemoved(t *testing.T) {
	s := cluster.NewKRaftSpec("shop", 1, 2, cluster.Brisk)
	s.Engine = "apache-4.4.0"
	s.Settings = cluster.Settings{"broker": {"log.retention.hours": "24"}, "broker-2": {"my.plugin": "1"}}
	for name, want := range map[string]string{
		"log.retention.hour": "refused: --unset log.retention.hour: the nodes have no such setting (did you mean log.retention.hours?)",
		"your.own.plugin":    "1. broker-1 has the change already",
		"num.partitons":      "refused: --unset num.partitons: the nodes have no such setting",
		"my.plugin":          "1. broker-1 has the change already\n2. broker-2 my.plugin: 1 → default",
		"num.partitions":     "1. broker-1 has the change already",
	} {
		if got := planFor(t, t.TempDir(), s, cluster.Change{Unset: []string{name}}); !strings.HasPrefix(got, want) {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}

func TestNewFoldersLeaveTheDataBehind(t *testing.T) {
	s := cluster.NewKRaftSpec("shop", 1, 2, cluster.Brisk)
	s.Engine = cluster.Embedded
	s.Settings = cluster.Settings{"broker-1": {"log.dirs": "/old"}}
	for dirs, wantsWarning := range map[string]bool{"/new": true, "/old/,/new": false} {
		got := planFor(t, t.TempDir(), s, cluster.Change{Set: map[string]string{"log.dirs": dirs}}, "broker-1")
		if strings.HasPrefix(got, "warning broker-1 would leave its data behind in /old:") != wantsWarning {
			t.Errorf("%s: %s", dirs, got)
		}
	}
}

func TestAChangeOfACopyTakesOverTheSettingsOfItsOriginal(t *testing.T) {
	stateDir := t.TempDir()
	s := cluster.NewKRaftSpec("shop", 1, 2, cluster.Brisk)
	s.Engine = cluster.Embedded
	s.CopyOf = &cluster.Origin{Name: "prod"}
	s.Settings = cluster.Settings{"broker-2": {"replica.socket.timeout.ms": "5000"}}
	original := fidelity.Record{
		Shared:      map[string]string{"replica.socket.timeout.ms": "1000", "message.max.bytes": "9000"},
		Differences: []fidelity.Difference{{Kind: fidelity.UnrehearsedConfigs, Text: "Not sasl.*."}},
	}
	if err := original.Write(filepath.Join(stateDir, s.Name)); err != nil {
		t.Fatal(err)
	}

	const want = `warning Not sasl.*.
1. broker-1 message.max.bytes: 9000 in the original → 2000
  as in the original: replica.socket.timeout.ms=1000
2. broker-2 message.max.bytes: 9000 in the original → 2000
 If`
	if got := planFor(t, stateDir, s, cluster.Change{Set: map[string]string{"message.max.bytes": "2000"}}); !strings.HasPrefix(got, want) {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

// stoppedRoll is a supervisor that only notes the nodes that keep their change.
type stoppedRoll struct {
	Healer
	status cluster.Status
	kept   []string
}

func (s *stoppedRoll) Status(context.Context) (cluster.Status, error) { return s.status, nil }

func (s *stoppedRoll) Do(_ context.Context, node string, o cluster.Order) error {
	s.kept = append(s.kept, string(o.Verb)+" "+node)
	return nil
}

// afterRoll returns the supervisor of a cluster whose nodes all serve, and in which one node has a way back that is due.
func afterRoll(t *testing.T, stateDir string, s cluster.Spec, node string, back cluster.Rollback) *stoppedRoll {
	t.Helper()
	back.IsDue = true
	s.Update(node, func(n *cluster.Node) { n.Rollback = &back })
	dir := filepath.Join(stateDir, s.Name)
	if err := errors.Join(os.MkdirAll(dir, 0o700), cluster.WriteSpec(dir, s)); err != nil {
		t.Fatal(err)
	}
	status := cluster.Describe(&s, dir, nil)
	for i := range status.Nodes {
		status.Nodes[i].State = cluster.Serving
	}
	return &stoppedRoll{status: status}
}

func TestAWayBackEndsWhenAllNodesOfTheRollHaveTheChange(t *testing.T) {
	const first, second, third = "coordinator-1", "coordinator-2", "coordinator-3"
	for _, c := range []struct {
		story        string
		roll, having []string
		firstState   cluster.State
		wantsEnd     bool
	}{
		{"a node lacks it", []string{first, second, third}, []string{first, second}, cluster.Serving, false},
		{"a node outside the roll lacks it", []string{first, second}, []string{first, second}, cluster.Serving, true},
		{"the changed node has exited", []string{first, second}, []string{first, second}, cluster.Exited, false},
	} {
		s := cluster.NewSpec("shop", 3, 1, cluster.Brisk)
		s.Engine = cluster.Embedded
		for _, node := range c.having {
			s.Apply(node, cluster.Change{Set: map[string]string{"maxClientCnxns": "90"}})
		}
		back := cluster.Rollback{Change: cluster.Change{Unset: []string{"maxClientCnxns"}}, Nodes: c.roll}
		supervisor := afterRoll(t, t.TempDir(), s, first, back)
		nodes := supervisor.status.Nodes
		nodes[slices.IndexFunc(nodes, func(n cluster.NodeStatus) bool { return n.Name == first })].State = c.firstState

		err := FinishRolls(t.Context(), supervisor, "test")
		if hasEnded := slices.Equal(supervisor.kept, []string{"keep-change " + first}); err != nil || hasEnded != c.wantsEnd {
			t.Errorf("%s: got %v, %v; want the end of the way back: %v", c.story, supervisor.kept, err, c.wantsEnd)
		}
	}
}

func TestAWayBackThatRestartWouldRefuseEnds(t *testing.T) {
	s := cluster.NewSpec("shop", 1, 2, cluster.Brisk)
	s.Engine = "apache-3.9.1"
	s.Settings = cluster.Settings{"broker": {"inter.broker.protocol.version": "3.9"}}
	supervisor := afterRoll(t, t.TempDir(), s, "broker-1", cluster.Rollback{Change: cluster.Change{Engine: "apache-3.3.2"}})

	refusal, err := checkWayBack(t.Context(), supervisor, "test", func(Step) {}, nil)
	const want = "stays on broker-1: broker-1 has inter.broker.protocol.version=3.9, with which apache-3.3.2 does not start"
	if err != nil || !strings.Contains(fmt.Sprint(refusal), want) || !slices.Equal(supervisor.kept, []string{"keep-change broker-1"}) {
		t.Errorf("got %v, %v and the requests %v; want %s", refusal, err, supervisor.kept, want)
	}
}
