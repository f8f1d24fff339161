package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/races"
	"kdrill/internal/testkit/seed"
)

// TestSummariesAgreeWithAClient plays random sequences of faults that overlap, and follow each other on a node. It compares the header and
// the answers on the Overview, in "faults", in reports and in the result of a drill with the writes of a client. Each duration must
// be a whole wait of that client, also if several faults had a part in it. STATE_SCENES and STATE_ENGINE work as for
// [TestStatesAgreeWithAClient].
func TestSummariesAgreeWithAClient(t *testing.T) {
	need.Long(t, "a sequence of faults")
	scenes, _ := strconv.Atoi(os.Getenv("STATE_SCENES"))
	for i, mode := range []string{"zookeeper", "kraft"} {
		t.Run(mode, func(t *testing.T) {
			first := uint64(1)
			if scenes > 0 {
				first = seed.New(t)
			}
			chance := rand.New(rand.NewPCG(first, uint64(i)))
			trial := newSummaryTrial(t, mode)
			trial.attach()
			for n := range cmp.Or(scenes, 1) {
				trial.playWithIngredients(chance, n%5 == 4)
			}
			if scenes > 0 {
				trial.observe(2 * time.Minute)
				trial.checkResult()
			}
			trial.conclude(cmp.Or(scenes, 1))
		})
	}
}

// The controller accepts a leader's smaller ISR, but its answer is lost. The metadata looks well, and the leader still waits (KIP-497).
func TestALeaderThatCannotHearTheControllerDoesNotCountAsWorking(t *testing.T) {
	need.Long(t, "a cut for each broker")
	trial := newSummaryTrial(t, "zookeeper")
	dir := trial.Status().Directory
	var controller string
	eventually(t, "the controller is recorded", func() bool {
		if s := recording.Latest(dir); s != nil {
			controller = phrases.ControllerName(s)
		}
		return slices.Contains(trial.brokers, controller)
	})
	for _, broker := range trial.brokers {
		if broker != controller {
			trial.playSequence([][]string{{"cut", controller, broker, "--one-way"}}, false)
		}
	}
	trial.conclude(len(trial.brokers) - 1)
}

func TestACutThatNamesTheVoterFirstHasATrueAnswer(t *testing.T) {
	need.Long(t, "a cut from each voter")
	trial := newSummaryTrial(t, "kraft")
	var steps [][]string
	for _, voter := range trial.voters {
		steps = append(steps, []string{"cut", voter, "broker-3"})
	}
	trial.playSequence(steps, false)
	if trial.presents == 0 {
		t.Error("too little was compared")
	}
}

// Without writes, a cut leaves no trace in the cluster that could date it.
func TestACutBesideAnotherFaultLastsFromItsCommandToItsRepair(t *testing.T) {
	need.Long(t, "several cuts")
	trial := &summaryTrial{stateTrial: newStateTrial(t, "zookeeper")}
	trial.Run("slow", "broker-1", "1ms", "--yes")
	var lengths []time.Duration
	for i := range 6 {
		trial.observe(time.Second)
		trial.Run("cut", "broker-3", "broker-4", "--yes")
		trial.observe(time.Second + time.Duration(i)*150*time.Millisecond) // to meet each phase of the polls
		trial.Run("heal", "broker-3")
		lengths = append(lengths, lengthOfLastFault(t, trial.Run("events", "-o", "json")))
	}
	trial.Run("heal")
	var all []history.Entry
	if err := json.Unmarshal([]byte(trial.Run("faults", "-o", "json")), &all); err != nil || len(all) != len(lengths)+1 {
		t.Fatal(all, err)
	}
	slices.SortFunc(all, func(a, b history.Entry) int { return a.At.Compare(b.At) })
	for i, f := range all[1:] {
		outage := time.Duration(f.LongestOutage) * time.Millisecond
		if !races.Enabled && (lengths[i]-outage).Abs() > time.Second/4 {
			t.Errorf("the cut lasted %s, but %s", lengths[i], f.Answer)
		}
	}
}

