package cmd

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cmd/testkit"
)

// writeDays writes a record for each day of January 2020 to the first partition of a topic.
func (s shop) writeDays(topic string, days ...int) {
	client, err := kgo.NewClient(kgo.SeedBrokers(s.kafka.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		s.Fatal(err)
	}
	defer client.Close()
	for _, day := range days {
		r := &kgo.Record{Topic: topic, Key: []byte("k"), Timestamp: time.Date(2020, time.January, day, 0, 0, 0, 0, time.UTC)}
		if err := client.ProduceSync(s.Context(), r).FirstErr(); err != nil {
			s.Fatal(err)
		}
	}
}

func (s shop) startsAt(topic string, want int64) {
	s.Helper()
	starts, err := kadm.NewClient(s.client).ListStartOffsets(s.Context(), topic)
	if got := starts[topic][0].Offset; err != nil || got != want {
		s.Errorf("%s/0 starts at %d, want %d (%v)", topic, got, want, err)
	}
}

func TestAPartialTruncationDeletesOnlyWhatItNames(t *testing.T) {
	s := newShop(t)
	s.commit(1, "billing")
	s.commit(4, "search")
	s.expect(testkit.Call{Command: "topic create days -p 2 -r 1"})
	s.writeDays("days", 1, 2, 9, 3, 10)
	for flags, refusal := range map[string]string{
		"orders --before-offset 6":             "beyond the end of orders/0, which is offset 5",
		"orders --before-offset -1":            "cannot be negative",
		"orders --before-offset=":              "invalid argument",
		"orders --before=":                     "is a variable unset?",
		"orders --before 2999-01-01":           "is in the future",
		"orders --before 1927-01-01":           "before 1970",
		"orders --before 0001-01-01T00:00:00Z": "--before",
		"orders --before 1h --before-offset 1": "choose one",
		"orders -p 0,7":                        "orders/7",
		"orders days -p 0":                     "need a single topic",
		"days --before-offset 1":               "name the partitions with --partition",
	} {
		s.expect(testkit.Call{Command: "topic truncate --yes " + flags, Fails: refusal})
	}
	s.expect(
		testkit.Call{Command: "topic truncate orders --before-offset 3", Fails: "--yes to confirm"},
		testkit.Call{Command: "topic truncate orders --before-offset 0 --yes", Want: "Nothing was deleted"},
		testkit.Call{Command: "topic truncate days -p 1 --yes", Want: "Nothing was deleted"},
		testkit.Call{Command: "topic truncate days --before 2019-01-05T00:00:00Z --yes", Want: "Nothing was deleted\n2019-01-05"},
		testkit.Call{
			Command: "topic truncate orders --before-offset 3 --dry-run",
			Want:    "start of orders/0 0 3 deletes 3 records, keeps 2\nnot read by billing (2 records).",
		},
	)
	s.startsAt("orders", 0)
	s.startsAt("days", 0)

	s.expect(
		testkit.Call{Command: "topic truncate orders/0 --before-offset 3 --yes", Want: "Deleted 3 records of orders/0, before offset 3."},
		testkit.Call{Command: "topic truncate days orders --before 2020-01-05T00:00:00Z --yes", Want: "Deleted 2 records"},
	)
	s.startsAt("orders", 3)
	s.startsAt("days", 2) // the record of the 9th stays, and so the one of the 3rd after it
}

func TestAPartialTruncationSplitsNoOpenTransaction(t *testing.T) {
	s := newShop(t)
	writer, err := kgo.NewClient(kgo.SeedBrokers(s.kafka.ListenAddrs()...), kgo.TransactionalID("till"), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	if err := writer.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := writer.ProduceSync(t.Context(), kgo.StringRecord("debit"), kgo.StringRecord("credit")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	s.expect(
		testkit.Call{Command: "topic truncate orders --before-offset 6 --yes", Fails: "open transaction from offset 5"},
		testkit.Call{Command: "topic truncate orders --before-offset 5 --yes", Want: "Deleted 5 records"},
	)
}

func savedTopic(name string, replicas, configs string) string {
	return fmt.Sprintf(`{"name":%q,"configs":%s,"partitions":[{"id":0,"replicas":%s},{"id":1,"replicas":%[3]s}]}`, name, configs, replicas)
}

func TestNoTopicIsCreatedIfAnotherIsImpossible(t *testing.T) {
	s := newShop(t)
	good := savedTopic("a", "[7]", "{}")
	for text, refusal := range map[string]string{
		" ":                                      "has no topics",
		good + "\n[" + good:                      "topics.json:2: the JSON ends too early",
		good + `{"name":"b","partitions":3}`:     "unexpected number",
		good + `{"name":"b","configs":{}}`:       "no valid partitions",
		good + savedTopic("a", "[7,8]", "{}"):    "two different definitions",
		good + savedTopic("b", "[7,8,9]", "{}"):  "--replication-factor overrides the file",
		good + savedTopic("b", "[7]", "null"):    "the file lacks its configs",
		good + savedTopic("orders", "[7]", "{}"): "already exists",

		good + savedTopic("b", "[7]", `{"vendor.key":""}`):              "lacks the value of vendor.key",
		savedTopic("a.b", "[7]", "{}") + savedTopic("a_b", "[7]", "{}"): "collide",
	} {
		testkit.WriteFile(t, ".", "topics.json", text)
		s.expect(testkit.Call{Command: "topic create --from-file topics.json --yes", Fails: refusal})
	}
	testkit.WriteFile(t, ".", "topics.json", good)
	s.expect(
		testkit.Call{Command: "topic create a orders", Fails: "nothing was created"},
		testkit.Call{Command: "topic create a 6", Fails: "write --partitions 6"},
		testkit.Call{Command: "topic create a b --dry-run", Want: "topic a\ntopic b"},
		testkit.Call{Command: "topic create typo --from-file topics.json", Fails: `no topic in the file matches "typo"`},
	)
	s.has("orders", "")
}

func TestAFileRestoresTopicsAndShowsTheirDifferences(t *testing.T) {
	s := newShop(t)
	const throttled = `{"retention.ms":"1000","leader.replication.throttled.replicas":"0:7"}`
	list := savedTopic("a", "[7,8,9]", throttled) + "," + savedTopic("__consumer_offsets", "[7]", "{}")
	testkit.WriteFile(t, ".", "topics.json", "\uFEFF["+list+"]\r\n\uFEFF"+savedTopic("b", "[7]", "{}")+"\r\n")
	const restore = "topic create --from-file topics.json -r 1 --if-not-exists"
	const differences = `"differences":["retention.ms 7 d instead of 1 s","segment.ms 1 d instead of the default"]`
	s.expect(
		testkit.Call{Command: restore, Want: "internal topics\nthrottled replicas in a\nCreated 2 topics: a and b."},
		testkit.Call{Command: "topics a --configs", Want: "a 2 1\n0 0 retention.ms=1000"},
		testkit.Call{Command: restore + " --dry-run -o json", Want: `"existing":[{"name":"a"},{"name":"b"}]`},
		testkit.Call{Command: "topic alter a --config retention.ms=7d --config segment.ms=1d --yes"},
		testkit.Call{Command: restore + " -o json", Want: `"existed":true,` + differences + "}\n\"name\":\"b\"\n" + `"existed":true}`},
		testkit.Call{Command: restore + " --dry-run -o json", Want: differences},
		testkit.Call{Command: "topic create b c c -p 3 --if-not-exists", Want: "2 partitions instead of 3\nCreated 1 topic: c. Kept 1"},
	)
	s.has("a b c orders", "")

	testkit.WriteFile(t, ".", "topics.json", savedTopic("b", "[7]", "null"))
	s.expect(testkit.Call{Command: restore, Fails: "not all configs of b were compared"})
}

func TestManyTopicsNeedFewRequestsAndSurviveARace(t *testing.T) {
	s := newShop(t)
	var requests atomic.Int32
	s.kafka.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		requests.Add(1)
		req := r.(*kmsg.CreateTopicsRequest)
		if req.Topics[0].Topic != "orders" {
			return nil, nil, false
		}
		s.kafka.KeepControl()
		resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
		for _, topic := range req.Topics {
			resp.Topics = append(resp.Topics, kmsg.CreateTopicsResponseTopic{Topic: topic.Topic})
			if !req.ValidateOnly { // another client was quicker
				resp.Topics[len(resp.Topics)-1].ErrorCode = kerr.TopicAlreadyExists.Code
			}
		}
		return resp, nil, true
	})
	var names strings.Builder
	for i := range 600 {
		fmt.Fprint(&names, " t", i)
	}
	s.expect(testkit.Call{Command: "topic create -p 1 -r 1" + names.String(), Want: "Created 600 topics"})
	if n := requests.Load(); n != 4 {
		t.Errorf("600 topics took %d requests, want 2 checks and 2 creations", n)
	}
	s.expect(
		testkit.Call{Command: "topic create orders t1 -p 1", Fails: "another client has just created 2 topics"},
		testkit.Call{Command: "topic create orders t1 -p 2 --if-not-exists", Want: "orders differs\nKept 2 existing topics."},
	)
}

func TestListsSortAndMarkUpperLimitsInEachFormat(t *testing.T) {
	s := newShop(t, "-x")
	s.expect(testkit.Call{Command: "topic create prices -p 1 -r 1 --config cleanup.policy=compact"})
	s.writeDays("prices", 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)
	s.expect(
		testkit.Call{Command: "topics --sort records", Want: "prices 1 1 1 <=10\norders 1 1 1 5\n-x"},
		testkit.Call{Command: "topics --sort records:asc -o name", Want: "-x orders prices"},
		testkit.Call{Command: "topics --sort cleanup -o name", Want: "prices -x orders"},
		testkit.Call{
			Command: "topics --sort records -o json",
			Want:    `"records":10,"records_upper_limit":true` + "\n" + `"records":5,"records_upper_limit":false`,
		},
		testkit.Call{
			Command: "topics --sort records -o csv",
			Want:    "offline,records upper limit\nprices,1,1,1,10,\n,true\n'-x,1,1,1,0,0,0,0,false",
		},
		testkit.Call{Command: "topics --filter records>7 -o name", Want: "prices"},
		testkit.Call{Command: "topic describe prices", Want: "at most 10 records"},
		testkit.Call{Command: "topic delete prices --dry-run", Want: "at most 10 records"},
		testkit.Call{Command: "topic truncate prices --before-offset 4 --dry-run", Want: "deletes at most 4 records\na key disappears"},
		testkit.Call{Command: "topics --sort colour", Fails: "name one of the columns topic, partitions"},
		testkit.Call{Command: "topics --sort size:up", Fails: "asc or desc"},
	)
}
