package replica

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/internal/testkit/synctest"
)

// logOfReplacedLeader returns what a leader logs that loses the end of its log to the next one.
func logOfReplacedLeader(t *testing.T, restarts bool) string {
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	c := newCluster(t, 3)
	old := c.brokers[1]
	old.logger = slog.New(slog.NewTextHandler(file, nil))
	old.kill()
	old.start()
	k := c.create("orders", 0, 1, 2, 3)
	c.mustProduce(1, k, -1, "committed")
	c.settle()
	c.hang(1, true)
	c.mustProduce(1, k, 1, "only on 1")
	if restarts {
		old.kill()
	}
	c.elect(k, 2, 2, 3)
	c.mustProduce(2, k, -1, "of the next leader")
	if restarts {
		old.start()
		c.publish(k, 1)
	}
	c.hang(1, false)
	c.settle()
	c.identical(k, 1, 2, 3)

	logged, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(logged)
}

func TestOnlyAFormerLeaderThatKeptRunningKnowsThatItsEndWasNotCommitted(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			logged := logOfReplacedLeader(t, restarts)
			knows := strings.Contains(logged, "had not committed as leader")
			if !strings.Contains(logged, "follower diverged") || knows == restarts {
				t.Errorf("restarted: %v; broker 1 has logged:\n%s", restarts, logged)
			}
		})
	}
}
