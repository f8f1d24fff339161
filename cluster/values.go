package cluster

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster/host"
)

// Timing names a profile of timeouts.
type Timing string

// The timing profiles: Brisk makes a rehearsal take seconds, Apache keeps Apache's defaults.
const (
	Brisk  Timing = "brisk"
	Apache Timing = "apache"
)

// shortTiming is what the user calls [Brisk]. Files and JSON keep the name of earlier releases.
const shortTiming = "short"

// ReadTiming returns the profile with a name. It may be invalid.
func ReadTiming(name string) Timing {
	if name == shortTiming {
		return Brisk
	}
	return Timing(name)
}

// UnmarshalText accepts the same names as [ReadTiming].
func (t *Timing) UnmarshalText(name []byte) error {
	*t = ReadTiming(string(name))
	return nil
}

// Name returns what the user calls a profile.
func (t Timing) Name() string {
	if t == Brisk {
		return shortTiming
	}
	return string(t)
}

// Words describes a profile to a reader who does not know its name.
func (t Timing) Words() string {
	switch t {
	case Brisk:
		return "short timeouts"
	case Apache:
		return "Apache's timeouts"
	}
	return "its own timeouts"
}

// Metadata is the mode of a cluster: where it keeps its metadata.
type Metadata string

const (
	ZooKeeper Metadata = "zookeeper"
	KRaft     Metadata = "kraft"
)

type State string

const (
	Waiting  State = "waiting"  // it starts once a quorum of ZooKeeper nodes or controllers serves
	Starting State = "starting" // its process runs but does not serve yet
	Serving  State = "serving"
	Paused   State = "paused"   // SIGSTOP
	Stopping State = "stopping" // SIGTERM sent
	Stopped  State = "stopped"  // exited on request
	Exited   State = "exited"   // exited on its own or was killed, and is not restarted
	BackOff  State = "back-off" // exited, and will be restarted
	Unseen   State = "unseen"   // on another host, which does not report its state
)

// Runs reports whether a node in this state has a process.
func (s State) Runs() bool {
	return s == Starting || s == Serving || s == Paused || s == Stopping
}

// Of returns the state of a node as a clause, such as "broker-2 has exited".
func (s State) Of(node string) string {
	switch s {
	case Waiting:
		return node + " is waiting for a quorum"
	case Exited:
		return node + " has exited"
	case BackOff:
		return node + " is waiting for its restart"
	case Unseen:
		return node + " is in an unknown state"
	}
	return node + " is " + string(s)
}

// NodeStatus is the status of a node, as its supervisor reports it.
type NodeStatus struct {
	Name       string        `json:"name"`              // such as broker-1 or coordinator-2
	Role       Role          `json:"role"`              // broker, coordinator (ZooKeeper), controller, registry, client, proxy or relay
	ID         int           `json:"id"`                // broker.id or myid
	Voter      bool          `json:"voter,omitempty"`   // a broker that is also a KRaft controller
	Rack       string        `json:"rack,omitempty"`    // empty for a broker that kdrill did not start
	Host       string        `json:"host,omitempty"`    // from the targets file or the position; see [Status.HostOf]
	Engine     string        `json:"engine"`            // the program that it runs, such as embedded
	State      State         `json:"state"`             // waiting, starting, serving, paused, stopping, stopped, exited, back-off or unseen
	PID        int           `json:"pid"`               // the id of its process, 0 if it does not run
	Address    string        `json:"address"`           // host:port for clients
	Metrics    string        `json:"metrics,omitempty"` // URL for Prometheus, of Apache's brokers with an exporter
	Restarts   int           `json:"restarts"`          // how often it was restarted
	Since      time.Time     `json:"since"`             // when it entered its state
	Started    time.Time     `json:"started,omitzero"`  // when its process started
	Exit       string        `json:"exit,omitempty"`    // how its last process ended, such as "signal 9" or "status 1"
	Reason     string        `json:"reason,omitempty"`  // last error in its log if it failed
	RSS        int64         `json:"rss"`               // resident memory in bytes, 0 if it does not run
	CPU        time.Duration `json:"cpu"`               // CPU time of its process, in nanoseconds
	Log        string        `json:"log"`               // path of its log
	Session    time.Duration `json:"session,omitempty"` // session timeout of a broker, or of a consumer in its group
	Group      string        `json:"group,omitempty"`   // consumer group of a client that measures
	Demo       bool          `json:"demo,omitempty"`    // a client that is a service of the demo shop, and measures nothing
	Share      int           `json:"share,omitempty"`   // percent of the time that a starved node may run
	Full       bool          `json:"full,omitempty"`    // its disk appears full
	host.Place               // of a node on another host
	Probes     bool          `json:"probes,omitempty"`  // a writer that also tests when the cluster accepts records
	Returns    string        `json:"returns,omitempty"` // setting that restarts it after an exit, such as Restart=on-failure
	Removed    bool          `json:"removed,omitempty"` // its container no longer exists
	Hurt       bool          `json:"hurt,omitempty"`    // its links have a fault
	Older      bool          `json:"older,omitempty"`   // it runs an older release until it is restarted

	PausedFollowers []ReplicationPause `json:"paused_followers,omitempty"`
	// Writes has the topics of a test writer.
	Writes []string `json:"writes,omitempty"`
	// Traffic is the rest of what a test client does.
	Traffic Traffic `json:"traffic,omitzero"`

	// AwaitsSession is true for a broker that starts while the cluster may still count on its last process.
	AwaitsSession bool `json:"awaits_session,omitempty"`
	// HasRollback is true if the node has the change of a roll that has not finished. With IsRollbackDue, healing undoes the change.
	HasRollback   bool `json:"has_rollback,omitempty"`
	IsRollbackDue bool `json:"rollback_due,omitempty"`
}

