package topics

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestAHotTopicIsMarkedAsSoonAsItIsFound(t *testing.T) {
	calm := enlarged(clusterWith("shop.orders", "shop.pay"))
	calm.Topics[0].PerSecond = 900
	hot := *calm
	hot.Judgement.Findings = []admin.Finding{{Kind: admin.Hot, Subject: "shop.orders"}}

	u := opens(t, New(), calm)
	u.lacks("! 900/s")
	u.sees(&hot)
	u.shows("! 900/s")

	cells := branchCells("shop.", []*made{&u.rows[0], &u.rows[1]})
	if !slices.ContainsFunc(cells, func(c ui.Cell) bool { return c.Text == "! 900/s" }) {
		t.Errorf("the branch has %v", cells)
	}
	if p := &calm.Topics[0].Partitions[0]; wording.PartitionRank(p, wording.SickReader{}, true) <= 0 {
		t.Error("a hot partition does not come before a calm one")
	}
}

func TestTheDetailHasTheFiguresThatTheListLacks(t *testing.T) {
	compact := func(s *admin.Snapshot) { s.Topics[0].Configs = map[string]string{"cleanup.policy": "compact"} }
	for name, test := range map[string]struct {
		change       func(*admin.Snapshot)
		hidden, text string
		want         bool
	}{
		"a hidden size":       {func(*admin.Snapshot) {}, "replica size", "per replica", true},
		"a shown size":        {func(*admin.Snapshot) {}, "", "per replica", false},
		"an unknown size":     {func(s *admin.Snapshot) { s.Topics[0].Partitions[0].Size = -1 }, "replica size", "per replica", false},
		"a hidden last write": {func(*admin.Snapshot) {}, "last write", "last write", true},
		"it is written now":   {func(s *admin.Snapshot) { s.Topics[0].PerSecond = 5 }, "last write", "last write", false},
		"it is not read":      {func(s *admin.Snapshot) { enlarged(s) }, "last write", "last write", false},
		"a compacted topic":   {compact, "", "before compaction", true},
	} {
		s := clusterWith("orders")
		test.change(s)
		u := opens(t, New(), s)
		sheet := &panes.Sheet{Frame: uitest.Frame(u.now, 60, 10)}
		hides := func(column string) bool { return column == test.hidden }
		u.addWrites(sheet, s.Topics[0], hides)
		if got := describeRecords(s.Topics[0], hides) + ansi.Strip(sheet.String()); strings.Contains(got, test.text) != test.want {
			t.Errorf("%s: want %q: %t\n%s", name, test.text, test.want, got)
		}
	}
}
