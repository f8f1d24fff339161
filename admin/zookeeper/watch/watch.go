package watch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/admin/security/identity"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/background"
	"kdrill/internal/layout"
)

// Config selects the cluster to watch.
type Config struct {
	// SecondSource is set if a user has named both brokers and znodes, which may not belong together.
	SecondSource bool
	Brokers      *identity.Pin // the id that the brokers report; may be nil

	Connect string        // host:port,host:port/chroot
	Session time.Duration // session timeout requested from ZooKeeper, 2 s if 0; it determines how soon a hung server is abandoned
	// MaxPartitions limits the watches on partition states, 50,000 if 0. Further partitions are not watched.
	MaxPartitions int
	Access        ensemble.Access
	Log           *slog.Logger
}

// readers is the number of concurrent readers. It is large enough to use a connection fully and small enough not to
// burden a ZooKeeper server.
const readers = 16

// Watcher follows one cluster.
type Watcher struct {
	cfg     Config
	servers []string
	chroot  string

	updates chan Update
	queue   *ensemble.Queue
	conn    *ensemble.Session
	online  atomic.Bool
	syncing atomic.Bool // Synced must still be sent

	mu         sync.Mutex
	connection int              // number of connections so far; everything is read again over each new one
	seen       map[string]visit // topics and states
	states     int              // number of states in seen

	wasAccepted bool // the znodes have described the cluster; only Run uses it
}

// visit is the last reading of a topic or state.
type visit struct {
	connection  int   // number of the connection over which it was read
	topic       int64 // for a state: zxid of its topic's creation
	found, gone bool  // it existed once; it has been deleted
}

// New creates a watcher; Run starts it.
func New(cfg Config) *Watcher {
	if cfg.Session <= 0 {
		cfg.Session = 2 * time.Second
	}
	if cfg.MaxPartitions <= 0 {
		cfg.MaxPartitions = 50_000
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	w := &Watcher{cfg: cfg, updates: make(chan Update, 256), seen: map[string]visit{}}
	w.servers, w.chroot = ensemble.Servers(cfg.Connect)
	return w
}

// Updates returns the channel of updates. Run closes it when it returns.
func (w *Watcher) Updates() <-chan Update { return w.updates }

// Reread reads the state of a partition again, after another source has reported a newer one.
func (w *Watcher) Reread(topic string, partition int32) {
	if w.online.Load() {
		w.queue.Push(layout.State(topic, partition))
	}
}

// Session returns the session that Run has opened, or nil before that.
func (w *Watcher) Session() *ensemble.Session { return w.conn }

// Run watches until ctx ends.
func (w *Watcher) Run(ctx context.Context) error {
	defer close(w.updates)
	if len(w.servers) == 0 {
		return fmt.Errorf("%q names no ZooKeeper server: write host:port,…/chroot", w.cfg.Connect)
	}
	inbox := ensemble.NewInbox()
	w.queue = ensemble.NewQueue(func() {
		if w.online.Load() && w.syncing.CompareAndSwap(true, false) {
			w.send(ctx, Synced{})
		}
	})
	w.queue.First = layout.BrokerIDs
	conn, err := ensemble.Connect(ensemble.Config{Servers: w.servers, Timeout: w.cfg.Session, Event: inbox.Put, Access: w.cfg.Access, Log: w.cfg.Log})
	if err != nil {
		return err
	}
	w.conn = conn
	var tasks background.Tasks
	defer tasks.Wait()
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Close)() // handle may wait for a server
	for range readers {
		tasks.Go(func() { w.read(ctx) })
	}
	for {
		events, ok := inbox.Take(ctx)
		if !ok {
			return ctx.Err()
		}
		for _, e := range events {
			w.handle(ctx, e)
		}
	}
}

func (w *Watcher) handle(ctx context.Context, e zk.Event) {
	if e.Type != zk.EventSession {
		if !w.wasAccepted {
			w.begin(ctx)
		} else if strings.HasPrefix(e.Path, w.chroot+"/") {
			w.queue.Push(strings.TrimPrefix(e.Path, w.chroot))
		}
		return
	}
	switch e.State {
	case zk.StateHasSession:
		w.begin(ctx)
	case zk.StateDisconnected, zk.StateExpired:
		if w.online.CompareAndSwap(true, false) {
			w.send(ctx, Offline{})
		}
	}
}

