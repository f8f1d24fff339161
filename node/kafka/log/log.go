package log

import (
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

// A Log is the log of one partition. It supports one writer at a time and any number of readers.
type Log struct {
	tp     TopicPartition
	dir    *Dir
	config atomic.Pointer[Config]

	swapping sync.Mutex // held while a compaction replaces files, and by changes that remove files; taken before write
	write    sync.Mutex // held during any change, including disk writes
	ps       producers  // guarded by write
	path     string     // guarded by write; Delete renames the folder
	recovery Recovery   // immutable once open
	topicID  [16]byte   // guarded by mu

	places places
	saved  offsets    // values in the checkpoint files; guarded by Dir.checkpointing
	saving sync.Mutex // held while the file of the epochs is written; taken after write and before mu

	mu sync.RWMutex // guards the following fields; changes also need write, taken first; never held during disk access
	// segments are in the order of their bases, and each ends at or before the next one's base. The last one is active.
	// There is always at least one.
	segments      []*segment
	start, end    int64
	highWatermark int64 // for the next checkpoint
	cleaned       int64 // everything below was compacted
	recoveryPoint int64 // everything below is synced to disk
	flushedAt     time.Time
	syncedNames   folderState // at the last sync of the folder
	truncations   int         // lets readers detect a truncation
	cuts          int         // number of truncations and resets
	epochs        epochs
	epochsChange  int           // counts the changes of epochs
	epochsSaved   int           // the last change in the file
	unstable      []transaction // open ones, and those whose markers may be above the high watermark; by first offset
	closed        bool
}

// Recovery is the result of opening a log.
type Recovery struct {
	SegmentsScanned int    // segments whose CRCs were verified
	IndexesRebuilt  int    // segments whose indexes were missing or wrong
	TruncatedBytes  int64  // bytes cut off
	Reason          string // why bytes were cut off, one sentence
}

// Appended is the result of an append.
type Appended struct {
	First, Last  int64
	MaxTimestamp int64
	AppendTime   int64 // the leader's clock if it set the timestamps, otherwise -1
	LogStart     int64
	Duplicate    bool // the batches already existed, and the offsets are their original ones
}

func (l *Log) Recovery() Recovery { return l.recovery }
func (l *Log) Config() Config     { return *l.config.Load() }
func (l *Log) SetConfig(c Config) { l.config.Store(&c) }

// Start returns the first readable offset.
func (l *Log) Start() int64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.start
}

// End returns the offset of the next record (LEO).
func (l *Log) End() int64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.end
}

// HighWatermark returns the end of the committed records at the last call of SetHighWatermark, or at the last checkpoint
// of the previous process.
func (l *Log) HighWatermark() int64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.highWatermark
}

// SetHighWatermark sets the high watermark for the next checkpoint.
func (l *Log) SetHighWatermark(offset int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.highWatermark = offset
}

// Reach returns start, end and newest leader epoch consistently.
func (l *Log) Reach() (start, end int64, lastEpoch int32) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.start, l.end, l.epochs.last()
}

// Size returns the size of the segments in bytes, without indexes.
func (l *Log) Size() int64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return size(l.segments)
}

// Segments returns the number of segments.
func (l *Log) Segments() int {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return len(l.segments)
}

func size(segments []*segment) (n int64) {
	for _, s := range segments {
		n += s.size
	}
	return n
}

// SetStart raises the start to an offset, after DeleteRecords or when a follower learns its leader's start. Retain
// later deletes the segments below it. A lower start is ignored.
func (l *Log) SetStart(offset int64) error {
	l.write.Lock()
	defer l.write.Unlock()
	l.mu.Lock()
	if offset > l.end {
		end := l.end
		l.mu.Unlock()
		return fmt.Errorf("%s: start at %d: %w: end is %d", l.tp, offset, ErrOffsetOutOfRange, end)
	}
	if offset <= l.start {
		l.mu.Unlock()
		return nil
	}
	l.start = offset
	l.mu.Unlock()
	return l.setEpochs(l.epochs.cutStart(offset))
}

// LastEpoch returns the newest leader epoch, or -1 if there is none.
func (l *Log) LastEpoch() int32 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.epochs.last()
}

// EpochAt returns the leader epoch of the record at an offset, or -1 if it is unknown.
func (l *Log) EpochAt(offset int64) int32 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.epochs.at(offset)
}

// EndOfEpoch answers OffsetForLeaderEpoch: the largest known epoch up to the requested one and its end in this log, or
// -1, -1 if that is unknown.
func (l *Log) EndOfEpoch(requested int32) (found int32, end int64) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.epochs.end(requested, l.end)
}

// BeginEpoch records that a leader's term begins at End. It ignores an epoch that is not newer than the last.
func (l *Log) BeginEpoch(e int32) error {
	l.write.Lock()
	defer l.write.Unlock()
	if e <= l.epochs.last() {
		return nil
	}
	es, _ := l.epochs.begin(e, l.end)
	l.mu.Lock()
	l.grow(es)
	l.mu.Unlock()
	return nil
}

// grow stores epochs with additional entries at the end. The file need not contain them until the log is closed or the
// recovery point passes their batches, because recovery finds them in those batches. A failover begins an epoch in
// thousands of logs, and this way none has to wait for the disk. The caller holds write and mu.
func (l *Log) grow(es epochs) {
	l.epochs = es
	l.epochsChange++
}

// setEpochs stores epochs after some were removed, and writes the file without syncing it. The caller holds write.
func (l *Log) setEpochs(es epochs) error {
	l.mu.Lock()
	l.grow(es)
	l.mu.Unlock()
	return l.saveEpochs()
}

// saveEpochs writes the epochs if the file is outdated.
func (l *Log) saveEpochs() error {
	l.saving.Lock()
	defer l.saving.Unlock()
	l.mu.RLock()
	es, change, saved, path := l.epochs, l.epochsChange, l.epochsSaved, l.path
	l.mu.RUnlock()
	if change == saved {
		return nil
	}
	if err := replace(filepath.Join(path, epochFile), es.encode(), false); err != nil {
		return err
	}
	l.mu.Lock()
	l.epochsSaved = change
	l.mu.Unlock()
	return nil
}

// ActiveProducers returns the known idempotent producers, by id.
func (l *Log) ActiveProducers() []ProducerState {
	l.write.Lock()
	defer l.write.Unlock()
	return l.ps.list()
}

// InTransaction reports whether a producer has an open transaction here that it began with this epoch. A producer can
// begin the next transaction with a higher epoch before the marker of the last one arrives (KIP-890).
func (l *Log) InTransaction(producerID int64, epoch int16) bool {
	l.write.Lock()
	defer l.write.Unlock()
	p, ok := l.ps[producerID]
	return ok && p.txnFirstOffset >= 0 && p.epoch == epoch
}

// KnowsProducer reports whether the log can check the sequence numbers of a producer.
func (l *Log) KnowsProducer(producerID int64) bool {
	l.write.Lock()
	defer l.write.Unlock()
	_, ok := l.ps[producerID]
	return ok
}

// ExpireProducers removes producers that were silent for producer.id.expiration.ms.
func (l *Log) ExpireProducers(now time.Time) {
	l.write.Lock()
	defer l.write.Unlock()
	l.ps.expire(now, l.Config().ProducerIDExpiration)
}

func (l *Log) active() *segment { return l.segments[len(l.segments)-1] }
