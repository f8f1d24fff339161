package lookback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/testkit/synctest"
)

const pastLength = 12 * time.Minute

// playPast plays steps such as "kill 2", each followed by a minute. They end a minute before the present.
func playPast(c *pastCluster, steps string) {
	all := strings.Split(steps, ", ")
	c.pass(time.Since(c.now) - time.Duration(len(all)+1)*time.Minute)
	for _, step := range all {
		for one := range strings.SplitSeq(step, " + ") {
			var verb string
			var broker int32
			_, _ = fmt.Sscan(one, &verb, &broker) // some have no broker
			map[string]func(){
				"kill": func() { c.kill(broker) }, "stop": func() { c.stop(broker) }, "start": func() { c.start(broker) },
				"sicken": func() { c.sicken(broker) }, "elect": c.elect, "move": func() { c.move(c.topics[0]) }, "wait": func() {},
			}[verb]()
		}
		c.pass(time.Minute)
	}
}

// ago words a beginning in minutes before now.
func ago(b admin.Beginning) string {
	switch {
	case b.Kind == admin.Before:
		return fmt.Sprintf("before %.0fm", time.Since(b.Latest).Minutes())
	case !b.IsExact():
		return fmt.Sprintf("%.1fm to %.1fm", time.Since(b.Earliest).Minutes(), time.Since(b.Latest).Minutes())
	}
	return fmt.Sprintf("%.1fm", time.Since(b.At()).Minutes())
}

