package clone

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/observe/survey"
	"kdrill/admin/values/configset"
	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// ReadDeadline is how long a broker of the original may be silent. A copy gets no second reading.
const ReadDeadline = 10 * time.Second

// Read reads a cluster once, with the configs that a copy needs. It changes nothing, and fetches no records.
// recorded may be nil. It has the racks of brokers that are down, and the findings that need a history.
func Read(ctx context.Context, c *kclient.Client, recorded *admin.Snapshot) (*admin.Snapshot, error) {
	s, err := observe.Once(ctx, c, interests.Everything())
	if err != nil {
		return nil, err
	}
	readBrokerConfigs(ctx, c, s)
	readTopicConfigs(ctx, c, s)
	findHiddenTopics(ctx, c, s)
	probeZooKeeper(ctx, c, s)
	countZooKeeperVoters(ctx, c, s)
	readFindings(ctx, c, s, recorded)
	var former []admin.Broker
	if s.Mode == admin.ModeKRaft && s.Members() < len(s.Brokers) {
		former, _ = c.Fenced(ctx)
	}
	if recorded != nil {
		former = append(former, recorded.Brokers...)
	}
	for _, f := range former {
		if i := slices.IndexFunc(s.Brokers, func(b admin.Broker) bool { return b.ID == f.ID && !b.Registered }); i >= 0 {
			s.Brokers[i].Rack = cmp.Or(s.Brokers[i].Rack, f.Rack)
		}
	}
	return s, ctx.Err()
}

// readFindings reads the facts that only findings need, and takes over the findings of a recording that still runs.
func readFindings(ctx context.Context, c *kclient.Client, s, recorded *admin.Snapshot) {
	const maxAge = time.Minute
	if recorded != nil && s.At.Sub(recorded.Judgement.At) < maxAge {
		needsHistory := func(f admin.Finding) bool {
			return f.Kind == admin.Flapping || f.Kind == admin.Slow || f.Kind == admin.Full
		}
		for _, f := range recorded.Judgement.Findings {
			if needsHistory(f) { // the others may have been repaired since
				s.Judgement.Findings = append(s.Judgement.Findings, f)
			}
		}
	}
	if err := background.Contain("the survey", func() { s.Survey = survey.TakeBrokers(ctx, c, s) }); err != nil {
		s.Survey.Gaps = []admin.SurveyGap{{Kind: admin.Throttled, Reason: err.Error()}}
	}
}

// rateWindow is the time over which [MeasureRates] counts records.
const rateWindow = 5 * time.Second

// MeasureRates reads the offsets again, and adds the rates of the partitions to a snapshot from [Read].
func MeasureRates(ctx context.Context, c *kclient.Client, s *admin.Snapshot) error {
	if err := sleep.For(ctx, time.Until(s.At.Add(rateWindow))); err != nil {
		return err
	}
	later, err := observe.Once(ctx, c, interests.Interest{AllOffsets: true})
	if err != nil {
		return err
	}
	for _, t := range s.Topics {
		for i, before := range t.Partitions {
			after, exists := later.Partition(admin.TopicPartition{Topic: t.Name, Partition: before.ID})
			isComparable := exists && before.End >= 0 && after.End >= before.End
			if isComparable {
				t.Partitions[i].PerSecond = float64(after.End-before.End) / later.At.Sub(s.At).Seconds()
			}
		}
	}
	return ctx.Err()
}

func readBrokerConfigs(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	for _, b := range s.Brokers {
		if !b.Serves() {
			continue
		}
		resource := kmsg.NewDescribeConfigsRequestResource()
		resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(b.ID))
		req := kmsg.NewPtrDescribeConfigsRequest()
		req.IncludeSynonyms = true // they have the values that others override
		req.Resources = append(req.Resources, resource)
		resp, err := c.Ask(ctx, c.Addr(b.ID), req)
		if err != nil { // the shape names the brokers without configs
			continue
		}
		if all := resp.(*kmsg.DescribeConfigsResponse).Resources; len(all) == 1 && all[0].ErrorCode == 0 && len(all[0].Configs) > 0 {
			addBrokerSets(s, b.ID, all[0].Configs)
		}
	}
}

func addBrokerSets(s *admin.Snapshot, id int32, configs []kmsg.DescribeConfigsResponseResourceConfig) {
	own, shared := observe.BrokerConfigSets(id, configs, s.At)
	defaults := configset.ConfigSet{ConfigOwner: brokerDefaults, Values: map[string]string{}}
	for _, config := range configs {
		_, isSet := own.Values[config.Name]
		isDefault := !isSet && shared.Values[config.Name] == ""                   // those of other services differ from Apache's
		if config.Value != nil && (isDefault || classOf(config.Name) != copied) { // a digest could not be compared
			own.Values[config.Name] = *config.Value
		}
		if config.Value != nil && isDefault {
			defaults.Values[config.Name] = *config.Value
		}
	}
	if len(s.ConfigSets) == 0 {
		s.ConfigSets = append(s.ConfigSets, shared, defaults)
	}
	s.ConfigSets = append(s.ConfigSets, own)
}

