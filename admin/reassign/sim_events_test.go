package reassign_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

// events returns all that can happen during a plan. The more likely ones stand there several times.
func (w *world) events() []func() {
	on := func(c *computer, command func(*computer)) func() { return func() { command(c) } }
	return []func(){
		w.killBroker, w.killBroker, w.killBroker, w.killOldReplicas, w.killOldReplicas, w.killLeavingBroker,
		w.failDir, w.failOldDir, w.removeListsAsOtherTool, w.writeHeavily,
		w.loseController, w.loseAnswers,
		w.createTopic, w.createTopic, w.createHiddenTopic, w.deleteTopic, w.recreateTopic, w.growTopic, w.changeMinISR, w.fillDisk,
		w.moveAsOtherTool, w.moveAsOtherTool, w.cancelAsOtherTool, w.throttleAsOtherTool, w.moveDirAsOtherTool,
		w.killKdrill, w.killKdrill, w.interruptKdrill, w.damagePlan,
		on(w.operator, w.pause), on(w.operator, w.resume), on(w.operator, w.cancel), on(w.operator, w.cancel), on(w.operator, w.goBack),
		on(w.operator, w.verify), on(w.operator, w.verify), on(w.operator, w.changeRate), on(w.operator, w.repeat),
		on(w.colleague, w.cancel), on(w.colleague, w.verify), on(w.colleague, w.list),
	}
}

// schedule lets events happen at any time, or just before any request.
func (w *world) schedule() {
	if w.oneIn(3) {
		w.beforeStop = w.createTopic
	}
	for range 1 + w.chance.IntN(8) {
		event := pick(w, w.events()...)
		if w.oneIn(2) {
			w.after(w.between(0, pick(w, 6*time.Second, 15*time.Second, 40*time.Second)), event)
		} else {
			n := 1 + w.chance.IntN(pick(w, 60, 200))
			w.atRequest[n] = append(w.atRequest[n], event)
		}
	}
}

func (w *world) killFor(id int32, duration time.Duration) {
	if !w.cluster.Broker(id).IsUp {
		return
	}
	w.log("broker-%d dies", id)
	w.cluster.Kill(id)
	w.after(duration, func() {
		if !w.staysDown[id] {
			w.log("broker-%d starts", id)
			w.cluster.Start(id)
			w.restartedAt = time.Now()
		}
	})
}

func (w *world) killBroker() {
	w.killFor(pick(w, w.cluster.Brokers...).ID, w.between(time.Second, pick(w, 5*time.Second, 60*time.Second)))
}

// killOldReplicas leads to a new replica that is the only one in sync, and then lets a user cancel.
func (w *world) killOldReplicas() {
	moving := w.cluster.Reassignments()
	if len(moving) == 0 {
		return
	}
	o := pick(w, moving...)
	for _, id := range o.Origin() {
		if slices.Contains(o.Removing, id) {
			w.after(w.between(10*time.Second, 25*time.Second), func() { w.killFor(id, 50*time.Second) })
		} else {
			w.killFor(id, 70*time.Second)
		}
	}
	w.after(w.between(10*time.Second, 45*time.Second), func() { w.cancel(pick(w, w.operator, w.colleague)) })
}

// failDirFor lets a directory fail, if its broker has another one. A restart repairs it.
func (w *world) failDirFor(b *model.Broker, dir *model.Dir, duration time.Duration) {
	if working := b.WorkingDirs(); !b.IsUp || len(working) < 2 || !slices.Contains(working, dir) {
		return
	}
	w.log("%s of broker-%d fails", dir.Path, b.ID)
	w.cluster.FailDir(b.ID, dir)
	w.after(duration, func() { w.killFor(b.ID, 2*time.Second) })
}

func (w *world) failDir() {
	b := pick(w, w.cluster.Brokers...)
	w.failDirFor(b, pick(w, b.Dirs...), w.between(5*time.Second, 60*time.Second))
}

// failOldDir keeps a move open by killing a new replica, lets the directory of an old one fail, and then lets a user cancel.
func (w *world) failOldDir() {
	moving := w.cluster.Reassignments()
	if len(moving) == 0 {
		return
	}
	o := pick(w, moving...)
	if len(o.Adding) > 1 {
		w.killFor(o.Adding[0], 70*time.Second)
	}
	b := w.cluster.Broker(pick(w, o.Origin()...))
	dir := w.cluster.Partition(o.TopicPartition).Logs[b.ID].Dir
	w.after(w.between(0, pick(w, time.Second, 25*time.Second)), func() {
		w.failDirFor(b, dir, 50*time.Second)
		w.after(w.between(0, pick(w, time.Second, 10*time.Second)), func() { w.cancel(pick(w, w.operator, w.colleague)) })
	})
}