func inBubble(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

func lookBack(t *testing.T, r *reader) admin.Absences {
	found := r.readAbsences(t.Context(), time.Now().Add(-24*time.Hour), maxRounds, func(int, int) {})
	for i := range found.All {
		addFailedPartitions(&found.All[i], r.cluster)
	}
	return found
}

// rowsOf words absences as "3.0m broker-2 until 1.0m".
func rowsOf(found admin.Absences) string {
	var rows []string
	for _, a := range found.All {
		row := ago(a.Began) + " " + phrases.Absent(&a) + " " + cmp.Or(string(a.End), "down")
		if a.End == admin.LedAgain {
			row += " " + ago(a.Ended)
		}
		if len(a.AlsoOut) > 0 {
			row += fmt.Sprint(" with ", a.AlsoOut)
		}
		if len(a.InTurnWith) > 0 {
			row += " in turn"
		}
		rows = append(rows, row)
	}
	return strings.Join(rows, "; ")
}

func TestEachAbsenceHasARow(t *testing.T) {
	const roll = "stop 1, start 1 + elect, stop 2, start 2 + elect, stop 3, start 3 + elect"
	for _, test := range []struct {
		modes   string
		brokers int32
		steps   string
		want    string
	}{
		{"both", 4, "wait", ""},
		{"both", 4, "move", ""},
		{"both", 4, "kill 2, start 2", "3.0m broker-2 leads_nothing"},
		{"both", 3, "kill 2, start 2, elect", "4.0m broker-2 led_again 2.0m"},
		{"both", 4, "sicken 2, kill 2", "2.0m broker-2 down"},
		{"both", 4, "kill 2, start 2, elect, move", "5.0m broker-2 led_again 3.0m"},
		{"both", 6, "kill 1 + kill 4", "2.0m broker-1 down with [4]; 2.0m broker-4 down with [1]"},
		{
			"both", 5, "kill 4, kill 5, start 4 + start 5, elect",
			"5.0m broker-4 led_again 2.0m; 4.0m broker-5 led_again 2.0m with [4]",
		},
		{
			"both", 3, "kill 3, start 3 + elect, wait, " + roll,
			"10.0m broker-3 led_again 9.0m; 7.0m broker-1 led_again 6.0m; 5.0m broker-2 led_again 4.0m; 3.0m broker-3 led_again 2.0m",
		},
		{"kraft", 4, "kill 2, start 2, kill 2, start 2", "5.0m broker-2 leads_nothing"}, // it led nothing the second time
		{"zookeeper", 4, "kill 2, start 2, kill 2", "4.0m broker-2 failed_again; 2.1m to 1.7m broker-2 down"},
		{"zookeeper", 3, "kill 3, start 3, kill 2, start 2", "5.0m broker-3 led_again 3.0m; 3.0m broker-2 leads_nothing"},
	} {
		for _, mode := range []string{"kraft", "zookeeper"} {
			if test.modes != "both" && test.modes != mode {
				continue
			}
			inBubble(t, mode+" "+test.steps, func(t *testing.T) {
				c := newPast(mode == "kraft", test.brokers, pastLength)
				c.addTopic("orders", steadily)
				c.addTopic("audit", steadily).isAppended = true
				c.addSingles()
				playPast(c, test.steps)
				if got := rowsOf(lookBack(t, c.reader())); got != test.want {
					t.Errorf("%s, %d brokers, %s:\n got %s\nwant %s", mode, test.brokers, test.steps, got, test.want)
				}
			})
		}
	}
}

// The steps and the skipped epochs are those of a night on Apache Kafka 3.9.
func TestThreeBrokersWithZooKeeperAreToldApart(t *testing.T) {
	const first, last = "3.0m broker-1 led_again 2.4m; ", "; 0.6m broker-2 down"
	for hasSingles, want := range map[bool]string{
		true:  first + "2.0m broker-2 led_again 1.3m; 1.7m broker-3 led_again 1.1m with [2]" + last,
		false: first + "2.4m to 1.9m broker-2 or broker-3 unknown; 2.1m to 1.7m broker-2 or broker-3 unknown" + last,
	} {
		inBubble(t, fmt.Sprint("singles ", hasSingles), func(t *testing.T) {
			c := newPast(false, 3, 210*time.Second)
			c.waitsForAll, c.session, c.controller = true, 2*time.Second, 3
			c.addTopic("orders", steadily)
			if hasSingles {
				c.addSingles()
			}
			after := func(seconds time.Duration) *pastCluster { c.pass(seconds * time.Second); return c }
			after(30).kill(1)
			after(23).start(1)
			after(11).elect()
			after(27).stop(2)
			after(15).kill(3)
			after(22).start(2)
			after(5).elect()
			after(1).start(3)
			after(9).elect()
			after(30).kill(2)
			if got := rowsOf(lookBack(t, c.reader())); got != want {
				t.Errorf("\n got %s\nwant %s", got, want)
			}
		})
	}
}

func TestAChangeOfAllPartitionsHasSuspectsUnlessItMayBeAMove(t *testing.T) {
	const anyOne = " broker-1 or broker-2 or broker-3 unknown; "
	for _, test := range []struct {
		topics      []string
		steps, want string
	}{
		{
			[]string{"orders", "audit"},
			"kill 1, start 1, kill 2, start 2, kill 3, start 3, elect",
			"8.4m to 8.0m" + anyOne + "6.4m to 6.0m" + anyOne + "4.4m to 4.0m broker-3 led_again 2.0m",
		},
		{[]string{"orders"}, "move, kill 2, start 2, elect", "4.4m to 4.0m broker-2 led_again 2.0m"},
	} {
		inBubble(t, test.steps, func(t *testing.T) {
			c := newPast(false, 3, pastLength)
			c.waitsForAll = true
			for _, name := range test.topics {
				c.addTopic(name, steadily)
			}
			playPast(c, test.steps)
			if got := rowsOf(lookBack(t, c.reader())); got != test.want {
				t.Errorf("\n got %s\nwant %s", got, test.want)
			}
		})
	}
}

func TestAFailingPartitionBelongsToTheDeathThatCausedIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(true, 5, pastLength)
		c.addTopic("orders", steadily)
		c.addSingles()
		playPast(c, "kill 4, kill 5, start 4 + start 5, elect")
		c.addSingles()
		c.topics[2].name = "younger"

		var got []string
		for _, a := range lookBack(t, c.reader()).All {
			got = append(got, fmt.Sprint(a.Failed))
		}
		want := []string{
			"[{no_leader [singles/3 singles/8]}]",
			"[{no_leader [singles/4 singles/9]} {too_few_in_sync [orders/2 orders/3 orders/6]}]",
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestASecondDeathIsFoundWhileWritesAreRefused(t *testing.T) {
	for _, isKRaft := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := newPast(isKRaft, 4, pastLength)
			c.waitsForAll = true
			c.addTopic("orders", steadily)
			playPast(c, "kill 2, kill 3, start 2 + start 3, elect")
			if got := rowsOf(lookBack(t, c.reader())); got != "5.0m broker-2 led_again 2.0m; 4.0m broker-3 led_again 2.0m with [2]" {
				t.Errorf("KRaft %v: %s", isKRaft, got)
			}
		})
	}
}

