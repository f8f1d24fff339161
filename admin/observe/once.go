package observe

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/metrics"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// Once reads the cluster once, or only the topics in [interests.Interest.Only]. If a broker does not
// answer, Once waits for it until the deadline, and the snapshot has the reason. It fails if a broker's address leads to another cluster.
func Once(ctx context.Context, c *kclient.Client, interest interests.Interest) (*admin.Snapshot, error) {
	return once(ctx, c, interest, nil)
}

// once is [Once]. It calls more, unless that is nil, before it creates the snapshot.
func once(ctx context.Context, c *kclient.Client, interest interests.Interest, more func(*look)) (*admin.Snapshot, error) {
	ConnectAhead(c, interest)
	if more != nil {
		connectAheadForProbes(c, interest)
	}
	awaitMode, isCurrent := readModeEarly(ctx, c)
	var isRestricted bool
	awaitRights := readEarly(func(post func(func(*world))) { isRestricted = interest.Only == nil && readRights(ctx, c, post) })
	look, err := beginLook(ctx, c, interest, isCurrent, max(movingRetries, int(interest.CoordinatorWait/movingPause)))
	if err != nil {
		return nil, err
	}
	defer look.check.cancel()
	if interest.NamesOnly {
		look = look.confirmed(c, interest)
		awaitMode(look)
		awaitRights(look.post)
		return look.snapshot(c), cmp.Or(ctx.Err(), look.world.mismatch)
	}
	for isConfirmed := false; !isConfirmed; {
		l := look
		l.prepareForRecords(ctx, c, interest, more != nil)
		wanted := l.world.offsetsWanted(interest, nil)
		l.askForDetails(ctx, c, interest, func() bool {
			awaitRights(l.post)
			return isRestricted
		})
		l.ask(func() { awaitMode(l) })
		l.rounds(l.check.unrefuted, c, func(r *round) {
			r.offsets = wanted.of(r.broker).all()
			r.addToOffsets(interest, more != nil)
		})
		l.waiting.Wait()
		look = l.confirmed(c, interest)
		isConfirmed = look == l
	}
	if look.world.mismatch != nil && more == nil { // a reading with findings reports it as the problem of the cluster
		return nil, look.world.mismatch
	}
	look.world.SealedTopics() // updates the totals
	if look.world.Sum.UnderReplicated > 0 {
		readMoves(ctx, c, look.post)
	}
	readEligible(ctx, c, look.world.weak(), look.post)
	look.readOfflineEnds(ctx, c)
	look.compareSuspects(ctx, c)
	if more != nil {
		more(look)
	} else if interest.Readers {
		look.readReaders(forSearches(ctx, c, interest), c, interest)
	}
	return look.snapshot(c), ctx.Err()
}

// askForDetails begins to read the versions, the metrics, the configs and the ZooKeeper nodes. isRestricted waits for the user's rights.
func (l *look) askForDetails(ctx context.Context, c *kclient.Client, interest interests.Interest, isRestricted func() bool) {
	answering, topics := l.world.answeringIDs(), l.topics()
	zooKeeperNodes := slices.Clone(l.world.quorum.coordinators) // before readQuorum puts the KRaft controllers there
	var brokers []int32
	if interest.BrokerMinISR {
		brokers = l.world.registeredIDs()
	}
	if urls := l.world.metricsURLs(interest.Group, c.Config().Metrics); len(urls) > 0 {
		l.ask(func() { readInFlight(ctx, metrics.NewMetricsReader(c.Config()), interest.Group, urls, l.post) })
	}
	l.ask(func() {
		if interest.Versions && l.check.passes() { // each new connection of the check begins with the versions
			readVersions(ctx, c, answering, l.post)
		}
	})
	l.ask(func() {
		readBrokerMinISR(l.check.unrefuted, c, brokers, l.post)
		mayBeDenied := isRestricted()
		if interest.Only == nil && c.CostsThreads(ctx) && !l.check.passes() { // a broker that is cut off would wait for ZooKeeper
			return
		}
		if mayBeDenied { // so that the configs of topics cause no denials
			c.LearnDenials(ctx)
		}
		c.LookAtZooKeeper(ctx) // also if there is no topic
		readMinISR(ctx, c, topics, l.post)
	})
	if interest.Configs != "" {
		l.ask(func() { readConfigs(ctx, c, interest.Configs, l.post) })
	}
	prober := c.Config().Prober()
	for _, coordinator := range zooKeeperNodes {
		l.ask(func() {
			answer, err := askCoordinator(l.check.unrefuted, prober, coordinator.Address, interest.Coordinators, c.Config().Deadline)
			l.post(func(w *world) { w.applyCoordinator(coordinator.Address, answer, err) })
		})
	}
}

