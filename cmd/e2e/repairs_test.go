package e2e

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// TestAdviceRepairsRandomStates breaks a cluster at random, and then runs the first command that "kdrill status" advises, as it is printed,
// until the cluster is whole. A client of its own checks that each command helps, and that no acknowledged record is lost unless the advice
// said so. It also compares the losses that kdrill reports with the records that are missing, in both directions.
//
// ADVICE_STATES plays that number of states in each mode. ADVICE_ENGINE=apache runs Apache's nodes.
func TestAdviceRepairsRandomStates(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits for many sessions to end")
	}
	t.Parallel()
	states, _ := strconv.Atoi(os.Getenv("ADVICE_STATES"))
	for i, mode := range []string{"zookeeper", "kraft"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			first := seed.New(t)
			r := newRepairTrial(t, mode)
			for state := range cmp.Or(states, need.Rounds(1, 8)) {
				r.chance = rand.New(rand.NewPCG(first, uint64(2*state+i)))
				r.createTopics(state)
				r.breakCluster()
				r.followAdvice()
				r.witness.checkRecords()
				r.checkReportedLosses()
				r.deleteTopics()
			}
		})
	}
}

type repairTrial struct {
	*localCluster
	chance   *rand.Rand
	patience time.Duration
	brokers  []cluster.NodeStatus
	voters   []string
	witness  *recordWitness

	down      map[int32]string // the verb of each broker's fault
	hasQuorum bool
	began     time.Time
}

func newRepairTrial(t *testing.T, mode string) *repairTrial {
	r := &repairTrial{localCluster: &localCluster{prepare(t, "XDG_DATA_HOME="+t.TempDir())}, patience: ample}
	engine := cmp.Or(os.Getenv("ADVICE_ENGINE"), "embedded")
	if engine == "apache" {
		r.Run("engine", "add", need.Kafka(t, map[string]string{"zookeeper": need.Kafka3, "kraft": need.Kafka4}[mode]))
		r.patience = 5 * time.Minute
	}
	voters := map[string]string{"embedded": "3", "apache": "1"}[engine]
	r.Run("up", "--mode", mode, "--engine", engine, "--coordinators", voters, "--links")

	r.witness = &recordWitness{t: t, patience: r.patience}
	for _, n := range r.Status().Nodes {
		if n.Role == cluster.Broker {
			r.brokers = append(r.brokers, n)
			r.witness.brokers = append(r.witness.brokers, n.Address)
		} else if n.Role.Member() {
			r.voters = append(r.voters, n.Name)
			r.witness.voters = append(r.witness.voters, n.Address)
		}
	}
	return r
}

func (r *repairTrial) createTopics(state int) {
	var topics []string
	for i := range 4 {
		replicas := 1 + r.chance.IntN(3)
		minISR, unclean := 1+r.chance.IntN(min(replicas, 2)), r.chance.IntN(2) == 0
		name := fmt.Sprintf("s%d-%d-rf%d-min%d-unclean-%t", state, i, replicas, minISR, unclean)
		r.Run("topic", "create", name, "--partitions", "3", "--replication-factor", strconv.Itoa(replicas),
			"--config", fmt.Sprint("min.insync.replicas=", minISR), "--config", fmt.Sprint("unclean.leader.election.enable=", unclean))
		topics = append(topics, name)
	}

	r.T.Logf("state %d: %s", state, strings.Join(topics, " "))
	r.down, r.hasQuorum, r.began = map[int32]string{}, true, time.Now()
	r.witness.begin(topics)
}

// deleteTopics keeps them on Apache 4.4. Its controller still indexes erased eligible replicas (ReplicationControlManager.removeTopicElrs).
// If their topic is deleted, it fails whenever their broker returns from a crash.
func (r *repairTrial) deleteTopics() {
	if new(r.Status()).IsEmbedded() {
		r.Run(append([]string{"topic", "delete", "--yes"}, r.witness.topics...)...)
	}
}

