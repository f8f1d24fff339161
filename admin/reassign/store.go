package reassign

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/gofrs/flock"

	"kdrill/internal/atomicfile"
	"kdrill/internal/sleep"
)

// PlanState is the state of a plan of moves.
type PlanState string

// The states of a plan.
const (
	PlanRunning     PlanState = "running"
	PlanPaused      PlanState = "paused"      // no batch begins
	PlanInterrupted PlanState = "interrupted" // no process runs it; its file still says running
	PlanSent        PlanState = "sent"        // all moves began at once, and no process waits for them
	PlanCancelled   PlanState = "cancelled"
	PlanDone        PlanState = "done"
)

// IsOpen reports whether kdrill still has work to do for a plan.
func (s PlanState) IsOpen() bool { return s == PlanRunning || s == PlanPaused || s == PlanInterrupted }

// storedPlan is the last plan of a cluster. It does not record which moves have ended: the cluster shows that, also after a crash.
// Other processes steer a run by changing its state and its limits.
type storedPlan struct {
	fileHead
	Title     string         `json:"title"`
	Command   string         `json:"command"` // without its limits
	Began     time.Time      `json:"began"`
	State     PlanState      `json:"state"`
	Throttle  int64          `json:"throttle,omitempty"`
	DiskLimit int            `json:"disk_limit,omitempty"`
	Hold      string         `json:"hold,omitempty"`    // why the plan does not advance, or how another tool has cancelled it
	Notice    string         `json:"notice,omitempty"`  // lost records, or the latest change of the throttle by another tool
	Excused   []int32        `json:"excused,omitempty"` // brokers that were down or out of sync when the user accepted the plan
	Retires   []int32        `json:"retires,omitempty"`
	Brokers   []BrokerPlan   `json:"brokers"`
	Moves     []Reassignment `json:"moves"`

	Goal           goal `json:"goal,omitzero"`
	MovesPerBroker int  `json:"moves_per_broker,omitempty"`
	IsVerified     bool `json:"verified,omitempty"` // the moves of a sent plan were seen to have arrived
}

// planStore is the file of a [storedPlan]. The process that runs the plan locks a file beside it, and the system ends that lock with
// the process.
type planStore struct {
	storedPlan // without moves if there is none

	key     clusterKey
	path    string       // empty if the user has no writable folder; the plan is then only in memory
	version fs.FileInfo  // of the file that was read
	claimed *flock.Flock // the lock, while this store runs the plan
	isOwn   bool
	damage  error // why a cancellation does without the file
}

var errPlanRuns = errors.New("another kdrill is running a plan on this cluster: " +
	"kdrill topic move --status shows it, and --cancel cancels it")

var errNoPlan = errors.New("this computer has no plan for this cluster: kdrill topic move --list shows what the brokers move")

func plansFolder(folder string) string { return filepath.Join(folder, "plans") }

// MayHaveOpenPlan reports whether a cluster or a clone of it has an unfinished plan in an [Executor.Folder]. It sends no request.
func MayHaveOpenPlan(folder, clusterID string) bool {
	if folder == "" {
		return false
	}
	for _, path := range (clusterKey{id: clusterID}).candidates(plansFolder(folder)) {
		var plan struct{ State PlanState }
		if readClusterFile(path, &plan) == nil && plan.State.IsOpen() {
			return true
		}
	}
	return false
}

// HasOpenPlan reports whether the cluster is known to have an unfinished plan.
func (e Executor) HasOpenPlan(ctx context.Context) bool {
	s, err := e.openPlanStore(ctx)
	return err == nil && s.State.IsOpen()
}

// openPlanStore returns an error without a store only if the cluster does not answer.
func (e Executor) openPlanStore(ctx context.Context) (*planStore, error) {
	key, err := e.readClusterKey(ctx)
	if err != nil {
		return nil, err
	}
	s := &planStore{key: key}
	if e.Folder != "" {
		s.path = key.pathIn(plansFolder(e.Folder))
	}
	return s, s.reload()
}

// reload reads the file if it was replaced.
func (s *planStore) reload() error {
	now, err := os.Stat(s.path)
	if err != nil {
		return nil // there is no plan, or the next change writes it again
	}
	if s.version != nil && os.SameFile(now, s.version) && now.ModTime().Equal(s.version.ModTime()) {
		return nil
	}
	var plan storedPlan
	if err := errors.Join(readClusterFile(s.path, &plan, planMigrations...), plan.check()); err != nil {
		return fmt.Errorf("%s: %w; delete the file to forget the last plan", s.path, err)
	}
	s.storedPlan = plan
	s.version = now
	return nil
}

