package control

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// Client sends requests to the supervisor of one cluster. If the supervisor has died, the next call starts another, which adopts the nodes. If the
// cluster is down, calls return [ErrDown].
//
// A Client is safe for concurrent use and keeps no connection between calls.
type Client struct {
	// OnTakeOver receives a notice when the client replaces the supervisor of an older kdrill. It may be nil, and is set before any call.
	OnTakeOver func(text string)

	name    string
	dir     string
	http    *http.Client
	passive bool // never starts a supervisor

	attached *cluster.Attached // nil for a local cluster
	targets  []cluster.Node    // of an attached cluster

	isBorrowed bool // set by [Client.Borrow], before other goroutines use the client
}

// Passive returns a copy of the client that never starts a supervisor.
func (c *Client) Passive() *Client {
	b := newClient(c.dir)
	b.name, b.attached, b.targets, b.passive = c.name, c.attached, c.targets, true
	return b
}

// Open returns a client for the cluster called name in stateDir, or [ErrNotFound]. If the spec is damaged, or missing while other files or processes
// exist, it returns the error and a client: [Client.Down] still works.
func Open(stateDir, name string) (*Client, error) {
	if err := cluster.CheckName(name); err != nil {
		return nil, err
	}
	dir := filepath.Join(stateDir, name)
	c := newClient(dir)
	_, err := cluster.ReadSpec(dir)
	switch {
	case errors.Is(err, cluster.ErrNotFound) && host.Missing(dir) && host.Missing(lockPath(dir)) && len(cluster.Processes(dir)) == 0:
		return nil, err
	case err != nil && !errors.Is(err, cluster.ErrNotFound) && c.hasProcesses(): // its supervisor read the spec before it was damaged
		return c, nil
	}
	return c, err
}

// Create writes the spec of a new cluster in stateDir. It starts nothing. If the name is taken, it returns [ErrExists].
func Create(ctx context.Context, stateDir string, s cluster.Spec) (*Client, error) {
	c, l, err := create(ctx, stateDir, s)
	if err == nil {
		l.Release()
	}
	return c, err
}

// CreateAndStart creates a cluster and starts it as [Client.Up] does. It holds the cluster's lock, so no other command can come between.
func CreateAndStart(ctx context.Context, stateDir string, s cluster.Spec, executable string) (*Client, error) {
	c, l, err := create(ctx, stateDir, s)
	if err != nil {
		return nil, err
	}
	return c, c.startAll(ctx, l, executable)
}

// create returns a new cluster and its lock.
func create(ctx context.Context, stateDir string, s cluster.Spec) (*Client, *Lock, error) {
	if err := s.Check(); err != nil {
		return nil, nil, err
	}
	if err := checkFolder(stateDir); err != nil {
		return nil, nil, err
	}
	c := newClient(filepath.Join(stateDir, s.Name))
	exists := fmt.Errorf("%w: %s", cluster.ErrExists, s.Name)
	if !host.Missing(filepath.Join(c.dir, cluster.SpecFile)) {
		return nil, nil, exists
	}
	if err := preflight(ctx, stateDir, &s, s.Nodes); err != nil {
		return nil, nil, err
	}
	l, err := c.connectOrLock(ctx)
	switch {
	case err != nil:
		return nil, nil, err
	case l == nil:
		return nil, nil, exists
	}
	if err = exists; host.Missing(filepath.Join(c.dir, cluster.SpecFile)) {
		_, err = endProcesses(ctx, c.dir, &s, func(string) time.Duration { return 0 }) // of an earlier cluster whose folder was removed
	}
	if err == nil {
		err = os.MkdirAll(c.dir, 0o700)
	}
	if err == nil {
		err = markTemporary(c.dir, s.Temporary)
	}
	if err == nil {
		err = cluster.WriteSpec(c.dir, s)
	}
	if err != nil {
		l.Release()
		return nil, nil, err
	}
	return c, l, nil
}

func newClient(dir string) *Client {
	c := &Client{name: filepath.Base(dir), dir: dir}
	c.http = &http.Client{Transport: &http.Transport{
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return c.dial(ctx) },
		DisableKeepAlives: true,
	}}
	return c
}

func (c *Client) Name() string { return c.name }

// Directory returns the folder with all files of the cluster.
func (c *Client) Directory() string { return c.dir }

func (c *Client) Spec() (cluster.Spec, error) { return cluster.ReadSpec(c.dir) }

