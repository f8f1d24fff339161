package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/internal/sleep"
	"kdrill/node/kafka/weakness"
)

// A real broker needs minutes to restart and to catch up, and an embedded one a fraction of a second. So in a drill, the order of the steps
// takes the place of time. A restarted node stays down until the partitions are judged. On a copy, a broker with a fault is also held
// out of each ISR until a step gives it time: wait for isr, a rolling restart, a move, or pauses that add up to catchUpPause. Any fault
// before that finds it out of sync, however fast or busy the computer is.

const catchUpPause = 3 * time.Second

// slowRestarts divides each restart of a member into a stop and a start.
type slowRestarts struct {
	*control.Client
	player *Player
	left   int // the nodes of a rolling restart that have not had their turn
}

// nodesFor returns the supervisor for an order.
func (p *Player) nodesFor(o cluster.Order) fault.Healer {
	if o.Verb != cluster.Restart || p.status.Attached != nil || p.book.watch == nil && p.copy == nil {
		return p.Cluster
	}
	return &slowRestarts{Client: p.Cluster, player: p, left: len(o.Nodes)}
}

func (r *slowRestarts) Do(ctx context.Context, node string, o cluster.Order) error {
	if o.Verb != cluster.Restart {
		return r.Client.Do(ctx, node, o)
	}
	p := r.player
	r.left--
	status, err := r.Status(ctx)
	if err != nil {
		return err
	}
	if o.Rolling() && !o.Changes() && r.left == 0 { // only a restart with a change waits for its last node
		if err := p.hold(status, []string{node}); err != nil {
			return err
		}
	}
	if n, _ := status.Node(node); !n.Role.Member() || n.State != cluster.Serving {
		return r.Client.Do(ctx, node, o)
	}
	stop := o
	stop.Verb, stop.Change = cluster.Stop, cluster.Change{}
	if err := r.Client.Do(ctx, node, stop); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	if _, err := r.Await(limited, node, func(n cluster.NodeStatus) bool { return !n.State.Runs() }); err != nil {
		return fmt.Errorf("%s has not stopped: %w", node, err)
	}
	if err := p.book.watch.settle(ctx, p.course.Last, false); err != nil {
		return err
	}
	o.Verb = cluster.Start
	return r.Client.Do(ctx, node, o)
}

// beforeFault notes whether the brokers of earlier faults have had their time, and holds those of this one.
func (p *Player) beforeFault(status cluster.Status, s script.Step, o cluster.Order) error {
	if p.copy == nil {
		return nil
	}
	b := &p.book
	b.facts.WaitsByTime = b.facts.WaitsByTime || b.hasGuessed
	returned := p.returnedBrokers(status)
	if o.Rolling() { // it waits for the ISR by itself
		return p.release(slices.Collect(maps.Keys(b.held)))
	}
	if len(returned) > 0 {
		b.facts.IsHurried = true
		b.hurried = cmp.Or(b.hurried, fmt.Sprintf("%s had not caught up at the step %s: the step %s waits for that",
			admin.NodeName(returned[0]), s.Text, script.InSync))
	}
	return p.hold(status, o.Nodes)
}

func (p *Player) hold(status cluster.Status, nodes []string) error {
	if p.copy == nil {
		return nil
	}
	if p.book.held == nil {
		p.book.held = map[int32]time.Duration{}
	}
	for _, name := range nodes {
		if n, _ := status.Node(name); n.Role == cluster.Broker {
			p.book.held[int32(n.ID)] = 0
		}
	}
	return p.release(nil)
}

// release lets some brokers catch up, and stores the others.
func (p *Player) release(brokers []int32) error {
	if p.copy == nil {
		return nil
	}
	for _, id := range brokers {
		delete(p.book.held, id)
	}
	held := slices.Sorted(maps.Keys(p.book.held))
	return weakness.Update(p.copy.path, func(s *weakness.Set) { s.Drill = &weakness.Drill{Held: held} })
}

// returnedBrokers returns the held brokers whose fault has ended, by id.
func (p *Player) returnedBrokers(status cluster.Status) (ids []int32) {
	for _, n := range status.Nodes {
		_, isHeld := p.book.held[int32(n.ID)]
		if isHeld && n.Role == cluster.Broker && hasNoFault(n) {
			ids = append(ids, int32(n.ID))
		}
	}
	return ids
}

func hasNoFault(n cluster.NodeStatus) bool {
	return n.State == cluster.Serving && !n.IsImpaired()
}

