package cmd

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
	"kdrill/cluster/drill/history"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/recording"
	"kdrill/cluster/recovery"
	"kdrill/node/testkit/need"
	"kdrill/node/testkit/seed"
)

// A summary may say a little more than the witness saw, because KRaft is polled. It may say less for each gap, because the witness needs
// its timeout to notice a repair.
const (
	mayExceed = 1500 * time.Millisecond
	mayMiss   = witnessTimeout + time.Second
)

// TestSummariesAgreeWithAClient plays random sequences of faults that overlap, and follow each other on a node. It compares the counts and
// durations in the header, on the time axis, in "faults" and in the result of a drill with the writes of a client. STATE_SCENES and
// STATE_ENGINE work as for [TestStatesAgreeWithAClient].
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
			trial := &summaryTrial{stateTrial: newStateTrial(t, mode)}
			trial.console.press("1")
			trial.witness = startWitness(t, trial.addresses)
			for n := range cmp.Or(scenes, 1) {
				trial.playSequence(trial.chooseSequence(chance), n%5 == 4)
			}
			if scenes > 0 {
				trial.observe(2 * time.Minute)
				trial.checkResult()
			}
			t.Logf("%d claims in %d sequences, with %d moments during faults", trial.claims, cmp.Or(scenes, 1), trial.presents)
		})
	}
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
				return s != nil && s.PartitionCount() == 3 && len(s.Troubles()) == 0
			})
			c.Run("kill", "broker-1", "--yes")
			c.Run("start", "broker-1")
			var all []history.Fault
			eventually(t, "the cluster has recovered", func() bool {
				err := json.Unmarshal([]byte(c.Run("faults", "-o", "json")), &all)
				return err == nil && len(all) == 1 && all[0].State == history.Recovered
			})
			noticed := recovery.Clocks(new(c.Status()))[0].Detected
			outage := time.Duration(all[0].LongestOutage) * time.Millisecond
			if all[0].Failed != 3 || (noticed-outage).Abs() > time.Second/2 {
				t.Errorf("%d partitions failed for %s, but the session ended after %s", all[0].Failed, outage, noticed)
			}
		})
	}
}

type summaryTrial struct {
	*stateTrial
	witness  *witness
	from, to time.Time // of the sequence
	claims   int
	presents int // moments during the faults that were compared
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
		return !strings.Contains(out, `"state":"open"`) && r.witness.failing(since) == 0 && len(openRows(r.console.String())) == 0
	})
}

func (r *summaryTrial) playSequence(steps [][]string, asDrill bool) {
	r.awaitRecovery()
	r.T.Log(steps, "as a drill:", asDrill)
	r.from = time.Now()
	if asDrill {
		r.playDrill(steps)
		return
	}
	for _, words := range steps {
		if words[0] != "heal" {
			words = append(words, "--yes", "--timeout", "8s")
		}
		if _, errText, err := r.Try(words...); err != nil {
			r.T.Log(errText) // a broker cannot stop cleanly without a quorum
		}
		r.checkPresent()
	}
	r.Run("heal")
	r.awaitRecovery()
	r.to = time.Now()
	r.checkResult()
	r.checkFaults()
}

func (r *summaryTrial) claim(holds bool, format string, args ...any) {
	r.T.Helper()
	r.claims++
	if !holds {
		r.T.Errorf("false summary: "+format, args...)
	}
}

// axisRow is a row of the time axis, with the numbers at its right end.
type axisRow struct {
	name       string
	partitions int
	took       time.Duration
	isUpTo     bool
}

var (
	rowOnAxis = regexp.MustCompile(`(?m)^\S (?:> )?(offline|stale leader|refuse writes|not leading|wait|unknown|were [a-z]+(?: led)?|` +
		`refused writes|waited) [^0-9\n]+(\d+)[ :].*?(up to )?(\d+m\d+s|[\d.]+ m?s)`)
	inHeader = regexp.MustCompile(`(\d+) (?:partitions? )?(fail|offline|refuses? writes|waits? for|ha(?:s|ve) a stale|ha(?:s|ve) a leader)`)
)

func rowsOnAxis(screen string) (rows []axisRow) {
	for _, m := range rowOnAxis.FindAllStringSubmatch(screen, -1) {
		partitions, _ := strconv.Atoi(m[2])
		took, _ := time.ParseDuration(strings.ReplaceAll(m[4], " ", ""))
		rows = append(rows, axisRow{m[1], partitions, took, m[3] != ""})
	}
	return rows
}

func openRows(screen string) []axisRow {
	return slices.DeleteFunc(rowsOnAxis(screen), func(r axisRow) bool {
		return strings.HasPrefix(r.name, "were ") || r.name == "waited" || r.name == "refused writes"
	})
}

// A stale leader may accept writes, so only other failures must show in the witness's writes.
func mustFail(state string) bool {
	return !strings.Contains(state, "stale") && !strings.Contains(state, "unknown")
}