// Status returns the state of all nodes.
func (c *Client) Status(ctx context.Context) (cluster.Status, error) { return c.status(ctx, "") }

// StatusWithSpans is [Client.Status] with the spans of the faults, which may be large.
func (c *Client) StatusWithSpans(ctx context.Context) (cluster.Status, error) {
	return c.status(ctx, "?spans=true")
}

func (c *Client) status(ctx context.Context, query string) (cluster.Status, error) {
	if c.attached != nil && len(c.targets) == 0 && !c.passive && !c.hasClients() { // a question alone starts no supervisor
		s, err := c.Passive().status(ctx, query)
		if errors.Is(err, cluster.ErrDown) {
			return c.unrecorded(), nil
		}
		return s, err
	}
	var s cluster.Status
	err := c.call(ctx, http.MethodGet, "/v1/status"+query, nil, &s)
	return s, err
}

// hasClients reports whether the cluster has measuring clients, which need a supervisor.
func (c *Client) hasClients() bool {
	s, err := c.Spec()
	return err == nil && len(s.Role(cluster.Measuring)) > 0
}

// Up starts the supervisor if none runs, and every node that does not run. It returns before they serve. If the cluster is going down, Up first waits
// until it is down. executable is the program for the supervisor and the nodes. Up copies it if it differs from the cluster's copy.
func (c *Client) Up(ctx context.Context, executable string) error {
	spec, err := c.Spec()
	if err == nil {
		err = preflight(ctx, filepath.Dir(c.dir), &spec, stoppedNodes(c.dir, &spec))
	}
	if err != nil {
		return err
	}
	for {
		l, err := c.connectOrLock(ctx)
		if err != nil {
			return err
		}
		if l != nil {
			return c.startAll(ctx, l, executable)
		}
		if c.supervisorIsOlder() {
			if err := c.replaceSupervisor(ctx); err != nil {
				return err
			}
			continue
		}
		if err := c.Passive().call(ctx, http.MethodPost, "/v1/up", nil, nil); !isTransient(err) {
			return err
		}
		host.Wait(ctx, 10*time.Millisecond)
	}
}

// startAll starts the supervisor, which then starts all nodes. The caller has the cluster's lock.
func (c *Client) startAll(ctx context.Context, l *Lock, executable string) error {
	if _, err := c.Spec(); err != nil { // the cluster was removed before we had the lock
		l.Release()
		return err
	}
	if err := installProgram(c.dir, executable); err != nil {
		l.Release()
		return err
	}
	return c.startSupervisor(context.WithoutCancel(ctx), l, ToStart)
}

// Do carries out an order on one node. It returns when the signal is sent or the process is started. [Client.Await] waits for the effect.
func (c *Client) Do(ctx context.Context, node string, o cluster.Order) error {
	return c.call(ctx, http.MethodPost, "/v1/nodes/"+url.PathEscape(node)+"/"+url.PathEscape(string(o.Verb)), o, nil)
}

// Await waits until a node satisfies the condition and returns it.
func (c *Client) Await(ctx context.Context, node string, holds func(cluster.NodeStatus) bool) (cluster.NodeStatus, error) {
	for s, err := range c.follow(ctx) {
		if err != nil {
			return cluster.NodeStatus{}, err
		}
		n, ok := s.Node(node)
		if !ok {
			return cluster.NodeStatus{}, fmt.Errorf("cluster %s has no node %q", c.name, node)
		}
		if holds(n) {
			return n, nil
		}
	}
	return cluster.NodeStatus{}, cmp.Or(ctx.Err(), errSupervisorEnded)
}

// AddMember adds a broker, a controller or a schema registry to the cluster, starts it and returns its name.
func (c *Client) AddMember(ctx context.Context, role cluster.Role, by string) (string, error) {
	spec, err := c.Spec()
	if err == nil {
		err = preflight(ctx, filepath.Dir(c.dir), &spec, []cluster.Node{{Role: role}})
	}
	if err != nil {
		return "", err
	}
	if role == cluster.Broker {
		role = "" // the default of the API
	}
	var n cluster.NodeStatus
	err = c.call(ctx, http.MethodPost, "/v1/nodes", cluster.Request{By: by, Role: role}, &n)
	return n.Name, err
}

// AddClient adds a measuring client, starts it and returns its name with a number, such as reader-1.
func (c *Client) AddClient(ctx context.Context, name string, settings map[string]string, by string) (string, error) {
	var n cluster.NodeStatus
	a := cluster.Request{By: by, Client: settings, Name: name}
	if settings[cluster.RunSetting] != "" {
		a.Environment = os.Environ()
	}
	err := c.call(ctx, http.MethodPost, "/v1/nodes", a, &n)
	return n.Name, err
}

