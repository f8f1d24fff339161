package operate

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

// checkSentence fails unless a text contains want, or both are empty.
func checkSentence(t *testing.T, name, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || (got == "") != (want == "") {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func checkConsequence(t *testing.T, name string, got Consequence, text string, harm Harm) {
	t.Helper()
	checkSentence(t, name, got.Text, text)
	if got.Harm != harm {
		t.Errorf("%s: got the harm %q, want %q", name, got.Harm, harm)
	}
}

func TestTheEffectOfAChangedConfig(t *testing.T) {
	const expires = "older than the topic's retention"
	for _, c := range []struct {
		name, before, after, text string
		harm                      Harm
	}{
		{retentionMS, "1000", "-1", "", ""},
		{retentionMS, "1000", brokersValue, "", ""},
		{retentionMS, "3600000", brokersValue, "older than the broker's retention", LosesData},
		{retentionBytes, "1000", brokersValue, "exceeds the broker's retention.bytes", LosesData},
		{retentionBytes, "2000", "1000", "Each partition keeps its newest", LosesData},
		{retentionBytes, "1000", "2000", "", ""},
		{maxMessageBytes, "1000", "2000", "", ""},
		{maxMessageBytes, "1000", brokersValue, "Brokers reject batches above", StopsWork},
		{"segment.ms", "1000", brokersValue, "", ""},
		{"unclean.leader.election.enable", "true", "false", "", ""},
		{minInSync, "2", "1", "", ""},
		{cleanupPolicy, "delete", "compact", "Only the newest record of each key", LosesData},
		{cleanupPolicy, "", "delete", expires, LosesData},
		{cleanupPolicy, "compact,delete", "delete", expires, ""},
		{cleanupPolicy, "compact,delete", "compact", "", ""},
		{cleanupPolicy, "compact", "compact", "", ""},
		{cleanupPolicy, "delete", "delete", "", ""},
	} {
		checkConsequence(t, c.name+" from "+c.before+" to "+c.after, effectOf(c.name, c.before, c.after), c.text, c.harm)
	}
}

func TestTheEffectOfARemovedOrChangedConfigOfABroker(t *testing.T) {
	for _, c := range []struct {
		name, after, text string
		harm              Harm
	}{
		{"log.retention.ms", "", "In topics without their own retention.ms: Records older than the broker's retention", LosesData},
		{"log.retention.ms", "-1", "", ""},
		{"cordoned.log.dirs", "/a", "no new replicas in cordoned directories", ""},
		{"cordoned.log.dirs", "", "", ""},
		{"listeners", "A://:1", "lose their connection", StopsWork},
		{"advertised.listeners", "A://a:1", "lose their connection", StopsWork},
		{"max.connections", "1", "connections above the limit", ""},
		{"max.connections.per.ip", "1", "connections above the limit", ""},
		{"num.io.threads", "1", "", ""},
	} {
		got := AlterConfigs{Broker: "1"}.judgeBroker(configChange{name: c.name, before: "3600000", after: c.after})
		checkConsequence(t, c.name+"="+c.after, got, c.text, c.harm)
	}
}

func TestATinyDefaultRetentionNeedsItsUnit(t *testing.T) {
	for typed, want := range map[string]Harm{"3": LosesData, "3ms": "", "3d": "", "-1": ""} {
		plan, err := AlterConfigs{Broker: "1", Set: map[string]string{"log.retention.ms": typed}}.Plan(nil)
		if got := firstHarm(plan); got != want || err != nil {
			t.Errorf("log.retention.ms=%s: got the harm %q and %v, want %q", typed, got, err, want)
		}
	}
}

// snapshotAfter returns the snapshot that events have built.
func snapshotAfter(t *testing.T, events ...any) *admin.Snapshot {
	s := &scene{t: t}
	run(events...)(s)
	return s.snapshot
}

func changeOrders(change func(*admin.Topic)) event {
	return func(s *scene) { change(s.snapshot.Topics[0]) }
}

func TestOnlyATopicThatIsKnownToBeEmptyLosesNothing(t *testing.T) {
	emptied := changeOrders(func(t *admin.Topic) { t.Partitions[0].End = 0 })
	uncounted := changeOrders(func(t *admin.Topic) { t.Partitions[0].End = -1 })
	unlisted := changeOrders(func(t *admin.Topic) { t.Partitions = nil })
	surveyed := changeOrders(func(t *admin.Topic) { t.Retention.Compacts = true })
	strict := event(func(s *scene) { s.snapshot.Strict = true })
	forever, compacted := configured(retentionMS, "-1"), configured(cleanupPolicy, "compact")
	sized := configured(cleanupPolicy, "compact", retentionBytes, "1000")
	smallDefault := changeOrders(func(t *admin.Topic) { t.Inherited[retentionBytes] = "1000" })
	batches, inSync := configured(maxMessageBytes, "9000000"), changeOrders(func(t *admin.Topic) { t.Partitions[0].ISR = []int32{1, 2, 3} })
	changelog := event(func(s *scene) {
		s.snapshot.Brokers = nil // none of them is silent
		s.snapshot.Topics, s.snapshot.GroupsAt = append(s.snapshot.Topics, &admin.Topic{Name: "pay-store-changelog"}), time.Unix(1, 0)
	})
	grow := AddPartitions{"orders", 2}

	for name, c := range map[string]harmCase{
		"unknown offsets":                   {unset(retentionMS), run(forever, uncounted), LosesData},
		"unknown partitions":                {unset(retentionMS), run(forever, unlisted), LosesData},
		"a default size":                    {unset(retentionBytes), run(configured(retentionBytes, "-1"), smallDefault), LosesData},
		"a default size for an empty topic": {unset(retentionBytes), run(configured(retentionBytes, "-1"), smallDefault, emptied), ""},
		"smaller batches in an empty topic": {unset(maxMessageBytes), run(batches, emptied), StopsWork},
		"deletion by an unnamed size":       {set(cleanupPolicy, "delete", retentionMS, "1d"), sized, LosesData},
		"deletion in an empty topic":        {set(cleanupPolicy, "delete"), run(configured(cleanupPolicy, ""), emptied), ""},
		"both policies were asked for":      {set(cleanupPolicy, "compact,delete"), configured(cleanupPolicy, "", retentionMS, "-1"), ""},
		"min ISR above the replicas":        {set(minInSync, "4"), run(forever, inSync), ""},
		"the same on strict brokers":        {set(minInSync, "4"), run(forever, inSync, strict), StopsWork},
		"a reachable min ISR there":         {set(minInSync, "3"), run(forever, inSync, strict), ""},

		"more partitions for compacted keys": {grow, compacted, LosesData},
		"compaction that a survey has found": {grow, run(forever, surveyed), LosesData},
		"keys that were not counted":         {grow, run(compacted, uncounted), LosesData},
		"no keys yet":                        {grow, run(compacted, emptied), ""},
		"no compaction":                      {grow, forever, ""},
		"state of Streams, but no reader":    {grow, run(forever, changelog), ""},
	} {
		plan, err := planFor(c.operation, snapshotAfter(t, c.before))
		if got := firstHarm(plan); got != c.want || err != nil {
			t.Errorf("%s: got the harm %q and %v, want %q", name, got, err, c.want)
		}
	}
}

func TestOnlyAShorterRetentionEndangersState(t *testing.T) {
	for name, c := range map[string]struct {
		change configChange
		want   bool
	}{
		"a shorter time":  {configChange{name: retentionMS, before: "2", after: "1"}, true},
		"a smaller size":  {configChange{name: retentionBytes, before: "2", after: "1"}, true},
		"deletion begins": {configChange{name: cleanupPolicy, before: "compact", after: "delete"}, true},
		"a longer time":   {configChange{name: retentionMS, before: "1", after: "2"}, false},
		"another config":  {configChange{name: "segment.ms", before: "2", after: "1"}, false},
		"compaction ends": {configChange{name: cleanupPolicy, before: "compact,delete", after: "delete"}, false},
	} {
		if got := (AlterConfigs{}).letsRecordsExpire(&admin.Topic{}, []configChange{c.change}); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestAConfigWithoutEffectGetsAWarning(t *testing.T) {
	plan, err := set(retentionMS, "1d").Plan(snapshotAfter(t, configured(cleanupPolicy, "compact")))
	checkSentence(t, "retention", plan.Warning(), "retention.ms has no effect while cleanup.policy is compact")
	if _, blind := set(minInSync, "2").Plan(nil); err != nil || blind != nil {
		t.Errorf("got %v, and %v for an unknown cluster", err, blind)
	}
}

// topicWith returns the event that creates a topic with one partition and some configs.
func topicWith(name string, pairs ...string) event {
	return run(CreateTopic{Topic: name, Partitions: 1, Configs: set(pairs...).Set})
}

func send(r *kgo.Record) event {
	return func(s *scene) { s.must(s.newClient().ProduceSync(s.t.Context(), r).FirstErr()) }
}

func hideConfigs(s *scene) {
	s.brokers.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.brokers.KeepControl()
		resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, asked := range r.(*kmsg.DescribeConfigsRequest).Resources {
			resp.Resources = append(resp.Resources, kmsg.DescribeConfigsResponseResource{
				ResourceType: asked.ResourceType, ResourceName: asked.ResourceName, ErrorCode: kerr.TopicAuthorizationFailed.Code,
			})
		}
		return resp, nil, true
	})
}

func TestCompactionStopsWritersWithoutKeys(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run(write(1), topicWith("keyed"), send(&kgo.Record{Topic: "keyed", Key: []byte("k")}))(s)
	compact := set(cleanupPolicy, "compact")
	for name, c := range map[string]struct {
		operation Operation
		want      Harm
	}{
		"no keys":        {compact, StopsWork},
		"several topics": {AlterTopics{Topics: []string{"keyed", "orders"}, Set: compact.Set}, StopsWork},
		"keys":           {AlterConfigs{Topic: "keyed", Set: compact.Set}, ""},
		"no compaction":  {set(retentionMS, "30d"), ""},
	} {
		if got := firstHarm(s.plan(c.operation)); got != c.want {
			t.Errorf("%s: got the harm %q, want %q", name, got, c.want)
		}
	}

	for name, c := range map[string]struct {
		policy string
		end    int64
		want   Harm
	}{"unknown offsets": {"delete", -1, StopsWork}, "an empty topic": {"delete", 0, ""}, "compacted already": {"compact,delete", 1, ""}} {
		known := &admin.Topic{Name: "orders", Configs: set(cleanupPolicy, c.policy).Set, Partitions: []admin.Partition{{End: c.end}}}
		if got := compact.warnOfKeyless(t.Context(), s.client, known).Harm; got != c.want {
			t.Errorf("%s: got the harm %q, want %q", name, got, c.want)
		}
	}
}

func TestAHigherDefaultMinISRMayStopWrites(t *testing.T) {
	t.Parallel()
	f, c := dial(t)
	f.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		resp := r.ResponseKind().(*kmsg.MetadataResponse)
		host, port, _ := strings.Cut(f.ListenAddrs()[0], ":")
		number, _ := strconv.Atoi(port)
		resp.Brokers = []kmsg.MetadataResponseBroker{{Host: host, Port: int32(number)}}
		shrunk := kmsg.MetadataResponseTopicPartition{Replicas: []int32{0, 1, 2}, ISR: []int32{0}}
		resp.Topics = []kmsg.MetadataResponseTopic{{Topic: new("orders"), Partitions: []kmsg.MetadataResponseTopicPartition{shrunk}}}
		return resp, nil, true
	})
	for change, want := range map[[3]string]Harm{
		{minInSync, "1", "2"}: StopsWork, {minInSync, "3", "2"}: "", {"num.io.threads", "1", "2"}: "",
	} {
		got, err := warnOfDefaultMinISR(t.Context(), c, []configChange{{name: change[0], before: change[1], after: change[2]}})
		if got.Harm != want || err != nil {
			t.Errorf("%v: got %+v and %v, want the harm %q", change, got, err, want)
		}
	}
}

