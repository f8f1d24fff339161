package cluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestPortsAreChosen(t *testing.T) {
	for name, c := range map[string]struct {
		used, others []int
		listen       string
		brokers      []int
		clients      []int
	}{
		"the usual ports":         {nil, nil, "", []int{9092, 9093, 9094}, []int{2181, 2182, 2183}},
		"one port is in use":      {[]int{9093}, nil, "", []int{9192, 9193, 9194}, []int{2281, 2282, 2283}},
		"another cluster has one": {nil, []int{2181}, "", []int{9192, 9193, 9194}, []int{2281, 2282, 2283}},
		"port for containers":     {[]int{29093}, nil, "0.0.0.0", []int{9192, 9193, 9194}, []int{2281, 2282, 2283}},
		"not for containers":      {[]int{29093}, nil, "", []int{9092, 9093, 9094}, []int{2181, 2182, 2183}},
		"every row is in use":     {[]int{9092, 9192, 9292, 9392, 9492, 9592, 9692, 9792, 9892, 9992}, nil, "", []int{20000, 20001, 20002}, []int{2181, 2182, 2183}},
	} {
		held := map[int]bool{}
		for _, p := range c.used {
			held[p] = true
		}
		before := maps.Clone(held)
		claim := func(port int) (int, error) {
			if held[port] {
				return 0, errors.New("in use")
			}
			held[port] = true
			return port, nil
		}
		taken := map[int]bool{}
		for _, p := range c.others {
			taken[p] = true
		}
		s := NewSpec("trial", 3, 3, Brisk)
		s.Listen = c.listen
		if err := ChoosePorts(&s, taken, claim, func(p int) { delete(held, p) }); err != nil {
			t.Fatal(err)
		}
		var brokers, clients []int
		for i := range s.Nodes {
			n := &s.Nodes[i]
			for _, p := range n.Ports() {
				if !held[*p] || before[*p] {
					t.Errorf("%s: %s has port %d, which is not claimed for it", name, n.Name, *p)
				}
			}
			if n.Role == Broker {
				brokers = append(brokers, n.Port)
			} else {
				clients = append(clients, n.Port)
			}
		}
		if !slices.Equal(brokers, c.brokers) || !slices.Equal(clients, c.clients) {
			t.Errorf("%s: %v %v, want %v %v", name, brokers, clients, c.brokers, c.clients)
		}
		if want := len(before) + 3 + 9; len(held) != want {
			t.Errorf("%s: %d ports are held, want %d", name, len(held), want)
		}
	}
}

func TestANewClusterLeavesTheNeighboursOfAnotherAlone(t *testing.T) {
	claim := func(port int) (int, error) {
		if port == 2183 { // of a cluster whose broker and first two ZooKeeper nodes are down
			return 0, errors.New("in use")
		}
		return port, nil
	}
	s := NewSpec("small", 1, 1, Brisk)
	if err := ChoosePorts(&s, nil, claim, func(int) {}); err != nil {
		t.Fatal(err)
	}
	if want := []string{"127.0.0.1:9192"}; !slices.Equal(s.Bootstrap(), want) || s.ZooKeeper() != "127.0.0.1:2281" {
		t.Errorf("%v %s", s.Bootstrap(), s.ZooKeeper())
	}
}

// A cluster that is down keeps the port of its proxy, so no other cluster may choose it meanwhile.
func TestProxyPortIsAsFarFromTheUsualOneAsThoseOfBrokers(t *testing.T) {
	for first, want := range map[int]int{9092: 9040, 9192: 9140, 16_012: 15_960} {
		s := NewSpec("trial", 1, 2, Brisk)
		s.PlacePorts(first)
		s.AddProxy(0, nil)
		if err := ChoosePorts(&s, nil, func(port int) (int, error) { return port, nil }, func(int) {}); err != nil {
			t.Fatal(err)
		}
		if got := s.Role(Proxying)[0].Port; got != want {
			t.Errorf("with brokers from port %d, the proxy has port %d, want %d", first, got, want)
		}
	}
}

// An outgoing connection could take a higher port while its node is down.
func TestPortsOfControllersStayLow(t *testing.T) {
	for first, want := range map[int]int{21_092: 31_065, 22_792: 12_715, 32_092: 22_015, 50_092: 60_065} {
		s := NewKRaftSpec("trial", 1, 1, Brisk)
		s.PlacePorts(first)
		if got := s.Role(Controller)[0].Port; got != want {
			t.Errorf("with brokers from port %d, the controller has port %d, want %d", first, got, want)
		}
	}
}

func TestPortsAreAsFarFromTheUsualOnesAsTheFirst(t *testing.T) {
	ports := func(s Spec) string {
		s.PlacePorts(10_092)
		var all []int
		for i := range s.Nodes {
			for _, port := range s.Nodes[i].Ports() {
				all = append(all, *port)
			}
		}
		return fmt.Sprint(all)
	}
	for name, c := range map[string]struct {
		spec Spec
		want string
	}{
		"zookeeper":            {NewSpec("a", 2, 2, Brisk), "[3181 3831 4845 3182 3832 4846 10092 10093]"},
		"kraft":                {NewKRaftSpec("a", 1, 2, Brisk), "[20065 10092 10093]"},
		"kraft within brokers": {NewKRaftSpec("a", 0, 2, Brisk), "[10092 20065 10093 20066]"},
	} {
		if got := ports(c.spec); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// Clusters of different users, or in different state directories, do not see each other's ports.
func TestClustersWhoseFirstPortsAreHundredsApartShareNoPort(t *testing.T) {
	ports := func(s Spec) map[int]string {
		all := map[int]string{}
		for i := range s.Nodes {
			for _, port := range s.Nodes[i].Ports() {
				all[*port] = s.Nodes[i].Name
			}
		}
		return all
	}
	const coordinators, brokers = 5, 7
	specs := map[string]func() Spec{
		"zookeeper":            func() Spec { return NewSpec("a", coordinators, brokers, Brisk) },
		"kraft":                func() Spec { return NewKRaftSpec("a", coordinators, brokers, Brisk) },
		"kraft within brokers": func() Spec { return NewKRaftSpec("a", 0, brokers, Brisk) },
	}
	first := map[string]map[int]string{}
	for name, describe := range specs {
		s := describe()
		s.PlacePorts(BrokerPort)
		first[name] = ports(s)
		for _, row := range portRows() { // the ports of older releases
			for i := range s.Nodes {
				if n := &s.Nodes[i]; n.Role == row.role && *row.port(n) != 0 {
					*row.port(n) += map[int]int{quorumPort: 2888, electionPort: 3888, controllerPort: 19092, BrokerPort: BrokerPort, clientPort: clientPort}[row.base] - row.base
				}
			}
		}
		first[name+" of an older release"] = ports(s)
	}
	for shift := 100; shift < 40_000; shift += 100 {
		for name, describe := range specs {
			s := describe()
			s.PlacePorts(BrokerPort + shift)
			for port, node := range ports(s) {
				for other, taken := range first {
					if theirs := taken[port]; theirs != "" && (!strings.Contains(other, "older") || shift != 10_000) { // their controllers begin at 19092
						t.Errorf("%s from port %d: port %d of %s belongs to %s in a cluster from port 9092, %s", name, BrokerPort+shift, port, node, theirs, other)
					}
				}
			}
		}
	}
}
