package compare

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
	"kdrill/admin/reassign/planner"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// replay sends the same requests to the model of package reassign, and to Apache's brokers.
type replay struct {
	t       *testing.T
	nodes   *local
	client  *kclient.Client
	apache  reassign.Cluster
	model   *model.Cluster
	chances map[string]*rand.Rand // by topic
	history map[admin.TopicPartition][]string
	counts  map[string]int   // of requests by their result
	named   map[replica]bool // the replicas whose directories this round has named

	planned map[string]map[admin.TopicPartition][]int32 // the requests that follow a step with every seed
}

type replica struct {
	admin.TopicPartition
	broker int32
}

const replayedBrokers = 4

// TestTheModelOfMovesIsRight gives each of sixty seeds a topic, and lets it choose moves, cancellations and directories while brokers
// stop and start. The topics differ in min ISR and unclean elections. Each answer must be the model's, and each partition must
// reach the model's state.
func TestTheModelOfMovesIsRight(t *testing.T) {
	for version, up := range map[model.Version][]string{
		model.ZooKeeper39: {need.Kafka3, "zookeeper"},
		model.KRaft39:     {need.Kafka3, "kraft"},
		model.KRaft44:     {need.Kafka4, "kraft"},
	} {
		t.Run(string(version), func(t *testing.T) {
			r := startReplay(t, version, up[0], up[1])
			r.throttles()
			if version == model.ZooKeeper39 {
				r.planCancellations()
			}
			r.createTopics(seed.New(t), 60)
			r.round()
			for _, step := range []string{"stop 2", "stop 3", "start 2", "stop 4", "start 3", "start 4"} {
				r.steer(step)
				r.round()
				r.round()
			}
			if version == model.KRaft44 {
				r.cordon(2)
				r.round()
			}
			t.Log(r.counts)
		})
	}
}

func startReplay(t *testing.T, version model.Version, release, mode string) *replay {
	r := &replay{t: t, model: &model.Cluster{Version: version}, counts: map[string]int{}, history: map[admin.TopicPartition][]string{}}
	args := []string{"--engine", "apache", "--mode", mode, "--brokers", fmt.Sprint(replayedBrokers), "--coordinators", "1"}
	args = append(args, "--timing", "apache")
	folder := t.TempDir()
	for id := 1; id <= replayedBrokers; id++ {
		a, b := filepath.Join(folder, fmt.Sprint(id, "a")), filepath.Join(folder, fmt.Sprint(id, "b"))
		disk := &model.Disk{Total: 1e9}
		r.model.AddBroker("", &model.Dir{Path: a, Disk: disk}, &model.Dir{Path: b, Disk: disk})
		args = append(args, "--set", fmt.Sprintf("broker-%d.log.dirs=%s,%s", id, a, b))
	}
	for _, role := range []string{"broker", "controller"} {
		if role == "broker" || mode == "kraft" {
			args = append(args, "--set", role+".auto.leader.rebalance.enable=false")
		}
	}
	if mode == "kraft" { // the model has no periodic elections
		args = append(args, "--set", "controller.unclean.leader.election.interval.ms=86400000")
	}
	r.nodes = startApache(t, release, args...)
	var err error
	if r.client, err = kclient.Dial(t.Context(), kclient.Config{Bootstrap: r.nodes.Status().Bootstrap, Deadline: time.Minute}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.client.Close)
	r.apache = operate.Executor(r.client).Cluster
	return r
}

func someReplicas(chance *rand.Rand) (ids []int32) {
	for _, i := range chance.Perm(replayedBrokers)[:1+chance.IntN(3)] {
		ids = append(ids, int32(i+1))
	}
	return ids
}