func TestOldRecordsMayExpireBeforeTheyAreRead(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run(topicWith("brief", retentionMS, "1000"), topicWith("prices", cleanupPolicy, "compact"))(s)
	check := func(oldest time.Time, want Harm) {
		t.Helper()
		var got Harm
		if harms := PlanWrite(t.Context(), s.client, "brief", oldest).Harms(); len(harms) > 0 {
			got = harms[0].Harm
		}
		if got != want {
			t.Errorf("a record of %v: got the harm %q, want %q", oldest, got, want)
		}
	}
	check(time.Now().Add(-2*time.Second), "")
	check(time.Now().Add(-10*time.Minute), LosesData)
	checkSentence(t, "an empty value", EmptyValueWarning(t.Context(), s.client, "prices"), "does not delete its key from prices")
	checkSentence(t, "without compaction", EmptyValueWarning(t.Context(), s.client, "brief"), "")

	hideConfigs(s)
	check(time.Time{}, "")
	check(time.Now().Add(-10*time.Minute), "")
	check(time.Now().Add(-2*time.Hour), Unexamined)
}

func TestARecordWithoutATimeDoesNotExpireEarly(t *testing.T) {
	brief := cleanup{configs: set(cleanupPolicy, "delete", retentionMS, "1000").Set}
	checkConsequence(t, "no time", brief.retentionWarning(time.Time{}, time.Unix(1e9, 0)), "", "")
}

func TestAMissingTopicGetsNoPartitions(t *testing.T) {
	_, err := AddPartitions{"gone", 2}.Plan(&admin.Snapshot{})
	checkSentence(t, "gone", fmt.Sprint(err), "no topic gone")
}
