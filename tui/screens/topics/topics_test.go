package topics

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/health"
	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// user works with the screen, and keeps the requests of the last step.
type user struct {
	t *testing.T
	*Screen
	now      contract.Data
	requests []ui.Request
}

// clusterWith returns a healthy cluster whose topics have one partition, and are not written.
func clusterWith(names ...string) *admin.Snapshot {
	s := uitest.Snapshot()
	s.Topics, s.Groups = nil, nil
	for _, name := range slices.Sorted(slices.Values(names)) {
		t := uitest.Topic(name, 1, 3, admin.IsInternalTopic(name))
		t.PerSecond = 0
		s.Topics = append(s.Topics, t)
	}
	return s
}

// enlarged adds a topic that makes the cluster large.
func enlarged(s *admin.Snapshot) *admin.Snapshot {
	s.Topics = append(s.Topics, uitest.Topic("zillions", admin.OffsetsAtOnce, 3, false))
	return s
}

func opens(t *testing.T, screen *Screen, s *admin.Snapshot) *user {
	u := &user{t: t, Screen: screen, now: uitest.Empty()}
	u.sees(s)
	return u
}

func (u *user) sees(s *admin.Snapshot) {
	u.now.SetSnapshot(s)
	u.waits(0)
}

func (u *user) waits(d time.Duration) {
	u.now.Now = u.now.Now.Add(d)
	u.requests = u.Update(u.now)
}

// key returns the action with a key, or with a text in the menu.
func (u *user) key(name string) ui.Key {
	u.t.Helper()
	for _, k := range u.Keys() {
		if slices.Contains(strings.Fields(k.Keys), name) || k.Does == name {
			return k
		}
	}
	u.t.Fatalf("there is no key %q", name)
	return ui.Key{}
}

func (u *user) presses(names ...string) {
	u.t.Helper()
	for _, name := range names {
		k := u.key(name)
		if k.Not != "" {
			u.t.Fatalf("%s is refused: %s", name, k.Not)
		}
		u.requests = k.Act()
	}
}

func (u *user) isRefused(name, why string) {
	u.t.Helper()
	if got := u.key(name).Not; !strings.Contains(got, why) || (got == "") != (why == "") {
		u.t.Errorf("%s: got the refusal %q, want %q", name, got, why)
	}
}

var strokes = strings.NewReplacer("━", "", "─", "")

// screen returns the text with single spaces, and without the strokes of borders.
func (u *user) screen() string {
	var lines []string
	for line := range strings.Lines(ansi.Strip(u.View(uitest.Frame(u.now, 200, 40)))) {
		lines = append(lines, strings.Join(strings.Fields(strokes.Replace(line)), " "))
	}
	return strings.Join(lines, "\n")
}

func (u *user) shows(texts ...string) {
	u.t.Helper()
	for _, text := range texts {
		if screen := u.screen(); !strings.Contains(screen, text) {
			u.t.Errorf("%q is missing in\n%s", text, screen)
		}
	}
}

func (u *user) lacks(text string) {
	u.t.Helper()
	if screen := u.screen(); strings.Contains(screen, text) {
		u.t.Errorf("%q is in\n%s", text, screen)
	}
}

// lists compares the rows. In want, > precedes the selected row, and + a marked one.
func (u *user) lists(want string) {
	u.t.Helper()
	var rows []string
	for id := range u.shown().Shown() {
		row := id
		if u.shown().IsMarked(id) {
			row = "+" + row
		}
		if id == u.Selection() {
			row = ">" + row
		}
		rows = append(rows, row)
	}
	if got := strings.Join(rows, " "); got != want {
		u.t.Errorf("got the rows %q, want %q", got, want)
	}
}

// asksFor compares the topics whose configs the last step has requested.
func (u *user) asksFor(want ...string) {
	u.t.Helper()
	var got []string
	for _, r := range u.requests {
		if page, isOfConfigs := pageOf(r).(inspect.TopicConfigs); isOfConfigs {
			got = append(got, page.Topics...)
			if len(page.Topics) == 0 {
				got = append(got, "nothing")
			}
		}
	}
	if !slices.Equal(got, want) {
		u.t.Errorf("asks for the configs of %q, want %q", got, want)
	}
}

func pageOf(r ui.Request) inspect.Page {
	asked, _ := r.(contract.Inspect)
	return asked.Page
}

func (u *user) hasRequested(want ...ui.Request) {
	u.t.Helper()
	if got := fmt.Sprintf("%+v", u.requests); got != fmt.Sprintf("%+v", want) {
		u.t.Errorf("got the requests %s, want %+v", got, want)
	}
}

