package reassign

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// Progress describes the last plan of a cluster, and the moves of other tools. It is immutable.
type Progress struct {
	Title     string    `json:"title,omitempty"`
	Command   string    `json:"command,omitempty"`
	Began     time.Time `json:"began,omitzero"`
	State     PlanState `json:"state,omitempty"` // empty without a plan
	HasRunner bool      `json:"has_runner"`      // a kdrill on this computer runs the plan
	Hold      string    `json:"hold,omitempty"`  // what the plan waits for
	Notice    string    `json:"notice,omitempty"`
	Throttle  int64     `json:"planned_throttle"` // the user's limit, 0 for none
	DiskLimit int       `json:"disk_limit,omitempty"`
	Retires   []int32   `json:"retires,omitempty"` // brokers that are to leave afterwards

	MovesPerBroker int `json:"moves_per_broker,omitempty"`
	// ThrottleInForce is the highest rate that the brokers report for the running copies: 0 if a list or rate is missing, and -1 if it is
	// unknown. Without a running copy, it is Throttle.
	ThrottleInForce int64 `json:"throttle"`
	// MayRepeat reports that another tool has cancelled the plan, so that --continue repeats its moves.
	MayRepeat bool `json:"may_repeat,omitempty"`

	Done    int     `json:"moves_done"`
	Copying int     `json:"moves_copying"`
	Percent int     `json:"percent"`
	Left    int64   `json:"bytes_left"`   // -1 unknown
	Seconds float64 `json:"seconds_left"` // -1 unknown

	Brokers []BrokerProgress     `json:"brokers"`
	Moves   []ReassignmentStatus `json:"moves"`
	Others  []Ongoing            `json:"other_moves"`
}

// BrokerProgress is a broker during a plan. Its Arriving and Leaving are the bytes that remain.
type BrokerProgress struct {
	BrokerPlan
	Sends    int64 `json:"sends"` // bytes per second, -1 unknown
	Receives int64 `json:"receives"`
}

// Bytes returns the broker's part of the planned bytes at this moment, or -1 if it is unknown.
func (b BrokerPlan) Bytes() int64 {
	if b.After.Bytes < 0 {
		return -1
	}
	return b.After.Bytes - b.Arriving + b.Leaving
}

// IsActive reports whether the plan has work left, for kdrill or for the brokers.
func (p Progress) IsActive() bool { return p.State.IsOpen() || p.Copying > 0 }

// Count returns "58 of 94 moves".
func (p Progress) Count() string {
	return human.Count(int64(p.Done)) + " of " + human.Plural(len(p.Moves), "move")
}

// Outlook returns the time or the bytes that are left, or why the plan does not advance.
func (p Progress) Outlook() string { return p.outlook("waits: " + p.Hold) }

// ShortOutlook is [Progress.Outlook] without the reason for a wait.
func (p Progress) ShortOutlook() string { return p.outlook("waits") }

func (p Progress) outlook(whileHeld string) string {
	switch {
	case p.State == PlanPaused && p.Copying > 0:
		return "pauses after this batch"
	case p.State != PlanRunning && (p.State != PlanSent || p.Copying == 0):
		return string(p.State)
	case p.Hold != "":
		return whileHeld
	case p.Seconds >= 0:
		return human.Age(time.Duration(max(p.Seconds, 1))*time.Second) + " left"
	}
	return human.Bytes(p.Left) + " left to copy"
}

func (p Progress) String() string {
	if !p.IsActive() && len(p.Others) > 0 {
		return Summarize(p.Others)
	}
	return fmt.Sprintf("%s, %s, %s", human.Percent(p.Percent), p.Count(), p.Outlook())
}

// RequireRollback returns an error if the plan has emptied a broker for its retirement, and that broker has left.
func (p Progress) RequireRollback(isMember func(broker int32) bool) error {
	gone := slices.DeleteFunc(slices.Clone(p.Retires), isMember)
	if p.State != PlanDone || len(gone) == 0 {
		return nil
	}
	return fmt.Errorf("the retirement of %s has no way back: once the cluster has a new broker, balance it", BrokerNames(gone))
}

const (
	// rateWindow is the time over which a single reading measures the rates.
	rateWindow = 2 * time.Second
	// stallTimeout is longer than the eleven seconds over which a throttle judges its rate.
	stallTimeout = 15 * time.Second
	// silenceTimeout is how long the cluster may fail to report the moves, because it may be electing a controller.
	silenceTimeout = 30 * time.Second
)

// Progress returns the progress at this moment. While replicas move, it takes two seconds to measure the rates.
func (e Executor) Progress(ctx context.Context) (Progress, error) {
	t, err := e.track(ctx)
	if err == nil && len(t.inState(MoveCopying)) > 0 {
		err = cmp.Or(sleep.For(ctx, rateWindow), t.poll(ctx))
	}
	if err != nil {
		return Progress{}, err
	}
	t.readThrottle(ctx)
	p := t.progress()
	if p.Hold == "" && !p.HasRunner && t.isStalled(rateWindow) { // a runner has watched for longer
		p.Hold = "nothing was copied in the last " + human.Age(rateWindow)
		p.Seconds = -1
	}
	return p, nil
}

