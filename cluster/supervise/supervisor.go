package supervise

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/engine"
	"kdrill/cluster/host"
	"kdrill/internal/atomicfile"
	"kdrill/internal/background"
)

type Config struct {
	StateDir string // holds the folders of all clusters
	Name     string
	Log      *slog.Logger
	// Permit returns an error if a fault of a node on another host is not permitted in the current state of the cluster. No other fault begins meanwhile.
	Permit func(context.Context, cluster.Status, cluster.Order) error
	// Tracked is true if a tracker calls [Supervisor.ShowFaults]. A status then includes the faults from before the request.
	Tracked bool
}

// Supervisor owns the processes of one cluster. All fields except the channels and the view belong to the goroutine of Run. Other goroutines send it
// functions to call.
type Supervisor struct {
	name, dir, stateDir string
	log                 *slog.Logger
	host                host.Host
	serves              func(context.Context, cluster.Node) error // returns nil once a node serves its clients
	spec                cluster.Spec
	members             []*member // in the order of the spec
	held                *host.Ports
	permit              func(context.Context, cluster.Status, cluster.Order) error
	deciding            chan struct{} // a semaphore for one fault, see permitted
	timeline            *timeline
	self                host.Process
	socket              string
	written             []byte          // the content of run.json
	requests            requests        // to the API
	closing             *closing        // not nil while the cluster goes down
	purging             bool            // the files will be deleted, so nodes need no clean shutdown
	links               []cluster.Link  // only links with faults
	session             int64           // see Observes
	faults              []failure.Fault // see ShowFaults
	spans               json.RawMessage
	faultsAt            time.Time
	interrupted         bool
	tracking            tracking // of the faults
	down                bool     // everything is down: Run ends

	calls   chan func()
	ended   chan struct{} // closed when Run stops taking calls
	serving chan struct{} // closed when the API serves
	view    view

	childChanged <-chan os.Signal // see [host.WatchChildren]

	stoppedWriters map[string]time.Time // see [cluster.Status]
}

// New returns a supervisor for a cluster that exists in the state directory.
func New(c Config) *Supervisor {
	dir := filepath.Join(c.StateDir, c.Name)
	held := host.NewPorts()
	return &Supervisor{
		name: c.Name, dir: dir, stateDir: c.StateDir, log: c.Log,
		host: host.NewMachine(dir, held), held: held,
		serves: func(ctx context.Context, n cluster.Node) error { return engine.Serves(ctx, dir, n) },
		permit: c.Permit, deciding: make(chan struct{}, 1),
		calls: make(chan func()), ended: make(chan struct{}), serving: make(chan struct{}),
		view: view{changed: make(chan struct{})}, requests: requests{last: time.Now()}, tracking: tracking{expected: c.Tracked},
	}
}

// Run adopts the running nodes and serves the API. It returns when the cluster is down or when ctx ends. In the second case the nodes keep running, and the
// next supervisor adopts them.
func (s *Supervisor) Run(ctx context.Context) error {
	lock, purpose, err := control.InheritLock(s.dir)
	if err != nil {
		return err
	}
	defer func() {
		if s.down {
			lock.Release()
		}
		lock.Close()
	}()
	running, err := cluster.FindProcesses(s.dir)
	if err != nil {
		return err
	}
	before, err := s.load()
	if err != nil {
		return err
	}
	defer s.timeline.close()
	defer s.held.Close()
	listener, err := cluster.ListenSocket(s.dir)
	if err != nil {
		return fmt.Errorf("supervisor socket: %w", err)
	}
	s.socket = listener.Addr().String()
	if s.self, err = host.Identify(os.Getpid()); err != nil {
		return err
	}
	s.log.Info("supervisor serves", "cluster", s.name, "pid", s.self.PID, "socket", s.socket)

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	s.interrupted = before.Nodes != nil
	if purpose == control.ToStart && s.hasEndedAtOnce(before, running) {
		before = s.recordReboot(before)
	}
	s.links = before.Links
	s.adopt(before, running)
	if purpose == control.ToAdopt && s.spec.Attached == nil {
		s.down = !slices.ContainsFunc(s.members, func(m *member) bool { return m.Wanted || !m.Process.IsZero() }) // the cluster was taken down before this start
	}
	s.visit(ctx)
	if purpose == control.ToStart {
		_ = s.up() // fails only while the cluster goes down
	}
	s.changed()
	api := s.serve(ctx, listener)
	close(s.serving)
	s.childChanged = host.WatchChildren(ctx)
	s.loop(ctx)
	cluster.RemoveSocket(s.dir, s.socket)
	if s.down {
		os.Remove(filepath.Join(s.dir, cluster.NotesFile))
	}
	stop()
	api()
	s.log.Info("supervisor ends", "cluster", s.name, "down", s.down)
	return nil
}

