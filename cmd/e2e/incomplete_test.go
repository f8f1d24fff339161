package e2e

import (
	"cmp"
	"encoding/json"
	"errors"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cmd"
	"kdrill/cmd/cli"
)

// readStatuses has the exit status of each reading command: if broker-2 hangs, if it is dead, if access rules hide a topic, a group
// and a transactional ID, and if the user may also not describe the cluster. On the healthy cluster, it is 0.
var readStatuses = map[string][4]int{
	"status":                         {1, 1, 4, 4},
	"status --strict=urgent":         {1, 1, 4, 4},
	"topics":                         {0, 0, 0, 0},
	"topic describe far":             {0, 0, 1, 1},
	"topic describe near":            {0, 0, 0, 0},
	"groups":                         {4, 4, 0, 0},
	"groups billing":                 {1, 1, 4, 1},
	"topics --configs":               {0, 0, 0, 0},
	"group describe billing":         {1, 1, 4, 1},
	"brokers":                        {4, 0, 4, 4},
	"broker describe broker-1":       {0, 0, 0, 1},
	"log-dirs":                       {4, 4, 0, 1},
	"features":                       {0, 0, 0, 0},
	"producers far":                  {1, 1, 1, 1},
	"transactions":                   {4, 0, 0, 0},
	"transaction find-hanging":       {4, 4, 4, 4},
	"acls":                           {0, 0, 0, 1},
	"acl check --principal User:ann": {0, 0, 0, 1},
	"users":                          {0, 0, 0, 1},
	"quotas":                         {0, 0, 0, 1},
}

// readsOfOthers are the commands without a question whose answers do not come from the brokers' lists.
var readsOfOthers = []string{
	"coordinators", "sessions", "znodes", "znode get", // ZooKeeper
	"schemas", "schema describe", "schema versions", "schema diff", "schema topics", "schema check",
	"connectors", "connector describe", "connector offsets",
	"tail", "consume", "produce", "doctor", "events",
}

func TestEachReadingCommandIsWalked(t *testing.T) {
	t.Parallel()
	for _, c := range visibleCommands(cmd.Commands()) {
		top := c
		for top.Parent().HasParent() {
			top = top.Parent()
		}
		scope, name := cli.Scope(top.Annotations[cli.ScopeKey]), strings.TrimPrefix(c.CommandPath(), "kdrill ")
		changes := c.LocalNonPersistentFlags().Lookup("yes") != nil || c.Flags().Lookup("dry-run") != nil
		if changes || c.HasSubCommands() || (scope != cli.Brokers && scope != cli.Services) {
			continue
		}
		name = cmp.Or(c.Annotations[cli.SameAs], name)
		isWalked := slices.Contains(readsOfOthers, name)
		for line := range readStatuses {
			isWalked = isWalked || strings.HasPrefix(line+" ", name+" ")
		}
		if !isWalked {
			t.Errorf("%s needs a row in readStatuses", name)
		}
	}
}

