package observe

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"kdrill/admin/zookeeper/watch"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/layout"
)

func (w *world) watchConfig(cfg kclient.Config) watch.Config {
	isSecond := w.zookeeper.isNamedByUser && !w.bare
	return watch.Config{Connect: cfg.ZooKeeper, Access: cfg.ZooKeeperAccess, Log: cfg.Log, SecondSource: isSecond, Brokers: cfg.Identity}
}

// applyWatch processes the content of a znode.
func (w *world) applyWatch(u watch.Update, at time.Time) {
	u = w.byOurClock(u, at)
	z := &w.zookeeper
	switch u := u.(type) {
	case watch.Online:
		z.online, z.synced, z.controller, z.registered, z.session = true, false, false, nil, u.Session
		z.ignored = ""
	case watch.Ignored:
		z.ignored = u.Why
		return
	case watch.Offline:
		z.online = false
		z.answeredBrokers = time.Time{}
	case watch.Synced:
		z.synced = true
		w.prune()
	case watch.Brokers:
		z.registered, z.membersChanged = map[int32]bool{}, u.Changed
		for _, id := range u.IDs {
			z.registered[id] = true
		}
		for id, b := range w.Brokers {
			if !z.registered[id] { // a new broker is added with the time of its registration, which follows
				w.setRegistered(b, false, at)
			}
		}
	case watch.Broker:
		w.applyRegistration(u)
	case watch.Controller:
		w.quorum.controller, w.quorum.controllerAt, z.controller = u.ID, u.At, true
		if u.ID >= 0 {
			w.quorum.controllerEpoch = z.controllerEpoch
		}
	case watch.ControllerEpoch: // shown together with the controller, which follows
		z.controllerEpoch = u.Epoch
	case watch.Topics:
		w.applyTopics(u)
	case watch.Deletions:
		w.applyDeletions(u)
	case watch.Assignment:
		w.applyAssignment(u)
	case watch.State:
		w.applyState(u)
		w.dateDeparturesBy(u)
	}
	if !w.TopicsAt.IsZero() || z.decides() { // before that, missing topics may just not have been read yet
		w.TopicsAt = at
	}
}

// skewed is the smallest difference between two clocks that is corrected. Smaller differences may be the delay of an
// event.
const skewed = 2 * time.Second

// byOurClock converts the time of a change to this computer's clock. A znode has the time of the server that wrote it.
// A change reported by a watch has just happened, so the smallest observed delay is the difference between the clocks.
func (w *world) byOurClock(u watch.Update, at time.Time) watch.Update {
	z := &w.zookeeper
	here := func(stamp time.Time, recent bool) time.Time {
		if stamp.IsZero() {
			return stamp
		}
		if late := at.Sub(stamp); late < min(0, z.behind) || recent && z.decides() && (!z.compared || late < z.behind) {
			z.compared, z.behind = true, late
		}
		if z.behind.Abs() < skewed {
			return stamp
		}
		return stamp.Add(z.behind)
	}
	switch u := u.(type) {
	case watch.Broker:
		u.At = here(u.At, false) // the data may have changed much later
		return u
	case watch.Controller:
		u.At = here(u.At, true)
		return u
	case watch.Assignment:
		u.At = here(u.At, false)
		return u
	case watch.State:
		u.At = here(u.At, true)
		return u
	}
	return u
}

// noticedWithin is the longest delay of a watch that is corrected. A larger one may be a difference between the clocks.
const noticedWithin = 250 * time.Millisecond

// dateDeparturesBy corrects departures that were noticed after a state that followed them. ZooKeeper keeps no time of a deletion, and
// the controller may act before our watch reports it.
func (w *world) dateDeparturesBy(u watch.State) {
	if u.Changed <= w.zookeeper.membersChanged {
		return
	}
	for _, b := range w.Brokers {
		if late := b.GoneAt.Sub(u.At); !b.Registered && !b.IsGoneAtBound && late > 0 && late <= noticedWithin {
			b.GoneAt = u.At
		}
	}
}

func (w *world) applyRegistration(u watch.Broker) {
	if !w.zookeeper.registered[u.ID] {
		return
	}
	b := w.Broker(u.ID)
	b.Epoch, b.SessionID, b.RegisteredAt = u.Epoch, u.Session, u.At
	w.setRegistered(b, true, u.At)
	if b.Host == "" { // metadata contains the listener that we use; the registration may name another one
		b.Host, b.Port = u.Registration.Host, u.Registration.Port
	}
	if u.Registration.Rack != "" {
		b.Rack = u.Registration.Rack
	}
}

