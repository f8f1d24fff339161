package timelines

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/internal/human"
)

// The tolerances of a first call.
const (
	timeTolerance = 15 * time.Second
	rateTolerance = 0.15
	ageTolerance  = 0.03 // replaces timeTolerance for an old incident, whose past is read in larger steps
)

// period is a line with "lasts", "fades" or "trails".
type period struct{ from, to time.Duration }

const forever = time.Duration(math.MaxInt64)

// witness knows what a timeline really did.
type witness struct {
	*timeline
	model *model
	plan  sweepPlan
}

// mistake is a difference between a call and the truth. Its sort does not change with time.
type mistake struct{ sort, detail string }

func (w witness) check(call result, earlier []result) (all []mistake) {
	tolerated := append(w.tolerated(), w.toleratedWithoutWrites(call)...)
	for _, sort := range findUnexpected(tolerated, call.snapshot, call.snapshot.At.Sub(w.model.zero)) {
		all = append(all, mistake{sort: sort})
	}
	incident, lasts := w.incidentDuring(call)
	if !lasts {
		return all
	}
	hasFaded := call.overlaps(w.fades) || w.plan.failsSearches || call.ended-incident.from > admin.PastWindow
	for _, subject := range w.subjects() {
		if !hasFaded {
			all = append(all, checkContinuity(subject, incident, call, earlier)...)
		}
		for _, f := range listing.Lines(&call.snapshot.Judgement) {
			if f.Subject == subject && f.Kind.IsIncident() && !listing.IsShared(f) {
				all = append(all, w.checkBeginning(f, incident, call)...)
				all = append(all, w.checkTexts(f, incident, call)...)
				all = append(all, w.checkRates(f, incident, call)...)
			}
		}
	}
	return all
}

func (r *result) overlaps(periods []period) bool {
	return slices.ContainsFunc(periods, func(p period) bool { return p.from < r.ended && r.began < p.to })
}

// checkLater compares a call that continues an earlier one with the first call at the same moment. It must not know less.
func (w witness) checkLater(first result, earlier []result) (all []mistake) {
	if first.later == nil {
		return nil
	}
	later := *first.later
	incident, lasts := w.incidentDuring(first)
	if !lasts {
		return nil
	}
	for _, subject := range w.subjects() {
		known := first.severityOf(subject)
		if first.ended > later.ended+time.Second && len(earlier) > 0 { // it has watched for longer, so it may have passed a threshold
			known = min(known, earlier[len(earlier)-1].severityOf(subject))
		}
		if later.severityOf(subject) < known && !first.overlaps(w.trails) {
			all = append(all, mistake{sort: "too little about " + subject})
		}
	}
	for _, f := range listing.Lines(&later.snapshot.Judgement) {
		if slices.Contains(w.subjects(), f.Subject) && f.Kind.IsIncident() && !listing.IsShared(f) {
			all = append(all, w.checkTexts(f, incident, later)...)
			if w.claimsBeginning(first, f.Key()) { // otherwise it is the time of the call that noticed it
				all = append(all, w.checkBeginning(f, incident, later)...)
			}
		}
	}
	for i, m := range all {
		all[i] = mistake{"a later call has " + m.sort, m.detail + "\n" + describeAll(&later.snapshot.Judgement) + "\nA first call shows:"}
	}
	return all
}

func (w witness) claimsBeginning(call result, key string) bool {
	return slices.ContainsFunc(listing.Lines(&call.snapshot.Judgement), func(f *admin.Finding) bool {
		return f.Key() == key && f.Since.Sub(w.model.zero) < call.began
	})
}

// tolerated returns the lines that a first call may show. In an incident, it may know as much as any other way.
func (w witness) tolerated() []expectation {
	return slices.DeleteFunc(slices.Clone(w.expectations), func(e expectation) bool {
		return e.way != "first" && (w.twin == "" || !e.isRequired)
	})
}

