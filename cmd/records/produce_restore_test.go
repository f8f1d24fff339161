package records

import (
	"fmt"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/cmd/cli"
)

func TestKeepPartitionsRefusesWhatItCannotKeep(t *testing.T) {
	c := startFake(t)
	const first = `{"partition":0,"value":"x"}`
	c.expectStatus(t, first, "produce a --keep-partitions", cli.ExitUsage, "needs --input json")

	const produce = "produce a --keep-partitions --input json"
	c.expectStatus(t, first, produce+" --partition 0", cli.ExitUsage, "exclude each other")
	c.expectStatus(t, `{"value":"x"}`, produce, cli.ExitFailed, `it has no "partition"`)
	c.expectStatus(t, `{"partition":1,"value":"x"}`, produce, cli.ExitFailed, "a has only 1 partition")
	c.expectStatus(t, first, produce, cli.ExitOK, "written")
}

func TestARestoreChecksTheTimesThatItWrites(t *testing.T) {
	c := startFake(t)
	const old, produce = `{"time":"2020-01-01T00:00:00Z","value":"x"}`, "produce a --input json"
	c.expectStatus(t, old, produce, cli.ExitUsage, "retention")
	c.expectStatus(t, old, produce+" --timestamp 1s", cli.ExitOK, "written")
	c.expectStatus(t, old, produce+" --yes", cli.ExitOK, "written")
}

func TestANewKeyChoosesItsPartitionInACompactedTopic(t *testing.T) {
	const named, byKey = 3, -1
	for _, test := range []struct {
		hasNewKey, isCompacted, mustKeep bool
		want                             int32
	}{
		{hasNewKey: true, isCompacted: true, want: byKey},
		{hasNewKey: true, isCompacted: true, mustKeep: true, want: named},
		{hasNewKey: true, want: named},
		{isCompacted: true, want: named},
	} {
		s := restore{keeps: true, mustKeep: test.mustKeep, isCompacted: func() bool { return test.isCompacted }, hasBegun: map[int32]bool{}}
		r := records.Record{Partition: named, Key: []byte("new")}
		if test.hasNewKey {
			r.FormerKey = []byte("old")
		}
		if err := s.place(t.Context(), &r); err != nil || r.Partition != test.want {
			t.Errorf("%+v: got partition %d, %v", test, r.Partition, err)
		}
	}
}

func TestARestoreChecksOnlyTheTimesThatRetentionSees(t *testing.T) {
	c := startFake(t)
	const old, produce = `"time":"2020-01-01T00:00:00Z"`, "produce a --input json"
	recent := fmt.Sprintf(`{"partition":0,"time":%q,"value":"x"}`+"\n", time.Now().Format(time.RFC3339))
	c.expectStatus(t, recent+`{"partition":0,`+old+`,"value":"x"}`+"\n"+recent, produce, cli.ExitUsage, "retention")
	c.expectStatus(t, recent+`{`+old+`,"transaction":"aborted","value":"x"}`, produce, cli.ExitOK, "written")
	c.expectStatus(t, `{`+old+`,"value":"x"}`+"\n"+`{"value":"undated"}`, produce, cli.ExitUsage, "retention")
	c.expectStatus(t, `{"partition":5,"value":"x"}`, produce, cli.ExitOK, "written to a/0")
}

func TestARecordOfAnotherLayoutLosesItsPartition(t *testing.T) {
	for name, test := range map[string]struct {
		restore restore
		want    int32
	}{
		"another layout": {restore{hasBegun: map[int32]bool{}}, -1},
		"not a restore":  {restore{}, 3},
	} {
		r := records.Record{Partition: 3}
		if err := test.restore.place(t.Context(), &r); err != nil || r.Partition != test.want {
			t.Errorf("%s: got partition %d, %v", name, r.Partition, err)
		}
	}
}

// Retention deletes a segment by its newest record.
func TestOnlyTheFirstRecordOfAPartitionIsCheckedForRetention(t *testing.T) {
	start := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	s := restore{checksTimes: true, checked: start, hasBegun: map[int32]bool{}} // a check would need a client
	for _, r := range []records.Record{{Time: start.Add(time.Hour)}, {Time: start.Add(-time.Hour)}, {Partition: 1}} {
		if err := s.place(t.Context(), &r); err != nil || !s.checked.Equal(start) {
			t.Errorf("%v: got %v, and the time %v was checked", r.Time, err, s.checked)
		}
	}
}
