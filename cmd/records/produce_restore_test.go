package records

import (
	"testing"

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