// giveTime releases the returned brokers for which a pause is enough, and waits for them. A step that does not check the ISR only guesses
// that they catch up.
func (p *Player) giveTime(ctx context.Context, pause time.Duration) error {
	if len(p.book.held) == 0 {
		return nil
	}
	status, err := p.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	due := slices.DeleteFunc(p.returnedBrokers(status), func(id int32) bool {
		p.book.held[id] += pause
		return p.book.held[id] < catchUpPause
	})
	if len(due) == 0 {
		return nil
	}
	p.book.hasGuessed = true
	if err := cmp.Or(p.book.watch.settle(ctx, p.course.Last, true), p.release(due)); err != nil {
		return err
	}
	const timeout = 10 * time.Second // another fault may keep them from catching up
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_ = p.awaitCaughtUp(limited)
	return nil
}

// wait carries out a step such as wait 10s.
func (p *Player) wait(ctx context.Context, s script.Step) error {
	p.step("%s", s.Text)
	end := time.Now().Add(s.Wait)
	if err := p.giveTime(ctx, s.Wait); err != nil {
		return err
	}
	if sleep.For(ctx, time.Until(end)) != nil {
		return interrupted{}
	}
	return nil
}

// awaitISR carries out the step wait for isr.
func (p *Player) awaitISR(ctx context.Context) error {
	status, err := p.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	if err := cmp.Or(p.book.watch.settle(ctx, p.course.Last, true), p.release(p.returnedBrokers(status))); err != nil {
		return err
	}
	p.book.hasGuessed = false
	limited, cancel := context.WithTimeout(ctx, fault.Patience(status))
	defer cancel()
	if err := p.awaitCaughtUp(limited); err != nil {
		return fmt.Errorf("after %s, %w", fault.Patience(status), err)
	}
	return nil
}

func (p *Player) awaitCaughtUp(ctx context.Context) error {
	return p.awaitState(ctx, func(status cluster.Status, s *admin.Snapshot) error {
		weaknesses, err := weaknessesOf(p.Cluster, status)
		return cmp.Or(err, notInSync(status, s, weaknesses))
	})
}

// awaitState reads the partitions until they pass a check. If ctx ends first, it returns the last complaint.
func (p *Player) awaitState(ctx context.Context, check func(cluster.Status, *admin.Snapshot) error) error {
	pause := localPause / 2
	if p.status.Attached != nil {
		pause = attachedPause
	}
	for last := errors.New("no broker answers"); ; {
		status, err := p.Cluster.Status(ctx)
		var s *admin.Snapshot
		if err == nil {
			s, err = readPartitions(ctx, status)
		}
		if err == nil {
			if last = check(status, s); last == nil {
				return nil
			}
		}
		if sleep.For(ctx, pause) == nil {
			continue
		}
		if errors.Is(ctx.Err(), context.Canceled) {
			return interrupted{}
		}
		return last
	}
}

// notInSync returns an error if a replica is out of sync although neither a fault nor a weakness keeps it out.
func notInSync(status cluster.Status, s *admin.Snapshot, weaknesses weakness.Set) error {
	away := map[int32]bool{}
	for _, n := range status.Nodes {
		if n.Role != cluster.Broker {
			continue
		}
		id := int32(n.ID)
		away[id] = !hasNoFault(n) || weaknesses.Drill != nil && slices.Contains(weaknesses.Drill.Held, id)
		if !away[id] && !s.Serves(id) {
			return errors.New(n.Name + " has not joined the cluster")
		}
	}
	for _, t := range s.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			isExpected := func(id int32) bool {
				hasFailedDir := slices.Contains(weaknesses.FailedDirs, id) && slices.Contains(p.OfflineReplicas, id)
				return !away[id] && !hasFailedDir && !slices.Contains(weaknesses.Lagging[id][t.Name], p.ID)
			}
			if !hasExpectedISR(p, isExpected) {
				return fmt.Errorf("%s/%d is not in sync", t.Name, p.ID)
			}
		}
	}
	return nil
}

func hasExpectedISR(p *admin.Partition, isExpected func(broker int32) bool) bool {
	if p.Offline() {
		return !slices.ContainsFunc(p.ISR, isExpected) // otherwise that replica will lead
	}
	behind := slices.DeleteFunc(p.Out(), func(id int32) bool { return !isExpected(id) })
	return !p.UnderReplicated() || len(behind) <= int(p.Adding)
}
