package e2e

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

// liveTail is a console that follows the topic orders.
type liveTail struct {
	*console
	progress records.Progress
	epoch    int32
	written  time.Time // of the next records; zero for the time of their arrival
}

func openTail(t *testing.T, d contract.Data) *liveTail {
	c := &liveTail{console: open(t, nil)}
	c.progress = records.Progress{Live: true, Begins: true, From: records.Place{}, To: records.Place{0: 0, 1: 0}}
	c.data(d)
	c.run(c.model.GoTo(screens.Place{Screen: contract.RecordsScreen, Arg: "orders"}))
	c.arrive(0)
	return c
}

func (c *liveTail) arrive(partition int32, values ...string) {
	c.pass(time.Second)
	b := records.Batch{At: time.Now(), Progress: c.progress}
	for _, value := range values {
		b.Records = append(b.Records, records.Record{
			Topic: "orders", Partition: partition, Offset: b.To[partition], LeaderEpoch: c.epoch,
			Time: cmp.Or(c.written, b.At), TimeType: "CreateTime", Value: []byte(value),
		})
		b.To[partition]++
	}
	c.send(contract.Batch{Name: "orders", Batch: b})
}

func (c *liveTail) happen(events ...admin.Event) {
	c.pass(time.Second)
	for i := range events {
		events[i].At = time.Now()
	}
	c.send(tui.EventsMsg(events))
}

// seesLines checks that consecutive lines of the screen match patterns.
func (c *console) seesLines(patterns ...string) {
	c.t.Helper()
	if !regexp.MustCompile(strings.Join(patterns, `.*\n.*`)).MatchString(c.screen()) {
		c.t.Fatalf("no lines %q on the screen:\n%s", patterns, c.screen())
	}
}

func TestFaultsInTheTailKeepTheirTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openTail(t, uitest.Healthy())
		c.sees("+ starts a writer")
		c.arrive(1, "first")
		c.arrive(0, "second")
		c.sees("K kill broker-2")
		c.keys("P")
		c.sees("as a follower of orders/1")

		c.keys("esc", "f", "K", "y", "enter")
		c.did("kill broker-1 by console")
	})
}

func TestEventsStandBetweenTheRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openTail(t, uitest.Healthy())
		c.arrive(0, "before")
		c.happen(admin.Event{Subject: "broker-1", Detail: admin.Faulted{Verb: "kill"}})
		c.arrive(1, "during")
		c.happen(
			admin.Event{Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 2}},
			admin.Event{Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{2, 3}}},
			admin.Event{Subject: "orders.eu/1", Detail: admin.LeaderChanged{From: 1, To: 3}},
		)
		c.arrive(0, "after")

		c.seesLines("before", `broker-1 killed \(leader of partitions? 0`, "during", "leads partition 0; broker-1 left the ISR", "after")
		c.sees("3 listed")
	})
}

func TestTheTailFoldsAThousandPartitions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Healthy()
		orders, _ := d.Snapshot.Topic("orders")
		var elections []admin.Event
		for id := len(orders.Partitions); id < 1000; id++ {
			p := orders.Partitions[id%3]
			p.ID = int32(id)
			orders.Partitions = append(orders.Partitions, p)
		}
		for id := 0; id < 1000; id += 2 {
			elections = append(elections, admin.Event{Subject: fmt.Sprint("orders/", id), Detail: admin.LeaderChanged{From: -1, To: 2}})
		}
		orders.Partitions[999].Leader = -1

		c := openTail(t, d)
		c.arrive(0, strings.Fields(strings.Repeat("paid ", 30))...)
		if rows := strings.Count(c.screen(), "paid"); rows < 12 {
			t.Errorf("records have %d of 24 rows, want 12 or more:\n%s", rows, c.screen())
		}
		c.happen(elections...)
		c.seesLines("paid", "broker-2 now leads 500 partitions", "━━")
		c.seesLines("Leader and writes", "999 +× no leader")
	})
}

func TestLostRecordsAreMarkedAndStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openTail(t, uitest.Healthy())
		c.arrive(0, "kept", "gone-1", "gone-2")
		c.arrive(1, "other-0", "other-1")
		c.pass(time.Second)
		c.progress.Losses = []records.Loss{{Topic: "orders", From: 1, To: 3, At: time.Now()}}
		c.progress.To[0] = 1
		c.epoch++
		c.arrive(0, "new-1", "new-2", "new-3")
		c.arrive(0)

		c.seesLines("kept", "× .* lost +gone-1", "× .* lost +gone-2", "other-0", "other-1", "partition 0 lost offsets 1 to 2", "new-1")
		if marks := strings.Count(c.screen(), "×"); marks != 2 {
			t.Errorf("%d rows are marked, want 2:\n%s", marks, c.screen())
		}

		c.arrive(0, make([]string, 6000)...) // more than the window holds
		c.keys("g", "a")
		c.sees("Send orders/0 offset 1 again", "gone-1")
		c.keys("esc", "w")
		c.sees("Save 2 lost records")
	})
}

func TestRecordsThatReturnWithTheirLeaderAreNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openTail(t, uitest.Healthy())
		c.written = time.Now() // a record that returns has its time again
		c.arrive(0, "of-first")
		for _, value := range []string{"of-second", "of-first"} {
			c.progress.Losses = append(c.progress.Losses, records.Loss{Topic: "orders", To: 1, Epoch: c.epoch, At: time.Now()})
			c.progress.To[0] = 0
			c.epoch = 1 - c.epoch
			c.arrive(0)
			c.arrive(0, value)
		}

		c.seesLines("lost +of-second")
		if got := c.screen(); strings.Count(got, "of-first") != 1 || strings.Count(got, "×") != 1 {
			t.Errorf("want of-first once, and only of-second marked:\n%s", got)
		}
	})
}