// load reads the spec and the notes of the last supervisor. It chooses the ports that the spec leaves open.
func (s *Supervisor) load() (before cluster.Notes, err error) {
	if s.spec, err = cluster.ReadSpec(s.dir); err != nil {
		return cluster.Notes{}, err
	}
	if before, err = cluster.ReadNotes(s.dir); err != nil {
		s.log.Warn("cannot read the notes of the last supervisor", "err", err)
	}
	if before.API > cluster.APIVersion {
		return cluster.Notes{}, cluster.TooNew(s.name, s.dir)
	}
	if err := s.fillPorts(); err != nil {
		return cluster.Notes{}, err
	}
	for _, n := range s.spec.Nodes {
		s.members = append(s.members, &member{Node: n, Life: cluster.Life{State: cluster.Stopped, Since: time.Now()}})
	}
	if s.timeline, err = openTimeline(filepath.Join(s.dir, cluster.TimelineFile)); err != nil {
		return cluster.Notes{}, err
	}
	s.awaitEarlierFaults()
	return before, nil
}

// fillPorts chooses the ports that the spec leaves open, and writes them to the spec.
func (s *Supervisor) fillPorts() error {
	next := s.spec.Clone()
	if err := cluster.ChoosePorts(&next, cluster.PortsOfOthers(s.stateDir, s.name), s.held.Claim, s.held.GiveUp); err != nil {
		return err
	}
	s.chooseMetricsPorts(&next)
	for i := range next.Nodes {
		for _, port := range next.Nodes[i].Ports() {
			_ = s.held.Name(*port) // a conflict is reported when the node starts
		}
		if next.Listen != "" && next.Nodes[i].Role == cluster.Broker {
			_ = s.held.Name(next.Nodes[i].OutsidePort())
		}
	}
	s.spec = next
	return cluster.WriteSpec(s.dir, next)
}

// chooseMetricsPorts chooses a port for the metrics of each broker, if its engine exports them. A broker has no metrics if the port is in use.
func (s *Supervisor) chooseMetricsPorts(spec *cluster.Spec) {
	for i := range spec.Nodes {
		if n := &spec.Nodes[i]; n.Metrics == 0 {
			n.Metrics = s.metricsPort(*n, spec.NodeEngine(*n))
		}
	}
}

// metricsPort returns the port for the metrics of a node with an engine, 0 if it has none.
func (s *Supervisor) metricsPort(n cluster.Node, engine string) int {
	if n.Role != cluster.Broker {
		return 0
	}
	if d, err := cluster.Engines(s.stateDir).Get(engine); err != nil || d.Exporter == "" {
		return 0
	}
	if n.Metrics == 0 {
		n.Metrics, _ = s.held.Claim(n.Port - cluster.BrokerPort + cluster.MetricsPort)
	}
	return n.Metrics
}

// loop runs in the goroutine that owns the nodes.
func (s *Supervisor) loop(ctx context.Context) {
	defer close(s.ended)
	poll := time.NewTimer(s.untilPoll())
	defer poll.Stop()
	for !s.down {
		select {
		case <-ctx.Done():
			return
		case call := <-s.calls:
			call()
		case <-s.childChanged:
			s.poll()
		case <-poll.C:
			if !s.isResting() {
				s.poll()
			}
			poll.Reset(s.untilPoll())
			if s.unreachable() {
				return
			}
			s.down = s.down || s.isIdle()
		}
	}
}

