package proxy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"

	"kdrill/admin/apps"
	"kdrill/internal/atomicfile"
	"kdrill/internal/stored"
)

// entrance has the ports through which applications reach the cluster: one as bootstrap server, and one for each broker.
//
// An application with an entrance of its own is known by the port that it connects to. Nothing else identifies it
// reliably: all its libraries have their own client ids, and its processes may belong to a build server.
type entrance struct {
	proxy       *Proxy
	ctx         context.Context // until the entrance is closed
	stop        context.CancelFunc
	application string // empty for the entrance of all others
	bind        string // address on which its ports accept connections
	host        string // by which applications reach it
	external    bool   // it is for containers and other machines
	entry       *gate
	gates       map[int32]*gate // guarded by the mutex of the proxy
}

func (p *Proxy) openEntrance(application string, port int) (*entrance, error) {
	return p.openAt(&entrance{application: application, bind: p.listen, host: p.listen}, port)
}

// openOutside opens the entrance for containers and other machines, if the configuration has one.
func (p *Proxy) openOutside(gates []savedGate) error {
	if p.remote.listen == "" {
		return nil
	}
	in, err := p.openAt(&entrance{bind: p.remote.listen, host: p.remote.advertise, external: true}, p.remote.port)
	if err != nil {
		return err
	}
	in.restore(gates)
	p.outside = in
	p.log.Info("proxy serves other machines", "address", net.JoinHostPort(in.host, strconv.Itoa(in.entry.port)))
	return nil
}

func (p *Proxy) openAt(in *entrance, port int) (*entrance, error) {
	in.proxy, in.gates = p, map[int32]*gate{}
	in.ctx, in.stop = context.WithCancel(p.ctx)
	in.entry = newGate(in, unknownBroker, "")
	return in, in.entry.open(port)
}

// restore opens the saved ports of brokers.
func (in *entrance) restore(gates []savedGate) {
	for _, g := range gates {
		in.openGate(g.ID, g.Broker, g.Port)
	}
}

// mostApplications limits the number of applications with ports of their own.
const mostApplications = 100

// admit returns the entrance of an application, and opens one if necessary. The report of the application begins now.
func (p *Proxy) admit(a apps.Application) (apps.Application, error) {
	if a.Name == "" || cut(a.Name) != a.Name {
		return a, errors.New("the application needs a name of up to 255 bytes")
	}
	p.clients.restart(a.Name, false)
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.others, func(in *entrance) bool { return in.application == a.Name })
	if i < 0 {
		if len(p.others) == mostApplications {
			return a, fmt.Errorf("%d applications have ports of their own: DELETE /v1/applications/NAME closes those of one", mostApplications)
		}
		in, err := p.openEntrance(a.Name, 0)
		if err != nil {
			return a, err
		}
		i, p.others = len(p.others), append(p.others, in)
		p.save()
	}
	a.Bootstrap = p.others[i].entry.address()
	return a, nil
}

// dismiss closes the entrance of an application, and forgets what was observed of it.
func (p *Proxy) dismiss(application string) {
	defer p.clients.restart(application, true) // without the mutex: clients look up topics
	p.mu.Lock()
	defer p.mu.Unlock()
	p.others = slices.DeleteFunc(p.others, func(in *entrance) bool {
		if in.application != application {
			return false
		}
		in.stop()
		return true
	})
	p.save()
}

// gateTo returns the gate of a broker, and opens a new one if necessary. port is the preferred port. With 0, the
// broker's id determines the port, counted from the entry.
func (in *entrance) gateTo(id int32, broker string, port int) *gate {
	p := in.proxy
	p.mu.Lock()
	defer p.mu.Unlock()
	if g := in.gates[id]; g != nil {
		if g.leadTo(broker) {
			p.log.Info("broker has a new address", "broker", id, "address", broker)
			p.save()
		}
		return g
	}
	g := in.openGate(id, broker, port)
	if g != nil {
		p.save()
	}
	return g
}

