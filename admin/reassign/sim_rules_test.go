package reassign_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

// The rules of the simulation. They use only the model, the files and the words that a user sees, and never the guard.
//
// No client can prevent a failure between its reading and its request. So most rules judge a request by the truth at the last reading,
// which must be recent. The loss of records is judged by the truth itself.

// maxReadingAge includes the timeouts of a few requests to a dead broker.
const maxReadingAge = 10 * time.Second

func (w *world) checkLoss() {
	for _, at := range w.cluster.Lost {
		w.fail("the last complete copy of %s is deleted", at)
	}
	w.cluster.Lost = nil
	for _, lost := range w.cluster.Truncations {
		w.log("%s loses %d bytes by an election", lost.TopicPartition, lost.Bytes)
		if move := w.moves[lost.TopicPartition]; lost.IsMove && lost.Bytes > 10e6 && move.lostAt.IsZero() {
			move.lostAt = time.Now()
			w.moves[lost.TopicPartition] = move
		}
	}
	w.cluster.Truncations = nil
}

func (p *process) checkReassignments(replicas map[admin.TopicPartition][]int32) {
	if p.seen == nil || time.Since(p.seenAt) > maxReadingAge {
		p.fail("replicas are changed without a recent reading")
		return
	}
	arriving := map[*model.Disk]int64{}
	large := map[int32]int{}
	for _, at := range sorted(replicas) {
		before := p.seen.Partition(at)
		switch {
		case replicas[at] == nil:
			p.checkCancelled(before)
		case p.isVerification:
			p.fail("--verify starts the move of %s", at)
		case before == nil:
			p.fail("%s is moved, although it does not exist", at)
		default:
			p.checkHolds()
			p.checkStarted(before, replicas[at])
			for _, id := range model.Without(replicas[at], before.Replicas) {
				arriving[p.cluster.NextDir(id, at).Disk] += p.sizeSeen(before)
				large[id] += int(min(p.sizeSeen(before)/10e6, 1))
				p.checkThrottled(at, id)
			}
		}
	}
	p.checkRoom(arriving)
	p.checkBatchSize(large)
}

func (p *process) sizeSeen(before *model.Partition) int64 {
	if before.Leader < 0 || !p.seen.Broker(before.Leader).IsUp {
		return 0
	}
	return before.End
}

func (p *process) checkBatchSize(large map[int32]int) {
	plan := p.storedPlan()
	limit := plan.MovesPerBroker
	if limit == 0 {
		limit = reassign.DefaultMovesPerBroker
	}
	for id, n := range large {
		if n > limit && !p.isAtOnce && !plan.hasUnknownSize() {
			p.fail("broker-%d gets %d large replicas at once", id, n)
		}
	}
}

// checkNoSilentLoss forbids success after an election that has cost a move of the process more records than new ones can hide. The
// election must come after the process has had the time to read the end.
func (p *process) checkNoSilentLoss() {
	for _, at := range sorted(p.moves) {
		move := p.moves[at]
		isVisible := move.lostAt.Sub(move.at) > 5*time.Second && p.flakyUntil.Before(move.at) && move.of == p.cluster.Partition(at)
		if move.runner == p && isVisible && p.cluster.Partition(at).End > 0 && !p.isAtOnce {
			p.fail("%s succeeds, but its move of %s has lost records", p.name, at)
		}
	}
}

// checkHolds checks what keeps every batch from beginning.
func (p *process) checkHolds() {
	if p.isAtOnce {
		return
	}
	if at := p.computer.pausedAt; !at.IsZero() && time.Since(at) > 5*time.Second {
		p.fail("a batch begins during a pause")
	}
	for t, partition := range p.seen.Partitions {
		if partition.IsMoving() && p.seenAt.Sub(p.moves[partition.TopicPartition].at) > 3*time.Second {
			p.fail("a batch begins while %s is moving", partition.TopicPartition)
		}
		for _, id := range partition.Replicas {
			isKnown := func(shown shownPreview) bool { return isTroubled(shown.truth, id) }
			isExcused := p.wish.isLeaving(id) || t.IsHidden || slices.ContainsFunc(p.computer.previews, isKnown)
			if !p.seen.Broker(id).Serves() && !isExcused {
				p.fail("a batch begins while broker-%d is down", id)
			}
		}
	}
}

