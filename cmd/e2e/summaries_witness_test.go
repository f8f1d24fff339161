package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/cluster"
)

const (
	// writePause keeps the witness from filling two cores under the race detector. Otherwise the start of a broker stalls all writes.
	writePause = 70 * time.Millisecond
	// witnessPause is the step in which the delays of the computer are measured.
	witnessPause = 20 * time.Millisecond
	// witnessDial is short, because TCP repeats an attempt to connect to a hanging host only after a second.
	witnessDial = 200 * time.Millisecond
	shortestGap = 200 * time.Millisecond
)

// witness keeps writing to every partition on every broker, and notes when a write with acks=all succeeded. It uses no metadata.
type witness struct {
	cancel  context.CancelFunc
	writing sync.WaitGroup

	mu      sync.Mutex
	written map[string][]time.Time
	delays  []gap // in which the computer did not let the witness or a broker run
}

func startWitness(t *testing.T, clusterDir string, brokers []string) *witness {
	ctx, cancel := context.WithCancel(t.Context())
	w := &witness{cancel: cancel, written: map[string][]time.Time{}}
	for topic := range stateTopics {
		for partition := range int32(statePartitions) {
			for _, address := range brokers {
				client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.MaxVersions(kversion.V2_8_0()), kgo.DialTimeout(witnessDial))
				if err != nil {
					t.Fatal(err)
				}
				w.writing.Go(func() { w.keepWriting(ctx, client, topic, partition) })
			}
		}
	}
	w.writing.Go(func() { w.noteDelays(ctx) })
	w.writing.Go(func() { w.noteDelaysOfBrokers(ctx, clusterDir) })
	t.Cleanup(w.stop)
	return w
}

func (w *witness) stop() {
	w.cancel()
	w.writing.Wait()
}

// keepWriting leaves a partition to the broker that has just accepted a write.
func (w *witness) keepWriting(ctx context.Context, client *kgo.Client, topic string, partition int32) {
	defer client.Close()
	name := fmt.Sprintf("%s/%d", topic, partition)
	ticks := time.NewTicker(writePause)
	defer ticks.Stop()
	for leads := false; ctx.Err() == nil; <-ticks.C {
		if !leads && time.Since(w.lastWrite(name)) < shortestGap/2 {
			continue
		}
		attempt, cancel := context.WithTimeout(ctx, usableWithin) // a waiting write succeeds with the repair
		_, leads = writeRecord(attempt, client.SeedBrokers()[0], topic, partition, []byte(name))
		cancel()
		if leads {
			w.mu.Lock()
			w.written[name] = append(w.written[name], time.Now())
			w.mu.Unlock()
		}
	}
}

func (w *witness) lastWrite(partition string) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if all := w.written[partition]; len(all) > 0 {
		return all[len(all)-1]
	}
	return time.Time{}
}

// failing counts the partitions without a write since a time.
func (w *witness) failing(since time.Time) (n int) {
	for _, name := range statePartitionNames() {
		if w.lastWrite(name).Before(since) {
			n++
		}
	}
	return n
}

func (w *witness) noteDelays(ctx context.Context) {
	ticks := time.NewTicker(witnessPause)
	defer ticks.Stop()
	for last := time.Now(); ctx.Err() == nil; last = time.Now() {
		<-ticks.C
		if late := (gap{last.Add(witnessPause), time.Now()}); late.length() > witnessPause {
			w.mu.Lock()
			w.delays = append(w.delays, late)
			w.mu.Unlock()
		}
	}
}

// noteDelaysOfBrokers notes the longest wait of one thread for a processor in each half second.
func (w *witness) noteDelaysOfBrokers(ctx context.Context, clusterDir string) {
	const window = time.Second / 2
	ticks := time.NewTicker(window)
	defer ticks.Stop()
	for before := map[string]time.Duration{}; ctx.Err() == nil; <-ticks.C {
		waits := waitsOfWritingThreads(clusterDir)
		var longest time.Duration
		for thread, waited := range before {
			longest = max(longest, waits[thread]-waited)
		}
		before = waits
		w.mu.Lock()
		w.delays = append(w.delays, gap{time.Now().Add(-min(longest, window)), time.Now()})
		w.mu.Unlock()
	}
}

// waitsOfWritingThreads returns how long the threads that handle and replicate writes in Apache's brokers have waited for a processor.
// Embedded nodes have no such threads, and only Linux reports the time.
func waitsOfWritingThreads(clusterDir string) map[string]time.Duration {
	waits := map[string]time.Duration{}
	for _, process := range cluster.Processes(clusterDir) {
		if !strings.HasPrefix(process.Name, "broker-") {
			continue
		}
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", process.PID))
		for _, thread := range threads {
			name, _ := os.ReadFile(thread + "/comm") // it may have ended
			if !strings.HasPrefix(string(name), "data-plane") && !strings.HasPrefix(string(name), "ReplicaFetcher") {
				continue
			}
			text, _ := os.ReadFile(thread + "/schedstat")
			var ran, waited time.Duration
			if _, err := fmt.Sscan(string(text), &ran, &waited); err == nil {
				waits[thread] = waited
			}
		}
	}
	return waits
}

// tolerance returns half a second, and the longest delay of the computer since a time for each end of an outage.
func (w *witness) tolerance(since time.Time) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	var longest time.Duration
	for _, d := range w.delays {
		if d.to.After(since) {
			longest = max(longest, d.length())
		}
	}
	return time.Second/2 + 2*longest
}

type gap struct{ from, to time.Time }

func (g gap) length() time.Duration { return g.to.Sub(g.from) }

func (g gap) String() string {
	return g.from.Format("04:05.0+") + g.length().Round(10*time.Millisecond).String()
}

// gaps returns the times without writes to each partition, as far as they lie between two times.
func (w *witness) gaps(from, to time.Time) map[string][]gap {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[string][]gap{}
	for _, name := range statePartitionNames() {
		last := from
		for _, at := range append(slices.Clone(w.written[name]), to) {
			if at.After(to) {
				at = to
			}
			if at.Sub(last) > shortestGap {
				all[name] = append(all[name], gap{last, at})
			}
			if at.After(last) {
				last = at
			}
		}
	}
	return all
}

// withGapOf counts the partitions with a gap of at least some length.
func withGapOf(least time.Duration, all map[string][]gap) (n int) {
	for _, name := range statePartitionNames() {
		if least <= shortestGap || slices.ContainsFunc(all[name], func(g gap) bool { return g.length() >= least }) {
			n++
		}
	}
	return n
}

// hasWaitOf reports whether the whole length of some gap lies in a range. A part of a longer gap does not count.
func hasWaitOf(least, most time.Duration, all map[string][]gap) bool {
	for _, gaps := range all {
		if slices.ContainsFunc(gaps, func(g gap) bool { return least <= g.length() && g.length() <= most }) {
			return true
		}
	}
	return least <= shortestGap
}

func statePartitionNames() (names []string) {
	for topic := range stateTopics {
		for partition := range statePartitions {
			names = append(names, fmt.Sprintf("%s/%d", topic, partition))
		}
	}
	return names
}
