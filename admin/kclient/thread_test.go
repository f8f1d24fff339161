package kclient

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/internal/route"
	"kdrill/internal/testkit/synctest"
)

// outage is a cluster with ZooKeeper whose brokers keep each request for the configs of a topic until restore is called.
type outage struct {
	*kfake.Cluster
	cfg       Config
	kept      atomic.Int32
	restore   func()
	isSpared  atomic.Pointer[func(broker int32, req *kmsg.DescribeConfigsRequest) bool] // such a request is answered at once
	ofBrokers atomic.Pointer[map[string]string]
}

const clusterOfTests = "depot"

func newOutage(t *testing.T) *outage { return newOutageOf(t, 3) }

func newOutageOf(t *testing.T, brokers int) *outage {
	t.Helper()
	fake := newFake(t, kfake.NumBrokers(brokers), kfake.SeedTopics(1, "orders"), kfake.ClusterID(clusterOfTests))
	return startOutage(t, fake, Config{Bootstrap: fake.ListenAddrs()})
}

func newVirtualOutage(t *testing.T, brokers int) *outage {
	t.Helper()
	fake, cfg := newVirtualFake(t, brokers, kfake.SeedTopics(1, "orders"), kfake.ClusterID(clusterOfTests))
	return startOutage(t, fake, cfg)
}

func startOutage(t *testing.T, fake *kfake.Cluster, cfg Config) *outage {
	cfg.Memos = t.TempDir()
	cfg.Deadline = 10 * time.Second
	back := make(chan struct{})
	o := &outage{Cluster: fake, cfg: cfg, restore: sync.OnceFunc(func() { close(back) })}
	o.spare(func(int32, *kmsg.DescribeConfigsRequest) bool { return false })
	o.ofBrokers.Store(&map[string]string{})
	t.Cleanup(o.restore)
	fake.ControlKey(int16(kmsg.ApiVersions), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		resp := r.ResponseKind().(*kmsg.ApiVersionsResponse)
		kversion.V2_8_0().EachMaxKeyVersion(func(key, version int16) {
			resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
		})
		return resp, nil, true
	})
	fake.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		req := r.(*kmsg.DescribeConfigsRequest)
		if !isTopic(req.Resources[0]) {
			return describeBroker(req, *o.ofBrokers.Load()), nil, true
		}
		if !(*o.isSpared.Load())(fake.CurrentNode(), req) {
			o.kept.Add(1)
			fake.SleepControl(func() { <-back })
		}
		return nil, nil, false
	})
	return o
}

func (o *outage) spare(which func(broker int32, req *kmsg.DescribeConfigsRequest) bool) {
	o.isSpared.Store(&which)
}

func describeBroker(req *kmsg.DescribeConfigsRequest, values map[string]string) kmsg.Response {
	broker := configsOwner{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: req.Resources[0].ResourceName}
	for name, value := range values {
		broker.Configs = append(broker.Configs, config{Name: name, Value: &value, Source: kmsg.ConfigSourceStaticBrokerConfig})
	}
	resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
	resp.Resources = append(resp.Resources, broker)
	return resp
}

func newFake(t *testing.T, options ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	fake, err := kfake.NewCluster(options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	return fake
}

// newVirtualFake starts brokers on a network in memory, for tests with [synctest].
func newVirtualFake(t *testing.T, brokers int, options ...kfake.Opt) (*kfake.Cluster, Config) {
	t.Helper()
	var network kfake.VirtualNetwork
	var ports []int
	for i := range brokers {
		ports = append(ports, 9092+i)
	}
	fake := newFake(t, append(options, kfake.Ports(ports...), kfake.ListenFn(network.Listen))...)
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		return network.DialContext(ctx, "tcp", address)
	}
	return fake, Config{Bootstrap: fake.ListenAddrs(), Route: route.Over(dial)}
}

func clientOf(t *testing.T, cfg Config) *Client {
	t.Helper()
	c, err := NewClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func readConfigs(t *testing.T, c *Client) error {
	_, err := c.TopicConfigs(t.Context(), "orders")
	return err
}

func TestTwoBrokersConfirmAnOutageUntilZooKeeperReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newVirtualOutage(t, 3)
		var clients []*Client
		var asking sync.WaitGroup
		for range 5 {
			c := clientOf(t, o.cfg)
			clients = append(clients, c)
			asking.Go(func() {
				if err := readConfigs(t, c); !Withheld(err) || !c.ZooKeeperSuspected() {
					t.Errorf("got %v, and ZooKeeper is suspected: %t", err, c.ZooKeeperSuspected())
				}
			})
		}
		asking.Wait()
		if _, err := clients[0].Change(t.Context(), kmsg.NewPtrCreateTopicsRequest()); !Withheld(err) {
			t.Errorf("a change during the outage: %v", err)
		}
		if got := o.kept.Load(); got != 2 {
			t.Errorf("%d threads are kept, want 2", got)
		}
		o.restore()
		for _, c := range clients {
			c.pending.Wait()
		}
		if clients[0].ZooKeeperSuspected() {
			t.Error("ZooKeeper is suspected after its return")
		}
		if err := readConfigs(t, clients[0]); err != nil {
			t.Error(err)
		}
	})
}

func TestTheNextCommandRemembersTheOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newVirtualOutage(t, 3)
		for range 3 {
			c := clientOf(t, o.cfg)
			if err := readConfigs(t, c); !Withheld(err) || o.kept.Load() != 2 {
				t.Fatalf("got %v after %d requests", err, o.kept.Load())
			}
			c.Close()
		}
		o.restore()
		c := clientOf(t, o.cfg)
		if _, err := c.Brokers(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.ZooKeeperIsBack()
		if err := readConfigs(t, c); err != nil {
			t.Error(err)
		}
	})
}

func TestNoThreadIsRiskedWithoutAMemoryOrInAKnownOutage(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	o := newOutage(t)
	o.restore()
	for _, call := range []struct {
		name, memos, zookeeper string
		isSent                 bool
	}{
		{"a first call", o.cfg.Memos, "", false},
		{"a second call", o.cfg.Memos, "", true},
		{"an unusable folder", filepath.Join(file, "below"), "", false},
		{"a ZooKeeper with all brokers", t.TempDir(), startZooKeeper(t, clusterOfTests, 0, 1, 2).address, true},
		{"a ZooKeeper without the brokers", o.cfg.Memos, startZooKeeper(t, clusterOfTests).address, false},
		{"the ZooKeeper of another cluster", t.TempDir(), startZooKeeper(t, "other", 0, 1, 2).address, false},
		{"a lost majority", o.cfg.Memos, zooKeeperSaying(t, noQuorum), false},
	} {
		cfg := o.cfg
		cfg.Memos = call.memos
		cfg.ZooKeeper = call.zookeeper
		cfg.UnattendedSince = time.Now()
		_, err := clientOf(t, cfg).describeInBatches(t.Context(), requestFor("orders"))
		if isSent := o.kept.Swap(0) > 0; isSent != call.isSent || Withheld(err) == isSent {
			t.Errorf("%s: sent %t, error %v", call.name, isSent, err)
		}
	}
}

const noQuorum = "This ZooKeeper instance is not currently serving requests\n"

func zooKeeperSaying(t *testing.T, text string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Read(make([]byte, 4))
			_, _ = conn.Write([]byte(text))
			conn.Close()
		}
	}()
	return listener.Addr().String()
}

func requestFor(topics ...string) *kmsg.DescribeConfigsRequest {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for _, name := range topics {
		topic := kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name}
		req.Resources = append(req.Resources, topic)
	}
	return req
}

func TestOneBrokerThatIsCutOffIsNoOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newVirtualOutage(t, 3)
		var first atomic.Pointer[int32]
		o.spare(func(broker int32, _ *kmsg.DescribeConfigsRequest) bool {
			first.CompareAndSwap(nil, &broker)
			return broker != *first.Load()
		})
		for call := range 12 {
			c := clientOf(t, o.cfg)
			if err := readConfigs(t, c); err != nil || c.ZooKeeperSuspected() || o.kept.Load() != 1 {
				t.Fatalf("call %d: %v, with %d kept threads; ZooKeeper is suspected: %t", call, err, o.kept.Load(), c.ZooKeeperSuspected())
			}
			c.Close()
		}
	})
}

func TestASlowRequestIsAwaitedIfASmallOneIsAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newVirtualOutage(t, 1)
		o.spare(func(_ int32, req *kmsg.DescribeConfigsRequest) bool {
			if o.kept.Load() > 0 {
				o.restore()
			}
			return len(req.Resources) == 1
		})
		c := clientOf(t, o.cfg)
		if _, err := c.Metadata(t.Context()); err != nil {
			t.Fatal(err)
		}
		resp, err := c.askOne(t.Context(), func() kmsg.Request { return requestFor("orders", "orders") })
		if err != nil || len(resp.(*kmsg.DescribeConfigsResponse).Resources) != 2 || c.ZooKeeperSuspected() {
			t.Errorf("got %v; ZooKeeper is suspected: %t", err, c.ZooKeeperSuspected())
		}
	})
}

