package cmd

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/records"
)

func TestRecordIsPrintedWithTime(t *testing.T) {
	now := time.Now()
	for want, r := range map[string]records.Record{
		"  1          2  -  -  v\n": {Partition: 1, Offset: 2, Value: []byte("v"), TimeType: ""},
		"  1          2  2019-03-01 12:30:15.007  42  v\n": {
			Partition: 1, Offset: 2, Key: []byte{0, 0, 0, 42}, Value: []byte("v"), TimeType: "CreateTime",
			Time: time.Date(2019, 3, 1, 12, 30, 15, 7e6, time.Local),
		},
		"  1          2  " + now.Format("15:04:05.000") + " aborted  k  -\n": {
			Partition: 1, Offset: 2, Key: []byte("k"), TimeType: "CreateTime", Time: now, Transaction: records.Aborted,
		},
	} {
		if line, err := (&app{}).recordLine(r, false); err != nil || string(line) != want {
			t.Errorf("%q, %v, want %q", line, err, want)
		}
	}
}

func TestTailOfCommittedRecords(t *testing.T) {
	_, address := orders(t)
	writer := dial(t, []string{address}, kgo.TransactionalID("shop"), kgo.DefaultProduceTopic("orders"))
	for i, value := range []string{"aborted", "committed", "open"} {
		err := errors.Join(writer.BeginTransaction(), writer.ProduceSync(t.Context(), kgo.StringRecord(value)).FirstErr())
		if value != "open" {
			err = errors.Join(err, writer.EndTransaction(t.Context(), i == 1))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for flag, want := range map[string]string{"--committed": "committed\n", "--committed=false": "aborted\ncommitted\nopen\n"} {
		if got, err := limited(t, "kdrill", "--bootstrap-server", address, "tail", "orders", "--values", flag).Output(); string(got) != want {
			t.Errorf("%s: %q, want %q: %v", flag, got, want, err)
		}
	}
}