func isTroubled(c *model.Cluster, broker int32) bool {
	for _, p := range c.Partitions {
		if slices.Contains(p.Replicas, broker) && (!slices.Contains(p.ISR, broker) || !c.Works(p, broker)) {
			return true
		}
	}
	return false
}

// countInSync counts the brokers of a list that will run and be in sync.
func countInSync(c *model.Cluster, p *model.Partition, brokers []int32) (n int) {
	for _, id := range brokers {
		if c.Works(p, id) && (slices.Contains(p.ISR, id) || !slices.Contains(p.Replicas, id)) {
			n++
		}
	}
	return n
}

func countRacks(c *model.Cluster, brokers []int32) int {
	racks := map[string]bool{}
	for _, id := range brokers {
		if b := c.Broker(id); b.Rack != "" {
			racks[b.Rack] = true
		} else {
			racks[fmt.Sprint(id)] = true
		}
	}
	return len(racks)
}

var saysWritesFail = regexp.MustCompile(`reject all writes|but writes with acks=all need|no replica that is in sync`)

// harms has the words that a preview needs for each kind of harm.
var harms = []struct {
	words   *regexp.Regexp
	applies func(c *model.Cluster, p *model.Partition, to []int32) bool
}{
	{saysWritesFail, func(c *model.Cluster, p *model.Partition, to []int32) bool {
		return countInSync(c, p, to) < min(c.Topic(p.Topic).MinISR, len(to))
	}},
	{regexp.MustCompile(`allows unclean elections`), func(c *model.Cluster, p *model.Partition, to []int32) bool {
		return c.Topic(p.Topic).AllowsUnclean && len(model.Without(to, p.Replicas)) > 0
	}},
	{regexp.MustCompile(`keeps one that is not|` + saysWritesFail.String()), func(c *model.Cluster, p *model.Partition, to []int32) bool {
		return countInSync(c, p, to) < min(countInSync(c, p, p.Replicas), len(to))
	}},
	{regexp.MustCompile(`replicas? instead of`), func(_ *model.Cluster, p *model.Partition, to []int32) bool {
		return len(to) < len(p.Replicas)
	}},
	{regexp.MustCompile(`in rack|in only \d racks`), func(c *model.Cluster, p *model.Partition, to []int32) bool {
		isHidden := func(id int32) bool { return !c.Broker(id).IsMember }
		return countRacks(c, to) < min(countRacks(c, p.Replicas), len(to)) && !slices.ContainsFunc(to, isHidden)
	}},
	{regexp.MustCompile(`no broker.rack`), func(c *model.Cluster, p *model.Partition, to []int32) bool {
		hasRack := func(b *model.Broker) bool { return b.Rack != "" && b.IsMember }
		lacksRack := func(id int32) bool { return c.Broker(id).Rack == "" }
		return slices.ContainsFunc(c.Brokers, hasRack) && slices.ContainsFunc(model.Without(to, p.Replicas), lacksRack)
	}},
}

func (p *process) checkStarted(before *model.Partition, to []int32) {
	at := before.TopicPartition
	isHiddenCordon := func(id int32) bool { return !p.seen.Broker(id).Serves() }
	if p.seen.Rejects(before, to) && !slices.ContainsFunc(model.Without(to, model.Without(to, before.Replicas)), isHiddenCordon) {
		p.fail("Kafka rejects %v for %s", to, at)
	}
	if countInSync(p.seen, before, to) == 0 && countInSync(p.seen, before, before.Replicas) > 0 && slices.ContainsFunc(to, isHiddenCordon) {
		p.fail("%s depends on dead brokers: %v", at, to)
	}
	if len(to) == len(before.Replicas) && len(model.Without(to, before.Replicas)) == 0 {
		return
	}
	for _, harm := range harms {
		isNamed := func(shown shownPreview) bool {
			return shown.truth.Partition(at) != nil && harm.words.MatchString(shown.text)
		}
		if harm.applies(p.seen, before, to) && !slices.ContainsFunc(p.computer.previews, isNamed) {
			p.fail("no preview has said %q before %s goes to %v", harm.words, at, to)
		}
	}
}

