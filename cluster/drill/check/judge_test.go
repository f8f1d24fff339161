package check

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

func second(n int) time.Time { return time.Unix(int64(1000+n), 0).UTC() }

// deliver adds a copy to a record for each digit, from 1.
func deliver(records []*SentRecord, topic, digits string, seen time.Time) {
	for offset, digit := range digits {
		r := records[digit-'1']
		r.Copies = append(r.Copies, Copy{Route{Topic: topic, Key: 1}, seen.Unix()*10 + int64(offset), seen})
	}
}

func threeRecords(first int) (all []*SentRecord) {
	for serial := first; serial < first+3; serial++ {
		all = append(all, &SentRecord{Serial: serial, Offset: int64(serial), State: accepted})
	}
	return all
}

// addCase adds a case of ten seconds with three records, of which the last one is the probe.
func addCase(h *History, arrived string, kinds ...factKind) {
	n := len(h.Phases)
	p := &Phase{Case: len(h.Cases) + 1, Began: second(10 * n), FirstRecord: 3 * n}
	p.Wait = Wait{Ended: second(10*n + 9), Limit: time.Minute, FirstProbe: 3*n + 2}
	for _, kind := range kinds {
		p.Facts = append(p.Facts, Fact{At: second(10*n + 1), Kind: kind})
	}
	records := threeRecords(3 * n)
	deliver(records, "out", arrived, second(10*n+2))
	h.Records = append(h.Records, records...)
	h.Phases = append(h.Phases, p)
	h.Cases = append(h.Cases, CaseInfo{Name: "case", Limits: []Limit{{What: script.Lost}, {What: script.Reordered}}, Ended: p.Wait.Ended})
}

func historyOf(arrived string, kinds ...factKind) *History {
	h := &History{
		Profile:  Profile{Program: "shop", Input: "in", Group: "g", Outputs: []string{"out"}},
		Expected: Expectation{Outputs: []Output{{Topics: []string{"out"}, Copies: 1, Ordered: true}}, UsualTopics: []string{"out"}},
		Writers:  map[string]Writer{"out": {Acks: allAcks, Idempotent: true}},
		Fetched:  offsetRanges{0: {{0, mostMarks}}},
		LateWait: &Wait{Quiet: time.Minute, Limit: time.Minute},
	}
	addCase(h, arrived, kinds...)
	return h
}