// unreachable reports whether the supervisor's socket was removed. The supervisor then ends, and the next command starts another. If the whole folder was
// removed, the cluster goes down instead.
func (s *Supervisor) unreachable() bool {
	if s.socket == "" || !host.Missing(s.socket) && !host.Missing(filepath.Join(s.dir, cluster.SocketFile)) {
		return false
	}
	if host.Missing(filepath.Join(s.dir, cluster.SpecFile)) {
		if s.closing == nil {
			s.log.Warn("the cluster's folder was removed")
			s.goDown(make(chan error, 1))
		}
		return false
	}
	s.log.Warn("the supervisor's socket was removed", "socket", s.socket)
	return true
}

// post lets the owner of the nodes call f, and does not wait for the result.
func (s *Supervisor) post(f func()) {
	select {
	case s.calls <- f:
	case <-s.ended:
	}
}

var errEnded = errors.New("the supervisor ends")

// ask lets the owner of the nodes call f, and returns the result.
func (s *Supervisor) ask(ctx context.Context, f func() error) error {
	result := make(chan error, 1)
	select {
	case s.calls <- func() { result <- f() }:
	case <-s.ended:
		return errEnded
	case <-ctx.Done():
		return ctx.Err()
	}
	return <-result
}

// Serving returns a channel that is closed once the API serves.
func (s *Supervisor) Serving() <-chan struct{} { return s.serving }

func (s *Supervisor) Status() cluster.Status {
	status, _ := s.view.get()
	return status
}

// Observes sets the ZooKeeper session with which this process observes the cluster, for [cluster.Status].
func (s *Supervisor) Observes(session int64) {
	s.post(func() {
		s.session = session
		s.changed()
	})
}

// Record adds an event to the timeline and assigns it to an open fault. An event without a time gets the current one.
func (s *Supervisor) Record(e admin.Event) {
	s.post(func() {
		s.write(e)
		if e.Kind() == admin.KindTopicDeleted {
			s.endPausesOf(e.Subject)
		}
	})
}

// record adds an event of this supervisor, which every later status must include in its faults.
func (s *Supervisor) record(e admin.Event) {
	s.write(e)
	s.tracking.recorded.Store(int64(s.timeline.length))
}

func (s *Supervisor) write(e admin.Event) {
	if e.At.IsZero() {
		e.At = time.Now()
	}
	if e.Kind() == admin.KindFault {
		e = e.WithSetup(new(s.Status()).SetupOf(e.Subject))
	}
	if err := s.timeline.append(e); err != nil {
		s.log.Error("cannot write an event to the timeline", "kind", e.Kind(), "subject", e.Subject, "err", err)
	}
}

// Events yields the timeline, starting with event number from, and then every new event until ctx or the supervisor ends. Negative numbers count from the
// end.
func (s *Supervisor) Events(ctx context.Context, from int) iter.Seq2[admin.Event, error] {
	return s.timeline.follow(ctx, s.ended, from)
}

// NextEvent returns a channel that is closed when the timeline gets another event.
func (s *Supervisor) NextEvent() <-chan struct{} { return s.timeline.more() }

// Log yields the last lines of a node's log as [control.Client.Log] does.
func (s *Supervisor) Log(ctx context.Context, node string, lines int, follow bool) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		var n cluster.Node
		if err := s.ask(ctx, func() (err error) {
			n, err = s.spec.Node(node)
			return err
		}); err != nil {
			yield("", err)
			return
		}
		cluster.ReadLog(ctx, n, filepath.Join(host.NodeFolder(s.dir, node), host.LogFile), lines, follow)(yield)
	}
}

