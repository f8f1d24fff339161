package operate

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/cluster/testkit/stage"
	"kdrill/node/coordinator/testkit/zktest"
)

// scene is a cluster with a schema registry and a connector, in which a colleague works while a question is open. Its topic orders has
// one partition.
type scene struct {
	t         *testing.T
	brokers   *kfake.Cluster
	client    *kclient.Client
	connector atomic.Pointer[fakeConnector]
	listing   atomic.Pointer[string] // of all connectors; nil for none
	zookeeper *znodes.Client         // nil until it is used
	snapshot  *admin.Snapshot        // replaces the brokers in plans, for states that they cannot have
}

type fakeConnector struct{ state, file string }

func newScene(t *testing.T) *scene {
	t.Helper()
	s := &scene{t: t}
	s.connector.Store(&fakeConnector{"RUNNING", "a.txt"})
	var err error
	s.brokers, err = kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	s.must(err)
	t.Cleanup(s.brokers.Close)
	s.brokers.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(r kmsg.Request) (kmsg.Response, error, bool) {
		r.(*kmsg.DescribeUserSCRAMCredentialsRequest).Users = nil // unlike Apache's brokers, these do not take an empty list for all
		return nil, nil, false
	})
	registry := srfake.New()
	t.Cleanup(registry.Close)
	worker := httptest.NewServer(http.HandlerFunc(s.serveConnect))
	t.Cleanup(worker.Close)
	cfg := kclient.Config{Bootstrap: s.brokers.ListenAddrs(), Registry: registry.URL(), Connect: worker.URL, Deadline: time.Minute}
	cfg.ThrottleNotes = t.TempDir()
	s.client, err = kclient.Dial(t.Context(), cfg)
	s.must(err)
	t.Cleanup(s.client.Close)
	return s
}

func (s *scene) serveConnect(w http.ResponseWriter, r *http.Request) {
	now := s.connector.Load()
	body := "{}"
	switch r.URL.Path {
	case "/connectors":
		listing := s.listing.Load()
		switch {
		case listing == nil:
			body = "[]"
		case r.URL.RawQuery == "":
			body = `["files"]`
		default:
			body = *listing
		}
	case "/connectors/files":
		body = fmt.Sprintf(`{"name":"files","config":{"connector.class":"Files","file":%q}}`, now.file)
	case "/connectors/files/status":
		body = fmt.Sprintf(`{"connector":{"state":%q}}`, now.state)
	case "/connectors/files/offsets":
		body = `{"offsets":[{"partition":{"file":"a.txt"},"offset":{"position":4}}]}`
	case "/connector-plugins/Files/config":
		body = "[]"
	}
	_, _ = io.WriteString(w, body)
}

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) znodes() *znodes.Client {
	if s.zookeeper != nil {
		return s.zookeeper
	}
	s.zookeeper = s.dialZooKeeper(zktest.Serve(s.t, "tickTime=500"))
	return s.zookeeper
}

func (s *scene) dialZooKeeper(address string) *znodes.Client {
	waiting, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	client, err := znodes.Dial(waiting, znodes.Config{Connect: address})
	s.must(err)
	s.t.Cleanup(client.Close)
	return client
}

// preview plans an [Operation].
func (s *scene) preview(o any) (Plan, error) {
	if _, isOnZnode := o.(OnZnode); !isOnZnode && s.snapshot != nil {
		return planFor(o, s.snapshot)
	}
	return o.(Operation).prepare(s.t.Context(), s.envOf(o))
}

func (s *scene) plan(o any) Plan {
	s.t.Helper()
	plan, err := s.preview(o)
	s.must(err)
	return plan
}

// try carries out an [Operation].
func (s *scene) try(o any) (string, error) {
	result, err := PrepareUnexamined(s.envOf(o), o.(Operation)).Run(s.t.Context(), Yes)
	return result.Done, err
}

func (s *scene) envOf(o any) Env {
	if _, isOnZnode := o.(OnZnode); isOnZnode {
		return Env{Znodes: s.znodes()}
	}
	return Env{Client: s.client}
}

// event is something that happens in a scene.
type event func(*scene)

// run returns the event that carries out operations and other events.
func run(all ...any) event {
	return func(s *scene) {
		s.t.Helper()
		for _, o := range all {
			if other, ok := o.(event); ok {
				other(s)
				continue
			}
			_, err := s.try(o)
			s.must(err)
		}
	}
}

func (s *scene) newClient(opts ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(s.brokers.ListenAddrs()...), kgo.DefaultProduceTopic("orders"))...)
	s.must(err)
	s.t.Cleanup(client.Close)
	return client
}

// write returns the event that adds records to orders.
func write(n int) event {
	return func(s *scene) {
		records := make([]*kgo.Record, n)
		for i := range records {
			records[i] = kgo.StringRecord("x")
		}
		s.must(s.newClient().ProduceSync(s.t.Context(), records...).FirstErr())
	}
}

// begin starts a producer with the transactional ID checkout, which leaves a transaction open in orders.
func (s *scene) begin() *kgo.Client {
	producer := s.newClient(kgo.TransactionalID("checkout"))
	s.must(producer.BeginTransaction())
	s.must(producer.ProduceSync(s.t.Context(), kgo.StringRecord("x")).FirstErr())
	return producer
}

func beginTransaction(s *scene) { s.begin() }

// answer replaces all responses to a kind of request.
func answer[R kmsg.Response](s *scene, key kmsg.Key, fill func(R)) {
	s.brokers.ControlKey(int16(key), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.brokers.KeepControl()
		resp := r.ResponseKind()
		fill(resp.(R))
		return resp, nil, true
	})
}

func (s *scene) read() *admin.Snapshot {
	snapshot, err := observe.Once(s.t.Context(), s.client, interests.Everything())
	s.must(err)
	return snapshot
}

// records returns the number of records in orders, or -1 if there is no such topic.
func (s *scene) records() int64 {
	t, ok := s.read().Topic("orders")
	if !ok {
		return -1
	}
	n, _ := recordsOf(t)
	return n
}

func (s *scene) committed() int64 {
	g, _ := s.read().Group("billing")
	return g.Partitions[0].Committed
}

// join starts a member of billing that commits nothing, and waits until it has joined.
func (s *scene) join(opts ...kgo.Opt) *kgo.Client {
	member := s.newClient(append(opts, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
	stage.Eventually(s.t, time.Minute, "the member reads orders", func() bool {
		id, _ := member.GroupMetadata()
		g, ok := s.read().Group("billing")
		return ok && g.State == "Stable" && len(g.Members) == 1 && g.Members[0].ID == id
	})
	return member
}