func TestEventsStayInABusyTail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		flood := strings.Fields(strings.Repeat("paid ", 500))
		c := openTail(t, uitest.Healthy())
		c.arrive(0, flood...)
		c.happen(admin.Event{Subject: "broker-1", Detail: admin.Faulted{Verb: "kill"}})
		c.arrive(1, flood...)
		c.happen(admin.Event{Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 2}})
		c.arrive(0, flood...)
		c.seesLines("offset", "broker-1 killed", "leads partition 0", "paid")

		c.pass(10 * time.Second)
		c.data(uitest.Healthy())
		c.seesLines("offset", "paid")
	})
}

// lose truncates partition 0 at an offset, as a new leader does.
func (c *liveTail) lose(from int64) {
	c.pass(time.Second)
	c.progress.Losses = []records.Loss{{Topic: "orders", From: from, To: c.progress.To[0], At: time.Now()}}
	c.progress.To[0] = from
	c.epoch++
}

func TestLostRecordsCanBeListedAndShowThatTheyWereSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openTail(t, uitest.Healthy())
		c.arrive(0, "kept", "gone-1", "gone-2")
		c.lose(1)
		c.arrive(0, strings.Fields(strings.Repeat("paid ", 500))...)
		c.sees("2 lost rows", "F list lost")

		c.keys("F", "a", "ctrl+s")
		c.seesLines("lost, sent again +gone-1", "lost  +gone-2")
		c.arrive(0, "paid")
		if strings.Contains(c.screen(), "paid") {
			t.Errorf("want only lost records:\n%s", c.screen())
		}

		c.keys("f")
		c.sees("following", "paid")
	})
}

func TestASearchCountsLostRecords(t *testing.T) {
	for search, want := range map[string]string{"gone": "2 found", "gone-1": "1 found", ".amount > 5": "This search skips lost records"} {
		synctest.Test(t, func(t *testing.T) {
			c := openTail(t, uitest.Healthy())
			c.arrive(0, "kept", "gone-1", "gone-2")
			c.lose(1)
			c.arrive(0, "new")

			c.keys("/")
			c.typed(search)
			c.keys("enter")
			c.arrive(0)
			c.sees(want)
		})
	}
}

func TestLostRecordsKeepTheOrderOfTheirOffsets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openTail(t, uitest.Healthy())
		c.arrive(0, "kept")
		c.pass(5 * time.Second)
		b := records.Batch{At: time.Now(), Progress: c.progress}
		for i, waited := range []time.Duration{3 * time.Second, 2 * time.Second, 100 * time.Millisecond} { // for a follower
			value := fmt.Append(nil, "gone-", i)
			b.Records = append(b.Records, records.Record{Topic: "orders", Offset: b.To[0], Time: b.At.Add(-waited), Value: value})
			b.To[0]++
		}
		c.send(contract.Batch{Name: "orders", Batch: b})

		c.lose(1)
		c.arrive(0, "paid")
		c.keys("F")
		c.seesLines("lost +gone-0", "lost +gone-1", "lost +gone-2")
	})
}

func TestAFaultSaysNothingAboutALaterTopic(t *testing.T) {
	const answer = "broker-2 killed: "
	for _, command := range []string{"tail orders", "topic orders"} {
		synctest.Test(t, func(t *testing.T) {
			c := openTail(t, uitest.Failed())
			c.command(command)
			c.sees(answer)

			c.happen(admin.Event{Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "3 partitions"}})
			lines := strings.Split(c.screen(), "\n")
			if strings.Contains(strings.Join(lines[:len(lines)-2], ""), answer) { // not the status line
				t.Errorf("the fault is older than the topic:\n%s", c.screen())
			}
		})
	}
}

func TestAHarmlessFaultDoesNotHideTheCostOfAnOpenOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Failed()
		second := uitest.CourseOf(admin.Event{
			At: uitest.Now, Subject: "broker-3", Fault: "f2", Detail: admin.Faulted{Verb: string(cluster.PauseReplication)},
		})
		uitest.Hurt(&d, uitest.Killed(), second)

		c := openTail(t, d)
		c.sees("─ broker-2 killed: writes stopped for", "on all 9 partitions", "acks=all writes wait")
		if strings.Contains(c.screen(), "not watched") {
			t.Errorf("the lanes mark the time before the tail:\n%s", c.screen())
		}
	})
}

func TestTheTailPausesAFollowerInTheISR(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Healthy()
		orders, _ := d.Snapshot.Topic("orders")
		orders.Partitions[0].ISR = []int32{1, 3}

		c := openTail(t, d)
		c.arrive(0, "first")
		c.keys("P")
		c.seesLines("broker-3 as a follower of orders/0")
	})
}

func TestTheTailMarksOnlyACreationAfterADeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		created := admin.Event{Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "3 partitions"}}
		c := openTail(t, uitest.Healthy())
		c.arrive(0, "first")
		c.happen(created)
		if strings.Contains(c.screen(), "topic orders created") {
			t.Errorf("the topic was created after its first record:\n%s", c.screen())
		}

		c.happen(admin.Event{Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicDeleted}}, created)
		c.seesLines("first", "topic orders created")
	})
}
