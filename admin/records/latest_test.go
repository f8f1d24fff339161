package records

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestFiltersApplyToTheLatestValues(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, append(numbered(0, 20), &kgo.Record{Key: []byte("key-1")}, &kgo.Record{Value: []byte("no key")})...)
	filters, _ := ParseFilter("!value-19")
	var got []string
	for _, r := range collect(t, Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Latest: true, Filters: filters}, seeds) {
		got = append(got, string(r.Value))
	}
	if fmt.Sprint(got) != "[value-11 value-15 value-17 value-18]" { // the tombstone is not in the partition of value-11
		t.Error(got)
	}
}

func TestOnlyNewKeysUseUpTheLimit(t *testing.T) {
	kept := latestRecords{spec: Spec{Most: 1 << 20}, byKey: map[topicKey][]*match{}, room: 15_000, selector: &selector{}}
	value := make([]byte, 10_000)
	for _, key := range []string{"a", "a", "a", "b"} {
		err := kept.add(Record{Key: []byte(key), Value: value})
		if strings.Contains(fmt.Sprint(err), "stopped after") != (key == "b") {
			t.Errorf("%s: %v", key, err)
		}
	}
}

func TestATombstoneDeletesItsKeyOnlyInItsPartition(t *testing.T) {
	filters, _ := ParseFilter("!x")
	for history, want := range map[string]string{ // each record is a partition and a value
		"0a 0-": "", "0a 1-": "a", "0a 1b": "b", "0a 1b 1-": "a", "0a 1b 0-": "b", "0a 1b 0c": "c", "0a 1x": "", "0a 1x 1-": "a",
	} {
		kept := latestRecords{spec: Spec{Most: 9}, byKey: map[topicKey][]*match{}, room: latestLimit}
		kept.selector = &selector{filters: filters}
		for step := range strings.FieldsSeq(history) {
			r := Record{Key: []byte("k"), Partition: int32(step[0] - '0')}
			if step[1] != '-' {
				r.Value = []byte(step[1:])
			}
			if err := kept.add(r); err != nil {
				t.Fatal(err)
			}
		}
		var got []byte
		for _, m := range kept.matches() {
			got = append(got, m.Value...)
		}
		if string(got) != want {
			t.Errorf("%s leaves %q, want %q", history, got, want)
		}
	}
}

func TestTheSearchForTheLatestValuesShowsItsProgress(t *testing.T) {
	t.Parallel()
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 2)...)
	var read int64
	tail := NewTail(Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Latest: true}, seeds)
	tail.Seen = func(p Progress) { read = max(read, p.Searched) }
	if err := tail.Each(t.Context(), func(Record) error { return nil }); err != nil || read != 2 {
		t.Errorf("got %v after a progress of %d records, want 2", err, read)
	}
}
