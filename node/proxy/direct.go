package proxy

import (
	"context"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"kdrill/admin/apps"
)

// bypass holds the processes that were last seen with a connection to a broker without the proxy.
type bypass struct {
	mu     sync.Mutex
	all    []apps.Process
	read   time.Time
	search chan struct{} // closed at the end of the search that is under way, nil if there is none
}

// directEvery is the time between two searches for programs that ask for reports all the time. A search reads the open files of many processes.
const directEvery = 5 * time.Second

// direct returns the processes that are connected to brokers without the proxy. With repeated, it does not wait for a search, and the result may be a
// few seconds old.
func (p *Proxy) direct(now time.Time, repeated bool) []apps.Process {
	b := &p.bypass
	b.mu.Lock()
	if b.search == nil && !(repeated && now.Sub(b.read) < directEvery) {
		done := make(chan struct{})
		b.search = done
		p.ended.Go(func() {
			defer close(done)
			all := p.searchDirect()
			b.mu.Lock()
			defer b.mu.Unlock()
			b.all, b.read, b.search = all, time.Now(), nil
		})
	}
	search := b.search
	b.mu.Unlock()
	if !repeated && search != nil {
		<-search
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]apps.Process{}, b.all...)
}

// searchDirect searches for processes that are connected to brokers.
func (p *Proxy) searchDirect() (all []apps.Process) {
	for _, c := range p.owners.Clients(resolve(p.ctx, p.candidates())) {
		all = append(all, apps.Process{Program: c.Name, PID: c.PID})
	}
	return all
}

// resolve returns the IP addresses of brokers. Names that cannot be resolved in time are left out.
func resolve(ctx context.Context, brokers []string) (all []netip.AddrPort) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, broker := range brokers {
		host, text, _ := net.SplitHostPort(broker)
		port, err := strconv.ParseUint(text, 10, 16)
		if err != nil {
			continue
		}
		found, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		for _, ip := range found {
			all = append(all, netip.AddrPortFrom(ip.Unmap(), uint16(port)))
		}
	}
	return all
}
