package server

import (
	"context"
	"time"

	"kdrill/internal/sleep"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/observer"
	"kdrill/node/kafka/record"
)

// beside returns what the broker in this process needs.
func (s *server) beside(dir *log.Dir) observer.Controller {
	return observer.Controller{
		ClusterID: s.settings.ClusterID, Dir: dir, Images: s.images, Ask: s.active.Ask,
		Active: func() bool { return s.quorum.Leader().ID == s.settings.NodeID },
	}
}

// publish passes on the committed state as soon as that is complete: a broker that began with an older one would bring
// replicas back into old roles.
func (s *server) publish(im *image.Image) {
	if s.complete(im) {
		s.images.Publish(s.withVersion(im))
	}
}

// complete reports whether an image has had all committed records since the start of this process.
func (s *server) complete(im *image.Image) bool {
	if s.caughtUp.Load() {
		return true
	}
	committed := s.quorum.HighWatermark()
	if committed < 0 || im.Offset+1 < committed {
		return false
	}
	s.caughtUp.Store(true)
	return true
}

// withVersion adds the level of kraft.version, which is in the quorum's own records. Clients see it like other features.
func (s *server) withVersion(im *image.Image) *image.Image {
	next, _ := im.Apply(&record.FeatureLevel{Name: "kraft.version", Level: s.quorum.Version()})
	return next
}

// runBroker runs the broker until stop or alive ends.
func (s *server) runBroker(stop, alive context.Context, run func(context.Context) error) error {
	until, cancel := context.WithCancel(stop)
	defer cancel()
	defer context.AfterFunc(alive, cancel)()
	if err := run(until); err != nil {
		return brokerError{err}
	}
	s.letOthersLeave(alive)
	return nil
}

// letOthersLeave waits for brokers that shut down at the same time, for example with the whole cluster: they need a
// majority of the controllers until their leaderships have moved.
func (s *server) letOthersLeave(ctx context.Context) {
	const most, pause, lastResponse = 3 * time.Second, 10 * time.Millisecond, 200 * time.Millisecond
	if !s.othersLeave() {
		return
	}
	for end := time.Now().Add(most); s.othersLeave() && time.Now().Before(end); {
		if sleep.For(ctx, pause) != nil {
			return
		}
	}
	_ = sleep.For(ctx, lastResponse) // the last broker is fenced before it gets the permission to end
}

func (s *server) othersLeave() bool {
	for _, b := range s.controller.Image().Brokers.All() {
		if b.InControlledShutdown && !b.Fenced {
			return true
		}
	}
	return false
}
