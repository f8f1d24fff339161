package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

// TestGoldenScreens draws every screen and dialog in every size.
func TestGoldenScreens(t *testing.T) {
	for _, p := range everyScreen {
		name := string(p.Screen)
		if p.Screen == "records" && p.Arg == "" {
			name = "records-last-written"
		}
		golden(t, name, "healthy", func(c *console) {
			c.run(c.model.GoTo(p))
			c.pass(100e6)
			c.records(12)
			c.znodes()
		})
	}
	golden(t, "fault-asked", "healthy", func(c *console) { c.keys("j", "K") })
	golden(t, "fault-coordinator", "healthy", func(c *console) { c.keys("G", "k", "X") })
	golden(t, "fault-watched", "failed", func(*console) {})
	golden(t, "faults-watched", "second", func(*console) {})
	golden(t, "crowded", "crowded", func(c *console) { c.keys("6") })
	golden(t, "crowded-run", "crowded", func(c *console) { c.keys("6", "enter") })
	golden(t, "crowded-filter", "crowded", func(c *console) { c.keys("6", "/"); c.typed("invoices/1"); c.keys("enter") })
	golden(t, "crowded-overview", "crowded", func(*console) {})
	golden(t, "placement-racks", "racks", func(c *console) { c.keys("2", "v") })
	golden(t, "placement-what-if", "racks", func(c *console) { c.keys("2", "v", "right", "right") })
	golden(t, "search-found", "healthy", func(c *console) {
		c.keys("5", "t", "*")
		c.typed("ORD-10100")
		c.keys("enter")
		c.found("order")
	})
	golden(t, "keys-counted", "healthy", func(c *console) { c.keys("3", "#"); c.found("sample") })
	golden(t, "topics-unused", "racks", func(c *console) {
		c.keys("3")
		c.choose("unused topics")
	})
	golden(t, "unreachable", "unreachable", func(*console) {})
	golden(t, "loading", "", func(*console) {})
	golden(t, "help", "healthy", func(c *console) { c.keys("?") })
	golden(t, "help-all", "healthy", func(c *console) { c.keys("?", "tab") })
	golden(t, "menu", "failed", func(c *console) { c.keys("2", "j", "x") })
	golden(t, "command-line", "healthy", func(c *console) { c.keys(":"); c.typed("t") })
	golden(t, "filter", "healthy", func(c *console) { c.keys("3", "/"); c.typed("or") })
	golden(t, "form", "healthy", func(c *console) { c.keys("3", "n"); c.typed("no way"); c.keys("tab") })
	golden(t, "form-record", "healthy", func(c *console) {
		c.run(c.model.GoTo(screens.Place{Screen: "topic", Arg: "payments"}))
		c.keys("p")
		c.typed("ORD-11315")
		c.keys("tab", "down", "down", "ctrl+e", "ctrl+w")
		c.typed(`"twelve"`)
	})
	golden(t, "delete", "healthy", func(c *console) { c.keys("3", "D") })
	golden(t, "record", "healthy", func(c *console) {
		c.run(c.model.GoTo(screens.Place{Screen: "records", Arg: "orders"}))
		c.settle()
		c.records(3)
		c.keys("enter")
	})
	for name, to := range map[string]screens.Place{
		"coordinators": {Screen: "coordinators"}, "sessions": {Screen: "sessions"},
		"znodes": {Screen: "znodes"},
	} {
		golden(t, name+"-quiet", "quiet", func(c *console) { c.run(c.model.GoTo(to)); c.settle() })
		golden(t, name+"-kraft", "kraft", func(c *console) { c.run(c.model.GoTo(to)); c.settle() })
		golden(t, name+"-loading", "", func(c *console) { c.run(c.model.GoTo(to)); c.settle() })
	}
	golden(t, "znodes-crowd", "healthy", func(c *console) { c.browse("/crowd/00003") })
	golden(t, "znodes-follow", "healthy", func(c *console) {
		c.browse("/brokers")
		c.keys("f")
	})
	golden(t, "znodes-offline", "healthy", func(c *console) {
		c.browse("/controller")
		v := uitest.Znodes()
		v.Online, v.At = false, time.Now().Add(-7*time.Second)
		c.send(contract.Znodes{View: v})
	})
	golden(t, "znodes-binary", "healthy", func(c *console) { c.browse("/crowd"); c.keys("d") })
	golden(t, "znode-delete", "healthy", func(c *console) { c.browse("/brokers/ids"); c.keys("D") })
	golden(t, "znode-set", "healthy", func(c *console) {
		c.browse("/controller")
		c.keys("e", "backspace")
		c.typed(`,"x":1}`)
		c.keys("enter")
	})
	golden(t, "clients-none", "proxied", func(c *console) { c.keys("9") })
	golden(t, "clients-waiting", "applications", func(c *console) { c.keys("9") })
	golden(t, "overview-applications", "applications", func(*console) {})
	golden(t, "clients-hurt", "hurt", func(c *console) { c.keys("9", "j", "x") })
	golden(t, "client-waits", "applications", func(c *console) { c.run(c.model.GoTo(screens.Place{Screen: "client", Arg: "checkout-1"})) })
	golden(t, "configs", "healthy", func(c *console) {
		c.run(c.model.GoTo(screens.Place{Screen: "topic", Arg: "orders"}))
		c.settle()
		c.keys("v")
	})
}

