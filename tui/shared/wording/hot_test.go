package wording

import (
	"fmt"
	"testing"

	"kdrill/admin"
	"kdrill/cluster/fault/impact"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestAFigureStandsOutOnlyFarAboveAKnownMedian(t *testing.T) {
	for figures, want := range map[[2]float64]bool{{200, 100}: true, {150, 100}: false, {8, 1}: false, {200, -1}: false} {
		if got := HotBroker.StandsOut(figures[0], figures[1]); got != want {
			t.Errorf("%v beside the median %v: got %t", figures[0], figures[1], got)
		}
	}
}

func TestOnlyAHotRateWithRecordsIsMarked(t *testing.T) {
	for want, cell := range map[string]ui.Cell{"! 50/s": Rate(50, true), "50/s": Rate(50, false), "0/s": Rate(0, true)} {
		if cell.Text != want {
			t.Errorf("got %q, want %q", cell.Text, want)
		}
	}
}

// writtenAt returns the healthy cluster with one topic, whose partitions the three brokers lead in turn.
func writtenAt(rates ...float64) contract.Data {
	d := uitest.Healthy()
	orders := uitest.Topic("orders", len(rates), 3, false)
	for i, rate := range rates {
		orders.Partitions[i].PerSecond = rate
	}
	d.Snapshot.Topics = []*admin.Topic{orders}
	return d
}

func TestHotSpots(t *testing.T) {
	finding := func(kind admin.FindingKind) func(*contract.Data) {
		return func(d *contract.Data) { d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: kind, Subject: "pay"}} }
	}
	withFault := func(d *contract.Data) { d.Facts.Faults = make([]impact.Impact, 1) }
	twoDown := func(d *contract.Data) {
		d.Snapshot.Brokers[1].Registered, d.Snapshot.Brokers[2].Registered = false, false
	}
	for name, test := range map[string]struct {
		data   contract.Data
		change func(*contract.Data)
		want   string
	}{
		"even writes":           {writtenAt(100, 100, 100), func(*contract.Data) {}, "map[] map[]"},
		"a hot partition":       {writtenAt(900, 100, 100), func(*contract.Data) {}, "map[1:true] map[orders:true]"},
		"during a fault":        {writtenAt(900, 100, 100), withFault, "map[] map[]"},
		"beside dead brokers":   {writtenAt(900, 0, 0), twoDown, "map[] map[]"},
		"a finding for a topic": {writtenAt(100, 100, 100), finding(admin.Hot), "map[] map[pay:true]"},
		"another finding":       {writtenAt(100, 100, 100), finding(admin.Silent), "map[] map[]"},
	} {
		test.data.SetSnapshot(test.data.Snapshot)
		test.change(&test.data)
		if hot := FindHotSpots(&test.data); fmt.Sprint(hot.Brokers, hot.Topics) != test.want {
			t.Errorf("%s: got %v, want %s", name, hot, test.want)
		}
	}
}

func TestTheBusiestPartitionIsOneOfTheUsersThatTheBrokerLeads(t *testing.T) {
	s := writtenAt(50, 900, 10, 20).Snapshot
	s.Topics = append(s.Topics, uitest.Topic("__consumer_offsets", 1, 3, true))
	if at, perSecond := BusiestPartition(s, 1); at.String() != "orders/0" || perSecond != 50 {
		t.Errorf("got %s with %v records/s", at, perSecond)
	}
}