// lengthOfLastFault returns the time between the last fault and its repair, given the lines of "events".
func lengthOfLastFault(t *testing.T, lines string) time.Duration {
	last := map[string]time.Time{}
	for line := range strings.Lines(lines) {
		var e admin.Event
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		last[string(e.Kind())] = e.At
	}
	return last[admin.KindHealed].Sub(last[admin.KindFault])
}

// A broker that starts again at once serves nothing until the session of its last process has ended.
func TestAQuickRestartDoesNotShortenAnOutage(t *testing.T) {
	need.Long(t, "waiting for a session")
	for _, mode := range []string{"zookeeper", "kraft"} {
		t.Run(mode, func(t *testing.T) {
			c := startLocal(t, "--mode", mode)
			c.Run("topic", "create", "orders", "--partitions", "3", "--replication-factor", "3")
			dir := c.Status().Directory
			eventually(t, "the topic is recorded with its leaders", func() bool {
				s := recording.Latest(dir)
				return s != nil && s.PartitionCount() == 3 && len(health.TroublesOf(s)) == 0
			})
			c.Run("kill", "broker-1", "--yes")
			c.Run("start", "broker-1")
			var all []history.Entry
			eventually(t, "the cluster has recovered", func() bool {
				err := json.Unmarshal([]byte(c.Run("faults", "-o", "json")), &all)
				return err == nil && len(all) == 1 && all[0].State == history.Recovered
			})
			noticed := detectedAfter(c)
			outage := time.Duration(all[0].LongestOutage) * time.Millisecond
			if all[0].Failed != 3 || (noticed-outage).Abs() > time.Second/2 {
				t.Errorf("%d partitions failed for %s, but the session ended after %s", all[0].Failed, outage, noticed)
			}
		})
	}
}

// detectedAfter returns the time from the latest fault until the cluster gave its node up.
func detectedAfter(c *localCluster) time.Duration {
	client, err := control.Open(c.State, cluster.DefaultName)
	if err != nil {
		c.T.Fatal(err)
	}
	status, err := client.StatusWithSpans(c.T.Context())
	if err != nil {
		c.T.Fatal(err)
	}
	f := recovery.Of(&status)
	return f.Detection(f.Faults[0].Main()).Moment().Sub(f.Begin())
}

// The wait for the next poll must not make the end of an outage unknown.
func TestAnOutageThatARestartEndsHasAnExactLength(t *testing.T) {
	need.Long(t, "several restarts")
	for _, mode := range []string{"zookeeper", "kraft"} {
		t.Run(mode, func(t *testing.T) {
			const restarts = 4
			trial := &summaryTrial{stateTrial: newStateTrial(t, mode)}
			for range restarts {
				trial.Run("kill", "broker-2", "--yes")
				trial.observe(3 * time.Second)
				trial.Run("heal")
				trial.observe(2 * time.Second)
			}
			table := trial.Run("faults")
			exact := regexp.MustCompile(`writes stopped for (up to )?[\d.]+ s on \d+ of 16 partitions`)
			if len(exact.FindAllString(table, -1)) != restarts || strings.Contains(table, "at least") {
				t.Error(table)
			}
		})
	}
}

type summaryTrial struct {
	hasStrictDefault bool // of min ISR
	*stateTrial
	witness  *witness
	attached *terminalConsole // knows only the addresses of the brokers; may be nil
	from, to time.Time        // of the sequence
	// attachedBefore is the attached console before the sequence, with the results of the last one.
	attachedBefore string

	claims, falseClaims int
	presents            int // moments during the faults that were compared
	outages             int // durations that were compared
}

func newSummaryTrial(t *testing.T, mode string, flags ...string) *summaryTrial {
	r := &summaryTrial{stateTrial: newStateTrial(t, mode, flags...)}
	r.UsesOwnSessions = true
	r.console.resize(240, 70) // so that all answers are whole
	r.console.press("1")
	r.witness = startWitness(t, r.Status().Directory, r.addresses)
	return r
}

