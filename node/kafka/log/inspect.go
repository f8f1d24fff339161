package log

import (
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strconv"
	"strings"

	"kdrill/admin/values/logs"
)

// Listing has the partitions in the log directories of a broker, which may be Apache's. It takes no lock and changes no file.
type Listing map[TopicPartition]Listed

// Listed is a partition in a [Listing].
type Listed struct {
	folder        string
	highWatermark int64 // from the checkpoint, which is some seconds behind unless the broker has stopped cleanly
}

// List reads log directories. One that does not exist is empty, because a broker would create it. After an error, the result has the
// partitions of the other directories.
func List(dirs []string) (all Listing, err error) {
	all = Listing{}
	for _, dir := range dirs {
		entries, failure := os.ReadDir(dir)
		if failure != nil && !errors.Is(failure, fs.ErrNotExist) {
			err = errors.Join(err, failure)
		}
		text, _ := os.ReadFile(filepath.Join(dir, hwFile)) // without it, no record is known to be committed
		watermarks, _ := decodeOffsets(text)
		for _, e := range entries {
			if tp, isPartition := parseFolder(e.Name()); isPartition {
				all[tp] = Listed{filepath.Join(dir, e.Name()), watermarks[tp]}
			}
		}
	}
	return all, err
}

// TopicID returns the id of the partition's topic as Kafka prints it, or "".
func (p Listed) TopicID() string {
	text, _ := os.ReadFile(filepath.Join(p.folder, partitionFile)) // brokers before Kafka 2.8 write none
	return properties(text, ":")["topic_id"]
}

// Read returns the ends and the leader epochs of the partition's log.
func (p Listed) Read() (logs.Stored, error) {
	stored := logs.Stored{Folder: p.folder, Committed: p.highWatermark}
	bases, err := segmentBases(p.folder)
	if err != nil || len(bases) == 0 {
		stored.IsDamaged = true
		return stored, err
	}

	text, _ := os.ReadFile(filepath.Join(p.folder, epochFile)) // without it, the batches still have their epochs
	history, _ := decodeEpochs(text)
	stored.Start = parseBase(bases[0])
	if len(history) > 0 {
		stored.Start = max(stored.Start, history[0].start) // deleted records may remain in the first segment
	}
	end, recent, err := readEnd(p.folder, bases, history.last())
	if err != nil {
		return stored, err
	}
	stored.End, stored.IsDamaged = end, end < p.highWatermark

	for _, e := range slices.Concat(history, recent) {
		if e.start <= end && e.epoch > stored.LatestEpoch() {
			stored.Epochs = append(stored.Epochs, logs.EpochStart{Epoch: e.epoch, Offset: e.start})
		}
	}
	return stored, nil
}

// readEnd returns the end of a log, and the epochs of its last batches. These go back to the saved epoch, because the file of a broker
// that was not stopped may lack the later ones: see [Log.grow].
func readEnd(folder string, bases []string, saved int32) (end int64, recent epochs, err error) {
	for i, base := range slices.Backward(bases) {
		found, err := scanSegment(folder, base, saved)
		if err != nil {
			return 0, nil, err
		}
		if i == len(bases)-1 {
			end = found.end
		}
		if recent = slices.Concat(found.epochs, recent); len(recent) > 0 && recent[0].epoch <= saved {
			break
		}
	}
	return end, recent, nil
}

// segmentBases returns the names of the segments without their suffix, the oldest first.
func segmentBases(folder string) (bases []string, err error) {
	entries, err := os.ReadDir(folder)
	for _, e := range entries {
		if base, isSegment := strings.CutSuffix(e.Name(), ".log"); isSegment && parseBase(base) >= 0 {
			bases = append(bases, base)
		}
	}
	slices.SortFunc(bases, func(a, b string) int { return cmp.Compare(parseBase(a), parseBase(b)) })
	return bases, err
}

func parseBase(name string) int64 {
	base, err := strconv.ParseInt(name, 10, 64)
	if err != nil {
		return -1
	}
	return base
}

// scanned is what the headers of some batches show.
type scanned struct {
	end    int64 // after the last whole batch
	epochs epochs
}

// scanSegment skips the indexed part of a segment if no epoch after the saved one begins there.
func scanSegment(folder, base string, saved int32) (scanned, error) {
	f, err := os.Open(filepath.Join(folder, base+".log"))
	if err != nil {
		return scanned{}, err
	}
	defer func() { _ = f.Close() }() // it was only read
	info, err := f.Stat()
	if err != nil {
		return scanned{}, err
	}

	if from := lastIndexed(filepath.Join(folder, base+".index")); from > 0 {
		found, err := scanHeaders(f, from, info.Size(), parseBase(base))
		if isValid := len(found.epochs) > 0; err != nil || (isValid && found.epochs[0].epoch <= saved) { // after a crash, it may not be
			return found, err
		}
	}
	return scanHeaders(f, 0, info.Size(), parseBase(base))
}

// lastIndexed returns the position of the last batch in an offset index, or 0. Apache's brokers fill an open index with zeros.
func lastIndexed(path string) int64 {
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer func() { _ = f.Close() }() // it was only read
	positionOf := func(i int) int64 {
		var entry [offsetEntry]byte
		if _, err := f.ReadAt(entry[:], int64(i)*offsetEntry); err != nil {
			return 0
		}
		return int64(binary.BigEndian.Uint32(entry[4:]))
	}

	const maxEntries = 1 << 28
	return positionOf(sort.Search(maxEntries, func(i int) bool { return positionOf(i) == 0 }) - 1)
}

// scanHeaders reads the whole batches of a segment from a byte on.
func scanHeaders(f io.ReaderAt, from, size, base int64) (scanned, error) {
	found := scanned{end: base}
	buffer := make([]byte, min(64<<10, max(size-from, 0)))
	var window []byte // the bytes at from
	for from+headerSize <= size {
		if len(window) < headerSize {
			n, err := f.ReadAt(buffer, from)
			if n < headerSize {
				return found, err
			}
			window = buffer[:n]
		}

		b := Batch(window)
		isWhole := b.Size() >= headerSize && from+int64(b.Size()) <= size
		if !isWhole || b.Magic() != 2 || b.BaseOffset() < found.end {
			break
		}
		if found.end = b.LastOffset() + 1; b.LeaderEpoch() > found.epochs.last() {
			found.epochs = append(found.epochs, epoch{b.LeaderEpoch(), b.BaseOffset()})
		}
		from, window = from+int64(b.Size()), window[min(b.Size(), len(window)):]
	}
	return found, nil
}
