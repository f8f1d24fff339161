package supervise

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/engine"
	"kdrill/cluster/host"
	"kdrill/cluster/host/relay"
	"kdrill/internal/background"
	"kdrill/internal/disk"
	"kdrill/internal/majority"
	"kdrill/internal/secret"
)

// member is a node of the cluster with the supervisor's state for it.
type member struct {
	cluster.Node
	cluster.Life
	killedAt     time.Time    // when its process got SIGKILL for an order, until its end is handled
	child        bool         // its process is a child of this supervisor; otherwise it was adopted
	seenHalted   bool         // its process has been seen halted since the pause began
	pending      cluster.Verb // the order that is ending its process, or empty
	number       int          // counts its processes, so that late messages about an earlier one are ignored
	cancel       context.CancelFunc
	stopStarving func()    // nil if the node is not starved
	barred       time.Time // until then, the cluster may refuse its registration because the session of its last process is open
	emptied      bool      // its data was deleted after its last process
	isHeld       bool      // it waits for its turn: see holdBrokers
	downSince    time.Time // of a held broker, when its last process ended
	// environment is the user's environment for a client that runs the user's program. If it is nil, the node inherits from the supervisor. A new
	// supervisor does not know it.
	environment []string
	// isExitRecorded is true if the last supervisor has written the end of the process to the timeline, but not to run.json.
	// On a full disk, a file can still fill its last block.
	isExitRecorded bool

	// For a node on another host:
	vital   host.Vital
	returns string // see [cluster.NodeStatus]
	removed bool   // its container no longer exists
	busy    bool   // an order is being carried out
	due     bool   // its process has ended for a restart, and the next one has not started yet
}

func (m *member) enter(state cluster.State) {
	m.State, m.Since = state, time.Now()
}

func (m *member) hasFailed() bool { return m.State == cluster.Exited || m.State == cluster.BackOff }

