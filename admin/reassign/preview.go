package reassign

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/human"
)

// Preview is a plan before its start.
type Preview struct {
	Moves    []Reassignment `json:"moves"`
	Bytes    int64          `json:"bytes"`           // to copy, -1 unknown
	Seconds  float64        `json:"seconds"`         // the estimate, -1 unknown
	Checks   []Check        `json:"checks"`          // the gravest first
	Brokers  []BrokerPlan   `json:"-"`               // all, by id
	Throttle int64          `json:"throttle"`        // 0 for none
	Steps    []string       `json:"steps,omitempty"` // sentences about work beside the moves

	MayEndSooner bool     `json:"-"` // than Seconds, because the first fetch is not throttled
	Effects      []string `json:"-"` // of each move, such as "copies 10 MB"
	Summary      string   `json:"-"` // sentences about the amount, the time, and all harm
	Facts        []string `json:"-"` // a confirmation only holds while these and the moves stay the same

	// Continues is the stored plan if Moves are its rest, and otherwise nil.
	Continues *Progress `json:"-"`
	// Request is bound to the moves of the preview.
	Request Request `json:"-"`

	isFixed  bool
	shrink   string // sentences if partitions get fewer replicas, although the request names no replication factor
	harms    []Harm
	overflow string  // a sentence if the moves fill a disk, and nothing stops them
	excused  []int32 // see [storedPlan.Excused]
}

// MayLeaveOut reports whether [Request.Except] applies to the plan. p may be nil.
func (p *Preview) MayLeaveOut() bool { return p != nil && !p.isFixed }

// IsHarmless reports whether a plan only moves replicas, and has no known harm.
func (p *Preview) IsHarmless() bool {
	return len(p.Steps)+len(p.harms) == 0 && !slices.ContainsFunc(p.Checks, func(c Check) bool { return c.Level == CheckRisk })
}

// Harms returns sentences about the risks that can lose records or replicas, and about those that stop clients. The other risks
// only leave fewer reserves for a failure.
func (p *Preview) Harms() (losses, stops string) {
	losses = describeHarms(p.harms, UncleanElection, StaleEligible, OnlyDeadCopy, UnknownRetention)
	return sentences(losses, p.shrink), sentences(describeHarms(p.harms, BelowMinISR, UnknownMinISR), p.overflow)
}

// BrokerPlan is a broker's part of a plan.
type BrokerPlan struct {
	planner.BrokerChange
	Free     int64 `json:"free"`     // bytes before the plan, -1 unknown
	Arriving int64 `json:"arriving"` // bytes
	Leaving  int64 `json:"leaving"`
}

// Check is a fact that the user should know before a move.
type Check struct {
	Level CheckLevel `json:"level"`
	Text  string     `json:"text"`
}

// CheckLevel is the weight of a [Check].
type CheckLevel string

// The levels of checks.
const (
	CheckRisk CheckLevel = "risk"
	CheckNote CheckLevel = "note"
	CheckOK   CheckLevel = "ok"
)

// check ignores empty texts.
func (p *Preview) check(level CheckLevel, texts ...string) {
	for _, text := range texts {
		if text != "" {
			p.Checks = append(p.Checks, Check{level, text})
		}
	}
	order := []CheckLevel{CheckRisk, CheckNote, CheckOK}
	slices.SortStableFunc(p.Checks, func(a, b Check) int { return slices.Index(order, a.Level) - slices.Index(order, b.Level) })
}

// add is [Preview.check] for texts that also belong in the summary.
func (p *Preview) add(level CheckLevel, texts ...string) {
	p.check(level, texts...)
	p.Summary = sentences(p.Summary, sentences(texts...))
}

// Warnings returns the risks and notes.
func (p *Preview) Warnings() (text string) {
	for _, check := range p.Checks {
		if check.Level != CheckOK {
			text = sentences(text, check.Text)
		}
	}
	return text
}

