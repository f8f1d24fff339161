package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/observe/groupoffsets"
	"kdrill/admin/observe/history"
	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/internal/route"
)

// round holds the queries to one broker in one refresh: a few requests, however many topics there are.
type round struct {
	broker  int32
	addr    string
	offsets history.PartitionList // partitions led by the broker whose end offsets are needed
	starts  history.PartitionList // partitions of offsets whose log start offsets are needed too
	stable  history.PartitionList // partitions of offsets whose last stable offsets are needed too
	since   time.Time             // if not zero, also read the first offsets at this time
	logDirs bool                  // read the sizes of all its partitions
	sizes   history.PartitionList // read the sizes of these partitions only
	groups  bool
	group   string // read only this group
	commits groupoffsets.CommitFilter
	probes  *groupProbes // nil for an observer, which remembers the groups that a list lacks

	lookBegun  time.Time // of the single reading, which sends its requests together; zero for an observer
	hasAllEnds bool      // offsets has all partitions that the broker leads, in one request
}

// run sends the requests and posts each answer as it arrives. The first unanswered request ends the round.
func (r round) run(ctx context.Context, c *kclient.Client, post func(func(*world))) {
	steps := r.steps()
	if len(steps) == 0 {
		steps = append(steps, step{ask: r.ping})
	}
	takes := make([]func(context.Context) error, len(steps))
	for i, s := range steps {
		takes[i] = func(ctx context.Context) error { return r.take(ctx, c, post, s) }
	}
	if !r.lookBegun.IsZero() {
		_ = kclient.InOrder(ctx, takes...) // take has posted the error
		return
	}
	for _, take := range takes {
		if take(ctx) != nil {
			return
		}
	}
}

// step sends one request. It returns the change to apply, and an error if the answer is incomplete.
type step struct {
	what string // the data that is read, in the words of [Snapshot.Unread]
	ask  func(ctx context.Context, c *kclient.Client) (func(*world), error)
}

func (r round) steps() (steps []step) {
	if r.groups || r.group != "" {
		steps = append(steps, step{"groups", r.askGroups})
	}
	offsets := func(wanted history.PartitionList, which int64) {
		for _, some := range wanted.Pieces(admin.OffsetsAtOnce) {
			steps = append(steps, step{"offsets", func(ctx context.Context, c *kclient.Client) (func(*world), error) {
				return r.askOffsets(ctx, c, some, which)
			}})
		}
	}
	offsets(r.offsets, latest)
	offsets(r.starts, earliest)
	offsets(r.stable, lastStable)
	if !r.since.IsZero() {
		offsets(r.offsets, r.since.UnixMilli())
	}
	switch {
	case r.logDirs:
		steps = append(steps, step{admin.UnreadSizes, r.askLogDirs})
	case len(r.sizes) > 0:
		steps = append(steps, step{admin.UnreadSizes, r.askSizes})
	}
	return steps
}

// take returns an error if the broker did not answer.
func (r round) take(ctx context.Context, c *kclient.Client, post func(func(*world)), s step) error {
	apply, err := s.ask(ctx, c)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if kclient.Late(err) && s.what == admin.UnreadSizes { // this shows nothing about the rest of the broker
		post(func(w *world) { w.noteUnread(s.what+" of "+admin.NodeName(r.broker), err) })
		return r.take(ctx, c, post, step{ask: r.ping})
	}
	at, answers := time.Now(), err == nil || kclient.Refused(err)
	post(func(w *world) {
		if w.tunnelFailed(err) {
			return
		}
		b := w.Broker(r.broker)
		if !answers {
			b.Error = r.reason(err)
			history.NoteFailure(b, at)
			for p := range r.offsets.Each {
				w.forgetRate(p)
			}
			b.History.HasTimedOut = errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
			b.History.AcceptsConnections = kclient.SilentOnConnection(err)
			w.noteUnread(s.what+" of "+admin.NodeName(r.broker), nil)
			return
		}
		if !b.Answers() {
			b.History.AnswersSince = at
		}
		b.Answered, b.Error = at, ""
		b.History.FailingSince = time.Time{}
		b.History.HasTimedOut = false
		b.History.AcceptsConnections = false
		if s.what != "" {
			w.noteUnread(s.what+" of "+admin.NodeName(r.broker), err)
		}
		if apply != nil {
			apply(w)
		}
	})
	if answers {
		return nil
	}
	return err
}

