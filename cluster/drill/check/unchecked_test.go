package check

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/testkit/seed"
)

// addInterlude adds three records that belong to no case.
func addInterlude(h *History, arrived string, kinds ...factKind) {
	addCase(h, arrived, kinds...)
	h.Cases = h.Cases[:len(h.Cases)-1]
	h.Phases[len(h.Phases)-1].Case = 0
}

// calmHistory returns a history before its first case.
func calmHistory() *History {
	h := historyOf("123")
	h.Cases = nil
	h.Phases[0].Case = 0
	h.Readers = map[string]Reader{"in": {Groups: []string{"g"}}}
	return h
}

func oneOf[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

func randomHistory(random *rand.Rand) *History {
	h := calmHistory()
	for n := range 1 + random.IntN(4) {
		add := oneOf(random, addCase, addInterlude)
		if n == 0 {
			add = addCase
		}
		add(h, oneOf(random, "123", "123", "123", "13", "1", ""), oneOf(random, processKilled, producerFenced, badRecordSent))
		wait := &h.Phases[n+1].Wait
		wait.Quiet = oneOf(random, 0, 0, time.Minute)
		wait.Exits = oneOf(random, 0, 0, 0, 3)
		wait.Unreadable = oneOf(random, "", "", "", "", "locked")
	}
	for _, topic := range []string{"a", "b", "c-changelog"} {
		if random.IntN(2) == 0 {
			h.Writers[topic] = Writer{}
			deliver(h.Records[3:], topic, oneOf(random, "", "2", "123"), second(12))
		}
		if random.IntN(2) == 0 {
			groups := oneOf(random, nil, []string{"g"}, []string{"g", "h"})
			h.Readers[topic] = Reader{Groups: groups, Committed: offsets{0: oneOf[int64](random, 0, 1e9)}}
		}
	}
	h.Groups = oneOf(random, nil, []string{"idle"})
	h.LateWait = oneOf(random, h.LateWait, h.LateWait, nil)
	oneOf(random, h.Records...).State = oneOf(random, accepted, excused, queued)
	return h
}

// unaccountedNames returns the topics and groups that are neither those of the cases nor listed.
func unaccountedNames(h *History, v Verdict) (names []string) {
	listed := fmt.Sprint(v.Profile.Unchecked) + "writes to out, the group g on in,"
	for topic := range h.Writers {
		names = append(names, "writes to "+topic+",")
	}
	for topic, reader := range h.Readers {
		if len(reader.Groups) == 0 {
			names = append(names, "the consumer of "+topic+",")
		}
		for _, group := range reader.Groups {
			names = append(names, "the group "+group+" on "+topic+",")
		}
	}
	return slices.DeleteFunc(append(names, h.Groups...), func(name string) bool { return strings.Contains(listed, name) })
}

func TestEverythingIsJudgedOrListed(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	for range 1000 {
		h := randomHistory(random)
		v := Judge(h)
		accounted := len(filter(h.Records, func(r *SentRecord) bool {
			return slices.ContainsFunc(r.Copies, func(c Copy) bool { return !h.reads(c.Topic) })
		}))
		for _, f := range v.Findings {
			accounted += int(f.Records)
		}
		for _, u := range v.Profile.Unchecked {
			accounted += u.Records
		}
		hidesFinding := len(v.Findings) > 0 && v.Outcome != measure.Broken
		if names := unaccountedNames(h, v); len(names) > 0 || accounted != len(h.Records) || hidesFinding {
			text, _ := json.Marshal(h)
			t.Fatalf("%s accounts for %d of %d records, and lacks %q:\n%s", v.Outcome, accounted, len(h.Records), names, text)
		}
	}
}

func TestNothingUntestedHolds(t *testing.T) {
	const held, broken, unclear = measure.Held, measure.Broken, measure.Inconclusive
	viaTopic := func(topic, arrived string, committed int64) func(*History) {
		return func(h *History) {
			addCase(h, arrived, writeRefused)
			deliver(h.Records[6:], topic, "2", second(21))
			h.Writers[topic] = Writer{}
			h.Readers[topic] = Reader{Committed: offsets{0: committed}}
		}
	}
	partlyToAudit := func(named ...string) func(*History) {
		return func(h *History) {
			deliver(h.Records, "audit", "13", second(2))
			h.Writers["audit"] = Writer{}
			h.Expected = learnExpectation(h.Records[:3], false, named)
		}
	}
	for _, c := range []struct {
		want   measure.Outcome
		text   string
		change func(*History)
	}{
		{unclear, "", func(h *History) { h.Run.Planned = 2 }},
		{unclear, "", func(h *History) { h.Run.Problem = "interrupted" }},
		{broken, "dead letter. The record had reached again", viaTopic("again", "13", 1e9)},
		{unclear, "1 of 3 records still wait in again", viaTopic("again", "13", 0)},
		{broken, "--any-order. Records passed through again", viaTopic("again", "132", 1e9)},
		{held, "counts as a topic for dead letters", viaTopic("in.DLT", "13", 1e9)},
		{held, "refused for more than 16 s", func(h *History) { h.Phases[1].RefusedFor = 16 * time.Second }},
		{broken, "the cluster after case", func(h *History) { addInterlude(h, "13", processStarted) }},
		{unclear, "writes to audit, because it got only 2 of 3 records", partlyToAudit()},
		{held, "writes to audit, because it got only 2 of 3 records", partlyToAudit("out")},
		{broken, "duplicated: 3 of 6 records", func(h *History) {
			addCase(h, "123", processKilled)
			h.Cases[1].Limits = []Limit{{What: script.Duplicated}}
			deliver(h.Records, "out", "123", second(12))
			deliver(h.Records, "out", "123", second(22))
		}},
		{broken, "With Spring: DefaultErrorHandler", func(h *History) {
			addCase(h, "13", writeRefused)
			h.Phases[2].RefusedTries = 10
			h.Profile.Framework = frameworkOf("apache-kafka-java 3.8.1", "java -jar a.jar", []byte(" :: Spring Boot :: "))
		}},
		{broken, "With arroyo: it controls the client", func(h *History) {
			addCase(h, "13", processKilled)
			h.Profile.Framework = frameworkOf("librdkafka", "python3 a.py", []byte(`File "/v/site-packages/arroyo/a.py"`))
		}},
		{broken, "has no consumer group", func(h *History) {
			addCase(h, "3", processKilled)
			h.Profile.Group = ""
			h.Fetched = nil
		}},
		{broken, "ignores its committed offset", func(h *History) {
			addCase(h, "3", processKilled)
			h.Phases[1].Facts = []Fact{{Kind: offsetCommitted, End: 6}}
			h.Fetched = nil
		}},
		{broken, "in the stage that reads out", func(h *History) {
			h.Stages = []*History{historyOf("13")}
			h.Stages[0].Stage = &Stage{Topic: "out"}
		}},
	} {
		h := calmHistory()
		addCase(h, "123")
		c.change(h)
		v := Judge(h)
		if text := fmt.Sprint(v.Profile.Unchecked, v.Cases, v.Findings); v.Outcome != c.want || !strings.Contains(text, c.text) {
			t.Errorf("got %s with %s, want %s with %q", v.Outcome, text, c.want, c.text)
		}
	}
}

// Release 091a9cf4 wrote this file for a program that ignores a refused write.
func TestHistoryOfFormat3(t *testing.T) {
	text, err := os.ReadFile("testdata/history-3.json")
	if err != nil {
		t.Fatal(err)
	}
	h, err := parseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	if v := Judge(h); v.Outcome != measure.Broken || !strings.Contains(fmt.Sprint(v.Profile.Unchecked), "an older version") {
		t.Errorf("got %+v", v)
	}
	for old, damaged := range map[string]string{`"accepted"`: `"taken"`, `"expected"`: `"usual"`, `"marker"`: `"stages":[null],"marker"`} {
		if _, err := parseHistory([]byte(strings.ReplaceAll(string(text), old, damaged))); err == nil {
			t.Errorf("a history with %s was accepted", damaged)
		}
	}
}

func TestATopicThatLacksSomeRecordsCastsDoubtUnlessItIsNoOutput(t *testing.T) {
	for _, test := range []struct {
		topic, toOutput, toTopic string
		want                     measure.Outcome
	}{
		{"audit", "123", "13", measure.Inconclusive},
		{"audit", "123", "123", measure.Held},
		{"audit", "13", "1", measure.Broken},
		{"in", "123", "13", measure.Held},
		{"shop-counts-changelog", "123", "13", measure.Held},
	} {
		h := historyOf(test.toOutput, processKilled)
		deliver(h.Records, test.topic, test.toTopic, second(2))
		h.Expected.UsualTopics = append(h.Expected.UsualTopics, test.topic)
		if v := Judge(h); v.Outcome != test.want {
			t.Errorf("%+v: got %s: %s", test, v.Outcome, v.Why)
		}
	}
}

func TestAProgramThatReordersWithoutAFaultPassesOnlyWithAnyOrder(t *testing.T) {
	withOrder, anyOrder := []Limit{{What: script.Lost}, {What: script.Reordered}}, []Limit{{What: script.Lost}}
	for _, test := range []struct {
		toOutput, toAudit string
		limits            []Limit
		want              measure.Outcome
		why               string
	}{
		{"123", "123", withOrder, measure.Held, ""},
		{"213", "213", withOrder, measure.Inconclusive, "in audit and out even without a fault"},
		{"123", "213", withOrder, measure.Inconclusive, "in audit even without a fault"},
		{"213", "213", anyOrder, measure.Held, ""},
	} {
		h := historyOf(test.toOutput, processKilled)
		deliver(h.Records, "audit", test.toAudit, second(2))
		h.Expected = learnExpectation(h.Records, false, nil)
		h.Profile.Outputs = h.Expected.UsualTopics
		h.Cases[0].Limits = test.limits
		if v := Judge(h); v.Outcome != test.want || !strings.Contains(v.Why, test.why) || v.Profile.IsOrderInDoubt != (test.why != "") {
			t.Errorf("%+v: got %s: %s", test, v.Outcome, v.Why)
		}
	}
}

func TestOtherJSONIsNoHistory(t *testing.T) {
	for _, text := range []string{`{"format": 1}`, `{"phases": [{}]}`} {
		if _, err := parseHistory([]byte(text)); err == nil || !strings.Contains(err.Error(), "it is no history of a check") {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