// breakCluster causes some faults. After each one, the cluster settles, and the witness writes where it can.
func (r *repairTrial) breakCluster() {
	faults := 2 + r.chance.IntN(5)
	if r.chance.IntN(2) == 0 {
		r.failInTurn()
		faults /= 3
	}
	for range faults {
		r.breakOne(r.brokers[r.chance.IntN(len(r.brokers))])
		r.settle()
	}

	// The broker stays a member, and leads without followers. The cluster does not settle in that state, so this fault is the last one.
	if n := r.brokers[r.chance.IntN(len(r.brokers))]; r.hasQuorum && len(r.down) == 0 {
		r.step("cut", n.Name, "brokers")
		r.witness.write(r.running())
	}
}

// failInTurn gives the replicas different logs, which independent faults rarely do. The first broker dies with a diverged log, and the last
// one with records that no other has. Then the last disk is replaced, or the first broker is started against kdrill's warning.
func (r *repairTrial) failInTurn() {
	order := r.chance.Perm(len(r.brokers))[:2+r.chance.IntN(2)]
	first, last := r.brokers[order[0]], r.brokers[order[len(order)-1]]
	r.diverge(first)
	r.settle()
	for _, i := range order[1:] {
		verb := []string{"kill", "stop"}[r.chance.IntN(2)]
		r.step(verb, r.brokers[i].Name)
		r.down[int32(r.brokers[i].ID)] = verb
		r.settle()
	}

	if r.chance.IntN(2) == 0 {
		r.emptyByHand(last)
		return
	}
	r.step("start", first.Name, "--yes")
	delete(r.down, int32(first.ID))
	r.settle()
}

func (r *repairTrial) breakOne(n cluster.NodeStatus) {
	verb := r.down[int32(n.ID)]
	hasExited := verb == "kill" || verb == "stop"
	switch {
	case r.hasQuorum && r.chance.IntN(8) == 0:
		r.step(append([]string{"kill"}, r.voters[:len(r.voters)/2+1]...)...)
		r.hasQuorum = false
	case verb == "" && r.hasQuorum && len(r.running()) > 1 && r.chance.IntN(4) == 0:
		r.diverge(n)
	case verb == "":
		r.harm(n)
	case hasExited && r.chance.IntN(2) == 0:
		r.emptyByHand(n)
	case r.hasQuorum && hasExited:
		r.startByName(n)
	case r.hasQuorum && verb == "pause" && r.chance.IntN(2) == 0:
		r.returnByName(n, "resume", n.Name)
	case r.hasQuorum && len(r.down) < len(r.brokers):
		r.changeMinISR()
	}
}

// diverge kills a leader with records that its followers have not copied.
func (r *repairTrial) diverge(n cluster.NodeStatus) {
	var followers []string
	for _, other := range r.brokers {
		if other.ID != n.ID && r.down[int32(other.ID)] == "" {
			followers = append(followers, other.Name)
		}
	}

	pause := []string{"pause", "--replication"}
	if !new(r.Status()).IsEmbedded() { // Apache's brokers can only be paused as a whole
		pause = pause[:1]
	}
	r.step(append(pause, followers...)...)
	r.witness.writeUnconfirmed(n.Address, int32(n.ID))
	r.step("kill", n.Name)
	r.down[int32(n.ID)] = "kill"
	r.step(append([]string{"resume"}, followers...)...)
}

// emptyByHand replaces the disk of a broker, as an operator would. kdrill is not told.
func (r *repairTrial) emptyByHand(n cluster.NodeStatus) {
	r.T.Log("  the disk of " + n.Name + " is emptied by hand")
	if err := os.RemoveAll(filepath.Join(filepath.Dir(n.Log), "data")); err != nil {
		r.T.Fatal(err)
	}
	r.witness.noteEmptyDisk(int32(n.ID), true)
}

func (r *repairTrial) step(args ...string) {
	r.T.Log("  kdrill " + strings.Join(args, " "))
	r.Run(args...)
}

func (r *repairTrial) harm(n cluster.NodeStatus) {
	verbs := []string{"kill", "kill", "pause", "cut", "stop", "fill"}
	if !r.hasQuorum || len(r.down) > 0 { // a controlled shutdown needs a controller, and a full disk a write
		verbs = verbs[:map[bool]int{false: 3, true: 5}[r.hasQuorum]]
	}
	verb := verbs[r.chance.IntN(len(verbs))]
	if verb == "fill" && !r.witness.hasReplicaOn(int32(n.ID)) {
		verb = "kill"
	}

	r.step(verb, n.Name)
	r.down[int32(n.ID)] = verb
	stage.Eventually(r.T, r.patience, n.Name+" stops", func() bool {
		if verb == "fill" {
			r.witness.write(r.running())
		}
		now, _ := new(r.Status()).Node(n.Name)
		return now.State != cluster.Serving || now.Hurt
	})
}

