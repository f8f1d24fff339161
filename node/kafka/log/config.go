package log

import (
	"strings"
	"time"
)

// Config has the settings of a topic that affect its logs, with Apache's names and defaults.
type Config struct {
	SegmentBytes         int           // segment.bytes
	SegmentMillis        int64         // segment.ms
	SegmentJitter        int64         // segment.jitter.ms: a segment may end earlier by up to this time
	IndexBytes           int           // segment.index.bytes
	IndexInterval        int           // index.interval.bytes
	RetentionMillis      int64         // retention.ms; -1: no limit
	RetentionBytes       int64         // retention.bytes; -1: no limit
	MaxMessageBytes      int           // max.message.bytes, for one batch with its header
	CleanupPolicy        string        // cleanup.policy
	MinCleanableRatio    float64       // min.cleanable.dirty.ratio
	MinCompactionLag     time.Duration // min.compaction.lag.ms
	MaxCompactionLag     time.Duration // max.compaction.lag.ms
	DeleteRetention      time.Duration // delete.retention.ms
	TimestampType        TimestampType // message.timestamp.type
	TimestampBefore      int64         // message.timestamp.before.max.ms: limit for a producer's timestamps in the past
	TimestampAfter       int64         // message.timestamp.after.max.ms: limit in the future
	Compression          string        // compression.type; empty is producer
	CompressionLevels    CompressionLevels
	NoDownConversion     bool          // message.downconversion.enable is false
	FlushMessages        int64         // flush.messages
	FlushMillis          int64         // flush.ms, applied by Log.FlushOld
	FileDeleteDelay      time.Duration // file.delete.delay.ms
	ProducerIDExpiration time.Duration // producer.id.expiration.ms, a broker's setting
}

// TimestampType selects the clock for the timestamps of records.
type TimestampType int8

const (
	CreateTime    TimestampType = iota // the producer's
	LogAppendTime                      // the leader's
)

// DefaultConfig returns the configuration of a topic without overrides.
func DefaultConfig() Config {
	return Config{
		SegmentBytes:         1 << 30,
		SegmentMillis:        (7 * 24 * time.Hour).Milliseconds(),
		IndexBytes:           10 << 20,
		IndexInterval:        4096,
		RetentionMillis:      (7 * 24 * time.Hour).Milliseconds(),
		RetentionBytes:       -1,
		MaxMessageBytes:      1<<20 + overhead,
		CleanupPolicy:        "delete",
		MinCleanableRatio:    0.5,
		DeleteRetention:      24 * time.Hour,
		TimestampBefore:      1<<63 - 1,
		TimestampAfter:       1<<63 - 1,
		MaxCompactionLag:     1<<63 - 1,
		FlushMessages:        1<<63 - 1,
		FlushMillis:          1<<63 - 1,
		FileDeleteDelay:      time.Minute,
		ProducerIDExpiration: 24 * time.Hour,
	}
}

func (c Config) deletes() bool  { return strings.Contains(c.CleanupPolicy, "delete") }
func (c Config) compacts() bool { return strings.Contains(c.CleanupPolicy, "compact") }

// segmentMillis returns how long a segment is active. It is at most the time after which a compacted topic must be
// compacted, minus a share of the jitter.
func (c Config) segmentMillis(share float64) int64 {
	most := c.SegmentMillis
	if c.compacts() && c.MaxCompactionLag > 0 {
		most = min(most, max(c.MaxCompactionLag.Milliseconds(), 1))
	}
	return most - int64(share*float64(min(c.SegmentJitter, most)))
}
