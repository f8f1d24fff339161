package proxy

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/wire"
)

// fault is an active fault.
type fault struct {
	apps.Injection
	over context.CancelFunc // ends everything that waits because of the fault
	ctx  context.Context
	free map[*client]time.Time // when a client with a limited rate may transfer again
	by   map[string]bool       // the applications that it has hit
	told map[*client]bool      // clients that know the new leaders
}

// moment is the time at which a fault acts on a request.
type moment int

const (
	onRequest moment = iota // before the broker gets it
	onData                  // while its records are transferred
	onRecords               // when a consumer gets records
)

func (f *fault) acts() moment {
	switch {
	case f.Rate > 0:
		return onData
	case f.Corrupt, f.UnknownSchema:
		return onRecords
	}
	return onRequest
}

// faults holds the active faults, oldest first.
type faults struct {
	mu       sync.Mutex
	all      []*fault
	recent   []*fault // also those that are over
	last     int
	failover time.Duration // default time until a dead broker is replaced
	some     atomic.Bool   // whether all has any. Most requests need not wait for mu then
}

// mostFaults limits the number of active faults.
const mostFaults = 100

// add activates a fault.
func (fs *faults) add(ctx context.Context, f apps.Injection) (apps.Injection, error) {
	if err := f.Check(); err != nil {
		return f, err
	}
	if f.Kills() && f.Failover == 0 {
		f.Failover = int(fs.failover.Milliseconds())
	}
	fs.mu.Lock()
	defer fs.mu.Unlock()
	if len(fs.all) == mostFaults { // those that have had all their requests make room
		fs.all = slices.DeleteFunc(fs.all, func(f *fault) bool { return f.ctx.Err() != nil || f.Times > 0 && f.Hits == f.Times })
	}
	if len(fs.all) == mostFaults {
		return f, fmt.Errorf("%d faults are active: heal them first", mostFaults)
	}
	fs.last++
	f.ID, f.Began, f.Hits = fs.last, time.Now(), 0
	started := &fault{Injection: f, by: map[string]bool{}}
	if started.ctx, started.over = context.WithCancel(ctx); f.For > 0 {
		started.ctx, started.over = context.WithTimeout(ctx, time.Duration(f.For)*time.Millisecond)
	}
	fs.all, fs.recent = append(fs.all, started), append(fs.recent[max(0, len(fs.recent)-mostFaults):], started)
	fs.some.Store(true)
	return f, nil
}

// heal ends all faults, and returns their number.
func (fs *faults) heal() int {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	active := 0
	for _, f := range fs.all {
		if f.ctx.Err() == nil {
			active++
		}
		f.over()
	}
	fs.all = nil
	fs.some.Store(false)
	return active
}

// active returns the active faults.
func (fs *faults) active() []apps.Injection {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.all = slices.DeleteFunc(fs.all, func(f *fault) bool { return f.ctx.Err() != nil })
	fs.some.Store(len(fs.all) > 0)
	all := []apps.Injection{}
	for _, f := range fs.all {
		all = append(all, f.Injection)
	}
	return all
}

// listRecent returns the latest faults, also those that are over.
func (fs *faults) listRecent() []apps.Injection {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	all := []apps.Injection{}
	for _, f := range fs.recent {
		all = append(all, f.Injection)
	}
	return all
}

// hitApplications returns the applications that each recent fault has hit.
func (fs *faults) hitApplications() map[int][]string {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	all := map[int][]string{}
	for _, f := range fs.recent {
		if f.Hits > 0 && len(f.by) > 0 {
			all[f.ID] = sorted(f.by)
		}
	}
	return all
}

// sender is the client of a request, with the broker that it is for.
type sender struct {
	apps.Identity
	memberOf func(group string) bool
	broker   int32 // unknownBroker at the entry
}

const unknownBroker = -1

// hit returns the fault for a request at a moment, or nil. topics returns the partitions in the request.
func (fs *faults) hit(now moment, h wire.Header, from sender, topics func() []waits.Partition) *fault {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	for _, f := range fs.all {
		switch {
		case f.acts() != now, f.ctx.Err() != nil, f.Times > 0 && f.Hits == f.Times:
		case !f.Affects(h.Key), f.Broker != nil && *f.Broker != from.broker:
		case !f.about(from):
		case f.Topic != "" && !slices.ContainsFunc(topics(), func(p waits.Partition) bool { return p.Topic == f.Topic }):
		case f.Share > 0 && rand.IntN(100) >= f.Share:
		default:
			f.Hits++
			if from.Application != "" {
				f.by[from.Application] = true
			}
			return f
		}
	}
	return nil
}

// about reports whether the fault is for a client.
func (f *fault) about(from sender) bool {
	return (f.Client == "" || f.Client == from.Client || f.Client == from.Application) && (f.Group == "" || from.memberOf(f.Group))
}

// replaced returns the brokers whose partitions have got other leaders, as far as a client can see. first is called for
// each fault that the client has not heard of yet.
func (fs *faults) replaced(from sender, who *client, first func(broker int32, at time.Time)) (gone []int32) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	for _, f := range fs.all {
		at := f.Began.Add(time.Duration(f.Failover) * time.Millisecond)
		if f.ctx.Err() != nil || !f.Kills() || time.Now().Before(at) || !f.about(from) {
			continue
		}
		gone = append(gone, *f.Broker)
		if !f.told[who] && who != nil {
			if f.told == nil {
				f.told = map[*client]bool{}
			}
			f.told[who] = true
			first(*f.Broker, at)
		}
	}
	return gone
}

// describe returns the current state of a fault.
func (fs *faults) describe(f *fault) apps.Injection {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	return f.Injection
}

// miss corrects the number of hits of a fault that had no effect on a request.
func (fs *faults) miss(f *fault) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	f.Hits--
}

// reserve returns how long a client must wait until it has transferred some bytes.
func (fs *faults) reserve(f *fault, who *client, size int) time.Duration {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	if f.free == nil {
		f.free = map[*client]time.Time{}
	}
	now := time.Now()
	if f.free[who].Before(now) {
		f.free[who] = now
	}
	f.free[who] = f.free[who].Add(time.Duration(float64(size) / float64(f.Rate) * float64(time.Second)))
	return f.free[who].Sub(now)
}