func (r *summaryTrial) conclude(sequences int) {
	r.T.Logf("%d of %d claims are false in %d sequences, with %d durations and %d moments during faults",
		r.falseClaims, r.claims, sequences, r.outages, r.presents)
	if r.outages < sequences || r.presents < (sequences+1)/2 {
		r.T.Error("too little was compared")
	}
}

// chooseSequence may repair the second fault while the first one lasts, and give its node another one. The first lasts to the end.
func (r *summaryTrial) chooseSequence(chance *rand.Rand) [][]string {
	steps := r.chooseFaults(chance)
	node := steps[1][1]
	if !slices.Contains(r.brokers, node) {
		return steps
	}
	doesFirstLast := steps[0][0] != "reset" && !slices.Contains(steps[0], node)
	if chance.IntN(2) == 0 && steps[0][1] != r.voters[0] && doesFirstLast {
		steps = slices.Insert(steps, 2, []string{"heal", node})
	}
	if isRunning := !slices.Contains([]string{"kill", "stop", "fill"}, steps[1][0]); isRunning && chance.IntN(2) == 0 {
		steps = append(steps, []string{"kill", node})
	}
	return steps
}

// observe lets the witness write for some time.
func (r *summaryTrial) observe(d time.Duration) {
	select {
	case <-time.After(d):
	case <-r.T.Context().Done():
	}
}

func (r *summaryTrial) awaitRecovery() {
	since := time.Now()
	eventually(r.T, "the cluster has recovered, and takes all writes", func() bool {
		out, _, _ := r.Try("faults", "-o", "json")
		return !strings.Contains(out, `"state":"open"`) && r.witness.failing(since) == 0 &&
			!openState.MatchString(writesLane.FindString(r.console.String()))
	})
}

// awaitCalm keeps the warm-up of a JVM, and the return of leaders after an earlier sequence, from counting as the effect of a fault.
func (r *summaryTrial) awaitCalm() {
	const calm = 2 * time.Second
	r.awaitRecovery()
	if _, errText, err := r.Try("elect", "--yes"); err != nil {
		r.T.Log(errText) // the controller may have been quicker
	}
	elected := time.Now()
	eventually(r.T, "all partitions take writes steadily", func() bool {
		now := time.Now()
		return now.Sub(elected) > calm && withGapOf(2*shortestGap, r.witness.gaps(now.Add(-calm), now)) == 0
	})
}

func (r *summaryTrial) playSequence(steps [][]string, asDrill bool) {
	r.awaitCalm()
	r.T.Log(steps, "as a drill:", asDrill)
	r.from = time.Now()
	if r.attached != nil {
		r.attachedBefore = r.attached.String()
	}
	defer r.logSequence(r.falseClaims)
	defer r.watchDurations()()
	if asDrill {
		r.playDrill(steps)
		return
	}
	for _, words := range steps {
		if words[0] == suspendStep {
			r.suspendSupervisor(words[1:])
			continue
		}
		if words[0] != "heal" {
			words = append(words, "--yes", "--timeout", "8s")
		}
		if _, errText, err := r.Try(words...); err != nil {
			r.T.Log(errText) // a broker cannot stop cleanly without a quorum
		}
		r.checkPresent()
	}
	r.checkAttached()
	r.Run("heal")
	r.awaitRecovery()
	r.to = time.Now()
	r.checkResult()
	r.checkFaults()
	r.checkAttached()
}

// logSequence logs the tolerance of a sequence, and its events if it has added to the false claims.
func (r *summaryTrial) logSequence(before int) {
	r.T.Log("tolerance:", r.witness.tolerance(r.from).Round(10*time.Millisecond))
	if r.falseClaims > before {
		r.T.Log(r.Run("events", "--lines", "250"))
	}
}

func (r *summaryTrial) claim(holds bool, format string, args ...any) {
	r.T.Helper()
	r.claims++
	if !holds {
		r.falseClaims++
		r.T.Errorf("false summary: "+format, args...)
	}
}

// claimTime is claim for a comparison with the client's times. The step timing of .ci/run checks it without the race detector.
func (r *summaryTrial) claimTime(holds bool, format string, args ...any) {
	r.T.Helper()
	if !races.Enabled {
		r.claim(holds, format, args...)
	}
}

