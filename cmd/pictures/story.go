package main

import (
	"fmt"
	"regexp"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const enter = "\r"

func story(s *studio) {
	s.run("up")
	s.run("topic", "create", "orders", "--partitions", "6", "--replication-factor", "3", "--config", "min.insync.replicas=2")
	s.run("client", "start", "orders", "--rate", "200/s")
	s.openConsole()
	s.await(`healthy`)
	s.hold(20 * time.Second)
	s.record("broker-dies", func() { brokerDies(s) })
	s.press(":faults"+enter, `f1 .* killed`)
	s.press(enter, `Recovered after`)
	s.picture("fault")
	s.press("6", `Timeline\[`)
	s.picture("timeline")

	s.run("client", "stop")
	startShop(s, regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(s.run("proxy")))
	s.press("4", `billing .* keeps up`)
	s.press(":group billing"+enter, `orders`)
	s.hold(10 * time.Second)
	s.picture("group")
	s.press(":topic orders"+enter, `Topics > orders`)
	s.hold(2 * time.Second)
	s.picture("topic")
	s.press("t", `amount`)
	s.hold(2 * time.Second)
	s.picture("records")
	s.press("1", `Nodes`)
	s.hold(2 * time.Second)
	s.picture("overview")
	s.press("K", `\[ Cancel \]`)
	s.picture("question")
	s.press("\x1b", `K kill`)

	s.run("kill", "leader:orders/0")
	s.press("9", `shop`)
	s.hold(10 * time.Second)
	s.run("heal")
	s.await(`(?s)healthy.*recovered after`)
	s.picture("clients")
	s.press(enter, `Clients > `)
	s.picture("waits")
	s.press("8", `tutorial`)
	s.picture("drills")
}

func brokerDies(s *studio) {
	s.caption.Store("Three brokers and three ZooKeeper nodes, with a writer and a reader")
	s.hold(2 * time.Second)
	s.caption.Store("K kills a broker. The console first shows what that would affect")
	s.press("K", `\[ Cancel \]`)
	s.hold(3 * time.Second)
	s.press("y", `\[ Kill \]`)
	s.hold(time.Second)
	s.caption.Store("The header measures the failover, and how long clients cannot write")
	s.press(enter, `could not write for`)
	s.hold(3 * time.Second)
	s.caption.Store("R restarts the broker")
	s.press("R", `\[ Cancel \]`)
	s.hold(1500 * time.Millisecond)
	s.press("y", `\[ Start \]`)
	s.hold(500 * time.Millisecond)
	s.press(enter, `recovered after`)
	s.caption.Store("All replicas are in sync again")
	s.hold(4 * time.Second)
}

// startShop starts two applications: shop writes orders, and billing reads them.
func startShop(s *studio, bootstrap string) {
	shop, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ClientID("shop"), kgo.DefaultProduceTopic("orders"), kgo.WithContext(s.ctx))
	if err != nil {
		s.fail(err)
		return
	}
	billing, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ClientID("billing"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
		kgo.AutoCommitInterval(time.Second), kgo.WithContext(s.ctx))
	if err != nil {
		s.fail(err)
		return
	}
	go func() {
		items := []string{"tea", "coffee", "cocoa", "sugar", "honey"}
		for n := 1; s.ctx.Err() == nil; n++ {
			value := fmt.Sprintf(`{"order":%d,"item":%q,"amount":%d}`, n, items[n%len(items)], 100+n*37%900)
			shop.Produce(s.ctx, kgo.KeyStringRecord(fmt.Sprint("customer-", n*7%90), value), nil)
			s.hold(20 * time.Millisecond)
		}
	}()
	go func() {
		for s.ctx.Err() == nil {
			billing.PollFetches(s.ctx)
		}
	}()
}
