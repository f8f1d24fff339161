package reassign_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

// computer has the files of one user.
type computer struct {
	name      string
	folder    string
	notes     map[int32]kclient.RetirementNote
	previews  []shownPreview
	pausedAt  time.Time // zero unless the plan is certainly paused
	resumedAt time.Time
}

// mayResume notes a command that can end a pause.
func (c *computer) mayResume() {
	c.pausedAt = time.Time{}
	c.resumedAt = time.Now()
}

// shownPreview is a text that the user has seen, with the truth at that time.
type shownPreview struct {
	truth *model.Cluster
	text  string
}

// process is one command. It is the executor's connection to the model, with delays and faults.
type process struct {
	*world
	computer *computer
	name     string
	stop     context.CancelFunc

	beganAt, endedAt   time.Time
	isKilled, hasEnded bool
	hasChanged         bool // the replicas or throttles
	throttle           bool // all its copies need one
	mayStopWrites      bool // by a cancellation
	isAtOnce           bool
	isVerification     bool
	refusesOnce        error // the answer to its next request for a move

	seen         *model.Cluster // the truth at its last snapshot
	seenAt       time.Time
	otherFiles   map[*model.Disk]int64        // at that time
	listed       map[admin.TopicPartition]int // the moves at its first listing, by their number
	throttledAt  time.Time                    // when it last began to read the throttles
	readEntries  []string                     // of the throttled lists at that time
	futures      map[int32]reassign.LogDirs   // the last answer of each broker that had future replicas
	output       []string
	progress     *reassign.Progress
	watchedSince time.Time // without a break, while replicas move
}

var (
	errNoAnswer   = errors.New("the broker does not answer")
	errLostAnswer = errors.New("the answer was lost")
)

func (p *process) executor() reassign.Executor {
	e := reassign.Executor{Cluster: p, Folder: p.computer.folder}
	if p.isLocal {
		e.Supervisor = p
	}
	return e
}

func (p *process) listener() reassign.Listener {
	note := func(text string) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.output = append(p.output, text)
		p.log("%s says: %s", p.name, text)
	}
	warn := func(text string) {
		note(text)
		p.show(text)
	}
	report := func(progress reassign.Progress) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.progress = &progress
		p.checkProgress(progress)
	}
	return reassign.Listener{Warn: warn, Notify: note, Report: report}
}

// show notes that the user has read a preview.
func (p *process) show(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.seen != nil {
		p.computer.previews = append(p.computer.previews, shownPreview{p.seen, text})
	}
}

// travel lets the time for a request or its answer pass. A killed process does nothing further, except that its locks end.
func (p *process) travel(ctx context.Context) error {
	p.mu.Lock()
	delay := time.Duration(1 + p.chance.Int64N(int64(p.maxDelay)))
	p.mu.Unlock()
	time.Sleep(delay)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isKilled {
		runtime.Goexit()
	}
	return ctx.Err()
}

const (
	anyBroker  = -1
	controller = -2
)

// ask sends a request to a broker or the controller.
func ask[T any](ctx context.Context, p *process, node int32, handle func() (T, error)) (none T, err error) {
	if err := p.travel(ctx); err != nil {
		return none, err
	}
	answer, err := func() (T, error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.beforeRequest()
		if err := p.reach(node); err != nil {
			return none, err
		}
		answer, err := handle()
		p.checkLoss()
		if p.isFlaky() {
			return none, errLostAnswer
		}
		return answer, err
	}()
	if errors.Is(err, errNoAnswer) || errors.Is(err, errLostAnswer) {
		time.Sleep(time.Second)
	}
	if err := p.travel(ctx); err != nil {
		return none, err
	}
	return answer, err
}

func change(ctx context.Context, p *process, node int32, handle func() error) error {
	_, err := ask(ctx, p, node, func() (struct{}, error) { return struct{}{}, handle() })
	return err
}

func (p *process) reach(node int32) error {
	switch {
	case node == controller && time.Now().Before(p.controllerBackAt):
		return kerr.NotController
	case node >= 0 && !p.cluster.Broker(node).IsUp, p.isFlaky():
		return errNoAnswer
	case !slices.ContainsFunc(p.cluster.Brokers, (*model.Broker).Serves):
		return errNoAnswer
	}
	return nil
}

