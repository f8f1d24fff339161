package records

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/cluster"
	"kdrill/tui/screens/records/moments"
	"kdrill/tui/testkit/uitest"
)

func TestARecordIsDatedAmongTheEvents(t *testing.T) {
	const ms = time.Millisecond
	loss := records.Loss{Topic: "orders", From: 5, To: 9, Epoch: 1, At: noon.Add(-100 * ms)}
	for name, test := range map[string]struct {
		isNew     bool
		offset    int64
		epoch     int32
		age, want time.Duration
	}{
		"an existing record":   {age: time.Hour, want: time.Hour},
		"a fresh record":       {isNew: true, age: 200 * ms, want: 200 * ms},
		"a delayed record":     {isNew: true, age: time.Second},
		"a clock that is fast": {age: -time.Hour},
		"a lost record":        {offset: 5, epoch: 1, age: time.Second, want: time.Second},
		"its successor":        {offset: 5, epoch: 2, age: time.Second, want: 100 * ms},
		"a later successor":    {offset: 5, epoch: 2, age: 50 * ms, want: 50 * ms},
	} {
		r := records.Record{Topic: "orders", Offset: test.offset, LeaderEpoch: test.epoch, Time: noon.Add(-test.age)}
		b := records.Batch{At: noon, Records: []records.Record{r}}
		b.Losses = []records.Loss{loss}
		date(&b, test.isNew)
		if got := noon.Sub(b.Records[0].Seen); got != test.want {
			t.Errorf("%s is dated %s before its batch, want %s", name, got, test.want)
		}
	}
}

// crash records the kill of a broker one second later.
func (c *tailScene) crash(id int32) {
	c.d.Now = c.d.Now.Add(time.Second)
	c.d.Events = append(c.d.Events, admin.Event{At: c.d.Now, Subject: admin.NodeName(id), Detail: admin.Faulted{Verb: "kill"}})
	c.Update(c.d)
}

// outline returns the values of the visible rows, the subjects of the events, and the number of omitted ones.
func (c *tailScene) outline(room int) string {
	var all []string
	for _, l := range c.list.visibleLines(room, c.session, &c.data) {
		switch {
		case l.moment != nil:
			all = append(all, strings.Fields(l.moment.Describe(80).String())[0])
		case l.row < 0:
			all = append(all, fmt.Sprint("+", l.omitted))
		default:
			all = append(all, string(c.list.rows[l.row].Value))
		}
	}
	return strings.Join(all, " ")
}

func TestEventsShareTheListWithRecords(t *testing.T) {
	// A digit kills a broker, a letter is a record, and "^" moves the cursor up.
	for story, want := range map[string]string{
		"1a":                 "broker-1 a",
		"a1":                 "a broker-1",
		"a1231b":             "a broker-1 broker-2 broker-3 broker-1 b",
		"a123123b":           "a +3 broker-1 broker-2 broker-3 b",
		"a1bcdefghij":        "broker-1 d e f g h i j",
		"a1bcdefghijk":       "d e f g h i j k",
		"a1bcdefghi^":        "b c d e f g h i",
		"a123bcdefgh":        "broker-2 broker-3 c d e f g h",
		"a1b2c3defg":         "broker-1 broker-2 c broker-3 d e f g",
		"a1bc23defg":         "broker-1 c broker-2 broker-3 d e f g",
		"a1bcdefghijklmnop^": "i j k l m n o p",
	} {
		c := newTailScene("orders")
		for _, step := range story {
			switch {
			case step == '^':
				press(t, c.Screen, "k")
			case step < 'a':
				c.crash(step - '0')
			default:
				c.receive(0, string(step))
			}
		}
		if got := c.outline(8); got != want {
			t.Errorf("%s: the lines are %q, want %q", story, got, want)
		}
	}
}

func TestEventsAreOnlyListedWhereTheirPlaceIsKnown(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*tailScene)
		want   string
	}{
		"the whole topic":    {func(*tailScene) {}, "broker-1 a broker-2 b broker-3"},
		"older ones unread":  {func(c *tailScene) { c.session.Window.Begins = false }, "a broker-2 b broker-3"},
		"newer ones unread":  {func(c *tailScene) { c.session.Progress.Live = false }, "broker-1 a broker-2 b"},
		"a screen just open": {func(c *tailScene) { c.list.events.opened = c.d.Now }, "a broker-2 b broker-3"},
		"the latest values":  {func(c *tailScene) { c.session.Latest = true }, "a b"},
	} {
		c := newTailScene("orders")
		c.crash(1)
		c.receive(0, "a")
		c.crash(2)
		c.receive(0, "b")
		c.crash(3)
		test.change(c)
		if got := c.outline(20); got != test.want {
			t.Errorf("%s: the lines are %q, want %q", name, got, test.want)
		}
	}
}

