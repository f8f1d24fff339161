package operate

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/internal/testkit/parallel"
)

// dial starts a cluster of three brokers in this process.
func dial(t *testing.T, opts ...kfake.Opt) (*kfake.Cluster, *kclient.Client) {
	t.Helper()
	f, err := kfake.NewCluster(append([]kfake.Opt{kfake.NumBrokers(3)}, opts...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.ListenAddrs(), Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return f, c
}

func snapshot(t *testing.T, c *kclient.Client) *admin.Snapshot {
	t.Helper()
	s, err := observe.Once(t.Context(), c, interests.Interest{Offsets: []string{"orders"}, Configs: "orders"})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Each operation is planned, done, and seen in the cluster.
func TestTheLifeOfATopic(t *testing.T) {
	parallel.InShortRun(t)
	_, c := dial(t)
	for _, step := range []struct {
		o       Operation
		changes []Change
		done    string
	}{
		{
			CreateTopic{Topic: "orders", Partitions: 3, ReplicationFactor: 3, Configs: map[string]string{"min.insync.replicas": "2", "retention.ms": "1min"}},
			[]Change{{What: "topic orders", Before: "", After: "3 partitions, replication factor 3, min.insync.replicas 2, retention.ms 1 min"}},
			"Topic orders created.",
		},
		{AddPartitions{"orders", 5}, []Change{{What: "partitions of orders", Before: "3", After: "5"}}, "Topic orders now has 5 partitions."},
		{
			AlterConfigs{Topic: "orders", Set: map[string]string{"cleanup.policy": "compact"}, Unset: []string{"retention.ms"}},
			[]Change{{What: "cleanup.policy of orders", Before: "delete (the broker's)", After: "compact"}, {What: "retention.ms of orders", Before: "1 min", After: "7 d (the broker's)"}},
			"cleanup.policy and retention.ms of orders changed.",
		},
		{Produce{Topic: "orders", Partition: new(int32(3)), Record: records.Record{Key: []byte("k")}}, nil, "Written to orders/3 at offset 0."},
		{
			CreateTopic{Topic: "returns", Like: "orders", Configs: map[string]string{"retention.ms": "2d"}},
			[]Change{{What: "topic returns", After: "5 partitions, replication factor 3, cleanup.policy compact, min.insync.replicas 2, retention.ms 2 d"}},
			"Topic returns created. retention.ms has no effect while cleanup.policy is compact: it needs delete.",
		},
		{
			CopyRecords{From: "orders", Route: `"kept-" + $key`, Create: true},
			[]Change{{What: `topics named by "kept-" + $key`, After: "also the records of orders"}},
			"Copied: 1 to kept-k.",
		},
		{
			CopyRecords{From: "orders", To: "kept-k", Filters: []string{"nothing"}},
			[]Change{{What: "topic kept-k", Before: "5 partitions with ? records", After: "also the matching records of orders"}},
			"No record matches.",
		},
		{
			TruncateTopics{Topics: []string{"orders"}},
			[]Change{{What: "topic orders", Before: "5 partitions with at most 1 record", After: "no records"}},
			"Topic orders is now empty.",
		},
		{TruncateTopics{Topics: []string{"orders"}}, nil, "Topic orders is now empty."},
		{
			DeleteTopics{Topics: []string{"orders"}},
			[]Change{{What: "topic orders", Before: "5 partitions with 0 records", After: "deleted"}},
			"Topic orders deleted.",
		},
	} {
		plan, err := planFor(step.o, snapshot(t, c))
		if err != nil || len(plan.Changes) != len(step.changes) {
			t.Fatalf("%s: %+v, %v", step.o.Line(), plan, err)
		}
		for i, change := range plan.Changes {
			if change != step.changes[i] {
				t.Errorf("%s: %+v, want %+v", step.o.Line(), change, step.changes[i])
			}
		}
		if done, err := carryOut(t.Context(), c, step.o); err != nil || done != step.done {
			t.Fatalf("%s: %q, %v", step.o.Line(), done, err)
		}
		s := snapshot(t, c)
		topic, ok := s.Topic("orders")
		switch step.o.(type) {
		case AlterConfigs:
			if len(topic.Partitions) != 5 || topic.MinISR != 2 || topic.Configs["cleanup.policy"] != "compact" || topic.Configs["retention.ms"] != "" {
				t.Errorf("%+v", topic)
			}
		case DeleteTopics:
			if ok {
				t.Errorf("%+v is still there", topic)
			}
		}
	}
}

func TestWhatABrokerRefusesIsOneSentence(t *testing.T) {
	_, c := dial(t, kfake.SeedTopics(2, "orders", "bills"))
	for want, o := range map[string]Operation{
		"create topic orders: ": CreateTopic{Topic: "orders", Partitions: 1},
		"delete topic nope: there is no topic nope: list all topics with kdrill topics": DeleteTopics{Topics: []string{"nope"}},
		"delete topic gone: there is no topic gone: list all topics with kdrill topics (bills deleted)": DeleteTopics{
			Topics: []string{"gone", "bills"},
		},
		"cannot change orders to 1 partitions: it has 2, and partitions cannot be removed": AddPartitions{"orders", 1},
		"change nope to 3 partitions: there is no topic nope":                              AddPartitions{"nope", 3},
		"alter topic nope: there is no topic nope": AlterConfigs{
			Topic: "nope", Unset: []string{"retention.ms"},
		},
		"there is no partition orders/7": Elect{
			Partitions: []admin.TopicPartition{{Topic: "orders", Partition: 7}},
		},
		"there is no topic nope: create it": Produce{Topic: "nope"},
	} {
		done, err := carryOut(t.Context(), c, o)
		if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q, %v, want %s…", done, err, want)
		}
	}
}

// A broker that says it is not the controller has done nothing; one that closed the connection may have.
func TestARequestIsSentAgainOnlyIfItDidNothing(t *testing.T) {
	parallel.InShortRun(t)
	f, c := dial(t)
	var asked atomic.Int32
	f.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		if asked.Add(1) > 2 {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.CreateTopicsResponse)
		topic := kmsg.NewCreateTopicsResponseTopic()
		topic.Topic, topic.ErrorCode = "orders", kerr.NotController.Code
		resp.Topics = append(resp.Topics, topic)
		return resp, nil, true
	})
	creation := CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 1}
	if _, err := carryOut(t.Context(), c, creation); err != nil || asked.Load() != 3 {
		t.Errorf("asked %d times: %v", asked.Load(), err)
	}
	asked.Store(0)
	f.ControlKey(int16(kmsg.DeleteTopics), func(kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		asked.Add(1)
		return nil, kerr.RequestTimedOut, true // ends the connection
	})
	_, err := carryOut(t.Context(), c, DeleteTopics{Topics: []string{"orders"}})
	if err == nil || !strings.HasSuffix(err.Error(), " closed the connection. The change may have been applied: check before you try again") || asked.Load() != 1 {
		t.Errorf("asked %d times: %v", asked.Load(), err)
	}
}