func (p *process) Allowed() error { return nil }

func (p *process) Snapshot(ctx context.Context, interest interests.Interest) (*admin.Snapshot, error) {
	return ask(ctx, p, anyBroker, func() (*admin.Snapshot, error) {
		if len(interest.Offsets) == 0 { // such a reading justifies no change
			p.remember()
		}
		s := p.cluster.Snapshot(time.Now())
		for i := range s.Brokers {
			if p.computer.notes[s.Brokers[i].ID].Stage == admin.Leaving {
				s.Brokers[i].Retirement = admin.Leaving
			}
		}
		return s, nil
	})
}

func (p *process) remember() {
	p.seen = p.cluster.Clone()
	p.seenAt = time.Now()
	p.otherFiles = map[*model.Disk]int64{}
	for _, b := range p.cluster.Brokers {
		for _, dir := range b.Dirs {
			p.otherFiles[dir.Disk] = dir.Disk.OtherFiles
		}
	}
	p.noteSuccess()
}

// Metadata may come from a broker that is a moment behind. It denies a topic by its name, even if it does not know it yet.
func (p *process) Metadata(ctx context.Context, topics []string) (reassign.Metadata, error) {
	return ask(ctx, p, anyBroker, func() (reassign.Metadata, error) {
		if p.former != nil && time.Since(p.formerAt) < 700*time.Millisecond && p.chance.IntN(3) == 0 {
			m := p.former.Metadata(topics)
			for name, t := range p.cluster.Metadata(topics).Topics {
				if t.IsDenied {
					m.Topics[name] = t
				}
			}
			return m, nil
		}
		return p.cluster.Metadata(topics), nil
	})
}

func (p *process) Reassignments(ctx context.Context) ([]reassign.Ongoing, error) {
	return ask(ctx, p, controller, func() ([]reassign.Ongoing, error) {
		if p.listed == nil {
			p.listed = map[admin.TopicPartition]int{}
			for _, o := range p.cluster.Reassignments() {
				p.listed[o.TopicPartition] = p.moves[o.TopicPartition].number
			}
		}
		return p.cluster.Reassignments(), nil
	})
}

func (p *process) LogDirs(ctx context.Context, wanted map[int32][]admin.TopicPartition) map[int32]reassign.LogDirs {
	all := map[int32]reassign.LogDirs{}
	if len(wanted) == 0 {
		return all
	}
	err := p.travel(ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.beforeRequest()
	for _, id := range slices.Sorted(maps.Keys(wanted)) {
		if failure := errors.Join(err, p.reach(id)); failure != nil {
			all[id] = reassign.LogDirs{Err: failure}
		} else {
			all[id] = p.cluster.LogDirs(id, wanted[id])
		}
		if len(all[id].Futures) > 0 {
			p.futures[id] = all[id]
		}
	}
	return all
}

func (p *process) EpochEnds(
	ctx context.Context, _ *admin.Snapshot, leader int32, epochs map[admin.TopicPartition]int32,
) map[admin.TopicPartition]int64 {
	ends, _ := ask(ctx, p, leader, func() (map[admin.TopicPartition]int64, error) {
		ends := map[admin.TopicPartition]int64{}
		for at, epoch := range epochs {
			if now := p.cluster.Partition(at); now != nil && now.Leader == leader && int(epoch) < len(now.EpochEnds) {
				ends[at] = now.EpochEnds[epoch]
			}
		}
		return ends, nil
	})
	return ends
}

func (p *process) RecentWrites(ctx context.Context, s *admin.Snapshot) map[admin.TopicPartition]float64 {
	return p.Writes(ctx, s)
}

func (p *process) Writes(context.Context, *admin.Snapshot) map[admin.TopicPartition]float64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	writes := map[admin.TopicPartition]float64{}
	for _, partition := range p.cluster.Partitions {
		writes[partition.TopicPartition] = float64(partition.Writes)
	}
	return writes
}

