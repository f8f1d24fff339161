package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/screens/partitions"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// rowOfScreen returns the words of the first line with a text, or "".
func rowOfScreen(s contract.Screen, d contract.Data, text string) string {
	s.Update(d)
	for line := range strings.Lines(ansi.Strip(s.View(uitest.Frame(d, 140, 45)))) {
		if strings.Contains(line, text) {
			return strings.Join(strings.Fields(line), " ")
		}
	}
	return ""
}

func TestABrokersPageMarksOnlyThePartitionsThatMakeItHot(t *testing.T) {
	d := uitest.Healthy()
	orders, pay := uitest.Topic("orders", 6, 3, false), uitest.Topic("pay", 1, 3, false)
	for i, rate := range []float64{900, 500, 10, 20, 10, 10} { // the brokers lead them in turn
		orders.Partitions[i].PerSecond = rate
	}
	pay.Partitions[0].PerSecond = 600
	d.Snapshot.Topics = []*admin.Topic{orders, pay}
	d.SetSnapshot(d.Snapshot)

	for _, test := range []struct {
		broker, partition string
		want              bool
	}{
		{"broker-1", "orders/0", true},
		{"broker-1", "orders/1", false}, // it only follows
		{"broker-1", "orders/3", false},
		{"broker-1", "pay/0", false},
		{"broker-2", "orders/1", false},
	} {
		if row := rowOfScreen(partitions.OfBroker(test.broker), d, test.partition); row == "" || strings.Contains(row, "!") != test.want {
			t.Errorf("%+v: the row is %q", test, row)
		}
	}
}

func TestABrokersPageClaimsOnlyWhatIsKnown(t *testing.T) {
	offline := uitest.Failed()
	orders, _ := offline.Snapshot.Topic("orders")
	orders.Partitions[1].Leader = -1
	offline.SetSnapshot(offline.Snapshot)

	for name, test := range map[string]struct {
		broker    string
		data      contract.Data
		row, text string
		want      bool
	}{
		"the size of a replica in sync":  {"broker-1", uitest.Healthy(), "orders/1", "6.1 MB", true},
		"the size of one that is out":    {"broker-2", uitest.Failed(), "orders/0", "6.1 MB", false},
		"a partition without a leader":   {"broker-1", offline, "orders/1", "offline", true},
		"the user's partitions lead":     {"broker-1", uitest.Healthy(), "┃>", "__consumer_offsets", false},
		"a rack":                         {"broker-1", uitest.Racks(), "Nodes >", "rack ", true},
		"no rack":                        {"broker-1", uitest.Healthy(), "Nodes >", "rack ", false},
		"a broker that does not exist":   {"broker-9", uitest.Healthy(), "Nodes >", "leads 0", true},
		"a name that is no broker's":     {"client-1", offline, "Nodes >", "[0]", true},
		"before the first snapshot came": {"broker-1", uitest.Empty(), "Nodes >", "leads", false},
	} {
		row := rowOfScreen(partitions.OfBroker(test.broker), test.data, test.row)
		if row == "" || strings.Contains(row, test.text) != test.want {
			t.Errorf("%s: the row is %q", name, row)
		}
	}
}

func TestThePartitionKeysNeedARow(t *testing.T) {
	for _, s := range []*partitions.Screen{partitions.OfBroker("broker-1"), partitions.New("")} {
		s.Update(uitest.Empty())
		if k, _ := ui.Find(s.Keys(), "enter"); k.Not == "" {
			t.Error("enter acts without a partition")
		}
		if rowOfScreen(s, uitest.Healthy(), "orders/0") == "" {
			t.Error("the first snapshot lists no partition")
		}
	}
}

func TestOnABrokersPageAFollowerIsPausedAlone(t *testing.T) {
	s := partitions.OfBroker("broker-1")
	s.Update(uitest.Healthy())
	s.SetFilter("orders/1")
	if k, _ := ui.Find(s.Keys(), "P"); !strings.Contains(fmt.Sprint(k.Press()), "orders/1") {
		t.Errorf("P requests %+v", k.Press())
	}
}
