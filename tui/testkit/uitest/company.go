package uitest

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
)

// Names in the cluster of [Company].
const (
	CompanyTopic = "com.example.prod.eu-west-1.payments.refund-request.events.v2"
	CompanyGroup = "com.example.payments.refund-request-processor.eu-west-1"
	// StoppedSink is the group that has stopped while its topics are written.
	StoppedSink = "connect-datalake-s3-sink-eu-west-1"
)

var companyTeams = map[string][]string{
	"catalog":   {"product-availability", "product-price", "product-review"},
	"checkout":  {"basket-update", "order-cancelled", "order-placed"},
	"logistics": {"carrier-label", "return-parcel", "shipment-tracking"},
	"payments":  {"card-authorization", "chargeback", "refund-request"},
}

// Company is a cluster in KRaft mode with six brokers in three racks, 152 topics and 31 groups, named as companies and their tools
// name them. Eight topics have been written since a time, and their groups run. All others are idle.
func Company(since, at time.Time) *admin.Snapshot {
	s := &admin.Snapshot{
		At: at, TopicsAt: at, GroupsAt: at, Observed: since, ClusterID: "Qm9vdHN0cmFwLWNsdXN0ZX", Mode: admin.ModeKRaft, Controller: 101,
	}
	for id := int32(1); id <= 6; id++ {
		s.Brokers = append(s.Brokers, admin.Broker{
			ID: id, Host: fmt.Sprintf("kafka-%d.kafka-brokers.messaging.svc.cluster.local", id), Port: 9092, Rack: "abc"[(id-1)/2:][:1],
			Registered: true, Answered: at, LogBytes: 310 << 30, LogBytesAt: at, EndsAt: at, AllEndsAt: at,
			Dirs: []admin.LogDir{{Total: 1e12, Usable: 1e12 - 310<<30}},
		})
	}
	for id := int32(101); id <= 103; id++ {
		role := map[bool]string{true: "leader", false: "follower"}[id == s.Controller]
		address := fmt.Sprintf("controller-%d:9093", id)
		s.Coordinators = append(s.Coordinators, admin.Coordinator{ID: id, Address: address, Role: role, Answered: at})
	}

	for i, name := range companyTopics() {
		s.Topics = append(s.Topics, companyTopic(name, i, at.Sub(since)))
	}
	s.Groups = companyGroups(s)
	s.Judgement.At = at
	s.Judgement.Findings = []admin.Finding{{
		Kind: admin.Unconsumed, Subject: StoppedSink, Since: since.Add(-2 * time.Minute),
		Summary: "has not read " + CompanyTopic + " for 2 min", Advice: "Start its consumers again.",
	}}
	s.Count()
	return s
}

func companyTopics() []string {
	names := []string{"_schemas", "connect-configs", "connect-offsets", "logs"}
	for team, entities := range companyTeams {
		for _, entity := range entities {
			for _, region := range []string{"eu-west-1", "us-east-1"} {
				for _, kind := range []string{"events.v1", "events.v2", "events.v2.dlq", "events.v2.retry", "snapshot.v1"} {
					names = append(names, strings.Join([]string{"com.example.prod", region, team, entity, kind}, "."))
				}
			}
		}
		store := team + "-enrichment-app-KSTREAM-AGGREGATE-STATE-STORE-0000000003"
		names = append(names, store+"-changelog", store+"-repartition", "pg-main-01."+team+"_db.public.order_items",
			"datacenter-b.com.example.prod.eu-west-1."+team+"."+entities[0]+".events.v2")
	}
	names = append(names, "tmp.loadtest.0cb1e29c-658c-da14-95e6-0af593bd04cf", "tmp.loadtest.923a7369-94e3-bf91-1a61-dbe22e44158b")
	for _, event := range []string{"OrderPlaced", "OrderPlacedEnriched", "OrderAmended"} {
		name := "Northwind.OrderManagement.IntegrationEvents." + event + "Event_PROD"
		names = append(names, name, name+"_error")
	}
	for _, tenant := range []string{"7f150524", "8d116ece"} {
		prefix := "tenant_" + tenant + "-34b9-45df-9e77-69b10f4205b4_"
		names = append(names, prefix+"audit_log", prefix+"webhook_deliveries")
	}
	slices.Sort(names)
	return names
}

// companyRate returns the records per second of a topic.
func companyRate(name string) float64 {
	rest, isInEurope := strings.CutPrefix(name, "com.example.prod.eu-west-1.")
	parts := strings.Split(rest, ".")
	if !isInEurope || !strings.HasSuffix(name, ".events.v2") {
		return 0
	}
	return []float64{6, 0, float64(6 * len(parts[0]))}[slices.Index(companyTeams[parts[0]], parts[1])]
}