func (r *replay) createTopics(first uint64, seeds int) {
	r.chances = map[string]*rand.Rand{}
	for n := range seeds {
		chance := rand.New(rand.NewPCG(first+uint64(n), 0))
		t := &model.Topic{Name: fmt.Sprint("seed", n), MinISR: 1 + chance.IntN(3), AllowsUnclean: chance.IntN(3) == 0}
		r.chances[t.Name] = chance
		r.createTopic(t, someReplicas(chance), 0)
	}
	r.compare()
}

// createTopic creates one partition. Kafka 4 limits min ISR by the replicas of a topic's first partition, so the eligible replicas of
// another one would depend on which move ends first.
func (r *replay) createTopic(t *model.Topic, replicas []int32, size int64) {
	r.model.AddTopic(t)
	topic := kmsg.CreateTopicsRequestTopic{Topic: t.Name, NumPartitions: -1, ReplicationFactor: -1}
	topic.Configs = []kmsg.CreateTopicsRequestTopicConfig{
		{Name: "min.insync.replicas", Value: new(fmt.Sprint(t.MinISR))},
		{Name: "unclean.leader.election.enable", Value: new(fmt.Sprint(t.AllowsUnclean))},
	}
	p := r.model.AddPartition(t, replicas, size)
	r.note(p.TopicPartition, fmt.Sprint("min ISR ", t.MinISR, ", unclean ", t.AllowsUnclean, ", on ", replicas))
	topic.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: replicas}}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Topics = append(req.Topics, topic)
	if _, err := r.client.Change(r.t.Context(), req); err != nil {
		r.t.Fatal(err)
	}
}

// throttles moves a topic for each way to be listed, with a rate that lets almost nothing pass on broker-1 as leader and on broker-2 as
// follower. Only a replica that is listed on a broker with a rate must stay behind, until its list is removed.
func (r *replay) throttles() {
	const size = 16e6 // a throttle lets one fetch of 1 MB pass in eleven seconds
	cases := []struct {
		from, to int32
		lists    reassign.Configs
	}{
		{1, 3, reassign.Configs{model.LeaderReplicas: "0:1"}},
		{4, 2, reassign.Configs{model.FollowerReplicas: "0:2"}},
		{1, 4, reassign.Configs{model.LeaderReplicas: "*"}},
		{3, 4, reassign.Configs{model.LeaderReplicas: "0:3", model.FollowerReplicas: "0:4"}},
		{1, 2, reassign.Configs{model.LeaderReplicas: "1:1", model.FollowerReplicas: "0:3"}},
	}
	moves := map[admin.TopicPartition][]int32{}
	for i, c := range cases {
		t := &model.Topic{Name: fmt.Sprint("throttled", i), MinISR: 1}
		r.createTopic(t, []int32{c.from}, size)
		r.compare()
		r.write(t.Name, size)
		r.setLists(t, c.lists)
		moves[t.Partitions[0].TopicPartition] = []int32{c.to}
	}
	for id, rate := range map[int32]string{1: model.LeaderRate, 2: model.FollowerRate} {
		r.model.Broker(id).Configs[rate] = "1"
		r.check(r.apache.SetBrokerConfigs(r.t.Context(), id, reassign.Configs{rate: "1"}))
		eventually(r.t, "the broker has its rate", func() bool {
			configs, err := r.apache.BrokerConfigs(r.t.Context(), id, rate)
			return err == nil && configs[rate].IsOwn
		})
	}
	r.send(moves)
	r.counts["held by a throttle"] = len(r.model.Reassignments())
	r.requireBehind(size / 2)
	for _, t := range r.model.Topics {
		r.setLists(t, reassign.Configs{model.LeaderReplicas: "", model.FollowerReplicas: ""})
	}
	r.compare()
}