// keepAll makes the brokers keep all requests of a kind until the test ends.
func (o *outage) keepAll(t *testing.T, key kmsg.Key) {
	t.Cleanup(synctest.Wait) // kfake can deadlock if it closes while a kept request wakes up
	o.ControlKey(int16(key), func(kmsg.Request) (kmsg.Response, error, bool) {
		o.KeepControl()
		o.SleepControl(func() { <-t.Context().Done() })
		return nil, nil, false
	})
}

func TestABusyControllerIsNoEvidence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newVirtualOutage(t, 1)
		o.restore()
		o.keepAll(t, kmsg.CreatePartitions)
		o.cfg.Deadline = 2 * time.Second
		c := clientOf(t, o.cfg)
		if _, err := c.Metadata(t.Context()); err != nil {
			t.Fatal(err)
		}
		_, err := c.Change(t.Context(), kmsg.NewPtrCreatePartitionsRequest())
		if err == nil || !strings.Contains(err.Error(), "may have been applied") {
			t.Errorf("the slow change: %v", err)
		}
		if l := c.cluster.Load().ledger.Load(); len(l.Unanswered) > 0 {
			t.Errorf("the ledger counts %+v", l.Unanswered)
		}
	})
}

func TestAStuckChangeMayHaveBeenApplied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newVirtualOutage(t, 1)
		o.keepAll(t, kmsg.IncrementalAlterConfigs)
		_, err := clientOf(t, o.cfg).AskAside(t.Context(), o.cfg.Bootstrap[0], kmsg.NewPtrIncrementalAlterConfigsRequest())
		if !Withheld(err) || !strings.Contains(err.Error(), "may have been applied") {
			t.Errorf("got %v", err)
		}
	})
}

func TestOnlyACancellationIsSentDuringAnOutage(t *testing.T) {
	t.Parallel()
	o := newOutage(t)
	var received atomic.Int32
	o.ControlKey(int16(kmsg.AlterPartitionAssignments), func(r kmsg.Request) (kmsg.Response, error, bool) {
		o.KeepControl()
		received.Add(int32(len(r.(*kmsg.AlterPartitionAssignmentsRequest).Topics[0].Partitions)))
		return r.ResponseKind(), nil, true
	})
	o.cfg.ZooKeeper = zooKeeperSaying(t, noQuorum)
	c := clientOf(t, o.cfg)
	var move, cancellation kadm.AlterPartitionAssignmentsReq
	for partition := range int32(30) {
		move.Assign("orders", partition, []int32{1})
		cancellation.CancelAssign("orders", partition)
	}
	if _, err := c.Reassign(t.Context(), move); !Withheld(err) || received.Load() != 0 {
		t.Errorf("a move: %v, with %d partitions", err, received.Load())
	}
	if _, err := c.Reassign(t.Context(), cancellation); err != nil || received.Load() != 30 {
		t.Errorf("a cancellation: %v, with %d partitions", err, received.Load())
	}
}

func TestTheMovesOfABusyControllerAreAwaited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newVirtualOutage(t, 1)
		var asked atomic.Int32
		o.ControlKey(int16(kmsg.ListPartitionReassignments), func(r kmsg.Request) (kmsg.Response, error, bool) {
			o.KeepControl()
			asked.Add(1)
			o.SleepControl(func() { <-time.After(controllerTimeout + time.Second) })
			return r.ResponseKind(), nil, true
		})
		if _, err := clientOf(t, o.cfg).ListMoves(t.Context()); err != nil || asked.Load() != 2 {
			t.Errorf("got %v after %d requests", err, asked.Load())
		}
	})
}

func TestARefusalShowsNothingAboutZooKeeper(t *testing.T) {
	answer := func(codes ...int16) kmsg.Response {
		resp := kmsg.NewPtrDescribeConfigsResponse()
		for _, code := range codes {
			resp.Resources = append(resp.Resources, configsOwner{ErrorCode: code})
		}
		return resp
	}
	denied, unknown := kerr.TopicAuthorizationFailed.Code, kerr.UnknownTopicOrPartition.Code
	for i, resp := range []kmsg.Response{answer(), answer(denied), answer(unknown, denied), kmsg.NewPtrFindCoordinatorResponse()} {
		if cameFromZooKeeper(resp) {
			t.Errorf("response %d counts as the return of ZooKeeper", i)
		}
	}
	if !cameFromZooKeeper(answer(denied, 0)) {
		t.Error("the configs of a topic do not count")
	}
}

