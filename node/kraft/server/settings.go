package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/properties"
	"kdrill/node/config"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/settings"
	"kdrill/node/kraft/controller"
	"kdrill/node/kraft/quorum"
	"kdrill/node/kraft/quorum/raft"
)

// options are what a controller reads from its server.properties and its log directory.
type options struct {
	settings  controller.Settings
	dir       string // with the metadata log
	directory record.UUID
	listening *settings.Listening
	quorum    quorum.Config
	unused    []string    // properties without an effect
	first     raft.Voters // of a new cluster, nil if another program formats the log directory
	clusterID string      // of a new cluster
	joins     bool        // this controller makes itself a voter
}

// load reads server.properties. A combined process is a broker, too.
func load(path string, combined bool) (*options, error) {
	file, err := config.Load(path)
	if err != nil {
		return nil, err
	}
	file.Require("node.id")
	file.Require("controller.listener.names")
	if roles := file.List("process.roles"); !combined && !slices.Equal(roles, []string{"controller"}) {
		file.Reject("process.roles", "must be controller, or broker,controller")
	}
	o := &options{settings: controller.DefaultSettings()}
	c := &o.settings
	var invalid error
	c.Values, invalid = settings.NewValues(file.All())
	c.NodeID = int32(file.Int("node.id", 0, 0, 1<<31-1))
	c.SessionTimeout = file.Millis("broker.session.timeout.ms", c.SessionTimeout)
	c.MaxIdle = file.Millis("metadata.max.idle.interval.ms", c.MaxIdle)
	c.UncleanCheck = file.Millis("unclean.leader.election.interval.ms", c.UncleanCheck)
	c.Rebalance = time.Duration(file.Int("leader.imbalance.check.interval.seconds", int64(c.Rebalance/time.Second), 1, 1<<31)) * time.Second
	c.SnapshotBytes = int(file.Int("metadata.log.max.record.bytes.between.snapshots", int64(c.SnapshotBytes), 1, 1<<40))
	c.SnapshotInterval = file.Millis("metadata.log.max.snapshot.interval.ms", c.SnapshotInterval)
	if !file.Bool("auto.leader.rebalance.enable", true) {
		c.Rebalance = 0
	}
	dirs := file.List("log.dirs", file.String("log.dir", "/tmp/kafka-logs"))
	o.dir = cmp.Or(file.String("metadata.log.dir", ""), first(strings.Join(dirs, ",")))
	for _, dir := range dirs {
		if other := filepath.Join(dir, log.MetadataTopic+"-0"); filepath.Clean(dir) != filepath.Clean(o.dir) && exists(other) {
			file.Reject("metadata.log.dir", "%s is a metadata log, but this node keeps its own in %s: set metadata.log.dir=%s, or delete that folder", other, o.dir, dir)
		}
	}
	o.readListeners(file)
	o.joins = file.Bool("controller.quorum.auto.join.enable", false)
	o.readQuorum(file)
	if err := file.Err(); err != nil {
		return nil, err
	}
	if invalid != nil {
		return nil, fmt.Errorf("%s: %w", path, invalid)
	}
	unread := map[string]bool{}
	for _, e := range file.Unused() {
		unread[e.Key] = true
	}
	o.unused = slices.DeleteFunc(c.Values.Unused(), func(key string) bool { return !unread[key] })
	return o, nil
}

func exists(path string) bool { _, err := os.Stat(path); return err == nil }

func first(list string) string { return strings.TrimSpace(strings.Split(list, ",")[0]) }

// readListeners reads the controller listeners. Other controllers connect to the first of controller.listener.names.
func (o *options) readListeners(file *config.File) {
	o.listening, o.quorum.Dialer = settings.ReadController(o.settings.Values, file.Reject)
	for _, name := range file.List("controller.listener.names") {
		same := func(l settings.Listener) bool { return strings.EqualFold(l.Name, name) }
		all := slices.Concat(o.listening.Advertised, o.listening.Listeners)
		i := slices.IndexFunc(all, same)
		if i < 0 {
			continue // rejected already
		}
		l := all[i]
		if bound, _ := o.listening.Find(l.Name); bound.Host == "" && l.Host == "localhost" {
			l.Host, _ = os.Hostname() // the other controllers may be on other machines
		}
		o.quorum.Endpoints = append(o.quorum.Endpoints, raft.Endpoint{Listener: l.Name, Host: l.Host, Port: uint16(l.Port)})
	}
}

