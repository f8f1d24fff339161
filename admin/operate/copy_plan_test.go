package operate

import (
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/records"
)

// remarksOf returns all that a plan says besides its changes.
func remarksOf(plan Plan) string { return describeAll(plan.consequences(alerted | asEffect | inCost)) }

func TestACopyNamesWhatItsTargetWouldDelete(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	large, key := make([]byte, 4000), []byte("k")
	rand.Read(large)
	lastYear := time.Now().AddDate(-1, 0, 0)
	run(
		send(&kgo.Record{Key: key, Value: large}),
		topicWith("old", retentionMS, "-1"), send(&kgo.Record{Topic: "old", Value: []byte(`{"to":"plain"}`), Timestamp: lastYear}),
		topicWith("prices", cleanupPolicy, "compact"), send(&kgo.Record{Topic: "prices", Key: key, Value: []byte(`{"to":"_schemas"}`)}),
		topicWith("sized", retentionBytes, "1000"), send(&kgo.Record{Topic: "sized", Value: large}),
		topicWith("plain"), topicWith("_schemas"), topicWith("compacted", cleanupPolicy, "compact"),
		topicWith("stamped", timestampType, "LogAppendTime"), topicWith("small", retentionBytes, "1000"),
		topicWith("roomy", retentionBytes, "9000"), CreateTopic{Topic: "wide", Partitions: 8, Configs: set(retentionBytes, "1000").Set},
	)(s)

	for name, c := range map[string]struct {
		copy CopyRecords
		text string
		harm Harm
	}{
		"new records":             {CopyRecords{From: "orders", To: "plain"}, "", ""},
		"old records":             {CopyRecords{From: "old", To: "plain"}, "the broker may soon delete it unread", LosesData},
		"old records by a route":  {CopyRecords{From: "old", Route: ".to"}, "the broker may soon delete it unread", LosesData},
		"old records, new times":  {CopyRecords{From: "old", To: "stamped"}, "stamped has LogAppendTime", ""},
		"old records, new topic":  {CopyRecords{From: "old", To: "new", Create: true}, "", ""},
		"a route into state":      {CopyRecords{From: "prices", Route: ".to"}, "_schemas", LosesData},
		"other values of keys":    {CopyRecords{From: "orders", To: "prices"}, "each record replaces the value of its key", LosesData},
		"a resumed copy":          {CopyRecords{From: "orders", To: "prices", Resume: "0:0"}, "only the last copied record", LosesData},
		"the history of keys":     {CopyRecords{From: "orders", To: "compacted"}, "only the last copied record", LosesData},
		"keys without a history":  {CopyRecords{From: "prices", To: "compacted"}, "", ""},
		"a small partition":       {CopyRecords{From: "orders", To: "small"}, "Each partition of small keeps only its newest", LosesData},
		"the limit of the source": {CopyRecords{From: "sized", To: "small"}, "", ""},
		"no limit":                {CopyRecords{From: "sized", To: "plain"}, "", ""},
		"nothing to copy":         {CopyRecords{From: "plain", To: "prices", Filters: []string{"to"}}, "", ""},
		"a large partition":       {CopyRecords{From: "orders", To: "roomy"}, "", ""},
		"many small partitions":   {CopyRecords{From: "orders", To: "wide"}, "The number of partitions differs", ""},
		"a filter":                {CopyRecords{From: "prices", To: "plain", Filters: []string{"to"}}, "match", ""},
	} {
		plan := s.plan(c.copy)
		others := regexp.MustCompile(`Reads from .* do not change\. ?`).ReplaceAllString(remarksOf(plan), "")
		checkConsequence(t, name, Consequence{Text: others, Harm: firstHarm(plan)}, c.text, c.harm)
	}

	answer(s, kmsg.DescribeLogDirs, func(*kmsg.DescribeLogDirsResponse) {})
	if plan := s.plan(CopyRecords{From: "orders", To: "roomy"}); firstHarm(plan) != Unexamined {
		t.Errorf("unknown sizes: got %+v, want an unexamined harm", plan.Harms())
	}
	hideConfigs(s)
	if plan := s.plan(CopyRecords{From: "orders", To: "plain"}); firstHarm(plan) != Unexamined {
		t.Errorf("unknown configs: got %+v, want an unexamined harm", plan.Harms())
	}
}

