package uitest

import (
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/tui/contract"
)

// Proxied is the healthy cluster with a proxy that no application has used yet.
func Proxied() contract.Data {
	d := Healthy()
	d.Status.Nodes = append(d.Status.Nodes, cluster.NodeStatus{Name: "proxy-1", Role: cluster.Proxying, ID: 1, State: cluster.Serving, PID: 41230, Address: "127.0.0.1:9040", Started: Now.Add(-time.Hour)})
	d.Apps = apps.View{Address: "127.0.0.1:9040", Report: apps.Report{At: Now, Since: Now.Add(-time.Hour)}}
	return d
}

// Applications is the cluster after the death of broker-2, with applications that use the proxy. One of them still waits.
func Applications() contract.Data {
	d := Failed()
	proxied := Proxied()
	d.Apps = proxied.Apps
	d.Status.Nodes = append(d.Status.Nodes, proxied.Status.Nodes[len(proxied.Status.Nodes)-1])
	at := func(before time.Duration) time.Time { return Now.Add(-before) }
	client := func(id, software, user string, connections int, seen time.Duration) apps.Client {
		return apps.Client{Identity: apps.Identity{Client: id, Software: software, User: user, Host: "127.0.0.1"}, Connections: connections, Since: at(time.Hour), Seen: at(seen)}
	}
	orders := &waits.Partition{Topic: "orders"}
	checkout := client("checkout-1", "librdkafka 2.12.0", "shop", 3, 0)
	checkout.Writes, checkout.Written, checkout.Errors = []string{"orders"}, 40_112, map[string]int{"NOT_LEADER_FOR_PARTITION": 14}
	checkout.WriteP99 = 12.4
	checkout.Stalls = []waits.Wait{{Does: "write", Partition: *orders, From: at(5 * time.Second), Seconds: 3.1, Steps: []waits.Step{
		{At: at(5 * time.Second), What: waits.LostConnection, Broker: 2}, {At: at(2000 * time.Millisecond), What: waits.AskedMetadata},
	}}}
	checkout.Steps = []waits.Step{
		{At: at(5 * time.Second), What: waits.LostConnection, Broker: 2},
		{At: at(4900 * time.Millisecond), What: waits.AskedMetadata},
		{At: at(4800 * time.Millisecond), What: waits.Refused, Does: "write", Partition: orders, Error: "NOT_LEADER_FOR_PARTITION"},
		{At: at(4700 * time.Millisecond), What: waits.Refused, Does: "write", Partition: orders, Error: "NOT_LEADER_FOR_PARTITION"},
		{At: at(2000 * time.Millisecond), What: waits.AskedMetadata},
	}
	billing := client("billing-7f9c", "apache-kafka-java 4.1.0", "billing", 4, 4*time.Second)
	billing.Process = apps.Process{Program: "java Billing", PID: 4711}
	billing.Groups, billing.Reads, billing.Read = []string{"billing"}, []string{"orders"}, 39_998
	billing.Waits = []waits.Wait{{Does: "read", Partition: *orders, From: at(4900 * time.Millisecond), Seconds: 4.9}}
	billing.Steps = []waits.Step{{At: at(4900 * time.Millisecond), What: waits.LostConnection, Broker: 2, Seconds: 0.4}}
	connect := client("connect-worker-3", "apache-kafka-java 3.9.1", "connect", 2, time.Second)
	connect.Groups, connect.Reads, connect.Read = []string{"connect-sink"}, []string{"invoices", "orders", "payments", "refunds", "shipments"}, 812_004
	import1 := client("import", "kgo v1.22.4", "", 0, 12*time.Minute)
	import1.Writes, import1.Written = []string{"payments"}, 5_000
	d.Apps.Direct = []apps.Process{{Program: "kcat", PID: 4720}}
	d.Apps.Clients = []apps.Client{checkout, connect, import1, billing}
	d.Apps.PerSecond = map[apps.Identity]float64{billing.Identity: 0, checkout.Identity: 530, connect.Identity: 90.4, import1.Identity: 0}
	return d
}
