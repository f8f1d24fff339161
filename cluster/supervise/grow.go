package supervise

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/engine"
	"kdrill/cluster/host"
	"kdrill/internal/atomicfile"
	"kdrill/node/client"
)

// add adds a node to the cluster and starts it. It adds a client if the request has settings for one, else a node of the requested role or a broker.
func (s *Supervisor) add(a cluster.Request) (string, error) {
	if s.closing != nil {
		return "", cluster.ErrClosing
	}
	if s.spec.Attached != nil && a.Client == nil && a.Role == "" {
		return "", fmt.Errorf("kdrill did not start cluster %s: it cannot add brokers there", s.spec.Attached.Name)
	}
	before := s.spec
	s.spec = before.Clone()
	added, err := s.addToSpec(a)
	if err != nil {
		s.spec = before
		return "", err
	}
	name := added.Name
	if err := s.spec.Check(); err != nil {
		s.spec = before
		return "", err
	}
	if err := s.fillPorts(); err != nil {
		s.spec = before
		return "", err
	}
	n, _ := s.spec.Node(name)
	if n.Role.Member() && s.spec.Linked() { // other nodes connect to it through the relay
		if err := s.setLinks(s.links, nil); err != nil {
			s.log.Error("other nodes cannot reach the new node", "node", name, "err", err)
		}
	}
	if n.Role == cluster.Broker {
		s.updateProxies()
	}
	s.log.Info("node added", "node", name, "address", n.Address(), "by", a.By)
	m := &member{Node: n, Life: cluster.Life{State: cluster.Waiting, Since: time.Now(), Wanted: true}, environment: a.Environment}
	s.members = append(s.members, m)
	s.advance()
	s.changed()
	return name, nil
}

func (s *Supervisor) addToSpec(a cluster.Request) (cluster.Node, error) {
	switch {
	case a.Role == cluster.Proxying:
		return s.spec.AddProxy(a.Port, a.Client), nil
	case a.Role == cluster.Registry:
		return s.spec.AddRegistry()
	case a.Client != nil:
		return s.spec.AddClient(cmp.Or(a.Name, string(cluster.Measuring)), a.Client), nil
	case a.Role == "":
		return s.spec.AddBroker(), nil
	case a.Role == cluster.Controller:
		return s.spec.AddController()
	case a.Role != cluster.Coordinator:
		return cluster.Node{}, fmt.Errorf("a node with the role %s cannot be added", a.Role)
	}
	for _, m := range s.local() {
		if m.Role == cluster.Coordinator && m.State != cluster.Serving {
			return cluster.Node{}, fmt.Errorf("%s, and a new ZooKeeper node needs all others: run kdrill heal first", m.State.Of(m.Name))
		}
	}
	return s.spec.AddCoordinator()
}

// updateProxies writes the brokers into the settings of running proxies. A proxy needs a new broker when all others are down.
func (s *Supervisor) updateProxies() {
	for _, m := range s.members {
		if m.Role != cluster.Proxying || !m.State.Runs() {
			continue
		}
		if err := s.rewrite(m, engine.ProxyConfig); err != nil {
			s.log.Error("the proxy does not know the new broker", "node", m.Name, "err", err)
		}
	}
}

// rewrite renews a file of a node, which the node reads while it runs.
func (s *Supervisor) rewrite(m *member, file string) error {
	p, err := s.plan(m.Node)
	if err != nil {
		return err
	}
	path := filepath.Join(host.NodeFolder(s.dir, m.Name), file)
	before, err := os.Stat(path) // the file may have a secret
	if err != nil {
		return err
	}
	return atomicfile.Write(path, []byte(p.Files[file]), before.Mode().Perm(), false)
}

// setRate changes the rate of a test client, also for its later starts.
func (s *Supervisor) setRate(m *member, a cluster.Request) error {
	settings := maps.Clone(s.spec.Settings[m.Name])
	key := cluster.RateSettingOf(settings)
	switch {
	case s.closing != nil:
		return cluster.ErrClosing
	case m.Role != cluster.Measuring || key == "":
		return fmt.Errorf("%s has no rate: only the writers and consumers of test records have one", m.Name)
	case a.Rate == 0 && key != cluster.MaxRateSetting:
		return fmt.Errorf("%s is a writer, and needs a rate such as 10/s", m.Name)
	case a.Rate < 0 || a.Rate > client.MostRate:
		return fmt.Errorf("rate %d/s: must be 1/s to %d/s", a.Rate, client.MostRate)
	}
	if settings[key] = strconv.Itoa(a.Rate); a.Rate == 0 {
		delete(settings, key)
	}

	next := s.spec.Clone()
	next.Settings = maps.Clone(next.Settings)
	next.Settings[m.Name] = settings
	if err := cluster.WriteSpec(s.dir, next); err != nil {
		return err
	}
	s.spec = next
	s.log.Info("rate changed", "node", m.Name, "rate", a.Rate, "by", a.By)
	s.changed()
	return s.rewrite(m, engine.ClientConfig)
}

// remove removes a client, a proxy or a retired broker, and its folder. It must not run.
func (s *Supervisor) remove(m *member, a cluster.Request) error {
	isRetired := a.Retires && m.Role == cluster.Broker && !m.Voter && !m.IsRemote()
	switch {
	case s.closing != nil:
		return cluster.ErrClosing
	case m.Role != cluster.Measuring && m.Role != cluster.Proxying && !isRetired:
		return fmt.Errorf("%s cannot be removed: only clients, proxies and retired brokers can", m.Name)
	case m.State.Runs():
		return fmt.Errorf("%s cannot be removed: it is %s, stop it first", m.Name, m.State)
	}
	next := s.spec.Clone()
	next.Remove(m.Name)
	if isRetired {
		if err := cmp.Or(next.Check(), s.repair([]*member{m}, nil)); err != nil { // no link may keep a fault for it
			return err
		}
	}
	if err := cluster.WriteSpec(s.dir, next); err != nil {
		return err
	}
	s.spec = next
	m.enter(cluster.Stopped) // nothing starts it again
	s.members = slices.DeleteFunc(s.members, func(other *member) bool { return other == m })
	s.log.Info("node removed", "node", m.Name, "by", a.By)
	if isRetired {
		s.updateProxies()
		s.closeFaults(m.Name, m.Name+" was retired")
	}
	s.changed()
	return os.RemoveAll(host.NodeFolder(s.dir, m.Name))
}