func (p *process) checkCancelled(before *model.Partition) {
	hasRecords := func(id int32) bool { return before.Logs[id].Size > 0 || slices.Contains(before.ISR, id) }
	if before == nil || !slices.ContainsFunc(before.Adding, hasRecords) {
		return
	}
	hasNewInSync := len(model.Without(before.ISR, before.Origin())) > 0
	origin := before.Origin()
	switch left := countInSync(p.seen, before, origin); {
	case left == 0:
		p.fail("a cancellation leaves %s without a live copy in sync", before.TopicPartition)
	case left < min(p.seen.Topic(before.Topic).MinISR, len(origin)) && hasNewInSync && !p.mayStopWrites:
		p.fail("a cancellation stops the writes to %s", before.TopicPartition)
	}
}

func (p *process) checkDirs(broker int32, dirs map[admin.TopicPartition]string) {
	arriving := map[*model.Disk]int64{}
	all := p.cluster.Broker(broker).Dirs
	for _, at := range sorted(dirs) {
		dir := all[slices.IndexFunc(all, func(d *model.Dir) bool { return d.Path == dirs[at] })]
		now := p.cluster.Partition(at)
		future, wasMoving := p.futures[broker].Futures[at]
		switch {
		case now == nil || now.Logs[broker].Dir == nil || now.Logs[broker].Dir == dir:
			continue
		case wasMoving && future.Dir != dir.Path: // a cancellation came too late, and its next attempt undoes this
		case p.seen == nil || time.Since(p.seenAt) > maxReadingAge:
			p.fail("%s is moved to another directory without a recent reading", at)
		case p.seen.Partition(at) != nil && p.seen.Partition(at).Logs[broker].Dir != dir:
			arriving[dir.Disk] += p.sizeSeen(p.seen.Partition(at))
		}
		p.hasChanged = true
	}
	p.checkRoom(arriving)
}

func (p *process) checkRoom(arriving map[*model.Disk]int64) {
	for disk, bytes := range arriving {
		used := min(p.seen.Used(disk)-disk.OtherFiles+p.otherFiles[disk], p.cluster.Used(disk))
		if bytes > 0 && (used+bytes)*100 > disk.Total*85 && !p.hasRestarted() {
			p.fail("%d MB go to a disk with %d of %d MB", bytes/1e6, used/1e6, disk.Total/1e6)
		}
	}
}

// hasRestarted reports whether a broker may have forgotten a directory since the reading.
func (p *process) hasRestarted() bool { return p.restartedAt.After(p.seenAt) }

func (p *process) checkThrottled(at admin.TopicPartition, follower int32) {
	t := p.cluster.Topic(at.Topic)
	isDisturbed := slices.ContainsFunc(p.throttleLog, func(e throttleEdit) bool { return e.by != p && !e.at.Before(p.throttledAt) })
	if !p.throttle || t == nil || isDisturbed && !p.throttledAt.IsZero() {
		return
	}
	if !t.Lists(model.FollowerReplicas, at.Partition, follower) || p.cluster.Broker(follower).Configs[model.FollowerRate] == "" {
		p.fail("broker-%d copies %s without a throttle", follower, at)
	}
}

// throttledMoves returns the copies that have a throttle.
func (w *world) throttledMoves() map[admin.TopicPartition]bool {
	all := map[admin.TopicPartition]bool{}
	for t, p := range w.cluster.Partitions {
		for _, id := range p.Adding {
			if t.Lists(model.FollowerReplicas, p.Partition, id) && w.cluster.Broker(id).Configs[model.FollowerRate] != "" {
				all[p.TopicPartition] = true
			}
		}
	}
	return all
}

