package observer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/wire"
)

// Config describes an observer.
type Config struct {
	ID          int32       // of the node
	Directory   record.UUID // of its metadata; controllers tell observers apart by it
	ClusterID   string
	Controllers []string // addresses to begin with: some or all controllers
	Dialer      wire.Dialer
	Publish     func(*image.Image) // called in order; it delays the next fetch
	Log         *slog.Logger
}

// Observer follows the log while Run runs.
type Observer struct {
	Config
	active    *Active
	log       tail
	published *image.Image
}

// New creates an observer.
func New(c Config) *Observer {
	o := &Observer{Config: c, active: NewActive(c.ID, c.Dialer)}
	o.log.reset()
	return o
}

// metadataTopic is the ID of __cluster_metadata.
var metadataTopic = record.UUID{15: 1}

const (
	fetchWait    = 500 * time.Millisecond // how long a leader keeps a Fetch without news
	fetchTimeout = 2 * time.Second        // after which the leader counts as lost
	minPause     = 20 * time.Millisecond  // before the next attempt; it doubles while nothing helps
	maxPause     = 500 * time.Millisecond
	maxBytes     = 8 << 20
)

// Run follows the log until ctx ends. It tries the controllers in turn while the leader is unknown. If they refuse this
// node from the start, it returns a sentence that says how to fix the problem.
func (o *Observer) Run(ctx context.Context) error {
	reported := map[string]bool{}
	var patience auth.Patience
	pause := minPause
	greetings := greetings{}
	for try := 0; ctx.Err() == nil; try++ {
		began := time.Now()
		at, known := o.active.address()
		if !known {
			all := o.controllers()
			at = all[try%len(all)]
		}
		err := o.follow(ctx, at, greetings.timeout(at))
		if ctx.Err() != nil {
			break
		}
		if final := patience.Spent(err); final != nil && o.published == nil {
			return final
		}
		if time.Since(began) > fetchTimeout {
			clear(reported)
		}
		if problem := at + cause(err); !reported[problem] && !errors.Is(err, errMoved) { // one line for each problem, not for each attempt
			reported[problem] = true
			o.Log.Warn("metadata log not followed, trying again", "controller", at, "err", err)
		}
		greetings.note(at, err)
		if known {
			o.active.lost(at)
		}
		if time.Since(began) > fetchTimeout || errors.Is(err, errMoved) {
			pause = minPause
		}
		_ = sleep.For(ctx, pause)
		pause = min(2*pause, maxPause)
	}
	return nil
}

// controllers returns the addresses to try: those in the settings, and those of controllers that came later.
func (o *Observer) controllers() []string {
	all := slices.Clone(o.Controllers)
	if o.published == nil {
		return all
	}
	for _, c := range o.published.Controllers.All() {
		if len(c.EndPoints) == 0 {
			continue
		}
		e := c.EndPoints[0] // controllers register the one for other nodes first
		if at := net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))); !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	return all
}

// cause returns the text of the innermost error. Others may contain the port of a connection.
func cause(err error) string {
	for next := err; next != nil; next = errors.Unwrap(next) {
		err = next
	}
	return err.Error()
}

// errMoved reports that another controller leads.
var errMoved = errors.New("another controller leads")

// greetings has the timeouts for the first answers of controllers that were silent before. A paused leader is named by
// the others until they have elected the next one, which gives up this node if it does not come in time.
type greetings map[string]time.Duration

func (g greetings) timeout(controller string) time.Duration {
	return cmp.Or(g[controller], fetchTimeout)
}

func (g greetings) note(controller string, err error) {
	switch {
	case !errors.Is(err, context.DeadlineExceeded):
		delete(g, controller)
	case g[controller] == 0:
		g[controller] = fetchTimeout / 4
	default: // it may only be slow
		g[controller] = min(2*g[controller], fetchTimeout)
	}
}

// follow fetches from one controller until that fails.
func (o *Observer) follow(ctx context.Context, address string, greeting time.Duration) error {
	limit, cancel := context.WithTimeout(ctx, greeting)
	defer cancel()
	conn, err := o.Dialer.Dial(limit, address, "raft-client-"+strconv.Itoa(int(o.ID)))
	if err != nil {
		return err
	}
	defer conn.Close()
	version, err := fetchVersion(limit, conn)
	if err != nil {
		return err
	}
	for {
		if err := o.fetch(ctx, conn, address, version); err != nil {
			return err
		}
		if now := o.log.image(); now != o.published && o.log.complete() {
			o.published = now
			o.Publish(now)
		}
	}
}

