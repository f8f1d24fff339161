package client

import (
	"encoding/json"
	"testing"

	"kdrill/admin/records"
)

func TestValuesOfAllReleasesAreParsed(t *testing.T) {
	const run = 1798821455880418272
	for value, isOfWriter := range map[string]bool{
		string(testValue(run, 40, 12)):             true,
		"test record 12 (run 1798821455880418272)": true,
		`{"item":"tea","seq":12}`:                  false,
		"1798821455880418272 12":                   true,
		"test record 12":                           false,
		records.ProbeValue:                         false,
		"":                                         false,
	} {
		gotRun, number, ok := ParseValue([]byte(value))
		if ok != isOfWriter || ok && (gotRun != run || number != 12) {
			t.Errorf("%q: run %d, number %d, %v", value, gotRun, number, ok)
		}
	}
}

func TestTestRecordsAreJSONWithNewKeysOfTheirPartitions(t *testing.T) {
	w := &writer{notes: &notes{run: 17}, next: make([]int64, 3), partitions: []partition{{"orders", 0}, {"orders", 1}, {"orders", 2}}}
	next, isUsed := w.testRecords(), map[string]bool{}
	for n := range int64(300) {
		r, to, _ := next(n)
		if to != int(n%3) || isUsed[string(r.Key)] || int(records.Partitioner{}.Partition(r.Key, 3)) != to || !json.Valid(r.Value) {
			t.Fatalf("record %d in partition %d: %s %s", n, to, r.Key, r.Value)
		}
		isUsed[string(r.Key)] = true
	}
}
