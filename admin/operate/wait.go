package operate

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// ConfirmTimeout is how long a change by the controller may take to become visible, unless [kclient.Config] has another time.
const ConfirmTimeout = 10 * time.Second

func confirmTimeout(c *kclient.Client) time.Duration {
	return cmp.Or(c.Config().ConfirmTimeout, ConfirmTimeout)
}

// Unfinished is the error of a change that was accepted, but has left out a part of its subject, or is not confirmed yet.
type Unfinished string

func (e Unfinished) Error() string { return string(e) }

// requestTimeout is how long the brokers may take for a change, in ms.
const requestTimeout = 5000

// until requests metadata of the topics until holds accepts it. otherwise describes the missing condition for the
// error.
func until(ctx context.Context, c *kclient.Client, otherwise string, holds func(*kmsg.MetadataResponse) bool, topics ...string) error {
	return awaitMetadata(ctx, c, spreadTimeout, otherwise, holds, topics)
}

func idsOf(brokers []kmsg.MetadataResponseBroker) (ids []int32) {
	for _, b := range brokers {
		ids = append(ids, b.NodeID)
	}
	return ids
}

// condition reports whether metadata shows a change.
type condition = func(*kmsg.MetadataResponse) bool

// untilEverywhere is [until] for new partitions. It waits longer for a broker that lags, because that broker would deny them.
func untilEverywhere(ctx context.Context, c *kclient.Client, otherwise string, holds condition, topics ...string) error {
	return awaitMetadata(ctx, c, confirmTimeout(c), otherwise, holds, topics)
}

// awaitMetadata waits for the first broker that shows a change, and then at most maxLag for the others.
func awaitMetadata(ctx context.Context, c *kclient.Client, maxLag time.Duration, otherwise string, holds condition, topics []string) error {
	deadline, stop := security.WithTimeout(context.WithoutCancel(ctx), confirmTimeout(c))
	defer stop()
	// Within a long round trip, a change usually reaches all brokers, so that all can be asked for it at once.
	if c.IsDistant() && spread(ctx, c, maxLag, c.Members(), holds, topics, false) {
		return nil
	}
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	for began, attempt := time.Now(), 0; ; attempt++ {
		m, err := c.Metadata(ctx, topics...)
		if err == nil && !holds(m) && time.Since(began) > spreadTimeout && len(m.Brokers) > 0 { // this broker may lag
			m, err = askBriefly(ctx, c, m.Brokers[attempt%len(m.Brokers)].NodeID, topics)
		}
		if err == nil && holds(m) {
			spread(ctx, c, maxLag, idsOf(m.Brokers), holds, topics, true)
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline.Done():
			return Unfinished(otherwise)
		case <-again.C:
		}
	}
}

// spreadTimeout limits the wait for brokers that hang, and usually for those that lag. The change is made, so they are no error.
const spreadTimeout = time.Second

func askBriefly(ctx context.Context, c *kclient.Client, broker int32, topics []string) (*kmsg.MetadataResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, spreadTimeout)
	defer cancel()
	return c.MetadataOf(ctx, broker, topics...)
}

// spread waits until each broker that answers knows of a change, because the next command may ask any of them. It reports
// whether any broker does. Unless the change isShown already, it gives up if none of the first answers shows it.
func spread(
	ctx context.Context, c *kclient.Client, maxLag time.Duration, all []int32, holds condition, topics []string, isShown bool,
) bool {
	limited, cancel := context.WithTimeout(ctx, maxLag)
	defer cancel()
	var current []int32
	var mu sync.Mutex // also for holds, which is not safe for concurrent use
	lags := func(broker int32) bool {
		m, err := askBriefly(limited, c, broker, topics)
		if err != nil {
			return false
		}

		mu.Lock()
		defer mu.Unlock()
		if !holds(m) {
			return true
		}
		current = append(current, broker)
		return false
	}

	var firstAnswers background.Group
	lagsAtFirst := make([]chan bool, len(all))
	for i, broker := range all {
		lagsAtFirst[i] = make(chan bool, 1)
		firstAnswers.Go(func() {
			defer close(lagsAtFirst[i])
			lagsAtFirst[i] <- lags(broker)
		})
	}
	awaitFirstAnswers := sync.OnceFunc(firstAnswers.Wait)
	isWorthWaiting := func() bool {
		awaitFirstAnswers()
		mu.Lock()
		defer mu.Unlock()
		return len(current) > 0
	}
	var waiting background.Group
	for i, broker := range all {
		waiting.Go(func() {
			isLagging := <-lagsAtFirst[i]
			for isLagging && (isShown || isWorthWaiting()) && sleep.For(limited, 20*time.Millisecond) == nil {
				isLagging = lags(broker)
			}
		})
	}
	waiting.Wait()
	awaitFirstAnswers()

	// The client first asks the broker that has answered last, and that would be one that lags.
	if limited.Err() != nil && len(current) > 0 {
		_, _ = askBriefly(ctx, c, current[0], topics) // the change is confirmed in any case
	}
	return len(current) > 0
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
