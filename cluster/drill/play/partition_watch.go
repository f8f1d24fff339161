package play

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

const (
	localPause    = 200 * time.Millisecond // between two readings
	attachedPause = 2 * time.Second
	readTimeout   = 10 * time.Second
	pollInterval  = 25 * time.Millisecond
)

// failoverTimeout returns the longest ordinary failover. With Kafka's defaults, six sessions also cover the removal of a follower that
// is cut off, which takes up to 45 s.
func failoverTimeout(status cluster.Status) time.Duration {
	const apacheSession = 18 * time.Second
	return max(15*time.Second, 6*cmp.Or(cluster.SessionOf(status.Nodes), apacheSession))
}

// partitionWatch reads the states of all partitions while a case runs.
type partitionWatch struct {
	cluster *control.Client
	last    *admin.Snapshot // the last answer of the brokers
	first   *admin.Snapshot
	cancel  context.CancelFunc
	reading background.Tasks

	minISR        observe.LeaderMinISR
	rereadsMinISR bool // the brokers differ, or a step may make them differ
	recallsMinISR bool // the cluster is local, and no step changes the value
	isStrict      bool // the cluster is the copy of one that is [admin.Snapshot.Strict]

	mu       sync.Mutex // guards the rest
	judge    *limitJudge
	readAt   time.Time // when the last recorded reading began
	isSubtle bool      // a node runs with a fault, whose effect may come late
}

func watchPartitions(ctx context.Context, c *control.Client, planned script.Case, original *copied) (*partitionWatch, error) {
	status, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	w := &partitionWatch{cluster: c, judge: newLimitJudge(cmp.Or(planned.FailoverTimeout, failoverTimeout(status))), rereadsMinISR: true}
	w.isStrict = original != nil && original.Original.IsStrict
	if w.last, err = w.readWithMinISR(ctx, status); err != nil {
		return nil, fmt.Errorf("read the partitions: %w", err)
	}
	w.first = w.last
	w.judge.expectOut(w.first)
	mayChange := slices.ContainsFunc(planned.Steps, mayChangeMinISR)
	w.rereadsMinISR = w.minISR.Differs() || mayChange
	w.recallsMinISR = status.Attached == nil && !mayChange
	pause := localPause
	if status.Attached != nil {
		pause = attachedPause
	}
	ctx, w.cancel = context.WithCancel(ctx)
	w.reading.Go(func() {
		for ctx.Err() == nil {
			began := time.Now()
			w.read(ctx, began)
			_ = sleep.For(ctx, max(pause, min(time.Since(began), attachedPause))) // the loop checks ctx
		}
	})
	return w, nil
}

func mayChangeMinISR(s script.Step) bool {
	return s.Operation.Runs("broker alter") || s.Operation.Runs("topic alter") || slices.Contains(s.Change.Names(), "min.insync.replicas")
}

// withLastMinISR fills in the values that a reading lacks. Brokers cannot report them while ZooKeeper restarts, and before Kafka 3.7, even
// the state of a partition with all its replicas depends on them.
func withLastMinISR(s, last *admin.Snapshot) *admin.Snapshot {
	if !slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return t.MinISR == 0 }) {
		return s
	}
	return s.WithTopics(func(t *admin.Topic) {
		if before, exists := last.Topic(t.Name); exists && t.MinISR == 0 && before.ID == t.ID {
			t.MinISR = before.MinISR
		}
	})
}

func readPartitions(ctx context.Context, status cluster.Status) (*admin.Snapshot, error) {
	return new(partitionWatch).readWithMinISR(ctx, status)
}

// readWithMinISR returns the partitions with the min.insync.replicas that decides their writes.
func (w *partitionWatch) readWithMinISR(ctx context.Context, status cluster.Status) (*admin.Snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	client, err := kclient.Dial(ctx, fault.Observed(status))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	s, err := observe.Once(ctx, client, interests.Interest{EachBroker: len(status.Links) > 0})
	if err != nil {
		return nil, err
	}
	if w.rereadsMinISR {
		w.minISR.Read(ctx, client, s)
	}
	if w.recallsMinISR {
		s = withLastMinISR(s, w.last)
	}
	if w.isStrict {
		s = s.WithTopics(func(t *admin.Topic) { t.Strict = true })
	}
	return withoutIdleFollowers(ctx, client, w.minISR.Apply(s)), nil
}

// read discards a reading during which a node stopped or started, because it would mix two states of the cluster.
func (w *partitionWatch) read(ctx context.Context, began time.Time) {
	status, err := w.cluster.Status(ctx)
	missing := fault.Missing(&status)
	s := w.last.Without(missing...)
	if err == nil && !areAllDown(s.Brokers, missing) {
		if s, err = w.readWithMinISR(ctx, status); err == nil && len(s.Topics) > 0 { // a broker that starts knows no topics yet
			w.last = s
		}
	}
	if err != nil || len(s.Topics) == 0 {
		s = &admin.Snapshot{Topics: w.last.Topics, Hidden: w.last.Hidden, Problem: "the partitions could not be read"}
	}
	after, _ := w.cluster.Status(ctx) // the next reading records a lasting failure
	if ctx.Err() != nil || !slices.Equal(missing, fault.Missing(&after)) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readAt = began
	w.isSubtle = slices.ContainsFunc(status.Nodes, cluster.NodeStatus.IsImpaired)
	w.judge.hasSlowed = w.judge.hasSlowed || w.isSubtle
	w.judge.add(s, missing, began)
}

func areAllDown(brokers []admin.Broker, missing []admin.Missing) bool {
	return len(brokers) > 0 && !slices.ContainsFunc(brokers, func(b admin.Broker) bool {
		return !slices.ContainsFunc(missing, func(m admin.Missing) bool { return m.ID == b.ID && !m.KeepsRoles() })
	})
}

// settle waits for a new reading in which each partition works or has its verdict. A nil watch returns at once.
func (w *partitionWatch) settle(ctx context.Context, lastFault time.Time, exceptPassing bool) error {
	for began := time.Now(); w != nil && !w.isSettled(began, lastFault, exceptPassing); {
		if sleep.For(ctx, pollInterval) != nil {
			return interrupted{}
		}
	}
	return nil
}

func (w *partitionWatch) isSettled(began, lastFault time.Time, exceptPassing bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(began) > 3*(w.judge.timeout+readTimeout) {
		w.judge.unseen = "the states of the partitions kept changing"
		return true
	}
	mayWorsen := w.isSubtle && !exceptPassing && w.readAt.Sub(lastFault) < w.judge.timeout
	return w.readAt.After(began) && !mayWorsen && w.judge.isSettled(exceptPassing)
}

// stop returns the result, or nil for a nil watch.
func (w *partitionWatch) stop() *Partitions {
	if w == nil {
		return nil
	}
	w.cancel()
	w.reading.Wait()
	return w.judge.result()
}
