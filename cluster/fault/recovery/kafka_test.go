package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/testkit/three"
)

// The timeouts and delays of the model.
const (
	tick          = 100 * time.Millisecond
	brokerSession = 2 * time.Second
	memberSession = 6 * time.Second
	replicaLag    = 4 * time.Second        // until a leader drops a follower
	startTime     = time.Second            // until a new process serves
	catchUpTime   = 500 * time.Millisecond // until a follower joins the ISR
	voteTime      = 500 * time.Millisecond // until the quorum has a new leader
)

// kafka is a model of three brokers and three ZooKeeper nodes. Partition n of orders is led by broker n+1, and min ISR is 2.
type kafka struct {
	now    time.Time
	status cluster.Status
	state  admin.Snapshot
	seen   *admin.Snapshot // the last reading

	// options has the words with which a story has changed the model, such as "busy", or "stuck broker-2".
	options map[string]bool
	since   map[any]time.Time // see [kafka.lasts]
}

func newKafka(at time.Time) kafka {
	k := kafka{now: at, options: map[string]bool{}, since: map[any]time.Time{}}
	k.status, k.state = three.Cluster(at)
	k.state.Watching = true
	return k
}

// lasts reports whether a condition has held for some time. It must be asked in each tick.
func (k *kafka) lasts(key any, holds bool, d time.Duration) bool {
	if !holds {
		delete(k.since, key)
		return false
	}
	k.since[key] = cmp.Or(k.since[key], k.now)
	return k.now.Sub(k.since[key]) >= d
}

func (k *kafka) node(name string) *cluster.NodeStatus {
	return &k.status.Nodes[slices.IndexFunc(k.status.Nodes, func(n cluster.NodeStatus) bool { return n.Name == name })]
}

func (k *kafka) enter(n *cluster.NodeStatus, state cluster.State) { n.State, n.Since = state, k.now }

func (k *kafka) runs(broker int32) bool {
	state := k.node(admin.NodeName(broker)).State
	return state == cluster.Serving || state == cluster.Stopping
}

func (k *kafka) isCut(a, b string) bool {
	return slices.ContainsFunc(k.status.Links, func(l cluster.Link) bool { return l.From == a && l.To == b || l.From == b && l.To == a })
}

func (k *kafka) hasQuorum() bool { return slices.ContainsFunc(k.state.Coordinators, isLeader) }

func isLeader(m admin.Coordinator) bool { return m.Role == "leader" }

func (k *kafka) isMember(broker int32) bool {
	return broker > 0 && k.state.Brokers[broker-1].Registered && k.node(admin.NodeName(broker)).State != cluster.Stopping
}

func (k *kafka) fetches(p *admin.Partition, follower int32) bool {
	name := admin.NodeName(follower)
	isPaused := k.node(name).PausesFollower(nameOf(p)) || k.options["stuck "+name]
	return k.runs(follower) && (follower == p.Leader || !isPaused && !k.isCut(name, admin.NodeName(p.Leader)))
}

func nameOf(p *admin.Partition) string {
	return admin.TopicPartition{Topic: "orders", Partition: p.ID}.String()
}

// react lets the cluster do the work of one tick.
func (k *kafka) react() {
	k.vote()
	for i := range k.state.Brokers {
		k.keepSession(&k.state.Brokers[i])
	}
	if !k.isMember(k.state.Controller) && k.hasQuorum() {
		k.state.Controller = k.state.Controller%3 + 1
	}
	k.state.Comparisons = nil
	for i := range k.state.Topics[0].Partitions {
		p := &k.state.Topics[0].Partitions[i]
		if k.hasQuorum() {
			k.elect(p)
			k.replicate(p)
		}
		k.write(p)
	}
	if len(k.state.Groups) > 0 {
		k.consume(&k.state.Groups[0])
	}
}