// startByName starts a broker, sometimes with an empty disk. Neither may lose records unless kdrill has said so.
func (r *repairTrial) startByName(n cluster.NodeStatus) {
	args := []string{"start", n.Name}
	announcesLoss := false
	if r.chance.IntN(3) == 0 {
		args = append(args, "--empty-disk")
		preview := r.Run(append(args, "--dry-run")...)
		announcesLoss = !regexp.MustCompile(`loses records +none`).MatchString(preview)
	}

	if r.returnByName(n, args...) && slices.Contains(args, "--empty-disk") {
		r.witness.noteEmptyDisk(int32(n.ID), false)
		// The loss of other replicas' records needs --yes.
		r.witness.excuse(func(p *witnessed) bool { return announcesLoss && slices.Equal(p.replicas, []int32{int32(n.ID)}) })
	}
}

// returnByName reports whether kdrill has brought a broker back. Sometimes the preferred leaders are elected right afterwards, so that the
// broker may join the ISR and lead between two readings.
func (r *repairTrial) returnByName(n cluster.NodeStatus, args ...string) bool {
	r.T.Log("  kdrill " + strings.Join(args, " "))
	_, errText, err := r.Try(args...)
	switch {
	case err != nil && strings.Contains(errText, "can lose data"):
		r.T.Log("    refused")
		return false
	case err != nil:
		r.T.Fatalf("%v: %s", err, errText)
	}

	delete(r.down, int32(n.ID))
	r.witness.forbidsLoss = true
	for range 5 * r.chance.IntN(2) {
		_, _, _ = r.Try("elect") // it fails for the partitions whose preferred replica is not in sync yet
	}
	return true
}

// changeMinISR insists on a change that strands offline partitions in KRaft mode.
func (r *repairTrial) changeMinISR() {
	topic := r.witness.topics[r.chance.IntN(len(r.witness.topics))]
	minISR := map[bool]string{true: "2", false: "1"}[strings.Contains(topic, "-min1-")]
	r.step("topic", "alter", topic, "--config", "min.insync.replicas="+minISR, "--yes")
}

func (r *repairTrial) running() (addresses []string) {
	for _, n := range r.brokers {
		if r.down[int32(n.ID)] == "" {
			addresses = append(addresses, n.Address)
		}
	}
	return addresses
}

func (r *repairTrial) settle() {
	if running := r.running(); r.hasQuorum && len(running) > 0 {
		r.witness.awaitMembers(running)
		r.witness.write(running)
	}
	r.witness.forbidsLoss = false
}

// advisedCommand matches a command at the end of a line of advice, or on a line of its own. A sentence about kdrill ends with a full stop.
var advisedCommand = regexp.MustCompile(`(?m)(?:: |^ +)(kdrill [a-z].*[^.\n])$`)

// damage also counts the links that are cut, because idle partitions do not show them.
func (r *repairTrial) damage() int { return r.witness.damage(r.running()) + len(r.Status().Links) }

func (r *repairTrial) followAdvice() {
	const maxSteps = 12
	for range maxSteps {
		var said, command string
		var before int
		stage.Eventually(r.T, r.patience, "status advises a command, or the cluster is whole", func() bool {
			out, errText, _ := r.Try("status")
			before = r.damage() // afterwards, so that advice for a cluster that has just become whole does not count
			said, _, _ = strings.Cut(out+errText, "not checked:")
			if found := advisedCommand.FindStringSubmatch(said); found != nil {
				command = found[1]
			}
			return before == 0 || command != ""
		})
		if before == 0 {
			return
		}

		r.follow(command, said)
		if strings.HasPrefix(command, "kdrill topic alter") { // it prepares the next step
			continue
		}
		stage.Eventually(r.T, r.patience, command+" helps", func() bool { return r.damage() < before })
	}
	r.T.Fatalf("the cluster is not whole after %d commands", maxSteps)
}