// findHiddenTopics replaces the guess in [admin.Snapshot.Hidden] with evidence, if the brokers give any. DescribeLogDirs needs only
// Describe on the cluster, and lists the replicas of all topics (KafkaApis.handleDescribeLogDirsRequest).
func findHiddenTopics(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	if hasOnlyKnownReplicas(s) {
		return
	}
	unknown, isComplete := topicsOnDisks(ctx, c, s)
	for _, t := range s.Topics {
		delete(unknown, t.Name)
	}
	areHidden := false
	if len(unknown) > 0 { // they may also be new, or the stray logs of deleted topics
		const maxAsked = 100 // a broker logs each denial
		names := slices.Sorted(maps.Keys(unknown))
		m, err := c.Metadata(ctx, names[:min(len(names), maxAsked)]...)
		isComplete = isComplete && err == nil && len(names) <= maxAsked
		areHidden = err == nil && slices.ContainsFunc(m.Topics, func(t kmsg.MetadataResponseTopic) bool {
			return t.ErrorCode == kerr.TopicAuthorizationFailed.Code
		})
	}
	if areHidden || isComplete {
		s.Hidden = slices.DeleteFunc(slices.Clone(s.Hidden), func(kind string) bool { return kind == admin.HiddenTopics })
	}
	if areHidden {
		s.Hidden = append(s.Hidden, admin.HiddenTopics)
	}
}

// topicsOnDisks returns the topics of which a broker has a replica, and whether all registered brokers have answered.
func topicsOnDisks(ctx context.Context, c *kclient.Client, s *admin.Snapshot) (names map[string]bool, isComplete bool) {
	names = map[string]bool{}
	for _, b := range s.Brokers {
		if !b.Registered {
			continue
		}
		if b.Dirs == nil { // it has not answered this request before
			return names, false
		}
		dirs, err := kclient.ReadLogDirs(ctx, c.To(c.Addr(b.ID)), nil)
		if err != nil {
			return names, false
		}
		for at := range dirs.Sizes {
			names[at.Topic] = true
		}
	}
	return names, true
}

// probeZooKeeper asks each node of the brokers' ZooKeeper for its role, if the client has found it. The observer asks only those that the
// user has named.
func probeZooKeeper(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	if len(s.Coordinators) > 0 || s.FoundZooKeeper.State != zkstate.FoundServing {
		return
	}
	const timeout = 3 * time.Second
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	servers, _ := ensemble.Servers(s.FoundZooKeeper.Address)
	nodes := make([]admin.Coordinator, len(servers))
	prober := c.Config().Prober()
	var asking background.Group
	for i, address := range servers {
		asking.Go(func() {
			nodes[i].Address = address
			if text, err := prober.Word(ctx, address, "srvr"); err == nil {
				server, _ := ensemble.ParseServer(text)
				nodes[i].Role = server.Role
			}
		})
	}
	asking.Wait()
	if slices.ContainsFunc(nodes, func(c admin.Coordinator) bool { return c.Role != "" }) { // otherwise they do not allow the question
		s.Coordinators = nodes
	}
}

// unreadVoters is a key of [admin.Snapshot.Unread]. The majority follows from the ensemble's own list, and not from zookeeper.connect.
const unreadVoters = "some ZooKeeper nodes"

func countZooKeeperVoters(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	if s.Mode != admin.ModeZooKeeper {
		return
	}
	known := max(len(votersOf(s)), namedZooKeeperNodes(s))
	if voters := c.ZooKeeperVoters(ctx); known > 0 && voters > known {
		unread := map[string]string{unreadVoters: fmt.Sprintf("the ensemble has %d voters, and the brokers name %d", voters, known)}
		maps.Copy(unread, s.Unread)
		s.Unread = unread
	}
}

// readTopicConfigs reads the topics' own configs. It also keeps inherited ones if no broker has reported its configs.
func readTopicConfigs(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	const atOnce = 2000
	withInherited := len(s.ConfigSets) == 0
	var names []string
	for _, t := range s.Topics {
		names = append(names, t.Name)
	}
	for chunk := range slices.Chunk(names, atOnce) {
		resp, err := c.DescribeConfigs(ctx, chunk, topicConfigs...)
		if err != nil {
			return // the shape names the topics without configs
		}
		for _, r := range resp.Resources {
			if r.ErrorCode == 0 {
				s.ConfigSets = append(s.ConfigSets, topicSet(r, withInherited))
			}
		}
	}
}

func topicSet(r kmsg.DescribeConfigsResponseResource, withInherited bool) configset.ConfigSet {
	set := configset.ConfigSet{ConfigOwner: configset.ConfigOwner{Name: r.ResourceName, IsTopic: true}, Values: map[string]string{}}
	for _, c := range r.Configs {
		isWanted := withInherited || c.Source == kmsg.ConfigSourceDynamicTopicConfig
		if isWanted && c.Value != nil {
			set.Values[c.Name] = *c.Value
		}
	}
	return set
}
