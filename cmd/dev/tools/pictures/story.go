package main

import (
	"regexp"
	"strings"
	"time"
)

const (
	enter = "\r"
	// endedOutage matches the headline of a fault once writes work again.
	endedOutage = `writes stopped for (about |up to )?\S+ m?s on`
)

func story(s *studio) {
	s.run("up")
	s.openConsole()
	s.await(`healthy`)
	s.press("8", `Cases of tutorial`) // before the lesson, which the story leaves early, so that its run is inconclusive
	s.picture("drills")
	tailFailsOver(s)
	s.run("topic", "create", "orders", "--partitions", "6", "--replication-factor", "3", "--config", "min.insync.replicas=2")
	s.run("topic", "create", "payments", "--partitions", "6", "--replication-factor", "3", "--config", "min.insync.replicas=2")
	s.run("client", "start", "orders", "--on-topic", "--yes", "--rate", "200/s", "--group", "billing", "--members", "2")
	s.press("1", `Failover`)
	s.press("\x1b", `Traffic`)
	s.hold(time.Minute)
	s.picture("calm")
	brokerDies(s)
	s.press(":topic orders"+enter, `Topics > orders`)
	s.hold(5 * time.Second)
	s.picture("topic")
	followerFails(s)
	s.press("6", `Faults\[3\]`)
	s.press("j", `Events after broker-. killed`)
	s.picture("timeline")
	s.press(enter, `What happened`)
	s.picture("fault")

	twoBrokersDie(s)
	s.run("topic", "delete", "orders", "--yes")
	s.run("topic", "delete", "payments", "--yes")
	tutorial(s)
	teamsAsATree(s)
	shop(s)
	openedLate(s)
}

// shop runs the demo on a new cluster, so that its screens have no topics and faults of the other scenes.
func shop(s *studio) {
	s.startAgain()
	s.run("demo")
	s.await(`shop.orders`)
	s.press("g", `Traffic`) // without a chosen card, the stuck group would take the cursor, and its details the chart's place
	s.press(":topic shop.orders"+enter, `Topics > shop.orders`)
	s.hold(30 * time.Second)
	s.press("t", `ORD-`)
	s.hold(2 * time.Second)
	s.picture("records")
	s.press(":placement"+enter, `Placement`)
	s.picture("placement")
	s.press("1", `URGENT`)
	demoBrokerDies(s)
	s.picture("overview")
	s.press(":group shop-payments"+enter, `shop.orders`)
	s.hold(5 * time.Second)
	s.picture("group")
	s.press(":group shop-shipping"+enter+"v", `Assignment`)
	s.press("Ky"+enter, `took over`)
	s.hold(6 * time.Second)
	s.picture("takeover")
	s.press("U", `2 members`)

	s.run("kill", "leader:shop.orders/0")
	s.press("9", `checkout`)
	s.hold(10 * time.Second)
	s.run("heal")
	s.await(`shop-payments is stuck(;| *\n)`)
	s.hold(5 * time.Second)
	s.picture("clients")
	s.press(enter, `Clients > `)
	s.picture("waits")
	s.run("demo", "stop")
}

// demoBrokerDies leaves a kill on the Overview's chart, and the ISR changes of the shop's topics below it.
func demoBrokerDies(s *studio) {
	s.run("kill", "broker-2")
	s.await(endedOutage)
	s.hold(3 * time.Second)
	s.run("heal")
	s.await(`all recovered at`)
	s.press("\x1b", `Traffic`)
	s.hold(15 * time.Second)
	s.await(`STUCK`)
}

func teamsAsATree(s *studio) {
	for _, region := range []string{"eu-west-1", "us-east-1"} {
		for _, subject := range []string{
			"catalog.product-price", "catalog.product-review", "checkout.basket-update", "checkout.order-placed",
			"payments.card-authorization", "payments.chargeback", "payments.refund-request",
		} {
			for _, kind := range []string{"events.v1", "events.v2", "events.v2.dlq"} {
				s.run("topic", "create", "com.example."+region+"."+subject+"."+kind, "--partitions", "3", "--replication-factor", "3")
			}
		}
	}
	for subject, rate := range map[string]string{"card-authorization": "40/s", "refund-request": "12/s"} {
		topic := "com.example.eu-west-1.payments." + subject + ".events.v2"
		s.run("client", "add", topic, "--writer", "--rate", rate, "--yes")
		s.run("client", "add", topic, "--group", subject+"-processor", "--rate", "30/s", "--yes")
	}

	const right = "\x1b[C"
	s.press(":topics"+enter, `Topics\[42\]`)
	s.press("v", `us-east-1`)
	s.hold(20 * time.Second)
	s.press("gj"+right+"Gk", `read by`)
	s.hold(time.Second)
	s.picture("tree")
}

