package history

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"kdrill/admin/failure"
	"kdrill/admin/values/logs"
	"kdrill/cluster"
)

func TestTheJSONOfAFaultCountsItsLostRecords(t *testing.T) {
	lost := func(partition string, records int64) failure.Loss {
		return failure.Loss{Partition: partition, Records: logs.LostRecords{Records: records, Acknowledged: records, IsCommitted: true}}
	}
	truncated := failure.Loss{Partition: "orders/1", Records: logs.LostRecords{Records: 2, IsAtLeast: true}}
	for name, test := range map[string]struct {
		losses []failure.Loss
		want   string
	}{
		"no loss":                 {nil, "null"},
		"a leader that is behind": {[]failure.Loss{{}}, "null"},
		"two partitions": {
			[]failure.Loss{truncated, lost("orders/0", 40), lost("orders/0", 7)},
			`{"records":49,"at_least":true,"acknowledged":47,"committed":true,"partitions":[` +
				`{"partition":"orders/0","records":47,"at_least":false,"acknowledged":47,"committed":true},` +
				`{"partition":"orders/1","records":2,"at_least":true,"acknowledged":0,"committed":false}]}`,
		},
		"an unclean election with a count": {
			[]failure.Loss{lost("orders/0", 5), {Partition: "orders/0", UncleanLeader: "broker-3"}, {UncleanLeader: "broker-3"}},
			`{"records":5,"at_least":false,"acknowledged":5,"committed":true,"partitions":[` +
				`{"partition":"orders/0","records":5,"at_least":false,"acknowledged":5,"committed":true}]}`,
		},
		"an exact count for one of two unclean elections": {
			[]failure.Loss{lost("orders/0", 5), {Partition: "orders/1", UncleanLeader: "broker-3"}},
			`{"records":5,"at_least":false,"acknowledged":5,"committed":true,"partitions":[` +
				`{"partition":"orders/0","records":5,"at_least":false,"acknowledged":5,"committed":true}]}`,
		},
		"a lower limit for one of two unclean elections": {
			[]failure.Loss{truncated, {Partition: "orders/0", UncleanLeader: "broker-3"}},
			`{"records":2,"at_least":true,"acknowledged":0,"committed":false,"partitions":[` +
				`{"partition":"orders/0","records":0,"at_least":true,"acknowledged":0,"committed":false},` +
				`{"partition":"orders/1","records":2,"at_least":true,"acknowledged":0,"committed":false}]}`,
		},
		"an unclean election without a count": {
			[]failure.Loss{{Partition: "orders/0", UncleanLeader: "broker-3"}},
			`{"records":0,"at_least":true,"acknowledged":0,"committed":false,"partitions":[` +
				`{"partition":"orders/0","records":0,"at_least":true,"acknowledged":0,"committed":false}]}`,
		},
	} {
		entry := Of(Source{Failures: []failure.Failure{killed(func(t *failure.Target) { t.Losses = test.losses })}})[0]
		if l := entry.Loss; l != nil && l.Records > 0 && l.AtLeast != strings.Contains(entry.Answer, "at least ") {
			t.Errorf("%s: at_least is %t beside %q", name, l.AtLeast, entry.Answer)
		}
		var drill Entry
		drill.add(entry)
		for _, loss := range []*Loss{entry.Loss, drill.Loss} {
			if got, err := json.Marshal(loss); err != nil || string(got) != test.want {
				t.Errorf("%s: %v\n got %s\nwant %s", name, err, got, test.want)
			}
		}
	}
}

func TestEachFaultOfAnOutageHasItsWholeLengthAndItsOwnShare(t *testing.T) {
	refused, offline := span(failure.TooFewInSync, 0, 9, 3), span(failure.Offline, 9, 17, 3)
	refused.Nodes, offline.Nodes = []string{"broker-2"}, []string{"broker-3"}
	f := killed(nil)
	f.Faults = append(f.Faults, failure.Fault{Targets: []failure.Target{{Event: fault(9, "f2", "broker-3", cluster.Kill, "")[0]}}})
	f.Spans = failure.Attribute(failure.TargetsOf(f.Faults), failure.Spans{refused, offline}, f.AsOf)

	for id, want := range map[string]struct {
		share      int64
		other, row string
	}{"f1": {9000, "f2", "9.0 s of the outage"}, "f2": {8000, "f1", "8.0 s of the outage"}} {
		got, _ := Find(Of(Source{Failures: []failure.Failure{f}}), id)
		if got.LongestOutage != 17000 || got.OwnShare != want.share || !slices.Equal(got.OtherFaults, []string{want.other}) {
			t.Errorf("%s: got %d ms, a share of %d ms and the others %q; want 17000 ms and %+v",
				id, got.LongestOutage, got.OwnShare, got.OtherFaults, want)
		}
		if report := got.Report(nil, false).Document.Text(0); !strings.Contains(report, want.row) {
			t.Errorf("the report of %s lacks %q:\n%s", id, want.row, report)
		}
	}
}

func TestNoStateOfAFaultIsLongerThanItsLongestOutage(t *testing.T) {
	f := killed(nil, span(failure.Offline, 0, 5, 1), span(failure.Offline, 10, 14, 1))
	if got := Of(Source{Failures: []failure.Failure{f}})[0]; got.LongestOutage != 5000 || got.Outages[0].Longest != 5000 {
		t.Errorf("got %d ms and %+v, want 5000 ms in both", got.LongestOutage, got.Outages)
	}
}

func TestEachNodeOfACommandHasTheOutagesThatLackedIt(t *testing.T) {
	for state, c := range map[failure.State]struct {
		nodes  []string
		failed map[string]int
	}{
		failure.TooFewInSync: {[]string{"broker-2", "broker-3"}, map[string]int{"f1": 1, "f2": 1}},
		failure.Offline:      {[]string{"broker-2"}, map[string]int{"f1": 1, "f2": 1, "f3": 1}},
	} {
		failing := span(state, 0, 4, 1)
		failing.Nodes = c.nodes
		f := killed(nil)
		for id, node := range map[string]string{"f2": "broker-3", "f3": "broker-4"} {
			f.Faults[0].Targets = append(f.Faults[0].Targets, failure.Target{Event: fault(0, id, node, cluster.Kill, "")[0]})
		}
		f.Spans = failure.Attribute(failure.TargetsOf(f.Faults), failure.Spans{failing}, f.AsOf)

		for _, got := range Of(Source{Failures: []failure.Failure{f}}) {
			if want := c.failed[got.ID]; got.Failed != want || got.LongestOutage != int64(want)*4000 {
				t.Errorf("%s, %s: %d partitions failed for %d ms, want %d", state, got.What, got.Failed, got.LongestOutage, want)
			}
		}
	}
}