// planCancellations prepares the cancellation of moves with only new replicas in sync, which few seeds do. Some then get a deleted
// replica again. The later steps show which event gives the others a leader.
func (r *replay) planCancellations() {
	moves := map[admin.TopicPartition][]int32{}
	cancellations := map[admin.TopicPartition][]int32{}
	returns := map[admin.TopicPartition][]int32{}
	for i, target := range [][]int32{nil, nil, {4}, {4}, {4, 2}, {4, 2}, {1}, {1}} {
		t := &model.Topic{Name: fmt.Sprint("cancelled", i), MinISR: 1, AllowsUnclean: i%2 == 0}
		r.createTopic(t, []int32{2, 3}, 0)
		at := t.Partitions[0].TopicPartition
		moves[at] = []int32{4, 1, 2}
		cancellations[at] = nil
		if target != nil {
			returns[at] = target
		}
	}
	r.planned = map[string]map[admin.TopicPartition][]int32{"stop 2": moves, "stop 3": cancellations, "start 2": returns}
}

// requireBehind checks that the moves which the model holds are not merely a moment slower than the others.
func (r *replay) requireBehind(bytes int64) {
	ongoing, err := operate.Executor(r.client).List(r.t.Context())
	r.check(err)
	for _, o := range ongoing {
		if o.Left < bytes {
			r.t.Fatalf("%s has only %d bytes left in spite of its throttle", o.TopicPartition, o.Left)
		}
	}
}

func (r *replay) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *replay) setLists(t *model.Topic, lists reassign.Configs) {
	maps.Copy(t.Configs, lists)
	r.check(r.apache.SetTopicConfigs(r.t.Context(), map[string]reassign.Configs{t.Name: lists}))
}

func (r *replay) write(topic string, bytes int) {
	const recordSize = 100_000
	producer, err := kgo.NewClient(kgo.SeedBrokers(r.nodes.Status().Bootstrap...), kgo.ProducerBatchCompression(kgo.NoCompression()))
	r.check(err)
	defer producer.Close()
	var records []*kgo.Record
	for range bytes / recordSize {
		records = append(records, &kgo.Record{Topic: topic, Value: make([]byte, recordSize)})
	}
	r.check(producer.ProduceSync(r.t.Context(), records...).FirstErr())
}

func (r *replay) note(at admin.TopicPartition, event string) {
	r.history[at] = append(r.history[at], event)
}

func (r *replay) steer(step string) {
	verb, number, _ := strings.Cut(step, " ")
	ids, _ := reassign.ReadBrokers(number)
	if verb == "stop" {
		r.stop(ids[0])
	} else {
		r.nodes.Run("start", "broker-"+number, "--yes") // the model has unclean elections
		r.model.Start(ids[0])
	}
	for _, p := range r.model.Partitions {
		r.note(p.TopicPartition, step)
	}
	r.endElectedMoves()
	r.compare()
	if requests := r.planned[step]; requests != nil {
		r.send(requests)
	}
	r.t.Log(step, "agrees")
}

func (r *replay) stop(broker int32) {
	before, err := r.apache.Snapshot(r.t.Context(), interests.Interest{EachBroker: true})
	r.check(err)
	r.nodes.Run("stop", admin.NodeName(broker), "--yes")
	r.model.Kill(broker)
	r.model.Drop(broker)
	if r.model.Version == model.ZooKeeper39 && before.Controller == broker {
		r.counts[fmt.Sprint("stopped controller ", broker)]++
		r.model.ReplaceController()
	}
}

// endElectedMoves repeats the moves that an unclean election has completed, which ends them. Until then, Apache's state depends on a
// race: a broker that starts reports the directory of a new replica, and that change ends the move only if it follows the election.
func (r *replay) endElectedMoves() {
	if r.model.Version == model.ZooKeeper39 {
		return
	}
	targets := map[admin.TopicPartition][]int32{}
	for _, p := range r.model.Partitions {
		if r.model.AwaitsChange(p) {
			targets[p.TopicPartition] = model.Without(p.Replicas, p.Removing)
		}
	}
	if len(targets) == 0 {
		return
	}

	eventually(r.t, "the elections are over", func() bool {
		s, err := r.apache.Snapshot(r.t.Context(), interests.Interest{EachBroker: true})
		return err == nil && !slices.ContainsFunc(slices.Collect(maps.Keys(targets)), func(at admin.TopicPartition) bool {
			p, exists := s.Partition(at)
			return !exists || p.Offline()
		})
	})
	r.counts["ended after an election"] += len(targets)
	r.send(targets)
}