// Watch reports the progress every second, until report returns false. It changes nothing.
func (e Executor) Watch(ctx context.Context, report func(Progress) bool) error {
	plan, err := e.openPlanStore(ctx)
	if err != nil {
		return err
	}
	t := &tracker{Executor: e, plan: plan}
	return t.watch(ctx, report)
}

func (t *tracker) watch(ctx context.Context, report func(Progress) bool) error {
	for heard := time.Now(); ctx.Err() == nil; t.rest(ctx) {
		err := t.poll(ctx)
		if err == nil {
			t.readThrottle(ctx)
		}
		switch {
		case err == nil && !report(t.progress()):
			return nil
		case err == nil:
			heard = time.Now()
		case time.Since(heard) > silenceTimeout || kclient.Denied(err):
			return cmp.Or(ctx.Err(), err)
		}
	}
	return ctx.Err()
}

// isStalled reports whether moves have bytes left to copy, and have copied none for some time.
func (t *tracker) isStalled(limit time.Duration) bool {
	hasWork := slices.ContainsFunc(t.moves, func(m ReassignmentStatus) bool { return m.State == MoveCopying && m.Left != 0 })
	return hasWork && time.Since(t.copiedAt) >= limit
}

// describeStall returns why the moves that have begun do not advance, or "".
func (t *tracker) describeStall() string {
	if text := t.obstacle(); text != "" || !t.isStalled(stallTimeout) {
		return text
	}
	return "nothing was copied for over " + human.Age(stallTimeout)
}

// rest waits for the next poll. While nothing moves or can begin, it spares the cluster and only looks at the file.
func (t *tracker) rest(ctx context.Context) {
	const idleSeconds = 15
	state := t.plan.State
	rate := t.plan.Throttle
	isIdle := len(t.others)+len(t.inState(MoveCopying)) == 0 && state.IsOpen()
	for range idleSeconds {
		if sleep.For(ctx, time.Second) != nil || !isIdle || t.plan.reload() != nil {
			return
		}
		isSteered := t.plan.State != state || t.plan.Throttle != rate
		if isSteered || state == PlanRunning && t.plan.hasRunner() {
			return
		}
	}
}

// sample has the totals of a plan at one time.
type sample struct {
	at                time.Time
	left              int64                          // -1 unknown
	copied            map[admin.TopicPartition]int64 // by the moves that are copying
	sent, received    map[int32]int64
	arriving, leaving map[int32]int64
}

// rateSamples is the number of samples for a rate. A throttle lets data pass in bursts, and judges them over eleven seconds.
const rateSamples = 12

func (t *tracker) addSample(at time.Time) {
	s := sample{at: at, copied: map[admin.TopicPartition]int64{}}
	s.sent, s.received, s.arriving, s.leaving = map[int32]int64{}, map[int32]int64{}, map[int32]int64{}, map[int32]int64{}
	for _, m := range t.moves {
		s.add(m)
		if m.State == MoveCopying {
			s.copied[m.TopicPartition] = t.catchingUp(m) + t.own[m.TopicPartition].copiedWithin
		}
	}
	if len(t.samples) == 0 || !maps.Equal(s.copied, t.samples[len(t.samples)-1].copied) {
		t.copiedAt = at
	}
	t.samples = append(t.samples[max(0, len(t.samples)-rateSamples+1):], s)
}

// catchingUp returns the bytes of the new replicas that are not in sync. The others grow with each write, even if the move stands still.
func (t *tracker) catchingUp(m ReassignmentStatus) (bytes int64) {
	p, _ := t.placed.partition(m.TopicPartition)
	for _, id := range without(m.Adding(), p.ISR) {
		bytes += m.copied[id]
	}
	return bytes
}

// span returns the oldest and the newest sample. A plan has none before its first successful poll.
func (t *tracker) span() (first, last sample) {
	if len(t.samples) == 0 {
		return sample{left: -1}, sample{left: -1}
	}
	return t.samples[0], t.samples[len(t.samples)-1]
}

func (s *sample) add(m ReassignmentStatus) {
	if m.Left < 0 || s.left < 0 {
		s.left = -1
	} else {
		s.left += m.Left
	}
	for _, id := range m.Adding() {
		copied := m.copied[id]
		if m.State == MoveDone {
			copied = max(copied, m.Size)
		}
		s.received[id] += copied
		s.sent[m.Leader] += copied
		s.arriving[id] += max(0, m.Size-copied)
	}
	if m.State != MoveDone {
		addTo(s.leaving, m.Removing(), m.Size)
	}
}

