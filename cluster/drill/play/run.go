package play

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/atomicfile"
	"kdrill/internal/human"
	"kdrill/internal/stored"
)

// Run is the result of a drill, which may still be running.
type Run struct {
	Format  int             `json:"format"`
	ID      string          `json:"id"`             // such as tutorial-20260301-120419
	Drill   string          `json:"drill"`          // the name of the drill
	File    string          `json:"file,omitempty"` // the file of the drill, empty for a shipped one
	Title   string          `json:"title,omitempty"`
	Cluster string          `json:"cluster"`           // a description of the cluster
	Began   time.Time       `json:"began"`             // when the run began
	Ended   time.Time       `json:"ended,omitzero"`    // when it ended
	Verdict measure.Outcome `json:"verdict,omitempty"` // held (passed), broken or inconclusive; empty while the drill runs
	Problem string          `json:"problem,omitempty"` // why it ended early
	Planned int             `json:"planned"`           // the number of cases, including repetitions
	// HasShortTimeouts is set if the cluster of a drill has shorter timeouts than Apache's defaults.
	HasShortTimeouts bool `json:"short_timeouts,omitempty"`
	// Recovery describes how the cluster recovered from a fault without a drill. Such a run has no name of a drill, and no promises.
	Recovery string `json:"recovery,omitempty"`
	// Course is the part of Recovery that the answers and the waits of its case do not repeat.
	Course string `json:"-"`
	// Setup has the engine and the timeouts of the cluster at a fault without a drill.
	Setup string `json:"setup,omitempty"`
	// Remarks are sentences on what the answers leave out, such as the timeouts that they depend on.
	Remarks []string `json:"remarks,omitempty"`
	Cases   []Case   `json:"cases"` // the cases that have started
	// Sections replace the cases in the report of a fault that nothing has observed.
	Sections []Section `json:"sections,omitempty"`
	// Skipped are the cases that were not played, each with the reason.
	Skipped []string `json:"skipped,omitempty"`
	// Differences are all that the cluster has from its original, if it is a copy.
	Differences []fidelity.Difference `json:"differences,omitempty"`
	// Check and Findings belong to a drill with a subject, such as that of kdrill check.
	Check    *Checked        `json:"check,omitempty"`
	Findings []check.Finding `json:"findings,omitzero"`

	IsGuided    bool  `json:"-"` // it is played step by step
	IsElsewhere bool  `json:"-"` // it runs on a temporary cluster, which the console does not show
	Pause       Pause `json:"-"`
}

// Section is a list in a report.
type Section struct {
	Title string   `json:"title"`
	Lines []string `json:"lines"`
}

// Case is one case of a run. Measured is nil while its clients run, and if they could not measure anything.
type Case struct {
	Name    string          `json:"name"`            // the name of the case
	Round   int             `json:"round,omitempty"` // the number of the repetition, from 1
	Began   time.Time       `json:"began,omitzero"`  // the time of the first step
	Ended   time.Time       `json:"ended,omitzero"`
	Outcome measure.Outcome `json:"verdict,omitempty"` // held (passed), broken or inconclusive
	Why     []string        `json:"why,omitempty"`     // the reasons if it is broken or inconclusive
	// Repeated has the reason for each earlier attempt that was discarded, because this computer had disturbed its clients.
	Repeated []string `json:"repeated,omitempty"`
	*Measured
	// Partitions is nil unless the case has observed all partitions.
	Partitions *Partitions `json:"partition_states,omitempty"`
	// Differences are those of the copy that have an effect on this case.
	Differences []fidelity.Judged `json:"differences,omitempty"`
	// Records replaces Measured in a drill with a subject.
	Records *check.Result `json:"records,omitempty"`
	// Promised are the limits of the case. Older runs have none.
	Promised []Promise `json:"promised,omitempty"`
	// Unexamined are the measures whose built-in limits could not be checked without one of kdrill's writers.
	Unexamined []script.Measure `json:"unexamined,omitempty"`

	// Answers are the impacts of the faults. Older runs have none.
	Answers []Answer        `json:"answers,omitempty"`
	Failure failure.Failure `json:"failure,omitzero"` // the spans of the faults
	// Story is only read: see migrate.go.
	Story json.RawMessage `json:"records_of_faults,omitempty"`

	Steps    []Step        `json:"steps"`
	Timeline []admin.Event `json:"timeline"`
	Lesson   *Lesson       `json:"-"` // nil unless the drill is played step by step
}

