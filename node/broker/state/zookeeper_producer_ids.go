package state

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
)

// ProducerIDBlock is the number of producer ids that a broker reserves at once.
const ProducerIDBlock = 1000

// TakeProducerIDs reserves the next [ProducerIDBlock] ids for a broker and returns the first one.
func (z ZooKeeper) TakeProducerIDs(ctx context.Context, broker int32) (start int64, err error) {
	for {
		start, err = z.tryProducerIDs(ctx, broker)
		if errors.Is(err, zk.ErrBadVersion) { // another broker has reserved it
			continue
		}
		if err != nil {
			return 0, fmt.Errorf("take producer ids: %w", err)
		}
		return start, nil
	}
}

func (z ZooKeeper) tryProducerIDs(ctx context.Context, broker int32) (start int64, err error) {
	data, stat, err := z.Session.Get(ctx, layout.ProducerIDBlock)
	if err != nil {
		return 0, err
	}
	if len(data) > 0 {
		last, err := layout.Decode[layout.ProducerIDs](layout.ProducerIDBlock, data)
		if err != nil {
			return 0, err
		}
		end, err := strconv.ParseInt(last.End, 10, 64)
		if err != nil || end > 1<<63-2-ProducerIDBlock {
			return 0, fmt.Errorf("znode %s: block_end %q", layout.ProducerIDBlock, last.End)
		}
		start = end + 1
	}
	block := layout.ProducerIDs{
		Version: 1, Broker: broker,
		Start: strconv.FormatInt(start, 10), End: strconv.FormatInt(start+ProducerIDBlock-1, 10),
	}
	// if the answer is lost, the block stays unused: ids may have gaps
	return start, z.Session.Set(ctx, layout.ProducerIDBlock, layout.Encode(block), stat.Version)
}
