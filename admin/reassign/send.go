package reassign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// This file has all requests that change replicas. Their callers have just asked [Guard].

const (
	// maxPerRequest keeps a request far below the 10,000 records that a KRaft controller accepts in one step (MAX_RECORDS_PER_USER_OP).
	maxPerRequest = 1000
	// gracePeriod is how long an interrupted command still waits for answers.
	gracePeriod = 5 * time.Second
	// settleTimeout is how long the brokers may take to report a change of the controller.
	settleTimeout = 10 * time.Second
)

// withGrace returns a context that ends a few seconds after ctx. A change that was sent then still gets its answer, so its result is known.
func withGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	return background.WithGrace(ctx, gracePeriod)
}

// whileFresh returns a context that ends when a reading is too old to justify a change. A client repeats its request while the
// controller is replaced, and a broker can leave the ISR meanwhile. On a slow link, sending takes about as long as reading.
func (s State) whileFresh(ctx context.Context) (context.Context, context.CancelFunc) {
	const minFreshness = 6 * time.Second
	return context.WithTimeout(ctx, max(minFreshness, 2*time.Since(s.readAt)))
}

// sendStarts returns an error that names the first refused move, and whether any move may have begun.
func (e Executor) sendStarts(ctx context.Context, all []Reassignment) (mayHaveBegun bool, err error) {
	dirs := dirRequests{}
	targets := map[admin.TopicPartition][]int32{}
	for _, r := range all {
		for _, d := range r.Dirs {
			dirs.add(d.Broker, r.TopicPartition, d.To)
			mayHaveBegun = mayHaveBegun || d.From != ""
		}
		if r.changesList() {
			targets[r.TopicPartition] = r.To
		}
	}
	if err := e.sendDirs(ctx, dirs); err != nil {
		return mayHaveBegun, err
	}
	refused, err := e.sendReplicas(ctx, targets)
	accepted := len(targets) - len(refused)
	if err != nil || len(refused) == 0 {
		return true, err
	}
	err = firstRefusal(refused)
	if accepted > 0 {
		err = fmt.Errorf("%w (%s accepted)", err, human.Plural(accepted, "other partition"))
	}
	return mayHaveBegun || accepted > 0, err
}

// sendCancellations ignores the moves that have ended meanwhile.
func (e Executor) sendCancellations(ctx context.Context, all []Ongoing) error {
	dirs := dirRequests{}
	cancelled := map[admin.TopicPartition][]int32{}
	for _, o := range all {
		for _, d := range o.Dirs {
			if !slices.Contains(o.Adding, d.Broker) {
				dirs.add(d.Broker, o.TopicPartition, d.From)
			}
		}
		if o.ChangesBrokers() {
			cancelled[o.TopicPartition] = nil
		}
	}
	refused, err := e.sendReplicas(ctx, cancelled)
	maps.DeleteFunc(refused, func(_ admin.TopicPartition, err error) bool { return errors.Is(err, kerr.NoReassignmentInProgress) })
	if err == nil && len(refused) > 0 {
		err = firstRefusal(refused)
	}
	return errors.Join(err, e.sendDirs(ctx, dirs))
}

func firstRefusal(refused map[admin.TopicPartition]error) error {
	at := sortedPartitions(refused)[0]
	return fmt.Errorf("%s: %w", at, refused[at])
}

func (e Executor) sendReplicas(ctx context.Context, all map[admin.TopicPartition][]int32) (map[admin.TopicPartition]error, error) {
	refused := map[admin.TopicPartition]error{}
	for partitions := range slices.Chunk(sortedPartitions(all), maxPerRequest) {
		some := map[admin.TopicPartition][]int32{}
		for _, at := range partitions {
			some[at] = all[at]
		}
		answer, err := e.Cluster.Reassign(ctx, some)
		maps.Copy(refused, answer)
		if err != nil {
			return refused, err
		}
	}
	return refused, nil
}

// dirRequests has directories by broker and partition.
type dirRequests map[int32]map[admin.TopicPartition]string

func (all dirRequests) add(broker int32, at admin.TopicPartition, dir string) {
	if all[broker] == nil {
		all[broker] = map[admin.TopicPartition]string{}
	}
	all[broker][at] = dir
}

// sendDirs asks every broker, and returns the first failure.
func (e Executor) sendDirs(ctx context.Context, all dirRequests) (first error) {
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if err := e.Cluster.AlterDirs(ctx, id, all[id]); err != nil && first == nil {
			first = fmt.Errorf("change log directories of %s: %w", admin.NodeName(id), err)
		}
	}
	return first
}

// Reorder gives partitions the same replicas in another order.
func (e Executor) Reorder(ctx context.Context, all []Reassignment) error {
	s := State{readAt: time.Now()}
	var err error
	if s.Ongoing, err = e.listReassignments(ctx); err != nil {
		return err
	}
	if s.Snapshot, err = e.Cluster.Snapshot(ctx, newestMetadata); err != nil {
		return err
	}
	outcome := Guard(s, Change{Start: all, Assumed: planner.Shared})
	if len(outcome.Harms) > 0 {
		return outcome.Harms[0].Err
	}
	_, err = e.sendStarts(ctx, outcome.Start)
	return err
}