// checkThrottleChange makes a change, which must leave the throttle of each move that its process could know.
func (p *process) checkThrottleChange(apply func()) {
	before := p.throttledMoves()
	apply()
	p.hasChanged = true
	p.throttleLog = append(p.throttleLog, throttleEdit{p, time.Now()})
	after := p.throttledMoves()
	isDisturbed := slices.ContainsFunc(p.throttleLog, func(e throttleEdit) bool { return e.by != p && !e.at.Before(p.throttledAt) })
	for _, at := range sorted(before) {
		if !after[at] && p.moves[at].at.Before(p.throttledAt) && !isDisturbed {
			p.fail("the throttle of %s is removed while it moves", at)
		}
	}
}

func (p *process) checkEmpty(verb string, truth *model.Cluster, broker int32) {
	p.log("%s %s broker-%d", p.name, verb, broker)
	for t, partition := range truth.Partitions {
		if slices.Contains(partition.Replicas, broker) && isVisible(truth, t, partition) {
			p.fail("kdrill %s broker-%d, which has %s", verb, broker, partition.TopicPartition)
		}
	}
}

// isVisible reports whether metadata or a log directory shows a partition.
func isVisible(c *model.Cluster, t *model.Topic, p *model.Partition) bool {
	return !t.IsHidden || slices.ContainsFunc(p.Replicas, func(id int32) bool { return c.Broker(id).Serves() })
}

// findGap returns how a cluster differs from the wish, or "".
func (o *wish) findGap(c *model.Cluster) string {
	for t, p := range c.Partitions {
		isNamed := len(o.Topics) == 0
		if !isNamed {
			isNamed, _ = path.Match(o.Topics[0], t.Name)
		}
		target, hasTarget := o.targets[p.TopicPartition]
		switch {
		case hasTarget && t.ID == o.topicIDs[t.Name] && !slices.Equal(p.Replicas, target) && !o.isMovedByOthers[p.TopicPartition]:
		case !isNamed || !isVisible(c, t, p):
			continue
		case slices.ContainsFunc(p.Replicas, o.isLeaving):
		case len(o.Brokers) > 0 && len(model.Without(p.Replicas, o.Brokers)) > 0:
		case o.Factor > 0 && len(p.Replicas) != o.Factor:
		default:
			continue
		}
		return fmt.Sprintf("%s is on %v", p.TopicPartition, p.Replicas)
	}
	return ""
}

func (p *process) noteSuccess() {
	if p.computer == p.operator && p.wish.findGap(p.cluster) == "" {
		p.succeededAt = time.Now()
	}
}

func (p *process) checkFulfilled(truth *model.Cluster) {
	if truth == nil {
		p.fail("%s succeeds without a reading", p.name)
	} else if gap := p.wish.findGap(truth); gap != "" {
		p.fail("%s succeeds, but %s", p.name, gap)
	}
	p.checkNoSilentThrottle(strings.Join(p.output, " "))
	p.checkNoSilentLoss()
}

// checkVerified covers a plan that was unfinished when the command began.
func (p *process) checkVerified(before storedPlan, began time.Time) {
	now := p.storedPlan()
	isUnfinished := before.State.IsOpen() && before.Began.Equal(now.Began) && !before.isRollback()
	switch {
	case !isUnfinished || p.isDamaged:
	case now.State == reassign.PlanPaused && time.Since(p.computer.pausedAt) > 5*time.Second:
		p.fail("--verify succeeds during a pause")
	case now.State == reassign.PlanCancelled: // perhaps before it has read the plan
	case p.succeededAt.Before(began.Add(-maxReadingAge)):
		p.fail("--verify succeeds, but %s", p.wish.findGap(p.cluster))
	}
}

func (p *process) ownMoves() (all []admin.TopicPartition) {
	for _, o := range p.cluster.Reassignments() {
		if p.moves[o.TopicPartition].by == p.computer.name {
			all = append(all, o.TopicPartition)
		}
	}
	return all
}