// snapshot ends a reading.
func (l *look) snapshot(c *kclient.Client) *admin.Snapshot {
	l.world.ofClient = viewOf(c)
	s := l.world.snapshot(time.Now())
	s.EndsAt, s.OtherGroups = l.world.EndsAt, l.world.otherGroups // safe to share, because the world does not change any more
	return s.Without(c.Config().Missing...)
}

// interimSnapshot is [look.snapshot] for a reading that continues.
func (l *look) interimSnapshot(c *kclient.Client) *admin.Snapshot {
	s := l.snapshot(c)
	s.EndsAt, s.OtherGroups = map[string][]time.Time{}, nil // the world still changes them
	return s
}

// ConnectAhead begins to open the connections that every reading with an interest needs.
func ConnectAhead(c *kclient.Client, interest interests.Interest) {
	if c.Config().ListsNames { // one broker may be enough
		return
	}
	c.ConnectAhead(kmsg.Metadata)
	if interest.Only != nil || interest.NamesOnly {
		return
	}
	searches := interest.Groups && interest.Readers // among all groups, nearly always one has no member
	c.ConnectAheadForAllTopics(interest.LogDirs || searches && !searchesInline(c, interest))
	if searches && !c.Config().WithoutRecords {
		c.ConnectAhead(kmsg.Fetch)
	}
}

// prepareForRecords begins to open the connections for searches and probes, if the groups show that some will follow.
func (l *look) prepareForRecords(ctx context.Context, c *kclient.Client, interest interests.Interest, isForFindings bool) {
	isInline := searchesInline(c, interest)
	for id := range l.brokersToSearch(interest, isForFindings) {
		if !isInline {
			c.ConnectAhead(kmsg.DescribeLogDirs, id) // searches by time use the same kind of connection
		}
		if isForFindings && interest.AllOffsets {
			c.ConnectAhead(kmsg.DescribeLogDirs, id, id) // the survey searches beside the past
		}
		if !c.Config().WithoutRecords {
			c.ConnectAhead(kmsg.Fetch, id)
		}
	}
	if g := l.world.Groups[interest.Group]; g != nil && isForFindings && l.prepareForCommits(ctx, c) && !isInline {
		c.ConnectAhead(kmsg.DescribeLogDirs, g.Coordinator, g.Coordinator) // its commits and its topics are searched at the same time
	}
	if !isForFindings && interest.Readers {
		l.prepareForHead(ctx, c, interest)
	}
}

// brokersToSearch returns the leaders and coordinators of the groups whose records a reading may search.
func (l *look) brokersToSearch(interest interests.Interest, isForFindings bool) map[int32]bool {
	brokers := map[int32]bool{}
	for _, g := range l.world.Groups {
		if !isForFindings && (!interest.Readers || len(g.Members) > 0) {
			continue
		}
		for i := range g.Partitions {
			if p := l.world.Partition(g.Partitions[i].At()); p != nil {
				brokers[p.Leader], brokers[g.Coordinator] = true, true
			}
		}
	}
	return brokers
}

// prepareForCommits begins to check the permission to read commits, and reports whether the reading may get to them.
func (l *look) prepareForCommits(ctx context.Context, c *kclient.Client) bool {
	if c.Config().WithoutRecords || c.Config().WithoutPast || l.world.Topics[offsetsTopic] == nil {
		return false
	}
	l.ask(func() { _ = c.MayFetchCommits(ctx) }) // the reader of the commits gets the answer
	return true
}

// quorumCheck reports whether the quorum of KRaft shows that some metadata is current, which saves the comparison with other brokers.
type quorumCheck func(*kmsg.MetadataResponse) bool

// readModeEarly is [readEarly] for the mode, and for the quorum of KRaft.
func readModeEarly(ctx context.Context, c *kclient.Client) (await func(*look), isCurrent quorumCheck) {
	awaitMode := readEarly(func(post func(func(*world))) { readMode(ctx, c, post) })
	var hasAskedQuorum bool
	described := make(chan *kmsg.DescribeQuorumResponse, 1)
	awaitQuorum := readEarly(func(post func(func(*world))) {
		defer close(described)
		if hasAskedQuorum = offersQuorum(ctx, c); hasAskedQuorum {
			described <- readQuorum(ctx, c, nil, post)
		}
	})
	isCurrent = func(m *kmsg.MetadataResponse) bool {
		if !c.Config().ListsNames { // other readings ask each broker anyway
			return false
		}
		select {
		case resp := <-described:
			return haveAllMetadata(resp, m)
		case <-time.After(c.Config().Hedge): // a broker that is cut off waits for a controller
			return false
		}
	}
	return func(l *look) {
		if awaitMode(l.post); !l.showsQuorum() {
			return
		}
		if awaitQuorum(l.post); !hasAskedQuorum {
			readQuorum(ctx, c, nil, l.post)
		}
	}, isCurrent
}

