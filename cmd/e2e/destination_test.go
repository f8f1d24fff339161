package e2e

import (
	"strings"
	"testing"

	"kdrill/internal/testkit/need"
)

func TestConsoleDoesNotFollowItsAddressToAnotherCluster(t *testing.T) {
	need.Long(t, "a second cluster")
	t.Parallel()
	small := []string{"--brokers", "1", "--coordinators", "1"}
	c := startLocal(t, small...)
	c.Run("topic", "create", "orders")
	status := c.Status()
	c.Run("context", "add", "dev", "--bootstrap-server", status.Bootstrap[0], "--zookeeper", status.ZooKeeper, "--read-only=false")
	s := c.openTerminalConsole("--context", "dev", "--command", "topics")
	s.waitFor("Topics[1]")
	s.press("D")
	s.waitFor(`Type "orders"`)

	c.Run("down", "--purge", "--yes")
	c.Run(append([]string{"up", "--wait"}, small...)...)
	for _, topic := range []string{"orders", "strangers"} {
		c.Run("topic", "create", topic, "--context", "dev") // a new command uses the new cluster
	}
	s.waitFor("another cluster answers")
	s.press("orders")
	s.waitFor("[ Delete ]")
	s.press("\r")
	s.waitFor("instead of")
	if strings.Contains(s.String(), "strangers") {
		t.Error("the console shows a topic of the other cluster")
	}
	if topics := c.Run("topics"); !strings.Contains(topics, "orders") {
		t.Errorf("the topic of the other cluster was deleted:\n%s", topics)
	}
}
