package uitest

import (
	"fmt"
	"time"

	"kdrill/admin/inspect"
	"kdrill/admin/records"
)

func lastWrites() *inspect.List {
	list := &inspect.List{}
	for _, w := range []inspect.LastWrite{{Topic: "audit.log", At: time.Now().Add(-190 * time.Minute)}, {Topic: "ledger.entries", At: time.Now().Add(-970 * time.Hour)}, {Topic: "sessions.state"}} {
		list.Rows = append(list.Rows, inspect.Row{ID: w.Topic, Value: w})
	}
	return list
}

// Order is the result of a search for an order that passed through three topics.
func Order() records.Batch {
	b := records.Batch{Progress: records.Progress{Live: true, Begins: true, Searched: 90_000, Of: 90_000, Topics: 3, TopicsRead: 3}}
	for i, step := range [][2]string{{"orders", `{"amount":277.7,"customer":"c-215"}`}, {"payments", `{"status":"authorized"}`}, {"주문-내역", `{"status":"dispatched"}`}} {
		b.Records = append(b.Records, records.Record{
			Topic: step[0], Partition: 1, Offset: int64(4100 - 7*i), Time: Now.Add(time.Duration(i)*1100*time.Millisecond - time.Minute), TimeType: "CreateTime", ProducerID: -1,
			Key: []byte("ORD-10100"), Value: []byte(step[1]),
		})
	}
	return b
}

// Sample is a sample of orders in which one key has most records.
func Sample() records.Batch {
	b := records.Batch{Progress: records.Progress{Live: true, Topics: 1, TopicsRead: 1}}
	for i := range 200 {
		r := records.Record{Topic: "orders", Partition: 2, Offset: int64(i), Time: Now.Add(time.Duration(i-200) * time.Second), TimeType: "CreateTime", Key: []byte("bot-7"), Value: []byte("{}")}
		if i%4 == 0 {
			r.Partition, r.Key = int32(i%5%3), fmt.Append(nil, "c-", i%5)
		}
		b.Records = append(b.Records, r)
	}
	return b
}