func TestAWriterThatLaggedDoesNotDateAFailure(t *testing.T) {
	for other, isAppended := range map[string]bool{"audit": true, "steady": false} {
		synctest.Test(t, func(t *testing.T) {
			c := newPast(true, 4, pastLength)
			c.addTopic("mirror", laggingUntil(time.Now().Add(-time.Minute), 5*time.Minute))
			c.addTopic(other, steadily).isAppended = isAppended
			playPast(c, "kill 2, start 2, elect, wait")
			found := lookBack(t, c.reader())
			if got := rowsOf(found); got != "5.0m broker-2 led_again 3.0m" || found.All[0].HasBrokerTime != isAppended {
				t.Errorf("beside %s: got %s in %+v", other, got, found)
			}
		})
	}
}

func TestOneBrokerClockAgainstALaggingWriterGivesARange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(true, 4, pastLength)
		c.addTopic("mirror", laggingUntil(time.Now().Add(-time.Minute), 5*time.Minute))
		commits := c.addTopic(OffsetsTopic, steadily)
		commits.isAppended, commits.partitions = true, commits.partitions[:2]
		playPast(c, "kill 2, start 2, elect, wait")
		if got := rowsOf(lookBack(t, c.reader())); got != "10.0m to 4.7m broker-2 unknown" {
			t.Error(got)
		}
	})
}

func TestARollOfALargeClusterHasARowForEachBroker(t *testing.T) {
	const brokers = 30
	var tracks []*track
	for i := range int32(brokers * perBroker) {
		own := parseTrack(int(i), fmt.Sprintf("123 1 %d %d", 100+i%brokers*100, 195+i%brokers*100))
		own.Topic = fmt.Sprint(i / brokers)
		own.known.Leader, own.known.Replicas = i%brokers, []int32{i % brokers, (i + 1 + i/brokers) % brokers, (i + 9 + i/brokers) % brokers}
		tracks = append(tracks, own)
	}
	all, _ := infer(tracks, false).absences(&admin.Snapshot{}, noon.Add(24*time.Hour))
	if len(all) != brokers || len(all[0].InTurnWith) != brokers-1 {
		t.Errorf("got %d rows", len(all))
	}
}

// laggingUntil is a writer that keeps the timestamps of its input, and catches up at once.
func laggingUntil(end time.Time, lag time.Duration) func(time.Time) time.Time {
	return func(now time.Time) time.Time {
		if now.Before(end) {
			return now.Add(-lag)
		}
		return now
	}
}

func TestARangeLiesBetweenTheFirstRecordAndNow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(false, 4, 40*time.Second)
		born := c.now
		c.addTopic("orders", func(now time.Time) time.Time {
			return map[bool]time.Time{true: now}[now.Sub(born)%(30*time.Second) == time.Second]
		})
		c.pass(5 * time.Second)
		c.kill(2)
		a := lookBack(t, c.reader()).All[0]
		if a.Began.Kind != admin.Inferred || a.Began.Earliest.Before(born) || a.Began.Latest.After(time.Now()) {
			t.Errorf("got %+v for a cluster from %s until %s", a.Began, born, time.Now())
		}
	})
}

func TestABrokerIsNamedWithoutAMetadataVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(true, 4, pastLength)
		c.addTopic("orders", steadily)
		playPast(c, "kill 2, start 2, elect")
		r := c.reader()
		r.cluster.Features = []admin.Feature{{Name: "confluent.metadata.version", Level: 127}, {Name: "metadata.version"}}
		if got := rowsOf(lookBack(t, r)); got != "4.0m broker-2 led_again 2.0m" {
			t.Error(got)
		}
	})
}

var producers = map[string]func(time.Time) time.Time{
	"steady":   steadily,
	"behind":   func(now time.Time) time.Time { return now.Add(-40 * time.Second) },
	"early":    func(now time.Time) time.Time { return now.Add(3 * time.Second) },
	"ahead":    func(now time.Time) time.Time { return now.Add(time.Minute) },
	"replayed": func(now time.Time) time.Time { return now.Add(-48 * time.Hour) },
	"bursty":   func(now time.Time) time.Time { return map[bool]time.Time{true: now}[now.Unix()%40 < 10] },
	"idle":     func(time.Time) time.Time { return time.Time{} },
}

