package compare

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
)

// facts contains the data of a cluster that its brokers report: the mode, the controller, the voters, each partition
// and each group.
type facts map[string]string

func (f facts) add(what string, values ...any) { f[what] = fmt.Sprint(values...) }

// differences returns a line for each fact that differs.
func (f facts) differences(other facts) (differs []string) {
	both := maps.Clone(f)
	maps.Copy(both, other)
	for what := range both {
		if f[what] != other[what] {
			differs = append(differs, fmt.Sprintf("%s: %q and not %q", what, f[what], other[what]))
		}
	}
	return differs
}

// compareWithBrokers compares kdrill with another client, on a cluster of which kdrill only knows the brokers.
func (c *local) compareWithBrokers(mode admin.Mode) {
	c.T.Helper()
	cfg := kclient.Config{Bootstrap: c.Status().Bootstrap, Interval: 100 * time.Millisecond, Deadline: 5 * time.Second}
	client, err := kgo.NewClient(kgo.SeedBrokers(cfg.Bootstrap...))
	if err != nil {
		c.T.Fatal(err)
	}
	defer client.Close()
	var read kadm.Offsets
	for partition := range int32(3) {
		read.AddOffset("orders", partition, 0, -1)
	}
	eventually(c.T, "a group commits", func() bool { return kadm.NewClient(client).CommitAllOffsets(c.T.Context(), "billing", read) == nil })
	eventually(c.T, "all replicas are in sync", c.inSync)
	before := c.factsFromBrokers(client, mode)

	ctx, stop := context.WithCancel(c.T.Context())
	defer stop()
	o := observe.New(cfg)
	o.SetInterest(interests.Everything())
	go func() { _ = o.Run(ctx) }()
	var elections []admin.Event
	var differs []string
	var looked time.Time
	limit := time.After(longTimeout)
	for same := 0; same < 10; { // in KRaft, a broker reports a random broker as controller, so ten equal results in a row are not by chance
		select {
		case e := <-o.Events():
			if e.Kind() == admin.KindController {
				elections = append(elections, e)
			}
		case s := <-o.Snapshots():
			if !s.TopicsAt.After(looked) {
				continue
			}
			looked = s.TopicsAt
			if differs = factsOf(s).differences(c.factsFromBrokers(client, mode)); len(differs) > 0 {
				same = -1
			}
			same++
		case <-limit:
			c.T.Fatalf("kdrill and the brokers differ: %s", differs)
		}
	}
	if after := c.factsFromBrokers(client, mode); after[theController] == before[theController] && len(elections) > 0 {
		c.T.Errorf("node %s is still controller: %+v", after[theController], elections)
	}
	if mode == admin.ModeKRaft {
		out := c.Run("coordinators", "--bootstrap-server", cfg.Bootstrap[0])
		if leader := regexp.MustCompile(fmt.Sprintf(`-%s +.* leader `, before[theController])); !leader.MatchString(out) {
			c.T.Errorf("node %s leads the controllers, but kdrill prints\n%s", before[theController], out)
		}
	}
}

// factsFromBrokers asks the brokers. In KRaft, these forward the request to the leader of the controllers.
func (c *local) factsFromBrokers(client *kgo.Client, mode admin.Mode) facts {
	c.T.Helper()
	f := facts{}
	f.add("mode", mode)
	m, err := kadm.NewClient(client).Metadata(c.T.Context())
	if err != nil {
		c.T.Fatal(err)
	}
	f.add(theController, m.Controller)
	m.Topics.EachPartition(func(p kadm.PartitionDetail) {
		f.add(fmt.Sprintf("%s/%d", p.Topic, p.Partition), p.Leader, p.Replicas, sorted(p.ISR))
	})
	lags, err := kadm.NewClient(client).Lag(c.T.Context())
	if err != nil {
		c.T.Fatal(err)
	}
	lags.Each(func(l kadm.DescribedGroupLag) { f.add("lag of "+l.Group, l.Lag.Total()) })
	if mode == admin.ModeZooKeeper {
		return f
	}
	req := kmsg.NewPtrDescribeQuorumRequest()
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", make([]kmsg.DescribeQuorumRequestTopicPartition, 1)
	req.Topics = append(req.Topics, t)
	resp, err := req.RequestWith(c.T.Context(), client)
	if err != nil {
		c.T.Fatal(err)
	}
	quorum := resp.Topics[0].Partitions[0]
	f.add(theController, quorum.LeaderID)
	for _, v := range quorum.CurrentVoters {
		f.add(fmt.Sprint("voter ", v.ReplicaID), "votes")
	}
	return f
}

// factsOf returns the same facts from a snapshot.
func factsOf(s *admin.Snapshot) facts {
	f := facts{}
	f.add("mode", s.Mode)
	f.add(theController, s.Controller)
	for _, v := range s.Coordinators {
		f.add(fmt.Sprint("voter ", v.ID), "votes")
	}
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			f.add(fmt.Sprintf("%s/%d", t.Name, p.ID), p.Leader, p.Replicas, sorted(p.ISR))
		}
	}
	for _, g := range s.Groups {
		f.add("lag of "+g.ID, g.Lag)
	}
	return f
}

const theController = "controller"

func sorted(ids []int32) []int32 { return slices.Sorted(slices.Values(ids)) }

// withoutController checks the snapshot while no controller leads: it must contain the brokers.
func (c *local) withoutController() {
	c.T.Helper()
	client, err := kclient.Dial(c.T.Context(), kclient.Config{Bootstrap: c.Status().Bootstrap, Deadline: 5 * time.Second})
	if err != nil {
		c.T.Fatal(err)
	}
	defer client.Close()
	eventually(c.T, "brokers answer, and no controller does", func() bool {
		s, err := observe.Once(c.T.Context(), client, interests.Everything())
		if err != nil || slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return !b.Answers() }) { // one was paused until now
			return false
		}
		return s.Mode == admin.ModeKRaft && s.Controller < 0 && health.Check(s).Why == "no controller answers"
	})
}
