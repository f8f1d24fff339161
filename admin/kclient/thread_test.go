package kclient

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// outage is a cluster whose brokers keep each request for the configs of a topic until restore is called.
type outage struct {
	cfg     Config
	kept    atomic.Int32
	restore func()
}

func newOutage(t *testing.T) *outage {
	t.Helper()
	fake := newFake(t, kfake.NumBrokers(3), kfake.SeedTopics(1, "orders"))
	back := make(chan struct{})
	o := &outage{restore: sync.OnceFunc(func() { close(back) })}
	o.cfg = Config{Bootstrap: fake.ListenAddrs(), Memos: t.TempDir(), Deadline: 10 * time.Second}
	t.Cleanup(o.restore)
	fake.ControlKey(int16(kmsg.ApiVersions), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		resp := r.ResponseKind().(*kmsg.ApiVersionsResponse)
		kversion.V2_8_0().EachMaxKeyVersion(func(key, version int16) {
			resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
		})
		return resp, nil, true
	})
	fake.ControlKey(int16(kmsg.DescribeConfigs), func(kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		o.kept.Add(1)
		fake.SleepControl(func() { <-back })
		return nil, nil, false
	})
	return o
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

func TestOneThreadIsKeptUntilZooKeeperReturns(t *testing.T) {
	t.Parallel()
	o := newOutage(t)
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
	if got := o.kept.Load(); got != 1 {
		t.Errorf("%d threads are kept, want 1", got)
	}
	o.restore()
	for _, c := range clients {
		c.background.Wait()
	}
	if clients[0].ZooKeeperSuspected() {
		t.Error("ZooKeeper is suspected after its return")
	}
	if err := readConfigs(t, clients[0]); err != nil {
		t.Error(err)
	}
}

func TestTheNextCommandRemembersTheOutage(t *testing.T) {
	t.Parallel()
	o := newOutage(t)
	for range 3 {
		c := clientOf(t, o.cfg)
		if err := readConfigs(t, c); !Withheld(err) || o.kept.Load() != 1 {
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
		{"a working ZooKeeper", t.TempDir(), zooKeeperSaying(t, "Zookeeper version: 3.8.4\nZxid: 0x1\nMode: follower\n"), true},
		{"a lost majority", o.cfg.Memos, zooKeeperSaying(t, "This ZooKeeper instance is not currently serving requests\n"), false},
	} {
		cfg := o.cfg
		cfg.Memos = call.memos
		cfg.ZooKeeper = call.zookeeper
		cfg.UnattendedSince = time.Now()
		err := readConfigs(t, clientOf(t, cfg))
		if isSent := o.kept.Swap(0) > 0; isSent != call.isSent || Withheld(err) == isSent {
			t.Errorf("%s: sent %t, error %v", call.name, isSent, err)
		}
	}
}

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

// playDay lets a console and a command apply every minute of an outage. Brokers close each connection after ten minutes.
func playDay(brokers []string, circumstances func(minute int) string) (l ledger, sentAt []int) {
	start := time.Now()
	for minute := range 24 * 60 {
		for _, willStay := range []bool{false, true} {
			a := applicant{brokers: brokers, members: len(brokers), willStay: willStay}
			a.Broker = brokers[len(l.Unanswered)%len(brokers)]
			a.At = start.Add(time.Duration(minute) * time.Minute)
			a.Circumstances = circumstances(minute)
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
	steady := func(int) string { return "" }
	flapping := func(minute int) string { return strconv.Itoa(minute % 2) }
	for _, brokers := range [][]string{{"a"}, {"a", "b", "c"}, {"a", "b", "c", "d", "e", "f", "g", "h"}} {
		for _, circumstances := range []func(int) string{steady, flapping} {
			if l, _ := playDay(brokers, circumstances); len(l.at("a")) > 2 {
				t.Errorf("one of %d brokers loses %d threads", len(brokers), len(l.at("a")))
			}
		}
	}
	if _, got := playDay([]string{"a", "b", "c"}, steady); !slices.Equal(got, []int{0, 0, 10, 70}) {
		t.Errorf("requests were sent in the minutes %v", got)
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
