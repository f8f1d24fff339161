package reassign_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

// world is one run of the simulation. All random choices come from one source, and no two goroutines wake at the same virtual time, so a
// seed repeats its run.
type world struct {
	mu      sync.Mutex
	chance  *rand.Rand
	began   time.Time
	history []string
	faults  []string // the violated rules

	cluster          *model.Cluster
	former           *model.Cluster // before the last change, as a slow broker knows it
	formerAt         time.Time
	isLocal          bool // kdrill can stop and delete the brokers
	maxDelay         time.Duration
	controllerBackAt time.Time
	flakyUntil       time.Time
	staysDown        map[int32]bool
	hiddenConfigs    map[int32]string // a prefix of the configs that a broker does not report
	topics           int              // ever created

	wish       *wish
	operator   *computer
	colleague  *computer
	processes  []*process
	running    sync.WaitGroup
	requests   int
	pending    int // events
	atRequest  map[int][]func()
	beforeEach func() // request; may be nil
	beforeStop func() // of a broker that kdrill retires; may be nil

	moves       map[admin.TopicPartition]startedMove // the last one of each partition
	owners      map[string]string                    // of the entries of throttled lists
	throttleLog []throttleEdit
	succeededAt time.Time // when a reading last showed the wish as fulfilled
	advancedAt  time.Time // when any log last grew by a copy
	copied      int64
	disturbedAt time.Time // when the last event ended
	restartedAt time.Time // of any broker
	isDamaged   bool      // the operator's plan file
}

type startedMove struct {
	by     string
	at     time.Time
	number int
	of     *model.Partition // a topic may be created again

	lostAt time.Time // zero unless its incomplete replica was elected
	runner *process  // that has started it, or nil
}

type throttleEdit struct {
	by *process // nil for another tool
	at time.Time
}

func (w *world) log(format string, args ...any) {
	w.history = append(w.history, fmt.Sprintf("%8.3f ", time.Since(w.began).Seconds())+fmt.Sprintf(format, args...))
}

func (w *world) fail(format string, args ...any) {
	w.log("WRONG: "+format, args...)
	w.faults = append(w.faults, fmt.Sprintf(format, args...))
}

func (w *world) oneIn(n int) bool { return w.chance.IntN(n) == 0 }

func (w *world) between(low, high time.Duration) time.Duration {
	return low + time.Duration(w.chance.Int64N(int64(high-low)))
}

func pick[T any](w *world, all ...T) T { return all[w.chance.IntN(len(all))] }

func (w *world) isFlaky() bool { return time.Now().Before(w.flakyUntil) && w.oneIn(4) }

func (w *world) beforeRequest() {
	w.requests++
	if w.beforeEach != nil {
		w.beforeEach()
	}
	for _, event := range w.atRequest[w.requests] {
		event()
	}
}

func (w *world) beforeChange() {
	if time.Since(w.formerAt) > 700*time.Millisecond {
		w.former = w.cluster.Clone()
		w.formerAt = time.Now()
	}
}

// after runs a function later, with the lock.
func (w *world) after(delay time.Duration, run func()) {
	w.pending++
	delay += w.between(1, time.Millisecond)
	w.running.Go(func() {
		time.Sleep(delay)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.pending--
		run()
	})
}

func (w *world) tick() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.cluster.Reassignments()) > 0 {
		w.beforeChange()
	}
	w.cluster.Tick()
	w.checkLoss()
	var copied int64
	for _, p := range w.cluster.Partitions {
		for id, log := range p.Logs {
			copied += log.FutureSize
			if slices.Contains(p.Adding, id) && !slices.Contains(p.ISR, id) {
				copied += log.Size + 1
			}
		}
	}
	if copied != w.copied {
		w.copied = copied
		w.advancedAt = time.Now()
	}
}

func (w *world) reassign(by string, at admin.TopicPartition, replicas []int32) error {
	err := w.cluster.Reassign(at, replicas)
	if err == nil && replicas != nil {
		w.moves[at] = startedMove{by: by, at: time.Now(), number: w.moves[at].number + 1, of: w.cluster.Partition(at)}
		w.advancedAt = time.Now()
	}
	return err
}

func entries(t *model.Topic) (all []string) {
	for _, config := range []string{model.LeaderReplicas, model.FollowerReplicas} {
		for entry := range strings.FieldsFuncSeq(t.Configs[config], func(r rune) bool { return r == ',' }) {
			all = append(all, fmt.Sprint(t.ID, " ", config, " ", entry))
		}
	}
	return all
}

// setLists notes who has added each entry. Those that the writer has read before are not its own, even if they were removed meanwhile.
func (w *world) setLists(by string, t *model.Topic, configs reassign.Configs, read ...string) {
	before := append(entries(t), read...)
	setConfigs(t.Configs, configs)
	for _, entry := range entries(t) {
		if !slices.Contains(before, entry) {
			w.owners[entry] = by
		}
	}
}

