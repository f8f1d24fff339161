package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/internal/testkit/synctest"
	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/newest"
	"kdrill/tui/screens/topic"
	"kdrill/tui/screens/topics"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestTopicsListsTheWorstFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("3")
		table := c.model.State().Screen.(contract.Tabular).Tables()[0]
		listed := func(want ...string) {
			t.Helper()
			if got := slices.Collect(table.Shown()); !slices.Equal(got, want) || table.Selection() != want[0] {
				t.Fatalf("listed %v, want %v with the cursor on the first:\n%s", got, want, c.screen())
			}
		}
		listed("orders", "payments", "주문-내역")
		failed := fixture("healthy")
		last, _ := failed.Snapshot.Topic("주문-내역")
		last.Partitions[0].Leader, last.Partitions[0].ISR = -1, nil
		c.data(failed)
		listed("orders", "주문-내역", "payments")
		c.keys("1", "3")
		listed("주문-내역", "orders", "payments")
	})
}

func TestALongNameGivesWayBeforeTheFiguresOfItsTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.keys("3")
		c.sees("partitions  RF  state", "records  replica size")
	})
}

func TestTopicsReadsTheNewestRecordsOnlyWhereThatIsHarmless(t *testing.T) {
	same := func(*contract.Data) {}
	for name, test := range map[string]struct {
		change func(*contract.Data)
		reads  int
	}{
		"a local cluster":        {same, 2},
		"another cluster":        {func(d *contract.Data) { d.Status = nil }, 1},
		"production":             {func(d *contract.Data) { d.Access.NoSamples = true }, 0},
		"the past":               {func(d *contract.Data) { d.IsPast = true }, 0},
		"an object store":        {func(d *contract.Data) { ordersIn(d).Storage.Remote = true }, 0},
		"configs are not known":  {func(d *contract.Data) { d.Status, ordersIn(d).MinISR = nil, 0 }, 0},
		"no room for the detail": {func(d *contract.Data) { d.Page = 7 }, 0},
	} {
		s, reads := topics.New().WithRecords(&newest.Pane{}), 0
		for second := range 8 {
			d := uitest.Healthy()
			d.Page, d.Now = 30, d.Now.Add(time.Duration(second)*time.Second)
			ordersIn(&d).Partitions[0].End += int64(second)
			test.change(&d)
			for _, request := range s.Update(d) {
				if tail, isTail := request.(contract.Tail); isTail && tail.Spec.Start.Kind == records.StartSample {
					reads++
				}
			}
			s.View(uitest.Frame(d, 120, d.Page))
		}
		if reads != test.reads {
			t.Errorf("%s: %d reads, want %d", name, reads, test.reads)
		}
	}
}

func ordersIn(d *contract.Data) *admin.Topic {
	orders, _ := d.Snapshot.Topic("orders")
	return orders
}

func TestTopicsShowsRecordsWhereTheCursorRestsExceptInProduction(t *testing.T) {
	for isProduction, want := range map[bool]string{false: "orders", true: ""} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, func(cfg *tui.Config) { cfg.Production = isProduction })
			c.data(uitest.Healthy())
			now := time.Now()
			tick := func() {
				now = now.Add(time.Second)
				c.send(tui.TickMsg(now))
				c.data(uitest.Healthy())
			}
			c.keys("3", "down")
			c.screen()
			tick()
			c.keys("up")
			c.screen()
			tick()
			if got := c.fake.tailed.Topic; got != "" {
				t.Errorf("%s is read while the cursor moves", got)
			}
			tick()
			if got := c.fake.tailed.Topic; got != want {
				t.Errorf("%q is read, want %q", got, want)
			}
			if c.records(9); !isProduction {
				c.sees("amount", "kr-8", "입금")
			}
		})
	}
}

func TestAStuckGroupColoursItsTopicWhichOpensOnThePartition(t *testing.T) {
	d := uitest.Healthy()
	at := admin.Position{TopicPartition: admin.TopicPartition{Topic: "orders", Partition: 2}}
	d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: admin.Stuck, Subject: "billing", Urgent: true, Record: &at}}
	list, page := topics.New(), topic.New("orders")
	list.Update(d)
	page.Update(d)
	if got := page.Selection(); got != "orders/2" {
		t.Errorf("%s is selected", got)
	}
	rows := map[string]ui.Row{"orders,billing is stuck,118": list.Tables()[0].Rows()[0], "2,0,stuck": page.Tables()[0].Rows()[2]}
	for want, row := range rows {
		var red []string
		for _, cell := range row.Cells {
			if cell.Role == themes.Bad {
				red = append(red, strings.TrimPrefix(cell.Text, "billing-3, "))
			}
		}
		if got := strings.Join(red, ","); got != want {
			t.Errorf("the red cells are %q, want %q", got, want)
		}
	}
}
