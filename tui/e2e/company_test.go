package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/contexts"
	"kdrill/admin/diff"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

// company is a console that is attached to the cluster of [uitest.Company], and gets a snapshot each second.
type company struct {
	*console
	since, diedAt time.Time
	last          *admin.Snapshot
	change        func(*admin.Snapshot)
}

func openCompany(t *testing.T, width, height int, change func(*tui.Config)) *company {
	c := &company{since: time.Now()}
	c.console = open(t, func(cfg *tui.Config) {
		cfg.Cluster, cfg.Nodes, cfg.Clients, cfg.Demo, cfg.Proxy, cfg.MayStop = "shop-prod", nil, nil, nil, nil, false
		if change != nil {
			change(cfg)
		}
	})
	c.send(tea.WindowSizeMsg{Width: width, Height: height})
	c.watch(1)
	return c
}

// watch lets some seconds pass. As on the Overview of so many topics, only every fourth refresh reads all ends.
func (c *company) watch(seconds int) {
	for range seconds {
		time.Sleep(time.Second)
		now := time.Now()
		s := uitest.Company(c.since, now)
		s.EndsRead.Only = true
		if int(now.Sub(c.since).Seconds())%4 != 1 {
			for i := range s.Brokers {
				s.Brokers[i].AllEndsAt = c.last.Brokers[i].AllEndsAt
			}
		}
		if !c.diedAt.IsZero() {
			uitest.WithDeadBroker(s, 3, c.diedAt, now.Sub(c.diedAt) > 2*time.Second)
		}
		if c.change != nil {
			c.change(s)
		}

		c.fake.snapshot = s
		c.send(tui.SnapshotMsg{Snapshot: s})
		if c.last != nil {
			c.send(tui.EventsMsg(diff.Between(c.last, s)))
		}
		c.last = s
	}
}

func (c *company) kill() {
	c.diedAt = time.Now()
	c.watch(6)
}

func (c *company) filter(text string) {
	c.keys("/")
	c.typed(text)
	c.keys("enter")
}

func (c *console) lacks(fragments ...string) {
	c.t.Helper()
	for _, fragment := range fragments {
		if strings.Contains(c.screen(), fragment) {
			c.t.Fatalf("%q is on the screen:\n%s", fragment, c.screen())
		}
	}
}

var companySizes = [][2]int{{80, 24}, {120, 36}}

func TestGoldenCompany(t *testing.T) {
	need.NotShort(t)
	subjects := map[string]string{"orders": uitest.CompanyTopic, "billing": uitest.CompanyGroup}
	for _, size := range append(companySizes, [2]int{200, 60}) {
		synctest.Test(t, func(t *testing.T) {
			c := openCompany(t, size[0], size[1], nil)
			draw := func(name, day string) {
				checkCuts(t, name, c.screen())
				file := fmt.Sprintf("company/%s-%s-%dx%d", name, day, size[0], size[1])
				uitest.Golden(t, file, c.model.State().Theme, size[0], size[1], c.model.Draw())
			}
			tour := func(day string) {
				for _, p := range everyScreen {
					name := string(p.Screen)
					if subject, isOfCompany := subjects[p.Arg]; isOfCompany {
						p.Arg = subject
					} else if p.Screen == "records" {
						continue // it opens the same screen with a topic
					}
					c.run(c.model.GoTo(p))
					c.settle()
					draw(name, day)
				}
				c.keys("3", "v")
				c.filter("payments")
				draw("tree", day)
				c.keys("esc", "v", "g", "1")
			}

			c.watch(20)
			tour("calm")
			c.kill()
			tour("dead")
		})
	}
}

var firstCell = regexp.MustCompile(`(?m)^┃[ >][ *](\S+) `)

func TestNoTwoRowsOfACompanyLookAlike(t *testing.T) {
	need.NotShort(t)
	for _, width := range []int{60, 80, 120} {
		synctest.Test(t, func(t *testing.T) {
			c := openCompany(t, width, 24, nil)
			for tab, names := range map[string]int{"3": len(c.last.Topics), "4": len(c.last.Groups)} {
				c.keys(tab)
				for range names {
					name := c.model.State().Screen.(contract.Selector).Selection()
					_, selected, _ := strings.Cut(c.screen(), "\n┃> ")
					form := strings.Fields(selected)[0]
					if strings.Contains(c.screen(), "\n┃  "+form+" ") || strings.Contains(form, "~") {
						t.Fatalf("%s reads %s, which is cut or stands twice:\n%s", name, form, c.screen())
					}
					if !strings.Contains(strings.Join(strings.Fields(c.screen()), ""), name) {
						t.Fatalf("%s is not whole:\n%s", name, c.screen())
					}
					c.keys("j")
				}
			}
		})
	}
}

func TestNamesKeepTheirFormWithEachRefresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 80, 24, nil)
		c.keys("3", "pgdown")
		names := func() (all []string) {
			for _, match := range firstCell.FindAllStringSubmatch(c.screen(), -1) {
				all = append(all, match[1])
			}
			return all
		}
		before := names()
		c.watch(10)
		if after := names(); !slices.Equal(before, after) || len(after) < 10 {
			t.Errorf("the names were %q, and are %q", before, after)
		}
	})
}

