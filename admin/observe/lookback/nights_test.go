package lookback

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

const nightLength = 25 * time.Minute

// The model is the witness: no row may be false, and ten looks must give the same rows.
func TestRandomNightsGetNoFalseRow(t *testing.T) {
	need.NotShort(t)
	playNights(t, seed.New(t), newNight)
	for _, failed := range seed.Failed(2, 3) {
		t.Run(fmt.Sprint("seed ", failed), func(t *testing.T) { playNights(t, failed, newNight) })
	}
}

// With ZooKeeper and replicas on all brokers, each failure ends the epochs of all partitions.
func TestRandomNightsOfThreeBrokersGetNoFalseRow(t *testing.T) {
	playNights(t, seed.New(t), newSmallNight)
}

func playNights(t *testing.T, from uint64, newNight func(isEven bool, chance *rand.Rand) *pastCluster) {
	chance := rand.New(rand.NewPCG(from, 0))
	var faults, visible, named, suspected int
	for n := range need.Rounds(6, 200) {
		inBubble(t, fmt.Sprint(n), func(t *testing.T) {
			c := newNight(n%2 == 0, chance)
			found := lookBack(t, c.reader())
			for _, a := range found.All {
				checkAbsence(t, c, a)
			}
			for _, fault := range c.truth {
				faults++
				if !fault.isInvisible {
					visible++
					named += count(found.All, func(a admin.Absence) bool { return a.Broker == fault.broker && fits(a.Began, fault.at) })
					suspected += count(found.All, func(a admin.Absence) bool { return a.Broker < 0 && fault.explains(a) })
				}
			}

			if n%20 < 2 {
				checkLaterLooks(t, c, found)
			}
		})
	}
	t.Logf("in %d of %d faults, the broker led something; %d of these were named, and %d had suspects", visible, faults, named, suspected)
	if named < visible/2 {
		t.Error("too few")
	}
}

func checkLaterLooks(t *testing.T, c *pastCluster, found admin.Absences) {
	for look := 1; look < 10; look++ {
		time.Sleep(time.Duration(look) * pastStep) // in the bubble's time
		if again := lookBack(t, c.reader()); timesOf(again) != timesOf(found) {
			t.Fatalf("%s:\nfirst %s\nlater %s", c, timesOf(found), timesOf(again))
		}
	}
}

func count(all []admin.Absence, matches func(admin.Absence) bool) int {
	return min(len(those(all, matches)), 1)
}

func timesOf(found admin.Absences) (text string) {
	for _, a := range found.All {
		if a.Began.Kind == admin.Before { // the time of the look
			a.Began.Latest = time.Time{}
		}
		text += fmt.Sprint(a.Broker, a.Suspects, a.Began.Earliest.Unix(), a.Began.Latest.Unix(), a.End, a.Ended.Earliest.Unix(), a.AlsoOut)
		text += "; "
	}
	return text
}

// newNight plays three to eight faults, beside writers with all kinds of clocks.
func newNight(isKRaft bool, chance *rand.Rand) *pastCluster {
	c := newPast(isKRaft, 3+chance.Int32N(4), nightLength)
	c.waitsForAll = chance.IntN(2) == 0
	c.addTopic("orders", steadily).isAppended = chance.IntN(4) == 0
	for _, name := range []string{"ahead", "behind", "idle", "replayed", "steady"} {
		if chance.IntN(3) == 0 {
			c.addTopic(name, producers[name]).isAppended = chance.IntN(3) == 0
		}
	}
	if chance.IntN(3) == 0 {
		c.addTopic("mirror", laggingUntil(c.now.Add(time.Duration(5+chance.IntN(15))*time.Minute), 10*time.Minute))
	}

	n := scenes{c, chance}
	n.play(n.sickness, n.move)
	return c
}

// newSmallNight has three brokers with ZooKeeper.
func newSmallNight(hasSingles bool, chance *rand.Rand) *pastCluster {
	c := newPast(false, 3, nightLength)
	c.waitsForAll, c.controller = chance.IntN(4) > 0, 1+chance.Int32N(3)
	c.session = []time.Duration{2 * time.Second, c.session}[chance.IntN(2)]
	c.addTopic("orders", steadily).isAppended = chance.IntN(4) == 0
	if hasSingles {
		singles := c.addSingles()
		singles.isAppended = chance.IntN(4) == 0
		if chance.IntN(6) == 0 {
			singles.produce = laggingUntil(c.now.Add(15*time.Minute), time.Duration(10+chance.IntN(200))*time.Second)
		}
	}
	if chance.IntN(2) == 0 {
		c.addTopic("steady", steadily).isAppended = chance.IntN(2) == 0
	}

	// A move of the only topic, and then the death of a broker that has left the ISRs, leave the same epochs as a death and an election.
	n := scenes{c, chance}
	n.play([]func(){n.sickness, n.move}[chance.IntN(2)])
	return c
}