// toleratedWithoutWrites returns the true delays that a call reports as possibly harmless, because it cannot compare reads with writes.
func (w witness) toleratedWithoutWrites(call result) (all []expectation) {
	for _, f := range listing.Lines(&call.snapshot.Judgement) {
		if w.plan.failsSearches && f.Kind == admin.Behind && f.IsExcused {
			all = append(all, expectation{at: fromBeginning, until: forever, label: string(f.Kind), subject: f.Subject})
		}
	}
	return all
}

func (w witness) subjects() (all []string) {
	for _, e := range w.expectations {
		if e.isRequired && e.label != nothing && !slices.Contains(all, e.subject) {
			all = append(all, e.subject)
		}
	}
	return all
}

func (w witness) incidentDuring(call result) (period, bool) {
	periods := w.periods
	if len(periods) == 0 && w.twin != "" {
		periods = []period{{0, forever}}
	}
	for _, p := range periods {
		if p.from <= call.began && call.ended <= p.to {
			return p, true
		}
	}
	return period{}, false
}

// severity is the worst that a call reports about a subject.
type severity int

const (
	unnamed severity = iota
	atRisk
	urgent
)

func (r *result) severityOf(subject string) (worst severity) {
	j := &r.snapshot.Judgement
	for _, f := range listing.Lines(j) {
		if f.Subject == subject && f.Urgent {
			return urgent
		}
		if f.Subject == subject {
			worst = atRisk
		}
	}
	return worst
}

// checkContinuity compares a call with those that had ended before it began.
func checkContinuity(subject string, incident period, call result, earlier []result) []mistake {
	now := call.severityOf(subject)
	for _, before := range slices.Backward(earlier) {
		isEarly := before.began < incident.from+time.Second // the model takes a step before an event shows
		if isEarly || before.ended > call.began || before.severityOf(subject) <= now {
			continue
		}
		detail := fmt.Sprintf("compare the call at %s", before.began)
		if now == unnamed {
			return []mistake{{subject + " is no longer named", detail}}
		}
		return []mistake{{subject + " is no longer urgent", detail}}
	}
	return nil
}

// The claims in the texts of a finding.
var (
	claimedBeginning = regexp.MustCompile(`(?:stopped at|at about|since) (\d\d:\d\d:\d\d)( or earlier)?`)
	claimedDuration  = regexp.MustCompile(`(?:not been read|no record) for (\d+ (?:h|min|s)\b(?: \d+ (?:min|s)\b)?)`)
	claimedRates     = regexp.MustCompile(`(?m)^(writes|reads) +\d`)
)

// checkTime compares a claimed time with the beginning of the incident.
func checkTime(what string, f *admin.Finding, claimed time.Duration, incident period, call result) []mistake {
	if (claimed - incident.from).Abs() <= max(timeTolerance, time.Duration(ageTolerance*float64(call.began-incident.from))) {
		return nil
	}
	return []mistake{{"wrong " + what + " of " + f.Key(), fmt.Sprintf("%s instead of %s", claimed, incident.from)}}
}

// checkBeginning compares the beginning of a finding with the truth. A finding that begins during the call claims none.
// After the window of the past, one that says "or earlier" only claims a bound.
func (w witness) checkBeginning(f *admin.Finding, incident period, call result) []mistake {
	since := f.Since.Sub(w.model.zero)
	isBound := call.began > sweepTo && since > incident.from && strings.Contains(describe(f), " or earlier")
	if since < call.began && !isBound {
		return checkTime("beginning", f, since, incident, call)
	}
	return nil
}