func (w *world) applyTopics(u watch.Topics) {
	w.zookeeper.topics = make(map[string]bool, len(u.Names))
	for _, name := range u.Names {
		w.zookeeper.topics[name] = true
	}
	if w.zookeeper.decides() {
		w.prune()
	}
}

func (w *world) applyDeletions(u watch.Deletions) {
	w.zookeeper.marked = make(map[string]bool, len(u.Names))
	for _, name := range u.Names {
		w.zookeeper.marked[name] = true
	}
	if w.zookeeper.decides() {
		w.prune()
	}
}

// prune removes topics that do not exist in ZooKeeper.
func (w *world) prune() {
	z := &w.zookeeper
	if z.topics == nil {
		return
	}
	for name := range w.Topics {
		if !z.has(name) {
			w.forgetTopic(name)
		}
	}
	for name := range z.states {
		if !z.has(name) {
			delete(z.states, name)
		}
	}
	maps.DeleteFunc(z.moving, func(name string, _ layout.TopicAssignment) bool { return !z.topics[name] })
}

// noteMoves keeps the assignment of a topic while it names a move.
func (z *zookeeper) noteMoves(u watch.Assignment) {
	if len(u.Adding)+len(u.Removing) == 0 {
		delete(z.moving, u.Topic)
		return
	}
	if z.moving == nil {
		z.moving = map[string]layout.TopicAssignment{}
	}
	z.moving[u.Topic] = u.TopicAssignment
}

// replicasAfterMove returns the new replicas of a partition if a state ends its move, otherwise nil. The controller takes the old replicas
// out of the ISR before it writes the final assignment, and they would seem to be out of sync in between.
func (z *zookeeper) replicasAfterMove(u watch.State) []int32 {
	a := z.moving[u.Topic]
	removing := a.Removing[strconv.Itoa(int(u.Partition))]
	if len(removing) == 0 {
		return nil
	}
	target := slices.DeleteFunc(slices.Clone(a.Replicas(u.Partition)), func(id int32) bool { return slices.Contains(removing, id) })
	if !slices.Equal(slices.Sorted(slices.Values(target)), slices.Sorted(slices.Values(u.ISR))) {
		return nil
	}
	return target
}

func (w *world) applyAssignment(u watch.Assignment) {
	if !w.zookeeper.topics[u.Topic] {
		return
	}
	w.zookeeper.noteMoves(u)
	if !w.zookeeper.has(u.Topic) {
		w.forgetTopic(u.Topic)
		delete(w.zookeeper.states, u.Topic)
		return
	}
	internal := admin.IsInternalTopic(u.Topic)
	t, ok := w.Topics[u.Topic]
	if !ok || u.TopicID != "" && u.TopicID != t.ID || internal && !t.Internal || !t.CreatedAt.Equal(u.At) {
		t := w.Topic(u.Topic)
		if u.TopicID != "" {
			if t.ID != "" && t.ID != u.TopicID { // the topic was deleted and created again
				delete(w.zookeeper.states, u.Topic)
				t.Partitions = nil
				w.partitionHistory.Forget(u.Topic, w.TopicsAt)
			}
			t.ID = u.TopicID
		}
		t.CreatedAt, t.Internal = u.At, t.Internal || internal
	}
	for _, id := range u.IDs() {
		w.change(u.Topic, id, func(p *admin.Partition) { w.replicas(p, u.Replicas(id)) })
	}
}

func (w *world) applyState(u watch.State) {
	if !w.zookeeper.has(u.Topic) || u.Partition < 0 {
		return
	}
	known, ok := w.zookeeper.state(u.Topic, u.Partition)
	if ok && (u.Created < known.created || u.Created == known.created && u.Version < known.version) {
		return // this reading is older than the known state
	}
	list := w.zookeeper.states[u.Topic]
	for int32(len(list)) <= u.Partition {
		list = append(list, readState{})
	}
	list[u.Partition] = readState{created: u.Created, version: u.Version, leaderEpoch: u.LeaderEpoch, read: true}
	w.zookeeper.states[u.Topic] = list
	w.change(u.Topic, u.Partition, func(p *admin.Partition) {
		if target := w.zookeeper.replicasAfterMove(u); target != nil {
			w.replicas(p, target)
		}
		same := slices.Equal(p.ISR, u.ISR)
		if !same || p.Leader != u.Leader || p.LeaderEpoch != u.LeaderEpoch || p.ChangedAt.IsZero() {
			p.Leader, p.LeaderEpoch, p.ChangedAt = u.Leader, u.LeaderEpoch, u.At
		}
		if !same {
			p.ISR = w.interned(u.ISR)
		}
		p.ControllerEpoch, p.PartitionEpoch = u.ControllerEpoch, u.Version
	})
}