func TestTheListFollowsTheHealthOfItsTopics(t *testing.T) {
	s := enlarged(clusterWith(admin.OffsetsTopic, "a", "b"))
	s.Topics[2] = uitest.Topic("b", 2, 3, false)
	u := opens(t, New(), s)
	u.lists(">a b zillions")
	if _, right := u.Title(uitest.Frame(u.now, 120, 40)); !strings.Contains(right.String(), "1 internal topic hidden") {
		t.Errorf("got the title %q", right.String())
	}
	u.presses("i")
	u.lists(">__consumer_offsets a b zillions")
	u.presses("i", "F")
	u.lists("")
	u.isRefused("enter", "no topic is selected")
	u.shows("No topic has problems")

	// The cluster has not noticed the cut yet, so its topics are the same.
	u.sees(s.Without(admin.Missing{ID: 2, Apart: true, Peer: 1, HasPeer: true}))
	u.lists(">__consumer_offsets a b zillions")
	u.sees(s)
	u.lists("")

	u.presses("F")
	worse := clusterWith("a", "b", "c", "d", "e")
	worse.Topics[1].Partitions[0].ISR = []int32{1, 2}
	worse.Topics[2].Partitions[0].ISR = []int32{1}
	worse.Topics[3].Partitions[0].ISR = nil
	worse.Topics[4].Partitions[0].Size = 0 // not read yet
	u = opens(t, New(), worse)
	u.lists(">c b a d e")
	u.shows("1 below min ISR", "1 under-replicated", "replicas unknown", "e 1 3 2 in sync 40,112 ? ")
}

func TestARowIsRenewedWithItsTopicAndItsReaders(t *testing.T) {
	s := clusterWith("a", "b")
	u := opens(t, New(), s)
	u.shows("b 1 3 2 in sync 40,112 6.1 MB 0/s ? none -")

	read := *s
	read.Groups = []admin.Group{{ID: "g", Partitions: []admin.GroupLag{{Topic: "b", Committed: 40100, End: 40112, Lag: 12}}}}
	u.sees(&read)
	u.shows("0/s ? 1 group idle? 12")

	grown := read
	grown.Topics = []*admin.Topic{uitest.Topic("b", 2, 3, false)}
	u.sees(&grown)
	u.shows("b 2 3 2 in sync")
}

func TestReadersAndTheirLagAreNotClaimedWithoutEvidence(t *testing.T) {
	for want, u := range map[string]columns.Use{
		"none -":            {IsWhole: true},
		"? ?":               {},
		"2 groups 7":        {IsWhole: true, TopicLag: admin.TopicLag{Groups: 2, Running: 1, Lag: 7}},
		"2 groups 7+":       {IsWhole: true, TopicLag: admin.TopicLag{Groups: 2, Running: 1, Lag: 7, IsPartial: true}},
		"1 group idle? 7+":  {TopicLag: admin.TopicLag{Groups: 1, Unknown: 1, Lag: 7}},
		"1 stopped ?":       {TopicLag: admin.TopicLag{Groups: 1}},
		"2 stopped idle 70": {IsWhole: true, TopicLag: admin.TopicLag{Groups: 2, Lag: 70}},
	} {
		u.IsShown = true
		if read := u.ReadersCell(); read.Text+" "+u.LagCell().Text != want {
			t.Errorf("%+v: got %s %s, want %s", u, read.Text, u.LagCell().Text, want)
		}
	}
	if got := (columns.Use{}).LagCell().Text; got != "" {
		t.Errorf("got the lag %q, although the groups are not read", got)
	}
}

func TestKeysActOnTheMarkedTopics(t *testing.T) {
	u := opens(t, New(), clusterWith("a", "b", "c"))
	u.presses("t")
	u.hasRequested(ui.Open{Screen: contract.RecordsScreen, Arg: "a"})
	u.presses("*")
	u.hasRequested(append(contract.Scope{}.Search(), contract.AskFilter{})...)

	both := contract.Scope{Topics: []string{"a", "b"}}
	u.presses("space", "space", "t")
	u.hasRequested(both.Search()...)
	u.presses("*")
	u.hasRequested(append(both.Search(), contract.AskFilter{})...)
	u.presses("E")
	if got := fmt.Sprint(u.requests); !strings.Contains(got, "a/0 b/0") {
		t.Errorf("got %s, want an election of both topics", got)
	}

	change := operate.AlterTopics{Topics: both.Topics, Partitions: 9}
	u.Update(contract.Done{Action: change, Err: errors.New("no broker answers")})
	u.lists("+a +b >c")
	u.Update(contract.Done{Action: change, Err: &operate.TopicsError{Changed: []string{"a"}}})
	u.lists("a +b >c")
	u.Update(contract.Done{Action: change})
	u.lists("a b >c")
}

