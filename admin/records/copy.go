package records

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/itchyny/gojq"

	"kdrill/internal/background"
	"kdrill/internal/human"
)

// Copy describes the target of records, and their new value. Keys, headers and times do not change.
type Copy struct {
	Topic string // empty: Route returns it
	Route Expr
	Value Expr  // returns the new value; nil keeps the value
	Back  bool  // send dead letters to their origin, without the headers about the failure
	Until Place // only records before it are copied; nil for all

	Encode    func(ctx context.Context, r *Record) error // encodes a new value with the schema of the old one
	Translate Translate                                  // nil if the target has the same schemas
	// Ready is called before the first record for a topic, with the number of the source's partitions. It reports whether the records keep
	// their partitions there.
	Ready func(ctx context.Context, topic string, partitions int) (bool, error)
	// MovesNewKeys reports whether a key with another schema id chooses its partition again in a topic. It may be nil.
	MovesNewKeys func(topic string) bool
}

// Translate gives a record the ids that its schemas have for a topic in another cluster.
type Translate func(ctx context.Context, r *Record, topic string) error

// Copied is the progress of a copy.
type Copied struct {
	Records map[string]int64     // acknowledged by each topic; without a producer, the number that would be copied to it
	Left    int64                // skipped records, for which an expression returned no topic or value
	At      Place                // all records before it are acknowledged, so another copy can continue here
	Until   Place                // where the copy ends; nil if that is unknown
	Oldest  map[string]time.Time // the time of the oldest record for each topic; zero if its records have none

	WithoutContent      int64      // the dead letters among Left that lack their original's key and value
	FirstWithoutContent DeadLetter // the first of them

	Unexamined []string // as in [Progress.Unexamined]: the copy may lack records
}

// Rest returns the part that an interrupted copy has not reached.
func (c Copied) Rest() Rest { return Rest{From: c.At, Until: c.Until} }

// Count returns the number of copied records.
func (c Copied) Count() (n int64) {
	for _, records := range c.Records {
		n += records
	}
	return n
}

// The copy regularly waits until all records are acknowledged, to know where another copy could continue.
const (
	between  = 50_000      // minimum number of records between two waits
	settling = time.Second // minimum time between them
)

// Run copies the records of a tail until its end. Without a producer, it only counts them. After an error, some records
// after At may also have been written.
func (c Copy) Run(ctx context.Context, from *Tail, to *Producer, seen func(Copied, Progress)) (Copied, error) {
	from.spec.Committed = true // records of aborted transactions would become ordinary ones
	from.spec.needsAll = true  // a copy cannot be resumed in a gap
	reading, stop := context.WithCancel(ctx)
	defer stop()
	sent := map[string]int64{}
	r := &copying{
		Copy: c, from: from, to: to, seen: seen, stop: stop,
		done: Copied{Records: sent, Oldest: map[string]time.Time{}},
		sent: sent, read: Place{}, reported: from.Lost == nil, settled: time.Now(),
		keeps: map[string]bool{},
	}
	if to != nil {
		to.Waits = func() {
			r.last.Waits = true
			r.report(r.last)
		}
	}
	from.Seen = func(p Progress) { r.progress(ctx, p) }
	err := from.Each(reading, func(next Record) error { return r.add(ctx, next) })
	if r.settle(ctx) != nil {
		err = r.failed
		r.keepAcknowledged()
	}
	if err == nil && len(sent) == 0 && c.Topic != "" && c.Ready != nil { // the copy of an empty topic is an empty topic
		_, err = c.Ready(ctx, c.Topic, r.last.Partitions)
	}
	if r.last.GuessedEnd != "" && from.Lost != nil {
		from.Lost(r.last.GuessedEnd)
	}
	r.count()
	r.done.Unexamined = r.last.Unexamined()
	if r.undecoded > 0 {
		r.done.Unexamined = append(r.done.Unexamined, "left out "+human.Plural(r.undecoded, "record")+" that could not be decoded")
	}
	return r.done, err
}