// changed writes run.json for the next supervisor, and then publishes the state of the nodes.
func (s *Supervisor) changed() {
	defer func() { s.view.set(s.status()) }()
	r := cluster.Notes{API: cluster.APIVersion, Build: cluster.ThisBuild(), Nodes: map[string]cluster.Life{}, Links: s.links}
	r.StoppedWriters = s.stoppedWriters
	for _, m := range s.members {
		r.Nodes[m.Name] = m.Life
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err == nil && !bytes.Equal(data, s.written) {
		err = atomicfile.Write(filepath.Join(s.dir, cluster.NotesFile), append(data, '\n'), 0o644, false)
	}
	if err != nil {
		s.log.Error("cannot write run.json for the next supervisor", "err", err)
		return
	}
	s.written = data
}

func (s *Supervisor) status() cluster.Status {
	lives := map[string]cluster.Life{}
	for _, m := range s.members {
		lives[m.Name] = m.Life
	}
	status := cluster.Describe(&s.spec, s.dir, lives)
	status.PID, status.Socket, status.API, status.At = s.self.PID, s.socket, cluster.APIVersion, time.Now()
	status.ZooKeeperSession, status.LatestFaults, status.Links = s.session, s.faults, s.links
	status.Spans, status.FaultsAt = s.spans, s.faultsAt
	status.StoppedWriters = s.stoppedWriters
	if slices.ContainsFunc(s.local(), (*member).hasFailed) {
		status.FullDisk = host.FullDisk(s.dir)
	}
	for i := range status.Nodes {
		n := &status.Nodes[i]
		m := s.member(n.Name)
		n.RSS, n.CPU, n.Returns, n.Removed = m.vital.RSS, m.vital.CPU, m.returns, m.removed // currentStatus measures local nodes
		if m.State == cluster.Waiting {
			n.Reason = s.waitsFor()
		}
		if m.State == cluster.Waiting && m.isHeld && n.Reason == "" {
			n.Reason = "waiting for the brokers that have all records"
		}
		n.AwaitsSession = (m.State == cluster.Waiting || m.State == cluster.Starting) && status.At.Before(m.barred)
		if n.Reason == "" && n.AwaitsSession {
			n.Reason = "waiting for the end of its last session"
		}
	}
	return status
}

// serve starts to serve the API. The returned function stops it.
func (s *Supervisor) serve(ctx context.Context, l net.Listener) (stop func()) {
	server := s.server(ctx)
	served := make(chan struct{})
	background.Go(func() {
		defer close(served)
		if err := server.Serve(host.OwnOnly{Listener: l}); err != nil && !errors.Is(err, errServerClosed) {
			s.log.Error("API ended", "err", err)
		}
	})
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		_ = server.Shutdown(ctx) // fails if a client does not read its response in time
		<-served
	}
}

// MarkSupervisor makes sure that this process has the mark of a cluster's supervisor in its environment. A supervisor that the user started lacks the mark.
// It then executes itself again, in the same process, with the mark.
func MarkSupervisor(stateDir, name string) error {
	variable, value, _ := strings.Cut(host.Mark(filepath.Join(stateDir, name), cluster.SupervisorName), "=")
	if os.Getenv(variable) == value {
		return nil
	}
	self, err := os.Executable()
	if err == nil {
		err = os.Setenv(variable, value)
	}
	if err != nil {
		return err
	}
	return syscall.Exec(self, os.Args, os.Environ())
}

// idleTime is how long the supervisor of an attached cluster runs without requests. The next one continues its record.
const idleTime = time.Hour

// keepRecording decides whether the supervisor of an attached cluster runs without requests.
func (s *Supervisor) keepRecording(keep bool) error {
	next := s.spec.Clone()
	next.Recorded = keep && next.Attached != nil
	if err := cluster.WriteSpec(s.dir, next); err != nil {
		return err
	}
	s.spec = next
	return nil
}

// isIdle reports whether the supervisor of an attached cluster has had no requests for a long time, and runs neither clients nor proxies. If the user asked
// for a recording, it is never idle.
func (s *Supervisor) isIdle() bool {
	return s.spec.Attached != nil && !s.spec.Recorded && s.requests.quietFor() > idleTime && len(s.running(cluster.Measuring))+len(s.running(cluster.Proxying)) == 0
}