// begin reads everything over a new connection, if the znodes describe the cluster.
func (w *Watcher) begin(ctx context.Context) {
	if err := w.checkSource(ctx); err != nil { // the next connection is checked again
		w.cfg.Log.Warn("ZooKeeper is not watched", "err", err)
		if w.cfg.SecondSource {
			w.send(ctx, Ignored{Why: err.Error()})
		}
		return
	}
	w.wasAccepted = true
	w.online.Store(true)
	w.syncing.Store(true)
	w.mu.Lock()
	w.connection++
	w.mu.Unlock()
	w.send(ctx, Online{Session: w.conn.SessionID()})
	w.queue.Push(layout.Controller, layout.ControllerEpoch, layout.BrokerIDs, layout.DeleteTopics, layout.Topics, layout.ConfigChanges)
}

// read is the loop of one reader.
func (w *Watcher) read(ctx context.Context) {
	for {
		path, ok := w.queue.Next(ctx)
		if !ok {
			return
		}
		if err := w.readPath(ctx, path); err != nil {
			// Either the connection is lost, and everything will be read again over the next one, or another attempt
			// would not help.
			w.cfg.Log.Debug("znode not read", "path", path, "err", err)
		}
		w.queue.Done(path)
	}
}

func (w *Watcher) send(ctx context.Context, u Update) {
	select {
	case w.updates <- u:
	case <-ctx.Done():
	}
}

// readPath reads one znode, sets a watch on it and sends its content.
func (w *Watcher) readPath(ctx context.Context, path string) error {
	if err := w.conn.CheckCluster(w.chroot); err != nil { // the library reports its watches again after each new connection
		return err
	}
	switch path {
	case layout.BrokerIDs:
		return w.readBrokers(ctx)
	case layout.Topics:
		return w.readTopics(ctx)
	case layout.DeleteTopics:
		names, _, err := w.children(path)
		if err == nil {
			w.send(ctx, Deletions{Names: names})
		}
		return err
	case layout.ConfigChanges:
		_, _, err := w.children(path)
		w.send(ctx, Configs{})
		return err
	}
	data, stat, err := w.get(path)
	if err != nil {
		return err
	}
	w.visited(path, stat != nil)
	switch {
	case path == layout.Controller:
		return w.readController(ctx, data, stat)
	case path == layout.ControllerEpoch:
		if epoch, err := strconv.ParseInt(strings.TrimSpace(string(data)), 10, 32); err == nil {
			w.send(ctx, ControllerEpoch{Epoch: int32(epoch)})
		}
		return nil
	case stat == nil: // deleted: the children of its parent show it
		return nil
	case strings.HasPrefix(path, layout.BrokerIDs+"/"):
		return w.readBroker(ctx, path, data, stat)
	case strings.HasSuffix(path, "/state"):
		return w.readState(ctx, path, data, stat)
	}
	return w.readTopic(ctx, path, data, stat)
}

// get reads a znode and watches it. A nil stat means that it does not exist; its creation is then watched if awaited
// allows it.
func (w *Watcher) get(path string) ([]byte, *zk.Stat, error) {
	for {
		data, stat, _, err := w.conn.GetW(w.chroot + path)
		if !errors.Is(err, zk.ErrNoNode) {
			return data, stat, err
		}
		if !w.awaited(path) {
			return nil, nil, nil
		}
		exists, _, _, err := w.conn.ExistsW(w.chroot + path)
		if err != nil || !exists {
			return nil, nil, err
		}
	}
}

func (w *Watcher) children(path string) ([]string, *zk.Stat, error) {
	for {
		names, stat, _, err := w.conn.ChildrenW(w.chroot + path)
		if !errors.Is(err, zk.ErrNoNode) {
			return names, stat, err
		}
		exists, _, _, err := w.conn.ExistsW(w.chroot + path)
		if err != nil || !exists {
			return nil, nil, err
		}
	}
}