// copying is the state of a copy.
type copying struct {
	Copy
	from *Tail
	to   *Producer // nil: records are only counted
	seen func(Copied, Progress)
	stop func() // ends the reading

	keeps map[string]bool // the results of Ready

	done     Copied
	sent     map[string]int64 // records for each topic, acknowledged or not
	read     Place            // all records before it were sent or skipped
	last     Progress
	reported bool  // from.Lost needs no further call
	failed   error // the reason why a record was not written

	undecoded int // skipped records whose value an expression needs, and could not read
	unsettled int // records since the last wait
	settled   time.Time

	next, before Record // the current record; expressions need its address, and so it costs no allocation
}

func (r *copying) count() {
	if r.to != nil {
		r.done.Records = r.to.Acked()
	}
}

func (r *copying) report(p Progress) {
	r.count()
	r.seen(r.done, p)
}

// settle waits until all records are acknowledged.
func (r *copying) settle(ctx context.Context) error {
	if r.failed != nil {
		return r.failed
	}
	if r.to != nil {
		graceful, cancel := background.WithGrace(ctx, AckGrace)
		defer cancel()
		r.failed = r.to.Flush(graceful)
		if r.failed != nil {
			return r.failed
		}
	}
	r.done.At = maps.Clone(r.read)
	return nil
}

// keepAcknowledged moves the position of a failed copy to the first record of each partition that is not acknowledged. If one broker of
// the target stalls, the others have still written their records.
func (r *copying) keepAcknowledged() {
	reached := maps.Clone(r.read)
	reached.lowerAll(r.to.firstUnacknowledged())
	for partition, offset := range reached {
		r.done.At[partition] = max(r.done.At[partition], offset)
	}
}

// progress takes the progress of the tail.
func (r *copying) progress(ctx context.Context, p Progress) {
	r.last = p
	if r.done.At == nil {
		maps.Copy(r.read, r.from.spec.Start.Place) // a partition without a leader keeps its position
		maps.Copy(r.read, p.From)
		r.done.At = maps.Clone(r.read)
		r.done.Until = r.end(p)
	}
	if r.report(p); p.Waits && r.settle(ctx) != nil {
		r.stop() // further records could not be written either
	}
}

// end returns the offsets at which the copy ends. A partition that is newer than Until has no records to copy.
func (r *copying) end(p Progress) Place {
	if p.hasOpenTransaction { // the rest includes records after these ends
		return nil
	}
	if r.Until == nil {
		return p.Ends
	}
	end := maps.Clone(p.From)
	maps.Copy(end, r.Until)
	return end
}

// add copies a record, or skips it.
func (r *copying) add(ctx context.Context, next Record) error {
	if err := cmp.Or(ctx.Err(), r.failed); err != nil {
		return err
	}
	if r.Until != nil && next.Offset >= r.Until[next.Partition] {
		return nil
	}
	r.next = next
	if r.Route != nil || r.Value != nil || r.Back {
		r.before = next
	}
	ok, err := r.change(ctx, &r.next)
	if err == nil && ok {
		err = r.send(ctx, next.Partition)
	}
	if err != nil {
		return err
	}
	if !ok {
		r.skip()
	}
	r.read[next.Partition] = next.Offset + 1
	if r.unsettled++; r.unsettled >= between && time.Since(r.settled) > settling {
		r.unsettled, r.settled = 0, time.Now()
		return r.settle(ctx)
	}
	if r.to != nil {
		return r.to.Failed()
	}
	return nil
}

func (r *copying) send(ctx context.Context, origin int32) error {
	n := r.sent[r.next.Topic]
	if n == 0 && r.Ready != nil {
		keeps, err := r.Ready(ctx, r.next.Topic, r.last.Partitions)
		if err != nil {
			return err
		}
		r.keeps[r.next.Topic] = keeps
	}
	r.noteTime(r.next.Topic, r.next.At())
	if !r.keeps[r.next.Topic] || (r.next.FormerKey != nil && r.MovesNewKeys != nil && r.MovesNewKeys(r.next.Topic)) {
		r.next.Partition = -1
	}
	if r.sent[r.next.Topic] = n + 1; r.to != nil {
		r.to.sendFrom(ctx, &r.next, origin)
	}
	return nil
}

func (r *copying) noteTime(topic string, at time.Time) {
	if oldest := r.done.Oldest[topic]; oldest.IsZero() || !at.IsZero() && at.Before(oldest) {
		r.done.Oldest[topic] = at
	}
}