func TestAnElectionInATopicWithoutPartitionsElectsNothing(t *testing.T) {
	s := clusterWith("a")
	s.Topics[0].Partitions = nil
	u := opens(t, New(), s)
	u.presses("E")
	u.hasRequested()
}

func TestOnlyTheMainListRestoresItsFilter(t *testing.T) {
	stored := contract.Layout{Filter: "pay", View: treeView, Sort: []string{"-topic"}}
	for want, screen := range map[string]*Screen{">payments": New(), ">payments orders": Pick()} {
		screen.Arrange(stored)
		u := opens(t, screen, clusterWith("orders", "payments"))
		u.lists(want)
		if got := u.Layout(); !got.Equal(stored) {
			t.Errorf("got the layout %+v, want %+v", got, stored)
		}
	}

	u := opens(t, Pick(), clusterWith("a"))
	u.Arrange(contract.Layout{})
	u.presses("enter")
	u.hasRequested(ui.Open{Screen: contract.RecordsScreen, Arg: "a"})
}

// Release 6af11c9b stored these orders. Its state had the worst topic first in ascending order, and its column of sizes another title.
func TestAReleasedOrderKeepsItsMeaning(t *testing.T) {
	s := clusterWith("calm", "large", "offline", "short")
	s.Topics[1].Partitions[0].Size *= 2
	s.Topics[2].Partitions[0].Leader = -1
	s.Topics[3].Partitions[0].ISR = []int32{1, 2}
	for order, want := range map[string]string{
		"state":         "offline short calm large",
		"-state":        "calm large short offline",
		"-replica size": "large calm offline short",
	} {
		for _, view := range []string{"", treeView} {
			screen := New()
			screen.Arrange(contract.Layout{Sort: []string{order}, View: view})
			if got := strings.Join(slices.Collect(opens(t, screen, s).shown().Shown()), " "); got != want {
				t.Errorf("by %s in the view %q: got %s, want %s", order, view, got, want)
			}
		}
	}
}

func TestTheTreeOpensAndFoldsItsBranches(t *testing.T) {
	u := opens(t, New(), clusterWith("audit", "shop.eu.orders", "shop.eu.paid", "shop.us.orders", "web-a-1", "web-a-2", "x.y"))
	u.presses("v")
	u.lists(">audit shop.* web-a-* x.y")
	u.presses("right", "down")
	u.isRefused("D", "this is a branch")
	u.presses("t")
	u.hasRequested(contract.Scope{Topics: []string{"shop.eu.orders", "shop.eu.paid", "shop.us.orders"}}.Search()...)
	u.presses("*")
	if len(u.requests) == 0 || !strings.Contains(fmt.Sprint(u.requests), "shop.us.orders") {
		t.Errorf("got %v, want a search in the branch", u.requests)
	}

	u.presses("enter", "down", "right", "down")
	u.lists("audit shop.* shop.eu.* >shop.eu.orders shop.eu.paid shop.us.orders web-a-* x.y")
	u.presses("left")
	u.lists("audit shop.* >shop.eu.* shop.eu.orders shop.eu.paid shop.us.orders web-a-* x.y")
	opensTopic := func(k ui.Key) bool { return k.Keys == "enter" || k.Keys == "d" }
	if keys := u.Keys(); keys[0].Hint != "fold" || slices.ContainsFunc(keys, opensTopic) {
		t.Errorf("enter is offered as %q, or still opens a topic", keys[0].Hint)
	}
	u.presses("left", "left")
	u.lists("audit >shop.* shop.eu.* shop.us.orders web-a-* x.y")
	u.presses("down", "down", "left")
	u.lists("audit >shop.* shop.eu.* shop.us.orders web-a-* x.y")

	u.Update(contract.Selection{Partition: admin.TopicPartition{Topic: "web-a-2"}})
	u.lists("audit shop.* shop.eu.* shop.us.orders web-a-* web-a-1 >web-a-2 x.y")
	u.presses("left", "v")
	u.lists("audit shop.eu.orders shop.eu.paid shop.us.orders >web-a-1 web-a-2 x.y")
	u.presses("v")
	u.lists("audit shop.* web-a-* >web-a-1 web-a-2 x.y")
}