// onlyForCuts is a size without golden files.
var onlyForCuts = [2]int{100, 30}

// cutData matches the beginnings of the fixtures' names and data, up to the place where they are cut.
var cutData = regexp.MustCompile(
	`(\{"|0x00ff|xxxx|/lock/|/brokers/ids|User:CN|reads invoices|--subject|two members share|io\.debezium|JdbcSink)[^~]*~`)

// checkCuts fails if a screen cuts anything but the user's names and data.
func checkCuts(t *testing.T, name, screen string) {
	t.Helper()
	for line := range strings.Lines(screen) {
		if strings.Contains(cutData.ReplaceAllString(line, ""), "~") {
			t.Errorf("%s cuts a text: %s", name, strings.Join(strings.Fields(line), " "))
		}
	}
}

func golden(t *testing.T, name, data string, set func(*console)) {
	t.Helper()
	for _, size := range append(slices.Clip(uitest.Sizes), onlyForCuts) {
		var screen string
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			if data != "" {
				c.data(fixture(data))
			}
			set(c)
			screen = c.screen()
			if size == onlyForCuts {
				return
			}
			uitest.Golden(t, fmt.Sprintf("%s-%dx%d", name, size[0], size[1]), c.model.State().Theme, size[0], size[1], c.model.Draw())
		})
		if size[0] == 80 || size == onlyForCuts {
			checkCuts(t, name, screen)
		}
	}
}

// TestGoldenDays draws the Overview of a production cluster, on a calm day and with 16 findings.
func TestGoldenDays(t *testing.T) {
	days := map[string]func() contract.Data{"calm-day": uitest.CalmDay, "bad-day": uitest.BadDay}
	stories := map[string][]string{
		"calm-day":     nil,
		"bad-day":      nil,
		"bad-day last": {"G"},
		"bad-day all":  {"j", "A"},
	}
	for name, keys := range stories {
		for _, size := range [][2]int{{60, 16}, {80, 24}, {120, 40}, {200, 50}} {
			synctest.Test(t, func(t *testing.T) {
				day, _, _ := strings.Cut(name, " ")
				c := open(t, func(cfg *tui.Config) { cfg.Cluster = "shop-prod" })
				c.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
				d := days[day]()
				c.data(d)
				c.model.State().Data.Rates = d.Rates
				c.model.State().Data.RateTimes = d.RateTimes
				c.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]}) // shows the rates
				c.keys(keys...)
				if size[0] == 80 {
					checkCuts(t, name, c.screen())
				}
				file := fmt.Sprintf("%s-%dx%d", strings.ReplaceAll(name, " ", "-"), size[0], size[1])
				uitest.Golden(t, file, c.model.State().Theme, size[0], size[1], c.model.Draw())
			})
		}
	}
}

func TestThemes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, theme := range []string{themes.Light, themes.Plain, themes.Basic, themes.BasicLight} {
			c := open(t, func(cfg *tui.Config) { cfg.Theme = theme })
			c.data(uitest.Failed())
			c.send(tea.WindowSizeMsg{Width: 120, Height: 40})
			uitest.Golden(t, "overview-"+theme, c.model.State().Theme, 120, 40, c.model.Draw())
		}
	})
}