func tailFailsOver(s *studio) {
	s.run("topic", "create", "visits", "--partitions", "3", "--replication-factor", "3")
	s.press(":tail visits"+enter, `starts a writer`)
	s.press("+y"+enter, `writer-1 writes`)
	s.hold(15 * time.Second)
	s.record("broker-dies", func() {
		s.caption.Store("A tail of a topic with three partitions")
		s.hold(2 * time.Second)
		s.caption.Store("K kills a leader, after a question with the cost")
		s.press("K", `\[ Cancel \]`)
		s.hold(3 * time.Second)
		s.caption.Store("The records stop, until a follower takes over")
		s.press("y"+enter, endedOutage)
		s.hold(1500 * time.Millisecond)
		s.picture("tail")
		s.hold(2 * time.Second)
		s.caption.Store("U restarts the broker")
		s.press("U", `joined the ISR`)
		s.hold(3 * time.Second)
	})
	s.press("3", `Topics\[`)
	s.run("client", "stop")
	s.run("topic", "delete", "visits", "--yes")
}

func brokerDies(s *studio) {
	s.press("K", `\[ Cancel \]`)
	s.hold(time.Second)
	s.picture("question")
	s.press("y"+enter, endedOutage)
	s.hold(3 * time.Second)
	s.picture("failover")
	s.hold(3 * time.Second)
	s.press("U", `all recovered at`)
	s.hold(4 * time.Second)
}

func followerFails(s *studio) {
	const right = "\x1b[C"
	s.press(right, `Topics > orders`)
	s.hold(time.Second)
	if strings.Contains(s.screen.String(), " leader]") { // the selection has stayed behind when the leader moved back
		s.press(right, `in sync\]`)
	}
	s.press("P", `as a follower of`)
	s.hold(time.Second)
	s.press("y", `\[ Pause \]`)
	s.press(enter, `as a follower.*: `+endedOutage)
	s.hold(1500 * time.Millisecond)
	s.picture("follower")
	s.press("U", `All replicas are in sync`)
	s.hold(2 * time.Second)
}

func twoBrokersDie(s *studio) {
	s.run("kill", "broker-2")
	s.press("1", endedOutage)
	s.hold(3 * time.Second)
	s.run("kill", "broker-3")
	s.hold(6 * time.Second)
	s.picture("second-fault")
	s.run("heal")
	s.await(`all recovered at`)
	s.press("W", `\[ Stop \]`)
	s.hold(time.Second)
	s.press(enter, `Result of the test clients`)
	s.picture("result")
	s.press(enter, `Failover`)
}

func tutorial(s *studio) {
	s.hold(3 * time.Second)
	s.press("B", `Which records`)
	s.press("N", `follows it`)
	s.press("N", `all writes to that partition`)
	s.hold(5 * time.Second)
	s.press("j", `> a pause`)
	s.picture("lesson")
	s.press(enter, `you predicted`)
	s.picture("answer")
	s.press("q", `tutorial: summary`)
	s.press(enter, `Leaders and ISR`)
}

// openedLate opens a console that has other folders, and so no recording, after a broker has died.
func openedLate(s *studio) {
	s.cluster = "late"
	defer s.removeCluster()
	s.run("up", "--mode", "kraft", "--brokers", "6", "--racks", "3")
	s.run("topic", "create", "orders", "--partitions", "24", "--replication-factor", "3")
	s.run("topic", "create", "audit", "--partitions", "6", "--replication-factor", "1")
	s.run("client", "add", "orders", "--writer", "--rate", "200/s", "--yes")
	s.run("client", "add", "orders", "--group", "billing", "--yes")
	s.hold(40 * time.Second)
	s.run("kill", "broker-6", "--yes")
	s.hold(100 * time.Second)

	address := regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(s.run("brokers"))
	s.openElsewhere("--bootstrap-server", address)
	s.await(`down since about`)
	s.hold(12 * time.Second)
	s.picture("late")
}