func TestWhatCannotBeDoneIsKnownBefore(t *testing.T) {
	s := &admin.Snapshot{Strict: true, Topics: []*admin.Topic{{Name: "orders", Partitions: make([]admin.Partition, 3)}}}
	for range 3 {
		s.Brokers = append(s.Brokers, admin.Broker{Registered: true})
	}
	for want, o := range map[string]Operation{
		"the name of the topic is missing":                                               CreateTopic{},
		"a topic cannot have the name ..":                                                CreateTopic{Topic: ".."},
		`topic name "a b": only letters, digits, dot, underscore and hyphen are allowed`: CreateTopic{Topic: "a b"},
		"the name of the topic has 250 characters: at most 249 are allowed":              CreateTopic{Topic: strings.Repeat("x", 250)},
		"a topic needs at least 1 partition":                                             CreateTopic{Topic: "a", Partitions: -1},
		"there is already a topic orders":                                                CreateTopic{Topic: "orders"},
		"replication factor 4 needs 4 brokers, but the cluster has only 3":               CreateTopic{Topic: "a", ReplicationFactor: 4},
		"min.insync.replicas 3 is larger than the replication factor 2: brokers would reject all writes with acks=all": CreateTopic{
			Topic: "a", ReplicationFactor: 2, Configs: map[string]string{"min.insync.replicas": "3"},
		},
		"there is no topic nope: list all topics with kdrill topics": DeleteTopics{
			Topics: []string{"orders", "nope"},
		},
		"cannot change orders to 2 partitions: it has 3, and partitions cannot be removed": AddPartitions{"orders", 2},
		"there is no partition orders/3: kdrill topics lists all topics with their partitions": Elect{
			Partitions: []admin.TopicPartition{{Topic: "orders", Partition: 3}},
		},
	} {
		if _, err := planFor(o, s); err == nil || err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
	if _, err := (CreateTopic{Topic: "a.b_c-1", Partitions: 3, ReplicationFactor: 3}).Plan(s); err != nil {
		t.Error(err)
	}
}

func TestWhatIsNotKnownIsNotCounted(t *testing.T) {
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{Start: 10, End: 30}, {Start: -1, End: 7}}}}}
	for want, o := range map[string]Operation{
		"2 partitions with 20+ records": DeleteTopics{Topics: []string{"orders"}},
		human.Unknown:                   AlterConfigs{Topic: "orders", Unset: []string{"retention.ms"}},
	} {
		if plan, err := planFor(o, s); err != nil || plan.Changes[0].Before != want {
			t.Errorf("%+v, %v, want %s", plan, err, want)
		}
	}
}

