// Package lookback reads the recent past of groups and topics from Kafka's own logs.
//
// Searches by time give a [Curve] of each partition's writes, and __consumer_offsets gives a [Log] of each group's commits and members.
// [Read] collects both within a budget. The methods of its [Result] are pure: they compare before and now. Package observe replays
// the logs into the history of groups, so the rules judge a first call like a recording.
//
// [ReadAbsences] finds the times in which brokers led nothing, and [ReadStillDown] dates those that last. Both take the same steps:
// epochs.go samples partitions and finds the ends of their leader epochs, cohorts.go joins the ends that happened together, causes.go
// finds the failures and elections that explain them, and absences.go turns those into absences.
//
// None of them has state. Each keeps a broker busy with one request at a time, or with two if it reads commits beside writes.
package lookback

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// The budget of one [Read].
const (
	MostGroups     = 32
	MostPartitions = 1000       // whose writes are searched
	mostLogBytes   = 2_000_000  // of one partition of the offsets topic
	mostBytes      = 10_000_000 // of all together
	stepTimeout    = 4 * time.Second
)

var errSlow = fmt.Errorf("the brokers needed more than %s", human.Age(stepTimeout))

// Result has the facts of one [Read].
type Result struct {
	At     time.Time
	Logs   map[string]*Log                // for each group
	Writes map[admin.TopicPartition]Curve // without those that are unknown
	Bytes  int                            // of the fetched records

	cluster       *admin.Snapshot
	unknownWrites map[string]error // by topic
}

// reader carries out one [Read].
type reader struct {
	client *kclient.Client
	send   func(ctx context.Context, broker int32, req kmsg.Request) (kmsg.Response, error)
	mu     sync.Mutex     // for the result
	silent map[int32]bool // the leaders that have not answered a search for epochs
	// hasWrongEpochs reports that a search has returned the current epoch for an older record.
	hasWrongEpochs bool
	head           Head
	*Result
}

// Read reads the past of some groups, of their topics, and of further topics. The first ones get the budget.
func Read(ctx context.Context, c *kclient.Client, s *admin.Snapshot, groups []*admin.Group, topics []string) *Result {
	r, early := newReader(c, s), newReader(c, s)
	// The log of a group shows how far back its topics are needed. For a group at work, that is nearly always the usual window.
	mayHaveStopped := func(g *admin.Group) bool { return len(g.Members) == 0 || g.LongestWait() > admin.PastWindow/2 }
	isUsual := !slices.ContainsFunc(groups, mayHaveStopped)
	var searching background.Group
	if isUsual {
		searching.Go(func() { early.readWrites(ctx, early.reaches(groups, topics)) })
	}
	r.readAndMarkLogs(ctx, groups)
	searching.Wait()

	wanted := r.reaches(groups, topics)
	if isUsual && !slices.ContainsFunc(wanted, reach.exceedsWindow) {
		r.At, r.Writes, r.unknownWrites = early.At, early.Writes, early.unknownWrites
	} else {
		r.readWrites(ctx, wanted)
	}
	return r.Result
}

// reaches returns how far back some topics are needed, and the topics of groups, as far as their logs are known.
func (r *reader) reaches(groups []*admin.Group, topics []string) (wanted []reach) {
	for _, name := range topics {
		wanted = append(wanted, reach{name, admin.PastWindow})
	}
	for _, g := range groups {
		back := admin.PastWindow
		if log := r.Logs[g.ID]; log != nil && len(log.Entries) > 0 {
			back = max(back, r.At.Sub(log.Entries[0].At))
		}
		for rows := range g.ByTopic {
			if !rows[0].GivenUp {
				wanted = append(wanted, reach{rows[0].Topic, back})
			}
		}
	}
	return wanted
}

// ReadSilences reads the writes of some topics for [Result.Silence], which also needs the minutes before the oldest silence.
func ReadSilences(ctx context.Context, c *kclient.Client, s *admin.Snapshot, topics []string) *Result {
	var wanted []reach
	for _, name := range topics {
		wanted = append(wanted, reach{name, admin.PastWindow + usualWindow})
	}
	r := newReader(c, s)
	r.readWrites(ctx, wanted)
	return r.Result
}

// ReadLogs is [Read] without the writes.
func ReadLogs(ctx context.Context, c *kclient.Client, s *admin.Snapshot, groups []*admin.Group) *Result {
	return Head{}.ReadLogs(ctx, c, s, groups)
}

// ReadLogs is [ReadLogs] without the requests whose responses h has.
func (h Head) ReadLogs(ctx context.Context, c *kclient.Client, s *admin.Snapshot, groups []*admin.Group) *Result {
	r := newReader(c, s)
	r.head, r.At = h, cmp.Or(h.at, r.At)
	r.readAndMarkLogs(ctx, groups)
	return r.Result
}

func (r *reader) readAndMarkLogs(ctx context.Context, groups []*admin.Group) {
	if len(groups) == 0 {
		return
	}
	r.readLogs(ctx, groups)
	deleted := r.client.DeletedGroups()
	for _, g := range groups {
		log := r.Logs[g.ID]
		log.ownChanges = append(slices.Clone(r.client.ResetTimes(g.ID)), deleted[g.ID])
		log.dropUnconfirmed(g)
		log.markJumps(g)
		log.markRestarts()
	}
}

func newReader(c *kclient.Client, s *admin.Snapshot) *reader {
	send := func(ctx context.Context, broker int32, req kmsg.Request) (kmsg.Response, error) {
		return c.AskAside(ctx, c.Addr(broker), req)
	}
	return &reader{client: c, send: send, silent: map[int32]bool{}, Result: &Result{
		At: time.Now(), Logs: map[string]*Log{}, Writes: map[admin.TopicPartition]Curve{}, cluster: s, unknownWrites: map[string]error{},
	}}
}

// senderTo returns a sender that delays no request of a refresh.
func (r *reader) senderTo(broker int32) kclient.Sender {
	return func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
		if ctx.Err() != nil {
			return nil, errSlow
		}
		resp, err := r.send(ctx, broker, req)
		if err != nil && ctx.Err() != nil {
			err = errSlow
		}
		return resp, err
	}
}

// offsets has the answers of a broker, without those that are errors.
type offsets map[admin.TopicPartition]listoffsets.Result

func (r *reader) list(ctx context.Context, broker int32, q listoffsets.Query) (offsets, error) {
	results, err := q.Read(ctx, r.senderTo(broker))
	all := offsets{}
	for result := range results.All {
		if result.ErrorCode == 0 {
			all[result.TopicPartition] = result
		}
	}
	return all, err
}

// eachBroker calls read for all brokers at the same time, and waits for them.
func eachBroker[T any](work map[int32]T, read func(int32, T)) {
	var reading background.Group
	for broker, part := range work {
		reading.Go(func() { read(broker, part) })
	}
	reading.Wait()
}
