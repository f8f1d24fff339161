// Package log keeps one broker's partitions on disk in Kafka's segment format.
//
// A [Dir] is one log directory (log.dirs): a lock, the broker's identity, four checkpoint files and one folder per
// partition. A [Log] is one such folder. Its segments of record batches are named after their first offset
// (00000000000000000042.log), and each has a sparse offset index and a time index beside it. The folder also holds
// snapshots of the idempotent producers' state (.snapshot) and the history of leader epochs (leader-epoch-checkpoint).
//
// Batches are stored as the bytes that a producer or leader sent. A leader writes offsets and epoch into the header in
// place and appends the bytes with one system call; a follower appends them unchanged; readers get them back unchanged.
// A log grows at its end and loses whole segments at its start. Its end is cut off when a follower has diverged or a
// crash has left an incomplete batch. In a compacted topic, smaller segments replace the sealed ones. Markers end
// transactions; a transaction index (.txnindex) lists the aborted ones. Apache's own DumpLogSegments reads these
// folders. Only message format version 2 is stored: records of older clients are converted when they are appended, and
// converted back when those clients read (Downgrade).
//
// A Log has no goroutine. Changes take turns on one mutex that is held during disk writes. Readers take a read lock
// only to find a position, and read the file without it. A reader that was overtaken by a truncation reads again.
// Background work (Flush, Retain, Compact, ExpireProducers, Dir.Checkpoint, Dir.Sweep) happens when the owner calls it.
//
// Sources: Kafka 3.9 (LogSegment, UnifiedLog, ProducerStateManager, LeaderEpochFileCache), KIP-98, KIP-101, KIP-279.
package log
