package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// stateTopics has the replication factor and the min ISR of each topic.
var stateTopics = map[string][2]string{"single": {"1", "1"}, "pair": {"2", "2"}, "loose": {"3", "1"}, "usual": {"3", "2"}}

const statePartitions = 4

// TestStatesAgreeWithAClient causes up to three random faults. It then compares the states in "topic describe" and on the console with the
// writes and reads of a client. STATE_SCENES plays that number of scenes with a new seed. STATE_ENGINE=apache runs Apache's nodes.
//
// It runs alone, because a write that is late counts as failed.
func TestStatesAgreeWithAClient(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits for writes that fail")
	}
	scenes, _ := strconv.Atoi(os.Getenv("STATE_SCENES"))
	for i, mode := range []string{"zookeeper", "kraft"} {
		t.Run(mode, func(t *testing.T) {
			first := uint64(1)
			if scenes > 0 {
				first = seed.New(t)
			}
			chance := rand.New(rand.NewPCG(first, uint64(i)))
			trial := newStateTrial(t, mode)
			for range cmp.Or(scenes, need.Rounds(1, 4)) {
				trial.play(trial.chooseFaults(chance))
			}
			trial.conclude()
		})
	}
}

// claims has "works", "unknown" or the words for a failure, by partition.
type claims map[string]string

type stateScore struct{ judged, unknown, falseWorks, falseAlarms, usableStaleLeaders int }

type stateTrial struct {
	*localCluster
	console         *terminalConsole
	brokers, voters []string
	addresses       []string
	scores          map[string]*stateScore
}

func newStateTrial(t *testing.T, mode string, flags ...string) *stateTrial {
	r := &stateTrial{localCluster: &localCluster{prepare(t, "XDG_DATA_HOME="+t.TempDir())}}
	r.scores = map[string]*stateScore{"topic describe": {}, "console": {}}
	engine := cmp.Or(os.Getenv("STATE_ENGINE"), "embedded")
	if engine == "apache" {
		r.Run("engine", "add", need.Kafka(t, map[string]string{"zookeeper": need.Kafka3, "kraft": need.Kafka4}[mode]))
	}
	r.Run(append([]string{"up", "--mode", mode, "--engine", engine, "--brokers", "4", "--links"}, flags...)...)
	for _, n := range r.Status().Nodes {
		if n.Role == cluster.Broker {
			r.brokers = append(r.brokers, n.Name)
			r.addresses = append(r.addresses, n.Address)
		} else if n.Role.Member() {
			r.voters = append(r.voters, n.Name)
		}
	}
	for name, of := range stateTopics {
		create := []string{"topic", "create", name, "--partitions", strconv.Itoa(statePartitions), "--replication-factor", of[0]}
		if of[1] != "1" { // otherwise it has the brokers' default
			create = append(create, "--config", "min.insync.replicas="+of[1])
		}
		r.Run(create...)
	}
	r.console = r.openTerminalConsole()
	r.console.waitFor("broker-4")
	r.console.press(":partitions\r")
	return r
}

func (r *stateTrial) chooseFaults(chance *rand.Rand) (faults [][]string) {
	order := chance.Perm(len(r.brokers))
	other := r.brokers[order[3]]
	for _, i := range order[:2+chance.IntN(2)] {
		node := r.brokers[i]
		kinds := [][]string{
			{"kill", node},
			{"stop", node},
			{"pause", node},
			{"hang", node},
			{"fill", node},
			{"starve", node, "50%"},
			{"cut", node},
			{"cut", node, other},
			{"cut", node, other, "--one-way"},
			append([]string{"cut", node}, r.voters...),
			{"slow", node, "20ms"},
			{"throttle", node, "1MB"},
			{"reset", node, other},
		}
		faults = append(faults, kinds[chance.IntN(len(kinds))])
	}
	if losesQuorum := chance.IntN(3) == 0; losesQuorum {
		faults[chance.IntN(len(faults))] = append([]string{"kill"}, r.voters[:2]...)
	}
	return faults
}

func (r *stateTrial) play(faults [][]string) {
	all := len(stateTopics) * statePartitions
	eventually(r.T, "the console and the client find that all partitions work", func() bool {
		shown := slices.Collect(maps.Values(r.shown()))
		return slices.Equal(shown, slices.Repeat([]string{"works"}, all)) && len(usablePartitions(r.T, r.addresses)) == all
	})
	r.T.Log(faults)
	for _, words := range faults {
		if _, errText, err := r.Try(append(words, "--yes", "--timeout", "8s")...); err != nil {
			r.T.Log(errText) // a broker cannot stop cleanly without a quorum
		}
		usablePartitions(r.T, r.addresses) // a follower only falls behind if there are records
	}
	before := usablePartitions(r.T, r.addresses)
	said := map[string]claims{"console": r.shown(), "topic describe": r.described()}
	after := usablePartitions(r.T, r.addresses)
	for source, all := range said {
		for partition, claim := range all {
			if before[partition] == after[partition] {
				r.judge(source, partition, claim, after[partition])
			}
		}
	}
	r.Run("heal")
	eventually(r.T, "the cluster has recovered", func() bool {
		out, _, _ := r.Try("status", "-o", "json")
		return strings.Contains(out, `"level":"healthy"`)
	})
}

func (r *stateTrial) judge(source, partition, claim string, isUsable bool) {
	score := r.scores[source]
	score.judged++
	switch {
	case claim == "unknown":
		score.unknown++
	case claim == admin.StaleLeader.Words(1) && isUsable: // only a client with that broker's metadata finds it
		score.usableStaleLeaders++
	case claim == "works" && !isUsable:
		score.falseWorks++
		r.T.Errorf("%s: %s works, but the client cannot use it\n%s", source, partition, r.console)
	case claim != "works" && isUsable:
		score.falseAlarms++
		r.T.Logf("%s: %s %s, but the client can use it\n%s", source, partition, claim, r.console)
	}
}

// conclude limits the share of unknown states. That takes many scenes: in one, a cut from the controller can hide half of all states.
func (r *stateTrial) conclude() {
	const mostUnknownPercent, leastSample = 15, 150
	for source, score := range r.scores {
		r.T.Logf("%s: %+v", source, *score)
		missed := score.unknown + score.falseAlarms
		if missed == score.judged || score.judged >= leastSample && 100*missed > mostUnknownPercent*score.judged {
			r.T.Errorf("%s: too many states are unknown or false alarms", source)
		}
	}
}

var stateRow = regexp.MustCompile(`(?m)^\S[> ] (\w+/\d) +(\w+(?: \w+)*)`)

func (r *stateTrial) shown() claims {
	found := claims{}
	for _, row := range stateRow.FindAllStringSubmatch(r.console.String(), -1) {
		found[row[1]] = row[2]
	}
	return found
}

func (r *stateTrial) described() claims {
	found := claims{}
	for name := range stateTopics {
		var topic struct {
			Partitions [statePartitions]struct{ State admin.Condition }
		}
		out, errText, _ := r.Try("topic", "describe", name, "-o", "json")
		if json.Unmarshal([]byte(out), &topic) != nil {
			r.T.Log(errText)
		}
		for id, p := range topic.Partitions {
			found[fmt.Sprintf("%s/%d", name, id)] = cmp.Or(p.State, admin.ConditionUnknown).Words(1)
		}
	}
	return found
}