func TestAConfigThatStopsWritersSaysSo(t *testing.T) {
	s := &admin.Snapshot{Strict: true, Topics: []*admin.Topic{{Name: "orders", Configs: map[string]string{"retention.ms": "1"}, Partitions: []admin.Partition{{Replicas: []int32{1, 2}}}}}}
	for value, want := range map[string]string{
		"2": "Brokers reject writes with acks=all while fewer replicas are in sync.",
		"3": "Brokers will reject all writes with acks=all, because the partitions have only 2 replicas.",
	} {
		o := AlterConfigs{Topic: "orders", Set: map[string]string{"min.insync.replicas": value, "retention.ms": "1"}, Unset: []string{"segment.ms"}}
		if plan, err := o.Plan(s); err != nil || len(plan.Changes) != 1 || plan.Cost() != want { // the others are as they were
			t.Errorf("%+v, %v, want %s", plan, err, want)
		}
	}
}

// Kafka 3.7 and later take the smaller of min.insync.replicas and the replicas that there are.
func TestATopicMayHaveFewerReplicasThanItsMinISR(t *testing.T) {
	f, c := dial(t)
	o := CreateTopic{Topic: "single", Partitions: 1, ReplicationFactor: 1, Configs: map[string]string{"min.insync.replicas": "2"}}
	if _, err := o.Plan(snapshot(t, c)); err != nil {
		t.Error(err)
	}
	if _, err := carryOut(t.Context(), c, o); err != nil {
		t.Error(err)
	}
	s := snapshot(t, c)
	if topic, ok := s.Topic("single"); !ok || topic.MinISR != 2 || health.Check(s).Level != health.Healthy {
		t.Errorf("%+v: %+v", topic, health.Check(s))
	}
	f.ControlKey(int16(kmsg.ApiVersions), func(r kmsg.Request) (kmsg.Response, error, bool) { // as Kafka 3.6 answers
		f.KeepControl()
		resp := r.ResponseKind().(*kmsg.ApiVersionsResponse)
		for key := range int16(60) {
			k := kmsg.NewApiVersionsResponseApiKey()
			k.ApiKey, k.MaxVersion = key, 9
			resp.ApiKeys = append(resp.ApiKeys, k)
		}
		return resp, nil, true
	})
	o.Topic = "other"
	if _, err := carryOut(t.Context(), c, o); err == nil || !strings.Contains(err.Error(), "would reject all writes with acks=all") {
		t.Error(err)
	}
	if s := snapshot(t, c); !s.Strict || health.Check(s).Why != "1 partition below min ISR: acks=all is refused" {
		t.Errorf("strict %v, %+v", s.Strict, health.Check(s))
	}
}