func (s *Supervisor) member(name string) *member {
	i := slices.IndexFunc(s.members, func(m *member) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return s.members[i]
}

// local returns the nodes whose processes this supervisor starts.
func (s *Supervisor) local() []*member {
	return slices.DeleteFunc(slices.Clone(s.members), func(m *member) bool { return m.IsRemote() })
}

// targets returns the nodes on other hosts.
func (s *Supervisor) targets() []*member {
	return slices.DeleteFunc(slices.Clone(s.members), func(m *member) bool { return !m.IsRemote() })
}

// start starts the process of a node. Apache's broker with ZooKeeper exits with KeeperErrorCode = NodeExists if its last session is still open, so its start
// must wait. All others wait themselves.
func (s *Supervisor) start(m *member) {
	m.Wanted, m.Reason, m.pending, m.isHeld = true, "", "", false
	left := s.sessionLeft(m)
	m.barred = time.Now().Add(left)
	if left > 0 && s.spec.Metadata() == cluster.ZooKeeper && cluster.IsApache(s.spec.NodeEngine(m.Node)) {
		m.enter(cluster.Waiting)
		s.changed()
		time.AfterFunc(left, func() { s.post(s.advance) })
		return
	}
	p, wait, err := s.launch(m)
	if err != nil {
		s.log.Error("node does not start", "node", m.Name, "err", err)
		m.Wanted, m.Reason = false, err.Error()
		m.enter(cluster.Exited)
		s.record(admin.Event{Subject: m.Name, By: cluster.Itself, Detail: admin.Exited{How: "not started", Why: err.Error()}})
		s.noteFailedStart(m)
		s.changed()
		return
	}
	m.Process, m.Started, m.Exit, m.child, m.Served = p, time.Now(), nil, true, false
	m.API = cluster.APIVersion
	m.Build = cluster.ThisBuild()
	m.Life.Engine, m.Digest = s.spec.NodeEngine(m.Node), s.spec.Digest(m.Node)
	m.Starts++
	m.number++
	m.enter(cluster.Starting)
	s.changed() // first of all, so that a new supervisor would find the process in run.json
	s.log.Info("node started", "node", m.Name, "pid", p.PID)
	started := admin.Noted{Kind: admin.KindStarted, New: fmt.Sprint(p.PID)}
	if m.emptied {
		started.Note = "with an empty disk"
		m.emptied = false
	}
	s.record(admin.Event{At: m.Started, Subject: m.Name, Detail: started})
	s.reapplyFaults(m)
	if left > 0 {
		time.AfterFunc(left, func() { s.post(s.changed) })
	}
	number := m.number
	background.Go(func() {
		exit := wait()
		s.post(func() { s.exited(m, number, exit) })
	})
	s.probe(m)
}

// sessionLeft returns how long the cluster may still keep the session of a broker's last process.
func (s *Supervisor) sessionLeft(m *member) time.Duration {
	if m.Role != cluster.Broker || m.Exit == nil {
		return 0
	}
	exited := m.Exit.Known && m.Exit.Signal == 0
	closed := exited && m.Exit.Orderly()
	if exited && !m.Served || closed && !s.keepsClosed() {
		return 0
	}
	from := m.Ended
	for _, c := range s.members { // a newly elected leader of the quorum restarts the timeout of every open session
		if (c.Role == s.spec.QuorumRole() || c.Voter) && c.Since.After(from) {
			if closed {
				return 0
			}
			from = c.Since
		}
	}
	return max(0, time.Until(from.Add(s.spec.LongestSession(m.Node))))
}

// keepsClosed reports whether sessions last until their timeout even after a controlled shutdown, as with Apache's controllers since Kafka 4.0.
func (s *Supervisor) keepsClosed() bool {
	return slices.ContainsFunc(s.spec.Voters(), func(n cluster.Node) bool {
		name := s.spec.NodeEngine(n)
		return cluster.IsApache(name) && !strings.HasPrefix(name, "apache-3.")
	})
}

// launch starts the process of a node with the plan of its engine.
func (s *Supervisor) launch(m *member) (host.Process, func() host.Exit, error) {
	p, err := s.plan(m.Node)
	if err != nil {
		return host.Process{}, nil, err
	}
	p.Node, p.Ports, p.Inherited = m.Name, m.Listens(), m.environment
	if p.Inherited == nil {
		p.Inherited = engine.Environment(p, m.Node, os.Environ())
	}
	if s.spec.Attached == nil {
		p.Inherited = cluster.WithoutRegistry(p.Inherited)
	}
	if s.spec.Temporary && m.Role.Member() {
		p.Env = append(p.Env, disk.NoSync+"=1")
	}
	return s.host.Start(p)
}

func (s *Supervisor) plan(n cluster.Node) (host.Plan, error) {
	e, err := engine.Open(s.stateDir, s.dir, s.spec.NodeEngine(n))
	if err != nil {
		return host.Plan{}, err
	}
	p := e.Plan(&s.spec, n, host.NodeFolder(s.dir, n.Name))
	if n.Role == cluster.Relaying {
		var text []byte
		text, err = json.Marshal(relay.Plan{Gates: s.spec.Gates(), Links: s.links})
		p.Files[engine.RelayPlan] = string(text)
	}
	return p, err
}

// probe tests in the background whether the node serves, until it does.
func (s *Supervisor) probe(m *member) {
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	node, number, attached := m.Node, m.number, s.spec.Attached
	pause := probeEvery
	if node.IsRemote() && attached.Route.Tunnels() {
		pause = tunnelProbeEvery
	}
	background.Go(func() {
		defer cancel()
		for s.answers(ctx, node, attached) != nil {
			host.Wait(ctx, pause)
			if ctx.Err() != nil {
				return
			}
		}
		s.post(func() { s.answered(m, number) })
	})
}

const (
	probeEvery       = 20 * time.Millisecond
	tunnelProbeEvery = 250 * time.Millisecond // each probe costs requests to Kubernetes, or a line in the log of an ssh server
)

func (s *Supervisor) answered(m *member, number int) {
	if m.number != number || m.Process.IsZero() {
		return
	}
	m.Served = true
	if m.State != cluster.Starting {
		return
	}
	m.enter(cluster.Serving)
	if m.Role == cluster.Relaying { // links may have changed since its start
		if err := s.setLinks(s.links, nil); err != nil {
			s.log.Error("cannot apply the faults of links", "err", err)
		}
	}
	s.log.Info("node serves", "node", m.Name, "after", time.Since(m.Started).Round(time.Millisecond))
	s.advance()
	s.changed()
}

// exited handles the end of a node's process: it restarts the node or leaves it down.
func (s *Supervisor) exited(m *member, number int, exit host.Exit) {
	if m.number != number || m.Process.IsZero() {
		return
	}
	pending := s.over(m, exit)
	switch {
	case s.closing != nil || pending == cluster.Stop:
		m.Wanted = false
		m.enter(cluster.Stopped)
	case s.hasFinished(m):
		m.Wanted = false
		m.enter(cluster.Exited)
		s.noteStoppedWriter(m)
	case pending == cluster.Restart:
		s.start(m)
	case s.spec.Restart.AppliesTo(exit), cluster.Policy(s.spec.Settings[m.Name][cluster.RestartSetting]).AppliesTo(exit), m.Role.Returns():
		s.backOff(m, m.Ended)
	default:
		m.Wanted = false
		m.enter(cluster.Exited)
	}
	if m.State == cluster.Exited || m.State == cluster.BackOff { // a busy supervisor handles the end much later
		m.Since = cmp.Or(m.killedAt, m.Since)
	}
	m.killedAt = time.Time{}
	if pending == "" && s.closing == nil && !m.Served {
		s.noteFailedStart(m)
	}
	s.advance()
	s.changed()
}

// over records the end of a node's process, and returns the order that ended it, if any.
func (s *Supervisor) over(m *member, exit host.Exit) (pending cluster.Verb) {
	now := time.Now()
	m.cancel()
	m.endStarving()
	pending = m.pending
	if !exit.Known && pending == cluster.Kill {
		exit = host.Exit{Known: true, Signal: int(syscall.SIGKILL)} // sent by this supervisor
	}
	m.Process, m.Exit, m.Ended, m.Reason, m.pending = host.Process{}, &exit, now, "", ""
	if m.isExitRecorded {
		m.isExitRecorded = false
		return pending
	}
	unrequested := pending == "" && s.closing == nil
	if unrequested && exit.Known && exit.Signal != int(syscall.SIGKILL) {
		m.Reason = secret.HideInOutput(s.spec.Settings[m.Name][cluster.RunSetting], s.host.Reason(m.Name))
	}
	if unrequested && s.hasFinished(m) && exit.Orderly() {
		m.Reason = cmp.Or(s.spec.Completion(s.dir, m.Name), "time limit reached")
	}
	if unrequested && m.Full { // it could not write the reason to its log
		m.Reason = "its disk is full: kdrill heal " + m.Name + " makes space and starts it"
	}
	if unrequested && m.Served && m.Role.Member() && !m.Full {
		s.record(admin.Event{At: now, Subject: m.Name, Detail: admin.Faulted{Verb: string(cluster.OwnExit), Text: m.Reason}})
	}
	by := ""
	if unrequested {
		by = cluster.Itself
	}
	s.record(admin.Event{At: now, Subject: m.Name, By: by, Detail: admin.Exited{How: exit.String(), Why: m.Reason}})
	s.log.Info("node ended", "node", m.Name, "exit", exit.String(), "reason", m.Reason)
	return pending
}

// backOff restarts the node after a delay, which grows with its failures.
func (s *Supervisor) backOff(m *member, now time.Time) {
	m.Failures = m.Failures.Add(now)
	m.enter(cluster.BackOff)
	number := m.number
	time.AfterFunc(m.Failures.Delay(), func() {
		s.post(func() {
			if m.number == number && m.State == cluster.BackOff {
				s.start(m)
			}
		})
	})
}

// advance takes the next step after a node has become ready or has ended. On the way up, it starts the brokers once a quorum of ZooKeeper nodes or
// controllers serves. On the way down, it stops the next role.
func (s *Supervisor) advance() {
	if s.closing != nil {
		s.stopNextRole()
		return
	}
	for _, m := range s.members {
		if m.State == cluster.Waiting && !m.isHeld && (m.Role.Carries() || m.Role == s.spec.QuorumRole() || s.waitsFor() == "") {
			s.start(m)
		}
	}
}

// waitsFor returns why brokers and clients cannot start yet, empty if they can.
func (s *Supervisor) waitsFor() string {
	all, serving := 0, 0
	for _, m := range s.members {
		if m.Role.Carries() && m.State != cluster.Serving {
			return "waiting for " + m.Name
		}
		if m.Role != s.spec.QuorumRole() {
			continue
		}
		all++
		if m.State == cluster.Serving {
			serving++
		}
	}
	brokersVote := slices.ContainsFunc(s.members, func(m *member) bool { return m.Voter }) // the quorum may need them
	if brokersVote || majority.Holds(serving, all) {
		return ""
	}
	voters := map[cluster.Role]string{cluster.Coordinator: "ZooKeeper nodes", cluster.Controller: "controllers"}[s.spec.QuorumRole()]
	return fmt.Sprintf("waiting for a quorum: only %d of %d %s serve", serving, all, voters)
}

// poll examines the processes. Only polling shows that an adopted process has ended, or that another program has halted or resumed one.
func (s *Supervisor) poll() {
	var pids []int
	for _, m := range s.local() {
		if !m.Process.IsZero() {
			pids = append(pids, m.Process.PID)
		}
	}
	if len(pids) == 0 {
		return
	}
	vitals := s.host.Look(pids...)
	for _, m := range s.local() {
		if m.Process.IsZero() {
			continue
		}
		if s.spec.Settings[m.Name][cluster.RunSetting] != "" { // all other nodes limit their logs themselves
			if err := host.TrimLog(filepath.Join(host.NodeFolder(s.dir, m.Name), host.LogFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
				s.log.Warn("cannot limit a log", "node", m.Name, "err", err)
			}
		}
		v, ok := vitals[m.Process.PID]
		switch {
		case v.IsUnknown:
		case !ok || v.Identity != m.Process.Identity:
			if !m.child {
				s.exited(m, m.number, host.Exit{})
			}
		case m.stopStarving != nil: // starving halts it again and again
		case v.Halted && (m.State == cluster.Serving || m.State == cluster.Starting):
			s.halted(m)
			m.seenHalted = true
		case v.Halted:
			m.seenHalted = true
		case m.State == cluster.Paused && (m.seenHalted || time.Since(m.Since) > haltTime):
			s.continued(m)
		}
	}
}

// haltTime limits how long it may take until all threads of a process are halted.
const haltTime = 5 * time.Second

// halted records that a node is paused.
func (s *Supervisor) halted(m *member) {
	m.enter(cluster.Paused)
	m.seenHalted = false
	s.record(admin.Event{Subject: m.Name, Detail: admin.Noted{Kind: admin.KindPaused}})
	s.changed()
}

// continued records that a node runs again after a pause.
func (s *Supervisor) continued(m *member) {
	m.enter(cluster.Starting)
	if m.Served {
		m.enter(cluster.Serving)
	}
	s.record(admin.Event{Subject: m.Name, Detail: admin.Noted{Kind: admin.KindResumed}})
	s.changed()
}

// adopt takes over the nodes of the last supervisor, even those that it had started but not yet written to run.json. It kills processes of the cluster that
// belong to no node.
func (s *Supervisor) adopt(before cluster.Notes, running []host.Marked) {
	s.stoppedWriters = before.StoppedWriters
	for _, m := range s.members {
		if l, ok := before.Nodes[m.Name]; ok {
			l.Since = cmp.Or(l.Since, s.timeline.earlierChanges[m.Name].At, m.Since)
			m.Life = l
		}
	}
	for _, m := range s.local() {
		i := slices.IndexFunc(running, func(r host.Marked) bool { return r.Name == m.Name })
		if i >= 0 && running[i].Process != m.Process {
			m.Life = cluster.Life{Process: running[i].Process, Wanted: true, Starts: m.Starts + 1, Started: time.Now(), API: cluster.APIVersion}
			m.Build = cluster.ThisBuild()
		}
		switch {
		case i >= 0:
			s.takeOver(m, s.host.Look(m.Process.PID)[m.Process.PID])
		case !m.Process.IsZero():
			m.number, m.cancel = 1, func() {}
			last := s.timeline.earlierChanges[m.Name]
			m.isExitRecorded = last.Kind() == admin.KindExit && last.At.After(m.Started)
			s.exited(m, m.number, host.Exit{})
		case m.Wanted:
			m.enter(cluster.Waiting)
		case m.State == "":
			m.enter(cluster.Stopped)
		}
	}
	for _, r := range running {
		if r.Process != s.self && !slices.ContainsFunc(s.members, func(m *member) bool { return m.Process == r.Process }) {
			s.log.Warn("killed a process that belongs to no node", "name", r.Name, "pid", r.PID)
			_ = r.Signal(syscall.SIGKILL)
		}
	}
	s.advance()
}

// takeOver adopts the running process of a node.
func (s *Supervisor) takeOver(m *member, v host.Vital) {
	m.child, m.number = false, 1
	m.Digest = cmp.Or(m.Digest, s.spec.Digest(m.Node)) // a process that run.json did not list has none
	if state := adoptedState(m.Life, v); state != m.State {
		m.enter(state)
	}
	s.reapplyFaults(m)
	s.log.Info("node adopted", "node", m.Name, "pid", m.Process.PID, "state", string(m.State))
	if m.State == cluster.Stopping {
		m.pending = cluster.Stop
		s.killAfterGrace(m)
	}
	s.probe(m)
}

// adoptedState returns the state of a node whose process has outlived its supervisor.
func adoptedState(l cluster.Life, v host.Vital) cluster.State {
	switch {
	case l.State == cluster.Stopping:
		return cluster.Stopping
	case v.Halted && l.Share == 0:
		return cluster.Paused
	case l.Served:
		return cluster.Serving
	}
	return cluster.Starting
}