var (
	writesLane = regexp.MustCompile(`(?m)^. writes .*`)
	openState  = regexp.MustCompile(`(\d+) (offline|cut-off leader|below min ISR|stopped|unknown)`)
	inHeader   = regexp.MustCompile(`(\d+) (?:partitions? )?` +
		`(takes? no writes|offline|below min ISR|refuses? writes|waits? for|ha(?:s|ve) a cut-off|ha(?:s|ve) a leader)`)
	faultRow = regexp.MustCompile(`(?m)─ Failover .*\n. \S.*?: `)
)

func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// checkPresent compares the counts at a moment around which the witness sees no change.
func (r *summaryTrial) checkPresent() {
	const calm = 2 * time.Second
	r.observe(3 * calm)
	at := time.Now()
	screen := r.console.String()
	r.observe(calm / 2)
	seen := r.witness.gaps(at.Add(-calm), at.Add(calm/2))
	failing := withGapOf(calm+calm/2, seen)
	if hasChanged := withGapOf(calm/2, seen) > failing; hasChanged {
		return
	}
	r.presents++
	r.checkCounters(screen, at)
	sure, stale, unknown := 0, 0, 0
	for _, m := range openState.FindAllStringSubmatch(writesLane.FindString(screen), -1) {
		switch m[2] {
		case "unknown":
			unknown += number(m[1])
		case "cut-off leader":
			stale += number(m[1])
		default:
			sure += number(m[1])
		}
	}
	r.claim(sure <= failing && failing <= sure+stale+unknown, "%d partitions take no writes: %v\n%s", failing, seen, screen)
	header, _, _ := strings.Cut(screen, "\n")
	counted := 0
	for _, m := range inHeader.FindAllStringSubmatch(header, -1) {
		counted += number(m[1])
	}
	r.claim(counted == sure+stale, "the header counts %d, and the chart %d:\n%s", counted, sure+stale, screen)
}

// checkCounters compares the outages that still last on a screen with the whole waits until then.
func (r *summaryTrial) checkCounters(screen string, at time.Time) {
	const poll = time.Second // an open outage counts until its last reading
	seen, tolerance := r.witness.gaps(r.from, at), r.witness.tolerance(r.from)
	for _, m := range openOutage.FindAllStringSubmatch(screen, -1) {
		length := parseLength(m[1])
		r.outages++
		r.claimTime(hasWaitOf(length-tolerance, length+poll+tolerance, seen), "%q, but the client saw %v\n%s", m[0], seen, screen)
	}
}

// checkOutages requires that each outage in a text has happened, and was a whole wait. It returns the longest one, and counts partitions.
func (r *summaryTrial) checkOutages(text string) (explained time.Duration, named, unbounded int) {
	seen := r.witness.gaps(r.from, r.to)
	tolerance := r.witness.tolerance(r.from)
	for _, o := range outagesIn(text) {
		asLong := withGapOf(o.length-tolerance, seen)
		switch o.kind {
		case lowerLimit:
			unbounded += o.partitions
		case exactLength, aboutLength: // durations that are this close count as the same
			asLong = min(asLong*o.partitions, withGapOf(o.length-tolerance-max(400*time.Millisecond, o.length/50), seen))
		default:
			asLong = min(asLong*o.partitions, withGapOf(shortestGap, seen))
		}
		r.outages++
		r.claimTime(asLong >= o.partitions, "%q, but the client saw %v within %s\n%s", o.text, seen, tolerance, text)
		least, most := o.limits()
		r.claimTime(hasWaitOf(least-tolerance, most+tolerance, seen), "%q is no whole wait: the client saw %v\n%s", o.text, seen, text)
		named, explained = named+o.partitions, max(explained, o.length)
	}
	return explained, named, unbounded
}

