package timelines

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
	"kdrill/internal/testkit/synctest"
)

const (
	sweepFrom = -10 * time.Second
	sweepTo   = 7 * time.Minute // longer than max.poll.interval.ms, and than the rebalances that a history keeps
)

// TestSweep makes a first call at every moment of each timeline, and compares it with what the model really did.
func TestSweep(t *testing.T) {
	skipIfCostly(t)
	plan := need.Rounds(sweepPlan{every: 85 * time.Second, hasLaterCalls: true}, sweepPlan{every: 5 * time.Second})
	sweepAll(t, plan, seed.New(t), func(c *timeline) bool { return need.Full() || c.hash()%4 == 0 })
	for _, failed := range seed.Failed(1798918538626698651) {
		sweepAll(t, plan, failed, func(c *timeline) bool { return c.name == "commits-last-offset" })
	}
}

// TestALaterCallKnowsAsMuchAsAFirstCall follows each incident as cron does. In a short run, TestSweep makes such calls.
func TestALaterCallKnowsAsMuchAsAFirstCall(t *testing.T) {
	isIncluded := func(c *timeline) bool { return need.Full() && c.twin != "" || c.name == "bad-record" }
	sweepAll(t, sweepPlan{every: time.Minute, hasLaterCalls: true}, 1, isIncluded)
}

// TestSweepWithFailedSearches hides the past of the writes. A call may then know less, but must not take the gap for a silence.
func TestSweepWithFailedSearches(t *testing.T) {
	plan := sweepPlan{every: need.Rounds(140*time.Second, 35*time.Second), failsSearches: true}
	sweepAll(t, plan, 1, func(c *timeline) bool { return need.Full() || c.hash()%8 == 1 })
}

// TestSweepOfAnHour makes first calls after the beginning of an incident has left the window of the past.
func TestSweepOfAnHour(t *testing.T) {
	plan := sweepPlan{every: need.Rounds(20*time.Minute, 6*time.Minute), to: time.Hour}
	sweepAll(t, plan, 1, func(c *timeline) bool { return need.Full() || c.hash()%16 == 2 })
}

// sweepPlan describes the calls of a sweep.
type sweepPlan struct {
	every time.Duration
	// hasLaterCalls adds a second call at each moment of an incident's timeline, which continues the one at the moment before.
	hasLaterCalls bool
	failsSearches bool
	to            time.Duration // 0 for sweepTo
}

func (c *timeline) hash() uint64 { return uint64(crc32.ChecksumIEEE([]byte(c.name))) }

func sweepAll(t *testing.T, plan sweepPlan, chosen uint64, isIncluded func(*timeline) bool) {
	t.Helper()
	for _, c := range readTimelines(t) {
		if !isIncluded(c) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			for _, mistake := range sweep(t, c, plan, rand.New(rand.NewPCG(chosen, c.hash()))) {
				t.Error(mistake)
			}
		})
	}
}

// result is the outcome of a call. Its times count from the beginning of the incident.
type result struct {
	began, ended time.Duration
	snapshot     *admin.Snapshot
	err          error
	later        *result // of a call at the same moment that continues an earlier call, or nil
}

func (r *result) take(o *operator) {
	r.snapshot, r.err = o.call()
	r.ended = time.Since(o.model.zero)
}

// sweep returns the mistakes of the calls, each with the first call that makes it.
func sweep(t *testing.T, c *timeline, plan sweepPlan, random *rand.Rand) []string {
	t.Helper()
	harmless := chooseHarmlessEvents(c, random)
	t.Logf("harmless events: %v", harmless)
	from := sweepFrom + time.Duration(random.Int64N(plan.every.Milliseconds()))*time.Millisecond
	calls := make([]result, (cmp.Or(plan.to, sweepTo)-from)/plan.every+1)
	var series []*result
	if plan.hasLaterCalls && c.twin != "" { // TestTimelines follows the healthy cases
		series = append(series, &result{began: sweepFrom})
	}
	for i := range calls {
		calls[i].began = from + time.Duration(i)*plan.every
		if series != nil {
			calls[i].later = &result{began: calls[i].began}
			series = append(series, calls[i].later)
		}
	}
	var m *model
	synctest.Test(t, func(t *testing.T) {
		m = newModel(t, slices.Concat(c.events, harmless), time.Now().Add(-sweepFrom))
		m.failsSearches = plan.failsSearches
		o := &operator{t: t, model: m, cfg: m.clientConfig()}
		var running sync.WaitGroup
		running.Go(func() {
			cron := &operator{t: t, way: way{hasHistory: true}, model: m, cfg: o.cfg, decoder: codec.Decoder(codec.Columns())}
			for _, call := range series {
				time.Sleep(time.Until(m.zero.Add(call.began)))
				call.take(cron)
			}
		})
		for i := range calls {
			time.Sleep(time.Until(m.zero.Add(calls[i].began)))
			running.Go(func() { calls[i].take(o) })
		}
		running.Wait()
		time.Sleep(time.Minute) // in virtual time, for the responses that are still on their way
	})
	return witness{timeline: c, model: m, plan: plan}.review(calls)
}

