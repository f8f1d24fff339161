// Package recording keeps the last day of a cluster in files, and returns its state at any moment of that time.
//
// A [Writer] gets snapshots and the status of the supervisor. It stores every change at once, and the offsets, lags and rates every few seconds. A folder
// has a file for each hour, so that old ones can be removed. [Recording.Export] joins them, with the events, into one file that can be read on another
// machine.
//
// A file begins with the line "kdrill recording 12", where 12 is the format. Blocks follow: a header of 17 bytes with kind, size, time
// and checksum, and contents that are compressed with zstd. The first block repeats that line, and the second has the names of the
// columns, see package delta. Each moment is a block with the difference to the moment before it. About every hundredth moment is
// complete, and so can be read without the others. [Open] reads only the headers into memory. An exported file has an empty block at each
// of its ends.
//
// Recordings have metadata, lags and events, but never the contents of records, nor lines from the logs of nodes.
//
// A Writer belongs to one goroutine. A Recording is safe for concurrent use.
package recording
