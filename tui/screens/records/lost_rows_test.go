package records

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/tui/contract"
)

// truncate cuts partition 0 at an offset, as a new leader does. The next batch reports the loss.
func (c *tailScene) truncate(from int64) {
	c.losses = append(c.losses, records.Loss{Topic: "orders", From: from, To: c.to[0], Epoch: c.epoch, At: c.d.Now.Add(time.Millisecond)})
	c.to[0] = from
	c.epoch++
}

// listed returns the values of the rows. A lost one ends with "!".
func (c *tailScene) listed() string {
	var all []string
	for _, r := range c.list.rows {
		value := string(r.Value)
		if c.session.Lost.Has(r) {
			value += "!"
		}
		all = append(all, value)
	}
	return strings.Join(all, " ")
}

func newSceneWithLoss() *tailScene {
	c := newTailScene("orders")
	c.receive(0, "kept", "a", "b")
	c.truncate(1)
	c.receive(0, "new")
	return c
}

func TestEachLossIsAppliedOnce(t *testing.T) {
	c := newTailScene("orders")
	c.receive(1, "early")
	c.receive(0, "kept", "a")
	c.receive(1, "late")
	c.truncate(1)
	c.receive(0)
	if got := c.listed(); got != "early kept a! late" {
		t.Errorf("without new records, the rows are %q", got)
	}

	c.receive(0, "b", "c")
	c.truncate(2)
	c.receive(0, "d")
	c.receive(0, "e")
	if got := c.listed(); got != "early kept a! late b c! d e" || c.list.countFound(c.session) != 8 || len(c.list.events.moments) != 2 {
		t.Errorf("the rows are %q, with %d found and %d losses", got, c.list.countFound(c.session), len(c.list.events.moments))
	}
}

// Producers set the timestamps, so these need not grow.
func TestARecordFollowsTheLostOneWhoseOffsetItHas(t *testing.T) {
	c := newTailScene("orders")
	c.receive(0, "a", "b", "c")
	c.truncate(0)
	c.receive(0, "x", "y")
	if got := c.listed(); got != "a! b! c! x y" {
		t.Errorf("the rows are %q", got)
	}
}

func TestOnlyASuccessfulWriteMarksALostRecordAsSentAgain(t *testing.T) {
	for name, change := range map[string]func(*operate.Produce, *contract.Done){
		"":              func(*operate.Produce, *contract.Done) {},
		"a failure":     func(_ *operate.Produce, done *contract.Done) { done.Err = errors.New("no leader") },
		"another topic": func(o *operate.Produce, _ *contract.Done) { o.Topic = "pay" },
		"a tombstone":   func(o *operate.Produce, _ *contract.Done) { o.Record.Value = nil },
		"a new record":  func(o *operate.Produce, _ *contract.Done) { o.Original = nil },
	} {
		c := newSceneWithLoss()
		gone := *c.list.rows[1]
		o, done := operate.Produce{Topic: "orders", Record: gone, Original: &gone}, contract.Done{}
		change(&o, &done)
		done.Action = o
		c.Update(done)
		if got := c.session.Lost.StateOf(&gone); (got != "lost") != (name == "") {
			t.Errorf("%q: the record is %q", name, got)
		}
	}
}

func TestARecordThatWasSentAgainBeforeItsLossIsJustLost(t *testing.T) {
	c := newTailScene("orders")
	c.receive(0, "a")
	gone := *c.list.rows[0]
	c.Update(contract.Done{Action: operate.Produce{Topic: "orders", Record: gone, Original: &gone}})
	c.truncate(0)
	c.receive(0)
	if got := c.session.Lost.StateOf(&gone); got != "lost" {
		t.Errorf("the record is %q", got)
	}
}

func TestTheListOfLostRecordsNeedsALoss(t *testing.T) {
	c := newTailScene("orders")
	c.receive(0, "kept")
	if c.lostKey().Not == "" || lostCount(c.session) != nil {
		t.Errorf("without a loss, the key works or the title has %q", lostCount(c.session))
	}

	c = newSceneWithLoss()
	c.toggleLatest()
	if c.list.show(c.session, &c.filter); c.lostKey().Not == "" || c.listed() != "" {
		t.Errorf("among the latest values, the key works or the rows are %q", c.listed())
	}
}

