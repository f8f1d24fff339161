package broker

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"kdrill/internal/memory"
	"kdrill/node/broker/api"
	"kdrill/node/broker/kraft"
	"kdrill/node/broker/replica"
	"kdrill/node/broker/state"
	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/observer"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/wire"
)

// kraftMember is the membership of a KRaft cluster.
type kraftMember struct {
	*Broker
	controllers observer.Controller // those of the cluster, through the one in this process or an observer
	lifecycle   *kraft.Lifecycle
	dirIDs      []record.UUID           // in the order of log.dirs
	placed      chan struct{}           // signals that replicas may have new log directories; has room for one
	sharePeers  *peers                  // for the states of share groups
	told        *image.Image            // the metadata cache has its content
	refused     context.CancelCauseFunc // ends join
	stop        context.CancelFunc
	stopped     chan struct{}
}

func (m *kraftMember) join(ctx context.Context) (clusterID string, source state.Source, err error) {
	s := m.settings
	ctx, m.refused = context.WithCancelCause(ctx)
	defer m.refused(nil)
	if m.controllers = m.beside; m.controllers.Images == nil {
		if m.controllers, err = m.observe(ctx); err != nil {
			return "", nil, err
		}
	}
	c := m.controllers
	m.directoryID = func(path string) string { return state.EncodeID(observer.DirectoryID(c.ClusterID, s.BrokerID, path)) }
	m.lifecycle = &kraft.Lifecycle{
		BrokerID: s.BrokerID, ClusterID: c.ClusterID, Describe: m.describe, Dirs: m.directories, Interval: s.Millis("broker.heartbeat.interval.ms"),
		Ask: c.Ask, Images: c.Images, Log: m.log, Cordoned: m.applyCordons,
	}
	m.placed = make(chan struct{}, 1)
	for _, path := range s.LogDirs {
		m.dirIDs = append(m.dirIDs, observer.DirectoryID(c.ClusterID, s.BrokerID, path))
	}
	if _, err = c.Images.Await(ctx, func(im *image.Image) bool { return im.Version() > 0 }); err != nil {
		err = context.Cause(ctx)
	}
	return c.ClusterID, &kraft.Source{Images: c.Images, Ask: c.Ask, Epoch: m.lifecycle.Epoch, Hurry: m.lifecycle.Hurry}, err
}

// observe follows the metadata log of controllers in other processes.
func (m *kraftMember) observe(ctx context.Context) (c observer.Controller, err error) {
	s := m.settings
	clusterID, err := observer.ClusterID(ctx, s.LogDirs[0], s.Controllers, s.ControllerDialer, m.log)
	if err != nil {
		return c, err
	}
	images := image.NewImages()
	o := observer.New(observer.Config{
		ID: s.BrokerID, Directory: observer.DirectoryID(clusterID, s.BrokerID, s.LogDirs[0]), ClusterID: clusterID, Controllers: s.Controllers,
		Dialer: s.ControllerDialer, Publish: images.Publish, Log: m.log,
	})
	following, stop := context.WithCancel(context.WithoutCancel(ctx)) // also while the broker hands over its leaderships
	m.stop, m.stopped = stop, make(chan struct{})
	go func() {
		defer close(m.stopped)
		if err := o.Run(following); err != nil {
			m.refused(err)
		}
	}()
	return observer.Controller{ClusterID: clusterID, Images: images, Ask: o.Ask, Active: func() bool { return false }}, nil
}

// describe returns the listeners and the rack for the registration.
func (m *kraftMember) describe() (all []kmsg.BrokerRegistrationRequestListener, rack *string) {
	for _, l := range m.listening.Load().Advertised {
		protocol := slices.Index(auth.Protocols(), l.Protocol)
		all = append(all, kmsg.BrokerRegistrationRequestListener{Name: l.Name, Host: l.Host, Port: uint16(l.Port), SecurityProtocol: int16(protocol)})
	}
	if m.settings.Rack != "" {
		rack = &m.settings.Rack
	}
	return all, rack
}

func (m *kraftMember) assemble() { m.newShares() }

func (m *kraftMember) adapt(a *api.Broker) {
	f := &kraft.Forwarder{Ask: m.controllers.Ask, Timeout: m.settings.Millis("controller.socket.timeout.ms"), Log: m.log}
	a.Forward, a.SharesOn, a.Image = f.Serve, m.sharesOn, m.controllers.Images.Newest
}

