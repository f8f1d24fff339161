package broker

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"kdrill/internal/layout"
	"kdrill/node/broker/api"
	"kdrill/node/broker/controller"
	"kdrill/node/broker/state"
	"kdrill/node/broker/zookeeper"
	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/wire"
)

// zookeeperMember is the membership of a cluster whose metadata is in ZooKeeper. The brokers elect the controller among
// themselves.
type zookeeperMember struct {
	*Broker
	zk           *zookeeper.Session
	registration *registration
	controller   *controller.Controller
}

func (m *zookeeperMember) join(ctx context.Context) (clusterID string, source state.Source, err error) {
	if m.zk, err = zookeeper.Connect(ctx, m.settings.ZooKeeper, m.log); err != nil {
		return "", nil, err
	}
	clusterID, err = m.prepareCluster(ctx)
	return clusterID, state.ZooKeeper{Session: m.zk, Log: m.log}, err
}

func (m *zookeeperMember) close() {
	if m.zk != nil {
		m.zk.Close()
	}
}

func (m *zookeeperMember) halt() { m.zk.Abandon() }

func (m *zookeeperMember) assemble() {
	s := m.settings
	m.registration = newRegistration(m.zk, s.BrokerID, m.describe, m.runs, patience(s.ZooKeeper.SessionTimeout), m.log)
	m.controller = controller.New(controller.Config{
		BrokerID: s.BrokerID, ZK: m.zk, Registered: m.registration.Registered, Dial: m.dialRegistered,
		Settings: controllerSettings(s), Log: m.loggers.Named(loggers.Controller), LoadConfigs: m.configs.Load,
		UncleanLeaderElection: func() bool { return m.values().Bool("unclean.leader.election.enable") },
	})
}

func (m *zookeeperMember) adapt(a *api.Broker) { a.Controller = m.controller }

func (m *zookeeperMember) versions(t wire.Table) wire.Table { return t }

func (*zookeeperMember) features(*kmsg.ApiVersionsResponse) {}

func (*zookeeperMember) bumpsEpochs() bool { return false }

func (m *zookeeperMember) register(ctx context.Context) error { return m.registration.register(ctx) }

func (m *zookeeperMember) announce(ctx context.Context) error { return m.registration.Update(ctx) }

func (m *zookeeperMember) epoch() int64 { return m.registration.epoch.Load() }

func (m *zookeeperMember) serves(broker int32) bool { return m.cache.Current().Alive(broker) }

func (m *zookeeperMember) run(ctx context.Context) error {
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error { return m.controller.Run(ctx) })
	both.Go(func() error { return m.registration.Run(ctx) })
	return both.Wait()
}

func (m *zookeeperMember) controls() bool { return m.controller.Active() }

func (*zookeeperMember) replicaMoved() {}

func (*zookeeperMember) groupConfig(string) map[string]string { return nil }

func (m *zookeeperMember) configChanged() {
	if m.controller != nil {
		m.controller.ConfigChanged()
	}
}

func (m *zookeeperMember) health() error {
	switch in := m.registration.in(); {
	case in == 0:
		return errors.New("not registered yet")
	case m.zk.Current() != in:
		return errors.New("no connection to ZooKeeper in the session of the broker's registration")
	}
	return nil
}

// statusTimeout limits how long a scrape waits for a busy controller.
const statusTimeout = 5 * time.Second

func (m *zookeeperMember) collect(s sink) {
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	active := m.controller.Active()
	s.gauge("kafka_controller_kafkacontroller_activecontrollercount", "1 if this broker is the controller.", one(active))
	if status, answered := m.controller.Status(ctx); answered || !active {
		control(s, status)
	}
	elections(s, m.controller.Elections())
}

// describe returns the broker's registration.
func (m *zookeeperMember) describe(at time.Time) layout.BrokerRegistration {
	r := layout.BrokerRegistration{
		Version: 5, Port: -1, JMXPort: -1, Timestamp: strconv.FormatInt(at.UnixMilli(), 10), Rack: m.settings.Rack,
		SecurityProtocol: map[string]string{}, Features: map[string]any{},
	}
	for _, l := range m.listening.Load().Advertised {
		if r.Host == "" && l.Protocol == "PLAINTEXT" {
			r.Host, r.Port = l.Host, int32(l.Port)
		}
		r.Endpoints = append(r.Endpoints, l.Name+"://"+l.Address())
		r.SecurityProtocol[l.Name] = l.Protocol
	}
	return r
}

func (m *zookeeperMember) dialRegistered(ctx context.Context, to layout.BrokerRegistration) (controller.Peer, error) {
	if address, ok := m.between(to); ok {
		return m.settings.Dialer.Dial(ctx, address, fmt.Sprintf("controller-%d", m.settings.BrokerID))
	}
	return nil, fmt.Errorf("broker has no listener %s, only %v", m.settings.InterBrokerListener, to.Endpoints)
}

// prepareCluster creates the znodes that every cluster has, and reads the cluster's id.
func (m *zookeeperMember) prepareCluster(ctx context.Context) (clusterID string, err error) {
	for _, path := range layout.Persistent() {
		if err := m.zk.Ensure(ctx, path); err != nil {
			return "", err
		}
	}
	if _, err := m.readOrCreate(ctx, layout.Feature, layout.Encode(layout.NewFeatures())); err != nil {
		return "", err
	}
	if err := m.zk.Ensure(ctx, "/cluster"); err != nil {
		return "", err
	}
	data, err := m.readOrCreate(ctx, layout.ClusterID, layout.Encode(layout.ClusterIdentity{Version: "1", ID: state.EncodeID(state.NewID())}))
	if err != nil {
		return "", err
	}
	identity, err := layout.Decode[layout.ClusterIdentity](layout.ClusterID, data)
	return identity.ID, err
}

// readOrCreate returns the data of a znode. If the znode does not exist, it is created with fresh.
func (m *zookeeperMember) readOrCreate(ctx context.Context, path string, fresh []byte) ([]byte, error) {
	data, _, err := m.zk.Get(ctx, path)
	if errors.Is(err, zk.ErrNoNode) {
		if _, err := m.zk.Create(ctx, path, fresh, 0); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return nil, err
		}
		data, _, err = m.zk.Get(ctx, path)
	}
	if err != nil {
		return nil, err
	}
	return data, nil
}
