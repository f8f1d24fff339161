package watch

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
)

func (w *Watcher) readBrokers(ctx context.Context) error {
	names, stat, err := w.children(layout.BrokerIDs)
	if err != nil {
		return err
	}
	var u Brokers
	if stat != nil {
		u.Changed = stat.Pzxid
	}
	for _, name := range names {
		if id, err := strconv.ParseInt(name, 10, 32); err == nil {
			u.IDs = append(u.IDs, int32(id))
		}
	}
	slices.Sort(u.IDs)
	w.send(ctx, u)
	for _, id := range u.IDs {
		w.queue.Push(layout.Broker(id))
	}
	return nil
}

func (w *Watcher) readBroker(ctx context.Context, path string, data []byte, stat *zk.Stat) error {
	id, err := strconv.ParseInt(strings.TrimPrefix(path, layout.BrokerIDs+"/"), 10, 32)
	if err != nil {
		return err
	}
	registration, err := layout.Decode[layout.BrokerRegistration](path, data)
	if err != nil { // the znode was created without its data; the watch reports when that follows
		return nil
	}
	w.send(ctx, Broker{ID: int32(id), Registration: registration, Epoch: stat.Czxid, Session: stat.EphemeralOwner, At: time.UnixMilli(stat.Ctime)})
	return nil
}

func (w *Watcher) readController(ctx context.Context, data []byte, stat *zk.Stat) error {
	if stat == nil {
		w.send(ctx, Controller{ID: layout.NoLeader})
		return nil
	}
	// Both znodes are written together. Read the epoch first, so that it is known before the controller is reported.
	if err := w.readPath(ctx, layout.ControllerEpoch); err != nil {
		return err
	}
	registration, err := layout.Decode[layout.ControllerRegistration](layout.Controller, data)
	if err != nil {
		return err
	}
	w.send(ctx, Controller{ID: registration.BrokerID, At: time.UnixMilli(stat.Mtime)})
	return nil
}

func (w *Watcher) readTopics(ctx context.Context) error {
	names, _, err := w.children(layout.Topics)
	if err != nil {
		return err
	}
	slices.Sort(names)
	w.send(ctx, Topics{Names: names})
	w.forget(names)
	for _, name := range names {
		if topic := layout.Topic(name); w.first(topic, 0) {
			w.queue.Push(topic)
		}
	}
	return nil
}

// forget removes deleted topics and their states. names is sorted.
func (w *Watcher) forget(names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for path := range w.seen {
		topic, rest, _ := strings.Cut(strings.TrimPrefix(path, layout.Topics+"/"), "/")
		if _, found := slices.BinarySearch(names, topic); !found {
			delete(w.seen, path)
			if rest != "" {
				w.states--
			}
		}
	}
}

// awaited reports whether to watch for the creation of a missing znode. Such a watch stays, here and on the server,
// until the znode is created; with many short-lived topics the watches would accumulate. So the creation of a topic is
// not watched, because the list of topics reports it. A state is watched only until it has existed, because it is
// deleted with its topic.
func (w *Watcher) awaited(path string) bool {
	if !strings.HasPrefix(path, layout.Topics+"/") {
		return true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	v, known := w.seen[path]
	return known && !v.found && strings.HasSuffix(path, "/state")
}

// visited records whether a topic or state exists. If it was deleted, its parent is read again, because the topic may
// have been created again meanwhile.
func (w *Watcher) visited(path string, there bool) {
	if !strings.HasPrefix(path, layout.Topics+"/") {
		return
	}
	topic, below, _ := strings.Cut(strings.TrimPrefix(path, layout.Topics+"/"), "/")
	w.mu.Lock()
	defer w.mu.Unlock()
	v, known := w.seen[path]
	switch {
	case !known:
	case there:
		v.found, v.gone = true, false
		w.seen[path] = v
	case below == "":
		delete(w.seen, path)
		w.queue.Push(layout.Topics)
	case v.found && !v.gone:
		v.gone = true
		w.seen[path] = v
		w.queue.Push(layout.Topic(topic))
	}
}

// first reports whether a topic or state must be read, and records that it is read now. That is the case if it was not
// read over this connection yet, or if it was deleted and its topic was created again, with the zxid in topic. States
// beyond the limit are never read.
func (w *Watcher) first(path string, topic int64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	v, known := w.seen[path]
	if known && v.connection == w.connection && !(v.gone && v.topic != topic) {
		return false
	}
	if topic != 0 && !known {
		if w.states >= w.cfg.MaxPartitions {
			return false
		}
		w.states++
	}
	w.seen[path] = visit{connection: w.connection, topic: topic}
	return true
}

func (w *Watcher) readTopic(ctx context.Context, path string, data []byte, stat *zk.Stat) error {
	name := strings.TrimPrefix(path, layout.Topics+"/")
	if strings.Contains(name, "/") {
		return nil
	}
	assignment, err := layout.Decode[layout.TopicAssignment](path, data)
	if err != nil {
		return err
	}
	w.send(ctx, Assignment{Topic: name, TopicAssignment: assignment, At: time.UnixMilli(stat.Ctime)})
	for _, id := range assignment.IDs() {
		if state := layout.State(name, id); w.first(state, stat.Czxid) {
			w.queue.Push(state)
		}
	}
	return nil
}

func (w *Watcher) readState(ctx context.Context, path string, data []byte, stat *zk.Stat) error {
	topic, partition, err := layout.ParseState(path)
	if err != nil {
		return err
	}
	state, err := layout.Decode[layout.PartitionState](path, data)
	if err != nil {
		return err
	}
	w.send(ctx, State{
		Topic: topic, Partition: partition, PartitionState: state,
		Version: stat.Version, Created: stat.Czxid, Changed: stat.Mzxid, At: time.UnixMilli(stat.Mtime),
	})
	return nil
}