func (r *replay) cordon(broker int32) {
	if err := r.apache.SetCordon(r.t.Context(), broker, "*"); err != nil {
		r.t.Fatal(err)
	}
	r.model.Broker(broker).Configs[reassign.CordonConfig] = "*"
	req := kmsg.NewPtrCreateTopicsRequest()
	req.ValidateOnly = true
	req.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: "everywhere", NumPartitions: 1, ReplicationFactor: replayedBrokers}}
	eventually(r.t, "the controller knows the cordon", func() bool {
		_, err := r.client.Change(r.t.Context(), req)
		return errors.Is(err, kerr.InvalidReplicationFactor)
	})
}

// round sends a request for most partitions. Like kdrill, it never replaces a move.
func (r *replay) round() {
	requests := map[admin.TopicPartition][]int32{}
	r.named = map[replica]bool{}
	defer clear(r.named)
	for t, p := range r.model.Partitions {
		switch chance := r.chances[t.Name]; {
		case chance == nil:
		case p.IsMoving() && chance.IntN(3) == 0, chance.IntN(20) == 0:
			requests[p.TopicPartition] = nil
		case !p.IsMoving() && chance.IntN(4) > 0:
			if target := someReplicas(chance); !addsEligible(p, target) && !r.awaitsFencing(t, p) {
				requests[p.TopicPartition] = target
				r.nameDirs(chance, p, target)
			}
		}
	}
	r.send(requests)
}

// addsEligible reports whether a move returns to a broker whose deleted replica may still be eligible. Its result cannot be predicted,
// because any further change of the partition clears that list once the ISR is large enough.
func addsEligible(p *model.Partition, target []int32) bool {
	return slices.ContainsFunc(model.Without(target, p.Replicas), func(id int32) bool { return slices.Contains(p.Eligible, id) })
}

// awaitsFencing reports whether a cancellation has put a stopped broker into the ISR. The result of a move then depends on whether that
// broker's session has already expired, because Kafka 4 tries another unclean election at that moment.
func (r *replay) awaitsFencing(t *model.Topic, p *model.Partition) bool {
	return r.model.Version == model.KRaft44 && t.AllowsUnclean && p.Leader < 0 && len(p.ISR) > 0
}

// send gives the same requests to Apache and to the model, and compares the answers and the results.
func (r *replay) send(requests map[admin.TopicPartition][]int32) {
	refused, err := r.apache.Reassign(r.t.Context(), requests)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, p := range r.model.Partitions {
		at := p.TopicPartition
		replicas, isRequested := requests[at]
		if !isRequested {
			continue
		}
		kind := map[bool]string{true: "cancel", false: "move"}[replicas == nil]
		if replicas == nil && p.IsMoving() && len(model.Without(p.ISR, p.Adding)) == 0 {
			kind = "cancel the last copy"
		}
		want := r.model.Reassign(at, replicas)
		code, _ := errors.AsType[*kerr.Error](refused[at])
		r.note(at, fmt.Sprint(kind, replicas))
		r.counts[fmt.Sprint(kind, ", refused: ", code != nil)]++
		if !errors.Is(refused[at], want) {
			r.t.Fatalf("%s after %v: Apache answers %v, and the model %v", at, r.history[at], refused[at], want)
		}
	}
	r.compare()
}