func TestACopyIsPlannedOnlyIfItCanChangeSomething(t *testing.T) {
	topic := func(name string, ends ...int64) *admin.Topic {
		t := &admin.Topic{Name: name}
		for i, end := range ends {
			t.Partitions = append(t.Partitions, admin.Partition{ID: int32(i), End: end})
		}
		return t
	}
	s := &admin.Snapshot{Topics: []*admin.Topic{topic("empty", 0), topic("one", 5), topic("two", 5, 5), topic("unread", -1)}}
	for name, c := range map[string]struct {
		copy CopyRecords
		want string
	}{
		"no records":              {CopyRecords{From: "empty", To: "one"}, "0 changes <nil>"},
		"no records for a route":  {CopyRecords{From: "empty", Route: ".to"}, "0 changes <nil>"},
		"no records, a new topic": {CopyRecords{From: "empty", To: "new", Create: true}, "1 changes <nil>"},
		"unknown records":         {CopyRecords{From: "unread", To: "one"}, "1 changes <nil>"},
		"a missing source":        {CopyRecords{From: "gone", To: "one"}, "no topic gone"},
		"a missing target":        {CopyRecords{From: "one", To: "gone"}, "to create it, add --create"},
		"too few partitions":      {CopyRecords{From: "two", To: "one", KeepPartitions: true}, "needs 2 partitions, but one has 1"},
		"enough partitions":       {CopyRecords{From: "one", To: "two", KeepPartitions: true}, "1 changes <nil> Reads from one"},
		"keys choose partitions":  {CopyRecords{From: "two", To: "one"}, "so the keys choose them"},
	} {
		plan, err := c.copy.Plan(s)
		checkSentence(t, name, fmt.Sprint(len(plan.Changes), " changes ", err, " ", plan.Cost()), c.want)
		if c.copy.KeepPartitions && strings.Contains(plan.Cost(), "keys choose") {
			t.Errorf("%s: got %q, although partitions are kept", name, plan.Cost())
		}
	}
	if plan, err := (CopyRecords{From: "one", To: "two"}).Plan(nil); err != nil || len(plan.Changes) > 0 {
		t.Errorf("an unknown cluster: got %v, %v, want an empty plan", plan.Changes, err)
	}

	o := CopyRecords{From: "one", To: "empty"}
	confirmed, _ := o.Plan(s)
	for _, s.Topics[0].Partitions[0].End = range []int64{1, -1} {
		if now, _ := o.Plan(s); confirmed.hasSameFacts(now) {
			t.Errorf("the answer for an empty target also counts for one that ends at %d", s.Topics[0].Partitions[0].End)
		}
	}

	source, target := cleanup{}, cleanup{configs: set(cleanupPolicy, "compact").Set}
	checkConsequence(t, "an unread target", o.warnOfCompaction(source, target, topic("unread", -1)), "replaces the value", LosesData)
}

func TestRecordsKeepTheirPartitionsWhereTheyCan(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	topicWith("prices", cleanupPolicy, "compact")(s)
	for name, c := range map[string]struct {
		copy       CopyRecords
		partitions int
		want       bool
	}{
		"as many partitions": {CopyRecords{}, 1, true},
		"another number":     {CopyRecords{}, 2, false},
		"--keep-partitions":  {CopyRecords{KeepPartitions: true}, 0, true},
		"dead letters":       {CopyRecords{Back: true}, 2, true},
	} {
		if got, err := c.copy.ready(t.Context(), s.client, s.client, "orders", c.partitions, ignore); got != c.want || err != nil {
			t.Errorf("%s: got %t, %v, want %t", name, got, err, c.want)
		}
	}

	if moves := (CopyRecords{}).movesNewKeys(t.Context(), s.client); !moves("prices") || moves("orders") {
		t.Error("want new keys to move only in the compacted topic")
	}
	keeping := CopyRecords{KeepPartitions: true}
	if keeping.movesNewKeys(t.Context(), s.client) != nil || (CopyRecords{}).movesNewKeys(t.Context(), nil) != nil {
		t.Error("new keys move with --keep-partitions, or in a dry run")
	}
}