// readEarly starts a read that needs no metadata, before there is a world. The result waits for the read, and posts its changes.
func readEarly(read func(post func(func(*world)))) (await func(post func(func(*world)))) {
	var changes []func(*world)
	var reading background.Group
	reading.Go(func() { read(func(apply func(*world)) { changes = append(changes, apply) }) })
	return func(post func(func(*world))) {
		reading.Wait()
		for _, apply := range changes {
			post(apply)
		}
	}
}

// A new coordinator usually loads its groups within these attempts.
const (
	movingRetries = 5
	movingPause   = 300 * time.Millisecond
)

// beginLook reads the metadata and the groups. It begins again while groups move to another coordinator. Without groups, the check of
// the metadata may still be running.
func beginLook(ctx context.Context, c *kclient.Client, interest interests.Interest, isCurrent quorumCheck, retries int) (*look, error) {
	begun := time.Now()
	first, err := metadataOf(ctx, c, interest)
	if err != nil {
		return nil, err
	}
	if interest.LogDirs && interest.Only != nil {
		c.ConnectAheadToLeaders(kmsg.DescribeLogDirs, first)
	}
	check := checkMetadata(ctx, c, interest, first, isCurrent)
	if interest.Only == nil && (asksLeaders(c, interest) || interest.Configs != "") && !check.passes() {
		check = check.correction()
	}
	look := lookAtGroups(c, interest, check, begun)
	if !interest.Groups && interest.Group == "" {
		return look, nil
	}

	look = look.confirmed(c, interest)
	isMoving := look.probes.hasMoved.Load() || (interest.CoordinatorWait > 0 && look.probes.isLoading.Load())
	if isMoving && retries > 0 && sleep.For(ctx, movingPause) == nil {
		look.check.cancel()
		return beginLook(ctx, c, interest, isCurrent, retries-1)
	}
	look.seekNamedGroup(ctx, c, interest.Group)
	return look, nil
}

// metadataCheck compares the metadata of one broker with the other brokers. They nearly always agree, so a reading continues meanwhile,
// and begins again if they do not.
type metadataCheck struct {
	metadata  *kmsg.MetadataResponse
	cutOff    []int32
	unrefuted context.Context // ends if the check fails
	cancel    context.CancelFunc
	// correction waits for the check. It returns nil, or the current metadata, which needs no further check.
	correction func() *metadataCheck
}

func checkMetadata(
	ctx context.Context, c *kclient.Client, interest interests.Interest, first *kmsg.MetadataResponse, isCurrent quorumCheck,
) *metadataCheck {
	unrefuted, cancel := context.WithCancel(ctx)
	var correction *metadataCheck
	var comparing background.Group
	comparing.Go(func() {
		current, cutOff := first, []int32(nil)
		if interest.Only == nil && !isCurrent(first) {
			current, cutOff = c.CompareMetadata(ctx, first)
		}
		switch {
		case asksLeaders(c, interest):
			current = c.MetadataOfLeaders(ctx, current, interest.Only)
		case interest.Only != nil && !lacksOnlyOptional(first, interest):
			current = c.Confirmed(ctx, first)
		}
		if current != first || len(cutOff) > 0 {
			correction = &metadataCheck{current, cutOff, ctx, cancel, func() *metadataCheck { return nil }}
			cancel()
		}
	})
	return &metadataCheck{first, nil, unrefuted, cancel, func() *metadataCheck {
		comparing.Wait()
		return correction
	}}
}

// lacksOnlyOptional reports whether all topics are optional and unknown, as before their creation. The controller then has the last word.
func lacksOnlyOptional(m *kmsg.MetadataResponse, interest interests.Interest) bool {
	return !slices.ContainsFunc(m.Topics, func(t kmsg.MetadataResponseTopic) bool {
		return len(t.Partitions) > 0 || t.Topic == nil || !slices.Contains(interest.Optional, *t.Topic)
	})
}

// passes waits for the check.
func (m *metadataCheck) passes() bool { return m.correction() == nil }

// confirmed waits for the check of the metadata. It returns l, or a new look at the corrected metadata.
func (l *look) confirmed(c *kclient.Client, interest interests.Interest) *look {
	if l.check.passes() {
		return l
	}
	return lookAtGroups(c, interest, l.check.correction(), l.begun)
}