// checkPresent compares the counts at a moment around which the witness sees no change.
func (r *summaryTrial) checkPresent() {
	const calm = 2 * time.Second
	r.observe(3 * calm)
	at := time.Now()
	before := r.witness.failing(at.Add(-calm))
	screen := r.console.String()
	r.observe(calm / 2)
	for _, d := range r.witness.downtimes(at.Add(-calm), at.Add(calm/2)) {
		if hasChanged := d.total > 0 && d.longest < calm+calm/2; hasChanged {
			return
		}
	}
	r.presents++
	least, most := 0, 0
	for _, row := range openRows(screen) {
		most += row.partitions
		if mustFail(row.name) {
			least += row.partitions
			r.checkDuration("the open row "+row.name, row, r.witness.downtimes(r.from, at), screen)
		}
	}
	r.claim(least <= before && before <= most, "%d partitions take no writes, but the rows have %d to %d:\n%s", before, least, most, screen)
	header, _, _ := strings.Cut(screen, "\n")
	counted := 0
	for _, m := range inHeader.FindAllStringSubmatch(header, -1) {
		n, _ := strconv.Atoi(m[1])
		counted += n
	}
	r.claim(counted == 0 || least <= counted && counted <= most, "the header has %d of %d to %d:\n%s", counted, least, most, screen)
}

// checkDuration requires as many partitions as a row has, which all failed that long unless it says "up to".
func (r *summaryTrial) checkDuration(what string, row axisRow, seen map[string]downtime, shown string) {
	least := row.took - row.took/10 - time.Second - mayExceed // durations that are this close count as the same
	failed, longest := 0, time.Duration(0)
	for _, d := range seen {
		longest = max(longest, d.total)
		if row.isUpTo && (d.total > 0 || least < 0) || d.total >= least {
			failed++
		}
	}
	holds := (failed >= row.partitions || row.isUpTo && failed > 0) && longest >= row.took-mayExceed
	r.claim(holds, "%s: %+v, but the client saw %v\n%s", what, row, seen, shown)
}

// checkResult compares the rows after the repair. Together, they must explain each partition's time without writes.
func (r *summaryTrial) checkResult() {
	screen := r.console.String()
	seen := r.witness.downtimes(r.from, r.to)
	var explained time.Duration
	partitions := 0
	for _, row := range rowsOnAxis(screen) {
		explained += row.took
		partitions += row.partitions
		if mustFail(row.name) {
			r.checkDuration("the row "+row.name, row, seen, screen)
		}
	}
	r.checkCoverage("the rows", explained, partitions, seen, screen)
}

func (r *summaryTrial) checkCoverage(what string, explained time.Duration, partitions int, seen map[string]downtime, shown string) {
	failed := 0
	for name, d := range seen {
		unexplained := d.total - time.Duration(d.gaps)*mayMiss
		r.claim(unexplained <= explained, "%s explain %s, but %s took no writes for %v\n%s", what, explained, name, d, shown)
		if unexplained > 0 {
			failed++
		}
	}
	r.claim(failed <= partitions, "%s count %d partitions, but %d failed\n%s", what, partitions, failed, shown)
}

func (r *summaryTrial) checkFaults() {
	var all []history.Fault
	out := r.Run("faults", "-o", "json")
	if err := json.Unmarshal([]byte(out), &all); err != nil {
		r.T.Fatal(err)
	}
	all = slices.DeleteFunc(all, func(f history.Fault) bool { return f.At.Before(r.from) })
	shown, _ := json.Marshal(all)
	var explained time.Duration
	partitions := 0
	for _, f := range all {
		seen := r.witness.downtimes(f.At, r.to)
		for _, o := range f.Outages {
			explained += time.Duration(o.Longest) * time.Millisecond
			partitions += o.Partitions
			if what := f.ID + " " + string(o.State); mustFail(string(o.State)) {
				all := axisRow{partitions: o.Partitions, took: time.Duration(o.Shortest) * time.Millisecond}
				r.checkDuration(what, all, seen, string(shown))
				r.checkDuration(what, axisRow{partitions: 1, took: time.Duration(o.Longest) * time.Millisecond}, seen, string(shown))
			}
		}
	}
	r.checkCoverage("the faults", explained, partitions, r.witness.downtimes(r.from, r.to), string(shown))
}

// playDrill requires that the result names only partitions that failed, and all whose outage was longer than any failover.
func (r *summaryTrial) playDrill(steps [][]string) {
	const failover = 25 * time.Second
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
	if err := json.Unmarshal([]byte(out), &run); err != nil || len(run.Cases) != 1 || run.Cases[0].Partitions == nil {
		r.T.Fatalf("%v: %s%s", err, out, errText)
	}
	r.awaitRecovery()
	r.to = time.Now()
	seen := r.witness.downtimes(r.from, r.to)
	named := map[string]admin.Condition{}
	for _, o := range slices.Concat(run.Cases[0].Partitions.Unknown, run.Cases[0].Partitions.Outages) {
		for topic, ids := range o.Topics {
			for _, id := range ids {
				named[fmt.Sprintf("%s/%d", topic, id)] = o.Condition
			}
		}
	}
	for name, d := range seen {
		state, isNamed := named[name]
		r.claim(!isNamed || !mustFail(string(state)) || d.total > 0, "the drill says that %s was %s, but it worked", name, state)
		r.claim(isNamed || d.longest < failover, "the drill does not name %s, which took no writes for %s", name, d.longest)
	}
	r.checkResult()
}
