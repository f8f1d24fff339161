package play

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kdrill/cluster"
	"kdrill/cluster/control"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/values/logs"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/cluster/recording"
)

// lossIn returns a failure whose only fault has lost some records.
func lossIn(partition string, records logs.LostRecords) failure.Failure {
	target := failure.Target{Losses: []failure.Loss{{Partition: partition, Records: records}}}
	return failure.Failure{Faults: []failure.Fault{{Targets: []failure.Target{target}}}}
}

func TestALossThatNoWriterCountsStillDecidesTheCase(t *testing.T) {
	t.Parallel()
	committed, truncated := logs.LostRecords{Records: 9, Acknowledged: 9, IsCommitted: true}, logs.LostRecords{Records: 9}
	program := func(weakTopics ...string) *Measured {
		return &Measured{NoWriter: true, Programs: []measure.Program{{Name: "app", User: true, WeakTopics: weakTopics}}}
	}
	writer := func(partition string) *Measured {
		return &Measured{Partitions: []measure.Partition{{Partition: partition}}}
	}
	const lost = "9 acknowledged records are lost in bills/0, and the limit is 0"
	for name, tt := range map[string]struct {
		measured *Measured
		loss     logs.LostRecords
		planned  script.Case
		want     measure.Outcome
		why      string
	}{
		"of a program":        {program(), committed, script.Case{}, measure.Broken, lost},
		"without clients":     {nil, committed, script.Case{}, measure.Broken, lost},
		"beside a writer":     {writer("orders/0"), committed, script.Case{}, measure.Broken, lost},
		"of an unknown size":  {program(), logs.LostRecords{IsCommitted: true}, script.Case{}, measure.Broken, "bills/0"},
		"counted by a writer": {writer("bills/0"), committed, script.Case{}, measure.Held, ""},
		"allowed":             {program(), committed, script.Case{AllowsLoss: true}, measure.Held, ""},
		"within a limit": {
			program(), committed, script.Case{Expect: []script.Limit{{What: script.Lost, Most: 9}}}, measure.Held, "",
		},
		"truncated, without clients": {nil, truncated, script.Case{}, measure.Held, ""},
		"truncated, with acks=all":   {program("orders"), truncated, script.Case{}, measure.Held, ""},
		"truncated, with acks=1": {
			program("bills"), truncated, script.Case{}, measure.Inconclusive, "bills/0, which app wrote with acks=1",
		},
	} {
		c := Case{Outcome: measure.Held, Measured: tt.measured, Failure: lossIn("bills/0", tt.loss)}
		c.judgeLosses(tt.planned)
		if c.Outcome != tt.want || !strings.Contains(strings.Join(c.Why, "; "), tt.why) {
			t.Errorf("%s: got %s %q, want %s %q", name, c.Outcome, c.Why, tt.want, tt.why)
		}
	}
}

func TestABrokenGuaranteeNeedsNoLimit(t *testing.T) {
	t.Parallel()
	const reason = "records are duplicated: 2"
	for expect, want := range map[string]measure.Outcome{
		"{}": measure.Broken, "{cluster wait: 4s}": measure.Broken, "{reordered: 0}": measure.Broken,
		"{duplicated: 2}": measure.Held, "{duplicated: any}": measure.Held, "{lost: any}": measure.Held,
	} {
		text := "drill: d\ntopics: {t: {}}\nclients: {w: {produce: t}}\ncases: {c: {do: [kill broker-1], expect: " + expect + "}}\n"
		drill, err := script.Parse("d.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		c := Case{Measured: &Measured{Duplicated: 2, Reasons: []string{reason}}}
		c.judgeAll(drill.Cases[0], &runbook{}, 0)
		if c.Outcome != want || slices.Contains(c.Why, reason) != (want == measure.Broken) {
			t.Errorf("%s: got %s %q, want %s", expect, c.Outcome, c.Why, want)
		}
	}
}

func TestAPossibleLossLeavesABrokenCaseBroken(t *testing.T) {
	t.Parallel()
	c := Case{Outcome: measure.Broken, Measured: &Measured{Programs: []measure.Program{{Name: "app", WeakTopics: []string{"bills"}}}}}
	c.Failure = lossIn("bills/0", logs.LostRecords{Records: 9})
	if c.judgeLosses(script.Case{}); c.Outcome != measure.Broken {
		t.Errorf("got %s %q, want %s", c.Outcome, c.Why, measure.Broken)
	}
}

// healthyCluster returns a client of a fake supervisor, which reports one healthy broker.
func healthyCluster(t *testing.T) *control.Client {
	t.Helper()
	brokers, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(brokers.Close)
	broker := cluster.NodeStatus{Name: "broker-0", Role: cluster.Broker, State: cluster.Serving, Address: brokers.ListenAddrs()[0]}
	client, _ := fakeSupervisor(t, cluster.Status{Bootstrap: brokers.ListenAddrs(), Nodes: []cluster.NodeStatus{broker}})
	return client
}

// fakeSupervisor returns a client of a supervisor that reports a status. Without a broker's address, it refuses to heal or start nodes,
// and counts these requests.
func fakeSupervisor(t *testing.T, status cluster.Status) (_ *control.Client, returns *atomic.Int32) {
	t.Helper()
	state, err := os.MkdirTemp("", "play") // the path of t.TempDir may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(state) })
	client, err := control.Create(t.Context(), state, cluster.NewSpec("shop", 1, 1, cluster.Apache))
	if err != nil {
		t.Fatal(err)
	}
	socket, err := net.Listen("unix", cluster.SocketPath(client.Directory()))
	if err != nil {
		t.Fatal(err)
	}

	status.Directory, returns = client.Directory(), new(atomic.Int32)
	isDown := len(status.Bootstrap) == 0
	report := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if verb := path.Base(r.URL.Path); isDown && (verb == "heal" || verb == "start") {
			returns.Add(1)
			http.Error(w, "refused", http.StatusConflict)
			return
		}
		_ = json.NewEncoder(w).Encode(status)
	})
	supervisor := httptest.Server{Listener: socket, Config: &http.Server{Handler: report, ReadHeaderTimeout: time.Minute}}
	supervisor.Start()
	t.Cleanup(supervisor.Close)
	return client.Passive(), returns
}