func TestAReadFailsIfItLacksRowsOrItsMainFigure(t *testing.T) {
	t.Parallel()
	c := startLocal(t, "--brokers", "2", "--coordinators", "1", "--set", "broker.zookeeper.session.timeout.ms=120000",
		"--set", "coordinator.maxSessionTimeout=120000", "--set", "broker.replica.lag.time.max.ms=120000",
		"--set", "broker.offsets.topic.num.partitions=1", "--set", "broker.offsets.topic.replication.factor=1",
		"--set", "broker.authorizer.class.name=kafka.security.authorizer.AclAuthorizer",
		"--set", "broker.allow.everyone.if.no.acl.found=true")
	for topic, broker := range map[string]string{"near": "1", "far": "2"} {
		c.Run("topic", "create", topic, "--replication-factor", "1")
		c.Run("topic", "move", topic, "--to", broker, "--yes")
	}
	c.Run("group", "reset", "billing", "--topic", "far", "--to-earliest", "--yes")
	c.Run("topic", "move", "__consumer_offsets", "--to", "2", "--yes")
	address := c.Status().Bootstrap[0]
	c.Run("status", "--bootstrap-server", address, "--mute", "fragile:*") // the offsets have one replica

	// Through its address, kdrill knows nothing of the faults that it has caused.
	walk := func(scene string, want func(statuses [4]int) int) {
		var running sync.WaitGroup
		slots := make(chan struct{}, 6)
		for line, statuses := range readStatuses {
			slots <- struct{}{}
			running.Go(func() {
				defer func() { <-slots }()
				out, problems, err := c.Try(append(strings.Fields(line), "--bootstrap-server", address, "-o", "json")...)
				got := exitStatusOf(err)
				if got != want(statuses) || (got == cli.ExitInconclusive && !isIncompleteJSON(out, problems)) {
					t.Errorf("%s: %s ends with %d, want %d:\n%.300s\n%s", scene, line, got, want(statuses), out, problems)
				}
			})
		}
		running.Wait()
	}
	isHealthy := func() bool {
		_, _, err := c.Try("status", "--bootstrap-server", address)
		return err == nil
	}

	eventually(t, "the cluster is healthy", isHealthy)
	walk("healthy", func([4]int) int { return 0 })
	c.Run("pause", "broker-2", "--yes")
	walk("hung", func(s [4]int) int { return s[0] })
	c.Run("resume", "broker-2")
	c.Run("stop", "broker-2", "--yes")
	awaitBrokers(t, dial(t, []string{address}), "broker-2 has left the cluster", kmsg.NewPtrMetadataRequest(), func(r kmsg.Response) bool {
		return len(r.(*kmsg.MetadataResponse).Brokers) == 1
	})
	walk("dead", func(s [4]int) int { return s[1] })
	c.Run("start", "broker-2")
	eventually(t, "the cluster is healthy again", isHealthy)

	both := dial(t, c.Status().Bootstrap)
	c.Run("acl", "add", "--allow-principal", "User:ann", "--topic", "far", "--group", "billing", "--transactional-id", "t", "--yes")
	awaitBrokers(t, both, "each broker has the rules", describeAllACLs(), func(r kmsg.Response) bool {
		return len(r.(*kmsg.DescribeACLsResponse).Resources) == 3
	})
	eventually(t, "the rules apply", func() bool { return !isHealthy() })
	walk("hidden", func(s [4]int) int { return s[2] })
	c.Run("status", "--bootstrap-server", address, "--mute", "unchecked:*")
	c.Run("brokers", "--bootstrap-server", address)
	if _, _, err := c.Try("status", "--bootstrap-server", address, "--unmute", "unchecked:*"); exitStatusOf(err) != cli.ExitInconclusive {
		t.Errorf("without the mute: %v", err)
	}

	c.Run("acl", "add", "--allow-principal", "User:ANONYMOUS", "--operation", "ClusterAction", "--kafka-cluster", "--yes")
	awaitBrokers(t, both, "each broker has the rule", describeAllACLs(), func(r kmsg.Response) bool {
		return r.(*kmsg.DescribeACLsResponse).ErrorCode == kerr.ClusterAuthorizationFailed.Code
	})
	eventually(t, "the rule applies", func() bool { _, _, err := c.Try("acls"); return err != nil })
	walk("denied", func(s [4]int) int { return s[3] })
}

func exitStatusOf(err error) int {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	if err != nil {
		return -1
	}
	return 0
}

// isIncompleteJSON reports whether a command has printed what it knows, and what is missing.
func isIncompleteJSON(out, problems string) bool {
	lines := strings.Split(strings.TrimSpace(problems), "\n")
	var last struct{ Incomplete []string }
	return json.Valid([]byte(out)) && json.Unmarshal([]byte(lines[len(lines)-1]), &last) == nil && len(last.Incomplete) > 0
}
