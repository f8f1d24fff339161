package kclient

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/layout"
	"kdrill/internal/testkit/freeport"
	"kdrill/node/coordinator/testkit/zktest"
)

// testZooKeeper is a ZooKeeper node with the znodes of a cluster below a chroot.
type testZooKeeper struct {
	t       *testing.T
	address string
	session *ensemble.Session
}

const chroot = "/kafka/east"

func startZooKeeper(t *testing.T, clusterID string, registered ...int32) *testZooKeeper {
	t.Helper()
	server := zktest.Serve(t)
	limited, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, err := znodes.Dial(limited, znodes.Config{Connect: server})
	if err != nil {
		t.Fatal(err)
	}
	first.Close()
	z := &testZooKeeper{t: t, address: server + chroot}
	if z.session, err = ensemble.Connect(ensemble.Config{Servers: []string{server}, Timeout: time.Minute}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(z.session.Close)
	z.create(layout.ClusterID, `{"version":"1","id":"`+clusterID+`"}`)
	z.create(layout.BrokerIDs, "")
	z.create(layout.Config, "")
	for _, id := range registered {
		z.create(layout.Broker(id), "{}")
	}
	return z
}

func (z *testZooKeeper) create(at, data string) {
	parent := "/"
	for name := range strings.SplitSeq(path.Dir(chroot+at), "/") {
		parent = path.Join(parent, name)
		_, _ = z.session.Create(parent, nil, 0, zk.WorldACL(zk.PermAll)) // it may exist
	}
	if _, err := z.session.Create(chroot+at, []byte(data), 0, zk.WorldACL(zk.PermAll)); err != nil {
		z.t.Fatal(err)
	}
}

// unattended returns the client of a job in a fresh container. The brokers name a ZooKeeper, and listen at an address.
func (o *outage) unattended(t *testing.T, zookeeper, listener string) *Client {
	o.ofBrokers.Store(&map[string]string{
		"zookeeper.connect": zookeeper, "listeners": "PLAINTEXT://" + listener,
		"min.insync.replicas": "2", "log.retention.hours": "48", "log.cleanup.policy": "delete",
	})
	cfg := o.cfg
	cfg.Memos = t.TempDir()
	cfg.UnattendedSince = time.Now()
	return clientOf(t, cfg)
}

func TestTheConfigsOfTopicsComeFromTheZnodes(t *testing.T) {
	t.Parallel()
	z := startZooKeeper(t, clusterOfTests, 0, 2)
	z.create("/config/topics/orders", `{"version":1,"config":{"min.insync.replicas":" 3","cleanup.policy":"compact"}}`)
	z.create("/config/topics/plain", `{"version":1,"config":{}}`)
	z.create("/brokers/topics/ancient", `{"version":1,"partitions":{"0":[0]}}`)
	o := newOutage(t)
	var notices []string
	o.cfg.Announce = func(text string) { notices = append(notices, text) }
	c := o.unattended(t, z.address, "0.0.0.0:9092")
	topics := []string{"orders", "plain", "ancient", "missing"}
	resp, err := c.DescribeConfigs(t.Context(), topics, "min.insync.replicas", "retention.ms", "cleanup.policy", "remote.storage.enable")
	if err != nil || o.kept.Load() > 0 {
		t.Fatalf("got %v after %d requests to brokers", err, o.kept.Load())
	}
	got := map[string]string{}
	for _, topic := range resp.Resources {
		got[topic.ResourceName] = fmt.Sprint(topic.ErrorCode)
		for _, one := range topic.Configs {
			got[topic.ResourceName] += fmt.Sprintf(", %s of %s", *one.Value, sourceOf(one.Source))
		}
	}
	const inherited = "0, 2 of broker, 172800000 of broker, delete of broker"
	want := map[string]string{
		"orders": "0, 3 of topic, 172800000 of broker, compact of topic", "plain": inherited, "ancient": inherited,
		"missing": fmt.Sprint(kerr.UnknownTopicOrPartition.Code),
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}
	if !slices.Equal(c.CutOff(), []int32{1}) || c.FoundZooKeeper().State != zkstate.FoundServing {
		t.Errorf("cut off: %v; found: %+v", c.CutOff(), c.FoundZooKeeper())
	}
	if len(notices) != 1 || !strings.Contains(notices[0], z.address) {
		t.Errorf("the notices are %q", notices)
	}
	if _, err := c.AskAside(t.Context(), c.Addr(1), requestFor("orders")); !Withheld(err) || o.kept.Load() > 0 {
		t.Errorf("a request to the broker that is cut off: %v", err)
	}
}

func TestACommandThatNeedsConfigsSparesTheBrokersOfASilentZooKeeper(t *testing.T) {
	o := newOutageOf(t, 1)
	o.restore()
	o.cfg.NeedsConfigs = true
	refusing := fmt.Sprint("127.0.0.1:", freeport.One(t))
	for listener, isSent := range map[string]bool{o.cfg.Bootstrap[0]: false, "0.0.0.0:9092": true} {
		if err := readConfigs(t, o.unattended(t, refusing, listener)); Withheld(err) == isSent || (o.kept.Swap(0) > 0) != isSent {
			t.Errorf("with a broker at %s: %v", listener, err)
		}
	}
}

func TestAForgottenChrootIsNamed(t *testing.T) {
	o := newOutageOf(t, 1)
	o.cfg.ZooKeeper = strings.TrimSuffix(startZooKeeper(t, clusterOfTests, 0).address, chroot)
	if err := readConfigs(t, o.unattended(t, "", "")); !Withheld(err) || !strings.Contains(err.Error(), "check its chroot") {
		t.Errorf("got %v", err)
	}
}

func TestADamagedZnodeGivesNoDefaults(t *testing.T) {
	t.Parallel()
	z := startZooKeeper(t, clusterOfTests)
	z.create("/config/topics/orders", `{"config":`)
	c := newOutage(t).unattended(t, z.address, "")
	for _, topic := range []string{"orders", "../brokers/1", ".."} {
		if resp, err := c.DescribeConfigs(t.Context(), []string{topic}); !Withheld(err) {
			t.Errorf("%s: %+v, %v", topic, resp, err)
		}
	}
}

func TestWhatTheBrokersZooKeeperShows(t *testing.T) {
	t.Parallel()
	o := newOutageOf(t, 1)
	beside, container := o.cfg.Bootstrap[0], "0.0.0.0:9092"
	refusing := fmt.Sprint("127.0.0.1:", freeport.One(t))
	working := startZooKeeper(t, clusterOfTests, 0).address
	for _, scene := range []struct {
		name, zookeeper, listener string
		want                      zkstate.FoundState
		isOff                     bool
	}{
		{name: "a node of two is down", zookeeper: refusing + "," + working, listener: beside, want: zkstate.FoundServing},
		{name: "it is down", zookeeper: refusing, listener: beside, want: zkstate.FoundSilent},
		{name: "no majority", zookeeper: refusing + "," + zooKeeperSaying(t, noQuorum), listener: beside, want: zkstate.FoundWithoutQuorum},
		{name: "the localhost of a container", zookeeper: refusing, listener: container},
		{name: "it wants TLS", zookeeper: zooKeeperSaying(t, ""), listener: beside},
		{name: "another cluster", zookeeper: startZooKeeper(t, "other", 0).address, listener: beside},
		{name: "a hostile address", zookeeper: refusing + "/\x1b[2J", listener: beside},
		{name: "it is turned off", zookeeper: working, listener: beside, isOff: true},
	} {
		o.cfg.WithoutFoundZooKeeper = scene.isOff
		c := o.unattended(t, scene.zookeeper, scene.listener)
		_, err := c.DescribeConfigs(t.Context(), []string{"orders"})
		if got := c.FoundZooKeeper().State; got != scene.want || Withheld(err) == (got == zkstate.FoundServing) || o.kept.Load() > 0 {
			t.Errorf("%s: state %d, error %v, %d requests to brokers", scene.name, got, err, o.kept.Load())
		}
	}
}

func TestNodesOfZooKeeperAreAbsentOnlyBesideAServingOne(t *testing.T) {
	serving := zooKeeperSaying(t, "Mode: follower\n")
	electing := zooKeeperSaying(t, "This ZooKeeper instance is not currently serving requests\n")
	for name, c := range map[string]struct {
		view zooKeeperView
		want string
	}{
		"one of two":    {zooKeeperView{state: zooKeeperServes, address: serving + "," + electing}, electing},
		"a single node": {zooKeeperView{state: zooKeeperServes, address: electing}, ""},
		"no quorum":     {zooKeeperView{state: zooKeeperDown, address: serving + "," + electing}, ""},
	} {
		client := clientOf(t, Config{Bootstrap: []string{serving}})
		client.zooKeeper.view.Store(&c.view)
		if got := strings.Join(client.AbsentFoundNodes(t.Context()), ","); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
