package observe

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/kclient"
	"kdrill/internal/sleep"
)

// AllowQuiet lets the observer read less often while the cluster is healthy and [Observer.NoteUse] is not called. It then
// pings the brokers, reads everything in rare rounds, and rations the records that it fetches. Call AllowQuiet before Run.
func (o *Observer) AllowQuiet() { o.quietTimes = defaultQuietTimes }

// NoteUse keeps the quick pace for a while, or returns to it at once.
func (o *Observer) NoteUse() {
	o.used.Store(true)
	if o.pings.Load() {
		o.poke()
	}
}

// askPing is the name of this query in observation.busy.
const askPing = "ping/"

// quietState is the part of an observation that the quiet pace needs.
type quietState struct {
	pace        quietPace
	stages      []func(context.Context) // the rest of a round; each begins when the brokers have answered the one before
	unpublished bool                    // the latest quiet round has no complete snapshot yet
	witnesses   []string                // the topics that pings check
	pingCount   int
	ration      fetchRation
}

// refresh begins a refresh at the present pace, and returns the time to the next one.
func (o *observation) refresh(ctx context.Context) time.Duration {
	now := time.Now()
	o.updatePace(now)
	kind := o.quiet.pace.beginRefresh(now, o.every())
	o.pings.Store(o.quiet.pace.isQuiet)
	switch kind {
	case quickRefresh:
		if len(o.quiet.stages) == 0 { // until then, the groups are as old as the last quiet round
			o.world.quietEvery = 0
		}
		o.poll(ctx, o.askTogether)
	case wakingRound:
		o.poll(ctx, o.askInStages)
	case quietRound:
		o.world.quietEvery = o.quiet.pace.round
		o.quiet.unpublished = true
		o.quiet.witnesses = o.world.busiestTopics()
		o.poll(ctx, o.askInStages)
	case quietPing:
		o.finishQuietRound()
		o.pingBrokers(ctx)
		o.compareFollowers(ctx, now)
		o.compareSuspects(ctx, now)
	}
	if o.quiet.pace.isQuiet {
		return o.quiet.pace.untilPing(now, o.every())
	}
	return sleep.InStep(o.every())
}

// updatePace passes on the reasons for the quick pace that other goroutines have set.
func (o *observation) updatePace(now time.Time) {
	if o.used.Swap(false) {
		o.quiet.pace.noteUse(now)
	}
	if o.wanted().ExactTimes || !o.known() {
		o.quiet.pace.noteTrouble(now)
	}
}

// staysQuiet reports whether a request for a refresh can wait for the next round. The rows in view change without a key, too.
func (o *observation) staysQuiet() bool {
	now := time.Now()
	o.updatePace(now)
	return o.quiet.pace.isQuiet && o.quiet.pace.allowsQuiet(now, o.every())
}

// noteTrouble keeps the quick pace for a while, or returns to it at once.
func (o *observation) noteTrouble(reason string) {
	o.quiet.pace.noteTrouble(time.Now())
	if o.quiet.pace.isQuiet {
		o.cfg.Log.Info("reading the cluster at the quick pace", "reason", reason)
		o.topics.soon()
		o.poke()
	}
}

// afterAnswer continues a round, and schedules a snapshot. At the quiet pace, only a complete round or trouble gets one.
func (o *observation) afterAnswer(ctx context.Context) {
	o.startStages(ctx)
	if len(o.world.partitionHistory.Stopped) > 0 {
		o.failures.Attempt("the comparison of replicas", func() { o.compareSuspects(ctx, time.Now()) })
	}
	switch {
	case !o.quiet.pace.isQuiet:
		o.note(o.hasNewRows())
	case o.world.hasFailure():
		o.noteTrouble("a broker does not answer")
		o.note(true)
	case len(o.busy) == 0:
		o.finishQuietRound()
	}
}

// hasNewRows reports whether the next snapshot is the first one, or has other topics, or the first groups.
func (o *observation) hasNewRows() bool {
	return o.last == nil || o.world.Listed == nil || len(o.last.Groups) == 0 && len(o.world.Groups) > 0
}

// finishQuietRound schedules the snapshot of a round. Answers that are still missing get another one.
func (o *observation) finishQuietRound() {
	if o.quiet.unpublished && len(o.quiet.stages) == 0 {
		o.quiet.unpublished = o.awaitsMoreThanPings()
		o.note(true)
	}
}

func (o *observation) awaitsMoreThanPings() bool {
	for query := range o.busy {
		if !strings.HasPrefix(query, askPing) {
			return true
		}
	}
	return false
}

// askInStages reads the offsets of all brokers before the groups. The ends of the last round would hide a part of the lag.
func (o *observation) askInStages(ctx context.Context, rounds []round) {
	for _, r := range rounds {
		r.groups = false
		r.group = ""
		o.startRound(ctx, r)
	}
	askGroups := func(ctx context.Context) {
		for _, r := range rounds {
			if r.groups || r.group != "" {
				o.startRound(ctx, round{broker: r.broker, addr: r.addr, groups: r.groups, group: r.group})
			}
		}
	}
	o.quiet.stages = []func(context.Context){askGroups, o.askDetails}
}