func (t *tracker) progress() Progress {
	plan := t.plan
	_, last := t.span()
	p := Progress{
		Title: plan.Title, Command: plan.Command, Began: plan.Began, State: plan.State, HasRunner: plan.State.IsOpen() && plan.hasRunner(),
		Hold: t.describeStall(), Notice: plan.Notice, Throttle: plan.Throttle, Left: last.left, Seconds: -1,
		Moves: append([]ReassignmentStatus{}, t.moves...), Others: append([]Ongoing{}, t.others...),
		DiskLimit: plan.DiskLimit, Retires: plan.Retires, MovesPerBroker: plan.MovesPerBroker,
	}
	p.count()
	p.Brokers = t.brokerProgress(p.Copying > 0)
	throttle := t.throttleInForce()
	p.ThrottleInForce = throttle.rate
	if throttle.gap != "" && !p.HasRunner {
		p.Notice = throttle.gap + ": kdrill topic move --continue sets it again."
	}
	switch {
	case plan.isCancelledByOthers(), p.State == PlanRunning && !p.HasRunner && t.hasCancelledMove():
		p.State = PlanCancelled
		p.MayRepeat = true
	case p.State == PlanRunning && !p.HasRunner:
		p.State = PlanInterrupted
	case p.State == PlanRunning:
		p.Hold = cmp.Or(p.Hold, plan.Hold) // the runner knows more
	}
	if p.IsActive() && p.Hold == "" {
		e := t.estimate()
		p.Notice = sentences(e.warning(), p.Notice)
		p.Seconds = t.secondsLeft(e, p.Brokers)
	}
	return p
}

// count gives each move a least weight, so that a plan without data advances, too.
func (p *Progress) count() {
	var all, done float64
	for _, m := range p.Moves {
		weight := float64(max(m.Bytes(), 1))
		all += weight
		switch m.State {
		case MoveWaiting:
		case MoveCopying:
			p.Copying++
			done += m.Fraction() * weight
		case MoveDone:
			p.Done++
			done += weight
		default:
			all -= weight
		}
	}
	p.Percent = int(100 * done / max(all, 1))
}

func (m ReassignmentStatus) copiedBytes() (sum int64) {
	for _, bytes := range m.copied {
		sum += bytes
	}
	return sum
}

// Fraction returns the copied part of a move. It is below 1 until the move has ended.
func (m ReassignmentStatus) Fraction() float64 {
	const almost = 0.99
	copied := m.copiedBytes()
	switch {
	case m.State == MoveDone:
		return 1
	case m.State != MoveCopying:
		return 0
	case m.Left < 0: // the last known amount
		return min(almost, float64(copied)/float64(max(m.Bytes(), 1)))
	}
	copied = max(copied, m.Bytes()-m.Left)
	return min(almost, float64(copied)/float64(max(copied+m.Left, 1)))
}

func (t *tracker) brokerProgress(isCopying bool) []BrokerProgress {
	first, last := t.span()
	rate := func(bytes int64) int64 {
		elapsed := last.at.Sub(first.at)
		switch {
		case !isCopying:
			return 0
		case elapsed < time.Second || last.left < 0 && bytes == 0:
			return -1
		}
		return int64(float64(max(bytes, 0)) / elapsed.Seconds())
	}
	all := make([]BrokerProgress, len(t.plan.Brokers))
	for i, b := range t.plan.Brokers {
		b.Arriving = last.arriving[b.ID]
		b.Leaving = last.leaving[b.ID]
		all[i] = BrokerProgress{b, rate(last.sent[b.ID] - first.sent[b.ID]), rate(last.received[b.ID] - first.received[b.ID])}
	}
	return all
}

// estimate is the estimate for the rest of the running batch, and for the others.
func (t *tracker) estimate() estimate {
	var running []Reassignment
	for _, m := range t.moves {
		if m.State == MoveCopying {
			r := m.Reassignment
			r.Size = min(m.Left, m.Left/int64(max(r.Copies(), 1)))
			running = append(running, r)
		}
	}
	later := batches(t.inState(MoveWaiting), t.plan.MovesPerBroker)
	return estimateBatches(append([][]Reassignment{running}, later...), t.plan.Throttle)
}

// secondsLeft trusts the estimate while the throttle sets the pace. Otherwise it continues the latest progress.
func (t *tracker) secondsLeft(e estimate, brokers []BrokerProgress) float64 {
	isThrottled := slices.ContainsFunc(brokers, func(b BrokerProgress) bool { return max(b.Sends, b.Receives) > e.rate/2 })
	if seconds := e.knownSeconds(); seconds >= 0 && (isThrottled || len(t.samples) < rateSamples) {
		return seconds
	}
	first, last := t.span()
	if last.left < 0 || first.left <= last.left {
		return -1
	}
	return min(century.Seconds(), last.at.Sub(first.at).Seconds()*float64(last.left)/float64(first.left-last.left))
}