// stopsForRescue matches a heal that has started the complete brokers, and then keeps an emptied one down. If a whole ISR dies without a
// quorum, only the returning controller decides which member led last, so no advice can know that. The next advice has the rescue.
var stopsForRescue = regexp.MustCompile(`(?s)will follow once .* has lost records of .* To keep them, run this instead: kdrill elect`)

func (r *repairTrial) follow(command, said string) {
	r.T.Log("  advised: " + command)
	if strings.HasSuffix(command, "--yes") {
		if !strings.Contains(said, "would be lost") {
			r.T.Fatalf("the advice accepts a loss that it does not name:\n%s", said)
		}
		isElected := strings.Contains(said, "would win an unclean election") // otherwise the records were dropped before
		r.witness.excuse(func(p *witnessed) bool { return isElected && strings.HasSuffix(p.Topic, "unclean-true") })
	}

	shell := exec.Command("sh", "-c", command)
	shell.Env = r.Env
	if out, err := shell.CombinedOutput(); err != nil && !stopsForRescue.Match(out) {
		r.T.Fatalf("%s: %v\n%s\nafter this advice:\n%s", command, err, out, said)
	}
	for _, n := range r.Status().Nodes {
		switch {
		case n.Role != cluster.Broker:
		case n.State == cluster.Serving && !n.Hurt:
			delete(r.down, int32(n.ID))
		case n.State == cluster.Stopped:
			r.down[int32(n.ID)] = "stop"
		}
	}
}

// reportedLosses is what kdrill says about the records of one state.
type reportedLosses struct {
	certain   map[string]bool // the partitions with an event about committed records that are gone
	truncated map[string]bool // those with any truncation
	headline  string          // of a fault that has lost records, or ""
	findings  string          // the evidence of status about losses
}

var lostRecords = regexp.MustCompile(`records? lost`)

func (r *repairTrial) readLosses() reportedLosses {
	reported := reportedLosses{certain: map[string]bool{}, truncated: map[string]bool{}}
	for _, e := range r.Events(r.began) {
		reported.certain[e.Subject] = reported.certain[e.Subject] || e.Kind() == admin.KindLost || e.LogTruncated().IsCommitted
		reported.truncated[e.Subject] = reported.truncated[e.Subject] || e.Kind() == admin.KindTruncated
	}

	var faults []struct {
		At           time.Time
		What, Answer string
	}
	var status struct{ Findings []admin.Finding }
	out, _, _ := r.Try("status", "-o", "json") // a finding makes it fail
	listed := r.Run("faults", "-o", "json")
	if err := errors.Join(json.Unmarshal([]byte(listed), &faults), json.Unmarshal([]byte(out), &status)); err != nil {
		r.T.Fatal(err)
	}
	for _, f := range faults {
		if f.At.After(r.began) && lostRecords.MatchString(f.Answer) {
			reported.headline = f.What + ": " + f.Answer
		}
	}
	for _, f := range status.Findings {
		if f.Kind == admin.Truncated {
			reported.findings += strings.Join(f.Evidence, "\n") + "\n"
		}
	}
	return reported
}

func (l reportedLosses) names(partition string) bool {
	return l.certain[partition] || (l.truncated[partition] && l.headline != "") || strings.Contains(l.findings, partition+":")
}

// checkReportedLosses checks that what is missing was called lost, and that what kdrill calls lost is missing.
func (r *repairTrial) checkReportedLosses() {
	var reported reportedLosses
	for at, p := range r.witness.partitions {
		if gone := p.missing(dropped); len(gone) > 0 {
			stage.Eventually(r.T, r.patience, fmt.Sprintf("kdrill reports that %s has lost %v", at, gone), func() bool {
				reported = r.readLosses()
				return reported.names(at.String())
			})
		}
	}

	reported = r.readLosses()
	missing := 0
	for at, p := range r.witness.partitions {
		gone := p.missing(mustRemain, dropped, excused)
		if missing += len(gone); len(gone) == 0 && reported.certain[at.String()] {
			r.T.Errorf("an event reports lost records of %s, but all acknowledged ones are there", at)
		}
	}
	if missing == 0 && reported.headline != "" {
		r.T.Errorf("all acknowledged records are there, but kdrill says: %s", reported.headline)
	}
	r.T.Logf("  %d acknowledged records are missing", missing)
}