func sorted[V any](all map[admin.TopicPartition]V) []admin.TopicPartition {
	return slices.SortedFunc(maps.Keys(all), func(a, b admin.TopicPartition) int { return strings.Compare(a.String(), b.String()) })
}

func (p *process) Reassign(ctx context.Context, replicas map[admin.TopicPartition][]int32) (map[admin.TopicPartition]error, error) {
	return ask(ctx, p, controller, func() (map[admin.TopicPartition]error, error) {
		if err := p.refusesOnce; err != nil {
			p.refusesOnce = nil
			return nil, err
		}
		if len(replicas) > model.MaxRecords && p.cluster.Version != model.ZooKeeper39 {
			return nil, kerr.UnknownServerError
		}
		p.log("%s reassigns %v", p.name, replicas)
		p.hasChanged = true
		p.checkReassignments(replicas)
		p.beforeChange()
		refused := map[admin.TopicPartition]error{}
		for _, at := range sorted(replicas) {
			if err := p.reassign(p.computer.name, at, replicas[at]); err != nil {
				refused[at] = err
			} else if move := p.moves[at]; replicas[at] != nil {
				move.runner = p
				p.moves[at] = move
			}
		}
		return refused, nil
	})
}

func (p *process) AlterDirs(ctx context.Context, broker int32, dirs map[admin.TopicPartition]string) error {
	return change(ctx, p, broker, func() error {
		p.log("%s sends the directories %v to broker-%d", p.name, dirs, broker)
		p.checkDirs(broker, dirs)
		for _, at := range sorted(dirs) {
			if err := p.cluster.AlterDir(broker, at, dirs[at]); err != nil {
				return err
			}
		}
		return nil
	})
}

func (p *process) Elect(ctx context.Context, partitions []admin.TopicPartition) error {
	return change(ctx, p, controller, func() (err error) {
		for _, at := range partitions {
			err = errors.Join(err, p.cluster.ElectPreferred(at))
		}
		return err
	})
}

func (p *process) AwaitReplicas(context.Context, map[admin.TopicPartition][]int32) {
	time.Sleep(700 * time.Millisecond)
}

func (p *process) TopicConfigs(ctx context.Context, only []string, _ ...string) (map[string]reassign.Configs, error) {
	return ask(ctx, p, anyBroker, func() (map[string]reassign.Configs, error) {
		var listed []string
		all := map[string]reassign.Configs{}
		for _, t := range p.cluster.Topics {
			if !t.IsHidden && (only == nil || slices.Contains(only, t.Name)) {
				all[t.Name] = maps.Clone(t.Configs)
				all[t.Name]["unclean.leader.election.enable"] = fmt.Sprint(t.AllowsUnclean)
				listed = append(listed, entries(t)...)
			}
		}
		if only == nil { // before a change of throttles
			p.throttledAt = time.Now()
			p.readEntries = listed
		}
		return all, nil
	})
}

func (p *process) TopicOverrides(ctx context.Context, topics []string, names ...string) (map[string]reassign.Configs, error) {
	return ask(ctx, p, anyBroker, func() (map[string]reassign.Configs, error) {
		all := map[string]reassign.Configs{}
		for _, t := range p.cluster.Topics {
			if slices.Contains(topics, t.Name) {
				all[t.Name] = onlyNamed(t.Configs, names)
			}
		}
		return all, nil
	})
}

func (p *process) ConfigsOfBrokers(_ context.Context, brokers []int32, names ...string) map[int32]reassign.Configs {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := map[int32]reassign.Configs{}
	for _, id := range brokers {
		configs := reassign.Configs{"log.retention.hours": "168", "log.retention.bytes": "-1", "log.cleanup.policy": "delete"}
		maps.Copy(configs, p.cluster.Broker(id).Configs)
		prefix, hides := p.hiddenConfigs[id]
		maps.DeleteFunc(configs, func(name, _ string) bool { return hides && strings.HasPrefix(name, prefix) })
		if configs = onlyNamed(configs, names); len(configs) > 0 && p.cluster.Broker(id).IsUp {
			all[id] = configs
		}
	}
	return all
}