func (p *storedPlan) check() error {
	for _, m := range p.Moves {
		if len(m.From) == 0 || len(m.To) == 0 {
			return fmt.Errorf("%s has no replicas", m.TopicPartition)
		}
	}
	return nil
}

// update changes the newest version of the plan.
func (s *planStore) update(change func(*storedPlan)) error {
	if s.path == "" {
		change(&s.storedPlan)
		return nil
	}
	unlock, err := atomicfile.LockFolder(filepath.Dir(s.path))
	if err != nil {
		return err
	}
	defer unlock()
	s.version = nil
	if err := s.reload(); err != nil {
		return err
	}
	change(&s.storedPlan)
	s.version = nil
	s.fileHead = s.key.head()
	data, err := json.Marshal(s.storedPlan)
	if err != nil {
		return err
	}
	return atomicfile.Write(s.path, data, 0o600, true)
}

// addAddresses notes the brokers that have joined, so that other commands still find the file if only these run.
func (s *planStore) addAddresses(brokers map[int32]string) error {
	all := slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(s.key.addresses), maps.Values(brokers)))))
	if len(all) == len(s.key.addresses) {
		return nil
	}
	s.key.addresses = all
	return s.update(func(*storedPlan) {})
}

// claim makes this the only store that runs the plan, until [planStore.release].
func (s *planStore) claim() error {
	err := s.withLock(os.O_CREATE, func(lock *flock.Flock) { s.claimed = lock })
	if errors.Is(err, errPlanRuns) {
		return err
	}
	if err != nil {
		s.path = ""
	}
	s.isOwn = true
	return nil
}

func (s *planStore) release() {
	if s.claimed != nil {
		_ = s.claimed.Unlock() // the end of the process does it, too
	}
	s.isOwn = false
}

// hasRunner reports whether a process runs the plan.
func (s *planStore) hasRunner() bool {
	if s.isOwn || !s.State.IsOpen() {
		return s.isOwn
	}
	return s.isLocked()
}

func (s *planStore) isLocked() bool {
	return errors.Is(s.withLock(0, func(lock *flock.Flock) { _ = lock.Unlock() }), errPlanRuns)
}

// awaitRelease gives the runner of a cancelled plan time to end, so that the next command can start another plan.
func (s *planStore) awaitRelease(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, 3*gracePeriod)
	defer cancel()
	for s.isLocked() {
		if sleep.For(limited, 50*time.Millisecond) != nil {
			return
		}
	}
}

// withLock passes the locked file to use. It locks the folder meanwhile, so that a mere test of the lock cannot make a claim fail.
func (s *planStore) withLock(flags int, use func(*flock.Flock)) error {
	if s.path == "" {
		return fs.ErrNotExist
	}
	unlock, err := atomicfile.LockFolder(filepath.Dir(s.path))
	if err != nil {
		return err
	}
	defer unlock()
	lock := flock.New(s.path+".lock", flock.SetFlag(os.O_RDWR|flags))
	if isFree, err := lock.TryLock(); !isFree {
		return cmp.Or(err, errPlanRuns)
	}
	use(lock)
	return nil
}

// requireUnfinished returns an error if there is no plan to continue.
func (p *storedPlan) requireUnfinished() error {
	switch {
	case len(p.Moves) == 0:
		return errNoPlan
	case p.State.IsOpen() || p.State == PlanSent || p.isCancelledByOthers():
		return nil
	}
	return fmt.Errorf("the last plan (%s) is %s: kdrill topic move --status shows it", p.Title, p.State)
}

// isCancelledByOthers reports whether the plan has ended because another tool has cancelled its moves. Only --continue repeats them.
func (p *storedPlan) isCancelledByOthers() bool { return p.State == PlanCancelled && p.Hold != "" }

func (s *planStore) setState(state PlanState) error {
	return s.update(func(p *storedPlan) {
		p.State = state
		p.Hold = ""
	})
}

// racks returns the rack of each broker at the time of the preview.
func (p *storedPlan) racks() map[int32]string {
	racks := map[int32]string{}
	for _, b := range p.Brokers {
		racks[b.ID] = b.Rack
	}
	return racks
}