func TestJudge(t *testing.T) {
	const held, broken, unclear = measure.Held, measure.Broken, measure.Inconclusive
	type facts = []factKind
	same := func(*History) {}
	later := func(digits string) func(*History) {
		return func(h *History) { deliver(h.Records, "out", digits, second(15)) }
	}
	writes := func(w Writer) func(*History) { return func(h *History) { h.Writers["out"] = w } }
	timesOut := func(h *History) { h.Phases[0].Wait.Quiet = time.Minute }
	exits := func(h *History) { h.Phases[0].Wait.Exits = 3 }
	then := func(all ...Fact) func(*History) { return func(h *History) { h.Phases[0].Facts = all } }
	signal := Fact{Kind: processTerminated}
	commit := Fact{Kind: offsetCommitted, End: 3}
	fetch := Fact{Kind: recordsFetched, End: 3}
	short := Fact{Kind: offsetCommitted, End: 2}
	resume := Fact{Kind: readingBegan, From: 2}
	exit := Fact{Kind: shutdownSucceeded}
	for _, c := range []struct {
		name, arrived string
		facts         facts
		change        func(*History)
		want          measure.Outcome
		kind          Kind
		cause         mistake
	}{
		{"all arrive", "123", nil, same, held, "", 0},
		{"early commit", "13", facts{commitWasEarly, processKilled}, same, broken, Lost, earlyCommit},
		{"own position", "13", facts{processKilled}, func(h *History) { h.Profile.Group = "" }, broken, Lost, earlyPosition},
		{"late is not lost", "12", facts{processKilled}, later("3"), held, "", 0},
		{"no wait for late records", "13", nil, func(h *History) { h.LateWait = nil }, unclear, "", 0},
		{"never fetched", "3", nil, func(h *History) { h.Fetched = nil }, broken, Lost, resetToLatest},
		{"a commit without a response", "13", facts{processKilled, latestRequested}, func(h *History) {
			h.Phases[0].Facts = append(h.Phases[0].Facts, Fact{Kind: commitSent, End: 2}, Fact{Kind: readingBegan, From: 2})
		}, broken, Lost, earlyCommit},
		{"a commit at the shutdown", "13", nil, then(signal, commit, exit), broken, Lost, commitAtShutdown},
		{"an exit before the writes", "13", nil, then(signal, commit, Fact{Kind: shutdownSucceeded, Records: 1}), broken, Lost, noFlush},
		{"a commit before SIGTERM", "13", nil, then(commit, signal, exit), broken, Lost, noFlush},
		{"a sink has no producer to flush", "13", facts{processTerminated, shutdownFailed}, func(h *History) {
			h.Profile.Outputs = nil
		}, broken, Lost, earlyCommit},
		{"it cannot start with a further partition", "", facts{partitionAdded}, func(h *History) {
			exits(h)
			h.Phases[0].Wait.ExitingFor = time.Minute
		}, broken, CrashLoop, fixedPartitions},
		{"acks=0", "13", facts{writeRefused}, writes(Writer{}), broken, Lost, noAcks},
		{"acks=1", "13", facts{brokerFailed}, writes(Writer{Acks: 1}), broken, Lost, weakAcks},
		{"acks=all", "13", facts{brokerFailed}, same, broken, Lost, droppedAtFailover},
		{"the preferred leader returns", "13", facts{leadersRestored}, same, broken, Lost, droppedAtFailover},
		{"retry", "1123", facts{responseLost}, writes(Writer{Acks: allAcks}), held, Duplicated, noIdempotence},
		{"late duplicate of an idempotent writer", "123", facts{responseLost}, later("1"), held, Duplicated, ownRetry},
		{"an outbox repeats its records after a stop", "1123", facts{processTerminated}, func(h *History) {
			h.Profile.Source = true
		}, held, Duplicated, unsavedProgress},
		{"duplicates after a crash", "1123", facts{processKilled}, same, held, "", 0},
		{"duplicates after a later crash", "123", nil, func(h *History) {
			addCase(h, "123", processKilled)
			later("1")(h)
		}, held, "", 0},
		{"transactions", "1123", facts{processKilled}, func(h *History) {
			h.Profile.Transactions = true
		}, broken, Duplicated, outsideTransaction},
		{"offsets in the transaction", "1123", facts{processKilled}, func(h *History) {
			h.Profile.Transactions = true
			h.CommitsInTransactions = true
		}, broken, Duplicated, mismatchedOffsets},
		{"a commit without plus 1", "1233", nil, then(fetch, short, signal, resume), held, Duplicated, shortCommit},
		{"the last commit was not made", "1233", nil, then(fetch, short, signal, resume, commit), held, Duplicated, uncommittedWork},
		{"overtaken", "213", facts{writeOvertaken}, writes(Writer{Acks: allAcks}), broken, Reordered, noIdempotence},
		{"a repetition restores the order", "2123", facts{processKilled}, same, held, "", 0},
		{"stalled", "1", facts{fetchFailed}, timesOut, broken, Stalled, endlessWait},
		{"it is still starting", "1", facts{processKilled}, func(h *History) {
			timesOut(h)
			h.Phases[0].Wait.Starting = true
		}, unclear, "", 0},
		{"new records arrive, so it is no stall", "3", facts{badRecordSent}, timesOut, broken, Lost, droppedPoll},
		{"kdrill's second instance fenced it", "1", facts{producerFenced}, timesOut, unclear, "", 0},
		{"crash loop", "1", facts{badRecordSent}, exits, broken, CrashLoop, poison},
		{"exits while its store starts", "123", facts{commandStarted}, exits, held, "", 0},
		{"unreadable store", "", nil, func(h *History) { h.Phases[0].Wait.Unreadable = "locked" }, unclear, "", 0},
		{"unmeasured limit", "123", nil, func(h *History) { h.Cases[0].Limits = []Limit{{What: script.ReadStall}} }, unclear, "", 0},
		{"no crash was tested", "123", nil, func(h *History) {
			addCase(h, "123")
			h.Cases[1].PlansKill = true
			h.Phases[1].NotTested = "no group"
		}, unclear, "", 0},
	} {
		h := historyOf(c.arrived, c.facts...)
		c.change(h)
		v := Judge(h)
		isRight := len(v.Findings) == 0
		if c.kind != "" {
			isRight = len(v.Findings) == 1 && v.Findings[0].Kind == c.kind && v.Findings[0].Cause == mistakes[c.cause]
		}
		if v.Outcome != c.want || !isRight {
			t.Errorf("%s: %s with %+v", c.name, v.Outcome, v.Findings)
		}
	}
}

func TestRecordsAreComparedWithTheCalmRun(t *testing.T) {
	type topics = map[string]string
	delivered := func(all topics) []*SentRecord {
		records := threeRecords(0)
		for topic, digits := range all {
			deliver(records, topic, digits, second(0))
		}
		return records
	}
	for name, c := range map[string]struct {
		calm, faulty topics
		missing      int
	}{
		"no order without a fault":            {topics{"a": "132"}, topics{"a": "321"}, 0},
		"one topic does not hide another":     {topics{"a": "123", "b": "123"}, topics{"a": "123", "b": "12"}, 1},
		"several copies are normal":           {topics{"a": "112233"}, topics{"a": "11223"}, 1},
		"varying copies are not counted":      {topics{"a": "1233"}, topics{"a": "11123"}, 0},
		"records are spread over topics":      {topics{"a": "13", "b": "2"}, topics{"a": "2", "b": "1"}, 1},
		"a dead letter is not lost":           {topics{"a": "123"}, topics{"a": "13", "dead": "2"}, 0},
		"a topic with a part is no safe copy": {topics{"a": "123", "audit": "1"}, topics{"a": "13", "audit": "2"}, 1},
	} {
		x := learnExpectation(delivered(c.calm), false, nil)
		all := delivered(c.faulty)
		duplicated := len(x.duplicatedAt(all[0])) > 0
		h := History{Expected: x}
		if missing := len(filter(all, h.isMissing)); missing != c.missing || duplicated || len(x.reordered(all)) > 0 {
			t.Errorf("%s: %d missing, duplicated %t, reordered %v", name, missing, duplicated, x.reordered(all))
		}
	}
}