func TestOnlyAShorterRetentionDeletes(t *testing.T) {
	const day, week = "86400000", "604800000"
	for _, c := range []struct {
		own  map[string]string
		o    AlterConfigs
		cost string
	}{
		{map[string]string{}, AlterConfigs{Set: map[string]string{"retention.ms": "30d"}}, ""},
		{map[string]string{}, AlterConfigs{Set: map[string]string{"retention.ms": "7d"}}, ""},
		{map[string]string{}, AlterConfigs{Set: map[string]string{"retention.ms": "1d"}}, "Records older than 1 d are deleted."},
		{map[string]string{"retention.ms": day}, AlterConfigs{Unset: []string{"retention.ms"}}, ""},
		{map[string]string{"retention.ms": "-1"}, AlterConfigs{Unset: []string{"retention.ms"}}, "Records older than 7 d are deleted."},
	} {
		s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Configs: c.own, Inherited: map[string]string{"retention.ms": week}}}}
		c.o.Topic = "orders"
		if plan, err := c.o.Plan(s); err != nil || len(plan.Changes) != 1 || plan.Cost() != c.cost {
			t.Errorf("%v, %s: %+v, %v, want %q", c.own, c.o.Line(), plan, err, c.cost)
		}
	}
}

func TestOnlyAReplicaInSyncIsElected(t *testing.T) {
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{
		{ID: 0, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
		{ID: 1, Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1, 2}},
		{ID: 2, Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1}},
	}}}}
	want := Change{What: "leader of orders/1", Before: "broker-1", After: "broker-2"}
	if plan, err := (Elect{}).Plan(s); err != nil || len(plan.Changes) != 1 || plan.Changes[0] != want {
		t.Errorf("%+v, %v", plan, err)
	}
}

func TestLinesAreForAShell(t *testing.T) {
	for _, c := range []struct {
		o    Operation
		want string
	}{
		{
			CreateTopic{Topic: "orders", Partitions: 6, ReplicationFactor: 3, Configs: map[string]string{"b": "it's", "a": "1"}},
			`kdrill topic create orders --partitions 6 --replication-factor 3 --config a=1 --config 'b=it'\''s'`,
		},
		{DeleteTopics{Topics: []string{"orders", "a b", ""}}, "kdrill topic delete orders 'a b' '' --yes"},
		{AddPartitions{"orders", 5}, "kdrill topic alter orders --partitions 5"},
		{
			CopyRecords{From: "orders", Route: ".a", Value: "{b}", Filters: []string{".c > 1"}, Since: "1h", Resume: "0:1", Context: "prod", Create: true},
			"kdrill copy orders --to .a --value '{b}' --filter '.c > 1' --since 1h --resume 0:1 --to-context prod --create",
		},
		{AlterConfigs{Topic: "orders", Set: map[string]string{"a": "1"}, Unset: []string{"retention.ms"}}, "kdrill topic alter orders --config a=1 --delete-config retention.ms"},
		{Elect{Partitions: []admin.TopicPartition{{Topic: "orders", Partition: 1}}}, "kdrill elect orders/1"},
		{Produce{Topic: "orders", Record: records.Record{Value: []byte(`it's 
`)}}, `printf %s 'it'\''s 
' | kdrill produce orders --input whole`},
		{
			Produce{Topic: "orders", Partition: new(int32(1)), Record: records.Record{Key: []byte("k"), Headers: []records.Header{{Key: "a", Value: []byte("b")}}}},
			`printf %s '{"key":"k","value":null,"headers":[{"key":"a","value":"b"}]}' | kdrill produce orders --input json --partition 1`,
		},
	} {
		if got := c.o.Line().String(); got != c.want {
			t.Errorf("%+v: %s, want %s", c.o, got, c.want)
		}
	}
}

func TestAMissingControllerIsExplained(t *testing.T) {
	parallel.InShortRun(t)
	f, c := dial(t)
	f.ControlKey(int16(kmsg.ListPartitionReassignments), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		resp := r.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
		resp.ErrorCode = kerr.NotController.Code
		return resp, nil, true
	})
	_, err := Executor(c).List(t.Context())
	if err == nil || strings.Contains(err.Error(), "NOT_CONTROLLER") || !strings.Contains(err.Error(), "try again") {
		t.Errorf("got %v", err)
	}
}
