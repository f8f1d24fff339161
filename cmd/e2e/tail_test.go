package e2e

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/cmd/testkit"
)

func TestTailOfCommittedRecords(t *testing.T) {
	_, address := testkit.Orders(t)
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
	for _, flag := range []string{"--committed", "--committed=false"} {
		tail := limited(t, "kdrill", "--bootstrap-server", address, "tail", "orders", "--values", flag)
		if got, err := tail.Output(); string(got) != "committed\n" || err != nil {
			t.Errorf("%s: %q, want only the committed record: %v", flag, got, err)
		}
	}
}