func (k *kafka) vote() {
	var serving []*admin.Coordinator
	for i := range k.state.Coordinators {
		m, n := &k.state.Coordinators[i], &k.status.Nodes[2*i+1]
		if n.State == cluster.Starting && k.now.Sub(n.Since) >= startTime {
			k.enter(n, cluster.Serving)
		}
		if n.State == cluster.Serving {
			serving, m.Role, m.Error, m.Answered = append(serving, m), cmp.Or(m.Role, "follower"), "", k.now
		} else {
			m.Role, m.Error = "", "did not answer"
		}
	}
	if len(serving) == 1 {
		serving[0].Role, serving[0].Error = "", "is not serving"
	}
	if k.lasts("vote", len(serving) > 1 && !k.hasQuorum(), voteTime) {
		serving[0].Role = "leader"
	}
}

func (k *kafka) keepSession(b *admin.Broker) {
	n := k.node(admin.NodeName(b.ID))
	isApart := k.isCut(n.Name, "coordinator-1") && k.isCut(n.Name, "coordinator-2")
	hasExpired := k.lasts(n.Name, (!k.runs(b.ID) || isApart) && k.hasQuorum(), brokerSession)
	isReady := k.runs(b.ID) && !isApart || n.State == cluster.Starting && k.now.Sub(n.Since) >= startTime
	switch mayJoin := k.lasts(b, isReady && !b.Registered && k.hasQuorum(), tick); {
	case b.Registered && (hasExpired || n.State == cluster.Stopped && k.hasQuorum()):
		b.Registered, b.GoneAt = false, k.now
	case mayJoin:
		b.Registered, b.RegisteredAt, b.Epoch = true, k.now, b.Epoch+100
		if n.State == cluster.Starting {
			k.enter(n, cluster.Serving)
		}
	}
	n.AwaitsSession = n.State == cluster.Starting && b.Registered

	switch {
	case k.runs(b.ID) && !k.options["silent "+n.Name]:
		b.Error, b.Answered, b.AllEndsAt, b.History = "", k.now, k.now, admin.BrokerHistory{}
	case n.State != cluster.Paused && !k.runs(b.ID):
		b.Error, b.History = "refuses connections", admin.BrokerHistory{FailingSince: b.Answered}
	case k.now.Sub(b.Answered) > time.Second: // the deadline of a poll
		b.Error, b.History = "did not answer", admin.BrokerHistory{FailingSince: b.Answered, AcceptsConnections: true}
	}
}

func (k *kafka) elect(p *admin.Partition) {
	candidates := p.ISR
	if k.options["unclean"] && p.Offline() {
		candidates = p.Replicas
	}
	switch i := slices.IndexFunc(candidates, k.isMember); {
	case k.isMember(p.Leader):
	case i >= 0:
		p.Leader, p.LeaderEpoch, p.ChangedAt = candidates[i], p.LeaderEpoch+1, k.now
	case !p.Offline():
		p.Leader, p.ISR, p.LeaderEpoch, p.ChangedAt = -1, []int32{p.Leader}, p.LeaderEpoch+1, k.now
	}
}

func (k *kafka) replicate(p *admin.Partition) {
	if p.Offline() {
		return
	}
	isr := slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool {
		isLagging := k.lasts([3]int32{p.ID, id, 0}, k.options["busy"] && !k.fetches(p, id), replicaLag)
		hasCaughtUp := k.lasts([3]int32{p.ID, id, 1}, k.isMember(id) && k.fetches(p, id) && k.runs(p.Leader), catchUpTime)
		stays := slices.Contains(p.ISR, id) && k.isMember(id) && (!isLagging || !k.runs(p.Leader))
		return id != p.Leader && !stays && !hasCaughtUp
	})
	if !slices.Equal(isr, p.ISR) {
		p.ISR, p.ChangedAt = isr, k.now
	}
}

