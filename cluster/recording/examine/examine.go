// Package examine reads a cluster once, with findings that need a history.
//
// The history is the latest moment of the recording, or the reading that the last command has stored. [Cluster.Read] continues it,
// after an observation if the caller asks for one. Processes share only the files of the readings.
package examine

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cluster"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
	"kdrill/internal/route"
)

// Cluster is a cluster to examine.
type Cluster struct {
	Client   *kclient.Client
	Recorded *admin.Snapshot // the latest moment of its recording, or nil
	IsLocal  bool            // a local cluster is always recorded

	// Name, Login and Route select the stored reading. Name is for brokers without a cluster id. Login must have no secret.
	Name, Login string
	Route       route.Spec
}

// Reading is a snapshot with findings.
type Reading struct {
	Snapshot *admin.Snapshot
	// Keep stores the snapshot for the next command. It is nil if a recording keeps the history.
	Keep func(*admin.Snapshot) error
}

// Read reads the cluster with findings. With a time, it observes the cluster for so long first.
func (c Cluster) Read(ctx context.Context, interest interests.Interest, d time.Duration) (Reading, error) {
	observe.ConnectAhead(c.Client, interest)
	history, keep := c.findHistory(ctx)
	var err error
	if d > 0 {
		if history, err = observeFor(ctx, c.Client.Config(), history, d); err != nil {
			return Reading{}, err
		}
	}
	s, err := observe.Examine(ctx, c.Client, interest, history)
	return Reading{s, keep}, err
}

// History returns the latest moment of the recording or the last stored reading, with its findings, or nil.
func (c Cluster) History(ctx context.Context) *admin.Snapshot {
	history, _ := c.findHistory(ctx)
	return history
}

// runningRecording is the greatest age of the latest moment of a recording that still runs.
const runningRecording = time.Minute

// findHistory returns the snapshot that an examination continues, or nil: the latest moment of the recording, or the last reading.
func (c Cluster) findHistory(ctx context.Context) (history *admin.Snapshot, keep func(*admin.Snapshot) error) {
	history = c.Recorded
	isStarting := history == nil && c.IsLocal
	isRunning := history != nil && time.Since(history.At) < runningRecording
	if isStarting || isRunning {
		return history, nil
	}
	stateDir, err := cluster.StateDir()
	var members *kmsg.MetadataResponse
	if err == nil {
		members, err = c.Client.RecentBrokers(ctx)
	}
	if err != nil {
		return history, func(*admin.Snapshot) error { return err }
	}
	clusterID := c.Name
	if members.ClusterID != nil {
		clusterID = cmp.Or(*members.ClusterID, clusterID)
	}
	address := fmt.Sprint(slices.Sorted(slices.Values(c.Client.Config().Bootstrap)), c.Route)
	file := recording.LastReadingOf(stateDir, clusterID, c.Login, address)
	last := findLastReading(ctx, c.Client, file, members)
	if last != nil && (history == nil || last.At.After(history.At)) {
		history = last
		history.Gap = admin.Gap{From: last.At, To: time.Now()} // unlike a recording, it says nothing about the time since
	}
	return history, file.Save
}

// findLastReading returns the newest reading of a cluster, or nil. It may have been taken through another address.
func findLastReading(ctx context.Context, c *kclient.Client, own recording.LastReading, members *kmsg.MetadataResponse) *admin.Snapshot {
	for _, file := range own.Namesakes() {
		last := file.Load(time.Now())
		if last == nil || !sharesBroker(last, members) {
			continue
		}
		if file == own || mayShareTopic(ctx, c, last) {
			return last
		}
	}
	return nil
}

// mayShareTopic compares the ids of a few topics. Behind tunnels, different clusters may advertise the same addresses.
func mayShareTopic(ctx context.Context, c *kclient.Client, s *admin.Snapshot) bool {
	const sampled = 10
	names := map[string]string{} // by id
	for _, t := range s.Topics {
		if t.ID != "" && len(names) < sampled {
			names[t.ID] = t.Name
		}
	}
	if len(names) == 0 { // brokers before Kafka 2.8 have no ids
		return len(s.Topics) > 0
	}
	now, err := c.Metadata(ctx, slices.Collect(maps.Values(names))...)
	return err == nil && slices.ContainsFunc(now.Topics, func(t kmsg.MetadataResponseTopic) bool {
		return names[base64.RawURLEncoding.EncodeToString(t.TopicID[:])] != ""
	})
}

// sharesBroker reports whether a snapshot has the address of a current broker. Clusters that were set up from one example share their id.
func sharesBroker(s *admin.Snapshot, now *kmsg.MetadataResponse) bool {
	return slices.ContainsFunc(now.Brokers, func(b kmsg.MetadataResponseBroker) bool {
		was, found := s.Broker(b.NodeID)
		return found && was.Host == b.Host && was.Port == b.Port
	})
}

// observeFor returns the last snapshot of an observation that continues a recorded moment. The time counts from the first judgement.
func observeFor(ctx context.Context, cfg kclient.Config, recorded *admin.Snapshot, d time.Duration) (last *admin.Snapshot, err error) {
	o := observe.New(cfg)
	o.SetInterest(interests.Everything())
	o.Judge(func() *admin.Snapshot { return recorded })
	limited, stop := context.WithCancel(ctx)
	defer stop()
	timer := time.AfterFunc(d, stop)
	defer timer.Stop()
	ended := make(chan error, 1)
	background.Go(func() { ended <- o.Run(limited) })
	for last = recorded; ; {
		select {
		case s := <-o.Snapshots():
			if s.Judgement.At.IsZero() {
				continue
			}
			if last == recorded {
				timer.Reset(d)
			}
			last = s
		case <-o.Events():
		case err := <-ended:
			if limited.Err() != nil {
				err = ctx.Err()
			}
			return last, err
		}
	}
}
