package recovery

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

// The supervisor has measured 2.3 s for the whole fault, and the console 2.0 s for orders/0.
func TestAPartitionHasTheDurationOfTheFaultOnlyIfAllShareIt(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Record)
		want   string
	}{
		"one duration":        {func(*Record) {}, "for 2.3 s"},
		"different durations": {func(a *Record) { a.Answer.Worst.Shortest = time.Second }, "for 2.0 s"},
		"shorter outages":     {func(a *Record) { a.Answer.Others.Partitions = 1 }, "for 2.0 s"},
		"only elections":      {func(a *Record) { a.Answer.IsOfElections = true }, "for 2.0 s"},
		"no outage in all":    {func(a *Record) { a.Answer.Worst = outage.Share{} }, "for 2.0 s"},
		"it still fails":      {func(a *Record) { a.OverAt, a.Outages.Spans[0].To = time.Time{}, time.Time{} }, "for 20.0 s"},
		"an idle beginning":   {func(a *Record) { a.WasIdle = true }, "for at least 2.3 s"},
	} {
		kill := stopping(cluster.Kill, 0, 1)
		kill.Answer.Worst.Shortest, kill.Answer.Worst.Longest = 2300*time.Millisecond, 2300*time.Millisecond
		test.change(&kill)
		facts := Conclude(evidenceOf(20, kill))
		if got := facts.OfPartition("orders", firstPartition).Answer.String(); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAHarmlessFaultHidesNoOpenOneWithACost(t *testing.T) {
	open := func(a *Record) { a.OverAt = time.Time{} }
	loses := func(a *Record) { a.Losses = map[string]admin.LostRecords{"orders/0": {Records: 5}} }
	harmless := faultAt(17, cluster.Kill, "broker-2", nil)
	for name, test := range map[string]struct {
		first, second Record
		want          int32
	}{
		"an open outage":     {changed(stopping(cluster.Kill, 0), open), harmless, 1},
		"an open loss":       {faultAt(0, cluster.Kill, "broker-1", loses), harmless, 1},
		"a recovered outage": {stopping(cluster.Kill, 0), harmless, 2},
		"another partition":  {changed(stopping(cluster.Kill, 1), open), harmless, 2},
		"both have a cost":   {changed(stopping(cluster.Kill, 0), open), changed(harmless, loses), 2},
	} {
		facts := Conclude(evidenceOf(20, test.first, test.second))
		if got := facts.OfPartition("orders", firstPartition).Broker; got != test.want {
			t.Errorf("%s: shows the fault of broker-%d, want broker-%d", name, got, test.want)
		}
	}
}

func TestABranchHasTheAnswerForItsOwnTopics(t *testing.T) {
	topics := both(withTopic("clicks", 2, 1), withTopic(admin.OffsetsTopic, 5, 1))
	kill := stopping(cluster.Kill, 0)
	other := changed(stopping(cluster.Kill), func(a *Record) { a.Broker, a.Nodes = 2, []string{"broker-2"} })
	lossy := kill
	lossy.Losses = map[string]admin.LostRecords{"orders/0": {Records: 5}, "clicks/0": {Records: 30}}
	for name, test := range map[string]struct {
		fault        Record
		topics, want string // want is "" for no answer
	}{
		"one topic":              {kill, "orders", "1 of 3 partitions took no writes for 2.0 s"},
		"two topics":             {kill, "orders clicks", "1 of 5 partitions took no writes for 2.0 s"},
		"a spared topic":         {kill, "clicks", "stayed writable"},
		"an internal topic":      {kill, admin.OffsetsTopic, ""},
		"a deleted topic":        {kill, "pay", ""},
		"its own losses":         {lossy, "orders", "truncated 5 records"},
		"no replica there":       {other, "clicks", "replica"},
		"a replica of the first": {other, "orders clicks", "stayed writable"},
		"a consumer":             {faultAt(0, cluster.Kill, "consumer-1", nil), "orders", ""},
		"only elections":         {changed(kill, func(a *Record) { a.Answer.IsOfElections = true }), "orders", ""},
		"a late history":         {changed(kill, func(a *Record) { a.Outages.From = after(5) }), "orders", "at least"},
		"a late observer":        {changed(kill, func(a *Record) { a.Answer.IsPartial = true }), "orders", "at least"},
	} {
		got := ""
		if f := new(Conclude(seeing(topics, test.fault))).OfTopics(strings.Fields(test.topics)); f != nil {
			got = f.Answer.String()
		}
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestEachTopicThatSufferedHasItsOwnAnswer(t *testing.T) {
	const orders = "orders: writes stopped for 2.3 s on 1 partition"
	lost := admin.LostRecords{Records: 3, IsCommitted: true}
	for name, test := range map[string]struct {
		change func(*Record)
		want   []string
	}{
		"the figure of the whole answer": {func(*Record) {}, []string{orders}},
		"steps between two readings":     {func(a *Record) { a.Answer.Worst = outage.Share{} }, nil},
		"a loss in another topic": {
			func(a *Record) { a.Losses = map[string]admin.LostRecords{"pay/0": lost} }, []string{"pay: " + lost.In("pay/0"), orders},
		},
		"a loss beside the outage": {
			func(a *Record) { a.Losses = map[string]admin.LostRecords{"orders/0": lost} }, []string{orders + "; " + lost.In("orders/0")},
		},
		"no quorum": {
			func(a *Record) { a.NoQuorum = []Period{{start, after(2)}} },
			[]string{orders + "; ZooKeeper had no quorum, so nothing could fail over"},
		},
	} {
		kill := stopping(cluster.Kill, 0)
		kill.Answer.Worst.Shortest, kill.Answer.Worst.Longest = 2300*time.Millisecond, 2300*time.Millisecond
		test.change(&kill)

		var got []string
		worst, others := kill.ByTopic(5)
		for _, topic := range worst {
			got = append(got, topic.Topic+": "+topic.Answer.Words())
		}
		if !slices.Equal(got, test.want) || others != 0 {
			t.Errorf("%s: got %q and %d others, want %q", name, got, others, test.want)
		}
	}
}
