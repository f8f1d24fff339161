package e2e

import (
	"context"
	"os"
	"testing"

	"kdrill/admin/records"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
)

// silent is a cluster that never answers.
type silent struct{ backend.Kafka }

func (silent) Tail(ctx context.Context, _ records.Spec) (*records.Tail, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestASaveOfRecordsCanBeStopped(t *testing.T) {
	t.Chdir(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.Kafka = silent{cfg.Kafka} })
		c.run(c.model.Do(contract.SaveRecords{Name: "orders.jsonl"}))
		c.run(c.model.Do(contract.SaveRecords{Name: "orders.csv"}))
		c.settle()
		c.sees("records are already being saved")

		c.keys("ctrl+x")
		c.sees("Not saved: interrupted")
		c.keys("ctrl+x")
		c.sees("no rolling restart, copy, save or move")
	})
	if files, err := os.ReadDir("."); len(files) > 0 || err != nil {
		t.Errorf("%v, %v", files, err)
	}
}