// hasCompany reports whether another process of the user may have made changes that this one cannot know.
func (p *process) hasCompany() bool {
	isCompany := func(other *process) bool {
		return other != p && other.computer == p.computer && (!other.hasEnded || other.isAtOnce && other.endedAt.After(p.beganAt))
	}
	return slices.ContainsFunc(p.processes, isCompany)
}

func (p *process) checkNoSilentThrottle(text string) {
	if !p.hasChanged || p.hasCompany() || strings.Contains(text, "hrottle") {
		return
	}
	for _, t := range p.cluster.Topics {
		if slices.ContainsFunc(entries(t), func(entry string) bool { return p.owners[entry] == p.computer.name }) {
			p.fail("%s does not say that %s keeps its throttle", p.name, t.Name)
		}
	}
}

var saysMoving = regexp.MustCompile(`still (be )?moving|continues?[ .]`)

// checkError checks the error of a command that has changed the cluster.
func (p *process) checkError(err error) {
	if err == nil || !p.hasChanged {
		return
	}
	text := err.Error()
	if own := p.ownMoves(); len(own) > 0 && !saysMoving.MatchString(text) && !p.hasCompany() {
		p.fail("the error does not say that %s is moving", own[0])
	}
	if !strings.Contains(text, "kdrill ") && !strings.Contains(text, "Nothing was moved") && !strings.Contains(text, "cancelled") {
		p.fail("the error names no command")
	}
	p.checkNoSilentThrottle(text + strings.Join(p.output, " "))
}

func (p *process) checkCancellation(o reassign.Cancellation, done string, err error) {
	p.checkError(err)
	if err != nil {
		if p.isDamaged && !o.OnlyPlan && strings.HasPrefix(err.Error(), p.computer.folder) {
			p.fail("a damaged plan blocks the cancellation")
		}
		return
	}
	if !o.OnlyPlan {
		p.checkNoSilentThrottle(done)
	}
	for _, at := range sorted(p.listed) {
		isAsked := !o.OnlyPlan || p.moves[at].by == p.computer.name && p.storedPlan().includes(at)
		if now := p.cluster.Partition(at); isAsked && now != nil && now.IsMoving() && p.moves[at].number == p.listed[at] {
			p.fail("--cancel succeeds, but %s is moving", at)
		}
	}
}

// checkProgress forbids a time for a move that stands still. A broker that has just returned is expected to continue. Without a
// controller no move can be read, so a process cannot know at which moment of that break the copies have stopped.
func (p *process) checkProgress(progress reassign.Progress) {
	isStill := min(time.Since(p.advancedAt), time.Since(p.flakyUntil), time.Since(p.restartedAt)) > 25*time.Second
	if p.watchedSince.IsZero() || progress.Copying == 0 {
		p.watchedSince = time.Now()
	}
	hasWatched := min(time.Since(p.watchedSince), time.Since(p.controllerBackAt)) > 25*time.Second
	if isStill && hasWatched && progress.Seconds >= 0 && progress.Left > 0 {
		p.fail("nothing is copied, but %s shows %s", p.name, progress)
	}
}

// storedPlan has some keys of the file.
type storedPlan struct {
	Format         int
	Title          string
	State          reassign.PlanState
	Began          time.Time
	MovesPerBroker int `json:"moves_per_broker"`
	Moves          []reassign.Reassignment
}

func readStoredPlan(folder string) (plan storedPlan) {
	paths, _ := filepath.Glob(filepath.Join(folder, "plans", "*.json"))
	for _, path := range paths {
		data, _ := os.ReadFile(path)
		_ = json.Unmarshal(data, &plan) // a damaged plan has no keys
	}
	return plan
}

func (p storedPlan) isRollback() bool { return p.Title == "Go back" }

func (p storedPlan) includes(at admin.TopicPartition) bool {
	return slices.ContainsFunc(p.Moves, func(r reassign.Reassignment) bool { return r.TopicPartition == at })
}

func (p storedPlan) hasUnknownSize() bool {
	return slices.ContainsFunc(p.Moves, func(r reassign.Reassignment) bool { return r.Size < 0 })
}
