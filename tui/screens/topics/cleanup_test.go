package topics

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/columns"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

const (
	showCleanup = "show retention and cleanup policy"
	hideCleanup = "hide retention and cleanup policy"
)

// configsOf returns the configs of a topic from texts such as retention.ms=5.
func configsOf(topic string, configs ...string) kclient.TopicEntries {
	t := kclient.TopicEntries{Topic: topic}
	for _, text := range configs {
		name, value, _ := strings.Cut(text, "=")
		t.Entries = append(t.Entries, kclient.ConfigEntry{Name: name, Value: value})
	}
	return t
}

func keptFor(topic string, hours int) kclient.TopicEntries {
	return configsOf(topic, "cleanup.policy=delete", fmt.Sprint("retention.ms=", hours*3_600_000))
}

func (u *user) gets(request string, topics ...kclient.TopicEntries) {
	list := &inspect.List{}
	for _, t := range topics {
		list.Rows = append(list.Rows, inspect.Row{Value: t})
	}
	u.requests = u.Update(contract.Inspected{Name: request, List: list})
}

func TestRetentionIsReadRarelyAndOnlyWhileItIsShown(t *testing.T) {
	u := opens(t, New(), clusterWith("a", "b"))
	u.asksFor()
	u.gets(cleanupRequest, keptFor("a", 9)) // for another screen
	u.presses(showCleanup)
	u.asksFor("a", "b")
	u.shows("none - ? ?")
	u.lacks("9 h")
	u.waits(time.Second)
	u.asksFor()

	u.gets(cleanupRequest, keptFor("a", 1), keptFor("b", 2))
	u.waits(time.Minute)
	u.asksFor()
	u.sees(clusterWith("a", "b", "c"))
	u.asksFor("c")
	u.gets(cleanupRequest, keptFor("c", 3))
	u.shows("1 h delete", "2 h delete", "3 h delete")
	u.waits(4 * time.Minute)
	u.asksFor("a", "b", "c")

	u.requests = u.Update(contract.Inspected{Name: cleanupRequest, Err: errors.New("too busy")})
	u.hasRequested(ui.Warning("Retention and cleanup policy are unknown: too busy."))
	u.lacks("delete")
	u.waits(time.Minute)
	u.asksFor()
	u.requests = u.Refresh()
	u.asksFor("a", "b", "c")
	u.gets(cleanupRequest, keptFor("a", 1))

	u.presses(hideCleanup)
	u.lacks("delete")
	u.waits(time.Hour)
	u.asksFor()
}

func TestALargeClusterIsAskedForItsRetentionLessOften(t *testing.T) {
	u := opens(t, New(), enlarged(clusterWith("a")))
	u.presses(showCleanup)
	u.gets(cleanupRequest, keptFor("a", 1), keptFor("zillions", 1))
	u.waits(10 * time.Minute)
	u.asksFor()
	u.waits(20 * time.Minute)
	u.asksFor("a", "zillions")

	u.now.IsPast = true
	u.waits(0)
	u.lacks("delete")
	u.isRefused(showCleanup, "only known for the present")
}

func TestAChangedRetentionIsUnknownUntilItIsReadAgain(t *testing.T) {
	u := opens(t, New(), clusterWith("a", "b"))
	u.presses("v", showCleanup)
	u.gets(cleanupRequest, keptFor("a", 1), keptFor("b", 2))
	change := func(config string) {
		u.Update(contract.Done{Action: operate.AlterConfigs{Topic: "a", Unset: []string{config}}, At: u.now.Now})
	}

	change("segment.ms")
	u.shows("1 h delete")
	change("retention.ms")
	u.lacks("1 h")
	u.waits(time.Second)
	u.asksFor()
	u.waits(time.Second)
	u.asksFor("a")

	u.gets(cleanupRequest, keptFor("a", 5))
	u.presses("v")
	u.waits(time.Hour)
	u.asksFor()
}

