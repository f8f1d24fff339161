package observe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/internal/route"
)

// round holds the queries to one broker in one refresh: a few requests, however many topics there are.
type round struct {
	broker  int32
	addr    string
	offsets asked     // partitions led by the broker whose end offsets are needed
	starts  asked     // partitions of offsets whose log start offsets are needed too
	stable  asked     // partitions of offsets whose last stable offsets are needed too
	since   time.Time // if not zero, also read the first offsets at this time
	logDirs bool      // read the sizes of all its partitions
	sizes   asked     // read the sizes of these partitions only
	groups  bool
	group   string // read only this group
	commits commitFilter
}

// run sends the requests and posts each answer as it arrives. The first unanswered request ends the round.
func (r round) run(ctx context.Context, c *kclient.Client, post func(func(*world))) {
	steps := r.steps()
	if len(steps) == 0 {
		steps = append(steps, step{ask: r.ping})
	}
	for _, s := range steps {
		if !r.take(ctx, c, post, s) {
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
	offsets := func(wanted asked, which int64) {
		for _, some := range wanted.pieces(admin.OffsetsAtOnce) {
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

// take returns false if the broker did not answer.
func (r round) take(ctx context.Context, c *kclient.Client, post func(func(*world)), s step) bool {
	apply, err := s.ask(ctx, c)
	if ctx.Err() != nil {
		return false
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
		b := w.broker(r.broker)
		if !answers {
			b.Error = r.reason(err)
			noteFailure(b, at)
			w.noteUnread(s.what+" of "+admin.NodeName(r.broker), nil)
			return
		}
		b.Answered, b.Error = at, ""
		b.History.FailingSince = time.Time{}
		if s.what != "" {
			w.noteUnread(s.what+" of "+admin.NodeName(r.broker), err)
		}
		if apply != nil {
			apply(w)
		}
	})
	return answers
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
	}
	return failed != nil
}

// ping only checks that the broker answers.
func (r round) ping(ctx context.Context, c *kclient.Client) (func(*world), error) {
	_, noteTime, err := r.askTimed(ctx, c, kclient.APIVersions())
	return noteTime, err
}

// askTimed sends a request that costs the broker little. It also returns the change that records its response time.
func (r round) askTimed(ctx context.Context, c *kclient.Client, req kmsg.Request) (kmsg.Response, func(*world), error) {
	begun := time.Now()
	resp, err := c.Ask(ctx, r.addr, req)
	took := time.Since(begun)
	isUsable := err == nil && c.Throttled() == 0
	return resp, func(w *world) {
		if isUsable {
			w.brokerHistory.noteResponse(w.broker(r.broker), took)
		}
	}, err
}

// The timestamps for the ends of a log.
const (
	latest   = -1
	earliest = -2

	lastStable = -100 // latest, for readers of committed records; never sent
)

func offsetsRequest(wanted asked, which int64) *kmsg.ListOffsetsRequest {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = -1
	timestamp := which
	if which == lastStable {
		timestamp, req.IsolationLevel = latest, 1
	}
	req.Topics = make([]kmsg.ListOffsetsRequestTopic, 0, len(wanted))
	for _, one := range wanted {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic, t.Partitions = one.topic, make([]kmsg.ListOffsetsRequestTopicPartition, 0, len(one.partitions))
		for _, id := range one.partitions {
			q := kmsg.NewListOffsetsRequestTopicPartition()
			q.Partition, q.CurrentLeaderEpoch, q.Timestamp, q.MaxNumOffsets = id, -1, timestamp, 1
			t.Partitions = append(t.Partitions, q)
		}
		req.Topics = append(req.Topics, t)
	}
	return req
}

func (r round) askOffsets(ctx context.Context, c *kclient.Client, wanted asked, which int64) (func(*world), error) {
	resp, noteTime, err := r.askTimed(ctx, c, offsetsRequest(wanted, which))
	if err != nil {
		return nil, err
	}
	at := time.Now()
	return func(w *world) {
		if which == latest {
			noteTime(w)
		}
		for _, t := range resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, q := range t.Partitions {
				w.applyListed(admin.TopicPartition{Topic: t.Topic, Partition: q.Partition}, &q, which, at)
			}
		}
	}, denied(resp.(*kmsg.ListOffsetsResponse))
}

// applyListed processes the offset of one partition in a response.
func (w *world) applyListed(in admin.TopicPartition, q *kmsg.ListOffsetsResponseTopicPartition, which int64, at time.Time) {
	offset := q.Offset
	if len(q.OldStyleOffsets) > 0 {
		offset = q.OldStyleOffsets[0]
	}
	switch {
	case q.ErrorCode != 0:
	case which >= 0:
		w.since[in] = offset
	case offset < 0:
	case which == lastStable:
		w.transactions.applyStable(in, offset, at)
	case which == latest:
		w.noteEndEpoch(in, offset, q.LeaderEpoch, at)
		fallthrough
	default:
		w.applyOffset(in.Topic, in.Partition, which, offset, at)
	}
}

// denied returns why an offset is missing. It ignores errors that only mean a change of the partition's leader.
func denied(resp *kmsg.ListOffsetsResponse) error {
	for _, t := range resp.Topics {
		for _, q := range t.Partitions {
			if err := kclient.Permission(kclient.ProtocolError(q.ErrorCode, nil), resp.Key(), t.Topic); err != nil && !kerr.IsRetriable(err) {
				return fmt.Errorf("%s: %w", admin.TopicPartition{Topic: t.Topic, Partition: q.Partition}, err)
			}
		}
	}
	return nil
}

func (w *world) applyOffset(topic string, partition int32, which, offset int64, at time.Time) {
	t, ok := w.topics[topic]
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
	if known.End == offset && known.PerSecond == 0 {
		return // most of thousands do not change
	}
	w.change(topic, partition, func(p *admin.Partition) {
		p.PerSecond, p.End = rate(p.PerSecond, p.End, offset, elapsed), offset
	})
}

// reread records when the end of a partition was read, and returns the time since the previous reading. The time is
// stored outside the partition, because a changed partition would be copied for the next snapshot even though nothing
// was written.
func (c *clusterState) reread(topic string, partition int, at time.Time) time.Duration {
	times := c.endsAt[topic]
	if missing := partition + 1 - len(times); missing > 0 {
		times = append(times, make([]time.Time, missing)...)
		c.endsAt[topic] = times
	}
	before := times[partition]
	times[partition] = at
	return at.Sub(before)
}

// askLogDirs reads the sizes of all replicas on the broker.
func (r round) askLogDirs(ctx context.Context, c *kclient.Client) (func(*world), error) {
	resp, err := c.Ask(ctx, r.addr, kmsg.NewPtrDescribeLogDirsRequest())
	if err != nil {
		return nil, err
	}
	at, failed := time.Now(), failedDir(resp.(*kmsg.DescribeLogDirsResponse))
	return func(w *world) {
		b := w.broker(r.broker)
		b.LogBytes, b.LogBytesAt = w.applySizes(r.broker, resp.(*kmsg.DescribeLogDirsResponse)), at
		b.Volume = fullest(resp.(*kmsg.DescribeLogDirsResponse))
		b.History.Disk = addDiskUsage(b.History.Disk, admin.DiskUsage{At: at, Volume: b.Volume})
		if failed != nil {
			b.LogBytes = -1
		}
	}, failed
}

// fullest returns the file system with the least share of free space. Brokers report it since Kafka 3.3.
func fullest(resp *kmsg.DescribeLogDirsResponse) (v admin.Volume) {
	for _, d := range resp.Dirs {
		if d.ErrorCode != 0 || d.TotalBytes <= 0 || d.UsableBytes < 0 || v.Total > 0 && float64(d.UsableBytes)/float64(d.TotalBytes) >= float64(v.Usable)/float64(v.Total) {
			continue
		}
		v = admin.Volume{Total: d.TotalBytes, Usable: d.UsableBytes >> 20 << 20} // rounded, so that a recording does not store every change
		for _, t := range d.Topics {
			for _, p := range t.Partitions {
				v.Logs += p.Size
			}
		}
	}
	return v
}

// askSizes reads the sizes of some partitions.
func (r round) askSizes(ctx context.Context, c *kclient.Client) (func(*world), error) {
	req := kmsg.NewPtrDescribeLogDirsRequest()
	for _, one := range r.sizes {
		t := kmsg.NewDescribeLogDirsRequestTopic()
		t.Topic, t.Partitions = one.topic, one.partitions
		req.Topics = append(req.Topics, t)
	}
	resp, err := c.Ask(ctx, r.addr, req)
	if err != nil {
		return nil, err
	}
	return func(w *world) { w.applySizes(r.broker, resp.(*kmsg.DescribeLogDirsResponse)) }, failedDir(resp.(*kmsg.DescribeLogDirsResponse))
}

// failedDir returns why the sizes of some log directories are missing. Without permission, brokers before Kafka 3.2
// return no directories at all.
func failedDir(resp *kmsg.DescribeLogDirsResponse) error {
	for _, d := range resp.Dirs {
		if err := kclient.ProtocolError(d.ErrorCode, nil); err != nil {
			return fmt.Errorf("%s: %w", d.Dir, err)
		}
	}
	if len(resp.Dirs) == 0 {
		return kclient.Permission(kerr.ClusterAuthorizationFailed, resp.Key(), "")
	}
	return nil
}

// applySizes processes the sizes of replicas and returns their sum.
func (w *world) applySizes(broker int32, resp *kmsg.DescribeLogDirsResponse) (total int64) {
	for i := range resp.Dirs {
		if resp.Dirs[i].ErrorCode != 0 {
			continue
		}
		for _, t := range resp.Dirs[i].Topics {
			for _, q := range t.Partitions {
				total += q.Size
				w.applySize(broker, t.Topic, q)
			}
		}
	}
	return total
}

func (w *world) applySize(broker int32, topic string, q kmsg.DescribeLogDirsResponseDirTopicPartition) {
	t, ok := w.topics[topic]
	if !ok || q.IsFuture || int(q.Partition) >= len(t.Partitions) || q.Partition < 0 || t.Partitions[q.Partition].Leader != broker || t.Partitions[q.Partition].Size == q.Size {
		return
	}
	w.change(topic, q.Partition, func(p *admin.Partition) { p.Size = q.Size })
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
	resp, err := listGroups(ctx, c, r.addr)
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
	groups, err := r.describeGroups(ctx, c, listed)
	if err != nil {
		return nil, err
	}
	at := time.Now()
	return func(w *world) {
		w.groupHistory.apply(r.broker, groups, r.groups, at)
		if w.otherGroups != nil {
			maps.Copy(w.otherGroups, others)
		}
	}, nil
}