// checkTexts compares the times and durations in the texts of a finding with the truth.
func (w witness) checkTexts(f *admin.Finding, incident period, call result) (all []mistake) {
	compare := func(what string, claimed time.Duration) {
		all = append(all, checkTime(what, f, claimed, incident, call)...)
	}
	for _, claim := range claimedBeginning.FindAllStringSubmatch(describe(f), -1) {
		if claimed := w.model.parseClock(claim[1]); claim[2] == "" || claimed < incident.from {
			compare("time in the text", claimed)
		}
	}
	for _, claim := range claimedDuration.FindAllStringSubmatch(f.Summary, -1) {
		duration, _ := human.ParseDuration(claim[1]) // the pattern only matches durations
		if duration < time.Hour {                    // longer ones are rounded
			compare("duration", call.snapshot.At.Sub(w.model.zero)-duration)
		}
	}
	return all
}

// parseClock returns the time of the model that is nearest to the incident, and has a local time of day.
func (m *model) parseClock(text string) time.Duration {
	const day = 24 * time.Hour
	claimed, _ := time.Parse(time.TimeOnly, text) // the pattern only matches times
	zero, _ := time.Parse(time.TimeOnly, m.zero.Local().Format(time.TimeOnly))
	return (claimed.Sub(zero)+day+day/2)%day - day/2
}

// checkRates compares the rates in the evidence with those of all partitions, of those with a backlog, and of those with more input.
func (w witness) checkRates(f *admin.Finding, incident period, call result) []mistake {
	g := w.model.groups[f.Subject]
	if g == nil || !claimedRates.MatchString(strings.Join(f.Evidence, "\n")) {
		return nil
	}
	shown, _ := call.snapshot.Group(f.Subject)
	past := shown.History.Past
	before := period{incident.from - 20*time.Second, incident.from}
	now := period{max(incident.from, call.began-time.Minute), call.began}
	hasBacklog := func(p *partition) bool { return g.written(p, now) > 1.1*g.processed(p, now) }
	hasMoreInput := func(p *partition) bool { return g.written(p, now) > 1.1*g.written(p, before) }
	var truths []string
	for _, matches := range []func(*partition) bool{func(*partition) bool { return true }, hasBacklog, hasMoreInput} {
		var writes, reads admin.Rates
		for p := range g.partitions {
			if matches(p) {
				writes.Before += g.written(p, before)
				writes.Now += g.written(p, now)
				reads.Before += g.processed(p, before)
				reads.Now += g.processed(p, now)
			}
		}
		if agree(past.Writes, writes) && agree(past.Reads, reads) {
			return nil
		}
		truths = append(truths, fmt.Sprintf("writes %.1f -> %.1f, reads %.1f -> %.1f", writes.Before, writes.Now, reads.Before, reads.Now))
	}
	return []mistake{{"wrong rates of " + f.Key(), "the truth is " + strings.Join(slices.Compact(truths), ", or ")}}
}

// agree reports whether the rates that a reader sees are true. "About as before" claims the present rate for the past, too.
func agree(shown, truth admin.Rates) bool {
	isClose := func(claimed, real float64) bool { return claimed < 0 || math.Abs(claimed-real) <= rateTolerance*real }
	if shown.Direction == 0 && shown.Before >= 0 {
		shown.Before = shown.Now
	}
	return isClose(shown.Before, truth.Before) && isClose(shown.Now, truth.Now)
}

// tally has the records that were written to a partition until a time, and those that a group has processed there.
type tally struct {
	at                 time.Duration
	written, processed int64
}

func (g *group) talliesAround(p *partition, in period) (first, last tally) {
	find := func(at time.Duration) tally {
		all := g.tallies[p]
		i, _ := slices.BinarySearchFunc(all, at, func(t tally, at time.Duration) int { return int(t.at - at) })
		if len(all) == 0 {
			return tally{}
		}
		return all[min(i, len(all)-1)]
	}
	return find(in.from), find(in.to)
}

func (g *group) written(p *partition, in period) float64 {
	first, last := g.talliesAround(p, in)
	return float64(last.written-first.written) / max(1, (last.at-first.at).Seconds())
}

func (g *group) processed(p *partition, in period) float64 {
	first, last := g.talliesAround(p, in)
	return float64(last.processed-first.processed) / max(1, (last.at-first.at).Seconds())
}