// versions removes the requests of ZooKeeper's controllers. Apache's brokers do not ask other brokers for their versions:
// metadata.version determines those of the requests between them.
func (*kraftMember) versions(t wire.Table) wire.Table {
	t = t.Raise(wire.API{Key: int16(kmsg.Fetch), Max: 18}, wire.API{Key: int16(kmsg.ListOffsets), Max: 11}, wire.API{Key: int16(kmsg.WriteTxnMarkers), Max: 2},
		wire.API{Key: int16(kmsg.Produce), Max: 12}, wire.API{Key: int16(kmsg.EndTxn), Max: 5}, wire.API{Key: int16(kmsg.TxnOffsetCommit), Max: 5}, // transaction.version 2
		wire.API{Key: int16(kmsg.AlterPartitionAssignments), Max: 1}, wire.API{Key: int16(kmsg.DescribeCluster), Max: 2}, wire.API{Key: int16(kmsg.ListTransactions), Max: 2},
		wire.API{Key: int16(kmsg.UpdateFeatures), Max: 2}, wire.API{Key: int16(kmsg.DescribeGroups), Max: 6},
		wire.API{Key: int16(kmsg.DescribeLogDirs), Max: 5})
	t = append(t, wire.API{Key: int16(kmsg.DescribeQuorum), Max: 2}, wire.API{Key: int16(kmsg.UnregisterBroker)}, wire.API{Key: int16(kmsg.UnregisterController)},
		wire.API{Key: int16(kmsg.AddRaftVoter), Max: 1}, wire.API{Key: int16(kmsg.RemoveRaftVoter)}, wire.API{Key: int16(kmsg.ListConfigResources), Max: 1},
		wire.API{Key: int16(kmsg.DescribeTopicPartitions)})
	t = append(t, shareVersions...)
	slices.SortFunc(t, func(a, b wire.API) int { return int(a.Key) - int(b.Key) })
	gone := []kmsg.Key{kmsg.LeaderAndISR, kmsg.StopReplica, kmsg.UpdateMetadata, kmsg.ControlledShutdown, kmsg.AlterPartition, kmsg.AllocateProducerIDs}
	return slices.DeleteFunc(t, func(a wire.API) bool { return slices.Contains(gone, kmsg.Key(a.Key)) })
}

func (m *kraftMember) bumpsEpochs() bool {
	return m.controllers.Images.Newest().Features.Get("transaction.version") >= 2
}

func (m *kraftMember) features(r *kmsg.ApiVersionsResponse) {
	kraft.Features(m.controllers.Images.Newest(), r)
	if !m.sharesOn() {
		r.ApiKeys = slices.DeleteFunc(r.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
			return slices.ContainsFunc(shareVersions, func(a wire.API) bool { return a.Key == k.ApiKey })
		})
	}
}

// register registers the broker, which stays fenced until its replicas have their roles.
func (m *kraftMember) register(ctx context.Context) error {
	m.lifecycle.Previous = m.dirs.Epoch()
	if err := m.lifecycle.Register(ctx); err != nil {
		return err
	}
	m.tell(ctx, image.New(), m.controllers.Images.Newest())
	return nil
}

// announce implements [membership]. The controllers learn of changed listeners when a broker registers.
func (m *kraftMember) announce(context.Context) error {
	if m.lifecycle.Epoch() > 0 {
		m.log.Warn("other nodes learn of the changed listeners when this broker restarts")
	}
	return nil
}

func (m *kraftMember) epoch() int64 { return m.lifecycle.Epoch() }

func (m *kraftMember) health() error { return m.lifecycle.Health() }

// serves implements [membership]. The controllers refuse brokers that shut down, although clients can still use these.
func (m *kraftMember) serves(broker int32) bool { return m.controllers.Images.Newest().Active(broker) }

func (m *kraftMember) run(ctx context.Context) error {
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error { return m.lifecycle.Run(ctx) })
	both.Go(func() error { return m.reportDirectories(ctx) })
	both.Go(func() error { return m.shares.Run(ctx) })
	both.Go(func() error { return m.shareStates.Run(ctx) })
	both.Go(func() error {
		first := m.controllers.Images.Newest()
		m.tell(ctx, m.told, first)
		m.setStraysAside(first)
		m.assign(ctx, image.New(), first)
		m.lifecycle.Ready()
		go memory.ForgetStart()
		return m.controllers.Images.Follow(ctx, first, func(old, now *image.Image) {
			m.tell(ctx, old, now)
			m.assign(ctx, old, now)
		})
	})
	return both.Wait()
}

// tell updates the metadata cache.
func (m *kraftMember) tell(ctx context.Context, old, now *image.Image) {
	for _, r := range kraft.Metadata(old, now, m.settings.BrokerID) {
		m.api.Control(ctx, r)
	}
	m.told = now
}

// assign gives this broker's replicas their roles.
func (m *kraftMember) assign(ctx context.Context, old, now *image.Image) {
	c := kraft.Roles(old, now, m.settings.BrokerID)
	if c.Stop != nil {
		m.api.Control(ctx, c.Stop)
	}
	if c.Roles != nil {
		m.api.Control(ctx, c.Roles)
	}
	same := make([]replica.Confirmation, len(c.Same))
	for i, p := range c.Same {
		same[i] = replica.Confirmation{
			Topic: p.Topic.Name, Partition: p.ID, LeaderEpoch: p.New.LeaderEpoch, PartitionEpoch: p.New.PartitionEpoch, Replicas: p.New.Replicas, ISR: p.New.ISR,
		}
	}
	m.replicas.Confirm(same...)
	if c.Roles != nil || len(same) > 0 {
		m.replicaMoved()
	}
}

