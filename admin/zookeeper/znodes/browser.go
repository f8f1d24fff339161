package znodes

import (
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// Spec describes the visible part of the tree.
type Spec struct {
	Open   map[string]int // znodes with visible children, and the maximum number of children for each
	Detail string         // the znode shown with all its data and its ACL
	Follow string         // follow all changes below this znode; empty for none
}

// Entry is the known state of one znode.
type Entry struct {
	Node          // Data is shortened, unless the znode is Spec.Detail
	Total  int    // number of children; Node.Children contains the first ones
	Error  string // why it could not be read
	Whole  bool   // Data is complete
	Opened bool   // its children were read
}

// Change is a change of a visible or followed znode.
type Change struct {
	At   time.Time // time recorded by ZooKeeper; for a deletion, when it was noticed
	Path string
	What What
	Node Node // the new state; for a deletion, the last known state
}

// What is the kind of a change.
type What string

// The kinds of changes.
const (
	Created What = "created"
	Changed What = "changed"
	Deleted What = "deleted"
)

// View is the state that a browser knows. It is immutable.
type View struct {
	At      time.Time
	Online  bool   // there is a session, so changes are noticed
	Server  string // the connected server
	Chroot  string
	Entries map[string]*Entry // by path
	Changes []Change          // the newest few hundred, newest last
	// Followed is the number of followed znodes below Spec.Follow. FollowedAll reports that these are all.
	Followed    int
	FollowedAll bool
}

// The limits of a browser.
const (
	shortData    = 2 << 10 // bytes of data kept for a znode that is shown as a row only
	mostFollowed = 5_000   // znodes
	keptChanges  = 500
	fewChildren  = 1_000                  // children kept for a row; their number is updated only with the row
	crowd        = 5_000                  // a znode with more children than this is not read again at each change
	crowdPause   = 2 * time.Second        // but after this pause
	viewPause    = 50 * time.Millisecond  // between two views
	browseReads  = 8                      // concurrent reads
	retryPause   = 500 * time.Millisecond // before a failed read is repeated
)

// Browser keeps a part of the tree up to date. It is created by [Client.Browse] and works while Run runs.
type Browser struct {
	client *Client
	views  chan *View
	dirty  chan struct{} // capacity 1
	queue  *ensemble.Queue

	mu       sync.Mutex
	spec     Spec
	online   bool
	server   string
	entries  map[string]*Entry
	changes  []Change
	newborn  map[string]bool // created while their parent was watched, but not read yet
	followed map[string]bool
	cut      bool // there are more znodes to follow than the limit allows
}

// Browse creates a browser. A client can have only one, because the browser receives the client's events.
func (c *Client) Browse() *Browser {
	b := &Browser{client: c, views: make(chan *View, 1), dirty: make(chan struct{}, 1), entries: map[string]*Entry{}}
	b.followed, b.newborn = map[string]bool{}, map[string]bool{}
	b.queue = ensemble.NewQueue(func() {})
	return b
}

// Views returns the channel of views. It has capacity 1, and a new view replaces an unread one. It is closed when Run
// returns, and supports one reader.
func (b *Browser) Views() <-chan *View { return b.views }

// Show sets the visible part of the tree.
func (b *Browser) Show(spec Spec) {
	b.mu.Lock()
	before := b.spec
	b.spec = Spec{Open: maps.Clone(spec.Open), Detail: spec.Detail, Follow: spec.Follow}
	if before.Follow != spec.Follow {
		clear(b.followed)
		b.cut = false
		if spec.Follow != "" {
			b.followed[spec.Follow] = true
		}
	}
	b.forget()
	var again []string
	for at, limit := range spec.Open {
		if before.Open[at] != limit {
			again = append(again, at)
		}
	}
	for _, at := range []string{spec.Detail, spec.Follow} {
		if at != "" && (at != before.Detail || at != before.Follow) {
			again = append(again, at)
		}
	}
	b.mu.Unlock()
	b.queue.Push(again...)
	b.changed()
}

// forget drops entries that are no longer visible.
func (b *Browser) forget() {
	for at := range b.entries {
		if !b.wanted(at) {
			delete(b.entries, at)
		}
	}
}

// wanted reports whether a znode is visible or followed.
func (b *Browser) wanted(at string) bool {
	if at == b.spec.Detail || b.followed[at] {
		return true
	}
	if _, open := b.spec.Open[at]; open {
		return true
	}
	_, row := b.spec.Open[path.Dir(at)]
	return row && at != "/"
}

// Run reads and watches until ctx ends, and then closes the client.
func (b *Browser) Run(ctx context.Context) error {
	defer close(b.views)
	var tasks background.Tasks
	defer tasks.Wait()
	defer b.client.Close() // only this ends a read that waits for a session
	tasks.Go(func() { b.publish(ctx) })
	for range browseReads {
		tasks.Go(func() {
			for {
				at, ok := b.queue.Next(ctx)
				if !ok {
					return
				}
				b.read(ctx, at)
				b.queue.Done(at)
			}
		})
	}
	b.changed()
	for {
		events, ok := b.client.inbox.Take(ctx)
		if !ok {
			return ctx.Err()
		}
		for _, e := range events {
			b.handle(ctx, e)
		}
	}
}

func (b *Browser) handle(ctx context.Context, e zk.Event) {
	switch {
	case e.Type != zk.EventSession:
		b.again(ctx, e.Path)
	case e.State == zk.StateHasSession:
		b.reconnected(e.Server)
	case e.State == zk.StateDisconnected, e.State == zk.StateExpired:
		b.mu.Lock()
		b.online = false
		b.mu.Unlock()
		b.changed()
	}
}

// again reads a changed path again. A znode with very many children is read a little later.
func (b *Browser) again(ctx context.Context, at string) {
	b.mu.Lock()
	wanted := b.wanted(at)
	crowded := b.entries[at] != nil && b.entries[at].Total > crowd
	b.mu.Unlock()
	switch {
	case !wanted:
	case crowded:
		time.AfterFunc(crowdPause, func() {
			if ctx.Err() == nil {
				b.queue.Push(at)
			}
		})
	default:
		b.queue.Push(at)
	}
}

// reconnected reads everything again.
func (b *Browser) reconnected(server string) {
	b.mu.Lock()
	b.online, b.server = true, server
	paths := slices.Collect(maps.Keys(b.entries))
	for at := range b.spec.Open {
		paths = append(paths, at)
	}
	for at := range b.followed {
		paths = append(paths, at)
	}
	if b.spec.Detail != "" {
		paths = append(paths, b.spec.Detail)
	}
	b.mu.Unlock()
	slices.Sort(paths)
	b.queue.Push(slices.Compact(paths)...)
	b.changed()
}

func (b *Browser) changed() {
	select {
	case b.dirty <- struct{}{}:
	default:
	}
}

// need lists the parts of a znode that must be read.
type need struct {
	node, children, acl, whole bool
	limit                      int
}

func (b *Browser) needOf(at string) need {
	limit, open := b.spec.Open[at]
	return need{
		node: b.wanted(at), children: open || b.followed[at], limit: limit,
		acl: at == b.spec.Detail, whole: at == b.spec.Detail,
	}
}

// read reads one path, sets watches on it and processes the result.
func (b *Browser) read(ctx context.Context, at string) {
	b.mu.Lock()
	n := b.needOf(at)
	b.mu.Unlock()
	if !n.node || ctx.Err() != nil {
		return
	}
	e, err := b.fetch(at, n)
	switch {
	case err == nil:
		b.take(at, e, n)
	case errors.Is(err, zk.ErrNoNode):
		b.gone(at)
	case errors.Is(err, zk.ErrConnectionClosed), errors.Is(err, zk.ErrSessionExpired), errors.Is(err, zk.ErrNoServer):
		return // everything is read again over the next connection
	default:
		b.take(at, Entry{Node: Node{Path: at}, Error: problem(at, err).Error()}, need{})
		time.AfterFunc(retryPause*4, func() { // its ACL may change, so try again later
			if ctx.Err() == nil {
				b.queue.Push(at)
			}
		})
	}
	b.changed()
}

func (b *Browser) fetch(at string, n need) (Entry, error) {
	session := b.client.session
	e := Entry{Node: Node{Path: at}}
	if err := session.CheckCluster(b.client.chroot); err != nil {
		return e, err
	}
	data, stat, _, err := session.GetW(at)
	if errors.Is(err, zk.ErrNoAuth) {
		var exists bool
		if exists, stat, _, err = session.ExistsW(at); err == nil && !exists {
			err = zk.ErrNoNode
		}
		e.Error = "denied by its ACL"
	}
	if err != nil {
		return e, err
	}
	e.Whole = n.whole || len(data) <= shortData
	if !e.Whole {
		data = slices.Clone(data[:shortData])
	}
	e.Data, e.Stat, e.Total = data, statOf(stat), int(stat.NumChildren)
	if n.children || stat.NumChildren < fewChildren { // set a watch, so that their number stays correct
		names, _, _, err := session.ChildrenW(at)
		if err != nil && !errors.Is(err, zk.ErrNoAuth) {
			return e, err
		}
		e.Total = len(names)
		if n.children {
			e.Node.Children, e.Opened = Sorted(names), err == nil
		}
	}
	if n.acl {
		acl, _, err := session.GetACL(at)
		if err != nil && !errors.Is(err, zk.ErrNoAuth) {
			return e, err
		}
		e.ACL = aclOf(acl)
	}
	return e, nil
}

// take stores an entry, records changes, and requests children that are visible too.
func (b *Browser) take(at string, e Entry, n need) {
	b.mu.Lock()
	before := b.entries[at]
	if b.newborn[at] && e.Error == "" {
		b.note(Change{At: e.Stat.Created, Path: at, What: Created, Node: e.Node})
	}
	delete(b.newborn, at)
	if before != nil && e.Error == "" && before.Error == "" && before.Stat.Mzxid != e.Stat.Mzxid {
		b.note(Change{At: e.Stat.Modified, Path: at, What: Changed, Node: e.Node})
	}
	all := e.Node.Children
	if limit := n.limit; n.children && len(all) > limit && !b.followed[at] {
		e.Node.Children = all[:limit:limit]
	}
	if !b.wanted(at) {
		b.mu.Unlock()
		return
	}
	b.entries[at] = &e
	var more []string
	if e.Opened {
		more = b.births(at, before, &e, all)
	}
	b.mu.Unlock()
	b.queue.Push(more...)
}

// births compares the children of a znode with the previous ones. It records creations and deletions, and returns the
// children to read.
func (b *Browser) births(at string, before, e *Entry, all []string) (read []string) {
	here := make(map[string]bool, len(e.Node.Children))
	known := before != nil && before.Opened
	had := map[string]bool{}
	if known {
		for _, name := range before.Node.Children {
			had[name] = true
		}
	}
	for _, name := range e.Node.Children {
		child := path.Join(at, name)
		here[name] = true
		if b.followed[at] && !b.followed[child] {
			if len(b.followed) >= mostFollowed {
				b.cut = true
			} else {
				b.followed[child] = true
				read = append(read, child)
			}
		}
		_, row := b.spec.Open[at]
		if b.entries[child] == nil && (row || b.followed[child]) {
			read = append(read, child)
		}
		if known && !had[name] && len(all) == len(e.Node.Children) && before.Total == len(before.Node.Children) {
			b.newborn[child] = true
		}
	}
	for name := range had {
		if !here[name] {
			b.drop(path.Join(at, name))
		}
	}
	return read
}

// gone removes a deleted znode.
func (b *Browser) gone(at string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.drop(at)
	delete(b.newborn, at)
	if at == b.spec.Detail || at == b.spec.Follow {
		b.entries[at] = &Entry{Node: Node{Path: at}, Error: "there is no such znode"}
	}
}

// drop removes a znode and everything below it.
func (b *Browser) drop(at string) {
	if e := b.entries[at]; e != nil && e.Stat.Czxid != 0 {
		b.note(Change{At: time.Now(), Path: at, What: Deleted, Node: e.Node})
	}
	for known := range b.entries {
		if known == at || strings.HasPrefix(known, at+"/") {
			delete(b.entries, known)
		}
	}
	for known := range b.followed {
		if known != b.spec.Follow && (known == at || strings.HasPrefix(known, at+"/")) {
			delete(b.followed, known)
		}
	}
}

func (b *Browser) note(c Change) {
	b.changes = append(b.changes, c)
	if len(b.changes) > 2*keptChanges {
		b.changes = slices.Clone(b.changes[len(b.changes)-keptChanges:])
	}
}

// publish sends views, with a pause between them.
func (b *Browser) publish(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-b.dirty:
		}
		v := b.view()
		select { // replace an unread view
		case <-b.views:
		default:
		}
		b.views <- v
		if sleep.For(ctx, viewPause) != nil {
			return
		}
	}
}

func (b *Browser) view() *View {
	b.mu.Lock()
	defer b.mu.Unlock()
	changes := b.changes[max(0, len(b.changes)-keptChanges):]
	return &View{
		At: time.Now(), Online: b.online, Server: b.server, Chroot: b.client.chroot,
		Entries: maps.Clone(b.entries), Changes: changes[:len(changes):len(changes)],
		Followed: len(b.followed), FollowedAll: !b.cut,
	}
}