// Promise is the greatest value that a drill allows for a measure, in records or milliseconds.
type Promise struct {
	What script.Measure `json:"what"`
	Most int64          `json:"most"`
}

// Measured are the figures of a case.
type Measured = measure.Verdict

// Step is a line of the log of a case.
type Step struct {
	At   time.Time `json:"at"`
	Text string    `json:"text"`
}

// HealStep is the text of the step that undoes the faults.
const HealStep = "heal"

func (r *Run) addCase(c script.Case, round int) {
	added := Case{Name: c.Name, Round: round, Unexamined: c.Unexamined}
	if r.Check != nil { // its clients are already running
		added.Began = time.Now()
	}
	if r.IsGuided {
		added.Lesson = &Lesson{Lesson: c.Lesson}
	}
	r.Cases = append(r.Cases, added)
}

// noteEnd notes why the drill has ended in this case. A case with a result keeps its own reasons.
func (c *Case) noteEnd(err error) {
	if c.Outcome == "" {
		c.Why = []string{err.Error()}
	}
}

// Like returns the client libraries whose waits the clients of the run imitated.
func (r *Run) Like() (all []string) {
	for _, c := range r.Cases {
		if c.Measured != nil {
			all = append(all, c.Measured.Like...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Explanations returns Why for people.
func (c *Case) Explanations() (lines []string) {
	for _, why := range c.Why {
		lines = append(lines, script.WithNames(why))
	}
	return lines
}

// Cost returns the figure of one measure, in records or milliseconds. It is unknown if no client could measure it.
func (c *Case) Cost(m script.Measure) (cost int64, known bool) {
	if m.OfPartitions() {
		return c.Partitions.count(m)
	}
	costs := c.costs()
	figures := map[script.Measure]*int64{
		script.Lost: costs.Lost, script.Duplicated: costs.Duplicated, script.Reordered: costs.Reordered, script.Redelivered: costs.Redelivered,
		script.ClusterStall: costs.ClusterStall, script.ClientStall: costs.ClientStall, script.ReadStall: costs.ReadStall,
		script.Errors: costs.Errors,
	}[m]
	if figures == nil {
		return 0, false
	}
	return *figures, true
}

func (c *Case) costs() measure.Costs {
	if r := c.Records; r != nil {
		return measure.Costs{Lost: r.Lost, Duplicated: r.Duplicated, Reordered: r.Reordered}
	}
	if c.Measured == nil {
		return measure.Costs{}
	}
	return c.Costs()
}

// MarshalJSON leaves out unknown figures.
func (c Case) MarshalJSON() ([]byte, error) {
	type plain Case
	return json.Marshal(struct { // the costs replace the fields of the same names
		plain
		measure.Costs
	}{plain(c), c.costs()})
}

// lacks returns what is missing for a measure.
func (c *Case) lacks(m script.Measure) string {
	switch programs := c.UserPrograms(); {
	case c.ProxyFailed && !m.NeedsWriter():
		return "the proxy"
	case c.NoGroup && (m == script.ReadStall || m == script.Redelivered):
		return "a reader"
	case m == script.Errors:
		return "a program that uses the proxy"
	case len(programs) > 0 && m.NeedsWriter():
		return "a writer of kdrill, which does not know what " + human.And(programs) + " meant to write: remove this limit, or add a client with produce"
	}
	return "a writer"
}

// judge compares the figures of a case with its limits. session is the session timeout of brokers.
func (c *Case) judge(limits []script.Limit, session time.Duration) {
	c.Outcome = measure.Held
	for _, l := range limits {
		c.Promised = append(c.Promised, Promise{l.What, most(l, session)})
	}
	if c.Measured == nil {
		if c.Outcome = measure.Inconclusive; len(c.Why) == 0 {
			c.Why = []string{"no client measured anything"}
		}
		return
	}
	for _, l := range limits {
		most, note := most(l, session), ""
		if l.Sessions > 0 {
			note = fmt.Sprintf(" (%g sessions)", l.Sessions)
		}
		cost, known := c.Cost(l.What)
		again := int64(0) // these may be redelivered, or not
		if l.What == script.Redelivered {
			again = c.FetchedAgain()
		}
		what := string(l.What) + " was measured"
		c.Require(what, known || again > 0, "%s is unknown without %s", l.What, c.lacks(l.What))
		c.Require(what, again == 0 || cost > most || cost+again <= most,
			"programs fetched %s again, and only they know how many of these they had handled", human.Plural(int(again), "record"))
		if cost > most {
			c.Outcome = measure.Broken
			c.Why = append(c.Why, fmt.Sprintf("%s %s, at most %s%s", l.What, l.What.Words(cost), l.What.Words(most), note))
		}
	}
	if len(c.Failed) > 0 {
		c.Outcome, c.Why = measure.Broken, append(c.Why, c.Failed...)
	}
	if c.Outcome == measure.Held && len(c.Doubts) > 0 {
		c.Outcome, c.Why = measure.Inconclusive, c.Doubts
	}
}

// most returns the greatest allowed value, in records or milliseconds.
func most(l script.Limit, session time.Duration) int64 {
	if l.Sessions > 0 {
		return int64(l.Sessions * float64(session.Milliseconds()))
	}
	return l.Most
}

// conclude sets the verdict of all cases. A broken case is the most important, then an inconclusive one.
func (r *Run) conclude() {
	r.Verdict = measure.Held
	if len(r.Cases) < r.Planned || r.Problem != "" || len(r.Cases) == 0 {
		r.Verdict = measure.Inconclusive
	}
	for i := range r.Cases {
		if c := &r.Cases[i]; c.Outcome == "" { // it was interrupted
			c.Outcome = measure.Inconclusive
		}
	}
	for _, c := range r.Cases {
		switch {
		case c.Outcome == measure.Broken:
			r.Verdict = measure.Broken
			return
		case c.Outcome != measure.Held:
			r.Verdict = measure.Inconclusive
		}
	}
}

// Store is the folder that keeps runs.
type Store string

// Runs returns the store of a state directory.
func Runs(stateDir string) Store { return Store(filepath.Join(stateDir, ".drills")) }

// Keep saves a run.
func (s Store) Keep(r Run) error {
	r.Format = stored.Format
	text, err := json.Marshal(r)
	if err == nil {
		err = os.MkdirAll(string(s), 0o700)
	}
	if err != nil {
		return err
	}
	return atomicfile.Write(s.path(r.ID), text, 0o600, false)
}

// outputs is the folder with the output of the user's programs in a case.
func (s Store) outputs(id string, number int) string {
	return filepath.Join(string(s), id, fmt.Sprintf("case-%d", number))
}

func (s Store) path(id string) string { return filepath.Join(string(s), id+".json") }

// All returns all runs, the newest first. It skips other files.
func (s Store) All() ([]Run, error) {
	files, err := os.ReadDir(string(s))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var all []Run
	for _, f := range files {
		if id, ok := strings.CutSuffix(f.Name(), ".json"); ok {
			if r, err := s.read(id); err == nil {
				all = append(all, r)
			}
		}
	}
	slices.SortFunc(all, func(a, b Run) int { return cmp.Or(b.Began.Compare(a.Began), cmp.Compare(a.ID, b.ID)) })
	return all, err
}

func (s Store) read(id string) (r Run, err error) {
	text, err := os.ReadFile(s.path(id))
	if err == nil {
		err = stored.DecodeJSON(text, &r, runMigrations...)
	}
	if stored.IsNewer(err) {
		err = fmt.Errorf("run %s: %w", id, err)
	}
	for i := range r.Cases {
		if c := &r.Cases[i]; c.Records != nil { // its costs have the names of measured figures
			c.Measured = nil
		}
	}
	return r, err
}

// Find returns the run with an id, or the last run of a drill. Without a name, it returns the last run.
func (s Store) Find(name string) (Run, error) {
	all, err := s.All()
	if err != nil {
		return Run{}, err
	}
	if i := slices.IndexFunc(all, func(r Run) bool { return r.ID == name || r.Drill == name || name == "" }); i >= 0 {
		return all[i], nil
	}
	if _, err := s.read(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Run{}, err
	}
	return Run{}, fmt.Errorf("there is no run %s: see kdrill drill list", name)
}

// Span returns the begin and the end of a case, or now if it is running.
func (c *Case) Span(now time.Time) (from, to time.Time) {
	from, to = c.Began, c.Ended
	if from.IsZero() && len(c.Steps) > 0 { // it failed before the first step
		from = c.Steps[0].At
	}
	if to.IsZero() {
		to = now
	}
	if !to.After(from) {
		to = from.Add(time.Second)
	}
	return from, to
}