func TestAFilterOpensTheBranchesOfItsMatches(t *testing.T) {
	u := opens(t, New(), clusterWith("__consumer_offsets", "shop.eu.orders", "shop.eu.paid", "shop.us.orders", "shop.us.paid"))
	u.presses("v")
	u.lists(">shop.* shop.eu.* shop.us.*")
	u.SetFilter("eu")
	u.lists("shop.eu.* >shop.eu.orders shop.eu.paid")
	u.presses("left", "left")
	u.lists(">shop.eu.*")
	u.SetFilter("nothing")
	u.lists("")
	u.shows("nothing")
	u.SetFilter("")
	u.lacks("__consumer_offsets")
}

func TestABranchIsMarkedWithAllItsTopics(t *testing.T) {
	u := opens(t, New(), clusterWith("a.1", "a.10", "b.1", "b.2"))
	u.presses("v", "space")
	u.lists(">+a.* b.*")
	u.isRefused("D", "")
	if got := u.key("space").Hint; got != "unmark" {
		t.Errorf("got the hint %q", got)
	}
	u.presses("right", "down", "space")
	u.lists("a.* a.1 >+a.10 b.*")
	u.presses("down")
	if got := u.Chosen(); !slices.Equal(got, []string{"a.10"}) {
		t.Errorf("keys act on %q, want the marked topic", got)
	}
	u.Unmark()
	u.lists("a.* a.1 a.10 >b.*")
}

func TestABranchSumsUpItsTopics(t *testing.T) {
	s := clusterWith("a.1", "a.2", "a.3", "a.4", "b.1", "b.2", "c.1", "c.2")
	for i, rate := range []float64{5, 7, 0, 0, 3, -1, -1, -1} {
		s.Topics[i].PerSecond = rate
	}
	s.Topics[0].Partitions[0].ISR = []int32{1}
	s.Topics[1].Partitions[0].ISR = []int32{1}
	s.Topics[4].Partitions[0].ISR = []int32{1}
	s.Topics[5].Partitions[0].Leader, s.Topics[5].Partitions[0].ISR = -1, nil
	s.Groups = []admin.Group{
		{ID: "billing", At: s.At, Partitions: []admin.GroupLag{{Topic: "a.1", Lag: 4}, {Topic: "a.2", Lag: 5}, {Topic: "b.1", Lag: 70}}},
		{ID: "elsewhere", At: s.At, Partitions: []admin.GroupLag{{Topic: "c.1", Lag: -1}, {Topic: "c.2", Lag: 8}}},
	}
	u := opens(t, New(), s)
	u.presses("v")
	u.shows("a. 4 4 2 below min ISR 25 MB 12/s idle? 9", "b. 2 2 1 offline 12 MB 3.0/s+ idle? 70", "c. 2 2 in sync 12 MB ? idle? 8+")
	u.shows("a.2 7.0/s", "billing 9")
	u.lacks("elsewhere")
	u.lacks("a.3")
}

func TestALimitedLoginIsToldWhatItMayNotSee(t *testing.T) {
	limited := func(names ...string) *admin.Snapshot {
		s := clusterWith(names...)
		s.Hidden = []string{admin.HiddenTopics, admin.HiddenGroups}
		s.Groups = []admin.Group{{ID: "billing", Partitions: []admin.GroupLag{{Topic: "a"}}}}
		return s
	}
	opens(t, New(), limited()).shows("No topics are visible")
	u := opens(t, New(), limited("a"))
	u.shows("This login may not see all topics", "in sync")
	u.presses("F")
	u.shows("No visible topic has problems")

	opens(t, New(), clusterWith()).shows("There are no topics yet")
	bare := clusterWith()
	bare.Bare = true
	opens(t, New(), bare).shows("No Kafka broker is registered")
}

func TestANewTopicGetsTheCursorOnlyIfItWasCreated(t *testing.T) {
	u := opens(t, New(), clusterWith("a", "b"))
	u.Update(contract.Done{Action: operate.CreateTopic{Topic: "b"}, Err: errors.New("it exists")})
	u.lists(">a b")
	u.Update(contract.Done{Action: operate.CreateTopic{Topic: "c"}})
	u.sees(clusterWith("a", "b", "c"))
	u.lists("a b >c")
	if got, _ := u.Raw().(*admin.Topic); got == nil || got.Name != "c" {
		t.Errorf("the JSON is that of %+v", got)
	}
}

func TestUnusedTopicsAreListedFirstOnRequest(t *testing.T) {
	s := enlarged(clusterWith("a.1", "a.2"))
	s.Groups = []admin.Group{{ID: "billing", Partitions: []admin.GroupLag{{Topic: "a.1", Member: "m"}, {Topic: "zillions", Member: "m"}}}}
	u := opens(t, New(), s)
	u.presses("v", "list unused topics first")
	u.lists(">a.2 a.1 zillions")
	u.presses("stop listing unused topics first")
	u.isRefused("list unused topics first", "")
}