// Traffic describes the records of a test client.
type Traffic struct {
	Reads  string `json:"reads,omitempty"`  // the topics of a consumer, with commas between them
	Rate   int    `json:"rate,omitempty"`   // records a second, without probes; 0 for a consumer without a limit
	Count  int64  `json:"count,omitempty"`  // records after which it ends, 0 for no limit
	Sample string `json:"sample,omitempty"` // as JSON; empty for test records
	// HasRate is true if its rate can be changed.
	HasRate bool `json:"has_rate,omitempty"`
	// HasWeakAcks is true for a writer with acks=1 or acks=0.
	HasWeakAcks bool `json:"weak_acks,omitempty"`
	// Twins are the topics that are deleted with the clients, with commas between them. Only one client lists them.
	Twins string `json:"twins,omitempty"`
	// KeepsGroup is true if its group stays after it.
	KeepsGroup bool `json:"keeps_group,omitempty"`
	// IsComplete is true if it has ended because it has reached its count.
	IsComplete bool `json:"complete,omitempty"`
}

// Finished reports whether a client has ended by itself, with or without an error. The cluster does without it, and nothing has to start it again.
func (n NodeStatus) Finished() bool {
	return n.Role == Measuring && (n.State == Exited || n.State == BackOff) && strings.HasPrefix(n.Exit, "status ")
}

// IsStruck reports whether a signal has ended or paused the node, so that it could not hand over its work.
func (n NodeStatus) IsStruck() bool {
	return n.State == Paused || (n.State == Exited || n.State == BackOff) && strings.HasPrefix(n.Exit, "signal ")
}

// Failure returns how and why a node ended, or the path of its log.
func (n NodeStatus) Failure() string {
	switch {
	case n.Exit == "":
		return n.Reason
	case n.Reason == "":
		return fmt.Sprintf("it ended with %s, see %s", n.Exit, n.Log)
	}
	return fmt.Sprintf("%s (it ended with %s)", n.Reason, n.Exit)
}

// Status is the status of a cluster, as its supervisor reports it.
type Status struct {
	Name      string   `json:"name"`   // the name of the cluster
	Engine    string   `json:"engine"` // embedded, or the engine of each role
	Mode      Metadata `json:"mode"`   // zookeeper or kraft
	Timing    Timing   `json:"timing"`
	PID       int      `json:"pid"` // of the supervisor
	Directory string   `json:"directory"`
	Socket    string   `json:"socket"` // of the supervisor's API
	API       int      `json:"api"`    // its version
	Restart   Policy   `json:"restart"`
	Bootstrap []string `json:"bootstrap"`                     // the addresses of the brokers
	Outside   []string `json:"outside,omitempty"`             // addresses of the brokers for containers and other machines
	ZooKeeper string   `json:"zookeeper,omitempty"`           // the addresses of its ensemble, separated by commas
	Registry  string   `json:"schema_registry_url,omitempty"` // the URL of the schema registry
	// Attached is set for a cluster that kdrill did not start.
	Attached *Attached `json:"attached,omitempty"`
	// CopyOf is set for a copy of another cluster.
	CopyOf *Origin `json:"copy_of,omitempty"`
	// ZooKeeperSession is the session with which the supervisor observes the cluster, 0 if there is none.
	ZooKeeperSession int64    `json:"zookeeper_session,omitempty"`
	Quorum           []string `json:"quorum,omitempty"` // addresses of the KRaft controllers
	// QuorumProtocol is the security protocol of the KRaft controllers, if it is not PLAINTEXT.
	QuorumProtocol string       `json:"quorum_protocol,omitempty"`
	Nodes          []NodeStatus `json:"nodes"`           // brokers by id, then coordinators by id
	Links          []Link       `json:"links,omitempty"` // only links with faults
	At             time.Time    `json:"at"`
	// StoppedWriters has the time at which kdrill last stopped a writer of its own, by topic.
	StoppedWriters map[string]time.Time `json:"stopped_writers,omitempty"`
	// ReplicaLag is how long each leader waits for a follower, 0 if that is unknown or differs.
	ReplicaLag time.Duration `json:"replica_lag,omitempty"`
	// LatestFaults has the open faults with those that overlap, or else the latest ones. Spans has their [failure.Spans], which may be
	// large, and so come only on request. Both are known until FaultsAt.
	LatestFaults []failure.Fault `json:"latest_faults,omitempty"`
	Spans        json.RawMessage `json:"spans,omitempty"`
	FaultsAt     time.Time       `json:"faults_at,omitzero"`
	// FullDisk is a sentence with the folder while nodes have exited and the disk of this computer is full.
	FullDisk string `json:"full_disk,omitempty"`
	// Problem explains in one sentence why the supervisor does not answer. The other fields then have its last values.
	Problem string `json:"problem,omitempty"`
}

func (s *Status) Node(name string) (NodeStatus, bool) {
	i := slices.IndexFunc(s.Nodes, func(n NodeStatus) bool { return n.Name == name })
	if i < 0 {
		return NodeStatus{}, false
	}
	return s.Nodes[i], true
}

// Itself is the value of Event.By if a node exited on its own.
const Itself = "itself"

// NotServing names the members of a cluster that do not serve, with their states.
func (s *Status) NotServing() (names []string) {
	for _, n := range s.Nodes {
		if n.Role.Member() && n.State != Serving {
			names = append(names, n.State.Of(n.Name))
		}
	}
	return names
}
