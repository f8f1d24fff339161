// Package records is the screen that reads a topic, or several. It lists the records from any position, with a filter, and shows
// single records.
//
// [Screen] passes messages and keys to its parts, and arranges their panes. No part knows the screen.
//
//	session.Session  one reading: the start, the searched filter, the tail, the window, the progress and the counts
//	filterBar        the typed filter and range, with the error and the correction
//	list             the rows, the cursor, following, the marks and the events; table.Table has its columns and widths
//	detail.Detail    the preview, and the open record with its scroll and folds
//	lanes.Lanes      the leader and the arrivals of each partition, during a fault
//	strip            the chart over time
//	distribution     the counted values of a field
//	groups           the groups that have read a record
//	deadLetters      sending dead letters back
//	target           the partition for faults
//	namedRecord      the record in the screen's name
//
// A session has a window: all matching records between two positions of the topic. A tail extends the window at its end while new
// records arrive, or when the user scrolls there. At its beginning, a tail reads backwards. If the window gets too large, it drops
// records at the other end and reads them again later, so that memory is limited. While the user types a filter, it applies to the
// window. After enter, [Screen.restartOn] replaces the session by one that searches the topic.
//
// The columns and the counted values are derived from the window. The chart over time comes from a second tail, which reads no records.
// New records extend it.
//
// During a fault, the lanes stand above a list that follows, and the events of the topic are drawn between the records. Records that a
// new leader has lost leave the window, but stay in the list.
//
// Records that the topic no longer has leave the list. Pending records get their final state from a third tail: see
// [session.Transactions].
//
// Several topics, or a range of time, have no positions to continue from. Their tail delivers the newest matches as a whole, which then are
// the window: see [Screen.addNewest]. The screen [Keys] counts such records by key.
//
// Everything runs on the root model's goroutine.
package records