// readQuorum finds the voters: controller.quorum.voters lists all of them, otherwise they are in the metadata log.
func (o *options) readQuorum(file *config.File) {
	q, t := &o.quorum, quorum.DefaultTimeouts()
	t.Election = file.Millis("controller.quorum.election.timeout.ms", t.Election)
	t.Fetch = file.Millis("controller.quorum.fetch.timeout.ms", t.Fetch)
	t.ElectionBackoffMax = file.Millis("controller.quorum.election.backoff.max.ms", t.ElectionBackoffMax)
	t.Request = file.Millis("controller.quorum.request.timeout.ms", t.Request)
	t.RetryBackoff = file.Millis("controller.quorum.retry.backoff.ms", t.RetryBackoff)
	q.Linger = file.Millis("controller.quorum.append.linger.ms", 0)
	q.ID, q.Timeouts, q.Stands = o.settings.NodeID, t, true
	q.Bootstrap = file.List("controller.quorum.bootstrap.servers")
	for _, item := range file.List("controller.quorum.voters") {
		v, err := o.voter(item)
		if err != nil {
			file.Reject("controller.quorum.voters", "%q is not a voter such as 1@127.0.0.1:9093", item)
			continue
		}
		q.Voters = append(q.Voters, v)
	}
	self, isVoter := q.Voters.Find(q.ID)
	if !isVoter && len(q.Voters) > 0 {
		file.Reject("controller.quorum.voters", "does not contain this node, %d", q.ID)
	}
	if isVoter && len(q.Endpoints) > 0 && slices.Contains([]string{"", "0.0.0.0", "::"}, q.Endpoints[0].Host) {
		q.Endpoints[0].Host = self.Endpoints[0].Host // as a leader's address, any of these would send followers to their own machine
	}
	o.clusterID = file.String("kdrill.cluster.id", "")
	for _, item := range file.List("kdrill.initial.controllers") {
		last := strings.LastIndexByte(item, ':')
		v, err := o.voter(item[:max(last, 0)])
		if directory, wrong := decodeID(item[last+1:]); err != nil || wrong != nil {
			file.Reject("kdrill.initial.controllers", "%q is not a controller such as 1@127.0.0.1:9093:DIRECTORY-ID", item)
		} else {
			v.Directory, v.MaxVersion = directory, 1
			o.first = append(o.first, v)
		}
	}
}

// voter parses a voter such as 1@127.0.0.1:9093.
func (o *options) voter(text string) (v raft.Voter, err error) {
	number, address, _ := strings.Cut(text, "@")
	id, wrongID := strconv.ParseInt(number, 10, 32)
	host, port, wrongAddress := net.SplitHostPort(address)
	at, wrongPort := strconv.ParseUint(port, 10, 16)
	v = raft.Voter{Key: raft.Key{ID: int32(id)}, Endpoints: []raft.Endpoint{{Listener: o.quorumListener(), Host: host, Port: uint16(at)}}}
	return v, errors.Join(wrongID, wrongAddress, wrongPort)
}

// quorumListener returns the name of the listener for requests between controllers.
func (o *options) quorumListener() string {
	return strings.ToUpper(first(o.settings.Values.Text("controller.listener.names")))
}

// identify reads what formatting has written.
func (o *options) identify(ctx context.Context, logger *slog.Logger) error {
	if err := o.format(ctx, logger); err != nil {
		return err
	}
	path := filepath.Join(o.dir, metaFile)
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	entries, err := properties.Parse(data)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	values := map[string]string{}
	for _, e := range entries {
		values[e.Key] = e.Value
	}
	if id := values["node.id"]; id != strconv.Itoa(int(o.settings.NodeID)) {
		return fmt.Errorf("%s belongs to node %s, not to %d", path, id, o.settings.NodeID)
	}
	o.settings.ClusterID = values["cluster.id"]
	id, err := decodeID(values["directory.id"])
	if err != nil {
		return fmt.Errorf("%s: directory.id %q is not an id", path, values["directory.id"])
	}
	o.directory = id
	o.quorum.Directory, o.quorum.ClusterID = o.directory, o.settings.ClusterID
	return nil
}
