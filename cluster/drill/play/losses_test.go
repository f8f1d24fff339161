package play

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kdrill/cluster"
	"kdrill/cluster/control"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

// lossIn returns a failure whose only fault has lost some records.
func lossIn(partition string, records admin.LostRecords) failure.Failure {
	target := failure.Target{Losses: []failure.Loss{{Partition: partition, Records: records}}}
	return failure.Failure{Faults: []failure.Fault{{Targets: []failure.Target{target}}}}
}

func TestALossThatNoWriterCountsStillDecidesTheCase(t *testing.T) {
	t.Parallel()
	committed, truncated := admin.LostRecords{Records: 9, Acknowledged: 9, IsCommitted: true}, admin.LostRecords{Records: 9}
	program := func(weakTopics ...string) *Measured {
		return &Measured{NoWriter: true, Programs: []measure.Program{{Name: "app", User: true, WeakTopics: weakTopics}}}
	}
	writer := func(partition string) *Measured {
		return &Measured{Partitions: []measure.Partition{{Partition: partition}}}
	}
	const lost = "9 acknowledged records are lost in bills/0, and the limit is 0"
	for name, tt := range map[string]struct {
		measured *Measured
		loss     admin.LostRecords
		planned  script.Case
		want     measure.Outcome
		why      string
	}{
		"of a program":        {program(), committed, script.Case{}, measure.Broken, lost},
		"without clients":     {nil, committed, script.Case{}, measure.Broken, lost},
		"beside a writer":     {writer("orders/0"), committed, script.Case{}, measure.Broken, lost},
		"of an unknown size":  {program(), admin.LostRecords{IsCommitted: true}, script.Case{}, measure.Broken, "bills/0"},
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
	c.Failure = lossIn("bills/0", admin.LostRecords{Records: 9})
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

	status := cluster.Status{Directory: client.Directory(), Bootstrap: brokers.ListenAddrs(), Nodes: []cluster.NodeStatus{broker}}
	report := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(status) })
	supervisor := httptest.Server{Listener: socket, Config: &http.Server{Handler: report, ReadHeaderTimeout: time.Minute}}
	supervisor.Start()
	t.Cleanup(supervisor.Close)
	return client.Passive()
}

func TestAPlayedCaseIsJudgedByTheLossesOfItsFaults(t *testing.T) {
	began := time.Now().Add(-time.Minute)
	p := Player{Cluster: healthyCluster(t)}
	p.run.Cases = []Case{{Timeline: []admin.Event{
		{At: began, Kind: admin.KindFault, Fault: "f1", Subject: "broker-1", New: string(cluster.Kill)},
		{At: began.Add(time.Second), Kind: admin.KindLeader, Subject: "bills/0", Old: "broker-1", New: "broker-0"},
		{At: began.Add(2 * time.Second), Kind: admin.KindLost, Subject: "bills/0", New: "5 acknowledged records"},
	}}}
	if err := p.measure(t.Context(), script.Case{}); err != nil {
		t.Fatal(err)
	}

	const want = "5 acknowledged records are lost in bills/0"
	if c := p.run.Last(); c.Outcome != measure.Broken || !strings.Contains(strings.Join(c.Why, "; "), want) {
		t.Errorf("got %s %q, want %s %q", c.Outcome, c.Why, measure.Broken, want)
	}
}