func TestATeamsTopicsAsATree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.keys("3", "v")
		c.seesLines(`▸ com.example.prod. +120 +240 +in sync .* 216/s`)
		c.lacks("eu-west-1.payments")

		c.filter("prod.eu-west-1.payments")
		c.sees("[16 of 152]", "▾ com.example.prod.eu-west-1.payments.", "▾ refund-request.")
		c.keys("g", "D")
		c.sees("press space to mark its topics")
		c.keys("space")
		c.sees("15 marked")
		c.keys("t")
		if arg := c.model.State().Place.Arg; strings.Count(arg, ",") != 14 || !strings.Contains(arg, uitest.CompanyTopic) {
			t.Errorf("the tail has %s", arg)
		}

		c.keys("3", "esc", "s", "s", "s", "s", "s", "s")
		c.seesLines(`com.example.prod.eu-west-1.payments. .* 54/s`, `▾ refund-request. .* 48/s`)
		c.kill()
		c.keys("g")
		c.seesLines(`payments. +15 +30 +\d+ under-replicated`)
		c.seesLines(`broker-3 went down. In these topics, writes stopped for .* on 16 of 30 partitions`)
	})
}

func TestTheViewAndTheFiltersComeBack(t *testing.T) {
	dir := t.TempDir()
	for _, isFirst := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			layouts, err := contexts.LoadLayouts(dir)
			if err != nil {
				t.Fatal(err)
			}
			c := openCompany(t, 120, 36, func(cfg *tui.Config) { cfg.Layouts = layouts })
			if isFirst {
				c.keys("3", "v")
				c.filter("payments")
				c.keys("4")
				c.filter("refund")
			}

			c.keys("3")
			c.sees("Topics(/payments)[34 of 152]", "[Tree]")
			c.keys("4")
			c.sees("Groups(/refund)[2 of 31]")
			c.run(c.model.GoTo(screens.Place{Screen: "choose-topic"}))
			c.sees("Topics to tail[152]")
		})
	}
}

func TestTheOverviewOfACompany(t *testing.T) {
	for _, size := range companySizes {
		synctest.Test(t, func(t *testing.T) {
			c := openCompany(t, size[0], size[1], nil)
			c.watch(20)
			c.sees("records written 216/s", "144 idle")
			for id := 1; id <= 6; id++ {
				c.seesLines(fmt.Sprintf(`broker-%d [▇· ]*\d+ leaders +\d+/s`, id))
			}
			rates := c.model.State().Data.Rates[""]
			if len(rates) < 4 || slices.ContainsFunc(rates, func(rate float64) bool { return rate != 216 }) {
				t.Errorf("the chart has the rates %v, want 216 throughout", rates)
			}
		})
	}
}

func TestManyGroupsShareARow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.change = func(s *admin.Snapshot) {
			for _, g := range s.Groups[:5] {
				s.Judgement.Findings = append(s.Judgement.Findings, admin.Finding{
					Kind: admin.Behind, Subject: g.ID, Since: c.since.Add(-time.Minute), Summary: "2 min behind",
				})
			}
		}
		c.kill()
		c.seesLines(`risk +5 groups +behind: such as Northwind`)
		c.keys("6")
		c.seesLines(`\d groups +coordinators moved to broker-4, from broker-3`)
		c.seesLines(`5 groups +behind`)
	})
}

func TestAFilterOfFindingsIsAnchoredAtTheirSubjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.watch(2)

		c.filter("^connect-")

		c.seesLines(`risk +connect-datalake`)
	})
}

func TestTheGroupsAreCountedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 80, 24, nil)
		c.change = func(s *admin.Snapshot) {
			first := slices.IndexFunc(s.Groups, func(g admin.Group) bool { return len(g.Members) > 0 })
			running := s.Groups[first].ID
			isOtherActive := func(g admin.Group) bool { return g.ID != running && g.Activity() != admin.GroupInactive }
			s.Groups = slices.DeleteFunc(s.Groups, isOtherActive)
		}

		c.kill()

		if got := strings.Count(c.screen(), "18 inactive"); got != 1 {
			t.Errorf("the inactive groups are counted %d times:\n%s", got, c.screen())
		}
	})
}

func TestHiddenIsNotAbsent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		hide := func(topics int) {
			c.change = func(s *admin.Snapshot) {
				s.Hidden = []string{admin.HiddenGroups, admin.HiddenTopics}
				s.Groups, s.Topics, s.Judgement.Findings = nil, s.Topics[:topics], nil
				s.Count()
			}
			c.watch(1)
		}

		hide(3)
		c.sees("healthy as far as visible", "3 visible topics", "No groups are visible", "that this login may see")
		c.keys("3")
		c.sees("may not see all topics; that needs Describe on all topics")
		c.keys("enter", "v", "v")
		c.sees("No visible group reads this topic")
		c.keys("4")
		c.sees("No groups are visible. This login may not see all; that needs Describe on all groups.")
		c.run(c.model.GoTo(screens.Place{Screen: "topic", Arg: uitest.CompanyTopic}))
		c.sees("this login may not see it")

		hide(0)
		for _, tab := range []string{"1", "3", "5"} {
			c.keys(tab)
			c.sees("No topics are visible")
		}
	})
}

func TestNoVerdictOnGroupsThatWereNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.change = func(s *admin.Snapshot) {
			s.Groups, s.GroupsAt, s.Judgement.Findings = nil, time.Time{}, nil
		}
		c.watch(1)
		c.sees("No problems found so far. The groups are not checked yet")

		c.diedAt = time.Now()
		c.watch(5)
		c.sees("The groups are not checked yet")
	})
}

func TestASpaceMarksOnlyATopicThatTheUserHasChosen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.run(c.model.GoTo(screens.Place{Screen: "choose-topic"}))
		c.typed("prod.eu-west-1")
		c.keys("space")
		c.typed("order-placed")
		c.lacks("1 marked")
		c.keys("down", "space")
		c.sees("1 marked")
		c.keys("enter")
		if arg := c.model.State().Place.Arg; !strings.Contains(arg, "prod.eu-west-1.checkout.order-placed") {
			t.Errorf("the tail has %s", arg)
		}
	})
}