// writeHeavily lets a moving partition grow for a while.
func (w *world) writeHeavily() {
	moving := w.cluster.Reassignments()
	if len(moving) == 0 {
		return
	}
	p := w.cluster.Partition(pick(w, moving...).TopicPartition)
	w.log("%s gets 1 MB a second", p.TopicPartition)
	p.Writes = 1e6
	w.after(w.between(5*time.Second, 30*time.Second), func() { p.Writes = 0 })
}

// removeListsAsOtherTool does what a tool that manages the configs of topics does.
func (w *world) removeListsAsOtherTool() {
	w.log("another tool removes the lists of throttled replicas")
	for _, t := range w.cluster.Topics {
		clear(t.Configs)
	}
	w.throttleLog = append(w.throttleLog, throttleEdit{at: time.Now()})
}

func (w *world) killLeavingBroker() {
	for _, id := range w.wish.Off {
		w.staysDown[id] = true
		w.killFor(id, time.Second)
	}
}

func (w *world) loseController() {
	w.log("the controller dies")
	w.controllerBackAt = time.Now().Add(w.between(time.Second, 20*time.Second))
}

func (w *world) loseAnswers() {
	w.log("requests and answers get lost")
	w.flakyUntil = time.Now().Add(w.between(time.Second, 20*time.Second))
}

func (w *world) createTopic() {
	t := w.addTopic(w.newTopicName(), 1+w.chance.IntN(3))
	w.log("%s is created:%s", t.Name, w.describeCluster())
}

func (w *world) createHiddenTopic() {
	t := w.addTopic("hidden"+w.newTopicName(), 2)
	t.IsHidden = true
	w.log("%s is created:%s", t.Name, w.describeCluster())
}

func (w *world) deleteTopic() {
	if t, _ := w.somePartition(); t != nil {
		w.log("%s is deleted", t.Name)
		w.cluster.DeleteTopic(t.Name)
	}
}

// recreateTopic takes a moment, as a real deletion does. A request cannot name the id of a topic, so nothing could guard a shorter one.
func (w *world) recreateTopic() {
	t, _ := w.somePartition()
	if t == nil || t.IsHidden {
		return
	}
	w.log("%s is deleted", t.Name)
	w.cluster.DeleteTopic(t.Name)
	w.after(w.between(8*time.Second, 15*time.Second), func() {
		w.addTopic(t.Name, len(t.Partitions))
		w.log("%s is created again:%s", t.Name, w.describeCluster())
	})
}

func (w *world) growTopic() {
	if t, p := w.somePartition(); t != nil {
		w.addPartition(t, len(p.Origin()))
		w.log("%s gets a partition:%s", t.Name, w.describeCluster())
	}
}

func (w *world) changeMinISR() {
	if t, _ := w.somePartition(); t != nil {
		t.MinISR = 1 + w.chance.IntN(3)
		w.log("%s gets the min ISR %d", t.Name, t.MinISR)
	}
}

func (w *world) fillDisk() {
	b := pick(w, w.cluster.Brokers...)
	dir := pick(w, b.Dirs...)
	dir.Disk.OtherFiles += max(0, dir.Disk.Total*83/100-w.cluster.Used(dir.Disk))
	w.log("other files fill %s of broker-%d", dir.Path, b.ID)
}

// moveAsOtherTool does what kafka-reassign-partitions --additional does.
func (w *world) moveAsOtherTool() {
	t, p := w.somePartition()
	if t == nil || p.IsMoving() || t.IsHidden {
		return
	}
	added := w.someBrokers(1, func(b *model.Broker) bool {
		return b.Serves() && !slices.Contains(p.Replicas, b.ID) && !w.wish.isLeaving(b.ID)
	})
	target := slices.Concat(p.Replicas[1:], added)
	if len(added) == 0 || w.cluster.Rejects(p, target) {
		return
	}
	isThrottled := w.oneIn(2)
	w.log("another tool moves %s to %v, throttled: %v", p.TopicPartition, target, isThrottled)
	if isThrottled {
		w.throttlePartition(t, p, added[0])
	}
	wasInPlace := slices.Equal(p.Replicas, w.wish.targets[p.TopicPartition])
	w.wish.isMovedByOthers[p.TopicPartition] = wasInPlace && (w.moves[p.TopicPartition].by == "" || w.wish.AtOnce)
	w.beforeChange()
	_ = w.reassign("other", p.TopicPartition, target) // the controller accepts it
}

