package operate

import (
	"fmt"
	"strings"
	"testing"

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
	if cost := s.plan(o).Cost; !strings.Contains(cost, "again in orders: billing. The headers") {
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
