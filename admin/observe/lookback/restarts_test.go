package lookback

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestOnlyBrokersThatFollowEachOtherAtOnceAreInTurn(t *testing.T) {
	for pause, want := range map[time.Duration]int{5 * time.Second: 3, 25 * time.Second: 0} {
		inBubble(t, pause.String(), func(t *testing.T) {
			c := newPast(true, 3, 5*time.Minute)
			c.addTopic("orders", steadily)
			c.pass(time.Minute)
			for broker := range int32(3) {
				c.stop(broker + 1)
				c.pass(20 * time.Second)
				c.start(broker + 1)
				c.elect()
				c.pass(pause)
			}
			c.pass(time.Since(c.now))
			if found := lookBack(t, c.reader()); len(found.All) != 3 || strings.Count(rowsOf(found), "in turn") != want {
				t.Error(rowsOf(found))
			}
		})
	}
}

func TestTwoQuickRestartsAreNoFailureOfBothBrokers(t *testing.T) {
	for _, isTogether := range []bool{true, false} {
		inBubble(t, fmt.Sprint("together ", isTogether), func(t *testing.T) {
			c := newPast(true, 4, 4*time.Minute)
			c.addTopic("orders", steadily)
			c.pass(time.Minute)
			c.stop(2)
			if !isTogether {
				c.pass(1500 * time.Millisecond)
				c.start(2)
				c.pass(pastStep)
			}
			c.stop(1)
			c.pass(1500 * time.Millisecond)
			c.start(1)
			if isTogether {
				c.start(2)
			}
			c.pass(time.Minute)
			c.elect()
			c.pass(time.Since(c.now))

			found := lookBack(t, c.reader())
			isWrong := func(a admin.Absence) bool {
				return (len(a.AlsoOut) > 0) != isTogether || (len(a.Failed) > 0) != isTogether
			}
			if len(found.All) != 2 || slices.ContainsFunc(found.All, isWrong) {
				t.Error(rowsOf(found))
			}
		})
	}
}