// reason returns why the broker has not answered.
func (r round) reason(err error) string {
	if failed := security.Failure(err); failed != nil && failed.Address != r.addr {
		return "was not asked, because " + failed.Error()
	}
	return kclient.Reason(err)
}

// tunnelFailed reports whether an error comes from a tunnel. The state of the nodes behind it is unknown then, so they keep their last values.
func (w *world) tunnelFailed(err error) bool {
	failed := route.Failure(err)
	if failed != nil {
		w.problem, w.explained = failed.Error(), ""
		w.mismatch = cmp.Or(identity.Mismatch(err), w.mismatch)
	}
	return failed != nil
}

// ping only checks that the broker answers.
func (r round) ping(ctx context.Context, c *kclient.Client) (func(*world), error) {
	if !r.lookBegun.IsZero() && c.HasRespondedSince(r.addr, r.lookBegun) {
		return nil, nil
	}
	begun := time.Now()
	if _, err := c.Ask(ctx, r.addr, kclient.APIVersions()); err != nil {
		return nil, err
	}
	return r.timeResponse(c, begun), nil
}

// timeResponse returns the change that records the response time of a request that costs the broker little.
func (r round) timeResponse(c *kclient.Client, begun time.Time) func(*world) {
	took := time.Since(begun)
	isUsable := c.Throttled() == 0
	return func(w *world) {
		if isUsable {
			w.brokerHistory.NoteResponse(w.Broker(r.broker), took)
		}
	}
}

// The offsets that a round reads, besides those at a time.
const (
	latest   = listoffsets.Latest
	earliest = listoffsets.Earliest

	lastStable = -100 // latest, for readers of committed records; never sent
)

func (r round) askOffsets(ctx context.Context, c *kclient.Client, wanted history.PartitionList, which int64) (func(*world), error) {
	query := listoffsets.Query{Partitions: wanted.Each, Time: which}
	if which == lastStable {
		query.Time = latest
		query.Committed = true
	}
	begun := time.Now()
	results, err := query.Read(ctx, c.To(r.addr))
	if err != nil {
		return nil, err
	}
	noteTime := r.timeResponse(c, begun)
	at := time.Now()
	return func(w *world) {
		if which == latest {
			noteTime(w)
			w.Broker(r.broker).EndsAt = at
		}
		if which == latest && r.hasAllEnds {
			w.Broker(r.broker).AllEndsAt = at
		}
		for result := range results.All {
			if which == latest && result.ErrorCode == 0 {
				w.noteWatermark(result.TopicPartition, result.Offset, begun)
			}
			w.applyListed(result, which, at)
			if which == latest {
				w.noteOwnership(r.broker, result)
			}
		}
	}, denied(results)
}

// applyListed processes the offset of one partition in a response.
func (w *world) applyListed(r listoffsets.Result, which int64, at time.Time) {
	if which == latest {
		w.noteHiddenEnd(r)
	}
	switch {
	case r.ErrorCode != 0 && which == latest: // below min ISR, a new leader reports no end until a follower returns
		w.forgetRate(r.TopicPartition)
	case r.ErrorCode != 0:
	case which >= 0:
		w.since[r.TopicPartition] = r.Offset
	case r.Offset < 0:
	case which == lastStable:
		w.transactions.ApplyStable(r.TopicPartition, r.Offset, at)
	case which == latest:
		w.noteEndEpoch(r.TopicPartition, r.Offset, r.LeaderEpoch, at)
		w.applyOffset(r.Topic, r.Partition, which, r.Offset, at)
	default:
		w.noteStartEpoch(r.TopicPartition, max(r.LeaderEpoch, 0))
		w.applyOffset(r.Topic, r.Partition, which, r.Offset, at)
	}
}

func (w *world) noteHiddenEnd(r listoffsets.Result) {
	isHidden := r.ErrorCode == kerr.OffsetNotAvailable.Code
	if p := w.Partition(r.TopicPartition); p != nil && p.IsEndHidden != isHidden {
		w.change(r.Topic, r.Partition, func(p *admin.Partition) { p.IsEndHidden = isHidden })
	}
}

