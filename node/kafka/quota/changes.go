package quota

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
)

// Changes counts the changes of topics in a request, and the time that the sender must pause for them.
type Changes struct {
	quotas       *Quotas
	user, client string
	strict       bool // the client understands THROTTLING_QUOTA_EXCEEDED

	mu   sync.Mutex // topics may be changed in parallel
	rest time.Duration
}

type changesKey struct{}

// strictFrom has the first versions whose clients know that a quota may refuse a change.
var strictFrom = map[kmsg.Key]int16{kmsg.CreateTopics: 6, kmsg.DeleteTopics: 5, kmsg.CreatePartitions: 3}

// CountChanges returns a context in which [Change] counts the changes of topics in a request.
func (q *Quotas) CountChanges(ctx context.Context, user, client string, req kmsg.Request) (context.Context, *Changes) {
	from, known := strictFrom[kmsg.Key(req.Key())]
	c := &Changes{quotas: q, user: user, client: client, strict: known && req.GetVersion() >= from}
	return context.WithValue(ctx, changesKey{}, c), c
}

// Change counts a change of a topic by a number of partitions. It returns an error if the quota refuses it.
func Change(ctx context.Context, partitions int) error {
	c, ok := ctx.Value(changesKey{}).(*Changes)
	if !ok {
		return nil
	}
	rest, taken := c.quotas.Mutate(c.user, c.client, partitions, c.strict, time.Now())
	c.mu.Lock()
	c.rest = max(c.rest, rest)
	c.mu.Unlock()
	if !taken {
		return refusal.New(kerr.ThrottlingQuotaExceeded, "changes of topics exceed the quota controller_mutation_rate: try again in %v", rest.Round(time.Millisecond))
	}
	return nil
}

// Rest returns how long the sender must pause.
func (c *Changes) Rest() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.rest
}