func TestABrokerThatIsStillDownIsDated(t *testing.T) {
	for _, test := range []struct {
		producer   string
		isAppended bool
		steps      string
		lastFetch  time.Duration // before now
		want       string
	}{
		{"steady", false, "kill 2", 0, "2.0m: by producers' timestamps"},
		{"steady", true, "kill 2", 0, "2.0m"},
		{"steady", false, "kill 2, start 2, elect, kill 2, kill 4, start 4", 0, "4.0m"},
		{"behind", false, "kill 2", 0, "2.7m to 0.6m"},
		{"early", false, "kill 2", 0, "2.0m to 1.9m"},
		{"bursty", true, "wait, wait, kill 2, wait, wait", 0, "4.0m to 3.7m"},
		{"ahead", false, "kill 2", 0, "before 0m: a timestamp lies in the future"},
		{"replayed", false, "kill 2", 0, "before 0m: no written partition shows"},
		{"idle", false, "kill 2", 2 * time.Minute, "2.0m"},
		{"behind", false, "kill 2", 2 * time.Minute, "2.0m"},
		{"steady", false, "kill 2", time.Minute, "1.0m: its last fetch"},
		{"steady", false, "kill 2", 3 * time.Minute, "3.0m to 2.0m"},
	} {
		inBubble(t, test.producer+" "+test.steps, func(t *testing.T) {
			c := newPast(true, 4, pastLength)
			c.addTopic("orders", producers[test.producer]).isAppended = test.isAppended
			playPast(c, test.steps)
			r := c.reader()
			r.cluster.Observers = []admin.Coordinator{
				{ID: 1, Answered: time.Now().Add(-time.Hour), HasStoppedFetching: true},
				{ID: 2, Answered: time.Now().Add(-test.lastFetch), HasStoppedFetching: test.lastFetch > 0},
			}

			all := r.readAbsences(t.Context(), time.Now().Add(-downAtMost), downEnds, func(int, int) {}).All
			f := all[slices.IndexFunc(all, func(a admin.Absence) bool { return a.End == admin.StillDown })]
			when, why, _ := strings.Cut(test.want, ": ")
			if ago(f.Began) != when || !strings.Contains(phrases.AbsenceSource(&f), why) {
				t.Errorf("%s, %s: got %s, %q; want %s", test.producer, test.steps, ago(f.Began), phrases.AbsenceSource(&f), test.want)
			}
		})
	}
}

func TestAGroupHasPausedIfItsCommitsWereQuickerBefore(t *testing.T) {
	failed := time.Unix(1000, 0)
	for _, test := range []struct {
		commits []int // seconds after the failure
		want    string
	}{
		{[]int{-27, -22, -17, -12, -7, -2, -2, 12, 17}, "14s"},
		{[]int{-27, -22, -17, -12, -7, -2, 3, 8, 28}, "20s"}, // it went on until it needed the broker
		{[]int{-27, -22, -17, -12, -7, -2, 3, 8}, ""},
		{[]int{-47, -37, -12, -7, -2, 12}, ""},
		{[]int{-7, -2, 12}, "the commits of billing were not examined"},
		{[]int{-27, -22, -17, -12, -7, -2}, "the commits of billing were not examined"},
	} {
		log := &Log{Entries: []Entry{{Kind: Generation, At: failed.Add(-time.Hour)}}}
		for _, second := range test.commits {
			log.Entries = append(log.Entries, Entry{Kind: Commit, At: failed.Add(time.Duration(second) * time.Second)})
		}
		r := &reader{Result: &Result{Logs: map[string]*Log{"billing": log}, cluster: &admin.Snapshot{GroupsAt: failed}}}
		a := admin.Absence{Began: admin.InferredBetween(failed, failed)}
		r.addPauses(&a, []*admin.Group{{ID: "billing"}}, nil)
		got := strings.Join(a.Unexamined, "")
		for _, p := range a.Pauses {
			got += p.To.Sub(p.From).String()
		}
		if got != test.want {
			t.Errorf("%v: got %q, want %q", test.commits, got, test.want)
		}
	}
}