func companyTopic(name string, index int, age time.Duration) *admin.Topic {
	partitions := 1
	if strings.HasSuffix(name, ".events.v2") {
		partitions = 6
	}
	t := Topic(name, partitions, 3, false)
	t.PerSecond = companyRate(name)
	for i := range t.Partitions {
		p := &t.Partitions[i]
		p.Leader = int32((index+i)%6 + 1)
		p.Replicas = []int32{p.Leader, (p.Leader+1)%6 + 1, (p.Leader+3)%6 + 1}
		p.ISR = p.Replicas
		p.PerSecond = t.PerSecond / float64(partitions)
		p.End += int64(p.PerSecond * age.Seconds())
	}
	return t
}

func companyGroups(s *admin.Snapshot) (groups []admin.Group) {
	for _, t := range s.Topics {
		parts := strings.Split(t.Name, ".")
		if parts[0] == "com" && strings.HasSuffix(t.Name, ".events.v2") {
			id := "com.example." + parts[4] + "." + parts[5] + "-processor." + parts[3]
			groups = append(groups, companyGroup(s, id, t, t.PerSecond > 0))
		}
	}

	t, _ := s.Topic(CompanyTopic)
	throwaways := []string{"console-consumer-4711", "console-consumer-5024", "anonymous.79579f77-2c17-a15d", "anonymous.c59145a5-5afc-5439"}
	retired := []string{"Northwind.Billing.Consumers.InvoiceIssuedConsumer_PROD", "Northwind.Billing.Consumers.InvoiceVoidedConsumer_PROD"}
	for _, id := range slices.Concat(throwaways, retired) {
		groups = append(groups, companyGroup(s, id, t, false))
	}
	groups = append(groups, companyGroup(s, StoppedSink, t, false))
	slices.SortFunc(groups, func(a, b admin.Group) int { return strings.Compare(a.ID, b.ID) })
	return groups
}

func companyGroup(s *admin.Snapshot, id string, t *admin.Topic, isRunning bool) admin.Group {
	g := admin.Group{ID: id, Type: admin.Classic, State: "Empty", Coordinator: int32(crc32.ChecksumIEEE([]byte(id))%6 + 1), At: s.At}
	g.History.Since = s.Observed.Add(-time.Hour)
	for _, p := range t.Partitions {
		row := admin.GroupLag{Topic: t.Name, Partition: p.ID, End: p.End, Committed: p.End, Trend: admin.Trend{Over: time.Minute}}
		if p.PerSecond > 0 {
			row.Lag = int64(p.PerSecond * 120)
		}
		if isRunning {
			row.Member, row.Lag, row.PerSecond = fmt.Sprint("member-", p.ID%2), int64(p.PerSecond), p.PerSecond
		}
		row.Committed -= row.Lag
		g.Partitions = append(g.Partitions, row)
	}

	for i := int32(0); isRunning && i < 2; i++ {
		g.State, g.Protocol = "Stable", "range"
		g.Members = append(g.Members, admin.Member{
			ID: fmt.Sprint("member-", i), ClientID: strings.Split(id, ".")[3] + "-5c7b9d4f6-" + []string{"8hq2z", "tw7mn"}[i],
			Host: fmt.Sprintf("/10.42.7.%d", 11+i), Assigned: map[string][]int32{t.Name: {i, i + 2, i + 4}},
		})
	}
	g.Sum()
	return g
}

// WithDeadBroker lets a broker of a new snapshot stop answering. Once it is fenced, its partitions have other leaders.
func WithDeadBroker(s *admin.Snapshot, id int32, since time.Time, isFenced bool) {
	b := &s.Brokers[id-1]
	b.Error, b.Answered, b.History.FailingSince = "connection refused", since, since
	if !isFenced {
		return
	}

	b.Registered, b.GoneAt = false, since.Add(2*time.Second)
	for i, t := range s.Topics {
		s.Topics[i] = Topic(t.Name, 0, 0, false)
		s.Topics[i].PerSecond, s.Topics[i].Partitions = t.PerSecond, t.Partitions
		for p := range t.Partitions {
			without(&t.Partitions[p], id)
		}
	}
	for i := range s.Groups {
		if g := &s.Groups[i]; g.Coordinator == id {
			g.Coordinator = id%6 + 1
		}
	}
	s.Count()
}
