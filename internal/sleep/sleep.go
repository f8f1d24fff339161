// Package sleep waits in a way that a context can end.
package sleep

import (
	"context"
	"time"
)

// For waits for a time. It returns the error of ctx if that ends first.
func For(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return nil
	}
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Every calls f after each interval, until ctx ends.
func Every(ctx context.Context, interval time.Duration, f func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			f()
		case <-ctx.Done():
			return
		}
	}
}

// InStep returns a pause of about an interval that ends at a whole second of the clock, or at a whole interval if that is shorter. Regular work then
// happens together, also in different processes. Waking up costs an idle console more than its work.
func InStep(interval time.Duration) time.Duration {
	now := time.Now()
	return now.Add(interval).Round(min(interval, time.Second)).Sub(now)
}

// UntilMultiple returns the time until the clock shows the next multiple of an interval. Unlike [InStep], it never exceeds the interval.
func UntilMultiple(interval time.Duration) time.Duration {
	now := time.Now()
	return now.Add(interval).Truncate(interval).Sub(now)
}