// killedBrokers returns a status in which broker-1 and broker-2 have exited, in this order.
func killedBrokers() cluster.Status {
	status := cluster.Status{Mode: cluster.ZooKeeper}
	for id, ago := range []time.Duration{time.Minute, time.Second} {
		status.Nodes = append(status.Nodes, cluster.NodeStatus{
			Name: admin.NodeName(int32(id + 1)), ID: id + 1, Role: cluster.Broker, State: cluster.Exited, Since: time.Now().Add(-ago),
		})
	}
	return status
}

// recordOppositeTopics records the topics left and right. Each broker is stale for one, so that every order of starts loses records.
func recordOppositeTopics(t *testing.T, dir string) {
	t.Helper()
	s := &admin.Snapshot{At: time.Now().Add(-time.Second), TopicsAt: time.Now().Add(-time.Second), Mode: admin.ModeZooKeeper}
	for i, name := range []string{"left", "right"} {
		p := admin.Partition{Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{int32(i + 1)}}
		s.Topics = append(s.Topics, &admin.Topic{Name: name, MinISR: 1, AllowsUnclean: true, Partitions: []admin.Partition{p}})
	}
	w := recording.NewWriter(filepath.Join(dir, recording.Folder))
	defer w.Close()
	if err := w.Add(recording.Moment{Snapshot: s}); err != nil {
		t.Fatal(err)
	}
}

func TestADrillBringsNoBrokerBackThatLosesRecordsOfOtherTopics(t *testing.T) {
	t.Parallel()
	play := func(steps ...script.Step) func(*Player, []string) error {
		return func(p *Player, _ []string) error { return p.steps(t.Context(), steps) }
	}
	first := []string{"broker-1"}
	for name, end := range map[string]func(p *Player, own []string) error{
		"the end of a case": play(),
		"heal":              play(script.Step{Heal: true}),
		"heal broker-1":     play(script.Step{Heal: true, Nodes: first}),
		"start broker-1":    play(script.Step{Fault: cluster.Start, Nodes: first}),
		"a failed case":     func(p *Player, _ []string) error { return p.one(t.Context(), script.Case{}) }, // it reaches no broker
		"a killed drill":    func(p *Player, own []string) error { return Tidy(t.Context(), p.Cluster, own) },
	} {
		for _, own := range [][]string{nil, {"left", "right"}} {
			client, returns := fakeSupervisor(t, killedBrokers())
			recordOppositeTopics(t, client.Directory())
			p := Player{Cluster: client, Drill: script.Drill{Cases: make([]script.Case, 1)}, run: Run{Cases: make([]Case, 1)}}
			for _, topic := range own {
				p.Drill.Cases[0].Topics = append(p.Drill.Cases[0].Topics, script.Topic{Name: topic})
			}

			err := end(&p, own)

			isRefused := errors.Is(err, errFaultsStay) || strings.Contains(fmt.Sprint(err), "which is no topic of this drill")
			if isOwn := own != nil; isRefused == isOwn || (returns.Load() > 0) != isOwn {
				t.Errorf("%s, with the topics %v: %d requests to bring brokers back, and %v", name, own, returns.Load(), err)
			}
		}
	}
}

func TestAPlayedCaseIsJudgedByTheLossesOfItsFaults(t *testing.T) {
	began := time.Now().Add(-time.Minute)
	p := Player{Cluster: healthyCluster(t)}
	p.run.Cases = []Case{{Timeline: []admin.Event{
		{At: began, Fault: "f1", Subject: "broker-1", Detail: admin.Faulted{Verb: string(cluster.Kill)}},
		{At: began.Add(time.Second), Subject: "bills/0", Detail: admin.LeaderChanged{From: 1, To: 0}},
		{At: began.Add(2 * time.Second), Subject: "bills/0", Detail: admin.Lost{Records: 5}},
	}}}
	if err := p.measure(t.Context(), script.Case{}); err != nil {
		t.Fatal(err)
	}

	const want = "5 acknowledged records are lost in bills/0"
	if c := p.run.Last(); c.Outcome != measure.Broken || !strings.Contains(strings.Join(c.Why, "; "), want) {
		t.Errorf("got %s %q, want %s %q", c.Outcome, c.Why, measure.Broken, want)
	}
}
