package check

import (
	"fmt"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/internal/human"
	"kdrill/node/proxy"
)

// traps are set by the steps of a case, and spring when the tap sees the right request.
type traps struct {
	writeGate, commitGate chan struct{} // closed when the requests may pass; nil if none are held
	heldRecords           int64
	heldWrite             waits.Partition // the first one to the phase's output
	heldRequest           *proxy.Request  // of that write, until the broker has answered
	commitIsHeld          bool
	sawWrite              bool

	audit          auditState
	auditedOffsets offsets
	auditedRequest *proxy.Request

	overtakeUntil time.Time
	refusal       refusal
	retries       *retryTrap     // nil unless a write is to be refused for good
	unhitFaults   map[int]string // the texts of the steps, by the ids of their faults
	disturbed     bool           // there was a fault, so the program's times are not its own
}

func newTraps() *traps { return &traps{unhitFaults: map[int]string{}} }

// auditState is the state of the examination of commits.
type auditState int

const (
	auditOff       auditState = iota
	auditArmed                // the next commit freezes the program
	auditFrozen               // the broker has not confirmed the commit yet
	auditConfirmed            // the output can be compared with the commit
)

// hold closes a gate unless it is closed.
func (t *traps) hold(gate *chan struct{}) {
	t.disturbed = true
	if *gate == nil {
		*gate = make(chan struct{})
	}
}

func (t *traps) countHeldRecords() int64 {
	if t.writeGate == nil {
		return 0
	}
	return t.heldRecords
}

// describeHeldWrites returns a clause on the writes that are held, empty if there are none.
func (t *traps) describeHeldWrites() string {
	if t.countHeldRecords() == 0 {
		return ""
	}
	return fmt.Sprintf(", while its writes of at least %s had not reached the broker", human.Plural(int(t.heldRecords), "record"))
}

// release takes the mutex. It lets held requests pass, and a frozen program continue. The requests of a process that has ended are dropped.
func (s *state) release() {
	s.Lock()
	defer s.Unlock()
	for _, gate := range []*chan struct{}{&s.traps.writeGate, &s.traps.commitGate} {
		if *gate != nil {
			close(*gate)
			*gate = nil
		}
	}
	s.traps.retries = nil
	s.traps.audit = auditOff
	s.traps.auditedRequest = nil
	s.traps.overtakeUntil = time.Time{}
	s.thaw()
}

// thaw lets a frozen program continue.
func (s *state) thaw() {
	for _, in := range s.instances {
		if in.process != nil {
			in.process.thaw()
		}
	}
}