func TestBatchesFollowTheSpeedOfTheBroker(t *testing.T) {
	for perItem, want := range map[time.Duration][]int{
		0:                     {1, 10, 100, 500, 89},
		4 * time.Millisecond:  {1, 10, 100, 125, 125},
		24 * time.Millisecond: {1, 10, 20, 20, 20},
		time.Second:           {1, 1, 1, 1, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			var sizes []int
			err := inBatches(make([]string, 700), func(items []string) error {
				<-time.After(time.Duration(len(items)) * perItem)
				sizes = append(sizes, len(items))
				return nil
			})
			if err != nil || !slices.Equal(sizes[:5], want) {
				t.Errorf("with %s for an item: %v, %v", perItem, sizes[:5], err)
			}
		})
	}
}

// playDay lets a command and a console apply every minute of an outage. Brokers close each connection after ten minutes.
func playDay(brokers []string) (l ledger, sentAt []int) {
	start := time.Now()
	for minute := range 24 * 60 {
		for _, willStay := range []bool{false, false, true} {
			a := applicant{brokers: brokers, members: len(brokers), willStay: willStay}
			a.Broker = brokers[len(l.Unanswered)%len(brokers)]
			a.At = start.Add(time.Duration(minute) * time.Minute)
			a.IsStuck = true
			if willStay {
				a.AwaitedUntil = a.At.Add(10 * time.Minute)
			}
			if l.admit(a) == sendNow {
				sentAt = append(sentAt, minute)
			}
		}
	}
	return l, sentAt
}

func TestADayWithoutZooKeeperCostsABrokerAtMostTwoThreads(t *testing.T) {
	for _, brokers := range [][]string{{"a"}, {"a", "b", "c"}, {"a", "b", "c", "d", "e", "f", "g", "h"}} {
		if l, _ := playDay(brokers); len(l.at("a")) > 2 {
			t.Errorf("one of %d brokers loses %d threads", len(brokers), len(l.at("a")))
		}
	}
	if _, got := playDay([]string{"a", "b", "c"}); !slices.Equal(got, []int{0, 0, 0, 10, 70}) {
		t.Errorf("requests were sent in the minutes %v", got)
	}
}

func TestOnlyARegisteredBrokerGetsItsThreadsBack(t *testing.T) {
	now := time.Now()
	old := now.Add(-time.Minute)
	l := ledger{Unanswered: []attempt{
		{Broker: "a", ID: "1", At: old, IsStuck: true},
		{Broker: "a", ID: "1", At: now, IsStuck: true},
		{Broker: "b", ID: "2", At: old, IsStuck: true},
		{Broker: "clone", ID: "1", At: old, IsStuck: true},
	}}
	brokers := []string{"a", "b"}
	l.noteWorking(brokers, []int32{1}, now)
	if len(l.at("a")) != 1 || len(l.at("b")) != 1 || len(l.evidence(brokers, 2)) > 0 || len(l.evidence([]string{"clone"}, 1)) != 1 {
		t.Errorf("the ledger has %+v", l.Unanswered)
	}
}

func TestTheLedgerOfAnEarlierReleaseCounts(t *testing.T) {
	o := newOutageOf(t, 1)
	c := clientOf(t, o.cfg)
	v, err := c.view(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	v.update(func(l *ledger) { l.Since = time.Now() })
	files, _ := filepath.Glob(filepath.Join(o.cfg.Memos, "*.json"))
	const old = `{"since":"2026-01-01T00:00:00Z","unanswered":[{"broker":%q,"id":"0","at":%q,"stuck":true,"circumstances":"1 brokers"}]}`
	if err := os.WriteFile(files[0], fmt.Appendf(nil, old, v.members[0], time.Now().Format(time.RFC3339)), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := readConfigs(t, c); !Withheld(err) || o.kept.Load() > 0 {
		t.Errorf("got %v after %d requests", err, o.kept.Load())
	}
}

func TestTheListenersOfABrokerShareItsLimit(t *testing.T) {
	var l ledger
	for i, want := range []verdict{sendNow, sendNow, withhold} {
		listener := "kafka-1:" + strconv.Itoa(9092+i)
		a := applicant{attempt: attempt{Broker: listener, ID: "1", At: time.Now(), IsStuck: true}, brokers: []string{listener}, members: 1}
		if got := l.admit(a); got != want {
			t.Errorf("%s: verdict %d, want %d", listener, got, want)
		}
	}
}
