package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func TestWhichBrokerIsHotAndWhy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.watch(8)
		c.keys("2")
		c.seesEach(`broker-3 +b +in sync +48 +146 +36/s +333 GB +33 %`)
		c.lacks("! ")

		var extra int64
		c.change = func(s *admin.Snapshot) {
			topic, _ := s.Topic(uitest.CompanyTopic)
			hot := slices.IndexFunc(topic.Partitions, func(p admin.Partition) bool { return p.Leader == 4 })
			extra += 900
			topic.Partitions[hot].PerSecond += 900
			topic.Partitions[hot].End += extra
			s.Brokers[1].Dirs[0].Usable, s.Brokers[1].LogBytes = s.Brokers[1].Dirs[0].Total/10, 900e9
			s.Count()
		}
		c.watch(1)
		c.command("sort writes")
		c.seesEach(`> broker-4 .* ! 936/s +333 GB +33 %`, `! writes +median of the brokers 36/s`)
		c.send(tea.WindowSizeMsg{Width: 80, Height: 24})
		c.seesEach(`busiest .*refund-request.*/\d +908/s`)
		c.send(tea.WindowSizeMsg{Width: 120, Height: 36})

		c.command("sort disk")
		c.lacks("busiest")
		c.seesEach(`> broker-2 .* 36/s +! 900 GB +! 90 %`, `! disk +median of the brokers 33 %`)

		c.kill()
		c.seesEach(`broker-5 .* ! 96 +146 +! 72/s`, `broker-1 .* sync +50 +146 +36/s`)
	})
}

func TestWhichGroupsHaveBeenInactiveLongest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 44, nil)
		c.keys("4")
		c.watch(2)
		c.command("sort inactive")
		c.keys("g")
		c.seesEach(
			`inactive for ↓`,
			`> console-consumer-4711 .* 6 d`,
			`s3-sink-eu-west-1 .* about 6 d`,
			`console-consumer-5024 .* 1 h\+`,
		)
		c.seesEach(`availability-processor.eu-west-1 .* keeps up +┃`)
		c.sees("D delete")

		for group, last := range map[string]string{
			"consumer-4711": `1999-12-25 14:00 `, "s3-sink": "1999-12-25 21:00 or later", "consumer-5024": "before 1999-12-31 23:00",
		} {
			c.filter(group)
			c.sees(last)
			c.keys("esc")
		}
		c.filter("order-placed-processor.eu")
		c.lacks("D delete", "1999-12")

		c.command("sort age")
		c.sees("There is no column age. The list has group, ")
	})
}

func TestEveryListSortsByEachOfItsColumns(t *testing.T) {
	sorted := 0
	for _, p := range everyScreen {
		onScreen(t, fixture("applications"), p, func(c *console) {
			for _, k := range c.model.State().Screen.Keys() {
				if k.SortsBy == "" {
					continue
				}
				sorted++
				before := c.model.State().Notice
				c.keys(":")
				c.send(tea.PasteMsg{Content: "sort " + k.SortsBy})
				c.keys("enter")
				if state := c.model.State(); state.Dialog() != nil || state.Notice != before {
					t.Errorf("%v is not sorted by %s:\n%s", p, k.SortsBy, c.screen())
				}
			}
		})
	}
	if sorted < 80 {
		t.Errorf("only %d columns sort", sorted)
	}
}

func TestASearchOfTheListedTopicsInATimeRange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 30, nil)
		c.keys("3")
		c.filter("eu-west-1.payments.refund")
		c.keys("*")
		c.typed("ORD")
		c.seesEach("Records > 5 topics", `since any time +until now`)

		c.keys("tab")
		c.typed("soon")
		c.keys("enter")
		c.seesEach(`"soon"`, `since soon +until now`)
		c.keys("ctrl+u")
		c.typed("2h")
		c.keys("tab")
		c.typed("3h")
		c.keys("enter")
		c.seesEach("is before the start", `since 2h +until 3h`)
		c.keys("ctrl+u")
		c.typed("1h")
		for range 2 {
			c.send(tea.KeyPressMsg{Code: tea.KeyTab, Mod: tea.ModShift})
		}
		c.typed("-7")
		c.keys("enter")

		c.sees("/ORD-7", "since 1999-12-31 22:00", "until 1999-12-31 23:00")
		spec := c.fake.tailed
		if len(spec.Topics) != 5 || time.Since(spec.Start.Time).Round(time.Minute) != 2*time.Hour ||
			spec.Until.Sub(spec.Start.Time) != time.Hour {
			t.Errorf("the search reads %+v", spec)
		}
	})
}