// nameDirs names the directory of each new replica on a running broker. Only such directories are compared. It leaves out the logs that
// a broker has kept because it was down when they were removed: the model deletes them at once.
func (r *replay) nameDirs(chance *rand.Rand, p *model.Partition, target []int32) {
	for _, id := range model.Without(target, p.Replicas) {
		b := r.model.Broker(id)
		path := b.Dirs[chance.IntN(len(b.Dirs))].Path
		if !b.Serves() || b.IsCordoned() || r.hasLog(id, p.TopicPartition) {
			continue
		}
		err := r.apache.AlterDirs(r.t.Context(), id, map[admin.TopicPartition]string{p.TopicPartition: path})
		if err = errors.Join(err, r.model.AlterDir(id, p.TopicPartition, path)); err != nil {
			r.t.Fatal(err)
		}
		r.counts["directory"]++
		r.named[replica{p.TopicPartition, id}] = true
		r.note(p.TopicPartition, fmt.Sprint("directory ", filepath.Base(path)))
	}
}

func (r *replay) hasLog(broker int32, at admin.TopicPartition) bool {
	dirs := r.apache.LogDirs(r.t.Context(), map[int32][]admin.TopicPartition{broker: {at}})[broker].Dirs
	return slices.ContainsFunc(dirs, func(d planner.Dir) bool { return len(d.Sizes) > 0 })
}

func describePartition(replicas, isr []int32, o reassign.Ongoing, isOffline bool) string {
	sorted := func(ids []int32) []int32 { return slices.Sorted(slices.Values(ids)) }
	if isOffline { // Kafka 4 then lists the last replicas in sync as eligible ones
		isr = nil
	}
	return fmt.Sprint(replicas, " ISR ", sorted(isr), " adding ", sorted(o.Adding),
		" removing ", sorted(o.Removing), " offline ", isOffline)
}

// compare waits until Apache has the state in which the model comes to rest.
func (r *replay) compare() {
	r.t.Helper()
	for range 3 {
		r.model.Tick()
	}
	deadline := time.Now().Add(2 * time.Minute)
	for began := time.Now(); ; began = time.Now() {
		differences := r.differences()
		if len(differences) == 0 {
			return
		}
		if time.Now().After(deadline) {
			r.t.Fatal(strings.Join(differences, "\n"))
		}
		stage.Breathe(began)
	}
}

func (r *replay) differences() (all []string) {
	s, err := r.apache.Snapshot(r.t.Context(), interests.Interest{EachBroker: true})
	listed, failure := r.apache.Reassignments(r.t.Context())
	if err = errors.Join(err, failure); err != nil {
		return []string{err.Error()}
	}
	ongoing := map[admin.TopicPartition]reassign.Ongoing{}
	for _, o := range listed {
		ongoing[o.TopicPartition] = o
	}
	for _, p := range r.model.Partitions {
		want := describePartition(p.Replicas, p.ISR, reassign.Ongoing{Adding: p.Adding, Removing: p.Removing}, p.Leader < 0)
		got := "missing"
		if real, exists := s.Partition(p.TopicPartition); exists {
			got = describePartition(real.Replicas, real.ISR, ongoing[p.TopicPartition], real.Offline())
		}
		if got != want {
			const text = "%s after %v:\n  Apache: %s\n  model:  %s"
			all = append(all, fmt.Sprintf(text, p.TopicPartition, r.history[p.TopicPartition], got, want))
		}
	}
	return append(all, r.misplacedLogs()...)
}

// misplacedLogs compares the directories that the last round has named.
func (r *replay) misplacedLogs() (all []string) {
	for _, b := range r.model.Brokers {
		if !b.Serves() {
			continue
		}
		for _, dir := range r.apache.LogDirs(r.t.Context(), map[int32][]admin.TopicPartition{b.ID: nil})[b.ID].Dirs {
			for at := range dir.Sizes {
				if !r.named[replica{at, b.ID}] {
					continue
				}
				if want := r.model.Partition(at).Logs[b.ID].Dir; want != nil && want.Path != dir.Path {
					all = append(all, fmt.Sprintf("%s after %v is in %s, not in %s", at, r.history[at], dir.Path, want.Path))
				}
			}
		}
	}
	return all
}