// skip counts a record that is not copied. The first time, it reports if an expression cannot read such records.
func (r *copying) skip() {
	r.done.Left++
	if letter, _ := r.before.DeadLetter(); r.Back && letter.LacksContent {
		if r.done.WithoutContent++; r.done.WithoutContent == 1 {
			r.done.FirstWithoutContent = letter
		}
	}
	for _, e := range []Expr{r.Route, r.Value} {
		isUndecoded := r.before.ValueAs.Problem != ""
		if e == nil || (r.reported && !isUndecoded) {
			continue
		}
		why := e.Blind(&r.before)
		if why != "" && !r.reported {
			r.reported = true
			r.from.Lost(why)
		}
		if why != "" && isUndecoded {
			r.undecoded++
			return
		}
	}
}

// change converts a record to the one to write. It returns false if the record must be skipped.
func (c Copy) change(ctx context.Context, r *Record) (bool, error) {
	if r.Cut != (Cut{}) {
		return false, fmt.Errorf("%s/%d offset %d is too large to be copied", r.Topic, r.Partition, r.Offset)
	}
	if c.Back {
		return r.returnToOrigin(), nil
	}
	topic := c.Topic
	if c.Route != nil {
		if topic = c.Route.Cell(r); topic == "" || topic == "null" {
			return false, nil
		}
	}
	if c.Value != nil && r.Value != nil { // tombstones do not change
		r.ValueAs.Unpacked = nil // the new value would not be compressed
		value, ok := c.Value.First(r)
		if !ok || value == nil { // jq returns null for a missing field, and a tombstone would delete the key
			return false, nil
		}
		if err := c.put(ctx, value, r); err != nil {
			return false, fmt.Errorf("%s/%d offset %d: %w", r.Topic, r.Partition, r.Offset, err)
		}
	}
	if c.Translate != nil {
		if err := c.Translate(ctx, r, topic); err != nil {
			return false, fmt.Errorf("%s/%d offset %d: %w", r.Topic, r.Partition, r.Offset, err)
		}
	}
	r.Topic = topic
	return true, nil
}

// returnToOrigin converts a dead letter to its original. It returns false if the headers name no topic, or if the content is
// missing: the origin would get an empty record.
func (r *Record) returnToOrigin() bool {
	letter, _ := r.DeadLetter()
	r.Topic = letter.Topic
	r.Partition = letter.Partition
	r.Headers = slices.DeleteFunc(slices.Clone(r.Headers), Header.AboutFailure)
	return letter.Topic != "" && !letter.LacksContent
}

// put sets the new value of a record. Kafka's own records are written as JSON, because no other program has their schema.
func (c Copy) put(ctx context.Context, value any, r *Record) (err error) {
	if r.ValueAs.JSON == nil || strings.HasPrefix(r.Topic, "__") {
		r.Value = []byte(CellText(value))
		return nil
	}
	if r.ValueAs.JSON, err = gojq.Marshal(value); err != nil {
		return err
	}
	r.KeyAs = Decoded{} // the key does not change
	return c.Encode(ctx, r)
}

// String formats a place for a command line: 0:123,1:456.
func (p Place) String() string {
	var all []string
	for _, partition := range slices.Sorted(maps.Keys(p)) {
		all = append(all, fmt.Sprintf("%d:%d", partition, p[partition]))
	}
	return strings.Join(all, ",")
}

// ParsePlace parses the format of [Place.String].
func ParsePlace(text string) (Place, error) {
	place := Place{}
	for part := range strings.SplitSeq(text, ",") {
		before, behind, _ := strings.Cut(part, ":")
		partition, wrong := strconv.ParseUint(before, 10, 31)
		offset, also := strconv.ParseUint(behind, 10, 63)
		if wrong != nil || also != nil {
			return nil, fmt.Errorf("%q: write PARTITION:OFFSET,PARTITION:OFFSET,…", text)
		}
		if _, isRepeated := place[int32(partition)]; isRepeated {
			return nil, fmt.Errorf("%q names partition %d twice: give one offset for each partition", text, partition)
		}
		place[int32(partition)] = int64(offset)
	}
	return place, nil
}
