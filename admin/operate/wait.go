package operate

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
)

// patience is how long a change by the controller may take to become visible.
const patience = 5 * time.Second

// requestTimeout is how long the brokers may take for a change, in ms.
const requestTimeout = 5000

// until requests metadata of the topics until holds accepts it. otherwise describes the missing condition for the
// error.
func until(ctx context.Context, c *kclient.Client, otherwise string, holds func(*kmsg.MetadataResponse) bool, topics ...string) error {
	deadline := time.NewTimer(patience)
	defer deadline.Stop()
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	// Brokers learn of a change one after the other. Two successes in a row show that most know it.
	for held := 0; held < 2; {
		if m, err := c.Metadata(ctx, topics...); err == nil && holds(m) {
			held++
		} else {
			held = 0
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline.C:
			return errors.New(otherwise)
		case <-again.C:
		}
	}
	return nil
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
