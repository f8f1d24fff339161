package supervise

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/testkit/synctest"
	"kdrill/node/client"
)

func TestApachesBrokerWaitsForTheEndOfItsLastSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		coordinator := &member{Node: cluster.Node{Name: "coordinator-1", Role: cluster.Coordinator}}
		coordinator.enter(cluster.Serving)
		time.Sleep(time.Hour)
		broker := &member{Node: cluster.Node{Name: "broker-1", Role: cluster.Broker}, Life: cluster.Life{Exit: &host.Exit{Known: true, Signal: 9}, Ended: time.Now()}}
		spec := cluster.Spec{Engine: "apache-3.9.1", Timing: cluster.Brisk, Nodes: []cluster.Node{coordinator.Node, broker.Node}}
		s := &Supervisor{spec: spec, members: []*member{coordinator, broker}}
		waits := func(want time.Duration) {
			t.Helper()
			if got := max(0, s.sessionLeft(broker)); got != want {
				t.Errorf("it waits for %v, want %v", got, want)
			}
		}
		waits(session)
		time.Sleep(session)
		waits(0)
		coordinator.enter(cluster.Serving) // without a quorum, the session could not expire
		waits(session)
	})
}

// Brokers in KRaft mode wait themselves: the controllers refuse them while their last session is open.
func TestKRaftBrokerStartsDuringItsLastSession(t *testing.T) {
	kraft := func(spec *cluster.Spec, _ *fakeHost) {
		*spec = cluster.NewKRaftSpec("trial", 3, 2, cluster.Brisk)
		spec.Engine = cluster.Embedded
		if err := cluster.ChoosePorts(spec, nil, func(port int) (int, error) { return port, nil }, func(int) {}); err != nil {
			t.Fatal(err)
		}
	}
	withFixture(t, kraft, func(b *fixture) {
		b.must(b.up)
		if n := b.later(time.Second, "broker-1"); n.State != cluster.Serving || n.Reason != "" {
			t.Fatalf("%+v", n)
		}
		b.host.notServing.Store("broker-1", true)
		restart := func(end cluster.Verb) cluster.NodeStatus {
			b.verb("broker-1", end)
			b.later(time.Millisecond, "")
			b.verb("broker-1", cluster.Start)
			return b.later(time.Second, "broker-1")
		}
		if n := restart(cluster.Kill); n.State != cluster.Starting || n.Reason != "waiting for the end of its last session" ||
			!n.AwaitsSession {
			t.Errorf("killed: %+v", n)
		}
		if n := b.later(session, "broker-1"); n.State != cluster.Starting || n.Reason != "" {
			t.Errorf("after its session: %+v", n)
		}
		b.host.notServing.Delete("broker-1")
		b.later(time.Second, "")
		b.host.notServing.Store("broker-1", true)
		if n := restart(cluster.Stop); n.State != cluster.Starting || n.Reason != "" {
			t.Errorf("stopped: %+v", n)
		}
	})
}

func TestOpenSessionsInKRaftMode(t *testing.T) {
	killed, stopped := host.Exit{Known: true, Signal: 9}, host.Exit{Known: true, Status: 143}
	for _, c := range []struct {
		name        string
		controllers string
		exit        host.Exit
		newLeader   bool // the controllers started after the broker had ended
		want        time.Duration
	}{
		{"killed", cluster.Embedded, killed, false, session - time.Second},
		{"all killed", cluster.Embedded, killed, true, session},
		{"stopped", cluster.Embedded, stopped, false, 0},
		{"stopped, Kafka 3", "apache-3.9.1", stopped, false, 0},
		{"stopped, Kafka 4", "apache-4.4.0", stopped, false, session - time.Second},
		{"all stopped, Kafka 4", "apache-4.4.0", stopped, true, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			controller := &member{Node: cluster.Node{Name: "controller-101", Role: cluster.Controller}}
			controller.enter(cluster.Serving)
			time.Sleep(time.Hour)
			broker := &member{Node: cluster.Node{Name: "broker-1", Role: cluster.Broker}, Life: cluster.Life{Exit: &c.exit, Ended: time.Now(), Served: true}}
			time.Sleep(time.Second)
			if c.newLeader {
				controller.enter(cluster.Serving)
			}
			spec := cluster.Spec{Mode: cluster.KRaft, Engine: c.controllers, Timing: cluster.Brisk, Nodes: []cluster.Node{controller.Node}}
			s := &Supervisor{spec: spec, members: []*member{controller, broker}}
			if got := s.sessionLeft(broker); got != c.want {
				t.Errorf("%s: its session lasts %v, want %v", c.name, got, c.want)
			}
		})
	}
}

func TestAClientThatHasFinishedIsNotStartedAgain(t *testing.T) {
	const name = "writer-1"
	for _, test := range []struct {
		setting, value, lastWords, want string
	}{
		{cluster.CountSetting, "5", "wrote 5 records", "wrote 5 records"},
		{cluster.UntilSetting, "946684860000", "", "time limit reached"}, // a minute after the start of synctest's clock
	} {
		withClient := func(spec *cluster.Spec, _ *fakeHost) {
			spec.Nodes = append(spec.Nodes, cluster.Node{Name: name, ID: 1, Role: cluster.Measuring})
			spec.Settings = map[string]map[string]string{
				name: {"produce": "orders", cluster.RestartSetting: "always", test.setting: test.value},
			}
		}
		withFixture(t, withClient, func(b *fixture) {
			b.must(b.up)
			if n := b.later(2*time.Minute, name); n.PID == 0 {
				t.Fatalf("it does not run: %+v", n)
			}
			b.must(func() error {
				defer b.host.end(b.member(name).Process.PID, host.Exit{Known: true})
				file := filepath.Join(host.NodeFolder(b.dir, name), client.FinishedFile)
				return errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(test.lastWords), 0o600))
			})

			for step, do := range []func() error{func() error { return nil }, b.up, func() error { return b.heal(cluster.Request{}) }} {
				b.must(do)
				if n := b.later(time.Minute, name); n.State != cluster.Exited || n.Restarts > 0 || (step == 0 && n.Reason != test.want) {
					t.Errorf("%s, step %d: got %+v, want an exit because %s", test.setting, step, n, test.want)
				}
			}
		})
	}
}
