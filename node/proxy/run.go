// Package proxy runs a proxy between applications and the brokers of a cluster.
//
// An application only changes its bootstrap server, to the address of the proxy. The proxy has a port for each broker,
// and replaces the addresses of the brokers in their responses. It forwards all other data unchanged, but reads it. It
// reports the topics, errors and waiting times of each client.
//
// A [Proxy] has one goroutine for each port, and two for each connection. Its mutex guards its data about brokers and
// topics. The mutex of a [client] guards the data about that client.
package proxy

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"kdrill/admin/security"
	"kdrill/internal/memory"
	"kdrill/internal/route"
	"kdrill/internal/sameuser"
	"kdrill/node/config"
)

// ServingFile is written to the folder of the configuration when the proxy accepts connections.
const ServingFile = "serving"

// settings are the configuration of a proxy.
type settings struct {
	listen    string // host of all ports
	port      int    // port for applications, as their bootstrap server
	anyPorts  bool   // the system chooses the ports of brokers, because those after port may belong to other clusters
	remote    remote
	bootstrap []string
	over      *route.Route
	security  security.Settings // for the connections to brokers; only TLS and the id are used, because clients log in themselves
	// certificate is for applications that use TLS. With nil, they cannot.
	certificate *tls.Certificate
	confirm     string        // name of the cluster, which faults must contain; empty if they need none
	failover    time.Duration // the usual time until the cluster replaces a dead broker
	ports       string        // file with the ports of the brokers
	file        string        // that these settings come from
	// checkUser returns an error for a connection of another user. It is nil if the proxy serves all users.
	checkUser func(local, remote net.Addr) error
	tap       Tap // of an embedded proxy, otherwise nil
}

// remote describes the ports for containers and other machines. Without an address to listen on, there are none.
type remote struct {
	listen    string
	advertise string // host name that they use
	port      int
}

func load(path string) (settings, error) {
	f, err := config.Load(path)
	if err != nil {
		return settings{}, err
	}
	f.Require("bootstrap.servers")
	f.Require("port")
	s := settings{
		listen: f.String("listen", "127.0.0.1"), port: int(f.Int("port", 0, 1, 65535)), bootstrap: f.List("bootstrap.servers"),
		ports: filepath.Join(filepath.Dir(path), "ports.json"), file: path,
	}
	const usual = 9 * time.Second // broker.session.timeout.ms of Kafka 4
	if !f.Bool("all.users", false) {
		s.checkUser = sameuser.Check
	}
	s.anyPorts = f.Bool("any.ports", false)
	s.confirm = f.String("confirm", "")
	s.failover = f.Millis("failover.ms", usual)
	s.remote = remote{listen: f.String("outside.listen", ""), port: int(f.Int("outside.port", 0, 0, 65535))}
	s.remote.advertise = f.String("outside.advertise", s.remote.listen)
	certificate, key := f.String("tls.certificate", ""), f.String("tls.key", "")
	if f.Bool("tls", false) || certificate != "" {
		hosts := []string{"localhost", "127.0.0.1", "::1"}
		if s.remote.advertise != "" {
			hosts = append(hosts, s.remote.advertise)
		}
		if s.certificate, err = identity(filepath.Dir(path), certificate, key, hosts); err != nil {
			return s, fmt.Errorf("the certificate for applications cannot be used: %w", err)
		}
	}
	s.over, s.security = security.OfNode(f)
	return s, f.Err()
}

// Run runs the proxy described by the file at path until ctx is done. It writes its log to out.
func Run(ctx context.Context, path string, out io.Writer) error {
	s, err := load(path)
	if err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(out, nil))
	p, err := start(ctx, s, log)
	if err != nil {
		return err
	}
	servesStrangers := s.checkUser != nil && !sameuser.Supported()
	if servesStrangers && p.lendsAccess() {
		return errors.Join(errStrangers, p.close())
	}
	if err := os.WriteFile(filepath.Join(filepath.Dir(path), ServingFile), []byte(p.entry.address()+"\n"), 0o600); err != nil {
		return errors.Join(err, p.close())
	}
	go memory.ForgetStart()
	if servesStrangers {
		log.Warn("the proxy serves all users of this computer, because the system does not report the user of a connection")
	}
	log.Info("proxy serves", "address", p.entry.address(), "brokers", s.bootstrap)
	<-ctx.Done()
	log.Info("proxy stopped")
	return p.close()
}

var errStrangers = errors.New("all users of this computer could use your client certificate or tunnel, " +
	"because the system does not report the user of a connection: accept that with kdrill proxy --all-users")

// lendsAccess reports whether the proxy's clients reach the brokers with the user's certificate or tunnel.
func (p *Proxy) lendsAccess() bool { return p.security.HasCertificate() || p.over.Tunnel() != "" }