// openGate opens the port of a broker. The caller holds the mutex of the proxy.
func (in *entrance) openGate(id int32, broker string, port int) *gate {
	p := in.proxy
	g := newGate(in, id, broker)
	const near = 90 // higher ids could get the ports of other clusters
	if port == 0 && id >= 0 && id < near && in.application == "" && !p.anyPorts {
		port = in.entry.port + 1 + int(id)
	}
	if err := g.open(port); err != nil {
		if err = g.open(0); err != nil {
			p.log.Error("no port for a broker", "broker", id, "err", err)
			return nil
		}
	}
	in.gates[id] = g
	p.log.Info("broker has a port", "broker", id, "port", g.port, "address", broker, "application", in.application)
	return g
}

// replace replaces the address of a broker in a response by the port for it.
func (in *entrance) replace(id int32, host *string, port *int32) {
	if id < 0 || *host == "" || *port <= 0 {
		return // not a broker, for example an unknown coordinator
	}
	if g := in.gateTo(id, net.JoinHostPort(*host, strconv.Itoa(int(*port))), 0); g != nil {
		*host, *port = in.host, int32(g.port)
	}
}

// allGates returns the gates of brokers in all entrances.
func (p *Proxy) allGates() (all []*gate) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, in := range append([]*entrance{p.entrance, p.outside}, p.others...) {
		if in != nil {
			all = slices.AppendSeq(all, maps.Values(in.gates))
		}
	}
	return all
}

// brokerIDs returns the brokers that have a port, sorted and never nil.
func (p *Proxy) brokerIDs() []int32 {
	all := []int32{}
	for _, g := range p.allGates() {
		all = append(all, g.broker%standIn)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// savedGate is the port of a broker. It is saved, because clients remember it when the proxy restarts.
type savedGate struct {
	ID     int32  `json:"id"`
	Port   int    `json:"port"`
	Broker string `json:"broker"`
}

// savedPorts is the content of the file with the ports.
type savedPorts struct {
	Format       int                `json:"format"`
	Gates        []savedGate        `json:"gates"`
	Outside      []savedGate        `json:"outside,omitempty"`
	Applications []savedApplication `json:"applications,omitempty"`
}

type savedApplication struct {
	Name  string      `json:"name"`
	Port  int         `json:"port"`
	Gates []savedGate `json:"gates"`
}

// saved reads the file with the ports.
func (p *Proxy) saved() (saved savedPorts, err error) {
	data, err := os.ReadFile(p.ports)
	if errors.Is(err, fs.ErrNotExist) {
		return saved, nil
	}
	if err != nil {
		return saved, err
	}
	err = stored.DecodeJSON(data, &saved)
	if stored.IsNewer(err) {
		return saved, fmt.Errorf("%s: %w", p.ports, err)
	}
	if err != nil {
		p.log.Warn("the brokers get new ports: the file with the old ones cannot be read", "file", p.ports)
		return savedPorts{}, nil
	}
	return saved, nil
}

// save writes the ports to a file. The caller holds the mutex.
func (p *Proxy) save() {
	all := savedPorts{Format: stored.Format, Gates: p.opened()}
	if p.outside != nil {
		all.Outside = p.outside.opened()
	}
	for _, in := range p.others {
		all.Applications = append(all.Applications, savedApplication{in.application, in.entry.port, in.opened()})
	}
	data, err := json.Marshal(all)
	if err == nil {
		err = atomicfile.Write(p.ports, data, 0o600, false)
	}
	if err != nil {
		p.log.Error("the ports of brokers are not saved: they may change after a restart", "err", err)
	}
}

// opened returns the ports of the brokers.
func (in *entrance) opened() (all []savedGate) {
	for id, g := range in.gates {
		all = append(all, savedGate{id, g.port, g.target()})
	}
	return all
}
