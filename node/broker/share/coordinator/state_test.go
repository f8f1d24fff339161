package coordinator

import (
	_ "embed"
	"encoding/hex"
	"reflect"
	"strings"
	"testing"
	"time"

	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/log"
)

//go:embed testdata/records.txt
var apaches string

func TestRecordsAreApaches(t *testing.T) {
	now := time.UnixMilli(8)
	k := Key{"workers", [16]byte{7: 1, 15: 2}, 1}
	s := state{
		snapshotEpoch: 3, stateEpoch: 4, leaderEpoch: 5, start: 60, done: 7, created: 8, written: 9,
		batches: []delivery.Batch{{First: 60, Last: 69, State: delivery.Acknowledged, Count: 1}},
	}
	again := s
	again.done = 0
	want := map[string]log.Record{
		"snapshot": s.snapshot(k, now), "snapshot-unknown": state{start: -1, done: -1}.snapshot(k, now),
		"update": again.update(k, 60, []delivery.Batch{{First: 60, Last: 69, State: delivery.Archived, Count: 2}}, now),
	}
	for line := range strings.Lines(apaches) {
		if line[0] == '#' {
			continue
		}
		columns := strings.Split(strings.TrimSpace(line), "\t")
		r := want[columns[0]]
		if key, value := hex.EncodeToString(r.Key), hex.EncodeToString(r.Value); key != columns[1] || value != columns[2] {
			t.Errorf("%s:\n%s %s, not\n%s %s", columns[0], key, value, columns[1], columns[2])
		}
	}
	m := memory{}
	if err := m.add(want["snapshot"]); err != nil || !reflect.DeepEqual(*m[k], s) {
		t.Errorf("read as %+v, %v", m[k], err)
	}
}