// startStages begins the next stages of a round, unless a broker still has to answer.
func (o *observation) startStages(ctx context.Context) {
	for len(o.quiet.stages) > 0 && !o.awaitsBroker() {
		stage := o.quiet.stages[0]
		o.quiet.stages = o.quiet.stages[1:]
		stage(ctx)
	}
}

func (o *observation) awaitsBroker() bool {
	for id, b := range o.world.Brokers {
		if b.Registered && o.busy[roundKey(id)] {
			return true
		}
	}
	return false
}

// pingBrokers sends one request to each broker. One of them in turn reports the members and some partitions, because a
// replica may leave the ISR and return between two rounds. The others report the high watermarks of busy partitions.
func (o *observation) pingBrokers(ctx context.Context) {
	ids := o.world.registeredIDs()
	o.quiet.pingCount++
	watched := o.world.watchedWatermarks(o.quiet.witnesses)
	for i, id := range ids {
		r := round{broker: id, addr: o.client.Addr(id)}
		if r.addr == "" {
			continue
		}
		ping := step{ask: r.ping}
		if partitions := watched[id]; len(partitions) > 0 {
			ping.ask = func(ctx context.Context, c *kclient.Client) (func(*world), error) {
				return r.askOffsets(ctx, c, partitions, latest)
			}
		}
		if i == o.quiet.pingCount%len(ids) && !o.world.announced() {
			ping = o.checkWitnesses(id)
		}
		o.start(ctx, askPing+strconv.Itoa(int(id)), func(ctx context.Context, post func(func(*world))) {
			_ = r.take(ctx, o.client, post, ping) // it has posted the error
		})
	}
}

// checkWitnesses returns a ping that compares a broker's metadata with the known state.
func (o *observation) checkWitnesses(broker int32) step {
	topics := o.quiet.witnesses
	return step{ask: func(ctx context.Context, c *kclient.Client) (func(*world), error) {
		resp, err := c.MetadataOf(ctx, broker, topics...)
		if err != nil {
			return nil, err
		}
		return func(w *world) {
			if w.differsFrom(resp) {
				o.noteTrouble("the metadata has changed")
			}
		}, nil
	}}
}

// busiestTopics returns a few topics, and never nil. A follower that falls behind leaves the ISR only where records are written.
func (w *world) busiestTopics() []string {
	const mostTopics, mostPartitions = 20, 200
	topics := slices.Clone(w.Listed)
	slices.SortStableFunc(topics, func(a, b *admin.Topic) int { return cmp.Compare(b.PerSecond, a.PerSecond) })
	names := []string{}
	partitions := 0
	for _, t := range topics {
		if len(names) < mostTopics && partitions+len(t.Partitions) <= mostPartitions {
			names = append(names, t.Name)
			partitions += len(t.Partitions)
		}
	}
	return names
}

// differsFrom reports whether metadata has other brokers, leaders or replicas than the known ones.
func (w *world) differsFrom(resp *kmsg.MetadataResponse) bool {
	for _, t := range resp.Topics {
		for i := range t.Partitions {
			known := w.Partition(admin.TopicPartition{Topic: orEmpty(t.Topic), Partition: t.Partitions[i].Partition})
			if known != nil && !repeats(known, &t.Partitions[i]) {
				return true
			}
		}
	}
	return !slices.Equal(members(resp), w.registeredIDs())
}

// hasFailure reports whether a broker does not answer.
func (w *world) hasFailure() bool {
	for _, b := range w.Brokers {
		if b.Registered && b.Error != "" {
			return true
		}
	}
	return w.problem != ""
}

// lookForTrouble keeps the quick pace if a snapshot or its events need it. Findings do not, because many last for days.
func (o *observation) lookForTrouble(s *admin.Snapshot, events []admin.Event) {
	if o.quietTimes.round == 0 {
		return
	}
	routine := []admin.Kind{admin.KindGroup, admin.KindFinding, admin.KindTopicCreated, admin.KindTopicDeleted, admin.KindConfig}
	if i := slices.IndexFunc(events, func(e admin.Event) bool { return !slices.Contains(routine, e.Kind()) }); i >= 0 {
		o.noteTrouble(string(events[i].Kind()) + " " + events[i].Subject)
	}
	for i := range s.Groups {
		if g := &s.Groups[i]; keepsRebalancing(g, s.At) {
			o.noteTrouble(g.ID + " keeps rebalancing")
		}
	}
	if health := health.Check(s); health.Impaired() {
		o.noteTrouble(health.Why)
	}
}

// keepsRebalancing reports whether a running group has rebalanced twice within a minute. Rounds would miss most of its members.
func keepsRebalancing(g *admin.Group, now time.Time) bool {
	all := g.History.Rebalances
	if len(all) < 2 {
		return false
	}
	last := all[len(all)-1]
	before := all[len(all)-2]
	return last.Members > 0 && before.Members > 0 && now.Sub(before.At) < time.Minute
}