// write adds a record if the cluster is busy. It compares the replicas while a running follower does not fetch.
func (k *kafka) write(p *admin.Partition) {
	if p.Offline() || !k.runs(p.Leader) {
		return
	}
	isBlocked := slices.ContainsFunc(p.ISR, func(id int32) bool { return !k.fetches(p, id) })
	c := admin.ReplicaComparison{TopicPartition: admin.TopicPartition{Topic: "orders", Partition: p.ID}, At: k.now, Leader: p.Leader}
	p.PerSecond, c.LeaderEnd = 0, p.End
	if k.options["busy"] {
		p.PerSecond, c.LeaderEnd = 10, p.End+5
	}
	if k.options["busy"] && !isBlocked && len(p.ISR) >= k.state.Topics[0].MinISR && !k.options["hanging "+nameOf(p)] {
		p.End++
	}

	for _, id := range p.Replicas {
		if behind := [3]int32{p.ID, id, 2}; k.lasts(behind, k.runs(id) && !k.fetches(p, id), 0) {
			f := admin.FollowerEnd{Broker: id, End: p.End, WasInISR: true}
			if k.options["busy"] {
				f.BehindSince = k.since[behind]
			}
			c.Followers = append(c.Followers, f)
		}
	}
	if len(c.Followers) > 0 {
		k.state.Comparisons = append(k.state.Comparisons, c)
	}
}

// addGroup adds the group billing, whose coordinator is broker-3. Its first member reads two partitions.
func (k *kafka) addGroup(members []string) {
	g := admin.Group{ID: "billing", State: "Stable", Coordinator: 3, Partitions: []admin.GroupLag{{Topic: "orders"}}}
	for i, name := range members {
		assigned := map[string][]int32{"orders": [][]int32{{0, 1}, {2}}[i]}
		g.Members = append(g.Members, admin.Member{ID: name, ClientID: name, Assigned: assigned})
		n := cluster.NodeStatus{Name: name, Role: cluster.Measuring, State: cluster.Serving, Group: g.ID, Session: memberSession}
		k.status.Nodes = append(k.status.Nodes, n)
	}
	k.state.Groups = []admin.Group{g}
}

// consume drops silent members, lets running ones join, and commits the end of orders/0 twice a second.
func (k *kafka) consume(g *admin.Group) {
	if !k.isMember(g.Coordinator) && !k.options["one offsets replica"] {
		g.Coordinator = max(k.state.Topics[0].Partitions[2].Leader, 1)
	}
	if g.Error = "did not answer"; !k.runs(g.Coordinator) {
		return
	}

	g.Error, g.At, g.PerSecond, k.state.GroupsAt = "", k.now, k.state.Topics[0].Partitions[0].PerSecond, k.now
	for _, n := range k.status.Nodes[6:] {
		i := slices.IndexFunc(g.Members, func(m admin.Member) bool { return m.ClientID == n.Name })
		switch hasExpired := k.lasts(n.Name, n.State != cluster.Serving, memberSession); {
		case i >= 0 && hasExpired:
			g.Members, g.State = slices.Delete(slices.Clone(g.Members), i, i+1), "PreparingRebalance"
		case i < 0 && n.State == cluster.Serving:
			g.Members = append(slices.Clip(g.Members), admin.Member{ID: n.Name + "-again", ClientID: n.Name})
			g.State = "PreparingRebalance"
		}
	}
	switch {
	case len(g.Members) == 0:
		g.State = "Empty"
	case k.lasts(g.ID, g.State != "Stable", voteTime):
		g.State = "Stable"
	case g.State == "Stable" && k.now.UnixMilli()%500 == 0 && !k.options["hanging billing"]:
		g.Partitions = []admin.GroupLag{{Topic: "orders", Committed: k.state.Topics[0].Partitions[0].End}}
	}
}

// moveLeader is an election by the user. The new leader begins the lag timeout of its followers again.
func (k *kafka) moveLeader(p *admin.Partition, leader int32) {
	p.Leader, p.LeaderEpoch, p.ChangedAt = leader, p.LeaderEpoch+1, k.now
	for _, id := range p.Replicas {
		delete(k.since, [3]int32{p.ID, id, 0})
	}
}