func TestEndOfTheWait(t *testing.T) {
	for name, c := range map[string]struct {
		arrived   string
		committed int64
		seconds   int
		want      drainDecision
	}{
		"all have arrived":                 {"123", 0, 1, allArrived},
		"a pause of 30 s":                  {"1", 1, 35, keepWaiting},
		"no progress":                      {"1", 1, 45, giveUp},
		"committed past a record":          {"13", 3, 5, moveOn},
		"a slow worker may have it":        {"13", 3, 2, keepWaiting},
		"it may repeat an uncommitted one": {"13", 1, 20, keepWaiting},
	} {
		s := newState(&script.Subject{}, nil)
		s.history = *historyOf(c.arrived)
		s.traffic.committed[0] = c.committed
		s.instances[0].process = &process{activity: activity{readyAt: second(0), fetched: s.history.Fetched}}
		d := newDrain(s, second(0))
		d.noteProbes(s.history.Records[2:], second(0))
		var got drainDecision
		for n := range c.seconds + 1 {
			s.reading.began = second(n)
			got = d.decide(second(n))
		}
		if got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestOneStuckPartitionEndsTheWait(t *testing.T) {
	s := newState(&script.Subject{}, nil)
	s.history = *historyOf("12")
	s.instances[0].process = &process{activity: activity{readyAt: second(0), fetched: s.history.Fetched}}
	d := newDrain(s, second(0))
	d.noteProbes(s.history.Records, second(0))
	for n := range 120 {
		s.reading.began = second(n)
		switch d.decide(second(n)) {
		case giveUp:
			return
		case sendProbes:
			probes := threeRecords(len(s.history.Records))
			deliver(probes, "out", "12", second(n))
			s.history.Records = append(s.history.Records, probes...)
			d.noteProbes(probes, second(n))
		}
	}
	t.Errorf("it still waits after %d rounds of probes", d.probeRounds)
}

// rsyslog drops all records for 30 s after the death of a broker, and then works again.
func TestSourceThatDropsRecordsForAWhileHasNotStalled(t *testing.T) {
	s := newState(&script.Subject{Append: "app.log"}, nil)
	s.history = *historyOf("", brokerFailed)
	s.phase = s.history.Phases[0]
	s.instances[0].process = &process{}
	d := newDrain(s, second(0))
	d.noteProbes(s.history.Records, second(0))
	for n := range 120 {
		s.reading.began = second(n)
		switch d.decide(second(n)) {
		case moveOn:
			return
		case giveUp:
			t.Fatalf("it gave up after %d s", n)
		case sendProbes:
			probes := threeRecords(len(s.history.Records))
			if n > 30 {
				deliver(probes, "out", "123", second(n))
			}
			s.history.Records = append(s.history.Records, probes...)
			d.noteProbes(probes, second(n))
		}
	}
	t.Error("it still waits")
}

func TestStoredHistories(t *testing.T) {
	h := historyOf("13", processKilled)
	path := filepath.Join(t.TempDir(), "history.json")
	if err := h.Save(path); err != nil {
		t.Fatal(err)
	}
	if stored, err := ReadHistory(path); err != nil || !reflect.DeepEqual(Judge(stored), Judge(h)) {
		t.Errorf("the stored history has another verdict: %v", err)
	}
	for text, want := range map[string]string{
		`{"format": 99, "phases": 1}`:                    "a newer version",
		`{"format": 3, "phases": [{"first_record": 5}]}`: "damaged",
		`{"format": 3, "phases": [{"case": 1}]}`:         "damaged",
		`[]`:                                             "no history",
	} {
		if _, err := parseHistory([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

// A usual history has fewer than 5,000 records and facts.
func BenchmarkJudgeTenTimesTheUsualSize(b *testing.B) {
	h := historyOf("")
	for len(h.Records) < 50_000 {
		records := threeRecords(len(h.Records))
		deliver(records, "out", "113", second(len(h.Records)))
		h.Records = append(h.Records, records...)
		h.Phases[0].Facts = append(h.Phases[0].Facts, Fact{Kind: recordsFetched}, Fact{Kind: recordsWritten}, Fact{Kind: offsetCommitted})
	}
	for b.Loop() {
		Judge(h)
	}
}