func (w *world) throttlePartition(t *model.Topic, p *model.Partition, follower int32) {
	extend := func(config string, broker int32) {
		if !t.Lists(config, p.Partition, broker) {
			list := strings.TrimPrefix(fmt.Sprintf("%s,%d:%d", t.Configs[config], p.Partition, broker), ",")
			w.setLists("other", t, reassign.Configs{config: list})
		}
	}
	extend(model.FollowerReplicas, follower)
	for _, id := range p.Replicas {
		extend(model.LeaderReplicas, id)
	}
	rate := pick(w, "1000001", fmt.Sprint(w.wish.Throttle+4e6*(1-min(w.wish.Throttle, 1))))
	for _, id := range append(slices.Clone(p.Replicas), follower) {
		setConfigs(w.cluster.Broker(id).Configs, reassign.Configs{model.LeaderRate: rate, model.FollowerRate: rate})
	}
	w.throttleLog = append(w.throttleLog, throttleEdit{at: time.Now()})
}

func (w *world) cancelAsOtherTool() {
	for _, p := range w.cluster.Partitions {
		if p.IsMoving() && len(model.Without(p.ISR, p.Adding)) > 0 {
			w.log("another tool cancels the move of %s", p.TopicPartition)
			w.beforeChange()
			_ = w.reassign("other", p.TopicPartition, nil) // it is moving
			return
		}
	}
}

func (w *world) throttleAsOtherTool() {
	b := pick(w, w.cluster.Brokers...)
	rate := pick(w, "3000001", "90000001", "", "0")
	if rate == "0" { // as if another topic used it up
		w.after(45*time.Second, func() { w.removeZeroRates(b) })
	}
	w.log("another tool sets the rates of broker-%d to %q", b.ID, rate)
	setConfigs(b.Configs, reassign.Configs{model.LeaderRate: rate, model.FollowerRate: rate})
	w.throttleLog = append(w.throttleLog, throttleEdit{at: time.Now()})
}

func (w *world) removeZeroRates(b *model.Broker) {
	maps.DeleteFunc(b.Configs, func(_, rate string) bool { return rate == "0" })
	w.throttleLog = append(w.throttleLog, throttleEdit{at: time.Now()})
}

func (w *world) moveDirAsOtherTool() {
	t, p := w.somePartition()
	if t == nil {
		return
	}
	b := w.cluster.Broker(pick(w, p.Replicas...))
	if dir := pick(w, b.Dirs...); b.IsUp && p.Logs[b.ID].Dir != nil {
		w.log("another tool moves %s to %s of broker-%d", p.TopicPartition, dir.Path, b.ID)
		_ = w.cluster.AlterDir(b.ID, p.TopicPartition, dir.Path) // the directory exists
	}
}

func (w *world) endKdrill(isKill bool) {
	for _, p := range w.processes {
		if !p.hasEnded && !p.isKilled {
			w.log("%s is ended, by a kill: %v", p.name, isKill)
			p.isKilled = isKill
			p.stop()
			next := pick(w, w.verify, w.verify, w.resume, w.repeat, w.cancel)
			w.after(w.between(time.Second, 20*time.Second), func() { next(w.operator) })
			return
		}
	}
}

func (w *world) killKdrill()      { w.endKdrill(true) }
func (w *world) interruptKdrill() { w.endKdrill(false) }

func (w *world) damagePlan() {
	paths, _ := filepath.Glob(filepath.Join(w.operator.folder, "plans", "*.json"))
	if len(paths) == 0 || !w.oneIn(2) {
		return
	}
	w.log("the file of the plan is damaged")
	w.isDamaged = true
	for _, p := range w.processes { // one at a time, and before the damage, so that no scheduler decides their order
		p.isKilled = p.isKilled || !p.hasEnded
		w.after(0, p.stop)
	}
	w.after(2*time.Millisecond, func() {
		if err := os.WriteFile(paths[0], nil, 0o600); err != nil {
			w.fail("%v", err)
		}
	})
	w.after(w.between(time.Second, 5*time.Second), func() { w.cancel(w.operator) })
}