// offsets returns the topic of the groups. Its partition is like orders/2, or has its only replica on broker-3.
func (k *kafka) offsets() *admin.Topic {
	p := k.state.Topics[0].Partitions[2]
	if k.options["one offsets replica"] {
		p = admin.Partition{Leader: 3, Replicas: []int32{3}, ISR: []int32{3}}
	}
	if p.ID = 0; !k.isMember(p.Leader) {
		p.Leader = -1
	}
	return &admin.Topic{Name: admin.OffsetsTopic, Internal: true, MinISR: 1, Partitions: []admin.Partition{p}}
}

// snapshot returns a copy of the state. Without a watch, a change has the time of its reading, or none.
func (k *kafka) snapshot(at time.Time) *admin.Snapshot {
	s, orders := k.state, *k.state.Topics[0]
	orders.Partitions = slices.Clone(orders.Partitions)
	s.At, s.TopicsAt, s.Topics = at, at, []*admin.Topic{&orders}
	s.Brokers, s.Coordinators, s.Groups = slices.Clone(s.Brokers), slices.Clone(s.Coordinators), slices.Clone(s.Groups)
	for i := 0; !s.Watching && i < len(s.Brokers); i++ {
		b, polled := &s.Brokers[i], k.seen.Brokers[i]
		orders.Partitions[i].ChangedAt, b.GoneAt, b.RegisteredAt = time.Time{}, polled.GoneAt, polled.RegisteredAt
		if b.Registered != polled.Registered {
			b.GoneAt, b.RegisteredAt = at, at
		}
	}
	if k.options["dated by polls"] {
		dateByPoll(&s)
	}
	if k.options["resigned leader"] {
		orders.Partitions[0].DisownedUntil, s.Observed = orders.Partitions[0].LeaderEpoch+1, start
	}
	if k.options["unknown min ISR"] {
		orders.MinISR = 0
	}
	if k.options["offsets"] {
		s.Topics = []*admin.Topic{k.offsets(), &orders}
	}
	for i := 0; k.options["failing probes"] && i < 2; i++ {
		s.Coordinators[i].Role, s.Coordinators[i].Error = "", "did not answer"
	}
	s.MajorityProven = k.options["proven majority"]
	return &s
}

// dateByPoll gives the partitions the time at which a poll has missed a broker, as the observer does. A snapshot follows its poll.
func dateByPoll(s *admin.Snapshot) {
	s.At = s.At.Add(20 * time.Millisecond)
	for _, b := range s.Brokers {
		for n := 0; !b.Registered && n < len(s.Topics[0].Partitions); n++ {
			s.Topics[0].Partitions[n].ChangedAt = b.GoneAt
		}
	}
}

// changesBetween returns the events that an observer derives from two snapshots.
func changesBetween(before, after *admin.Snapshot) (all []admin.Event) {
	add := func(at time.Time, e admin.Event) {
		e.At = cmp.Or(at, after.At)
		all = append(all, e)
	}
	for i, b := range after.Brokers[:3] {
		if was := before.Brokers[i]; was.Registered && !b.Registered {
			add(b.GoneAt, admin.Event{Subject: admin.NodeName(b.ID), Detail: admin.Noted{Kind: admin.KindSession}})
		} else if b.Registered && b.Epoch != was.Epoch {
			add(b.RegisteredAt, admin.Event{Subject: admin.NodeName(b.ID), Detail: admin.Noted{Kind: admin.KindJoined}})
		}
	}
	for i, p := range after.Topics[len(after.Topics)-1].Partitions {
		was := before.Topics[len(before.Topics)-1].Partitions[i].Leader
		e := admin.Event{Subject: nameOf(&p), Detail: admin.LeaderChanged{From: was, To: p.Leader}}
		if p.Leader != was {
			add(p.ChangedAt, e)
		}
	}
	return all
}