// lookAtGroups makes a world from metadata, and adds the groups. They come first, because they determine whose offsets are needed.
func lookAtGroups(c *kclient.Client, interest interests.Interest, check *metadataCheck, begun time.Time) *look {
	ctx := check.unrefuted
	look := &look{world: newWorld(c.Config()), begun: begun, check: check}
	resp := *check.metadata // the check still reads it
	resp.Topics = slices.Clone(resp.Topics)
	if (interest.Groups || interest.Readers) && interest.Only != nil {
		look.readGroupVisibility(ctx, c, &resp)
	}
	look.world.applyMetadata(&resp, time.Now())
	look.world.markCutOff(check.cutOff)
	if interest.Only != nil && !interest.NamesOnly {
		look.world.noteUnread(admin.UnreadTopics, deniedTopic(&resp))
	}
	if !interest.Groups && interest.Group == "" {
		return look
	}

	look.world.otherGroups = map[string]string{}
	look.probes = probesOf(look.world)
	look.rounds(ctx, c, func(r *round) { r.groups, r.group, r.probes = interest.Groups, interest.Group, look.probes })
	return look
}

// addToOffsets makes a round also read the starts, the sizes and, for findings, the stable offsets of its partitions.
func (r *round) addToOffsets(interest interests.Interest, isForFindings bool) {
	r.starts, r.since, r.logDirs = r.offsets, interest.Since, interest.LogDirs && interest.Only == nil
	if isForFindings && interest.AllOffsets {
		r.stable = r.offsets
	}
	if interest.LogDirs && interest.Only != nil {
		r.sizes = r.offsets
	}
}

// asksLeaders reports whether a reading needs the metadata of each leader.
func asksLeaders(c *kclient.Client, interest interests.Interest) bool {
	return interest.EachBroker || slices.ContainsFunc(c.Config().Missing, isCutFromPeer)
}

// isCutFromPeer reports a cut between two brokers. Both stay members, but one may miss the changes of an ISR.
func isCutFromPeer(m admin.Missing) bool { return m.HasPeer }

// deniedTopic returns an error if the user may not know whether a requested topic exists.
func deniedTopic(resp *kmsg.MetadataResponse) error {
	for _, t := range resp.Topics {
		if t.Topic != nil && t.ErrorCode == kerr.TopicAuthorizationFailed.Code {
			return kclient.Permission(kerr.TopicAuthorizationFailed, resp.Key(), *t.Topic)
		}
	}
	return nil
}

// look is a single reading of a cluster with many goroutines.
type look struct {
	mu      sync.Mutex
	world   *world
	begun   time.Time
	check   *metadataCheck // nil for a look that reads no metadata
	probes  *groupProbes   // nil without groups
	waiting background.Group
}

func (l *look) post(apply func(*world)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	apply(l.world)
}

func (l *look) ask(f func()) { l.waiting.Go(f) }

func (l *look) showsQuorum() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.world.mode == admin.ModeKRaft && !l.world.quorum.isHidden
}

func (l *look) topics() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	names := make([]string, 0, len(l.world.Topics))
	for name := range l.world.Topics {
		names = append(names, name)
	}
	return names
}

// rounds queries every broker and waits for all of them.
func (l *look) rounds(ctx context.Context, c *kclient.Client, fill func(*round)) {
	l.mu.Lock()
	var rounds []round
	for id, b := range l.world.Brokers {
		if addr := c.Addr(id); addr != "" && b.Error == "" {
			r := round{broker: id, addr: addr, lookBegun: l.begun}
			fill(&r)
			rounds = append(rounds, r)
		}
	}
	l.mu.Unlock()
	var waiting background.Group
	for _, r := range rounds {
		waiting.Go(func() {
			if len(r.steps()) > 0 || l.check == nil || l.check.passes() { // a response to the check saves a ping
				r.run(ctx, c, l.post)
			}
		})
	}
	waiting.Wait()
}

// metadataOf requests the metadata of some topics, or of all. A topic that was created a moment ago may be unknown to the broker that answers, so it
// asks again for a while.
func metadataOf(ctx context.Context, c *kclient.Client, interest interests.Interest) (*kmsg.MetadataResponse, error) {
	isAwaited := func(t kmsg.MetadataResponseTopic) bool {
		return t.ErrorCode == kerr.UnknownTopicOrPartition.Code && t.Topic != nil && !slices.Contains(interest.Optional, *t.Topic)
	}
	for tries := 1; ; tries++ {
		resp, err := c.Metadata(ctx, interest.Only...)
		if err != nil || tries > 5 || len(interest.Only) == 0 || !slices.ContainsFunc(resp.Topics, isAwaited) {
			return resp, err
		}
		_ = sleep.For(ctx, 100*time.Millisecond)
	}
}

// readBrokerEvidence completes a single reading with the data that only findings about partitions and brokers need.
func (l *look) readBrokerEvidence(ctx context.Context, c *kclient.Client, interest interests.Interest) {
	l.findLosses(ctx, c)
	if interest.AllOffsets {
		l.compareFollowers(ctx, c)
		l.dateSilentLeaders(ctx, c)
		l.dateDepartures(ctx, c, interest.FailureDetails)
	}
}