func TestTheRateOfARunningClientChanges(t *testing.T) {
	withRate := func(change func(*cluster.NodeStatus)) contract.Data {
		d := withWriter(cluster.Serving, "", "")
		n := &d.Status.Nodes[len(d.Status.Nodes)-1]
		n.Traffic.HasRate = true
		change(n)
		return d
	}
	asConsumer := func(n *cluster.NodeStatus) {
		n.Name, n.Writes, n.Group, n.Traffic.Rate = "consumer-1", nil, "billing", 0
	}
	for _, story := range []struct {
		change              func(*cluster.NodeStatus)
		typed, sees, action string
	}{
		{func(*cluster.NodeStatus) {}, "200", "for all partitions together", "set the rate of writer-1 to 200"},
		{func(*cluster.NodeStatus) {}, "0", "Rate of writer-1", ""},
		{asConsumer, "5", "the lag grows", "set the rate of consumer-1 to 5"},
		{asConsumer, "", "no limit", "set the rate of consumer-1 to 0"},
		{func(n *cluster.NodeStatus) { n.Traffic.HasRate = false }, "", "writer-1 keeps its own pace", ""},
		{func(n *cluster.NodeStatus) { n.Traffic.IsComplete = true }, "", "writer-1 has finished", ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(withRate(story.change))
			c.keys("9", "e")
			c.sees(story.sees)
			c.typed(story.typed)
			c.keys("enter")
			if got := strings.Join(c.fake.actions, "\n"); got != story.action {
				t.Errorf("%q does %q, want %q", story.typed, got, story.action)
			}
		})
	}
}

func TestPlusOnEmptyGroupsStartsAConsumer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		d.Snapshot.Groups = nil
		c.data(d)
		c.keys("4", "+")
		c.sees("kdrill client add ")
		c.lacks("--writer")
	})
}

func TestAFormIsAsHighAsItsFields(t *testing.T) {
	for _, height := range []int{24, 60} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: 120, Height: height})
			c.data(uitest.Healthy())
			c.keys("3", "space", "space", "e")
			box := c.model.State().Dialog().Box(uitest.Frame(uitest.Healthy(), 120, height).Area()).Drawn
			if len(box) > 10 || !strings.Contains(box[len(box)-1], "next field") {
				t.Errorf("%d rows have this form of two fields:\n%s", height, c.screen())
			}
		})
	}
}

// seesEach is [console.seesLines] for lines in any order.
func (c *console) seesEach(patterns ...string) {
	c.t.Helper()
	for _, pattern := range patterns {
		c.seesLines(pattern)
	}
}

func TestASavedScreenHasWholeNames(t *testing.T) {
	t.Chdir(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 70, 24, nil)
		c.keys("3", "ctrl+s")
		files, _ := filepath.Glob("*.txt")
		if len(files) != 1 {
			t.Fatalf("saved %q:\n%s", files, c.screen())
		}
		text, _ := os.ReadFile(files[0])
		screen, names, _ := strings.Cut(string(text), "Whole names:")
		for _, form := range regexp.MustCompile(`[^ │(]*…[^ /:]*`).FindAllString(screen, -1) {
			if !strings.Contains(names, "\n  "+form+" = ") {
				t.Errorf("%s is not explained", form)
			}
		}
		if !strings.Contains(names, " = connect-datalake-s3-sink-eu-west-1\n") || strings.Count(names, " = ") > strings.Count(screen, "…") {
			t.Errorf("the file has:\n%s", text)
		}
	})
}

func TestGroupsCountRebalancesAndExplainIdleMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		c.send(tea.WindowSizeMsg{Width: 120, Height: 36})
		billing, _ := d.Snapshot.Group("billing")
		billing.Members[0].Assigned, billing.Members[1].Assigned = map[string][]int32{"orders": {0, 1}}, nil
		c.data(d)
		c.keys("4")
		c.lacks("rebalancing")
		c.keys("enter", "v")
		c.sees("; 1 of 3 members idle, while another has 2 partitions")

		d = uitest.Healthy()
		d.Snapshot.Groups[0].State = "PreparingRebalance"
		c.data(d)
		c.keys("q")
		c.sees("1 rebalancing")
	})
}

func TestAGroupOpensAtThePartitionOfItsFinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		at := admin.Position{TopicPartition: admin.TopicPartition{Topic: "orders", Partition: 2}}
		d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: admin.Stuck, Subject: "billing", Record: &at}}
		c.data(d)
		c.keys("4", "enter")
		c.sees("> orders/2")
		c.keys("g")
		c.data(d)
		c.sees("> orders/0")
	})
}