func (n scenes) play(others ...func()) {
	c, chance := n.pastCluster, n.chance
	n.pause()
	all := append([]func(){n.crash, n.crash, n.overlap, n.flap, n.roll}, others...)
	for wanted := 3 + chance.IntN(4); len(c.truth) < wanted && time.Since(c.now) > 12*time.Minute; {
		all[chance.IntN(len(all))]()
	}
	if chance.IntN(4) == 0 {
		c.kill(n.anyBroker())
	}
}

type scenes struct {
	*pastCluster
	chance *rand.Rand
}

func (n scenes) pause() { n.pass(time.Duration(20+n.chance.IntN(40)) * time.Second) }

func (n scenes) anyBroker() int32 { return 1 + n.chance.Int32N(n.brokers) }

// restore starts some brokers, and usually elects them.
func (n scenes) restore(brokers ...int32) {
	n.pause()
	for _, broker := range brokers {
		n.start(broker)
	}
	n.pass(5 * time.Second)
	if n.chance.IntN(4) > 0 {
		n.elect()
	}
	n.pause()
}

func (n scenes) crash() {
	broker := n.anyBroker()
	n.kill(broker)
	n.restore(broker)
}

func (n scenes) sickness() {
	broker := n.anyBroker()
	n.sicken(broker)
	n.kill(broker)
	n.restore(broker)
}

func (n scenes) overlap() {
	first := n.anyBroker()
	second := 1 + (first+n.chance.Int32N(n.brokers-1))%n.brokers
	n.kill(first)
	n.pause()
	n.kill(second)
	n.restore(first, second)
}

func (n scenes) flap() {
	broker := n.anyBroker()
	for range 3 {
		n.kill(broker)
		n.restore(broker)
	}
}

func (n scenes) roll() {
	for broker := range min(n.brokers, 8-int32(len(n.truth))) {
		n.stop(1 + broker)
		n.restore(1 + broker)
	}
}

func (n scenes) move() {
	n.pastCluster.move(n.topics[n.chance.IntN(len(n.topics))])
	n.pause()
}

func fits(b admin.Beginning, at time.Time) bool {
	if b.IsExact() {
		return at.Sub(b.At()).Abs() <= admin.ExactWithin
	}
	return !at.Before(b.Earliest) && !at.After(b.Latest)
}

func (fault *pastAbsence) explains(a admin.Absence) bool {
	return (fault.broker == a.Broker || slices.Contains(a.Suspects, fault.broker)) && fits(a.Began, fault.at)
}

func checkAbsence(t *testing.T, c *pastCluster, a admin.Absence) {
	i := slices.IndexFunc(c.truth, func(fault *pastAbsence) bool { return fault.explains(a) })
	row := rowsOf(admin.Absences{All: []admin.Absence{a}})
	if a.End == admin.StillDown && i < 0 { // a broker that leads nothing can fail unseen
		i = slices.IndexFunc(c.truth, func(r *pastAbsence) bool { return r.broker == a.Broker && r.back.IsZero() && r.isInvisible })
	}
	if i < 0 {
		t.Errorf("%s: no such failure: %s", c, row)
		return
	}

	fault := c.truth[i]
	isThen := func(at time.Time) bool { return fits(a.Ended, at) || fits(a.Ended, at.Add(-c.session)) } // by the other death
	if a.End == admin.LedAgain && !slices.ContainsFunc(fault.gained, isThen) {
		t.Errorf("%s: it did not lead again then: %s", c, row)
	}
	for _, other := range a.AlsoOut {
		wasOut := func(o *pastAbsence) bool {
			return o.broker == other && !o.at.After(a.Began.Latest) && (o.back.IsZero() || o.back.After(fault.at))
		}
		if !slices.ContainsFunc(c.truth, wasOut) {
			t.Errorf("%s: broker-%d was in sync: %s", c, other, row)
		}
	}
}