func TestMomentsSumUpTheEventsOfATopic(t *testing.T) {
	type events = []admin.Event
	fault := func(node string, verb cluster.Verb, extent string) admin.Event {
		return admin.Event{Subject: node, Detail: admin.Faulted{Verb: string(verb), Extent: extent}}
	}
	elect := func(partition, from, to string) admin.Event {
		return admin.Event{Subject: partition, Detail: admin.LeaderChanged{From: admin.ParseBroker(from), To: admin.ParseBroker(to)}}
	}
	kill := func(node string) admin.Event { return fault(node, cluster.Kill, "") }
	offline := func(partition string) admin.Event {
		return admin.Event{Subject: partition, Detail: admin.LeaderChanged{From: 3, To: -1}}
	}
	created := func(topic string) admin.Event {
		return admin.Event{Subject: topic, Detail: admin.Noted{Kind: admin.KindTopicCreated}}
	}
	deleted := admin.Event{Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicDeleted}}
	second := admin.Event{Subject: "a second passes"}

	// orders/0 is on brokers 1 and 2, and orders/1 on brokers 2 and 3. Each wanted fragment is one line.
	for name, test := range map[string]struct {
		events events
		want   []string
	}{
		"a follower":          {events{kill("broker-3")}, []string{"follower of partition 1"}},
		"no replica":          {events{kill("broker-4")}, nil},
		"a ZooKeeper node":    {events{kill("coordinator-1")}, []string{"coordinator-1"}},
		"a controller":        {events{kill("controller-1")}, []string{"controller-1"}},
		"three nodes":         {events{kill("broker-1"), kill("broker-2"), kill("broker-3")}, []string{"3 nodes"}},
		"two verbs":           {events{kill("broker-1"), fault("broker-3", cluster.Stop, "")}, []string{"; broker-"}},
		"one after the other": {events{kill("broker-1"), second, kill("broker-3")}, []string{"broker-1", "broker-3"}},
		"a repair":            {events{fault("broker-1", cluster.Resume, "")}, []string{"resumed$"}},
		"a paused follower":   {events{fault("broker-2", cluster.PauseReplication, "")}, []string{"follower of partition 0"}},
		"another partition":   {events{fault("broker-2", cluster.PauseReplication, "pay/0")}, nil},
		"its own partition":   {events{fault("broker-2", cluster.PauseReplication, "orders/0")}, []string{"follower of partition 0"}},
		"a foreign fault": {
			events{{Subject: "broker-1", Detail: admin.Noted{Kind: admin.KindSession}}}, []string{"leader of partition 0"},
		},
		"an expected expiry": {events{{Subject: "broker-1", Fault: "f1", Detail: admin.Noted{Kind: admin.KindSession}}}, nil},
		"an unknown event":   {events{{Subject: "broker-1", Detail: admin.Noted{Kind: admin.KindJoined}}}, nil},
		"a hidden partition": {events{elect("orders/2", "broker-3", "broker-1")}, nil},
		"a recreated topic":  {events{kill("broker-1"), second, deleted, created("orders")}, []string{"orders created"}},
		"another new topic":  {events{kill("broker-1"), second, created("pay")}, []string{"broker-1"}},
		"a short outage":     {events{offline("orders/1"), elect("orders/1", "", "broker-2")}, []string{"no leader", "leads"}},
		"different fates":    {events{offline("orders/1"), elect("orders/0", "broker-2", "broker-1")}, []string{"; broker-1"}},
		"a former leader": {
			events{kill("broker-3"), elect("orders/1", "broker-3", "broker-2")}, []string{"leader of partition 1", "leads"},
		},
		"two new leaders": {
			events{elect("orders/0", "broker-2", "broker-1"), elect("orders/1", "broker-3", "broker-2")},
			[]string{"new leaders for partitions 0, 1"},
		},
		"an outage and its ISR": {
			events{offline("orders/1"), {Subject: "orders/1", Detail: admin.ISRChanged{Before: []int32{2, 3}, After: []int32{3}}}},
			[]string{"; broker-2 left"},
		},
	} {
		at := noon
		for i, e := range test.events {
			if at = at.Add(time.Millisecond); e.Subject == second.Subject {
				at = at.Add(time.Second)
			}
			test.events[i].At = at
		}
		var got []string
		for _, m := range moments.Of("orders", uitest.Topic("orders", 2, 2, false).Partitions, test.events, nil) {
			got = append(got, m.Describe(200).String()+"$")
		}
		if !slices.EqualFunc(got, test.want, strings.Contains) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestTheMomentOfALossNamesItsOffsets(t *testing.T) {
	for want, losses := range map[string][]records.Loss{
		"offset 4":     {{From: 4, To: 5}},
		"4 to 6":       {{From: 4, To: 7}},
		"lost records": {{From: 4, To: 7}, {Partition: 1, To: 2}},
	} {
		m := moments.Of("orders", nil, nil, losses)[0]
		long := m.Describe(200)
		if short := m.Describe(long.Width() - 1); !strings.Contains(short.String(), want) || short.Width() >= long.Width() {
			t.Errorf("got %q and %q, want %q, and a shorter text for a narrow list", long, short, want)
		}
	}
}

func TestAnEventThatHasScrolledOutIsCalledPinned(t *testing.T) {
	for later, want := range map[int]bool{1: false, 9: true} {
		c := newTailScene("orders")
		c.receive(0, "before")
		c.crash(1)
		for range later {
			c.receive(0, "after")
		}

		f := frame(100, 24)
		lines := c.list.visibleLines(8, c.session, &c.data)
		event := lines[slices.IndexFunc(lines, func(l listLine) bool { return l.moment != nil })]
		if got := drawEvent(&f, event, f.Width).String(); strings.Contains(got, "(earlier)") != want {
			t.Errorf("%d records later: %s", later, got)
		}
	}
}

func TestTheMatchesOfARangeHaveNoEventsBetweenThem(t *testing.T) {
	c := newTailScene("orders")
	searchedBetween("1h", "")(t, c.Screen)
	c.receive(0, "a")
	c.crash(1)
	if got := c.outline(20); got != "a" {
		t.Errorf("the lines are %q", got)
	}
}
