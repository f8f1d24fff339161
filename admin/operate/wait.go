package operate

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// patience is how long a change by the controller may take to become visible.
const patience = 5 * time.Second

// requestTimeout is how long the brokers may take for a change, in ms.
const requestTimeout = 5000

// until requests metadata of the topics until holds accepts it. otherwise describes the missing condition for the
// error.
func until(ctx context.Context, c *kclient.Client, otherwise string, holds func(*kmsg.MetadataResponse) bool, topics ...string) error {
	deadline, stop := security.WithTimeout(context.WithoutCancel(ctx), patience)
	defer stop()
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	for {
		if m, err := c.Metadata(ctx, topics...); err == nil && holds(m) {
			limited, cancel := context.WithTimeout(ctx, spreadTimeout)
			defer cancel()
			spread(limited, c, m.Brokers, holds, topics)
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline.Done():
			return errors.New(otherwise)
		case <-again.C:
		}
	}
}

// spreadTimeout limits the wait for brokers that lag or hang. The change is made, so they are no error.
const spreadTimeout = time.Second

// spread waits until each broker that answers knows of a change, because the next command may ask any of them.
func spread(ctx context.Context, c *kclient.Client, brokers []kmsg.MetadataResponseBroker, holds func(*kmsg.MetadataResponse) bool, topics []string) {
	var mu sync.Mutex // holds is not safe for concurrent use
	var waiting background.Group
	for _, b := range brokers {
		waiting.Go(func() {
			for {
				m, err := c.MetadataOf(ctx, b.NodeID, topics...)
				mu.Lock()
				done := err != nil || holds(m)
				mu.Unlock()
				if done || sleep.For(ctx, 20*time.Millisecond) != nil {
					return
				}
			}
		})
	}
	waiting.Wait()
}

// led returns the number of partitions with a leader.
func led(m *kmsg.MetadataResponse) (n int) {
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 && p.Leader >= 0 {
				n++
			}
		}
	}
	return n
}
