package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/recording"
	"kdrill/cluster/testkit/stage"
)

// modes has the flags of a cluster with access rules in each mode.
var modes = map[string]string{
	"zookeeper": "--set broker.authorizer.class.name=kafka.security.authorizer.AclAuthorizer" +
		" --set broker.super.users=User:ANONYMOUS --set broker.allow.everyone.if.no.acl.found=true",
	"kraft": "--mode kraft" + kraftRules + strings.ReplaceAll(kraftRules, "broker.", "controller."),
}

const kraftRules = " --set broker.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer" +
	" --set broker.super.users=User:ANONYMOUS --set broker.allow.everyone.if.no.acl.found=true"

const storedDrill = `drill: stored
topics: {probe: {partitions: 1, replication: 2}}
clients: {writer: {produce: probe}}
cases: {restart: {do: [stop broker-2, wait 1s, start broker-2]}}
`

// TestRecordRelease writes the home folders in testdata/releases for the program of the flag -released, named kdrill-COMMIT.
func TestRecordRelease(t *testing.T) {
	if *releasedProgram == "" {
		t.Skip("needs the flag -released")
	}
	for mode, flags := range modes {
		t.Run(mode, func(t *testing.T) {
			old := oldCluster{prepare(t), t, *releasedProgram}
			bootstrap := old.up(flags).Bootstrap
			fill(t, bootstrap)
			old.causeFaults()
			old.useHome(bootstrap[0])
			old.save("content.txt", content(t, bootstrap))
			old.run("down")
			old.save("folder-faults.json", old.run("faults -o json"))

			old.pack(strings.TrimPrefix(filepath.Base(*releasedProgram), "kdrill-") + "-" + mode + ".tar.gz")
		})
	}
}

// oldCluster is a cluster of a released program.
type oldCluster struct {
	*stage.Cluster
	t       *testing.T
	program string
}

func (c oldCluster) home() string { return filepath.Dir(c.State) }

func (c oldCluster) try(line string) (out, errText string, err error) {
	var stdout, stderr strings.Builder
	command := exec.Command(c.program, strings.Fields(line)...)
	command.Env, command.Dir, command.Stdout, command.Stderr = c.Env, c.home(), &stdout, &stderr
	err = command.Run()
	return stdout.String(), stderr.String(), err
}

func (c oldCluster) run(line string) string {
	c.t.Helper()
	out, errText, err := c.try(line)
	if err != nil {
		c.t.Fatalf("kdrill %s: %v\n%s%s", line, err, out, errText)
	}
	return out
}

var notOffered = regexp.MustCompile(`there is no command|unknown (command|flag|shorthand)`)

// runIfOffered returns false if the release lacks the command or one of its flags.
func (c oldCluster) runIfOffered(line string) (out string, isOffered bool) {
	c.t.Helper()
	out, errText, err := c.try(line)
	if err != nil && !notOffered.MatchString(errText) {
		c.t.Fatalf("kdrill %s: %v\n%s%s", line, err, out, errText)
	}
	return out, err == nil
}

func (c oldCluster) save(name, text string) {
	c.t.Helper()
	if err := os.WriteFile(filepath.Join(c.home(), name), []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
}

func (c oldCluster) up(flags string) (status cluster.Status) {
	c.run("up --wait --brokers 2 --coordinators 1 " + flags)
	if err := json.Unmarshal([]byte(c.run("ps -o json")), &status); err != nil {
		c.t.Fatal(err)
	}
	return status
}

// causeFaults saves the release's own lists of its faults, and exports its recording: during the first fault, and after the last one.
func (c oldCluster) causeFaults() {
	c.run("topic create bills --partitions 2 --replication-factor 2")
	c.run("client start bills")
	for i, fault := range []string{"kill broker-2", "pause reader-1"} {
		c.awaitRecording(2 * time.Second)
		c.run(fault)
		c.awaitRecording(4 * time.Second) // longer than a broker's session
		if i == 0 {
			c.run("record --export open.kdrill")
			c.save("open-faults.json", c.run("faults --recording open.kdrill -o json"))
		}
		c.run("heal")
		eventually(c.t, "the cluster has recovered", func() bool { return !strings.Contains(c.run("faults -o json"), `"state":"open"`) })
	}
	c.awaitRecording(6 * time.Second) // a supervisor revises an answer for five seconds
	c.save("faults.json", c.run("faults -o json"))
	c.run("record --export exported.kdrill")
	_, _, _ = c.try("client stop") // its verdict does not matter
}

// useHome leaves each kind of file outside the cluster's folder, and the release's own view of it.
func (c oldCluster) useHome(address string) {
	c.run("context add shop --production --bootstrap-server " + address)
	c.runIfOffered("context add tunnel --ssh bastion.example --bootstrap-server kafka.example:9092")
	c.save("contexts.json", c.run("context list -o json"))
	_, _, _ = c.try("status --context shop --mute fragile:single") // with two brokers, the topic of transactions is an urgent problem
	c.arrangeTopics()
	layouts := storedHome{c.Cluster, c.t}.read("config/kdrill/layouts.json")
	for _, want := range []string{`"fragile:single"`, `"ord"`, `"topic"`} {
		if !strings.Contains(layouts, want) {
			c.t.Fatalf("the layouts lack %s: %s", want, layouts)
		}
	}

	c.run("topic create single --partitions 1 --replication-factor 1")
	if _, hasPlans := c.runIfOffered("topic move single --replication-factor 2 --disk-limit 100 --throttle 10MB --yes"); hasPlans {
		c.save("plan.json", c.run("topic move --status -o json"))
	}

	c.save("drill.yaml", storedDrill)
	_, _, _ = c.try("drill run drill.yaml") // neither does this one
	c.save("run.json", c.run("drill show -o json"))
	c.run("client add single --writer --count 5 --value bill-{{counter}} --yes")
	c.save("nodes.json", c.run("ps -o json"))
}

func (c oldCluster) arrangeTopics() {
	c.t.Run("console", func(t *testing.T) { // the console ends with this test
		command := exec.Command(c.program, "--command", "topics")
		command.Env = append(slices.Clone(c.Env), "TERM=xterm-256color")
		console := startInTerminal(t, command)
		console.waitFor("orders")
		console.press("s/ord\r")
		console.waitFor("/ord")
		console.press("1") // leaving a screen saves its layout
		console.waitFor("broker-1")
	})
}

// pack saves the home folder without the program, logs and deleted topics. It replaces the folder's path, which properties escape.
func (c oldCluster) pack(name string) {
	const script = `grep -rlIFZ "${0%/*}" "$0" | xargs -0 sed -i "s|${0%/*}/[^/]* home|/home/ada|g" &&
		tar -C "$0" --owner=0 --group=0 --numeric-owner --exclude=bin --exclude='node.*' --exclude='supervisor.*' --exclude=tmp \
			--exclude='*-delete' -czf "$1" .`
	if out, err := exec.Command("sh", "-c", script, c.home(), filepath.Join(storedReleases, name)).CombinedOutput(); err != nil {
		c.t.Fatalf("%v: %s", err, out)
	}
}

// awaitRecording waits until the recording reaches some time beyond now.
func (c oldCluster) awaitRecording(d time.Duration) {
	until := time.Now().Add(d)
	dir := filepath.Join(c.State, cluster.DefaultName)
	eventually(c.t, "the recording continues", func() bool { return recording.LatestMoment(dir).At().After(until) })
}
