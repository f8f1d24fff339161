package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/cluster/engine/apache"
	"kdrill/internal/lazy"
)

// Embedded is the engine whose nodes run this program. Other engines are distributions of Apache Kafka, such as apache-3.9.1.
const Embedded = "embedded"

// Engines returns the distributions of Apache Kafka that the user has added.
func Engines(stateDir string) apache.Store {
	return apache.NewStore(filepath.Join(stateDir, ".engines"))
}

// EngineOf returns the engine for the nodes of a role.
func (s *Spec) EngineOf(role Role) string {
	if !role.Member() {
		return Embedded
	}
	if name, ok := s.Engines[role]; ok {
		return name
	}
	return s.Engine
}

// NodeEngine returns the engine of a node.
func (s *Spec) NodeEngine(n Node) string { return cmp.Or(n.Engine, s.EngineOf(n.Role)) }

// changeEngine sets the engine of a node. If all nodes of a role then have the same one, that becomes the engine of the role.
func (s *Spec) changeEngine(changed Node, engine string) {
	byRole := map[Role][]string{}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if n.Name == changed.Name {
			n.Engine = engine
		}
		if n.Role.Member() {
			n.Engine = s.NodeEngine(*n)
			byRole[n.Role] = slices.Compact(append(byRole[n.Role], n.Engine))
		}
	}
	brokers, voters := byRole[Broker], byRole[s.QuorumRole()]
	switch own := byRole[changed.Role]; {
	case len(brokers) == 1 && (voters == nil || slices.Equal(brokers, voters)):
		s.Engine, s.Engines = engine, nil
	case len(own) == 1 && (s.Metadata() == ZooKeeper || !IsApache(s.EngineOf(Controller))): // see checkMixed
		engines := map[Role]string{}
		maps.Copy(engines, s.Engines)
		engines[changed.Role] = engine
		s.Engines = engines
	}
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Engine == s.EngineOf(n.Role) {
			n.Engine = ""
		}
	}
}

// UsedEngines lists the engines that the cluster needs, each once.
func (s *Spec) UsedEngines() []string {
	all := s.roleEngines()
	for _, n := range s.Nodes {
		if n.Engine != "" {
			all = append(all, n.Engine)
		}
		if n.Rollback != nil && n.Rollback.Engine != "" {
			all = append(all, n.Rollback.Engine)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// roleEngines lists the engine of the brokers, and then that of the quorum if it is another one.
func (s *Spec) roleEngines() []string {
	all := []string{s.EngineOf(Broker), s.EngineOf(s.QuorumRole())}
	if len(s.Role(s.QuorumRole())) == 0 {
		all = all[:1]
	}
	return slices.Compact(all)
}

// engineLabel returns the name of the engine, or the engine of each role if they differ.
func (s *Spec) engineLabel() string {
	of := func(role Role) string {
		var names []string
		for _, n := range s.Role(role) {
			names = append(names, s.NodeEngine(n))
		}
		slices.Sort(names)
		return strings.Join(slices.Compact(names), " and ")
	}
	brokers, voters := cmp.Or(of(Broker), s.EngineOf(Broker)), of(s.QuorumRole())
	if voters == "" || voters == brokers {
		return brokers
	}
	return fmt.Sprintf("%ss %s, %ss %s", Broker, brokers, s.QuorumRole(), voters)
}

// HasMixedVersions reports whether the members of a cluster run several versions of Apache Kafka.
func (s *Status) HasMixedVersions() bool {
	var engines []string
	for _, n := range s.Nodes {
		if IsApache(n.Engine) {
			engines = append(engines, n.Engine)
		}
	}
	return len(slices.Compact(engines)) > 1
}

// HasStaticQuorum reports whether the files of the nodes name the voters of KRaft (KIP-853).
func (s *Spec) HasStaticQuorum(engines apache.Store) bool {
	return s.StaticQuorum || slices.ContainsFunc(s.Voters(), func(n Node) bool {
		d, err := engines.Get(s.NodeEngine(n))
		return err == nil && !d.DynamicQuorum()
	})
}

// FindEngine returns the distribution for the nodes of a running cluster, or the reason why they cannot run it. "apache" is the newest one.
func FindEngine(ctx context.Context, stateDir, name string, mode Metadata) (d apache.Distribution, err error) {
	switch {
	case name == "apache":
		d, err = Engines(stateDir).Newest(string(mode))
	case !validEngine().MatchString(name):
		err = fmt.Errorf("no engine %q: kdrill engine list shows all engines, such as apache-3.9.1", name)
	default:
		d, err = Engines(stateDir).Get(name)
	}
	switch {
	case err != nil:
		return d, err
	case mode == ZooKeeper && !strings.HasPrefix(d.Version, "3."):
		const text = "%s cannot run in a cluster with ZooKeeper: Kafka 4 needs KRaft, and kdrill does not rehearse that migration"
		return d, fmt.Errorf(text, d.Name)
	case d.Supports(string(mode)) != nil:
		return d, fmt.Errorf("%s cannot run in this cluster, because it does not support %s mode", d.Name, mode)
	}
	java, err := apache.FindJava(ctx)
	if err != nil {
		return d, err
	}
	return d, java.Runs(d)
}

// RunsApache reports whether any node runs Apache's Kafka or ZooKeeper.
func (s *Spec) RunsApache() bool { return slices.ContainsFunc(s.UsedEngines(), IsApache) }

func IsApache(engine string) bool { return strings.HasPrefix(engine, "apache-") }

var validEngine = lazy.Regexp(`^(embedded|apache-\d+\.\d+(\.\d+)?(-[A-Za-z0-9][A-Za-z0-9.-]*)?)$`)

// checkMixed returns an error if brokers cannot join the controllers of another engine in KRaft mode.
func checkMixed(brokers, controllers string) error {
	switch version, ok := strings.CutPrefix(brokers, "apache-"); {
	case ok && IsApache(controllers):
		return fmt.Errorf("engines %s, %s: in %s mode all nodes of Apache Kafka need the same version", brokers, controllers, KRaft)
	case ok && !apache.Distribution{Version: version}.JoinsEmbedded():
		return fmt.Errorf("engine %s: embedded controllers need brokers of Kafka 4.4 or later: use --coordinator-engine %s", brokers, brokers)
	}
	return nil
}

// checkEngines returns the mistakes in the choice of engines that the spec alone shows.
func (s *Spec) checkEngines() (errs []error) {
	for _, name := range s.UsedEngines() {
		if !validEngine().MatchString(name) {
			errs = append(errs, fmt.Errorf("engine %q: must be %s or a distribution such as apache-3.9.1 (kdrill engine list)", name, Embedded))
		}
		if validEngine().MatchString(name) && IsApache(name) && s.Metadata() == ZooKeeper && !strings.HasPrefix(name, "apache-3.") {
			errs = append(errs, fmt.Errorf("engine %s has no ZooKeeper mode: use --mode kraft, or a Kafka 3.9", name))
		}
	}
	if all := s.roleEngines(); len(all) > 1 && s.Metadata() == KRaft {
		if err := checkMixed(all[0], all[1]); err != nil {
			errs = append(errs, err)
		}
	}
	if s.Metadata() != ZooKeeper && s.Metadata() != KRaft {
		errs = append(errs, fmt.Errorf("mode %q: must be %s or %s", s.Mode, ZooKeeper, KRaft))
	}
	if _, err := parseHeap(s.Heap); err != nil {
		errs = append(errs, err)
	}
	return errs
}