// review returns each sort of mistake once, with the moments at which it was made.
func (w witness) review(calls []result) (mistakes []string) {
	var sorts []string
	examples := map[string]string{}
	moments := map[string][]time.Duration{}
	for i, call := range calls {
		if err := cmp.Or(call.err, cmp.Or(call.later, &call).err); err != nil {
			return []string{fmt.Sprintf("at %s: %v", call.began, err)}
		}
		for _, m := range slices.Concat(w.check(call, calls[:i]), w.checkLater(call, calls[:i])) {
			if examples[m.sort] == "" {
				sorts = append(sorts, m.sort)
				examples[m.sort] = strings.TrimSpace(m.detail + "\n" + describeAll(&call.snapshot.Judgement))
			}
			moments[m.sort] = append(moments[m.sort], call.began.Truncate(time.Second))
		}
	}
	for _, sort := range sorts {
		at := slices.Compact(moments[sort])
		mistakes = append(mistakes, fmt.Sprintf("%s, in %d calls from %s to %s: %s", sort, len(at), at[0], at[len(at)-1], examples[sort]))
	}
	return mistakes
}

// chooseHarmlessEvents returns a burst, a restart, a deployment or nothing. They end one to five minutes before the incident. Only a
// group that has worked undisturbed until then gets one.
func chooseHarmlessEvents(c *timeline, random *rand.Rand) []event {
	const topic, group = "orders", "billing"
	isOfGroup := func(e event) bool { return e.name == group && e.at == fromBeginning }
	isLimited := func(e event) bool { return isOfGroup(e) && strings.Contains(strings.Join(e.settings, " "), "speed=") }
	isEarly := func(e event) bool { return e.at != fromBeginning && e.at < 0 || e.at == fromBeginning && e.every > 0 }
	if !slices.ContainsFunc(c.events, isOfGroup) || slices.ContainsFunc(c.events, isEarly) {
		return nil
	}
	end := -time.Duration(60+random.IntN(240)) * time.Second
	if slices.ContainsFunc(c.events, isLimited) { // it needs time for the backlog
		end -= 2 * time.Minute
	}
	change := func(before time.Duration, noun, name, setting string) event {
		return event{at: end - before, noun: noun, name: name, settings: []string{setting}}
	}
	choices := [][]event{
		nil,
		{change(35*time.Second, "topic", topic, "surge=4"), change(0, "topic", topic, "surge=1")},
		{change(20*time.Second, "group", group, "stop"), change(0, "group", group, "start")},
		{
			change(20*time.Second, "group", group, "replace=0"),
			change(10*time.Second, "group", group, "replace=1"),
			change(0, "group", group, "replace=2"),
		},
	}
	return choices[random.IntN(len(choices))]
}

func (e event) String() string { return fmt.Sprint(e.at, " ", e.noun, " ", e.name, " ", e.settings) }

func TestTheSweepNoticesWrongResults(t *testing.T) {
	const slow = "case slow\ntwin other\ntopic orders\ngroup billing\n0s group billing speed=1\nwant all 2m behind billing\n"
	for lines, want := range map[string]string{
		"lasts 1m":                           "wrong beginning",
		"lasts 0s\n2m group billing speed=0": "no longer named",
		"0s topic orders surge=2\nlasts 2m":  "wrong rates",
		"1m topic orders leaderless":         "unexpected",
	} {
		cases, err := parse(slow + lines)
		if err != nil {
			t.Fatal(err)
		}
		mistakes := sweep(t, cases[0], sweepPlan{every: time.Minute}, rand.New(rand.NewPCG(1, 1)))
		if got := strings.Join(mistakes, "\n"); !strings.Contains(got, want) {
			t.Errorf("%q: the mistakes lack %q:\n%s", lines, want, got)
		}
	}
}
