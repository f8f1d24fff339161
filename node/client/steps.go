package client

import (
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
)

// steps observes a client's own connections, as the proxy does for applications.
type steps struct {
	mu  sync.Mutex
	all []waits.Step // the newest last
}

const (
	hungAfter = time.Second // the response time from which a request counts as hung
	mostSteps = 200
)

// OnBrokerE2E is called by franz-go for each answered or failed request.
func (s *steps) OnBrokerE2E(broker kgo.BrokerMetadata, key int16, e kgo.BrokerE2E) {
	step := waits.Step{At: time.Now(), What: waits.AskedMetadata}
	hasFetchFailed := key == kmsg.Fetch.Int16() && e.Err() != nil // a fetch that only waits for records is not late
	switch {
	case key == kmsg.Metadata.Int16() && e.Err() == nil:
	case (key == kmsg.Produce.Int16() || hasFetchFailed) && e.DurationE2E() > hungAfter:
		step.What, step.Broker, step.Seconds = waits.Unanswered, broker.NodeID, e.DurationE2E().Seconds()
	default:
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all[max(0, len(s.all)-mostSteps):], step)
}

func (s *steps) between(from, to time.Time) []waits.Step {
	s.mu.Lock()
	defer s.mu.Unlock()
	return waits.StepsBetween(s.all, from, to)
}

// drain returns the steps since its last call.
func (s *steps) drain() (all []waits.Step) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, s.all = s.all, nil
	return all
}
