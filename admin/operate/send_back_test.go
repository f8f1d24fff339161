package operate

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func writeDeadLetter(origin string) event {
	return func(s *scene) {
		r := &kgo.Record{Topic: "dead", Value: []byte("x"), Headers: []kgo.RecordHeader{{Key: "dead-letter-topic", Value: []byte(origin)}}}
		s.must(s.newClient().ProduceSync(s.t.Context(), r).FirstErr())
	}
}

func TestOnlyTheCountedDeadLettersAreSentBack(t *testing.T) {
	s := newScene(t)
	o := CopyRecords{From: "dead", Back: true}
	run(CreateTopic{Topic: "dead", Partitions: 1}, write(1), resetTo("1"), writeDeadLetter("orders"))(s)
	if cost := s.plan(o).Cost(); !strings.Contains(cost, "again in orders: billing. The headers") {
		t.Error(cost)
	}
	run(s.confirm(o, run(writeDeadLetter("orders"), writeDeadLetter("_schemas"))))(s)
	if n := s.records(); n != 2 {
		t.Errorf("orders has %d records", n)
	}
}

func TestHeadersCannotChooseEveryTarget(t *testing.T) {
	s := newScene(t)
	run(CreateTopic{Topic: "dead", Partitions: 1})(s)
	for origin, want := range map[string]string{
		"__consumer_offsets": "an internal", "docker-connect-configs": "an internal", "app-totals-changelog": "an internal",
		"dead": "its own", "a b": "no valid name", "gone": "missing",
	} {
		writeDeadLetter(origin)(s)
		_, err := s.preview(CopyRecords{From: "dead", Back: true, Filters: []string{fmt.Sprintf("$origin == %q", origin)}})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", origin, err)
		}
	}
}

func TestAResumedCopyStopsAtTheEndOfTheFirstRun(t *testing.T) {
	s := newScene(t)
	run(CreateTopic{Topic: "dead", Partitions: 1}, writeDeadLetter("orders"), writeDeadLetter("later"), writeDeadLetter("orders"))(s)
	o := CopyRecords{From: "dead", Back: true}
	_, err := s.try(o)
	partial, ok := errors.AsType[*PartialCopy](err)
	if !ok || !strings.Contains(err.Error(), "--resume 0:1..0:3 ") {
		t.Fatal(err)
	}
	o.Resume = partial.Rest.String()
	run(CreateTopic{Topic: "later", Partitions: 1}, writeDeadLetter("orders"))(s)
	for _, resumed := range []any{o, s.confirm(o, run())} {
		if done, err := s.try(resumed); err != nil || done != "Copied: 1 to later, 1 to orders." {
			t.Error(done, err)
		}
	}
	o.Resume = "0:1"
	if done, err := s.try(o); err != nil || done != "Copied: 1 to later, 2 to orders." {
		t.Errorf("without an end: %s, %v", done, err)
	}
}

func TestRetentionOfOldRecords(t *testing.T) {
	const day = "86400000"
	now := time.Now()
	for _, c := range []struct {
		policy, retention, timeType string
		age                         time.Duration
		warns                       bool
	}{
		{"delete", day, "CreateTime", 25 * time.Hour, true},
		{"compact,delete", day, "CreateTime", 23*time.Hour + 50*time.Minute, true},
		{"delete", day, "CreateTime", 22 * time.Hour, false},
		{"delete", day, "LogAppendTime", 25 * time.Hour, false},
		{"compact", day, "CreateTime", 25 * time.Hour, false},
		{"delete", "-1", "CreateTime", 25 * time.Hour, false},
		{"delete", "9223372036854775807", "CreateTime", -time.Hour, false},
		{"delete", "600000", "CreateTime", time.Second, false},
	} {
		configs := map[string]string{cleanupPolicy: c.policy, "retention.ms": c.retention, "message.timestamp.type": c.timeType}
		if warning := (cleanup{"orders", configs, nil}).retentionWarning(now.Add(-c.age), now).Text; (warning != "") != c.warns {
			t.Errorf("%+v: %q", c, warning)
		}
	}
}