// directories returns the IDs of the log directories that this broker can use, and of the failed ones. Like Apache's, a broker
// halts without reporting its last directory.
func (m *kraftMember) directories() (online, failed []record.UUID) {
	for i, d := range m.dirs.All() {
		if m.dirs.Failed(d) {
			failed = append(failed, m.dirIDs[i])
		} else {
			online = append(online, m.dirIDs[i])
		}
	}
	if len(online) == 0 {
		return nil, nil
	}
	return online, failed
}

func (m *kraftMember) replicaMoved() {
	select {
	case m.placed <- struct{}{}:
	default:
	}
}

// reportDirectories reports the log directories of replicas to the controllers, until ctx ends. The next image has them,
// which begins another comparison.
func (m *kraftMember) reportDirectories(ctx context.Context) error {
	for {
		select {
		case <-m.placed:
		case <-ctx.Done():
			return nil
		}
		req := kraft.Misplaced(m.controllers.Images.Newest(), m.settings.BrokerID, func(topic string, partition int32) (id record.UUID, ok bool) {
			i := slices.Index(m.dirs.All(), m.replicas.DirOf(topic, partition))
			if i < 0 {
				return id, false
			}
			return m.dirIDs[i], true
		})
		if req == nil {
			continue
		}
		req.BrokerEpoch = m.epoch()
		limit, cancel := context.WithTimeout(ctx, m.settings.Millis("controller.socket.timeout.ms"))
		answer, err := m.controllers.Ask(limit, req)
		cancel()
		if err == nil {
			err = kerr.ErrorForCode(answer.(*kmsg.AssignReplicasToDirsResponse).ErrorCode)
		}
		if err != nil && ctx.Err() == nil {
			m.log.Debug("log directories of replicas not reported, trying again", "err", err)
			time.AfterFunc(retryDirectories, m.replicaMoved)
		}
	}
}

// setStraysAside removes the replicas of topics that were deleted, or moved to other brokers, while this one was stopped.
func (m *kraftMember) setStraysAside(im *image.Image) {
	m.replicas.SetAside(func(topic string, id [16]byte, partition int32) bool {
		t := im.Topic(topic)
		if t == nil || id != [16]byte{} && id != t.ID {
			return true
		}
		p := t.Partitions.Get(partition)
		return p == nil || !slices.Contains(p.Replicas, m.settings.BrokerID)
	})
}

func (*kraftMember) controls() bool { return false }

// configChanged implements [membership]. The next heartbeat reports the cordons.
func (m *kraftMember) configChanged() { m.lifecycle.Hurry() }

// applyCordons cordons the configured log directories, and returns their IDs. The result is not nil, which would mean unknown.
func (m *kraftMember) applyCordons() []record.UUID {
	m.dirs.Cordon(m.values().Cordoned())
	ids := []record.UUID{}
	for i, d := range m.dirs.All() {
		if d.IsCordoned() {
			ids = append(ids, m.dirIDs[i])
		}
	}
	return ids
}

func (m *kraftMember) alterPartition(ctx context.Context, req *kmsg.AlterPartitionRequest) (*kmsg.AlterPartitionResponse, error) {
	limit, cancel := context.WithTimeout(ctx, m.settings.Millis("controller.socket.timeout.ms"))
	defer cancel()
	answer, err := m.controllers.Ask(limit, req)
	if err != nil {
		return nil, err
	}
	return answer.(*kmsg.AlterPartitionResponse), nil
}

// retryDirectories is the pause before the log directories of replicas are reported again.
const retryDirectories = 100 * time.Millisecond

// leaveTimeout limits how long a stopping broker waits for the controllers.
const leaveTimeout = 30 * time.Second

func (m *kraftMember) handOver(ctx context.Context) {
	if !m.settings.Bool("controlled.shutdown.enable") {
		return
	}
	limit, cancel := context.WithTimeout(ctx, min(leaveTimeout, m.settings.Millis("controller.socket.timeout.ms")))
	defer cancel()
	if err := m.lifecycle.Leave(limit); err != nil {
		m.log.Warn("stopping without having handed over all leaderships", "err", err)
		return
	}
	m.log.Info("leadership handed over")
}

// halt implements [membership]. The session expires when the heartbeats end.
func (*kraftMember) halt() {}

func (m *kraftMember) collect(s sink) {
	active := int64(0)
	if m.controllers.Active() {
		active = 1
	}
	s.gauge("kafka_controller_kafkacontroller_activecontrollercount", "1 if this broker is the controller.", active)
	for k, n := range m.shares.InFlight() {
		if topic, ok := m.cache.Current().TopicName(k.Topic); ok {
			s.gauge("kafka_server_sharepartitionmetrics_inflightmessagecount", "Records from the first unfinished one to the last one that a share group has got.", n,
				"group", k.Group, "topic", topic, "partition", strconv.Itoa(int(k.Partition)))
		}
	}
}

func (m *kraftMember) close() {
	if m.sharePeers != nil {
		m.sharePeers.Close()
	}
	if m.stop != nil {
		m.stop()
		<-m.stopped
	}
}