func TestTheListFollowsItsTopics(t *testing.T) {
	u := opens(t, New(), clusterWith("orders", "pay"))
	s := clusterWith("orders", "pay")
	s.Topics[0] = uitest.Topic("orders", 7, 2, false)
	u.sees(s)
	u.shows("orders 7 2 ")

	u.sees(clusterWith("clicks", "pay"))
	u.shows("clicks 1 3 ", "pay 1 3 ")
	u.lacks("orders")
}

func TestUnknownFiguresAreNotZero(t *testing.T) {
	topic := &admin.Topic{Name: "orders", Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}, End: 50}}}
	row := &columns.Topic{Topic: topic}
	if minISR := columns.MinISR.Cell(row); minISR.Text != human.Unknown || minISR.Role != themes.Faint {
		t.Errorf("min ISR: %+v", minISR)
	}
	if size := columns.Size.Cell(row).Text; size != human.Unknown {
		t.Errorf("50 records have the size %s", size)
	}
}

func TestANewPartitionWithoutALeaderIsOfflineUnlessOthersFail(t *testing.T) {
	for want, f := range map[string]health.Count{"2 offline": {}, "3 below min ISR": {State: admin.TooFewInSync, Partitions: 3}} {
		if got := stateOf(admin.Totals{New: 2}, f).Text; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheTitleExplainsWhichTopicsAreLeftOut(t *testing.T) {
	u := opens(t, New(), clusterWith("orders"))
	u.lacks("hidden")
	u.sees(clusterWith("orders", "__consumer_offsets"))
	u.shows("1 internal topic hidden")

	u.presses("F")
	u.shows("problems only", "No topic has problems")

	s := clusterWith("orders")
	short := admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}
	s.Topics[0] = &admin.Topic{Name: "orders", MinISR: 1, Partitions: []admin.Partition{short}}
	u.sees(s)
	u.shows("1 under-replicated")
}

func TestTheKeyOfTheViewNamesTheOtherOne(t *testing.T) {
	u := opens(t, New(), clusterWith("shop.orders", "shop.pay"))
	for _, want := range []string{"tree", "list"} {
		if got := u.key("v").Hint; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		u.presses("v")
	}
}

func TestTheListWorksBeforeItsFirstSnapshot(t *testing.T) {
	u := &user{t: t, Screen: New(), now: uitest.Empty()}
	u.now.Snapshot = nil
	u.waits(0)
	u.shows("Asking the brokers")
	u.sees(clusterWith("orders"))
	u.lists(">orders")
	u.now.Snapshot = nil
	u.waits(0)
	u.shows("Asking the brokers")
}

func TestOnlyAFilteredListOrATreeHasALineForTheCostOfAFault(t *testing.T) {
	u := opens(t, New(), clusterWith("shop.orders", "shop.pay"))
	lines := func() int { return len(u.costLines(uitest.Frame(u.now, 200, 40))) }
	if got := lines(); got != 0 {
		t.Errorf("the list has %d lines", got)
	}
	u.presses("v")
	if got := lines(); got != 1 {
		t.Errorf("the tree has %d lines", got)
	}
}

func TestASumStaysUncertainAfterAnUnknownValue(t *testing.T) {
	var s sum
	s.add(-1)
	s.add(5)
	if !s.hasUnknown || s.known != 5 {
		t.Errorf("got %+v", s)
	}
}

func TestARunningGroupIsNotDimmedBesideAnUnknownOne(t *testing.T) {
	for running, isDim := range []bool{true, false} {
		read := columns.Use{IsShown: true, TopicLag: admin.TopicLag{Groups: 2, Running: running, Unknown: 1}}.ReadersCell()
		if (read.Role == themes.Dim) != isDim {
			t.Errorf("%d running: %+v", running, read)
		}
	}
}

func TestATopicThatIsWrittenBehindAnotherScreenHasALastWrite(t *testing.T) {
	s := clusterWith("a")
	for offsetsWhenAsked, wantsNone := range map[int64]bool{-1: false, 0: false, s.Topics[0].Totals().Records: true} {
		u := usage{written: map[string]time.Time{"a": {}}, offsets: map[string]int64{"a": offsetsWhenAsked}}
		u.noteWrites(s, s.At)
		if written := u.of(s.Topics[0], s.At).WriteCell(); (written.Text == "none") != wantsNone {
			t.Errorf("with %d offsets before, the last write is %q", offsetsWhenAsked, written.Text)
		}
	}
}