// fetchVersion returns the newest version of Fetch that both sides know. Since version 18 a leader reports committed
// records at once.
func fetchVersion(ctx context.Context, conn *wire.Client) (int16, error) {
	ask := kmsg.NewPtrApiVersionsRequest()
	ask.Version, ask.ClientSoftwareName, ask.ClientSoftwareVersion = 3, "kdrill", "1"
	answer, err := conn.Request(ctx, ask)
	if err != nil {
		return 0, err
	}
	for _, k := range answer.(*kmsg.ApiVersionsResponse).ApiKeys {
		if k.ApiKey == int16(kmsg.Fetch) && k.MaxVersion >= 17 {
			return min(k.MaxVersion, 18), nil
		}
	}
	return 0, errors.New("not a controller of Kafka 3.9 or later")
}

// fetch sends one Fetch and applies the answer.
func (o *Observer) fetch(ctx context.Context, conn *wire.Client, address string, version int16) error {
	limit, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	answer, err := conn.Request(limit, o.request(version))
	if err != nil {
		return err
	}
	r := answer.(*kmsg.FetchResponse)
	if r.ErrorCode != 0 {
		return fmt.Errorf("controller %s: %w", address, kerr.ErrorForCode(r.ErrorCode))
	}
	if len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		return fmt.Errorf("answer to Fetch with %d topics", len(r.Topics))
	}
	p := &r.Topics[0].Partitions[0]
	for _, n := range r.Brokers {
		if n.NodeID == p.CurrentLeader.LeaderID {
			o.active.Set(p.CurrentLeader.LeaderEpoch, net.JoinHostPort(n.Host, strconv.Itoa(int(n.Port))))
		}
	}
	switch {
	case p.ErrorCode == kerr.NotLeaderForPartition.Code, p.ErrorCode == kerr.FencedLeaderEpoch.Code, p.ErrorCode == kerr.UnknownLeaderEpoch.Code:
		o.active.sawEpoch(p.CurrentLeader.LeaderEpoch)
		if now, known := o.active.address(); known && now == address {
			return nil // only the epoch was unknown
		}
		return errMoved
	case p.ErrorCode != 0:
		return kerr.ErrorForCode(p.ErrorCode)
	case p.SnapshotID.EndOffset >= 0:
		return o.fetchSnapshot(ctx, conn, p.SnapshotID.EndOffset, p.SnapshotID.Epoch)
	case p.DivergingEpoch.EndOffset >= 0:
		return o.log.diverged()
	}
	if _, known := o.active.address(); !known { // only the leader answers without an error
		o.active.Set(p.CurrentLeader.LeaderEpoch, address)
	}
	return o.log.append(p.RecordBatches, p.HighWatermark, func(err error) { o.Log.Error("metadata record not applied", "err", err) })
}

func (o *Observer) request(version int16) *kmsg.FetchRequest {
	p := kmsg.NewFetchRequestTopicPartition()
	p.CurrentLeaderEpoch, p.FetchOffset, p.LastFetchedEpoch = o.active.epoch(), o.log.next, o.log.lastEpoch
	p.LogStartOffset, p.HighWatermark, p.ReplicaDirectoryID = 0, o.log.committed, o.Directory
	t := kmsg.NewFetchRequestTopic()
	t.TopicID, t.Partitions = metadataTopic, []kmsg.FetchRequestTopicPartition{p}
	r := kmsg.NewPtrFetchRequest()
	r.Version, r.ClusterID, r.Topics = version, &o.ClusterID, []kmsg.FetchRequestTopic{t}
	r.ReplicaState.ID, r.MaxWaitMillis, r.MinBytes, r.MaxBytes = o.ID, int32(fetchWait.Milliseconds()), 0, maxBytes
	r.SessionID, r.SessionEpoch = 0, -1
	return r
}

// Ask sends a request to the active controller, see [Active.Ask].
func (o *Observer) Ask(ctx context.Context, r kmsg.Request) (kmsg.Response, error) {
	return o.active.Ask(ctx, r)
}