// build chooses the cluster. Its last broker is often new and empty.
func (w *world) build() {
	c := &model.Cluster{Version: pick(w, model.ZooKeeper39, model.KRaft39, model.KRaft44), Session: pick(w, 3, 9, 18)}
	c.HidesRates = c.Version != model.KRaft44 && w.oneIn(4)
	w.cluster = c
	racks := pick(w, []string{""}, []string{""}, []string{"a", "b"}, []string{"a", "b", "c"}, []string{"a", "b", "c", ""})
	for i := range 3 + w.chance.IntN(4) {
		c.AddBroker(racks[i%len(racks)], w.newDirs()...)
	}
	for range 1 + w.chance.IntN(3) {
		w.addTopic(w.newTopicName(), 2+w.chance.IntN(6))
	}
	if w.oneIn(2) {
		c.AddBroker(pick(w, racks...), w.newDirs()...)
	}
	for _, b := range c.Brokers {
		for _, dir := range b.Dirs {
			dir.Disk.Total = max(dir.Disk.Total, c.Used(dir.Disk)*pick[int64](w, 14, 20, 30)/10)
		}
	}
	if w.oneIn(8) { // the throttle of an operator
		w.setLists("admin", pick(w, c.Topics...), reassign.Configs{model.LeaderReplicas: "*"})
		pick(w, c.Brokers...).Configs[model.LeaderRate] = "90000002"
	}
	if c.Version == model.KRaft44 && w.oneIn(8) {
		pick(w, c.Brokers...).Configs[reassign.CordonConfig] = "*"
	}
	w.isLocal = w.oneIn(2)
	w.maxDelay = pick(w, 2*time.Millisecond, 20*time.Millisecond, 200*time.Millisecond)
	w.log("Kafka %s, sessions of %d s, hidden rates %v: %s", c.Version, c.Session, c.HidesRates, w.describeCluster())
}

func (w *world) newDirs() (dirs []*model.Dir) {
	total := pick[int64](w, 60e6, 200e6, 2e9, 2e9, 2e9)
	disk := &model.Disk{Total: total}
	isShared := w.oneIn(3)
	for i := range pick(w, 1, 1, 2, 3) {
		if !isShared {
			disk = &model.Disk{Total: total}
		}
		dirs = append(dirs, &model.Dir{Path: fmt.Sprint("/d", i), Disk: disk})
	}
	return dirs
}

func (w *world) newTopicName() string { return fmt.Sprint("t", w.topics) }

func (w *world) addTopic(name string, partitions int) *model.Topic {
	w.topics++
	t := &model.Topic{Name: name, ID: fmt.Sprint("id", w.topics), MinISR: pick(w, 1, 2), AllowsUnclean: w.oneIn(6)}
	w.cluster.AddTopic(t)
	factor := pick(w, 1, 2, 2, 3)
	for range partitions {
		w.addPartition(t, factor)
	}
	if len(t.Partitions) == 0 {
		w.cluster.DeleteTopic(name)
	}
	return t
}

func (w *world) addPartition(t *model.Topic, factor int) {
	replicas := w.someBrokers(factor, func(b *model.Broker) bool { return b.Serves() && !b.IsCordoned() })
	if len(replicas) == 0 {
		return
	}
	p := w.cluster.AddPartition(t, replicas, pick[int64](w, 0, 1e6, 12e6, 12e6, 30e6))
	if w.oneIn(3) {
		p.Writes = 5e3
	}
}

// someBrokers returns up to n brokers in a random order.
func (w *world) someBrokers(n int, matches func(*model.Broker) bool) (ids []int32) {
	for _, i := range w.chance.Perm(len(w.cluster.Brokers)) {
		if b := w.cluster.Brokers[i]; len(ids) < n && matches(b) {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

func (w *world) somePartition() (*model.Topic, *model.Partition) {
	if len(w.cluster.Topics) == 0 {
		w.addTopic(w.newTopicName(), 1)
	}
	if len(w.cluster.Topics) == 0 {
		return nil, nil
	}
	t := pick(w, w.cluster.Topics...)
	return t, pick(w, t.Partitions...)
}

func (w *world) describeCluster() (text string) {
	for _, b := range w.cluster.Brokers {
		text += fmt.Sprintf("\n           broker-%d %q up=%v %v", b.ID, b.Rack, b.IsUp, shorten(b.Configs))
		for _, dir := range b.Dirs {
			text += fmt.Sprintf(" %s=%d/%d MB", dir.Path, w.cluster.Used(dir.Disk)/1e6, dir.Disk.Total/1e6)
		}
	}
	for _, t := range w.cluster.Topics {
		text += fmt.Sprintf("\n           %s min ISR %d %v", t.Name, t.MinISR, shorten(t.Configs))
		for _, p := range t.Partitions {
			text += fmt.Sprintf(" %v:%dMB", p.Replicas, p.End/1e6)
			if len(p.ISR) < len(p.Replicas) {
				text += fmt.Sprint(":ISR", p.ISR)
			}
		}
	}
	return text
}
