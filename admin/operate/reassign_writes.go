package operate

import (
	"context"
	"maps"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

const writesWindow = 2 * time.Second

// measureWrites compares the sizes of partitions with those in a snapshot. It leaves out a partition that has shrunk, or whose leader
// does not answer.
func measureWrites(ctx context.Context, c *kclient.Client, s *admin.Snapshot) map[admin.TopicPartition]float64 {
	writes := map[admin.TopicPartition]float64{}
	var mu sync.Mutex
	var asking background.Group
	for _, b := range s.Brokers {
		if !s.Serves(b.ID) || b.LogBytesAt.IsZero() {
			continue
		}
		asking.Go(func() {
			led := measureLeader(ctx, c, s, &b)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(writes, led)
		})
	}
	asking.Wait()
	return writes
}

func measureLeader(ctx context.Context, c *kclient.Client, s *admin.Snapshot, b *admin.Broker) map[admin.TopicPartition]float64 {
	if sleep.For(ctx, time.Until(b.LogBytesAt.Add(writesWindow))) != nil {
		return nil
	}
	dirs, err := kclient.ReadLogDirs(ctx, c.To(c.Addr(b.ID)), nil)
	if err != nil {
		return nil
	}
	elapsed := time.Since(b.LogBytesAt)
	writes := map[admin.TopicPartition]float64{}
	for at, size := range dirs.Sizes {
		p, exists := s.Partition(at)
		if exists && p.Leader == b.ID && p.Size >= 0 && size >= p.Size {
			writes[at] = float64(size-p.Size) / elapsed.Seconds()
		}
	}
	return writes
}
