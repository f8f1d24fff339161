package check

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"kdrill/cluster/drill/script"
)

// state is what the goroutines of a session share. Its methods expect the mutex to be held, except for those that take it.
type state struct {
	subject *script.Subject // never changes
	report  func(Event)     // never changes

	sync.Mutex
	history     History
	phase       *Phase // the last one of the history
	traps       *traps // of this phase
	pace        pace
	input       string   // the topic
	partitions  []int32  // of the input that the program reads
	place       place    // of the marks
	calmProcess *process // that has handled the records without a fault
	calmEnd     int      // the serial number behind these records
	instances   [script.Instances]instance
	traffic     traffic
	reading     lastReading
	exits       int    // of the program on its own, since its last delivery
	rejection   string // the last response of a source that was no success
}

func newState(subject *script.Subject, report func(Event)) *state {
	s := &state{subject: subject, report: report, traffic: newTraffic()}
	s.pace = pace{timeout: subject.Timeout, late: subject.Late, refusal: subject.RefuseFor}
	s.history = History{
		Profile: Profile{Program: subject.Name}, Marker: newMarker(), Writers: map[string]Writer{}, Fetched: offsetRanges{},
		Readers: map[string]Reader{},
	}
	s.beginPhase(0, "")
	return s
}

// update takes the mutex for a change.
func (s *state) update(change func()) {
	s.Lock()
	defer s.Unlock()
	change()
}

// holds takes the mutex for a condition.
func (s *state) holds(condition func() bool) bool { return read(s, condition) }

// read takes the mutex for a value.
func read[T any](s *state, value func() T) T {
	s.Lock()
	defer s.Unlock()
	return value()
}

// currentPace takes the mutex.
func (s *state) currentPace() pace { return read(s, func() pace { return s.pace }) }

func (s *state) beginPhase(caseNumber int, output string) {
	s.phase = &Phase{Case: caseNumber, Output: output, Began: time.Now(), FirstRecord: len(s.history.Records)}
	s.history.Phases = append(s.history.Phases, s.phase)
	s.traps = newTraps()
}

// note records a fact that concerns all records, and reports it.
func (s *state) note(kind factKind, text string) { s.noteFact(Fact{Kind: kind, Text: text}) }

func (s *state) noteFact(f Fact) {
	f.At = time.Now()
	s.phase.Facts = append(s.phase.Facts, f)
	s.report(Event{f.At, f.Text})
}

// noteQuietly records a fact without reporting it. It drops those beyond a limit: the counts of records do not depend on them.
func (s *state) noteQuietly(f Fact) {
	const mostFacts = 50_000
	if f.Text != "" || len(s.phase.Facts) < mostFacts {
		f.At = time.Now()
		s.phase.Facts = append(s.phase.Facts, f)
	}
}

// phaseRecords returns the records that were sent in this phase.
func (s *state) phaseRecords() []*SentRecord { return s.history.Records[s.phase.FirstRecord:] }

func (s *state) isMissing(r *SentRecord) bool { return s.history.isMissing(r) }

// mainProcess returns the last process of the first instance.
func (s *state) mainProcess() *process { return s.instances[0].process }

// secondProcess returns the last process of the second instance, nil if it was never started.
func (s *state) secondProcess() *process { return s.instances[1].process }

// group returns the consumer group that reads the input, empty if there is none.
func (s *state) group() string {
	if s.subject.Source() {
		return ""
	}
	return cmp.Or(s.subject.Group, s.traffic.committer, cmp.Or(s.history.Readers[s.input].Groups...), cmp.Or(s.history.Groups...))
}

// isTarget reports whether this phase's faults are meant for a topic.
func (s *state) isTarget(topic string) bool {
	if s.phase.Output != "" {
		return topic == s.phase.Output
	}
	return slices.Contains(s.history.Expected.UsualTopics, topic)
}

// commitsByTimer reports whether commits come much later than the work.
func (s *state) commitsByTimer() bool { return s.traffic.commitDelay > 2*time.Second+s.pace.latency }