func newPreview(all []Reassignment, e estimate) *Preview {
	p := &Preview{Moves: append([]Reassignment{}, all...), Checks: []Check{}, Bytes: -1, Seconds: e.knownSeconds(), Throttle: e.rate}
	if bytes, whole := bytesToCopy(all); whole {
		p.Bytes = bytes
	}
	p.Effects = make([]string, len(all))
	p.MayEndSooner = e.mayEndSooner()
	p.check(CheckRisk, e.warning())
	return p
}

// Preview plans the request for a state. It sends no request, so it knows neither the stored plan nor other throttles.
func (o Request) Preview(s State) (*Preview, error) {
	moves, placed, err := o.place(s)
	if err != nil {
		return nil, err
	}
	outcome := Guard(s, Change{Start: moves, DiskLimit: o.DiskLimit, Assumed: o.assumedSharing()})
	if h, isRefused := outcome.refusal(); isRefused {
		return nil, o.explain(h)
	}
	if o.confirmed != nil && len(o.Except) == 0 {
		placed.Notes = o.notes
	}
	moves = withRisks(outcome)
	e := estimateBatches(o.batches(moves), o.Throttle)
	p := newPreview(moves, e)
	growth := o.warnOfGrowth(outcome.addGrowth(e.seconds))
	p.Brokers = planBrokers(s, placed.Brokers, outcome)
	p.harms = outcome.Harms
	if shrink := describeHarms(p.harms, FewerReplicas); shrink != "" && o.Factor == 0 {
		p.shrink = shrink + " That lowers the replication factor."
	}
	if o.AtOnce {
		p.overflow = growth
	}
	p.excused = s.troubledBrokers()
	p.Facts = []string{fmt.Sprint(p.excused)}
	if len(moves) > 0 {
		p.Summary = sentences(describeCopies(moves), e.String())
		p.judge(s, outcome.Harms, growth)
		p.add(CheckNote, o.noteSharing(s, moves), o.noteOneLeader(moves))
	}
	p.add(CheckNote, placed.Notes...)
	o.fixed = p.Moves
	o.notes = placed.Notes
	o.confirmed = p
	p.Request = o
	return p, nil
}

// assumedSharing is hopeful for a plan in batches. Each batch takes the safe side, and the first one shows the truth.
func (o Request) assumedSharing() planner.Sharing {
	if o.AtOnce {
		return planner.Shared
	}
	return planner.Separate
}

func (o Request) noteSharing(s State, moves []Reassignment) string {
	h, isRefused := Guard(s, Change{Start: moves, DiskLimit: o.DiskLimit, Assumed: planner.Shared}).refusal()
	if !isRefused || h.Kind != NoRoom {
		return ""
	}
	return "Some log directories report the same free space. If they share a disk, the plan stops at the disk limit."
}

// noteOneLeader warns if an exact list of replicas gives several partitions the same preferred leader.
func (o Request) noteOneLeader(moves []Reassignment) string {
	changesLeader := func(r Reassignment) bool { return r.To[0] != r.From[0] }
	if len(o.To) < 2 || len(moves) < 2 || !slices.ContainsFunc(moves, changesLeader) {
		return ""
	}
	const text = "With --to, %s becomes the leader of all these partitions. " +
		"To spread the leaders, use --brokers %s --replication-factor %d instead."
	return fmt.Sprintf(text, admin.NodeName(o.To[0]), admin.IDs(o.To), len(o.To))
}

func (o Request) batches(all []Reassignment) [][]Reassignment {
	if o.AtOnce {
		return [][]Reassignment{all}
	}
	return batches(all, o.MovesPerBroker)
}

// explain adds the place in the file to a refusal.
func (o Request) explain(h Harm) error {
	for _, a := range o.Assignments {
		if a.TopicPartition == h.TopicPartition {
			return a.explain(h.Err)
		}
	}
	return h.Err
}

// withRisks returns the moves of an outcome, each with the kinds of its harm.
func withRisks(outcome Outcome) []Reassignment {
	kinds := map[admin.TopicPartition][]HarmKind{}
	for _, h := range outcome.Harms {
		if !slices.Contains(kinds[h.TopicPartition], h.Kind) {
			kinds[h.TopicPartition] = append(kinds[h.TopicPartition], h.Kind)
		}
	}
	all := slices.Clone(outcome.Start)
	for i := range all {
		all[i].Risks = kinds[all[i].TopicPartition]
	}
	return all
}

