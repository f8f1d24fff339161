package records

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/records"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/shared/failover"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// tailScene is the screen of orders in the healthy cluster, in which broker-1 leads partition 0.
type tailScene struct {
	*Screen
	d      contract.Data
	orders *admin.Topic
	to     records.Place
	losses []records.Loss
	epoch  int32
}

func newTailScene(name string) *tailScene {
	c := &tailScene{Screen: New(name), d: uitest.Healthy(), to: records.Place{0: 0, 1: 0}}
	c.orders, _ = c.d.Snapshot.Topic("orders")
	c.d.Events = nil
	c.Update(c.d)
	c.Enter()
	return c
}

// receive sends a batch one second after the previous one.
func (c *tailScene) receive(partition int32, values ...string) {
	c.d.Now = c.d.Now.Add(time.Second)
	b := contract.Batch{Name: c.session.Name}
	for _, value := range values {
		r := record(partition, c.to[partition], "", value)
		r.Time, r.LeaderEpoch = c.d.Now, c.epoch
		b.Records = append(b.Records, r)
		c.to[partition]++
	}
	b.At, b.Live, b.Begins, b.Losses = c.d.Now, true, true, c.losses
	b.From, b.To = records.Place{}, records.Place{0: c.to[0], 1: c.to[1]}
	c.Update(c.d)
	c.Update(b)
}

// order returns the order of a fault key, such as "kill broker-1 leader:orders/0".
func (c *tailScene) order(key string) string {
	c.Update(c.d)
	for _, r := range keyFor(c.Keys(), key).Press() {
		if o, isOrder := r.(cluster.Order); isOrder {
			return strings.Join(slices.Concat([]string{string(o.Verb)}, o.Nodes, o.Words, o.Extent.Partitions), " ")
		}
	}
	return ""
}

func TestTheFaultKeysOfATailChooseTheirBroker(t *testing.T) {
	const ofFollower = string(cluster.PauseReplication) + " "
	node := func(c *tailScene, id int) *cluster.NodeStatus { return &c.d.Status.Nodes[id-1] }
	kill := func(c *tailScene, id int) { node(c, id).State, node(c, id).PID = cluster.Exited, 0 }
	choose := func(c *tailScene, topic string, partition int32, node string) {
		c.Update(contract.Selection{Partition: admin.TopicPartition{Topic: topic, Partition: partition}, Node: node})
	}
	for name, test := range map[string]struct {
		change    func(*tailScene)
		key, want string
	}{
		"a healthy leader":      {func(*tailScene) {}, "K", "kill broker-1 leader:orders/0"},
		"a paused leader":       {func(c *tailScene) { node(c, 1).State = cluster.Paused }, "K", "kill broker-1"},
		"a cut-off leader":      {func(c *tailScene) { node(c, 1).Hurt = true }, "K", "kill broker-1"},
		"a chosen partition":    {func(c *tailScene) { choose(c, "orders", 2, "") }, "K", "kill broker-3 leader:orders/2"},
		"another topic":         {func(c *tailScene) { choose(c, "pay", 2, "") }, "K", "kill broker-1 leader:orders/0"},
		"a dead follower":       {func(c *tailScene) { kill(c, 3) }, "R", "restart broker-3"},
		"the first follower":    {func(*tailScene) {}, "P", ofFollower + "broker-2 orders/0"},
		"a running follower":    {func(c *tailScene) { kill(c, 2) }, "P", ofFollower + "broker-3 orders/0"},
		"a chosen follower":     {func(c *tailScene) { choose(c, "orders", 0, "broker-3") }, "P", ofFollower + "broker-3 orders/0"},
		"a chosen leader":       {func(c *tailScene) { choose(c, "orders", 0, "broker-1") }, "P", ofFollower + "broker-2 orders/0"},
		"a paused broker":       {func(c *tailScene) { node(c, 3).State = cluster.Paused }, "P", "resume broker-3"},
		"no follower in sync":   {func(c *tailScene) { c.orders.Partitions[0].ISR = []int32{1} }, "P", ofFollower + "broker-2 orders/0"},
		"no follower that runs": {func(c *tailScene) { kill(c, 2); kill(c, 3) }, "P", "pause broker-1 leader:orders/0"},
		"a preferred leader that may return": {
			func(c *tailScene) { c.orders.Partitions[0].Leader = 2 }, "P", ofFollower + "broker-3 orders/0",
		},
		"a chosen leader that has been replaced": {
			func(c *tailScene) { choose(c, "orders", 0, "broker-1"); c.orders.Partitions[0].Leader = 2 },
			"P", ofFollower + "broker-3 orders/0",
		},
		"a foreign replica": {
			func(c *tailScene) { c.orders.Partitions[0].Replicas = []int32{1, 9, 3}; kill(c, 3) }, "R", "restart broker-3",
		},
		"no leader": {func(c *tailScene) { c.orders.Partitions[0].Leader = -1 }, "K", ""},
		"a paused follower": {
			func(c *tailScene) { node(c, 3).PausedFollowers = []cluster.ReplicationPause{{Partition: "orders/0"}} },
			"P", "resume broker-3 orders/0",
		},
	} {
		c := newTailScene("orders")
		test.change(c)
		if got := c.order(test.key); got != test.want {
			t.Errorf("%s: %s orders %q, want %q", name, test.key, got, test.want)
		}
	}
}