func TestALookBackSaysWhatItCouldNotSee(t *testing.T) {
	refuse := func(r *reader) {
		r.send = func(context.Context, int32, kmsg.Request) (kmsg.Response, error) {
			return nil, errors.New("not allowed")
		}
	}
	for want, change := range map[string]func(*reader){
		"No earlier failure found in 8 written partitions since 23:48:00. A broker that leads nothing can fail unseen.": func(*reader) {},
		"No earlier failure found in 8 written": func(r *reader) { r.cluster.Topics[0].MinISR = 0 }, // with only Describe
		"The past is unknown; left out orders: a search by time does not return the leader epoch": func(r *reader) {
			r.cluster.Topics[0].Storage.Replication = admin.ByMajority
		},
		"The past is unknown; left out orders: a search by time would read the": func(r *reader) {
			r.cluster.Topics[0].Storage.Remote = true
		},
		"The past is unknown; broker-1 does not answer, so": func(r *reader) {
			r.send = func(context.Context, int32, kmsg.Request) (kmsg.Response, error) { return nil, errSlow }
		},
		"; broker-4 does not answer, so the partitions that it leads were not searched.": func(r *reader) {
			r.send = func(context.Context, int32, kmsg.Request) (kmsg.Response, error) { return nil, os.ErrDeadlineExceeded }
		},
		"23:48:00; too few written partitions prefer broker-4 as their leader.": func(r *reader) {
			r.cluster.Topics[0].Partitions = r.cluster.Topics[0].Partitions[:7]
		},
		"The past is unknown; left out orders: not allowed.": refuse,
		"since 23:48:00; topics may be hidden: Describe on them would show more.": func(r *reader) {
			r.cluster.Hidden = []string{admin.HiddenTopics}
		},
		"23:48:00; broker-3 does not answer, so the partitions that it leads were not searched.": func(r *reader) {
			r.cluster.Brokers[2].Error = "does not answer"
		},
		"The past is unknown; left out orders: a partition with one replica shows no failover.": func(r *reader) {
			for i := range r.cluster.Topics[0].Partitions {
				r.cluster.Topics[0].Partitions[i].Replicas = r.cluster.Topics[0].Partitions[i].Replicas[:1]
			}
		},
		"The past is unknown: no partition has recent records that can date a failure.": func(r *reader) {
			for i := range r.cluster.Topics[0].Partitions {
				r.cluster.Topics[0].Partitions[i].Start, r.cluster.Topics[0].Partitions[i].End = 7, 7
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newPast(true, 4, pastLength)
			c.addTopic("orders", steadily)
			r := c.reader()
			change(r)
			if got := phrases.AbsencesReach(new(lookBack(t, r)), time.Now().UTC()); !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestThePastIsUnknownIfEachSearchReturnsTheCurrentEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(true, 4, pastLength)
		c.addTopic("orders", steadily)
		c.hidesEpochs = true
		playPast(c, "kill 2, start 2, elect")
		if got := phrases.AbsencesReach(new(lookBack(t, c.reader())), time.Now()); !strings.HasPrefix(got, "The past is unknown") {
			t.Error(got)
		}
	})
}

func TestRequestsDoNotGrowWithTheTopics(t *testing.T) {
	requests := func(topics int) (n int64) {
		synctest.Test(t, func(t *testing.T) {
			c := newPast(true, 4, 4*time.Minute)
			for i := range topics {
				c.addTopic(fmt.Sprint("topic-", 100+i), steadily)
			}
			playPast(c, "kill 2, start 2")
			if found := lookBack(t, c.reader()); found.Sampled != 4*perBroker || len(found.All) != 1 {
				t.Errorf("%d topics: %+v", topics, found)
			}
			n = c.requests.Load()
		})
		return n
	}
	if few, many := requests(6), requests(40); many > few || few > 4*40 {
		t.Errorf("%d requests for 6 topics, and %d for 40", few, many)
	}
}

func TestThePastIsUnknownWithoutLeaderEpochs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(true, 3, time.Minute)
		c.addTopic("orders", steadily)
		c.each(func(_ *pastTopic, p *pastPartition) { p.LeaderEpoch = -1 })
		if got := lookBack(t, c.reader()).Unseen; len(got) != 1 || !strings.Contains(got[0], "as before Kafka 2.1") {
			t.Errorf("got %q", got)
		}
	})
}

func TestACalmPastHasNoRowAndNoDoubt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(false, 3, time.Minute)
		c.addTopic("orders", steadily)
		c.addSingles()
		r := c.reader()
		r.cluster.Brokers = append(r.cluster.Brokers, admin.Broker{ID: 9}) // it was removed
		found := lookBack(t, r)
		if len(found.All) > 0 || strings.Contains(strings.Join(found.Unseen, ";"), "left out") {
			t.Errorf("got %+v", found)
		}
	})
}

func TestOnlyThePresentAbsenceOfAWantedBrokerIsReturned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPast(true, 5, 6*time.Minute)
		c.addTopic("orders", steadily)
		playPast(c, "kill 2, start 2 + elect, kill 2, kill 4")
		client := newClient(t, func(address string, req kmsg.Request) kmsg.Response {
			if req.Key() != int16(kmsg.ListOffsets) && req.Key() != int16(kmsg.OffsetForLeaderEpoch) {
				return coordinator{}.answer(address, req)
			}
			resp, _ := c.answer(t.Context(), 0, req) // it never fails
			return resp
		})
		down := ReadStillDown(t.Context(), client, c.reader().cluster, []int32{2})
		if got := rowsOf(admin.Absences{All: down}); got != "3.0m broker-2 down" {
			t.Error(got)
		}
	})
}