// RemoveClient removes a measuring client or a proxy, and its folder. It must not run.
func (c *Client) RemoveClient(ctx context.Context, node, by string) error {
	return c.call(ctx, http.MethodDelete, "/v1/nodes/"+url.PathEscape(node), cluster.Request{By: by}, nil)
}

// SetRate changes the records a second of a test client. 0 removes the limit of a consumer.
func (c *Client) SetRate(ctx context.Context, node string, rate int, by string) error {
	return c.call(ctx, http.MethodPut, "/v1/nodes/"+url.PathEscape(node)+"/rate", cluster.Request{By: by, Rate: rate}, nil)
}

// Record adds an event to the timeline.
func (c *Client) Record(ctx context.Context, e admin.Event) error {
	return c.call(ctx, http.MethodPost, "/v1/events", e, nil)
}

// KeepRecording lets the supervisor of an attached cluster record until [Client.Down]. Otherwise it ends an hour after the last request. A local cluster
// is recorded as long as it runs.
func (c *Client) KeepRecording(ctx context.Context) error {
	return c.call(ctx, http.MethodPost, "/v1/recording", nil, nil)
}

func (c *Client) downError() error { return fmt.Errorf("%w: %s", cluster.ErrDown, c.name) }

// Watch sends the cluster's status at every change and every second. A slow reader gets only the newest one. If the supervisor dies, Watch starts
// another. While none answers, Watch sends the last status with its Problem set. The channel is closed when ctx ends.
func (c *Client) Watch(ctx context.Context) <-chan cluster.Status {
	statuses := make(chan cluster.Status, 1)
	send := func(s cluster.Status) {
		select {
		case <-statuses: // discard the older one; only this goroutine sends, so there is room now
		default:
		}
		statuses <- s
	}
	background.Go(func() {
		defer close(statuses)
		var last cluster.Status
		for ctx.Err() == nil {
			for s, err := range c.follow(ctx) {
				if err != nil {
					last.Problem = err.Error()
					if errors.Is(err, cluster.ErrDown) {
						last = c.Idle()
					}
					send(last)
					break
				}
				last = s
				send(s)
			}
			host.Wait(ctx, c.watchPause())
		}
	})
	return statuses
}

// watchPause returns the time until the next attempt. A passive client may wait for days, so it wakes up together with the observer.
func (c *Client) watchPause() time.Duration {
	if c.passive {
		return sleep.UntilMultiple(time.Second)
	}
	return 500 * time.Millisecond
}

// Idle returns the status of the cluster as if it were down. It only reads the spec.
func (c *Client) Idle() cluster.Status {
	spec, err := c.Spec()
	if len(c.targets) > 0 { // the spec may not exist yet, or have older ones
		spec.Attached, spec.Nodes, err = c.attached, append(spec.Role(cluster.Measuring), c.targets...), nil
	}
	if err != nil {
		return cluster.Status{Name: c.name, Directory: c.dir, Problem: err.Error(), At: time.Now()}
	}
	s := cluster.Describe(&spec, c.dir, nil)
	s.Problem, s.At = c.downError().Error(), time.Now()
	return s
}

func (c *Client) follow(ctx context.Context) iter.Seq2[cluster.Status, error] {
	return stream[cluster.Status](ctx, c, "/v1/status?follow=1")
}

// Events yields the timeline, starting with event number from. The first event has number 0; negative numbers count from the end. With follow it then
// waits for new events, until ctx ends or the cluster goes down. Without follow, the cluster may be down.
func (c *Client) Events(ctx context.Context, from int, follow bool) iter.Seq2[admin.Event, error] {
	if !follow {
		return cluster.ReadTimeline(c.timelinePath(), from)
	}
	return stream[admin.Event](ctx, c, "/v1/events?follow=1&from="+strconv.Itoa(from))
}

func (c *Client) timelinePath() string { return filepath.Join(c.dir, cluster.TimelineFile) }

// Log yields the last lines of a node's log, or all if lines is negative. With follow it then waits for new lines, until ctx ends. It reads the file
// itself, so the node and the supervisor may be down.
func (c *Client) Log(ctx context.Context, node string, lines int, follow bool) iter.Seq2[string, error] {
	path := filepath.Join(host.NodeFolder(c.dir, node), host.LogFile)
	if node == cluster.SupervisorName {
		path = filepath.Join(c.dir, cluster.SupervisorLog)
	}
	i := slices.IndexFunc(c.targets, func(n cluster.Node) bool { return n.Name == node })
	if i < 0 {
		return host.Tail(ctx, path, lines, follow)
	}
	return cluster.ReadLog(ctx, c.targets[i], path, lines, follow)
}