// forgetRate keeps the last rate of a partition from looking steady while its end cannot be read.
func (w *world) forgetRate(at admin.TopicPartition) {
	if p := w.Partition(at); p != nil && p.PerSecond > 0 {
		w.change(at.Topic, at.Partition, func(p *admin.Partition) { p.PerSecond = -1 })
	}
}

// noteOwnership records whether the answer of a partition's leader shows that it knows of its election.
func (w *world) noteOwnership(broker int32, r listoffsets.Result) {
	p := w.Partition(r.TopicPartition)
	if p == nil || p.Leader != broker || p.Opaque() {
		return
	}
	denies := r.ErrorCode == kerr.NotLeaderForPartition.Code || r.ErrorCode == kerr.UnknownTopicOrPartition.Code
	hasOldEpoch := r.ErrorCode == 0 && r.LeaderEpoch >= 0 && r.LeaderEpoch < p.LeaderEpoch
	until := int32(0)
	if denies || hasOldEpoch {
		until = max(p.LeaderEpoch, 0) + 1
	}
	if until != p.DisownedUntil {
		w.change(r.Topic, r.Partition, func(p *admin.Partition) { p.DisownedUntil = until })
	}
}

func (w *world) noteStartEpoch(at admin.TopicPartition, epoch int32) {
	if p := w.Partition(at); p != nil && p.End > 0 && p.StartEpoch != epoch {
		w.change(at.Topic, at.Partition, func(p *admin.Partition) { p.StartEpoch = epoch })
	}
}

// denied returns why an offset is missing. It ignores errors that only mean a change of the partition's leader.
func denied(results listoffsets.Results) error {
	for r := range results.All {
		if err := kerr.ErrorForCode(r.ErrorCode); err != nil && !kerr.IsRetriable(err) {
			return fmt.Errorf("%s: %w", r.TopicPartition, kclient.Permission(err, int16(kmsg.ListOffsets), r.Topic))
		}
	}
	return nil
}

func (w *world) applyOffset(topic string, partition int32, which, offset int64, at time.Time) {
	t, ok := w.Topics[topic]
	if !ok || int(partition) >= len(t.Partitions) || partition < 0 {
		return
	}
	known := &t.Partitions[partition]
	if which == earliest {
		if known.Start != offset {
			w.change(topic, partition, func(p *admin.Partition) { p.Start = offset })
		}
		return
	}
	elapsed := w.reread(topic, int(partition), at)
	w.noteEnd(t, known, offset, at, elapsed)
	rate := w.nextRate(topic, known, offset, elapsed)
	if known.End == offset && known.PerSecond == rate {
		return // most of thousands do not change
	}
	w.change(topic, partition, func(p *admin.Partition) { p.PerSecond, p.End = rate, offset })
}

// reread records when the end of a partition was read, and returns the time since the previous reading. The time is
// stored outside the partition, because a changed partition would be copied for the next snapshot even though nothing
// was written.
func (w *world) reread(topic string, partition int, at time.Time) time.Duration {
	times := w.EndsAt[topic]
	if missing := partition + 1 - len(times); missing > 0 {
		times = append(times, make([]time.Time, missing)...)
		w.EndsAt[topic] = times
	}
	before := times[partition]
	times[partition] = at
	return at.Sub(before)
}

// askLogDirs reads the sizes of all replicas on the broker.
func (r round) askLogDirs(ctx context.Context, c *kclient.Client) (func(*world), error) {
	dirs, err := kclient.ReadLogDirs(ctx, c.To(r.addr), nil)
	at := time.Now()
	return func(w *world) { // a refusal makes the values unknown
		w.applyLogDirs(r.broker, dirs)
		b := w.Broker(r.broker)
		b.LogBytes = dirs.Bytes()
		b.Volume = dirs.Fullest()
		b.Dirs = workingDirs(dirs)
		if err == nil {
			b.LogBytesAt = at
			b.History.Disk = history.AddDiskUsage(b.History.Disk, admin.DiskUsage{At: at, Volume: b.Volume})
		}
	}, cmp.Or(err, dirs.Err())
}