func onlyNamed(all reassign.Configs, names []string) reassign.Configs {
	some := maps.Clone(all)
	maps.DeleteFunc(some, func(name, _ string) bool { return !slices.Contains(names, name) })
	return some
}

func (p *process) SetTopicConfigs(ctx context.Context, topics map[string]reassign.Configs) error {
	return change(ctx, p, controller, func() (err error) {
		p.log("%s sets %v", p.name, shorten(topics))
		for _, name := range slices.Sorted(maps.Keys(topics)) {
			t := p.cluster.Topic(name)
			if t == nil {
				err = kerr.UnknownTopicOrPartition
				continue
			}
			p.checkThrottleChange(func() { p.setLists(p.computer.name, t, topics[name], p.readEntries...) })
		}
		return err
	})
}

func shorten(configs any) string {
	return strings.NewReplacer(".replication.throttled.", " ", "replica.alter.log.", "", "map", "").Replace(fmt.Sprint(configs))
}

func (p *process) BrokerConfigs(ctx context.Context, broker int32, _ ...string) (map[string]reassign.BrokerConfig, error) {
	return ask(ctx, p, broker, func() (map[string]reassign.BrokerConfig, error) {
		all := map[string]reassign.BrokerConfig{}
		for name, value := range p.cluster.Broker(broker).Configs {
			if p.cluster.HidesRates && name != reassign.CordonConfig {
				value = ""
			}
			all[name] = reassign.BrokerConfig{Value: value, IsOwn: true}
		}
		return all, nil
	})
}

func (p *process) SetBrokerConfigs(ctx context.Context, broker int32, configs reassign.Configs) error {
	return change(ctx, p, broker, func() error {
		p.log("%s sets %v on broker-%d", p.name, shorten(configs), broker)
		p.checkThrottleChange(func() { setConfigs(p.cluster.Broker(broker).Configs, configs) })
		return nil
	})
}

func setConfigs(all map[string]string, changes reassign.Configs) {
	for name, value := range changes {
		all[name] = value
		if value == "" {
			delete(all, name)
		}
	}
}

func (p *process) SetCordon(ctx context.Context, broker int32, dirs string) error {
	return change(ctx, p, broker, func() error {
		p.log("%s sets the cordon of broker-%d to %q", p.name, broker, dirs)
		setConfigs(p.cluster.Broker(broker).Configs, reassign.Configs{reassign.CordonConfig: dirs})
		return nil
	})
}

func (p *process) Fenced(context.Context) (fenced []admin.Broker, isKnown bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range p.cluster.Brokers {
		if b.IsRegistered && !b.IsMember && p.cluster.Version == model.KRaft44 {
			fenced = append(fenced, admin.Broker{ID: b.ID})
		}
	}
	return fenced, p.cluster.Version == model.KRaft44
}

func (p *process) Unregister(ctx context.Context, broker int32) error {
	return change(ctx, p, controller, func() error {
		p.checkEmpty("unregisters", p.seen, broker)
		if b := p.cluster.Broker(broker); !b.IsUp {
			b.IsRegistered = false
		}
		return nil
	})
}

func (p *process) Retirements() map[int32]kclient.RetirementNote {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.computer.notes)
}

func (p *process) NoteRetirement(_ context.Context, broker int32, note kclient.RetirementNote) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.computer.notes[broker] = note
	return nil
}

func (p *process) HasBroker(id int32) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.cluster.Broker(id).IsRemoved
}

func (p *process) StopBroker(ctx context.Context, id int32) error {
	return change(ctx, p, anyBroker, func() error {
		p.checkEmpty("stops", p.seen, id)
		if p.beforeStop != nil {
			p.beforeStop()
		}
		p.staysDown[id] = true
		p.beforeChange()
		p.cluster.Kill(id)
		p.cluster.Drop(id)
		return nil
	})
}

func (p *process) RemoveBroker(ctx context.Context, id int32) error {
	return change(ctx, p, anyBroker, func() error {
		p.checkEmpty("deletes", p.cluster, id)
		p.cluster.Remove(id)
		return nil
	})
}
