package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/internal/testkit/need"
)

func TestADrillOnACopyKeepsItsProgressInOneLine(t *testing.T) {
	need.Long(t, "a drill on a copy")
	t.Parallel()
	const described = "Topic: a\tPartitionCount: 1\tConfigs: min.insync.replicas=1\n" +
		"\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n"
	source := filepath.Join(t.TempDir(), "topics.txt")
	if err := os.WriteFile(source, []byte(described), 0o600); err != nil {
		t.Fatal(err)
	}
	c := &localCluster{prepare(t)}
	s := c.openTerminalConsole("drill", "run", "survive-loss", "--like", source, "--coordinators", "1", "--case", "broker-1 dies")
	s.waitFor("1 of 1  broker-1 dies")
	s.waitFor("survive-loss: passed")
	if before, _, _ := strings.Cut(s.String(), "CASE"); strings.Count(before, "\n") != 1 {
		t.Errorf("the progress has left these lines:\n%s", before)
	}
}