func workingDirs(dirs kclient.LogDirs) (working []admin.LogDir) {
	for _, d := range dirs.Dirs {
		if d.ErrorCode != 0 {
			continue
		}
		dir := admin.LogDir{Cordoned: d.IsCordoned}
		if d.TotalBytes > 0 && d.UsableBytes >= 0 {
			dir.Total = d.TotalBytes
			dir.Usable = d.UsableBytes
		}
		working = append(working, dir)
	}
	return working
}

// askSizes reads the sizes of some partitions.
func (r round) askSizes(ctx context.Context, c *kclient.Client) (func(*world), error) {
	dirs, err := kclient.ReadLogDirs(ctx, c.To(r.addr), r.sizes.Each)
	if err != nil {
		return nil, err
	}
	return func(w *world) { w.applyLogDirs(r.broker, dirs) }, dirs.Err()
}

// applyLogDirs processes the failed directories of a broker, and the sizes of the partitions that it leads.
func (w *world) applyLogDirs(broker int32, dirs kclient.LogDirs) {
	w.Broker(broker).FailedDirs = dirs.Failed()
	for at, size := range dirs.Sizes {
		if p := w.Partition(at); p != nil && p.Leader == broker && p.Size != size {
			w.change(at.Topic, at.Partition, func(p *admin.Partition) { p.Size = size })
		}
	}
}

// readers are the protocol types of groups that read topics. Other groups, such as Kafka Connect's workers, only
// distribute work.
var readers = []string{"", "consumer", admin.Share, admin.Streams}

// listGroups waits a moment for a broker that is loading its groups, as it does after the first request for a coordinator.
func listGroups(ctx context.Context, c *kclient.Client, addr string) (kmsg.Response, error) {
	const attempts, pause = 5, 50 * time.Millisecond
	for attempt := 1; ; attempt++ {
		resp, err := c.Ask(ctx, addr, kmsg.NewPtrListGroupsRequest())
		if attempt == attempts || !errors.Is(err, kerr.CoordinatorLoadInProgress) {
			return resp, err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// askGroups reads the groups that the broker coordinates.
func (r round) askGroups(ctx context.Context, c *kclient.Client) (func(*world), error) {
	var resp kmsg.Response
	var guess groupGuess
	err := kclient.InOrder(ctx, r.probe(c), func(ctx context.Context) (err error) {
		resp, err = listGroups(ctx, c, r.addr)
		if r.probes != nil && errors.Is(err, kerr.CoordinatorLoadInProgress) {
			r.probes.isLoading.Store(true)
		}
		return err
	}, r.guess(c, &guess))
	if err != nil {
		return nil, err
	}
	others := map[string]string{}
	listed := slices.DeleteFunc(resp.(*kmsg.ListGroupsResponse).Groups, func(g kmsg.ListGroupsResponseGroup) bool {
		if !slices.Contains(readers, g.ProtocolType) {
			others[g.Group] = g.ProtocolType
		}
		return others[g.Group] != "" || !r.groups && g.Group != r.group
	})
	groups := guess.groups
	if !guess.fits(listed) {
		if groups, err = r.describeGroups(ctx, c, listed); err != nil {
			return nil, err
		}
	}
	at := time.Now()
	return func(w *world) {
		w.groupHistory.Apply(r.broker, groups, r.groups, at)
		if w.otherGroups != nil {
			maps.Copy(w.otherGroups, others)
		}
	}, nil
}

// noteEnd adds the end of a partition to the history. elapsed is the time since the reading before.
func (w *world) noteEnd(t *admin.Topic, p *admin.Partition, end int64, at time.Time, elapsed time.Duration) {
	if times := w.backlog.Find(admin.TopicPartition{Topic: t.Name, Partition: p.ID}); times != nil {
		times.NoteEnd(at.Add(-elapsed), at, end)
	}
	if w.Observed.IsZero() {
		return
	}
	if p.End >= 0 && end > p.End && !t.Internal && len(t.Partitions) > 1 {
		w.partitionHistory.CountWrites(t, p.ID, end-p.End, at.Add(-elapsed))
	}
}