// call sends a request with the body in, and decodes the response into out.
func (c *Client) call(ctx context.Context, method, path string, in, out any) error {
	resp, err := c.request(ctx, method, path, in)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if out == nil {
		_, err = io.Copy(io.Discard, resp.Body)
		return explainHangUp(err)
	}
	return explainHangUp(json.NewDecoder(resp.Body).Decode(out))
}

var errSupervisorEnded = errors.New("the supervisor ended before it was done: kdrill ps starts another, and shows the state of each node")

// explainHangUp replaces the errors of a connection that the supervisor has closed by dying.
func explainHangUp(err error) error {
	for _, hangUp := range []error{io.EOF, io.ErrUnexpectedEOF, syscall.ECONNRESET, syscall.EPIPE} {
		if errors.Is(err, hangUp) {
			return errSupervisorEnded
		}
	}
	return err
}

// request sends one request. If the supervisor dies before it responds to a GET, request repeats it, which starts another supervisor.
func (c *Client) request(ctx context.Context, method, path string, in any) (*http.Response, error) {
	if method != http.MethodGet {
		if err := checkNotHalted(c.dir); err != nil { // it would carry out the request later, after we have reported a failure
			return nil, err
		}
		if err := c.tooNew(); err != nil {
			return nil, err
		}
	}
	resp, err := c.send(ctx, method, path, in)
	if method == http.MethodGet && errors.Is(err, errSupervisorEnded) {
		resp, err = c.send(ctx, method, path, in)
	}
	if err != nil {
		return nil, err
	}
	if resp.StatusCode >= 400 {
		defer resp.Body.Close()
		var problem cluster.Problem
		if err := json.NewDecoder(resp.Body).Decode(&problem); err != nil {
			return nil, fmt.Errorf("supervisor of %s: %s", c.name, strings.ToLower(resp.Status))
		}
		if resp.StatusCode == http.StatusServiceUnavailable {
			return nil, fmt.Errorf("%w: %s", cluster.ErrClosing, c.name)
		}
		return nil, errors.New(problem.Error)
	}
	return resp, nil
}

func (c *Client) send(ctx context.Context, method, path string, in any) (*http.Response, error) {
	// a quick answer, since an open console asks every second
	if c.passive && host.Missing(cluster.SocketPath(c.dir)) && !c.hasProcesses() {
		return nil, c.downError()
	}
	body, err := json.Marshal(in)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://supervisor"+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	resp, err := c.http.Do(req)
	if halted, ok := errors.AsType[haltedError](err); ok {
		return nil, halted
	}
	if urlError, ok := errors.AsType[*url.Error](err); ok {
		return nil, explainHangUp(urlError.Err) // the URL means nothing to a user
	}
	return resp, err
}

// isTransient reports whether a request failed because no supervisor listens, or because it was ending or died. The caller should look at the cluster
// again.
func isTransient(err error) bool {
	return slices.ContainsFunc([]error{
		cluster.ErrClosing, errUnsupervised, cluster.ErrDown, fs.ErrNotExist, syscall.ECONNREFUSED, errSupervisorEnded,
	}, func(is error) bool { return errors.Is(err, is) })
}

// stream yields the JSON lines of a response, until the supervisor or ctx ends.
func stream[T any](ctx context.Context, c *Client, path string) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		resp, err := c.request(ctx, http.MethodGet, path, nil)
		if err != nil {
			yield(none, err)
			return
		}
		defer resp.Body.Close()
		for decoder := json.NewDecoder(resp.Body); ; {
			var value T
			if err := decoder.Decode(&value); err != nil {
				if ctx.Err() == nil && !errors.Is(explainHangUp(err), errSupervisorEnded) {
					yield(none, err)
				}
				return
			}
			if !yield(value, nil) {
				return
			}
		}
	}
}

// Heal undoes all faults of the named nodes, or of all nodes if none is named. It repairs links, resumes paused nodes and starts stopped ones. It
// returns before they serve.
func (c *Client) Heal(ctx context.Context, r cluster.Request) error {
	return c.call(ctx, http.MethodPost, "/v1/heal", r, nil)
}