// judge names the harm of the moves, or its absence.
func (p *Preview) judge(s State, harms []Harm, growth string) {
	for i, r := range p.Moves {
		p.Effects[i] = r.effect(s.Snapshot)
	}
	risky := sentences(DescribeOutage(s.Snapshot), describeHarms(harms, risks...))
	p.add(CheckRisk, risky)
	if !slices.ContainsFunc(harms, func(h Harm) bool { return h.Kind == FewerRacks }) {
		p.check(CheckOK, checkRacks(s, p.Moves))
	}
	p.add(CheckRisk, growth)
	if growth == "" {
		p.check(CheckOK, checkDisks(p.Brokers))
	}
	if risky+growth == "" {
		p.add(CheckOK, "Clients are not interrupted.")
	}
	if len(p.excused) > 0 {
		p.check(CheckNote, "Replicas on "+BrokerNames(p.excused)+" are already down or out of sync: the batches begin without them.")
	}

	isNamed := func(kind HarmKind) bool { return kind == FewerReplicas && p.shrink != "" }
	others := describeHarms(harms, slices.DeleteFunc(slices.Clone(drawbacks), isNamed)...)
	p.add(CheckRisk, p.shrink)
	p.add(CheckNote, others)
	p.Facts = append(p.Facts, risky, sentences(p.shrink, others))
}

// effect describes notable consequences for one partition.
func (r Reassignment) effect(s *admin.Snapshot) string {
	adding := r.Adding()
	p, _ := s.Partition(r.TopicPartition)
	switch {
	case len(adding) > 0 && p.Offline():
		return "has no leader: copying starts when it has one"
	case len(adding) > 0:
		return "copies " + human.Bytes(max(r.Size*int64(len(adding)), -1))
	}
	for _, id := range r.To {
		if !s.Serves(id) {
			return describeAbsence(s, id)
		}
	}
	if len(r.To) == len(r.From) {
		return "copies nothing"
	}
	return ""
}

func planBrokers(s State, changes []planner.BrokerChange, outcome Outcome) (all []BrokerPlan) {
	arriving := map[int32]int64{}
	leaving := map[int32]int64{}
	for _, r := range outcome.Start {
		addTo(arriving, r.Adding(), r.Size)
		addTo(leaving, r.Removing(), r.Size)
	}
	for _, change := range changes {
		if peak, grows := outcome.PeakDisk[change.ID]; grows && change.PeakDisk >= 0 {
			change.PeakDisk = max(change.PeakDisk, peak)
		}
		free := planner.NewDisks(change.ID, s.dirsOf(change.ID), 0, planner.Separate).Free()
		all = append(all, BrokerPlan{change, cmp.Or(free, -1), arriving[change.ID], leaving[change.ID]})
	}
	return all
}

func addTo(sums map[int32]int64, brokers []int32, bytes int64) {
	for _, id := range brokers {
		sums[id] += max(bytes, 0)
	}
}

// checkRacks returns "" unless all brokers have racks, and all partitions keep their number.
func checkRacks(s State, all []Reassignment) string {
	lacksRack := func(b admin.Broker) bool { return b.Rack == "" }
	losesRack := func(r Reassignment) bool { return countRacks(r.To, s.rackOf) < countRacks(r.From, s.rackOf) }
	if slices.ContainsFunc(s.Brokers, lacksRack) || slices.ContainsFunc(all, losesRack) {
		return ""
	}
	return "No partition loses a rack."
}

// checkDisks returns "" unless all growing disks are known.
func checkDisks(brokers []BrokerPlan) string {
	var peaks []int
	for _, b := range brokers {
		if b.Arriving > 0 || b.After.Replicas > b.Before.Replicas {
			peaks = append(peaks, b.PeakDisk)
		}
	}
	if len(peaks) == 0 || slices.Min(peaks) < 0 {
		return ""
	}
	return "No disk grows above " + human.Percent(slices.Max(peaks)) + "."
}