func TestATailCopiesTheResultOfItsFault(t *testing.T) {
	c := newTailScene("orders")
	c.d = uitest.Failed()
	c.d.Story = (*failover.Story)(nil).Next(recovery.FromEvents(uitest.Fault())[0], uitest.Fault())
	c.d.Conclude()
	c.Update(c.d)
	copied := func(requests []ui.Request) string {
		if len(requests) != 1 {
			return ""
		}
		request, _ := requests[0].(ui.Copy)
		return request.Text
	}
	if got := copied(keyFor(c.Keys(), "c").Press()); !strings.HasPrefix(got, "broker-2 killed: ") {
		t.Errorf("without a record, c copies %q", got)
	}

	c.receive(0, "one")
	menu := keyFor(c.Keys(), "c").Press()[0].(ui.Ask).Overlay
	if _, requests := menu.Press(tea.KeyPressMsg{Code: 'f', Text: "f"}); !strings.HasPrefix(copied(requests), "broker-2 killed: ") {
		t.Errorf("beside a record, c f gives %v", requests)
	}
}

func TestATailOfOnePartitionTargetsItsLeader(t *testing.T) {
	c := newTailScene("orders/2")
	if got := c.order("K"); got != "kill broker-3 leader:orders/2" {
		t.Errorf("K orders %q", got)
	}
	if lanes := c.laneSubject().Partitions; len(lanes) != 1 || lanes[0].ID != 2 {
		t.Errorf("the lanes are %v, want only partition 2", lanes)
	}
}

func TestTheLogOpensAtTheTimeOfASelectedRecord(t *testing.T) {
	c := newTailScene("orders")
	c.receive(0, "first")
	written := c.d.Now
	c.receive(0, "second")
	expect := func(at time.Time) {
		t.Helper()
		want := contract.Selection{At: at}.Open(contract.LogScreen, "broker-1")
		if got := keyFor(c.Keys(), "l").Press(); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
	expect(time.Time{})
	press(t, c.Screen, "k")
	expect(written)
}

func TestOnlyASilentWritableTopicOffersAWriter(t *testing.T) {
	for name, change := range map[string]func(*tailScene){
		"":                  func(*tailScene) {},
		"an internal topic": func(c *tailScene) { c.orders.Internal = true },
		"a remote cluster":  func(c *tailScene) { c.d.Status = nil },
		"read-only":         func(c *tailScene) { c.d.Access.NoWrites = "read-only" },
		"an outage":         func(c *tailScene) { c.d.Troubles = health.Troubles{{Condition: admin.Leaderless}} },
		"traffic":           func(c *tailScene) { c.receive(0, "a"); c.receive(0, "b") },
		"a selected record": func(c *tailScene) { press(t, c.Screen, "k") },
		"still loading":     func(c *tailScene) { c.restart(session.LastOnes(100)) },
	} {
		c := newTailScene("orders")
		c.receive(0, "old", "older")
		change(c)
		c.d.Conclude()
		c.Update(c.d)
		if got := c.offersWriter(); got != (name == "") {
			t.Errorf("%q: offers a writer: %v", name, got)
		}
	}
}

func TestKeysWaitOnlyForTheDataThatTheyNeed(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*tailScene)
		want   string
	}{
		"no records yet": {func(*tailScene) {}, "enter w"},
		"no snapshot":    {func(c *tailScene) { c.Update(uitest.Empty()) }, "K enter w"},
		"an empty topic": {func(c *tailScene) { c.receive(0) }, ""},
		"a stopped tail": {func(c *tailScene) { c.stop() }, ""},
		"a search":       {func(c *tailScene) { c.searchFor("paid") }, "enter"},
		"latest values":  {func(c *tailScene) { c.toggleLatest() }, "enter"},
	} {
		c := newTailScene("orders")
		test.change(c)
		waiting := slices.DeleteFunc([]string{"K", "enter", "w", "/"}, func(key string) bool { return !c.IsLoading(key) })
		if got := strings.Join(waiting, " "); got != test.want {
			t.Errorf("%s: the keys %q wait, want %q", name, got, test.want)
		}
	}
}