func TestSortingByRetentionShowsIt(t *testing.T) {
	for order, want := range map[string]string{"retention": "c a d b e", "-cleanup": "a c d e b"} {
		screen := New()
		screen.Arrange(contract.Layout{Sort: []string{order}})
		u := opens(t, screen, clusterWith("a", "b", "c", "d", "e"))
		u.gets(cleanupRequest, keptFor("a", 2), configsOf("b", "cleanup.policy=compact"), keptFor("c", 1),
			configsOf("d", "cleanup.policy=delete", "retention.ms=-1", "retention.bytes=1024"), keptFor("e", -1))
		if got := strings.Join(slices.Collect(u.table.Shown()), " "); got != want {
			t.Errorf("by %s: got %s, want %s", order, got, want)
		}
		u.presses(hideCleanup)
		u.lacks("delete")
	}
}

func TestTheRetentionThatIsInForce(t *testing.T) {
	for configs, want := range map[string]string{
		"cleanup.policy=delete retention.ms=3600000 retention.bytes=-1":           "1 h, delete",
		"cleanup.policy=compact,delete retention.ms=3600000 retention.bytes=1024": "1 h, 1 KiB, compact,delete",
		"cleanup.policy=delete retention.ms=-1 retention.bytes=1024":              "1 KiB, delete",
		"cleanup.policy=delete retention.ms=-1":                                   "no limit, delete",
		"cleanup.policy=compact retention.ms=3600000":                             "-, compact",
		"cleanup.policy= retention.ms=3600000":                                    "-, none",
		"cleanup.policy=delete":                                                   "?, delete",
		"retention.ms=3600000":                                                    "?, ?",
	} {
		if c := columns.CleanupOf(configsOf("a", strings.Fields(configs)...)); c.Retention.Text+", "+c.Policy.Text != want {
			t.Errorf("%s: got %s, %s, want %s", configs, c.Retention.Text, c.Policy.Text, want)
		}
	}
}

func TestAComparisonNeedsTwoTopicsOfThePresent(t *testing.T) {
	u := opens(t, New(), clusterWith("a", "b"))
	u.isRefused("=", "at least two")
	u.presses("space", "space", "=")
	u.asksFor("a", "b")
	refusal := errors.New("too busy")
	u.requests = u.Update(contract.Inspected{Name: compareRequest, Err: refusal})
	u.hasRequested(ui.Failure(refusal))

	u.presses("=")
	u.Leave()
	u.gets(compareRequest, keptFor("a", 1), keptFor("b", 2))
	u.hasRequested()
	if got := u.compareKey(make([]string, maxCompared+1)).Not; !strings.Contains(got, "at most 5,000 topics") {
		t.Errorf("got the refusal %q", got)
	}
	u.now.IsPast = true
	u.waits(0)
	u.isRefused("=", "only known for the present")
}

func TestAComparisonNamesDifferencesAndWhatItLeavesOut(t *testing.T) {
	secret := func(topic string, isDefault bool) kclient.TopicEntries {
		return kclient.TopicEntries{Topic: topic, Entries: []kclient.ConfigEntry{{Name: "key", Sensitive: true, Default: isDefault}}}
	}
	denied := kclient.TopicEntries{Topic: "x", Err: errors.New("denied")}
	many := []kclient.TopicEntries{keptFor("odd", 2)}
	for _, name := range strings.Fields("a b c d e f") {
		many = append(many, keptFor(name, 1))
	}
	long := strings.Repeat("0:1,", 6)

	for want, topics := range map[string][]kclient.TopicEntries{
		"differ 0 equal 2": {keptFor("a", 1), keptFor("b", 1)},
		"differ 1 equal 1||retention.ms|2 h odd|1 h 6 topics||retention.ms: 1 h|a|b|c|d|e|f": many,

		"differ 1 equal 0||list|" + long + "|a|not set b":     {configsOf("a", "list="+long), configsOf("b")},
		"Not compared, because secret: key.|differ 0 equal 0": {secret("a", false), secret("b", false)},
		"differ 0 equal 1":               {secret("a", true), secret("b", true)},
		"Not compared: 1 topic. Denied.": {keptFor("a", 1), denied},
		"Not compared: 1 topic. Denied.|differ 0 equal 2||not compared|x": {keptFor("a", 1), keptFor("b", 1), denied},
	} {
		var lines []string
		for _, line := range compare(topics).lines(nil, 80) {
			lines = append(lines, strings.Join(strings.Fields(line.String()), " "))
		}
		if got := strings.Join(lines, "|"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