func TestTheListOfLostRecordsEndsWithTheLastOne(t *testing.T) {
	c := newSceneWithLoss()
	hint := c.lostKey().Hint
	press(t, c.Screen, "F")
	if got := c.listed(); got != "a! b!" || c.list.cursor() != 0 || c.lostKey().Hint == hint {
		t.Errorf("the rows are %q, with the cursor at %d and the hint %q", got, c.list.cursor(), c.lostKey().Hint)
	}

	c.epoch, c.to[0] = 0, 1 // the former leader returns
	written := c.list.rows[0].Time
	c.d.Now = written.Add(-time.Second) // the records have their times again
	c.receive(0, "a")
	if got := c.listed(); got != "b!" {
		t.Errorf("after one has returned, the rows are %q", got)
	}
	c.d.Now = written.Add(-time.Second)
	c.receive(0, "b")
	if got := c.listed(); !strings.HasPrefix(got, "kept") || strings.Contains(got, "!") {
		t.Errorf("after all have returned, the rows are %q", got)
	}
}

func TestASearchWithAnExpressionListsOnlyItsOwnLostMatches(t *testing.T) {
	c := newTailScene("orders")
	c.searchFor(".n > 5")
	c.receive(0, `{"n":6}`)
	c.truncate(0)
	c.receive(0)
	if got := c.listed(); got != `{"n":6}!` || c.list.unsearchedNote(c.session, &c.filter) != "" {
		t.Errorf("the rows are %q, with the note %q", got, c.list.unsearchedNote(c.session, &c.filter))
	}

	c.searchFor(".n > 7")
	c.receive(0)
	if got := c.listed(); got != "" || c.list.unsearchedNote(c.session, &c.filter) == "" {
		t.Errorf("in another search, the rows are %q, with the note %q", got, c.list.unsearchedNote(c.session, &c.filter))
	}
	press(t, c.Screen, "F")
	if got := c.listed(); got != `{"n":6}!` || c.list.unsearchedNote(c.session, &c.filter) != "" {
		t.Errorf("after F, the rows are %q, with the note %q", got, c.list.unsearchedNote(c.session, &c.filter))
	}

	c.searchFor("6")
	c.receive(0)
	if got := c.listed(); got != `{"n":6}!` || c.list.unsearchedNote(c.session, &c.filter) != "" {
		t.Errorf("in a search for a text, the rows are %q, with the note %q", got, c.list.unsearchedNote(c.session, &c.filter))
	}
}

func TestLostRecordsOfOnePartitionStayBetweenItsOthers(t *testing.T) {
	gone := &records.Record{Offset: 5, LeaderEpoch: 1, Seen: noon}
	for name, test := range map[string]struct {
		kept records.Record
		want bool
	}{
		"a lower offset with a later time":     {records.Record{Offset: 4, LeaderEpoch: 1, Seen: noon.Add(time.Hour)}, true},
		"a higher offset with an earlier time": {records.Record{Offset: 6, LeaderEpoch: 1}, false},
	} {
		if got := precedes(&test.kept, gone); got != test.want {
			t.Errorf("%s: comes first: %v", name, got)
		}
	}
}

func TestRecordsAtLostOffsetsCountAsArrivals(t *testing.T) {
	c := newTailScene("orders")
	c.receive(0, "a", "b", "c")
	c.truncate(0)
	c.receive(0, "x", "y")
	if got := c.lanes.Arrivals([]int32{0}, c.d.Now.Truncate(time.Second/2), 1); got[0] != 2 {
		t.Errorf("%v records have arrived, want 2", got[0])
	}
}

func TestTheWordLostHasAColumnOfItsOwn(t *testing.T) {
	titles := lineWith(see(newSceneWithLoss().Screen, 120, 30), "offset")
	if !strings.Contains(titles, "state") {
		t.Errorf("the titles are %q", titles)
	}
}
