package coordinator

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/internal/sleep"
	"kdrill/node/broker/internaltopic"
	"kdrill/node/kafka/log"
)

// A Store holds __share_group_state. Append returns when the batch is committed (acks=all), with the offset of its first
// record and errors of package kerr. Read iterates over the batches of a partition, as raw bytes. Prune deletes the
// records before an offset.
type Store interface {
	Append(ctx context.Context, partition, epoch int32, batch []byte) (at int64, err error)
	Read(partition int32) iter.Seq2[[]byte, error]
	Prune(ctx context.Context, partition int32, before int64) error
}

// Config holds the dependencies of a Coordinator.
type Config struct {
	PartitionFor func(id string) int32 // of __share_group_state; -1 while the topic does not exist
	Store        Store
	Known        func(topic [16]byte, partition int32) bool // reports whether a partition exists
	Settings     Settings
	Log          *slog.Logger
}

// Settings are a broker's settings for share coordinators, with Apache's names.
type Settings struct {
	UpdatesPerSnapshot int           // share.coordinator.snapshot.update.records.per.snapshot
	WriteTimeout       time.Duration // share.coordinator.write.timeout.ms
	PruneInterval      time.Duration // share.coordinator.state.topic.prune.interval.ms
}

// A Coordinator coordinates the states in the partitions of __share_group_state that this broker leads.
type Coordinator struct {
	cfg Config
	led *internaltopic.Partitions[*item]
}

type partition = internaltopic.Partition[*item]

// An item is the state of one key.
type item struct {
	key       Key
	partition *partition
	turn      sync.Mutex // held while appending, and for state
	state     *state     // nil if it does not exist
}

// New creates a coordinator that leads no partition yet.
func New(cfg Config) *Coordinator {
	c := &Coordinator{cfg: cfg}
	c.led = internaltopic.New(internaltopic.Config[*item]{What: "states of share groups", Load: c.load, Log: cfg.Log})
	return c
}

// Lead starts to coordinate the states of a partition, which are loaded in the background.
func (c *Coordinator) Lead(number, epoch int32) { c.led.Lead(number, epoch) }

// Resign stops coordinating the states of a partition.
func (c *Coordinator) Resign(number int32) { c.led.Resign(number) }

// Run deletes old records from time to time, until the context ends.
func (c *Coordinator) Run(ctx context.Context) error {
	defer c.led.Close()
	sleep.Every(ctx, c.cfg.Settings.PruneInterval, func() { c.prune(time.Now()) })
	return nil
}

func (c *Coordinator) load(p *partition) (install func(), err error) {
	all := memory{}
	if err := p.Replay(c.cfg.Store.Read(p.Number), all.read); err != nil {
		return nil, fmt.Errorf("load states of __share_group_state/%d: %w", p.Number, err)
	}
	return func() {
		for k, s := range all {
			p.Items[k.String()] = &item{key: k, partition: p, state: s}
		}
	}, nil
}

// change replaces a state. next returns the new one and its record, or no record if nothing changes. It gets nil if the
// state does not exist, and returns nil to delete it. With create, it may create the state.
func (c *Coordinator) change(k Key, create bool, next func(now *state, at time.Time) (*state, *log.Record, error)) error {
	switch {
	case k.Topic == [16]byte{} || k.Partition < 0:
		return kerr.InvalidRequest
	case !c.cfg.Known(k.Topic, k.Partition):
		return kerr.UnknownTopicOrPartition
	}
	p, err := c.led.Loaded(c.cfg.PartitionFor(k.String()))
	if err != nil {
		return err
	}
	p.Mu.Lock()
	it := p.Items[k.String()]
	if it == nil {
		it = &item{key: k, partition: p}
		if create && p.Ctx.Err() == nil {
			p.Items[k.String()] = it
		}
	}
	p.Mu.Unlock()
	return c.replace(it, next)
}

func (c *Coordinator) replace(it *item, next func(now *state, at time.Time) (*state, *log.Record, error)) error {
	it.turn.Lock()
	defer it.turn.Unlock()
	if it.partition.Ctx.Err() != nil {
		return kerr.NotCoordinator
	}
	s, r, err := next(it.state, time.Now())
	if err != nil || r == nil {
		return err
	}
	at, err := c.append(it.partition, *r)
	if err != nil {
		return err
	}
	if s != nil && s.updates == 0 {
		s.at = at
	}
	it.state = s
	return nil
}

// append writes a record and waits until it is committed. The error is the one for the client.
func (c *Coordinator) append(p *partition, r log.Record) (int64, error) {
	ctx, cancel := context.WithTimeout(p.Ctx, c.cfg.Settings.WriteTimeout)
	defer cancel()
	at, err := c.cfg.Store.Append(ctx, p.Number, p.Epoch(), log.EncodeBatch(r))
	switch {
	case err == nil:
		return at, nil
	case p.Ctx.Err() != nil, is(err, kerr.NotLeaderForPartition, kerr.FencedLeaderEpoch, kerr.KafkaStorageError):
		return -1, kerr.NotCoordinator
	case is(err, kerr.UnknownTopicOrPartition, kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend, kerr.RequestTimedOut, context.DeadlineExceeded):
		return -1, kerr.CoordinatorNotAvailable
	}
	c.cfg.Log.Error("state of a share group not stored", "err", err)
	return -1, kerr.UnknownServerError
}

func is(err error, any ...error) bool {
	for _, e := range any {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}