func TestANewTargetGetsTheConfigsThatFit(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run(
		topicWith("strict", minInSync, "2", "segment.ms", "600000", "leader.replication.throttled.replicas", "0:1"),
		topicWith("lax", minInSync, "1"),
	)(s)
	for from, want := range map[string]string{
		"strict": "[segment.ms=600000] topic strict-copy is created without min.insync.replicas, which does not fit the target",
		"lax":    "[min.insync.replicas=1] ",
	} {
		var warning string
		o := CopyRecords{From: from, Create: true}
		_, err := o.ready(t.Context(), s.client, s.client, from+"-copy", 1, func(w string) { warning = w })
		s.must(err)
		entries, err := s.client.TopicConfigs(t.Context(), from+"-copy")
		s.must(err)
		var own []string
		for _, e := range entries {
			if e.Source == kclient.SourceTopic {
				own = append(own, e.Name+"="+e.Value)
			}
		}
		if got := fmt.Sprint(own, " ", warning); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestANewTargetKeepsTheTimesOfRecords(t *testing.T) {
	t.Parallel()
	for usual, want := range map[string]string{"LogAppendTime": "CreateTime", "CreateTime": ""} {
		s := newScene(t)
		answer(s, kmsg.CreateTopics, func(resp *kmsg.CreateTopicsResponse) {
			configs := []kmsg.CreateTopicsResponseTopicConfig{{Name: timestampType, Value: &usual}, {Name: "segment.ms", Value: new("1")}}
			resp.Topics = []kmsg.CreateTopicsResponseTopic{{Topic: "new", Configs: configs}}
		})
		create, _, err := CopyRecords{From: "orders"}.newTarget(t.Context(), s.client, s.client, CreateTopic{Topic: "new", Partitions: 1})
		if got := create.Configs[timestampType]; got != want || err != nil {
			t.Errorf("brokers with %s: got %q, %v, want %q", usual, got, err, want)
		}
	}
}

func TestAFailedCopyBlamesTheRightCluster(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run(write(1), topicWith("backup"))(s)
	_, err := CopyRecords{From: "orders", To: "new", Create: true}.DryRun(t.Context(), s.client, s.client, ignore, ignore)
	s.must(err)
	if _, exists := s.read().Topic("new"); exists {
		t.Error("a dry run has created its target")
	}

	answer(s, kmsg.Produce, func(resp *kmsg.ProduceResponse) {
		refused := []kmsg.ProduceResponseTopicPartition{{ErrorCode: kerr.TopicAuthorizationFailed.Code}}
		resp.Topics = []kmsg.ProduceResponseTopic{{Topic: "backup", TopicID: s.brokers.TopicInfo("backup").TopicID, Partitions: refused}}
	})
	for from, want := range map[string]bool{"orders": true, "gone": false} {
		_, err := carryOut(t.Context(), s.client, CopyRecords{From: from, To: "backup"})
		if _, got := errors.AsType[TargetError](err); got != want || err == nil {
			t.Errorf("from %s: got %v, want an error of the target: %t", from, err, want)
		}
	}
	if _, err := (CopyRecords{From: "gone", To: "backup"}).DryRun(t.Context(), s.client, s.client, ignore, ignore); err == nil {
		t.Error("a dry run accepts a missing source")
	}
}

func TestTheSummaryOfACopyNamesWhatWasNotExamined(t *testing.T) {
	done := records.Copied{Unexamined: []string{"2 values are not JSON"}}
	checkSentence(t, "a copy", Copied(done), "Incomplete: 2 values are not JSON.")
}

func TestSendingBackNoLettersIsNoGuess(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	if plan := s.plan(CopyRecords{From: "orders", Back: true}); len(plan.Changes) > 0 {
		t.Errorf("an empty topic: got %v, want no change", plan.Changes)
	}

	letter := []kgo.RecordHeader{{Key: "kafka_dlt-original-topic", Value: []byte("origin")}}
	run(topicWith("origin"), send(&kgo.Record{Value: []byte("text"), Headers: letter}))(s)
	o := CopyRecords{From: "orders", Back: true, Filters: []string{".n == 1"}}
	if _, err := s.preview(o); !errors.As(err, new(UnknownMatches)) {
		t.Errorf("only an unexamined letter: got %v, want unknown matches", err)
	}

	send(&kgo.Record{Value: []byte(`{"n":1}`), Headers: letter})(s)
	if plan := s.plan(o); len(plan.Changes) != 1 {
		t.Errorf("beside a match: got %v, want one change", plan.Changes)
	}
}

func TestNewKeysFollowTheProducersOfTheirTopic(t *testing.T) {
	t.Parallel()
	const partitions = 5
	s := newScene(t)
	run(CreateTopic{Topic: "users", Partitions: partitions})(s)
	byCRC := records.Partitioner{Hash: records.CRC32}
	var existing []records.Record
	writer := s.newClient(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for i := range 30 {
		key := fmt.Append(nil, "user-", i)
		existing = append(existing, records.Record{Key: key, Partition: byCRC.Partition(key, partitions)})
		writer.Produce(t.Context(), &kgo.Record{Topic: "users", Key: key, Partition: existing[i].Partition}, nil)
	}
	s.must(writer.Flush(t.Context()))
	key := []byte("user-30")
	want := byCRC.Partition(key, partitions)
	if want == (records.Partitioner{}).Partition(key, partitions) {
		t.Fatal("the key does not distinguish the hashes")
	}

	run(send(&kgo.Record{Key: key}), CopyRecords{From: "orders", To: "users"})(s)
	users, _ := s.read().Topic("users")
	others := slices.DeleteFunc(slices.Clone(existing), func(r records.Record) bool { return r.Partition != want })
	if got := users.Partitions[want].End; got != int64(len(others)+1) {
		t.Errorf("partition %d has %d records, want the copy after %d others", want, got, len(others))
	}

	run(CreateTopic{Topic: "empty", Partitions: partitions})(s)
	shown := records.LearnPartitioner(existing, records.Progress{Partitions: partitions})
	done, err := s.try(Produce{Topic: "empty", Record: records.Record{Key: key}, Partitioner: shown})
	checkSentence(t, "the partitioner of a form", fmt.Sprint(done, err), fmt.Sprintf("Written to empty/%d ", want))
}