// checkAnswers compares a text with the answers to all faults of the sequence. One of them must be as long as the longest wait.
func (r *summaryTrial) checkAnswers(text string) {
	seen, tolerance := r.witness.gaps(r.from, r.to), r.witness.tolerance(r.from)
	explained, named, unbounded := r.checkOutages(text)
	unsure := countUnsure(text)
	if strings.Contains(text, gapInAnswer) { // such an answer has no upper limit
		return
	}
	r.claimTime(withGapOf(tolerance, seen) <= named+unsure, "too few partitions are named: the client saw %v\n%s", seen, text)
	longer := withGapOf(explained+tolerance, seen)
	r.claimTime(longer <= unsure+unbounded, "an outage was longer than %s: the client saw %v\n%s", explained, seen, text)
}

// checkResult takes the lines of the Overview, which have only the headline of each fault.
func (r *summaryTrial) checkResult() { r.checkOutages(r.console.String()) }

// listFaults returns the commands of the sequence, as "faults" lists them.
func (r *summaryTrial) listFaults() (all []history.Entry) {
	if err := json.Unmarshal([]byte(r.Run("faults", "-o", "json")), &all); err != nil {
		r.T.Fatal(err)
	}
	return slices.DeleteFunc(all, func(f history.Entry) bool { return f.At.Before(r.from) || f.Command != "" && f.Command != f.ID })
}

// checkFaults compares the first answers with the client. The table and the reports must have the figures of the final ones.
func (r *summaryTrial) checkFaults() {
	var answers []string
	for _, f := range r.listFaults() {
		answers = append(answers, f.What+": "+f.Answer+". "+strings.Join(f.Remarks, " "))
	}
	r.checkAnswers(strings.Join(answers, "\n"))
	r.checkOverviewAgrees()

	dir := r.Status().Directory
	eventually(r.T, "the supervisor no longer revises the answers", func() bool {
		s := recording.Latest(dir)
		return s != nil && s.At.Sub(r.to) >= failure.RevisedFor
	})
	all, table := r.listFaults(), r.Run("faults")
	for _, f := range all {
		report := r.Run("faults", f.ID)
		lead, _, _ := strings.Cut(report, "\n\n")
		r.claim(strings.Contains(inOneLine(lead), ": "+f.Answer+"."), "the report of %s differs from %q:\n%s", f.ID, f.Answer, report)
		r.claim(strings.Contains(table, f.Answer), "the list lacks %q:\n%s", f.Answer, table)
	}
}

// checkOverviewAgrees requires the very figures of "faults" for each outage on the Overview, once the console has the latest status.
func (r *summaryTrial) checkOverviewAgrees() {
	const statusDelay = 2 * time.Second
	deadline := time.Now().Add(statusDelay)
	for {
		isLate := time.Now().After(deadline)
		table, screen := r.Run("faults"), r.console.String()
		agrees := faultRow.MatchString(screen) && hasOutagesOf(table, screen)
		if agrees || isLate {
			r.claim(agrees, "the Overview differs from the list:\n%s\n%s", table, screen)
			return
		}
	}
}

func (r *summaryTrial) playDrill(steps [][]string) {
	var do []string
	for _, words := range steps {
		do = append(do, strings.Join(words, " "), "wait 4s")
	}
	path := filepath.Join(r.T.TempDir(), "random.yaml")
	text := "cases:\n  random:\n    do: [" + strings.Join(do, ", ") + "]\n    expect: {refusing writes: 100}\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		r.T.Fatal(err)
	}
	out, errText, _ := r.Try("drill", "run", path, "--yes", "-o", "json")
	var run play.Run
	if err := json.Unmarshal([]byte(out), &run); err != nil || len(run.Cases) != 1 {
		r.T.Fatalf("%v: %s%s", err, out, errText)
	}
	r.awaitRecovery()
	r.to = time.Now()
	var others []string
	for _, i := range impact.All(run.Cases[0].Failure) {
		others = slices.Concat(others, impact.Rest(&i), impact.Limits(&i))
	}
	r.checkAnswers(fmt.Sprint(run.Cases[0].Answers, others))
	table := r.Run("faults")
	for _, o := range outagesIn(fmt.Sprint(run.Cases[0].Answers)) {
		r.claim(strings.Contains(table, o.text), "the drill has %q, unlike the list:\n%s", o.text, table)
	}
	r.checkResult()
}
